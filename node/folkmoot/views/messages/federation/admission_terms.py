"""Warn delegates, before they agree to a seat, of what the communes' approval of it takes."""

from collections.abc import Iterator
from itertools import islice
from typing import Final

from folkmoot.engine.federation.head_counts import (
    count_seat_people,
    find_standpoint,
    list_counted_casts,
    read_head_count,
)
from folkmoot.engine.federation.inner_seats import has_seats
from folkmoot.formats.documents.tally_size import measure_tally
from folkmoot.formats.parsing.head_count_limit import MIN_COUNTED_PEOPLE
from folkmoot.views.messages.federation.referrals import needs_endorsement
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import SeatChild
from folkmoot_protocol.council.teller_tasks.accepting_endorsements import GATHERING_TIME
from folkmoot_protocol.ids import Membership

_MAX_COMMUNES: Final = 5
"""For how many of the largest communes the figures are given."""
_MAX_BALLOTS: Final = 10
"""How many of the latest results are searched for a commune's figure."""


def list_admission_terms(council: Council, names: PeopleNames) -> list[str]:
    """Return paragraphs on what admitting a further commune takes. Empty if the communes are not asked."""
    if not needs_endorsement(council, SeatChild(bytes(32))):
        return []
    language = names.language
    if _has_four_weeks(council):
        time = language.gettext("If the delegates agree, the communes usually have four weeks to approve this.")
    else:
        time = language.gettext("If the delegates agree, the communes still have to approve this.")
    majority = language.gettext("A commune’s yes needs a majority of all its members, not just of those who answer.")
    advice = language.gettext(
        "If the same few always answer in a commune, time will not help. It can first choose “Those who vote decide”: a vote in which a fifth of its members take part can then give its yes."
    )
    return [*filter(None, [f"{time} {majority}", " ".join(_list_needs(council, names)), advice])]


def _has_four_weeks(council: Council) -> bool:
    charter = council.charter
    if charter.endorsement is None or charter.check is not None or not charter.behaviour.leads_count:
        return False
    return 1000 * charter.endorsement.notice <= GATHERING_TIME


def _list_needs(council: Council, names: PeopleNames) -> Iterator[str]:
    """Yield a sentence for each commune. Its own rules and absences can change the number, and are not known here."""
    language = names.language
    sizes = [
        (member.seat.people, names.council(member.person), seat)
        for seat, member in council.head.list_voters().items()
        if member.seat is not None and member.seat.people and not has_seats(names.service, council, Membership(seat))
    ]
    for people, name, seat in sorted(sizes, key=lambda size: (-size[0], size[1]))[:_MAX_COMMUNES]:
        values = {"name": name, "needed": language.number(people // 2 + 1), "people": language.number(people)}
        if answered := _count_last_answers(council, names, seat):
            yield language.gettext(
                "%(name)s needs about %(needed)s of its %(people)s, and at least %(number)s answered last time.",
                number=language.number(min(answered, people)),
                **values,
            )
        else:
            yield language.gettext("%(name)s needs about %(needed)s of its %(people)s.", **values)


def _count_last_answers(council: Council, names: PeopleNames, seat: bytes) -> int:
    """Return the latest number that a commune gave for the members behind its vote, or 0."""
    counted = (
        one for one in reversed(council.ballot_box.ballots.values()) if one.final and not (one.secret or one.drawn)
    )
    for ballot in islice(counted, _MAX_BALLOTS):
        cast = next((one for one in list_counted_casts(ballot) if one.voter == seat), None)
        point = None if cast is None else find_standpoint(ballot, cast)
        if point is None or point.instruction is None:
            continue
        if point.is_tally:
            return measure_tally(point.instruction).number
        if (heads := read_head_count(names.service, council, ballot, seat)) is not None:
            return heads.behind
        if count_seat_people(ballot, seat) < MIN_COUNTED_PEOPLE:
            return 0  # None will come, and an earlier one is not from last time.
    return 0
