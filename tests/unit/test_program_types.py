"""What mypy reports in other people's programs."""

import inspect
import re
import subprocess
import sys
import typing

import pytest

import folkmoot
from scripts.python_types import list_result_types

PROGRAM = """\
from folkmoot import BallotLine, Program
from folkmoot import BalotLine  # wrong

def run(bot: Program, text: str, fields: dict[str, str]) -> None:
    bot.sign("talk.open", title="x", once="a", needs=[text])
    bot.sign("talk.open", **fields)
    bot.sign("org.example.lifts.trip", to="Leeds")
    bot.sign(text, anything=1)
    bot.sign("talk.opne", title="x")  # wrong
    bot.sign("talk.open", title="x", txet="x")  # wrong
    bot.sign("talk.open")  # wrong
    bot.get(text)["anything"]
    bot.get("/ballots/" + text)["votes"]
    bot.get("/plugins/org.example.lifts/trips")[0]["body"]
    bot.get("/ballots?since=0")[0]["deadline"] + 1
    bot.get(f"/ballots/{text}")["votes"][0]["voter"]["name"]
    bot.get("/ballots", list[BallotLine])[0].title
    bot.get("/ballots", list[BallotLine])[0].titel  # wrong
    bot.get("/balots")  # wrong
    bot.get(f"/balots/{text}")  # wrong
    bot.get("/ballots")[0]["titel"]  # wrong
    bot.get("/ballots", since=0)[0]["deadline"] + "x"  # wrong
    bot.get(f"/ballots/{text}")["votes"][0]["voter"]["nmae"]  # wrong
"""


def test_every_result_type_is_exported():
    missing = [one for one in list_result_types() if getattr(folkmoot, one.__name__, None) is not one]
    assert not missing, "Run: python -m scripts.python_types"


def list_own_classes(hint):
    own = [hint] if isinstance(hint, type) and hint.__module__.startswith(("folkmoot.", "folkmoot_protocol.")) else []
    return own + [one for argument in typing.get_args(hint) for one in list_own_classes(argument)]


def test_every_type_that_the_library_returns_is_exported():
    methods = [
        method
        for owner in (folkmoot.Person, folkmoot.Program, folkmoot.Reader)
        for name, method in inspect.getmembers(owner, inspect.isroutine)
        if not name.startswith("_")
    ]
    hints = [inspect.get_annotations(one, eval_str=True)["return"] for one in (*methods, folkmoot.run_node)]
    for result in list_result_types():
        hints += typing.get_type_hints(result).values()
    returned = {one for hint in hints for one in list_own_classes(hint)}
    assert {"Event", "EmbeddedNode", "PersonAnswer", "SeatVote"} <= {one.__name__ for one in returned}
    assert [one for one in returned if getattr(folkmoot, one.__name__, None) is not one] == []


@pytest.mark.long
def test_mypy_reports_exactly_the_mistakes(tmp_path):
    (tmp_path / "bot.py").write_text(PROGRAM)
    # The embedded node would make mypy read all of libp2p.
    settings = "[mypy]\nplugins = folkmoot.mypy_plugin\n[mypy-node.embedding]\nfollow_imports = skip\n"
    (tmp_path / "mypy.ini").write_text(settings)
    command = [sys.executable, "-m", "mypy", "--strict", "--cache-dir=/dev/null", "bot.py"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    wrong = {str(number) for number, line in enumerate(PROGRAM.splitlines(), 1) if line.endswith("# wrong")}
    assert set(re.findall(r"bot\.py:(\d+): error", done.stdout)) == wrong, done.stdout + done.stderr
