"""Tests of motions that instruct a delegate: members who want the same vote share a motion, whatever their reasons."""

from typing import Any

from folkmoot.views.messages.json_data import is_same_effect
from folkmoot.views.queries.federation.instructions import list_proposed_instructions
from folkmoot.views.queries.motions.motion_drafts import build_instruction, build_instruction_plan
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.support.councils.small_councils import default_rules
from tests.support.federations.federation_ballots import FederationBallot
from tests.support.federations.federations import build_mandate
from tests.support.harness.table_tests import for_each_row

_NO = [[1, 1, "no"]]


def _build_instruction(**more: Any) -> dict[str, Any]:
    return {"kind": "instruct", "parent": "aa", "ballot": "bb", "split": [], "allowed": [], "why": "", **more}


@for_each_row(
    ("one", "other", "same"),
    [
        ({"split": _NO, "why": "It wakes my children."}, {"split": _NO}, True),
        ({"split": [[1, 2, "yes"], [1, 2, "no"]]}, {"split": [[2, 4, "no"], [50, 100, "yes"]]}, True),
        ({"split": [[1, 2, [0, 2]], [1, 2, [0, 2]]]}, {"split": [[1, 1, [0, 2]]]}, True),
        ({"allowed": ["yes", "abstain"]}, {"allowed": ["abstain", "yes"]}, True),
        ({"split": _NO}, {"split": [[1, 1, "yes"]]}, False),
        ({"split": _NO}, {"allowed": ["no"]}, False),
        ({"split": [[1, 1, [[0], [1]]]]}, {"split": [[1, 1, [[1], [0]]]]}, False),
        ({"split": _NO}, {"split": _NO, "ballot": "cc"}, False),
    ],
)
def test_instructions_are_compared_without_reasons_and_order(
    one: dict[str, Any], other: dict[str, Any], same: bool
) -> None:
    assert is_same_effect(_build_instruction(**one), _build_instruction(**other)) is same


def test_same_effect_is_recognized_despite_other_words() -> None:
    stay = {"kind": "stay", "parent": "aa", "subject": "bb"}
    assert is_same_effect({**stay, "text": "It is long."}, {**stay, "text": "Too fast."})
    asks = {**stay, "kind": "ask"}
    assert is_same_effect({**asks, "text": "Who  pays?"}, {**asks, "text": "who pays?"})
    assert not is_same_effect({**asks, "text": "Who pays?"}, {**asks, "text": "Who drives?"})
    mandate_effect = {"kind": "mandate", "parent": "aa", "delegates": ["ben"]}
    assert is_same_effect({**mandate_effect, "since": 1, "until": 11}, {**mandate_effect, "since": 3, "until": 13})
    assert is_same_effect({**mandate_effect, "since": 1, "until": 13}, {**mandate_effect, "since": 3, "until": 13})
    assert not is_same_effect({**mandate_effect, "since": 1, "until": 11}, {**mandate_effect, "since": 3, "until": 20})


@default_rules("folkmoot/1")
def test_two_motions_for_one_instruction_are_merged_into_one() -> None:
    sitting = FederationBallot()
    child, (ada, ben, cyd) = sitting.child, sitting.people
    council, above = child.council, sitting.parent.council
    ballot = above.ballot_box.ballots[sitting.ballot]
    effect = {"kind": "instruct", "parent": above.id, "ballot": ballot.id, "split": _NO}
    first = child.move(ada, {**effect, "why": "It wakes my children."})
    second = child.move(ben, effect)
    person = {one.person: membership for membership, one in council.head.members.items()}
    members = [person[who.key] for who in (ada, ben, cyd)]
    (proposed,) = list_proposed_instructions(council, ballot.id)
    assert (len(proposed.yes), len(proposed.apart), proposed.needed) == (1, 1, 2)
    (alone,) = proposed.apart
    answer = build_instruction_plan(council, build_instruction(ballot, "no", ""), alone)
    assert (answer.assent, answer.effect, answer.back) == ([format_operation_id(proposed.motion.id)], None, [])
    # A member who answers later assents to both motions, and withdraws her own, different one.
    child.move(cyd, {**effect, "split": [[1, 1, "yes"]]})
    answer = build_instruction_plan(council, build_instruction(ballot, "no", "Again."), members[2])
    assert set(map(parse_operation_id, answer.assent)) == {first, second}
    assert (answer.effect, len(answer.back)) == (None, 1)
    child.assent(cyd, first)
    assert child.epoch() is not None
    # An instruction that is already in force needs no new motion, and the other motion for it is closed.
    assert list_proposed_instructions(council, ballot.id)[0].effect.split == [(1, 1, "yes")]
    answer = build_instruction_plan(council, build_instruction(ballot, "no", ""), members[0])
    assert (answer.assent, answer.effect) == ([], None)
    assert build_instruction_plan(council, build_instruction(ballot, "yes", ""), members[0]).assent


def test_a_member_can_change_an_instruction_twice() -> None:
    sitting = FederationBallot()
    child, (ada, *_) = sitting.child, sitting.people
    council, above = child.council, sitting.parent.council
    ballot, me = above.ballot_box.ballots[sitting.ballot], child.council.head.persons()[ada.key]
    effect = {"kind": "instruct", "parent": above.id, "ballot": ballot.id}
    first = child.move(ada, {**effect, "split": _NO})
    answer = build_instruction_plan(council, build_instruction(ballot, "yes", ""), me)
    (back,) = answer.back
    child.say(ada, "motion.withdraw", {"assent": parse_operation_id(back)}, (parse_operation_id(back),))
    child.move(ada, {**effect, "split": [[1, 1, "yes"]]})
    answer = build_instruction_plan(council, build_instruction(ballot, "no", ""), me)
    assert (answer.assent, answer.effect, len(answer.back)) == ([format_operation_id(first)], None, 1)


def test_mandates_for_the_same_people_are_the_same_effect() -> None:
    sitting = FederationBallot()
    child, (ada, ben, _) = sitting.child, sitting.people
    for who, since in ((ada, 1), (ben, 2)):
        child.move(who, build_mandate(child, sitting.parent, ada, device=7, since=since))
    one, other = (motion.effect.data() for motion in child.council.pending().motions.values())
    assert one != other
    assert is_same_effect(one, other)
