"""A script or a program says yes to a text only if it names exactly the rota or closing that is attached to it."""

import shlex

import pytest

from folkmoot import Person
from folkmoot.errors import Refused
from tests.support.harness.typist import type_line
from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.shared_computer import found_mill
from tests.support.nodes.two_computers import WAIT, start_two_computers, wait_until

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    # Newer rules give no effect to a closing on the text of another.
    with found_mill(tmp_path_factory.mktemp("mill"), "--rules", "folkmoot/8") as hall:
        yield hall


def open_program(home, who, council="Mill"):
    return Person(who, home.path, passphrase=PASSPHRASE).at(council)


def propose_closing(hall, title, attacher="cleo"):
    """Return the id of a text by Ana to which a closing is attached, and the key of that."""
    text = open_program(hall.home, "ana").propose(title, "Of larch.")
    program = open_program(hall.home, attacher)
    program.sign("book.close", on=text, balances=bytes(32))
    return text, program.get(f"/terms/{text}")["attached"]


def list_signed(program):
    operations = program.get("/operations", cursor="start", limit=1000)
    return [one["id"] for one in operations if one["kind"].startswith(("motion.", "comment.", "ballot.cast"))]


def follow_refusal(home, program, *words):
    """Check that a command is refused and signs nothing, and that the command which it prints signs."""
    before = list_signed(program)
    refused = home.moot(*words, passphrase=PASSPHRASE)
    assert (refused.code, list_signed(program)) == (1, before), refused.err
    assert "Deciding this closes our accounts" in refused.err
    advised = shlex.split(refused.err.partition("type: moot ")[2])
    done = home.moot(*advised, passphrase=PASSPHRASE)
    assert done.code == 0, done.err
    assert list_signed(program) != before


@pytest.mark.parametrize("attacher", ["ana", "ben", "cleo"])
@pytest.mark.parametrize("command", ["assent", "motion adopt"])
def test_a_script_names_a_closing_whoever_attached_it(hall, command, attacher):
    text, _ = propose_closing(hall, f"A bench, {command}, {attacher}", attacher)
    follow_refusal(hall.home, open_program(hall.home, "ben"), "--as", "ben", *command.split(), text, "--version", text)


def test_a_key_stands_only_for_what_was_attached_when_it_was_read(hall):
    text, key = propose_closing(hall, "A shed")
    cleo = open_program(hall.home, "cleo")
    motion = cleo.assent(text, attached=key)
    cleo.sign("book.close", on=text, balances=bytes([1]) * 32)
    follow_refusal(hall.home, cleo, "--as", "ben", "assent", motion, "--attached", key)


def test_a_key_for_a_text_without_attachments_is_refused(hall):
    _, key = propose_closing(hall, "A well")
    plain = open_program(hall.home, "ana").propose("A pump", "By hand.")
    refused = hall.moot("ben", "assent", plain, "--attached", key)
    assert (refused.code, "is not attached to this text" in refused.err) == (1, True)
    assert key not in refused.err


def test_a_person_reads_the_closing_and_needs_no_key(hall):
    text, _ = propose_closing(hall, "A gate")
    typed = type_line(hall.home, "ben", f"moot assent {text}", sign=True)
    assert typed.end == "done"
    assert "Deciding this closes our accounts" in str(typed)


def test_only_a_yes_in_a_vote_needs_the_key(hall):
    text, key = propose_closing(hall, "A fence")
    ben = open_program(hall.home, "ben")
    ballot = ben.open_ballot("A fence?", lasts="1d", adopts=text)
    hall.sign("ben", "vote", ballot, "no")
    follow_refusal(hall.home, ben, "--as", "ben", "vote", ballot, "yes")
    before = list_signed(ben)
    with pytest.raises(Refused, match=f'attached="{key}"'):
        ben.vote(ballot, "yes")
    with pytest.raises(Refused, match=f'attached="{key}"'):
        ben.assent(propose_closing(hall, "A hedge")[0])
    assert list_signed(ben) == before
    assert ben.vote(ballot, "yes", attached=key) in list_signed(ben)


def test_a_closing_that_is_attached_during_a_vote_holds_up_no_script(hall):
    ben = open_program(hall.home, "ben")
    cleo = open_program(hall.home, "cleo")
    plain = ben.propose("A porch", "Of oak.")
    for text, key in ((plain, None), propose_closing(hall, "A stile")):
        ballot = ben.open_ballot("Build it?", lasts="1d", adopts=text)
        cleo.sign("book.close", on=text, balances=bytes([2]) * 32)
        assert ben.get(f"/terms/{text}")["attached"] not in ("", key)
        assert ben.vote(ballot, "yes", attached=key) in list_signed(ben)


@pytest.mark.long
def test_a_communes_yes_names_the_closing_on_the_federations_text(tmp_path):
    with start_two_computers(tmp_path, "--endorsement", "more_than:1/2") as valley:
        valley.mandate("ben")
        vera = open_program(valley.above, "vera", "The valley")
        text = vera.propose("Our year", "All is well.")
        vera.sign("book.close", on=text, balances=bytes(32))
        key = vera.get(f"/terms/{text}")["attached"]
        ballot = vera.open_ballot("Our year?", lasts="30d", adopts=text)
        ana = open_program(valley.mill, "ana")
        wait_until(valley.mill, lambda: ana.get(f"/terms/{ballot}")["attached"] == key)
        with pytest.raises(Refused, match=key):
            ana.instruct(ballot, "yes")
        follow_refusal(
            valley.mill, ana, "--as", "ana", "mandate", "instruct", ballot, "yes", "--reason", "Fine. Go, then."
        )
        assert "Fine. Go, then." in valley.look("show", valley.motions("instruct")[0]["motion"], "-c", "Mill")
        motion = ana.instruct(ballot, "yes", attached=key)
        follow_refusal(valley.mill, ana, "--as", "cleo", "assent", motion, *WAIT)

        text = vera.propose("Another year", "All is still well.")
        vera.sign("book.close", on=text, balances=bytes(32))
        vera.assent(text, attached=key)
        wait_until(valley.mill, lambda: ana.get(f"/terms/{text}")["attached"] == key)
        valley.sign("ben", "assent", text, "--version", text, "--attached", key, "-c", "The valley")
        wait_until(valley.mill, lambda: bool(ana.get("/endorsements")["asked"]))
        with pytest.raises(Refused, match=key):
            ana.endorse(text, "yes")
        follow_refusal(valley.mill, ana, "--as", "ana", "endorse", text, "yes")
