// The settings of the site's search (MiniSearch), for readers who type whole questions.
// VitePress sends each function to the browser as text, so it cannot use anything outside itself.

/** Split a text into words. A name such as `dry-run` or `state_digest` counts both whole and in parts. */
function tokenize(text) {
  const words = text.replace(/&#?\w+;/g, " ").match(/[\p{L}\p{N}]+([-_][\p{L}\p{N}]+)*/gu) ?? [];
  return words.flatMap((word) => (/[-_]/.test(word) ? [word, ...word.split(/[-_]/)] : word));
}

/** Return one form for related words, so that "voting" finds "votes", or null if every question has such words. */
function processTerm(term) {
  const word = term.toLowerCase();
  const filler =
    /^(.|an|the|and|or|of|to|in|on|at|for|with|if|is|are|am|be|was|it|its|this|that|there|do|does|did|can|could|should|will|have|has|how|what|which|where|when|why|we|me|my|our|us|you|your|get|happens)$/;
  if (filler.test(word)) return null;
  if (/[-_]/.test(word)) return word;
  return word
    .replace(/^upgrad/, "updat")
    .replace(/^password/, "passphrase")
    .replace(/^forgot(ten)?$/, "forget")
    .replace(/^lost$/, "lose")
    .replace(/iz(e|ing|ation)/, "is$1")
    .replace(/(...)ie[sd]$/, "$1y")
    .replace(/(..[^su])s$/, "$1")
    .replace(/(...)(ing|ed|e)$/, "$1")
    .replace(/(..)([gmnpt])\2$/, "$1$2");
}

/** Return the weight of a section by its address: short answers come first, then guides, then the reference. */
function boostDocument(address) {
  if (/\/(docs\/|questions\.html|troubleshooting\.html)#/.test(address)) return 1.6;
  if (/\/(CHANGELOG|tests|protocol|reference\/(json|api|errors|code))\b/.test(address)) return 0.25;
  if (/\/(HACKING|design|testing|figures|reference)\b/.test(address)) return 0.4;
  return /\/(threat-model|add-a-feature|plugins|programs|apps)\b/.test(address) ? 0.6 : 1;
}

export const miniSearch = {
  options: { tokenize, processTerm },
  searchOptions: {
    boostDocument,
    // A whole name says more than its parts do, and some words are in too many headings to say much.
    boostTerm: (term) => (/[-_]/.test(term) ? 20 : /^(set|mak|use|someon|whil|much|new|want|folkmoot)$/.test(term) ? 0.25 : 1),
    prefix: (term, index, terms) => term.length > 3 || index === terms.length - 1,
    fuzzy: (term) => (term.length > 5 ? 1 : 0),
  },
};
