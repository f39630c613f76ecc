// Some browsers delete the data of a page, with its keys, if no one opens it for a week: Safari, and every browser on
// an iPhone, unless the page is opened from the home screen, or from the Dock of a Mac (webkit.org, "Full Third-Party
// Cookie Blocking and More"). Elements with the attribute data-forgets are only for these browsers, and those with
// data-keeps for all others.
import { inApp } from "./app_browser.js";

// Only `moot demo --wifi` is served at an IP address. It is thrown away, so there is nothing to keep for a week.
const isDemo = /^[\d.]+$/.test(location.hostname);
const isStandalone = navigator.standalone || matchMedia("(display-mode: standalone)").matches;
const onPhone = navigator.standalone === false && !isStandalone && !inApp;  // apps cannot add a page to the home screen
export const forgets = onPhone || (navigator.vendor.startsWith("Apple") && !isStandalone);

export function tellForgetful(page = document) {
  for (const element of page.querySelectorAll("[data-forgets]")) element.hidden = isDemo || !(element.dataset.forgets === "phone" ? onPhone : forgets);
  for (const element of page.querySelectorAll("[data-keeps]")) element.hidden = forgets;
}
