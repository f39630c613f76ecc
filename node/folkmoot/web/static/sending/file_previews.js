// @ts-check
// A preview belongs to the file and the settings in the form #file. Any change there hides the elements that have
// `data-of-file`, so that nothing is recorded from a file which the form no longer names.

let changeCount = 0;

document.addEventListener("input", ({ target }) => {
  if (!(target instanceof Element && target.closest("form#file"))) return;
  changeCount += 1;
  for (const element of document.querySelectorAll("[data-of-file]")) {
    element.toggleAttribute("hidden", true);
    element.querySelector("[role=status]")?.replaceChildren();
  }
});

/** Return a function that tells whether the form has changed since this call. A reply is then for another file. */
export function watchFileForm() {
  const before = changeCount;
  return () => changeCount !== before;
}
