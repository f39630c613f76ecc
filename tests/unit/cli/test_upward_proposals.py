"""`moot propose --up` asks the delegate, who takes the text up with the same command."""

import shlex

import pytest

from tests.support.harness.dialogues import converse
from tests.support.nodes.two_computers import start_two_computers

pytestmark = pytest.mark.long


def test_a_text_and_its_file_go_up_once(tmp_path):
    (file := tmp_path / "list.txt").write_text("Beans")
    up = ("propose", "--up", "Seeds")
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        assert valley.moot("ana", *up, "--move").code == 2
        assert "Our delegate is asked" in valley.sign("ana", *up, "--text", "We share.", "--attach", str(file)).out
        assert valley.sign("cleo", *up, "--to", "the valley", "--json").json["copy"] is None
        assert "moot propose --up" in valley.mill.moot("--as", "ben").out
        assert "Only a delegate" in valley.no("ana", *up, "--matter", "seeds")
        assert "not handed up anything" in valley.no("ben", *up, "--matter", "seeds")
        valley.sign("ben", *up, "--dry-run")
        assert "You took 'Seeds' up to The valley" in valley.sign("ben", *up).out
        assert "already been taken up" in valley.sign("ben", *up).out
        shown = valley.look("show", "Seeds", "-c", "valley")
        assert ("We share." in shown, "list.txt" in shown) == (True, True)


def test_a_members_change_to_the_federations_text_waits_for_the_delegate(tmp_path, real_time_moot):
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        valley.sign("ben", "propose", "--up", "Seeds", "--text", "We share beans.", "-c", "mill")
        change = ("amend", "Seeds", "--text", "We share peas.")
        assert "--suggest" in valley.no("ana", *change, "-c", "The valley")
        assert "changes nothing" in valley.no("ana", "amend", "Seeds", "--suggest", "--text", "We share beans.")
        said = " ".join(valley.sign("ana", *change, "--suggest", "--note", "Sweeter.").out.split())
        assert "Your note then goes with it" in said
        draft = said.partition("To follow it: moot show ")[2].split()[0]
        valley.sign("ana", "comment", draft, "--text", "Between us.", "-c", "mill")
        second = ("amend", "Seeds", "--suggest", "--text", "We share all.", "--title", "Grain", "-c", "The valley")
        other = valley.sign("cleo", *second, "--json").json["suggestion"]

        def list_suggested():
            shown = valley.mill.moot("show", "Seeds", "-c", "valley", "--json").json
            return [(one["title"], one["text"], one["note"]) for one in shown["suggestions"]]

        assert list_suggested() == []
        shown = valley.look(
            "show", valley.mill.moot("show", "Seeds", "-c", "valley", "--json").json["proposal"], "-c", "mill"
        )
        assert "By ana. It has not been taken up yet." in shown
        assert "Sweeter." not in valley.look("show", "Seeds", "-c", "valley")
        assert valley.sign("cleo", "propose", "--up", draft, "-c", "mill", "--json").json["copy"] is None
        walk = converse(real_time_moot, valley.mill, "vote --as ben -c mill", "y", "")
        assert "ana suggests a change to this text of The valley" in walk.screen
        assert "This reason goes with it" in walk.screen
        assert list_suggested() == [(None, "We share peas.", "Sweeter.")]
        hint = valley.mill.moot("show", "Seeds", "-c", "valley").out.partition("To use it: moot ")[2].splitlines()[0]
        assert "We share peas." in valley.moot("ben", *shlex.split(hint)).out  # Mill has a text of that title too.
        assert "already been taken up" in valley.sign("ben", "propose", "--up", draft, "-c", "mill").out
        taken = valley.sign("ben", "propose", "--up", other, "-c", "mill").out
        assert list_suggested() == [(None, "We share peas.", "Sweeter."), ("Grain", "We share all.", None)]
        valley.sign("ben", *shlex.split(taken.partition(": moot ")[2]), "--yes")
        assert "We share all." in valley.look("show", "Grain", "-c", "valley")
