"""Tests of warnings before someone leaves, removes a member, is absent or withdraws something.

Some are about tellers (computers that count votes) without their owner.
"""

from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE, Language
from folkmoot.runtime.maintenance.council_doctor import examine_stray_tellers
from folkmoot.views.messages.council_status import describe_council_status
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.members.consequences import (
    list_absence_consequences,
    list_leaving_consequences,
    list_quorum_warnings,
)
from folkmoot.views.messages.motions.motion_details import list_motion_consequences
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries import councils
from folkmoot.views.queries.motions.related_items import list_related_items
from folkmoot.views.queries.motions.withdrawal_consequences import list_withdrawal_consequences
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.attacks.councils import leave
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, TELLERS, CouncilOnNode
from tests.support.nodes.proposals_on_node import admit, membership

pytestmark = pytest.mark.trio


async def found_council(folder: Path, teller: Teller = TELLERS[0], **charter: Any) -> CouncilOnNode:
    """Found a council of Ada, Ben and Cleo with one teller. A teller with Ben's name runs on Ben's computer.

    charter: terms of its charter.
    """
    clock = [1_790_000_000_000]
    service = CouncilService(Store(folder / "db"), lambda: clock[0], derive_public_key(seed("node", "here")))
    service.load()
    rules = small_charter(durations={"notice": 0, "discussion": 0}, **charter)
    staged = CouncilOnNode(service, World(charter=rules, tellers=(teller,)), clock, [teller])
    await admit(staged, BEN, ADA)
    await admit(staged, CLEO, ADA, BEN)
    for who in (ADA, BEN, CLEO):
        service.set_petname(who.key, who.name)
    return staged


def get_leaving_warnings(hall: CouncilOnNode, who: Any, *, herself: bool = False) -> dict[str, str]:
    names = PeopleNames(hall.service, hall.council)
    return {
        one.kind: one.words
        for one in list_leaving_consequences(hall.council, names, membership(hall, who), voluntary=herself)
    }


async def test_a_tellers_owner_is_named_before_and_after_leaving(tmp_path: Path) -> None:
    hall = await found_council(tmp_path, Teller("Ben"))
    names, ben = PeopleNames(hall.service, hall.council), membership(hall, BEN)
    assert get_leaving_warnings(hall, ADA) == get_leaving_warnings(hall, CLEO, herself=True) == {}
    assert "Ben runs a computer that counts for us." in get_leaving_warnings(hall, BEN)["counts"]
    assert get_leaving_warnings(hall, BEN)["counts"].endswith("While it is off, nothing takes effect.")
    assert get_leaving_warnings(hall, BEN, herself=True)["counts"].startswith("You run a computer that counts for us.")
    assert get_leaving_warnings(hall, BEN)["counts"] in list_motion_consequences(
        hall.council, names, Remove(ben), Language()
    ), "on the page, too"
    assert not councils.build_council_line(hall.service, hall.council).stray

    hall.world.assent(CLEO, hall.world.move(ADA, {"kind": "remove", "membership": ben}))
    await hall.settle()
    assert ben not in hall.council.head.members
    assert councils.build_council_line(hall.service, hall.council).stray
    answer = councils.build_council_answer(hall.service, hall.council, set(), None, {})
    assert [teller.formerly for teller in answer.tellers] == ["Ben"]
    state = describe_council_status(answer, TERMINAL_LANGUAGE)
    assert state is not None
    assert (state.name, state.words.partition(",")[0]) == ("stray", "The computer that Ben ran still counts for us")
    (finding,) = examine_stray_tellers("Mill", answer)
    assert finding.state == "bad"
    assert f"moot node teller {answer.council}" in (finding.advice or "")


async def test_removing_the_owner_of_a_new_teller_is_warned_about(tmp_path: Path) -> None:
    """Ben's computer was chosen to replace the teller, which is offline and has not handed over yet."""
    hall = await found_council(tmp_path, rules=["folkmoot/3"])
    hall.awake = []
    council = hall.council
    bens = {"profile": "1", "tellers": [Teller("Ben").keys(council.id)]}
    effect = {"kind": "tellers", **bens, "replaces": council.head.tellers_digest()}
    motion = hall.world.move(ADA, effect)
    for who in (BEN, CLEO):
        hall.world.assent(who, motion)
    await hall.give()
    assert "Ben runs a computer that counts for us." in get_leaving_warnings(hall, BEN)["counts"]


async def test_former_teller_is_listed_until_its_ballots_end(tmp_path: Path) -> None:
    hall = await found_council(tmp_path, Teller("Ben"))
    ballot = await hall.open()
    effect = {
        "kind": "tellers",
        "profile": "1",
        "tellers": [TELLERS[1].keys(hall.council.id)],
        "replaces": hall.council.head.tellers_digest(),
    }
    hall.world.assent(BEN, hall.world.move(ADA, effect))
    await hall.settle()
    hall.awake.append(TELLERS[1])
    leave(hall.world, BEN)
    await hall.settle()
    answer = councils.build_council_answer(hall.service, hall.council, set(), None, {})
    assert [teller.formerly for teller in (*answer.tellers, *answer.former)] == [None, "Ben"]
    assert [one.state for one in examine_stray_tellers("Mill", answer)] == ["note"]
    assert describe_council_status(answer, TERMINAL_LANGUAGE) is None
    await hall.end(ballot)
    assert councils.build_council_answer(hall.service, hall.council, set(), None, {}).former == []


@pytest.mark.parametrize(
    ("rules", "lost"), [("folkmoot/2", " Votes that end before then will have no result."), ("folkmoot/3", "")]
)
async def test_a_needed_member_is_warned_before_leaving(tmp_path: Path, rules: str, lost: str) -> None:
    hall = await found_council(tmp_path, size={"min": 3, "max": 24, "reason": "a test"}, rules=[rules])
    few = "That leaves 2 of us, and we cannot decide anything new until there are 3 again."
    assert get_leaving_warnings(hall, CLEO)["few"] == few
    await hall.open()
    assert get_leaving_warnings(hall, CLEO)["few"] == few + lost


@pytest.mark.parametrize(
    ("rules", "then"),
    [
        ("folkmoot/2", "no vote can start until we change how our rules divide us."),
        ("folkmoot/3", "votes will go on without it."),
    ],
)
async def test_the_last_member_of_a_class_is_warned_about_votes(tmp_path: Path, rules: str, then: str) -> None:
    hall = await found_council(tmp_path, rules=[rules])
    charter = hall.council.charter.data()
    owners = {"name": "owners", "members": [format_operation_id(membership(hall, CLEO))]}
    charter["ballots"]["classes"] = {"by": "each", "of": [{"name": "others"}, owners]}
    change = {"kind": "charter", "charter": charter, "replaces": hall.council.charter.digest()}
    motion = hall.world.move(ADA, change)
    hall.world.assent(BEN, motion)
    hall.world.assent(CLEO, motion)
    await hall.settle()
    assert hall.council.charter.ballots.classes is not None
    assert get_leaving_warnings(hall, CLEO)["class"] == f"That leaves no one in the group 'owners', and {then}"
    assert get_leaving_warnings(hall, BEN) == {}


async def test_the_only_member_who_can_open_votes_is_warned_before_an_absence(tmp_path: Path) -> None:
    hall = await found_council(tmp_path)
    charter = hall.council.charter.data()
    charter["ballots"]["openers"] = "Speaker"
    for effect in (
        {"kind": "charter", "charter": charter, "replaces": hall.council.charter.digest()},
        {"kind": "office", "office": "Speaker", "members": [membership(hall, BEN)]},
    ):
        motion = hall.world.move(ADA, effect)
        hall.world.assent(BEN, motion)
        hall.world.assent(CLEO, motion)
        await hall.settle()
    names = PeopleNames(hall.service, hall.council)
    (one,) = list_absence_consequences(hall.council, names, membership(hall, BEN))
    assert "While you are away, no one can" in one.words
    assert list_absence_consequences(hall.council, names, membership(hall, ADA)) == []


async def test_a_withdrawal_that_voids_a_vote_is_warned_about(tmp_path: Path) -> None:
    hall = await found_council(tmp_path, rules=["folkmoot/2"])
    well, bench = hall.world.proposal(BEN, "A well"), hall.world.proposal(BEN, "A bench")
    await hall.open(effect={"kind": "adopt", "proposal": bench, "version": bench}, pins=[bench])
    names = PeopleNames(hall.service, hall.council)
    (one,) = list_withdrawal_consequences(hall.service, hall.council, names, bench)
    assert one.words.endswith("If you go ahead, that vote will have no result.")
    assert list_withdrawal_consequences(hall.service, hall.council, names, well) == []
    invitation = hall.world.invite(ADA)
    dan = hall.world.request(invitation, Person("Dan"))
    assert list_withdrawal_consequences(hall.service, hall.council, names, invitation.id) == []
    await hall.open(effect={"kind": "admit", "request": dan})
    assert [one.kind for one in list_withdrawal_consequences(hall.service, hall.council, names, invitation.id)] == [
        "vote"
    ]


async def test_open_votes_on_the_same_subject_are_named_first(tmp_path: Path) -> None:
    hall = await found_council(tmp_path)
    names, ben = PeopleNames(hall.service, hall.council), membership(hall, BEN)

    def list_related(effect: dict[str, Any], *, by_vote: bool = False) -> list[str]:
        wanted = effect_data(effect)
        return [one.words for one in list_related_items(hall.service, hall.council, names, wanted, by_vote=by_vote)]

    remove, cashier = {"kind": "remove", "membership": ben}, {"kind": "office", "office": "Cashier", "members": [ben]}
    assert (
        list_related(remove)
        == list_related(cashier)
        == list_related({"kind": "erase", "operation": ben, "attachment": 0})
        == []
    )
    elected = {"kind": "elect", "office": "cashier", "candidates": [ben, membership(hall, CLEO)]}
    question = {"rule": "approval/1", "options": ["Ben", "Cleo"]}
    await hall.open(effect=elected, question=question)
    (one,) = list_related(cashier)
    assert one.startswith("The vote 'Heat the hall?' is about the same thing. It is open until ")
    hall.world.move(ADA, remove)
    await hall.settle()
    assert list_related(remove) == [], "who asks for the same joins it"
    assert "Ada has already asked for something like this: remove Ben." in list_related(remove, by_vote=True)[0], (
        "a vote does not"
    )
    assert list_related({**cashier, "office": "Gardener"}) == []


async def test_opening_a_vote_warns_that_too_few_members_are_present(tmp_path: Path) -> None:
    hall = await found_council(tmp_path)
    names = PeopleNames(hall.service, hall.council)
    assert list_quorum_warnings(hall.council, names) == []
    for who in (BEN, CLEO):
        hall.world.say(who, "member.absent", {})
    await hall.settle()
    (one,) = list_quorum_warnings(hall.council, names)
    assert one.words == "2 of 3 are away, and at least 2 have to vote. Choose an end date by which enough are back."


async def test_a_vote_cannot_be_voided_under_the_newer_rules(tmp_path: Path) -> None:
    hall = await found_council(tmp_path, rules=["folkmoot/3"])
    bench = hall.world.proposal(BEN, "A bench")
    ballot = await hall.open(effect={"kind": "adopt", "proposal": bench, "version": bench}, pins=[bench])
    (one,) = list_withdrawal_consequences(hall.service, hall.council, PeopleNames(hall.service, hall.council), bench)
    assert (one.kind, one.words) == ("goes-on", "The vote 'Heat the hall?' is about this, and will go on anyway.")
    hall.world.say(BEN, "proposal.withdraw", {"proposal": bench}, (bench,))
    await hall.settle()
    assert hall.shown(ballot).void is None
    assert [turn.kind for turn in list_inbox_items(hall.service, hall.council, membership(hall, CLEO))] == ["vote"]
