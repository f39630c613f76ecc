// Lay out the title and rows of effect_words.js, as a box or as running text. Neither leaves out a row.
import { create, createLine } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";

// Return the lines of a row in a box, each as [text, class].
export function listRowLines({ label, before, after }) {
  const change = !before ? [] : after ? [[gettext("Before"), "spot"], [before, "was"], [gettext("After"), "spot"]] : [[gettext("No longer applies"), "spot"], [before, "was"]];
  return [[label, "spot"], ...change, [after, label || before ? "becomes" : ""]].filter(([text]) => text);
}

// Return the box with these rows, or nothing to append if there are none.
export const createRows = (rows) => (rows.length ? create("ul", { className: "diff own-rows" }, ...rows.map((row) => create("li", {}, ...listRowLines(row).map((line) => createLine(...line))))) : "");

const addStop = (text) => (/[.?!؟][\u2069”]*$/.test(text) ? text : `${text}.`);
export const addLabel = (label, text) => (label ? gettext("%(label)s: %(text)s", { label, text }) : text);

// Return a sentence for each row, which says how things are afterwards.
export const listRowSentences = (rows) => rows.map(({ label, before, after }) => addStop(after ? addLabel(label, after) : addLabel(gettext("No longer applies"), before)));
export const joinSentences = (title, sentences) => (sentences.length ? [addStop(title), ...sentences].join(" ") : title);
export const formatWording = ({ title, rows }) => joinSentences(title, listRowSentences(rows));
