"""Tests of working out a text in the terminal: members sign only what they were shown, and can merge their changes."""

import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from folkmoot.cli.terminal.formatting import indent
from folkmoot.views.schemas import Outcome
from folkmoot_protocol.log.operation import Envelope
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, CommandResult, Home, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.slow

PEOPLE = ("ana", "eve", "hugo", "ida")
WAIT = ("--wait", "--seconds", PATIENCE)
RULES = "Dogs stay outside.\n\nThe fee is 20 euros.\n\nQuiet after ten."


class Group:
    """Four members who share a computer. Three of them decide."""

    def __init__(self, home: Home) -> None:
        self.home = home

    def run(self, who: str, *args: str) -> CommandResult:
        return self.home.moot("--as", who, *args, passphrase=PASSPHRASE)

    def sign(self, who: str, *args: str) -> Any:
        return self.home.sign("--as", who, *args, "--json").json

    def show(self, who: str, *args: str) -> str:
        done = self.home.moot("--as", who, "show", *args)
        assert (done.code, done.err) == (0, "")
        return done.out

    def propose(self, title: str, text: str) -> str:
        return self.sign("ana", "propose", title, "--text", text)["proposal"]

    def amend(self, who: str, title: str, text: str, *more: str) -> str:
        answer = self.sign(who, "amend", title, "--text", text, *more)
        return answer.get("version") or answer["suggestion"]

    def read(self, title: str) -> Any:
        """Return the proposal, without saying who reads it."""
        return self.home.moot("show", title, "--json").json

    def count(self, title: str) -> list[int]:
        """Return the number of agreements to each version."""
        return [len(version["agree"]) for version in self.read(title)["versions"]]

    def follow(self, who: str, output: str, start: str) -> CommandResult:
        """Run the last command in `output` that begins with `start`."""
        return self.run(who, *shlex.split(output[output.rindex(start) :].splitlines()[0])[1:])


@pytest.fixture(scope="module")
def group(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Group]:
    with run_in_thread(tmp_path_factory.mktemp("texts") / "home") as node:
        for name in PEOPLE:
            node.home.person(name)
        rules = ("--min", "2", "--reason", "few", "--notice", "0", "--discussion", "0")
        passphrases = "\n".join([PASSPHRASE] * len(PEOPLE))
        done = node.home.moot("council", "found", "--name", "Mill", *rules, *PEOPLE, passphrase=passphrases)
        assert done.code == 0, done.err
        yield Group(node.home)


def open_terminal(group: Group, warm_moot: PreloadedMoot) -> Terminal:
    return Terminal(group.home.path, dict.fromkeys(PEOPLE, PASSPHRASE), warm=warm_moot)


def test_a_script_signs_nothing_that_arrived_after_show(group: Group) -> None:
    first = group.propose("Buy paint", "We spend 20 euros on paint.")
    group.show("eve", "Buy paint")
    second = group.amend("hugo", "Buy paint", "We spend 2000 euros on paint.")
    group.show("hugo", "Buy paint")
    group.read("Buy paint")
    group.show("eve")
    for command in (("assent", "Buy paint"), ("assent", first, "--yes"), ("motion", "adopt", "Buy paint")):
        refused = group.run("eve", *command)
        assert (refused.code, refused.out) == (1, "")
        assert "Before: We spend [-20-] euros on paint.\n      After: We spend {+2000+} euros on paint." in refused.err
        assert f"{first[:15]} by ana; {second[:15]} by hugo" in refused.err
    assert group.count("Buy paint") == [0, 0]

    shown = group.show("eve", "Buy paint")
    assert (
        shown.index("    We spend 20 euros")
        < shown.index("Alternative: version 2 by hugo")
        < shown.index("    We spend 2000 euros")
    )
    assert f"Version {second[:15]} by hugo is not the text, so a script has to name one" in shown
    assert group.run("eve", "assent", "Buy paint").code == 1
    signed = group.run("eve", "assent", "Buy paint", "--version", second)
    assert group.count("Buy paint") == [0, 1]
    assert "version 2 of 'Buy paint'" not in group.home.moot("doctor").out, "no one is asked about one member's text"
    assert group.follow("eve", signed.err, "moot assent").code == 0, "the rival is offered"
    assert group.count("Buy paint") == [1, 1]
    assert "number of a version can change" in group.run("eve", "assent", "Buy paint", "--version", "2").err


def test_a_script_does_not_fall_back_to_a_text_before_an_erasure(group: Group) -> None:
    group.propose("Sand", "Ten bags.")
    second = group.amend("ana", "Sand", "One bag.")
    group.show("eve", "Sand", "--json")
    group.sign("ana", "erase", second)
    refused = group.run("eve", "assent", "Sand")
    assert (refused.code, group.count("Sand")) == (1, [0, 0])
    assert "A version was deleted" in refused.err


def test_erasing_only_a_note_warns_that_the_version_ends(group: Group) -> None:
    first = group.propose("Soil", "Ten bags.")
    second = group.amend("ana", "Soil", "One bag.", "--note", "Eve wastes it.")
    assert "can no longer be adopted" in group.run("ana", "erase", second, "--attachment", "1").err
    assert group.read("Soil")["current"]["version"] == first


def test_a_script_signs_the_latest_version_only_if_it_is_the_members_own(group: Group) -> None:
    last = {"version": group.propose("Gravel", "One load.")}
    for who in ("eve", "hugo", "ida"):
        last = group.sign(who, "amend", last["version"], "--text", f"A load for {who}.")
    assert (last["number"], last["current"]) == (4, False)
    assert group.run("ana", "assent", "Gravel").code == 1
    group.sign("ida", "assent", "Gravel")
    assert group.count("Gravel") == [0, 0, 0, 1]
    group.show("eve", "Gravel")
    group.amend("eve", "Gravel", "Two loads.", "--version", last["version"])
    group.sign("eve", "assent", "Gravel")
    assert group.count("Gravel") == [0, 0, 0, 1, 1], "her own version is no surprise"
    for record in group.home.config.shown_dir.glob(f"*/{last['proposal']}.json"):
        record.write_text("{")
    assert group.run("eve", "assent", "Gravel").code == 1, "a damaged record protects until the next show"


def test_a_terminal_shows_the_text_and_asks_first(group: Group, warm_moot: PreloadedMoot) -> None:
    terminal = open_terminal(group, warm_moot)
    first = group.propose("Hedge", "We cut \x1b[8m2\u200b0 metres.")
    rival = group.amend("hugo", "Hedge", "We dig it up.")
    motion = group.sign("hugo", "assent", rival)["motion"]
    terminal.run(Step("moot --as eve assent Hedge", ["Agree? [y/N]: n"]), 1)
    assert terminal.screen.startswith(
        f"Council: Mill\nYou are: eve, member\nHedge: ana's text, version {first[:15]}\n    We cut [U+001B][8m2[U+200B]0 metres.\n"
    )
    assert "passphrase" not in terminal.screen
    terminal.run(Step("moot --as eve assent Hedge", ["Agree? [y/N]: y"]))
    assert group.count("Hedge") == [1, 1]

    group.amend("ana", "Hedge", "We cut 30 metres.", "--version", first)
    assert "Changed since you agreed:" in terminal.run(Step("moot --as eve assent Hedge", ["Agree? [y/N]: y"]))
    assert group.count("Hedge") == [0, 1, 1]
    group.sign("eve", "assent", "Hedge", "--withdraw")
    assert group.count("Hedge") == [0, 1, 0]

    group.sign("ana", "ballot", "open", "Dig?", "--proposal", rival, "--adopt", "--in", "60d", *WAIT)
    overrule = ["Agree in spite of the vote? [y/N]: y"]
    for command, answers in ((f"assent {motion}", overrule), ("ballot cast 'Dig?' yes", [])):
        terminal.run(Step(f"moot --as ida {command}", answers))
        assert (
            terminal.screen.index("hugo's text")
            < terminal.screen.index("We dig it up.")
            < terminal.screen.index("passphrase")
        )


@pytest.mark.long
def test_a_terminal_asks_before_signing_for_a_missing_file(group, warm_moot, tmp_path, monkeypatch) -> None:
    def withhold_file(client, envelope, contents):
        kept = tuple(None if content.data == b"9000" else content for content in contents)
        return client.send("/v1/operations", Envelope(envelope.operation, kept).encode(), Outcome).id

    (offer := tmp_path / "offer.txt").write_text("9000")
    monkeypatch.setattr("folkmoot.client.signer.submit_operation", withhold_file)
    version = group.sign("ana", "propose", "Gutter", "--text", "As offered.", "--attach", str(offer))["proposal"]
    motion = group.sign("ana", "assent", version)["motion"]
    vote = group.sign("ana", "ballot", "open", "Mend?", "--proposal", version, "--adopt", "--in", "60d", *WAIT)[
        "ballot"
    ]
    terminal = open_terminal(group, warm_moot)
    for command in (f"assent Gutter --version {version}", f"assent {motion}", f"ballot cast {vote} yes"):
        terminal.run(Step(f"moot --as eve {command}", ["A part is missing. Continue anyway? [y/N]: n"]), 1)
    terminal.run(Step("moot --as eve assent Gutter", ["Agree in spite of the vote? [y/N]: n"]), 1)
    assert "cannot read all of it.\nAgree in spite of the vote?" in terminal.screen
    assert group.count("Gutter") == [1]
    terminal.run(Step(f"moot --as eve assent {motion} --yes"))
    assert group.count("Gutter") == [2]


def test_a_terminal_agrees_to_equal_texts_together(group: Group, warm_moot: PreloadedMoot) -> None:
    terminal = open_terminal(group, warm_moot)
    group.propose("Gate", "Green.")
    group.sign("hugo", "assent", group.amend("hugo", "Gate", "Green."))
    group.sign("ida", "assent", "Gate")
    terminal.run(Step(f"moot --as eve assent Gate {' '.join(WAIT)}", ["Agree? [y/N]: y"]))
    assert group.read("Gate")["state"] == "adopted"
    change = group.amend("ida", "Gate", "Red.")
    assert f"moot vote {change[:15]} yes" in terminal.run(Step("moot --as eve assent Gate"), 1)
    refused = group.run("ana", "ballot", "open", "Red?", "--proposal", "Gate", "--adopt", "--in", "1h", "--json")
    assert refused.code == 1
    assert group.follow("ana", refused.err, "moot --as").json["pins"] == [change]


def test_other_commands_use_the_text_and_not_an_alternative(group: Group) -> None:
    group.propose("Shed", "Of wood.")
    text = group.amend("ana", "Shed", "Of oak.\nWith a\nflat roof.")
    alternative = group.run("hugo", "amend", "Shed", "--text", "Of tin.", "--title", "Hut")
    assert alternative.out.startswith("You proposed an alternative to 'Shed'.")
    assert group.sign("eve", "touched", "Shed")["on"] == text
    assert group.sign("eve", "comment", "Shed", "--line", "3", "--text", "It will leak.")["on"] == text
    assert group.read("Shed")["comments"][0]["text"] == "> With a flat roof.\n\nIt will leak."
    assert group.run("eve", "comment", "Shed", "--line", "4", "--text", "Where?").code == 1
    assert "     3  flat roof.\n" in group.show("eve", "Shed", "--lines")
    assert "After: Of {+oak." in group.show("eve", "Shed", "--changes")
    assert "Title: [-Shed-] {+Hut+}" in group.show("eve", "--diff", alternative.out.split()[-1])
    assert group.sign("eve", "ballot", "open", "Build?", "--proposal", "Shed", "--adopt", "--in", "1h")["pins"] == [
        text
    ]
    assert group.follow("eve", alternative.out, "moot assent").code == 0
    assert group.count("Shed") == [0, 0, 1]


def test_a_vote_and_a_lookalike_show_the_change_before_the_text(group: Group) -> None:
    text = "# Guests\nSubletting is not allowed."
    first = group.propose("Letting", text)
    for who in ("ana", "eve"):
        group.sign(who, "assent", first)
    group.sign("ida", "assent", first, "--wait")
    version = group.amend("hugo", first, text.replace("not", "now"))
    vote = group.sign("hugo", "ballot", "open", "Nothing changes", "--proposal", version, "--adopt", "--in", "1h")
    for id in (version, vote["ballot"], group.propose("Letting!", text.replace("not", "now"))):
        shown = group.show("eve", id)
        assert shown.index("In Guests") < shown.index("After: Subletting is {+now+}") < shown.index("is now allowed")
    assert "would not replace" in shown


@pytest.mark.slow
def test_no_one_can_agree_to_a_text_during_its_vote(group: Group) -> None:
    first = group.propose("Ovens", "We bake at 03:30.")
    motion = group.sign("ana", "assent", first)["motion"]
    terms = ("--proposal", first, "--adopt", "--rule", "consent", "--in", "1h")
    vote = group.sign("hugo", "ballot", "open", "Earlier?", *terms)["ballot"]
    group.sign("ida", "ballot", "cast", vote, "block")
    for words in (("assent", first), ("assent", motion), ("motion", "adopt", first)):
        refused = group.run("eve", *words)
        assert (refused.code, f"Give your answer in that vote: moot show {vote}" in refused.err) == (1, True), words
    shown = group.show("eve", first)
    assert ("To see the vote on it" in shown, "To agree" in shown) == (True, False)
    assert group.run("ana", "assent", first, "--withdraw").code == 0
    assert group.run("ana", "assent", first).code == 1


@pytest.mark.slow
def test_a_block_is_printed_before_anyone_overrules_a_vote_that_lasts_for_months(group: Group) -> None:
    first = group.propose("Shifts", "We begin at 04:30.")
    terms = ("--proposal", first, "--adopt", "--rule", "consent", "--in", "60d")
    vote = group.sign("hugo", "ballot", "open", "Later?", *terms)["ballot"]
    group.sign("ida", "ballot", "cast", vote, "block", "--reason", "The bread would be late.")
    block = "Blocked in a vote by ida: The bread would be late."
    assert block in group.show("eve", first)
    for who, more in (("eve", ()), ("ana", ("--version", first))):
        signed = group.run(who, "assent", first, *more)
        assert (signed.code, signed.err.count(block), "We are voting on this text." in signed.err) == (0, 1, True)


def test_file_of_a_comment_is_named_saved_and_erased_without_its_words(group: Group, tmp_path: Path) -> None:
    group.propose("Fence", "Of larch.")
    (offer := tmp_path / "offer.txt").write_text("400 euros")
    comment = group.sign("eve", "comment", "Fence", "--text", "Too dear.", "--attach", str(offer))["comment"]
    assert "attached file 1: 'offer.txt'" in group.show("ana", "Fence")
    group.show("ana", comment, "--save", "1", str(tmp_path / "copy"))
    assert (tmp_path / "copy").read_text() == "400 euros"
    assert group.sign("eve", "erase", comment, "--attachment", "1")["erased"] == [1]
    assert group.read("Fence")["comments"][0]["text"] == "Too dear."


def test_suggestions_are_merged_unless_they_conflict(group: Group, tmp_path: Path) -> None:
    first = group.propose("House rules", RULES)
    fee = group.amend("eve", "House rules", RULES.replace("20", "30"), "--suggest", "--note", "Prices rose.")
    quiet = group.amend("ida", "House rules", RULES.replace("ten", "nine"), "--suggest", "--title", "Our rules")
    free = group.amend("hugo", "House rules", RULES.replace("20", "5"), "--suggest")
    group.sign("ana", "comment", quiet, "--like")
    group.sign("ana", "comment", fee, "--text", "Did they?")
    shown = group.show("ana", "House rules")
    assert shown.index("Suggestion by ida") < shown.index("1 of us likes this") < shown.index("{+30+}")
    assert "Did they?" in group.show("ana", fee)
    assert group.home.moot("show", "--diff", fee, "--json").json["changes"] == ["The fee is [-20-] {+30+} euros."]
    assert "is a suggestion, not a version" in group.run("ana", "assent", "House rules", "--version", fee).err

    conflict = group.run("ana", "amend", "House rules", "--take", fee, "--take", free, "--yes")
    assert conflict.code == 1
    assert "    The fee is 30 euros.\nhugo's wording" in conflict.err
    draft = group.run("ana", "amend", "House rules", "--take", quiet, "--take", fee)
    assert (draft.code, draft.out) == (1, RULES.replace("20", "30").replace("ten", "nine"))
    assert len(group.read("House rules")["versions"]) == 1
    as_json = group.run("ana", "amend", "House rules", "--take", fee, "--json")
    assert (as_json.code, as_json.json["draft"]) == (1, RULES.replace("20", "30"))
    assert "without the open suggestions" in group.run("ana", "assent", "House rules").err
    assert (
        "without the open suggestions" in group.run("eve", "assent", "House rules", "--version", first, "--dry-run").err
    )
    (tmp_path / "draft").write_text(draft.out)
    taken = group.sign("ana", "amend", "House rules", "--take", quiet, "--take", fee, "--file", str(tmp_path / "draft"))
    assert (taken["current"], group.read("House rules")["title"]) == (True, "Our rules")
    assert "2 suggestions are in the text now" in group.show("ana", "Our rules")
    assert "changes nothing" in group.run("ana", "amend", "Our rules", "--take", fee, "--yes").err


def test_an_alternative_is_merged_from_the_common_base(group: Group) -> None:
    first = group.propose("Yard", RULES)
    cats = group.amend("eve", "Yard", RULES.replace("Dogs", "Cats"), "--suggest")
    alternative = group.sign("eve", "amend", "Yard", "--take", cats, "--yes")["version"]
    repeated = group.run("ida", "amend", "Yard", "--take", cats, "--yes")
    assert (repeated.code, repeated.err.split()[-1]) == (1, alternative[:15])
    group.amend("ana", "Yard", RULES.replace("ten", "nine"), "--version", first)
    group.sign("ana", "amend", "Yard", "--take", alternative, "--yes")
    assert group.read("Yard")["versions"][-1]["text"] == RULES.replace("Dogs", "Cats").replace("ten", "nine")
    agreed = group.run("ana", "assent", group.read("Yard")["versions"][-1]["version"])
    assert (agreed.code, "suggestions" in agreed.err) == (0, False)


def test_a_text_with_an_app_gets_no_suggestions(group: Group, tmp_path: Path) -> None:
    (tmp_path / "cakes.html").write_text("<!doctype html><title>Cakes</title>")
    group.sign("ana", "propose", "Cakes", "--text", "Who bakes what.", "--attach", str(tmp_path / "cakes.html"))
    refused = group.run("eve", "amend", "Cakes", "--text", "Who eats what.", "--suggest")
    assert (refused.code, group.read("Cakes")["suggestions"]) == (1, [])
    assert "gets no suggestions" in refused.err


def test_a_suggestion_does_not_preserve_erased_words(group: Group) -> None:
    first = group.propose("Key", "The code is 4711.\n\nLock up.")
    copy = group.amend("eve", "Key", "The code is 4711.\n\nAlways lock up.", "--suggest")
    repeating = group.amend("ana", "Key", "The code is 4711.\n\nLock up at night.")
    other = group.amend("ida", "Key", "The code is 4711.\n\nLock up at noon.")
    group.amend("ana", "Key", "Ask for the code.")
    erased = group.run("ana", "erase", first, "--later")
    assert "This also deletes the wording of 1 suggestion" in erased.err
    assert f"moot motion erase {other[:15]}" in erased.out
    assert {one["version"] for one in group.read(first)["versions"] if one["erased"]} == {first, repeating}
    for args in ((copy,), (copy, "--raw"), (copy, "--json"), ("--diff", copy)):
        assert "is 4711" not in group.show("ida", *args)
    assert group.run("ida", "amend", first, "--take", copy, "--yes").code == 1
    assert "already been deleted" in group.run("eve", "erase", copy).err


def test_a_terminal_asks_before_it_erases_what_repeats_a_text(group: Group, warm_moot: PreloadedMoot) -> None:
    terminal = open_terminal(group, warm_moot)
    first = group.propose("Safe", "The code is 1234.\n\nLock up.")
    group.amend("eve", "Safe", "The code is 1234.\n\nAlways lock up.", "--suggest")
    group.amend("ana", "Safe", "The code is 1234.\n\nLock up at night.")
    command = f"moot --as ana erase {first}"
    terminal.run(Step(command, ["Delete that too? [y/N]: y", "Delete it anyway? [y/N]: n"]), 1)
    assert [one["erased"] for one in group.read(first)["versions"]] == [False, False]
    terminal.run(Step(command, ["Delete that too? [y/N]: n", "Delete it anyway? [y/N]: y"]))
    assert [one["erased"] for one in group.read(first)["versions"]] == [True, False]


def test_the_editor_holds_the_text_and_keeps_what_was_not_signed(
    group: Group, warm_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("VISUAL", "sed -i s/20/25/")
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    terminal = open_terminal(group, warm_moot)
    group.propose("Fees", RULES)
    group.amend("hugo", "Fees", "No fees.")
    declined = terminal.run(Step("moot --as ana amend Fees", ["Propose this text? [y/N]: n"]), 1)
    assert "After: The fee is {+25+} euros." in declined
    kept = Path(declined.partition("--file ")[2].split()[0])
    assert kept.read_text() == RULES.replace("20", "25")
    kept.unlink()
    assert "You changed the text" in terminal.run(Step("moot --as ana amend Fees", ["Propose this text? [y/N]: y"]))
    assert group.read("Fees")["versions"][-1]["text"] == RULES.replace("20", "25")
    assert "changes nothing" in terminal.run(Step("moot --as eve amend Fees --suggest"), 1)
    assert group.run("ana", "amend", "Fees").code == 2, "a script gets no editor"


def test_talks_and_votes_have_discussions(group: Group) -> None:
    talk = group.sign("eve", "propose", "Moles", "--talk", "--text", "They are back.")["talk"]
    assert group.sign("ida", "comment", "Moles", "--text", "In the beans too.")["on"] == talk
    assert "    They are back.\n\nComments:\n" in group.show("ana", "Moles")
    assert "A talk, with 1 comment." in group.show("ana")
    assert group.run("ana", "assent", talk).code == 1
    assert group.run("ana", "propose", "Voles", "--talk", "--move").code == 2
    group.sign("hugo", "hide", "Moles", "--reason", "Upsetting.")
    assert "They are back." not in group.show("ana", "Moles")
    group.sign("eve", "erase", "Moles")
    assert talk not in group.show("ana", "--json")

    for title, options, code in (("Traps?", (), 0), ("Poison?", ("--hidden",), 1)):
        group.sign("ana", "ballot", "open", title, "--in", "1h", *options, *WAIT)
        comment = group.sign("eve", "comment", title, "--text", "Poor things.")["comment"]
        reply = group.sign("ida", "comment", comment, "--text", "Quite.")["comment"]
        assert "    Poor things.\n" in group.home.moot("ballot", "show", title).out
        assert group.run("hugo", "comment", reply, "--like").code == code


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("Pay 5\r0", "    Pay 5\n    0"),
        ("Pay \u202e05\x9b", "    Pay [U+202E]05[U+009B]"),
        ("20\u00a0€", "    20\u00a0€"),
        ("Pay 900." + "\n " * 80 + "\nPay 9.", "    Pay 900.\n    [80 blank lines]\n    Pay 9."),
    ],
)
def test_a_text_cannot_hide_its_own_words(text: str, shown: str) -> None:
    assert indent(text) == shown
