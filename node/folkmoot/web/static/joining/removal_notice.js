// @ts-check
// Tell a person that their council has removed them. They have no session, so the device signs a challenge.
import { personText } from "../base/ids.js";
import { answer, call } from "../sending/submit_operation.js";

// The notice is one of the server's own pages, in which members' words are escaped.
const policy = Reflect.get(self, "trustedTypes")?.createPolicy("notice", { createHTML: String });

/**
 * Replace the page with the notice, if the server has one for this device.
 * @param {{publicKey: Uint8Array}} device
 */
export async function showRemoval(device) {
  const council = /^\/c\/(\w+)/.exec(location.pathname)?.[1] ?? "";
  const { page } = await call(`/removed?council=${council}`, { key: personText(device.publicKey), ...(await answer(device)) });
  if (!page) return;
  const notice = new DOMParser().parseFromString(policy?.createHTML(page) ?? page, "text/html");
  document.title = notice.title;
  document.querySelector(".top")?.replaceChildren(...notice.querySelectorAll(".top > *"));
  // Others may still have to sign in on a shared computer.
  document.querySelector("main")?.replaceChildren(...notice.querySelectorAll("main > *"), ...document.querySelectorAll("#shared"));
  document.getElementById("print")?.addEventListener("click", () => print());
}
