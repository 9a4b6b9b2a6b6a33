#!/usr/bin/env node
import {
  NdjsonSource,
  explain,
  historyFrom,
  inFile
} from "./chunk-HCBH7FJ7.js";
import {
  check
} from "./chunk-RUCGRBBB.js";
import {
  writeTimelines
} from "./chunk-VE6CT2S7.js";
import "./chunk-LYFMCBHQ.js";
import "./chunk-3NYBYMT7.js";
import {
  __name
} from "./chunk-X23RLUZU.js";

// tools/src/package/api.ts
var MAX_STEPS = 16e6;
function checkHistory(rows, timeoutMs = 6e4) {
  const source = new NdjsonSource();
  rows.forEach((row, i) => {
    inFile("history", `:${i + 1}`, () => source.take(JSON.stringify(row), i + 1));
  });
  const { history, model } = historyFrom("history", source, null);
  const limits = { deadline: performance.now() + timeoutMs, maxSteps: MAX_STEPS };
  const found = check(history, { model, split: true, limits });
  const isWrong = found.verdict === "not linearizable";
  return { verdict: found.verdict, explanation: isWrong ? explain(found) : [] };
}
__name(checkHistory, "checkHistory");
async function writeTimelines2(log, outDir) {
  const { pages, index } = await writeTimelines({ inputs: [log], outDir });
  return [...index ? [index] : [], ...pages.map(({ file }) => file)];
}
__name(writeTimelines2, "writeTimelines");
export {
  checkHistory,
  writeTimelines2 as writeTimelines
};
