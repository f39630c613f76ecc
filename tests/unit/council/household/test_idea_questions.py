"""Tests of questions to which everyone adds ideas: members' ideas and answers merge in any order.

They decide nothing, so they are not part of the state that tellers sign.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.household.idea_questions import IdeaQuestion
from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.idea_questions import TOPIC_KINDS
from tests.attacks.councils import copy_council, found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World
from tests.support.harness.table_tests import for_each_row

ADA, BEN, CYD = (Person(name) for name in ("Ada", "Ben", "Cyd"))


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd")[0]


def ask_question(world: World, who: Person = ADA, origin: bytes | None = None, **more: Any) -> bytes:
    body = {"title": 0, "until": 10**13, **({} if origin is None else {"from": origin}), **more}
    return world.say(who, "topic.ask", body, () if origin is None else (origin,), texts=("What about the noise?",))


def add_idea(world: World, who: Person, ask: bytes, *sources: bytes, title: str = "Felt") -> bytes:
    body = {"ask": ask, "title": 0, **({"from": sorted(sources)} if sources else {})}
    return world.say(who, "topic.idea", body, (ask, *sources), texts=(title,))


def mark_ideas(world: World, who: Person, ask: bytes, says: dict[bytes, str]) -> bytes:
    return world.say(
        who, "topic.mark", {"ask": ask, "marks": [list(one) for one in sorted(says.items())]}, (ask, *says)
    )


def hide_idea(world: World, who: Person, idea: bytes, hidden: bool = True) -> bytes:
    body = {"on": idea, "hidden": hidden, **({"reason": 0} if hidden else {})}
    return world.say(who, "topic.hide", body, (idea,), texts=("Rude",) if hidden else ())


def get_question(world: World) -> IdeaQuestion:
    (found,) = world.council.ideas.all()
    return found


def get_broken_rule(world: World, operation: bytes) -> str | None:
    refusal = world.council.without_effect.get(operation)
    return None if refusal is None else refusal.rule


def test_each_members_last_mark_of_each_idea_counts_and_authors_like_their_own(world: World) -> None:
    ask = ask_question(world)
    felt, rugs = add_idea(world, ADA, ask), add_idea(world, BEN, ask)
    mark_ideas(world, CYD, ask, {felt: "yes", rugs: "no"})
    mark_ideas(world, CYD, ask, {rugs: "if need be", ask: "no"})
    question = get_question(world)
    assert question == world.council.ideas.question(ask)
    assert [world.council.ideas.question(felt), world.council.ideas.question(world.council.id)] == [None, None]
    assert [world.council.ideas.idea(felt), world.council.ideas.idea(ask)] == [question.ideas[felt], None]
    ada, ben, cyd = (membership(world, who) for who in (ADA, BEN, CYD))
    assert question.collect_marks(question.list_entered(()), {ada, ben, cyd}) == {
        felt: {ada: "yes", cyd: "yes"},
        rugs: {ben: "yes", cyd: "if need be"},
        ask: {cyd: "no"},
    }
    mark_ideas(world, BEN, ask, {rugs: "no"})
    assert get_question(world).collect_marks([get_question(world).ideas[rugs]], {ben}) == {rugs: {ben: "no"}, ask: {}}
    assert get_question(world).collect_marks([get_question(world).ideas[rugs]], {ada}) == {rugs: {}, ask: {}}


@for_each_row(
    ("erased", "standing"),
    [("", "C"), ("A", "C"), ("B", "C"), ("C", "B"), ("AB", "C"), ("BC", "A"), ("AC", "B"), ("ABC", "")],
)
def test_an_erased_idea_still_replaces_others_while_it_is_replaced_itself(erased: str, standing: str) -> None:
    """Idea C replaces B, which replaces A.

    erased: the ideas that are deleted.
    standing: the ideas that the question then shows.
    """
    world = found_with_members("Ben")[0]
    ask = ask_question(world)
    ideas = {"A": add_idea(world, ADA, ask)}
    ideas["B"] = add_idea(world, ADA, ask, ideas["A"])
    ideas["C"] = add_idea(world, ADA, ask, ideas["B"])
    entered = get_question(world).list_entered({ideas[one] for one in erased})
    assert [one.id for one in entered] == [ideas[one] for one in standing]


def test_an_idea_replaces_only_those_by_the_same_member(world: World) -> None:
    ask = ask_question(world)
    felt, rugs = add_idea(world, ADA, ask), add_idea(world, BEN, ask)
    both = add_idea(world, BEN, ask, felt, rugs)
    assert get_question(world).find_successors(()) == {rugs: [both]}
    assert [one.id for one in get_question(world).list_entered(())] == [felt, both]


def test_only_the_first_five_ideas_of_each_member_take_part(world: World) -> None:
    ask = ask_question(world)
    own = [add_idea(world, ADA, ask) for _ in range(7)]
    other = add_idea(world, BEN, ask)
    assert [one.id for one in get_question(world).list_entered(())] == [*own[:5], other]
    assert [one.id for one in get_question(world).list_entered({own[0], own[3]})] == [own[1], own[2], *own[4:], other]


def test_a_question_can_originate_from_any_of_its_deps(world: World) -> None:
    before = ask_question(world)
    idea = add_idea(world, BEN, before)
    assert get_broken_rule(world, ask_question(world, origin=idea)) is None
    body = {"title": 0, "until": 1, "from": before}
    assert get_broken_rule(world, world.say(ADA, "topic.ask", body, deps=(idea,), texts=("So?",))) == "ideas-from"


def test_only_the_author_ends_or_withdraws_a_question_and_late_marks_count(world: World) -> None:
    ask = ask_question(world)
    for more in ({}, {"back": True}):
        assert get_broken_rule(world, world.say(BEN, "topic.end", {"ask": ask, **more}, (ask,))) == "ideas-by"
    assert (get_question(world).ended, get_question(world).back) == (None, False)
    world.say(ADA, "topic.end", {"ask": ask}, (ask,))
    assert get_question(world).until == get_question(world).ended < 10**13
    late = add_idea(world, CYD, ask)
    mark_ideas(world, BEN, ask, {late: "no"})
    assert get_question(world).marks == {membership(world, BEN): {late: "no"}}
    world.say(ADA, "topic.end", {"ask": ask, "back": True}, (ask,))
    assert get_question(world).back


def test_marks_must_be_sorted_and_belong_to_the_question(world: World) -> None:
    ask, other = ask_question(world), ask_question(world)
    first, second = sorted([add_idea(world, ADA, ask), add_idea(world, BEN, ask)])
    foreign = add_idea(world, ADA, other)

    def try_marks(*ids: bytes, needs: tuple[bytes, ...] = (ask, other, first, second, foreign)) -> str | None:
        body = {"ask": ask, "marks": [[id, "yes"] for id in ids]}
        return get_broken_rule(world, world.say(CYD, "topic.mark", body, deps=tuple(sorted(needs))))

    assert try_marks(first, second) is None
    assert (
        try_marks(second, first) == try_marks(first, first) == try_marks(foreign) == try_marks(other) == "ideas-marks"
    )
    assert try_marks(first, needs=(ask,)) == "ideas-marks"
    assert try_marks(first, needs=(first,)) == "ideas"
    body = {"ask": first, "marks": [[first, "yes"]]}
    assert get_broken_rule(world, world.say(CYD, "topic.mark", body, (first,))) == "ideas"


def test_an_idea_names_the_ideas_from_which_it_was_made(world: World) -> None:
    ask, other = ask_question(world), ask_question(world)
    foreign = add_idea(world, ADA, other)
    assert get_broken_rule(world, add_idea(world, BEN, ask, foreign)) == "ideas-from"
    assert get_broken_rule(world, add_idea(world, BEN, ask, ask)) == "ideas-from"
    assert get_broken_rule(world, add_idea(world, BEN, ask, add_idea(world, ADA, ask))) is None


def test_each_members_last_request_to_hide_an_idea_counts(world: World) -> None:
    ask = ask_question(world)
    idea = add_idea(world, ADA, ask)
    hide_idea(world, BEN, idea)
    shown, hidden = hide_idea(world, CYD, idea, False), hide_idea(world, BEN, idea)
    assert [request.id for request in get_question(world).ideas[idea].hides.values()] == [shown, hidden]
    ada, ben, cyd = (membership(world, who) for who in (ADA, BEN, CYD))
    for roll, folded in (({ada, ben, cyd}, False), ({ada, ben}, True), ({ada}, False)):
        last, is_hidden = world.council.ideas.folding(idea, ada, roll)
        assert ({request.author for request in last}, is_hidden) == ({ben, cyd} & roll, folded)
    assert world.council.ideas.folding(ask, ada, {ada, ben}) == ([], False)
    assert get_broken_rule(world, hide_idea(world, BEN, ask)) == "ideas-hide"
    assert (
        get_broken_rule(world, world.say(BEN, "topic.hide", {"on": idea, "hidden": True}, deps=(ask,))) == "ideas-hide"
    )
    assert get_broken_rule(world, world.say(BEN, "topic.hide", {"on": idea, "hidden": True}, (idea,))) == "hide-reason"


def test_a_departed_members_late_operations_are_dropped(world: World) -> None:
    """Cyd adds an idea and judges it as if she had not left the council yet."""
    ask = ask_question(world)
    before = tuple(world.council.heads())
    leave(world, CYD)
    basis = tuple(world.council.heads())
    contents = {"texts": ("Felt",), "deps": before}
    late = world.say(CYD, "topic.idea", {"ask": ask, "title": 0}, **contents)
    world.say(CYD, "topic.hide", {"on": late, "hidden": False}, deps=(late,))
    assert list(get_question(world).ideas) == [late]
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert get_question(world).ideas == {}


def test_a_program_without_these_kinds_has_the_same_state(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    ask = ask_question(world)
    idea = add_idea(world, BEN, ask)
    mark_ideas(world, CYD, ask, {idea: "yes"})
    world.say(CYD, "comment.write", {"on": idea, "text": 0}, (idea,), texts=("Why felt?",))
    hide_idea(world, ADA, idea)
    world.say(ADA, "topic.end", {"ask": ask}, (ask,))
    for kind in TOPIC_KINDS:
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    older = copy_council(world)
    assert older.digest() == world.council.digest()
    assert (list(older.items), older.ideas.operations) == (list(world.council.items), {})
