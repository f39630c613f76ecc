// Refuse what contradicts signed records. Only ids, keys and values are compared, and never the words of a page.
import { gettext } from "./phone_words.js";

export function insistMatches(condition) {
  if (!condition) throw new Error(gettext("This phone did not sign, because the server’s answer does not match our records. Load the page again. If this happens again, tell the others."));
}
