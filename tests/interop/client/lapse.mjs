// A lapse is the reason why an effect that is due does not take place (chapter 7.10).

export class Lapse extends Error {}

export const unless = (lapses, reason) => {
  if (lapses) throw new Lapse(reason);
};

/** Return the result of `work`, or a `lapse` effect with the reason if it throws a Lapse. */
export const lapsing = (work) => {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof Lapse)) throw error;
    return { kind: "lapse", why: error.message };
  }
};
