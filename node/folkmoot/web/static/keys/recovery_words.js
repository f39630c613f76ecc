// Convert 32 bytes to 24 words (BIP 39) and back. node/folkmoot/engine/home/recovery_words.py reads the same texts in the same
// way, for the terminal.
import { text } from "./word_lists.js";

const LIST_SIZE = 2048;
const WORD_COUNT = 24;
const PREFIX_LENGTH = 4;  // letters that identify a word
const MAX_COMBINATIONS = 4096;  // for words that were shortened too much: in Turkish and Russian, four letters can match two words
const MAX_REPORTED = 3;  // wrong words named in one message

const linesOf = async (name) => (await text(name)).normalize("NFC").trim().split("\n");

// Return the zero-based indexes of a seed's words in the word list. They are the same in every language.
async function indexesOf(seed) {
  const [check] = new Uint8Array(await crypto.subtle.digest("SHA-256", seed));
  const bits = [...seed, check].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  return bits.match(/.{11}/g).map((eleven) => parseInt(eleven, 2));
}

export const numbersOf = async (seed) => (await indexesOf(seed)).map((index) => index + 1);

export async function wordsOf(seed) {
  const list = await linesOf("english.txt");
  return (await indexesOf(seed)).map((index) => list[index]).join(" ");
}

// Show the words, or their numbers, one below the other.
export const list = (element, items) => element.replaceChildren(...items.map((item) => Object.assign(document.createElement("li"), { textContent: item })));

// Normalise typed text by removing accents and case. The Turkish dotless i becomes i, since both have the capital I.
const normalise = (typed) => typed.normalize("NFKD").toLowerCase().replace(/[\p{Mn}\p{Cf}]/gu, "").replaceAll("ı", "i");

// Each Chinese word is one character, and people do not put spaces between them. Digits may be Arabic or Persian.
const ITEMS = /[\u4e00-\u9fff]|(?:(?![\u4e00-\u9fff])\p{L})+|[0-9]+/gu;
const EASTERN_DIGITS = /[\u0660-\u0669\u06f0-\u06f9]/g;
const isNumber = (item) => /^[0-9]/.test(item);

// Return the words that someone typed, or their numbers, without the other text on the paper.
function split(typed) {
  const items = normalise(typed.replaceAll("\u200b", " ")).replace(EASTERN_DIGITS, (digit) => String(digit.charCodeAt(0) & 15)).match(ITEMS) ?? [];
  const [positions, rest] = [0, 1].map((odd) => items.filter((_, index) => index % 2 === odd));
  // If the words are numbered, sort them by number, since they may have been written in columns.
  if (positions.length === rest.length && positions.every(isNumber)) {
    const ordered = positions.map((position, index) => [Number(position), rest[index]]).sort(([a], [b]) => a - b);
    if (ordered.every(([position], index) => position === index + 1)) return ordered.map(([, item]) => item);
  }
  const words = items.filter((item) => !isNumber(item));
  return words.length ? words : items;
}

// Return whether the typed text is this recovery word, or its number.
export function isWord(typed, word, number) {
  const input = split(typed).at(-1) ?? "";
  return input === String(number) || input === normalise(word) || (input.length >= PREFIX_LENGTH && normalise(word).startsWith(input));
}

// Index a word list. shown: the words for display. words: the normalised words. begun: a map from each prefix to the
// indexes of the words that have it.
function indexList(shown) {
  const [words, begun] = [shown.map(normalise), new Map()];
  for (const [index, word] of words.entries()) {
    const start = word.slice(0, PREFIX_LENGTH);
    begun.set(start, [...(begun.get(start) ?? []), index]);
  }
  return { shown, words, begun };
}

// Return the indexes of the words in the list that the typed one may stand for, with an exact match first.
function find(typed, { words, begun }) {
  if (isNumber(typed)) return typed >= 1 && typed <= LIST_SIZE ? [typed - 1] : [];
  const matches = (begun.get(typed.slice(0, PREFIX_LENGTH)) ?? []).filter((index) => words[index].startsWith(typed));
  return matches.sort((a, b) => (words[a] !== typed) - (words[b] !== typed));
}

// Remove text above or below the words, such as "My recovery phrase:".
function withoutHeading(inputs, list) {
  const surplus = inputs.length - WORD_COUNT;
  if (surplus <= 0) return inputs;
  const isKnown = (word) => find(word, list).length;
  if (!inputs.slice(0, surplus).every(isKnown)) return inputs.slice(surplus);
  return inputs.slice(WORD_COUNT).every(isKnown) ? inputs : inputs.slice(0, WORD_COUNT);
}

// Return the seed of the words at these positions, or null if its checksum is wrong.
async function seedAt(indexes) {
  const bits = indexes.map((index) => index.toString(2).padStart(11, "0")).join("");
  const seed = Uint8Array.from(bits.slice(0, 256).match(/.{8}/g), (eight) => parseInt(eight, 2));
  const [check] = new Uint8Array(await crypto.subtle.digest("SHA-256", seed));
  return check === parseInt(bits.slice(256), 2) ? seed : null;
}

async function findSeeds(inputs, list) {
  const candidates = inputs.map((word) => find(word, list));
  if (!candidates.every((indexes) => indexes.length)) return [];
  const seed = await seedAt(candidates.map(([index]) => index));
  if (seed || candidates.reduce((count, { length }) => count * length, 1) > MAX_COMBINATIONS) return seed ? [seed] : [];
  const combinations = candidates.reduce((before, indexes) => before.flatMap((combination) => indexes.map((index) => [...combination, index])), [[]]);
  return (await Promise.all(combinations.map(seedAt))).filter(Boolean);
}

// Return how many letters are wrong, missing, added, or swapped with the next one.
function distance(a, b) {
  let [previous, row] = [[], [...Array(b.length + 1).keys()]];
  for (let i = 1; i <= a.length; i++) {
    const twoBack = previous;
    [previous, row] = [row, [i]];
    for (let j = 1; j <= b.length; j++) {
      let best = Math.min(previous[j] + 1, row[j - 1] + 1, previous[j - 1] + (a[i - 1] !== b[j - 1]));
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) best = Math.min(best, twoBack[j - 2] + 1);
      row.push(best);
    }
  }
  return row[b.length];
}

const replaceAt = (indexes, position, index) => indexes.map((old, other) => (other === position ? index : old));
const filterAsync = async (items, predicate) => {
  const results = await Promise.all(items.map(predicate));
  return items.filter((_, index) => results[index]);
};
const ALL_INDEXES = [...Array(LIST_SIZE).keys()];

// Return the message about a word that is not in the list, with the most likely correction if one is close enough. The
// typed text may be only the beginning of a word.
async function describeUnknown(position, inputs, indexes, list) {
  const typed = inputs[position];
  const single = indexes.filter((index) => index === undefined).length === 1;  // then the checksum excludes most of them
  const fitting = single && !isNumber(typed) ? await filterAsync(ALL_INDEXES, (index) => seedAt(replaceAt(indexes, position, index))) : ALL_INDEXES;
  let best = [Infinity, Infinity];
  for (const index of isNumber(typed) ? [] : fitting) {
    const word = list.words[index], fullDistance = distance(typed, word);
    const minDistance = Math.min(fullDistance, distance(typed, word.slice(0, typed.length)));
    if (minDistance < best[0] || (minDistance === best[0] && fullDistance < best[1])) best = [minDistance, fullDistance, list.shown[index]];
  }
  const shown = { place: position + 1, typed: typed.normalize("NFC") };
  return 2 * best[0] <= typed.length ? ["slip", { ...shown, likely: best[2] }] : ["unknown", shown];
}

// Return the single mistakes that would explain a wrong checksum: two adjacent words swapped, or one letter changed.
async function findSingleMistakes(inputs, indexes, list) {
  const swaps = [...Array(WORD_COUNT - 1).keys()].filter((first) => indexes[first] !== indexes[first + 1]);
  const swapped = await filterAsync(swaps, (first) => seedAt(replaceAt(replaceAt(indexes, first, indexes[first + 1]), first + 1, indexes[first])));
  const near = inputs.flatMap((typed, position) =>
    isNumber(typed) ? [] : ALL_INDEXES.filter((index) => {
      const word = list.words[index];
      return Math.abs(word.length - typed.length) < 2 && index !== indexes[position] && distance(typed, word) === 1;
    }).map((index) => [position, index]));
  const others = await filterAsync(near, ([position, index]) => seedAt(replaceAt(indexes, position, index)));
  return [
    ...swapped.map((first) => ["swapped", { first: first + 1, second: first + 2 }]),
    ...others.map(([position, index]) => ["other", { place: position + 1, typed: list.shown[indexes[position]], likely: list.shown[index] }]),
  ];
}

// Return which words are wrong, as names of sentences in the page (base.html) with the values to fill in.
async function describeMistakes(inputs, list) {
  if (inputs.length !== WORD_COUNT) return [["wrong"], ["counted", { number: inputs.length }]];
  const indexes = inputs.map((word) => find(word, list)[0]);
  const wrong = indexes.flatMap((index, position) => (index === undefined ? [position] : []));
  if (!wrong.length) return [["together"], ...(await findSingleMistakes(inputs, indexes, list))];
  if (2 * wrong.length > WORD_COUNT) return [["translated"]];
  return Promise.all(wrong.slice(0, MAX_REPORTED).map((position) => describeUnknown(position, inputs, indexes, list)));
}

// Return the seed in a text that someone typed: in any language that has a list, in capitals, without accents, with
// four letters of each word, with other text around them, or as numbers.
export async function seedOf(typed) {
  const inputs = split(typed);
  const countKnown = (list) => inputs.filter((word) => find(word, list).length).length;
  const lists = [indexList(await linesOf("english.txt"))];
  // Most people have English words. The other lists are only fetched if these do not match.
  if (2 * countKnown(lists[0]) < inputs.length) {
    const others = await linesOf("languages.txt");
    for (let start = 0; start < others.length; start += LIST_SIZE) lists.push(indexList(others.slice(start, start + LIST_SIZE)));
  }
  const bestList = lists.reduce((best, list) => (countKnown(list) > countKnown(best) ? list : best));
  const words = withoutHeading(inputs, bestList);
  // All words may be in two lists, such as the two Chinese ones.
  for (const list of words.length === WORD_COUNT ? lists : []) {
    const [seed, ...more] = await findSeeds(words, list);
    if (seed && !more.length) return seed;
  }
  // Pages show the sentences. The message is for programs that use this as a library.
  const message = words.length === WORD_COUNT ? "These 24 words do not belong together: one of them is wrong, or in the wrong place." : `Expected ${WORD_COUNT} words, got ${words.length}.`;
  throw Object.assign(new Error(message), { sentences: await describeMistakes(words, bestList) });
}
