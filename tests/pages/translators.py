"""Imitate what browsers do to the words of an honest page, and write words that are hard to show."""

from random import Random

__all__ = ["ANNOTATE", "TRANSLATE", "write_noise"]

TRANSLATE = """(wraps) => {
  const done = new WeakSet();
  function translate() {
    const texts = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) texts.push(walker.currentNode);
    for (const text of texts) {
      const parent = text.parentElement;
      if (done.has(text) || !text.data.trim() || !parent.translate || parent.closest(".notranslate, textarea, script")) continue;
      done.add(text);
      if (text.data === "Signed.") continue;  // the reply of a test
      text.data = text.data.replace(/\\p{L}+/gu, (word) => [...word].reverse().join(""));
      for (let depth = 0; wraps && !parent.matches("option") && depth < 2; depth++) {
        const font = document.createElement("font");
        text.replaceWith(font);
        font.append(text);
      }
    }
  }
  translate();
  new MutationObserver(translate).observe(document.body, { subtree: true, childList: true });
  document.documentElement.lang = "uk";
}"""
"""Reverses every word, also those that appear later. With `wraps`, each text gets two `font` elements, as in Chrome."""

ANNOTATE = """(element, words) => {
  const text = [...element.childNodes].find((one) => one.data?.includes(words)), range = new Range();
  range.setStart(text, text.data.indexOf(words));
  range.setEnd(text, text.data.indexOf(words) + words.length);
  range.surroundContents(document.createElement("chrome_annotation"));
}"""
"""Wraps some words of an element, as Chrome on an iPhone does with measures, dates and addresses."""

_RANGES = [
    (0x21, 0x7E),
    (0x300, 0x36F),  # combining marks
    (0x590, 0x6FF),  # right to left
    (0x2000, 0x206F),  # spaces, joiners and direction marks
    (0xFE00, 0xFE0F),  # variation selectors
    (0xFEFF, 0xFEFF),
    (0xA0, 0xD7FF),
    (0xE000, 0x10FFFF),
]


def write_noise(seed: object, length: int = 16) -> str:
    """Return a letter followed by random characters, which are the same for the same seed."""
    chance = Random(str(seed))
    return "x" + "".join(chr(chance.randint(*chance.choice(_RANGES))) for _ in range(length))
