"""A command that publishes a text and then agrees to it signs no rider that someone has attached in between."""

import sys

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.councils.small_councils import default_rules
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.federations import VALLEY
from tests.support.pages.signing_scenes import BEN, CLEO, Commune, type_command

pytestmark = pytest.mark.slow


@pytest.fixture
def scene(monkeypatch):
    """Return a commune with Ben as its delegate, and the id of a text that he is asked to take up."""
    monkeypatch.setattr(
        "folkmoot.engine.home.keystore.Secrets.delegate_seed", lambda *_: BEN.device_seed(DELEGATE_DEVICE)
    )
    with default_rules("folkmoot/8"):  # Newer rules give no effect to a closing on the text of another.
        us = Commune()
    us.decide(us.term(BEN))
    us.decide({"kind": "hand-up", "parent": us.parent.council.id, "matter": "seeds", "handed": True})
    us.be_asked()
    text = us.proposal(CLEO, "Seeds", "We share seeds.")
    us.say(CLEO, "talk.about", {"council": us.parent.council.id, "on": text}, (text,))
    return us, format_operation_id(text)


def watch_commands(monkeypatch, world, liar):
    """Let `liar`, if given, attach a closing to the next text. Return growing lists of signed kinds and terminals."""
    kinds = []
    screens = []
    submit = CouncilService.submit

    async def submit_and_attach(service, envelopes, *args, **options):
        outcomes = await submit(service, envelopes, *args, **options)
        for envelope in map(decode_envelope, envelopes):
            id = envelope.operation.id
            if envelope.operation.council == world.council.id and id not in world.council:
                world.insert(envelope)
                kinds.append(envelope.operation.kind)
                screens.append(sys.stderr)
                if liar and kinds == ["proposal.open"]:
                    world.say(liar, "book.close", {"on": id, "balances": bytes(32)}, (id,))
                    await submit(service, [world.said[-1].encode()])
        return outcomes

    monkeypatch.setattr(CouncilService, "submit", submit_and_attach)
    return kinds, screens


@pytest.mark.parametrize("is_attached", [False, True])
@pytest.mark.parametrize("is_upward", [False, True])
def test_a_new_text_is_agreed_to_only_without_the_riders_of_others(
    tmp_path, monkeypatch, scene, is_upward, is_attached
):
    us, text = scene
    liar = VALLEY[2] if is_upward else CLEO
    kinds, _ = watch_commands(monkeypatch, us.parent if is_upward else us, liar if is_attached else None)
    words = ("--up", text) if is_upward else ("A bench", "--text", "Let's build one.", "--move")
    type_command(tmp_path, us, "propose", *words, others=[us.parent])
    assert kinds == (["proposal.open"] if is_attached else ["proposal.open", "motion.move"])


@pytest.mark.parametrize("liar", [None, VALLEY[2]], ids=["plain", "rider"])
def test_a_new_text_keeps_its_matter(tmp_path, monkeypatch, scene, liar):
    us, text = scene
    kinds, screens = watch_commands(monkeypatch, us.parent, liar)
    words = ("propose", "--up", text, "--matter", "seeds")
    type_command(tmp_path, us, *words, others=[us.parent])
    if liar:
        assert "type the command again" in " ".join(screens[0].buffer.getvalue().decode().split())
        type_command(tmp_path / "again", us, *words, others=[us.parent])
    assert kinds.count("motion.move") == 1
    assert us.parent.said[-1].operation.body["effect"]["matter"] == "seeds"
