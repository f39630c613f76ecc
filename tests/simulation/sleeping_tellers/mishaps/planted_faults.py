"""Faults that the laws have to find: former ones, and repairs that looked right but let late votes count."""

import inspect
import textwrap
from collections.abc import Callable

import pytest

from node.engine.p2p import gate_waits, steady_peers
from node.engine.p2p.steady_peers import SteadyPeers
from node.engine.tellers import member_clocks, stalls
from node.engine.tellers.arrival_times import ArrivalTimes
from node.engine.tellers.clock import Clock
from node.engine.tellers.stalls import StallWatch
from node.engine.tellers.teller import Teller
from node.engine.tellers.teller_time import TellerTime
from node.engine.tellers.unset_clock import UnsetClock
from node.support.clock_limits import MAX_OFFSET_MS
from node.views.messages.ballots import ballot_status
from protocol.council.teller_tasks import ballots
from protocol.council.teller_tasks.proposed_closes import CloseStatus, can_be_extended
from protocol.council.teller_tasks.votes_in_time import VotesInTime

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


def attend_without_listening(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(SteadyPeers, "_has_missed_phones", lambda *_: False)


def overlook_stalls(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(StallWatch, "_notice_stall", lambda *_: None)


def backdate_arrivals_after_a_stall(patch: pytest.MonkeyPatch) -> None:
    """Date what a teller reads right after a stall from the stall's beginning."""
    noticed: list[tuple[int, int]] = []
    notice_stall = StallWatch._notice_stall
    received = Teller.received

    def record_stall(watch: StallWatch) -> None:
        if length := round(1000 * (watch._run_clock() - watch._ran_at)):
            noticed.append((watch._clock() - length, watch._clock()))
        notice_stall(watch)

    def backdate(teller: Teller, operation: bytes) -> int | None:
        at = received(teller, operation)
        return next((begin for begin, end in noticed if at and end <= at < end + 1000), at)

    patch.setattr(StallWatch, "_notice_stall", record_stall)
    patch.setattr(Teller, "received", backdate)


def take_the_gate_for_any_peer(patch: pytest.MonkeyPatch) -> None:
    _rewrite(patch, SteadyPeers, "_list_requirements", "self.list_phone_gates()", "()")


def attend_without_a_line(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(SteadyPeers, "_list_expected", lambda *_: set())


def count_an_extension_without_a_line(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(SteadyPeers, "_list_later_requirements", lambda *_: [])


def reject_at_the_last_deadline(patch: pytest.MonkeyPatch) -> None:
    """Test no peers where no extension can follow, so that missing answers reject an endorsement."""
    patch.setattr(steady_peers, "needs_connection_test", lambda _, ballot, __: can_be_extended(ballot, ballot.current))


def end_early_without_a_line(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(SteadyPeers, "_get_line_start", lambda peers, _: peers._started_at)


def extend_without_awaiting_the_gate(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(gate_waits, "_LONG_GATE_WAIT_MS", 0)


def forget_the_gate_in_a_restart(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(gate_waits.GateWaits, "_save", lambda *_: None)


def await_the_gate_in_a_settled_vote(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(SteadyPeers, "_is_undecided", lambda *_: True)
    patch.setattr(gate_waits, "can_missing_votes_decide_extension", lambda *_: True)


def take_a_brief_gate_for_steady(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(steady_peers, "_BRIEF_GATE_MS", 0)


def count_an_assembly_without_its_gate(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(SteadyPeers, "_list_last_requirements", lambda *_: [])


def count_an_assembly_after_a_second_sleep(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ballots, "can_be_repeated", lambda *_: False)


def count_an_assembly_after_a_second_stall(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(stalls, "can_be_repeated", lambda *_: False)


def let_a_settled_vote_lapse(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ballots, "needs_connection_test", lambda *_: True)
    patch.setattr(ballots, "can_missing_votes_decide", lambda *_: True)


def let_a_laptop_void_every_repetition(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(steady_peers, "list_lapsed_votes", lambda *_: [])


def forget_the_votes_before_a_lapse(patch: pytest.MonkeyPatch) -> None:
    patch.setattr(ballots, "lacks_earlier_voters", lambda *_: False)


def await_every_laptop(patch: pytest.MonkeyPatch) -> None:
    _rewrite(patch, SteadyPeers, "_list_requirements", "math.ceil(len(steady) / 2)", "len(steady)")


def watch_peers_only_once_appointed(patch: pytest.MonkeyPatch) -> None:
    is_teller = "any(one.node == self._service.node for one in council.head.tellers)"
    _rewrite(patch, SteadyPeers, "_record", "self._list_peers(council)", f"self._list_peers(council) if {is_teller}")


def overlook_the_hosts_stalls(patch: pytest.MonkeyPatch) -> None:
    _rewrite(patch, StallWatch, "_notice_stall", "self._host_ran_at", "math.inf")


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
