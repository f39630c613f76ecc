"""Build the test vectors of seats whose councils have lost epochs (15.2, 15.4)."""

from typing import Any

from folkmoot_protocol.council.lapse_reasons import NO_TELLER_REPLACEMENT
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import new_tellers
from tests.support.councils.restored_councils import back_up, build_resume, carry_all, sign_effects
from tests.support.councils.small_councils import Teller, World, seed
from tests.support.federations.federations import epochs_from, pack_epochs
from tests.vectors.council_histories import replace_tellers
from tests.vectors.door_cases import DOOR_RULES
from tests.vectors.rule_cases import ADA, MAJORITY, office_effect
from tests.vectors.waiting_cases import WaitingCases, found_commune

__all__ = ["resume_older_vector", "resume_vector", "resume_votes_vector"]

_OWN_RESUME = {"kind": "resume", "after": seed("a lost epoch")}


def _seat_mill(**changes: Any) -> tuple[WaitingCases, World, bytes]:
    cases = WaitingCases.found(**changes)
    cases.enact(cases.apply_for_seat("mill"))
    return cases, cases.communes["mill"], cases.seats["mill"]


def _hand_up(cases: WaitingCases, matter: str) -> dict[str, Any]:
    return {"kind": "hand-up", "parent": cases.council.id, "matter": matter, "handed": True}


def _report(cases: WaitingCases, commune: World, *effects: dict[str, Any]) -> bytes:
    digest = sign_effects(commune, *effects)
    carry_all(cases, commune, cases.seats["mill"])
    return digest


def _expect_at(cases: WaitingCases, shows: str, digest: bytes) -> None:
    cases.expect(f"15.2, resuming: {shows}", "carried")
    assert cases.entry["epoch"] == digest, shows


def resume_vector() -> dict[str, Any]:
    """Return the vector of a commune that restores backups, and of a thief who has one."""
    cases, mill, seat = _seat_mill()
    cases.enact(cases.apply_for_seat("weir"))  # Ada alone could not believe anything.
    restored = back_up(mill)
    for name in ("Cook", "Host", "Scribe"):
        lost = _report(cases, mill, office_effect(name, mill.council.id))
    resuming = _report(cases, restored, office_effect("Baker", mill.council.id), {"kind": "resume", "after": lost})
    _expect_at(cases, "a lower number, and it presses", resuming)
    _report(cases, mill, _hand_up(cases, "roads"))
    cases.expect("15.2, resuming: the lost chain does not come back")
    _report(cases, mill, _OWN_RESUME)
    cases.expect("15.2, resuming: only the present epoch can be resumed")
    while True:  # The lowest digest must not be what decides.
        rival = back_up(mill)
        if sign_effects(rival, build_resume(cases, seat)) < b"\x10":
            break
        mill.clock += 1
    carry_all(cases, rival, seat)
    following = _report(cases, restored, _hand_up(cases, "water"))
    assert rival.council.head.digest < following
    _expect_at(cases, "an epoch that follows comes first", following)

    thief, rescued, barn = back_up(restored), back_up(restored), Teller("barn")
    change = {"kind": "tellers", **new_tellers(restored.council, barn).data()}
    _report(cases, restored, change)
    restored.tellers = (barn,)
    cases.epoch()
    _report(cases, thief, build_resume(cases, seat))
    cases.expect("15.2, resuming: not by former tellers")
    disguised = _report(cases, thief, build_resume(cases, seat), change)
    cases.carry({"kind": "believe", "seat": seat, "epoch": disguised})
    cases.expect("15.2, resuming: not by an epoch that changes the tellers", NO_TELLER_REPLACEMENT)

    rescued.tellers = (Teller("forge"),)
    replace_tellers(rescued, [rescued.founder], *rescued.tellers)
    lost = _report(cases, restored, _hand_up(cases, "bees"))
    resuming = _report(cases, rescued, {"kind": "resume", "after": lost})
    _expect_at(cases, "other tellers have to be believed", lost)
    cases.carry({"kind": "believe", "seat": seat, "epoch": resuming})
    cases.expect("15.2, resuming: the epoch was not dropped, and can be believed", "believe")
    _report(cases, restored, _hand_up(cases, "hives"))
    _expect_at(cases, "by tellers that are believed, even if another epoch follows", resuming)
    return cases.describe("Seats of councils that have lost epochs (15.2)")


def resume_votes_vector() -> dict[str, Any]:
    """Return the vector of standpoints across a resumed seat, and of a federation's own `resume`."""
    cases = WaitingCases.federate("mill")
    mill, seat = cases.communes["mill"], cases.seats["mill"]
    cases.open(MAJORITY, effect=_OWN_RESUME, breaks="5: `resume` is no effect of a ballot")
    cases.answer(cases.refer(_OWN_RESUME), mill="yes")
    cases.expect("15.6: `resume` waits for the member councils", "resume")
    instructed, free, restored = cases.open(), cases.open(), back_up(mill)
    vote = cases.cast(mill.founder, free, "yes")
    cases.bring("mill", "recall", person=mill.founder.key)
    lost = cases.hear(instructed, mill="yes")
    instruction = {"kind": "instruct", "parent": cases.council.id, "ballot": instructed, "split": [[1, 1, "no"]]}
    _report(cases, restored, instruction, build_resume(cases, seat))
    cases.epoch()
    later = cases.show("15.4: the parent's epoch orders standpoints", cases.tell(instructed, "mill"))
    answers = dict(read_decision(cases.count(instructed, [*lost, later]))["result"]["rounds"][0]["answers"])
    assert (answers["yes"], answers["no"]) == (0, 1)
    revived = cases.show("15.4: a device that the seat has lost is no delegate", cases.tell(free, "mill"))
    assert read_decision(cases.count(free, [vote, revived, cases.cast(ADA, free, "no")]))["voted"] == 1
    return cases.describe("The votes of a seat that was resumed (15.4)")


def resume_older_vector() -> dict[str, Any]:
    """Return the vector of a parent that follows a `resume` only after it has adopted newer rules."""
    cases, mill, seat = _seat_mill(rules=["folkmoot/6"])
    cases.write(ADA, "motion.move", {"effect": _OWN_RESUME}, breaks="A.6: `resume` is an unknown effect")
    restored, earliest, join = back_up(mill), found_commune("mill"), {"kind": "join", "parent": cases.council.id}
    _report(cases, mill, _hand_up(cases, "water"))
    cases.epoch()
    resuming = _report(cases, restored, build_resume(cases, seat))
    cases.expect("A.6: no seat is resumed")
    sign_effects(earliest, join)
    body, parts = {"seat": seat, "epochs": 0, "after": seat}, [pack_epochs(epochs_from(earliest))]
    cases.write(ADA, "seat.carry", body, [seat], parts=parts, breaks="A.6: it must follow the last epoch of `after`")
    cases.enact(cases.amend(rules=[DOOR_RULES]))
    cases.expect("A.6: an epoch that was carried under older rules resumes nothing")
    carry_all(cases, restored, seat)
    _expect_at(cases, "carried again under newer rules", resuming)
    _expect_at(cases, "a backup from before the application", _report(cases, earliest, build_resume(cases, seat)))
    return cases.vector("`resume` under `folkmoot/6`, and after the change to `folkmoot/7` (15.2, A.6).")
