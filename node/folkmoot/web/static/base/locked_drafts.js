// @ts-check
// The drafts of someone with a PIN are only ever stored encrypted, since a closed page cannot encrypt them when the
// session ends. They are in the record of her locked key, and so are deleted with it. Their keys name pages, and are
// encrypted too.
import { change, keep, kept } from "./browser_storage.js";
import { seal, unseal } from "./sealing.js";

/** @typedef {{ shut: string, lock: CryptoKey }} Unlocked */

// Store a draft, or delete it if it is null.
// key: as in drafts.js. Its last word is random.
/** @type {(owner: Unlocked, key: string, draft: object | null) => Promise<void>} */
export async function keepLockedDraft({ shut, lock }, key, draft) {
  const id = key.slice(key.lastIndexOf(" ") + 1);
  const sealed = draft && (await seal(lock, JSON.stringify([key, draft])));
  await change(shut, (/** @type {{ drafts?: object }} */ stored) => {
    const drafts = new Map(Object.entries(stored.drafts ?? {}));
    if (sealed) drafts.set(id, sealed);
    else drafts.delete(id);
    return { ...stored, drafts: Object.fromEntries(drafts) };
  });
}

// Return [key, draft] for each draft whose key begins with `prefix`, sorted by key.
/** @type {(owner: Unlocked, prefix?: string) => Promise<[string, any][]>} */
export async function listLockedDrafts({ shut, lock }, prefix = "") {
  const sealed = Object.values((await kept(shut))?.drafts ?? {});
  const entries = await Promise.all(sealed.map(async (one) => JSON.parse(await unseal(lock, one))));
  return entries.filter(([key]) => key.startsWith(prefix)).sort(([a], [b]) => (a < b ? -1 : 1));
}

// Store the drafts without encryption, before the PIN is removed.
/** @param {Unlocked} owner */
export async function unlockDrafts(owner) {
  for (const [key, draft] of await listLockedDrafts(owner)) await keep(key, draft);
}

/** @param {string} shut the name of the locked key */
export const forgetLockedDrafts = (shut) => change(shut, (/** @type {object} */ stored) => ({ ...stored, drafts: {} }));
