// The kinds of operations that decide something. Pages sign them only after the checks of decisions.js.
export const isDeciding = (kind) => /^(assembly|ballot|motion|proxy|replacement|seat)\./.test(kind);

// The service worker and the pages for visitors sign no decisions, and do not load the checks.
let check = ({ kind }) => Promise.reject(new Error(`This page cannot sign ${kind}.`));
export const useChecks = (checkDecision) => (check = checkDecision);

// Throw unless an operation decides nothing, or the page shows it. operation: {device, council, kind, body, texts, parts}.
export async function checkBeforeSigning(operation) {
  if (isDeciding(operation.kind)) await check(operation);
}
