#!/usr/bin/env node
import {
  program,
  show
} from "./chunk-ARP73RLJ.js";
import {
  InputError,
  skippedText,
  summaryOf,
  writeTimelines
} from "./chunk-VE6CT2S7.js";
import {
  atEnd,
  shorten
} from "./chunk-LYFMCBHQ.js";
import {
  complain,
  exitCodeOf,
  paint,
  say
} from "./chunk-3NYBYMT7.js";
import {
  __name
} from "./chunk-X23RLUZU.js";

// tools/src/viz/cli.ts
import { statSync } from "node:fs";
import { pathToFileURL } from "node:url";

// tools/src/cli/progress.ts
async function showProgress(format, total) {
  if (!process.stderr.isTTY) return { update: /* @__PURE__ */ __name(() => {
  }, "update"), stop: /* @__PURE__ */ __name(() => {
  }, "stop") };
  const { Presets, SingleBar } = await import("cli-progress");
  const options = { format, clearOnComplete: true, hideCursor: true };
  const bar = new SingleBar(options, Presets.shades_classic);
  const startedAt = performance.now();
  const stop = /* @__PURE__ */ __name(() => bar.stop(), "stop");
  const forget = atEnd(stop);
  return {
    update(done, values) {
      if (!bar.isActive) bar.start(total, 0, { rate: 0 });
      const rate = Math.round(done * 1e3 / (performance.now() - startedAt));
      bar.update(done, { rate, ...values });
    },
    stop() {
      forget();
      stop();
    }
  };
}
__name(showProgress, "showProgress");

// tools/src/viz/cli.ts
var EXAMPLES = `
Examples:
  raft-testlog-viz run.log                    a page for each test of the log
  raft-testlog-viz --test 'comes back' --open run.log
  raft-testlog-viz --compare seed-7.log seed-8.log
                                              two runs of a test, where they first differ
  go test -v -run Election | raft-testlog-viz logs of the Go original, as they are

With more than 100 tests, the pages share a script and a style in files beside them.

Exit codes: 0 when the pages were written; 1 when a log could not be read, had no event in
it, or no test whose name matches.
`;
var MOST_NAMES = 50;
var WORTH_A_BAR = 2e7;
var LINE_CHARACTERS = 120;
process.exitCode = await exitCodeOf(main, { prefix: "raft-testlog-viz", exitCode: 1 });
async function main() {
  await program("raft-testlog-viz").description(
    "Writes timelines of Raft runs: one HTML file for each test of a test log, with all that it needs inside."
  ).argument("[file...]", "test logs; the standard input when there is none").option("-o, --out-dir <folder>", "where the pages go", "timelines").option(
    "-t, --test <pattern>",
    "only tests whose name matches: text, or /expression/"
  ).option("--compare", "with two logs: one page with both runs of a test").option("--open", "open the page in the browser when it is written").addHelpText("after", EXAMPLES).action(run).parseAsync();
  return 0;
}
__name(main, "main");
async function run(files, options) {
  if (options.compare) return compare(files, options);
  if (files.length === 0 && process.stdin.isTTY) {
    throw new InputError(
      "There is no log to read: name a file, or pipe one in. See --help for examples."
    );
  }
  const inputs = files.length > 0 ? files : [{ name: "The standard input", stream: process.stdin }];
  const bar = await progressBar(files);
  let bytes = 0;
  const testPattern = await patternOf(options.test);
  const timelines = await writeTimelines({
    inputs,
    outDir: options.outDir,
    ...testPattern !== void 0 && { testPattern },
    onBytes: /* @__PURE__ */ __name((read) => {
      bytes += read;
      bar.update(bytes);
    }, "onBytes")
  }).finally(bar.stop);
  if (timelines.pages.length === 0) throw noMatch(options.test ?? "", timelines.tests);
  report(timelines);
  const page = timelines.index ?? timelines.pages[0]?.file;
  if (options.open && page) await show(page);
}
__name(run, "run");
async function compare(files, options) {
  const [a, b, ...more] = files;
  if (a === void 0 || b === void 0 || more.length > 0) {
    throw new InputError("--compare takes two logs, of two runs of one test");
  }
  const testPattern = await patternOf(options.test);
  const { outDir } = options;
  const { compareRuns } = await import("./compare-EHCZ5UUR.js");
  const logs = [a, b];
  const compared = await compareRuns({
    logs,
    outDir,
    ...testPattern && { testPattern }
  });
  reportCompared(compared);
  if (options.open) await show(compared.file);
}
__name(compare, "compare");
function reportCompared({ file, pages, differences }) {
  const [a, b] = pages;
  const lines = [`A ${a.status}, B ${b.status}: ${a.test}`];
  for (const { what, a: a2, b: b2 } of differences) {
    lines.push(what, `  A  ${cut(a2.text)}`, `  B  ${cut(b2.text)}`);
  }
  if (differences.length === 0) lines.push("The two runs are the same, event by event.");
  say([...lines, addressOf(file)].join("\n"));
}
__name(reportCompared, "reportCompared");
function cut(text) {
  return shorten(text, LINE_CHARACTERS);
}
__name(cut, "cut");
async function patternOf(text) {
  const [, expression] = /^\/(.*)\/$/.exec(text ?? "") ?? [];
  if (expression === void 0) return text;
  const { matcher } = await import("./pattern-2OO6CRP3.js");
  try {
    return matcher(expression);
  } catch {
    throw new InputError(`${text} is not a valid regular expression`);
  }
}
__name(patternOf, "patternOf");
function noMatch(pattern, tests) {
  const names = [...new Set(tests)];
  const shown = names.slice(0, MOST_NAMES);
  if (names.length > shown.length) shown.push(`\u2026 ${names.length - shown.length} more`);
  const list = shown.map((name) => `
  ${name}`).join("");
  return new InputError(`No test matches "${pattern}". The log has:${list}`);
}
__name(noMatch, "noMatch");
function report({ pages, index, skipped, problems }) {
  const width = Math.max(...pages.map(({ status }) => status.length));
  const lines = pages.map((page) => {
    const status = paint(colorOf(page), page.status.padEnd(width));
    return `${status}  ${page.test}
${" ".repeat(width)}  ${addressOf(page.file)}`;
  });
  lines.push(`${summaryOf(pages)}${skipped > 0 ? `; ${skippedText(skipped)}` : ""}`);
  if (index) lines.push(addressOf(index));
  say(lines.join("\n"));
  for (const problem of problems) complain(`raft-testlog-viz: ${problem}`);
}
__name(report, "report");
function colorOf({ status }) {
  if (status === "pass") return "green";
  return status === "fail" ? "red" : "yellow";
}
__name(colorOf, "colorOf");
function addressOf(file) {
  return pathToFileURL(file).href;
}
__name(addressOf, "addressOf");
async function progressBar(files) {
  const bytes = files.reduce((sum, file) => sum + sizeOf(file), 0);
  if (bytes < WORTH_A_BAR) return { update() {
  }, stop() {
  } };
  return showProgress("reading {bar} {percentage}%", bytes);
}
__name(progressBar, "progressBar");
function sizeOf(file) {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}
__name(sizeOf, "sizeOf");
