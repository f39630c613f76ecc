"""Test that follows the README word for word to found a first council on a real node."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.warm_moot import PreloadedMoot

from .terminal import Step, Terminal

ROOT = Path(__file__).parents[2]


def list_readme_commands() -> list[str]:
    """Return the commands of the README's example."""
    text = (ROOT / "README.md").read_text().split("## A first council in five minutes")[1].split("```")[1]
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
    (rules,) = re.findall(r"`(folkmoot/\d+)`, which new councils get", (ROOT / "README.md").read_text())
    assert f'"{rules}"' in terminal.run(Step("moot council charter --json"))


def test_output_must_match_the_guide() -> None:
    step = Step("x", ["You founded 'Mill Street': bafyrei...", "...", "the end"])
    assert step.pattern.fullmatch("You founded 'Mill Street': bafyreiabc\nmore\nand more\nthe end\n")
    assert not step.pattern.fullmatch("You founded 'Hill Street': bafyreiabc\nmore\nthe end\n")
    assert not step.pattern.fullmatch("You founded 'Mill Street': bafyreiabc\nmore\n")
