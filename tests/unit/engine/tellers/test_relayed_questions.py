"""A teller's node compares a relay with the question in the parent's log."""

import pytest
from msgspec import to_builtins
from msgspec.structs import replace

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.tellers.relayed_questions import check_relay
from folkmoot.formats.parsing.effect_sheet import format_sheet, read_sheet
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import attachment, seed, wire
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federations import VALLEY
from tests.support.federations.relaying_towers import TITLE, AskingTower
from tests.support.pages.page_client import open_pages


@pytest.mark.slow
@pytest.mark.trio
async def test_a_relay_needs_the_subject_and_text_of_the_question_that_it_answers(tmp_path):
    valley = found_federation(found_commune("mill"), rules=["folkmoot/6"])  # Members can open relays.
    land, world = found_federation(found_commune("dock"), name="The land"), valley.world
    bench, dues = (land.world.proposal(VALLEY[0], title, f"{title} for all.") for title in ("A bench", "Dues"))
    land.decide({"kind": "adopt", "proposal": dues, "version": dues}, dues)
    question = land.ask(dues)
    end = land.world.council.ballot_box.ballots[question].body.deadline

    def relay(wording="Dues for all.", ballot=question, **changes):
        body = {"title": 0, "text": 1, "epoch": world.council.head.digest, "question": to_builtins(valley.question())}
        body |= {"deadline": end - 60_000, "endorses": dues, **changes}
        body["effect"] = {"kind": "instruct", "parent": land.id, "ballot": ballot}
        return world.council.ballot_box.ballots[world.say(VALLEY[0], "ballot.open", body, texts=("Do we?", wording))]

    true = [relay(), relay("Please answer soon.\n\nDues for all.")]
    false = [relay(endorses=bench), relay("A bench for all."), relay(text=None), relay(deadline=end)]
    early = relay(ballot=bytes(32))
    keys = NodeKeys(seed("node", land.world.teller.name), seed("teller", "elsewhere"))
    async with open_pages(tmp_path, world, keys=keys) as hall:
        service = hall.node.service
        assert check_relay(service, true[0]), "without the parent's log, the council can still answer"
        await service.submit([wire(one) for one in land.world.said])
        assert [check_relay(service, one) for one in (*true, *false, early)] == [True] * 2 + [False] * 4 + [None]


@pytest.mark.trio
async def test_a_relay_of_a_charter_needs_its_true_origin_and_predecessor(tmp_path):
    tower = AskingTower(tmp_path, "charter", height=3)
    title, text = await tower.pass_down(1)
    sheet = read_sheet(text, tower.subject)
    lies = [replace(sheet, council="Elsewhere"), replace(sheet, before=sheet.effect.charter)]
    relays = [tower.forge(1, title, format_sheet(one)) for one in (sheet, *lies)]
    async with tower.open_node(1, 2) as service:
        assert [check_relay(service, relay) for relay in relays] == [True, False, False]


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(("place", "other"), [(1, 2), (2, 1)], ids=["copy", "question"])
async def test_a_relay_is_not_declined_while_a_text_is_on_its_way(tmp_path, place, other):
    tower = AskingTower(tmp_path, height=4)
    text = "A long text. " * 6000
    tower.forge(2, TITLE, text)
    relay = tower.forge(1, TITLE, text)
    said = tower.tiers[place].world.said
    index = [one.operation.id for one in said].index(tower.ballots[place])
    said[index] = Envelope(said[index].operation, (attachment(TITLE), None))
    async with tower.open_node(1, 2) as service:
        await service.add_attachment(tower.tiers[other].id, tower.ballots[other], 1, attachment(text))
        assert check_relay(service, relay) is None
        await service.add_attachment(tower.tiers[place].id, tower.ballots[place], 1, attachment(text))
        assert check_relay(service, relay) is True
