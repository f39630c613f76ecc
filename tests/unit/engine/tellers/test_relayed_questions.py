"""A teller's node compares a relay with the question in the parent's log."""

import pytest
from msgspec import to_builtins

from node.engine.home.keystore import NodeKeys
from node.engine.tellers.relayed_questions import check_relay
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federations import VALLEY
from tests.support.pages.page_client import open_pages


@pytest.mark.slow
@pytest.mark.trio
async def test_a_relay_needs_the_subject_and_text_of_the_question_that_it_answers(tmp_path):
    valley = found_federation(found_commune("mill"), rules=["folkmoot/6"])  # Members can open relays.
    land, world = found_federation(found_commune("dock"), name="The land"), valley.world
    bench, dues = (land.world.proposal(VALLEY[0], title, f"{title} for all.") for title in ("A bench", "Dues"))
    land.decide({"kind": "adopt", "proposal": dues, "version": dues}, dues)
    question = land.ask(dues)
    end = land.world.council.box.ballots[question].body.deadline

    def relay(wording="Dues for all.", ballot=question, **changes):
        body = {"title": 0, "text": 1, "epoch": world.council.head.digest, "question": to_builtins(valley.question())}
        body |= {"deadline": end - 60_000, "endorses": dues, **changes}
        body["effect"] = {"kind": "instruct", "parent": land.id, "ballot": ballot}
        return world.council.box.ballots[world.say(VALLEY[0], "ballot.open", body, texts=("Do we?", wording))]

    true = [relay(), relay("Please answer soon.\n\nDues for all.")]
    false = [relay(endorses=bench), relay("A bench for all."), relay(text=None), relay(deadline=end)]
    early = relay(ballot=bytes(32))
    keys = NodeKeys(seed("node", land.world.teller.name), seed("teller", "elsewhere"))
    async with open_pages(tmp_path, world, keys=keys) as hall:
        service = hall.node.service
        assert check_relay(service, true[0]), "without the parent's log, the council can still answer"
        await service.submit([wire(one) for one in land.world.said])
        assert [check_relay(service, one) for one in (*true, *false, early)] == [True] * 2 + [False] * 4 + [None]
