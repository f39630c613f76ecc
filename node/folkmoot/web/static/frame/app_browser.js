// Chat apps open links in browsers of their own, whose storage the phone's browser does not share. A key that is created
// there is missing everywhere else. So pages that create keys show app_browser.html in such a browser. They still work,
// since the detection can be wrong.
import { kept } from "../base/browser_storage.js";

// Telegram leaves the user agent unchanged, and adds one of these to the window instead.
const TELEGRAM_OBJECTS = ["TelegramWebview", "TelegramWebviewProxy", "TelegramWebviewProxyProto"];
// Android's embedded browser, WhatsApp, Instagram, Facebook and Messenger, Line, WeChat, Snapchat, TikTok, LinkedIn,
// and those that say "inapp", such as KakaoTalk.
const APP_AGENTS = /; wv\)|\bWA(4A|iOS)\/|\bInstagram|\bFB(AN|AV|_IAB)\/|\bLine\/|MicroMessenger\/|Snapchat|musical_ly|LinkedInApp|\(inapp/i;

const { userAgent, standalone } = navigator;
// On an iPhone, and on an iPad, which may call itself a Mac, only embedded browsers and pages on the home screen leave out "Safari".
const isEmbeddedOnIphone = /\((iPhone|iPad|Macintosh).*AppleWebKit/.test(userAgent) && !userAgent.includes("Safari/") && !standalone;
export const inApp = TELEGRAM_OBJECTS.some((name) => name in window) || APP_AGENTS.test(userAgent) || isEmbeddedOnIphone;

// Show the advice, unless this browser has a key already: its owner would be a stranger in any other.
export async function adviseBrowser() {
  const advice = document.getElementById("inapp");
  if (!inApp || !advice) return;
  // The app's own "Open in browser" passes on the address but no cookie, so the address has to contain the invitation.
  const address = advice.dataset.address ? new URL(advice.dataset.address, location).href : location.href;
  const [shown, button, statusLine] = ["samp", "button", "[role=status]"].map((selector) => advice.querySelector(selector));
  shown.textContent = address;
  button.addEventListener("click", async () => {
    const isCopied = await navigator.clipboard?.writeText(address).then(() => true, () => false);
    if (!isCopied) getSelection().selectAllChildren(shown);
    statusLine.textContent = isCopied ? advice.dataset.copied : advice.dataset.copy;
  });
  // If the storage cannot be read, the page's form says so.
  advice.hidden = Boolean(await kept("device").catch(() => null));
  if (!advice.hidden) history.replaceState(null, "", address);
}
