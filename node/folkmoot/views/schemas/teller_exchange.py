"""The change of tellers that a node has prepared for a council."""

from folkmoot.views.schemas.base import Answer


class TellerExchangeAnswer(Answer, frozen=True):
    """Why a council should change its tellers, and a change that keeps those that work.
    It is only this node's advice.
    """

    reasons: list[str]
    """The reasons, as sentences; empty if there is nothing to change."""
    effect: bytes | None = None
    """The change, as canonical CBOR in base64; null if offers are missing."""
    settled: bool = False
    """True if the change is proposed already, or the member councils have refused it."""
    by_signatures: bool = False
    """True if too few tellers have been reachable for a day, so that a motion would not take effect."""
