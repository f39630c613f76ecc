"""Build the test vectors of `folkmoot/10` in a federation: how it counts tallies, and adds them up (7.14, 15.4)."""

from typing import Any, Final

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.tally import MAX_TALLIES, MAX_TALLY_SIZE
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import build_mandate
from tests.vectors.door_cases import MAJORITIES
from tests.vectors.lead_parents import FederationCases
from tests.vectors.lead_rules import LEAD_RULES, build_answer
from tests.vectors.rule_cases import ADA, office_effect
from tests.vectors.tally_rules import TALLY_RULES, RecountCases, nest
from tests.vectors.waiting_cases import build_upward

__all__ = [
    "tallies_delegates_vector",
    "tallies_length_vector",
    "tallies_middle_vector",
    "tallies_older_parent_vector",
    "tallies_seats_vector",
    "tallies_table_vector",
]

_COMMUNES: Final = ("mill", "barn", "weir")
_OPTIONS: Final = ["Adler", "Birk", "Cato", "Dorn"]
_TICKS: Final = {"rule": "approval/1", "options": _OPTIONS}
_STV: Final = {"rule": "stv-scottish/1", "options": _OPTIONS, "seats": 2}
_RANKINGS: Final = [[3, [[0], [1]]], [2, [[0], [2]]], [2, [[2], [1]]]]
_UNITS: Final = 720_720
_LEADING: Final = [1]
_INSTRUCTED: Final = [2]
_DELEGATES: Final = [3]
"""What the delegate ticks. A tally has option 0."""


class _Federation(RecountCases, FederationCases):
    """A federation whose communes' tellers sign any tally."""

    def build_tally(self, ballot: bytes, parts: Any = ([1, [0]],), of: Any = 1, **fields: Any) -> dict[str, Any]:
        """Return a commune's entry about a ballot here or further up."""
        return {"kind": "tally", "parent": self.council.id, "ballot": ballot, "parts": list(parts), "of": of, **fields}

    def ask_options(self, question: dict[str, Any] = _TICKS, **fields: Any) -> bytes:
        """Open a ballot without an effect, and return its id."""
        return self.open(question, self.council.heads(), **fields)

    def certify_mill(self, shows: str, ballot: bytes, choice: Any = _DELEGATES) -> dict[str, Any]:
        """Certify a ballot with Mill's standpoint and its delegate's `choice`. Return the record."""
        record = self.count(ballot, [self.cast(Person("mill"), ballot, choice), self.tell(ballot, "mill")])
        self.expect(shows, "decision")
        return decode(record, 1 << 20)

    def expect_winner(self, shows: str, ballot: bytes, winner: list[int]) -> None:
        """Certify a ballot as `certify_mill` does, and assert what it elects."""
        assert self.certify_mill(shows, ballot)["result"]["elected"] == winner, shows

    def compute_part_id(self, name: str, *suffix: Any) -> bytes:
        """Return the id of a commune's part. suffix: what follows the digest of its epoch."""
        link = self.council.head.seats[self.seats[name]]
        return digest(encode([link.council, link.digest, *suffix]))


def _fill(first: int, size: int) -> list[Any]:
    """Return a list that begins with this number, and whose CBOR has `size` bytes, from 261 on."""
    return [first, "x" * (size - 5)]


def tallies_table_vector() -> dict[str, Any]:
    """Return the vector of entries that set a commune's tally or remove it, each after a valid one."""
    cases = _Federation.federate("mill", rules=[TALLY_RULES], endorsement=None)
    largest = MAX_TALLY_SIZE - len(encode([[1, [0]], [1, []]])) + 1
    changes: dict[str, tuple[dict[str, Any], list[int]]] = {
        "a later one replaces it, in any order, and equal lists add up": ({"parts": [[2, [1]], [3, [0]], [2, [1]]], "of": 7}, [1]),
        "`of` can be 2^32, and other fields are not read": ({"of": 1 << 32, "counted": 5, "split": 0}, [0]),
        "`parts` can have 32,768 bytes": ({"parts": [[1, [0]], [1, _fill(0, largest)]], "of": 2}, [0]),
        "one with 32,769 bytes removes it": ({"parts": [[1, [0]], [1, _fill(0, largest + 1)]], "of": 2}, _DELEGATES),
        "one with no parts removes it": ({"parts": []}, _DELEGATES),
        "one with 0 units for a list removes it": ({"parts": [[1, [0]], [0, [1]]]}, _DELEGATES),
        "one with `true` for a number removes it": ({"parts": [[True, [0]]]}, _DELEGATES),
        "one with an empty array removes it": ({"parts": [[1, [0]], [1, []]], "of": 2}, _DELEGATES),
        "one with a text for a list removes it": ({"parts": [[1, [0]], [1, "yes"]], "of": 2}, _DELEGATES),
        "one with a longer row removes it": ({"parts": [[1, [0], 0]]}, _DELEGATES),
        "one with more units than `of` removes it": ({"parts": [[1, [0]], [1, [0]]]}, _DELEGATES),
        "one with too large an `of` removes it": ({"of": (1 << 32) + 1}, _DELEGATES),
        "an `instruct` that is not valid removes it": ({"kind": "instruct"}, _DELEGATES),
        "an `instruct` whose `alone` is 1 removes it": ({"kind": "instruct", "alone": 1}, _DELEGATES),
        "an `instruct` that is `alone` does not": ({"kind": "instruct", "alone": True, "split": [[1, 1, _INSTRUCTED]]}, [0]),
        "a `lead` does not remove it": ({"kind": "lead", "choice": _LEADING}, [0]),
        "one whose `parent` is no byte string changes nothing": ({"parent": [], "parts": []}, [0]),
    }  # fmt: skip
    for shows, (fields, winner) in changes.items():
        ballot = cases.ask_options()
        cases.report("mill", cases.build_tally(ballot), cases.build_tally(ballot) | fields)
        cases.enrol_node(ADA)
        cases.epoch()
        cases.expect_winner(f"15.4, tallies' table: {shows}", ballot, winner)

    dropped, kept = sorted(cases.ask_options() for _ in range(2))
    others = (b"\xff" * 31 + bytes([number]) for number in range(MAX_TALLIES - 1))
    cases.report("mill", *map(cases.build_tally, (kept, dropped, *others)))
    cases.epoch()
    cases.expect_winner("15.4, tallies' table: of 257, the oldest and lowest is dropped", dropped, _DELEGATES)
    cases.expect_winner("15.4, tallies' table: it has room for 256", kept, [0])
    return cases.describe("The table of a member council's tallies (15.4)")


def tallies_seats_vector() -> dict[str, Any]:
    """Return the vector of a commune's tallies in the ballots of a federation."""
    cases = _Federation.federate("mill", "barn", rules=[TALLY_RULES], endorsement=None)
    first, partly, unfit, decided = (cases.ask_options() for _ in range(4))
    cases.report("mill", cases.build_instruction(first, _INSTRUCTED), cases.build_lead(first, _LEADING))
    cases.epoch()
    for shows in ("a new one presses", "the same one from another epoch presses"):
        cases.report("mill", cases.build_tally(first))
        cases.expect(f"15.2, tallies: {shows}", "carried")
    cases.report("mill", cases.build_tally(seed("no ballot"), parts=[]))
    assert cases.epoch() is None
    cases.enrol_node(ADA)
    cases.expect("15.2, tallies: the end of none does not press", "carried", "enrol-node")
    cases.report(
        "mill",
        cases.build_tally(partly, [[1, [0]], [5, [1, 9]], [1, [0, 1]]], 9),
        cases.build_lead(unfit, _LEADING),
        cases.build_tally(unfit, [[1, [9]]]),
        cases.build_tally(decided),
        cases.build_instruction(decided, _INSTRUCTED),
    )
    cases.epoch()
    for shows, ballot, winner in (
        ("it comes before an earlier instruction, the lead and the delegate", first, [0]),
        ("a list that the rule does not accept only loses its share", partly, [0]),
        ("one without an accepted list leaves the lead", unfit, _LEADING),
        ("a later decision comes first", decided, _INSTRUCTED),
    ):
        cases.expect_winner(f"15.4, tallies: {shows}", ballot, winner)
    _add_rules(cases)
    return cases.describe("The tallies of a member council in ballots (15.2, 15.4)")


def _add_rules(cases: _Federation) -> None:
    grades = {"rule": "score/1", "options": _OPTIONS, "settings": {"best": 5}}
    budget = {"rule": "equal-shares-cost/1", "options": _OPTIONS, "settings": {"budget": 90, "costs": [10, 10, 10, 80]}}
    weights = [[cases.seats["mill"], 3, 2]]
    for shows, ballot, parts in (
        ("15.4, tallies: nine grades", cases.ask_options(grades), [[1, [n % 6, n // 6, None, 1]] for n in range(9)]),
        ("15.4, tallies: a budget", cases.ask_options(budget), [[5, [[0, 1]]], [4, [[1, 1], [3, 1]]]]),
        ("10.2, factor: not under `irv/1`", cases.ask_options({"rule": "irv/1", "options": _OPTIONS}), _RANKINGS),
        ("10.2, factor: 1,000 under `stv-scottish/1`", cases.ask_options(_STV), _RANKINGS),
        ("10.2, factor: also with weights, and for `equal`", cases.ask_options(_STV, weights=weights), _RANKINGS),
    ):
        cases.report("mill", cases.build_tally(ballot, parts, 9))
        cases.epoch()
        assert cases.certify_mill(shows, ballot, parts[0][1])["result"]["elected"]

    election = {"kind": "elect", "office": "cook", "candidates": [cases.council.id, None, None, None]}
    for shows, parts, outcome in (
        ("the door weighs its shares", [[2, [0]], [1, [1]]], "office"),
        ("the door drops a winner with too small a share", [[2, [0]], [1, [1]], [1, [2]]], "too few votes were for any of the winners"),
    ):  # fmt: skip
        ballot = cases.ask(election, _TICKS)
        cases.report("mill", cases.build_tally(ballot, parts, 4))
        cases.epoch()
        cases.count_seats(ballot, ("mill",))
        cases.expect(f"15.4, tallies: {shows}", outcome)
    cases.enact({"kind": "suspend", "seat": cases.seats["mill"], "suspended": True})
    for leaving, shows in (("barn", "a suspended seat is sufficient"), ("mill", "not without a seat")):
        cases.report(leaving, {"kind": "part", "parent": cases.council.id})
        cases.epoch()
        cases.vote(cases.ask_options(_STV), [[0], [1]])
        cases.expect(f"10.2, factor: {shows}", "decision")


def tallies_older_parent_vector() -> dict[str, Any]:
    """Return the vector of a federation under `folkmoot/9` that absorbs tallies, and then moves to `folkmoot/10`."""
    cases = _Federation.federate("mill", rules=[LEAD_RULES], endorsement=None)
    first = cases.ask_options()
    earlier = cases.ask_options(_STV)
    cases.report("mill", cases.build_tally(first), cases.build_tally(earlier, _RANKINGS, 7))
    assert cases.epoch() is None
    cases.enrol_node(ADA)
    cases.expect("A.9: a parent absorbs tallies, which do not press", "carried", "enrol-node")
    cases.expect_winner("A.9: no ballot takes tallies", first, _DELEGATES)
    cases.enact(cases.amend(rules=[TALLY_RULES]))
    cases.certify_mill("A.9: a ballot from before the change has neither tallies nor the factor", earlier, [[3], [2]])
    ballot = cases.ask_options()
    cases.enact(cases.amend(rules=[LEAD_RULES]))
    cases.report("mill", cases.build_tally(ballot))
    assert cases.epoch() is None
    cases.enrol_node(ADA)
    cases.expect("A.9: tallies do not press after a change back", "carried", "enrol-node")
    cases.expect_winner("A.9: they still count in a ballot from before a change back", ballot, [0])
    return cases.vector("A parent under `folkmoot/9` that absorbs tallies, and its changes of rules (15.4, A.9).")


def _found_middle_tier() -> _Federation:
    """Return a federation of Ada and three communes, which have the last word. Three parts make a tally."""
    cases = _Federation.federate(*_COMMUNES, rules=[TALLY_RULES], thresholds=MAJORITIES)
    cases.endorse(build_upward("join"))
    return cases


def _measure(*rows: tuple[int, int, Any]) -> list[list[Any]]:
    """Return `parts` for rows that each give a/b of one member's part to a list."""
    return [[_UNITS * a // b, choice] for a, b, choice in rows]


def tallies_middle_vector() -> dict[str, Any]:
    """Return the vector of a middle tier that adds up what its communes have recorded."""
    cases = _found_middle_tier()
    ferry = seed("ferry")
    cases.report("mill", cases.build_instruction(ferry, [3]), cases.build_tally(ferry, [[1, [0]], [15, [1]]], 17))
    split = [[1, 19, [0]], [1, 19, [0]], [1, 2, "abstain"], [1, 1_000_000, [3]]]
    cases.report("barn", cases.build_instruction(ferry, 0, split=split, alone=True), cases.build_lead(ferry, [3]))
    cases.recount("ferry")
    cases.expect("7.14, seats: half of the members are too few", "carried", "carried")
    cases.report("weir", cases.build_lead(ferry, [2]))
    cases.recount("ferry")
    parts = [[_UNITS // 17 + _UNITS * 2 // 19, [0]], *_measure((15, 17, [1]), (1, 1, [2]))]
    shows = "7.14, seats: a tally, a `split` and a lead, each added up and then rounded down"
    cases.expect_tally(shows, parts, 3 * _UNITS, ["carried"])
    ids = [cases.compute_part_id("mill", b"", "tally"), cases.compute_part_id("weir", b"", "lead")]
    cases.assert_counted([*ids, cases.compute_part_id("barn")])

    own = cases.move(ADA, build_answer("ferry", [3], split=[[2, 2, [3]]]))
    cases.report("barn", cases.build_instruction(ferry, 0, split=[[1, 1_000_000, [0]]]))
    cases.recount("ferry")
    parts = _measure((1, 17, [0]), (15, 17, [1]), (1, 1, [2]), (1, 1, [3]))
    cases.expect_tally("7.14, seats: a person's part, and one without units", parts, 4 * _UNITS, ["carried"])
    cases.assert_counted([*ids, own])
    cases.report("weir", cases.build_lead(ferry, [2]))
    cases.recount("ferry")
    cases.expect_tally("7.14, entry: another `counted` alone gives one", parts, 4 * _UNITS, ["carried"])
    ballot = cases.ask(build_answer("ferry", [3]))
    cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (ADA, Person("mill"), Person("barn"))])
    cases.recount("ferry")
    cases.expect("7.14, seats: an instruction that is `alone` ends neither lists nor the tally", "instruct")

    for name in _COMMUNES:
        cases.move(Person(name), build_answer("well", [1]))
    cases.recount("well")
    cases.expect_tally("7.14, seats: equal lists of most delegates decide nothing", _measure((3, 1, [1])), 3 * _UNITS)
    cases.cast(ADA, cases.ask(build_answer("well", [1])), "no")
    cases.recount("well")
    cases.expect_tally("7.14, entry: another `of` is another tally", _measure((3, 1, [1])), 4 * _UNITS)

    relay = cases.relay("ferry")
    cases.lead("yes", relay)
    cases.count_seats(relay)
    cases.recount("ferry")
    cases.expect("7.14, entry: the council's table treats a relay's `lead` as an `instruct`", "lead", "tally")

    for name in _COMMUNES:
        cases.report(name, cases.build_tally(seed("roof"), of=_UNITS + 1))
    cases.recount("roof")
    cases.expect("7.14, count: there is no tally if no list remains", *["carried"] * 3)
    return cases.describe("A middle tier that adds up its seats (7.14)")


def tallies_delegates_vector() -> dict[str, Any]:
    """Return the vector of a middle tier in which delegates answer, and can decide."""
    names = (*_COMMUNES, "yard")
    terms = {"thresholds": MAJORITIES, "endorsement": None, "durations": {"motion_epochs": 2}}
    cases = _Federation.federate(*names, rules=[TALLY_RULES], **terms)
    cases.enact(build_upward("join"))

    def answer(question: str, **choices: Any) -> list[bytes]:
        return [cases.move(Person(name), build_answer(question, choice)) for name, choice in choices.items()]

    ferry = seed("ferry")
    cases.report("mill", cases.build_instruction(ferry, 0, split=[], allowed=[[0], [1]]))
    cases.report("barn", cases.build_lead(ferry, "yes"))
    cases.report("weir", cases.build_lead(ferry, nest(12)))
    cases.epoch()
    ids = answer("ferry", mill=[0], barn=[1], weir=[2], yard=[3])
    cases.recount("ferry")
    whole = _measure(*((1, 1, [option]) for option in range(4)))
    cases.expect_tally("7.14, delegates: within `allowed`, and beside a lead that is no list", whole, 4 * _UNITS)
    cases.assert_counted(ids)
    cases.report("mill", cases.build_instruction(ferry, 0, split=[], allowed=[[1]]))
    cases.recount("ferry")
    cases.expect_tally("7.14, delegates: not outside `allowed`", whole[1:], 3 * _UNITS, ["carried"])
    cases.report("barn", cases.build_instruction(ferry, []))
    cases.recount("ferry")
    cases.expect_tally("7.14, delegates: not beside a `split` without a list", None, None, ["carried"])

    cases.carry(office_effect("cook", cases.council.id))
    cases.report("barn", cases.build_instruction(ferry, [1]))
    cases.recount("ferry")
    cases.epoch()
    cases.carry(office_effect("clerk", cases.council.id))
    cases.recount("ferry")
    cases.expect("7.14, recount: with seats, it makes no motion young", "office", "tally", *["too old"] * 4)

    answer("roof", mill=[0], barn=[1], weir=[2])
    cases.recount("roof")
    cases.epoch()
    ballot = cases.ask(build_answer("roof", [3]))
    cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (ADA, Person("yard"), Person("mill"))])
    cases.recount("roof")
    cases.expect("7.14, seats: without their last word, a decision ends the tally", "instruct")

    answer("well", mill=[0], barn=[1], weir=[2])
    cases.report("yard", build_mandate(cases.communes["yard"], cases, Person("yard"), device=0, until=cases.clock))
    cases.epoch()
    answer("well", yard=[3])
    cases.recount("well")
    cases.expect_tally("7.14, delegates: not after their mandate", whole[:3], 3 * _UNITS)
    return cases.describe("Delegates' answers in the tally of a middle tier (7.14)")


def tallies_length_vector() -> dict[str, Any]:
    """Return the vector of a middle tier whose communes' lists do not fit into one entry."""
    cases = _found_middle_tier()
    ferry = seed("ferry")
    shared = _fill(0, 9000)
    own = [_fill(1, 9000), _fill(2, 300)]
    longest = _fill(3, 15_000)
    cases.report("mill", cases.build_tally(ferry, [[1, one] for one in (shared, *own)], 3))
    cases.report("barn", cases.build_tally(ferry, [[1, longest]]))
    cases.report("weir", cases.build_tally(ferry, [[1, shared]]))
    cases.recount("ferry")
    parts = _measure((4, 3, shared), (1, 3, own[1]), (1, 1, longest))
    shows = "7.14, length: the longest part loses the highest of its longest lists"
    cases.expect_tally(shows, parts, 3 * _UNITS, ["carried"] * 3)

    cases.report("mill", cases.build_tally(ferry, [[1, shared], [1, _fill(1, 8900)]], 2))
    cases.recount("ferry")
    parts = _measure((1, 1, shared), (1, 2, _fill(1, 8900)))
    shows = "7.14, length: a list that one part loses keeps the units of another"
    cases.expect_tally(shows, parts, 3 * _UNITS, ["carried"])

    room = MAX_TALLY_SIZE - len(encode(_measure((2, 1, [0]), (1, 1, [])))) + 1
    for name in _COMMUNES[1:]:
        cases.report(name, cases.build_tally(ferry))
    cases.report("mill", cases.build_tally(ferry, [[1, _fill(0, room)]]))
    cases.recount("ferry")
    parts = _measure((2, 1, [0]), (1, 1, _fill(0, room)))
    cases.expect_tally("7.14, length: 32,768 bytes fit", parts, 3 * _UNITS, ["carried"] * 3)
    cases.report("mill", cases.build_tally(ferry, [[1, _fill(0, room + 1)]]))
    cases.recount("ferry")
    cases.expect_tally("7.14, length: 32,769 bytes do not", parts[:1], 3 * _UNITS, ["carried"])
    return cases.describe("Lists that do not fit into the tally of a middle tier (7.14)")
