// Read what a page shows to the person who presses a button. The server writes the page, so only visible text counts.
import { gettext } from "./phone_words.js";

// The page differs from what the phone was about to sign.
export class NotShown extends Error {
  constructor(message, options) {
    const refusal = gettext("This phone did not sign, because the page does not show what it was asked to sign. Load the page again. If this happens again, tell the others.");
    // Not every browser lets a script see that it translates.
    const advice = gettext("If your browser translates this page, show the original first.");
    super(message ?? `${refusal} ${advice}`, options);
  }
}

export function insistShown(condition, message) {
  if (!condition) throw new NotShown(message);
}

// These characters can show 91 as 19, so honest pages write their code points (node/web/rendering.py).
const OVERRIDES = /[\u202d\u202e]/g;
export const revealOverrides = (text) => text.replace(OVERRIDES, (character) => `[U+${character.charCodeAt(0).toString(16).toUpperCase()}]`);

// Stands for something that people see and the phone cannot read. No signed text can have it.
export const ILLEGIBLE = "\ud800";
export const readLetters = (node) => node.textContent.replace(OVERRIDES, ILLEGIBLE);

// Return a text without direction marks and soft hyphens, and with single spaces.
export const normalise = (text) => revealOverrides(text).replace(/[\u00ad\u061c\u200b\u200e\u200f\u2066-\u2069]/g, "").normalize("NFC").replace(/\s+/g, " ").trim();

// Browsers draw something else in place of what these contain, or let attributes paint, move or reverse it.
const UNREADABLE = "audio, bdo, canvas, font, iframe, marquee, math, meter, object, progress, svg, video, [bgcolor], [background], .skip";
// These can add words to a sentence. Icons are `svg` without text.
const DRAWN = "bdo, canvas, embed, font, iframe, img, marquee, math, object, video, input:is([type=button], [type=image], [type=reset], [type=submit])";
const isDrawn = (element) => element.matches(DRAWN) || (element.matches("svg") && Boolean(element.querySelector("text, image, foreignObject")));
const MIN_FONT_PIXELS = 6;
const isFolded = (element) => element.matches("details:not([open]) > :not(summary:first-of-type)");
const clips = (style) => style.overflowY === "hidden" || style.overflowX === "hidden";

// Return whether an element hides itself and everything in it.
function hides(element) {
  const style = getComputedStyle(element);
  return style.display === "none" || style.opacity === "0" || style.clipPath !== "none" || style.contentVisibility === "hidden"
    || element.matches(UNREADABLE) || isFolded(element) || (clips(style) && element.offsetHeight < 2);
}

function isPainted(element) {
  const { visibility, fontSize } = getComputedStyle(element);
  return element.getClientRects().length > 0 && visibility === "visible" && parseFloat(fontSize) >= MIN_FONT_PIXELS;
}
const isInHidden = (element) => Boolean(element) && (hides(element) || isInHidden(element.parentElement));

// Return whether people can see an element, if they scroll to it.
export const isVisible = (element) => Boolean(element) && isPainted(element) && !isInHidden(element);

// An element with a shadow tree can be painted without its own text.
function isLaidOut(text) {
  const range = new Range();
  range.selectNodeContents(text);
  return !text.data.trim() || range.getClientRects().length > 0;
}

function collectText(element, skipped) {
  const showsText = isPainted(element) && !element.matches("details:not([open]), textarea");
  const text = [...element.childNodes].map((node) => {
    if (node.nodeType === Node.TEXT_NODE) return showsText && isLaidOut(node) ? readLetters(node) : "";
    if (node.nodeType === Node.ELEMENT_NODE && isDrawn(node) && isPainted(node)) return ILLEGIBLE;
    return node.nodeType !== Node.ELEMENT_NODE || hides(node) || (skipped && node.matches(skipped)) ? "" : collectText(node, skipped);
  }).join("");
  return getComputedStyle(element).display.startsWith("inline") && !element.matches("br") ? text : ` ${text} `;
}

// Return the visible text of an element, normalised, or "" if there is none. Fields are left out.
// skipped: a selector for further parts to leave out.
export const readShown = (element, skipped) => (!element || isInHidden(element) ? "" : normalise(collectText(element, skipped)));
export const readVisible = (element) => readShown(element);  // for `map`, which passes an index too

// A field's name replaces the property of that name on its form, and that of an image or a form on the document.
const isProperty = (name) => name in Node.prototype || /^(body|children|dataset|elements|innerText|\w+Element\w*)$/.test(name);

// Return whether a press on a button is one on what stands around it. With `form` and `for` attributes, a control or
// a label in one card would act in another.
export function isPlainPress(form, button) {
  const names = [...document.querySelectorAll("[name], form [id], [form], object")].flatMap((element) => ["name", "id"].map((key) => element.getAttribute(key) ?? ""));
  return !names.some(isProperty) && [button, ...form.elements].every((control) => form.contains(control)) && !button.labels?.length && isVisible(button);
}
