// @ts-check
// Keep buttons and answers from taking input until the page's scripts are ready for it. Otherwise a stored choice could
// replace a press, or a tick would not clear those that it excludes. Reading, links and typing a text work at once.
//
// This script is written into each page and app, so that it runs before anything is shown. The root element has
// `data-starting` until the other scripts have run or failed. One that needs longer sets that attribute to "held", and
// sends the event "started" to the document when it is done.
{
  const CONTROLS = "button, select, [data-shape] input, [type=checkbox], [type=radio], [type=file], [type=submit], [type=button]";
  const root = document.documentElement, lock = new AbortController(), options = { capture: true, signal: lock.signal };
  root.dataset.starting = "";

  // The attribute `disabled` is left to the page: it would also hide values from scripts that read a form.
  const observer = new MutationObserver(() => {
    for (const control of document.querySelectorAll(CONTROLS)) {
      if (control.matches("[disabled], [aria-disabled]")) continue;
      for (const name of ["aria-disabled", "data-not-ready"]) control.setAttribute(name, "true");
    }
  });
  observer.observe(root, { childList: true, subtree: true });

  /** @param {Event} event */
  const refuse = (event) => {
    const isForBrowser = event instanceof KeyboardEvent && (/^(Tab|F\d+)$/.test(event.key) || event.ctrlKey || event.metaKey);
    if (!event.isTrusted || isForBrowser || !(event.target instanceof Element) || !event.target.closest(CONTROLS)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  };
  for (const type of ["mousedown", "click", "keydown", "beforeinput", "drop"]) addEventListener(type, refuse, options);

  // Scripts learn afterwards of what was typed before they listened.
  /** @type {Set<EventTarget | null>} */
  const typedFields = new Set();
  addEventListener("input", ({ isTrusted, target }) => isTrusted && typedFields.add(target), options);

  const unlock = () => {
    lock.abort();
    observer.disconnect();
    for (const control of document.querySelectorAll("[data-not-ready]")) {
      for (const name of ["aria-disabled", "data-not-ready"]) control.removeAttribute(name);
    }
    delete root.dataset.starting;
    for (const field of typedFields) for (const type of ["input", "change"]) field?.dispatchEvent(new Event(type, { bubbles: true }));
  };
  document.addEventListener("started", unlock, options);
  document.addEventListener("DOMContentLoaded", () => root.dataset.starting === "held" || unlock(), options);
}
