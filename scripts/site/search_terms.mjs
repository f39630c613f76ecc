// How the search turns a text into terms, both when the site is built and when a reader types.
import { stemmer } from "stemmer";

/** Words that any question may contain. */
const STOP_WORDS = new Set(
  `a about actually also am an and any anybody anything are anymore as at be been being but by can could d did do does
  doing for from get gets getting got had happen happens has have he her his how i if in into is it its just ll m may
  me might must my of on or our ours please possible re really s shall she should so some something t than that the
  their them then there these they this those to us ve very was way we were what when where which why will with would
  you your`.split(/\s+/),
);

/** Forms that the stemmer does not relate to each other. Each group counts as its first word. */
const IRREGULAR_FORMS = `admit admission, big bigger biggest, break broke broken, buy bought,
  choose chose chosen, decide decision, die died dies dead death, extend extension, forget forgot forgotten,
  give gave given, hide hidden, hold held, keep kept, large larger largest, leave left, lose lost loss, make made,
  member membership, not cannot, pay paid payment, person people, recover recovery, see seen saw, send sent,
  small smaller smallest, someone somebody, everyone everybody, spend spent, steal stole stolen theft, take took taken,
  tie tied ties, verify verification, notify notification, win won winner, withdraw withdrew withdrawn,
  write wrote written, licence license, colour color, neighbour neighbor, cancel cancelled, secret secrecy secretly`;

/** Return the stem of a word in British or American spelling. The stemmer only knows the American endings. */
const stem = (word) => stemmer(word.replace(/(?<=...)is(?=(e|es|ed|er|ers|ing|ations?)$)/, "iz"));

const USUAL_STEMS = new Map(
  IRREGULAR_FORMS.split(",")
    .map((group) => group.match(/\w+/g))
    .flatMap((words) => words.map((word) => [stem(word), stem(words[0])])),
);

/** Split a text into words in lower case. A name such as `dry-run`, `state_digest` or `Person.join` is one word. */
export function splitWords(text) {
  const plain = text
    .replace(/&#?\w+;/g, " ")
    .toLowerCase()
    .replace(/\w+n['’]t\b/g, "not");
  return plain.match(/[\p{L}\p{N}]+([-_.][\p{L}\p{N}]+)*/gu) ?? [];
}

export const isCompound = (word) => /[-_.]/.test(word);

/** Return one form for related words, so that "voting" finds "votes". Compounds and stop words stay as they are. */
export function normalize(word) {
  if (isCompound(word) || STOP_WORDS.has(word)) return word;
  return USUAL_STEMS.get(stem(word)) ?? stem(word);
}

/** Return the terms of a text, without stop words. A compound counts both whole and in parts. */
export function listTerms(text) {
  return splitWords(text)
    .flatMap((word) => (isCompound(word) ? [word, ...word.split(/[-_.]/)] : word))
    .filter((word) => !STOP_WORDS.has(word))
    .map(normalize);
}
