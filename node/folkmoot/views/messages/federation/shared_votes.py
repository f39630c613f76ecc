"""Say that a council's vote is shared among its members' answers. That is never called a decision or a lead."""

from fractions import Fraction
from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.answer_totals import MEASURE_LABELS
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.schemas.tallies import OurShare, SharedVote

PARTS_NOTE: Final = gettext_noop("A vote that is shared among answers counts in parts, so figures need not be whole.")
ADVICE_NOTE: Final = gettext_noop("Under the older rules of this vote, our answers were only advice.")
_OUR_TEXTS: Final = {
    True: gettext_noop("Our vote was %(shared)s."),
    None: gettext_noop("Our vote was to be %(shared)s. This computer cannot see whether that was counted."),
    False: gettext_noop("Our vote was to be %(shared)s, but that was not counted."),
}
"""By `OurShare.is_counted`."""


def describe_sharing(vote: SharedVote | OurShare, language: Language) -> str:
    """Return a phrase such as `shared among 12 answers`."""
    number = language.number(vote.number)
    if vote.of_councils:
        return language.ngettext(
            "shared among the answers from %(number)s council",
            "shared among the answers from %(number)s councils",
            vote.number,
            number=number,
        )
    return language.ngettext(
        "shared among %(number)s answer", "shared among %(number)s answers", vote.number, number=number
    )


def describe_shared_vote(vote: SharedVote, language: Language) -> str:
    """Return what follows a member council's name above: the size that it claims, and the totals if there are any."""
    sharing = capitalize(describe_sharing(vote, language), language)
    size = language.gettext("%(shared)s, by its own count.", shared=sharing)
    return " ".join(filter(None, [size, describe_shared_totals(vote, language)]))


def describe_shared_totals(vote: SharedVote, language: Language) -> str:
    """Return a sentence such as `How many chose each: Birk 8, Adler 2.` Empty in an election."""
    if vote.measure is None:
        return ""
    figures = (f"{collapse_spaces(one.name)} {language.number(Fraction(one.total))}" for one in vote.options)
    label = language.gettext(MEASURE_LABELS[vote.measure])
    line = language.gettext("%(name)s: %(words)s", name=label, words=language.join_parts(figures))
    return language.gettext("%(totals)s (each council counts as one).", totals=line) if vote.of_councils else f"{line}."


def describe_unarrived_share(vote: SharedVote, language: Language, *, is_over: bool) -> str:
    """Say that the ballot above lacks a council's shared vote."""
    message = gettext_noop("A vote that is %(shared)s is on its way, and counts once it arrives.")
    if is_over:
        message = gettext_noop("A vote that was %(shared)s was not counted.")
    return language.gettext(message, shared=describe_sharing(vote, language))


def describe_our_share(share: OurShare, language: Language) -> str:
    """Say at home what became of a council's shared vote, such as `Our vote was shared among 12 answers.`"""
    return language.gettext(_OUR_TEXTS[share.is_counted], shared=describe_sharing(share, language))
