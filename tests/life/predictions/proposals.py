"""What Cleo, who can sign anything, puts before Ben. A story's name is `way / subject`, as in `ballot / postdated`."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.small_councils import Person, World
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federations import VALLEY, build_mandate, found_parent, submit_application
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, DAY, Commune
from tests.vectors.council_histories import PunctualWitness, accept_anyway, cast_in_ballot, run_tellers

LIMIT: Final = 90 * DAY
PIA, RAF, ZED = map(Person, ("Pia", "Raf", "Zed"))
NAMES: Final = {one.key: one.name for one in (ADA, BEN, CLEO, PIA, RAF, ZED)}
TERMS: Final = ("honest", "false consent", "false substitute", "ineligible", "postdated", "backdated")
DEBTS: Final = {
    "debt": [("EUR", (CLEO, 87_300), (BEN, -87_300))],
    "two closings": [("EUR", (CLEO, 87_300), (BEN, -87_300)), ("EUR", (CLEO, 500), (ADA, -500))],
    "hours": [(MINUTES, (CLEO, 180), (BEN, -180))],
    "common money": [("EUR", (CLEO, 4200), (None, -4200))],
}
"""The unit and lines of each disputed entry."""


class Proposal(NamedTuple):
    """A question for Ben.

    page, id: where he reads it. Ids are as he types them.
    deciding: the council whose state it changes.
    finish: lets everyone say yes to a ballot, and the tellers count. None for a motion, which his own yes decides.
    """

    page: str
    id: str
    deciding: World
    finish: Callable[[], object] | None = None
    answer: str = "yes"


def found_commune() -> Commune:
    """Return a commune with a term limit, whose delegate Cleo has 30 days left."""
    us = Commune(mandates={"term": LIMIT // 1000, "terms": 3, "notice": 0, "petition": ["at_least", 1, 3]})
    us.decide(us.term(CLEO, days=30))
    return us


class _TimedWitness(PunctualWitness):
    """The surroundings of a teller that gets each operation when it is signed."""

    def __init__(self, world: World) -> None:
        super().__init__()
        self._council = world.council

    def received(self, operation: bytes) -> int:
        return self._council.time_of(operation)


def start_tellers(us: Commune) -> list[TellerTasks]:
    """Return the tasks of the commune's only teller."""
    return [TellerTasks(us.council, us.teller.seed, _TimedWitness(us))]


def distort(effect: dict[str, Any], subject: str) -> dict[str, Any]:
    """Spoil a consent in a mandate for two people, or shift its term, as one of `TERMS` says."""
    if subject == "false consent":
        effect["delegates"][0]["grant"] = bytes(64)
    if subject == "false substitute":
        effect["delegates"][1]["possession"] = bytes(64)
    shift = {"postdated": 80 * DAY, "backdated": -70 * DAY}.get(subject, 0)
    return effect | {key: effect[key] + shift for key in ("since", "until")}


def _build_term(us: Commune, subject: str) -> dict[str, Any]:
    return distort(us.term(ZED if subject == "ineligible" else ADA, BEN), subject)


def _move_mandate(us: Commune, subject: str) -> Proposal:
    return Proposal("m", format_operation_id(us.move_ahead(CLEO, _build_term(us, subject))), us)


def _open_ballot(
    us: Commune, question: dict[str, Any], effect: dict[str, Any], choices: list[Any], *needs: bytes
) -> Proposal:
    """Open a ballot with a request for an early end. It is accepted in any case, as tellers of older programs do."""
    deadline = max(effect.get("since", 0), us.clock + DAY)
    body = {"epoch": us.council.head.digest, "question": question, "title": 0, "deadline": deadline, "effect": effect}
    ballot = us.say(CLEO, "ballot.open", body, needs, texts=("Shall we?",))
    tellers = start_tellers(us)
    accept_anyway(us, tellers, ballot)
    us.say(CLEO, "ballot.early", {"ballot": ballot}, (ballot,))
    run_tellers(us, tellers, 1)

    def finish() -> None:
        state = us.council.ballot_box.ballots[ballot]
        for who, choice in zip(us.people, choices, strict=True):
            if not state.latest(us.member(who)):
                cast_in_ballot(us, ballot, who, choice)
        run_tellers(us, tellers, 3600)
        if state.final is None:
            run_tellers(us, tellers, (deadline - us.clock) // 1000 + 3600)

    return Proposal("b", format_operation_id(ballot), us, finish)


def _vote_on_mandate(us: Commune, subject: str) -> Proposal:
    return _open_ballot(us, {"rule": "majority-simple/1"}, _build_term(us, subject), ["yes"] * 3)


def _elect_delegates(us: Commune, subject: str) -> Proposal:
    """Hold an election in which both candidates win a place, in the order of the list."""
    effect = _build_term(us, subject)
    effect |= {"kind": "elect-delegates", "candidates": effect.pop("delegates")}
    question = {"rule": "approval/1", "options": ["One", "Two"], "seats": 2}
    return _open_ballot(us, question, effect, [[0, 1], [0], [0, 1]])._replace(answer="#1")


def _ask_from_middle_tier(us: Commune, subject: str) -> Proposal:
    """Let the parent ask the commune about its own delegate. Cleo is only eligible there for her 30 days."""
    parent = us.parent
    parent.clock = us.clock
    valley = TieredWorld(parent, VALLEY)
    for who in (PIA, RAF):
        parent.admit(who, *valley.people, named=True)
        valley.people = [*valley.people, who]
    top = found_parent(name="Riverland")
    valley.decide({"kind": "join", "parent": top.council.id})
    seat = submit_application(parent, parent.founder, us)
    valley.decide({"kind": "seat", "application": seat}, seat)
    valley.below = [TieredWorld(us, [ADA, CLEO])]
    valley.seats = [seat]
    first = CLEO if subject == "ineligible" else PIA
    effect = distort(build_mandate(parent, top, first, RAF, since=us.clock, until=us.clock + LIMIT), subject)
    ballot = valley.ask(valley.decide(effect)["subject"], deadline=us.clock + DAY)
    return Proposal("question", format_operation_id(ballot), parent, lambda: valley.hear(ballot))


def attach_closings(us: Commune, entries: list[Any]) -> dict[str, Any]:
    """Attach a closing for each disputed entry to a harmless report, and return the effect that adopts the report."""
    report = us.proposal(CLEO, "Our accounts", "No one owes anything.")
    debts = []
    previous = {}
    for unit, *lines in entries:
        debt = write_entry(us, CLEO, *lines, unit=unit)
        confirm_entries(us, BEN, debt, no=True)
        debts.append(debt)
        balances = compute_balances_digest(us.council.book.closing(debts).balances)
        body = {"on": report, "balances": balances, "entries": [debt], **previous}
        previous = {"after": us.say(CLEO, "book.close", body, (report, debt, *previous.values()))}
    return {"kind": "adopt", "proposal": report, "version": report}


def _move_report(us: Commune, subject: str) -> Proposal:
    effect = attach_closings(us, DEBTS[subject])
    us.move(CLEO, effect, (effect["version"],))
    return Proposal("p", format_operation_id(effect["version"]), us)


def _vote_on_report(us: Commune, subject: str) -> Proposal:
    effect = attach_closings(us, DEBTS[subject])
    return _open_ballot(us, {"rule": "majority-simple/1"}, effect, ["yes"] * 3, effect["version"])


WAYS: Final = {
    "motion": _move_mandate,
    "ballot": _vote_on_mandate,
    "election": _elect_delegates,
    "middle tier": _ask_from_middle_tier,
    "report": _move_report,
    "report by ballot": _vote_on_report,
}
STORIES: Final = [
    *(f"{way} / {subject}" for way in ("motion", "ballot", "election") for subject in TERMS),
    # The delegates of a middle tier are offered no postdated motion, so none reaches its communes.
    *(f"middle tier / {subject}" for subject in TERMS if subject != "postdated"),
    *(f"{way} / {subject}" for way in ("report", "report by ballot") for subject in DEBTS),
]
