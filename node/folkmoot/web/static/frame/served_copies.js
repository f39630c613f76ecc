// @ts-check
// Each node of the page has a copy of how the hall served it. A comparison of that copy with a newer version shows what
// the hall has changed, without what was typed or added by scripts. `patch` applies just that, so fields keep their
// contents, their focus and their listeners.

/** @type {WeakMap<Node, {copy: Node, at: number}>} at: the hall's time when it was served, in ms. */
const served = new WeakMap();
const inert = document.implementation.createHTMLDocument("");  // pictures in it are not loaded

/** Return the hall's time at which the page of a node was served. @param {Node} node */
export const timeOf = (node) => Number(node.ownerDocument?.getElementById("hours")?.dataset.now);

/** Return a node as it was served, or undefined if a script has made it. @template {Node} T @param {T} node */
export const copyOf = (node) => /** @type {T | undefined} */ (served.get(node)?.copy);

/** @param {Node} node */
export const servedAt = (node) => served.get(node)?.at ?? NaN;

/** @param {Node} node @param {Node} copy @param {number} at */
function link(node, copy, at) {
  served.set(node, { copy, at });
  for (let one = node.firstChild, other = copy.firstChild; one && other; one = one.nextSibling, other = other.nextSibling) link(one, other, at);
}

/** Copy a part that has just come from the hall, before it is put on the page. @param {Node} part */
export function rememberServed(part) {
  link(part, inert.importNode(part, true), timeOf(part));
}

/** The page as it was loaded. */
export const firstPage = /** @type {Document} */ (document.cloneNode(true));
link(document.body, firstPage.body, timeOf(document.body));

const CONTROLS = "form, input, select, option, button, textarea, [data-live]";
/** @param {Element} element */
const hasControls = (element) => element.matches("select") || element.querySelector(CONTROLS) !== null;

/** Return what two versions of a node have in common. @param {Node} node */
function identify(node) {
  if (!(node instanceof Element)) return node.nodeName;
  const value = node.matches("option, button, [type=checkbox], [type=radio]") && node.getAttribute("value");
  return JSON.stringify([node.tagName, value, ...["id", "name", "type", "for", "role", "data-item"].map((name) => node.getAttribute(name))]);
}

/**
 * Return the nodes by their newer versions. Those with unchanged words find each other first.
 * @param {Node[]} nodes @param {Node[]} versions
 */
function pair(nodes, versions) {
  /** @type {Map<Node, Node>} */
  const pairs = new Map();
  const free = new Set(nodes);
  for (const keyOf of [(/** @type {Node} */ node) => identify(node) + node.textContent, identify]) {
    /** @type {Map<string, Node[]>} */
    const queues = new Map();
    for (const node of free) {
      const key = keyOf(copyOf(node) ?? node);
      if (!queues.has(key)) queues.set(key, []);
      queues.get(key)?.push(node);
    }
    for (const version of versions) {
      const node = !pairs.has(version) && queues.get(keyOf(version))?.shift();
      if (node && free.delete(node)) pairs.set(version, node);
    }
  }
  return pairs;
}

/** @param {Element} element @param {Element} old @param {Element} next */
function patchAttributes(element, old, next) {
  for (const name of new Set([...old.getAttributeNames(), ...next.getAttributeNames()])) {
    const value = next.getAttribute(name);
    if (name === "open" || value === old.getAttribute(name)) continue;
    if (value === null) element.removeAttribute(name);
    else element.setAttribute(name, value);
  }
}

/**
 * Apply to a part what the hall has changed in it. Other live parts within it are left to their own updates.
 * Return the nodes that the newer version lacks. They are still on the page.
 * @param {Element} part
 * @param {Element} newer its newer version, which must not change afterwards
 * @param {Map<Node, Element>} forms the forms of the page by their newer versions; they may have moved within the part
 * @param {string} exempt a selector for elements that stay as they are
 */
export function patch(part, newer, forms, exempt) {
  const at = timeOf(newer);
  /** @type {ChildNode[]} */
  const earlier = [];
  /** @type {Set<Node>} */
  const current = new Set();

  /** @param {Node} next */
  function create(next) {
    const node = document.importNode(next, next instanceof HTMLTemplateElement);
    served.set(node, { copy: next, at });
    for (const child of next.childNodes) node.appendChild(update(forms.get(child), child));
    return node;
  }

  /** @param {Node | undefined} node @param {Node} next @returns {Node} */
  function update(node, next) {
    const old = node && copyOf(node);
    if (!node || !old) return create(next);
    current.add(node);
    if (node instanceof Element && node !== part && node.matches(`[data-live], ${exempt}`)) return node;
    served.set(node, { copy: next, at });
    if (node instanceof Element && old instanceof Element && next instanceof Element) {
      patchAttributes(node, old, next);
      if (hasControls(old) || hasControls(next)) patchChildren(node, old, next);
      // As a whole, since a browser's translator puts its own nodes in place of the text.
      else if (old.innerHTML !== next.innerHTML) node.replaceChildren(...[...next.childNodes].map(create));
    } else if (old.nodeValue !== next.nodeValue) node.nodeValue = next.nodeValue;
    return node;
  }

  /** @param {Element} element @param {Element} old @param {Element} next */
  function patchChildren(element, old, next) {
    const children = [...element.childNodes].filter(copyOf);
    const present = new Set(children.map(copyOf));
    // A script may have taken some off the page. They stay away.
    const removed = [...old.childNodes].filter((copy) => !present.has(copy) && !(copy instanceof Element && copy.matches("form, [data-live]")));
    const pairs = pair(children.filter((child) => !(child instanceof HTMLFormElement)), [...next.childNodes]);
    earlier.push(...children);
    /** @type {Node | null} */
    let previous = null;
    for (const version of next.childNodes) {
      const known = forms.get(version) ?? pairs.get(version);
      if (!known && removed.some((copy) => copy.isEqualNode(version))) continue;
      const child = update(known, version);
      const isInPlace = child.parentNode === element && (!previous || previous.compareDocumentPosition(child) & Node.DOCUMENT_POSITION_FOLLOWING);
      if (!isInPlace) element.insertBefore(child, previous ? previous.nextSibling : element.firstChild);
      previous = child;
    }
  }

  update(part, newer);
  return earlier.filter((node) => !current.has(node));
}
