// Hours among neighbours: record them and confirm them. form_actions.js passes these functions on to the pages.
import { hourLines as lines, signed } from "./hour_entries.js";
import { parseOperation } from "./ids.js";
import { confirmRepeats } from "./repeats.js";

// Other people who took part get an entry of their own, since each only confirms their own part.
export async function hours(context, { me }, formData, form) {
  const [did, minutes, text] = [formData.get("did"), Number(formData.get("long")), formData.get("what").trim()];
  const people = new Set([did === "ours" ? me : formData.get("who"), ...formData.getAll("too")]);
  const bodies = [...people].map((who) => {
    const [giver, receiver] = did === "gave" ? [me, who] : [who, did === "ours" ? undefined : me];
    return { day: formData.get("day"), unit: "min", lines: lines(giver, receiver, minutes), ...(text && { text: 0 }) };
  });
  await confirmRepeats(context, form, bodies);
  for (const body of bodies) await context.say("book.entry", body, { texts: text ? [text] : [] });
}

// Confirm entries.
// entries: one id, or the ids of all entries that a member recorded.
export const so = (context, { entries }) => signed(context, entries);
// Members who dispute someone else's entry can say why.
export async function notSo(context, { entries, talk }) {
  await signed(context, entries, true);
  return talk === undefined ? {} : { go: `${context.path}/w/${entries}` };
}

// Correct an entry. If the member who gave the time does so, no one else has to confirm it. If the member who received
// it does, the giver is asked.
export const undo = ({ say }, { entry, gave, had, minutes, day }) =>
  say("book.entry", { day, unit: "min", lines: lines(had, gave, Number(minutes)), on: parseOperation(entry) }, { needs: [entry] });

// Give hours away: those who received them need not give any back.
export async function gift(context, { me, day }, formData, form) {
  const text = formData.get("what").trim();
  const body = { day, unit: "min", lines: lines(formData.get("who"), me, Number(formData.get("long"))), ...(text && { text: 0 }) };
  await confirmRepeats(context, form, [{ ...body, gift: true }]);
  const on = await context.say("book.gift", {});
  return context.say("book.entry", { ...body, on: parseOperation(on) }, { needs: [on], texts: text ? [text] : [] });
}

export const given = (_, __, formData) => {
  const query = new URLSearchParams([...formData].filter(([, value]) => value));
  return { go: `${location.pathname}?${query}` };
};
