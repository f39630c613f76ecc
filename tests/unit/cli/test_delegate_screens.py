"""What a terminal shows a delegate about her mandate, her federation and its questions. Pipes get none of it."""

import re

import pytest

from folkmoot import command_line as cli
from folkmoot.cli.actions.federation.federation_output import _list_rows
from folkmoot.cli.actions.federation.question_progress import format_stages
from folkmoot.views.schemas.federation_state import FederationActivity, QuestionProgress, SeatActivity
from folkmoot.views.schemas.seats import BranchLine
from tests.support.nodes.homes import PASSPHRASE, Home
from tests.support.nodes.two_computers import WAIT, start_two_computers, wait_until
from tests.unit.cli.test_terminal_width import open_screen
from tests.walkthroughs.terminal import Step, Terminal

REASON = "Reason: “The cattle cross there.”"


def read_screen(home: Home, *words: str) -> str:
    """Run a command as Ben at a narrow terminal, check that all but commands fit, and return the text on one line."""
    with pytest.MonkeyPatch.context() as patch, open_screen(60) as screen:
        patch.setenv("MOOT_HOME", str(home.path))
        with pytest.raises(SystemExit) as end:
            cli.main(["--as", "ben", *words])
    text = screen.getvalue()
    assert not end.value.code, text
    assert [line for line in text.splitlines() if len(line) > 60 and "moot " not in line] == []
    return " ".join(text.split())


@pytest.mark.long
def test_a_delegate_sees_her_mandate_instructions_and_federation(tmp_path, real_time_moot):
    with start_two_computers(tmp_path, "--endorsement", "more_than:1/2", "--endorsement-notice", "0") as valley:
        mill = valley.mill
        valley.mandate("ben", "cleo")
        for title in ("Close the ford?", "Buy a trailer?"):
            valley.asks(title, runs="1h")
        for choice, reason in (("yes", "It is too deep."), ("no", "The cattle\ncross there.")):
            valley.decide("mandate", "instruct", "Close the ford?", choice, "--reason", reason)
        wait_until(mill, lambda: valley.stands("Close the ford?")[0].startswith("instructed to vote no"))
        valley.sign("vera", "propose", "Water rules", "--text", "Pump for three hours a day.", "-c", "The valley")
        valley.sign("vera", "assent", "Water rules", "-c", "The valley", *WAIT)
        valley.sign("vera", "endorse", "ask", "Water rules", "--in", "1h", "-c", "The valley", *WAIT)
        wait_until(mill, lambda: len(valley.checked()) == 3)

        overview = read_screen(mill)
        assert "ben, Mill's delegate in The valley until " in overview
        assert "substitute: cleo" in overview
        assert not re.search(r"\d{4}-\d\d-\d\d", overview), "all times are in words"
        assert "Waiting for you in The valley ● “Buy a trailer?”" in overview
        assert "Instructed by Mill · “Close the ford?”" in overview
        for words in ((), ("mandate", "check"), ("ballot", "show", "Close the ford?", "-c", "valley")):
            assert REASON in read_screen(mill, *words)
            assert "cattle" not in mill.moot("--as", "ben", *words).out

        question = read_screen(mill, "show", "Water rules")
        assert "✓ Delegates ─ ● Communes ─ ○ In force" in question
        assert "0 communes say yes, with 0 people. Needed: 1 commune with 2 people. ○ not yet Mill" in question
        time_left = re.compile(r"\(in [\w ]+\)")
        for name in overview.partition("moot show ")[2].split()[0], "Water":
            assert time_left.sub("", read_screen(mill, "show", name)) == time_left.sub("", question)
        assert "matches several" in mill.moot("show", "Water").err
        assert "moot vote 'Water rules' CHOICE CHOICE is yes, no or abstain." in read_screen(mill, "endorse")
        assert "moot vote 'Water rules' CHOICE" in read_screen(mill, "endorse", "Water rules")
        assert "moot endorse bafyrei" in valley.look("endorse")
        assert "waits for the communes" in read_screen(mill, "endorse", "Water rules")
        assert "0 of 1 communes agree" in read_screen(mill, "endorse", "Water rules")
        assert "waits for the member councils" in valley.look("endorse", "Water rules")
        assert " | " not in overview + read_screen(mill, "remind")

        valley.sign("ben", "propose", "--up", "A ferry", "--text", "One boat.", "-c", "mill")
        idea = read_screen(mill, "show", "A ferry", "-c", "mill")
        assert "It was taken up to The valley, word for word. ✓ Proposed ─ " in idea
        assert "●" not in valley.look("show", "Water rules", "-c", "mill")
        assert question.endswith("moot vote 'Water rules' yes")
        valley.decide("endorse", "Water rules", "yes")
        wait_until(mill, lambda: "✓ yes Mill" in read_screen(mill, "show", "Water rules"))

        elect = Step("moot --as ben mandate elect me --in 1h -c mill")
        terminal = Terminal(mill.path, {"ben": PASSPHRASE}, warm=real_time_moot)
        assert "Who should represent Mill" in terminal.run(elect)
        summary, _, rest = terminal.screen.partition("Sign this?")
        assert (summary.count("passphrase"), rest.count("s passphrase"), rest.count("Sign this?")) == (0, 1, 0)

        terminal.run(Step("moot --as ben ballot open Cook --elect Cook --option ana --option cleo --in 1h -c mill"))
        assert "Rule: a candidate needs more yes than no" in " ".join(terminal.screen.split())
        assert "status_quo" not in terminal.screen

        valley.sign("ana", "mandate", "instruct", "Buy a trailer?", "no")
        above = mill.moot("remind", "-c", "mill", "--json").json["above"]
        missing = {one["title"]: [person["name"] for person in one["missing"]] for one in above}
        assert (missing["Buy a trailer?"], missing["Close the ford?"]) == (["cleo"], [])
        reminder = read_screen(mill, "remind", "trailer", "-c", "mill")
        assert "Still to answer: cleo. To answer: moot vote 'Buy a trailer?' CHOICE" in reminder
        shown = terminal.run(Step("moot --as ben vote 'Buy a trailer?' yes"))
        assert "In Mill: No answer is leading yet" in " ".join(shown.split())

        assert "! Counting 1 of 1 reached" in read_screen(mill, "federation", "show", "-c", "valley")
        valley.look("node", "peers", "away", valley.above.moot("node", "status", "--json").json["peer"])
        screen = read_screen(mill, "federation", "show")
        assert "✗ Counting 0 of 1 reached" in screen
        assert "✗ Deciding" in screen
        assert "reaches 0 of 1 counting computer of The valley" in read_screen(mill)


@pytest.mark.parametrize(
    ("stage", "needs_communes", "rest"),
    [
        ("voting", False, "● Delegates ─ ○ Decided"),
        ("delegates", True, "● Delegates ─ ○ Communes ─ ○ In force"),
        ("decided", False, "✓ Delegates ─ ✓ Decided"),
        ("refused", True, "✗ Not accepted"),
    ],
)
def test_only_stages_that_were_passed_get_a_tick(stage, needs_communes, rest):
    assert format_stages(QuestionProgress(stage, needs_communes, [], 2, None, None)) == f"✓ Proposed ─ {rest}"


def test_the_table_names_the_delegate_of_a_commune_whose_log_is_elsewhere():
    common = {"people": 5, "epoch": 1, "suspended": False, "reviews": False, "members": 0}
    oak = BranchLine("oak", "Oak", here=False, delegates=["Dan"], seats=[], **common)
    valley = BranchLine("valley", "Valley", here=True, delegates=[], seats=[oak], **common)
    activity = FederationActivity([SeatActivity("oak", 10**12, None, None)], 1, 1, 1)
    [[_, _, delegate, *_]] = _list_rows(None, valley, activity, "")
    assert delegate.startswith("Dan, until 2001-09-")
