// @ts-check
// Reveal the invisible marks with which a page could show 109 where 901 is signed.
// node/folkmoot/formats/texts/direction_marks.py has the same rule, and explains its patterns.
export const CONTROL_OR_MARK = /[\0-\x08\v\f\x0e-\x1f\x7f-\x9f\p{Bidi_Control}\u{e0000}-\u{e007f}]/u;
const CONTROL = /(\u{1f3f4}\u{e0067}\u{e0062}[\u{e0061}-\u{e007a}]{3}\u{e007f})|[\0-\x08\v\f\x0e-\x1f\x7f-\x9f\u202d\u202e\u{e0000}-\u{e007f}]/gu;
const MARK = /[\u061c\u200e\u200f\u202a-\u202c\u2066-\u2069]/g;
const RIGHT_MARKS = "\u061c\u200f\u202b\u2067";
const RIGHT_LETTER = /(?=\p{L})[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
const GAP = /[\P{L}\u115f\u1160\u3164\uffa0]+/gu;
const NUMBER = /\p{Nd}+(?:[.,:/٫٬]\p{Nd}+)*/gu;
const INSIDE_NUMBER = /\p{Nd}(?:(?![\p{Nd} \n%€$£])[\P{L}\u115f\u1160\u3164\uffa0])+(?=\p{Nd})/gu;
const ARABIC_DATE = /\p{Nd}{1,2}\u200f\/\p{Nd}{1,2}\u200f\/\p{Nd}{4}/gu;
const WINDOWS_DATE_OR_TIME = /\u200e?\d{1,4}(?:\u200e?[/.-]\u200e?\d{1,4}){2}|(?:\u200e\d\d?, )?\u200e\d{4}|\u200f\u200e(?=\d\d?[:.]\d\d)/g;
const USUAL_FORMS = [
  /\u2068(?![^\p{L}\u200e\u200f\u2068\u2069]+(?:\u2069|$))/gu,
  /\u200e(?=\u2068)/g,
  /[\u202c\u2069]/g,
  new RegExp(`[\u202b\u2067](?=${RIGHT_LETTER.source})`, "gu"),
  /[\u200e\u202a\u2066](?=[-+−]\p{Nd})/gu,
  /\u200e[%٪]\u200e/g,
];
const ARABIC_FORMS = [
  /\u200f(?=\u2068)/g,
  /\u200f(?=\u200e?[-+−]?\p{Nd}[\p{Nd}.,٫٬]*\xa0[A-Za-z$£¥\u0e3f\u20a0-\u20c0\u0621-\u064a])/gu,
];

/** @param {string} character */
const formatCodePoint = (character) => `[U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}]`;

/** Return the positions of the marks inside a match. @param {RegExpExecArray} found */
const listMarks = (found) => [...found[0].matchAll(MARK)].map((mark) => found.index + mark.index);

/** @param {RegExp} pattern @param {string} text */
const findMarks = (pattern, text) => [...text.matchAll(pattern)].flatMap(listMarks);

// Return whether a gap's marks only repeat the direction that a right-to-left letter has given it.
/** @param {RegExpExecArray} gap */
function keepsDirection(gap) {
  const letter = gap.input.charAt(gap.index ? gap.index - 1 : gap[0].length);
  return RIGHT_LETTER.test(letter) && listMarks(gap).every((place) => gap.input[place] === "\u200f");
}

// Return the positions of marks that split a number, could swap numbers, or turn left-to-right text around.
/** @param {string} text @param {string} direction @param {boolean} hasRight */
function findMisleading(text, direction, hasRight) {
  const isMixed = hasRight || direction === "rtl";
  const dates = new Set(isMixed ? findMarks(ARABIC_DATE, text) : []);
  const forms = direction === "rtl" ? [...USUAL_FORMS, ...ARABIC_FORMS] : USUAL_FORMS;
  const usual = new Set(forms.flatMap((form) => findMarks(form, text)));
  const turning = hasRight ? [] : findMarks(MARK, text).filter((place) => RIGHT_MARKS.includes(text.charAt(place)));
  const gaps = isMixed ? [...text.matchAll(GAP)] : [];
  const swapping = gaps.filter((gap) => [...gap[0].matchAll(NUMBER)].length > 1 && !keepsDirection(gap)).flatMap(listMarks);
  const unusual = [...turning, ...swapping].filter((place) => !usual.has(place));
  return new Set([...findMarks(INSIDE_NUMBER, text), ...unusual].filter((place) => !dates.has(place)));
}

// Replace control characters, and the direction marks that could mislead, with their code points.
// direction: that of the page's language. isAmongRight: whether the text's paragraph has right-to-left letters.
/** @param {string} text */
export function revealMarks(text, direction = "ltr", isAmongRight = false) {
  if (!CONTROL_OR_MARK.test(text)) return text;
  const plain = text.replace(WINDOWS_DATE_OR_TIME, (pasted) => pasted.replace(MARK, ""));
  const places = findMisleading(plain, direction, isAmongRight || RIGHT_LETTER.test(plain));
  const shown = plain.replace(MARK, (mark, place) => (places.has(place) ? formatCodePoint(mark) : mark));
  return shown.replace(CONTROL, (control, flag) => flag ?? formatCodePoint(control));
}
