// @ts-check
// Ask a treasurer whether cash moved before a count of the cash box (node/folkmoot/features/year/cash_counts_queries.py).
import { account, lines, unpackDraft } from "./entries.js";
import { askInDialog } from "./questions.js";
import { call } from "./submit_operation.js";

/**
 * Return the answer to a question of the node. Throw if it is cancelled.
 * @param {{words: string, labels: string[]}} question
 * @returns {Promise<boolean>}
 */
export async function askAboutCash({ words, labels }) {
  const answer = await askInDialog(words, labels);
  if (answer === labels.length - 1) throw new Error("");
  return answer === 0;
}

/**
 * Return whether cash moved before a count, or null if there is no question. Call this before signing.
 * @param {{path: string}} context
 * @param {Record<string, string>} cash The day, unit and amount of a new entry, or an `entry` and perhaps `undo`.
 * @returns {Promise<boolean | null>}
 */
export async function askAboutCount({ path }, cash) {
  const [question] = await call(`${path}/year/counted?${new URLSearchParams(cash)}`, {});
  return question ? askAboutCash(question) : null;
}

/**
 * Sign what that answer calls for, once the entry, its confirmation or its reversal is signed.
 * @param {{path: string, say: Function}} context
 * @param {string} entry
 * @param {boolean | null | undefined} isBefore
 */
export async function signOffsets({ path, say }, entry, isBefore) {
  if (typeof isBefore !== "boolean") return;
  for (const draft of await call(`${path}/year/offsets/${entry}?before=${isBefore}`, {})) await say("book.entry", ...unpackDraft(draft));
}

/**
 * Sign how much more a count found than is recorded. Later counts keep their amounts.
 * @param {{path: string, say: Function}} context
 * @param {string} day
 * @param {string} unit
 * @param {number} difference
 */
export async function signCount(context, day, unit, difference) {
  const entry = await context.say("book.entry", { day, unit, lines: lines(account("ours", ""), account("place", "till"), difference), heading: "count" });
  await signOffsets(context, entry, true);
}
