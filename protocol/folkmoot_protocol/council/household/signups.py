"""Sign-up lists: offers with limited places, and the queue of members who want one.

Authors choose the time and the deps of their own operations, so neither can decide who was first. The tellers confirm
each operation when it arrives, and the queue follows the order of their confirmations.
"""

from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from math import inf
from typing import Final, Literal, NamedTuple

from ...errors import Refusal
from ...ids import Membership
from ...log.dag import Dag
from ..charter import TELLER_PROFILES
from ..discussion.threads import Threads
from ..epoch.branch import Branch
from ..operations.annotations import is_valid_date, parse_day
from ..operations.signup import SIGNUP_BODIES, SignupAnswer, SignupChange, SignupOffer, SignupsSeen, SignupState

__all__ = ["Entrant", "SignupBody", "SignupList", "SignupOperation", "Signups", "Slot"]

SignupBody = SignupOffer | SignupAnswer | SignupChange | SignupsSeen

_END_YEAR: Final = 3000
"""The first year that is refused, so that programs can compute with the day after any offer."""


@dataclass(frozen=True, slots=True)
class SignupOperation:
    """A signed operation that creates, changes or answers a sign-up list (an offer with limited places).

    It can also be a teller's confirmation that it received such answers and changes, which fixes their order.

    author: the member who signed it or, for a confirmation, the teller's key.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: SignupBody


class Entrant(NamedTuple):
    """A member who signed up for something with limited places, such as a trip.

    is_confirmed: whether enough tellers have confirmed the sign-up, so that later ones cannot get ahead of it.
    expects: `place` if the member's latest answer expects a place, or `wait` if it expects the waiting list.
    time: when that answer was signed, ms.
    """

    member: Membership
    is_confirmed: bool
    expects: Literal["place", "wait"]
    time: int


class Slot(NamedTuple):
    """One option of a sign-up list, such as one of several dates for a trip, with the members who signed up for it.

    places: how many people can take part.
    placed, waiting: the members who have a place, and those on the waiting list, in order.
    late: the members who signed up while the list was not open.
    """

    places: int
    placed: list[Entrant]
    waiting: list[Entrant]
    late: list[Entrant]


@dataclass(slots=True)
class SignupList:
    """An offer with limited places, such as a trip, and the members who signed up for it.

    places: the number of places in each slot (an option to sign up for, such as one date).
    queues: for each slot, who signed up while the list was open, including people who have left the council.
    late: the same for those who signed up while it was not open.
    answered: everyone who gave any answer.
    unconfirmed: the id of each operation that too few tellers have confirmed, in the order of the log -> the keys of
        the tellers that have.
    """

    id: bytes
    by: Membership
    time: int
    offer: SignupOffer
    places: Sequence[int]
    queues: list[dict[Membership, Entrant]]
    late: list[dict[Membership, Entrant]]
    state: SignupState = "open"
    answered: set[Membership] = field(default_factory=set)
    unconfirmed: Mapping[bytes, set[bytes]] = field(default_factory=dict)

    def is_cancelled(self, members: Container[bytes]) -> bool:
        """Return whether the organiser has cancelled the offer, or is no longer one of the council's `members`."""
        return self.state == "cancelled" or self.by not in members

    def list_slots(self, members: Container[bytes]) -> list[Slot]:
        """Return who has a place in each slot and who waits for one. Only the council's present `members` count."""
        slots = []
        for places, *entrants in zip(self.places, self.queues, self.late, strict=True):
            queue, late = ([entrant for entrant in group.values() if entrant.member in members] for group in entrants)
            slots.append(Slot(places, queue[:places], queue[places:], late))
        return slots

    def _apply_answer(self, operation: SignupOperation, answer: SignupAnswer) -> None:
        member = operation.author
        queue = self.queues[answer.slot]
        late = self.late[answer.slot]
        self.answered.add(member)
        entrants = queue if member in queue or self.state == "open" else late
        if answer.says == "no":
            entrants.pop(member, None)
        else:
            is_confirmed = entrants[member].is_confirmed if member in entrants else operation.id not in self.unconfirmed
            entrants[member] = Entrant(member, is_confirmed, answer.says, operation.time)

    def _apply_change(self, change: SignupChange) -> None:
        if self.state == "cancelled":
            return
        self.places = change.places or self.places
        self.state = change.state or self.state
        if self.state == "open":
            for queue, late in zip(self.queues, self.late, strict=True):
                queue.update(late)
                late.clear()


class Signups(Threads[SignupBody, SignupOperation, SignupList]):
    """A council's sign-up lists: offers with limited places, such as a trip, each with a waiting list.

    dag, branch: the council's log and its epochs, which say who the tellers were at each point.
    """

    sorts = SIGNUP_BODIES
    teller_sorts = (SignupsSeen,)
    record = SignupOperation

    def __init__(self, dag: Dag, branch: Branch) -> None:
        super().__init__()
        self._dag = dag
        self._branch = branch
        self._replaced: dict[bytes, int] = {}  # Maps a former teller's key to the first epoch without it.
        self._confirmations: dict[bytes, set[bytes]] = {}  # By the operation that they name. Some may be discarded.
        self._unconfirmed: dict[bytes, set[bytes]] = {}
        self._unchecked: set[bytes] = set()  # Their entries in `_unconfirmed` may be outdated.

    def list_unconfirmed(self, teller: bytes) -> tuple[bytes, list[bytes]] | None:
        """Return the first list that waits for a teller's confirmation, and the waiting operations
        in order, or None.
        """
        while self._unchecked:
            self._check_confirmations(self._unchecked.pop())
        waiting_by_list: dict[bytes, list[bytes]] = {}
        for id, tellers in self._unconfirmed.items():
            if teller not in tellers:
                waiting_by_list.setdefault(self._get_thread_id(self.operations[id]), []).append(id)
        first = min(waiting_by_list, key=self._get_place, default=None)
        return None if first is None else (first, sorted(waiting_by_list[first], key=self._get_place))

    def _get_place(self, id: bytes) -> tuple[int, bytes]:
        return self.operations[id].depth, id

    def _check_confirmations(self, id: bytes) -> None:
        self._unconfirmed.pop(id, None)
        step = self.operations.get(id)
        if step is not None and isinstance(step.body, SignupAnswer | SignupChange):
            ids = sorted(self._confirmations.get(id, set()) & self._about[step.body.on], key=self._get_place)
            ranks, tellers = self._read_confirmations(self.operations[confirmation] for confirmation in ids)
            if id not in ranks:
                self._unconfirmed[id] = tellers.get(id, set())

    def _note_change(self, operation: SignupOperation) -> None:
        super()._note_change(operation)
        self._unchecked.add(operation.id)
        for id in operation.body.seen if isinstance(operation.body, SignupsSeen) else ():
            self._confirmations.setdefault(id, set()).add(operation.id)
            self._unchecked.add(id)

    def note_epoch(self) -> None:
        """Update the sign-up lists after the council got a new epoch, which may replace its tellers."""
        previous, current = ({teller.key for teller in link.tellers} for link in self._branch.links[-2:])
        if previous != current:
            replaced = self._replaced | dict.fromkeys(previous, self._branch.head.number)
            self._replaced = {key: number for key, number in replaced.items() if key not in current}
            self.changes += 1
            self._made.clear()
            self._unchecked.update(self.operations)

    def judge(
        self, body: SignupBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return why an operation about a sign-up list would have no effect, such as an unknown slot, or None.

        deps: the ids of the operations on which it directly builds.
        owner: the member who created the list. No one else may change it.
        """
        if isinstance(body, SignupOffer):
            return None if _is_day(body.day) else Refusal("signup-day", "that date does not exist.")
        offer = self.operations.get(body.on) if body.on in deps else None
        if offer is None or not isinstance(offer.body, SignupOffer):
            return Refusal("signup", "it does not refer to a sign-up list among its deps.")
        slots = len(offer.body.places)
        if isinstance(body, SignupsSeen):
            is_in_deps = set(body.seen) <= set(deps)
            return (
                None if is_in_deps else Refusal("signup-seen", "it confirms an operation that is not among its deps.")
            )
        if isinstance(body, SignupAnswer):
            return None if body.slot < slots else Refusal("signup-slot", "the sign-up list has no such slot.")
        if owner != author:
            return Refusal("signup-by", "only the person who offered the places can change them.")
        if body.places is not None and len(body.places) != slots:
            return Refusal("signup-slot", "it has to give a number of places for each slot.")
        return None

    def all(self) -> list[SignupList]:
        """Return the state of every sign-up list, in the order of the log. Do not change the result."""
        return self._every.of((self.changes,), self._list_results)

    def find(self, id: bytes) -> SignupList | None:
        """Return the sign-up list that an operation began or belongs to, or None."""
        operation = self.operations.get(id)
        return None if operation is None else self._get_result(self._get_thread_id(operation))

    def _get_thread_id(self, operation: SignupOperation) -> bytes:
        return operation.id if isinstance(operation.body, SignupOffer) else operation.body.on

    def _build_result(self, words: list[SignupOperation]) -> SignupList:
        first, *others = words
        offer = first.body
        assert isinstance(offer, SignupOffer)
        signup_list = SignupList(
            first.id,
            first.author,
            first.time,
            offer,
            offer.places,
            [{} for _ in offer.places],
            [{} for _ in offer.places],
        )
        steps = [operation for operation in others if not isinstance(operation.body, SignupsSeen)]
        ranks, tellers = self._read_confirmations(others)
        signup_list.unconfirmed = {
            operation.id: tellers.get(operation.id, set()) for operation in steps if operation.id not in ranks
        }
        for operation in sorted(steps, key=lambda operation: ranks.get(operation.id, inf)):
            if isinstance(operation.body, SignupAnswer):
                signup_list._apply_answer(operation, operation.body)
            else:
                assert isinstance(operation.body, SignupChange)
                signup_list._apply_change(operation.body)
        return signup_list

    def _read_confirmations(
        self, operations: Iterable[SignupOperation]
    ) -> tuple[dict[bytes, int], dict[bytes, set[bytes]]]:
        """Read the tellers' confirmations of a sign-up list, and return `(ranks, tellers)`, both by operation id.

        `ranks` orders the operations that a quorum of tellers confirmed: a rank is the depth in the log of the
        confirmation that completed the quorum. `tellers` has the keys of the tellers that confirmed each operation.

        operations: the operations about the sign-up list, in the order of the log.
        """
        ranks = dict[bytes, int]()
        tellers = dict[bytes, set[bytes]]()
        for operation in operations:
            if not isinstance(operation.body, SignupsSeen) or not self._is_before_replacement(operation):
                continue
            epoch = self._branch.links[self._dag.epoch[self._dag.rows[operation.id]]]
            keys = {teller.key for teller in epoch.tellers}
            quorum = TELLER_PROFILES[epoch.profile].q
            for id in operation.body.seen:
                tellers.setdefault(id, set()).add(operation.author)
                if len(tellers[id] & keys) >= quorum:
                    ranks.setdefault(id, operation.depth)
        return ranks, tellers

    def _is_before_replacement(self, confirmation: SignupOperation) -> bool:
        """Return whether a teller published its confirmation of sign-ups (`confirmation`) while it was still a teller.

        If the teller was replaced since, the epoch that replaced it must build on the confirmation. Otherwise anyone
        who found a former teller's key could backdate confirmations.
        """
        number = self._replaced.get(confirmation.author)
        if number is None or self._dag.absorbed[self._dag.rows[confirmation.id]] <= number:
            return True
        return self._dag.builds_on(self._branch.links[number].operation, [confirmation.id])


def _is_day(text: str) -> bool:
    return is_valid_date(text) and parse_day(text).year < _END_YEAR
