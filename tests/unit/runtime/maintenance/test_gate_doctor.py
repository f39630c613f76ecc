"""Tests of `moot doctor` for a hall behind a gateway: it reports which side fails, and what to do."""

import pytest

from folkmoot.runtime.maintenance.gate_doctor import examine_gate, examine_gate_connection
from folkmoot.views.schemas.gate import GateAnswer, LookAnswer, NameLine
from tests.support.harness.table_tests import for_each_row

NAME = "mill.gate.test"


@for_each_row(
    ("seen", "state", "says"),
    [
        (LookAnswer(NAME, True, True, "lent", "hall"), "ok", "Phones reach the pages at https://mill.gate.test"),
        (LookAnswer(NAME, False, True), "bad", "The gate does not respond"),
        (LookAnswer(NAME, False, False), "bad", "has no connection to others"),
        (LookAnswer(NAME, True, True, "moved"), "bad", "The hall has a new computer at the gate"),
        (LookAnswer(NAME, True, True, "ended"), "bad", "can no longer use mill.gate.test"),
        (LookAnswer(NAME, True, True, "none"), "bad", "can no longer use mill.gate.test"),
        (LookAnswer(NAME, True, True, "lent", "nobody"), "bad", "no one answers at mill.gate.test"),
        (LookAnswer(NAME, True, True, "lent", "another"), "bad", "Another computer answers at mill.gate.test"),
        (LookAnswer(NAME, True, True, "lent", "copy"), "bad", "another computer seems to have a copy"),
        (LookAnswer(NAME, True, True, "lent", "", "There is none yet."), "bad", "There is none yet."),
        (LookAnswer(trouble="It is damaged."), "bad", "It is damaged."),
        (LookAnswer(NAME, near=False, led=True, indoors=True), "bad", "phones cannot open the pages from elsewhere."),
    ],
)
def test_each_connection_state_has_its_message(seen: LookAnswer, state: str, says: str) -> None:
    found, *_ = examine_gate_connection(seen)
    assert (found.check, found.state) == ("gate", state)
    assert says in found.message


@pytest.mark.parametrize(
    ("led", "indoors", "ip", "state", "says"),
    [
        (True, True, "192.168.1.20", "ok", "switch off mobile data"),
        (True, False, "192.168.1.20", "bad", "phones cannot connect to it. Port 443 is taken."),
        (False, True, "192.168.1.20", "note", "set the router to resolve mill.gate.test to 192.168.1.20"),
        (False, True, "", "ok", "through the gate"),
    ],
)
def test_doctor_checks_how_phones_in_the_halls_network_connect(
    led: bool, indoors: bool, ip: str, state: str, says: str
) -> None:
    seen = LookAnswer(f"{NAME}:8443", True, True, "lent", "hall", led=led, indoors=indoors, shut="Port 443 is taken.")
    *_, found = examine_gate_connection(seen, ip)
    assert (found.state, says in f"{found.message} {found.advice}") == (state, True)


def test_the_doctor_reports_a_name_that_the_hall_has_lost() -> None:
    (found,) = examine_gate_connection(LookAnswer(NAME, near=True, line=True, state="ended", indoors=True), "10.0.0.2")
    assert "can no longer use" in found.message


def test_node_without_a_gate_has_no_findings_about_gates() -> None:
    assert list(examine_gate(GateAnswer(gate=False, trouble="", names=[]))) == []


def test_doctor_counts_the_halls_of_a_gate() -> None:
    names = [NameLine(f"{state}.gate.test", state, 0, 0) for state in ("here", "away", "invited", "ended")]
    (found,) = examine_gate(GateAnswer(gate=True, trouble="", names=names))
    assert (found.state, "that use it: 2. Connected now: 1" in found.message) == ("ok", True)
    (found,) = examine_gate(GateAnswer(gate=True, trouble="It is shut.", names=names))
    assert (found.state, found.message) == ("bad", "It is shut.")
