// Offices, and elections in which voters tick or rank candidates (node/folkmoot/formats/parsing/elections.py).

export const ELECTION_RULE = "schulze-winning/1";

// Only the name of the last option tells the two kinds apart.
export function buildElection(names, seats, isRanked) {
  return { rule: ELECTION_RULE, options: [...names, isRanked ? "None of them" : "No one"], seats, settings: { status_quo: names.length } };
}

// Return the vote in a part of a form (answers/candidates.html): the ticked candidates, no one, and the rest.
export function readTicks(part) {
  if (part.querySelector("[value=abstain]:checked")) return [];
  const boxes = [...part.querySelectorAll("[name=choice]")];
  const tier = (isTicked) => boxes.filter(({ checked }) => checked === isTicked).map(({ value }) => Number(value)).sort((a, b) => a - b);
  return [tier(true), [boxes.length], tier(false)].filter(({ length }) => length);
}

// "None of the options" and an abstention exclude all other ticks, so that an untouched page is not an answer.
export function excludeOthers({ target }) {
  if (target.type !== "checkbox" || !target.checked) return;
  for (const other of (target.closest("[data-for]") ?? target.form).querySelectorAll("[type=checkbox]")) {
    if (other !== target && [other.name, target.name].includes("none")) other.checked = false;
  }
}

// Keep a name's words, symbols and minus signs. "Keys, floor -1" and "Keys, floor 1" are two offices, as are two emoji.
function normalise(text) {
  const plain = text.normalize("NFC").toLowerCase().replaceAll("\ufe0f", "");
  const withoutHyphens = plain.replace(/([\p{L}\p{N}])-/gu, "$1 ");
  return (withoutHyphens.match(/[\p{L}\p{M}\p{N}]+|\p{S}|-(?=\d)/gu) ?? []).join(" ");
}

export const isSameOffice = (one, other) => one === other || (normalise(one) !== "" && normalise(one) === normalise(other));

// Return [name in the log, label] of the office that someone typed, or undefined if the council has no such office.
// Some offices have one name in every log, and a translation in each language.
export function findOffice({ dataset: { known, earlier } }, typed) {
  const earlierNames = JSON.parse(earlier);
  return Object.entries(JSON.parse(known)).find(([name, label]) => [name, label, ...earlierNames[name] ?? []].some((other) => isSameOffice(other, typed)));
}

// Return the name in the log for a typed office. "Keys" beside "Keys to the hall" would be a second office, and the
// member who has the first one would keep it, so the first press only throws a warning.
export function chooseOffice(form, typed) {
  const exact = findOffice(form, typed), wanted = normalise(typed), told = JSON.parse(form.dataset.warned ?? "[]");
  const similar = !exact && Object.values(JSON.parse(form.dataset.known)).find((label) => wanted && (` ${normalise(label)} `.includes(` ${wanted} `) || ` ${wanted} `.includes(` ${normalise(label)} `)));
  if (similar && !told.includes(typed)) {
    form.dataset.warned = JSON.stringify([...told, typed]);
    throw new Error(form.dataset.like.replace("{task}", () => similar));
  }
  return exact?.[0] ?? typed.normalize();
}
