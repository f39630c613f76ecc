"""Passes: arguments that members tell a council above, and their copies in its log. They decide nothing."""

from collections import Counter
from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from ...codec import encode
from ...errors import Refusal
from ...ids import Membership, digest
from ...log.operation import ContentRef
from ..charter import Charter
from ..epoch.branch import Branch, BranchEpoch
from ..epoch.record import GoverningOperation
from ..operation_outcomes import AttachmentsErased
from ..operations.talks import MAX_ARGUMENT_LENGTH, Pass
from .proposals import Discussion

__all__ = ["MAX_ARGUMENTS", "Argument", "Passes"]

MAX_ARGUMENTS: Final = 20
"""How many arguments of one commune on one subject are carried and shown."""


@dataclass(frozen=True, slots=True)
class Argument:
    """A `talk.pass` that has an effect.

    time: when it was signed, by its author's clock, ms.
    author: the member who signed it, or the seat for which a node did.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: Pass

    @property
    def onward_source(self) -> bytes:
        """The `source` of its copy in the parent's log. It covers the seat, so that no seat can end another's."""
        return self.body.source if self.body.seat is None else digest(encode([self.body.seat, self.body.source]))


class Passes:
    """The passes in one council's log. Those with equal `seat` and `source` are one argument.

    A seat's pass is *late* unless it was absorbed during its teller's term, since a former teller can still build on an
    old epoch. It then belongs to no argument, and counts as ended.

    A council that joins again gets a new seat, so an argument ends in all seats that its council has had.

    charters: the charter of each epoch. This list grows.
    erased: returns the attachments of an operation that its author or the council erased.
    """

    def __init__(
        self,
        discussion: Discussion,
        branch: Branch,
        charters: Sequence[Charter],
        erased: Callable[[bytes], Container[int]],
    ) -> None:
        self._discussion = discussion
        self._branch = branch
        self._charters = charters
        self._erased = erased
        self.operations: dict[bytes, Argument] = {}
        self._copies: dict[tuple[bytes | None, bytes], set[bytes]] = {}
        # The copies that were seen to lack their text, so that checking an argument need not read all of them.
        # They are listed by `_get_origin`.
        self._endings: dict[tuple[bytes | None, bytes], set[bytes]] = {}
        self._attachments: dict[bytes, frozenset[int]] = {}  # Also of the passes without effect.
        self._unabsorbed: dict[bytes, bytes] = {}  # A seat's pass that may yet turn out late -> its signer.

    def judge(self, fact: GoverningOperation, deps: Sequence[bytes], contents: Sequence[ContentRef]) -> Refusal | None:
        """Return why a pass has no effect, or None if it has one."""
        body = fact.body
        assert isinstance(body, Pass)
        if not self._charters[fact.epoch].behaviour.arguments_travel:
            return Refusal("pass-rules", "under this council's rules, arguments cannot be passed on.")
        if body.seat is None:
            comment = self._discussion.remarks.get(body.source) if body.source in deps else None
            if comment is None or comment.author != fact.membership or body.name is not None:
                return Refusal("pass-source", "you can only pass on a comment of your own.")
        elif not _is_teller_node(self._branch.links[fact.epoch], body.seat, fact.author):
            return Refusal("pass-seat", "only a council's counting computers can pass on its arguments.")
        if len(contents) > 2 or any(content.size > 4 * MAX_ARGUMENT_LENGTH for content in contents):
            return Refusal("pass-size", "the argument is too long to be passed on.")
        return None

    def take_in(
        self, fact: GoverningOperation, depth: int, deps: Sequence[bytes], contents: Sequence[ContentRef]
    ) -> Refusal | None:
        """Add a pass, or return why it has no effect."""
        body = fact.body
        refusal = self.judge(fact, deps, contents)
        assert isinstance(body, Pass)
        self._attachments[fact.id] = frozenset(range(len(contents)))
        if refusal is None:
            author = Membership(body.seat or self._discussion.remarks[body.source].author)
            self.operations[fact.id] = Argument(fact.id, depth, fact.time, author, body)
            copies = self._copies.setdefault((body.seat, body.source), set())
            if body.seat is None:
                copies.add(fact.id)
            elif all(_is_teller_node(link, body.seat, fact.author) for link in self._branch.links[fact.epoch :]):
                copies.add(fact.id)
                self._unabsorbed[fact.id] = fact.author
        return refusal

    def note_epoch(self, is_absorbed: Callable[[bytes], bool]) -> list[AttachmentsErased]:
        """Set aside the passes that the latest epoch has made late. Return which words to delete."""
        events = []
        for id, node in sorted(self._unabsorbed.items()):
            if is_absorbed(id):
                del self._unabsorbed[id]
            elif not _is_teller_node(self._branch.links[-1], self.operations[id].author, node):
                self._detach(self.operations[id])
                events += self.note_change(id)
        return events

    def _detach(self, argument: Argument) -> None:
        self._copies[argument.body.seat, argument.body.source].discard(argument.id)
        self._endings.get(self._get_origin(argument), set()).discard(argument.id)
        self._unabsorbed.pop(argument.id, None)

    def _get_origin(self, argument: Argument) -> tuple[bytes | None, bytes]:
        """Return the council that sent an argument, or None for a member's own, and its source."""
        council = None if argument.body.seat is None else self._branch.people[argument.author].person
        return council, argument.body.source

    def _is_late(self, argument: Argument) -> bool:
        return argument.id not in self._copies[argument.body.seat, argument.body.source]

    def discard(self, operation: bytes) -> None:
        """Forget the pass with this id, if there is one that has an effect."""
        if (argument := self.operations.pop(operation, None)) is not None:
            self._detach(argument)
            del self._attachments[operation]

    def copies(self, seat: bytes | None, source: bytes) -> list[Argument]:
        """Return the passes of one argument, in the order of the log. `seat` is None for a member's own."""
        return sorted((self.operations[id] for id in self._copies.get((seat, source), ())), key=_get_order)

    def is_ended(self, argument: Argument) -> bool:
        """Return whether one of an argument's passes has no text, or its text or its comment was erased."""
        seat = argument.body.seat
        source = argument.body.source
        if seat is None and self._discussion.remarks[source].text in self._erased(source):
            return True
        endings = self._endings.get(self._get_origin(argument), ())
        return self._is_late(argument) or any(map(self._lacks_text, endings))

    def _lacks_text(self, operation: bytes) -> bool:
        index = self.operations[operation].body.text
        return index is None or index in self._erased(operation)

    def arguments(self) -> list[Argument]:
        """Return the first pass of each argument, ended or not, in the order of the log."""
        return sorted((first for key in self._copies for first in self.copies(*key)[:1]), key=_get_order)

    def about(self, council: bytes, *on: bytes) -> list[Argument]:
        """Return the arguments that stand on one subject, in the order of the log.

        These are each member's last one, and each seat's first `MAX_ARGUMENTS`, without those that have ended. What a
        seat repeats for its own member councils is not counted.

        on: the operations of `council` that count as the subject.
        """
        return self.select([one for one in self.arguments() if one.body.council == council and one.body.on in on])

    def select(self, arguments: Sequence[Argument]) -> list[Argument]:
        """Return those of all `arguments` on one subject that stand, as `about` describes."""
        last = {one.author: one for one in arguments if one.body.seat is None}
        counts = Counter[bytes | None]()
        standing = []
        for one in arguments:
            if not self.is_ended(one) and (one.body.seat is not None or last[one.author] is one):
                counts[one.body.seat] += one.body.name is None
                if one.body.name is not None or counts[one.body.seat] <= MAX_ARGUMENTS:
                    standing.append(one)
        return standing

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return all attachments of a pass that has ended or has no effect, and none of any other operation."""
        if (argument := self.operations.get(operation)) is not None and not self.is_ended(argument):
            return frozenset()
        return self._attachments.get(operation, frozenset())

    def note_change(self, operation: bytes) -> list[AttachmentsErased]:
        """Note that a pass arrived, or that part of any operation was erased. Return which passes' words to delete."""
        argument = self.operations.get(operation)
        affected = {operation, *self._copies.get((None, operation), ())}
        if argument is not None and not self._is_late(argument) and self._lacks_text(operation):
            council, source = self._get_origin(argument)
            if argument.body.text is not None or not self.is_ended(argument):
                seats: Iterable[bytes | None] = [None] if council is None else self._branch.seats_of(council)
                affected = {id for seat in seats for id in self._copies.get((seat, source), ())}
            self._endings.setdefault((council, source), set()).add(operation)
        return [AttachmentsErased(id, indices) for id in sorted(affected) if (indices := self.erased(id))]


def _is_teller_node(epoch: BranchEpoch, seat: bytes, node: bytes) -> bool:
    row = epoch.members.get(Membership(seat))
    return row is not None and row.seat is not None and node in row.nodes


def _get_order(argument: Argument) -> tuple[int, bytes]:
    return argument.depth, argument.id
