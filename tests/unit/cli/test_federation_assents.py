"""What the terminal says about the agreements of delegates."""

import pytest

from folkmoot.cli.actions.wait_for_effect import describe_motion_status
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.councils import build_council_line
from folkmoot.views.queries.federation.delegate_assents import list_delegate_assents
from folkmoot.views.queries.motions.motions import build_motion_answer
from tests.attacks.councils import leave
from tests.support.federations.delegate_federations import DELEGATE_DEVICE, DelegateFederation
from tests.support.nodes.homes import open_service

pytestmark = pytest.mark.slow


def build_adoption(proposal, version):
    return {"kind": "adopt", "proposal": proposal, "version": version, "replaces": None}


def agree_as_delegate(valley, proposal, version):
    valley.world.clock += 60_000
    effect = build_adoption(proposal, version)
    return valley.world.move(valley.below[0].people[0], effect, (version,), device=DELEGATE_DEVICE)


def amend(valley, proposal, replaces):
    body = {"proposal": proposal, "replaces": replaces, "text": 0}
    return valley.world.say(valley.people[0], "proposal.amend", body, (replaces,), texts=("A lower toll.",))


def list_stages(folder, valley):
    birch = valley.below[0]
    with open_service(folder, birch.world, valley.world) as service:
        service.clock = lambda: valley.world.clock
        assents = list_delegate_assents(service, service.councils[birch.id])
    return [one.stage for one in assents if one.title == "A toll"]


def decide(valley, motion):
    for who in valley.people:
        valley.world.assent(who, motion)
    valley.world.epoch()


@pytest.mark.parametrize(("agrees_again", "stages"), [(True, ["communes"]), (False, ["lapsed"])])
def test_an_amended_text_is_listed_once(tmp_path, agrees_again, stages):
    valley = DelegateFederation("Birch")
    proposal = valley.world.proposal(valley.people[0], "A toll")
    agree_as_delegate(valley, proposal, proposal)
    version = amend(valley, proposal, proposal)
    if agrees_again:
        motion = agree_as_delegate(valley, proposal, version)
    else:
        motion = valley.world.move(valley.people[0], build_adoption(proposal, version), (version,))
    decide(valley, motion)
    assert list_stages(tmp_path, valley) == stages


def test_the_delegates_last_agreement_is_listed_even_if_an_earlier_version_won(tmp_path):
    valley = DelegateFederation("Birch")
    proposal = valley.world.proposal(valley.people[0], "A toll")
    first = agree_as_delegate(valley, proposal, proposal)
    agree_as_delegate(valley, proposal, amend(valley, proposal, proposal))
    decide(valley, first)
    assert len(list_stages(tmp_path, valley)) == 2


def test_delegates_are_not_called_members(tmp_path):
    valley = DelegateFederation("Birch", "Quay", "Mill")
    proposal = valley.world.proposal(valley.people[0], "A toll")
    motion = agree_as_delegate(valley, proposal, proposal)

    def describe(folder):
        (tmp_path / folder).mkdir()
        with open_service(tmp_path / folder, valley.world) as service:
            council = service.councils[valley.id]
            names = PeopleNames(service, council)
            answer = build_motion_answer(service, council, names, council.motions[motion])
            assert build_council_line(service, council).federation == answer.federation
            return describe_motion_status(answer)

    assert "1 of 7 members agrees" in describe("with founders")
    for founder in valley.people:
        leave(valley.world, founder)
    valley.world.epoch()
    assert "1 of 3 delegates agrees" in describe("without them")
