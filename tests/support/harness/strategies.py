"""Shared Hypothesis strategies: values that CBOR can encode, random orders, and whole councils."""

from typing import Any

from hypothesis import settings
from hypothesis import strategies as st

from folkmoot_protocol.council.rules import RULES_BY_VERSION
from tests.support.councils.council_steps import STEPS, play_steps

__all__ = ["letters", "limit_examples", "orders", "steps", "texts", "values", "versions", "villages"]

letters = st.characters(exclude_categories=["Cs"])
"""All characters that UTF-8 can encode.

Hypothesis would use the same ones by default, but would first spend five seconds in each process on finding them.
"""

texts = st.text(letters, max_size=12)
"""Text that UTF-8 can encode."""


def limit_examples(examples: int) -> settings:
    """Limit a slow test to this many examples, even if the profile asks for more."""
    return settings(max_examples=min(examples, settings.default.max_examples))


_leaves = st.none() | st.booleans() | st.integers(-(1 << 63), (1 << 64) - 1) | st.binary(max_size=40) | texts

values: st.SearchStrategy[Any] = st.recursive(
    _leaves, lambda inner: st.lists(inner, max_size=4) | st.dictionaries(texts, inner, max_size=4), max_leaves=20
)
"""Values that the program's CBOR codec can encode."""

orders = st.randoms(use_true_random=False)
"""Random generators, with which tests shuffle and split operations."""

_number = st.integers(0, 255)
steps = st.lists(
    st.tuples(st.integers(0, len(STEPS) - 1), st.sampled_from((0, 0, 1, 2)), _number, _number, _number),
    min_size=1,
    max_size=25,
)
"""Steps of a random council, as `tests.support.councils.council_steps` describes them."""

versions = st.sampled_from(list(RULES_BY_VERSION)[::-1])
"""Versions of the rules. A failing example shrinks towards the newest."""

villages = st.builds(play_steps, steps, versions)
"""Random councils under any version of the rules, each with every operation that was ever written in it."""
