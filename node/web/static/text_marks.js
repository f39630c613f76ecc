// Leave out the same stacked accents as pages do (node/texts/stacked_marks.py).
const MAX_MARKS = 6;
const MAX_IN_ONE_PLACE = 2;
const MAX_UNPLACED = 4;
const LAST_MARK = "\u0345";  // the only one of the highest combining class

// Scripts cannot read a mark's combining class, but normalisation sorts by it.
const sortsAfter = (a, b) => (a + b).normalize("NFD") !== a.normalize("NFD") + b.normalize("NFD");
const isPlaced = (mark) => mark === LAST_MARK || sortsAfter(LAST_MARK, mark);
const isInSamePlace = (a, b) => isPlaced(a) === isPlaced(b) && !sortsAfter(a, b) && !sortsAfter(b, a);

function limitRun(run) {
  let kept = "", marks = [];
  for (const character of run) {
    if (/[\p{Mn}\p{Me}]/u.test(character)) {
      const most = isPlaced(character) ? MAX_IN_ONE_PLACE : kept.endsWith(character) ? 0 : MAX_UNPLACED;
      if (marks.length >= MAX_MARKS || marks.filter((mark) => isInSamePlace(mark, character)).length >= most) continue;
      marks.push(character);
    } else if (!/\p{Cf}/u.test(character)) marks = [];
    kept += character;
  }
  return kept;
}

export const limitStackedMarks = (text) => text.replace(/[\p{Mn}\p{Me}\p{Cf}\u{10000}-\u{10ffff}]{3,}/gu, limitRun);
