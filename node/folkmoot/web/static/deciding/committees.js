// @ts-check
// The forms that propose, draw, change and end committees. Each step reads a form into motions' effects, or a ballot.
import { whole } from "../base/amounts.js";
import { needsVote, voteOnAppointment } from "./appointments.js";
import { parseOperation } from "../base/ids.js";

const MAX_MEMBERS = 100, MAX_GROUP_SEATS = 33;

/** @typedef {(data: Record<string, string>, fields: FormData, form: HTMLFormElement) => {effects: object[]} | {ballot: Record<string, any>}} Step */

/** @param {unknown} text */
const clean = (text) => String(text).trim().normalize();
/** @param {unknown} text */
const oneLine = (text) => clean(text).replace(/\s+/g, " ");
/** @param {Element} part */
const listTicked = (part) => [...part.querySelectorAll("input")].filter(({ checked }) => checked);

/** @param {unknown[]} ids */
function parseMembers(ids) {
  if (!ids.length || ids.length > MAX_MEMBERS) throw new Error("size");
  return ids.map((id) => parseOperation(String(id)));
}

/** @param {Record<string, string>} data @param {unknown} typed */
function readNewName({ names, taken }, typed) {
  const name = oneLine(typed);
  if (JSON.parse(names).some((/** @type {string} */ one) => one.toLowerCase() === name.toLowerCase())) throw new Error(taken.replace("{name}", () => name));
  return name;
}

/** @type {Step} */
const propose = (data, fields) =>
  ({ effects: [{ kind: "form", committee: readNewName(data, fields.get("called")), remit: clean(fields.get("remit")), members: parseMembers(fields.getAll("who")) }] });

// Only what was edited is proposed, so that two changes at the same time do not undo each other.
/** @type {Step} */
function change({ name, before = "" }, fields, form) {
  const who = fields.getAll("who"), box = form.querySelector("textarea");
  const edits = {
    ...(box && clean(box.value) !== clean(box.defaultValue) && { remit: clean(box.value) }),
    ...([...who].sort().join() !== before.split(" ").sort().join() && { members: parseMembers(who) }),
  };
  if (!Object.keys(edits).length) throw new Error("idle");
  return { effects: [{ kind: "reform", committee: name, ...edits }] };
}

/** @type {Step} */
const end = ({ name }) => ({ effects: [{ kind: "dissolve", committee: name }] });

/** @type {Step} */
function proposeBoard(data, fields, form) {
  const seats = whole(String(fields.get("seats"))), groups = [...form.querySelectorAll("fieldset")];
  if (!groups.length) throw new Error("idle");
  if (!seats || seats > MAX_GROUP_SEATS) throw new Error("seats");
  const twice = listTicked(form).find((box, index, all) => all.findIndex(({ value }) => value === box.value) < index);
  if (twice) throw new Error(data.twice.replace("{name}", () => oneLine(twice.dataset.name)));
  const remit = data.remit.replace("{number}", String(seats));
  return { effects: groups.map((group) => ({ kind: "form", committee: readNewName(data, group.dataset.group), remit, members: parseMembers(listTicked(group).map(({ value }) => value)) })) };
}

// The tellers draw the lots. On a phone, its owner could draw again unseen until she liked the result.
/** @type {Step} */
function draw(data, fields, form) {
  const name = readNewName(data, fields.get("called")), seats = whole(String(fields.get("seats")));
  const options = listTicked(form).map(({ dataset }) => oneLine(dataset.name));
  if (!seats || seats > MAX_MEMBERS || seats >= options.length) throw new Error("seats");
  const body = { question: { rule: "sortition/1", options, seats }, title: 0, text: 1 };
  return { ballot: { body, needs: [], texts: [data.title.replace("{name}", () => name), clean(fields.get("remit"))], files: [], end: fields.get("deadline") } };
}

/** @type {Record<string, Step>} */
const STEPS = { propose, change, end, proposeBoard, draw };

/** @param {{path: string, say: Function, send: Function}} context @param {Record<string, string>} data @param {FormData} fields @param {HTMLFormElement} form */
export async function proposeCommittee({ path, say, send }, data, fields, form) {
  const read = STEPS[data.step](data, fields, form), motions = [];
  if ("ballot" in read) return send({ task: ["new_ballot_or_proposal", "publishBallot"], input: read.ballot, shown: read.ballot.texts[0], names: [] });
  if (needsVote(data, fields)) {
    return voteOnAppointment({ send }, data, read.effects[0], data.title.replace("{name}", () => data.name ?? oneLine(fields.get("called"))));
  }
  for (const effect of read.effects) motions.push(await say("motion.move", { effect }));
  return { go: motions.length > 1 ? `${path}/us?show=roles` : `${path}/m/${motions[0]}` };
}
