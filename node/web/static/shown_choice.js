// Compare a vote with the labels that its voter has chosen (templates/answers). How a form is read depends on the signed
// question alone, and no value or attribute of the form says what an answer means.
import { whole } from "./amounts.js";
import { encode } from "./codec.js";
import { nameMember, shortenKey } from "./effect_words.js";
import { hex } from "./ids.js";
import { gettext } from "./phone_words.js";
import { insistShown, normalise, readShown } from "./shown_card.js";
import { limitStackedMarks } from "./text_marks.js";

export const isEqual = (a, b) => hex(encode(a ?? null)) === hex(encode(b ?? null));
const all = (part, selector) => [...part.querySelectorAll(selector)];
const ascending = (a, b) => a - b;

// Return the only visible text that matches a selector, or an empty string if there is none.
export function readOne(part, selector) {
  const texts = all(part, selector).map((element) => readShown(element)).filter(Boolean);
  insistShown(texts.length < 2);
  return texts[0] ?? "";
}

// Stands for a part of a sentence that the phone cannot work out, such as a date in the hall's time zone.
export const ANY = "\ud800";  // no signed text can have it
// Browsers drop some control characters, and in names the server takes others for spaces.
const dropControls = (text) => normalise(text.replaceAll("\0", "").replace(/\p{Cc}/gu, " "));
export const fits = (shown, sentence) => new RegExp(`^${dropControls(limitStackedMarks(sentence)).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&").replace(/\ud800/gu, ".{1,200}")}$`).test(dropControls(shown));

// Return how the choices of a question are encoded, as `{sort, answers, options}`.
export function getChoiceFormat({ rule, options = [] }) {
  const sorts = [[/^approval\//, "approvals"], [/^(score|majority-judgement)\//, "grades"], [/^(irv|stv|schulze)\b/, "rankings"], [/^equal-shares/, "budget"], [/^(majority|consent)\b/, "question"]];
  const [, sort] = sorts.find(([pattern]) => pattern.test(rule)) ?? [];
  insistShown(sort);
  const answers = rule === "consent/1" ? ["agree", "abstain", "disagree", "block"] : ["yes", "no", "abstain"];
  return { sort, answers: sort === "question" ? answers : [], options: options.length };
}

// Return the names under which pages show a member, as sentences for `fits`. Namesakes get a date or their present
// key. A key alone stands for a name that is erased or invisible.
export async function listNames(membership, records) {
  const name = await nameMember(membership, records), { person } = (await records.find(membership)).body;
  return [name, gettext("%(name)s (joined %(day)s)", { name, day: ANY }), ...(person ? [`${name} (z6Mk${ANY})`, shortenKey(person)] : [`${name} (${ANY})`])];
}

// Return the labels that each option may have (node/api/messages/shown_question.py).
export function listOptionNames({ question: { options = [], settings }, effect }, records) {
  const isElection = ["elect", "elect-delegates"].includes(effect?.kind);
  return Promise.all(options.map(async (option, index) => {
    if (!isElection) return [option];
    const candidate = effect.candidates[index];
    if (!candidate) return [gettext("None of them"), ...(settings?.status_quo === index ? [option] : [])];
    const membership = effect.kind === "elect" ? candidate : await records.findMembership?.(candidate.person);
    return membership ? listNames(membership, records) : [option, `${option} (${ANY})`, shortenKey(candidate.person)];
  }));
}

// Return the index of the option in each row. Each option has to be there once, under its own name.
// The index that the page states only tells namesakes apart.
function identify(rows, selector, names) {
  const places = rows.map((row) => Number(row.dataset.place ?? row.querySelector("[type=checkbox]")?.value ?? row.querySelector("input")?.name));
  const labels = rows.map((row) => readOne(row, selector));
  const areNamed = (suffix) => places.every((place, row) => names[place].some((name) => fits(labels[row], name + suffix(place))));
  insistShown([...places].sort(ascending).join() === [...names.keys()].join() && new Set(labels).size === labels.length);
  insistShown(areNamed(() => "") || areNamed((place) => ` (#${place + 1})`));
  return places;
}

// Return the only field of a row, which no label outside that row may operate.
export function fieldOf(row) {
  const [input, ...others] = all(row, "input");
  insistShown(input?.labels?.length === 1 && row.contains(input.labels[0]) && !others.length && input.getClientRects().length);
  return input;
}
const isTicked = (row) => fieldOf(row).checked;

// Return the answer that a label stands for, or undefined.
export function readAnswer(label) {
  const abstentions = [gettext("Either is fine"), gettext("Abstention")].flatMap((words) => [words, `${words} ${gettext("You still count as taking part")}`]);
  const labels = { yes: [gettext("Yes")], no: [gettext("No")], abstain: abstentions, agree: [gettext("I agree")], disagree: [gettext("I disagree")], block: [gettext("I can’t live with it")] };
  return Object.keys(labels).find((answer) => labels[answer].some((words) => fits(label, words)));
}

const readNumbers = (text) => (text.replace(/(\p{Nd})[\s.,'’\u066c](?=\p{Nd}{3})/gu, "$1").match(/\p{Nd}+/gu) ?? []).map((digits) => whole(digits) ?? Number(digits));

// Return `{ticked, other, rows, places}` for a list of boxes. `other`: the label of a ticked box that is no option.
function readBoxes(part, names) {
  const rows = all(part, "label.answer"), options = rows.filter((row) => fieldOf(row).name !== "none"), places = identify(options, "span:not(.price)", names);
  const ticked = places.filter((_, row) => isTicked(options[row])).sort(ascending), others = rows.filter((row) => !options.includes(row) && isTicked(row));
  insistShown(options.every((row) => readShown(row) === normalise(`${readOne(row, "span:not(.price)")} ${readOne(row, ".price")}`)));
  insistShown(others.length === (ticked.length ? 0 : 1));
  return { ticked, other: others[0] && readShown(others[0]), rows: options, places };
}

function readElection(part, names) {
  const noOne = names.length - 1, { ticked, other, places } = readBoxes(part, names.slice(0, noOne));
  if (other && readAnswer(other) === "abstain") return [];
  insistShown(ticked.length || fits(other, gettext("None of them")));
  return [ticked, [noOne], places.filter((place) => !ticked.includes(place)).sort(ascending)].filter(({ length }) => length);
}

const EASY = "Easy";  // in the first option of each need (node/parsing/pledges.py)
function readPledges(part, { options, settings: { budget, costs } }) {
  const boxes = all(part, ".amounts");
  insistShown(costs?.length === options.length && boxes.length * 3 === options.length);
  return boxes.flatMap((box, need) => {
    const name = readOne(box, "legend [dir]"), rows = all(box, ".answer");
    const worth = costs[3 * need], easy = worth === 1 ? EASY : `${EASY} (1 = ${worth})`;
    insistShown(fits(name ? `${name}: ${easy}` : easy, options[3 * need]) && rows.length === 3);
    insistShown(readNumbers(readOne(box, "legend").slice(name.length))[0] === [budget].flat()[need]);
    let previous = 0;
    return rows.map((row) => {
      const before = previous;
      previous = whole(fieldOf(row).value) ?? previous;
      return (previous - before) / worth;
    });
  });
}

const READERS = {
  question(part) {
    const ticked = all(part, "label.answer").filter(isTicked);
    return ticked.length === 1 ? readAnswer(readShown(ticked[0])) : undefined;
  },
  approvals(part, names) {
    const { ticked, other } = readBoxes(part, names);
    insistShown(ticked.length || fits(other, gettext("None of these suit me")));
    return ticked;
  },
  rankings(part, names, { question, effect }) {
    if (effect?.candidates?.at(-1) === null && !part.querySelector(".order")) return readElection(part, names);
    const ranked = all(part, ".order > li"), places = identify([...ranked, ...all(part, ".rest > li")], "span:not(.grip, .move)", names), rest = places.splice(ranked.length).sort(ascending);
    return [...places.map((place) => [place]), ...(question.rule.startsWith("schulze-") && rest.length ? [rest] : [])];
  },
  grades(part, names, { question, effect }) {
    if (!effect && part.querySelector(".amounts")) return readPledges(part, question);
    const rows = all(part, ".mark, .mark-typed"), places = identify(rows, "legend, .mark-typed > label", names);
    const readGrade = (row) => whole(row.matches(".mark") ? all(row, "label").filter(isTicked).map((label) => readShown(label)).join() : fieldOf(row).value);
    return names.map((_, place) => readGrade(rows[places.indexOf(place)]));
  },
  budget(part, names, { question: { rule, settings } }) {
    const checkCosts = (rows, places) => insistShown(rows.every((row, index) => readNumbers(readOne(row, ".price, .hint")).join() === String(settings.costs[places[index]])));
    insistShown(readNumbers(readOne(part, "legend")).includes(Number(settings.budget)));
    if (rule.includes("points")) {
      const rows = all(part, ".points .answer"), places = identify(rows, "label > [dir]", names);
      checkCosts(rows, places);
      return rows.map((row, index) => [places[index], whole(fieldOf(row).value)]).filter(([, points]) => points).sort(([a], [b]) => a - b);
    }
    const { ticked, other, rows, places } = readBoxes(part, names);
    checkCosts(rows, places);
    insistShown(ticked.length || fits(other, gettext("I would not pay for any of these")));
    return ticked.map((place) => [place, 1]);
  },
};

// Throw unless a part of a form offers the answers of a ballot, and `choice` is what was chosen there.
// opening: the body of the operation that opened the ballot. records: as in effect_words.js.
export async function checkChoice(part, opening, choice, records) {
  const chosen = READERS[getChoiceFormat(opening.question).sort](part, await listOptionNames(opening, records), opening);
  insistShown(chosen !== undefined && JSON.stringify(chosen) === JSON.stringify(choice));
}
