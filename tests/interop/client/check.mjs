// The self-test of a Folkmoot client that follows docs/protocol.md:
//
//   node check.mjs FOLDER [PREFIX...]   check the test vectors, or those whose names begin so, and print a line for each
//   node check.mjs --log FILE           recompute every epoch and the state digest of a log from `moot export`
//
// Exits with status 1 on a mismatch.

import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { checkBundles } from "./bundles.mjs";
import { checkCertificates } from "./certificate.mjs";
import { checkComparisons } from "./comparisons.mjs";
import { checkFrames } from "./frames.mjs";
import { checkCouncil, checkFoundings, checkLog } from "./logs.mjs";
import { checkSecret } from "./secret.mjs";
import { checkSeats } from "./seats.mjs";
import { checkTraces } from "./traces.mjs";
import { CHECKS, readJson } from "./vectors.mjs";

const VECTORS = { ...CHECKS, bundles: checkBundles, certificates: checkCertificates, council: checkCouncil, federation: checkCouncil, limits: checkCouncil, rules: checkCouncil, foundings: checkFoundings, frames: checkFrames, negentropy: checkComparisons, seats: checkSeats, secret: checkSecret, traces: checkTraces };

const formatCounts = (totals) => Object.entries(totals).map(([name, count]) => `${name} ${count}`).join(", ");

const attempt = (name, work) => {
  try {
    console.log(`${name}: ok, ${formatCounts(work())}`);
    return true;
  } catch (error) {
    console.log(`${name}: MISMATCH, ${error.stack}`);
    return false;
  }
};

const checkVectors = (folder, prefixes) =>
  readdirSync(folder)
    .filter((file) => file.endsWith(".json") && (prefixes.length === 0 || prefixes.some((prefix) => file.startsWith(prefix))))
    .sort()
    .map((file) => {
      const check = VECTORS[file.replace(/\.json$|-.*$/g, "")];
      if (check === undefined) {
        console.log(`${file}: not looked at, no check for it`);
        return true;
      }
      return attempt(file, () => check(readJson(readFileSync(join(folder, file), "utf8"))));
    })
    .every(Boolean);

const [first, second] = process.argv.slice(2);
if (first === undefined || (first === "--log" && second === undefined)) {
  console.error("usage: node check.mjs FOLDER [PREFIX...] | node check.mjs --log FILE");
  process.exit(2);
}
const passed = first === "--log" ? attempt(second, () => checkLog(readFileSync(second))) : checkVectors(first, process.argv.slice(3));
process.exitCode = passed ? 0 : 1;
