// The treasurer's tasks each month and once a year. form_actions.js passes these functions on to the pages.
import { agree } from "./agreement.js";
import { compare } from "./codec.js";
import { askAboutCash, askAboutCount, signCount, signOffsets } from "./count_question.js";
import { unpackDraft } from "./entries.js";
import { parseOperation, unhex } from "./ids.js";
import { call } from "./submit_operation.js";

const toBytes = (text) => new TextEncoder().encode(text);
const foldCase = (text) => text.toUpperCase().normalize();

// Charge all households with one entry: each goes down, and the common fund goes up.
export function due(context, { day, unit, towards }, formData) {
  const homes = formData.getAll("homes").map((value) => [value.slice(value.indexOf(" ") + 1), Number(value.slice(0, value.indexOf(" ")))]);
  if (!homes.length) throw new Error("none");
  return chargeHouseholds(context, { day, unit, towards }, homes);
}

// Sign the entries that the server drafts at `address`, in their order. Return the id of the first.
async function signDrafts({ path, say }, address, query) {
  const ids = [];
  for (const draft of await call(`${path}/year/${address}?${new URLSearchParams(query)}`, {})) ids.push(await say("book.entry", ...unpackDraft(draft)));
  return ids[0];
}

// Turn what everyone pledged into contributions, to be paid once or each month.
export async function duePromised(context, { on, need }, formData, _form, button) {
  await signDrafts(context, `ask/${on}`, { need, unit: formData.get("unit"), months: button.value === "once" ? 0 : formData.get("months") });
}

export async function settleContribution(context, { entry }, formData) {
  const [on, household] = JSON.parse(formData.get("contribution"));
  await signDrafts(context, `assign/${entry}`, { on, household });
}

export async function nameDecision(context, { entry }, formData) {
  return { go: `${context.path}/w/${await signDrafts(context, `assign/${entry}`, { on: formData.get("on") })}` };
}

function chargeHouseholds({ say }, { day, unit, towards }, homes) {
  const total = homes.reduce((sum, [, amount]) => sum + amount, 0);
  const lines = homes.map(([name, amount]) => ["home", toBytes(name), -amount]).sort(([, a], [, b]) => compare(a, b));
  const body = { day, unit, lines: [...lines, ["ours", toBytes(towards), total]], heading: "contributions" };
  return say("book.entry", body);
}

// Add one household to those that contribute each month, or change its amount.
export async function dueOf({ say, path }, { day, towards }, formData) {
  const { amount, unit } = await call(`${path}/till/amount`, { amount: formData.get("amount"), unit: formData.get("unit") });
  const name = formData.get("home").trim();
  const waiting = [...document.querySelectorAll("#due [name=homes]")].map(({ value }) => foldCase(value));
  // This entry would equal the one that unticking all others makes, and so end their contributions.
  if (waiting.length > 1 && waiting.includes(foldCase(`${amount} ${name}`))) throw new Error("listed");
  const lines = [["home", toBytes(name), -amount], ["ours", toBytes(towards), amount]];
  await say("book.entry", { day, unit, lines, heading: "contributions" });
}

// Reverse a confirmed entry with one that has the opposite amounts, at most once. Withdraw an unconfirmed entry.
// If a reversal already waits for the reader, confirm that one. Reject any others, which would undo the entry twice.
export async function putRight({ path, say }, { entries, mine, day, waits, linked }) {
  const byId = new Map();
  for (const entry of entries.split(" ")) {
    const reply = await call(`${path}/year/undo/${entry}`, {});
    for (const other of reply.linked ?? []) byId.set(other, await call(`${path}/year/undo/${other}`, {}));
    byId.set(reply.entry, reply);
  }
  const replies = [...byId.values()];
  const left = replies.filter(({ undone, undoes }) => !undone && !undoes);
  const waiting = replies.filter((reply) => reply.waits_for);
  const asked = waiting.filter((reply) => reply.waits_for.length).map(({ undone }) => undone);
  if (!left.length && !asked.length) throw new Error(waiting.length ? "waits" : "already");
  const isBefore = new Map();
  for (const entry of entries.split(" ")) {
    const { undone, undoes } = byId.get(entry) ?? {};
    if (undone ? asked.includes(undone) : !undoes) isBefore.set(entry, await askAboutCount({ path }, { entry, undo: true }));
  }
  for (const reply of replies) {
    const surplus = Object.keys(reply.surplus ?? {});
    if (surplus.length) await say("book.sign", { entries: surplus.map(parseOperation), no: true }, { needs: surplus });
  }
  if (asked.length) await say("book.sign", { entries: asked.map(parseOperation) }, { needs: asked });
  if (mine) await say("book.sign", { entries: mine.split(" ").map(parseOperation), no: true }, { needs: mine.split(" ") });
  for (const { entry, unit, lines } of left) {
    const reversed = lines.map(([kind, name, amount]) => [kind, unhex(name), amount]);
    await say("book.entry", { day, unit, lines: reversed, on: parseOperation(entry) }, { needs: [entry] });
  }
  let isWaiting = false;
  for (const { entry } of [...left, ...waiting]) {
    const after = await call(`${path}/year/undo/${entry}`, {});
    if (!after.undone || after.waits_for) isWaiting = true;
    if (after.undone) await signOffsets({ path, say }, after.undone, isBefore.get(entry));
  }
  if (isWaiting) return { told: waits };
  return linked && replies.some((reply) => reply.reimport) ? { told: linked } : {};
}

// Say whether an entry came before a count that did not have it. Confirming it again shows that this is answered.
export async function answerCount(context, { entry }, _formData, _form, button) {
  await signOffsets(context, entry, button.value === "yes");
  await context.say("book.sign", { entries: [parseOperation(entry)] }, { needs: [entry] });
}

// Ask about the opening balances that the cash box may lack, and record them on a yes. Return whether there was one.
async function recordOpeningCash(context, until) {
  let isRecorded = false;
  for (const { day, unit, amount, question } of await call(`${context.path}/year/opening?until=${until}`, {})) {
    if (!(await askAboutCash(question))) continue;
    await signCount(context, day, unit, amount);
    isRecorded = true;
  }
  return isRecorded;
}

// The report is a text like any other. `book.until` has its last day, and `book.close` its balances.
export async function closeYear(context, { suggested }, formData, form, button) {
  const until = formData.get("until");
  const title = formData.get("title").trim();
  const shown = form.querySelector("#report-text")?.dataset;
  // The text is for one day. For any other, show its totals and sign nothing. A suggested title follows the day.
  const isShown = until === shown?.until && button.value !== "show";
  const hasChanged = (isShown || button.value === "opening") && (await recordOpeningCash(context, until));
  if (!isShown || hasChanged) {
    const typed = title && title !== suggested && { title };
    return { go: `${context.path}/year?${new URLSearchParams({ until, ...typed })}` };
  }
  const texts = [title, formData.get("text").trim()];
  const closing = await call(`${context.path}/year/closing`, {});
  if (closing.balances !== shown.balances) throw new Error("meanwhile");
  const dated = await context.say("book.until", { day: until });
  const proposal = await context.say("proposal.open", { title: 0, text: 1 }, { texts, needs: [dated] });
  const after = closing.after && { after: parseOperation(closing.after) };
  await context.say("book.close", { on: parseOperation(proposal), balances: unhex(closing.balances), ...after }, { needs: [proposal] });
  if ((await call(`${context.path}/year/closing`, {})).balances !== closing.balances) throw new Error("meanwhile");
  await agree(context, { what: proposal });
  return { go: `${context.path}/p/${proposal}` };
}
