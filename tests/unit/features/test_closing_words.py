"""A closing of the accounts names each entry that it confirms, with its unit and all its accounts."""

import pytest

from folkmoot.features.accounts.queries import check_closing_report
from folkmoot.features.year.closing_queries import describe_closings, list_riders
from folkmoot_protocol.council.units import MINUTES
from tests.attacks.councils import found_with_members
from tests.life.commune import MemoryService
from tests.life.predictions.proposals import attach_closings
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import Person
from tests.support.harness.step_counter import count_instructions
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


def test_a_flood_of_closings_costs_no_passes_and_hides_no_entry():
    ada = Person("Ada")
    ben = Person("Ben")

    def count_steps(entries: int) -> int:
        world = found_with_members("Ben", "Cyd", "Dov")[0]
        for _ in range(entries):
            write_entry(world, ada, (ben, 60), (ada, -60))
        waiting = write_entry(world, ben, (ben, 30), (ada, -30))
        version = world.proposal(ben)
        for number in range(25):
            world.say(ben, "book.close", {"on": version, "balances": bytes([number]) * 32}, (version,))
        council = world.council
        assert not council.book.counts(waiting)
        with count_instructions() as counter:
            check_closing_report(council, council.discussion.proposals[version], None)
            riders = list_riders(council, version, lambda _: True)
        is_named.append(waiting in riders[0].confirmed)
        return counter.steps

    is_named = list[bool]()
    assert count_steps(30) < 2 * count_steps(1)
    assert all(is_named)
