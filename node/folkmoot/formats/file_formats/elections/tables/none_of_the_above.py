"""Interpret cells such as ``None`` in a table of votes.

Such a word can mean that the voter left the choice blank, or that they chose an option called "None", which can win.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from string import punctuation

from folkmoot.support.text_files import shorten_text

from .cell_marks import BallotRow
from .yes_no_words import is_blank, is_colour_word, is_white_word, may_be_no_choice

_PUNCTUATION = frozenset(punctuation + "–—…•·¿¡´¨° ")


def remove_empty_choices(
    votes: Sequence[BallotRow], order: Sequence[int] = ()
) -> tuple[Sequence[BallotRow], tuple[str, ...]]:
    """Clear the cells that mean "no choice", such as a dash. Return the ballots, and notes for the user about this.

    A word such as ``None`` may also be an option. But no one ranks an option twice, so if any ballot has the word
    twice, it is cleared on all ballots.

    order: the indexes of the columns, from the first choice to the last.
    """
    votes, placeholder_notes = _clear_cells(votes, _build_placeholder_test(votes), "they are not names")
    votes, filler_notes = _clear_cells(
        votes, _build_filler_test(votes, order), "some ballots have them twice, and none has a name below them"
    )
    if not any(is_colour_word(cell) for vote in votes for cell in vote.cells):
        votes, blank_notes = _clear_cells(votes, is_white_word, "they are not names")
        placeholder_notes = (*placeholder_notes, *blank_notes)
    counts = Counter(cell for vote in votes for cell in vote.cells if may_be_no_choice(cell))
    if not counts:
        return votes, (*placeholder_notes, *filler_notes)
    if all(sum(map(may_be_no_choice, vote.cells)) < 2 for vote in votes):
        note = f"Counted as an option: {_format_counts(counts)}. If it means no choice, leave those cells empty."
        return votes, (*placeholder_notes, *filler_notes, note)
    votes, none_notes = _clear_cells(votes, counts.__contains__, "some ballots have them in several places")
    return votes, (*placeholder_notes, *filler_notes, *none_notes)


def _clear_cells(
    votes: Sequence[BallotRow], is_empty: Callable[[str], bool], reason: str
) -> tuple[Sequence[BallotRow], tuple[str, ...]]:
    counts = Counter(cell for vote in votes for cell in vote.cells if cell and is_empty(cell))
    if not counts:
        return votes, ()
    emptied = [vote._replace(cells=tuple("" if cell in counts else cell for cell in vote.cells)) for vote in votes]
    return emptied, (f"Read as empty cells, because {reason}: {_format_counts(counts)}.",)


def _format_counts(counts: Counter[str]) -> str:
    return ", ".join(f"'{shorten_text(word)}' ({count})" for word, count in counts.most_common(3))


def _build_placeholder_test(votes: Sequence[BallotRow]) -> Callable[[str], bool]:
    """Return a predicate for cells that stand for "no choice": mere punctuation such as a dash, or ``0`` among names.

    ``0`` only counts if some cell in `votes` contains letters.
    """
    has_letters = any(any(map(str.isalpha, cell)) for vote in votes for cell in vote.cells)
    return lambda cell: not is_blank(cell) and (set(cell) <= _PUNCTUATION or (has_letters and cell == "0"))


def _build_filler_test(votes: Sequence[BallotRow], order: Sequence[int]) -> Callable[[str], bool]:
    """Return a predicate for filler words, such as ``missing``, that pad the unused ranks at the end of ballots.

    A word is a filler if some ballot repeats it, and no ballot has it first or before a different word.

    order: the indexes of the columns, from the first choice to the last.
    """
    rows = [[vote.cells[column].casefold() for column in order] for vote in votes]
    fillers = {cell for row in rows for cell, count in Counter(row).items() if count > 1 and cell}
    for row in rows:
        filled = [cell for cell in row if cell]
        for index, cell in enumerate(filled):
            if not index or any(other != cell for other in filled[index:]):
                fillers.discard(cell)
    return lambda cell: cell.casefold() in fillers
