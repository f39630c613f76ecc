"""Tests of `moot` commands that are impossible or would change nothing: they are refused at once, in one sentence."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import pytest

from folkmoot.engine.home.keystore import Keystore
from folkmoot.runtime.demo.village import Home as NodeProcess
from tests.support.nodes.homes import CHEAP, PASSPHRASE, PATIENCE, CommandResult, Home, run_in_thread, two_members
from tests.warm_moot import PreloadedMoot

WAIT = ("--wait", "--seconds", PATIENCE)
FOUND = ("council", "found", "--name", "Mill", "--template", "working-group")


@pytest.fixture
def home(tmp_path: Path) -> Iterator[Home]:
    """The data folder of Ana, who is in no council, with a running node."""
    with run_in_thread(tmp_path / "home") as node:
        node.home.person("ana")
        yield node.home


@pytest.fixture
def mill(home: Home) -> Home:
    """The data folder of Ana, who is the only member of the council Mill."""
    home.sign(*FOUND, "--min", "1")
    return home


@pytest.fixture
def mill_for_phones(tmp_path: Path, real_time_moot: PreloadedMoot) -> Iterator[Home]:
    """Like `mill`, but the node has a web address."""
    home = Home(tmp_path / "home")
    with home.config.settings_path.open("a") as settings:
        settings.write('hall = "laptop.localhost"\n')
    node = NodeProcess("Laptop", home.path)
    with mock.patch.object(sys, "executable", real_time_moot.python):
        node.start()
    try:
        node.wait_until_ready()
        home.person("ana")
        home.sign(*FOUND, "--min", "1")
        yield home
    finally:
        node.stop()


def run_refused(home: Home, *args: str) -> str:
    """Run a `moot` command that must be refused, and return its error message, which must be a single sentence."""
    done = home.moot(*args, passphrase=PASSPHRASE)
    assert (done.code, done.out) == (1, "")
    assert done.err.startswith("moot: ")
    assert done.err.count("\n") == 1
    return done.err.removeprefix("moot: ").removesuffix("\n")


@pytest.mark.parametrize(
    ("options", "words"),
    [
        (("--name", ""), "The charter's name is empty. Choose another value."),
        (("--name", "n" * 81), "The charter's name can have at most 80 characters. Choose another value."),
        (("--purpose", "p" * 2001), "The charter's purpose can have at most 2000 characters. Choose another value."),
        (("--max", "501", "--reason", "many"), "The charter's largest size has to be at most 500. Choose another value."),
        (("--reason", "r" * 501), "The charter's reason for its size can have at most 500 characters. Choose another value."),
        (("--min", "30", "--max", "26"), "The smallest size of the council, 30, is above its largest, 26. Change one of them."),
    ],
)  # fmt: skip
def test_invalid_charter_options_are_refused_when_founding(home: Home, options: tuple[str, ...], words: str) -> None:
    assert run_refused(home, "council", "found", "--name", "Mill", *options) == words


def test_invalid_charter_change_is_refused(mill: Home) -> None:
    assert (
        run_refused(mill, "motion", "charter", "--name", "n" * 81)
        == "The charter's name can have at most 80 characters. Choose another value."
    )


def test_a_file_name_given_as_text_is_refused(mill: Home, tmp_path: Path) -> None:
    (tmp_path / "stove.txt").write_text("We buy a stove.")
    given = str(tmp_path / "stove.txt")
    assert "write --file instead of --text" in run_refused(mill, "propose", "A stove", "--text", given)
    mill.sign("propose", "A stove", "--text", f"{given} says it all.")


def test_text_that_is_not_utf8_is_refused(mill: Home) -> None:
    for words in (("propose", "B\udce4nk", "--text", "Larch."), ("propose", "A bench", "--text", "L\udce4rche")):
        assert "not UTF-8 text" in run_refused(mill, *words)
    for words in (
        ("ballot", "open", "Which?", "--option", "Oak", "--option", "L\udce4rche"),
        ("motion", "charter", "--name", "M\udcfchle"),
        ("council", "found", "--name", "Barn", "--min", "1", "--reason", "f\udcfcr uns"),
        ("committee", "form", "K\udcfcche", "ana", "--remit", "Meals"),
    ):
        assert "not UTF-8 text" in run_refused(mill, *words)


@pytest.mark.slow
@pytest.mark.parametrize(("columns", "drawn"), [("40", False), ("80", True)])
def test_a_qr_code_is_drawn_only_in_a_wide_enough_terminal(mill_for_phones: Home, columns: str, drawn: bool) -> None:
    mill = mill_for_phones
    screen, terminal = os.openpty()
    reader, writer = os.pipe()
    os.write(writer, f"{PASSPHRASE}\n".encode())
    process = subprocess.Popen(
        [Path(sys.executable).parent / "moot", "invite", "--passphrase-fd", str(reader)],
        env={**os.environ, "MOOT_HOME": str(mill.path), "COLUMNS": columns},
        stdout=terminal,
        pass_fds=(reader,),
    )
    output = b""
    while b"moot join TICKET" not in output:
        output += os.read(screen, 1 << 16)
    assert process.wait() == 0
    for descriptor in (screen, terminal, reader, writer):
        os.close(descriptor)
    assert ("█".encode() in output, b"too narrow" in output) == (drawn, not drawn)
    assert "█".encode() not in output.partition(b"moot1")[2]


def test_a_line_break_in_a_council_name_becomes_a_space(home: Home) -> None:
    home.sign("council", "found", "--name", "Mill\nEpoch 9", "--min", "1", "--reason", "few")
    assert home.moot("council", "list").out.startswith("Mill Epoch 9  bafyrei")


def test_other_peoples_text_cannot_imitate_the_programs_lines(home: Home) -> None:
    purpose = "Ours\nMembers: 1 to 9\u2028Adopted"
    home.sign("council", "found", "--name", "Mill\u202e\a", "--purpose", purpose, "--min", "1", "--reason", "few")
    assert "  Ours Members: 1 to 9 Adopted\nMembers: 1 to 50" in home.moot("council", "charter").out
    assert "There are: Mill." in run_refused(home, "absent", "-c", "Quay")


def test_forming_council_says_how_many_members_it_needs(home: Home) -> None:
    home.sign(*FOUND)
    done = home.sign("propose", "A bench", "--text", "Of larch.", "--move")
    waits = "the council needs at least 3 members to decide this."
    assert done.out.endswith(f"Enough members agree, but it is not decided yet: {waits}\n")
    assert "Enough of us agree. It is decided once we have 3 members" in home.moot("show", "A bench").out
    assert "the council needs at least 3 members" in home.sign("assent", "A bench").out
    assert "has too few members to decide yet, and cannot record your absence" in run_refused(home, "absent", *WAIT)
    assert home.sign("absent").out == "You are away from Mill as soon as it has enough members to decide.\n"


@pytest.mark.slow
def test_erased_or_adopted_texts_cannot_be_erased_again(mill: Home) -> None:
    mill.sign("propose", "A bench", "--text", "Of larch.", "--move")
    mill.moot("show", "A bench", "--wait", "adopted", "--seconds", PATIENCE)
    comment = mill.sign("comment", "A bench", "--text", "Who pays?", "--json").json["comment"]
    assert "so only the council can delete it" in run_refused(mill, "erase", "A bench")
    assert "There is no such attachment" in run_refused(mill, "motion", "erase", "A bench", "7")
    assert "Deleted on this computer" in mill.sign("erase", comment).out
    assert run_refused(mill, "erase", comment) == "That has already been deleted."
    mill.sign("motion", "erase", "A bench", "1", *WAIT)
    assert run_refused(mill, "motion", "erase", "A bench", "1") == "This has already been deleted."


def test_a_single_attachment_is_erased_without_its_number(mill: Home) -> None:
    mill.sign("propose", "A bench", "--text", "Of larch.")
    comment = mill.sign("comment", "A bench", "--text", "You fool", "--json").json["comment"]
    assert "This has 2 attachments. Add the number" in run_refused(mill, "motion", "erase", "A bench")
    mill.sign("motion", "erase", comment, *WAIT)
    assert "(deleted)" in mill.moot("show", "A bench").out


def test_only_the_text_or_the_requested_version_is_shown_in_full(mill: Home) -> None:
    mill.sign("propose", "A bench", "--text", "Of larch.")
    second = mill.sign("amend", "A bench", "--text", "Of oak.", "--json").json["version"]
    mill.sign("amend", "A bench", "--text", "Of iron.")
    shown = mill.moot("show", "A bench").out
    assert ("Of oak." in shown, "Of iron." in shown, "2 more versions. To read all" in shown) == (False, True, True)
    named = mill.moot("show", second).out
    assert ("Of larch." in named, "Of oak." in named, "Of iron." in named) == (False, True, True)


def test_an_earlier_text_is_shown_while_its_adoption_is_moved(home: Home) -> None:
    home.sign(*FOUND)
    home.sign("propose", "A bench", "--text", "Of larch.", "--move")
    home.sign("amend", "A bench", "--text", "Of oak.")
    shown = home.moot("show", "A bench").out
    assert ("Of larch." in shown, "Of oak." in shown) == (True, True)


def test_enrolling_a_known_or_revoked_device_is_refused(mill: Home) -> None:
    """Adding a device to a member again is refused with a reason, as is adding one that was removed."""
    secrets = Keystore(mill.config.keys_dir, cost=CHEAP).unlock("ana", PASSPHRASE.encode())
    Keystore(mill.config.keys_dir, cost=CHEAP).create("ana2", PASSPHRASE.encode(), secrets.person_seed)
    ana = ("--as", "ana")
    membership = mill.moot(*ana, "device", "list", "--json").json["membership"]
    offer = mill.sign("--as", "ana2", "device", "offer", membership, "--no-node").out
    enrolled = mill.sign(*ana, "device", "enrol", offer, *WAIT, "--json").json["device"]
    words = "This was recorded, but has no effect: this device "
    assert run_refused(mill, *ana, "device", "enrol", offer, *WAIT) == f"{words}has already been added."
    mill.sign(*ana, "device", "revoke", enrolled, *WAIT)
    assert run_refused(mill, *ana, "device", "enrol", offer, *WAIT).startswith(
        f"{words}was removed, and cannot be added again"
    )


def test_a_motion_in_effect_still_says_what_it_changed(mill: Home) -> None:
    done = mill.sign("motion", "charter", "--name", "Mill Lane", *WAIT)
    changed = 'change our rules: Our name is "Mill Lane"'
    assert done.out == 'Decided: our rules were changed: Our name is "Mill Lane".\n'
    assert mill.moot("motion", "list", "--all", "--json").json["motions"][0]["words"] == changed
    assert "(1 agreed)" in mill.moot("council", "epochs").out


def test_following_an_unknown_council_needs_an_address(mill: Home, tmp_path: Path) -> None:
    council = mill.moot("council", "show", "--json").json["council"]
    with run_in_thread(tmp_path / "other") as other:
        assert get_refusal(other.home.moot("node", "follow", council)).startswith("Add the address of a node")
    assert mill.moot("node", "follow", council).out == "This node already has the council.\n"
    # A member's node has a new address, which she gives to someone who already has the council.
    moved = "12D3KooWEQjnihJmoQUcoqx76izyhHanFHmoQcGQGWhWPdAEsKXq"
    told = mill.moot("node", "follow", council, "--from", f"/ip4/127.0.0.1/tcp/9/p2p/{moved}").out
    assert told == "This node already has the council, and now connects to the address that you gave.\n"
    assert f"{moved}  " in mill.moot("node", "peers").out
    nothing = get_refusal(Home(tmp_path / "third").moot("node", "stop"))
    assert nothing.endswith("there is nothing to stop.")


def get_refusal(done: CommandResult) -> str:
    assert (done.code, done.out) == (1, "")
    return done.err.removeprefix("moot: ").removesuffix("\n")


@pytest.mark.slow
def test_a_restored_teller_reports_it_and_can_be_allowed_to_sign(tmp_path: Path) -> None:
    with two_members(tmp_path, "--min", "1"):
        pass
    (tmp_path / "ana").rename(tmp_path / "broken")
    shutil.copytree(tmp_path / "broken", tmp_path / "ana")
    with run_in_thread(tmp_path / "ana") as node:
        assert (
            "Warning: this node's database was restored from a copy, or moved" in node.home.moot("council", "show").out
        )
        assert node.home.moot("node", "resume").out == "This computer is counting for Mill again.\n"
        assert "is already counting for that council" in get_refusal(node.home.moot("node", "resume"))
        node.home.sign("absent", *WAIT)


@pytest.mark.slow
def test_withdrawn_proposals_cannot_be_amended_or_adopted(mill: Home, tmp_path: Path) -> None:
    mill.sign("propose", "A bench", "--text", "Of larch.", "--move")
    mill.moot("show", "A bench", "--wait", "adopted", "--seconds", PATIENCE)
    assert "has been adopted, so it cannot be withdrawn" in run_refused(mill, "amend", "A bench", "--withdraw")
    mill.sign("propose", "A shelf", "--text", "Of oak.")
    keys = mill.sign("amend", "A shelf", "--withdraw", "--json").json
    assert list(keys) == ["proposal", "operation"]
    for command in (("assent",), ("motion", "adopt"), ("amend", "--withdraw"), ("amend", "--text", "Of beech.")):
        assert "'A shelf' was withdrawn by its author" in run_refused(mill, *command, "A shelf")
    saved = mill.moot("show", "A shelf", "--save", "1", str(tmp_path / "shelf"), "--json").json
    assert saved == {"file": str(tmp_path / "shelf"), "bytes": 7}
