// What pages do once their script has loaded.
import "./page_marks.js";

// The page has arrived completely, so the warning in base.html about an interrupted connection does not apply.
const warning = document.getElementById("broken");
if (!document.querySelector("link[data-part]")) warning?.remove();  // otherwise page_parts.js does

// Show that warning after all, since something that the page needs has not arrived.
export function showLoadWarning() {
  warning.style.animationDelay = "0s";
  document.getElementById("main").before(warning);
}

// A script that cannot read this phone's key stops. Its page can still be read, and says why its buttons do nothing.
function explainStorageFailure(event) {
  const name = (event.error ?? event.reason)?.message;
  if (!warning || !["storage", "private"].includes(name)) return;
  event.preventDefault();
  warning.firstChild.textContent = `${document.body.dataset[name]} `;
  showLoadWarning();
}
for (const type of ["error", "unhandledrejection"]) addEventListener(type, explainStorageFailure);
