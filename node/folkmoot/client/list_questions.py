"""Find and answer a vote above that a council's members answer with lists. Its own log need not be here."""

from typing import TYPE_CHECKING, Any

from folkmoot.client.connection import Client
from folkmoot.client.passed_questions import fetch_asked_item
from folkmoot.support.name_matching import is_whole_title
from folkmoot.views.schemas import Resolved
from folkmoot.views.schemas.asked import AskedItem, AskedLine
from folkmoot_protocol.ids import parse_operation_id

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.seats import Instruct


def fetch_list_item(client: Client, council: str, ballot: str) -> AskedItem | None:
    """Return the vote with this id if it has a `route` from a council, and otherwise None."""
    item = fetch_asked_item(client, council, ballot)
    return item if item is not None and item.route is not None else None


def find_list_item(client: Client, council: str, query: str) -> AskedItem | None:
    """Do as `fetch_list_item` for a part of a title, or the start of an id. None unless it names one open ballot."""
    matches = client.get("/v1/resolve", list[Resolved], what=query, kind="ballot")
    titles = {one.id: one.title for one in matches if one.open and one.council != council}
    if not titles:
        lines = client.get(f"/v1/councils/{council}/asked", list[AskedLine], what=query)
        titles = {one.id: one.title for one in lines if one.open and one.takes_lists}
    meant = [id for id, title in titles.items() if is_whole_title(title or "", query)] or list(titles)
    return fetch_list_item(client, council, meant[0]) if len(meant) == 1 else None


def build_list_answer(item: AskedItem, choice: Any) -> "Instruct":
    """Return the instruction that answers such a vote. choice: as `read_choice` returns it."""
    from folkmoot.formats.parsing.choice import normalize_choice
    from folkmoot.formats.parsing.pledges import restore_question
    from folkmoot_protocol.council.operations.seats import Instruct

    assert item.route is not None
    # Only equal bytes are counted together.
    normal = normalize_choice(restore_question(item.route.question), choice)
    return Instruct(parse_operation_id(item.route.parent), parse_operation_id(item.id), [(1, 1, normal)])
