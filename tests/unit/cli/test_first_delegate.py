"""What members read at a terminal while their commune chooses its first delegate, and sends its first text up."""

import re

import pytest

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot_protocol.time_units import DAY_MS
from tests.support.harness.typist import type_line
from tests.support.nodes.two_computers import WAIT, start_two_computers

pytestmark = pytest.mark.long


def test_each_screen_fits_the_stage(tmp_path, monkeypatch):
    with start_two_computers(tmp_path) as valley:

        def read(who, line, end="done"):
            typed = type_line(valley.mill, who, f"moot {line} -c Mill", sign=end == "done")
            assert typed.end == end, typed.screen
            return typed.screen

        way = valley.above.moot("federation", "invite", "-c", "valley", "--json").json["way"]
        assert "moot federation join" in valley.no("ana", "join", way)
        assert "No one represents us in The valley" in read("ana", "propose --up 'A ferry' --text 'One boat.'")
        assert "mandate give me" in read("ana", "mandate show")

        offered = read("ben", "mandate give me --for 30d")
        waiting = read("ana", "mandate show")
        assert "It is proposed to let ben represent us" in waiting
        assert "mandate give me" not in waiting
        with monkeypatch.context() as patch:
            patch.setattr("folkmoot.cli.actions.federation.delegate_motions.now_ms", lambda: now_ms() + DAY_MS)
            a_day_later = read("ana", "mandate give ben --for 30d", "signs")
        assert re.search(r"until .*", a_day_later)[0] == re.search(r"until .*", offered)[0]
        valley.sign("cleo", "mandate", "give", "ben", "-c", "Mill", *WAIT)
        valley.heard()
        assert "ben is already the delegate" in read("ana", "mandate give ben", "refused")

        read("ben", "propose --up 'A ferry'")
        shown = read("ana", "show 'A ferry'")
        prompt = read("ana", "assent 'A ferry'").partition("[y/N]")[0]
        assert "only for Mill, and is no answer to The valley" in prompt
        assert shown.startswith("A ferry\n  Proposed to The valley. It was taken up")
        assert "draft" not in shown
        assert "moot vote" not in shown
        assert "To agree only for Mill: " in read("cleo", "show 'A ferry'")

        valley.asks("A bridge?", runs="20d")
        for line in ("mandate elect me --for 30d --in 3d", "mandate instruct bridge yes --in 2d"):
            assert "Open a second vote?" not in read("ana", line)
            assert "Open a second vote?" in read("ana", line, "signs")
