// The sentences with which pages ask about other councils, as patterns (sentence_patterns.js) made from signed records.
import { parseEnvelope } from "./copy_epochs.js";
import { shortenKey } from "./effect_words.js";
import { SignedNames, countDays, findCouncilName, findPersonName, findTitle, formatDays, formatSignedAnswer, formatStart, labelAnswer, listWholeChoices, shortenId, toOneLine } from "./federation_words.js";
import { hex } from "./ids.js";
import { ShownWords } from "./motion_headings.js";
import { gettext } from "./phone_words.js";
import { readPart } from "./proof_signatures.js";
import { ANY_TEXT, fits, listOf, oneOf } from "./sentence_patterns.js";

const MAX_NAME_LENGTH = 60, MAX_APPLICANT_LENGTH = 80, MAX_TITLE_LENGTH = 200;
const NOTHING = "\udfff";  // no text fits this pattern
const cut = (text, length) => [...text.trim().replace(/\s+/g, " ")].slice(0, length).join("");
export const buildName = (name) => oneOf(cut(name, MAX_APPLICANT_LENGTH).trim(), cut(name, MAX_NAME_LENGTH).trim());
export const buildTitle = (title) => oneOf(title, toOneLine(title), `${cut(title, MAX_TITLE_LENGTH - 1)}…`);

// Return records in which the operations are those of the councils above.
export const lookAbove = (records) => ({ ...records, find: records.findForeign, findMembership: undefined });

// Return the effect or the charter that waits under a digest, as an effect. Null for a text.
export async function findWaitingEffect(subject, records) {
  const value = await records.findValue(subject);
  return value && (value.kind ? value : { kind: "charter", charter: value });
}

// Names and titles in each way in which an honest page writes them.
export class ShownNames extends SignedNames {
  // terms: the lines of the card's small print (node/web/federation_terms.py).
  constructor(records, terms) {
    super(records);
    this.terms = terms;
  }

  has(pattern) {
    return this.terms.some((line) => fits(line, pattern));
  }

  // A page may use a name that is not signed, such as a council's new one, if its small print says who is meant.
  explain(signed, short) {
    const id = signed ? `${cut(signed, MAX_NAME_LENGTH).trim()} (${short})` : short;
    return this.has(gettext("The id of %(council)s: %(id)s", { council: ANY_TEXT, id })) ? ANY_TEXT : signed || NOTHING;
  }

  async council(id) {
    return this.explain(await findCouncilName(id, this.records), shortenId(id));
  }

  async seat(application) {
    const seat = await this.records.find(application), founding = await parseEnvelope(readPart(seat, seat.body.founding)), { name } = founding.body.charter;
    return oneOf(buildName(name), this.explain(name.trim(), shortenId(application)));
  }

  async person(key) {
    const name = (await findPersonName(key, this.records))?.trim(), short = shortenKey(key);
    return name ? oneOf(name, `${name} (${short})`, short) : this.explain(null, short);
  }

  async member(membership) {
    return (await this.records.find(membership)).kind === "seat.apply" ? this.seat(membership) : new ShownWords(this.records).name(membership);
  }

  // Pages round half a day to the even number.
  term(effect) {
    return oneOf(formatDays(countDays(effect)), formatDays(countDays(effect) - 0.0001));
  }

  // Return the title of a version, or the words for a charter.
  async textTitle(id, find = this.records.findForeign) {
    const title = await findTitle(id, find);
    return title ? buildTitle(title) : oneOf(gettext("an untitled proposal"), gettext("the new rules"), gettext("one of their texts"));
  }

  async subject(id) {
    const title = await this.textTitle(id);
    return oneOf(title, gettext("“%(title)s”", { title }));
  }

  // Return the title of a parent's ballot. An endorsement is named after its subject, whatever its opener wrote.
  async ballotTitle({ parent, ballot }) {
    const opening = await this.records.findForeign(ballot);
    if (opening?.council !== hex(parent)) return NOTHING;
    const { endorses, effect } = opening.body, signed = await findTitle(ballot, this.records.findForeign), title = signed ? buildTitle(signed) : gettext("A vote");
    if (!endorses) return effect?.kind === "adopt" ? oneOf(title, `${await this.textTitle(effect.replaces ?? effect.version)}: ${title}`) : title;
    const waiting = await findWaitingEffect(endorses, this.records);
    if (waiting) return new ShownNames(lookAbove(this.records), this.terms).waitingTitle(waiting, await this.isHearsay(opening));
    return oneOf(await this.textTitle(endorses), effect ? title : NOTHING);
  }

  // Return whether a ballot passes on the question of a council whose log the server does not have.
  async isHearsay({ body: { effect } }) {
    return Boolean(effect) && !(await this.records.findForeign(effect.parent));
  }

  // Return the title of an effect that waits for endorsement (node/api/messages/waiting_effects.py).
  async waitingTitle(effect, isHearsay = false) {
    const { kind, suspended, handed, matter, delegates } = effect, member = effect.request ?? effect.membership ?? effect.application ?? effect.seat;
    const values = { council: ANY_TEXT, name: ANY_TEXT, names: ANY_TEXT, parent: ANY_TEXT, matter: matter?.trim() };
    if (!isHearsay) {
      if (member) values.name = await this.member(member);
      if (delegates) values.name = await this.person(delegates[0].person);
      if (kind === "erase") values.name = await this.textTitle(effect.operation, this.records.find);
      if (effect.parent) values.parent = await this.council(effect.parent);
    }
    return WAITING_TITLES.get(suspended === false ? "restore" : handed === false ? "take-back" : kind)?.(values) ?? NOTHING;
  }

  async vote(effect) {
    return oneOf(gettext("“%(title)s”", { title: await this.ballotTitle(effect) }), gettext("a vote"));
  }

  // Other answers than yes, no and the like are in the small print as they are signed.
  answer(effect) {
    const labels = listWholeChoices(effect)?.map(labelAnswer);
    if (labels?.every(Boolean)) return listOf(labels);
    return this.has(formatSignedAnswer(effect)) ? ANY_TEXT : NOTHING;
  }

  // Return the pattern for all headings that ask whether to agree to an effect.
  async heading(effect) {
    const phrase = await this.phrase(effect), questions = (await QUESTIONS[effect.kind]?.(effect, await this.otherCouncil(effect), this)) ?? [];
    return oneOf(phrase, gettext("%(name)s asks us to agree: %(words)s.", { name: ANY_TEXT, words: phrase }), ...questions);
  }

  // Return whether the small print has what the heading of an effect leaves out.
  async hasDetails(effect) {
    return effect.kind !== "mandate" || (this.has(await this.phrase(effect)) && this.has(formatStart(effect)));
  }
}

async function askAboutMandate({ delegates }, council, names) {
  const [name, ...others] = await Promise.all(delegates.map(({ person }) => names.person(person)));
  return [
    gettext("Should %(name)s represent us in %(council)s?", { name, council }),
    gettext("Should %(name)s continue to represent us in %(council)s?", { name, council }),
    gettext("Should we stop the phone that %(name)s lost from acting for us in %(council)s?", { name, council }),
    ...others.map((other) => gettext("Should %(other)s stand in if %(name)s cannot represent us in %(council)s?", { other, name, council })),
    // The page on which a council joins another also asks about its first delegates.
    ...QUESTIONS.join(null, council),
    gettext("We have decided to join %(name)s.", { name: council }),
    gettext("We now decide in %(name)s too.", { name: council }),
  ];
}

function askAboutMatter(effect, council) {
  const values = { council, matter: toOneLine(effect.matter) };
  if (effect.handed) return [gettext("Should we let %(council)s decide on “%(matter)s” for us?", values)];
  return [gettext("Should we take “%(matter)s” back from %(council)s, and decide on it ourselves?", values), gettext("Should we confirm that %(council)s does not decide on “%(matter)s” for us?", values)];
}

// Kind -> the headings besides its phrase.
const QUESTIONS = {
  join: (_, council) => [gettext("Should we join %(council)s, to decide together what affects us all?", { council })],
  part: (_, council) => [gettext("Should we leave %(council)s?", { council })],
  seat: (_, words) => [gettext("%(words)s would like to decide with us. Do you agree?", { words })],
  recall: async ({ person }, council, names) => [gettext("Should %(name)s stop representing us in %(council)s?", { name: await names.person(person), council })],
  mandate: askAboutMandate,
  "hand-up": askAboutMatter,
  instruct: (effect, council, names) => (names.has(formatSignedAnswer(effect)) ? [gettext("decide our vote in %(council)s", { council })] : []),
};

const WAITING_TITLES = new Map([
  ["admit", (values) => gettext("Give %(name)s a personal vote in %(council)s", values)],
  ["remove", (values) => gettext("Remove %(name)s from %(council)s", values)],
  ["rekey", (values) => gettext("Give %(name)s new keys in %(council)s", values)],
  ["charter", (values) => gettext("New rules for %(council)s", values)],
  ["tellers", (values) => gettext("Let %(names)s do the counting for %(council)s", values)],
  ["erase", (values) => gettext("Delete “%(name)s”, or a part of it, in %(council)s", values)],
  ["shares", (values) => gettext("Change the shares of the votes in %(council)s", values)],
  ["seat", (values) => gettext("Let %(name)s join %(council)s", values)],
  ["suspend", (values) => gettext("Stop %(name)s from voting in %(council)s for now", values)],
  ["restore", (values) => gettext("Let %(name)s vote in %(council)s again", values)],
  ["believe", (values) => gettext("Accept the new counting computers of %(name)s in %(council)s", values)],
  ["join", (values) => gettext("Let %(council)s join %(parent)s", values)],
  ["part", (values) => gettext("Let %(council)s leave %(parent)s", values)],
  ["mandate", (values) => gettext("Let %(name)s represent %(council)s in %(parent)s", values)],
  ["instruct", (values) => gettext("Decide how %(council)s votes on “%(name)s” in %(parent)s", values)],
  ["hand-up", (values) => gettext("Let %(parent)s decide “%(matter)s” for %(council)s", values)],
  ["take-back", (values) => gettext("Let %(council)s take “%(matter)s” back from %(parent)s", values)],
  ["resume", (values) => gettext("Let %(council)s go on without its lost decisions", values)],
]);
