"""Build the test vectors of the tellers' terms (7.5), the move to `folkmoot/7`, and its rules about motions (7.7)."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from folkmoot_protocol.council.lapse_reasons import INVITATION_WITHDRAWN, TELLERS_REPLACED, TOO_FEW_ASKED
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, InsertOutcome
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import Teller
from tests.vectors.door_cases import DOOR_RULES, DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, FOUR_TELLERS, adoption_effect, office_effect

__all__ = ["door_motions_vector", "door_tellers_vector"]

_HALL, _BARN = Teller("hall"), Teller("barn")


class _KeepingCases(DoorCases):
    """A council in which Ada builds on whatever a former teller writes, so that it is kept."""

    def insert(self, envelope: Envelope) -> InsertOutcome:
        outcome = super().insert(envelope)
        if isinstance(outcome, InsertedOperation) and not outcome.kept:
            self.write(ADA, "merge", {}, [envelope.operation.id])
        return outcome


@contextmanager
def _signed_by(cases: DoorCases, *tellers: Teller) -> Iterator[None]:
    """Let these tellers count, in place of the present ones."""
    present, cases.tellers = cases.tellers, tellers
    yield
    cases.tellers = present


def _open_voted(cases: DoorCases, office: str) -> tuple[bytes, list[bytes]]:
    ballot = cases.ask(office_effect(office))
    return ballot, [cases.cast(ADA, ballot, "yes")]


def door_tellers_vector() -> dict[str, Any]:
    """Return the vector of a council that moves to `folkmoot/7`, and whose tellers change while ballots run."""
    cases = _KeepingCases.found(rules=["folkmoot/6"])
    _add_upgrade(cases)
    _add_terms(cases)
    return cases.describe("The move from `folkmoot/6` (A.6), and tellers that change (7.5)")


def _add_upgrade(cases: DoorCases) -> None:
    planted = _open_voted(cases, "Cook")
    old_epoch, plant = cases.base, cases.accept(_HALL, planted[0])
    cases.replace_tellers("1", (_BARN,), ADA)
    before, after = _open_voted(cases, "Baker"), _open_voted(cases, "Smith")
    cases.gather(BEN)
    running = _open_voted(cases, "Porter")
    acceptance = cases.accept(_BARN, running[0])
    cases.count(*before)
    cases.expect("A.6: older rules have no door", "office")
    cases.carry(cases.amend(rules=[DOOR_RULES]))
    cases.count_accepted(*after, [cases.accept(_BARN, after[0])])
    cases.expect("A.6: an epoch decides nothing after the charter that begins `folkmoot/7`", "charter")
    cases.expect("A.6: the door judges a ballot that was opened under older rules", TOO_FEW_ASKED)
    cases.count_accepted(*running, [acceptance])
    cases.expect("A.6: the move keeps the acceptances of the present tellers", "office")
    cases.base = old_epoch
    with _signed_by(cases, _HALL):
        cases.count(*planted, deps=[plant])
    cases.expect("A.6: the move drops the acceptances of former tellers", TELLERS_REPLACED)


def _add_terms(cases: DoorCases) -> None:
    timely, late = _open_voted(cases, "Clerk"), _open_voted(cases, "Driver")
    acceptance = cases.accept(_BARN, timely[0])
    cases.replace_tellers("4", FOUR_TELLERS, ADA, BEN)
    with _signed_by(cases, _BARN):
        cases.count_accepted(*timely, [acceptance])
    cases.expect("7.5: the epoch that changes the tellers absorbs an acceptance in their term", "office")
    with _signed_by(cases, _BARN):
        cases.count(*late)
    cases.expect("7.5: a sole teller accepts when it is only one of four", TELLERS_REPLACED)

    three, two = _open_voted(cases, "Host"), _open_voted(cases, "Warden")
    for (ballot, _), number in ((three, 3), (two, 2)):
        for teller in FOUR_TELLERS[:number]:
            cases.accept(teller, ballot)
    cases.replace_tellers("7", (*FOUR_TELLERS, *map(Teller, ("weir", "well", "yard"))), ADA, BEN)
    for shows, ballot, outcome in (("q", three, "office"), ("fewer than q", two, TELLERS_REPLACED)):
        with _signed_by(cases, *FOUR_TELLERS):
            cases.count(*ballot)
        cases.expect(f"7.5: {shows} tellers accepted in their term", outcome)

    cases.replace_tellers("3-absence", FOUR_TELLERS[:3], ADA, BEN)
    ballot = _open_voted(cases, "Gardener")
    cases.replace_tellers("3-liar", FOUR_TELLERS[:3], ADA, BEN)
    cases.count(*ballot)
    cases.expect("7.5: the same tellers with another q", TELLERS_REPLACED)


def door_motions_vector() -> dict[str, Any]:
    """Return the vector of late assents, withdrawn invitations, and a council that is too small."""
    cases = DoorCases.found(BEN, CYD)
    for add_cases in (_add_spent_assents, _add_invitations, _add_forming):
        add_cases(cases)
    return cases.describe("Spent assents, forming councils (7.7) and withdrawn invitations (7.10)")


def _add_spent_assents(cases: DoorCases) -> None:
    purpose, change = cases.council.charter.purpose, cases.amend(purpose="to change")
    cases.enact(change)
    late = cases.decide(change, CYD)
    cases.enact(cases.amend(purpose=purpose))
    cases.assent(ADA, late)
    cases.expect("7.7, spent: a late assent does not count once its decision is undone")
    cases.assent(CYD, late)
    cases.expect("7.7, spent: a new assent counts", "charter")
    text, tellers = cases.proposal(ADA), cases.appoint("1", _BARN)
    cases.enact(adoption_effect(text))
    cases.replace_tellers("1", (_BARN,), ADA, BEN)
    for effect in (adoption_effect(text), tellers):
        cases.carry(effect)
        cases.expect(f"7.7, spent: late assents to `{effect['kind']}`")
    cases.carry(cases.appoint("1", _BARN))
    cases.expect("7.7, spent: not if what the effect replaces is in force", "tellers")


def _add_invitations(cases: DoorCases) -> None:
    for shows, author, who, outcome in (
        ("its author withdraws one", BEN, DAN, INVITATION_WITHDRAWN),
        ("another member does not", CYD, DAN, "admit"),
        ("any member does once its author has left", DAN, EVA, INVITATION_WITHDRAWN),
    ):
        invitation = cases.invite(author)
        request = cases.request(invitation, who)
        if author == DAN:
            cases.leave(DAN)
            cases.epoch()
        cases.say(BEN, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
        cases.carry({"kind": "admit", "request": request})
        cases.expect(f"7.10, invitations: {shows}", outcome)


def _add_forming(cases: DoorCases) -> None:
    cases.enact(cases.amend(size={"min": 3}))
    cases.leave(CYD)
    cases.epoch()
    for shows, fields in (
        ("a motion that also changes the purpose", {"size": {"min": 2}, "purpose": "to rule"}),
        ("a motion that also changes `size.max`", {"size": {"min": 2, "max": 2}}),
        ("a motion whose `size.min` is `true`", {"size": {"min": True}}),
        ("a motion that does not lower `size.min`", {"size": {"reason": "we are few"}}),
    ):
        motion = cases.carry(cases.amend(**fields))
        cases.expect(f"7.7, forming: {shows} stays open")
        cases.say(ADA, "motion.withdraw", {"assent": motion}, (motion,))
    cases.carry(cases.amend(size={"min": 2, "reason": "we are two"}))
    cases.expect("7.7, forming: a motion lowers `size.min`, with a new reason", "charter")
    invitation = cases.invite(ADA).id
    withdrawal = cases.say(BEN, "council.uninvite", {"invitation": invitation}, (invitation,))
    cases.show("9: the state with another member's withdrawal, which no epoch has absorbed", withdrawal)
