// Show a button as pressed while its operation is queued. `unpress` in offline.js undoes that.
export function setPressed(button, isPressed) {
  button.dataset.was ??= button.getAttribute("aria-pressed");
  button.setAttribute("aria-pressed", String(isPressed));
}
