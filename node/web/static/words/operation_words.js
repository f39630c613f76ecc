// Say what an operation decides, from signed records alone. Receipts and the second opinion use the same sentences.
// copy: the `records` of effect_words.js, with `findOperations` and `getState` as in council_copy.js. With
// `isBrief`, the details of effects are left out.
import { describeEffect, nameMember, shortenKey } from "./effect_words.js";
import { labelAnswer } from "./federation_words.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { formatList, gettext, language } from "../base/phone_words.js";
import { isTickedElection, isTicks } from "../proofs/ticked_elections.js";
import { isSame, readText } from "../proofs/proof_signatures.js";

const recordsOf = (copy) => ({ find: async (id) => (await copy.findOperations([hex(id)]))[0] });
const squeeze = (text) => text.replace(/[\s\p{C}\ufffd]/gu, "");

// Return an opening with its options as members read them. Its opener can give a candidate any label, so candidates
// get the names with which they joined.
export async function withShownOptions(opening, copy) {
  const { question, effect } = opening.body, { roll } = await copy.getState();
  const names = await Promise.all((question.options ?? []).map(async (label, option) => {
    const candidate = effect?.candidates?.[option];
    if (!candidate) return effect?.candidates ? gettext("None of them") : label;
    const [member, person = candidate.person] = roll.find(([id, key]) => isSame(id, candidate) || isSame(key, candidate.person)) ?? [];
    const unnamed = person ? shortenKey(person) : `…${operationText(candidate).slice(-8)}`;
    return nameMember(member ?? candidate, recordsOf(copy)).catch(() => unnamed);  // the copy may be incomplete
  }));
  const options = new Set(names.map(squeeze)).size < names.length ? names.map((name, option) => `${name} (#${option + 1})`) : names;
  return { ...opening, body: { ...opening.body, question: { ...question, options } } };
}

// Return the signed title of a ballot or a text, or what a motion or an assent is about. Null if the copy lacks that.
export async function findTitle(copy, id) {
  const [operation] = await copy.findOperations([id]), { title, motion, effect, replaces, call, item } = operation?.body ?? {};
  const [agenda] = call ? await copy.findOperations([hex(call)]) : [];
  if (agenda) return readText(agenda, agenda.body.titles[item]);
  if (operation?.body.titles) return gettext("General assembly");
  if (Number.isInteger(title)) return readText(operation, title);
  const source = motion ?? replaces ?? (effect?.kind === "adopt" && effect.version);
  if (source) return findTitle(copy, hex(source));
  return effect ? describeEffect(effect, recordsOf(copy)).then(([headline]) => headline, () => null) : null;
}

// Return a member's choice in words, such as "Yes" or "Oak, then Larch".
export function formatChoice({ body }, choice) {
  const { rule, options } = body.question, list = (chosen) => formatList(chosen.map((option) => options[option])) || gettext("None of them");
  if (isTickedElection(body) && !choice.length) return gettext("Abstain");
  if (!Array.isArray(choice)) return labelAnswer(choice);
  if (!choice.length || (!Array.isArray(choice[0]) && !/^(score|majority-judgement)/.test(rule))) return list(choice);
  if (isTickedElection(body) && isTicks(choice, options.length - 1)) return list(choice[0]);
  const listMarks = (pairs) => new Intl.ListFormat(language, { type: "unit" }).format(pairs.filter(([, mark]) => mark !== null).map(([option, mark]) => `${options[option]} ${mark}`));
  if (!Array.isArray(choice[0])) return listMarks([...choice.entries()]);
  if (rule.startsWith("equal-shares")) return rule.includes("points") ? listMarks(choice) : list(choice.map(([option]) => option));
  return choice.map(list).reduce((before, after) => gettext("%(before)s, then %(after)s", { before, after }));
}

export const formatFields = (value) => JSON.stringify(value, (_, item) => (item instanceof Uint8Array ? `${hex(item.subarray(0, 4))}…` : typeof item === "bigint" ? `${item}` : item));
export const readTitle = async (copy, id) => (await findTitle(copy, hex(id)).catch(() => null)) ?? gettext("(the title is missing)");
export const formatEffect = async (copy, effect) => (await describeEffect(effect, copy).catch(() => null))?.slice(0, copy.isBrief ? 1 : undefined).join(" · ") ?? formatFields(effect);
export const findEffect = async (copy, { body }) => body.effect ?? (await copy.find(body.motion ?? body.ballot)).body.effect;
const formatMotion = async (copy, id) => formatEffect(copy, await findEffect(copy, await copy.find(id)));

async function describeCast(copy, { id, body }, results) {
  const opening = await withShownOptions(await copy.find(body.ballot), copy), choices = results.get(opening.id)?.choices, choice = choices?.get(id) ?? body.choice ?? null;
  const answer = choice === null ? gettext("(not shown)") : (formatChoice(opening, choice) ?? formatFields(choice));
  const { effect } = opening.body, words = effect && !effect.candidates && (await formatEffect(copy, effect));
  return [
    gettext("Voted on “%(title)s”: %(answer)s.", { title: await readTitle(copy, body.ballot), answer }),
    // The answer in an instruction could be mistaken for the voter's own.
    words && (effect.kind === "instruct" ? gettext("If this vote passes, the decision is: %(words)s.", { words }) : `(${words})`),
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
