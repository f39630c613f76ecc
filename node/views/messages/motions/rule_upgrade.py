"""Say briefly what the newest version of the protocol's rules gives a council, and what it costs."""

from typing import Final

from node.formats.i18n.languages import Language, gettext_noop
from protocol.council.rules import NEWEST_RULES, RULES_BY_VERSION, Rules

_GAIN_ALONE: Final = gettext_noop(
    "An assembly’s vote has to be repeated if an outage may have reversed it, and an entry in our accounts counts only once after a restore."
)
_GAIN_COMMUNE: Final = gettext_noop("Our answer to a federation can count even if few of us take part.")
_GAIN_FEDERATION: Final = gettext_noop("A commune’s answer can count even if few of its members take part.")
_GAIN_OLD_FEDERATION: Final = gettext_noop(
    "They give the communes more say, and help if some lose their counting computers. Switch before that happens. Every commune needs the latest version of Folkmoot first."
)
_COST_COUNCIL: Final = gettext_noop(
    "In a federation that has these rules too, a sixth of us, and at least three, can bind us to an answer if they are more than half of those who take a side."
)
_COST_FEDERATION: Final = gettext_noop(
    "In a commune that has these rules too, a sixth of the members, and at least three, can bind it to an answer if they are more than half of those who take a side."
)


def describe_upgrade(present: Rules, language: Language, *, has_seats: bool, has_parents: bool) -> str:
    """Say what a council gains most from the newest rules, and what they cost. Empty if it has them.

    has_seats, has_parents: whether it is a federation, and whether it belongs to one.
    """
    if present.version == NEWEST_RULES:
        return ""
    if has_seats:
        gain = _GAIN_FEDERATION if present.ballots_accept_rescues else _GAIN_OLD_FEDERATION
    else:
        gain = _GAIN_COMMUNE if has_parents else _GAIN_ALONE
    costs = list_upgrade_costs(present, RULES_BY_VERSION[NEWEST_RULES], language, has_seats=has_seats)
    return " ".join([language.gettext(gain), *costs])


def list_upgrade_costs(old: Rules, new: Rules, language: Language, *, has_seats: bool) -> list[str]:
    """List what members give up when their council moves from `old` to `new`, for all who are asked to agree."""
    if old.answers_lead or not new.answers_lead:
        return []
    return [language.gettext(_COST_FEDERATION if has_seats else _COST_COUNCIL)]
