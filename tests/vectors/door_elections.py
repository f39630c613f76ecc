"""Build the test vector of elections and lots at the door (7.2)."""

from collections.abc import Sequence
from typing import Any, Final

import msgspec

from folkmoot_protocol.council.lapse_reasons import NO_WINNER_BACKED, NOT_BY_LOT, TOO_FEW_ASKED
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import make_delegate
from tests.vectors.door_cases import SIX, DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, office_effect

__all__ = ["door_elections_vector"]

_PARENT: Final = seed("parent")
_LOT: Final = "sortition/1"
_DELEGATES: Final = ""
"""Stands in place of an office in an election of delegates."""


class _ElectionCases(DoorCases):
    def open_election(self, office: str, rule: str, seats: int, people: Sequence[Person | None], **more: Any) -> bytes:
        """Open an election, and return its id. people: the options, with None for no one."""
        question = {"rule": rule, "options": [who.name if who else "No one" for who in people], "seats": seats}
        if rule == "score/1":
            question["settings"] = {"best": 5}
        if office == _DELEGATES:
            delegates = [who and msgspec.structs.asdict(make_delegate(who, self.council.id, _PARENT)) for who in people]
            effect = {"kind": "elect-delegates", "parent": _PARENT, "candidates": delegates, "since": 0, "until": 1000}
        else:
            effect = {"kind": "elect", "office": office, "candidates": [who and self.membership(who) for who in people]}
        return self.ask(effect, question, **more)

    def expect_winners(self, shows: str, winners: Sequence[Person], dropped: Sequence[Person] = ()) -> None:
        """Sign the epoch of an election to an office, and assert who takes it."""
        self.expect(f"7.2, winners: {shows}", "office" if winners else NO_WINNER_BACKED)
        if winners:
            assert self.entry["members"] == [*map(self.membership, winners)], shows
            assert self.entry.get("dropped", []) == [*map(self.membership, dropped)], shows


def door_elections_vector() -> dict[str, Any]:
    """Return the vector of a council of six that elects people, and draws them by lot."""
    cases = _ElectionCases.found(*SIX[1:], ballots={"quorum": ["at_least", 1, 100], "openers": "Board"})
    cases.enact({"kind": "join", "parent": _PARENT})
    for add_cases in (
        _add_lots,
        _add_one_seat,
        _add_several_seats,
        _add_delegates,
        _add_decoy,
        _add_status_quo,
        _add_weights,
        _add_quiet_lot,
    ):
        add_cases(cases)
    return cases.describe("Elections and lots at the door (7.2)")


def _add_lots(cases: _ElectionCases) -> None:
    for shows, office, pool, outcome in (
        ("a pool of half of the members", "Straße", 3, TOO_FEW_ASKED),
        ("a pool of more than half fills an empty office", "Straße", 4, "office"),
        ("an occupied office, in another case and with spaces", " STRASSE\u2003", 4, NOT_BY_LOT),
        ("the treasurer", "Treasurer", 4, NOT_BY_LOT),
        ("the office of `openers`", "Board", 4, NOT_BY_LOT),
        ("delegates", _DELEGATES, 4, NOT_BY_LOT),
    ):
        cases.vote(cases.open_election(office, _LOT, 1, SIX[:pool]))
        cases.expect(f"7.2, lots: {shows}", outcome)


def _add_one_seat(cases: _ElectionCases) -> None:
    two, three, or_no_one = (ADA, BEN), (ADA, BEN, CYD), (ADA, BEN, None)
    for shows, rule, people, choices, winners in (
        ("as many blank votes as votes for her", "approval/1", two, ([0], []), []),
        ("one seat needs only more votes than are for no candidate", "approval/1", three, ([0], [0], [1], [2], []), [ADA]),
        ("blank votes abstain if there is an option for no one", "approval/1", or_no_one, ([0], [], []), [ADA]),
        ("a vote that approves no one too is not for her", "approval/1", or_no_one, ([0], [0, 2]), []),
        ("a grade of 0 is not for her", "score/1", two, ([5, 0], [0, None]), []),
        ("a grade above that of no one is for her", "score/1", or_no_one, ([5, 0, 0], [2, 0, 1], [1, 0, 2]), [ADA]),
        ("a ranking with one tier is for all in it", "schulze-winning/1", two, ([[0], [1]], [[0, 1]], []), [ADA]),
    ):  # fmt: skip
        cases.vote(cases.open_election("Cook", rule, 1, people), *choices)
        cases.expect_winners(shows, winners)


def _add_several_seats(cases: _ElectionCases) -> None:
    """Let Ada and Ben win two seats. Every vote is for Ada."""
    both, one = [0, 1], [0]
    for shows, office, rule, choices, is_backed in (
        ("a quarter of the votes wins one of two seats", "Bakers", "approval/1", (both, one, one, one), True),
        ("a fifth does not", "Bakers", "approval/1", (both, one, one, one, one), False),
        ("an office with one holder needs half", "Bakers", "approval/1", (both, one, one), False),
        ("treasurers need half", "Treasurer", "approval/1", (both, one, one), False),
        ("half suffices for treasurers", "Treasurer", "approval/1", (both, one), True),
        ("`openers` need half", "Board", "approval/1", (both, one, one), False),
        ("the last tier of a complete ranking is left out", "Smiths", "schulze-winning/1", ([[0], [1, 2]],) * 4 + ([[0], [1]],), False),
        ("the last tier of a shorter ranking counts", "Porters", "stv-scottish/1", ([[0], [1]],) * 3, True),
    ):  # fmt: skip
        cases.vote(cases.open_election(office, rule, 2, (ADA, BEN, CYD)), *choices)
        cases.expect_winners(shows, [ADA, BEN] if is_backed else [ADA], [] if is_backed else [BEN])


def _add_delegates(cases: _ElectionCases) -> None:
    for shows, choices, dropped in (
        ("delegates need half", ([0, 1], [0], [0]), [BEN.key]),
        ("half suffices for delegates", ([0, 1], [0]), []),
    ):
        cases.vote(cases.open_election(_DELEGATES, "approval/1", 2, (ADA, BEN, None)), *choices)
        cases.expect(f"7.2, winners: {shows}", "mandate")
        assert cases.entry.get("dropped", []) == dropped
        assert len(cases.entry["delegates"]) == 2 - len(dropped)


def _add_decoy(cases: _ElectionCases) -> None:
    running, decoy = (cases.open_election("Guard", "approval/1", 1, (who, None)) for who in (ADA, BEN))
    cases.vote(decoy, [1], [1])
    cases.expect("7.11: a failed election changes nothing", "decision")
    cases.vote(running, [0])
    cases.expect("7.11: a failed election does not override a running one", "office")


def _add_status_quo(cases: _ElectionCases) -> None:
    effect = {"kind": "elect", "office": "Guard", "candidates": [cases.membership(ADA), None]}
    for breaks, settings in (
        ("it is a candidate", {"status_quo": 0}),
        ("it has a threshold", {"status_quo": 1, "threshold": ["at_least", 1, 1]}),
    ):
        question = {"rule": "schulze-winning/1", "options": ["Ada", "No one"], "settings": settings}
        cases.open(question=question, effect=effect, breaks=f"10.1, status quo: {breaks}")


def _add_weights(cases: _ElectionCases) -> None:
    ada = cases.membership(ADA)
    cases.vote(cases.open_election("Clerk", "approval/1", 1, (ADA, BEN), weights=[[ada, 5, 1]]), [0], [])
    cases.expect_winners("the opener's weights do not apply", [])
    workers = {"name": "workers", "share": [1, 2], "members": [format_operation_id(ada)]}
    cases.enact(cases.amend(ballots={"classes": {"by": "shares", "of": [{"name": "users", "share": [1, 2]}, workers]}}))
    cases.vote(cases.open_election("Clerk", "approval/1", 1, (ADA, BEN)), [0], [])
    cases.expect_winners("the charter's weights apply", [ADA])


def _add_quiet_lot(cases: _ElectionCases) -> None:
    cases.enact(cases.amend(durations={"motion_epochs": 1}))
    motion = cases.decide(office_effect("Jury", cases.membership(ADA)), ADA, BEN, CYD)
    cases.vote(cases.open_election("Jury", _LOT, 2, SIX))
    cases.expect("7.2, lots: a lot does not age motions", "office")
    cases.assent(DAN, motion)
    cases.expect("7.2, lots: a lot ends no assents", "office")
