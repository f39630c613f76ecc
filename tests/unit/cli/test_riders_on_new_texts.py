"""A command that publishes a text and then agrees to it signs no rider that someone has attached in between."""

import pytest

from node.engine.councils.council_service import CouncilService
from protocol.ids import format_operation_id
from protocol.log.operation import decode_envelope
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.federations import VALLEY
from tests.support.pages.signing_scenes import BEN, CLEO, Commune, type_command

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("is_attached", [False, True])
@pytest.mark.parametrize("is_upward", [False, True])
def test_a_new_text_is_agreed_to_only_without_the_riders_of_others(tmp_path, monkeypatch, is_upward, is_attached):
    monkeypatch.setattr("node.engine.home.keystore.Secrets.delegate_seed", lambda *_: BEN.device_seed(DELEGATE_DEVICE))
    us = Commune()
    us.decide(us.term(BEN))
    us.be_asked()
    text = us.proposal(CLEO, "Seeds", "We share seeds.")
    us.say(CLEO, "talk.about", {"council": us.parent.council.id, "on": text}, (text,))
    liar = VALLEY[2] if is_upward else CLEO
    world = us.parent if is_upward else us
    kinds = []
    submit = CouncilService.submit

    async def submit_and_attach(service, envelopes, *args, **options):
        outcomes = await submit(service, envelopes, *args, **options)
        for envelope in map(decode_envelope, envelopes):
            id = envelope.operation.id
            if envelope.operation.council == world.council.id and id not in world.council:
                world.insert(envelope)
                kinds.append(envelope.operation.kind)
                if is_attached and kinds == ["proposal.open"]:
                    world.say(liar, "book.close", {"on": id, "balances": bytes(32)}, (id,))
                    await submit(service, [world.said[-1].encode()])
        return outcomes

    monkeypatch.setattr(CouncilService, "submit", submit_and_attach)
    words = ("--up", format_operation_id(text)) if is_upward else ("A bench", "--text", "Let's build one.", "--move")
    type_command(tmp_path, us, "propose", *words, others=[us.parent])
    assert kinds == (["proposal.open"] if is_attached else ["proposal.open", "motion.move"])
