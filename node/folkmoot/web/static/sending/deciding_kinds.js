// The kinds of operations that decide something. Pages sign them only after the checks of decisions.js.
export const isDeciding = (kind) => /^(assembly|ballot|motion|proxy|replacement|seat)\.\w+$/.test(kind) || ["member.absent", "member.leave", "proposal.withdraw"].includes(kind);

// The service worker and the pages for visitors sign no decisions, and do not load the checks.
// Scripts that are loaded later have their own copy of this module, so a variable would not do.
const CHECK = Symbol.for("check of decisions");
export const useChecks = (checkDecision) => (globalThis[CHECK] = checkDecision);

// Throw unless an operation decides nothing, or passes the checks. operation: {device, council, kind, body, texts, parts}.
export async function checkBeforeSigning(operation) {
  if (!isDeciding(operation.kind)) return;
  if (!globalThis[CHECK]) throw new Error(`This page cannot sign ${operation.kind}.`);
  await globalThis[CHECK](operation);
}
