"""Sentences about pledge rounds: ballots in which members say how much money or time they can give towards a need."""

from collections.abc import Sequence
from typing import Any, Final

from msgspec.structs import replace

from node.api.schemas.ballots import GivenLine, ResultLine
from node.i18n.languages import Language, gettext_noop
from node.parsing.pledges import AMOUNT_NAMES, PledgeQuestion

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

For so little, no one should have to give more than they offered at first.
"""


def format_amounts(asked: PledgeQuestion, chosen: Sequence[Any], language: Language) -> str:
    """Format the amounts that a member pledged: `60, then 75, then 80`.

    chosen: the choice in the member's vote.
    """
    told = []
    for need, said in zip(asked.needs, asked.to_amounts(chosen), strict=True):
        first, *rest = [language.number(amount) for amount in dict.fromkeys(said)]
        for amount in rest:
            first = language.gettext("%(before)s, then %(after)s", before=first, after=amount)
        told.append(f"{need.name}: {first}" if need.name else first)
    return "; ".join(told)


def describe_needs(asked: PledgeQuestion, people: int, language: Language) -> list[str]:
    """Return a sentence for each thing that members are asked to contribute to, such as money or hours.

    An example is `We need 600. If each of us gives 50, that is enough.` `macros.html` has the same text.

    people: the number of members who are asked.
    """
    found = []
    for need in asked.needs:
        whole, each = language.number(need.whole), language.number(need.each(asked.shares or people))
        if asked.shares is None:
            told = language.gettext(
                "We need %(need)s. If each of us gives %(each)s, that is enough.", need=whole, each=each
            )
        else:
            told = language.gettext(
                "We need %(need)s. That takes %(each)s for each share, or %(twice)s for two.",
                need=whole,
                each=each,
                twice=language.number(2 * need.each(asked.shares)),
            )
        found.append(f"{need.name}: {told}" if need.name else told)
    return found


def describe_pledge_result(given: Sequence[GivenLine], language: Language) -> str:
    """Say whether members have pledged enough.

    given: one line for each thing that is needed.
    """
    if len(given) > 1:
        short = [one.name for one in given if one.enough is None]
        if short:
            return language.gettext("We are still short of: %(things)s", things=language.format_list(short))
        return language.gettext("There is enough of everything.")
    return _describe_total(given[0], language)


def _describe_total(one: GivenLine, language: Language) -> str:
    need = language.number(one.need)
    if one.enough is not None:
        return language.gettext(
            "There is enough: %(sum)s of %(need)s.", sum=language.number(one.sums[one.enough]), need=need
        )
    return language.gettext("We are still %(short)s short of %(need)s.", short=language.number(one.short), need=need)


def describe_pledge_details(given: Sequence[GivenLine], voted: int, people: int, language: Language) -> list[str]:
    """Return sentences that explain the result of a pledge round: which amounts apply, and how much is missing.

    In a pledge round, each member names an easy amount, a higher one, and the most that they can give.

    given: the pledges, one entry for each thing that is needed.
    voted: how many members answered.
    people: how many were asked.
    """
    if len(given) > 1:
        said = [
            f"{one.name}: {' '.join([_describe_total(one, language), *_list_details(one, language)])}" for one in given
        ]
    else:
        said = _list_details(given[0], language)
    if people > voted and any(one.enough is None for one in given):
        said.append(
            language.ngettext(
                "%(number)s of us has not answered.",
                "%(number)s of us have not answered.",
                people - voted,
                number=people - voted,
            )
        )
    return said


def describe_departed_pledges(came: ResultLine, language: Language) -> list[str]:
    """Say which members who pledged something have left since, and what is missing without them.

    came: the result of the ballot.
    """
    if not came.here:
        return []
    said = [
        language.gettext(
            "This total includes people who have since left: %(people)s.",
            people=language.format_list([one.name for one in came.here.gone]),
        )
    ]
    for one, left in zip(came.given, came.here.given, strict=False):
        short = one.need - left.sums[-1 if one.enough is None else one.enough]
        if short > 0:
            told = language.gettext("Without them, we are %(short)s short.", short=language.number(short))
            said.append(f"{one.name}: {told}" if one.name else told)
    return said


def list_current_pledges(result: ResultLine) -> list[GivenLine]:
    """Return the pledges in a ballot's result, without those of members who have left since.

    For a secret ballot, former members stay included, since no one knows who pledged what.
    """
    return (result.here.given if result.here else []) or result.given


def list_effective_pledges(result: ResultLine) -> list[GivenLine]:
    """Return what the current members have to give after a pledge round, for each need.

    If members have left since, the others stay at the level of pledges that applied when the ballot ended. They are
    never asked for more.
    """
    found = []
    for one, left in zip(
        result.given, list_current_pledges(result), strict=False
    ):  # nothing is given if it was not enough for the parent council
        at = len(one.sums) - 1 if one.enough is None else one.enough
        sums, short = left.sums[: at + 1], max(one.need - left.sums[at], 0)
        found.append(replace(left, need=one.need, sums=sums, enough=None if short else at, short=short))
    return found


def _list_details(one: GivenLine, language: Language) -> list[str]:
    if one.enough is None:
        return [language.gettext("That is with everyone giving the most they can.")]
    said = [language.gettext(_AMOUNT_TEXTS[one.enough])]
    if one.enough:
        before = language.number(one.need - one.sums[one.enough - 1])
        said.append(language.gettext("With the lower amounts, we were %(short)s short.", short=before))
    if one.leans:
        said.append(
            language.gettext(
                "Without the largest amount, we would be %(short)s short.", short=language.number(one.leans)
            )
        )
    return said


def suggest_proposal_texts(result: ResultLine, each: AmountsByName, language: Language) -> list[str]:
    """Suggest texts for a proposal that puts the result of a pledge round into effect, the most likely one first.

    The author of the proposal can edit them.

    each: each current member's name and pledged amounts; empty for a secret ballot.
    """
    given, last = list_effective_pledges(result), list[str]()
    if not each:
        alone = language.gettext(
            "Each of us sets this up today, while we know our amounts: no one can look them up for us."
        )
        last = [*describe_departed_pledges(result, language), alone]
    ways = [True, False] if any(_is_lower_amount_nearly_enough(one) for one in given) else [False]
    return [
        " ".join(
            [
                *(_build_proposal_text(one, place, each, language, nearly=nearly) for place, one in enumerate(given)),
                *last,
            ]
        )
        for nearly in ways
    ]


def is_nearly_enough(given: Sequence[GivenLine]) -> bool:
    """Return whether members' pledges fall so little short that volunteers can add the rest, without another ballot.

    given: the pledges, one entry for each thing that is needed.
    """
    return any(one.short for one in given) and all(one.short * _NEARLY_ENOUGH_FACTOR < one.need for one in given)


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
    pledges: GivenLine, need_index: int, each: AmountsByName, language: Language, *, nearly: bool
) -> str:
    """Build the text of a proposal from the pledges for one need, such as money or hours.

    need_index: the position of this need in the ballot.
    each: each member's name and pledged amounts.
    nearly: whether to propose the next lower level of pledges if it almost covers the need.
    """
    need = language.gettext("We need %(need)s.", need=language.number(pledges.need))
    place, missing = (len(pledges.sums) - 1, pledges.short) if pledges.enough is None else (pledges.enough, 0)
    if nearly and _is_lower_amount_nearly_enough(pledges):
        place -= 1
        missing = pledges.need - pledges.sums[place]
    gives = language.gettext(_AMOUNT_TEXTS[place])
    if missing:
        rest = language.gettext("Anyone who can gives more: we are %(short)s short.", short=language.number(missing))
    else:
        rest = _describe_total(pledges, language)
    said = f"{need} {gives} {rest}"
    if parts := [
        f"{name} {language.number(amounts[need_index][place])}" for name, amounts in each if amounts[need_index][place]
    ]:
        said += " " + language.gettext("From each of us: %(people)s.", people=language.join_parts(parts))
    return f"{pledges.name}: {said}" if pledges.name else said
