"""Tell members what came of the questions that councils above put to them, and when.

The answer comes from the logs on this node, which are checked, or from the tellers' reports, which can be lies.
A report beats the logs only where they cannot know, and its row always says that it is unchecked:

    the logs here                                          a report may give
    lack the ballot                                        any result
    show that the members were not asked                   nothing
    are current, and the members can still answer          nothing
    are current, up to the council that decides            nothing
    end below that council, or are old and have no count   any result of the right kind
    are old, and have a count or a result                  only what can follow it (`_LATER_STATES`)

A log is old if it no longer gets news (`has_current_log`). `held_reports.py` combines the tellers' reports by majority.
Neither source gives anything from after the time at which the members' council left.
"""

from collections.abc import Iterator
from functools import cached_property
from heapq import merge
from typing import Final
from weakref import WeakKeyDictionary

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_endorsements_about
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.tracing import index_brought
from folkmoot.views.messages.federation.binding_decisions import get_decision_outcome
from folkmoot.views.messages.federation.passed_words import follow_question
from folkmoot.views.messages.federation.referrals import find_entry_referral
from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect
from folkmoot.views.queries.ballots.ballot_states import is_undecided, takes_votes
from folkmoot.views.queries.federation.binding_decisions import (
    build_endorsement_result,
    build_reported_result,
    build_vote_result,
    had_part_in,
)
from folkmoot.views.queries.federation.councils_above import has_current_log, list_paths
from folkmoot.views.queries.federation.departures import FollowedTier, is_before_departure, list_followed_tiers
from folkmoot.views.queries.federation.endorsement_outcomes import leads_up, list_legs
from folkmoot.views.queries.federation.held_reports import list_held_reports
from folkmoot.views.queries.federation.our_share import find_our_share, was_only_advice
from folkmoot.views.queries.federation.recorded_outcomes import read_answers, read_outcome_time
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_LATER_STATES: Final = {"soon": ("holds", "replaced", "lapsed"), "holds": ("replaced",)}
"""What a `TextOutcome.state` can still become. A refusal, a lapse and the count of a vote are final."""
_DATED_BALLOTS: Final = WeakKeyDictionary[Council, CachedValue[list[tuple[int, bytes]]]]()


class OutcomesAbove:
    """The outcomes that the members of `home` may learn, each built once and on demand. Do not keep it over changes.

    Only `find` chooses between logs and reports. The other methods work out which ballot to ask it about.
    """

    def __init__(self, service: CouncilSource, home: Council) -> None:
        self._service = service
        self._home = home
        self._tiers = list_followed_tiers(service, home)
        self._reports = list_held_reports(service, home)
        self._built = dict[bytes, DecidedAnswer | None]()

    def find(self, id: bytes) -> DecidedAnswer | None:
        """Return the outcome of a ballot above. None if it has none, or if the members had no part in it."""
        if id not in self._built:
            row = self._add_our_part(self._choose(id), id)
            self._built[id] = replace(row, has_trace=True) if row is not None and id in self._traced else row
        return self._built[id]

    def _add_our_part(self, row: DecidedAnswer | None, id: bytes) -> DecidedAnswer | None:
        """Return the outcome of a vote with what became of the members' lists, if its votes were counted."""
        if row is None or row.brief is None or row.brief.outcome == "lapsed" or row.brief.withdrawn:
            return row
        council = self._service.councils.get(parse_operation_id(row.council)) if row.council else None
        ballot = None if council is None else council.ballot_box.ballots.get(id)
        share = find_our_share(self._service, self._home, id, ballot)
        was_advice = share is None and ballot is not None and was_only_advice(self._home, ballot)
        return replace(row, our_share=share, was_advice=was_advice)

    def _choose(self, id: bytes) -> DecidedAnswer | None:
        reported = self._build_reported(id)
        tiers = [one for one in self._tiers if id in one.council]
        if not tiers:
            return self._find_passed_result(id) or reported
        asking = [one for one in tiers if self._was_asked(one, id)]
        if not asking:
            return None
        tier = next((one for one in asking if one.until is None), asking[0])
        ballot = tier.council.ballot_box.ballots[id]
        if ballot.endorsing:
            logged = build_endorsement_result(self._service, tier.council, ballot, tier.child)
        else:
            logged = build_vote_result(self._service, tier, ballot, is_parent=tier.child is self._home)
        if reported is None or not self._beats_log(reported, logged, tier, ballot):
            return logged
        if logged is None:
            return reported
        # A liar must neither rename the question, nor keep its outcome out of the news with an early date.
        time = max(reported.time, logged.time)
        return replace(reported, title=logged.title, words=logged.words, above=logged.above, time=time)

    def _find_passed_result(self, id: bytes) -> DecidedAnswer | None:
        """Return the result of a vote that was passed down from beyond the followed tiers, if its log is here."""
        for council, until in ((self._home, None), *((one.council, one.until) for one in self._tiers)):
            way = follow_question(self._service.councils, council, id)
            if way.origin is not None:
                tier = FollowedTier(way.origin, way.tiers[-1].council, until)
                return build_vote_result(self._service, tier, way.origin.ballot_box.ballots[id], is_parent=False)
        return None

    def _list_further_tiers(self) -> Iterator[FollowedTier]:
        """Yield the councils beyond the followed ones from which tellers can pass votes down."""
        followed = {tier.council.id for tier in self._tiers}
        if any(tier.council.charter.behaviour.tellers_start_answers for tier in self._tiers):
            for path in list_paths(self._service, self._home):
                if path[1:] and path[-1].id not in followed:
                    yield FollowedTier(path[-1], path[-2], None)

    def _was_asked(self, tier: FollowedTier, id: bytes) -> bool:
        ballot = tier.council.ballot_box.ballots.get(id)
        if ballot is None or (ballot.endorsing and tier.child is not self._home):
            return False  # Texts from further up come with the ballots that relay them.
        return had_part_in(tier.council, ballot, tier.child)

    def _beats_log(
        self, reported: DecidedAnswer, logged: DecidedAnswer | None, tier: FollowedTier, ballot: Ballot
    ) -> bool:
        """Return whether to show a report on a ballot in which the members were asked, by the table at the top."""
        service = self._service
        is_current = has_current_log(service, tier.council.id)
        if not ballot.endorsing:
            return reported.brief is not None and not is_current and ballot.final is None
        if reported.outcome is None or (is_current and takes_votes(service, tier.council, ballot)):
            return False
        last = list_legs(service, tier.council, ballot, tier.child)[-1]
        is_news = logged is None or reported.outcome.state != "answered"
        if leads_up(service, last.council, last.ballot):
            return is_news
        if has_current_log(service, last.council.id):
            return False
        if not read_outcome_time(last.council, last.ballot):
            return is_news
        if read_answers(last.council, last.ballot) == "unrecorded":
            return reported.outcome.state in ("soon", *_LATER_STATES["soon"])
        if logged is None or logged.above is None:
            return False
        return reported.outcome.state in _LATER_STATES.get(logged.above.state, ())

    def _build_reported(self, id: bytes) -> DecidedAnswer | None:
        """Return the first report on a ballot that is from the past, and names no council whose log could
        confirm it.
        """
        for held in self._reports:
            result = held.report.results.get(id)
            if result is None or id in self._home or has_current_log(self._service, parse_operation_id(result.council)):
                continue
            if result.time <= self._service.clock() and is_before_departure(result.time, held.until):
                return build_reported_result(self._service, self._home, held, result)
        return None

    # --- which ballot has the outcome ---------------------------------------------------------------------

    def list_candidates(self) -> Iterator[tuple[int, bytes]]:
        """Yield `(the latest time that its outcome can have in ms, id)` for the ballots,
        the newest first, each once.
        """
        logged = [_list_tier_candidates(self._service, tier) for tier in (*self._tiers, *self._list_further_tiers())]
        reported = [((one.time, id) for id, one in held.report.results.items()) for held in self._reports]
        seen = set[bytes]()
        for latest, id in merge(*logged, *reported, key=lambda one: -one[0]):
            if id not in seen:
                seen.add(id)
                yield latest, id

    def list_without_debate(self) -> Iterator[DecidedAnswer]:
        """Yield the outcomes in reports and in councils that were left, where members cannot follow the question."""
        ids = [id for held in self._reports for id in held.report.results]
        ids += [id for tier in self._tiers if tier.until is not None for id in tier.council.ballot_box.ballots]
        return filter(None, map(self.find_listed, ids))

    def find_listed(self, id: bytes) -> DecidedAnswer | None:
        """Return `find`, unless a list of decisions has the same question under another ballot."""
        if self.is_step_above(id) or (row := self.find(id)) is None:
            return None
        outcome = get_decision_outcome(row)
        ballot = self._find_ballot(id)
        if outcome is None or not outcome.sent_back or ballot is None or ballot.body.endorses is None:
            return row
        return row if self.find_for_subject(ballot.body.endorses) is row else None

    def find_for_subject(self, subject: bytes) -> DecidedAnswer | None:
        """Return the outcome of the last time that the members were asked about a version or an effect, or None."""
        asked = (one for tier in self._tiers for one in list_endorsements_about(tier.council, subject))
        return max(filter(None, (self.find(one.id) for one in asked)), key=lambda row: row.time, default=None)

    def find_final(self, question: bytes) -> DecidedAnswer | None:
        """Return the outcome of the ballot `question`, or else of the endorsement that it led to, or None."""
        if (row := self.find(question)) is not None:
            return row
        if (ballot := self._find_ballot(question)) is not None:
            if subject := _find_voted(self._service.councils[ballot.council], ballot):
                return self.find_for_subject(subject)
            if has_current_log(self._service, ballot.council):
                return None
        asking = self._reported_votes.get(format_operation_id(question))
        return None if asking is None else self.find(asking)

    def find_decider(self, question: bytes) -> Council | None:
        """Return the council above that has yet to decide the ballot `question`, if the logs here show that."""
        for tier in self._tiers:
            if (ballot := tier.council.ballot_box.ballots.get(question)) is None or tier.until is not None:
                continue
            council, ballot, _, until = list_legs(self._service, tier.council, ballot, tier.child)[-1]
            if until is not None or not has_current_log(self._service, council.id):
                continue
            if is_undecided(self._service, council, ballot) or _find_voted(council, ballot) in council.head.waiting():
                return council
        return None

    def list_votes(self, id: bytes) -> list[str]:
        """List the ids of the delegates' votes on the subject of the endorsement `id`, the oldest first."""
        ballot = self._find_ballot(id)
        subject = None if ballot is None else ballot.body.endorses
        reported = [vote for vote, asking in self._reported_votes.items() if asking == id]
        return self._logged_votes.get(subject or b"", reported)

    def is_settled(self, question: bytes) -> bool:
        """Return whether there is an outcome for the ballot `question`, or for one further up that it answers."""
        id: bytes | None = question
        while id is not None and self.find_final(id) is None:
            id = _find_answered(self._find_ballot(id))
        return id is not None

    def is_step(self, ballot: Ballot | None) -> bool:
        """Return whether a ballot only decided on an answer to a question that now has its outcome."""
        question = _find_answered(ballot)
        return question is not None and self.is_settled(question)

    def is_step_above(self, id: bytes) -> bool:
        """Return `is_step` for a ballot above. False if its log is not here."""
        ballot = self._find_ballot(id)
        if ballot is not None and ballot.endorsing and self._find_ballot(_find_answered(ballot) or b"") is None:
            return False  # A relay has the outcome itself, which a false report on another ballot must not hide.
        return self.is_step(ballot)

    def _find_ballot(self, id: bytes) -> Ballot | None:
        for tier in self._tiers:
            if id in tier.council.ballot_box.ballots:
                return tier.council.ballot_box.ballots[id]
        return None

    @cached_property
    def _traced(self) -> dict[bytes, list[bytes]]:
        """A ballot -> the operations that brought its traces. There are none if the members' vote was missing."""
        return index_brought(self._home)

    @cached_property
    def _logged_votes(self) -> dict[bytes, list[str]]:
        """A version or an effect's digest -> the ids of the votes on it."""
        votes = dict[bytes, list[str]]()
        for council in dict.fromkeys(tier.council for tier in self._tiers):
            for ballot in council.ballot_box.ballots.values():
                if (subject := _find_voted(council, ballot)) is not None:
                    votes.setdefault(subject, []).append(format_operation_id(ballot.id))
        return votes

    @cached_property
    def _reported_votes(self) -> dict[str, bytes]:
        """The id of a vote -> the ballot that then asked the member councils."""
        return {vote: id for held in self._reports for id, one in held.report.results.items() for vote in one.votes}


def _find_answered(ballot: Ballot | None) -> bytes | None:
    """Return the id of the parent's ballot that a ballot answers, or None."""
    effect = None if ballot is None else read_effect(ballot.body.effect)
    return effect.ballot if isinstance(effect, Instruct) else None


def _find_voted(council: Council, ballot: Ballot) -> bytes | None:
    """Return the version or the digest of the effect that a counted vote could put to the member councils, or None."""
    if ballot.endorsing or ballot.final is None:
        return None
    settled = find_epoch_effect(council, ballot)
    referral = None if settled is None else find_entry_referral(council, settled[1])
    return ballot.adopts if referral is None else referral.subject


def _list_tier_candidates(service: CouncilSource, tier: FollowedTier) -> Iterator[tuple[int, bytes]]:
    """Yield `_list_dated_ballots`, without those that were opened after the members' council left."""
    for latest, id in _list_dated_ballots(service, tier.council):
        if tier.until is None or latest <= tier.until:
            yield latest, id
        elif tier.council.time_of(id) <= tier.until:
            yield tier.until, id


def _list_dated_ballots(service: CouncilSource, parent: Council) -> list[tuple[int, bytes]]:
    """Return `(the latest time that its outcome can have in ms, id)` for the ballots that may have one,
    newest first.
    """
    councils = dict(service.councils)

    def find_latest(council: Council, ballot: Ballot, below: tuple[Council, ...] = ()) -> int:
        if council in below:
            return 0  # A lying teller can chain any number of relays that lead back to its council.
        if ballot.body.endorses is None:
            return 0 if ballot.final is None else ballot.final.time
        time = read_outcome_time(council, ballot)
        # This runs for every ballot ever held, so it reads the effect without parsing it.
        effect = ballot.body.effect
        if effect is None or (top := councils.get(effect.get("parent", b""))) is None:
            return time
        above = top.ballot_box.ballots.get(effect.get("ballot", b""))
        return time if above is None else max(time, find_latest(top, above, (*below, council)))

    def list_times() -> list[tuple[int, bytes]]:
        times = [(find_latest(parent, ballot), id) for id, ballot in parent.ballot_box.ballots.items()]
        return sorted([one for one in times if one[0]], reverse=True)

    # The subject of a relay is decided in another council.
    changes = [part for one in councils.values() for part in (one.head, one.ballot_box.results, len(one))]
    return _DATED_BALLOTS.setdefault(parent, CachedValue()).of((len(changes), *changes), list_times)
