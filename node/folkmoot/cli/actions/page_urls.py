"""Find the addresses at which members open a council's pages on their phones."""

from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas.hall import HallAnswer


def find_ballot_url(client: Client, council: str, ballot: str) -> str | None:
    """Return the address where members vote with their phones, or None if phones cannot open this node's pages."""
    return find_page_url(client, council, f"b/{ballot}")


def find_page_url(client: Client, council: str, page: str) -> str | None:
    """Do as `find_ballot_url` for any page, given its address below the council's."""
    try:
        hall = client.get("/v1/hall", HallAnswer)
    except Refused:
        return None  # the node has no hall
    return None if hall.phone_url is None else f"{hall.phone_url}/c/{council}/{page}"
