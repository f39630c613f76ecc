// Say what an operation in a saved copy (saved_copy.js) decides. Any member may have signed it.
import { formatWording } from "../words/effect_layout.js";
import { hex, unhex } from "../base/ids.js";
import { findEffect, findTitle, formatChoice, readTitle, withShownOptions } from "../words/operation_words.js";
import { gettext } from "../base/phone_words.js";
import { nameMember, shortenKey } from "../words/signed_names.js";

export const formatFields = (value) => JSON.stringify(value, (_, item) => (item instanceof Uint8Array ? `${hex(item.subarray(0, 4))}…` : typeof item === "bigint" ? `${item}` : item));
export async function formatEffect(copy, effect) {
  const wording = await copy.describeEffect(effect);
  return wording.isReadable ? formatWording(wording) : formatFields(effect);
}
const formatMotion = async (copy, id) => formatEffect(copy, await findEffect(copy, await copy.find(id)));

async function describeCast(copy, { id, body }, results) {
  const opening = await withShownOptions(await copy.find(body.ballot), copy), choices = results.get(opening.id)?.choices, choice = choices?.get(id) ?? body.choice ?? null;
  const answer = choice === null ? gettext("(not shown)") : (formatChoice(opening, choice) ?? formatFields(choice));
  const { effect } = opening.body, words = effect && !effect.candidates && (await formatEffect(copy, effect));
  return [
    gettext("Voted on “%(title)s”: %(answer)s.", { title: await readTitle(copy, body.ballot), answer }),
    words && `(${gettext("%(label)s: %(text)s", { label: gettext("This vote decides"), text: words })})`,
    body.for && gettext("By proxy, for %(name)s.", { name: await nameMember(body.for, copy) }),
    choices && (choices.has(id) ? gettext("This vote was counted.") : gettext("This vote was not counted.")),
  ].filter(Boolean).join(" ");
}

const describeOpening = async (copy, { id }) => gettext("Started the vote “%(title)s”.", { title: (await findTitle(copy, id)) ?? "…" });
const describeCall = () => gettext("Called an assembly.");
const describeSeatRecords = async (copy, { id, body }) => gettext("Passed on the records of %(council)s.", { council: await nameMember(body.seat ?? unhex(id), copy) });
export const describeReplacement = () => gettext("Agreed to replace the counting computers.");
const describeInvitation = () => gettext("Invited someone.");
// Kind -> a function that returns its sentence. results: ballot -> its checked result.
export const DECIDING = new Map(Object.entries({
  "ballot.cast": describeCast,
  "proxy.cast": describeCast,
  "motion.move": async (copy, { body }) => gettext("Proposed and agreed: %(what)s", { what: await formatEffect(copy, body.effect) }),
  "motion.assent": async (copy, { body }) => gettext("Agreed: %(what)s", { what: await formatMotion(copy, body.motion) }),
  "motion.withdraw": async (copy, { body }) => gettext("Withdrew an agreement: %(what)s", { what: await formatMotion(copy, body.assent) }),
  "ballot.open": describeOpening,
  "assembly.open": describeOpening,
  "assembly.call": describeCall,
  "assembly.convene": describeCall,
  "seat.apply": describeSeatRecords,
  "seat.carry": describeSeatRecords,
  "seat.tell": describeSeatRecords,
  "ballot.support": async (copy, { body }) => gettext("Asked for a vote on “%(title)s”.", { title: await readTitle(copy, body.proposal) }),
  "ballot.early": async (copy, { body }) => gettext("Asked to end “%(title)s” early.", { title: await readTitle(copy, body.ballot) }),
  "ballot.withdraw": async (copy, { body }) => gettext("Asked to cancel “%(title)s”.", { title: await readTitle(copy, body.ballot) }),
  "proposal.withdraw": async (copy, { body }) => gettext("Withdrew “%(title)s”.", { title: await readTitle(copy, body.proposal) }),
  "proxy.give": async (copy, { body }) => (body.to ? gettext("Gave a proxy to %(name)s.", { name: await nameMember(body.to, copy) }) : gettext("Took back a proxy.")),
  "replacement.offer": describeReplacement,
  "replacement.sign": describeReplacement,
  "council.invite": describeInvitation,
  "council.choose": describeInvitation,
  "device.revoke": (_, { body }) => gettext("Removed the device %(device)s.", { device: shortenKey(body.device) }),
  "member.absent": () => gettext("Asked to be counted as away."),
  "member.return": () => gettext("Came back."),
  "member.leave": () => gettext("Left the council."),
}));
