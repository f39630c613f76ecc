"""Tests that follow the guides for programs word for word, with their files, their commands and a real node."""

import contextlib
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from folkmoot.client import Client
from folkmoot.client.program import Program
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.testing import Clock, hall_at, people
from folkmoot_protocol.council.voting.certificate import WHOSE_TELLERS
from folkmoot_protocol.ids import format_operation_id
from scripts.npm import assemble
from tests.warm_moot import PreloadedMoot

from .terminal import Step, Terminal, parse_steps

PAGE = Path(__file__).parents[2] / "docs" / "guides" / "programs.md"
SCRIPTING = PAGE.with_name("scripting.md")
_PROGRAM = re.compile(r"```js\n// (\w+\.mjs)\n(.*?)```", re.DOTALL)


def read_guides() -> str:
    return PAGE.read_text() + SCRIPTING.read_text()


def read_python(name: str) -> str:
    return read_guides().split(f"```python\n# {name}\n")[1].split("```")[0]


@pytest.fixture
def terminal(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Terminal]:
    home, folder = tmp_path / "hall", tmp_path / "noticeboard"
    home.mkdir(mode=0o700)
    (home / "settings.toml").write_text('listen = ["/ip4/127.0.0.1/tcp/0"]\napi_port = 0\nmdns = false\n')
    (folder / "node_modules").mkdir(parents=True)
    assemble(folder / "node_modules" / "folkmoot")
    terminal = Terminal(home, {"ana": "what ana knows"}, folder, warm=warm_moot)
    yield terminal
    terminal.close()


def test_the_guide_has_the_readmes_program_and_shows_the_examples_as_they_are() -> None:
    blocks = re.findall(r"(?ms)^```\w*\n(.*?)^```$", read_guides())
    examples = PAGE.parents[1] / "examples"
    assert (PAGE.parents[2] / "README.md").read_text().split("```python\n")[1].split("```")[0] in blocks
    assert (bot := (examples / "noticeboard.py").read_text()) in blocks
    assert len(bot.splitlines()) <= 20
    assert (examples / "ferry.py").read_text() in blocks


@pytest.mark.long
def test_recipe_for_verifying_accepts_only_the_known_tellers_and_ids(capsys: pytest.CaptureFixture[str]) -> None:
    recipe: dict[str, Any] = {}
    exec(read_python("verify.py"), recipe)
    clock = Clock()
    with people("ana", "ben", clock=clock) as (ana, ben):
        app = ana.at(ana.found("Mill", ben))
        ballot = app.open_ballot("Which tree?", options=["Oak", "Ash"], rule="sortition", lasts="2d")
        clock.advance("3d")
        proof, tellers = app.certificate(ballot), [one["key"] for one in app.get(f"/ballots/{ballot}")["tellers"]]
    recipe["verify"](proof, app.council, ballot, tellers)
    assert WHOSE_TELLERS not in capsys.readouterr().out
    with pytest.raises(ValueError, match="not those whose keys you gave"):
        recipe["verify"](proof, app.council, ballot, [ana.id])
    for wrong in app.council, ballot:
        with pytest.raises(ValueError, match="another council or ballot"):
            recipe["verify"](proof, wrong, wrong, tellers)


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the programs are for it")
def test_the_enrol_script_accepts_recovery_words_as_printed(tmp_path: Path) -> None:
    assemble(tmp_path / "node_modules" / "folkmoot")
    (tmp_path / "enrol.mjs").write_text(dict(_PROGRAM.findall(read_guides()))["enrol.mjs"])
    words = seed_to_words(bytes(32)).split()
    rows = (range(start, start + 6) for start in range(0, 24, 6))
    printed = "".join(" ".join(f"{place + 1:2} {words[place]:<8}" for place in row) + "\n" for row in rows)
    done = subprocess.run(
        ["node", "enrol.mjs", format_operation_id(bytes(32))],
        cwd=tmp_path, input=printed, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert "mootdevice1" in done.stdout, done.stderr


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the programs are for it")
@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_bots_of_the_guide_announce_and_greet_a_new_member(tmp_path: Path) -> None:
    (tmp_path / "greeter.py").write_text(read_python("greeter.py"))
    (tmp_path / "greeter.cursor").write_text("start")
    (tmp_path / "noticeboard.mjs").write_text(dict(_PROGRAM.findall(read_guides()))["noticeboard.mjs"])
    assemble(tmp_path / "node_modules" / "folkmoot")
    with hall_at(tmp_path / "hall", "ana", "ben") as hall, contextlib.ExitStack() as stack:
        words: tuple[str, ...] = ("Noticeboard", "--may", "comment", "--key", str(tmp_path / "Noticeboard.key"))
        hall.by("ana", "device", "program", *words, "--wait")
        environment = {**os.environ, "MOOT_HOME": str(hall.home), "PYTHONPATH": str(PAGE.parents[2])}
        command = ["node", "noticeboard.mjs"]
        bot = stack.enter_context(
            subprocess.Popen(command, cwd=tmp_path, env=environment, stdout=subprocess.PIPE, text=True)
        )
        stack.callback(bot.kill)
        assert bot.stdout is not None
        bench = hall.by("ben", "propose", "A bench", "--text", "Of larch.")["proposal"]
        for name in "ana", "ben":
            hall.by(name, "assent", bench)
        assert bot.stdout.readline().startswith("Decided: A bench ")
        events = stack.enter_context(contextlib.closing(Client(load_config(hall.home)).events(hall.council, 120)))
        assert next(events).name == "ready"
        hall.by("ben", "ballot", "open", "A table?", "--in", "2d")
        comments = (event for event in events if event.data.get("kind") == "comment.write")
        words = ("Greeter", "--may", "comment", "--may", "talk.open", "--key", str(tmp_path / "Greeter.key"))
        hall.by("ana", "device", "program", *words, "--wait")
        greeter = stack.enter_context(subprocess.Popen([sys.executable, "greeter.py"], cwd=tmp_path, env=environment))
        stack.callback(greeter.kill)
        assert next(comments).data["without_effect"] is None
        talks = Program(tmp_path / "Greeter.key", hall.home).get("/talks")
        assert [talk["title"] for talk in talks] == ["Welcome, ben!"]


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_embedded_node_of_the_guide_serves_a_program(tmp_path: Path) -> None:
    (tmp_path / "embedded.py").write_text(read_python("embedded.py"))
    with hall_at(tmp_path / "hall", "ana") as hall:
        hall.by(
            "ana", "device", "program", "Bot", "--may", "propose", "--key", str(tmp_path / "Welcome bot.key"), "--wait"
        )
        Program(tmp_path / "Welcome bot.key", hall.home).propose("A bench", "Of larch.")
    hall.home.rename(tmp_path / "data")
    done = subprocess.run([sys.executable, "embedded.py"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert re.fullmatch(r"The API is at http://127\.0\.0\.1:\d+\n\['A bench'\]\n", done.stdout), done.stderr
    assert done.returncode == 0


@pytest.mark.long
def test_recipe_for_testing_a_program_works(tmp_path: Path) -> None:
    recipe: dict[str, Any] = {}
    exec(read_python("test_bot.py"), recipe)
    recipe["test_bot"](tmp_path)


@pytest.mark.long
def test_recipe_for_testing_a_federation_works() -> None:
    recipe: dict[str, Any] = {}
    exec(read_python("test_ferry.py"), recipe)
    recipe["test_ferry"]()


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the programs are for it")
def test_programs_of_the_guide_run(terminal: Terminal, tmp_path: Path) -> None:
    for name, text in _PROGRAM.findall(read_guides()):
        (tmp_path / "noticeboard" / name).write_text(text)
    terminal.run(Step("moot council found --name Mill --min 1 --reason few --as ana"))
    for step in parse_steps(SCRIPTING):
        shown = terminal.run(step)
        assert step.pattern.fullmatch(shown), f"$ {step.command}\n{shown}"
