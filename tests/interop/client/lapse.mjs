// A lapse is the reason why an effect that is due does not take place (chapter 7.10).

export class Lapse extends Error {}

export const unless = (lapses, reason) => {
  if (lapses) throw new Lapse(reason);
};
