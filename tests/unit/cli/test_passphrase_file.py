"""`MOOT_PASSPHRASE_FILE` creates and unlocks keys for scripts, and does nothing else."""

import contextlib
import getpass
import re
import shlex

import pytest

from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal
from tests.walkthroughs.test_readme import GUIDES, list_commands, list_readme_commands


@pytest.fixture(autouse=True)
def saved(tmp_path, monkeypatch):
    """Save the passphrase, and hide the terminal in which the tests may run."""

    def refuse(prompt):
        raise getpass.GetPassWarning

    file = tmp_path / "passphrase.txt"
    file.write_text(f"{PASSPHRASE}\n")
    monkeypatch.setenv("MOOT_PASSPHRASE_FILE", str(file))
    monkeypatch.setattr("getpass.getpass", refuse)
    return file


@pytest.fixture
def home(tmp_path):
    return Home(tmp_path / "home")


def succeed(home, line):
    done = home.moot(*shlex.split(line)[1:])
    assert done.code == 0, done.err
    return done


@pytest.mark.slow
@pytest.mark.parametrize("text", ["süß", "\ufeffsüß\r\nanother line\r\n"])
def test_the_first_line_locks_a_new_key(home, saved, text):
    saved.write_bytes(text.encode())
    succeed(home, "moot key new ana")
    assert home.moot("key", "export", passphrase="süß").code == 0


@pytest.mark.parametrize(
    ("data", "cause"),
    [
        (b"\nwords", "empty"),
        ("süß".encode("utf-16"), "UTF-16"),
        ("süß".encode("cp1252"), "UTF-8"),
        (b"x" * 2000, "long"),
    ],
    ids=["empty", "utf-16", "cp1252", "long"],
)
def test_an_unusable_file_is_named_with_the_cause(home, saved, data, cause):
    saved.write_bytes(data)
    refused = home.moot("key", "new", "ana")
    assert refused.code == 1
    assert "MOOT_PASSPHRASE_FILE" in refused.err
    assert cause in refused.err


def test_a_passphrase_in_the_variable_is_not_printed(home, monkeypatch):
    monkeypatch.setenv("MOOT_PASSPHRASE_FILE", PASSPHRASE)
    refused = home.moot("key", "new", "ana")
    assert "cannot be read" in refused.err
    assert PASSPHRASE not in refused.err


@pytest.mark.slow
def test_a_descriptor_and_a_person_take_precedence(home):
    home.moot("key", "new", "ana", passphrase="other words")
    Terminal(home.path, {"ben": "other words"}).run(Step("moot key new ben"))
    for name in "ana", "ben":
        assert home.moot("key", "export", name, passphrase="other words").code == 0


def test_the_file_opens_no_recovery_words_and_locks_no_backup(home, tmp_path):
    home.person("ana")
    for words in ["key", "export"], ["key", "passphrase"], ["backup", "--encrypt", str(tmp_path / "backup")]:
        assert "There is no terminal" in home.moot(*words).err


def test_a_mistyped_name_gets_no_key(home, monkeypatch):
    home.person("ana")
    monkeypatch.setattr("folkmoot.cli.actions.first_run.has_terminal", lambda: True)
    assert home.moot("council", "found", "--name", "Hill", "--as", "anna").code == 1
    assert "anna" not in home.moot("key", "list").out


@pytest.mark.long
def test_a_script_appoints_four_tellers_with_assent_but_not_with_vote(tmp_path):
    with contextlib.ExitStack() as stack:
        homes = [stack.enter_context(run_in_thread(tmp_path / name)).home for name in "abcd"]
        first = homes[0]
        found, propose, agree, *_ = list_readme_commands()
        succeed(first, found)
        succeed(first, propose)
        show, offer, move, appoint = list_commands(
            GUIDES / "counting-computers.md", "Choose them for an existing council"
        )
        council = re.search(r"bafyrei\w{40,}", succeed(first, show).out)[0]
        for home in homes:
            printed = succeed(home, offer.replace("ID", council)).out
            move = move.replace("OFFER", re.search(r"mootteller1\w+", printed)[0], 1)
        succeed(first, move)

        before = succeed(first, "moot motion list --all --json").json["motions"]
        refusals = [first.moot(*shlex.split(line)[1:]) for line in (agree, appoint)]
        assert [refused.code for refused in refusals] == [1, 1]
        assert succeed(first, "moot motion list --all --json").json["motions"] == before

        for refused in refusals:
            advice = re.search(r"moot assent .*", refused.err)[0]
            succeed(first, f"{advice} --seconds {PATIENCE}")
        assert len(succeed(first, "moot council tellers --json").json["tellers"]) == 4
