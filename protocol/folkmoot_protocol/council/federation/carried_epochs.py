"""The epochs of other councils that were copied into this council's log ("carried" in the code). These councils have a
seat in this one or ask for one.

Each operation with such epochs is checked from its own causal past.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from ...codec import decode
from ...errors import Malformed, Refusal
from ...ids import Membership
from ...light_client.epoch_link import EpochLink, follow_epoch
from ...light_client.epoch_record import read_record
from ...light_client.founding import read_founding_link
from ...light_client.roll import RollSummary, read_roll
from ...log.operation import MAX_PARTS, decode_envelope
from ..charter import Charter
from ..operations.base import Body
from ..operations.seats import Apply, Carry

__all__ = [
    "MAX_CARRIED",
    "CarriedEpochPool",
    "CarriedEpochs",
    "SeatBook",
    "SeatOperation",
    "ShownRoll",
    "unpack_epochs",
]

MAX_CARRIED: Final = 64
"""The highest number of epochs that one operation can copy into the log."""


@dataclass(frozen=True, slots=True)
class ShownRoll:
    """Another council's own summary of its members: how many people it has, and the keys of their nodes."""

    people: int
    nodes: tuple[bytes, ...]
    has_seats: bool = field(default=False, compare=False)


class CarriedEpochs(Body, frozen=True):
    """Consecutive epochs of another council that one operation copied into this log. The tellers and members named in
    each are those who may sign the next.

    seat: the id of that council's application to this one.
    links: a summary of each epoch, in order. Their fields `people` and `nodes` are not set, since `shown` has these.
    shown: the digest of an epoch -> how many people that council then had, and the keys of their nodes. This only has
        the epochs whose list of members the operation included.
    """

    seat: bytes
    links: tuple[EpochLink, ...]
    shown: dict[bytes, ShownRoll]


@dataclass(frozen=True, slots=True)
class SeatOperation:
    """A `seat.apply` or `seat.carry` operation, which copies another council's epochs into this log.

    epoch: the number of this council's epoch on which it builds.
    membership: its author's, if any.
    parts: the contents of its attachments, by index.
    """

    id: bytes
    epoch: int
    membership: Membership | None
    body: Apply | Carry
    deps: tuple[bytes, ...]
    parts: Mapping[int, bytes]


class SeatBook:
    """The epochs of other councils that were copied into one council's log.

    seats: given the number of one of this council's epochs, returns its member councils at that time, as application id
        -> the member council's latest known epoch.
    charters: the charter of each epoch, by its number. Without them, no epoch resumes another.
    """

    def __init__(self, seats: Callable[[int], Mapping[bytes, EpochLink]], charters: Sequence[Charter] = ()) -> None:
        self._seats = seats
        self._charters = charters
        self.carried: dict[bytes, CarriedEpochs] = {}
        """An operation -> the epochs of another council that it copied into the log, if it had an effect."""
        self.vain: dict[bytes, bytes] = {}
        """An operation that should have copied epochs into the log, but had no effect -> the seat that it named."""

    def take_in(self, paper: SeatOperation) -> CarriedEpochs | Refusal:
        """Validate an operation (`paper`) that copies another council's epochs, and store them.

        Return these epochs, or why the operation has no effect.
        """
        carried = self.judge(paper)
        if isinstance(carried, CarriedEpochs):
            self.carried[paper.id] = carried
        elif isinstance(paper.body, Carry):
            self.vain[paper.id] = paper.body.seat
        return carried

    def judge(self, paper: SeatOperation) -> CarriedEpochs | Refusal:
        """Check an operation (`paper`) that copies another council's epochs into this log.

        Return these epochs, or why it has no effect. An application for a seat has to be published by a member. Later
        epochs can be copied by anyone who may write.
        """
        if isinstance(paper.body, Apply) and paper.membership is None:
            return Refusal("voice", "a teller's key cannot sign what members say and decide.")
        can_resume = bool(self._charters) and self._charters[paper.epoch].behaviour.resumes_seats
        try:
            seat, starts = self._list_starts(paper)
            epochs = unpack_epochs(paper.parts[paper.body.epochs])
            link = _choose_start(starts, epochs[0][0]) if can_resume and epochs else starts[-1]
            carried = _follow_epochs(seat, link, epochs, can_resume=can_resume)
        except Malformed as error:
            return Refusal(error.rule, error.message)
        if isinstance(paper.body, Carry) and not carried.links:
            return Refusal("carry-epochs", "the operation contains no epoch.")
        if isinstance(paper.body, Apply):
            return CarriedEpochs(seat, (link.bare(), *carried.links), carried.shown | _get_founding_roll(link))
        return carried

    def is_application(self, operation: bytes) -> bool:
        """Return whether an operation is a valid application by another council to become a member of this one."""
        return operation in self.carried and self.carried[operation].seat == operation

    def rivals(self, seat: bytes) -> list[tuple[EpochLink, ...]]:
        """Return a member council's conflicting epochs, in groups that share an epoch number.

        There should be only one for each number, but the council's tellers signed them all.

        seat: the id of the council's application.
        """
        links_by_number: dict[int, dict[bytes, EpochLink]] = {}
        for carried in self.carried.values():
            for link in carried.links if carried.seat == seat else ():
                links_by_number.setdefault(link.number, {})[link.digest] = link
        return [
            tuple(links[digest] for digest in sorted(links))
            for _, links in sorted(links_by_number.items())
            if len(links) > 1
        ]

    def discard(self, operation: bytes) -> None:
        """Forget the epochs of another council that an operation copied into this log, if any.

        operation: the id of an operation that the log no longer keeps.
        """
        self.carried.pop(operation, None)
        self.vain.pop(operation, None)

    def _list_starts(self, operation: SeatOperation) -> tuple[bytes, tuple[EpochLink, ...]]:
        """Return the application's id, and the epochs that an operation may continue.
        Raises `Malformed` without any.
        """
        body = operation.body
        if isinstance(body, Apply):
            link = read_founding_link(decode_envelope(operation.parts[body.founding]))
            if isinstance(link, Refusal):
                raise Malformed(link.rule, link.message)
            return operation.id, (link,)
        if body.after is not None:
            before = self.carried.get(body.after)
            if before is None or body.after not in operation.deps or before.seat != body.seat:
                raise Malformed(
                    "carry-after", "the epochs that it continues belong to another seat, or are not among its deps."
                )
            return body.seat, before.links
        seats = self._seats(operation.epoch)
        if body.seat not in seats:
            raise Malformed(
                "carry-seat", "that council has no seat here. Name the operation that brought its epochs before."
            )
        return body.seat, (seats[body.seat],)


def _choose_start(starts: tuple[EpochLink, ...], record: bytes) -> EpochLink:
    """Return the epoch that a record follows, or else the last. A backup can be older than the application's end."""
    try:
        previous = read_record(record).previous
    except Malformed as error:
        raise Malformed("seat-record", error.message) from error
    return next((link for link in starts if link.digest == previous), starts[-1])


def _get_founding_roll(link: EpochLink) -> dict[bytes, ShownRoll]:
    return {link.digest: ShownRoll(link.people or 0, link.nodes)}


def _follow_epochs(
    seat: bytes, link: EpochLink, epochs: list[tuple[bytes, bytes, RollSummary | None]], *, can_resume: bool
) -> CarriedEpochs:
    """Verify a chain of another council's epochs, each against the one before, and return them parsed.

    Raises `Malformed` with the rule that the first invalid one breaks.

    seat: the id of that council's application to join this one.
    link: the epoch before the first one.
    epochs: `(record, signatures, summary of its members or None)` for each epoch.
    """
    links: list[EpochLink] = []
    shown: dict[bytes, ShownRoll] = {}
    link = link.bare()
    for record, signatures, roll in epochs:
        step = follow_epoch(link, record, signatures, roll)
        if isinstance(step, Refusal):
            raise Malformed(step.rule, step.message)
        link = step if can_resume else replace(step, resumes=frozenset())
        links.append(link)
        if roll is not None and roll.digest == link.roll:
            shown[link.digest] = ShownRoll(roll.people, roll.nodes, roll.has_seats)
    return CarriedEpochs(seat, tuple(links), shown)


def unpack_epochs(part: bytes) -> list[tuple[bytes, bytes, RollSummary | None]]:
    """Parse an attachment with a council's epochs. Raises `Malformed` unless it is well formed.

    Return `(record, signatures, summary of the members or None)` for each epoch.
    """
    value = decode(part, MAX_PARTS)
    epochs: list[tuple[bytes, bytes, RollSummary | None]] = []
    if type(value) is not list or len(value) > MAX_CARRIED:
        raise Malformed("carry-epochs", f"the part is not a list of at most {MAX_CARRIED} epochs.")
    for item in value:
        if type(item) is not list or len(item) != 3 or type(item[0]) is not bytes or type(item[1]) is not bytes:
            raise Malformed("carry-epochs", "an epoch consists of its record, its signatures, and a roll or null.")
        if item[2] is not None and type(item[2]) is not bytes:
            raise Malformed("carry-epochs", "a roll has to be in its canonical encoding.")
        epochs.append((item[0], item[1], None if item[2] is None else read_roll(item[2])))
    return epochs


@dataclass(frozen=True, slots=True)
class CarriedEpochPool:
    """The epochs that were copied into this council's log from another one and that no epoch of this council has
    applied yet.

    links: the digest of an epoch -> the epoch, and the lowest id of the operations that copied it.
    shown: the digest of an epoch -> how many people that council then had, and the keys of their nodes, if its list of
        members was copied too.
    """

    links: Mapping[bytes, tuple[EpochLink, bytes]] = field(default_factory=dict)
    shown: Mapping[bytes, ShownRoll] = field(default_factory=dict)

    def taking(self, operation: bytes, carried: CarriedEpochs) -> "CarriedEpochPool":
        """Return a copy of this set of another council's epochs, with those in `carried` added.

        operation: the id of the operation that copied them into this council's log.
        """
        links = dict(self.links)
        for link in carried.links:
            known, reason = links.get(link.digest, (link, operation))
            # A copy that was carried under older rules resumes nothing.
            links[link.digest] = (known if known.resumes else link, min(operation, reason))
        return CarriedEpochPool(links, {**self.shown, **carried.shown})

    def onwards(self, tip: EpochLink, believed: bytes | None) -> list[tuple[EpochLink, bytes]]:
        """Return another council's epochs after `tip` in order, each with the operation that copied it.

        If the other council's tellers signed two epochs with one number, the one with the lower digest is followed. Any
        rule would do, as long as all nodes use the same. Where none follows, one that resumes is taken.

        tip: an earlier epoch of the same council.
        believed: the digest of an epoch whose new tellers this council decided to recognize. It comes first, so that
            the old tellers cannot get ahead of it.
        """
        chain: list[tuple[EpochLink, bytes]] = []
        successors = self._index_successors()
        while candidates := [
            (link.digest != believed, link.previous != tip.digest, link.digest)
            for link in successors.get(tip.digest, ())
            if link.digest == believed or _is_signed_by_tellers(link, tip)
        ]:
            link, reason = self.links[min(candidates)[-1]]
            tip = self._add_people(link, tip)
            chain.append((tip, reason))
        return chain

    def replaces(self, epoch: bytes) -> bool:
        """Return whether `believe` can name this digest: that of an epoch here which members signed,
        or which resumes.
        """
        return epoch in self.links and (self.links[epoch][0].by_members or bool(self.links[epoch][0].resumes))

    def is_rescue(self, epoch: bytes, tip: EpochLink) -> bool:
        """Return whether the members of `tip` signed the epoch with this digest, and none of them is a council."""
        if epoch not in self.links:
            return False
        link, _ = self.links[epoch]
        return link.by_members and link.previous == tip.digest and not self.shown[epoch].has_seats

    def ahead(self, tip: EpochLink) -> "CarriedEpochPool":
        """Return a copy of this pool with only the epochs that descend from `tip`, by following or resuming.

        The dropped epochs remain in the log.
        """
        successors = self._index_successors()
        unvisited = [tip]
        reached_digests: set[bytes] = set()
        while unvisited:
            found = successors.pop(unvisited.pop().digest, [])
            reached_digests.update(link.digest for link in found)
            unvisited += found
        links = {digest: self.links[digest] for digest in sorted(reached_digests)}
        return CarriedEpochPool(links, {digest: roll for digest, roll in self.shown.items() if digest in links})

    def _index_successors(self) -> dict[bytes, list[EpochLink]]:
        """Map a digest to the epochs that follow or resume it. Each contains that digest, so there are no cycles."""
        successors: dict[bytes, list[EpochLink]] = {}
        for link, _ in self.links.values():
            for digest in link.resumes | {link.previous}:
                successors.setdefault(digest, []).append(link)
        return successors

    def begin(self) -> EpochLink | None:
        """Return epoch 0 of a council that applies to become a member of this one.

        None if it is not among the states that were copied into this log and are not applied yet.
        """
        for link, _ in self.links.values():
            if link.number == 0:
                return self._add_people(link, link)
        return None

    def _add_people(self, link: EpochLink, previous: EpochLink) -> EpochLink:
        """Return another council's epoch (`link`) with its number of people and its nodes filled in.

        They come from its list of members if that was copied too, and otherwise from `previous`, the previous state.
        """
        roll = self.shown.get(link.digest)
        if roll is None:
            return replace(
                link,
                people=previous.people,
                nodes=previous.nodes,
                counted=previous.counted,
                has_seats=previous.has_seats,
            )
        return replace(link, people=roll.people, nodes=roll.nodes, counted=link.number, has_seats=roll.has_seats)


def _is_signed_by_tellers(link: EpochLink, tip: EpochLink) -> bool:
    """Return whether the tellers of `tip` signed an epoch that follows or resumes it."""
    if link.previous == tip.digest:
        return not link.by_members
    return (link.profile, link.tellers) == (tip.profile, tip.tellers)
