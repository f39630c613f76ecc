"""A delegate opens an election of named people to a post, and the members of the communes answer it."""

import json
from contextlib import closing

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.storage.store import Store
from folkmoot.formats.parsing.post_marks import PostCandidate, PostElection, encode_post_mark
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.asked import build_report, fetch_reported_lists
from folkmoot.views.queries.impersonal_items import is_impersonal_ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.life.tiers.region import open_region
from tests.life.tiers.test_opening_votes import use_api
from tests.support.federations.tallies import DELEGATE
from tests.support.harness.typist import type_line
from tests.support.nodes.homes import Home
from tests.support.pages.tally_pages import Region, open_region_pages
from tests.support.pages.tier_pages import get_path
from tests.vectors.council_histories import run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]

NOTE = "This is an election of people to the post “Chair”."


@pytest.mark.parametrize(("no_one", "words"), [("No one", "more yes than no"), ("None of them", "Put the candidates")])
async def test_members_two_tiers_down_read_the_post_and_the_true_communes_and_elect(tmp_path, no_one, words):
    region = Region()
    candidates = (PostCandidate("Ana", region.barn.id), PostCandidate("Ben", region.district.id))
    question = {"rule": "schulze-winning/1", "options": ["Ana (Barn)", "Ben (Barn)", no_one]}
    mark = encode_post_mark(PostElection("Chair", candidates))
    ballot = region.tree.ask(question | {"settings": {"status_quo": 2}}, parts=(mark,))
    async with open_region_pages(tmp_path, region):
        own = await region.fetch(region.barn.people[0], region.top, f"/b/{format_operation_id(ballot)}")
        for page in (own, await region.read(region.barn, 1), await region.read(region.mill, 1)):
            assert NOTE in page
            assert words in page
            assert "Ben (District)" in page
            assert "Ben (Barn)" not in page
            assert "leave out an option" not in page

        service = region.hall.hall.local.service
        top = service.councils[region.top.id]
        assert not is_impersonal_ballot(top, PeopleNames(service, top), top.ballot_box.ballots[ballot])
        for lie in ({}, {"text": "Only a poll."}):
            (item,) = await read_on_laptop(tmp_path, region, lie)
            assert item.text.count("to the post 'Chair'") == 1

        for commune in (region.mill, region.barn):
            for place in range(3):
                commune.answer(place, ballot, [[1], [2], [0]])
        region.dock.answer(0, ballot, [[1], [2], [0]])
        assert region.tree.count()["result"]["elected"] == [1]
        assert "Ben (District)" in await region.read(region.mill, 1)


async def read_on_laptop(folder, region, lie):
    """Return the questions that a node without the top's log takes from its teller, who adds `lie` to each."""
    service = region.hall.hall.local.service
    mill = region.mill

    async def ask(_, id):
        report = json.loads(await build_report(VisitorView(service), service.councils[mill.id], id))
        return mill.world.teller.node, json.dumps(report if id is None else report | lie).encode()

    with closing(Store(folder / f"laptop{len(lie)}.db")) as store:
        laptop = CouncilService(store, lambda: region.tree.now, bytes(32))
        laptop.submit_at_once([*region.district.world.said, *mill.world.said])
        return await fetch_reported_lists(laptop, ask, laptop.councils[mill.id])


async def test_the_form_reuses_the_spelling_of_a_post_and_a_declined_election_is_repeated_with_its_mark(tmp_path):
    region = Region()
    election = PostElection("Chair", (PostCandidate("Ana Lee", region.barn.id),))
    question = {"rule": "schulze-winning/1", "options": ["Ana Lee (Barn)", "No one"], "settings": {"status_quo": 1}}
    mark = encode_post_mark(election)
    ballot = region.tree.ask(question, parts=(mark,))
    delegate = region.barn.people[0]
    body = {
        "title": 0,
        "epoch": region.top.council.head.digest,
        "question": question,
        "deadline": region.tree.now + DAY_MS,
    }
    short = region.top.world.say(delegate, "ballot.open", body, texts=("Soon?",), parts=(mark,), device=DELEGATE)
    run_tellers(region.top.world, region.tree.tasks, 60)
    path = get_path(region.top)
    async with open_region_pages(tmp_path, region):
        form = await region.fetch(delegate, region.top, f"/new?again={format_operation_id(ballot)}")
        assert 'value="Ana Lee"' in form
        assert f'value="{format_operation_id(region.barn.id)}" selected' in form

        async def plan(home):
            typed = {"post": " CHAIR", "candidates": [["Ana  Lee", format_operation_id(home.id)]]}
            return await region.hall.press(delegate, f"{path}/post-election", typed | {"seats": 1, "is_ranked": False})

        _, planned = await plan(region.barn)
        assert (planned["mark"], planned["question"]["options"]) == (mark.hex(), question["options"])
        status, refusal = await plan(region.mill)
        assert (status, refusal["rule"]) == (400, "member-unknown")
        _, repeated = await region.hall.press(delegate, f"{path}/b/{format_operation_id(short)}/anew", {})
        assert repeated["parts"] == [mark.hex()]


async def test_a_command_reads_the_candidates_and_names_the_post_before_signing(tmp_path):
    async with open_region(tmp_path) as region:

        def act(home):
            def elect(options, end="refused"):
                line = (
                    f"moot ballot open Who? --elect Chair --dry-run -c {region.top.id} --option 'Ana (North)' {options}"
                )
                typed = type_line(Home(home), "me", line, sign=True)
                assert typed.end == end, typed.screen
                return " ".join(typed.screen.split())

            assert "is not in this federation" in elect("--option 'Ben (Nowhere)'")
            assert "not both" in elect("--option South")
            assert "listed twice" in elect("--option 'ana(NORTH)'")
            assert "tick or rank" in elect("--option 'Ben (South)' --rule approval")
            assert "Leave out the committee, weights" in elect("--weight North=2")
            shown = elect("--option ' Ben  ( south )' --rule schulze-winning", "done")
            for words in ("can never be erased", "to the post 'Chair'", "Ben (South)", "None of them"):
                assert words in shown

        await use_api(region, region.top.list_acting()[0], act)
