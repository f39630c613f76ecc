"""Tell a parent council how many people gave the answer that it counted, and nothing else about them."""

import logging
from collections.abc import Callable, Iterator, Mapping
from os import urandom
from typing import Any, Final, NamedTuple

import msgspec

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import AttachmentsArrived
from folkmoot.engine.councils.foreign_subjects import can_pass
from folkmoot.engine.councils.history_index import get_epoch_time
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.federation.head_counts import (
    MAX_REPORTS,
    HeadCount,
    compute_report_subject,
    count_seat_people,
    find_answer_entry,
    find_deciding_ballot,
    find_standpoint,
    list_counted_casts,
    list_reports,
    read_head_count,
)
from folkmoot.engine.federation.teller_messages import TellerTask
from folkmoot.formats.parsing.head_count_limit import MIN_COUNTED_PEOPLE
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import InstructEntry, LeadEntry
from folkmoot_protocol.council.federation.seat_votes import Standpoint
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.council.operations.talks import Pass
from folkmoot_protocol.council.teller_tasks.proposed_closes import get_latest_end
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import Content, Draft
from folkmoot_protocol.time_units import DAY_MS

log = logging.getLogger("folkmoot.passing")

START_FACT: Final = "head counts since"
"""When this node first ran a release that tells members about head counts, in ms as decimal digits."""
_REPORTING_MS: Final = 30 * DAY_MS
"""For how long after a result a missing head count is still written."""

MapAnswers = Callable[[Council, bytes, int], Mapping[bytes, Any]]
"""Given a council, a question above and a time in ms, returns each member's last answer until then."""


class _Report(NamedTuple):
    """A head count that a parent's log lacks.

    subject: the parent's ballot.
    number: how many this teller has written on it before.
    """

    council: bytes
    subject: bytes
    parent: bytes
    seat: bytes
    heads: HeadCount
    number: int


class HeadCountCarrier(TellerTask[_Report]):
    """Writes head counts one tier up, once a ballot there has its result.

    Questions from before `START_FACT` are never reported, since their members were not told. Nor are those from before
    this teller's term, when the council may have had an older release.

    host_seed: the node's secret key, with which it signs in the parent's log.
    """

    triggers = frozenset({EpochEntered, AttachmentsArrived, "teller.certify", "talk.pass"})

    def __init__(
        self,
        service: CouncilService,
        host_seed: bytes,
        teller_seed: bytes,
        map_answers: MapAnswers,
        patience: float,
        faults: FaultCounter | None = None,
        *,
        waits: Callable[[bytes], bool] = lambda council: False,
    ) -> None:
        super().__init__(service, teller_seed, patience, faults, waits=waits)
        self._host_seed = host_seed
        self._map_answers = map_answers
        self._start = _load_start(service)

    def _list_errands(self, council: Council) -> Iterator[_Report]:
        service = self._service
        parents = [service.councils[id] for id in sorted(council.head.parents & service.councils.keys())]
        for parent in filter(can_pass, parents):
            seats = {
                seat
                for seat, link in parent.head.seats.items()
                if link.council == council.id and any(node == service.node for _, node in link.tellers)
            }
            for ballot in self._list_recent_ballots(parent):
                for cast in list_counted_casts(ballot):
                    point = find_standpoint(ballot, cast) if cast.voter in seats else None
                    if point is not None and (report := self._find_missing(council, parent, ballot, point)):
                        yield report

    def _list_recent_ballots(self, parent: Council) -> Iterator[Ballot]:
        oldest = self._service.clock() - _REPORTING_MS
        for ballot in parent.ballot_box.ballots.values():
            if ballot.final is not None and ballot.final.time > oldest and _may_report(parent, ballot, self._start):
                yield ballot

    def _find_missing(self, council: Council, parent: Council, ballot: Ballot, point: Standpoint) -> _Report | None:
        if point.is_tally:
            return None  # It has its number of answers. A second figure could expose those who answered later.
        # A question from further up has a ballot on each answer. Only that on the council's own gets a figure.
        if point.question and not point.says_yes:
            return None
        service = self._service
        own = [count for node, count in list_reports(service, parent, ballot, point.seat) if node == service.node]
        if len(own) >= (MAX_REPORTS if council.head.seats else 1):
            return None
        count = self._count_heads(council, ballot, point)
        # It also repeats another teller's figure, which that one could otherwise raise once the reporting has ended.
        if count is None or count in own[-1:]:
            return None
        return _Report(council.id, ballot.id, parent.id, point.seat, count, len(own))

    def _count_heads(self, council: Council, above: Ballot, point: Standpoint) -> HeadCount | None:
        """Count from a council's own log who gave its answer. None if that may not be told, or is not known."""
        entry = find_answer_entry(council, above, point)
        question = point.question or above.id
        start = max(self._start, _find_term_start(council, self._key))
        is_new = _may_report(self._service.councils[above.council], above, start)
        if entry is None or not is_new or self._map_answers(council, question, start - 1):
            return None
        own = find_deciding_ballot(council, entry)
        if "record" in entry and (own is None or not _may_report(council, own, start)):
            return None
        members = council.branch.links[point.number].members
        voters = {who for who, member in members.items() if member.seat is None and member.has_vote}
        if len(voters) < MIN_COUNTED_PEOPLE and not council.head.seats:
            return None
        assert above.final is not None
        # The parent's clock may be behind, which must not leave out those whose answers it has counted.
        end = max(min(get_latest_end(above), above.final.time), get_epoch_time(council, point.number))
        answers = self._map_answers(council, question, end)
        whole = _list_whole_choices(entry)
        people = {who for who, choice in answers.items() if choice in whole}
        if not point.is_lead:  # A lead's entry still lists those who have since changed their answers.
            people |= {council.membership_of(assent) or b"" for assent in entry.get("assents", ())}
        below = list[HeadCount]()
        if own is not None:
            supporting = whole if own.endorsing else ["yes", "agree"]
            casts = list_counted_casts(own)
            people -= {cast.voter for cast in casts}
            people |= {cast.voter for cast in casts if cast.choice in supporting}
            answering = [cast.voter for cast in casts if cast.choice in supporting and find_standpoint(own, cast)]
            below = self._list_figures(council, own, answering) if answering else []
        return _add_up(len(people & voters), len(voters), below, count_seat_people(above, point.seat))

    def _list_figures(self, council: Council, ballot: Ballot, answering: list[bytes]) -> list[HeadCount]:
        """List the figures of the seats that gave a middle tier's answer.

        Small ones are without a figure whatever they answered. Otherwise their sizes would show which of them agreed.
        """
        sizes = {seat: count_seat_people(ballot, seat) for seat, member in ballot.roll.items() if member.seat}
        small: dict[bytes, HeadCount] = {
            seat: HeadCount(0, size) for seat, size in sizes.items() if size < MIN_COUNTED_PEOPLE
        }
        return [*small.values(), *(self._read_figure(council, ballot, seat) for seat in answering if seat not in small)]

    def _read_figure(self, council: Council, ballot: Ballot, seat: bytes) -> HeadCount:
        return read_head_count(self._service, council, ballot, seat) or HeadCount(0, count_seat_people(ballot, seat))

    async def _run_errand(self, council: Council, errand: _Report) -> None:
        if errand not in self._list_errands(council):
            return
        service = self._service
        parent = service.councils[errand.parent]
        heads = parent.draft()
        assert not isinstance(heads, Refusal)
        subject = compute_report_subject(errand.subject)
        draft = Draft(
            council=parent.id,
            author=service.node,
            depth=heads.depth,
            deps=heads.deps,
            time=service.clock(),
            kind="talk.pass",
            body=Pass(parent.id, subject, subject, Membership(errand.seat), text=0).data(),
            contents=(Content(urandom(16), msgspec.json.encode(errand.heads)),),
        )
        envelope = draft.signed(self._host_seed)
        # A pass without effect would be written again and again.
        outcome = parent.foresee(envelope) or (await service.submit([envelope.encode()]))[0]
        if not isinstance(outcome, Accepted):
            log.error("A head count could not be passed on to %s: %s", parent.charter.name, outcome)


def _load_start(service: CouncilService) -> int:
    """Return the time in `START_FACT`, which the first call saves."""
    if (saved := service.load_fact(START_FACT)) is not None:
        return int(saved)
    # A clock that is behind after a power cut must not make earlier questions look new.
    start = max([service.clock(), *(get_epoch_time(one, one.head.number) for one in service.councils.values())])
    service.save_fact(START_FACT, str(start).encode())
    return start


def _find_term_start(council: Council, key: bytes) -> int:
    """Return when the present term of the teller with this key began, in ms. 0 if it has served since the founding."""
    for link in reversed(council.branch.links[:-1]):
        if all(teller.key != key for teller in link.tellers):
            return get_epoch_time(council, link.number + 1)
    return 0


def _may_report(council: Council, ballot: Ballot, start: int) -> bool:
    return not (ballot.secret or ballot.body.hidden) and council.time_of(ballot.id) >= start


def _list_whole_choices(entry: InstructEntry | LeadEntry) -> list[Any]:
    """Return a list with the choice that gets a council's whole vote. Empty if the vote is split."""
    if entry["kind"] == "lead":
        return [entry.get("choice")]
    return [choice for part, whole, choice in entry.get("split", ()) if part == whole]


def _add_up(supporters: int, voters: int, below: list[HeadCount], claimed: int) -> HeadCount:
    """Add a council's own supporters to the figures from below, within the number of people that it has `claimed`."""
    # If all were reported, outsiders would know how each of them answered.
    own = min(supporters, voters - 1) if voters >= MIN_COUNTED_PEOPLE else 0
    behind = min(own + sum(one.behind for one in below), claimed - 1)
    return HeadCount(behind, min(sum(one.unknown for one in below), claimed - behind))
