// @ts-check
// Fetch the cookie that shows that this browser is on the server itself, and then load the requested page again.
import "../frame/page_loaded.js";

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));

function explain() {
  byId("checking").hidden = true;
  for (const part of document.querySelectorAll("[data-elsewhere]")) part.removeAttribute("hidden");
}

function reloadOnce() {
  history.replaceState({ hasFetchedPass: true }, "");
  location.reload();
}

// The link alone would drop the address's fragment.
byId("again").addEventListener("click", (event) => {
  event.preventDefault();
  location.reload();
});

if (history.state?.hasFetchedPass) {
  // The browser did not keep the cookie, so further reloads would never end.
  history.replaceState(null, "");
  explain();
} else {
  // The second port sets the cookie on the way to this picture.
  const picture = new Image();
  picture.addEventListener("load", reloadOnce);
  picture.addEventListener("error", explain);
  picture.src = byId("checking").dataset.picture ?? "";
}
