// Replies that the hall has enclosed in a ballot's page (node/folkmoot/web/components/ballots/vote_enclosure.py). They need the same
// checks as any other reply. Stored pages have none.
import { unhex } from "./ids.js";

const findItem = (name) => JSON.parse(globalThis.document?.getElementById("enclosure")?.dataset.items ?? "{}")[name];

// Return the bytes of a signed item, or undefined. name: its hash in hex, or "epochs".
export function findEnclosed(name) {
  const item = findItem(name);
  return item ? unhex(item) : undefined;
}

// Return `{draft, position}` for the first vote from this page, or undefined. The position has the hall's clock, so it
// is of no use to a page whose script started much later, as in a background tab.
const MAX_AGE_MS = 60000;
export const findEnclosedVote = () => (performance.now() < MAX_AGE_MS ? findItem("vote") : undefined);
