"""Tell the node whether it may offer to count the votes of the federations that its councils join."""

from folkmoot.client.connection import Client
from folkmoot.views.schemas.nodes import StaysOnAnswer, StaysOnAsked


def set_stays_on(client: Client, stays_on: bool) -> None:
    """Say whether this computer runs day and night. True sends its offers, and False takes them back."""
    client.put("/v1/node/stays-on", StaysOnAsked(stays_on=stays_on), StaysOnAnswer)
