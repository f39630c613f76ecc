"""The pages of committees: their forms, their elections, and what replaces or overturns an election."""

import re
from collections.abc import AsyncIterator
from html import unescape
from pathlib import Path
from typing import Any

import pytest

from folkmoot.cli.actions.discussion.proposal_output import ProposalView, show_proposal
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot.views.queries.motions.committees import list_committees
from folkmoot.views.queries.motions.group_seats import list_seat_warnings
from folkmoot.views.schemas.ballot_drafts import BallotAsked
from folkmoot_protocol.council.operations.committees import Reform
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, HOUR, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall, membership
from tests.support.pages.page_client import PageClient, open_pages
from tests.unit.web.pages.test_feature_combinations import pass_motion

__all__ = ["hall"]

pytestmark = pytest.mark.trio

NIA, MAX, NO_ONE = [[0], [2], [1]], [[1], [2], [0]], [[2], [0, 1]]


async def form_workers(hall: CouncilOnNode) -> None:
    members = [membership(hall, ADA), membership(hall, BEN)]
    await pass_motion(
        hall, {"kind": "form", "committee": "Workers", "remit": "One seat.", "members": members}, ADA, BEN
    )


@pytest.fixture
async def pages(hall: CouncilOnNode, tmp_path: Path) -> AsyncIterator[PageClient]:
    await form_workers(hall)
    async with open_pages(tmp_path / "pages", hall.world) as client:
        yield client


async def read(pages: PageClient, who: Person, path: str) -> str:
    await pages.hears()
    return await pages.page(who, path)


async def open_for(hall: CouncilOnNode, committee: str, title: str, **more: Any) -> bytes:
    terms = {"epoch": hall.council.head.digest, "question": {"rule": "majority-simple/1"}, "committee": committee}
    body = {**terms, "title": 0, "deadline": hall.clock[0] + HOUR, **more}
    ballot = hall.world.say(ADA, "ballot.open", body, texts=(title,))
    await hall.settle()
    return ballot


async def elect(hall: CouncilOnNode, *choices: list[list[int]], title: str = "Election: Board", **more: Any) -> bytes:
    question = {"rule": "schulze-winning/1", "options": ["Nia", "Max", "No one"], "settings": {"status_quo": 2}}
    ballot = await open_for(hall, "Workers", title, **{"question": question, **more})
    for who, choice in zip((ADA, BEN), choices, strict=False):
        hall.cast(who, ballot, choice)
    await hall.settle()
    await hall.end(ballot)
    return ballot


def map_winners(hall: CouncilOnNode) -> dict[str, list[str]]:
    return {one.role: one.winners for one in list_committees(hall.service, hall.council)[0].elections}


async def test_only_its_members_can_ask_a_committee(hall: CouncilOnNode, pages: PageClient) -> None:
    assert "/new?committee=Workers" in await read(pages, ADA, "/committee?name=Workers")
    assert "/new?committee=" not in await read(pages, CLEO, "/committee?name=Workers")
    form = await read(pages, ADA, "/new?committee=Workers")
    assert "Ask Workers" in form
    assert "A secret vote needs at least three people." in form
    assert (await pages.asks(CLEO, "/new?committee=Workers"))[0] in (403, 404)
    await hall.open(committee="Workers")
    assert "Workers: " in await read(pages, BEN, "")
    assert "Ask everyone" in await read(pages, CLEO, "/new")


async def test_the_forms_say_that_a_majority_can_overturn(pages: PageClient) -> None:
    for query in ("", "how=board", "how=affected", "name=Workers", "name=Workers&how=change"):
        assert "A majority of all of us can overturn" in await read(pages, CLEO, f"/committee?{query}")
    assert (await read(pages, CLEO, "/committee?how=lot")).count(" checked>") == 3


async def test_an_election_is_shown_with_the_remit_and_gives_no_office(hall: CouncilOnNode, pages: PageClient) -> None:
    ballot = await elect(hall, NIA, NIA)
    roles = await read(pages, CLEO, "/us?show=roles")
    for words in ("Board: Nia, chosen by Workers", "One seat.", "Not every name here matches a current member."):
        assert words in roles
    assert "Propose them as a committee" not in roles
    assert "gives no powers by itself" in await read(pages, CLEO, f"/b/{format_operation_id(ballot)}")
    assert "Nia is elected." in await read(pages, CLEO, "/committee?name=Workers")
    for path in ("/decided", "/search?q=Board"):
        assert "Workers: Nia is elected" in await read(pages, CLEO, path)


async def test_only_a_valid_election_for_the_same_role_recalls(hall: CouncilOnNode) -> None:
    await form_workers(hall)
    await elect(hall, NIA, NIA)
    await elect(hall)
    await elect(hall, MAX, NIA, weights=[[membership(hall, ADA), 3, 1]])
    await elect(hall, MAX, MAX, title="Election: Safety")
    assert map_winners(hall) == {"Board": ["Nia"], "Safety": ["Max"]}
    recall = await elect(hall, MAX, MAX, title="Élection : Board")
    assert map_winners(hall)["Board"] == ["Max"]
    await pass_motion(hall, {"kind": "overrule", "ballot": recall}, ADA, CLEO, needs=(recall,))
    assert map_winners(hall)["Board"] == ["Nia"]
    await elect(hall, NO_ONE, NO_ONE)
    assert map_winners(hall)["Board"] == []


async def test_a_recall_offers_to_change_the_existing_board(hall: CouncilOnNode, pages: PageClient) -> None:
    ada, ben = membership(hall, ADA), membership(hall, BEN)
    names = [PeopleNames(hall.service, hall.council).person(who).name for who in (ada, ben)]
    question = {"rule": "schulze-winning/1", "options": [*names, "No one"], "settings": {"status_quo": 2}}
    for_ada, for_ben, notice = NIA, MAX, "keeps its present members"
    await elect(hall, for_ada, for_ada, question=question)
    await pass_motion(hall, {"kind": "form", "committee": "Board", "remit": "Business.", "members": [ada]}, ADA, BEN)
    assert notice not in await read(pages, CLEO, "/us?show=roles")
    await elect(hall, for_ben, for_ben, question=question)
    page = await read(pages, CLEO, "/us?show=roles")
    form = page.partition('data-step="change" data-name="Board"')[2].partition("</form>")[0]
    members = [parse_operation_id(id) for id in re.findall(r'name="who" value="(\w+)"', form)]
    assert (notice in page, members) == (True, [ben])
    await pass_motion(hall, {"kind": "reform", "committee": "Board", "members": members}, ADA, BEN)
    assert notice not in await read(pages, CLEO, "/us?show=roles")


@pytest.mark.slow
async def test_an_empty_seat_is_named_and_leads_to_a_second_round(hall: CouncilOnNode, pages: PageClient) -> None:
    ids = [membership(hall, who) for who in (ADA, BEN, CLEO)]
    names = [PeopleNames(hall.service, hall.council).person(id).name for id in ids]
    question = {"rule": "schulze-winning/1", "options": [*names, "No one"], "settings": {"status_quo": 3}}
    for_ada, for_cleo = [[0], [3], [1, 2]], [[2], [3], [0, 1]]
    split = format_operation_id(await elect(hall, for_ada, for_cleo, question=question))
    again, notice = f"/new?again={split}&committee=Workers", "Not every group has all its seats: “Workers” (0 of 1)."
    for path in (f"/b/{split}", "/us?show=roles"):
        assert again in unescape(await read(pages, ADA, path))
        assert "Elect again" not in await read(pages, CLEO, path)
    form = await read(pages, ADA, again)
    assert set(re.findall(r'data-name="([^"]+)" checked', form)) == {names[0], names[2]}
    assert 'name="role" value="Board"' in form
    board = hall.world.move(ADA, {"kind": "form", "committee": "Board", "remit": "Business.", "members": ids[:1]})
    await hall.settle()
    proposal = f"/m/{format_operation_id(board)}"
    for path in (proposal, "/us?show=roles"):
        assert notice in await read(pages, CLEO, path)
    now = await read(pages, CLEO, "")
    assert notice in now or 'data-act="agree"' not in now
    await elect(hall, for_ada, for_ada, question=question)
    assert notice not in await read(pages, CLEO, proposal)
    assert "Elect again" not in await read(pages, ADA, f"/b/{split}")


@pytest.mark.slow
async def test_a_proposed_board_names_every_group_that_is_short(hall: CouncilOnNode, pages: PageClient) -> None:
    ada, ben, cleo = (membership(hall, who) for who in (ADA, BEN, CLEO))
    names = PeopleNames(hall.service, hall.council)
    remit = re.findall(r'data-remit="([^"]*{number}[^"]*)"', await read(pages, ADA, "/committee?how=board"))[0]
    german = load_language("de").gettext(remit).format(number=1)
    await pass_motion(hall, {"kind": "reform", "committee": "Workers", "remit": remit.format(number=2)}, ADA, BEN)
    await pass_motion(hall, {"kind": "form", "committee": "Funders", "remit": german, "members": [cleo]}, ADA, BEN)
    suggested = re.compile('name="role" value="Board".*name="seats" value="2"', re.DOTALL)
    assert suggested.search(await read(pages, ADA, "/new?committee=Workers"))

    winner = names.person(ada).name
    question = {"rule": "schulze-winning/1", "options": [winner, "No one"], "settings": {"status_quo": 1}}
    first = format_operation_id(await elect(hall, [[0], [1]], [[0], [1]], question=question))
    board = {"kind": "form", "committee": "Board", "remit": "Business.", "members": [ada, cleo]}
    for page, id in (("m", hall.world.move(ADA, board)), ("b", await hall.open(effect=board))):
        assert "“Funders” (0 of 1) and “Workers” (1 of 2)" in await read(
            pages, BEN, f"/{page}/{format_operation_id(id)}"
        )
    [warning] = list_seat_warnings(hall.service, hall.council, names, Reform("Board", members=[ben, cleo]))
    assert "'Workers' (0 of 2)" in warning
    assert list_seat_warnings(hall.service, hall.council, names, Reform("Garden", members=[ben])) == []

    assert suggested.search(await read(pages, ADA, f"/new?committee=Workers&again={first}"))
    second = await open_for(hall, "Workers", "Election: Board", question=question)
    for ballot in (first, format_operation_id(second)):
        assert f"Elected so far: {winner}." in await read(pages, BEN, f"/b/{ballot}")


async def test_an_election_outlasts_a_new_remit_but_not_the_committee(hall: CouncilOnNode) -> None:
    await form_workers(hall)
    await elect(hall, NIA, NIA)
    await pass_motion(hall, {"kind": "reform", "committee": "Workers", "remit": "Two seats."}, ADA, BEN)
    assert map_winners(hall) == {"Board": ["Nia"]}
    await pass_motion(hall, {"kind": "dissolve", "committee": "Workers"}, ADA, BEN)
    await form_workers(hall)
    assert map_winners(hall) == {}


def ask_everyone(hall: CouncilOnNode, proposal: bytes) -> bytes:
    terms = {"epoch": hall.council.head.digest, "question": {"rule": "majority-simple/1"}, "proposal": proposal}
    body = {**terms, "title": 0, "deadline": hall.clock[0] + HOUR}
    return hall.world.say(ADA, "ballot.open", body, (proposal,), texts=("A fence?",))


@pytest.mark.slow
async def test_a_question_that_was_handed_over_is_not_offered_again(
    hall: CouncilOnNode, pages: PageClient, capsys: pytest.CaptureFixture[str]
) -> None:
    fence, ada, offer = hall.world.proposal(ADA, "Fence", "Two metres."), membership(hall, ADA), "Let them decide this"
    id, warning = format_operation_id(fence), "we could get two different answers"
    path, form = f"/p/{id}", f"/new?about={id}"

    def list_warnings() -> list[str]:
        asked = BallotAsked(format_operation_id(ada), "A fence?", adopts=id, deadline=hall.clock[0] + 99 * HOUR)
        draft = build_ballot_draft(pages.hall.local, pages.node.service.councils[hall.council.id], asked)
        return [words for words in draft.warnings if warning in words]

    assert offer not in await read(pages, BEN, path)
    hall.world.say(ADA, "talk.touch", {"on": fence, "touched": True}, (fence,))
    assert f'who={format_operation_id(ada)}">{offer}' in await read(pages, BEN, path)
    assert (warning in await read(pages, BEN, form), list_warnings()) == (False, [])

    effect = {"kind": "form", "committee": "Neighbours", "remit": "Fence", "members": [ada]}
    motion = hall.world.move(ADA, effect)
    page = await read(pages, BEN, path)
    assert (offer in page, f"/m/{format_operation_id(motion)}" in page) == (False, True)
    hall.world.assent(BEN, motion)
    await hall.settle(hall.clock[0] + 60_000)
    body = {"proposal": fence, "replaces": fence, "title": 0, "text": 1}
    hall.world.say(ADA, "proposal.amend", body, (fence,), texts=("A low fence", "One metre."))
    page = await read(pages, BEN, path)
    assert (offer in page, "We left this to a committee: " in page) == (False, True)
    assert (warning in await read(pages, BEN, form), len(list_warnings())) == (True, 1)

    ballot = await hall.open(committee="Neighbours")
    link = f"/b/{format_operation_id(ballot)}"
    assert f'{link}">Go to the vote' in await read(pages, BEN, path)
    answer = build_proposal_answer(hall.service, hall.council, hall.council.discussion.proposals[fence])
    show_proposal(answer, terminal_reader(), ProposalView("Fence", id, everything=False, details=False, numbered=False))
    assert "We left this to the committee “Neighbours”. To see their vote: moot show" in " ".join(
        capsys.readouterr().out.split()
    )
    hall.cast(ADA, ballot, "no")
    await hall.settle()
    await hall.end(ballot)
    await pass_motion(hall, {"kind": "dissolve", "committee": "Neighbours"}, ADA, BEN)
    assert re.search(f'Their result: Not approved.*{link}">See the count', await read(pages, BEN, path))
    second = ask_everyone(hall, fence)
    await hall.settle()
    assert warning in await read(pages, BEN, f"/b/{format_operation_id(second)}")


@pytest.mark.slow
async def test_only_the_committee_is_asked_and_it_sees_the_text(
    hall: CouncilOnNode, pages: PageClient, capsys: pytest.CaptureFixture[str]
) -> None:
    def list_requests(proposal: bytes) -> list[tuple[Person, str]]:
        return [
            (who, item.kind)
            for who in (ADA, BEN)
            for item in list_inbox_items(hall.service, hall.council, membership(hall, who))
            if item.id == format_operation_id(proposal)
        ]

    everyone = [(ADA, "proposal"), (BEN, "proposal")]
    fence = hall.world.proposal(CLEO, "Fence", "Two metres.")
    id = format_operation_id(fence)
    await hall.settle()
    assert list_requests(fence) == everyone
    effect = {"kind": "form", "committee": "Fence", "remit": "Fence", "members": [membership(hall, ADA)]}
    await pass_motion(hall, effect, ADA, BEN)
    assert list_requests(fence) == [(ADA, "handed-over")]
    form = f"/new?committee=Fence&handed={id}"
    assert form in unescape(await read(pages, ADA, ""))
    assert re.search(f'Two metres.*data-version="{id}"', await read(pages, ADA, form), re.DOTALL)
    assert "Only a committee is asked" in await read(pages, BEN, "/proposals")
    page = await read(pages, BEN, f"/p/{id}")
    assert "Do you agree with" not in page
    assert re.search("Answer anyway.*whatever the committee decides.*Yes, I agree", page, re.DOTALL)
    answer = build_proposal_answer(hall.service, hall.council, hall.council.discussion.proposals[fence])
    assert "whatever the committee decides" in answer.vote_warnings[id][0]
    view = ProposalView("Fence", id, everything=False, details=False, numbered=False, can_agree=True)
    show_proposal(answer, terminal_reader(), view)
    printed = capsys.readouterr().out
    assert "moot ballot open Fence --committee Fence --proposal" in printed
    assert "To agree" not in printed

    await hall.end(await open_for(hall, "Fence", "Fence"))
    assert list_requests(fence) == [(ADA, "handed-over")], "no one voted"
    ballot = await open_for(hall, "Fence", "Fence")
    assert "Two metres." in await read(pages, ADA, f"/b/{format_operation_id(ballot)}")
    assert list_requests(fence) == []
    hall.cast(ADA, ballot, "no")
    await hall.settle()
    await hall.end(ballot)
    later = hall.world.proposal(CLEO, "Fence", "Paint it.")
    await pass_motion(hall, {"kind": "dissolve", "committee": "Fence"}, ADA, BEN)
    assert list_requests(fence) == []
    assert list_requests(later) == everyone
    await pass_motion(hall, {"kind": "overrule", "ballot": ballot}, ADA, BEN, needs=(ballot,))
    assert list_requests(fence) == everyone


async def test_nothing_is_handed_over_during_a_vote(hall: CouncilOnNode, pages: PageClient) -> None:
    fence = hall.world.proposal(ADA, "Fence", "Two metres.")
    hall.world.say(CLEO, "talk.touch", {"on": fence, "touched": True}, (fence,))
    for page, id in (("p", fence), ("b", ask_everyone(hall, fence))):
        assert "Let them decide this" not in await read(pages, ADA, f"/{page}/{format_operation_id(id)}")
