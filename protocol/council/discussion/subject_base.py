"""The base class for areas in which members sign operations but make no decisions, such as tasks or group orders.

These operations can arrive in any order, and each is validated only against the operations on which it builds. They do
not affect the state on which nodes have to agree, so a node may ignore an area that it does not know. To add one, write
a subclass, list its kinds in `operations/kinds.py`, and register it in `OperationFold`.
"""

from abc import ABC, abstractmethod
from typing import Any, ClassVar, Generic, TypeVar

from ...errors import Refusal
from ...ids import Membership
from ..operations.base import Body

__all__ = ["Subject"]

B = TypeVar("B", bound=Body)


class Subject(ABC, Generic[B]):
    """The base class for the operations of one council about one topic on which members decide nothing, such as the
    rota.

    sorts: the classes of these operations' bodies.
    record: the class of the objects that `add` accepts. It is called with an operation's id, depth, time, author and
        body.
    teller_sorts: those of `sorts` that tellers sign and members cannot. Their author is the teller's key.
    """

    sorts: ClassVar[tuple[type[Body], ...]]
    teller_sorts: ClassVar[tuple[type[Body], ...]] = ()
    record: ClassVar[type[Any]]

    @abstractmethod
    def judge(self, body: B, deps: tuple[bytes, ...], author: Membership, owner: Membership | None) -> Refusal | None:
        """Check a new operation against the rules of this topic, such as the rota. Return None if it is valid.

        Otherwise return why it has no effect.

        deps: the ids of the operations on which it directly builds.
        owner: the author of the operation to which `body.on` refers, if there is one.
        """

    @abstractmethod
    def add(self, said: Any) -> None:
        """Update the state of this topic, such as the rota, with an operation that `judge` found valid.

        said: the operation, as an instance of `record`.
        """

    @abstractmethod
    def discard(self, operation: bytes) -> None:
        """Undo `add` for the operation with this id, because the council's log no longer keeps it.

        This is also called for operations that were never added to this topic, and must then do nothing.
        """
