"""The texts of a much discussed proposal for benchmarks: house rules of 40 paragraphs, and changes to them."""

from random import Random
from typing import Final

__all__ = ["change_rules", "write_rules"]

_PARAGRAPHS: Final = 40
_PEOPLE: Final = ("Every household", "The last one to leave", "A guest", "The treasurer", "Anyone with a key")
_DUTIES: Final = ("sweeps", "locks", "airs", "checks", "may book", "pays for", "tidies", "reports damage to")
_PLACES: Final = ("the workshop", "the laundry", "the roof garden", "the cellar", "the guest room", "the bike shed")
_TIMES: Final = ("within {} days", "for {} hours at most", "after {} days' notice", "{} times a year")


def write_rules(rng: Random) -> list[str]:
    """Return the numbered paragraphs of the rules, each of three sentences."""
    return [f"{n}. {' '.join(_write_sentence(rng) for _ in range(3))}" for n in range(1, _PARAGRAPHS + 1)]


def change_rules(rng: Random, paragraphs: list[str]) -> list[str]:
    """Return the rules with another last sentence in one paragraph."""
    n = rng.randrange(len(paragraphs))
    return [*paragraphs[:n], f"{paragraphs[n].rpartition('. ')[0]}. {_write_sentence(rng)}", *paragraphs[n + 1 :]]


def _write_sentence(rng: Random) -> str:
    when = rng.choice(_TIMES).format(rng.randrange(2, 30))
    return f"{rng.choice(_PEOPLE)} {rng.choice(_DUTIES)} {rng.choice(_PLACES)} {when}."
