"""Read how many people gave the answers that a parent council counted (docs/protocol.md, 15.10).

A *head count* is a `talk.pass` of a member council's teller, on a subject that no operation has. It is that council's
own claim. No count, epoch or digest reads it.
"""

from collections import Counter
from functools import lru_cache
from typing import Annotated, Final, NamedTuple
from weakref import WeakKeyDictionary

import msgspec

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.passes import Argument
from folkmoot_protocol.council.epoch_entry import InstructEntry, LeadEntry
from folkmoot_protocol.council.federation.seat_votes import Standpoint
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership, digest
from folkmoot_protocol.light_client.instruction import compute_standpoint_id
from folkmoot_protocol.tellers.ballot_close import CastVote

MAX_REPORTS: Final = 3
"""How often a middle tier's teller reports on one ballot, as figures from below arrive. A commune's does so once."""


class HeadCount(msgspec.Struct, frozen=True):
    """The people behind one council's answer.

    behind: at least so many gave it themselves.
    unknown: the members of those communes below that gave it but have no figure, and of all that are too small for one.
    """

    behind: Annotated[int, msgspec.Meta(ge=0)]
    unknown: Annotated[int, msgspec.Meta(ge=0)]


class HeadReport(NamedTuple):
    """A head count, with the key of the node that signed it. `heads` is None if it cannot be read."""

    node: bytes
    heads: HeadCount | None


_READ_REPORTS: Final = WeakKeyDictionary[Council, dict[bytes, HeadReport]]()
"""A council -> the id of a pass in it -> its report. Lists of results would otherwise load each from the disk."""


@lru_cache(maxsize=16)  # A result asks once for each seat.
def compute_report_subject(ballot: bytes) -> bytes:
    """Return the `on` and the `source` of the head counts for a ballot."""
    return digest(encode(["heads", ballot]))


def list_counted_casts(ballot: Ballot) -> list[CastVote]:
    """List the votes that counted in a ballot. Empty until it has a result."""
    if ballot.final is None:
        return []
    record = read_decision(ballot.final.record)
    return ballot.counted(ballot.instances[record["instance"]], record["value"])


def count_seat_people(ballot: Ballot, seat: bytes) -> int:
    """Return how many people a seat claimed in a ballot: at least 1, as for its weight."""
    member = ballot.roll.get(Membership(seat))
    return 1 if member is None or member.seat is None else member.seat.people or 1


def find_standpoint(ballot: Ballot, cast: CastVote) -> Standpoint | None:
    """Return the answer of a council that counted as this vote, or None if a person or a delegate cast it."""
    return None if cast.device else ballot.standpoints.point(cast.id)


def find_answer_entry(child: Council, above: Ballot, point: Standpoint) -> InstructEntry | LeadEntry | None:
    """Return the entry by which a member council gave its answer `point`. None if its log here lacks that epoch."""
    links = child.branch.links
    if point.number >= len(links):
        return None
    if point.id != compute_standpoint_id(point.seat, links[point.number].digest, point.question, is_lead=point.is_lead):
        return None
    subject = above.council, point.question or above.id
    for number, entry in reversed(list_entries(child, "lead" if point.is_lead else "instruct")):
        is_earlier = number <= point.number
        if is_earlier and entry["kind"] in ("lead", "instruct") and (entry["parent"], entry["ballot"]) == subject:
            found: InstructEntry | LeadEntry = entry
            return found
    return None


def find_deciding_ballot(council: Council, entry: InstructEntry | LeadEntry) -> Ballot | None:
    """Return the council's own ballot whose result is this entry. None if members' assents led to it."""
    if "record" not in entry:
        return None
    ballots = reversed(council.ballot_box.ballots.values())
    return next((one for one in ballots if one.final and digest(one.final.record) == entry["record"]), None)


def list_reports(service: CouncilSource, council: Council, ballot: Ballot, seat: bytes) -> list[HeadReport]:
    """List the head counts that a seat's tellers have signed for a ballot, the oldest first."""
    passes = council.passes.copies(seat, compute_report_subject(ballot.id))
    return [_read_report(service, council, one) for one in passes]


def count_readable_reports(service: CouncilSource, council: Council) -> Counter[bytes]:
    """Count the head counts of a council that can be read here, by their subject. Passed arguments are left out."""
    known = _READ_REPORTS.setdefault(council, {})
    passes = (one for one in council.passes.operations.values() if one.body.on == one.body.source)
    readable = (one for one in passes if one.id in known or _read_report(service, council, one).heads is not None)
    return Counter(one.body.on for one in readable)


def _read_report(service: CouncilSource, council: Council, argument: Argument) -> HeadReport:
    known = _READ_REPORTS.setdefault(council, {})
    is_ended = council.passes.is_ended(argument)
    if argument.id in known and not is_ended:
        return known[argument.id]
    envelope = service.find_envelope(council.id, argument.id)
    assert envelope is not None  # The fold only has operations that are kept.
    node = envelope.operation.author
    index = None if is_ended else argument.body.text
    content = None if index is None else service.find_attachment(council.id, argument.id, index)
    if content is None:
        return HeadReport(node, None)
    known[argument.id] = HeadReport(node, _decode_count(content.data))
    return known[argument.id]


def _decode_count(data: bytes) -> HeadCount | None:
    try:
        return msgspec.json.decode(data, type=HeadCount)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
        return None


def read_head_count(service: CouncilSource, council: Council, ballot: Ballot, seat: bytes) -> HeadCount | None:
    """Return the lowest of the latest head counts of a seat's tellers, so that an honest one prevents inflation.

    None if there is none, or if one of them is unreadable, has more people than the seat, or has all of them behind.
    None too if a teller has signed more than `MAX_REPORTS`, since each would be news for programs.
    """
    people = count_seat_people(ballot, seat)
    reports = list_reports(service, council, ballot, seat)
    if any(count > MAX_REPORTS for count in Counter(one.node for one in reports).values()):
        return None
    latest = dict(reports)
    valid = [one for one in latest.values() if one is not None and one.behind + max(one.unknown, 1) <= people]
    if len(valid) < len(latest):
        return None
    return min(valid, key=lambda one: (one.behind, one.unknown), default=None)
