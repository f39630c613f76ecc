// Build the elements in which the phone speaks for itself. Members' words only ever become text.
export function create(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

// These characters can show 91 as 19, so their code points are written, as in node/web/rendering.py.
export const revealOverrides = (text) => text.replace(/[\u202d\u202e]/g, (character) => `[U+${character.charCodeAt(0).toString(16).toUpperCase()}]`);
export const createLine = (text, className = "") => create("p", { className, dir: "auto" }, revealOverrides(text));
