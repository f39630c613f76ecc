// Meetings: the invitation, the agenda and the minutes.
import { encode } from "./codec.js";
import { sign } from "./key.js";
import { renew } from "./live_update.js";
import { hex, parseOperation, unhex } from "./ids.js";
import { warnOfSameStart } from "./same_start.js";
import { call } from "./submit_operation.js";
import { oneLine } from "./typed_text.js";

// The form gives a day as its noon, and the time as an offset from noon. So 7 pm is still 7 pm if the clocks change at
// night.
export async function callMeeting({ path, say }, { meeting }, formData, form) {
  const title = oneLine(formData.get("title")), at = Number(formData.get("day")) + Number(formData.get("hour"));
  warnOfSameStart(form, at);
  // A change without a title would keep the old place, although the field was emptied.
  const texts = title || meeting ? [title] : [];
  const body = { at, ...(texts.length > 0 && { title: 0 }), ...(meeting && { on: parseOperation(meeting) }) };
  const id = await say("meet.call", body, { needs: meeting ? [meeting] : [], texts });
  return { go: `${path}/meet/${meeting ?? id}` };
}

export const callOff = ({ say }, { meeting }) => say("meet.call", { on: parseOperation(meeting) }, { needs: [meeting] }).then(() => ({}));

// An answer applies to one date and time. If the meeting is moved, everyone is asked again.
export const answerMeeting = ({ say }, { meeting, at, says }) =>
  say("meet.say", { on: parseOperation(meeting), at: Number(at), says }, { needs: [meeting] }).then(() => ({}));

export const addPoint = ({ say }, _, formData) => say("meet.point", { title: 0 }, { texts: [oneLine(formData.get("title"))] }).then(() => ({}));

// Use the hall's time, since a phone's clock may be far off. The member who starts the meeting chairs it until another
// member takes over.
export async function beginMeeting(context, { meeting }) {
  await context.say("meet.hold", ({ now }) => ({ on: parseOperation(meeting), begun: now }), { needs: [meeting] });
  await sendLiveEvent(context, meeting, { does: "lead" });
  return {};
}

// Begin an unplanned meeting with one press.
export async function meetNow(context) {
  const meeting = await context.say("meet.call", ({ now }) => ({ at: now }));
  await beginMeeting(context, { meeting });
  return { go: `${context.path}/meet/${meeting}` };
}

// Send a live event: who wants to speak, who chairs, or which item is discussed. These events are never stored. They
// are signed so that the hall can forward them to another hall, or to members at home.
async function sendLiveEvent({ path, council, device }, meeting, { does, who, words, what }) {
  const nonce = crypto.getRandomValues(new Uint8Array(16));
  const event = { on: parseOperation(meeting), does, nonce, ...(who && { who: parseOperation(who) }), ...(words && { words }), ...(what && { what }) };
  const signature = await sign(device, "room", encode([parseOperation(council), event]));
  return call(`${path}/meet/${meeting}/live`, { does, who, words, what, nonce: hex(nonce), device: hex(device.publicKey), signature: hex(signature) });
}

export async function live(context, { meeting, does, who }, formData, _, button) {
  await sendLiveEvent(context, meeting, { does, who: who ?? formData.get("who") ?? undefined, words: oneLine(formData.get("words") ?? ""), what: button.value || undefined });
  return {};
}

// Record in the minutes that something was discussed, even if no one wrote a sentence about it.
const recordDiscussed = async ({ say }, meeting, about) => about && say("meet.note", { on: parseOperation(meeting), about: parseOperation(about) }, { needs: [meeting, about] });
export async function turnTo(context, { meeting, spoken }, _, __, { value }) {
  await sendLiveEvent(context, meeting, { does: "point", what: value });
  await recordDiscussed(context, meeting, spoken);
  return {};
}

// Parse a small whole number, typed in Latin, Arabic or Persian digits.
const parseCount = (text) => Number((text || "0").trim().replace(/[\u0660-\u0669\u06f0-\u06f9]/g, (digit) => digit.charCodeAt(0) & 15));

export async function endMeeting(context, { meeting, begun, roll, spoken }, formData) {
  const people = [formData.get("room"), formData.get("home")].map(parseCount);
  if (people[0] + people[1] > Number(roll)) throw new Error("many");
  await recordDiscussed(context, meeting, spoken);
  await context.say("meet.hold", ({ now }) => ({ on: parseOperation(meeting), begun: Number(begun), ended: Number(formData.get("ended") ?? now), people }), { needs: [meeting] });
  return {};
}

export function note({ say }, { meeting, about = "" }, formData) {
  const on = formData.get("about") ?? about;
  return say("meet.note", { on: parseOperation(meeting), text: 0, ...(on && { about: parseOperation(on) }) }, { needs: [meeting, ...(on ? [on] : [])], texts: [formData.get("text").trim()] }).then(() => ({}));
}

export const attest = ({ say }, { meeting, held, saw }) =>
  say("meet.attest", { on: parseOperation(meeting), held: parseOperation(held), saw: unhex(saw) }, { needs: [meeting, held] }).then(() => ({}));

// Tell screen readers when another person speaks.
export function tellSpeaker(_, liveRegion) {
  const announce = () => {
    const { tells } = document.querySelector("[data-tells]").dataset;
    if (liveRegion.textContent !== tells) liveRegion.textContent = tells;
  };
  for (const type of ["renewed", "previewed"]) document.addEventListener(type, announce);
  announce();
}

// Show on the wall screen how long the speaker has been speaking. The duration comes from the hall, since this
// computer's clock may be wrong.
export function wallClock() {
  const [oneDigit, twoDigits] = [1, 2].map((digits) => new Intl.NumberFormat(document.documentElement.lang, { minimumIntegerDigits: digits }));
  let updatedAt = performance.now();
  const tick = () => {
    for (const time of document.querySelectorAll("time[data-seconds]")) {
      const seconds = Number(time.dataset.seconds) + Math.floor((performance.now() - updatedAt) / 1000);
      time.textContent = `${oneDigit.format(Math.floor(seconds / 60))}:${twoDigits.format(seconds % 60)}`;
    }
  };
  document.addEventListener("renewed", () => {
    updatedAt = performance.now();
    tick();
  });
  setInterval(tick, 1000);
  setInterval(() => renew("minute"), 60000);  // the time on the wall
  tick();
}
