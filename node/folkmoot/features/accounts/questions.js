// @ts-check
// Ask a question before an entry is signed.

/**
 * Return the position of the answer that was pressed. Throw an error without words if the dialog is closed otherwise.
 * The dialog lies outside the form, which an update of the page can replace.
 * @param {string} words
 * @param {string[]} labels
 * @returns {Promise<number>}
 */
export async function askInDialog(words, labels) {
  const dialog = Object.assign(document.createElement("dialog"), { className: "near" });
  const text = Object.assign(document.createElement("p"), { id: "entry-question", textContent: words });
  const buttons = Object.assign(document.createElement("div"), { className: "duo" });
  for (const [index, label] of labels.entries()) {
    const button = Object.assign(document.createElement("button"), { type: "button", className: "do quiet", textContent: label });
    button.addEventListener("click", () => dialog.close(String(index)));
    buttons.append(button);
  }
  // The key that sent the form must not answer too.
  buttons.lastElementChild?.setAttribute("autofocus", "");
  dialog.setAttribute("aria-labelledby", text.id);
  dialog.append(text, buttons);
  document.body.append(dialog);
  dialog.showModal();
  await new Promise((resolve) => dialog.addEventListener("close", resolve));
  dialog.remove();
  if (!dialog.returnValue) throw new Error("");
  return Number(dialog.returnValue);
}
