"""A closing of the accounts names each entry that it confirms, with its unit and all its accounts."""

import pytest

from node.features.year.closing_queries import describe_closings
from protocol.council.units import MINUTES
from tests.life.commune import MemoryService
from tests.life.predictions.proposals import attach_closings
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune


@pytest.mark.parametrize(
    ("entry", "words"),
    [
        (("EUR", (CLEO, 87_300), (BEN, -87_300)), "Ben owes Cleo €873.00."),
        ((MINUTES, (CLEO, 60), (ADA, -60)), "Ada owes Cleo 1 hour."),
        ((MINUTES, (CLEO, 30), (None, -30)), "Cleo gave all of us 30 minutes."),
        (
            ("EUR", (CLEO, 900), (("ours", "Roof"), -700), (("home", "Flat 7"), -200)),
            "Cleo gave Flat 7 (€2.00) and Roof (€7.00) €9.00.",
        ),
    ],
)
def test_a_closing_words_its_entries_as_the_accounts_do(entry, words):
    us = Commune()
    report = attach_closings(us, [entry])["version"]
    _, line = describe_closings(MemoryService(us), us.council, report)
    assert line == f"It confirms this entry, even if someone disputes it: {words}"
