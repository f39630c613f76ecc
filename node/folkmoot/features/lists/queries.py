"""Read a council's shared lists, such as the shopping list: their items, and who has taken on each."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import title_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.lists import ListItem
from folkmoot_protocol.council.operations.lists import ItemState
from folkmoot_protocol.ids import Membership, format_operation_id

_MAX_TITLE: Final = 200
_PROMISE_LISTS: Final = ("watering", "bringing")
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
    service: CouncilSource, council: Council, names: PeopleNames, list_name: str, me: Membership
) -> list[ListedItem]:
    """Return the items on a list, in the order in which they were added, as `me` sees them."""
    return [
        ListedItem(
            format_operation_id(item.id),
            _read_title(service, council, item),
            names.person(item.by),
            None if item.who is None else names.person(item.who),
            _choose_mark(item, me),
        )
        for item in iterate_items(council, list_name)
    ]


def iterate_items(council: Council, list_name: str) -> Iterator[ListItem]:
    """Yield the items that are now on a list, without those that their authors erased."""
    for item in council.lists.all():
        if item.added.to == list_name and not item.is_gone and item.added.title not in council.erased(item.id):
            has_left = list_name in _PROMISE_LISTS and item.who not in council.head.members
            yield replace(item, who=None, since=None) if has_left else item


def _read_title(service: CouncilSource, council: Council, item: ListItem) -> str | None:
    title = title_text(service, council, item.id, item.added.title)
    return None if title is None else collapse_spaces(title)[:_MAX_TITLE]


def _choose_mark(item: ListItem, me: Membership) -> ItemState | None:
    """Return the state that the reader's button would give a list item, such as `taken`. None if there is no button.

    Anyone can tick off items on the shopping list. On the other lists, members take free items and give them back. On
    the lists for borrowing and watering, members can also remove their own items.
    """
    list_name = item.added.to
    if list_name == "shopping":
        return "taken" if item.who is None else "free"
    if item.by == me and list_name == "watering":
        return "gone"
    if item.by == me and list_name == "lending":
        return "gone" if item.who is None else "free"
    if item.who is None:
        return "taken"
    return "free" if item.who == me else None


@hooks.find_activity.implement
def find_activity(council: Council) -> bool | None:
    """Return True if members have added to a list."""
    return True if council.lists.changes else None
