// Thresholds (chapter 6). They use only integers, to avoid rounding.

export const meets = ([comparison, a, b], yes, total) => {
  const [left, right] = [BigInt(yes) * BigInt(b), BigInt(total) * BigInt(a)];
  return yes >= 1 && (comparison === "at_least" ? left >= right : left > right);
};

/** Whether a threshold can only be met by more than half. */
export const isMajority = ([comparison, a, b]) => {
  const twice = 2n * BigInt(a);
  return comparison === "at_least" ? twice > BigInt(b) : twice >= BigInt(b);
};

export const needed = (threshold, of) => {
  let yes = 1;
  while (!meets(threshold, yes, of)) yes += 1;
  return yes;
};
