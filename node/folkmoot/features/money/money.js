// Shared costs: a bill with a share for each person, and money that one person gave another. form_actions.js passes
// these functions on to the pages.
import { compare } from "./codec.js";
import { operationText, parseOperation } from "./ids.js";
import { confirmRepeats } from "./repeats.js";
import { call, handInAll, isUnanswered, place, prepared } from "./submit_operation.js";

// One line goes up because the member gave something, and the other goes down because the member received it.
const line = (who, amount) => ["member", parseOperation(who), amount];
const entry = (day, { who, whom, unit, amount }, more) =>
  ({ day, unit, lines: [line(who, amount), line(whom, -amount)].sort(([, a], [, b]) => compare(a, b)), ...more });

// Signed batches that may have arrived although the connection broke. The next press sends the same bytes again.
const signed = new Map();
async function submitBatch({ council }, key, signBatch) {
  if (!signed.has(key)) signed.set(key, await signBatch());
  await handInAll(council, signed.get(key)).catch((error) => {
    if (!isUnanswered(error)) signed.delete(key);
    throw error;
  });
  signed.delete(key);
}

const readAmount = (formData) => ({ amount: formData.get("amount"), unit: formData.get("unit") || null });
const readText = (formData) => (formData.get("what") ?? "").trim();

// The hall parses and divides the amount, so that the shares match those in the terminal to the cent.
async function signSharedBill({ path, council, device }, me, formData, form) {
  const { unit, paid: total, parts } = await call(`${path}/money/shared`, { ...readAmount(formData), people: formData.getAll("people") });
  const [day, text] = [formData.get("day"), readText(formData)];
  await confirmRepeats({ path }, form, parts.map((part) => entry(day, part)));
  const body = { day, unit, paid: total, by: parseOperation(me), ...(text && { text: 0 }) };
  const at = await place(council);
  const bill = await prepared(device, council, "book.bill", body, at, { texts: text ? [text] : [] });
  const operations = [bill];
  for (const part of parts) {
    const deps = [...new Set([bill, operations.at(-1)])].map(({ id }) => operationText(id));
    operations.push(await prepared(device, council, "book.entry", entry(day, part, { on: bill.id }), { ...at, deps, depth: at.depth + operations.length }));
  }
  return operations.map(({ bytes }) => bytes);
}

// The bill and its shares are sent in one request, since the page may be closed between two.
export async function paid(context, { me }, formData, form) {
  await submitBatch(context, JSON.stringify([...formData]), () => signSharedBill(context, me, formData, form));
}

// Record money that one member gave another, as a loan or a repayment.
export async function handed(context, { me }, formData, form) {
  const other = formData.get("who"), [who, whom] = formData.get("did") === "gave" ? [me, other] : [other, me];
  const { unit, paid: amount } = await call(`${context.path}/money/shared`, { ...readAmount(formData), people: [other] });
  const text = readText(formData);
  const body = entry(formData.get("day"), { who, whom, unit, amount }, text && { text: 0 });
  await confirmRepeats(context, form, [body]);
  return context.say("book.entry", body, { texts: text ? [text] : [] });
}

// Record that a debt was paid back in full.
// even: the id of the settlement plan, if this payment is part of one.
export async function evened(context, { day, who, whom, unit, amount, even }, _formData, form) {
  const body = entry(day, { who, whom, unit, amount: Number(amount) }, even && { on: parseOperation(even) });
  await confirmRepeats(context, form, [body]);
  return context.say("book.entry", body, { needs: even ? [even] : [] });
}

export const payBack = (context, debt, formData, form) => evened(context, debt, formData, form).then(() => ({ go: `${context.path}/money` }));

// Save the settlement plan, the few payments that settle all balances, unless it has changed since the page was loaded.
export async function even(context, { day, unit, gives }) {
  if ((await call(`${context.path}/money/few`, {}))[unit] !== gives) throw new Error("changed");
  const fields = gives.split(" ");
  const payments = fields.flatMap((who, index) => (index % 3 ? [] : [[parseOperation(who), parseOperation(fields[index + 1]), Number(fields[index + 2])]]));
  return context.say("book.even", { day, unit, gives: payments });
}

// Choose the people whose shares are added up. This only applies to this phone.
export async function household({ path }, { people, apart }, formData) {
  await call(`${path}/money/homes`, { people: people?.split(" ") ?? formData.getAll("people"), apart: apart !== undefined });
  return { go: `${path}/money` };
}

export const unpaid = ({ say }, { entries }) => {
  const needs = entries.split(" ");
  return say("book.sign", { entries: needs.map(parseOperation), no: true }, { needs });
};
