"""Faults that the laws have to find: former ones, and repairs that looked right but let late votes count."""

import inspect
import textwrap
from collections.abc import Callable
from dataclasses import replace

import pytest

from folkmoot.engine.tellers import closing_rule, last_minute, member_clocks
from folkmoot.engine.tellers.arrival_times import ArrivalTimes
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.closing_rule import Closing
from folkmoot.engine.tellers.last_minute import LastMinute
from folkmoot.engine.tellers.listening_record import RecordStore
from folkmoot.engine.tellers.presence import Presences
from folkmoot.engine.tellers.teller import Teller
from folkmoot.engine.tellers.teller_time import TellerTime
from folkmoot.engine.tellers.unset_clock import UnsetClock
from folkmoot.engine.tellers.ways import Surroundings, Way
from folkmoot.support.clock_limits import MAX_OFFSET_MS
from folkmoot.views.messages.ballots import ballot_status
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks import ballots
from folkmoot_protocol.council.teller_tasks.proposed_closes import CloseStatus, can_get_first_extension
from folkmoot_protocol.council.teller_tasks.votes_in_time import VotesInTime
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.close_attempt import CloseAttempt

from .story import DAY, MINUTE

Fault = Callable[[pytest.MonkeyPatch], None]


def _rewrite(patch: pytest.MonkeyPatch, owner: type, name: str, old: str, new: str) -> None:
    """Replace a piece of a method's source."""
    method = getattr(owner, name)
    source = textwrap.dedent(inspect.getsource(method))
    assert source.count(old) == 1, f"{name} has changed, so plant this fault in another way"
    defined: dict[str, object] = {}
    exec(source.replace(old, new), method.__globals__, defined)
    patch.setattr(owner, name, defined[name])


def ignore_own_future_signatures(patch: pytest.MonkeyPatch) -> None:
    """Let a restored teller without a time server work on when it finds its own signatures from the future."""
    is_excused = (
        "not self._time._clock.is_synchronised() and self.recovery.is_waiting(arrival.council)"
        " and operation.time > self._service.clock() + MAX_OFFSET_MS"
    )
    new = f"self._time._clock.correct_time(self._started_at) + MAX_OFFSET_MS and not ({is_excused})"
    _rewrite(patch, Teller, "handle_saved", "self._started_at + MAX_OFFSET_MS", new)
    patch.setattr(TellerTime, "_has_own_future_signature", lambda *_: False)


def resume_once_the_clock_is_set(patch: pytest.MonkeyPatch) -> None:
    """Let such a teller stop, date arrivals by its wrong clock, and resume once that explains the signatures."""
    find_due = Teller._find_due

    def review_and_find_due(teller: Teller, council: bytes) -> object:
        if teller.has_running_copy(council) and teller._time._clock.correct_time(0) > MAX_OFFSET_MS:
            teller.resume_signing(council)
        return find_due(teller, council)

    patch.setattr(Teller, "_find_due", review_and_find_due)
    _rewrite(patch, TellerTime, "is_trusted", "self._has_heard_copy(council.id)", "False")
    patch.setattr(TellerTime, "_has_own_future_signature", lambda *_: False)


def trust_the_first_close(patch: pytest.MonkeyPatch) -> None:
    """Treat all votes in a teller's first close as timely, although a secret ballot's also has backdated ones."""
    is_listed = "any(cast.id in one.casts for one in ballot.instances[0].closes.values() if one.teller == self.key)"
    _rewrite(patch, VotesInTime, "_build_vote_check", "at < first", f"at < first or {is_listed}")


def leave_earlier_operations_undated(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ArrivalTimes, "_fill_gaps", lambda *_: None)


def forget_times_in_a_restore(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ArrivalTimes, "_apply_own_times", lambda *_: None)


def close_without_listening(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(Closing, "_count_missing_time", lambda _: 0)


def close_before_nodes_have_redialled(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(closing_rule, "REDIAL_MS", MINUTE)


def overlook_stalls(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(last_minute, "_STALL_MS", DAY)


def overlook_the_hosts_stalls(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(LastMinute, "note_host", lambda *_: None)


def overlook_the_phones_gate(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(LastMinute, "note_phone", lambda *_, **__: None)


def overlook_the_line(patch: pytest.MonkeyPatch) -> None:
    list_ways = last_minute.list_ways
    patch.setattr(last_minute, "list_ways", lambda *args: [way for way in list_ways(*args) if way.name != "connection"])


def forget_the_ways_in_a_restart(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(RecordStore, "save", lambda *_, **__: None)


def end_early_without_a_line(patch: pytest.MonkeyPatch) -> None:
    decide = Closing.decide
    patch.setattr(Closing, "decide", lambda closing: closing.now < closing.ballot.current.deadline or decide(closing))


def take_no_votes_in_overtime(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ballots, "add_overtime", lambda ballot, _: ballot.current)


def take_votes_after_the_latest_end(patch: pytest.MonkeyPatch) -> None:
    def add_overtime(ballot: Ballot, now: int) -> CloseAttempt:
        return replace(ballot.current, deadline=max(ballot.current.deadline, now + 1))

    patch.setattr(ballots, "add_overtime", add_overtime)


def go_by_signed_times_in_overtime(patch: pytest.MonkeyPatch) -> None:
    """Take only those votes in overtime that claim to have been cast before the deadline."""
    list_casts = VotesInTime.casts

    def list_signed_in_time(times: VotesInTime, ballot: Ballot, attempt: CloseAttempt) -> list[bytes]:
        return [id for id in list_casts(times, ballot, attempt) if ballot.cast(id).time < ballot.current.deadline]

    patch.setattr(VotesInTime, "casts", list_signed_in_time)
    patch.setattr(ballots.BallotTasks, "_confirm_in_overtime", lambda *_: None)


def wait_beyond_the_latest_end(patch: pytest.MonkeyPatch) -> None:
    get_latest_end = closing_rule.get_latest_end
    patch.setattr(closing_rule, "get_latest_end", lambda ballot: get_latest_end(ballot) + DAY)


def extend_after_a_short_break(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(Closing, "_had_long_break", lambda closing: not closing._is_calm())


def await_a_laptop_although_the_gate_answers(patch: pytest.MonkeyPatch) -> None:
    list_ways = last_minute.list_ways

    def list_without_gates(council: Council, ballot: Ballot, around: Surroundings, *more: object) -> list[Way]:
        ways = list_ways(council, ballot, around, *more)
        return [way if way.name == "gate" else way._replace(witnesses=way.witnesses - around.gates) for way in ways]

    patch.setattr(last_minute, "list_ways", list_without_gates)


def count_an_assembly_on_giving_up(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(Closing, "_can_retry", lambda one: can_get_first_extension(one.ballot, one.ballot.current))


def let_a_settled_vote_lapse(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ballots, "can_missing_votes_decide", lambda *_: True)


def let_a_laptop_void_every_repetition(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(Presences, "note_absences", lambda *_: None)


def forget_the_votes_before_a_lapse(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ballots, "lacks_earlier_voters", lambda *_: False)


def trust_the_date_at_a_start(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(Clock, "find_unconfirmed_gap", lambda *_: None)


def ignore_the_phones_clocks(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(member_clocks.MemberClocks, "note_time", lambda *_: None)


def heed_a_single_phones_clock(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(member_clocks, "_MIN_MEMBERS", 1)


def extend_without_a_reason(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ballot_status, "describe_extension", lambda *_: "")


def trust_an_unset_clock(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(UnsetClock, "is_suspected", lambda *_: False)


def accept_contested_closes(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(CloseStatus, "_is_contested", lambda *_: False)
