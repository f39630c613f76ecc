"""The libraries refuse an argument that they would misread, and do not blame the node for it."""

import inspect
import json
import os
import shutil
from contextlib import closing
from functools import partial

import pytest

from folkmoot import Reader, Refused
from folkmoot.client.signer import submit_operation
from scripts.npm import assemble
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.example_programs import QUICK, export_key, run_program
from tests.support.nodes.homes import Home
from tests.support.nodes.preloaded_people import preloaded_people

pytestmark = pytest.mark.slow

PROGRAM = """
import { basename, dirname } from "node:path";
import { Program } from "./package/program.js";
const [file, ballot, home] = process.argv.slice(2);
process.chdir(dirname(home));
const program = await Program.open(file, { home: basename(home) });
process.chdir("/");
const calls = [
  () => program.vote(ballot, new Map([["Oak", 5]])),
  () => program.vote(ballot, new Set(["Oak"])),
  () => program.vote(ballot, Promise.resolve({ Oak: 5 })),
  () => program.vote(ballot, { Oak: NaN }),
  () => program.comment(ballot, "Paid.", { once: { id: 1 } }),
  () => program.comment(ballot, "Paid.", { once: 1 }),
  () => program.vote(ballot, { Oak: 5 }, { onec: "rent" }),
];
const results = [];
for (const call of calls) results.push(await call().then(() => "signed", (error) => error.rule));
console.log(JSON.stringify(results));
program.close();
"""


@pytest.fixture(scope="module")
def mill(real_time_moot):
    with preloaded_people(real_time_moot, "ana") as (ana,):
        yield ana, ana.at(ana.found("Mill", **QUICK))


def get_rule(method, *args):
    with pytest.raises(Refused) as caught:
        method(*args)
    return caught.value.rule


def test_python_refuses_what_is_no_id(mill):
    _, program = mill
    for text in ("Buy a stove", f"{program.council}\n", "Tür", "", "a/b", "?x", None):
        assert get_rule(program.vote, text, "yes") == "operation-text"
        for method in (program.certificate, program.wait_for, program.assent, program.propose_up):
            assert get_rule(method, text) in ("operation-text", "field")
    assert get_rule(program.get, "/grüne Tür") == "unknown-path"
    assert get_rule(program.get, "/roll", int) == "answer-type"


def test_python_reports_no_success_for_an_operation_that_only_waits(mill):
    _, program = mill
    world = World()
    founding = world.said[0]
    submit_operation(program.client, founding, founding.contents)
    for title in ("Lost in a restore", "Built on it"):
        world.proposal(Person("Ada"), title, "A text.")
    last = world.said[-1]
    assert get_rule(submit_operation, program.client, last, last.contents) == "waiting"


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it")
def test_javascript_signs_nothing_that_it_would_misread(mill, tmp_path):
    ana, program = mill
    assemble(tmp_path / "package")
    (tmp_path / "app.mjs").write_text(PROGRAM)
    key = export_key(ana, program.council, tmp_path / "app.key")
    ballot = program.open_ballot("Which?", lasts="1d", options=["Oak", "Ash"], rule="score", settings={"best": 5})
    done = run_program("node", "app.mjs", key, ballot, str(ana.home), folder=tmp_path, home=ana.home)
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == [*["choice"] * 4, "field", "signed", "signed"]
    assert "no option `onec`" in done.stderr


def test_an_empty_list_of_tellers_is_no_comparison(tmp_path):
    (tmp_path / "proof").touch()
    done = Home(tmp_path / "home").moot("certificate", "verify", str(tmp_path / "proof"), "--tellers", "")
    assert done.code == 2
    assert "at least one key" in done.err


def test_every_argument_refuses_half_of_an_emoji(mill):
    """`json.loads` gives such a text if a message was cut in the middle of an escaped pair."""
    ana, member = mill
    proposal = member.propose("A bench", "Of larch.")
    assert get_rule(member.comment, proposal, "Lovely \ud83d") == "text"
    assert get_rule(member.vote, proposal, [["Oak"], {"\ud83d": 1}]) == "text"
    owners = [(owner, name) for owner in (ana, member) for name in dir(owner) if not name.startswith("_")]
    methods = [getattr(owner, name) for owner, name in owners if inspect.ismethod(getattr(owner, name))]
    assert len(methods) > 40
    for method in [type(ana), type(member), Reader, *methods]:
        parameters = inspect.signature(method).parameters.values()
        required = {one.name: "a" for one in parameters if one.default is one.empty and "VAR" not in one.kind.name}
        for one in parameters:
            if one.name == "passphrase":
                continue
            if one.kind is one.VAR_POSITIONAL:
                call = partial(method, *required.values(), "\ud83d")
            else:
                call = partial(method, **{**required, one.name: "\ud83d"})
            assert get_rule(call) == "text", (method, one.name)


def test_a_files_name_need_not_be_utf8(mill, tmp_path):
    _, member = mill
    cursor = tmp_path / os.fsdecode(b"M\xfchle.cursor")
    with closing(member.events(cursor_file=str(cursor))) as events:
        next(events)
    assert cursor.exists()
