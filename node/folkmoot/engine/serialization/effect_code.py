"""The short code of a proposed change, which pages and commands show alike."""

from collections.abc import Mapping
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import digest


def format_effect_code(effect: Mapping[str, Any]) -> str:
    """Return the code by which people compare what words cannot say about an effect, such as its keys."""
    terms: object = effect
    if effect["kind"] == "tellers":
        terms = [effect["profile"], sorted((teller["key"] + teller["node"]).hex() for teller in effect["tellers"])]
    return digest(encode(terms))[:8].hex("-", 2)
