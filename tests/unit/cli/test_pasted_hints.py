"""Tests: a shell reads the commands in hints as they are meant."""

import re
import shlex
import subprocess

import pytest

from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.formats.parsing.ballot_question import describe_answer_format
from folkmoot_protocol.counting.rules import COUNTING_RULES
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.support.nodes.two_computers import WAIT, start_two_computers
from tests.unit.engine.federation.test_answer_totals import SETTINGS, build_question

HOSTILE = 'Bo\'s $(id) `id` | "x"'


@pytest.mark.parametrize(
    ("command", "choices", "explained"),
    [
        ("ballot cast 'Heat it?' {}", "yes | no | abstain", "yes, no or abstain"),
        ("deed bafyreia2 --stands {}", "done | going | stuck", "done, going or stuck"),
        ("meeting answer {} 2098-12-31", "yes|from-home|no", "yes, from-home or no"),
        ("mandate instruct bafyreia2 {}", '"a -c b > c | d" (best first; use = for a tie)', None),
        ("ballot cast bafyreia2 {}", '"a, b" for everything that you agree with, or none', None),
        ("ballot cast bafyreia2 {}", '"1, 2, 3": what is easy, what if that is not enough, and the most', None),
    ],
)
def test_the_choices_stand_below_the_command(command, choices, explained):
    line = f'  moot {command} -c "Old Mill"'
    lines = make_pasteable(line.format(choices)).splitlines()
    assert lines == [line.format("CHOICE"), f"    CHOICE is {explained or choices}."]


@pytest.mark.parametrize("rule", [name for name, rule in COUNTING_RULES.items() if rule.takes in SETTINGS])
def test_no_counting_rule_has_a_hint_that_is_a_ready_made_vote(rule):
    question = build_question(rule)
    command, explanation = make_pasteable(f"moot vote bafyreia2 {describe_answer_format(question)}").splitlines()
    assert command == "moot vote bafyreia2 CHOICE"
    assert ("9000 to spend" in explanation) == ("budget" in question.settings)


def test_each_command_gets_a_line_of_its_own():
    assert make_pasteable("  moot till yes a      moot till no a") == "  moot till yes a\n  moot till no a"


def split_as_shell(line):
    """Return the arguments that `moot` gets if a shell runs this line, which must do nothing else."""
    script = f"moot() {{ printf '%s\\0' \"$@\"; }}\n{line}"
    done = subprocess.run(
        ["/bin/sh", "-c", script], env={"PATH": "/nonexistent"}, capture_output=True, text=True, check=True
    )
    assert not done.stderr
    return done.stdout.split("\0")[:-1]


def list_pasted(output, start):
    """Return the arguments of each printed command that begins with `start`.

    `CHOICE` is replaced by the first answer that the next line names.
    """
    commands = []
    for line, choice in re.findall(rf"""(moot {start} .*)(?:\n *CHOICE is ("[^"]*"|[\w-]+))?""", output):
        commands.append(split_as_shell(line.replace("CHOICE", choice)))
    return commands


@pytest.mark.slow
def test_the_printed_commands_answer_every_kind_of_question(tmp_path):
    options = ("--option", "Bo's oak", "--option", '$HOME "ash"', "--option", "Elm; lime")
    projects = ("--option", "Bo's van=40", "--option", "$HOME oven=30", "--setting", "budget=60")
    questions = {
        f"{HOSTILE}?": (),
        "Tick the trees, please": (*options, "--rule", "approval"),
        "Rank $them": (*options, "--rule", "irv"),
        "Grade 'them'": (*options, "--rule", "score", "--setting", "best=5"),
        "Spend it": (*projects, "--rule", "equal-shares-cost-add1-utilitarian"),
    }
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        for title, words in questions.items():
            valley.asks(title, *words, runs="3d")
        answers = list_pasted(valley.look("--as", "cleo"), "mandate instruct")
        reminded = list_pasted(valley.look("remind"), "mandate instruct")
        assert sorted(words[3] for words in reminded) == sorted(words[3] for words in answers)
        votes = list_pasted(valley.look("--as", "vera", at=valley.above), "ballot cast")
        for who, commands in (("cleo", [*answers[1:], reminded[0]]), ("vera", votes)):
            assert len(commands) == len(questions)
            for words in commands:
                valley.sign(who, *words)


@pytest.mark.slow
def test_hints_quote_hostile_names_and_titles(tmp_path):
    with run_in_thread(tmp_path) as (home, *_):
        for name in ("ana", "ben"):
            home.person(name)
        ana, quoted = ("--as", "ana"), shlex.quote(HOSTILE)
        home.sign(*ana, "council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        home.sign("--as", "ben", "join", home.sign(*ana, "invite", "--json").json["ticket"], "--as-name", HOSTILE)
        home.sign(*ana, "admit", HOSTILE, *WAIT)
        for span in ("1h", "2h", "3h"):
            home.sign("--as", "ben", "hours", "gave", span, "ana")
        assert f"moot hours yes --of {quoted}\n" in home.moot(*ana, "hours", "list").out

        home.sign(*ana, "ideas", "ask", "Noise?")
        title = f"-{HOSTILE}"
        home.sign(*ana, "ideas", "add", "Noise", f" {title}")
        twice = home.moot(*ana, "ideas", "add", "Noise", f" {title}", passphrase=PASSPHRASE).err
        (mark,) = list_pasted(twice, "ideas mark")
        home.sign("--as", "ben", *mark)
        (propose,) = list_pasted(home.sign(*ana, "ideas", "end", "Noise").out, "propose")
        assert home.sign(*ana, *propose, "--text", "Hush.", "--json").json["title"].strip() == title

        opened = home.sign(*ana, "order", "open", f" {title}", "--article", f"{title}=9").out
        (say,) = list_pasted(opened, "order say")
        home.sign("--as", "ben", *say)
        (sent,) = list_pasted(home.moot(*ana, "order", "bill", say[2], passphrase=PASSPHRASE).err, "order sent")
        home.sign(*ana, *sent)
