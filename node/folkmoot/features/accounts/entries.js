// The two lines of an entry in the book: the account that goes up because it gave something, and the one that goes down
// because it received it.
import { compare } from "./codec.js";
import { parseOperation, unhex } from "./ids.js";

// As in node/folkmoot/features/accounts/period_totals.py.
export const SHARES_HEADING = "member shares";

const encodeName = (text) => new TextEncoder().encode(text.trim().replace(/\s+/g, " "));
// Money held for a person is booked as a household account with a special name (node/folkmoot/features/accounts/deposits.py).
export const account = (kind, name) => kind === "held" ? ["home", encodeName(`held for ${name}`)] : [kind, ["member", "seat"].includes(kind) ? parseOperation(name) : encodeName(name ?? "")];

const compareLines = ([a, x], [b, y]) => (a === b ? compare(x, y) : a < b ? -1 : 1);
export const lines = (up, down, amount) => [[...up, amount], [...down, -amount]].sort(compareLines);

// Return the body and the options with which to sign an entry that the node has drafted.
export function unpackDraft({ lines: drafted, on, mark, text, ...rest }) {
  const body = { ...rest, lines: drafted.map(([kind, name, amount]) => [kind, unhex(name), amount]), on: parseOperation(on) };
  if (mark) body.mark = unhex(mark);
  if (text) body.text = 0;
  return [body, { needs: [on], texts: text ? [text] : [] }];
}
