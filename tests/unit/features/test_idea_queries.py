"""Tests of what pages, the API and the terminal show of an idea question, and whose answers it waits for."""

from collections.abc import Iterable, Mapping
from zoneinfo import ZoneInfo

from folkmoot.features.ideas import messages, queries
from folkmoot.features.ideas.schemas import IdeaQuestionAnswer
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.registry import list_pending_items
from folkmoot.views.schemas import PersonAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members, membership
from tests.life.commune import MemoryService
from tests.support.councils.small_councils import Person, World

HOUR = 3_600_000
ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))


def open_question() -> tuple[World, bytes]:
    """Return a council of four people, and Ada's question, which is open for 40 hours."""
    world, _ = found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})
    return world, world.say(ADA, "topic.ask", {"title": 0, "until": world.clock + 40 * HOUR}, texts=("Noise?",))


def add_idea(world: World, who: Person, ask: bytes, title: str, *sources: bytes) -> bytes:
    body = {"ask": ask, "title": 0, **({"from": sorted(sources)} if sources else {})}
    return world.say(who, "topic.idea", body, (ask, *sources), texts=(title,))


def mark_ideas(world: World, who: Person, ask: bytes, answers: Mapping[bytes, str]) -> None:
    body = {"ask": ask, "marks": [list(one) for one in sorted(answers.items())]}
    world.say(who, "topic.mark", body, (ask, *answers))


def load_question(world: World, ask: bytes, who: Person = ADA) -> IdeaQuestionAnswer:
    return queries.build_question(MemoryService(world), world.council, ask, membership(world, who), world.clock)


def format_initials(world: World, members: Iterable[PersonAnswer]) -> str:
    """Return the initials of these members, given as the API describes them, in alphabetical order."""
    names = {format_operation_id(membership(world, who)): who.name[0] for who in (ADA, BEN, CYD, DOV)}
    return "".join(sorted(names[member.membership or ""] for member in members))


def list_awaited(world: World, ask: bytes) -> str:
    """Return the initials of the members for whom the question `ask` waits.

    Also check that their own pages and the list "Now" agree on this.
    """
    initials = "".join(who.name[0] for who in (ADA, BEN, CYD, DOV) if load_question(world, ask, who).waits)
    (item,) = list_pending_items(MemoryService(world), world.council)
    names = {membership(world, who): who.name[0] for who in (ADA, BEN, CYD, DOV)}
    assert "".join(sorted(names[who] for request in item.requests for who in request.members)) == initials
    return initials


def test_a_question_waits_until_the_first_mark_and_once_more_near_its_end() -> None:
    world, ask = open_question()
    assert list_awaited(world, ask) == ""
    felt = add_idea(world, ADA, ask, "Felt")
    assert list_awaited(world, ask) == "BCD"
    rugs = add_idea(world, BEN, ask, "Rugs")
    assert list_awaited(world, ask) == "ABCD"
    mark_ideas(world, CYD, ask, {felt: "yes", rugs: "no"})
    mark_ideas(world, ADA, ask, {rugs: "yes"})
    assert list_awaited(world, ask) == "BD"
    add_idea(world, BEN, ask, "Music in the cellar")
    assert list_awaited(world, ask) == "BD"
    world.clock += 31 * HOUR
    assert list_awaited(world, ask) == "ABCD"
    mark_ideas(world, CYD, ask, {ask: "no"})
    assert list_awaited(world, ask) == "ABD"
    world.say(BEN, "member.absent", {})
    assert list_awaited(world, ask) == "ABD", "he has answered, and can go on"
    world.say(DOV, "member.absent", {})
    assert list_awaited(world, ask) == "AB"
    world.clock += 9 * HOUR
    assert load_question(world, ask).over
    assert list_awaited(world, ask) == ""


def test_ideas_are_listed_with_their_state_and_marks() -> None:
    world, ask = open_question()
    felt = add_idea(world, ADA, ask, "Felt")
    rugs = add_idea(world, BEN, ask, "Rugs")
    question = load_question(world, ask)
    assert (question.enough, question.people, format_initials(world, question.missing)) == (True, 4, "CD")
    assert [one.only for one in question.ideas] == [1, 1]
    erased = add_idea(world, CYD, ask, "Silence")
    world.say(CYD, "talk.erase", {"operation": erased, "attachments": [0]}, (erased,))
    better = add_idea(world, ADA, ask, "Felt under all chairs", felt, rugs)
    mark_ideas(world, CYD, ask, {better: "yes", rugs: "no", ask: "if need be"})
    world.say(CYD, "comment.write", {"on": rugs, "text": 0}, (rugs,), texts=("Dust.",))
    own = [add_idea(world, DOV, ask, f"Idea {number}") for number in range(6)]
    question = load_question(world, ask, CYD)
    assert [(one.title, one.state) for one in question.others] == [
        ("Felt", "replaced"),
        (None, "erased"),
        ("Idea 5", "surplus"),
    ]
    assert question.others[0].replaced_by == [format_operation_id(better)]
    assert {one.title: one.state for one in question.ideas} == {
        "Felt under all chairs": "shown",
        "Rugs": "shown",
        **{f"Idea {number}": "shown" for number in range(5)},
    }
    assert question.ideas[0].made_from == [format_operation_id(one) for one in sorted((felt, rugs))]
    assert (question.ideas[0].marks.mine, format_initials(world, question.ideas[0].marks.yes)) == ("yes", "AC")
    assert [one.text for idea in question.ideas if idea.title == "Rugs" for one in idea.comments] == ["Dust."]
    assert question.unchanged.mine == "if need be"
    assert sorted(question.to_mark) == sorted(map(format_operation_id, own[:5]))
    assert load_question(world, ask, ADA).to_mark != [one for one in question.to_mark if one in question.to_mark]


def test_a_page_asks_about_twelve_ideas_at_a_time_and_first_about_those_on_display() -> None:
    world, ask = open_question()
    ideas = [add_idea(world, who, ask, f"{who.name} {number}") for number in range(5) for who in (ADA, BEN, CYD)]
    mark_ideas(world, BEN, ask, dict.fromkeys(ideas[:3], "if need be"))
    question = load_question(world, ask, DOV)
    assert [one.state for one in question.ideas] == ["shown"] * 5 + ["more"] * 10
    assert len(question.to_mark) == 12
    assert {one.idea for one in question.ideas[:5]} <= set(question.to_mark)


def test_results_are_described_with_the_words_on_the_buttons() -> None:
    world, ask = open_question()
    reader = Reader(world.clock, format_operation_id(membership(world, ADA)), load_language("en", ZoneInfo("UTC")))
    assert messages.describe_result(load_question(world, ask), reader) == "No ideas yet"
    felt = add_idea(world, ADA, ask, "Felt\nunder all chairs")
    mark_ideas(world, BEN, ask, {felt: "no"})
    mark_ideas(world, CYD, ask, {felt: "if need be"})
    assert messages.describe_result(load_question(world, ask), reader) == "Felt under all chairs: 1 yes · 1 OK · 1 no"
    world.say(BEN, "topic.hide", {"on": felt, "hidden": True, "reason": 0}, (felt,), texts=("Rude.",))
    assert messages.describe_result(load_question(world, ask), reader) == "1 idea"


def test_a_question_without_a_title_is_withdrawn() -> None:
    world, ask = open_question()
    idea = add_idea(world, BEN, ask, "Felt")
    world.say(ADA, "talk.erase", {"operation": ask, "attachments": [0]}, (ask,))
    question = load_question(world, ask)
    assert (question.back, question.title, question.ideas, question.others, question.waits) == (
        True,
        None,
        [],
        [],
        False,
    )
    assert queries.list_questions(MemoryService(world), world.council, membership(world, ADA), world.clock) == []
    assert queries.get_question(world.council, ask).ideas.keys() == {idea}
