"""At a terminal and by the library, a member answers the top of four tiers with one instruction."""

import json
import shutil
from contextlib import closing

import msgspec
import pytest
import trio

from folkmoot import Refused
from folkmoot.client.person import Person as KeyHolder
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore, NodeKeys, Secrets
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from scripts.npm import assemble
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.answering_towers import FERRY, TEXT, AnsweringTower
from tests.support.nodes.example_programs import run_program
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, run_in_thread
from tests.support.nodes.node_processes import NodeProcess
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = pytest.mark.long

PROGRAM = """
import { Program } from "./folkmoot/program.js";
const program = await Program.open("key.json");
console.log(await program.answer(JSON.parse(process.argv[1]), process.argv[2]));
"""


def answer_in_javascript(folder, home, device_seed, question, choice):
    """Return the id that `answer` returns."""
    assemble(folder / "folkmoot")
    key = {"format": "folkmoot program key", "council": question.council, "seed": device_seed.hex()}
    (folder / "key.json").write_text(json.dumps(key))
    words = ("--input-type=module", "-e", PROGRAM, msgspec.json.encode(question).decode(), choice)
    done = run_program("node", *words, folder=folder, home=home)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def build_laptop(folder, logs, *, is_delegate=False):
    """Return the home of a member, which has the lowest `logs` logs, and the tower. A delegate is advised no."""
    tower = AnsweringTower(folder.parent, 4, start=read_clock() - 86_400_000)
    tower.open_vote()
    trio.run(tower.pass_down)
    member = tower.home.people[0 if is_delegate else 1]
    if is_delegate:
        effect = {"kind": "instruct", "parent": tower.tiers[1].id, "ballot": tower.vote, "split": [[1, 1, "no"]]}
        tower.home.world.move(tower.home.people[1], effect)
    listed = seed("node", tower.home.world.teller.name)
    NodeProcess(folder, NodeKeys(listed, seed("teller", "elsewhere")))
    home, seeds = Home(folder), iter([member.device_seed()])
    keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keystore.create("ben", PASSPHRASE.encode(), member.seed)
    with closing(Store(home.config.database_path)) as store:
        envelopes = [wire(one) for tier in tower.tiers[:logs] for one in tier.world.said]
        trio.run(CouncilService(store, read_clock, bytes(32)).submit, envelopes)
    return home, tower


@pytest.mark.parametrize("logs", [2, 4])
def test_each_way_of_answering_signs_one_instruction_that_names_the_vote(tmp_path, real_time_moot, logs):
    folder = tmp_path / "laptop"
    home, tower = build_laptop(folder, logs)
    terminal = Terminal(folder, {"ben": PASSPHRASE}, warm=real_time_moot)
    vote, council = format_operation_id(tower.vote), format_operation_id(tower.home.id)

    def run(command, *shown):
        terminal.run(Step(command, list(shown)))
        return " ".join(terminal.screen.split())

    with run_in_thread(folder):
        holder = KeyHolder("ben", folder, passphrase=PASSPHRASE)
        program = holder.at(council)

        def list_answers():
            motions = home.client().get(f"/v1/councils/{council}/motions", list)
            effects = [one["effect"] for one in motions if one["kind"] == "instruct" and one["yes"]]
            return [one["split"][0][2] for one in effects if one["ballot"] == tower.vote.hex()]

        (question,) = program.questions(wait=False)
        assert (question.id, question.asker, question.title, question.text) == (vote, "Province", FERRY, TEXT)
        assert (question.kind, question.answers) == ("instruction", ["yes", "no", "abstain"])
        overview = run("moot")
        assert ("Province asks us" in overview, "Do we give" in overview) == (True, False), overview
        listed = run(f"moot ballot list -c {council}")
        assert (listed.count(FERRY), "Do we give" in listed) == (1, False), listed
        shown = run("moot show ferry")
        assert all(one in shown for one in (FERRY, TEXT, "at least 2 of us give", "In District: no answers")), shown
        assert ("cannot compare it" in shown) == (logs == 2)
        walk = run("moot vote", "Your vote: abstain")
        assert (TEXT in walk, list_answers()) == (True, ["abstain"]), walk
        asked = run("moot vote ferry yes").partition("Sign this?")[0]
        assert all(one in asked for one in ("Province asks for an answer by", TEXT, "at least 2 of us give")), asked
        assert list_answers() == ["yes"]
        assert f"'{FERRY}' in District with: no" in home.sign("mandate", "instruct", FERRY, "no", "-c", council).out
        assert list_answers() == ["no"]
        program.instruct(vote, "yes")
        assert list_answers() == ["yes"]
        program.answer(question, "no")
        assert list_answers() == ["no"]
        with pytest.raises(Refused):
            program.instruct(vote, "block")
        if shutil.which("node") is not None:
            answer_in_javascript(tmp_path, folder, tower.home.people[1].device_seed(), question, "abstain")
            assert list_answers() == ["abstain"]


def test_a_delegate_is_shown_her_communes_advice_and_answers_by_her_votes(tmp_path, monkeypatch):
    folder = tmp_path / "laptop"
    home, tower = build_laptop(folder, 2, is_delegate=True)
    # The tower's mandate names a key that was not derived from her words.
    monkeypatch.setattr(Secrets, "delegate_seed", lambda *_: tower.home.people[0].device_seed(5))
    district = format_operation_id(tower.tiers[1].id)
    with run_in_thread(folder):
        program = KeyHolder("ben", folder, passphrase=PASSPHRASE).at(district)
        (question,) = program.questions(wait=False)
        result = home.sign("mandate", "instruct", "--vote", FERRY, "no", "-c", district)
        assert "One of us answered. Added up, our answers give: No." in result.err
        item = home.client().get(f"/v1/councils/{district}/asked/{format_operation_id(tower.vote)}", dict)
        assert item["passed"]["tiers"][0]["choice"] == "no"
        vote = program.answer(question, "yes")
        assert program.get(f"/operations/{vote}")["kind"] == "ballot.cast"
        assert program.answer(question, "yes") == vote
        assert program.get(f"/asked/{question.id}")["passed"]["tiers"][0]["choice"] == "yes"
        if shutil.which("node") is not None:
            vote = answer_in_javascript(tmp_path, folder, tower.home.people[0].device_seed(5), question, "no")
            assert program.answer(question, "no") == vote
            assert program.get(f"/asked/{question.id}")["passed"]["tiers"][0]["choice"] == "no"
