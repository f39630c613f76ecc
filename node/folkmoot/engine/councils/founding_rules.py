"""The relaxed charter with which a group of friends starts its council, and the usual one that replaces it a day later.

On the first evening people join one by one, and any member can admit them, so that no one has to wait. If that rule
stayed, one member could admit invented people and outvote the rest. So founding the council also opens a ballot that
switches to the usual charter a day later, even if no one comes back. Only those who were members when a ballot began
can vote in it, so the founder's vote decides this one.
"""

from typing import Any, Final

from folkmoot_protocol.council.charter import NEWEST_RULES, Charter, Threshold, create_charter

VOTE_HOURS: Final = 25
"""The duration, in hours, of the vote that replaces a new group's first rules by the usual ones.

This is the 24 hours that the group's rules require, plus an hour to spare.
"""
FOUNDING_PEOPLE: Final = 12
"""The largest number of members in a new group until the vote that replaces its first rules has ended."""
_USUAL_PEOPLE: Final = 50
_MEGABYTE: Final = 1 << 20  # bytes
_ANY_MEMBER: Final = Threshold("at_least", 1, FOUNDING_PEOPLE)
"""The number of members of a new group who have to agree before someone is admitted.

Only one is needed while there are at most `FOUNDING_PEOPLE`.
"""


def create_founding_charter(name: str, reason: str) -> Charter:
    """Return the initial charter (set of rules) for a group of friends, under which any member can admit newcomers.

    reason: a sentence that explains the charter's limits on the number of members.
    """
    return create_charter(
        "commune",
        name,
        "",
        rules=[NEWEST_RULES],
        size={"min": 1, "max": FOUNDING_PEOPLE, "reason": reason},
        thresholds={"admission": ["at_least", 1, FOUNDING_PEOPLE]},
        limits={"storage": _MEGABYTE},
    )


def is_founding_charter(charter: Charter) -> bool:
    """Return whether a charter lets a single member admit newcomers, as on a group's first evening."""
    return charter.thresholds["admission"] == _ANY_MEMBER


def build_usual_charter(founding_charter: Charter) -> dict[str, Any]:
    """Return, as plain data, the charter that replaces the relaxed one of a group's first day (`founding_charter`).

    Admitting a newcomer then takes more than half of the members, and the limits on members and storage are those of an
    established group. Everything else stays the same.
    """
    data = founding_charter.data()
    return {
        **data,
        "size": {**data["size"], "max": _USUAL_PEOPLE},
        "thresholds": {**data["thresholds"], "admission": ["more_than", 1, 2]},
        "limits": {**data["limits"], "storage": 10 * _MEGABYTE},
    }
