"""The names and figures of an election in which voters tick candidates."""

from collections.abc import Iterable, Sequence
from fractions import Fraction

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.schemas.ballots import CandidateLine


def describe_departed_winners(names: Sequence[str], language: Language) -> str:
    """Say that some winners of an election did not get the office."""
    return language.ngettext(
        "%(people)s had left by then, and did not get the role.",
        "%(people)s had left by then, and did not get the role.",
        len(names),
        people=language.format_list(names),
    )


def describe_dropped_winners(names: Sequence[str], language: Language) -> str:
    """Say that the door kept some winners of the count out of the office."""
    return language.ngettext(
        "%(people)s does not get the role: too few votes were for them.",
        "%(people)s do not get the role: too few votes were for them.",
        len(names),
        people=language.format_list(names),
    )


def describe_candidates(candidates: Iterable[CandidateLine], language: Language) -> str:
    """Return each candidate's votes, without a final full stop: `Ben: 5 yes, 3 no. Cleo: 2 yes, 6 no`."""
    return ". ".join(
        language.gettext(
            "%(name)s: %(yes)s yes, %(no)s no",
            name=one.name,
            yes=language.number(Fraction(one.yes)),
            no=language.number(Fraction(one.no)),
        )
        for one in candidates
    )
