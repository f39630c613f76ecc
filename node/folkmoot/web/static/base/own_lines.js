// Build the elements in which the phone speaks for itself. Members' words only ever become text.
export function create(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

export const createLine = (text, className = "") => create("p", { className, dir: "auto" }, text);
