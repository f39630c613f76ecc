"""Find a vote above that a council's members answer with lists, from any number of tiers up."""

from node.client.connection import Client
from node.client.passed_questions import fetch_asked_item
from node.support.name_matching import is_whole_title
from node.views.schemas import Resolved
from node.views.schemas.asked import AnswerRoute


def fetch_route(client: Client, council: str, ballot: str) -> AnswerRoute | None:
    """Return how a council answers the ballot with this id. None unless that takes tallies."""
    item = fetch_asked_item(client, council, ballot)
    return None if item is None else item.route


def find_route(client: Client, council: str, query: str) -> AnswerRoute | None:
    """Do as `fetch_route` for a part of a title, or the start of an id. None unless it names just one open ballot."""
    matches = client.get("/v1/resolve", list[Resolved], what=query, kind="ballot")
    above = [one for one in matches if one.open and one.council != council]
    meant = [one for one in above if is_whole_title(one.title or "", query)] or above
    return fetch_route(client, council, meant[0].id) if len(meant) == 1 else None
