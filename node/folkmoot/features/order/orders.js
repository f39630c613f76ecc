// Group orders: offer articles, say how many you want, place the order, and record who pays what. form_actions.js
// passes these functions on to the pages.
import { whole } from "./amounts.js";
import { typed } from "./order_articles.js";
import { compare } from "./codec.js";
import { operationText, parseOperation } from "./ids.js";
import { call, handInAll, isUnanswered, place, prepared } from "./submit_operation.js";

export async function offer({ path, say }, _, formData, form) {
  if (typed(form).some(([name, price]) => price && !name)) throw new Error("nameless");
  const { money, articles } = await call(`${path}/orders/articles`, { rows: typed(form), unit: formData.get("unit") });
  const text = formData.get("text").trim();
  const texts = [formData.get("title").trim(), ...(text ? [text] : [])];
  const order = await say("order.open", { title: 0, until: Number(formData.get("until")), money, articles, ...(text && { text: 1 }) }, { texts });
  return { go: `${path}/orders/${order}` };
}

// An empty field means zero. Members who would accept more than they want also give a maximum.
export async function wants({ say }, { order }, formData, form) {
  const [places, wanted, maximums] = ["place", "wants", "most"].map((name) => formData.getAll(name).map((typed) => (typed.trim() ? whole(typed) : 0)));
  if ([...wanted, ...maximums].some((number) => number === null || number > 2000)) throw new Error("count");
  if (maximums.some((maximum, index) => maximum && maximum < wanted[index])) throw new Error("fewer");
  const rows = wanted.map((number, index) => [places[index], number, Math.max(number, maximums[index])]).filter(([, , maximum]) => maximum);
  await say("order.say", { order: parseOperation(order), wants: rows.sort(([a], [b]) => a - b) }, { needs: [order] });
  for (const input of form.querySelectorAll("[inputmode=numeric]")) input.defaultValue = input.value;  // these values now count as saved
}

export const prolong = ({ say }, { order }, formData) =>
  say("order.longer", { order: parseOperation(order), until: Number(formData.get("until")) }, { needs: [order] }).then(() => ({}));

export async function sent({ path, say }, { order, says, unit }, formData) {
  const counted = says.split(" ").filter(Boolean), amount = formData.get("besides").trim();
  const besides = amount ? (await call(`${path}/orders/amount`, { amount, unit })).amount : 0;
  await say("order.sent", { order: parseOperation(order), says: counted.map(parseOperation), ...(besides && { besides }) }, { needs: [order, ...counted] });
}

// Cancel an order: nothing is ordered, and no one can join any more.
export const orderBack = ({ say }, { order }) => say("order.sent", { order: parseOperation(order), says: [] }, { needs: [order] }).then(() => ({}));

// Record what is missing or has a different price. The hall parses the amounts, so that they match those in the
// terminal to the cent.
export async function delivered({ path, say }, { order }, formData) {
  const [places, pieces, costs] = ["place", "pieces", "cost"].map((name) => formData.getAll(name));
  const { came, besides } = await call(`${path}/orders/${order}/came`, { places: places.map(Number), pieces, costs, besides: formData.get("besides").trim() });
  await say("order.came", { order: parseOperation(order), came, ...(besides && { besides }) }, { needs: [order] });
}

const isChanged = (form) => [...form.querySelectorAll("input")].some((input) => input.value !== input.defaultValue);

// The bill and everyone's shares are sent together, so that all of them arrive or none. If a connection broke, the next
// press sends the same bytes.
const signed = new Map();
export async function billed({ council, device }, data) {
  const deliveryForm = document.getElementById("came");  // missing once a member has confirmed the shares
  if (deliveryForm && isChanged(deliveryForm)) throw new Error("first");
  deliveryForm?.querySelector("[role=status]").replaceChildren();  // the message was about amounts that no one can change any more
  const { order, parts } = data, key = [order, parts].join();
  if (!signed.has(key)) signed.set(key, await signBillAndShares(council, device, data));
  await handInAll(council, signed.get(key)).catch((error) => {
    if (!isUnanswered(error)) signed.delete(key);
    throw error;
  });
  signed.delete(key);
}

async function signBillAndShares(council, device, { order, bill, parts, unit, paid, day, me, title }) {
  const position = await place(council, bill ? [order, bill] : [order]), envelopes = [];
  let [deps, depth, on] = [position.deps, position.depth, bill];
  async function sign(kind, body, needs, contents) {
    const operation = await prepared(device, council, kind, { day, unit, ...body }, { ...position, depth, deps: [...new Set([...deps, ...needs])] }, contents);
    envelopes.push(operation.bytes);
    [deps, depth] = [[operationText(operation.id)], depth + 1];
    return deps[0];
  }
  const payer = parseOperation(me);
  on ||= await sign("book.bill", { paid: Number(paid), by: payer, on: parseOperation(order), ...(title && { text: 0 }) }, [order], { texts: title ? [title] : [] });
  for (const [who, amount] of JSON.parse(parts)) {
    const lines = [["member", payer, amount], ["member", parseOperation(who), -amount]].sort(([, a], [, b]) => compare(a, b));
    await sign("book.entry", { lines, on: parseOperation(on) }, [on]);
  }
  return envelopes;
}
