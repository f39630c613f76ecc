"""A member answers a vote with options from further up once, in a terminal or from a program."""

import json
import shutil
from types import SimpleNamespace

import pytest

from folkmoot.engine.home.keystore import Secrets
from folkmoot.errors import Refused
from folkmoot.runtime.run import read_clock
from scripts.npm import assemble
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.lead_laptops import open_laptop
from tests.support.federations.tallies import DELEGATE, Tree, found_commune, found_federation
from tests.support.harness.typist import type_line
from tests.support.nodes.example_programs import run_program

pytestmark = pytest.mark.slow

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}
PROGRAM = """
import { Program } from "./folkmoot/program.js";
const program = await Program.open("key.json");
const id = await program.instruct(process.argv[1], ["Cato"], { reason: "Cheap." });
console.log(id, await program.assent(id));
"""


def ask(ago):
    """Return the tree of a week's vote that began `ago` ms before now, and Mill, which is three tiers below it."""
    union = found_federation("Union")
    district = found_federation("District", found_federation("Region", union))
    mill = found_commune("Mill", district, 9)
    found_commune("Barn", union, 3)
    tree = Tree(union)
    tree.go_to(read_clock() - ago)
    ballot = tree.ask(ROOFERS)
    for place in (1, 2, 3):
        mill.answer(place, ballot, [place])
    return tree, mill


def open_member(folder, tree, mill, place):
    above = SimpleNamespace(said=[one for tier in tree.tiers if tier is not mill for one in tier.world.said])
    scene = SimpleNamespace(
        people=mill.people, world=mill.world, top=above, home=mill, valley=mill.parent, question=tree.ballot.id
    )
    return open_laptop(folder, scene, place)


def answer_in_javascript(folder, laptop, seed):
    """Answer Cato and agree to that. Return the id from each of the two calls."""
    assemble(folder / "folkmoot")
    key = {"format": "folkmoot program key", "council": laptop.council, "seed": seed.hex()}
    (folder / "key.json").write_text(json.dumps(key))
    words = ("--input-type=module", "-e", PROGRAM, laptop.question)
    done = run_program("node", *words, folder=folder, home=laptop.home.path)
    assert done.returncode == 0, done.stderr
    return done.stdout.split()


def test_a_list_from_further_up_is_asked_shown_and_answered(tmp_path):
    tree, mill = ask(HOUR)
    with open_member(tmp_path, tree, mill, 5) as laptop:
        assert "Union asks us. We can answer until" in laptop.read()
        signed = type_line(laptop.home, "ben", f"moot vote {laptop.question} Adler", sign=True).screen
        assert "our vote in District is shared equally among our answers" in " ".join(signed.split())
        assert "lead" not in signed
        assert "Answers so far: 4. That is enough" in laptop.read("show", laptop.question, "-c", "Mill")

        laptop.program.instruct(laptop.question, "Birk")
        assert laptop.count_answers() == {"Birk": 2, "Cato": 1, "Dorn": 1}
        if shutil.which("node") is not None:
            answer_in_javascript(tmp_path, laptop, mill.people[5].device_seed())
            assert laptop.count_answers() == {"Birk": 1, "Cato": 2, "Dorn": 1}


def test_after_the_tally_a_member_is_refused_and_told_that_hers_is_in_it(tmp_path):
    tree, mill = ask(6 * DAY + HOUR)
    tree.close()
    with open_member(tmp_path, tree, mill, 1) as laptop:
        assert "Yours is one of them." in " ".join(laptop.read().split())
        refused = type_line(laptop.home, "ben", f"moot vote {laptop.question} Adler", sign=True).screen
        assert "3 answers are recorded, and share our vote equally. Yours is one of them." in " ".join(refused.split())
        with pytest.raises(Refused, match="Yours is one of them") as caught:
            laptop.program.instruct(laptop.question, "Adler")
        assert caught.value.rule == "answer-closed"
        laptop.program.wait_for(laptop.program.instruct(laptop.question, "Birk"))  # Repeating it signs nothing.


def test_where_no_tally_counts_a_delegates_list_is_her_vote_in_the_middle_tier(tmp_path, monkeypatch):
    region = found_federation("Region", rules="folkmoot/9")
    district = found_federation("District", region)
    mill = found_commune("Mill", district, 3)
    found_commune("Hill", district, 3)
    found_commune("Barn", region, 3)
    tree = Tree(region)
    tree.go_to(read_clock() - HOUR)
    question = tree.ask(ROOFERS)
    seed = mill.people[0].device_seed(DELEGATE)
    # The tree's mandate names a key that was not derived from her words.
    monkeypatch.setattr(Secrets, "delegate_seed", lambda *_: seed)
    scene = SimpleNamespace(
        people=mill.people, world=district.world, top=region.world, home=district, valley=region, question=question
    )
    with open_laptop(tmp_path, scene, 0) as laptop:
        program = laptop.program

        def list_votes(*ballots):
            casts = (one["cast"] for id in ballots for one in program.get(f"/ballots/{id}")["votes"])
            return [(one["choice"], one["reason"]) for one in casts if one is not None]

        adler = program.instruct(laptop.question, "Adler", reason="Near.")
        assert program.instruct(laptop.question, "Adler") == adler
        assert list_votes(adler) == [("yes", "Near.")]
        words = ("mandate", "instruct", laptop.question, "Birk", "--reason", "Quick.", "-c", "District", "--json")
        (birk,) = set(laptop.home.sign(*words).json["ballots"]) - {adler}
        assert list_votes(adler, birk) == [("no", None), ("yes", "Quick.")]
        assert program.assent(adler) == adler
        assert list_votes(adler, birk) == [("yes", None), ("no", None)]
        if shutil.which("node") is not None:
            cato, agreed = answer_in_javascript(tmp_path, laptop, seed)
            assert agreed == cato
            assert list_votes(adler, birk, cato) == [("no", None), ("no", None), ("yes", "Cheap.")]
        assert "instruct" not in {one["kind"] for one in program.get("/motions")}
