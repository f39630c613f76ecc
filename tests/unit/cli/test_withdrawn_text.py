"""No one is led to vote in vain on a text that its author has withdrawn."""

import pytest

from tests.support.harness.typist import type_line
from tests.support.nodes.shared_computer import found_mill

pytestmark = pytest.mark.long


def test_a_withdrawn_text_is_not_put_to_a_vote(tmp_path):
    with found_mill(tmp_path) as mill:
        swing = mill.sign("cleo", "propose", "A swing", "--text", "By the oak.", "--move", "--json").json
        opening = "moot ballot open Whether --proposal swing --adopt --in 1h"
        before = type_line(mill.home, "ana", opening)
        assert before.end == "signs"
        assert all(row in " ".join(before.screen.split()) for row in ("Rule: more yes than no", "of the text: No. 1"))
        assert "Pins" not in before.screen
        mill.open("ana", "Earlier", "--proposal", "A swing", "--adopt", "--in", "1h")
        mill.sign("cleo", "amend", "A swing", "--withdraw", "--yes")

        for line in (opening, f"moot ballot open Whether --motion {swing['motion']}", "moot ballot support swing"):
            typed = type_line(mill.home, "ana", line)
            assert (typed.end, typed.questions) == ("refused", []), typed.screen
            assert "withdrawn by its author" in typed.screen

        opinion = type_line(mill.home, "ana", "moot ballot open Why --proposal swing")
        assert opinion.end == "signs"
        assert "withdrawn by its author" in opinion.screen
        assert f"Version:  {swing['proposal'][:15]} (A swing)" in opinion.screen
        voter = type_line(mill.home, "ben", "moot vote Earlier yes")
        assert "withdrawn" in voter.screen, voter.screen
