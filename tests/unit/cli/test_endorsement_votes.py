"""Commands and programs vote on a question from above only if they are told to."""

import re
import time
from contextlib import closing

import pytest
import trio

from folkmoot import Person
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import HOUR
from tests.support.federations.busy_communes import AskedCommunes
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = pytest.mark.slow


def test_an_answer_is_a_vote_only_on_request(tmp_path, real_time_moot):
    asked = AskedCommunes(12, clock=time.time_ns() // 1_000_000 - HOUR)
    home = Home(tmp_path / "home")
    for name, who in zip(("ana", "ben"), asked.home.people, strict=False):
        keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size, who=who: who.device_seed()[:size])
        keystore.create(name, PASSPHRASE.encode(), who.seed)
    with closing(Store(home.config.database_path)) as store:
        envelopes = [one.encode() for tier in asked.tiers for one in tier.world.said]
        trio.run(CouncilService(store, lambda: 0, bytes(32)).submit, envelopes)
    with run_in_thread(home.path) as running:
        ballots = running.node.service.councils[asked.home.id].ballot_box.ballots

        def answer(name, *words):
            return home.sign("--as", name, "endorse", asked.id, *words, "-c", "Cedar")

        terminal = Terminal(home.path, {}, warm=real_time_moot)
        assert "Would sign ballot.open" in terminal.run(Step(f"moot --as ana vote {asked.id} yes --dry-run"))
        (warning,) = answer("ana", "yes").err.splitlines()
        assert warning.startswith("Warning: this computer is offline.")
        assert not ballots
        program = Person("ben", home.path, passphrase=PASSPHRASE).at("Cedar")
        (question,) = program.questions(wait=False)
        assert "starts that vote" in " ".join(question.details)
        assert answer("ana", "yes", "--vote", "--json").json["yes"] == 1
        (ballot,) = ballots.values()
        assert ballot.body.deadline == asked.start + (169 - 36) * HOUR
        assert f"moot ballot cast {format_operation_id(ballot.id)[:10]}" in answer("ben", "no").err
        program.endorse(asked.id, "no")
        assert len(ballot.casts) == 1
        program.answer(question, "no")
        assert len(ballot.casts) == 2
        program.endorse(asked.id, "no", vote=True)
        answer("ben", "abstain", "--vote")
        assert [one.choice for one in ballot.casts.values()] == ["yes", "no", "abstain"]
        shown = Terminal(home.path, {"ben": PASSPHRASE}, warm=real_time_moot).run(
            Step(f"moot --as ben endorse {asked.id} yes -c Cedar")
        )
        assert re.search("You agreed to this: answer yes to “Should '.+' come into force\\?” in ", shown)
