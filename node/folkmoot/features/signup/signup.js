// Sign-up lists: offer places, sign up, and change an offer. form_actions.js passes these functions on to the pages.
import { parseOperation } from "./ids.js";
import { oneLine } from "./typed_text.js";

// Return the form's slots as [name, places]. A slot without its own number of places uses the form's default.
function readSlots(formData) {
  const numbers = formData.getAll("slot-places"), defaultPlaces = formData.get("places");
  const rows = formData.getAll("slot").map((name, index) => [oneLine(name), numbers[index]]);
  if (rows.some(([name, places]) => !name && places)) throw new Error("unnamed");
  const named = rows.filter(([name]) => name), slots = (named.length ? named : [["", ""]]).map(([name, places]) => [name, places || defaultPlaces]);
  if (slots.some(([, places]) => !places)) throw new Error("places");
  return slots.map(([name, places]) => [name, Number(places)]);
}

export async function offerPlaces({ path, say }, _, formData) {
  const slots = readSlots(formData), texts = [oneLine(formData.get("title"))];
  const body = { title: 0, day: formData.get("day"), places: slots.map(([, places]) => places) };
  for (const [field, text] of [["text", formData.get("text").trim()], ["names", slots.map(([name]) => name).join("\n")]]) {
    if (text) body[field] = texts.push(text) - 1;
  }
  return { go: `${path}/signup/${await say("signup.offer", body, { texts })}` };
}

export async function answerSignup({ say }, { on, slot, says }) {
  await say("signup.answer", { on: parseOperation(on), slot: Number(slot), says }, { needs: [on] });
}

export async function changeSignup({ say }, { on, state }, formData) {
  const change = state ? { state } : { places: formData.getAll("places").map(Number) };
  await say("signup.change", { on: parseOperation(on), ...change }, { needs: [on] });
}
