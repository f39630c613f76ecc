"""Ask the node for the change of tellers that it has prepared, and for what is waiting for them."""

from node.client.connection import Client, UnknownPath
from node.views.schemas.teller_exchange import TellerExchangeAnswer
from node.views.schemas.teller_waits import TellerWait


def fetch_teller_exchange(client: Client, council: str) -> TellerExchangeAnswer:
    """Return the node's advice on a council's tellers. A node that still runs an earlier release has none."""
    try:
        return client.get(f"/v1/councils/{council}/teller-exchange", TellerExchangeAnswer)
    except UnknownPath:
        return TellerExchangeAnswer(reasons=[])


def fetch_teller_waits(client: Client, council: str) -> list[TellerWait]:
    """Return what is waiting for the tellers of a council and its parents.
    A node of an earlier release lists nothing.
    """
    try:
        return client.get(f"/v1/councils/{council}/teller-waits", list[TellerWait])
    except UnknownPath:
        return []
