// @ts-check
// A link can fill a one-line field with more than fits. Repeat such a text below its field, so that no one signs words
// that she has not seen. Text areas with `data-from-link` grow instead (hall.css).
const listFields = () => /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll("input[data-from-link]"));

function showWholeTexts() {
  for (const field of listFields()) {
    if (field.scrollWidth > field.clientWidth) field.parentElement?.setAttribute("data-full-text", field.value);
    else field.parentElement?.removeAttribute("data-full-text");
  }
}

// An observer must not change sizes itself, and a form is only emptied after its `reset` event.
const showSoon = () => requestAnimationFrame(showWholeTexts);
const sizes = new ResizeObserver(showSoon);  // also reports when a hidden field appears

function watchFields() {
  sizes.disconnect();
  for (const field of listFields()) sizes.observe(field);
}

for (const type of ["input", "reset"]) addEventListener(type, showSoon);
document.addEventListener("renewed", watchFields);
watchFields();
