"""The operations that one teller has to publish about a council's ballots, from its promise to count the votes to the
signed result.

Times such as `now` are in ms.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Set
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Final

from ...codec import encode
from ...tellers.agreement_steps import Timeouts
from ...tellers.deferred_work import DeferredWork
from ...tellers.votes_hidden_until_close import Opening
from ..assembly.item_ballot import ItemBallot
from ..core import CoreCouncil
from ..voting.ballot import Ballot, hash_repeatedly
from ..voting.close_attempt import CloseAttempt
from ..voting.lost_keys import lacks_keys
from ..voting.overtime import ROOM_OVERTIME
from ..voting.withdrawal import WITHDRAWN_RULE
from .accepting_ballots import AcceptanceTasks
from .accepting_endorsements import compute_duplicate_wait
from .assemblies import AssemblyTasks
from .attendance import Attendance
from .ballot_queues import MAX_MEMBER_BALLOTS, BallotQueues
from .base import TellerAction, TellerEnvironment
from .close_agreements import CloseAgreements, CloseProgress
from .early_close import EarlyCloseTasks
from .missing_votes import can_missing_votes_decide
from .opening_secret_votes import BallotKeys, OpeningTasks
from .ordering_budget import MAX_REST
from .proposed_closes import (
    ATTENDANCE_PERIOD,
    add_overtime,
    can_be_extended,
    can_be_repeated,
    can_get_first_extension,
    get_latest_end,
    is_last_chance,
)
from .repeated_votes import lacks_earlier_voters, list_lapsed_votes
from .roll_changes import RollChangeTasks
from .tiers_notice import compute_ballot_notice
from .votes_in_time import VotesInTime

__all__ = ["ATTENDANCE_PERIOD", "MAX_MEMBER_BALLOTS", "RECEIPT_INTERVAL", "BallotTasks"]

RECEIPT_INTERVAL: Final = 100
"""How long after a vote that it has confirmed a teller collects further ones for one receipt, ms.

Finding the new votes reads all of them, so without a pause a large ballot would take quadratic time.
"""
_PROMPT_VOTES: Final = 8
"""How many votes of one voter in one ballot a teller confirms that soon."""
_SLOW_RECEIPT_INTERVAL: Final = 10_000
"""The interval for her further votes, ms. She can sign any number, and each receipt stays in the log."""
_MAX_RECEIPTS: Final = 1_000
_ANSWER_MARGIN: Final = MAX_REST + 1_000
"""How long before the last possible moment a teller stops waiting and answers a ballot, ms. It may be resting then."""
_PARENT_POLL_INTERVAL: Final = 1_000
_LISTENING_POLL_INTERVAL: Final = 5_000
_LONG_WAIT_POLL_INTERVAL: Final = 600_000
"""How often a teller looks at a close that it holds back, once no room is waiting for it, ms."""
_NEVER: Final = 1 << 62


def _get_answer_deadline(council: CoreCouncil, ballot: Ballot) -> int:
    """Return by when a teller has to accept or decline the task of counting a ballot, in ms since 1970.

    That is the ballot's deadline, less the required notice period and `_ANSWER_MARGIN`.
    """
    return ballot.body.deadline - compute_ballot_notice(council, ballot) * 1000 - _ANSWER_MARGIN


def _can_only_add_votes(ballot: Ballot, instance: CloseAttempt) -> bool:
    """Return whether an absent teller's list is only counted beside that of a present one, and either is enough.

    It must then not bring back the vote of a device that was revoked in its absence. A backdated revocation does not
    remove a vote that the present teller lists.
    """
    is_first = can_get_first_extension(ballot, instance)
    return is_first and ballot.profile.n > 1 and ballot.profile.f == 0


def _can_close_late(ballot: Ballot, instance: CloseAttempt) -> bool:
    """Return whether a close some minutes late can neither help a liar nor cause a lapse outside an assembly."""
    always_counts = ballot.charter.behaviour.timely_votes_always_count and not ballot.endorsing
    return ballot.profile.f == 0 and (can_be_extended(ballot, instance) or (always_counts and not ballot.secret))


def _get_voter(ballot: Ballot, vote: bytes) -> bytes:
    """Return the membership that cast a vote, or the seat whose standpoint it reports."""
    standpoint = ballot.standpoints.of(vote)
    return ballot.cast(vote).voter if standpoint is None else standpoint.seat


@dataclass(slots=True)
class BallotTasks:
    """Determines what one teller has to publish for a council's ballots, from accepting one to signing its result.

    seed, key: the teller's private seed and public key.
    astray: whether the teller's clock differs by more than a minute from those of other tellers. Nothing that depends
        on the time is published then.
    certain: a time that has certainly passed, ms, for use if the clock may be wrong.
    """

    council: CoreCouncil
    seed: bytes
    key: bytes
    surroundings: TellerEnvironment
    timeouts: Timeouts
    secret: bytes
    """The secret from which this teller's random numbers for lots (nonces) are derived, so that they survive any
    restart.
    """
    astray: bool = False
    wake: int | None = None
    _runs: dict[tuple[bytes, int], CloseProgress] = field(default_factory=dict)
    _opened: dict[bytes, Opening | None] = field(default_factory=dict)
    _signed: dict[tuple[bytes, bytes], bool] = field(default_factory=dict)
    """Signatures that were checked before: (operation that revokes a device, person) -> whether that person signed the
    revocation.
    """
    keys: BallotKeys | None = field(default=None, kw_only=True)
    """The keys for secret ballots, if this teller serves any."""
    opening: OpeningTasks = field(init=False)
    """This teller's tasks in opening secret ballots."""
    _watched: set[tuple[bytes, int]] = field(default_factory=set, init=False)
    """The secret ballots that this teller saw before their end, as (ballot, number of the attempt to close it)."""
    _awake: dict[tuple[bytes, int], int] = field(default_factory=dict, init=False)
    """The secret ballots whose end this teller may have missed, as (ballot, number of the attempt to close it) -> the
    time at which it first noticed the end, ms.
    """
    _answers: AcceptanceTasks = field(init=False)
    _roll: RollChangeTasks = field(init=False)
    _early: EarlyCloseTasks = field(init=False)
    _time: VotesInTime = field(init=False)
    certain: int | None = field(default=None, kw_only=True)
    assemblies: AssemblyTasks = field(init=False)
    """This teller's tasks in general assemblies."""
    check_connection: Callable[[Ballot], bool | None] | None = field(default=None, kw_only=True)
    """As in `TellerTasks`."""
    is_watched: bool = field(default=False, kw_only=True)
    """As in `TellerTasks`."""
    check_relay: Callable[[Ballot], bool | None] | None = field(default=None, kw_only=True)
    """As in `TellerTasks`."""
    _queues: BallotQueues = field(init=False)
    _receipt_times: dict[bytes, int] = field(default_factory=dict, init=False)
    """A ballot -> when this teller looks again at the votes that it is collecting, ms."""
    is_resting: bool = field(default=False, init=False)
    """Whether the teller has used up its `OrderingBudget`. It then only works while a count is under way."""
    _agreements: CloseAgreements = field(init=False)
    has_synced: Callable[[Set[bytes]], bool] | None = field(default=None, kw_only=True)
    """As in `TellerTasks`."""
    _attendance: Attendance = field(init=False)
    holds_receipts: bool = field(default=False, init=False)
    """As in `TellerTasks`."""
    _ended_astray: set[bytes] = field(default_factory=set, init=False)
    """The ballots whose deadline passed while this teller doubted its clock."""
    _held: dict[bytes, tuple[int, int]] = field(default_factory=dict, init=False)
    """A ballot -> when its close was first and last held back."""
    _begun_in_doubt: set[bytes] = field(default_factory=set, init=False)
    """The ballots that this teller accepted during `holds_receipts`. It missed no part, so they need not wait."""

    def __post_init__(self) -> None:
        self.opening = OpeningTasks(self.council, self.seed, self.key, self.keys)
        self.assemblies = AssemblyTasks(self.council, self.key, self.surroundings)
        self._answers = AcceptanceTasks(
            self.council, self.key, self.surroundings, self.opening, self.assemblies, self.check_relay
        )
        self._queues = BallotQueues(self.council, self.key, self._get_quota_holder, self._get_urgency)
        self._roll = RollChangeTasks(self.council, self.key, self.surroundings)
        self._early = EarlyCloseTasks(self.council, self.key, self.surroundings)
        self._time = VotesInTime(
            self.council, self.seed, self.key, self.surroundings, self._roll, self._early, self._opened, self._signed
        )
        self._attendance = Attendance(
            self.council, self.key, self.surroundings, self._time, self.sleep_until, self.has_synced
        )
        self._agreements = CloseAgreements(
            self.council,
            self.seed,
            self.key,
            self.surroundings,
            self.timeouts,
            self._time,
            self.sleep_until,
            self._runs,
        )

    def sleep_until(self, at: int) -> None:
        """Ask the program that runs this teller to look for its next task again at the time `at` (ms), or earlier."""
        self.wake = at if self.wake is None else min(self.wake, at)

    def deeds(self, now: int) -> Iterator[TellerAction | DeferredWork]:
        """Yield the operations that this teller has to publish now for each ballot, the earliest deadline first.

        now: the teller's clock, ms. Complete any `DeferredWork` before you request the next item.
        """
        certain = now if self.certain is None else min(now, self.certain)
        yield from self.opening.ahead(0 if self.astray else certain)
        if self.key not in self.council.head.serving():
            return  # tellers that the members have replaced no longer take part
        self._agreements.forget_ended()
        if self.is_resting and not self._runs:
            return
        for ballot in self._queues.iterate(now, partial(self._is_promised, now=now)):
            while isinstance(action := self._find_ballot_action(ballot, now), DeferredWork):
                yield action
            if action is not None:
                yield action
        if (alarm := self._queues.next_alarm) is not None:
            self.sleep_until(alarm)

    def _is_promised(self, ballot: Ballot, now: int) -> bool:
        return any(teller == self.key for teller, _ in ballot.accepts.values()) or self._answers.joins(ballot, now)

    def _get_quota_holder(self, ballot: Ballot) -> bytes | None:
        """Return against whose `MAX_MEMBER_BALLOTS` a ballot counts: a member, or the key of a teller or delegate.

        Carriers share one quota (None), since a member council can list any number of them. A teller's ballots on
        answers to questions from above have a quota of their own, until they are accepted.
        """
        dag = self.council.dag
        member = None if ballot.opener is None else ballot.whole.get(ballot.opener)
        key = self.council.standings.all[dag.standing[dag.rows[ballot.id]]].key
        if ballot.opener is None and not ballot.endorsing:
            # The parent's quotas limit the accepted ones. A delegate there could otherwise crowd out a real question.
            return ballot.id if ballot.accepted() else key + b" answers"
        return key if key in ballot.tellers or (member is not None and member.seat is not None) else ballot.opener

    def _get_urgency(self, ballot: Ballot) -> tuple[int, int, bytes]:
        """Return the key by which ballots are sorted, the earliest deadline first.

        If two ballots end at the same time, the one that was opened first comes first, since ids are random.
        """
        dag = self.council.dag
        return ballot.body.deadline, dag.depth[dag.rows[ballot.id]], ballot.id

    def _find_ballot_action(self, ballot: Ballot, now: int) -> TellerAction | DeferredWork | None:
        accepts = [accept for accept, (teller, _) in sorted(ballot.accepts.items()) if teller == self.key]
        if not accepts and (self._is_awaiting_epoch(ballot, now) or self._is_awaiting_texts(ballot, now)):
            return None
        if not accepts:
            return None if self.astray else self._answer_opening(ballot, now)
        if not ballot.accepted():
            self._queues.suspend(ballot)
            return None
        instance = ballot.current
        if instance.agreement.decided is not None:
            if ballot.sealed(instance, instance.agreement.decided[1]):
                return self.opening.deed(ballot, now)
            return self._agreements.certify(ballot, instance, now)
        # A lot would be drawn even from empty lists. The decline stays in the log, whoever joins the council later.
        if ballot.drawn and not any(close.teller == self.key for close in instance.closes.values()):
            if ballot.withdrawn() or self.key in ballot.list_abandoning_tellers():
                return None
            if self._time.called_off(ballot, add_overtime(ballot, now)) is not None:
                return TellerAction("teller.decline", {"ballot": ballot.id, "rule": WITHDRAWN_RULE}, (ballot.id,))
        deadline = self._time.end(ballot, instance, now)
        if now < deadline:
            return self._serve_open_ballot(ballot, instance, now, deadline)
        if self.astray and now >= instance.deadline:
            self._ended_astray.add(ballot.id)
        if not self.astray and not any(close.teller == self.key for close in instance.closes.values()):
            return self._close_if_ready(ballot, instance, accepts[0], now) or self._confirm_in_overtime(ballot, now)
        return self._agreements.vote(ballot, instance, now)

    def _is_awaiting_epoch(self, ballot: Ballot, now: int) -> bool:
        """Return whether a ballot waits for the next epoch before it begins, which happens from version `folkmoot/4` of
        the rules on.

        That epoch determines who has joined and who has left.

        now: ms.
        """
        return ballot.comings is not None and self._is_epoch_awaited(now, _get_answer_deadline(self.council, ballot))

    def _is_awaiting_texts(self, ballot: Ballot, now: int) -> bool:
        """Return whether this teller still waits for the title or text of an assembly's ballot, or for the question
        that a relay passes on, before it accepts or declines the ballot.
        """
        latest = _get_answer_deadline(self.council, ballot)
        if now < latest and self._answers.is_awaiting_parent(ballot, now):
            # Another council's operations do not wake this teller.
            self.sleep_until(min(latest, now + _PARENT_POLL_INTERVAL))
            return True
        if now >= latest or not isinstance(ballot, ItemBallot) or self._answers.joins(ballot, now):
            return False
        if self.assemblies.lacks_words(ballot):
            self.sleep_until(latest)
            return True
        return False

    def _is_epoch_awaited(self, now: int, latest: int = _NEVER) -> bool:
        """Return whether to wait for the council's next epoch, which determines who may vote in ballots.

        If so, also schedule a wake-up for the end of the wait.

        now: the teller's clock, ms.
        latest: the time until which to wait at most, ms.
        """
        until = min(self._roll.moving(now), latest)
        if now < until:
            self.sleep_until(until)
        return now < until

    def _get_first_deadline(self, ballot: Ballot) -> int:
        """Return when voting in a ballot ends for this teller, ignoring any extension, ms.

        That is the original deadline, or earlier if the ballot was withdrawn or ended early because all had voted.
        """
        return self._time.deadline(ballot, ballot.instances[0])

    def _test_connection(self, ballot: Ballot, instance: CloseAttempt, now: int) -> bool | None:
        """Return whether votes could reach this teller until a ballot's end, or None while it has to listen.

        A withdrawn ballot needs no test, and an early end only waits for one.
        """
        if self.holds_receipts and ballot.id not in self._begun_in_doubt and _can_close_late(ballot, instance):
            self._ended_astray.add(ballot.id)
            self._held[ballot.id] = (self._get_noticed_time(ballot, now), now)
            self.sleep_until(now + _LISTENING_POLL_INTERVAL)
            return None
        if self.check_connection is None or self._time.called_off(ballot, add_overtime(ballot, now)) is not None:
            return True
        if self._time.all_voted(ballot, instance) is not None and now < instance.deadline:
            if self.check_connection(ballot) is not None:
                return True
            self.sleep_until(min(now + _LISTENING_POLL_INTERVAL, instance.deadline))
            return None
        is_connected = self.check_connection(ballot)
        if is_connected and ballot.id in self._ended_astray and can_be_extended(ballot, instance):
            return False
        if is_connected is None:
            is_long = now >= instance.deadline + ROOM_OVERTIME
            self.sleep_until(now + (_LONG_WAIT_POLL_INTERVAL if is_long else _LISTENING_POLL_INTERVAL))
            if now < get_latest_end(ballot):
                self.sleep_until(get_latest_end(ballot))
        return is_connected

    def _get_noticed_time(self, ballot: Ballot, now: int) -> int:
        """Return since when a close has been held back without a sleep or a step of the clock, or else `now`."""
        since, last = self._held.get(ballot.id, (now, now))
        return since if ballot.current.number == 0 and 0 <= now - last < ATTENDANCE_PERIOD else now

    def _has_missed_end(self, ballot: Ballot, now: int) -> bool:
        """Return whether a ballot's original deadline passed a minute or more ago, so this teller was probably offline.

        now: the teller's clock, ms.
        """
        return self._get_noticed_time(ballot, now) >= self._get_first_deadline(ballot) + ATTENDANCE_PERIOD

    # --- until the deadline -------------------------------------------------------------------------

    def _answer_opening(self, ballot: Ballot, now: int) -> TellerAction:
        rule = "" if self._answers.joins(ballot, now) else self._answers.fault(ballot, now)
        if rule:
            return TellerAction("teller.decline", {"ballot": ballot.id, "rule": rule}, (ballot.id,))
        if self.holds_receipts:
            self._begun_in_doubt.add(ballot.id)
        commitment = hash_repeatedly(self._compute_nonce(ballot, 0), 1)
        return TellerAction("teller.accept", {"ballot": ballot.id, "commitment": commitment}, (ballot.id,))

    def _compute_nonce(self, ballot: Ballot, instance: int) -> bytes:
        return hash_repeatedly(self.secret + ballot.id, 1 + ballot.charter.durations.extensions - instance)

    def _serve_open_ballot(
        self, ballot: Ballot, instance: CloseAttempt, now: int, end: int
    ) -> TellerAction | DeferredWork | None:
        """Return what is due in a ballot that ends at the time `end`.
        If nothing is, suspend it until something can be.
        """
        self._watched.add((ballot.id, instance.number))
        self._ended_astray.discard(ballot.id)  # Its clock may only have been ahead.
        self.sleep_until(end)
        if self.astray:
            return None
        if self.holds_receipts:
            self.sleep_until(now + _LISTENING_POLL_INTERVAL)
            return self._promise_early_close(ballot)
        action = self._promise_early_close(ballot) or self._confirm_votes(ballot, instance, now)
        if action is None:
            receipt_time = self._receipt_times.get(ballot.id, end)
            self._queues.suspend(ballot, receipt_time if now < receipt_time < end else end)
        return action

    def _promise_early_close(self, ballot: Ballot) -> TellerAction | None:
        request = self._early.wish(ballot)
        return None if request is None else TellerAction("teller.early", {"ballot": ballot.id}, (ballot.id, request))

    def _confirm_votes(self, ballot: Ballot, instance: CloseAttempt, now: int) -> TellerAction | DeferredWork | None:
        # This runs after every vote, and listing the votes reads the whole roll. It also checks the proofs of secret
        # votes, so that little of that work is left at the deadline.
        if now < self._receipt_times.get(ballot.id, now) <= now + RECEIPT_INTERVAL:
            return None  # Further votes do not bring the receipt forward.
        if lacks_keys(ballot) or all(self.key in ballot.seen.get(vote, ()) for vote in ballot.list_votes()):
            return None
        casts = self._time.casts(ballot, instance)
        if isinstance(casts, DeferredWork):
            return casts
        received = self.surroundings.received
        unconfirmed = {id: at for id in casts if self.key not in ballot.seen.get(id, ()) and (at := received(id))}
        if not unconfirmed:
            return None
        due = self._get_receipt_time(ballot, min(unconfirmed.values()))
        if not self._has_prompt_vote(ballot, unconfirmed):
            due += _SLOW_RECEIPT_INTERVAL - RECEIPT_INTERVAL
        if now < due:
            self._receipt_times[ballot.id] = min(due, now + RECEIPT_INTERVAL)  # Someone else may vote meanwhile.
            return None
        return TellerAction(
            "teller.seen", {"ballot": ballot.id, "casts": 0}, (ballot.id,), (encode([*unconfirmed][:_MAX_RECEIPTS]),)
        )

    def _has_prompt_vote(self, ballot: Ballot, votes: Iterable[bytes]) -> bool:
        """Return whether this teller has confirmed fewer than `_PROMPT_VOTES` for the voter of any of these votes."""
        confirmed = Counter(_get_voter(ballot, id) for id, tellers in ballot.seen.items() if self.key in tellers)
        return any(confirmed[_get_voter(ballot, id)] < _PROMPT_VOTES for id in votes)

    def _get_receipt_time(self, ballot: Ballot, oldest: int) -> int:
        """Return when to confirm votes of which the first arrived at `oldest`, ms. For a lone vote, that has passed."""
        confirmed = (self.surroundings.received(id) or 0 for id, tellers in ballot.seen.items() if self.key in tellers)
        return min(oldest, max(confirmed, default=0)) + RECEIPT_INTERVAL

    # --- after the deadline -------------------------------------------------------------------------

    def _close_if_ready(
        self, ballot: Ballot, instance: CloseAttempt, accept: bytes, now: int
    ) -> TellerAction | DeferredWork | None:
        """Return this teller's close of a ballot that has ended, or None if it still has to wait for something."""
        close_time = max(self._get_close_time(ballot, instance, now), compute_duplicate_wait(self.council, ballot))
        if now < close_time:
            self.sleep_until(close_time)
            return None
        is_early = now < instance.deadline and self._time.all_voted(ballot, instance) is not None
        if is_early and not self._attendance.is_ready(ballot, instance):
            # Closing without the other tellers would only extend the ballot by another day.
            self.sleep_until(min(now + ATTENDANCE_PERIOD, instance.deadline))
            return None
        is_leaving = self._roll.leaving(
            ballot, self._get_first_deadline(ballot), late=self._has_missed_end(ballot, now)
        )
        if is_leaving and self._is_epoch_awaited(now):
            return None
        is_connected = self._test_connection(ballot, instance, now)
        return None if is_connected is None else self._close(ballot, instance, accept, now, is_connected=is_connected)

    def _confirm_in_overtime(self, ballot: Ballot, now: int) -> TellerAction | DeferredWork | None:
        """Confirm the votes that arrive while a sole teller holds back its close, since it will list them."""
        if self.holds_receipts or not ballot.current.deadline <= now < get_latest_end(ballot):
            return None
        action = self._confirm_votes(ballot, add_overtime(ballot, now), now)
        if now < (receipt_time := self._receipt_times.get(ballot.id, now)):
            self.sleep_until(receipt_time)
        return action

    def _get_close_time(self, ballot: Ballot, attempt: CloseAttempt, now: int) -> int:
        """Return the earliest time at which this teller may publish its list of the votes that arrived on time, ms.

        This is `now`, unless the teller was offline when a secret ballot ended. Then it first waits for the votes that
        it missed. In a secret ballot one teller's list is enough for a vote to count, so a short list would determine
        whose votes are decrypted.
        """
        key = (ballot.id, attempt.number)
        grace = ballot.charter.durations.grace * 1000
        if ballot.votes is None or (key in self._watched and key not in self._awake and now < attempt.deadline + grace):
            return now
        return self._awake.setdefault(key, now) + grace

    def _close(
        self, ballot: Ballot, instance: CloseAttempt, accept: bytes, now: int, *, is_connected: bool
    ) -> TellerAction | DeferredWork | None:
        # In a secret ballot, a teller that waited first counts as present from when it began to wait.
        on_time = self._awake.get((ballot.id, instance.number), now) < instance.deadline + ATTENDANCE_PERIOD
        was_running = on_time or (self.is_watched and ballot.profile.n == 1)
        was_online = was_running and is_connected
        timely = replace(self._time, trusts_revocation_times=not was_online and _can_only_add_votes(ballot, instance))
        listed = add_overtime(ballot, now)
        casts = timely.casts(ballot, listed)
        if isinstance(casts, DeferredWork):
            return casts
        is_heading_for_lapse = ballot.endorsing and not can_get_first_extension(ballot, instance)
        if is_heading_for_lapse and ballot.profile.n == 1 and was_running:
            was_online = is_connected or not self._may_lack_deciding_votes(ballot, listed)
        attended = self._attendance.decide(ballot, instance, now, was_online=was_online)
        if not isinstance(attended, bool):
            return attended
        proxies = [timely.list_proxies(ballot, listed)] if isinstance(ballot, ItemBallot) else []
        if is_last_chance(ballot, instance):
            # A teller that slept through the end of a long extension counts, since no room was waiting for it.
            was_reached = is_connected if was_running else not can_be_repeated(ballot, instance)
            attended = was_reached or not self._may_lack_deciding_votes(ballot, listed)
        if instance.can_lapse and self._would_undo_earlier_votes(ballot, listed, [*casts, *proxies[0]]):
            attended = False
        body: dict[str, Any] = {
            "ballot": ballot.id,
            "instance": instance.number,
            "casts": 0,
            "nonce": self._compute_nonce(ballot, instance.number),
            "at": self._date_close(ballot, listed, now, is_on_time=on_time),
            "attended": attended,
        }
        people = self._roll.people(ballot, self._get_first_deadline(ballot), late=self._has_missed_end(ballot, now))
        parts = [encode(casts if ballot.comings is None else [casts, people, *proxies])]
        if ballot.body.hidden:
            parts.append(encode([[cast, *(self._time.opened(ballot, cast) or ())] for cast in casts]))
            body["openings"] = 1
        deps = [accept]
        if instance.number:
            previous = ballot.instances[instance.number - 1].agreement
            assert previous.decided is not None
            deps += previous.quorum(previous.precommits, *previous.decided)
        return TellerAction("teller.close", body, tuple(deps), tuple(parts))

    def _may_lack_deciding_votes(self, ballot: Ballot, listed: CloseAttempt) -> bool:
        """Return whether a vote that can lapse is better not counted, if its teller could not be reached."""
        if self._time.called_off(ballot, listed) is not None:
            return False
        return can_missing_votes_decide(self.council, ballot, self.surroundings.received, listed.deadline)

    def _would_undo_earlier_votes(self, ballot: Ballot, listed: CloseAttempt, ids: list[bytes]) -> bool:
        """Return whether an assembly's vote repeats one that lapsed, and lacks too many of its voters."""
        if self._time.called_off(ballot, listed) is not None:
            return False
        return lacks_earlier_voters(ballot, ids, list_lapsed_votes(self.council, ballot))

    def _date_close(self, ballot: Ballot, listed: CloseAttempt, now: int, *, is_on_time: bool) -> int:
        """Return the time that this teller's close states, ms. It shows everyone when and why voting ended.

        A time before the deadline means that the ballot was withdrawn, or that all had voted.

        listed: the current attempt with its overtime.
        """
        attempt = ballot.current
        is_overtime = listed.deadline > attempt.deadline
        latest = attempt.deadline - 1
        if self._time.called_off(ballot, listed) is not None:
            is_early = self._time.called_off(ballot, attempt) is not None
            if not is_early or attempt.is_misdated(now):
                return latest
        elif is_overtime:
            return now
        if is_on_time and self._time.deadline(ballot, attempt) <= latest:
            return min(now, latest)
        return min(now, max(attempt.deadline, self._get_noticed_time(ballot, now)))
