// @ts-check
// Warn before a meeting or an assembly is called a second time.

// Throw the form's sentence `data-planned` if its part `#planned` lists this start time. A second press goes ahead.
/** @param {HTMLFormElement} form @param {number} start */
export function warnOfSameStart(form, start) {
  const isPlanned = form.querySelector(`#planned [value="${start}"]`) !== null;
  if (!isPlanned || form.dataset.warnedOf === String(start)) return;
  form.dataset.warnedOf = String(start);
  throw new Error("planned");
}
