// The keys of a person who founds a council on this computer, or asks to join one from it. They are reused if an
// earlier attempt got no response. On a shared computer, `by` identifies what the keys were created for.
import { keep, kept } from "../base/browser_storage.js";
import { keyOf } from "../base/key.js";
import { confirmUnknownKey, noteOwnWords } from "./key_holder.js";
import { storeKey } from "./key_store.js";

export const nameIn = (form) => form.elements.name.value.trim().replace(/\s+/g, " ");

// Throw an error in a private window, where the keys would be lost. Firefox and Safari give such a window no storage
// directory (MDN, StorageManager.getDirectory). Chromium does, so the page also has a written warning.
export async function lasting() {
  await navigator.storage?.getDirectory?.().catch(() => {
    throw new Error("private");
  });
}

export async function newKeys(form, by) {
  const newSeed = crypto.getRandomValues(new Uint8Array(32));
  const device = await storeKey(form, { called: nameIn(form), by, memberships: [], words: newSeed, mustReplace: () => confirmUnknownKey(form, []) });
  const seed = (await kept("words")) ?? newSeed;
  await keep("words", seed);
  noteOwnWords(form);
  return { device, person: await keyOf(seed) };
}
