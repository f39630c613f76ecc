"""No old motion or running ballot is offered if it would bring back someone who was replaced or recalled."""

from contextlib import closing
from functools import partial

import msgspec
import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.views.queries.ballots.ballots import build_ballot_answer, build_vote_draft
from folkmoot.views.queries.ballots.refused_yes import describe_possible_answers
from folkmoot.views.queries.motions.former_holders import brings_someone_back
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot_protocol.council.operations.seats import Mandated
from folkmoot_protocol.ids import format_operation_id
from tests.support.nodes.council_on_node import CouncilOnNode
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, DAY, Commune, press_agree


def office(world, *people):
    return {"kind": "office", "office": "treasurer", "members": sorted(map(world.member, people))}


def committee(world, *people):
    members = sorted(map(world.member, people))
    if "Garden" in world.council.head.committees:
        return {"kind": "reform", "committee": "Garden", "members": members}
    return {"kind": "form", "committee": "Garden", "remit": "Beds", "members": members}


def delegates(world, *people):
    return world.term(*people)


def is_offered(world, motion):
    return find_superseded_reason(world.council, world.council.pending().motions[motion]) is None


def test_a_motion_ends_only_if_it_brings_someone_back():
    stories = [  # the holders before, the motion's list, the later holders, and whether the motion stays
        ([ADA], [ADA, CLEO], [[BEN]], False),
        ([BEN], [ADA, CLEO], [[ADA], [BEN]], False),
        ([ADA], [ADA, CLEO], [[BEN], [ADA]], True),
        ([ADA, BEN], [CLEO], [[ADA]], True),
        ([ADA], [ADA, CLEO], [[ADA, BEN]], True),
    ]
    cases = [(role, *story) for role in (office, committee, delegates) for story in stories]
    cases += [(delegates, [ADA], [ADA, CLEO], [[BEN, ADA]], False), (delegates, [ADA], [CLEO, ADA], [[BEN, ADA]], True)]
    world = Commune()
    for role, before, listed, later, stays in cases:
        world.decide(role(world, *before))
        motion = world.move(CLEO, role(world, *listed))
        for people in later:
            world.decide(role(world, *people))
        effect = world.council.pending().motions[motion].effect
        assert brings_someone_back(world.council, effect, motion) != stays, (role, before, listed, later)

    world.decide(term := world.term(ADA))
    motion = world.move(CLEO, world.term(ADA, CLEO))
    effect = msgspec.convert(term, Mandated, builtin_types=(bytes,))
    other_key = msgspec.structs.replace(effect.delegates[0], device=bytes(32))
    with_other_key = msgspec.structs.replace(effect, delegates=[other_key])
    assert is_offered(world, motion)
    assert not brings_someone_back(world.council, with_other_key, motion)
    world.decide({"kind": "recall", "parent": world.parent.council.id, "person": ADA.key})
    assert not is_offered(world, motion)
    assert brings_someone_back(world.council, with_other_key, motion)


def test_an_old_page_signs_nothing_but_the_same_can_be_proposed_again(tmp_path):
    world = Commune()
    world.decide(office(world, ADA))
    old = world.move(CLEO, office(world, ADA, CLEO))
    shown, signed = press_agree(
        tmp_path / "old", world, f"/m/{format_operation_id(old)}", lambda: world.decide(office(world, BEN))
    )
    assert "I agree" in shown
    assert not signed
    again = world.move(CLEO, office(world, ADA, CLEO))
    assert is_offered(world, old)
    assert press_agree(tmp_path / "new", world, f"/m/{format_operation_id(old)}")[1] == [again]


@pytest.mark.trio
async def test_a_running_ballot_takes_no_more_yes_but_still_takes_a_no(tmp_path):
    world = Commune()
    world.decide(office(world, ADA))
    with closing(Store(tmp_path / "node.db")) as store:
        clock = [world.clock]
        node = CouncilOnNode(CouncilService(store, lambda: clock[0], bytes(32)), world, clock, [world.teller])
        id = await node.open(effect=office(world, ADA, CLEO), deadline=clock[0] + 7 * DAY)
        ballot = node.council.ballot_box.ballots[id]
        draft = partial(build_vote_draft, node.service, node.council, ballot, world.member(BEN))
        assert draft("yes").key_refusal is None
        assert describe_possible_answers(node.service, node.council, ballot) == "yes | no | abstain"
        world.decide(office(world, BEN))
        await node.give()
        with pytest.raises(Refused, match="would undo a recall or a replacement"):
            draft("yes")
        assert draft("no").refusal_rule == "motion-lapsed"
        assert build_ballot_answer(node.service, node.council, ballot).question.how == "no | abstain"
