"""Lists that all members add to, such as the shopping list. They need no decision to begin, and decide nothing."""

from dataclasses import dataclass, replace

from ...errors import Refusal
from ...ids import Membership
from ..discussion.threads import Threads
from ..operations.lists import LIST_BODIES, ListAdd, ListMark

__all__ = ["ListBody", "ListItem", "ListOperation", "Lists"]

ListBody = ListAdd | ListMark


@dataclass(frozen=True, slots=True)
class ListOperation:
    """A signed operation that adds an item to a shared list, such as the shopping list, or marks one as taken, free or
    gone. `time` is by its author's clock, ms.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: ListBody


@dataclass(frozen=True, slots=True)
class ListItem:
    """An item on a shared list, such as milk on the shopping list.

    by, time: the member who added it, and when (ms).
    added: the fields of the operation that added it.
    who: the member who has bought, borrowed or taken on the item, if any.
    since: when that member did so, in ms.
    is_gone: whether it was removed from the list.
    """

    id: bytes
    by: Membership
    time: int
    added: ListAdd
    who: Membership | None = None
    since: int | None = None
    is_gone: bool = False


class Lists(Threads[ListBody, ListOperation, ListItem]):
    """The items on all of a council's shared lists, such as the shopping list."""

    sorts = LIST_BODIES
    record = ListOperation

    def judge(
        self, body: ListBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return why an operation on a shared list, such as the shopping list, has no effect, or None if it is valid.

        Adding an item is always valid. An operation that changes an item's status must have the item in `deps`.

        deps: the ids of the operations on which it directly builds.
        author, owner: ignored, since any member can change any item's status.
        """
        if isinstance(body, ListAdd):
            return None
        item = self.operations.get(body.item) if body.item in deps else None
        if item is None or not isinstance(item.body, ListAdd):
            return Refusal("list-item", "it does not refer to a list item among its deps.")
        return None

    def all(self) -> list[ListItem]:
        """Return the state of every item, in the order of the log. Do not change the result."""
        return self._every.of((self.changes,), self._list_results)

    def _get_thread_id(self, operation: ListOperation) -> bytes:
        return operation.id if isinstance(operation.body, ListAdd) else operation.body.item

    def _build_result(self, words: list[ListOperation]) -> ListItem:
        first, *marks = words
        assert isinstance(first.body, ListAdd)
        item = ListItem(first.id, first.author, first.time, first.body)
        for mark in marks:
            match mark.body:
                case ListMark(state="taken") if item.who is None:
                    item = replace(item, who=mark.author, since=mark.time)
                case ListMark(state="free"):
                    item = replace(item, who=None, since=None, is_gone=False)
                case ListMark(state="gone"):
                    item = replace(item, is_gone=True)
        return item
