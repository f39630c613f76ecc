"""Ask the node for the change of tellers that it has prepared."""

from node.api.schemas.teller_exchange import TellerExchangeAnswer
from node.client.connection import Client, UnknownPath


def fetch_teller_exchange(client: Client, council: str) -> TellerExchangeAnswer:
    """Return the node's advice on a council's tellers. A node that still runs an earlier release has none."""
    try:
        return client.get(f"/v1/councils/{council}/teller-exchange", TellerExchangeAnswer)
    except UnknownPath:
        return TellerExchangeAnswer(reasons=[])
