// Exact fractions for weights, because every node must compute the same bytes.

const gcd = (a, b) => (b === 0n ? a : gcd(b, a % b));

export const fraction = (a, b = 1) => {
  const [top, bottom] = [BigInt(a), BigInt(b)];
  const divisor = gcd(top < 0n ? -top : top, bottom) || 1n;
  return { top: top / divisor, bottom: bottom / divisor };
};

export const plus = (x, y) => fraction(x.top * y.bottom + y.top * x.bottom, x.bottom * y.bottom);

export const minus = (x, y) => fraction(x.top * y.bottom - y.top * x.bottom, x.bottom * y.bottom);

export const compare = (x, y) => {
  const difference = x.top * y.bottom - y.top * x.bottom;
  return difference < 0n ? -1 : difference > 0n ? 1 : 0;
};

export const times = (x, y) => fraction(x.top * y.top, x.bottom * y.bottom);

export const over = (x, y) => fraction(x.top * y.bottom, x.bottom * y.top);

export const sum = (list) => list.reduce(plus, fraction(0));

/** Format a fraction for a result: as an integer if it is whole and below 2^63, otherwise as text. */
export const written = ({ top, bottom }) => {
  if (bottom !== 1n) return `${top}/${bottom}`;
  if (top >= 1n << 63n) return `${top}`;
  return top <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(top) : top;
};

/** Whether `part` of `whole` meets a threshold. Zero never does. */
export const enough = ({ share, strict }, part, whole) => {
  const left = part.top * share.bottom * whole.bottom;
  const right = share.top * whole.top * part.bottom;
  return part.top > 0n && (strict ? left > right : left >= right);
};
