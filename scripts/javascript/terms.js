// @ts-check
// Keep a program from saying yes to missing words, or to a rota or closing that it has not named.
import { Refused } from "./node_client.js";

/** @param {unknown} choice */
export const isYes = (choice) => choice === "yes" || choice === "agree";

/**
 * Throw if words are missing, or `attached` is not the key of what is attached.
 * @param {{attached?: string, words?: string[], missing?: string | null, has_text?: boolean}} terms the answer of GET .../terms/{id}
 * @param {string} [attached]
 */
export function checkTerms({ attached: key = "", words = [], missing, has_text: hasText = true }, attached) {
  if (missing) throw new Refused("endorsement-wording", missing);
  if (!hasText) throw new Refused("text-missing", "The text has not arrived on this computer yet. Try again later.");
  if (key === (attached ?? "")) return;
  if (!key) throw new Refused("attached", "What you have named is not attached to this text, or has not arrived here yet. Your yes was not signed. If you agree, call it again without `attached`");
  const found = ["Something that you have not named is attached to this text.", ...words].join(" ");
  throw new Refused("attached", `${found} Your yes was not signed. If you agree, call it again with { attached: "${key}" }`);
}
