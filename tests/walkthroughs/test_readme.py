"""Tests that run the README's council and program, and the guides' next steps, on real nodes."""

import json
import re
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from folkmoot.engine.home.config import load_config
from folkmoot.runtime.demo.village import PASSPHRASE
from folkmoot.testing import people
from tests.warm_moot import PreloadedMoot

from .terminal import Step, Terminal, parse_steps

README = Path(__file__).parents[2] / "README.md"
GUIDES = README.parent / "docs/guides"
AGREEING = ["Agree? [y/N]: y"]


def list_readme_commands() -> list[str]:
    """Return the commands of the README's first decision."""
    return list_commands(README, "Make a first decision")


def list_commands(page: Path, heading: str) -> list[str]:
    """Return the commands in a section of a page, without their comments."""
    text = page.read_text().split(f"## {heading}")[1].split("\n## ")[0]
    lines = [line.partition("  #")[0].strip() for line in text.splitlines() if line.startswith("moot ")]
    assert len(lines) > 3
    return lines


def check_first_decision(shown: str) -> None:
    """Check that `shown` has each line of the README's output, whole and in that order."""
    expected = README.read_text().split("```text\n")[1].split("```")[0].splitlines()
    assert "Decided: 'A bench' was adopted." in expected
    remaining = iter(shown.splitlines())
    for line in expected:
        assert line in remaining, shown


@pytest.fixture
def computers(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[list[Terminal]]:
    with ExitStack() as stack:
        terminals = []
        for number in range(4):
            home = tmp_path / str(number)
            home.mkdir(mode=0o700)
            # The default ports may be in use here, and no test listens beyond this machine.
            (home / "settings.toml").write_text('listen = ["/ip4/127.0.0.1/tcp/0"]\napi_port = 0\nmdns = false\n')
            terminal = Terminal(home, {"ana": "what ana knows", "ben": "what ben knows"}, warm=warm_moot)
            terminals.append(stack.enter_context(closing(terminal)))
        yield terminals


# This is not marked `slow`, so that `make test` tries real nodes once.
def test_the_readmes_council_decides_and_gets_four_tellers(computers: list[Terminal]) -> None:
    first = computers[0]
    shown = "".join(first.run(Step(line, AGREEING)) for line in list_readme_commands())
    check_first_decision(shown)

    show, offer, propose, agree = list_commands(GUIDES / "counting-computers.md", "Choose them for an existing council")
    council = re.search(r"bafyrei\w{40,}", first.run(Step(show)))[0]
    for computer in computers[1:]:
        computer.run(Step("moot node start"))
    for computer in computers:
        printed = computer.run(Step(offer.replace("ID", council)))
        propose = propose.replace("OFFER", re.search(r"mootteller1\w+", printed)[0], 1)
    first.run(Step(propose))
    assert "Decided" in first.run(Step(agree))
    assert "This computer counts the votes of" in first.run(Step("moot --as ana"))
    assert len(json.loads(first.run(Step("moot council tellers --json")))["tellers"]) == 4

    # This decision needs the signatures of at least two of the new computers.
    for line in list_readme_commands()[1:4]:
        shown = first.run(Step(line.replace("A bench", "A table"), AGREEING))
    assert "adopted" in shown


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_the_library_example_makes_lea_the_delegate(capsys: pytest.CaptureFixture[str]) -> None:
    exec(README.read_text().split("```python\n")[1].split("```")[0], {})
    assert capsys.readouterr().out == "['lea']\n"


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_the_delegates_transcript_is_what_moot_prints(real_time_moot: PreloadedMoot) -> None:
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

        laptop = Terminal(lea.home, {"lea": PASSPHRASE}, warm=real_time_moot)
        free, instructed = parse_steps(GUIDES / "delegates.md", "text")[-2:]
        for step, code in (free, 0), (instructed, 1):
            shown = laptop.run(step, code)
            assert step.pattern.fullmatch(shown), shown


def test_output_must_match_the_guide() -> None:
    step = Step("x", ["You founded 'Mill Street': bafyrei...", "...", "the end"])
    assert step.pattern.fullmatch("You founded 'Mill Street': bafyreiabc\nmore\nand more\nthe end\n")
    assert not step.pattern.fullmatch("You founded 'Hill Street': bafyreiabc\nmore\nthe end\n")
    assert not step.pattern.fullmatch("You founded 'Mill Street': bafyreiabc\nmore\n")
