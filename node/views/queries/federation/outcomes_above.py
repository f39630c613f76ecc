"""Find what came of the questions that councils above put to a council, from their logs or else from reports."""

from collections.abc import Iterable, Iterator
from functools import cached_property
from heapq import merge
from typing import Final
from weakref import WeakKeyDictionary

from msgspec.structs import replace

from node.engine.councils.history_index import list_endorsements_about
from node.engine.councils.relayed_words import is_relay, list_relayed_ballots
from node.engine.councils.visitor_view import CouncilSource
from node.views.messages.federation.answer_title import read_tier_instruction
from node.views.messages.federation.referrals import find_entry_referral, is_referred
from node.views.messages.people import PeopleNames
from node.views.queries.ballots.ballot_results import find_epoch_effect
from node.views.queries.federation.binding_decisions import build_endorsement_result, find_entry_time
from node.views.queries.federation.councils_above import has_current_log, list_tiers_above
from node.views.queries.federation.held_reports import list_held_reports
from node.views.queries.federation.result_reports import ReportedResult
from node.views.queries.motions.ballot_decisions import build_ballot_decision, list_counted_ballots
from node.views.schemas.news import DecidedAnswer
from protocol.council.cached_value import CachedValue
from protocol.council.council import Council
from protocol.council.operations.ballot_effects import read_effect
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot
from protocol.ids import format_operation_id, parse_operation_id

_DATED_BALLOTS: Final = WeakKeyDictionary[Council, CachedValue[list[tuple[int, bytes]]]]()


class OutcomesAbove:
    """The outcomes that the members of `home` may learn, each built once and on demand. Do not keep it over changes."""

    def __init__(self, service: CouncilSource, home: Council) -> None:
        self._service, self._home = service, home
        self._tiers, self._reports = list_tiers_above(service, home), list_held_reports(service, home)
        self._built = dict[bytes, DecidedAnswer | None]()

    def list_candidates(self) -> Iterator[tuple[int, bytes]]:
        """List `(the latest time that its outcome can have in ms, id)` for the ballots, the newest first, each once."""
        logged = [_list_dated_ballots(self._service, council) for council, _ in self._tiers]
        reported = [((one.time, id) for id, one in held.report.results.items()) for held in self._reports]
        return _skip_repeated(merge(*logged, *reported, key=lambda one: -one[0]))

    def find(self, id: bytes) -> DecidedAnswer | None:
        """Return the outcome of a ballot above. None if it has none, or if the members were not asked."""
        if id not in self._built:
            logged = [(council, child) for council, child in self._tiers if id in council.box.ballots]
            outcomes = (self._build_logged(council, council.box.ballots[id], child) for council, child in logged)
            row = next(filter(None, outcomes), None)
            is_current = any(has_current_log(self._service, council.id) for council, _ in logged)
            # A count is final, even in an old copy of the log.
            is_checked = is_current or (row is not None and row.brief is not None)
            self._built[id] = row if is_checked else self._build_reported(id) or row
        return self._built[id]

    def find_for_subject(self, subject: bytes) -> DecidedAnswer | None:
        """Return the outcome of the last time that the members were asked about a version or an effect, or None."""
        asked = (one for council, _ in self._tiers for one in list_endorsements_about(council, subject))
        return max(filter(None, (self.find(one.id) for one in asked)), key=lambda row: row.time, default=None)

    def find_final(self, question: bytes) -> DecidedAnswer | None:
        """Return the outcome of the ballot `question`, or else of the endorsement that it led to, or None."""
        if (row := self.find(question)) is not None:
            return row
        for council, _ in self._tiers:
            if question in council.box.ballots and (subject := _find_voted(council, council.box.ballots[question])):
                return self.find_for_subject(subject)
        asking = self._reported_votes.get(format_operation_id(question))
        return None if asking is None else self.find(asking)

    def list_votes(self, id: bytes) -> list[str]:
        """List the ids of the delegates' votes on the subject of the endorsement `id`, the oldest first."""
        subjects = (council.box.ballots[id].body.endorses for council, _ in self._tiers if id in council.box.ballots)
        subject = next(subjects, None)
        reported = [vote for vote, asking in self._reported_votes.items() if asking == id]
        return self._logged_votes.get(subject or b"", reported)

    @cached_property
    def _logged_votes(self) -> dict[bytes, list[str]]:
        """A version or an effect's digest -> the ids of the votes on it."""
        votes = dict[bytes, list[str]]()
        for council, _ in self._tiers:
            for ballot in council.box.ballots.values():
                if (subject := _find_voted(council, ballot)) is not None:
                    votes.setdefault(subject, []).append(format_operation_id(ballot.id))
        return votes

    @cached_property
    def _reported_votes(self) -> dict[str, bytes]:
        """The id of a vote -> the ballot that then asked the member councils."""
        return {vote: id for held in self._reports for id, one in held.report.results.items() for vote in one.votes}

    def is_settled(self, question: bytes) -> bool:
        """Return whether there is an outcome for the ballot `question`, or for the question that it leads to."""
        return self.find_final(question) is not None or self.is_step_above(question)

    def is_step(self, ballot: Ballot) -> bool:
        """Return whether a ballot only decided on an answer to a question that now has its outcome."""
        effect = read_effect(ballot.body.effect)
        return isinstance(effect, Instruct) and self.is_settled(effect.ballot)

    def is_step_above(self, id: bytes) -> bool:
        """Return `is_step` for a ballot above. False if its log is not here."""
        return any(self.is_step(council.box.ballots[id]) for council, _ in self._tiers if id in council.box.ballots)

    def _build_logged(self, council: Council, ballot: Ballot, child: Council) -> DecidedAnswer | None:
        if not ballot.endorsing:
            return _build_vote(self._service, council, ballot, child, is_parent=child is self._home)
        # Texts from further up come with the ballots that relay them.
        row = build_endorsement_result(self._service, council, ballot, child) if child is self._home else None
        if row is None or row.above is None:
            return None
        top = list_relayed_ballots(self._service.councils, ballot)[-1]
        if is_relay(top) or not has_current_log(self._service, top.council):
            reported = self._build_reported(ballot.id)
            if reported is not None and reported.outcome is not None and reported.outcome.state != "answered":
                return replace(reported, title=row.title, words=row.words, above=row.above)
        endorsement = row.above.endorsement
        return replace(row, council=endorsement.council, council_name=endorsement.council_name)

    def _build_reported(self, id: bytes) -> DecidedAnswer | None:
        for held in self._reports:
            if (result := held.report.results.get(id)) is not None and self._may_stand(result):
                name, title = " ".join(result.council_name.split()), " ".join(result.title.split())
                is_parents = result.vote is not None and parse_operation_id(result.council) in self._home.head.parents
                return DecidedAnswer(
                    sort="ballot",
                    id=result.id,
                    title=title,
                    kind=None,
                    words=title,
                    time=result.time,
                    epoch=None,
                    agreed=None,
                    brief=result.vote,
                    by=name if is_parents else None,
                    council=result.council,
                    council_name=name,
                    committee=result.committee,
                    outcome=replace(result.outcome, has_left=True)
                    if result.outcome and held.is_past
                    else result.outcome,
                    reported_by=held.name_reporter(self._service),
                )
        return None

    def _may_stand(self, result: ReportedResult) -> bool:
        """Return whether a report is from the past, and is about nothing that this node could check."""
        service, id = self._service, parse_operation_id(result.id)
        is_checkable = has_current_log(service, parse_operation_id(result.council)) or id in self._home
        return result.time <= service.clock() and not is_checkable


def _skip_repeated(ballots: Iterable[tuple[int, bytes]]) -> Iterator[tuple[int, bytes]]:
    seen = set[bytes]()
    for latest, id in ballots:
        if id not in seen:
            seen.add(id)
            yield latest, id


def _find_voted(council: Council, ballot: Ballot) -> bytes | None:
    """Return the version or the digest of the effect that a counted vote could put to the member councils, or None."""
    if ballot.endorsing or ballot.final is None:
        return None
    settled = find_epoch_effect(council, ballot)
    referral = None if settled is None else find_entry_referral(council, settled[1])
    return ballot.adopts if referral is None else referral.subject


def _list_dated_ballots(service: CouncilSource, parent: Council) -> list[tuple[int, bytes]]:
    """Return `(the latest time that its outcome can have in ms, id)` for each counted ballot, the newest first."""

    def list_times() -> Iterator[tuple[int, bytes]]:
        for time, id in list_counted_ballots(parent):
            ballot = parent.box.ballots[id]
            yield max(time, find_entry_time(service, parent, ballot)) if ballot.endorsing else time, id

    # The subject of a relay comes into force in another council.
    changes = [part for one in service.councils.values() for part in (one.head, one.box.results, len(one))]
    cached = _DATED_BALLOTS.setdefault(parent, CachedValue())
    return cached.of((len(changes), *changes), lambda: sorted(list_times(), reverse=True))


def _build_vote(
    service: CouncilSource, council: Council, ballot: Ballot, child: Council, *, is_parent: bool
) -> DecidedAnswer | None:
    """Return the result of a vote in a council above, or None if its member council `child` had no part in it.

    Also None if the member councils have to endorse it, because the text shows whether it is in force.
    """
    was_asked = any(member.seat is not None and member.person == child.id for member in ballot.roll.values())
    if ballot.final is None or not was_asked:
        return None
    if any(is_referred(council.settled[id][1]) for id in ballot.certificates if id in council.settled):
        return None
    row = build_ballot_decision(service, council, PeopleNames(service, council), ballot)
    if read_tier_instruction(service, council, ballot) is not None and not (row.brief and row.brief.adopted):
        return None  # Each answer has a ballot, and only the one that won is news.
    name = " ".join(council.charter.name.split())
    return replace(
        row,
        by=name if is_parent else None,
        council=format_operation_id(council.id),
        council_name=name,
        deed=None,
        on=None,
        rule=None,
    )
