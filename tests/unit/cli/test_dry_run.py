"""Tests of `--dry-run`: every signing command has it, it needs no passphrase, and it changes nothing."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from scripts.command_tree import walk_commands
from tests.support.nodes.homes import PATIENCE, Home, run_in_thread

pytestmark = pytest.mark.xdist_group("dry-run")

KEY_FILE_COMMANDS = {f"moot key {name}" for name in ("new", "import", "export", "passphrase", "unlock")}
"""The commands that take a passphrase, but sign nothing."""


def test_every_command_that_unlocks_a_key_has_dry_run() -> None:
    options = {ctx.command_path: {name for one in ctx.command.params for name in one.opts} for ctx in walk_commands()}
    signing = {path for path, names in options.items() if names & {"--passphrase-fd", "--offline"}}
    assert len(signing) > 100
    lacking = {path for path in signing if "--dry-run" not in options[path]}
    assert lacking - {"moot backup", "moot restore"} == KEY_FILE_COMMANDS


@pytest.fixture(scope="module")
def mill(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    with run_in_thread(tmp_path_factory.mktemp("mill")) as running:
        home = running.home
        home.person("ana")
        home.sign("council", "found", "--name", "Mill", "--template", "working-group", "--min", "2", "--reason", "few")
        home.person("ben")
        home.sign("--as", "ben", "join", home.sign("--as", "ana", "invite", "--json").json["ticket"])
        home.sign("--as", "ana", "admit", "ben", "--wait", "--seconds", PATIENCE)
        home.sign("--as", "ben", "propose", "Soup", "--text", "Hot.")
        yield home


def take_snapshot(home: Home) -> object:
    """Return the councils' lists of operations, and the files other than the database's and the log."""
    councils = [one["council"] for one in home.moot("council", "list", "--json").json["councils"]]
    operations = [home.client().get(f"/v1/councils/{id}/operations", list[dict[str, object]]) for id in councils]
    signed = [one["id"] for log in operations for one in log if one["kind"] != "council.epoch"]
    return signed, sorted(path for path in home.path.rglob("*") if path.suffix not in (".db-wal", ".db-shm"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "kinds", "shown"),
    [
        ("propose Tea --text Green. --move --offline tea.slip", "proposal.open motion.move", "Green."),
        ("assent Soup --wait", "motion.move", "(Soup)"),
        ("ballot open Tea? --in 30d", "ballot.open", "Tea?"),
        ("meeting call 2099-01-01T19:00", "meet.call", "at: 2099-01-01 19:00"),
        ("invite --qr code.svg", "council.invite", "uses"),
        ("device program Bot --may comment", "program.enrol", "Would save the program's key in Bot.key"),
        ("absent --until 2099-01-01", "member.absent", "Would sign your return in advance"),
        ("money paid 10EUR Bread", "book.bill book.entry", "(step 1)"),
        ("leave", "member.leave", "(a signature)"),
        ("council found --name Barn --people 3 ana cleo", "council.found", "Would create a key for cleo"),
        ("council found --from Mill --tickets tickets", "council.found", "Would save their invitations"),
        ("hall", "", "Would open the pages"),
        ("admit", "", "would sign nothing"),
    ],
)
def test_a_dry_run_shows_each_step_and_changes_nothing(
    mill: Home, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, command: str, kinds: str, shown: str
) -> None:
    monkeypatch.chdir(tmp_path)
    before, words = take_snapshot(mill), ["--as", "ana", *command.split(), "--dry-run"]
    done = mill.moot(*words)
    assert done.code == 0, done.err
    assert shown in done.out
    assert done.out.endswith("Nothing was signed or changed.\n")
    assert [one["kind"] for one in mill.moot(*words, "--json").json["operations"]] == kinds.split()
    assert take_snapshot(mill) == before
    assert not list(tmp_path.iterdir())


def test_a_dry_run_of_joining_creates_no_key_and_starts_no_node(mill: Home, tmp_path: Path) -> None:
    ticket = mill.sign("--as", "ana", "invite", "--json").json["ticket"]
    plan = Home(tmp_path).moot("--as", "dora", "join", ticket, "--dry-run", "--json").json
    assert [action.partition(".")[0] for action in plan["also"]] == ["create a key for dora", "start the node"]
    assert [path.name for path in tmp_path.iterdir()] == ["settings.toml"]
    (request,) = mill.moot("--as", "ben", "join", ticket, "--dry-run", "--json").json["operations"]
    assert (request["kind"], request["council_name"], request["fields"]["name"]) == ("council.request", "Mill", "ben")


def test_a_dry_run_does_not_remember_how_to_read_a_bank_file(mill: Home, tmp_path: Path) -> None:
    (tmp_path / "may.csv").write_text("Date,Name,Amount\n01/02/2024,Novak,50.00\n")
    words = ("--as", "ana", "year", "bank", str(tmp_path / "may.csv"), "--unit", "EUR")
    assert "Would remember how to read" in mill.moot(*words, "--read-as", "1", "--write", "--dry-run").out
    assert mill.moot(*words, "--json").json["choices"], "the command still asks"
