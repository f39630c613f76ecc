"""`moot propose --up` asks the delegate, who takes the text up with the same command."""

import pytest

from tests.support.nodes.two_computers import start_two_computers

pytestmark = pytest.mark.long


def test_a_text_and_its_file_go_up_once(tmp_path):
    (file := tmp_path / "list.txt").write_text("Beans")
    up = ("propose", "--up", "Seeds")
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        assert valley.moot("ana", *up, "--move").code == 2
        assert "Our delegate is asked" in valley.sign("ana", *up, "--text", "We share.", "--attach", str(file)).out
        assert valley.sign("cleo", *up, "--to", "valley", "--json").json["copy"] is None
        assert "moot propose --up" in valley.mill.moot("--as", "ben").out
        assert "Only a delegate" in valley.no("ana", *up, "--matter", "seeds")
        assert "not handed up anything" in valley.no("ben", *up, "--matter", "seeds")
        valley.sign("ben", *up, "--dry-run")
        assert "You took 'Seeds' up to The valley" in valley.sign("ben", *up).out
        assert "already been taken up" in valley.sign("ben", *up).out
        shown = valley.look("show", "Seeds", "-c", "valley")
        assert ("We share." in shown, "list.txt" in shown) == (True, True)
