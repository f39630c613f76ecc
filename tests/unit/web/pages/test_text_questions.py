"""What stands between a text and the buttons that answer it."""

import re

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import small_charter
from tests.support.pages.discussions import ADA, BEN, CLEO, RULES, Phone, Street
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = pytest.mark.trio


async def test_change_is_shown_without_the_messages_from_before_it(tmp_path):
    world = Street()
    rules = world.proposal(ADA, "Rules", RULES)
    world.adopt(rules)
    world.comment(CLEO, rules, "I like these rules.")
    version = world.propose_change(BEN, rules, RULES.replace("30", "20"))
    async with open_pages(tmp_path, world) as house:

        async def list_voices():
            page = await Phone(house, ADA).open()
            card = page.partition('id="turns"')[2].partition('id="votes-above"')[0]
            assert "<ins" in card
            return re.findall("I like these rules|That is too little", card)

        assert await list_voices() == []
        world.comment(CLEO, version, "That is too little.")
        assert await list_voices() == ["That is too little"]


@pytest.mark.parametrize("page", ["text", "change", "vote"])
@pytest.mark.parametrize("lines", [1, 30])
async def test_long_text_begins_with_a_link_to_its_buttons(tmp_path, page, lines):
    world = Street(charter=small_charter(durations={"notice": 0, "discussion": 0}))
    text = "\n".join(f"We sweep floor {number}." for number in range(lines))
    proposal = world.proposal(ADA, "Rules", RULES if page == "change" else text)
    address = f"/p/{format_operation_id(proposal)}"
    if page == "change":
        world.adopt(proposal)
        address += f"?text={format_operation_id(world.propose_change(BEN, proposal, f'{RULES} {text}'))}"
    if page == "vote":
        ballot = world.vote(effect={"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None})
        run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 0, "teller.accept")
        address = f"/b/{format_operation_id(ballot)}"
    async with open_pages(tmp_path, world) as house:
        html = (await Phone(house, CLEO).open(address)).partition("<main")[2]
    link = re.search(r'href="#([\w-]+)">Go to your answer', html)
    assert bool(link) == (lines > 1)
    if link:
        assert link.end() < html.index("We sweep floor 29") < html.index(f'id="{link[1]}"')
