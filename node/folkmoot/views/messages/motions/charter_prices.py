"""Say what a council gives up when it lets fewer members decide, and what it costs not to."""

from collections.abc import Mapping
from typing import Any, Final, NamedTuple

from folkmoot.engine.councils.voters_decide import (
    has_low_quorum,
    is_choice_offered,
    is_choice_suitable,
    let_voters_decide,
)
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot_protocol.council.charter import Charter, Threshold, UnknownRules, parse_charter
from folkmoot_protocol.errors import Malformed

NEEDS_MOST_MEMBERS: Final = gettext_noop(
    "Either way, joining a federation or changing these rules takes a yes from most of all members, not only from most of those who vote."
)
"""What founders read below both prices."""


class ChoicePrices(NamedTuple):
    """What follows if a council keeps its charter, and if it chooses *Those who vote decide*, in sentences."""

    kept: str
    chosen: str


def describe_prices(charter: Charter, members: int, language: Language) -> ChoicePrices | None:
    """Return both prices for this many members, or None if the choice is not offered to such a council."""
    if not is_choice_offered(charter, members):
        return None
    kept = _describe_high_quorum(charter, members, language)
    new = parse_charter(let_voters_decide(charter.data()))
    chosen = [_describe_low_quorum(new, members, language), language.gettext("Votes stay open for at least four days.")]
    return ChoicePrices(kept, " ".join([*chosen, *_warn_of_short_recalls(new, language)]))


def list_charter_warnings(
    before: Mapping[str, Any], after: Mapping[str, Any], members: int, language: Language
) -> list[str]:
    """Warn of a new charter that lets a minority vote or admit, has new classes, or goes back to older rules.

    before, after: charters as plain data. An invalid one cannot take effect, and gets no warning.
    """
    try:
        old = parse_charter(before)
        new = parse_charter(after)
    except (Malformed, UnknownRules):
        return []
    warnings = warn_of_older_rules(old, new, language)
    admission = new.thresholds["admission"]
    if not admission.majority and _is_lower(admission, old.thresholds["admission"]):
        warnings.append(
            language.gettext(
                "This ends the guarantee that a minority cannot take over. Without a majority, some of us could let in friends or invented people, and then outvote everyone else."
            )
        )
    if has_low_quorum(new) and _is_lower(new.ballots.quorum, old.ballots.quorum) and is_choice_suitable(new):
        warnings += [_describe_low_quorum(new, members, language), *_warn_of_short_recalls(new, language)]
    return [*warnings, *_warn_of_classes(old, new, language)]


def warn_of_older_rules(old: Charter, new: Charter, language: Language) -> list[str]:
    """Warn a council that returns to an older version, with the worst that it loses."""
    is_federation = old.template == "federation" or old.endorsement is not None
    if is_federation and old.behaviour.answers_follow_question and not new.behaviour.answers_follow_question:
        return [
            language.gettext(
                "This goes back to older rules. Delegates could again withhold or reverse their communes’ answer, and lost counting computers could block the federation."
            )
        ]
    if old.behaviour.answers_lead and not new.behaviour.answers_lead:
        return [
            language.gettext(
                "This goes back to older rules. A commune’s leading answer would no longer count, an outage could reverse an assembly’s vote, and an entry in the accounts could count twice after a restore."
            )
        ]
    if old.behaviour.answers_tallied and not new.behaviour.answers_tallied:
        return [
            language.gettext(
                "This goes back to older rules. In a federation’s choices, budgets and elections, the delegate would decide again unless enough members give exactly the same answer."
            )
        ]
    return []


def _warn_of_classes(old: Charter, new: Charter, language: Language) -> list[str]:
    classes = new.ballots.classes
    if classes is None:
        return []
    lost = language.gettext(
        "With classes, we cannot hold secret votes of all members, assemblies, or rounds that ask for money or hours."
    )
    if classes == old.ballots.classes:
        return [lost] if new.secret and not old.secret else []
    if classes.by == "shares":
        gap = language.gettext(
            "The classes’ parts only count in votes. By agreeing to a proposal, enough members of any class can still decide on texts, fill roles and change these rules."
        )
    elif new.behaviour.one_door:
        gap = language.gettext(
            "A class can only block yes-or-no votes, texts and rule changes. By agreeing to a proposal, the others can still fill roles and remove members."
        )
    else:
        gap = language.gettext(
            "A class can only block yes-or-no votes. By agreeing to a proposal, the others can still decide without it."
        )
    return [
        gap,
        language.gettext("Classes reserve no seats in an election. To give each group its own seats, use committees."),
        lost,
    ]


def _warn_of_short_recalls(charter: Charter, language: Language) -> list[str]:
    if charter.mandates is None or charter.mandates.notice >= charter.durations.notice:
        return []
    return [language.gettext("A vote to recall our delegate can be shorter than other votes.")]


def _is_lower(new: Threshold, old: Threshold) -> bool:
    return (new.a * old.b, new.sort == "more_than") < (old.a * new.b, old.sort == "more_than")


def _describe_high_quorum(charter: Charter, members: int, language: Language) -> str:
    values = {"number": charter.ballots.quorum.needed(members), "people": members}
    if charter.behaviour.answers_lead:
        return language.gettext("A vote only counts if %(number)s of %(people)s take part.", **values)
    return language.gettext(
        "A vote only counts if %(number)s of %(people)s take part. If we decide with other communes, %(needed)s of us must agree on each answer, usually within a week.",
        needed=charter.thresholds["adoption"].needed(members),
        **values,
    )


def _describe_low_quorum(charter: Charter, members: int, language: Language) -> str:
    quorum = charter.ballots.quorum.needed(members)
    turnout = language.ngettext(
        "If only %(number)s of %(people)s votes, that person decides texts, money, roles and delegates, and can undo what more of us decided.",
        "If only %(number)s of %(people)s vote, they decide texts, money, roles and delegates, and can undo what more of us decided.",
        quorum,
        number=quorum,
        people=members,
    )
    if charter.thresholds["removal"] != charter.thresholds["charter"]:
        return turnout
    needed = charter.thresholds["charter"].needed(members)
    power = language.gettext("%(needed)s of us can remove someone or change these rules.", needed=needed)
    return f"{turnout} {power}"
