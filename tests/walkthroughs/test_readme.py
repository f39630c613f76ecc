"""Tests that run the README's first council, transcript and program on real nodes."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from folkmoot.testing import people

from node.engine.home.config import load_config
from node.runtime.demo.village import PASSPHRASE
from tests.warm_moot import PreloadedMoot

from .terminal import Step, Terminal, parse_steps

README = Path(__file__).parents[2] / "README.md"


def list_readme_commands() -> list[str]:
    """Return the commands of the README's example."""
    text = README.read_text().split("## Start a council in a terminal")[1].split("\n## ")[0]
    lines = [line for line in text.splitlines() if line.startswith("moot ")]
    assert len(lines) > 5
    return lines


@pytest.fixture
def terminal(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Terminal]:
    home = tmp_path / "hall"
    home.mkdir(mode=0o700)
    # The default ports may be in use here, and no test listens beyond this machine.
    (home / "settings.toml").write_text('listen = ["/ip4/127.0.0.1/tcp/0"]\napi_port = 0\nmdns = false\n')
    terminal = Terminal(home, {"ana": "what ana knows", "ben": "what ben knows"}, warm=warm_moot)
    yield terminal
    terminal.close()


@pytest.mark.slow
def test_the_readmes_first_council_can_be_founded(terminal: Terminal) -> None:
    shown = [terminal.run(Step(line)) for line in list_readme_commands()]
    assert "Every signature and every rule holds" in "".join(shown)
    assert "adopted" in "".join(shown)
    (rules,) = re.findall(r"`(folkmoot/\d+)`, which new councils get", README.read_text())
    assert f'"{rules}"' in terminal.run(Step("moot council charter --json"))


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_the_library_example_makes_lea_the_delegate(capsys: pytest.CaptureFixture[str]) -> None:
    exec(README.read_text().split("```python\n")[1].split("```")[0], {})
    assert capsys.readouterr().out == "['lea']\n"


@pytest.mark.long
def test_the_delegates_transcript_is_what_moot_prints() -> None:
    with people("lea", "otto") as (lea, otto):
        hill = lea.found("Hill", size={"min": 1, "reason": "a test"})
        valley = otto.found("Valley", template="federation")
        member, founder = lea.at(hill), otto.at(valley)
        member.wait_for(member.federate(founder.invite_councils()))
        member.mandate(lea.stand(hill, valley))
        founder.wait_for(*founder.seat(hill))
        founder.open_ballot("A ferry?", lasts="14d")
        ford = founder.open_ballot("Close the ford?", lasts="14d")
        member.wait_for(member.instruct(ford, "no", reason="The cattle cross there."))
        (load_config(lea.home).keys_dir / "otto.key").unlink()  # Lea's laptop has only her own key.

        laptop = Terminal(lea.home, {"lea": PASSPHRASE})
        overview, vote = parse_steps(README)
        for step in overview, vote:
            shown = laptop.run(step)
            assert step.pattern.fullmatch(shown), shown


def test_the_readme_can_be_read_in_five_minutes() -> None:
    assert len(README.read_text().split()) <= 1200


def test_output_must_match_the_guide() -> None:
    step = Step("x", ["You founded 'Mill Street': bafyrei...", "...", "the end"])
    assert step.pattern.fullmatch("You founded 'Mill Street': bafyreiabc\nmore\nand more\nthe end\n")
    assert not step.pattern.fullmatch("You founded 'Hill Street': bafyreiabc\nmore\nthe end\n")
    assert not step.pattern.fullmatch("You founded 'Mill Street': bafyreiabc\nmore\n")
