"""Tests that the benchmarks of the pages still run, on very small councils. No times are checked."""

import gc

import pytest

from bench import book, years
from bench._asked import find_revised_proposal
from bench._years import Commune


@pytest.fixture(autouse=True)
def collect_garbage_again():
    """Undo that the benchmarks exempt all objects from garbage collection, as a node does after its start."""
    yield
    gc.unfreeze()


@pytest.mark.slow
def test_years_gets_an_answer_from_every_page_and_every_route_of_the_api(tmp_path, monkeypatch):
    """If a new route fails here, give its placeholder a value in `bench/_asked.py`, or list it there as unused."""
    monkeypatch.setattr(years, "_REPEATS", 1)
    result = years._create_and_measure(tmp_path / "home", 1, 0.001)
    assert {"…/p/{proposal}", "API …/proposals/{proposal}"} <= result["pages"].keys()
    assert "the first after a comment" in years.table({"one": result, "ten": result})


def test_the_house_rules_of_years_have_the_stated_size():
    """One more comment is on the talk that follows them."""
    council = Commune(1, 0.001).council
    rules = find_revised_proposal(council)
    assert len(rules.versions) == 20
    assert len(council.beside.suggestions(*rules.versions)) == 50
    assert sum(remark.time >= rules.versions[rules.id].time for remark in council.talk.remarks.values()) == 200 + 1
    assert rules.id not in council.head.adopted


def test_book_opens_each_page_and_writes_each_export():
    result = book._measure(24)
    assert list(result["pages"]) == ["hours", "money", "till", "year"]
    assert len(result["files"]) == 8
