// The common fund: what a member bought or paid in, and what a treasurer pays back, counts and sets apart.
// form_actions.js passes these functions on to the pages.
import { askAboutCount, signCount, signOffsets } from "./count_question.js";
import { SHARES_HEADING, account, lines } from "./entries.js";
import { chosen } from "./files.js";
import { parseOperation } from "./ids.js";
import { confirmRepeats } from "./repeats.js";
import { call } from "./submit_operation.js";

const TILL = account("place", "till");
const member = (who) => account("member", who);
const ours = (pot) => account("ours", pot);
const parseAmount = ({ path }, formData, counted = false) => call(`${path}/till/amount`, { amount: formData.get("amount"), unit: formData.get("unit") || null, holder: formData.get("holder"), day: formData.get("day") || null, counted });

// Publish an entry with its text, its receipts and a reference to what it belongs to.
async function writeEntry(context, formData, { large, heading, onlyUnit }, form, up, down, copiesReceipts = false) {
  const { amount, unit } = await parseAmount(context, formData);
  if (onlyUnit && unit !== onlyUnit) throw new Error("currency");
  const [text, on, files] = [(formData.get("what") ?? "").trim(), formData.get("on"), await chosen(form, large)];
  const texts = text ? [text] : [];
  const body = { day: formData.get("day"), unit, lines: lines(up, down, amount), ...(text && { text: 0 }), ...(on && { on: parseOperation(on) }) };
  if (heading) body.heading = heading;
  await confirmRepeats(context, form, [body]);
  if (files.length) body.files = files.map((_, index) => texts.length + index);
  const isBefore = [up, down].includes(TILL) ? await askAboutCount(context, { day: body.day, unit, amount: up === TILL ? -amount : amount }) : null;
  const input = { body, contents: { needs: on ? [on] : [], texts, files: files.map(({ data }) => data) }, copiesReceipts, isBefore };
  await context.send({ task: ["till", "publishTillEntry"], input, shown: `${text} ${formData.get("amount")}`, names: files.map(({ name }) => name) });
}

export async function publishTillEntry({ path, say }, { body, contents, copiesReceipts, isBefore }) {
  const entry = await say("book.entry", body, contents);
  await signOffsets({ path, say }, entry, isBefore);
  if (copiesReceipts) await call(`${path}/till/copied`, { entry });
}

export async function bought(context, data, formData, form) {
  const direct = formData.get("direct");
  await writeEntry(context, formData, data, form, direct ? TILL : member(data.me), ours(formData.get("pot")), Boolean(direct));
}

export async function putIn(context, data, formData, form) {
  if (!formData.get("contribution")) return writeEntry(context, formData, data, form, ours(""), TILL);
  // The request has already credited the fund, so the payment credits the household, spelled exactly as it was there.
  const [on, household, unit] = JSON.parse(formData.get("contribution"));
  formData.set("on", on);
  formData.set("unit", unit);
  return writeEntry(context, formData, { ...data, heading: "contributions", onlyUnit: unit }, form, ["home", new TextEncoder().encode(household)], TILL);
}

export async function setApart(context, data, formData, form) {
  await writeEntry(context, formData, data, form, ours(formData.get("pot")), ours(""));
}

// Record money that the council holds for a person and may not spend.
export async function hold(context, data, formData, form, button) {
  const deposit = account("held", formData.get("whose"));
  await writeEntry(context, formData, data, form, ...(button.value === "back" ? [TILL, deposit] : [deposit, TILL]));
}

export async function buyShares(context, { me }, formData, form) {
  await writeEntry(context, formData, { heading: SHARES_HEADING }, form, member(me), TILL);
}

export async function repayShares(context, _data, formData, form) {
  await writeEntry(context, formData, { heading: SHARES_HEADING }, form, TILL, member(formData.get("holder")));
}

const confirmEntry = ({ say }, entry) => say("book.sign", { entries: [parseOperation(entry)] }, { needs: [entry] });

// This computer stores a copy of the receipts, because the people who attached them can erase them from the log.
export async function agreed(context, { entry }) {
  const isBefore = await askAboutCount(context, { entry });
  await confirmEntry(context, entry);
  await signOffsets(context, entry, isBefore);
  await call(`${context.path}/till/copied`, { entry });
}

// Confirm an expense and record its repayment, with one press. The member who gets the money confirms that it has
// arrived.
export async function giveBack(context, { entry, who, unit, amount, day, waits }) {
  const isBefore = await askAboutCount(context, { day, unit, amount: -amount });
  if (waits) await confirmEntry(context, entry);
  const refund = await context.say("book.entry", { day, unit, lines: lines(TILL, member(who), Number(amount)), on: parseOperation(entry) }, { needs: [entry] });
  await signOffsets(context, refund, isBefore);
  await call(`${context.path}/till/copied`, { entry });
}

// Record the counted amount as a difference, after a confirmation. The first count is the opening balance.
export async function counted(context, { day, same }, formData, form) {
  const { unit, more, words, is_first: isFirst } = await parseAmount(context, formData, true);
  if (!more) return { told: same };
  if (!isFirst && form.dataset.asked !== words) {
    form.dataset.asked = words;
    throw new Error(`${words} ${form.dataset.again}`);
  }
  delete form.dataset.asked;
  await signCount(context, formData.get("day") || day, unit, more);
}

export async function receipt(context, { entry, large, none }, formData, form) {
  const files = await chosen(form, large);
  if (!files.length) throw new Error(none);
  await context.say("book.receipt", { on: parseOperation(entry), files: files.map((_, index) => index) }, { needs: [entry], files: files.map(({ data }) => data), shown: files.map(({ name }) => name).join("\n") });
}

// Record what each member earns under an adopted text, and that the common fund paid it. Members cannot confirm
// payments to themselves.
// parts: for each member, the membership, the amount, and the entry if it exists already.
export async function payOut(context, { version, unit, day, me, parts }) {
  const { say } = context;
  const records = parts.trim().split(" ").map((record) => record.split(","));
  const total = records.reduce((sum, [who, amount]) => (who === me ? sum : sum + Number(amount)), 0);
  const isBefore = await askAboutCount(context, { day, unit, amount: -total });
  for (const [who, amount, existing] of records) {
    const earned = { day, unit, lines: lines(member(who), ours(""), Number(amount)), heading: "pay", on: parseOperation(version) };
    const entry = existing || (await say("book.entry", earned, { needs: [version] }));
    if (who === me) continue;
    const paid = await say("book.entry", { day, unit, lines: lines(TILL, member(who), Number(amount)), heading: "pay", on: parseOperation(entry) }, { needs: [entry] });
    await signOffsets(context, paid, isBefore);
  }
}
