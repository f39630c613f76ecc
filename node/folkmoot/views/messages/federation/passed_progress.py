"""Say how an answer to a passed question is doing at home, and in each tier above."""

from collections.abc import Iterator, Sequence

from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.schemas.asked import TierStanding


def label_answer(choice: str, language: Language) -> str:
    """Return the word on the button for a yes-or-no vote's choice."""
    return language.gettext(ANSWER_LABELS[choice]) if choice in ANSWER_LABELS else choice


def describe_own_answers(
    decided: str | None, counts: Sequence[tuple[object, int, int]], language: Language, *, is_open: bool
) -> Iterator[str]:
    """Yield the lines on a commune's answer. counts: each proposed choice, how many give it, and how many have to."""
    if decided is not None:
        yield language.gettext("We answered: %(what)s.", what=label_answer(decided, language))
    elif not is_open:
        yield language.gettext("We did not agree on an answer in time.")
    for choice, number, needed in counts:
        if isinstance(choice, str) and choice in ANSWER_LABELS:
            yield language.gettext(
                "Among us: %(number)s for “%(answer)s”. It takes %(needed)s.",
                number=language.number(number),
                answer=label_answer(choice, language),
                needed=language.number(needed),
            )


def describe_tier_standing(tier: TierStanding, language: Language) -> str:
    """Return a line such as `In Valley: 2 of 5 for “Yes”. It takes 3.`"""
    name = collapse_spaces(tier.council_name)
    answer = label_answer(tier.choice or "", language)
    if tier.state == "asks":
        return language.gettext("%(name)s has the last word.", name=name)
    if tier.state == "answered":
        return language.gettext("%(name)s answered “%(answer)s”.", name=name, answer=answer)
    if tier.state == "no answer":
        return language.gettext("No answer had a majority in %(name)s, so its delegate is free.", name=name)
    if tier.state == "counting":
        return language.gettext("In %(name)s: waiting for the count.", name=name)
    if tier.choice is None:
        return language.gettext("In %(name)s: no answers yet.", name=name)
    return language.gettext(
        "In %(name)s: %(number)s of %(total)s for “%(answer)s”. It takes %(needed)s.",
        name=name,
        number=language.number(tier.agree),
        total=language.number(tier.voters),
        answer=answer,
        needed=language.number(tier.needed),
    )
