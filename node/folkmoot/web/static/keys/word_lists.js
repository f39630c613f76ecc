// Return a word list for recovery phrases (BIP 39). These are files beside the scripts. The package for npm has them as
// modules instead (scripts/javascript/word_lists.js).
export async function text(name) {
  const response = await fetch(new URL(name, import.meta.url));
  if (!response.ok) throw new TypeError("fetch");
  return response.text();
}
