// @ts-check
// Reveal misleading direction marks in all text that scripts put on the page, as node/folkmoot/web/page_marks.py does for
// templates. An observer runs before the browser draws a change. Form values and data stay exact.
import { CONTROL_OR_MARK, revealMarks } from "../base/direction_marks.js";

/** @param {Node} node */
function revealWithin(node) {
  if (!CONTROL_OR_MARK.test(node.textContent ?? "")) return;
  node.childNodes.forEach(revealWithin);
  const parent = node.parentElement;
  if (!(node instanceof Text) || !parent || parent.matches("textarea, script, style")) return;
  const shown = revealMarks(node.data, document.dir, Boolean(parent.closest("p[dir=ltr], p[dir=rtl]")));
  if (shown !== node.data) node.data = shown;
}

const observer = new MutationObserver((changes) => {
  for (const { type, target, addedNodes } of changes) {
    if (type === "characterData") revealWithin(target);
    else addedNodes.forEach(revealWithin);
  }
  observer.takeRecords();  // its own changes need no second look
});
revealWithin(document.documentElement);
observer.observe(document, { subtree: true, childList: true, characterData: true });
