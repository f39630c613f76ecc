"""Sentences about pledge rounds: ballots in which members say how much money or time they can give towards a need."""

from collections.abc import Sequence
from typing import Any, Final

from msgspec.structs import replace

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.pledges import AMOUNT_NAMES, PledgeQuestion
from folkmoot.views.schemas.ballots import GivenLine, ResultLine

AmountsByName = Sequence[tuple[str, list[list[int]]]]
"""Members' names, each with the three amounts (see `AMOUNT_NAMES`) that they can give for each thing that is needed."""

AMOUNT_LABELS: Final = dict(
    zip(
        AMOUNT_NAMES,
        (gettext_noop("Easy"), gettext_noop("If that is not enough"), gettext_noop("At most")),
        strict=True,
    )
)
"""The labels of the three amounts that a member can pledge: an easy one, a higher one, and the most."""
_AMOUNT_TEXTS: Final = (
    gettext_noop("Everyone gives the first amount they offered, the easy one."),
    gettext_noop("Everyone gives the second amount they offered."),
    gettext_noop("Everyone gives the most they offered."),
)
_NEARLY_ENOUGH_FACTOR: Final = 20
"""The pledges are nearly enough if less than the needed amount divided by this number is missing.

For so small a gap, members should not all have to give their next higher amount.
"""


def format_amounts(question: PledgeQuestion, choice: Sequence[Any], language: Language) -> str:
    """Format the three increasing amounts, of money or the like, that a member offered: `60, then 75, then 80`.

    choice: the content of the member's vote.
    """
    parts = []
    for need, amounts in zip(question.needs, question.to_amounts(choice), strict=True):
        text, *rest = [language.number(amount) for amount in dict.fromkeys(amounts)]
        for amount in rest:
            text = language.gettext("%(before)s, then %(after)s", before=text, after=amount)
        parts.append(f"{need.name}: {text}" if need.name else text)
    return "; ".join(parts)


def describe_needs(question: PledgeQuestion, people: int, language: Language) -> list[str]:
    """Return a sentence for each thing that members are asked to contribute to, such as money or hours.

    An example is `We need 600. If each of us gives 50, that is enough.` `macros.html` has the same text.

    people: the number of members who are asked.
    """
    sentences = []
    for need in question.needs:
        total = language.number(need.whole)
        each = language.number(need.each(question.shares or people))
        if question.shares is None:
            text = language.gettext(
                "We need %(need)s. If each of us gives %(each)s, that is enough.", need=total, each=each
            )
        else:
            text = language.gettext(
                "We need %(need)s. That takes %(each)s for each share, or %(twice)s for two.",
                need=total,
                each=each,
                twice=language.number(2 * need.each(question.shares)),
            )
        sentences.append(f"{need.name}: {text}" if need.name else text)
    return sentences


def describe_pledge_result(pledges: Sequence[GivenLine], language: Language) -> str:
    """Say whether members have offered enough money, hours or the like, such as `We are still 50 short of 600.`

    pledges: the required amount and the offered totals, for each thing that is needed.
    """
    if len(pledges) > 1:
        short = [line.name for line in pledges if line.enough is None]
        if short:
            return language.gettext("We are still short of: %(things)s", things=language.format_list(short))
        return language.gettext("There is enough of everything.")
    return _describe_total(pledges[0], language)


def _describe_total(line: GivenLine, language: Language) -> str:
    need = language.number(line.need)
    if line.enough is not None:
        return language.gettext(
            "There is enough: %(sum)s of %(need)s.", sum=language.number(line.sums[line.enough]), need=need
        )
    return language.gettext("We are still %(short)s short of %(need)s.", short=language.number(line.short), need=need)


def describe_pledge_details(pledges: Sequence[GivenLine], voted: int, people: int, language: Language) -> list[str]:
    """Return sentences that explain the result of a pledge round: which amounts apply, and how much is missing.

    In a pledge round, each member names an easy amount, a higher one, and the most that they can give.

    pledges: the pledges, one entry for each thing that is needed.
    voted: how many members answered.
    people: how many were asked.
    """
    if len(pledges) > 1:
        sentences = [
            f"{line.name}: {' '.join([_describe_total(line, language), *_list_details(line, language)])}"
            for line in pledges
        ]
    else:
        sentences = _list_details(pledges[0], language)
    if people > voted and any(line.enough is None for line in pledges):
        sentences.append(
            language.ngettext(
                "%(number)s of us has not answered.",
                "%(number)s of us have not answered.",
                people - voted,
                number=people - voted,
            )
        )
    return sentences


def describe_departed_pledges(result: ResultLine, language: Language) -> list[str]:
    """Say which members who pledged something have left since, and what is missing without them."""
    if not result.here:
        return []
    sentences = [
        language.gettext(
            "This total includes people who have since left: %(people)s.",
            people=language.format_list([person.name for person in result.here.gone]),
        )
    ]
    for line, remaining in zip(result.given, result.here.given, strict=False):
        short = line.need - remaining.sums[-1 if line.enough is None else line.enough]
        if short > 0:
            text = language.gettext("Without them, we are %(short)s short.", short=language.number(short))
            sentences.append(f"{line.name}: {text}" if line.name else text)
    return sentences


def list_current_pledges(result: ResultLine) -> list[GivenLine]:
    """Return the pledges in a ballot's result, without those of members who have left since.

    For a secret ballot, former members stay included, since no one knows who pledged what.
    """
    return (result.here.given if result.here else []) or result.given


def list_effective_pledges(result: ResultLine) -> list[GivenLine]:
    """Return the totals that current members have to give for each thing, such as money, that a ballot asked for.

    Each member pledged three increasing amounts. If members have left since, the others stay at the amount that applied
    when the ballot ended. They are never asked for more.
    """
    lines = []
    # The lengths can differ: `given` is empty if the pledges were not enough for the parent council.
    for line, remaining in zip(result.given, list_current_pledges(result), strict=False):
        level = len(line.sums) - 1 if line.enough is None else line.enough
        sums = remaining.sums[: level + 1]
        short = max(line.need - remaining.sums[level], 0)
        lines.append(replace(remaining, need=line.need, sums=sums, enough=None if short else level, short=short))
    return lines


def _list_details(line: GivenLine, language: Language) -> list[str]:
    if line.enough is None:
        return [language.gettext("That is with everyone giving the most they can.")]
    sentences = [language.gettext(_AMOUNT_TEXTS[line.enough])]
    if line.enough:
        before = language.number(line.need - line.sums[line.enough - 1])
        sentences.append(language.gettext("With the lower amounts, we were %(short)s short.", short=before))
    if line.leans:
        sentences.append(
            language.gettext(
                "Without the largest amount, we would be %(short)s short.", short=language.number(line.leans)
            )
        )
    return sentences


def suggest_proposal_texts(result: ResultLine, member_amounts: AmountsByName, language: Language) -> list[str]:
    """Suggest texts for a proposal that puts the result of a pledge round into effect, the most likely one first.

    The author of the proposal can edit them.

    member_amounts: each current member's name and pledged amounts; empty for a secret ballot.
    """
    pledges = list_effective_pledges(result)
    closing = list[str]()
    if not member_amounts:
        note = language.gettext(
            "Each of us sets this up today, while we know our amounts: no one can look them up for us."
        )
        closing = [*describe_departed_pledges(result, language), note]
    variants = [True, False] if any(_is_lower_amount_nearly_enough(line) for line in pledges) else [False]
    return [
        " ".join(
            [
                *(
                    _build_proposal_text(line, index, member_amounts, language, nearly=nearly)
                    for index, line in enumerate(pledges)
                ),
                *closing,
            ]
        )
        for nearly in variants
    ]


def is_nearly_enough(pledges: Sequence[GivenLine]) -> bool:
    """Return whether members' pledges fall so little short that volunteers can add the rest, without another ballot.

    pledges: the pledges, one entry for each thing that is needed.
    """
    return any(line.short for line in pledges) and all(
        line.short * _NEARLY_ENOUGH_FACTOR < line.need for line in pledges
    )


def _is_lower_amount_nearly_enough(pledges: GivenLine) -> bool:
    """Return whether the need would almost be covered if everyone gave the next lower of their pledged amounts.

    Each member pledges three increasing amounts. `pledges.enough` is the index of the first whose total is enough.
    """
    return (
        pledges.enough is not None
        and pledges.enough > 0
        and (pledges.need - pledges.sums[pledges.enough - 1]) * _NEARLY_ENOUGH_FACTOR < pledges.need
    )


def _build_proposal_text(
    pledges: GivenLine, need_index: int, member_amounts: AmountsByName, language: Language, *, nearly: bool
) -> str:
    """Write a proposal that says how much of one thing, such as money, is needed, and how much each member gives.

    pledges: the required amount, and the totals of the three increasing amounts that each member offered in a ballot.
    need_index: the position of this thing in the ballot.
    member_amounts: each member's name and pledged amounts.
    nearly: whether to propose the next lower of the three amounts if its total is almost enough.
    """
    need = language.gettext("We need %(need)s.", need=language.number(pledges.need))
    level, missing = (len(pledges.sums) - 1, pledges.short) if pledges.enough is None else (pledges.enough, 0)
    if nearly and _is_lower_amount_nearly_enough(pledges):
        level -= 1
        missing = pledges.need - pledges.sums[level]
    level_text = language.gettext(_AMOUNT_TEXTS[level])
    if missing:
        rest = language.gettext("Anyone who can gives more: we are %(short)s short.", short=language.number(missing))
    else:
        rest = _describe_total(pledges, language)
    text = f"{need} {level_text} {rest}"
    if parts := [
        f"{name} {language.number(amounts[need_index][level])}"
        for name, amounts in member_amounts
        if amounts[need_index][level]
    ]:
        text += " " + language.gettext("From each of us: %(people)s.", people=language.join_parts(parts))
    return f"{pledges.name}: {text}" if pledges.name else text
