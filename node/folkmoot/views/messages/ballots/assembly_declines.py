"""Explain the tellers' reasons for declining an assembly's vote that the API only gives as codes."""

from collections.abc import Collection
from typing import Final

ASSEMBLY_DECLINES: Final = {
    "called off": "the assembly was cancelled",
    "item": "this item already has another vote, or a result",
}


def explain_decline(status: str, rules: Collection[str | None]) -> str:
    """Return the API's `status` of a declined ballot, or words for people if that would show a code.

    rules: the reasons that the tellers gave.
    """
    reason = next((text for rule, text in ASSEMBLY_DECLINES.items() if rule in rules), None)
    return status if reason is None else f"not accepted by the tellers, because {reason}"
