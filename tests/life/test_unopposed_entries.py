"""Tests: an accounting entry counts after three days without objection, whatever happens in the meantime."""

import pytest

from tests.life.stories import commune_after

COUNTS = {
    "no one says anything": "Ada help_ Ben; Ada a_day - 3",
    "the author leaves in between": "Ada help_ Ben; Ada a_day; Ada leave; Cyd a_day - 3",
    "the debtor leaves afterwards": "Ada help_ Ben; Ada a_day - 3; Ben leave; Ada a_day - 1",
    "the debtor was away, and has been back for three days": "Ben away; Ada help_ Ben; Ada a_day - 4; Ben back; Ada a_day - 3",
    "the debtor got a new phone": "Ada help_ Ben; Ben new_phone; Ada a_day - 4",
    "the counting computer is on for an hour a day": "Ada hour_a_day; Ada help_ Ben; Ada a_day - 5",
    "the debtor objects too late": "Ada help_ Ben; Ada a_day - 3; Ben no 1",
    "the debtor objects and then confirms it": "Ada help_ Ben; Ben no 1; Ben yes 1",
}
WAITS = {
    "two days have passed": "Ada help_ Ben; Ada a_day - 1",
    "the debtor objects": "Ada help_ Ben; Ada a_day; Ben no 1; Ada a_day - 5",
    "a neighbour objects": "Ada help_ Ben; Ada a_day; Cyd no 1; Ada a_day - 5",
    "the author withdraws it": "Ada help_ Ben; Ada a_day; Ada no 1; Ada a_day - 5",
    "the debtor is away for the three days": "Ada help_ Ben; Ben away; Ada a_day - 5",
    "the debtor leaves in between": "Ada help_ Ben; Ada a_day; Ben leave; Ada a_day - 5",
    "the counting computer is off": "Ada help_ Ben; Ada off; Ada a_day - 5",
    "the counting computer starts with a date that is a month ahead": "Ada help_ Ben; Ada a_day; Ada wrong_start - 3",
}


@pytest.mark.parametrize(
    ("story", "counts"),
    [
        pytest.param(story, counts, id=name)
        for stories, counts in ((COUNTS, True), (WAITS, False))
        for name, story in stories.items()
    ],
)
def test_entry_counts_if_no_one_objects(story: str, counts: bool) -> None:
    c = commune_after(story)
    (entry,) = c.council.book.entries()
    assert c.council.book.counts(entry.id) == counts
