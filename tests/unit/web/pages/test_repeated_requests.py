"""Members decide once on a person who has asked to join with two invitations."""

import json

import pytest

from folkmoot.views.queries.councils import list_join_requests
from folkmoot.views.queries.members.repeated_requests import find_shown_request
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, wire
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune, press_agree, type_command

LEA = Person("Lea")


def test_two_requests_of_one_person_are_decided_as_one(tmp_path):
    world = Commune("Dan", "Eve")

    first = world.request(world.invite(ADA), LEA, named=True)
    second = world.request(world.invite(CLEO), LEA, named=True)
    assert find_shown_request(world.council, first) == second
    ahead = world.move(ADA, {"kind": "admit", "request": first}, (first,))
    assert find_shown_request(world.council, second) == first
    crossed = world.move(CLEO, {"kind": "admit", "request": second}, (second,))
    assert find_shown_request(world.council, first) == second
    assert find_superseded_reason(world.council, world.council.pending().motions[ahead]) is not None

    assert press_agree(tmp_path / "page", world, f"/m/{format_operation_id(ahead)}", who=ADA)[1] == [crossed]
    assert type_command(tmp_path / "command", world, "admit", "lea")[1] == [crossed]
    world.epoch()
    assert world.council.head.persons()[LEA.key] == second


def test_the_other_request_stands_in_if_an_invitation_is_withdrawn(tmp_path):
    world = Commune()
    first = world.request(world.invite(ADA), LEA, named=True)
    invitation = world.invite(CLEO)
    second = world.request(invitation, LEA, named=True)
    motion = world.move(ADA, {"kind": "admit", "request": first}, (first,))
    world.move(CLEO, {"kind": "admit", "request": second}, (second,))
    world.say(CLEO, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    assert press_agree(tmp_path, world, f"/m/{format_operation_id(first)}", who=BEN)[1] == [motion]


@pytest.mark.trio
async def test_a_browsers_request_with_a_second_invitation_outlasts_the_first(tmp_path):
    world = Commune()
    earlier = world.invite(ADA)
    world.request(earlier, LEA, named=True)
    invitation = world.invite(CLEO)
    async with open_pages(tmp_path, world) as pages:
        pages.hall.invitation_codes.add_invitation(world.council.id, invitation.id, invitation.seed)
        second = format_operation_id(world.request(invitation, LEA, named=True))
        _, reply = await pages.post(None, "//operations", wire(world.said[-1]))
        assert json.loads(reply)["id"] == second
        service = pages.hall.service
        council = service.councils[world.council.id]
        assert [one.request for one in list_join_requests(service, council)] == [second]
        world.say(ADA, "council.uninvite", {"invitation": earlier.id}, (earlier.id,))
        await pages.post(ADA, "//operations", wire(world.said[-1]))
        assert council.pending().invitations[earlier.id].withdrawn
        assert [one.request for one in list_join_requests(service, council)] == [second]
