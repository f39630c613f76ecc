// Some browsers delete the data of a page, with its keys, if no one opens it for a week: Safari, and every browser on
// an iPhone, unless the page is opened from the home screen, or from the Dock of a Mac (webkit.org, "Full Third-Party
// Cookie Blocking and More"). Elements with the attribute data-forgets are only for these browsers, and those with
// data-keeps for all others. A value of data-forgets narrows that down (`tellForgetful`).
import { kept } from "../base/browser_storage.js";
import { inApp } from "./app_browser.js";

// Only `moot demo --wifi` is served at an IP address. It is thrown away, so there is nothing to keep for a week.
const isDemo = /^[\d.]+$/.test(location.hostname);
const isStandalone = navigator.standalone || matchMedia("(display-mode: standalone)").matches;
const onPhone = navigator.standalone === false && !isStandalone && !inApp;  // apps cannot add a page to the home screen
const forgets = onPhone || (navigator.vendor.startsWith("Apple") && !isStandalone);

// Whether new recovery words cannot wait for a later visit. They are also the only way from an app's browser to another.
export const needsWordsNow = forgets || inApp;

export async function tellForgetful() {
  const show = (value, applies) => {
    for (const element of document.querySelectorAll(`[data-forgets="${value}"]`)) element.hidden = isDemo || !applies;
  };
  for (const element of document.querySelectorAll("[data-keeps]")) element.hidden = forgets;
  show("", forgets);
  show("phone", onPhone);
  show("other", forgets && !onPhone);
  show("unwritten", forgets && (await kept("words").catch(() => false)));  // the page reports failing storage
}
