"""Build the test vectors of `folkmoot/10` in a commune: what a teller's recount records (7.14)."""

from collections.abc import Iterable
from typing import Any, Final

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.draft import MAX_EPOCH_DECISIONS
from folkmoot_protocol.council.lapse_reasons import DECIDED_OTHERWISE
from folkmoot_protocol.ids import digest, format_operation_id
from tests.support.councils.small_councils import Person, Teller, seed
from tests.vectors.door_cases import FAY, SIX, DoorCases
from tests.vectors.lead_rules import LEAD_RULES, CommuneCases, build_answer
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, FOUR_TELLERS, office_effect
from tests.vectors.waiting_cases import PARENT, build_upward

__all__ = [
    "TALLY_RULES",
    "RecountCases",
    "nest",
    "tallies_age_vector",
    "tallies_ballots_vector",
    "tallies_charter_vector",
    "tallies_minimum_vector",
    "tallies_older_vector",
    "tallies_room_vector",
    "tallies_tellers_vector",
    "tallies_vector",
]

TALLY_RULES: Final = "folkmoot/10"
_LISTS: Final = ([0], [1], [0, 1])
_THIRDS: Final = [[1, one] for one in _LISTS]


def nest(levels: int) -> Any:
    """Return an array with so many levels, of which the innermost is a map."""
    value: Any = {}
    for _ in range(levels - 1):
        value = [value]
    return value


class RecountCases(DoorCases):
    """A council whose teller has questions from above counted again."""

    def recount(self, question: str, who: Person | Teller | None = None, breaks: str = "", **fields: Any) -> bytes:
        """Ask for a tally after everything that was written so far, and return the id. fields: of the body."""
        body = {"parent": PARENT, "ballot": seed(question), "tally": True, **fields}
        body = {name: value for name, value in body.items() if value is not ...}
        return self.write(who or self.teller, "teller.recount", body, self.council.heads(), breaks=breaks)

    def expect_tally(self, shows: str, parts: Any, of: int | None, before: Iterable[str] = ()) -> None:
        """Sign an epoch, and assert that it ends with this tally. before: the kinds of its other entries."""
        self.expect(shows, *before, "tally")
        assert (self.entry.get("parts"), self.entry.get("of")) == (parts, of), (shows, self.entry)

    def assert_counted(self, ids: Iterable[bytes]) -> None:
        """Assert that the latest tally has the parts with these ids."""
        assert self.entry["counted"] == digest(encode(sorted(ids)))

    def describe(self, what: str) -> dict[str, Any]:
        """Return the test vector. what: its subject."""
        return self.vector(f"{what}, under `{TALLY_RULES}`. `shows` names the rule on which a step depends.")


class _Commune(RecountCases, CommuneCases):
    """A commune with a parent. Among `SIX`, three lists make a tally."""

    def answer_lists(self, question: str, choices: Iterable[Any] = _LISTS) -> list[bytes]:
        """Let the first of `SIX` each give one of these choices, and return the ids."""
        return [self.move(who, build_answer(question, one)) for who, one in zip(SIX, choices, strict=False)]


def tallies_vector() -> dict[str, Any]:
    """Return the vector of lists that are given, changed and withdrawn, and of recounts without effect."""
    cases = _Commune.join(rules=[TALLY_RULES])
    first, second, *_ = cases.answer_lists("ferry", [[0, 1], [24], [], "yes", {"a": 1}])
    cases.recount("ferry")
    cases.expect("7.14, parts: an empty array, a text and a map are no lists, and two are too few")
    (third,) = cases.answer([CYD], "ferry", [1], split=[[2, 2, [1]]], why="Safe.")
    cases.recount("ferry", tally=...)
    cases.recount("ferry", tally=False)
    cases.recount("ferry", ADA, breaks="7.14, recount: signed by a member")
    cases.recount("ferry", tally=None, breaks="7.14, recount: `tally` is null")
    cases.expect("7.14, recount: only one with `tally` adds a tally")
    cases.recount("ferry")
    parts = [[1, [1]], [1, [24]], [1, [0, 1]]]
    cases.expect_tally("7.14, count: equal parts, ascending by their CBOR, and other answers take nothing", parts, 3)
    cases.assert_counted([first, second, third])

    cases.answer([DAN], "ferry", [2])
    cases.expect("7.14, entry: later answers do not change a tally")
    cases.recount("ferry")
    cases.expect("7.14, final: without seats, a tally is not counted again")
    cases.withdraw(CYD, third)
    cases.answer([DAN], "ferry", "abstain")
    cases.recount("ferry")
    cases.expect("7.14, final: without seats, no count ends a tally")

    *_, withdrawn = cases.answer_lists("dam", [[0, 1], [24], [1], [2], [3]])
    cases.withdraw(EVA, withdrawn)
    twice = cases.answer([DAN, DAN], "dam", [1])
    (deepest,) = cases.answer([FAY], "dam", nest(11))
    cases.recount("dam")
    parts = [[2, [1]], [1, [24]], [1, nest(11)], [1, [0, 1]]]
    cases.expect_tally("7.14, parts: 11 levels are a list, equal lists add up, and a member has one part", parts, 5)
    assert {min(twice), deepest} <= set(cases.council.head.tallies[PARENT, seed("dam")].counted)
    _add_decision(cases)
    _add_departure(cases)
    return cases.describe("Recounts and tallies (7.14)")


def _add_decision(cases: _Commune) -> None:
    cases.answer_lists("bridge")
    cases.recount("bridge")
    cases.answer(SIX[3:], "bridge", [0])
    cases.recount("bridge")
    cases.expect("7.14, count: a decision removes the tally, and there is no other", "tally", "lead", "instruct")
    cases.answer_lists("bridge")
    cases.recount("bridge")
    cases.expect("7.14, count: lists after a decision make no tally")
    for who, choice in zip(SIX, _LISTS, strict=False):
        cases.answer([who], "ferry", choice, parent=seed("stranger"))
    cases.recount("ferry", parent=seed("stranger"))
    cases.expect("7.14, count: there is no tally for a council that is no parent")


def _add_departure(cases: _Commune) -> None:
    for question in ("roof", "gate"):
        cases.answer(SIX[3:], question, [2])
        cases.answer([ADA], question, [0])
    cases.recount("roof")
    parts = [[1, [0]], [3, [2]]]
    cases.expect_tally("7.14, count: a lead and a tally stand side by side", parts, 4, ["lead", "lead"])
    cases.leave(FAY)
    cases.expect("7.14, entry: a departure does not change a tally", "leave")
    cases.recount("roof")
    cases.expect("7.14, final: the lead is still counted", "lead")
    cases.recount("gate")
    cases.expect_tally("7.14, recount: the lead, then the tally, by today's roll", [[1, [0]], [2, [2]]], 3, ["lead"])


def tallies_ballots_vector() -> dict[str, Any]:
    """Return the vector of the commune's own ballots on a question that has a tally."""
    cases = _Commune.join(rules=[TALLY_RULES])
    cases.answer_lists("ferry")
    ballot = cases.ask(build_answer("ferry", [2], split=[[2, 2, [2]]]))
    for who in (CYD, DAN, EVA):
        cases.cast(who, ballot, "no")
    others = [build_answer("bridge", [0]), build_answer("ferry", split=[[1, 2, [0]]]), office_effect("cook")]
    others += [build_answer("ferry", [0], parent=seed("stranger")), build_answer("bridge", [seed("ferry")])]
    others.append(build_answer("ferry", "abstain"))
    for effect in others:
        cases.cast(FAY, cases.ask(effect), "no")
    cases.recount("ferry")
    cases.expect_tally("7.14, votes: only those against a whole list on the question are in `of`, once", _THIRDS, 5)
    cases.answer_lists("dam")
    ballot = cases.ask(build_answer("dam", [2]))
    noes = [cases.cast(who, ballot, "no") for who in (DAN, EVA)]
    cases.cast(EVA, ballot, "abstain", revision=1, replaces=noes[-1])

    cases.answer_lists("roof")
    cases.epoch()
    for shows, effect in (
        ("one for `abstain` has opponents, although no tally is recorded", build_answer("roof", "abstain")),
        ("a free choice among all lists has opponents", build_answer("roof", split=[], allowed=list(_LISTS))),
    ):
        cases.vote(cases.ask(effect), None, None, None, "yes", "yes", "yes")
        cases.expect(f"7.14, ballots: {shows}", DECIDED_OTHERWISE)
    cases.vote(cases.ask(build_answer("roof", [0])), None, None, None, "yes", "yes", "yes")
    cases.expect("7.14, ballots: whoever gives its list is no opponent", "instruct")

    cases.answer_lists("well", [[0], [0], [0], [1], [2]])
    cases.epoch()
    cases.vote(cases.ask(build_answer("well", [0])), "yes", "yes")
    cases.expect("7.14, ballots: one for the leading list has the others as opponents", DECIDED_OTHERWISE)
    cases.answer_lists("gate", _LISTS[:2])
    cases.vote(cases.ask(build_answer("gate", [2])), None, None, None, "yes")
    cases.expect("7.14, ballots: too few lists are no opponents", "instruct")
    cases.leave(DAN)
    cases.recount("dam")
    cases.expect_tally(
        "7.14, votes: one that was changed, and that of a former member, are left out", _THIRDS, 3, ["leave"]
    )
    return cases.describe("Ballots beside a tally (7.14)")


def tallies_age_vector() -> dict[str, Any]:
    """Return the vector of answers whose motions are too old after two decisions."""
    cases = _Commune.join(rules=[TALLY_RULES], durations={"motion_epochs": 2})
    cases.answer_lists("ferry")
    cases.carry(office_effect("cook", cases.council.id))
    cases.recount("ferry", tally=False)
    cases.carry(office_effect("clerk", cases.council.id))
    cases.recount("ferry")
    cases.expect_tally("7.14, recount: it makes the question's motions young again", _THIRDS, 3, ["office"] * 2)
    motion = cases.decide(office_effect("chair", cases.council.id), ADA, BEN, CYD)
    for question in ("bridge", "roof"):
        cases.answer_lists(question)
        cases.recount(question)
    cases.answer_lists("well")
    cases.assent(DAN, motion)
    cases.expect("7.14, entry: it does not count for the age of motions", "tally", "tally", "office")
    cases.carry(office_effect("cook"))
    cases.recount("well")
    cases.expect("7.14, recount: it does not revive motions that are too old", "office", *["too old"] * 12)
    return cases.describe("Recounts (7.14) and the age of motions (7.7)")


def tallies_charter_vector() -> dict[str, Any]:
    """Return the vector of a commune that replaces its teller, has classes, and is forming."""
    cases = _Commune.join(rules=[TALLY_RULES])
    cases.answer_lists("ferry")
    barn = Teller("barn")
    cases.carry(cases.appoint("1", barn))
    cases.recount("ferry")
    cases.expect("7.14, recount: that of a teller who was replaced before its turn is passed over", "tellers")
    cases.tellers = (barn,)
    cases.enact(cases.amend(thresholds={"adoption": ["at_least", 2, 3]}))
    cases.recount("ferry")
    cases.expect_tally("7.14, count: the threshold `adoption` does not apply", _THIRDS, 3)

    plain = cases.council.charter.data()
    workers = {"name": "workers", "members": [format_operation_id(cases.membership(FAY))], "share": [1, 2]}
    cases.enact(cases.amend(ballots={"classes": {"by": "shares", "of": [{"name": "users", "share": [1, 2]}, workers]}}))
    for question in ("bridge", "roof"):
        cases.answer_lists(question)
    cases.recount("bridge")
    cases.expect("7.14, count: there is no tally with classes")
    cases.enact({**cases.amend(), "charter": {**plain, "size": {**plain["size"], "min": 6}}})
    cases.recount("bridge")
    cases.leave(FAY)
    cases.recount("roof")
    cases.expect("7.14, count: there is no tally while the council is forming", "tally", "leave")
    return cases.describe("Councils that have no tally (7.14)")


def tallies_tellers_vector() -> dict[str, Any]:
    """Return the vector of a commune with four tellers, of whom two have to ask for a tally."""
    cases = _Commune.join(rules=[TALLY_RULES])
    first, second, third, fourth = FOUR_TELLERS
    cases.replace_tellers("4", FOUR_TELLERS, *SIX[:4])
    cases.answer_lists("ferry")
    for _ in range(2):
        cases.recount("ferry", first)
    cases.recount("ferry", second, tally=False)
    cases.recount("bridge", second)
    cases.recount("ferry", second, parent=seed("stranger"))
    cases.expect("7.14, askers: one of four is too few, however often it asks")
    completing = cases.recount("ferry", second)
    cases.expect_tally("7.14, askers: they last from one epoch to the next", _THIRDS, 3)
    assert cases.entry["reason"] == completing
    cases.answer([DAN], "ferry", [0])
    for teller in (third, fourth):
        cases.recount("ferry", teller)
    cases.expect("7.14, final: further tellers cause no second tally")
    cases.answer_lists("roof")
    cases.recount("roof", first)
    cases.recount("bridge", third)
    cases.answer_lists("bridge")
    cases.recount("bridge", fourth)
    cases.expect("7.14, askers: a count empties them, even without an entry")

    others = (Teller("weir"), second, third, fourth)
    cases.replace_tellers("4", others, *SIX[:4])
    cases.recount("roof", second)
    cases.expect("7.14, askers: a former teller is not counted")
    cases.recount("bridge", third)
    cases.expect_tally("7.14, askers: they outlast a change of tellers", _THIRDS, 3)
    cases.carry(cases.appoint("3-absence", *others[1:]))
    cases.recount("roof", second)
    cases.expect_tally("7.14, askers: f is that of the profile at that point", _THIRDS, 3, ["tellers"])
    return cases.describe("The tellers who ask for a tally (7.14)")


def tallies_minimum_vector() -> dict[str, Any]:
    """Return the vector of a commune of 19, in which a sixth is more than three, and whose lists are too long."""
    others = [Person(f"neighbour {number}") for number in range(13)]
    cases = _Commune.found(*SIX[1:], *others, rules=[TALLY_RULES])
    cases.decide(build_upward("join"), *SIX, *others[:4])
    cases.epoch()
    cases.answer_lists("ferry")
    cases.recount("ferry")
    cases.expect("7.14, minimum: a sixth of 19 is rounded up")
    cases.say(CYD, "member.absent", {})
    cases.recount("ferry")
    cases.expect_tally("7.14, minimum: an absent member lowers it, and has a part", _THIRDS, 3, ["absent"])

    ids = cases.answer_lists("bridge", _LISTS[:2])
    long = sorted((*SIX[2:], *others), key=cases.membership)
    lists = [[chr(ord("a") + place) * 2000] for place in range(len(long))]
    ids += [cases.move(who, build_answer("bridge", one)) for who, one in zip(long, lists, strict=True)]
    cases.recount("bridge")
    parts = [[1, one] for one in (*_LISTS[:2], *lists[:-1])]
    cases.expect_tally("7.14, length: among equals, the highest membership loses its list, and `of` stays", parts, 19)
    cases.assert_counted(ids[:-1])
    return cases.describe("The fewest lists of a tally, and the most (7.14)")


def tallies_room_vector() -> dict[str, Any]:
    """Return the vector of recounts that fill an epoch."""
    cases = _Commune.join(rules=[TALLY_RULES])
    cases.answer_lists("bridge")
    cases.answer_lists("roof", [[0], [0], [1], "abstain", "abstain", [0]])
    cases.leave(FAY)
    cases.answer_lists("well")
    cases.answer([ADA, BEN], "ferry")
    motions = [cases.answer([CYD], "ferry", split=[[2, 2, choice]])[0] for choice in ("yes", "abstain")]
    cases.epoch()
    for turn in range(MAX_EPOCH_DECISIONS - 2):
        cases.assent(CYD, motions[turn % 2])
    for question in ("bridge", "roof", "well"):
        cases.recount(question)
    full = [*["lead"] * (MAX_EPOCH_DECISIONS - 2), "tally"]
    cases.expect("7.14, entry: it counts among the 96, and needs no room after a lead", *full, "lead", "tally")
    cases.expect("7.14, entry: the next recount has waited for room", "tally")
    return cases.describe("An epoch that recounts fill (7.6, 7.14)")


def tallies_older_vector() -> dict[str, Any]:
    """Return the vector of a commune that moves from `folkmoot/9` to `folkmoot/10` and back."""
    cases = _Commune.join(rules=[LEAD_RULES])
    for question in ("ferry", "bridge", "roof"):
        cases.answer_lists(question)
    cases.cast(DAN, cases.ask(build_answer("ferry", [2])), "no")
    cases.vote(cases.ask(build_answer("roof", [2])), None, None, None, "yes")
    cases.expect("A.9: no ballot lapses because of a tally", "instruct")
    cases.carry(cases.amend(rules=[TALLY_RULES]))
    cases.recount("ferry", breaks="A.9: a recount whose own epoch has older rules")
    cases.expect("A.9: the change causes no count", "charter")
    cases.recount("ferry")
    cases.expect_tally("A.9: answers and votes from before the change count", _THIRDS, 4)
    cases.carry(cases.amend(rules=[LEAD_RULES]))
    cases.recount("bridge")
    cases.expect("A.9: a change back ends no tally", "charter")
    cases.expect("A.9: a recount is passed over after a change back")
    return cases.vector("A commune that moves from `folkmoot/9` to `folkmoot/10` and back (7.14, A.9).")
