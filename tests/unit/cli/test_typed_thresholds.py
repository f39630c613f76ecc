"""Thresholds as people type them."""

import pytest

from folkmoot.cli.actions.motions.charter import parse_threshold
from folkmoot.errors import Refused


@pytest.mark.parametrize("share", ["at_least:0/1", "more_than:0/1", "at_least:1/0"])
def test_a_threshold_with_a_zero_is_refused_in_plain_words(share: str) -> None:
    with pytest.raises(Refused, match="both numbers have to be 1 or more") as refusal:
        parse_threshold(f"adoption={share}")
    suggested = refusal.value.message.rpartition(" ")[2].rstrip(".")
    assert parse_threshold(f"adoption={suggested}") == ("adoption", ["at_least", 1, 1_000_000])
