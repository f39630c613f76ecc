"""Read a council's shared lists, such as the shopping list: their items, and who has taken on each."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final, NamedTuple

from node.api.messages.attachments import attachment_text
from node.api.messages.people import PeopleNames
from node.api.schemas.people import PersonAnswer
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.household.lists import ListItem
from protocol.council.operations.lists import ItemState
from protocol.ids import Membership, format_operation_id

_MAX_TITLE: Final = 200
_PROMISED: Final = ("watering", "bringing")
"""The lists on which people promise to do or bring something later.

If someone leaves the council, what they had taken is free again.
"""


class ListedItem(NamedTuple):
    """An item on a list, as the reader sees it.

    title: None if it has not arrived yet.
    by: the person who added it.
    who: the person who has taken it.
    mark: the state that the item gets if the reader presses the button beside it, such as taken; None if there is no
        button.
    """

    item: str
    title: str | None
    by: PersonAnswer
    who: PersonAnswer | None
    mark: ItemState | None


def list_items(
    service: CouncilService, council: Council, names: PeopleNames, to: str, me: Membership
) -> list[ListedItem]:
    """Return the items on the list with the name `to`, in the order in which they were added, as `me` sees them."""
    return [
        ListedItem(
            format_operation_id(one.id),
            _read_title(service, council, one),
            names.person(one.by),
            None if one.who is None else names.person(one.who),
            _choose_mark(one, me),
        )
        for one in iterate_items(council, to)
    ]


def iterate_items(council: Council, to: str) -> Iterator[ListItem]:
    """Yield the items that are now on the list with the name `to`, without those that their authors erased."""
    for one in council.lists.all():
        if one.added.to == to and not one.is_gone and one.added.title not in council.erased(one.id):
            has_left = to in _PROMISED and one.who not in council.head.members
            yield replace(one, who=None, since=None) if has_left else one


def _read_title(service: CouncilService, council: Council, one: ListItem) -> str | None:
    title = attachment_text(service, council, one.id, one.added.title)
    return None if title is None else " ".join(title.split())[:_MAX_TITLE]


def _choose_mark(item: ListItem, me: Membership) -> ItemState | None:
    """Return the state that the reader's button would give a list item, such as `taken`. None if there is no button.

    Anyone can tick off items on the shopping list. On the other lists, members take free items and give them back. On
    the lists for borrowing and watering, members can also remove their own items.
    """
    to = item.added.to
    if to == "shopping":
        return "taken" if item.who is None else "free"
    if item.by == me and to == "watering":
        return "gone"
    if item.by == me and to == "lending":
        return "gone" if item.who is None else "free"
    if item.who is None:
        return "taken"
    return "free" if item.who == me else None
