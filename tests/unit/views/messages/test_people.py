"""Tests with people who have the same name: pages add the day on which they joined, the terminal adds their keys."""

import pytest

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.people import PeopleNames, format_distinct_name, short_key
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.small_councils import Person, attachment
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall

__all__ = ["hall"]

pytestmark = pytest.mark.trio
DAY = 86_400_000


async def request_to_join(hall: CouncilOnNode, who: Person, name: str) -> bytes:
    """Let someone ask to join the council under this name, and return the id of the request."""
    invitation = hall.world.invite(ADA)
    body = {**who.enrolment(invitation.id), "name": 0}
    position = invitation.depth + 1, (invitation.id,), hall.world.clock
    envelope = Draft(
        hall.world.council.id,
        derive_public_key(invitation.seed),
        *position,
        "council.request",
        body,
        (attachment(name),),
    ).signed(invitation.seed)
    hall.world.insert(envelope)
    await hall.settle()
    return envelope.operation.id


async def admit_with_name(hall: CouncilOnNode, who: Person, name: str) -> bytes:
    request = await request_to_join(hall, who, name)
    motion = hall.world.move(ADA, {"kind": "admit", "request": request}, (request,))
    for other in (BEN, CLEO):
        hall.world.assent(other, motion)
    await hall.settle()
    return request


async def test_namesakes_are_distinguished_by_the_day_they_joined(hall: CouncilOnNode) -> None:
    first, second, third, fourth = (Person(name) for name in ("Ana", "another Ana", "third", "fourth"))
    first_id = await admit_with_name(hall, first, "Ana")
    request = await request_to_join(hall, second, "Ana")
    pages = VisitorView(hall.service, load_language())

    def get_names(*people: bytes) -> list[str]:
        names = PeopleNames(pages, hall.council)
        return [names.person(who).name for who in people]

    assert get_names(first_id) == ["Ana"]
    assert PeopleNames(pages, hall.council).applicant(request, second.key) == "Ana (a different person)"
    hall.clock[0] += 3 * DAY
    hall.world.clock += 3 * DAY
    third_id = await admit_with_name(hall, third, "ANA")
    shown = get_names(first_id, third_id)
    assert [name.partition(" (joined ")[0] for name in shown] == ["Ana", "ANA"]
    assert len({name.partition(" (joined ")[2] for name in shown}) == 2
    # The key is shown instead if they joined on the same day, and always in a terminal.
    fourth_id = await admit_with_name(hall, fourth, "Ana")
    assert get_names(fourth_id) == [f"Ana ({short_key(format_did_key(fourth.key))})"]
    assert (
        PeopleNames(hall.service, hall.council).person(first_id).name == f"Ana ({short_key(format_did_key(first.key))})"
    )


async def test_a_name_is_taken_by_a_member_or_an_applicant(hall: CouncilOnNode) -> None:
    def is_taken(name: str) -> bool:
        return PeopleNames(VisitorView(hall.service, load_language()), hall.council).is_taken(name)

    assert not is_taken("Ana")
    await request_to_join(hall, Person("Ana"), "Ana")
    assert is_taken(" ANA")
    assert not is_taken("Ana from flat 4")
    await admit_with_name(hall, Person("Tom"), "Tom")
    assert is_taken("Tоm"), "with a Cyrillic letter"


@pytest.mark.parametrize(
    ("apart", "whole"),
    [
        ("", "Ana"),
        (" from  flat 4 ", "Ana from flat 4"),
        ("ana from flat 4", "ana from flat 4"),
        ("Little Ana", "Little Ana"),
        ("Anatolia", "Ana Anatolia"),
    ],
)
async def test_a_distinguishing_addition_is_accepted_with_or_without_the_name(apart: str, whole: str) -> None:
    assert format_distinct_name(" Ana ", apart) == whole


async def test_indefinite_article_matches_the_name() -> None:
    assert [load_language().add_article(name) for name in ("Ana", "Élise", "Tom", "")] == [
        "an Ana",
        "an Élise",
        "a Tom",
        "a ",
    ]
