"""Tests of quick questions, which members answer with one press: answers merge in any order, and only the author ends a
question.

They decide nothing, so they are not part of the state that tellers sign.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.household.quick_questions import QuickQuestion
from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.quick_questions import QUICK_KINDS
from tests.attacks.councils import copy_council, found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World, attachment

ADA, BEN, CYD = (Person(name) for name in ("Ada", "Ben", "Cyd"))


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd")[0]


def ask_question(world: World, *answers: str, who: Person = ADA, **more: Any) -> bytes:
    return world.say(
        who, "quick.ask", {"title": 0, "until": 10**13, "answers": list(answers), **more}, texts=("What?",)
    )


def answer_question(world: World, who: Person, ask: bytes, *choices: list[Any]) -> bytes:
    return world.say(who, "quick.say", {"ask": ask, "says": list(choices)}, (ask,))


def get_question(world: World) -> QuickQuestion:
    (found,) = world.council.quick.all()
    return found


def get_broken_rule(world: World, operation: bytes) -> str | None:
    refusal = world.council.without_effect.get(operation)
    return None if refusal is None else refusal.rule


def test_each_members_last_choice_for_each_answer_counts(world: World) -> None:
    ask = ask_question(world, "Pizza", "Soup", several=True)
    answer_question(world, BEN, ask, [0, "yes"])
    answer_question(world, BEN, ask, [1, "yes"])
    answer_question(world, BEN, ask, [0, "no"])
    answer_question(world, CYD, ask, [0, "no"], [1, "if need be"])
    assert world.council.quick.question(ask) == get_question(world)
    assert world.council.quick.question(world.council.id) is None
    assert get_question(world).says == {
        membership(world, BEN): {0: "no", 1: "yes"},
        membership(world, CYD): {0: "no", 1: "if need be"},
    }


def test_only_one_answer_is_accepted_unless_the_question_allows_more(world: World) -> None:
    one, more = ask_question(world, "Pizza", "Soup"), ask_question(world, "Pizza", "Soup", several=True)
    for ask in (one, more):
        answer_question(world, BEN, ask, [0, "yes"])
        answer_question(world, BEN, ask, [1, "yes"])
    found = {question.id: question.says[membership(world, BEN)] for question in world.council.quick.all()}
    assert found == {one: {1: "yes"}, more: {0: "yes", 1: "yes"}}
    assert get_broken_rule(world, answer_question(world, CYD, one, [0, "yes"], [1, "yes"])) == "quick-one"
    assert get_broken_rule(world, answer_question(world, CYD, one, [0, "no"], [1, "no"])) is None


def test_a_question_can_be_withdrawn_by_its_author_even_after_its_end(world: World) -> None:
    ask = ask_question(world, "Ben", "Cyd")
    assert get_broken_rule(world, world.say(BEN, "quick.end", {"ask": ask, "back": True}, (ask,))) == "quick-by"
    world.say(ADA, "quick.end", {"ask": ask}, (ask,))
    assert not get_question(world).back
    world.say(ADA, "quick.end", {"ask": ask, "back": True}, (ask,))
    assert get_question(world).back


def test_only_the_author_ends_a_question_and_offline_answers_still_count(world: World) -> None:
    ask = ask_question(world)
    assert get_broken_rule(world, world.say(BEN, "quick.end", {"ask": ask}, (ask,))) == "quick-by"
    assert get_question(world).ended is None
    world.say(ADA, "quick.end", {"ask": ask}, (ask,))
    assert get_question(world).until < 10**13
    assert get_broken_rule(world, answer_question(world, CYD, ask, [0, "yes"])) is None
    assert get_question(world).says == {membership(world, CYD): {0: "yes"}}


@pytest.mark.parametrize(
    ("answers", "days", "rule"),
    [
        (["2027-02-30"], True, "quick-day"),
        (["2027-03-01 25:00"], True, "quick-day"),
        (["next week"], True, "quick-day"),
        (["Soup", "Soup"], False, "quick-answers"),
        ([], True, "quick-answers"),
        (["2027-03-01", "2027-03-01 19:30"], True, None),
        (["2027-02-30"], False, None),
    ],
)
def test_invalid_days_and_duplicate_answers_are_refused(
    world: World, answers: list[str], days: bool, rule: str | None
) -> None:
    assert get_broken_rule(world, ask_question(world, *answers, days=days)) == rule


@pytest.mark.parametrize(
    ("said", "rule"),
    [
        ([[2, "yes"]], "quick-says"),
        ([[1, "yes"], [0, "yes"]], "quick-says"),
        ([[0, "yes"], [0, "no"]], "quick-says"),
        ([[1, "no"]], None),
    ],
)
def test_a_response_can_only_name_existing_answers(world: World, said: list[Any], rule: str | None) -> None:
    assert get_broken_rule(world, answer_question(world, BEN, ask_question(world, "Pizza", "Soup"), *said)) == rule


def test_a_response_needs_a_question_among_its_deps(world: World) -> None:
    ask = ask_question(world)
    other = world.say(BEN, "comment.write", {"on": ask, "text": 0}, (ask,), texts=("Why?",))
    assert get_broken_rule(world, answer_question(world, CYD, other, [0, "yes"])) == "quick"


def test_a_departed_members_late_operations_are_dropped(world: World) -> None:
    """Cyd answers a quick question as if she had not left the council yet."""
    ask = ask_question(world)
    before = tuple(world.council.heads())
    leave(world, CYD)
    basis = tuple(world.council.heads())
    late = world.say(CYD, "quick.say", {"ask": ask, "says": [[0, "yes"]]}, deps=before)
    assert late in world.council.quick.operations
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert get_question(world).says == {}


def test_a_teller_cannot_ask_a_quick_question(world: World) -> None:
    body = {"title": 0, "until": 1}
    envelope = world.draft(world.teller.seed, "quick.ask", body, (), contents=(attachment("What?"),))
    world.insert(envelope)
    assert get_broken_rule(world, envelope.operation.id) == "voice"


def test_a_program_without_this_kind_has_the_same_state(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    ask = ask_question(world, "Pizza", "Soup")
    answer_question(world, BEN, ask, [0, "yes"])
    world.say(ADA, "quick.end", {"ask": ask}, (ask,))
    for kind in QUICK_KINDS:
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    older = copy_council(world)
    assert older.digest() == world.council.digest()
    assert (list(older.items), older.quick.operations) == (list(world.council.items), {})
