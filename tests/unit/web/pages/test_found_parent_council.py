"""Tests of the pages on which communes found a federation, and of what each person reads there, without a browser."""

import json
import re
from html import unescape
from pathlib import Path
from urllib.parse import quote

import pytest

from folkmoot.engine.federation.seat_applications import build_application, verify_application
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.engine.serialization.seat_application import pack_application
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Invitation, Person, World, small_charter, wire
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, found_commune, found_federation
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    make_delegate,
    seat_council,
    submit_application,
)
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA, BEN, *_ = VALLEY


async def test_a_council_of_communes_invites_communes(tmp_path: Path) -> None:
    parent, (child, people) = found_parent(endorsement=MORE_THAN_HALF), found_test_commune("Hill")
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    decide(child, people, build_mandate(child, parent, people[0]))
    async with open_pages(tmp_path / "hall", parent) as hall:
        us = await hall.page(ADA, "/us")
        assert "Invite a commune" in us
        assert "/letters" not in us
        question_page = await hall.page(ADA, "/communes")
        assert "Will you join us in The valley, to decide together what affects us all?" in question_page
        assert "Your computers need the latest version of Folkmoot" in question_page
        assert "to test" in question_page
        assert "Texts and rules only come into force once enough communes agree. In other votes" in question_page
        assert "mootway1" in question_page
        assert "This invitation may only work in your own network." in question_page
        assert "Who would like to decide with us" not in question_page
        # The commune's node submits an application.
        service = hall.node.service
        await service.submit([wire(one) for one in child.said])
        paper = pack_application(build_application(service, service.get_council(child.council.id)))
        service.seat_applications.add(
            parent.council.id, verify_application(service, service.get_council(parent.council.id), paper)
        )
        assert "Mill Lane would like to decide with us. Do you agree?" in await hall.page(ADA)
        assert "3 people, by their own count." in await hall.page(ADA, "/communes")
        hall.node.peer_connections.handle_known_rules(child.teller.node, ("folkmoot/0",))
        assert "Mill Lane wants to decide with us, but its version of Folkmoot is too old." in await hall.page(ADA)
        assert "is too old for our rules" in await hall.page(ADA, "/communes")


async def read_invitation(hall: PageClient, world: World, letter: Invitation) -> str:
    """Return the page that greets someone who has typed the code of an invitation."""
    digits = hall.hall.invitation_codes.add_invitation(world.council.id, letter.id, letter.seed)
    cookie = hall.hall.cookies.build_invitation_cookie(digits, 60)
    return await hall.page(None, "//hello", **{cookie.key: digits})


async def test_a_single_applicant_to_a_council_of_communes_is_warned(tmp_path: Path) -> None:
    parent, (commune, _) = found_parent(), found_test_commune("Hill", "Otto", "Nia", "Tom")
    letter, communes_letter = parent.invite(ADA), commune.invite(commune.founder)
    own_vote = "and you have a vote"
    async with open_pages(tmp_path / "commune", commune) as hall:
        assert own_vote in await read_invitation(hall, commune, communes_letter)
    async with open_pages(tmp_path / "hall", parent) as hall:
        hello = await read_invitation(hall, parent, letter)
        assert "In The valley, communes decide together" in hello
        assert own_vote not in hello
        request = parent.request(letter, Person("Tim"))
        await hall.hears()
        assert "counts as much as that of a whole commune" in await hall.page(ADA, f"/m/{format_operation_id(request)}")


async def test_one_question_covers_joining_a_parent_council_and_the_delegate(tmp_path: Path) -> None:
    world, people = found_test_commune("Hill", "Otto", "Nia", "Tom")
    above = found_parent(name="Long Valley")
    invitation = CouncilAddress(above.council.id, "Long Valley", ((bytes(32), ()),)).text()
    async with open_pages(tmp_path / "hall", world) as hall:
        assert "Has someone invited us?" in await hall.page(people[0], "/together")
        assert "That is not an invitation" in await hall.page(people[0], "/together?text=Hello")
        ours = CouncilAddress(world.council.id, "Hill", ((bytes(32), ()),)).text()
        assert "That is our own invitation" in await hall.page(people[0], f"/together?text={ours}")
        preview = await hall.page(people[0], f"/together?text={quote(f'Come with us! {invitation}')}")
        assert "Come with us!" in preview
        assert "We can leave at any time" in preview
        on = world.council.id
        world.say(people[0], "comment.write", {"on": on, "text": 0}, (on,), texts=(invitation,))
        join_motion = world.move(people[0], {"kind": "join", "parent": above.council.id})
        path = f"/together/{format_operation_id(above.council.id)}"
        await hall.hears()
        assert "No one has offered to represent us there yet." in await hall.page(people[1], path)
        assert "1 of us agrees. It is decided once 2 agree." in await hall.page(people[1], path)
        mandate_motion = world.move(people[0], build_mandate(world, above, people[0], people[1], since=world.clock))
        await hall.hears()
        home = await hall.page(people[2])
        assert home.count("data-item=") == 1, "it is one question"
        assert f'href="/c/{format_operation_id(on)}{path}"' in home
        question_page = await hall.page(people[2], path)
        assert (
            f'data-motions="{format_operation_id(join_motion)} {format_operation_id(mandate_motion)}"' in question_page
        )
        # Opening the invitation a second time leads to the question.
        assert "data-motions" in await hall.page(people[2], f"/together?text={invitation}")
        for motion in (join_motion, mandate_motion):
            world.assent(people[1], motion)
            world.assent(people[2], motion)
        assert world.epoch() is not None
        await hall.hears()
        assert "has not let us in yet" in await hall.page(people[2], path)
        assert "has not let us in yet" in await hall.page(people[2], "/us")


async def test_an_expelled_commune_is_not_told_to_wait_for_its_admission(tmp_path: Path) -> None:
    mill = found_commune("mill")
    valley = found_federation(mill, found_commune("barn"))
    valley.enact({"kind": "remove", "membership": valley.seats[0]}, valley.seats[0])
    parent = format_operation_id(valley.id)
    async with open_pages(tmp_path / "hall", mill.world) as hall:
        await hall.node.service.submit([wire(one) for one in valley.world.said])
        for path in ("/us", f"/together/{parent}", f"/federation/{parent}"):
            page = await hall.page(mill.people[1], path)
            assert "Our seat in The valley has ended." in page, path
            assert "has not let us in yet" not in page, path


async def test_one_press_asks_the_communes_if_the_rules_set_no_period(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), found_commune("barn"))
    _, version = valley.adopt()
    async with open_pages(tmp_path / "hall", valley.world) as hall:
        assert "no one has asked the councils that have to agree" in await hall.page(ADA)
        page = await hall.page(ADA, f"/question/{format_operation_id(version)}")
        assert "Ask the communes" in page
        valley.ask(version)
        await hall.hears()
        assert "With the communes · until" in await hall.page(ADA, f"/question/{format_operation_id(version)}")


async def test_a_commune_without_a_delegate_is_told_that_it_needs_one(tmp_path: Path) -> None:
    (world, people), above = found_test_commune("Hill"), found_parent(name="Long Valley")
    decide(world, people, {"kind": "join", "parent": above.council.id})
    path = f"/together/{format_operation_id(above.council.id)}"
    async with open_pages(tmp_path / "hall", world) as hall:
        home = await hall.page(people[2])
        assert "No one represents us in" in home
        assert f'{path}"' in home, "there somebody offers to"
        question_page = await hall.page(people[2], path)
        assert "will let us in once we have a delegate there." in question_page
        assert "hand in our application" not in question_page
        world.move(people[0], build_mandate(world, above, people[0]))
        await hall.hears()
        assert "No one represents us in" not in await hall.page(people[2]), "somebody has offered"
        mandate_motion = world.move(people[1], build_mandate(world, above, people[0], people[1]))
        await hall.hears()
        home = await hall.page(people[2])
        assert home.count("data-item=") == 1, "who steps in is part of the question"
        assert f'{path}" aria-describedby' in home
        for who in (people[0], people[2]):
            world.assent(who, mandate_motion)
        assert world.epoch() is not None
        await hall.hears()
        assert "Nothing is waiting for you" in await hall.page(people[0]), "the first offer is settled, too"
        recall = {"kind": "recall", "parent": above.council.id, "person": people[0].key}
        path = f"/m/{format_operation_id(world.move(people[1], recall))}"
        await hall.hears()
        question_page = await hall.page(people[2], path)
        assert re.search(r"<h1[^>]*>Recall ", question_page)
        assert re.search(r">Delegate</p>\s*<p.*<del>.*<ins>(?!no one)", question_page)


async def test_the_founder_sees_the_parent_council_at_home_and_is_asked_to_hand_over(tmp_path: Path) -> None:
    parent, (child, people) = found_parent(name="Long Valley"), found_test_commune("Hill", "Ada", "Nia", "Tom")
    parent.proposal(BEN)
    async with open_pages(tmp_path / "hall", parent) as hall:
        await hall.node.service.submit([wire(one) for one in child.said])
        parent_home = await hall.page(ADA)
        assert "Hand over to the communes now?" not in parent_home
        child_home = await hall.page(people[0], f"//c/{format_operation_id(child.council.id)}")
        assert "Nothing is waiting for you." in child_home
        assert (
            f'href="/c/{format_operation_id(parent.council.id)}"><strong dir="auto">Long Valley</strong>' in child_home
        )
        assert "Long Valley</strong>" not in await hall.page(people[1], f"//c/{format_operation_id(child.council.id)}")
        decide(child, people, {"kind": "join", "parent": parent.council.id})
        decide(child, people, build_mandate(child, parent, people[1]))
        application = submit_application(parent, ADA, child)
        decide(parent, VALLEY, {"kind": "seat", "application": application}, application)
        await hall.hears()
        assert "Hand over to the communes now?" in await hall.page(ADA)


@pytest.mark.slow
@pytest.mark.parametrize("limited", [False, True])
async def test_standing_in_keeps_the_delegate_and_the_dates(tmp_path: Path, limited: bool) -> None:
    terms = {"term": 31_536_000, "terms": 2, "notice": 0, "petition": ["at_least", 1, 5]}
    parent, people = found_parent(name="Long Valley"), [Person("Otto"), Person("Nia"), Person("Tom")]
    otto, nia, tom = people
    child = World(otto, small_charter("Hill", **({"mandates": terms} if limited else {})), named=True)
    child.admit(nia, otto)
    child.admit(tom, otto, nia)
    at, since = seat_council(parent, child, people), child.clock
    decide(child, people, build_mandate(child, parent, otto, since=since, until=since + 10**10))
    before = _sync_mandate(parent, child, at)
    place = f"/federation/{format_operation_id(parent.council.id)}/delegate"
    async with open_pages(tmp_path / "hall", child) as hall:
        await hall.node.service.submit([wire(one) for one in parent.said])
        page = await hall.page(nia, place)
        assert "I’d stand in if Otto leaves or is recalled" in page
        assert "I’d stand in" not in await hall.page(otto, place)
        form = unescape(re.search(r"<form[^>]* data-after [^>]*>", page)[0])
        assert f'data-since="{since}" data-until="{since + 10**10}"' in form
        (first,) = json.loads(re.search(r"data-others=\"(\[.*?\])\"", form)[1])
        signed = make_delegate(otto, child.council.id, parent.council.id)
        assert first == {name: getattr(signed, name).hex() for name in signed.__struct_fields__}
        # These motions match what the page sends: the same term, and Otto's own consent.
        moved = child.move(nia, build_mandate(child, parent, otto, nia, since=since, until=since + 10**10))
        other = child.move(tom, build_mandate(child, parent, otto, tom, since=since, until=since + 10**10))
        await hall.hears()
        question_page = await hall.page(tom, f"/m/{format_operation_id(moved)}")
        assert re.search(r'>Delegate</p>\s*<p class="rule">Otto</p>', question_page)
        assert re.search(r"Substitutes, in order</p>\s*<p.*<ins>", question_page)
        child.assent(otto, moved)
        assert child.epoch() is not None
        assert _sync_mandate(parent, child, at) == before, "nothing has changed for Otto"
        await hall.hears()
        assert re.search(
            r"Substitutes, in order</p>\s*<p.*<del>(?!no one)",
            await hall.page(otto, f"/m/{format_operation_id(other)}"),
        )
        assert "I’d stand in" not in await hall.page(nia, place)


def _sync_mandate(parent: World, child: World, seat_id: bytes) -> tuple[object, ...]:
    """Deliver the latest epoch of `child` to `parent`; return its seat's delegate, term start and end, and devices."""
    deliver_epochs(
        parent, ADA.device_seed(), seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1)
    )
    assert parent.epoch() is not None
    current = parent.council.head.seats[seat_id].mandates[parent.council.id]
    return current.delegates[0], current.since, current.until, parent.council.head.members[seat_id].devices


async def test_the_parent_council_is_told_that_a_commune_has_left(tmp_path: Path) -> None:
    parent, (child, people) = found_parent(name="Long Valley"), found_test_commune("Hill")
    at = seat_council(parent, child, people)
    decide(child, people, {"kind": "part", "parent": parent.council.id})
    deliver_epochs(parent, ADA.device_seed(), at, epochs_from(child, parent.council.head.seats[at].number + 1))
    record = parent.council.compose()
    assert record is not None
    parent.insert(parent.teller.seal(parent.council, record, time=parent.clock))
    async with open_pages(tmp_path / "hall", parent) as hall:
        assert "Mill Lane left." in await hall.page(BEN)


async def test_ballot_form_says_that_member_councils_are_asked_afterwards(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), found_commune("barn"))
    assert "The communes are then asked" in await _read_proposal_form(tmp_path / "above", valley.world, ADA)
    assert "The communes are then asked" not in await _read_proposal_form(
        tmp_path / "below", valley.below[0].world, valley.below[0].people[0]
    )


async def _read_proposal_form(home: Path, world: World, who: Person) -> str:
    async with open_pages(home, world) as hall:
        return await hall.page(who, "/new?what=proposal")
