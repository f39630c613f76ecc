"""Test of a computer that offers to count votes for a council of which it has no data, and is chosen by the members."""

from pathlib import Path

import pytest

from folkmoot.testing import address
from tests.support.nodes.homes import PATIENCE, run_in_thread


@pytest.mark.slow
def test_offered_teller_fetches_the_log_once_it_is_chosen(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "hall") as hall, run_in_thread(tmp_path / "other") as other:
        home, offering = hall.home, other.home
        home.person("ana")
        home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        council = home.moot("council", "list", "--json").json["councils"][0]["council"]
        offering.moot("node", "peers", "add", address(hall.node))
        offer = offering.moot("node", "teller", council).out.strip()
        assert offering.moot("council", "list", "--json").json["councils"] == [], "nobody has chosen it yet"
        home.sign("motion", "tellers", offer, "--wait", "--seconds", PATIENCE)
        home.sign("propose", "A bench", "--text", "Of larch.", "--move")
        assert home.moot("show", "A bench", "--wait", "adopted", "--seconds", PATIENCE).code == 0
        (listed,) = offering.moot("council", "list", "--json").json["councils"]
        assert (listed["council"], listed["current"]) == (council, True)
        assert "has no data of this council" not in home.moot("doctor").out
