"""`get` takes a path as people write it, and warns of a parameter that has no effect."""

import shutil
from collections.abc import Iterator

import pytest

from folkmoot import Reader, Refused
from folkmoot.cli.terminal.formatting import short_id
from scripts.npm import assemble
from tests.support.nodes.example_programs import QUICK, run_program
from tests.support.nodes.preloaded_people import preloaded_people
from tests.walkthroughs.test_programs_guide import read_python

pytestmark = pytest.mark.slow

PROGRAM = """
import { Reader } from "./package/program.js";
const reader = await Reader.open("Mill");
for (const _ of [1, 2]) console.log((await reader.get("ballots", { state: "open" })).length);
reader.close();
"""


@pytest.fixture(scope="module")
def mill(real_time_moot):
    """Ana, her program in Mill, and the id of its only ballot."""
    with preloaded_people(real_time_moot, "ana") as (ana,):
        program = ana.at(ana.found("Mill", **QUICK))
        yield ana, program, program.open_ballot("A bench?", lasts="1d")


def test_a_path_needs_no_slash(mill) -> None:
    _, program, ballot = mill
    assert [line["ballot"] for line in program.get("ballots")] == [ballot]
    assert program.get("")["name"] == program.get("?digest=false")["name"] == "Mill"


def test_short_ids_work_or_are_refused_with_advice(mill) -> None:
    ana, program, ballot = mill
    with Reader(short_id(program.council), ana.home) as reader:
        assert reader.get(f"/ballots/{short_id(ballot)}")["ballot"] == ballot
        assert reader.client.get(f"/v1/councils/{short_id(program.council)}", dict)["name"] == "Mill"
        with pytest.raises(Refused, match="only the beginning"):
            reader.get("/ballots/bafyreiaaaaaaaa")
    vote = program.vote(short_id(ballot), "yes")
    program.wait_for(short_id(vote))
    assert program.get(f"/operations/{vote}")["fields"]["ballot"] == ballot
    with pytest.raises(Refused, match="add --json"):
        program.comment(short_id(ballot), "Of oak?")


def test_the_recipe_for_seats_prints_each_change_once(monkeypatch: pytest.MonkeyPatch, capsys, real_time_moot) -> None:
    with preloaded_people(real_time_moot, "ana", "ben") as (ana, ben):
        mill = ben.found("Mill", **QUICK)
        valley = ana.found("Valley", template="federation", **QUICK)
        founder = ana.at(valley)
        member = ben.at(mill)
        member.wait_for(member.federate(founder.invite_councils()))
        member.mandate(ben.stand(mill, valley))
        founder.wait_for(*founder.seat(mill))
        ferry = founder.open_ballot("A ferry?", lasts="1d")
        delegate = ben.at(valley)

        def act(_: Reader) -> Iterator[None]:
            """Stand in for the endless stream, with one event after each step."""
            yield
            delegate.wait_for(delegate.vote(ferry, "no"))
            yield
            yield
            member.wait_for(member.instruct(ferry, "yes"))
            yield

        monkeypatch.setattr(Reader, "events", act)
        monkeypatch.setenv("MOOT_HOME", str(ana.home))
        exec(read_python("seats.py"), {})
    assert capsys.readouterr().out.splitlines() == ["A ferry? Mill: no", "A ferry? Mill: yes"]


def test_an_unknown_parameter_gets_one_warning(mill, caplog: pytest.LogCaptureFixture) -> None:
    ana, _, _ = mill
    with Reader("Mill", ana.home) as reader:
        reader.get("/operations", most=1, kind="ballot.open")
        assert "ignored" not in caplog.text
        for _ in range(2):
            assert len(reader.get("/ballots", state="over")) == 1
        assert caplog.text.count("does not have: state.") == 1
        assert len(reader.get("/ballots", **{"a\r\nb": "ü"})) == 1


@pytest.mark.skipif(shutil.which("node") is None, reason="needs Node.js")
def test_javascript_does_the_same(mill, tmp_path) -> None:
    assemble(tmp_path / "package")
    (tmp_path / "read.mjs").write_text(PROGRAM)
    done = run_program("node", "read.mjs", folder=tmp_path, home=mill[0].home)
    assert done.stdout.split() == ["1", "1"], done.stderr
    assert done.stderr.count("does not have: state.") == 1
