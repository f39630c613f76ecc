// Describe effects that concern other councils in the phone's own words (node/api/messages/federation/seats.py). Nothing here needs
// a page. Without the lookups of foreign_records.js, other councils and their votes are named by their ids.
import { formatField } from "./charter_words.js";
import { EFFECT_WORDS, nameMember, shortenKey } from "./effect_words.js";
import { hex, operationText } from "../base/ids.js";
import { gettext, ngettext } from "../base/phone_words.js";
import { readText } from "../proofs/proof_signatures.js";

const DAY = 86400000, ENDLESS_DAYS = 36500;
const shortenId = (id) => `${operationText(id).slice(0, 12)}…${operationText(id).slice(-4)}`;
const toOneLine = (text) => text.trim().replace(/\s+/g, " ").replace(/\.+$/, "");
const formatEpochCode = (digest) => hex(digest.slice(0, 10)).match(/.{4}/g).join("-");
const joinInOrder = (names) => names.reduce((before, after) => gettext("%(before)s, then %(after)s", { before, after }));
const countDays = ({ since, until }) => (Number(until) - Number(since)) / DAY;

function formatDays(days) {
  const number = Math.max(1, Math.round(days));
  return days >= ENDLESS_DAYS ? gettext("with no end date") : gettext("for %(time)s", { time: ngettext("%(days)s day", "%(days)s days", number, { days: number }) });
}

// Return the line with the first day of a term, in UTC.
const formatStart = ({ since }) => gettext("Since %(date)s.", { date: new Date(Math.min(Number(since), Date.UTC(9999, 0))).toISOString().slice(0, 10) });

// Return the name with which a council above was founded, or null.
async function findCouncilName(id, records) {
  const founding = await records.findForeign?.(id);
  return founding?.kind === "council.found" ? founding.body.charter.name.trim() : null;
}

// Return the name with which the person with this key joined, or null.
async function findPersonName(person, records) {
  const membership = await records.findMembership?.(person);
  return membership ? nameMember(membership, records) : null;
}

// Return the title of a ballot or a version, or null. find: looks up an operation, and may return null.
async function findTitle(id, find) {
  const operation = await find?.(id), { title, replaces } = operation?.body ?? {};
  if (Number.isInteger(title)) return readText(operation, title)?.trim().replace(/\s+/g, " ") || null;
  return replaces ? findTitle(replaces, find) : null;
}

// Return the line with an instruction's choices as they are signed.
const formatSignedAnswer = ({ split, allowed }) => formatField(allowed?.length ? { field: "allowed", after: allowed } : { field: "split", after: split ?? [] });

export const labelAnswer = (choice) => new Map([
  ["yes", gettext("Yes")], ["no", gettext("No")], ["abstain", gettext("Abstain")],
  ["agree", gettext("I agree")], ["disagree", gettext("I disagree")], ["block", gettext("I can’t live with it")],
]).get(choice);

// Return the choices of an instruction, or null if it divides the vote.
function listWholeChoices({ split = [], allowed = [] }) {
  if (!split.length) return allowed.length ? allowed : null;
  return split.length === 1 && split[0].length === 3 && split[0][0] === split[0][1] && !allowed.length ? [split[0][2]] : null;
}

async function describeInstruction(effect, words, council) {
  const answer = await words.answer(effect), what = effect.why ? gettext("%(what)s, because: %(why)s", { what: answer, why: toOneLine(effect.why) }) : answer;
  const values = { council, vote: await words.vote(effect), what };
  return effect.allowed?.length ? gettext("let our delegate in %(council)s choose our answer to %(vote)s from: %(what)s", values) : gettext("answer %(vote)s in %(council)s with: %(what)s", values);
}

const describeMandate = (people, council, time) => gettext("let %(people)s represent us in %(council)s %(time)s", { people, council, time });

// Kind -> its phrase. `words` formats names and titles, and `council` is the name of the other council.
// The keys of a delegate are not shown: nodes only accept those that this person has signed.
const PHRASES = {
  join: (_, __, council) => gettext("join %(council)s", { council }),
  part: (_, __, council) => gettext("leave %(council)s", { council }),
  seat: (_, __, council) => gettext("let %(council)s join us", { council }),
  suspend: ({ suspended }, _, council) => (suspended ? gettext("stop %(council)s from voting here for now", { council }) : gettext("let %(council)s vote here again", { council })),
  believe: ({ epoch }, _, council) => gettext("accept that %(council)s has changed its counting computers (code %(code)s)", { council, code: formatEpochCode(epoch) }),
  resume: () => gettext("go on without our lost decisions, so that our new ones count in common councils"),
  mandate: async (effect, words, council) => describeMandate(joinInOrder(await Promise.all(effect.delegates.map(({ person }) => words.person(person)))), council, words.term(effect)),
  "elect-delegates": (effect, words, council) => describeMandate(gettext("the person who is chosen"), council, words.term(effect)),
  recall: async ({ person }, words, council) => gettext("stop %(name)s from representing us in %(council)s", { name: await words.person(person), council }),
  "hand-up": ({ matter, handed }, _, council) => (handed ? gettext("let %(council)s decide “%(matter)s”", { council, matter: toOneLine(matter) })
    : gettext("decide “%(matter)s” here, not in %(council)s", { council, matter: toOneLine(matter) })),
  instruct: describeInstruction,
  ask: async ({ subject, text }, words, council) => gettext("ask %(council)s about %(text)s: “%(question)s”", { council, text: await words.subject(subject), question: text.trim() }),
  stay: async ({ subject, text }, words, council) => gettext("have %(council)s reconsider %(text)s: “%(why)s”", { council, text: await words.subject(subject), why: text.trim() }),
  answer: async (effect, words) => gettext("answer “%(question)s” with “%(answer)s”", { question: await words.question(effect), answer: effect.text.trim() }),
};
const FEDERATION_KINDS = Object.keys(PHRASES);

// The names and titles in these phrases, as they are signed.
class SignedNames {
  constructor(records) {
    this.records = records;
  }

  async council(id) {
    return (await findCouncilName(id, this.records)) ?? gettext("the council %(id)s", { id: shortenId(id) });
  }

  seat(application) {
    return nameMember(application, this.records);
  }

  async person(key) {
    return (await findPersonName(key, this.records)) ?? shortenKey(key);
  }

  term(effect) {
    return formatDays(countDays(effect));
  }

  async subject(id) {
    return gettext("“%(title)s”", { title: (await findTitle(id, this.records.findForeign)) ?? shortenId(id) });
  }

  vote({ ballot }) {
    return this.subject(ballot);
  }

  answer(effect) {
    const labels = listWholeChoices(effect)?.map(labelAnswer);
    return labels?.every(Boolean) ? labels.join(gettext(", ")) : formatSignedAnswer(effect);
  }

  async question({ subject, question }) {
    const [about, text] = (await this.records.findValue?.(question)) ?? [];
    return about && hex(about) === hex(subject) ? text.trim() : gettext("a question");
  }

  // Return the name of the parent or the member council that an effect is about, if any.
  otherCouncil({ kind, parent, seat, application }) {
    if (["resume", "answer"].includes(kind)) return "";
    if (kind === "seat") return this.seat(application);
    return ["suspend", "believe"].includes(kind) ? this.seat(seat) : this.council(parent);
  }

  async phrase(effect) {
    return PHRASES[effect.kind](effect, this, await this.otherCouncil(effect));
  }
}

for (const kind of FEDERATION_KINDS) {
  EFFECT_WORDS[kind] = async (effect, records) => [await new SignedNames(records).phrase(effect), ...("since" in effect ? [formatStart(effect)] : [])];
}
