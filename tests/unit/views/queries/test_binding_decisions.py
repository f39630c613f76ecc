"""Tests of texts that a federation adopts for its communes: when they are in force, and who supported them."""

import sys
from pathlib import Path
from typing import Any

import pytest
from trio.to_thread import run_sync

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_outcomes import describe_result
from folkmoot.views.messages.federation.binding_decisions import describe_parent_result
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.endorsements import build_ballot_endorsement
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import World, attachment, wire
from tests.support.federations.endorsing_federations import TieredWorld, found_federation, found_named_commune
from tests.support.federations.federations import VALLEY
from tests.support.federations.reviewed_federations import SPAN, ReviewedFederation
from tests.support.nodes.homes import open_service
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers

TWO_THIRDS = {"threshold": ["at_least", 2, 3], "notice": 0}


def build_valley() -> TieredWorld:
    return found_federation(
        found_named_commune("Mill", 5),
        found_named_commune("Barn", 3),
        found_named_commune("Quay", 3),
        endorsement=TWO_THIRDS,
    )


def build_reviewed_valley() -> ReviewedFederation:
    """Return a federation whose teller dates its epochs, which the helpers otherwise leave at 0."""
    federation = ReviewedFederation()
    world = federation.top.world
    world.epoch = lambda: World.epoch(world, world.clock)
    return federation


def list_decisions_below(
    path: Path, top: TieredWorld, *more: TieredWorld, place: int = 0
) -> tuple[list[DecidedAnswer], list[str]]:
    """Return the federation's decisions as the list of one of its communes shows them, and the text for each.

    path: the folder for the commune's node. top: the federation. more: other councils that this node holds. place:
    which commune.
    """
    child = top.below[place]
    folder = path / str(len(list(path.iterdir())))
    folder.mkdir()
    with open_service(folder, child.world, top.world, *(one.world for one in more)) as service:
        council = service.councils[child.id]
        decisions = [one for one in list_decisions(service, council, above=True) if one.above is not None]
        assert decisions == [
            one for one in list_decisions(service, council, since=1, above=True) if one.above is not None
        ]
        return decisions, [str(describe_decision(one, Reader(top.world.clock))) for one in decisions]


@pytest.mark.slow
def test_an_open_endorsement_shows_its_conditions_and_missing_support(tmp_path: Path) -> None:
    top = build_valley()
    _, version = top.adopt()
    ballot = top.ask(version)
    top.answer(1, ballot, "yes")
    top.answer(2, ballot, "yes")
    with open_service(tmp_path, top.world) as service:
        council = service.councils[top.id]
        text = build_ballot_endorsement(service, council, council.ballot_box.ballots[ballot])
        assert (text.endorsed, text.needed, text.people_endorsed, text.people_needed) == (2, 2, 6, 8)
    assert list_decisions_below(tmp_path, top) == ([], [])
    top.answer(0, ballot, "no", why="It wakes my children.")
    top.count(ballot)
    for place in range(3):
        (decision,), (words,) = list_decisions_below(tmp_path, top, place=place)
        assert (decision.title, decision.kind) == ("Heat the hall", "returned")
        assert words == ("The valley: This did not come into force. Against: Mill (“It wakes my children.”).")


@pytest.mark.slow
def test_a_text_in_force_binds_communes_that_refused_or_did_not_answer(tmp_path: Path) -> None:
    top = build_valley()
    proposal, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    top.answer(1, ballot, "no")
    top.answer(2, ballot, "yes")
    top.count(ballot)
    for place in range(3):
        (decision,), (words,) = list_decisions_below(tmp_path, top, place=place)
        assert decision.kind == "in-force"
        assert words.startswith("The valley: This has been in force since ")
        assert words.endswith(", here too. For: Mill and Quay. Against: Barn.")
    # Another text replaces it, and one commune does not answer.
    _, version = top.adopt(proposal)
    again = top.ask(version)
    top.answer(0, again, "yes")
    top.answer(1, again, "yes")
    top.count(again)
    _, (later, earlier) = list_decisions_below(tmp_path, top)
    assert later.endswith("For: Barn and Mill. No answer was counted from: Quay.")
    assert earlier.startswith("The valley: This was in force here too, until another text replaced it.")


@pytest.mark.slow
def test_forwarded_endorsement_is_shown_as_waiting_until_others_agree(tmp_path: Path) -> None:
    """A region asks its members to endorse a text, and one of them, a federation, asks its communes in turn.

    A commune then reads that the federation has answered, and that the outcome is not known.
    """
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3), endorsement=TWO_THIRDS)
    region = found_federation(top, found_named_commune("Port", 2), name="The region", endorsement=TWO_THIRDS)
    _, version = region.adopt()
    above = region.ask(version)
    effect: dict[str, Any] = {"kind": "instruct", "parent": region.id, "ballot": above}
    passed = top.ask(version, effect=effect)
    for place in (0, 1):
        top.answer(place, passed, "yes")
    top.count(passed)
    _, (words, joined) = list_decisions_below(tmp_path, top)
    assert joined.startswith("The valley: This took effect")
    assert words.startswith("The valley said yes. The outcome further up is not known here.")
    region.bring(0)
    region.tells(0, above)
    region.answer(1, above, "yes")
    region.count(above)
    decisions, texts = list_decisions_below(tmp_path, top, region)
    by_title = {one.title: words for one, words in zip(decisions, texts, strict=True)}
    assert by_title.keys() == {"Heat the hall", "Let The valley join The region"}
    assert by_title["Heat the hall"].endswith("here too. For: Port and The valley.")


def test_ballot_shows_whether_its_text_came_into_force(tmp_path: Path) -> None:
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3), endorsement=TWO_THIRDS)
    proposal = top.world.proposal(VALLEY[0])
    terms = {
        "proposal": proposal,
        "pins": [proposal],
        "effect": {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None},
    }
    vote = open_ballot(top.world, top.tellers, {"rule": "majority-simple/1"}, needs=(proposal,), **terms)
    for who in VALLEY:
        cast_in_ballot(top.world, vote, who, "yes")
    top.count(vote)

    def describe_results() -> tuple[str, str | None]:
        folder = tmp_path / str(len(top.world.said))
        folder.mkdir()
        with open_service(folder, top.world) as service:
            council = service.councils[top.id]
            result = build_result_line(council, PeopleNames(service, council), council.ballot_box.ballots[vote])
            assert result is not None
            return describe_result(result, Language()).words, describe_parent_result("The valley", result, Language())

    above, below = describe_results()
    assert above == "This is decided here, and comes into force once enough of our communes agree."
    assert (
        below == "The valley decided this. If enough councils agree, it can come into force everywhere, including here."
    )
    asked = top.ask(proposal)
    top.answer(0, asked, "no")
    top.count(asked)
    above, below = describe_results()
    assert above == "We decided this, but it is not in force: too few of our communes agreed."
    assert below == "This did not come into force."


@pytest.mark.trio
async def test_federation_pages_show_the_outcome_of_an_endorsement(tmp_path: Path) -> None:
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3), endorsement=TWO_THIRDS)
    _, version = top.adopt()
    asked = top.ask(version)
    top.answer(0, asked, "yes")
    top.count(asked)
    async with open_pages(tmp_path / "hall", top.world) as hall:
        listed = await hall.page(VALLEY[0], "/decided")
        assert "did not come into force: too few of our communes agreed" in listed
        assert "Not approved" not in listed
        assert "but it is not in force" in await hall.page(VALLEY[0], "/proposals")
        again = top.ask(version)
        for place in (0, 1):
            top.answer(place, again, "yes")
        top.count(again)
        await hall.hears()
        assert "This took effect" in await hall.page(VALLEY[0], "/decided")
        assert "but it is not in force" not in await hall.page(VALLEY[0], "/proposals")


@pytest.mark.trio
async def test_page_of_the_parent_council_shows_whether_a_text_is_in_force(tmp_path: Path) -> None:
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3))
    _, version = top.adopt()
    asked = top.ask(version)
    for place in (0, 1):
        top.answer(place, asked, "yes")
    top.count(asked)
    below = top.below[0]
    async with open_pages(tmp_path / "hall", below.world) as hall:
        await hall.node.service.submit([wire(one) for one in top.world.said])
        page = await hall.page(below.people[0], f"/federation/{format_operation_id(top.id)}")
    assert f'/question/{format_operation_id(asked)}"><div><strong><bdi>Heat the hall<' in page
    assert ">In force" in page
    assert "enough of our communes" not in page, "in their words 'we' are the others"


def test_decisions_include_results_of_the_parent_councils_ballots(tmp_path: Path) -> None:
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3))
    vote = open_ballot(top.world, top.tellers, {"rule": "majority-simple/1"}, title="Shall a bus run?")
    for who in VALLEY:
        cast_in_ballot(top.world, vote, who, "yes")
    top.count(vote)
    with open_service(tmp_path, top.below[0].world, top.world) as service:
        council = service.councils[top.below[0].id]
        (decision,) = (one for one in list_decisions(service, council, above=True) if one.sort == "ballot")
        assert decision.title == "Shall a bus run?"
        assert describe_decision(decision, Reader(top.world.clock)).words == "The valley: Approved, 4 to 0."
        assert not [one for one in list_decisions(service, council) if one.sort == "ballot"]


def test_a_commune_that_also_sits_in_the_region_lists_its_vote_once(tmp_path: Path) -> None:
    mill = found_named_commune("Mill", 3)
    valley = found_federation(mill)
    region = found_federation(valley, mill, name="The region")
    vote = open_ballot(region.world, region.tellers, {"rule": "majority-simple/1"}, title="Shall a bus run?")
    region.count(vote)
    with open_service(tmp_path, mill.world, valley.world, region.world) as service:
        decisions = list_decisions(service, service.councils[mill.id], above=True)
    assert [one.by for one in decisions if one.title == "Shall a bus run?"] == ["The region"]


@pytest.mark.trio
@pytest.mark.slow
async def test_a_commune_that_joined_later_finds_the_texts_in_force(tmp_path: Path) -> None:
    top, late = found_federation(found_named_commune("Mill", 3)), found_named_commune("Barn", 3)
    _, version = top.adopt()
    top.endorse(version)
    top.seat(late)
    async with open_pages(tmp_path, late.world) as hall:
        await hall.node.service.submit([wire(one) for one in top.world.said])
        texts = (await hall.page(late.people[0], "/decided")).partition("In force from The valley")[2]
        path = f"/question/{format_operation_id(version)}"
        assert path in texts
        assert "Heat the hall" in await hall.page(late.people[0], path)


@pytest.mark.trio
@pytest.mark.slow
async def test_a_reviewed_text_is_never_promised_and_its_reviewer_learns_the_outcome(tmp_path: Path) -> None:
    federation = build_reviewed_valley()
    top = federation.top

    def read_row(place: int, since: int) -> str:
        (decision,), (words,) = list_decisions_below(tmp_path, top, place=place)
        assert decision.time > since
        return words.removeprefix("The valley: ")

    _, version = top.adopt()
    federation.says("ask", version, "Who checks this?")
    federation.endorse(version)
    assert (await run_sync(read_row, 0, 0)).startswith("Agreed, but not yet in force.")
    last_visit = top.world.clock
    top.world.clock += 1000
    federation.says("stay", version, "May is too early.")
    ballot = federation.ask(version, deadline=SPAN + 60)
    assert (await run_sync(read_row, 0, last_visit)).startswith("The reviewer sent this back")
    async with open_pages(tmp_path / "hall", top.world) as hall:
        assert "Who checks this?" in await hall.page(VALLEY[0])
        for place in range(2):
            top.answer(place, ballot, "no")
        last_visit = top.world.clock
        run_tellers(top.world, top.tellers, 2 * SPAN)
        await hall.hears()
        assert "Who checks this?" not in await hall.page(VALLEY[0])
    for place in (0, 2):
        assert (await run_sync(read_row, place, last_visit)).startswith("This did not come into force.")


def test_a_commune_that_left_does_not_learn_that_a_text_came_into_force(tmp_path: Path) -> None:
    federation = build_reviewed_valley()
    top = federation.top
    proposal, version = top.adopt()
    federation.says("ask", version, "Who checks this?")
    federation.endorse(version)
    top.below[0].world.clock = top.world.clock
    top.below[0].decide({"kind": "part", "parent": top.id})
    top.world.clock = top.below[0].world.clock + 1000
    federation.answer(version, "Who checks this?")
    assert federation.in_force(proposal) == version
    for place, states in enumerate((("soon", "endorsed"), ("holds", "in force"))):
        (decision,), _ = list_decisions_below(tmp_path, top, place=place)
        assert (decision.above.state, decision.above.endorsement.state) == states


@pytest.mark.slow
def test_an_expelled_commune_reads_that_its_removal_took_effect_and_that_texts_do_not_apply(tmp_path: Path) -> None:
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3))
    top.endorse(top.adopt()[1])
    top.enact({"kind": "remove", "membership": top.seats[1]}, top.seats[1])
    _, (removal, text) = list_decisions_below(tmp_path, top, place=1)
    assert "This took effect" in removal
    assert "we are no longer part of The valley" in text


def test_an_expelled_commune_cannot_answer_although_old_rules_keep_it_on_the_roll(tmp_path: Path) -> None:
    mill = found_named_commune("Mill", 3)
    barn = found_named_commune("Barn", 3)
    top = found_federation(mill, barn, rules=["folkmoot/3"])
    id = top.ask(top.adopt()[1])
    top.enact({"kind": "remove", "membership": top.seats[0]}, top.seats[0])
    with open_service(tmp_path, top.world, mill.world, barn.world) as service:
        service.clock = lambda: top.world.clock
        ballot = service.councils[top.id].ballot_box.ballots[id]
        assert top.seats[0] in ballot.roll
        assert find_answer_window(service, service.councils[barn.id], ballot) is not None
        assert find_answer_window(service, service.councils[mill.id], ballot) is None


@pytest.mark.slow
def test_a_tellers_chain_of_false_relays_hides_no_outcome(tmp_path: Path) -> None:
    top = found_federation(found_named_commune("Mill", 3))
    world = top.world
    _, version = top.adopt()
    last = genuine = top.ask(version)
    top.hear(genuine)
    question = {"rule": "majority-qualified/1", "settings": dict(top.question().settings)}
    terms = {"title": 0, "epoch": world.council.head.digest, "question": question, "endorses": version}
    for _ in range(sys.getrecursionlimit()):
        effect = {"kind": "instruct", "parent": top.id, "ballot": last}
        body = {**terms, "deadline": world.clock + 600_000, "effect": effect}
        relay = world.draft(world.teller.seed, "ballot.open", body, contents=(attachment("Again?"),))
        world.insert(relay)
        last = relay.operation.id
    assert last in world.council.ballot_box.ballots
    decisions, _ = list_decisions_below(tmp_path, top)
    assert [one.id for one in decisions] == [format_operation_id(genuine)]
