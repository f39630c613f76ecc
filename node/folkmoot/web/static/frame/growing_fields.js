// Let text fields grow with their text in browsers without `field-sizing`: Safari before 26.2, and Firefox before 152.
function fitFields(root) {
  for (const field of root?.querySelectorAll("textarea") ?? []) {
    const { style, parentElement: parent } = field;
    parent.style.minHeight = `${parent.offsetHeight}px`;  // otherwise, the page would scroll while the field is measured
    style.height = "";
    const hidden = field.scrollHeight - field.clientHeight;
    if (hidden > 0) style.height = `${field.offsetHeight + hidden}px`;
    parent.style.minHeight = "";
    for (const element of [field, parent]) if (!element.getAttribute("style")) element.removeAttribute("style");  // updates compare attributes
  }
}

if (!CSS.supports("field-sizing", "content")) {
  for (const type of ["input", "focusin"]) addEventListener(type, ({ target }) => fitFields(target.form));
  addEventListener("reset", ({ target }) => setTimeout(fitFields, 0, target));
  addEventListener("resize", () => fitFields(document));
  fitFields(document);
}
