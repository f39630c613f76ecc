"""The bodies (fields) of operations about lists that all members add to, such as the shopping list."""

from typing import Annotated, Final, Literal

import msgspec

from .base import Body, Bytes32, Index

__all__ = ["LIST_BODIES", "LIST_KINDS", "ItemState", "ListAdd", "ListMark"]

ItemState = Literal["taken", "free", "gone"]


class ListAdd(Body, frozen=True):
    """`list.add`: a new item on one of the council's lists.

    to: the list, such as `shopping`.
    title: the item in its author's words.
    """

    to: Annotated[str, msgspec.Meta(min_length=1, max_length=40)]
    title: Index


class ListMark(Body, frozen=True):
    """`list.mark`: changes the status of an item on a shared list, such as the shopping list.

    state: `taken` if the author has bought, borrowed or taken on the item, `free` if no one has it any more, or `gone`
        to remove it from the list.
    """

    item: Bytes32
    state: ItemState


LIST_KINDS: Final[dict[str, type[Body]]] = {"list.add": ListAdd, "list.mark": ListMark}

LIST_BODIES: Final = (ListAdd, ListMark)
