"""Say briefly what the newest version of the protocol's rules gives a council, and what it costs."""

from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot_protocol.council.rules import NEWEST_RULES, RULES_BY_VERSION, Rules

_GAIN_ALONE: Final = gettext_noop(
    "An assembly’s vote has to be repeated if an outage may have reversed it, and an entry in our accounts counts only once after a restore."
)
_GAIN_COMMUNE: Final = gettext_noop("Our answer to a federation can count even if few of us take part.")
_GAIN_FEDERATION: Final = gettext_noop("A commune’s answer can count even if few of its members take part.")
_GAIN_OLD_FEDERATION: Final = gettext_noop(
    "They give the communes more say, and help if some lose their counting computers. Switch before that happens. Every commune needs the latest version of Folkmoot first."
)
SHARED_VOTE_COUNCIL: Final = gettext_noop(
    "In a federation that has these rules too, our vote in choices, budgets and elections is shared among our answers, even if they differ. These answers are due up to a day earlier."
)
SHARED_VOTE_FEDERATION: Final = gettext_noop(
    "If a commune has these rules too, its vote in choices, budgets and elections is shared among its members’ answers, even if they differ. These answers are due up to a day earlier."
)
_COST_COUNCIL: Final = gettext_noop(
    "In a federation that has these rules too, a sixth of us, and at least three, can bind us to an answer if they are more than half of those who take a side."
)
_COST_FEDERATION: Final = gettext_noop(
    "In a commune that has these rules too, a sixth of the members, and at least three, can bind it to an answer if they are more than half of those who take a side."
)
_PRIVACY_COUNCIL: Final = gettext_noop(
    "In its choices, budgets and elections, a federation with these rules gets all our answers together, without names. Whoever can read the records of any of our federations can see them, for ever. If all of us leave out someone, they can tell."
)
_PRIVACY_FEDERATION: Final = gettext_noop(
    "In the federation’s choices, budgets and elections, each commune with these rules sends all its members’ answers together, without names. Whoever can read the records there, or further up, can see them for ever. If all who answer in a commune leave out someone, readers can tell."
)


def describe_upgrade(present: Rules, language: Language, *, has_seats: bool, has_parents: bool) -> str:
    """Say what a council gains most from the newest rules, and what they cost. Empty if it has them.

    has_seats, has_parents: whether it is a federation, and whether it belongs to one.
    """
    if present.version == NEWEST_RULES:
        return ""
    gains = (
        [] if present.answers_lead else [_choose_earlier_gain(present, has_seats=has_seats, has_parents=has_parents)]
    )
    gains.append(SHARED_VOTE_FEDERATION if has_seats else SHARED_VOTE_COUNCIL)
    costs = list_upgrade_costs(present, RULES_BY_VERSION[NEWEST_RULES], language, has_seats=has_seats)
    return " ".join([*map(language.gettext, gains), *costs])


def _choose_earlier_gain(present: Rules, *, has_seats: bool, has_parents: bool) -> str:
    """Return what a council without leading answers gains most, apart from the shared vote."""
    if has_seats:
        return _GAIN_FEDERATION if present.ballots_accept_rescues else _GAIN_OLD_FEDERATION
    return _GAIN_COMMUNE if has_parents else _GAIN_ALONE


def list_upgrade_costs(old: Rules, new: Rules, language: Language, *, has_seats: bool) -> list[str]:
    """List what members give up when their council moves from `old` to `new`, for all who are asked to agree."""
    costs = []
    if new.answers_lead and not old.answers_lead:
        costs.append(_COST_FEDERATION if has_seats else _COST_COUNCIL)
    if new.answers_tallied and not old.answers_tallied:
        costs.append(_PRIVACY_FEDERATION if has_seats else _PRIVACY_COUNCIL)
    return [language.gettext(cost) for cost in costs]
