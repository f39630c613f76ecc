// Ranks the manual's sections for readers who type whole questions in their own words.
// In the browser, config.mjs puts this module in the place of MiniSearch, which then only looks up single terms.
import MiniSearch from "minisearch";
import { listOtherHeadings } from "./search_headings.mjs";
import { SYNONYMS } from "./search_synonyms.mjs";
import { isCompound, listTerms, normalize, splitWords } from "./search_terms.mjs";

/** The weight of a page is that of the first pattern that its address matches. */
const PAGE_WEIGHTS = [
  [/#(where-to-go-next|next-steps|learn-more)$/, 0.5],
  [/\/(CHANGELOG|upgrade-notes|tests|older-\w+|protections)\b/, 0.35],
  [/\/reference\/(json|errors)\b/, 0.2],
  [/\/reference\/(moot|library|api\/)/, 0.3],
  [/\/(spec|protocol)\b/, 0.35],
  [/\/(add-a-feature|plugins|scripting|apps|glossary)\b/, 0.8],
  [/\/guides\/questions\b/, 1.35],
  [/\/(guides\/(phone|hall|federate|delegates|programs)|how-it-works)\b/, 1.15],
  [/\/(guides|reference\/charter)\b/, 1],
  [/./, 0.6],
];
const REFERENCE = /\/reference\/(json|errors|moot|library|api|files)\b/;
/** Each kind of name, such as `--dry-run`, `state_digest` or `MemberAnswer`, with the pages that define such names. */
const NAMES = [
  [/^moot |(^|\s)--\w/, /\/reference\/moot\b/],
  [/\/v1\//, /\/reference\/api\b/],
  [/\w_\w/, /\/reference\/(json|library|files)\b/],
  [/^(?!\w+Script$|GitHub$|WhatsApp$)[A-Z][a-z]+(\.[a-z]+|([A-Z][a-z]+)+)$/, /\/reference\/(json|library)\b/],
];
const ASKS_FOR_MEANING = /^(what|who)( is|'s| are)( an?| the)? \S+( \S+)?$|\b(means?|meaning|definition|define)\b/i;

/** `title` is a section's heading, and `titles` are the headings above it. */
const FIELD_WEIGHTS = { title: 1, otherHeadings: 0.9, titles: 0.35, text: 0.65 };
const SYNONYM_WEIGHT = 0.75;
const GUESS_WEIGHT = 0.5;
/** Words that say little about the subject of a question, although they can tell two headings apart. */
const VAGUE_TERMS = new Set(
  listTerms(`after all already another before each else everyone folkmoot go keep know let like long make many mean more
    much need new no not now one only other out own put same see set someone still take thing too try up use want
    while who work`),
);

/** A word or phrase, normalized -> the phrases of the manual that it may mean, each as a list of terms. */
const MEANINGS = new Map();
for (const [ours, theirs] of Object.entries(SYNONYMS)) {
  for (const phrase of `${ours},${theirs}`.split(",")) {
    const key = splitWords(phrase).map(normalize).join(" ");
    MEANINGS.set(key, [...(MEANINGS.get(key) ?? []), ...ours.split(",").map(listTerms)]);
  }
}

/** Return each term of a question with its synonyms, including those of the phrases that it is part of. */
function parseQuestion(question) {
  const words = splitWords(question);
  const synonyms = new Map(listTerms(question).map((term) => [term, []]));
  for (let start = 0; start < words.length; start++) {
    for (let end = start + 1; end <= words.length; end++) {
      const phrase = words.slice(start, end);
      const meanings = MEANINGS.get(phrase.map(normalize).join(" "));
      if (meanings) for (const term of listTerms(phrase.join(" "))) synonyms.get(term).push(...meanings);
    }
  }
  return synonyms;
}

/** Return the terms of a question that contains a name, without synonyms. A known name is not split into its parts. */
function parseNames(index, question) {
  const isKnownName = (word) => isCompound(word) && index.search(word).length > 0;
  const terms = splitWords(question).flatMap((word) => (isKnownName(word) ? word : listTerms(word)));
  return new Map(terms.map((term) => [term, []]));
}

/** Return the sections that have all these terms in one field, by address, each with a strength of about 0 to 2. */
function lookUp(index, terms, options = {}) {
  const sections = new Map();
  for (const [field, weight] of Object.entries(FIELD_WEIGHTS)) {
    const hits = index.search(terms.join(" "), { fields: [field], combineWith: "AND", ...options });
    for (const hit of hits) {
      if (field === "otherHeadings" && sections.has(hit.id)) continue; // Its heading has counted already.
      // In a text, it matters how often a term occurs, and how long the text is. Terms far apart are no phrase.
      const share = field === "text" ? hit.score / hits[0].score / terms.length : 1;
      sections.set(hit.id, { hit, strength: (sections.get(hit.id)?.strength ?? 0) + weight * share });
    }
  }
  return sections;
}

/** Return how much a term says if it occurs in these sections: the fewer, the more. */
const measureRarity = (index, sections) => Math.log(1 + index.documentCount / (sections.size + 25));

/** Return the weight of one term of a question, and the sections that have it or a synonym, with their strength. */
function matchTerm(index, term, synonyms) {
  let own = lookUp(index, [term]);
  let trust = 1;
  if (!own.size && !synonyms.length) {
    // The word is misspelt, or the reader is still typing it.
    own = lookUp(index, [term], { prefix: true, fuzzy: term.length > 4 ? 0.2 : 0 });
    trust = GUESS_WEIGHT;
  }
  const rarity = measureRarity(index, own);
  const sections = new Map(own);
  for (const terms of synonyms) {
    const found = lookUp(index, terms);
    const factor = SYNONYM_WEIGHT * Math.min(1, measureRarity(index, found) / rarity) ** 0.5;
    for (const [id, { hit, strength }] of found) {
      if (strength * factor > (sections.get(id)?.strength ?? 0)) sections.set(id, { hit, strength: strength * factor });
    }
  }
  const vague = VAGUE_TERMS.has(term) && !synonyms.some((terms) => terms.length > 1);
  return { weight: trust * (vague ? 0.3 : 1) * (rarity + measureRarity(index, sections)), sections };
}

/** Return the weight of a section by its page. The reference comes first only if the question names an entry. */
function weighSection({ id, title }, question, namePages) {
  if (REFERENCE.test(id)) {
    const heading = splitWords(title).join(" ");
    const words = splitWords(question);
    if (namePages?.test(id)) return heading === words.join(" ") ? 100 : 5;
    if (isCompound(heading) && words.includes(heading) && !namePages) return 5;
    if (heading.replace(/^moot /, "") === words.join(" ")) return words.length > 1 ? 1.2 : 0.6;
  }
  if (id.includes("/glossary.") && ASKS_FOR_MEANING.test(question)) return 1.5;
  return PAGE_WEIGHTS.find(([pattern]) => pattern.test(id))[1];
}

/** Return the share of a heading's terms that are among these. A heading of one word gets a half at most. */
function measureShare(heading, terms) {
  const own = listTerms(heading).filter((term) => !isCompound(term));
  return own.filter((term) => terms.has(term)).length / (own.length + 1);
}

/** Return the sections that answer a question, the best first, in the form of MiniSearch's results. */
function search(index, question) {
  const namePages = NAMES.find(([name]) => name.test(question))?.[1];
  const parsed = namePages ? parseNames(index, question) : parseQuestion(question);
  const understood = new Set([...parsed].flat(3));
  const results = new Map();
  let totalWeight = 0;
  for (const [term, synonyms] of parsed) {
    const { weight, sections } = matchTerm(index, term, synonyms);
    totalWeight += weight;
    for (const [id, { hit, strength }] of sections) {
      const result = results.get(id) ?? { ...hit, match: {}, sum: 0, covered: 0 };
      result.sum += weight * strength;
      result.covered += weight;
      // VitePress marks these terms in the excerpts, also inside words, where short ones would be everywhere.
      for (const found of hit.terms) if (found.length > 2) result.match[found] = hit.match[found];
      results.set(id, result);
    }
  }
  for (const result of results.values()) {
    const headings = [result.title, ...listOtherHeadings(result.id)];
    const headingShare = Math.max(...headings.map((heading) => measureShare(heading, understood)));
    const questionShare = result.covered / totalWeight;
    result.score = result.sum * Math.sqrt(questionShare) * (1 + 1.5 * headingShare);
    result.score *= weighSection(result, question, namePages);
  }
  return [...results.values()].sort((one, other) => other.score - one.score);
}

/** The options with which VitePress builds the index. */
export const INDEX_OPTIONS = {
  fields: Object.keys(FIELD_WEIGHTS),
  extractField: (section, field) =>
    field === "otherHeadings" ? listOtherHeadings(section.id).join(", ") : section[field],
  tokenize: listTerms,
};

/** The part of MiniSearch that VitePress's search box uses. */
export default {
  loadJSON(json, { fields, storeFields }) {
    const index = MiniSearch.loadJSON(json, { fields, storeFields, tokenize: (terms) => terms.split(" ") });
    return { search: (question) => search(index, question.trim()) };
  },
};
