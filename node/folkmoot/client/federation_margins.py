"""Ask the node whether a council's federations can still decide."""

from folkmoot.client.connection import Client
from folkmoot.views.schemas.federation_margin import FederationMarginAnswer


def fetch_federation_margins(client: Client, council: str) -> list[FederationMarginAnswer]:
    """Return the margins of a council with seats, and of its parents."""
    return client.get(f"/v1/councils/{council}/seats/margins", list[FederationMarginAnswer])
