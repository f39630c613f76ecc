"""The two inputs with which a `BallotBox` validates a vote or another operation about a ballot.

`BallotOperation` is the parsed operation. `CouncilLookup` has callbacks for the council's members, charter and log.
"""

from collections.abc import Callable, Collection, Container, Mapping, Sequence, Set
from dataclasses import dataclass

from ...errors import Refusal
from ...ids import Membership
from ...log.operation import ContentRef
from ..charter import Charter
from ..epoch.agenda_state import AgendaNotice
from ..epoch.branch import BranchEpoch
from ..epoch.record import BallotAcceptance, Decision, EffectVote
from ..membership.persons import Persons
from ..operations.base import Body
from ..operations.kinds import Effect

__all__ = ["ApplyOperation", "BallotOperation", "CouncilLookup", "IntakeResult"]

IntakeResult = Refusal | Decision | BallotAcceptance | EffectVote | AgendaNotice | None
"""The result of an operation: the reason why it has no effect, or what the council's epochs need to know, or None."""
ApplyOperation = Callable[[], IntakeResult]
"""Applies an operation that was found to have an effect."""


@dataclass(frozen=True, slots=True)
class BallotOperation:
    """An operation about a ballot, such as a vote or a teller's list of votes, as `BallotBox` checks it.

    epoch: the number of the latest epoch on which it builds.
    author: the key that signed it.
    membership: the member to whom that key belonged in that state, if any.
    parts: the contents of its attachments, by index.
    contents: the type, hash and size of each of its contents, from its header; only for operations about assemblies.
    """

    id: bytes
    epoch: int
    time: int
    author: bytes
    membership: Membership | None
    body: Body
    deps: tuple[bytes, ...]
    parts: Mapping[int, bytes]
    contents: tuple[ContentRef, ...] = ()


@dataclass(frozen=True, slots=True)
class CouncilLookup:
    """The callbacks by which a `BallotBox` looks up facts about its council.

    `deps` are the ids of the operations on which an operation directly builds.

    link: returns the epoch with a given number.
    charter: returns the charter of the epoch with a given number.
    version_of: returns the proposal to which a version of a text belongs, or None.
    past_holds: `(deps, ids)` -> whether all ids are among the deps or their ancestors.
    past_meets: `(deps, ids, start)` -> whether any of the ids is among the deps or their ancestors. All of the ids
        build on the operation `start`, so the search can end there.
    judge_effect: `(change, deps)` -> why an operation with these deps cannot propose the change, or None.
    assented: returns the change that a motion or a signature under it supports, and the member who signed.
    """

    link: Callable[[int], BranchEpoch]
    charter: Callable[[int], Charter]
    version_of: Callable[[bytes], bytes | None]
    past_holds: Callable[[Sequence[bytes], Sequence[bytes]], bool]
    past_meets: Callable[[Sequence[bytes], Container[bytes], bytes], bool]
    judge_effect: Callable[[Effect, tuple[bytes, ...]], Refusal | None]
    assented: Callable[[bytes], tuple[Effect, Membership] | None]
    serving: Callable[[], Set[bytes]]
    """Return the keys of all tellers whose terms run now."""
    persons: Persons
    """Which memberships belong to the same person."""
    search_past: Callable[[Sequence[bytes], Collection[bytes]], Set[bytes]] | None = None
    """Does what `past_among` does in a single search. Without it, there is one search for each id."""
    search_tellers_past: Callable[[bytes, Sequence[bytes]], bool] | None = None
    """Does what `teller_builds_on` does without searching the same operations again for each ballot."""

    def teller_builds_on(self, operation: BallotOperation, ids: Sequence[bytes]) -> bool:
        """Return whether a teller's operation, which is in the log, builds on all of `ids`, directly or not."""
        search = self.search_tellers_past
        return self.past_holds(operation.deps, ids) if search is None else search(operation.id, ids)

    def past_among(self, deps: Sequence[bytes], ids: Collection[bytes]) -> Set[bytes]:
        """Return the operation ids in `ids` that are among `deps` or their ancestors in the log."""
        search = self.search_past
        return {id for id in ids if self.past_holds(deps, [id])} if search is None else search(deps, ids)
