"""Homes that have lost their only name meet again at a new one."""

from .lab import LAB_MARKS, Lab
from .lab_councils import add_gate, found_council, propose, use_meeting_point, wait_for_sync

pytestmark = LAB_MARKS


def test_one_printed_line_reconnects_homes_after_their_name_was_ended_for_all(lab: Lab) -> None:
    gate, mill, barn = add_gate(lab), lab.add_home("mill"), lab.add_home("barn")
    assert "cut off" not in use_meeting_point(gate, mill)
    council = found_council(mill, [barn])
    lab.wait_until(lambda: "/dns/mill.moot.test/tcp/443" in barn.get("/v1/node")["addresses"], "Barn shares the name")
    assert "shared with 1 computer" in gate.do("gate", "list").out
    assert "moot gate end mill --all" in gate.do("gate", "end", "mill").out
    assert "--all" not in gate.do("gate", "end", "mill", "--all").out
    lab.wait_until(lambda: not barn.is_connected(mill), "the homes are cut off", hurry=True)

    _, *words = use_meeting_point(gate, barn).splitlines()[-1].split()
    mill.do(*words)
    propose(mill, council, "Together again")
    wait_for_sync(council, mill, barn)
    lab.wait_until(lambda: "/dns/barn.moot.test/tcp/443" in mill.get("/v1/node")["addresses"], "Mill shares the name")
