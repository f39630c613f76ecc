// The headings under which pages ask about a motion, as patterns (sentence_patterns.js) made from signed operations.
import { PHRASES, nameMember, shortenKey } from "./effect_words.js";
import { gettext, ngettext } from "./phone_words.js";
import { readText } from "./proof_signatures.js";
import { ANY_DAY, ANY_KEY, ANY_TEXT, listOf, oneOf } from "./sentence_patterns.js";

export const MAX_NAMED_PEOPLE = 4;

// Formats for the phrases of effect_words.js that accept each way in which an honest page writes a name or a title.
export class ShownWords {
  // Whether a member council was named. It may have changed its name, which only its own log records.
  hasSeat = false;
  list = listOf;
  unsigned = () => ANY_TEXT;

  constructor(records) {
    this.records = records;
  }

  async name(membership) {
    const name = (await nameMember(membership, this.records)).replace(/\p{Cf}/gu, "").trim();
    if ((await this.records.find(membership)).kind === "seat.apply") {
      this.hasSeat = true;
      return ANY_TEXT;
    }
    // A page shows the key in place of a name that was erased, or that is invisible.
    const key = /^z6Mk\w{4}…\w{4}$/.test(name) ? ANY_KEY : shortenKey((await this.records.find(membership)).body.person);
    return oneOf(name, key, `${name} (${ANY_KEY})`, gettext("%(name)s (joined %(day)s)", { name, day: ANY_DAY }), gettext("%(name)s (a different person)", { name }));
  }

  async names(members) {
    return listOf(await Promise.all(members.map((member) => this.name(member))));
  }

  async title(ballot) {
    const opening = await this.records.find(ballot), title = readText(opening, opening.body.title)?.trim();
    return title ? oneOf(title, gettext("the vote “%(title)s”", { title })) : oneOf(gettext("a vote"), gettext("A vote"));
  }
}

function askAboutOffice({ office, members: { length } }, names) {
  const people = length > MAX_NAMED_PEOPLE ? ANY_TEXT : names, values = { people, task: office.trim() };
  if (office === "treasurer") return length ? ngettext("Should %(people)s be our treasurer?", "Should %(people)s be our treasurers?", length, values) : gettext("Should we have no treasurer any more?");
  return length ? ngettext("Should %(people)s take on the role “%(task)s”?", "Should %(people)s take on the role “%(task)s”?", length, values) : gettext("Should no one have the role “%(task)s” any more?", values);
}

// Kind -> the headings besides its phrase. name: of those whom the effect is about.
const QUESTIONS = {
  admit: (_, name) => [
    gettext("%(name)s wants to join us.", { name }),
    gettext("%(name)s wants to join. Do you agree?", { name }),
    gettext("Should %(name)s join us?", { name }),
  ],
  remove: (_, name) => [gettext("Should we ask %(name)s to leave?", { name })],
  rekey: (_, name) => [
    gettext("Should %(name)s get new keys?", { name }),
    gettext("%(name)s has new keys. Do you know about this?", { name }),
    gettext("%(name)s has lost their phone and recovery words, and has new ones.", { name }),
  ],
  charter: ({ charter }) => [
    gettext("Should we approve these rules?"),
    ...(`${charter.rules}`.includes("secret") ? [gettext("Should we allow secret votes?")] : []),
    ...(charter.assembly ? [gettext("Should our general assemblies decide here?")] : []),
  ].flatMap((question) => [question, `${question} ${ANY_TEXT}`]),  // lists add the first changes
  tellers: ({ tellers: { length } }) => [
    ngettext("Should %(computers)s do the counting for us?", "Should %(computers)s do the counting for us?", length, { computers: ANY_TEXT }),
    gettext("make %(computers)s the counting computers, which all have to be on", { computers: ANY_TEXT }),
    ...Array.from({ length }, (_, needed) => ngettext(
      "make %(computers)s the counting computers, of which %(needed)s must be on and reach each other",
      "make %(computers)s the counting computers, of which %(needed)s must be on and reach each other", needed, { computers: ANY_TEXT, needed })),
  ],
  office: (effect, names) => [askAboutOffice(effect, names)],
};

// Return the pattern for all headings that ask whether to agree to an effect. words: a `ShownWords`.
export async function buildHeading(effect, words) {
  const phrase = await PHRASES[effect.kind][1](effect, words), names = await words.names(effect.members ?? [effect.request ?? effect.membership].filter(Boolean));
  return oneOf(phrase, gettext("%(name)s asks us to agree: %(words)s.", { name: ANY_TEXT, words: phrase }), ...(QUESTIONS[effect.kind]?.(effect, names) ?? []));
}
