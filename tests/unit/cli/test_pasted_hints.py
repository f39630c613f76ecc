"""Tests: a shell reads the commands in hints as they are meant."""

import shlex

import pytest

from node.cli.terminal.advice import make_pasteable, quote_at_terminal
from node.formats.parsing.ballot_question import describe_answer_format
from protocol.counting.rules import COUNTING_RULES
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.support.nodes.two_computers import WAIT
from tests.unit.cli.test_terminal_width import open_screen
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
def test_a_terminal_gets_the_choices_below_the_command(command, choices, explained):
    line = f'  moot {command} -c "Old Mill"'
    assert make_pasteable(hint := line.format(choices)) == hint
    with open_screen(80):
        assert make_pasteable(hint).splitlines() == [line.format("CHOICE"), f"    CHOICE is {explained or choices}."]


@pytest.mark.parametrize("rule", [name for name, rule in COUNTING_RULES.items() if rule.takes in SETTINGS])
def test_no_counting_rule_has_a_hint_that_is_a_ready_made_vote(rule):
    question = build_question(rule)
    with open_screen(80):
        command, explanation = make_pasteable(f"moot vote bafyreia2 {describe_answer_format(question)}").splitlines()
    assert command == "moot vote bafyreia2 CHOICE"
    assert ("9000 to spend" in explanation) == ("budget" in question.settings)


def test_a_terminal_gets_one_command_on_a_line_and_quoted_words():
    assert quote_at_terminal("Rye flour=2") == "Rye flour=2"
    with open_screen(80):
        assert make_pasteable("  moot till yes a      moot till no a") == "  moot till yes a\n  moot till no a"
        assert quote_at_terminal(HOSTILE) == shlex.quote(HOSTILE)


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
        home.sign(*ana, "ideas", "add", "Noise", HOSTILE)
        assert f"moot propose {quoted}\n" in home.sign(*ana, "ideas", "end", "Noise").out

        order = home.sign(*ana, "order", "open", HOSTILE, "--article", "Oil=9", "--json").json["order"]
        assert f"moot order sent {quoted}\n" in home.moot(*ana, "order", "bill", order, passphrase=PASSPHRASE).err
