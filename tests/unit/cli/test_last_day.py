"""At a terminal, a delegate and her members learn that their answers may be lost, each under their own name."""

import pytest

from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.two_computers import WAIT, start_two_computers, wait_until
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = [pytest.mark.xdist_group("last-day"), pytest.mark.long]


@pytest.fixture(scope="module")
def valley(tmp_path_factory):
    # Under later rules, a few answers are a lead, and not only advice.
    with start_two_computers(tmp_path_factory.mktemp("valley"), "--rules", "folkmoot/8") as valley:
        valley.mandate("ben", "cleo")
        yield valley


def check(valley, who=None):
    """Return the notes of `moot mandate check`."""
    return valley.mill.moot(*(("--as", who) if who else ()), "mandate", "check", "-c", "mill").err


def test_delegate_is_asked_again_and_the_member_is_told(valley):
    valley.asks("Which paint?", "--option", "Red", "--option", "Blue", runs="3h")
    valley.sign("ana", "mandate", "instruct", "Which paint", "Red")
    assert "For ana, about 'Which paint?': One of us answered. Our advice: Red. We have not seen" in check(valley)
    valley.sign("ben", "ballot", "cast", "Which paint", "Red", "-c", "The valley", *WAIT)
    assert check(valley) == ""
    valley.sign("ana", "mandate", "instruct", "Which paint", "Blue")
    request = "Until then, our advice was: Red. You can vote again until"
    note = "You can ask ben to change that vote in The valley until"
    for who, told in (("ana", (False, True)), ("ben", (True, False)), ("cleo", (False, False))):
        for shown in (check(valley, who), valley.look("--as", who)):
            assert (request in shown, note in shown) == told, shown
    assert "For ben, about 'Which paint?'" in check(valley)
    valley.sign("ben", "ballot", "cast", "Which paint", "Blue", "-c", "The valley", *WAIT)
    assert check(valley) == ""


def test_answering_names_a_vote_at_home_and_casts_nothing_in_it(valley, real_time_moot):
    ferry = valley.asks("A ferry?", runs="2d")
    opened = valley.sign("ben", "mandate", "instruct", ferry, "yes", "--in", "1d", "-c", "mill", *WAIT, "--json")
    assert opened.err == ""
    ballot = opened.json["ballot"]
    terminal = Terminal(valley.mill.config.home, {"ana": PASSPHRASE}, warm=real_time_moot)
    terminal.run(Step(f"moot --as ana vote {ferry} no"))
    for shown in (
        terminal.screen.partition("Sign this?")[0],
        valley.sign("cleo", "mandate", "instruct", ferry, "abstain").err,
        valley.look("show", ferry, "-c", "mill"),
    ):
        assert f"does not count in it. To see that vote: moot show {ballot[:12]}" in " ".join(shown.split())
    assert valley.mill.moot("ballot", "show", ballot, "-c", "mill", "--json").json["voted"] == 0


def test_opener_and_voters_are_told_that_a_vote_at_home_ends_too_late(valley):
    bridge = valley.asks("A bridge?", runs="2d")
    opened = valley.sign("ben", "mandate", "instruct", bridge, "yes", "--in", "3d", "-c", "mill", *WAIT, "--json")
    ballot = opened.json["ballot"]
    for shown in (
        opened.err,
        valley.look("--as", "ana"),
        valley.look("ballot", "show", ballot, "-c", "mill"),
        valley.sign("ana", "ballot", "cast", ballot, "yes", "-c", "mill").err,
    ):
        assert "This vote is set to end after that, which is too late." in shown


def test_note_on_a_recalled_delegates_vote_has_her_name(valley):
    valley.asks("A weir?", runs="2d")
    valley.sign("ben", "ballot", "cast", "A weir", "yes", "-c", "The valley", *WAIT)
    valley.decide("mandate", "recall", "ben")
    wait_until(valley.mill, lambda: "For ben, about 'A weir?': Your" in check(valley))
    assert "A weir?" not in check(valley, "cleo")
