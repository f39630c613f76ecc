// Compare the words, changes, files and subject that a part of a page shows (change.html) with a signed version.
// find: returns a verified operation, with its texts, by the bytes of its id.
import { hex, parseOperation } from "./ids.js";
import { isKnown, noteRead } from "./own_agreements.js";
import { gettext } from "./phone_words.js";
import { readText } from "./proof_signatures.js";
import { ILLEGIBLE, insistShown, isVisible, readLetters, readShown } from "./shown_card.js";
import { areAllChanges, flatten, isSameText, readSides } from "./text_comparison.js";

const FOREIGN = ":not(p, a, span, em, strong, bdi, br, del, ins)", MARKS = { DEL: "gone", INS: "new" };
export const listVisible = (part, selector) => [...part.querySelectorAll(selector)].filter(isVisible);

// Programs can sign an empty title, for which pages have their own words.
export const isSameTitle = (shown, title) =>
  [title, ...(title.trim() ? [] : [gettext("A proposal"), gettext("an untitled proposal")])].some((words) => isSameText(shown, words));

// Return a version as {id, council, proposal, title, text, files}. A title or text that is missing is null. Ids are in
// hexadecimal, and each file is {size}.
export async function loadVersion(id, find) {
  const operation = await find(id), { kind, body, council, described } = operation;
  insistShown(["proposal.open", "proposal.amend"].includes(kind));
  let titled = operation;
  while (!Number.isInteger(titled.body.title)) titled = await find(titled.body.replaces);
  const files = (body.files ?? []).map((index) => ({ size: described[index][2] }));
  return { id: hex(id), council, proposal: hex(body.proposal ?? id), title: readText(titled, titled.body.title), text: readText(operation, body.text), files };
}

// Return the content of a node as ["same" | "gone" | "new", text]. Signs that only format the text are included.
// canRead: whether an element counts.
function readParts(node, canRead, kind = "same") {
  if (node.nodeType !== Node.ELEMENT_NODE) return node.nodeType === Node.TEXT_NODE ? [[kind, readLetters(node)]] : [];
  if (node.matches("br")) return [[kind, "\n"]];
  if (node.matches(".beneath > .pin")) return [];
  const isBlank = isSameText(node.textContent, "");
  if (node.matches(FOREIGN) || (isBlank && node.querySelector(`${FOREIGN}:not(.pin, .pin *)`))) return [[kind, ILLEGIBLE]];
  const isSign = node.matches("p > .sign:first-child, :is(em, strong) > span") && /^[#>*\s]*$/.test(node.textContent);
  if (isSign || isBlank) return [[MARKS[node.tagName] ?? kind, readLetters(node)]];
  if (!canRead(node)) return [[kind, ILLEGIBLE]];
  return [...[...node.childNodes].flatMap((child) => readParts(child, canRead, MARKS[node.tagName] ?? kind)), ...(node.matches(".doc > p") ? [[kind, "\n"]] : [])];
}

// Return both sides of a whole text, which differ if words are marked as removed or added. A folded text is read too.
function readDocument(element) {
  const canRead = isVisible(element) ? isVisible : () => true;
  return readSides([...element.childNodes].flatMap((node) => readParts(node, canRead)));
}

// Pages add the host of an address in ASCII if it has other letters.
export const dropHosts = (text) => text.replace(/((?:https?:\/\/|www\.)[!-.0-~]*[^\s!-~]\S*)(?: \([\w:-]*(?:\.|xn--)[!-'*-~]*\))+/giu, "$1");

export const showsNoOtherText = (part, text) =>
  [...part.querySelectorAll(".doc")].flatMap(readDocument).every((shown) => isSameText(dropHosts(shown), dropHosts(text ?? "")));

// Return a row of changes as `areAllChanges` takes it.
function readRow(row) {
  const numbers = row.dataset.row.split(" ").map(Number), spans = [numbers.slice(0, 2), numbers.slice(2)];
  const listLabels = (part, selector) => listVisible(part, selector).map((label) => readSides(readParts(label, isVisible))[1]);
  const labels = listLabels(row, ":scope > .spot bdi"), sides = listVisible(row, "dd");
  if (!sides.length) return { spans, parts: readMarked(row), places: [labels] };
  insistShown(sides.length === 2);
  const parts = sides.map((side, index) => {
    const text = readSides(readMarked(side))[index], [name] = listLabels(side, ".said > bdi");
    return [index ? "new" : "gone", name ? text.slice(name.length).replace(/[:：]$/.test(name) ? " " : " › ", "") : text];
  });
  return { spans, parts, places: sides.map((side) => [...labels, ...listLabels(side, ".said > bdi"), ...listLabels(side, ".spot bdi")]) };
}

// Return the parts of a row's wording. Unchanged lines are joined, since "…" may follow a line break.
function readMarked(row) {
  const parts = [];
  for (const [kind, text] of listVisible(row, ".said").flatMap((said) => readParts(said, isVisible))) {
    if (parts.at(-1)?.[0] === kind) parts.at(-1)[1] += text;
    else parts.push([kind, text]);
  }
  return parts;
}

// Return whether a row is compared with the text, or says that it is about something else.
function isLabelled(row) {
  const kind = row.matches(".settled") ? "settled" : row.dataset.row ?? "", label = readShown(row.querySelector(".spot")).split("·")[0];
  const labels = { settled: gettext("Already decided"), removed: gettext("Removed file:"), added: gettext("New file:"), matter: gettext("Which subject is it about?") };
  return Object.hasOwn(labels, kind) ? isSameText(label, labels[kind]) : /^title$| /.test(kind) || !row.querySelector(".said, del, ins");
}

// Check a list of changes, and return the version with which it compares. isComplete: whether it has all changes.
async function checkChanges(list, version, find) {
  const listRows = (name) => listVisible(list, `:scope > [data-row${name}]:not(.settled)`);
  const rows = listRows('*=" "').map(readRow), titles = listRows("=title").map((row) => readSides(readMarked(row)));
  const isComplete = !listRows("=unknown").length, removed = listRows("=removed").length, basis = await loadVersion(parseOperation(list.dataset.basis), find);
  insistShown(listVisible(list, ":scope > *").every(isLabelled));
  insistShown(isComplete ? basis.text !== null && areAllChanges(basis.text, version.text, rows) : !rows.length);
  insistShown(titles.every(([old, next]) => isSameText(old, basis.title ?? old) && isSameText(next, version.title)));
  // The editor has no row for the title of a text that serves as its own title.
  insistShown(titles.length || basis.title === basis.text || isSameText(basis.title ?? version.title, version.title));
  insistShown(removed || basis.files.every(({ size }) => version.files.some((file) => file.size === size)));
  return { ...basis, isComplete, isRenamed: titles.length > 0 };
}

// All files have to be listed, unless they are as in a version with which the text is compared.
export function checkShownFiles(part, { files, bases }) {
  const isKept = ({ size }) => bases.some((basis) => basis.files.some((file) => file.size === size));
  insistShown(files.every(isKept) || listVisible(part, ".files").some((list) => listVisible(list, "li").length === files.length));
}

// Put a whole text after the changes, and ask the member to read it.
function askToRead(list, text) {
  const [frame, words] = ["whole-text", "said doc"].map((className) => Object.assign(document.createElement("div"), { className, dir: "auto" }));
  words.append(...text.split("\n").map((line) => Object.assign(document.createElement("p"), { textContent: line.replace(/\p{Bidi_Control}/gu, "") })));
  frame.append(words);
  const show = () => [...document.querySelectorAll(".diff")].find((one) => one.isEqualNode(list))?.after(frame);
  show();
  document.addEventListener("renewed", show);
  throw new Error(gettext("This phone has not shown you the earlier text. Read the whole text above, then press again."));
}

// Throw unless `part` shows the whole text of `version`, or all its changes from a text that the member knows. Return
// it with `bases`, the versions with which it is compared. The caller checks the title.
// version: as from `loadVersion`, or {title, text, files} if it is not signed yet.
// replaces: the id of the adopted version that it would replace.
export async function checkWords(part, version, find, replaces) {
  const { title, text } = version, lists = listVisible(part, ".diff:not(.offered > *, aside *, .history *)");
  insistShown(title !== null && text !== null && showsNoOtherText(part, text));
  const isWhole = listVisible(part, ".doc").length || [title, ""].some((words) => isSameText(words, text)), bases = await Promise.all(lists.map((list) => checkChanges(list, version, find)));
  // An amendment under another title must not pass for a new proposal.
  const replaced = replaces && (await loadVersion(replaces, find));
  insistShown(!replaced || [version, ...bases].some((one) => (replaced.title === null ? one.id === replaced.id : isSameText(one.title ?? "", replaced.title))));
  if (!isWhole) {
    // Anyone can write a version from which any text differs only a little.
    const known = await Promise.all(bases.filter(({ isComplete }) => isComplete).map((basis) => (replaced ? basis.id === replaced.id : isKnown(basis, find))));
    insistShown(known.length);
    if (!known.includes(true)) askToRead(lists[0], text);
  }
  await noteRead([text]);
  return { ...version, bases };
}

export const checkShownText = async (part, id, find, { replaces } = {}) => checkWords(part, await loadVersion(id, find), find, replaces);

// Remember the whole texts on this page, so that their changes are enough later. A title may be all of its text.
export const noteShownTexts = () => noteRead(listVisible(document, ".doc, .subject h1").map((element) => (element.matches("h1") ? readShown(element) : readDocument(element)[1])));

// Throw unless `part` names exactly this subject, or none if it is empty (node/web/components/matters.py).
export function checkShownMatter(part, matter = "") {
  // All sentences about a subject begin alike.
  const sentence = gettext("Subject: “%(matter)s”. We decide on it ourselves, so this text does not apply to us.", { matter: "<>" });
  const [, start, end] = /^(.*)<>(..)/.exec(flatten(sentence));
  const lines = listVisible(part, "p:not(.said, .said *, aside *)").map((line) => flatten(readShown(line))).filter((line) => line.startsWith(start));
  insistShown(matter ? lines.length && lines.every((line) => line.startsWith(start + flatten(matter).replace(/\.+$/, "") + end)) : !lines.length);
}
