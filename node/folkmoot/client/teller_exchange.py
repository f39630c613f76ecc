"""Ask the node for the change of tellers that it has prepared, and for what is waiting for them."""

from folkmoot.client.connection import Client
from folkmoot.views.schemas.teller_exchange import TellerExchangeAnswer
from folkmoot.views.schemas.teller_waits import TellerWait


def fetch_teller_exchange(client: Client, council: str) -> TellerExchangeAnswer:
    """Return the node's advice on a council's tellers."""
    return client.get(f"/v1/councils/{council}/teller-exchange", TellerExchangeAnswer)


def fetch_teller_waits(client: Client, council: str) -> list[TellerWait]:
    """Return what is waiting for the tellers of a council and its parents."""
    return client.get(f"/v1/councils/{council}/teller-waits", list[TellerWait])
