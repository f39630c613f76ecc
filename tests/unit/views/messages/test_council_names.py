"""Tests of the names of other councils: the names they chose, with an addition where two are the same."""

from pathlib import Path

import pytest

from folkmoot.views.messages.people import PeopleNames, short_council
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import World, seed
from tests.support.federations.federations import found_parent, found_test_commune, seat_council, submit_application
from tests.support.nodes.homes import open_service


@pytest.fixture(scope="module")
def valley() -> tuple[World, World, World]:
    """Return a federation, a commune that is its member, and another commune that has applied to join."""
    parent = found_parent()
    child, people = found_test_commune("mill")
    other, _ = found_test_commune("barn")
    seat_council(parent, child, people)
    submit_application(parent, parent.founder, other)
    return parent, child, other


def test_a_seat_is_shown_with_the_name_of_its_council(valley: tuple[World, World, World], tmp_path: Path) -> None:
    parent, child, other = valley
    with open_service(tmp_path, parent) as service:
        names = PeopleNames(service, service.councils[parent.council.id])
        child_name = child.council.charter.name
        assert names.council(child.council.id) == child_name
        assert names.council(other.council.id) == f"{child_name} ({short_council(other.council.id)})"
        assert names.council(seed("nothing")) == f"the council {short_council(seed('nothing'))}"
        (member,) = [m for m in parent.council.head.members.values() if m.seat is not None]
        shown = names.member(member)
        assert (shown.name, shown.person) == (child_name, format_operation_id(child.council.id))
        assert names.person(member.membership).name == child_name


def test_parent_is_shown_by_name_only_if_its_log_is_stored(valley: tuple[World, World, World], tmp_path: Path) -> None:
    parent, child, _ = valley
    with open_service(tmp_path, child) as service:
        names = PeopleNames(service, service.councils[child.council.id])
        assert names.council(parent.council.id) == f"the council {short_council(parent.council.id)}"
    with open_service(tmp_path, child, parent) as service:
        names = PeopleNames(service, service.councils[child.council.id])
        assert names.council(parent.council.id) == "The valley"
