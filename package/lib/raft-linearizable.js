#!/usr/bin/env node
import {
  openPage,
  program,
  wholeNumber,
  wordsThatStart
} from "./chunk-ARP73RLJ.js";
import {
  HistoryError,
  explain,
  readHistory
} from "./chunk-HCBH7FJ7.js";
import {
  MODELS,
  NOTHING,
  check
} from "./chunk-RUCGRBBB.js";
import {
  EXIT_USAGE,
  complain,
  exitCodeOf,
  paint,
  say
} from "./chunk-3NYBYMT7.js";
import {
  __name
} from "./chunk-X23RLUZU.js";

// tools/src/linearizable/cli.ts
import { parse } from "node:path";
import { Option } from "commander";
var COMMAND = wordsThatStart("npm run linearizable --");
var HELP = `
A file holds events as NDJSON or as a JSON array, or it is a history.edn, a history.txt or a
jepsen.log of Jepsen's. Lines without an operation are counted.

Examples:
  ${COMMAND} history.ndjson
  ${COMMAND} store/*/history.edn --model register --timeout 60
  ${COMMAND.replace("run", "run --silent")} history.ndjson --json
  ${COMMAND} history.ndjson --open

Exit codes:
  0  all of them are linearizable
  1  one is not
  2  a file cannot be read, or there is no such option
  3  unknown for one: not enough time or memory, or lines may be missing`;
var EXIT_CODES = {
  linearizable: 0,
  "not linearizable": 1,
  unknown: 3
};
var UNCHECKED = { ...NOTHING, verdict: "unknown" };
var MAX_STEPS = 16e6;
var pages = null;
process.exitCode = await exitCodeOf(main);
async function main() {
  const command = program(COMMAND).description("Looks for an order of the operations that explains every answer.").argument("<file...>", "histories").addOption(
    new Option(
      "--model <name>",
      "the kind of service (default: by the operations)"
    ).choices(Object.keys(MODELS))
  ).option("--timeout <s>", "for each file, in seconds", wholeNumber(1), 60).option("--no-split", "check all keys together").option("--json", "print a JSON array of rows", false).option("--open", "draw each, and open the picture in the browser", false).option("--out-dir <folder>", "where pictures go", "timelines/histories").addHelpText("after", HELP);
  command.parse();
  const options = command.opts();
  const rows = [];
  let exitCode = 0;
  for (const file of command.args) {
    const row = await checkFile(file, options);
    if (row === null) exitCode = EXIT_USAGE;
    else rows.push(row);
  }
  if (options.json) say(JSON.stringify(rows));
  if (exitCode === EXIT_USAGE) return exitCode;
  const codes = rows.map(({ verdict }) => EXIT_CODES[verdict]);
  return codes.includes(1) ? 1 : Math.max(0, ...codes);
}
__name(main, "main");
async function checkFile(file, options) {
  const startedAt = performance.now();
  try {
    const { history, model, left } = await readHistory(file, options.model ?? null);
    if (left.count > 0) complain(`${file}: ${leftOutText(left)}`);
    const deadline = startedAt + options.timeout * 1e3;
    const limits = { deadline, maxSteps: MAX_STEPS };
    const found = left.missing === null ? check(history, { model, split: options.split, limits }) : UNCHECKED;
    const ms = Math.round(performance.now() - startedAt);
    const reason = left.missing ?? (found.reason && `not enough ${found.reason}`);
    const row = {
      file,
      verdict: found.verdict,
      operations: history.operations.length,
      ms,
      ...reason && { reason }
    };
    if (!options.json) sayRow(row, found);
    if (options.open) await draw(file, { history, model, found }, options);
    return row;
  } catch (error) {
    const isTooDeep = error instanceof RangeError;
    const isOurs = error instanceof HistoryError || isTooDeep;
    if (!isOurs && !(error instanceof Error && "syscall" in error)) throw error;
    const { message } = error;
    const reason = isTooDeep ? `${file} has values that are nested too deeply` : message;
    complain(`error: ${reason}`);
    return null;
  }
}
__name(checkFile, "checkFile");
async function draw(file, checked, { json, outDir }) {
  if (!pages) {
    const { HistoryPages } = await import("./history-X62JWFTL.js");
    pages = new HistoryPages(outDir);
  }
  const picture = await pages.draw(parse(file).name, checked);
  if (!json) say(`  picture: ${picture}`);
  await openPage(picture);
}
__name(draw, "draw");
function leftOutText({ count, first }) {
  if (count === 1) return `line ${first} has no operation and is left out`;
  return `${count} lines have no operation and are left out; the first is line ${first}`;
}
__name(leftOutText, "leftOutText");
function sayRow({ file, verdict, operations, ms, reason }, found) {
  const style = verdict === "linearizable" ? "green" : verdict === "unknown" ? "yellow" : "red";
  say(`${paint(style, verdict)}  ${file}  ${operations} operations, ${ms} ms`);
  if (verdict === "unknown") {
    say(`  ${reason}`);
    return;
  }
  if (verdict === "linearizable") return;
  for (const line of explain(found)) say(`  ${line}`);
}
__name(sayRow, "sayRow");
