"""Tests of delegates and their mandates with `moot`: three members of the council Mill at one computer, their
federation at another.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.cli.actions.motions.charter import parse_mandate_duration
from folkmoot.cli.terminal.formatting import format_deadline
from folkmoot.views.schemas import CouncilLine
from tests.support.harness.typist import type_line
from tests.support.nodes.homes import Home
from tests.support.nodes.two_computers import (
    MILL,
    SECONDS,
    WAIT,
    TwoComputers,
    join_federation,
    start_two_computers,
    wait_until,
)

pytestmark = [pytest.mark.xdist_group("mandates"), pytest.mark.slow]


@pytest.fixture(scope="module")
def valley(tmp_path_factory: pytest.TempPathFactory) -> Iterator[TwoComputers]:
    with start_two_computers(tmp_path_factory.mktemp("valley")) as valley:
        yield valley


def test_a_delegate_with_a_mandate_can_write_in_the_parent(valley: TwoComputers) -> None:
    assert valley.look("mandate", "show").startswith("No one represents Mill in The valley.\n")
    assert "None of your councils belongs to a common council." in valley.look("mandate", "show", at=valley.above)
    assert "You can only read The valley" in valley.no("ben", "propose", "A bus", "--text", "Red.", "-c", "The valley")
    assert "Decided: " in valley.mandate("ben", "cleo")
    shown = valley.look("mandate", "show")
    assert shown.startswith("ben represents Mill in The valley, from ")
    assert shown.endswith("  If needed, the next to take over: cleo.\n")
    valley.sign("ben", "propose", "A bus", "--text", "Red.", "-c", "The valley")
    valley.sign("ben", "comment", "A bus", "--text", "Soon.", "-c", "The valley")
    wait_until(valley.above, lambda: "Soon." in valley.above.moot("show", "A bus", "-c", "valley").out)
    assert "Mill" in valley.look("show", "A bus", "-c", "valley", at=valley.above)
    assert "takes over if the delegate is recalled" in valley.no(
        "cleo", "comment", "A bus", "--text", "No.", "-c", "The valley"
    )
    assert "You can only read The valley" in valley.no("dora", "comment", "A bus", "--text", "No.", "-c", "The valley")
    # Some commands are only for members themselves; a delegate cannot use them for a council.
    assert "In The valley, you are the delegate of" in valley.no("ben", "leave", "-c", "The valley")
    assert "A delegate cannot do this for a council" in valley.no("ben@mill", "leave", "-c", "The valley")
    assert "does not represent a council called 'barn'" in valley.no(
        "ben@barn", "comment", "A bus", "--text", "No.", "-c", "The valley"
    )


@pytest.mark.long
def test_words_leave_the_council_only_with_pass_and_no_reason_is_lost(valley: TwoComputers) -> None:
    def is_above(words: str) -> bool:
        return words in valley.look("ballot", "show", "Mend the weir", "-c", "valley", at=valley.above)

    valley.asks("Mend the weir?", runs="3m")
    comment = ("comment", "Mend the weir", "-c", "mill", "--text")
    assert valley.sign("ana", *comment, "Between us.").out == "Comment added in Mill.\n"
    assert "the limit is 2000" in valley.no("cleo", *comment, "w" * 2001, "--pass")
    passed = valley.sign("cleo", *comment, "It leaks badly.", "--pass", "--json").json["comment"]
    instruct = ("mandate", "instruct", "Mend the weir", "yes", "--reason")
    assert "Your reason is not sent to The valley." in valley.sign("ana", *instruct, "Our own reason.").err
    assert "'A member of Mill'" in valley.sign("ben", *instruct, "The fish need it.", "--pass", *WAIT).err
    wait_until(valley.mill, lambda: "instructed" in valley.stands("Mend the weir?")[0])
    late = valley.sign("cleo", *instruct, "A late reason.", "--json").json["motion"]
    assert "A late reason." in valley.look("show", late, "-c", "mill")
    wait_until(valley.above, lambda: is_above("It leaks badly.") and is_above("The fish need it."))
    assert not any(map(is_above, ("Between us.", "Our own reason.", "A late reason.")))
    above, _, ours = valley.look("show", "Mend the weir", "-c", "mill").partition("Our discussion:")
    assert ("A member of Mill" in above, "Between us." in ours, "(passed on to The valley)" in ours) == (True,) * 3
    valley.sign("cleo", "erase", passed)
    wait_until(valley.above, lambda: not is_above("It leaks badly."))
    valley.sign("vera", "ballot", "cast", "Mend the weir", "yes", "-c", "The valley")
    valley.final("Mend the weir")


@pytest.mark.long
def test_giving_an_already_proposed_mandate_assents_to_it(valley: TwoComputers) -> None:
    offer = valley.sign("cleo", "mandate", "stand", "--json").json["offer"]
    give = ("mandate", "give", offer, "--for", "40d")
    first = valley.sign("ana", *give, "--json").json
    assert valley.sign("ana", "mandate", "give", offer, "--for", "20d", "--json").json["motion"] != first["motion"]
    second = valley.sign("ben", *give, *WAIT, "--json").json
    assert (second["motion"], second["state"], second["yes"]) == (first["motion"], "effective", 2)
    # Cleo is too late to assent, and makes no new motion about what is already decided.
    assert "Decided: " in valley.sign("cleo", "mandate", "give", "me", "--for", "40d").out
    assert len([one for one in valley.motions("mandate") if one["state"] == "open"]) == 1
    # A mandate with another duration is a new motion.
    assert valley.sign("cleo", "mandate", "give", "me", "--for", "41d", "--json").json["state"] == "open"
    valley.heard()
    assert "represented by Mill's delegate until" in valley.look("seat", "list", "-c", "valley", at=valley.above)


@pytest.mark.long
def test_a_delegates_vote_against_her_instruction_is_visible_and_without_effect(valley: TwoComputers) -> None:
    valley.mandate("ben")
    valley.asks("Buy the bus?")
    assert "not voted. This includes ben, who uses this computer." in valley.mill.moot("remind").out
    assert "To vote: " in valley.look("--as", "ben", "show", "Buy the bus?", "-c", "valley")
    # Cleo is no delegate, so she answers at home.
    shown = valley.look("--as", "cleo", "show", "Buy the bus?", "-c", "valley")
    assert not re.search("To vote|moot touched", shown)
    (advice,) = re.findall("To answer as a member of Mill: moot (.*)", shown)
    valley.sign("cleo", *advice.replace("CHOICE", "no").split(), "--dry-run")
    for council in (), ("-c", "mill"):
        assert "moot mandate instruct" in valley.no("cleo", "vote", "Buy the bus?", "no", *council)
    valley.sign("vera", "ballot", "cast", "Buy the bus?", "yes", "-c", "The valley")
    valley.sign("ben", "ballot", "cast", "Buy the bus?", "no", "-c", "The valley")
    assert valley.stands("Buy the bus?") == ["ben was free to choose, and voted no"]
    valley.decide("mandate", "instruct", "Buy the bus?", "yes")
    wait_until(
        valley.mill, lambda: valley.stands("Buy the bus?")[0] == "instructed to vote yes, which counts as its vote"
    )
    shown = valley.mill.moot("--as", "ben", "ballot", "show", "Buy", "-c", "valley").out
    assert "Mill decided “Yes”. That counts instead." in shown
    assert "To vote: " not in shown
    warned = str(type_line(valley.mill, "ben", "moot ballot cast Buy no -c valley", sign=True))
    assert "That has no effect: your council has decided to vote yes, and that is its vote." in warned
    for home in (valley.mill, valley.above):
        answer = valley.final("Buy", home)
        assert answer["result"]["figures"] == "2-0"
        (seat,) = [vote["seat"] for vote in answer["votes"] if vote["seat"] is not None]
        assert (seat["told"], seat["verdict"], seat["vote"]) == ("yes", "differs", "yes")
        shown = home.moot("ballot", "show", "Buy", "-c", "valley").out
        assert "Mill: " in shown
        assert "voted no, which has no effect." in shown
    checked = valley.look("mandate", "check")
    assert "Mill in The valley:  Buy the bus?, over\n    instructed to vote yes, which counts as its vote\n" in checked
    assert "The valley takes no more answers, so it is too late" in valley.no(
        "ana", "mandate", "instruct", "Buy the bus?", "no"
    )


def test_a_delegate_recalled_during_a_ballot_is_replaced_by_the_alternate(valley: TwoComputers) -> None:
    valley.mandate("ben", "cleo")
    valley.asks("Paint it?")
    valley.sign("ben", "ballot", "cast", "Paint it?", "no", "-c", "The valley")
    valley.decide("mandate", "recall", "ben", "--reason", "He did not do as he was told.")
    valley.heard()
    assert "ben no longer represents Mill in The valley" in valley.no(
        "ben", "ballot", "cast", "Paint it?", "no", "-c", "The valley"
    )
    wait_until(
        valley.mill,
        lambda: valley.stands("Paint it?") == ["cleo has not voted", "ben voted no, which no longer counts"],
    )
    told = valley.mill.moot().out
    assert (
        "The valley. “Paint it?”: You have taken over from ben, so their vote no longer counts. You can vote until "
        in told
    )
    rows = valley.look("ballot", "list", "-c", "mill").splitlines()
    assert all(row.startswith("bafyrei") for row in rows)
    assert any("Paint it?" in row and row.endswith("  in the common council The valley") for row in rows)
    valley.sign("cleo", "ballot", "cast", "Paint it?", "yes", "-c", "The valley")
    assert "You have taken over" not in valley.mill.moot().out
    answer = valley.final("Paint")
    assert answer["result"]["figures"] == "1-0"
    assert valley.stands("Paint it?")[0] == "cleo was free to choose, and voted yes"


@pytest.mark.long
def test_an_instruction_can_allow_a_choice_or_split_the_vote(valley: TwoComputers) -> None:
    """A council can let its delegate in the federation choose between some answers, or split its vote."""
    # If Cleo had this very mandate already, the federation would have nothing to record.
    valley.mandate("cleo", **{"for": "20d"})
    valley.asks("A roof?", runs="3m")  # The Mill's own result has to arrive before this deadline.
    valley.sign("vera", "ballot", "cast", "A roof", "no", "-c", "The valley")
    valley.decide("mandate", "instruct", "A roof", "--allow", "yes", "--allow", "abstain")
    wait_until(valley.mill, lambda: valley.stands("A roof?") == ["cleo can choose: yes or abstain", "has not voted"])
    warned = str(type_line(valley.mill, "cleo", "moot ballot cast 'A roof' no -c valley", sign=True))
    assert "your council only allows you to choose from yes or abstain" in warned
    # The Mill can also decide in a ballot of its own, with the question of the valley's ballot.
    asked = valley.sign(
        "ana", "mandate", "instruct", "A roof", "--share", "70", "yes", "--share", "30%", "no", "--in", "60s", *WAIT
    )
    assert asked.out.startswith("The valley asks for an answer by ")
    title = "Should we vote 70 % yes and 30 % no on 'A roof?' in The valley?"
    assert f"Vote opened: {title}" in asked.out
    for who in ("ana", "cleo"):
        valley.sign(who, "ballot", "cast", title, "yes", "-c", "mill")
    answer = valley.final("A roof")
    assert dict(answer["result"]["result"]["rounds"][0]["answers"]) == {"yes": "7/10", "no": "13/10", "abstain": 0}
    assert valley.stands("A roof?")[0] == "instructed to vote 70 % yes and 30 % no, which counts as its vote"


@pytest.mark.long
def test_a_mandate_ends_on_time_without_any_action(valley: TwoComputers) -> None:
    assert "Decided" in valley.mandate("ben", "ana", **{"for": "60s"})
    ending = "ben's mandate to represent Mill in The valley end"
    for command in ("remind", "doctor"):
        assert ending in valley.look(command)
    assert "represented by ben" in valley.look("federation", "show")
    valley.asks("A long one?", runs="1h")
    why = valley.no("ben", "ballot", "cast", "A long one?", "yes", "-c", "The valley")
    assert (
        "when the vote started, no delegate had a mandate up to the deadline. Its members can still decide its vote"
        in why
    )
    assert valley.stands("A long one?") == ["no one represents it in this ballot"]
    reminder = next(
        one for one in valley.mill.moot("remind", "--json").json["ballots"] if one["title"] == "A long one?"
    )
    assert "ben" not in reminder["here"]
    assert "No delegate can vote for Mill, so its members decide its vote: moot mandate instruct " in reminder["text"]
    told = "Mill has no delegate in The valley who could vote on 'A long one?'. Until "
    for command in ("remind", "doctor"):
        assert told in valley.look(command)
    valley.decide("mandate", "instruct", "A long one?", "yes")
    for command in ("remind", "doctor"):
        assert told not in valley.look(command)
    # The end of a later ballot shows that enough time has passed.
    valley.asks("What time is it?", runs="70s")
    valley.look("ballot", "show", "What time", "-c", "valley", "--wait", "final", *SECONDS)
    assert "No one represents Mill in The valley: ben's mandate ended on" in valley.look("mandate", "show")
    assert "represented by ben" not in valley.look("federation", "show")
    assert f"{ending}ed on" in valley.look("remind")
    assert f"{ending}ed on" in valley.no("ben", "comment", "A bus", "--text", "Late.", "-c", "The valley")


def test_a_delegate_can_be_chosen_while_the_parent_is_unreachable(valley: TwoComputers) -> None:
    away = valley.above.moot("node", "status", "--json").json["peer"]
    assert valley.mill.moot("node", "peers", "away", away).code == 0
    (peer,) = valley.mill.moot("node", "peers", "--json").json["peers"]
    assert (peer["kept_away"], peer["connected"]) == (True, False)
    valley.decide("mandate", "give", valley.sign("ben", "mandate", "stand", "--json").json["offer"], "--for", "30d")
    speak = ("comment", "A bus", "--text", "Here I am.", "-c", "The valley")
    assert "Mill has chosen ben as its delegate in The valley, but The valley has not received that yet" in valley.no(
        "ben", *speak
    )
    assert valley.mill.moot("node", "peers", "near", away).code == 0
    valley.heard()
    valley.sign("ben", *speak)


def test_invalid_candidates_and_instructions_are_refused(valley: TwoComputers) -> None:
    assert "does not belong to a council called 'sea'" in valley.no("ana", "mandate", "stand", "--parent", "sea")
    assert "'dora' does not represent Mill" in valley.no("ana", "mandate", "recall", "dora")
    stranger = valley.no("vera", "mandate", "stand", "-c", "The valley")
    assert "The valley does not belong to a federation" in stranger
    valley.asks("A fence?", runs="1h")
    for words, why in (
        (("perhaps",), "is not an answer to this question"),
        (("--share", "70", "yes", "--share", "40", "no"), "add up to more than 100"),
        (("--share", "many", "yes"), "is not a share of a vote"),
    ):
        assert why in valley.no("ana", "mandate", "instruct", "A fence", *words)
    split = valley.moot("ana", "mandate", "instruct", "A fence", "--share", "1", "yes", "--share", "1", "no")
    assert "The other 98% of your council's vote counts for no answer" in split.err
    assert valley.moot("ana", "mandate", "instruct", "A fence").code == 2
    assert valley.moot("ana", "mandate", "instruct", "A fence", "yes", "--allow", "no").code == 2


@pytest.mark.long
def test_a_mandate_two_levels_up_depends_on_the_mandate_below(valley: TwoComputers, tmp_path: Path) -> None:
    valley.mandate("ana")
    join_federation(
        valley, "The valley", "The region", tmp_path, "vera", "ana"
    )  # Ana represents the Mill in the valley.
    wait_until(valley.mill, lambda: len(valley.mill.client().get("/v1/councils", list[CouncilLine])) == 3)
    # The valley makes Ana its own delegate in the region.
    offer = valley.sign("ana", "mandate", "stand", "-c", "The valley", "--json").json["offer"]
    valley.sign("vera", "mandate", "give", offer, "--for", "60d", "-c", "The valley", *WAIT)

    def get_mandate_end(council: str) -> int | None:
        until: int | None = json.loads(valley.look("mandate", "show", "-c", council, "--json"))["mandates"][0]["until"]
        return until

    wait_until(valley.mill, lambda: get_mandate_end("valley") is not None)
    # Her mandate in the region ends no later than her current mandate from the Mill.
    assert get_mandate_end("valley") == get_mandate_end("mill")

    def has_delegate(home: Home) -> bool:
        return bool(home.moot("seat", "list", "-c", "region", "--json").json["seats"][0]["speaks"])

    wait_until(valley.above, lambda: has_delegate(valley.above))
    valley.asks("A railway?", runs="1h", council="The region")
    valley.sign("ana", "ballot", "cast", "A railway", "yes", "-c", "The region")
    wait_until(valley.mill, lambda: any(one["ballot"]["title"] == "A railway?" for one in valley.checked()))
    shown = valley.look("mandate", "check", "-c", "mill")
    assert "The valley in The region:  A railway?, until " in shown
    assert "    ana was free to choose, and voted yes\n" in shown
    # When the Mill recalls her, her mandate in the region ends too.
    valley.decide("mandate", "recall", "ana", "-c", "mill")
    wait_until(valley.above, lambda: not has_delegate(valley.above))
    wait_until(valley.mill, lambda: not has_delegate(valley.mill))
    assert "ana no longer represents The valley in The region" in valley.no(
        "ana", "ballot", "cast", "A railway", "no", "-c", "The region"
    )


def test_delegates_are_elected_within_the_charters_limits_and_a_petition_recalls(valley: TwoComputers) -> None:
    limits = ("--mandate-term", "60d", "--mandate-terms", "1", "--petition", "at_least:2/3", "--recall-notice", "0")
    motion = valley.sign("ana", "motion", "charter", "-c", "mill", *limits, "--json").json
    assert "A term lasts up to 60 days. After 1 term, it is someone else's turn." in motion["words"]
    for who in ("ben", "cleo"):
        valley.sign(who, "assent", motion["motion"], "-c", "mill", *(WAIT if who == "cleo" else ()))
    assert "A petition by at least 2/3 of the members is enough" in valley.look("council", "charter", "-c", "mill")
    assert "Under the charter, a mandate can last at most 60 days." in valley.mandate("cleo", **{"for": "61d"})
    assert "No offer by cleo to be the delegate has arrived" in valley.no("ana", "mandate", "give", "Cleo")
    valley.mandate("ana")
    offer = valley.sign("cleo", "mandate", "stand", "--json").json["offer"]
    assert "ana has been the delegate in The valley for as many terms in a row" in valley.no(
        "ana", "mandate", "give", "me"
    )
    valley.sign("ben", "mandate", "elect", "me", offer, "--in", "40s", *WAIT)
    for who in MILL:
        valley.sign(who, "ballot", "cast", "last", "ben" if who == "ben" else "cleo, ben", "-c", "mill")
    valley.look("ballot", "show", "Who should", "-c", "mill", "--wait", "final", *SECONDS)
    assert "  Consecutive terms, including this one: 1. The charter allows 1.\n" in valley.look("mandate", "show")
    (mandate,) = valley.mill.moot("mandate", "show", "-c", "mill", "--json").json["mandates"]
    assert [one["name"] for one in mandate["delegates"]] == ["ben", "cleo"]
    assert "it has 1, including you. For others to support it: moot mandate recall" in valley.no(
        "cleo", "mandate", "recall", "ben", "--in", "40s"
    )
    asked = valley.sign("cleo", "mandate", "recall", "ben").out
    assert "As a petition for a vote, this has 1 of the 2 supporters needed" in asked
    # Ana opens the recall ballot, and so becomes the petition's second supporter.
    valley.sign("ana", "mandate", "recall", "ben", "--in", "30s", *WAIT)
    for who in ("ana", "cleo"):
        valley.sign(who, "ballot", "cast", "last", "yes", "-c", "mill")
    valley.look("ballot", "show", "Recall ben", "-c", "mill", "--wait", "final", *SECONDS)
    assert valley.look("mandate", "show", "-c", "mill").startswith("cleo represents Mill in The valley")
    then = valley.sign("ana", "mandate", "elect", "me", "--deadline", "next Friday", "--json").json
    assert (then["question"]["options"], then["question"]["election"]) == (["ana", "None of them"], True)
    approval = valley.sign("ana", "mandate", "elect", "me", "--in", "1h", "--rule", "approval", "--json").json
    assert (approval["question"]["options"], approval["question"]["rule"]) == (["ana"], "approval/1")
    assert " 20:00 " in format_deadline(then["deadline"]), "as every vote of which a day alone was said"

    motion = valley.sign("ana", "motion", "charter", "-c", "mill", "--notice", "4d", "--json").json
    for who in ("ben", "cleo"):
        valley.sign(who, "assent", motion["motion"], "-c", "mill", *(WAIT if who == "cleo" else ()))
    for span in ("4d", "2d"):
        shortest = valley.sign("ana", "mandate", "elect", "me", "--in", span)
        assert ("at least 4 days here, so this vote will last that long" in shortest.err) is (span == "2d")


def test_a_duration_in_m_is_explained_as_minutes(capsys: pytest.CaptureFixture[str]) -> None:
    assert [parse_mandate_duration(span) for span in ("6m", "6 minutes", "180d")] == [360, 360, 180 * 86_400]
    assert capsys.readouterr().err == "moot: 6m is 6 minutes. If you mean months, write them as days: 180d\n"
