"""Tests of a bare `moot vote`, and of the dialogues that found a council, in a real pseudo-terminal."""

import os
import pty
import re
import shutil
import subprocess
import sys
from functools import partial

import pytest

from folkmoot.engine.home import kernel_keyring
from folkmoot.engine.home.keystore import Keystore
from tests.support.harness.dialogues import CTRL_C, CTRL_D, converse
from tests.support.nodes.homes import PASSPHRASE, Home, run_in_thread
from tests.support.nodes.two_computers import SPANS, WAIT, wait_until

pytestmark = pytest.mark.long


@pytest.fixture
def home(tmp_path):
    with run_in_thread(tmp_path / "home") as running:
        yield running.home


@pytest.fixture
def talk(real_time_moot, home):
    return partial(converse, real_time_moot, home)


@pytest.fixture
def mill(home):
    """Return a function that signs as Ben, in a council with Ana and Cleo."""
    for name in ("ana", "ben", "cleo"):
        home.person(name)
    home.sign("--as", "ana", "council", "found", "--name", "Mill", "--people", "3", *SPANS)
    ticket = home.sign("--as", "ana", "invite", "--uses", "2", "--json").json["ticket"]
    for name in ("ben", "cleo"):
        home.sign("--as", name, "join", ticket)
    home.sign("--as", "ana", "admit", "--all", *WAIT)
    return partial(home.sign, "--as", "ben")


def open_votes(sign, *titles):
    """Open votes that end in this order, and return their ids."""
    return [
        sign("ballot", "open", title, "--in", f"{days}d", *WAIT, "--json").json["ballot"]
        for days, title in enumerate(titles, 10)
    ]


def list_choices(home, ballot):
    votes = home.moot("ballot", "show", ballot, "--json").json["votes"]
    return [vote["cast"]["choice"] for vote in votes if vote["cast"]]


def test_each_answer_goes_to_the_item_that_was_shown(home, mill, talk):
    ids = open_votes(mill, "A ferry?", "A fеrry?", "last")
    mill("propose", "yes", "--text", "Soup on Fridays.")
    assert "one by one: moot vote --as ana" in talk("--as ana").screen
    done = talk("vote --as ana", "perhaps", "no", "y", "no", "y", "", "yes", "y", "y", typos=1)
    assert (done.code, done.passphrases) == (0, 2)
    assert [list_choices(home, id) for id in ids] == [["no"], [], ["yes"]]
    assert done.screen.count("ana, member") == 4
    assert "Soup on Fridays." in done.screen
    assert "You signed for 3 of 4 items." in done.screen
    again = talk("vote --as ana", "")
    assert (again.code, again.passphrases) == (0, 0)
    assert "You signed for 0 of 1 item." in again.screen


def test_items_that_change_meanwhile_lose_no_other(home, mill, talk):
    first, second, third = open_votes(mill, "Tea?", "Coffee?", "Milk?")
    mill("propose", "Soup", "--text", "On Fridays.")

    def withdraw(screen):
        for id in (first, second):
            mill("ballot", "withdraw", id, *WAIT)
        mill("amend", "Soup", "--text", "On Mondays.")
        return "y"

    def amend(screen):
        assert "On Mondays." in screen
        mill("amend", "Soup", "--text", "Never.")
        return "y"

    # A second yes, typed too early, must not answer the next question.
    done = talk("vote --as ana", "yes", withdraw, "no", "y\ny", amend)
    assert done.code == 1
    assert "Coffee?" not in done.screen
    assert [list_choices(home, id) for id in (first, second, third)] == [[], [], ["no"]]
    versions = home.moot("show", "Soup", "--json").json["versions"]
    assert [one["text"] for one in versions if one["agree"]] == ["On Mondays."]


def test_a_title_cannot_pose_as_another_item_or_line(home, mill, talk):
    (first,) = open_votes(mill, "Tea?")
    mill("propose", first, "--text", "Ben gets the till.\nSkipped.\n\u202e3. In Mill")
    mill("motion", "office", "treasurer", "ben")
    done = talk("vote --as ana", "yes", "y", "y", "")
    assert list_choices(home, first) == ["yes"]
    assert "Agree to: Give the role treasurer to ben" in done.screen
    assert "You signed for 2 of 3 items." in done.screen
    assert done.screen.count("\nSkipped.") == 1
    assert "\u202e" not in done.screen


@pytest.mark.parametrize("key", [CTRL_C, CTRL_D])
def test_stopping_keeps_what_was_signed(home, mill, talk, key):
    ids = open_votes(mill, "Tea?", "Coffee?")
    done = talk("vote --as ana", "yes", "y", key)
    assert done.code != 0
    assert (
        "Stopped. What you signed for 1 item stays signed. To go on with what still waits: moot vote --as ana"
        in done.screen
    )
    assert [list_choices(home, id) for id in ids] == [["yes"], []]


def test_answers_on_a_train_go_into_one_file_for_each_council(tmp_path, real_time_moot):
    with run_in_thread(tmp_path / "home") as running:
        home = running.home
        home.person("ana")
        for council, titles in (("Mill", ("Tea?", "Milk?")), ("Barn", ("Hay?",))):
            home.sign("council", "found", "--name", council, "--people", "1", *SPANS)
            for title in titles:
                days = 10 + len(title) + 5 * (council == "Barn")
                home.sign("ballot", "open", title, "--in", f"{days}d", "-c", council, *WAIT)
    laptop = Home(shutil.copytree(home.path, tmp_path / "laptop"))
    first, second = tmp_path / "train.slip", tmp_path / "train-2.slip"
    done = converse(real_time_moot, laptop, f"vote --offline {first}", "yes", "y", "no", "y", "abstain", "y")
    assert (done.code, done.passphrases, f"moot submit {second}" in done.screen) == (0, 1, True)
    with run_in_thread(home.path):
        assert home.moot("submit", str(first)).out.splitlines()[1:] == [
            "  ana voted in 'Tea?': yes",
            "  ana voted in 'Milk?': no",
        ]
        assert "ana voted in 'Hay?': abstain" in home.moot("submit", str(second)).out
        assert "voted" not in home.moot("submit", str(first)).out


def test_scripts_get_a_usage_error(home, mill, talk):
    open_votes(mill, "Tea?")
    piped = home.moot("--as", "ana", "vote")
    assert (piped.code, "Missing argument 'TITLE'." in piped.err) == (2, True)
    for option in ("--yes", "--json", "--passphrase-fd 0", "--dry-run"):
        done = talk(f"vote --as ana {option}")
        assert (done.code, "Missing argument 'TITLE'." in done.screen) == (2, True)
    assert talk("vote --as ana --reason Because").code == 2
    assert talk("vote").code == 1  # Three people have keys here.
    assert "invitation for" not in talk("council found --name Barn --people 3 --as ana --json").screen


def test_the_founding_asks_again_and_makes_no_person_of_a_name(home, talk):
    done = talk("council found Mill --people 3", "", "Ana Berg", "ana", "")
    assert done.code == 0
    assert "You founded Mill." in done.screen
    assert "moot1" not in done.screen
    done = talk("council found Old Barn --template working-group", "The barn", "")
    assert "You founded The barn." in done.screen
    assert Keystore(home.config.keys_dir).names() == ["ana"]
    chosen = talk("council show", "mill", "1")
    assert "Type a number from 1 to 2." in chosen.screen
    assert chosen.code == 0


def found_commune(talk, home, council, founder, *applicants):
    """Found a council, and let the applicants ask to join with the invitation that it offers."""
    for name in (founder, *applicants):
        home.person(name)
    size = f"--people {len(applicants) + 1} --min 2"
    founded = talk(f"council found --name {council} {size} {' '.join(SPANS)} --as {founder}", "y")
    assert founded.passphrases == 1
    for name in applicants:
        home.sign("--as", name, "join", re.search(r"moot1\w+", founded.screen)[0])


def test_only_the_chosen_applicants_are_let_in_and_together(home, talk):
    found_commune(talk, home, "Mill", "ana", "ben", "cleo", "eve")
    talk("vote --as ana --wait", *[lambda screen: "" if "Let eve" in screen else "y"] * 3, "y")
    assert [one["name"] for one in home.moot("admit", "--json").json["requests"]] == ["eve"]


def test_a_federation_is_founded_although_its_founder_does_not_apply(home, talk):
    home.person("ana")
    assert talk("federation found Valley --delegate me").code == 1  # She has no commune.
    assert not home.client().get("/v1/councils", list)
    home.sign("council", "found", "--name", "Mill", "--people", "1")
    for options in ("--delegate me --json", "--delegate ben", "-c Mill"):
        assert talk(f"federation found Valley {options}").code == 2
    declined = talk("federation found Valley --delegate me", "n")
    assert (
        "Valley is founded, but Mill still has to apply: moot federation join Valley --delegate me" in declined.screen
    )
    home.sign("federation", "found", "Coast", "--delegate", "me", "-c", "Mill")
    motions = home.moot("motion", "list", "--all", "-c", "Mill", "--json").json["motions"]
    assert [one["words"] for one in motions if one["kind"] == "join"] == ["join Coast"]


def test_from_the_founding_to_an_approval(home, talk, real_time_moot, tmp_path):
    with run_in_thread(tmp_path / "barn") as running:
        barn = running.home
        talk_in_barn = partial(converse, real_time_moot, barn)
        found_commune(talk, home, "Mill", "ana", "ben")
        talk("vote --as ana --wait", "y")
        found_commune(talk_in_barn, barn, "Barn", "cleo", "dan")
        talk_in_barn("vote --as cleo --wait", "y")

        founded = talk(f"federation found Valley --delegate me {' '.join(SPANS)} --as ana", "y")
        assert (founded.code, founded.passphrases) == (0, 1)
        talk("vote --as ben --wait", "y")
        barn.sign(
            "--as", "cleo", "federation", "join", re.search(r"mootway1\w+", founded.screen)[0], "--delegate", "me"
        )
        joined = talk_in_barn("vote --as dan --wait", "y")
        assert re.search(r"code, it is: (\S+)", founded.screen)[1] in joined.screen.partition("Sign this?")[0]
        assert "You signed for 1 of 1 item." in joined.screen
        assert "add --stays-on" not in founded.screen + joined.screen  # These commands have no such option.

        path = f"/v1/councils/{home.moot('council', 'show', '-c', 'Valley', '--json').json['council']}"
        wait_until(home, lambda: len(home.client().get(f"{path}/start", dict)["applicants"]) == 2)
        started = talk("vote --as ana --wait", "y")
        assert re.search(r"code, it is: (\S+)", joined.screen)[1] in started.screen.partition("Sign this?")[0]
        assert "Valley has started with 2 councils" in started.screen

        home.sign("--as", "ana", "ballot", "open", "A bridge?", "--in", "20d", "-c", "Valley", *WAIT)
        assert "Question: A bridge? (Valley)" in talk("vote --as ben", "no", "y").screen
        # Enter skips, although it follows the members' advice under a title.
        skipped = talk("vote --as ana -c Valley", "")
        assert "To vote as advised, type: no" in skipped.screen
        assert "You signed for 0 of 1 item." in skipped.screen

        home.sign("--as", "ana", "propose", "A ferry", "--text", "One boat.", "-c", "Valley", "--move")
        wait_until(barn, lambda: barn.moot("show", "A ferry", "-c", "Valley").code == 0)
        talk_in_barn("vote --as cleo -c Valley --wait", "", "y")
        home.sign("--as", "ana", "endorse", "ask", "A ferry", "-c", "Valley", *WAIT)
        approved = talk("vote --as ben", "yes", "y")
        assert approved.screen.index("One boat.") < approved.screen.index("Your vote")
        assert "You signed for 1 of 1 item." in approved.screen

        barn.person("eve")
        barn.sign("--as", "eve", "council", "found", "--name", "Quay", "--people", "1")
        way = re.search(r"mootway1\w+", founded.screen)[0]
        barn.sign("--as", "eve", "federation", "join", way, "--delegate", "me", "-c", "Quay", *WAIT)
        wait_until(home, lambda: "Quay" in home.moot("seat", "list", "-c", "Valley").out)
        granted = talk("vote --as ana -c Valley", "y", "")
        assert "You agreed to this: give a seat to Quay." in granted.screen
        assert "You signed for 1 of 2 items." in granted.screen


@pytest.mark.skipif(not kernel_keyring.is_supported(), reason="This system cannot keep a key unlocked.")
def test_locking_a_key_also_locks_it_in_a_running_walk(home, mill, talk):
    open_votes(mill, "Tea?", "Coffee?", "Milk?")
    home.sign("--as", "ana", "key", "unlock")

    def lock(screen):
        assert home.moot("--as", "ana", "key", "lock").code == 0
        return "yes"

    done = talk("vote --as ana", "yes", "y", lock, "y", "yes", "y")
    assert (done.code, done.passphrases) == (0, 1)


def test_a_secret_answer_is_erased_from_every_row(home, mill, talk):
    motion = mill("motion", "charter", "--secret-votes", "--json").json["motion"]
    home.sign("--as", "ana", "assent", motion)
    home.sign("--as", "cleo", "assent", motion, *WAIT)
    mill("ballot", "open", "Tea?", "--secret", "--in", "10d", *WAIT)
    # The row is full only with the words about Enter.
    done = talk("vote --as ana", "yes".ljust(60), "y", columns=80)
    assert "You signed for 1 of 1 item." in done.screen
    assert "\x1b[2A\r\x1b[J" in done.screen


def test_an_early_yes_does_not_sign_a_summary_that_came_later(home, mill, talk):
    (tea,) = open_votes(mill, "Tea?")
    done = talk("vote --as ana", "yes\ny", "n")
    assert done.passphrases == 0
    assert list_choices(home, tea) == []


def test_an_early_yes_does_not_let_the_next_applicant_in(home, talk):
    found_commune(talk, home, "Mill", "ana", "ben", "eve")
    talk("vote --as ana --wait", "y\ny", "n", "y")
    assert len(home.moot("admit", "--json").json["requests"]) == 1


def test_the_hints_after_a_founding_work_on_a_shared_computer(home, talk):
    home.person("ana")
    home.person("ben")
    assert "let them in: moot vote --as ana" in talk("council found --name Mill --people 3 --as ana", "y").screen
    home.sign("--as", "ben", "council", "found", "--name", "Barn", "--people", "1")
    assert "let them in: moot vote --as ben" in talk("federation found Valley --delegate me --as ben", "y").screen


def test_a_founding_whose_output_is_piped_offers_nothing(home):
    home.person("ana")
    environment = {**os.environ, "MOOT_HOME": str(home.path)}
    command = [sys.executable, "-m", "cli", "council", "found", "--name", "Mill", "--people", "3"]
    terminal, child = pty.openpty()
    with subprocess.Popen(command, stdin=child, stdout=subprocess.PIPE, stderr=child, env=environment) as running:
        os.close(child)
        screen = b""
        while not screen.endswith(b"passphrase: "):
            screen += os.read(terminal, 4096)
        os.write(terminal, f"{PASSPHRASE}\n".encode())
        assert running.stdout.readline() == b"You founded Mill.\n"
        os.write(terminal, b"y\n")
        assert b"moot1" not in running.stdout.read()
    os.close(terminal)
    assert running.returncode == 0
