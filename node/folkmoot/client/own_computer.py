"""Tell a delegate's own computer, which gets her reading passes unasked, from one that she shares."""

from typing import TYPE_CHECKING

from folkmoot.client.connection import Client
from folkmoot.client.reading_passes import list_readings
from folkmoot.views.schemas import ListedNode, MemberAnswer, NodeAnswer
from folkmoot.views.schemas.reading_passes import ReadingAnswer

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Keystore


def is_own_computer(client: Client, keystore: "Keystore", person: str) -> bool:
    """Return whether only the person with this `did:key` has a key here and lists this node.

    A computer that counts for other people is taken to be their hall.
    """
    if len(keystore.names()) > 1:
        return False
    node = client.get("/v1/node", NodeAnswer)
    owners = set[str]()
    for line in (one for one in node.councils if one.current):
        path = f"/v1/councils/{line.council}"
        counts = any(one.teller and one.peer == node.peer for one in client.get(f"{path}/nodes", list[ListedNode]))
        roll = client.get(f"{path}/roll", list[MemberAnswer])
        owners |= {one.person for one in roll if not one.sits and (counts or node.peer in one.nodes)}
    return owners == {person}


def list_unread(client: Client, person: str) -> list[ReadingAnswer]:
    """List the councils in which a person is a delegate, and which the node does not read yet."""
    return [row for row in list_readings(client, person) if row.state != "reading"]


def is_pass_due(client: Client, keystore: "Keystore", person: str) -> bool:
    """Return whether to sign a person's reading passes without asking her.

    Never while one was replaced, since she has to learn that her key is used elsewhere.
    """
    states = {row.state for row in list_unread(client, person)}
    return "needed" in states and "refused" not in states and is_own_computer(client, keystore, person)
