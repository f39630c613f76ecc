// @ts-check
// Ask before a member signs what may already be recorded (node/folkmoot/features/accounts/repeats_queries.py).
import { hex } from "./ids.js";
import { askInDialog } from "./questions.js";
import { call } from "./submit_operation.js";

/** @typedef {{day: string, unit: string, lines: [string, Uint8Array, number][], heading?: string, on?: Uint8Array, gift?: boolean}} TypedEntry */

// What each form has checked since it was last emptied. If a connection breaks, the entry may have arrived, and the
// next press sends the same bytes. That is no second entry.
/** @type {WeakMap<HTMLFormElement, string>} */
const checked = new WeakMap();

/**
 * Throw if one of these entries may already be recorded, unless the member says that it happened a second time.
 * @param {{path: string}} context
 * @param {HTMLFormElement} form
 * @param {TypedEntry[]} bodies
 */
export async function confirmRepeats({ path }, form, bodies) {
  const typed = bodies.map(({ day, unit, lines, heading, on, gift }) =>
    ({ day, unit, heading, gift, on: on && hex(on), lines: lines.map(([kind, name, amount]) => [kind, hex(name), amount]) }));
  const request = JSON.stringify(typed);
  if (checked.get(form) === request) return;
  const { words, labels, declined } = await call(`${path}/recorded`, typed);
  if (words && (await askInDialog(words, labels)) !== 0) throw new Error(declined);
  checked.set(form, request);
  form.addEventListener("reset", () => checked.delete(form), { once: true });
}
