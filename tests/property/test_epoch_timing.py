"""Property tests of rules versions 3 and 4: the result does not depend on how often the tellers sign epochs."""

from collections.abc import Callable
from typing import Any, Final

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from tests.attacks.councils import copy_council, found_with_members, leave, membership, revoke
from tests.support.councils.deciding_councils import V3World, cashier_effect
from tests.support.councils.ordinary_rules import ORDINARY_RULES
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person
from tests.support.harness.repetitions import repetitions
from tests.support.harness.strategies import limit_examples
from tests.vectors.council_histories import cast_in_ballot, decide, run_tellers

PARENT = bytes([7]) * 32
ROADS = {"committee": "Roads"}
EFFECTS = 13
_ARRIVALS = {("move", 9), *(("away", what) for what in range(1, EFFECTS, 2))}
"""Actions by which someone joins the council or returns from an absence."""
_REMOVABLE = (4, 5)
"""The numbers of the people whom motions can remove.

They write no motions, since others can agree to those until the tellers have signed that the author was removed
(docs/protocol.md, section 7.6).
"""


class TimingScenario:
    """A council of six people, of whom two have two devices, with a committee, a proposal, and a request to join.

    rules: the version of its rules.
    """

    def __init__(self, rules: str) -> None:
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", "Eve", "Fay", rules=[rules])
        self.nobody_comes = ORDINARY_RULES[rules].newcomers_count_only_if_assenting
        """Whether no one joins or returns: under these rules, an epoch between that and the next decision matters."""
        self.ids = {person.name: membership(self.world, person) for person in self.people}
        self.text = self.world.proposal(self.people[1])
        self.request = self.world.request(self.world.invite(self.people[0]), Person("Gil"))
        decide(
            self.world,
            self.people,
            {"kind": "form", **ROADS, "remit": "r", "members": [self.ids["Ben"], self.ids["Cyd"]]},
        )
        decide(self.world, self.people, {"kind": "join", "parent": PARENT})
        for person in self.people[3:5]:
            enrol(self.world, person, person.device_seed(1))
        self.world.epoch()
        self.motions: list[bytes] = []
        self.given: dict[tuple[int, bytes], bytes] = {}
        self.left: set[int] = set()

    def effect(self, number: int) -> tuple[dict[str, Any], tuple[bytes, ...]]:
        ids = self.ids
        office = {"kind": "office", "office": "Cashier"}
        matter = {"kind": "hand-up", "parent": PARENT, "matter": "water"}
        return (
            ({**office, "members": [ids["Ben"]]}, ()),
            ({**office, "members": [ids["Cyd"]]}, ()),
            ({**office, "members": []}, ()),
            ({"kind": "reform", **ROADS, "remit": "up to 100"}, ()),
            ({"kind": "reform", **ROADS, "remit": "up to 9000"}, ()),
            ({"kind": "reform", **ROADS, "members": [ids["Eve"]]}, ()),
            ({"kind": "dissolve", **ROADS}, ()),
            ({"kind": "remove", "membership": ids["Eve"]}, ()),
            ({"kind": "remove", "membership": ids["Fay"]}, ()),
            ({"kind": "admit", "request": self.request}, (self.request,)),
            ({"kind": "adopt", "proposal": self.text, "version": self.text}, (self.text,)),
            ({**matter, "handed": True}, ()),
            ({**matter, "handed": False}, ()),
        )[number]

    def do(self, act: str, who: int, what: int) -> None:
        """Carry out an action, unless the person can no longer do so.

        A removed member can still act until the tellers sign the removal, but without effect.

        act: the type of the action.
        who: the person's number.
        what: a number that selects a variant.
        """
        if self.nobody_comes and (act, what) in _ARRIVALS:
            return
        world, person = self.world, self.people[who]
        member = world.council.head.members.get(self.ids[person.name])
        device = 1 if act == "assent" and who in (3, 4) and what % 2 else 0
        if act == "move":
            self.motions.append(b"")
        if member is None or person.device(device) not in member.devices:
            return
        if act == "move" and (who in _REMOVABLE or who in self.left):
            return
        motion = self.motions[what % len(self.motions)] if self.motions else b""
        if act == "move":
            self.motions[-1] = world.move(person, *self.effect(what))
            self.given[who, self.motions[-1]] = self.motions[-1]
        elif act == "assent" and motion:
            self.given[who, motion] = world.say(person, "motion.assent", {"motion": motion}, (motion,), device=device)
        elif act == "withdraw" and (who, motion) in self.given:
            assent = self.given[who, motion]
            world.say(person, "motion.withdraw", {"assent": assent}, (assent,))
        elif act == "away":
            world.say(person, "member.return" if what % 2 else "member.absent", {})
        elif act == "revoke" and who in (3, 4):
            revoke(world, person, 1)
        elif act == "leave" and what == 0:
            leave(world, person)
            self.left.add(who)

    def state(self, council: Council | None = None) -> dict[str, Any]:
        head = (council or self.world.council).head
        return {
            "roll": {id: (member.devices, member.absent) for id, member in head.members.items()},
            "offices": head.offices,
            "committees": {name: (one.remit, one.members) for name, one in head.committees.items()},
            "texts": {proposal: adopted.version for proposal, adopted in head.adopted.items()},
            "matters": head.matters,
        }


ACTS = st.sampled_from(["move", "move", *["assent"] * 12, "withdraw", "away", "revoke", "leave"])
NIGHTS = st.lists(
    st.tuples(ACTS, st.integers(0, 5), st.integers(0, EFFECTS - 1), st.booleans()), min_size=20, max_size=60
)


*OLDER, NEWEST = (name for name, rules in ORDINARY_RULES.items() if rules.decisions_in_sequence)
RULES = pytest.mark.parametrize("rules", repetitions([NEWEST, *OLDER], quick=1, long=0))


def compute_final_state(
    rules: str, actions: list[tuple[str, int, int, bool]], awake: Callable[[bool], bool]
) -> dict[str, Any]:
    lane = TimingScenario(rules)
    for act, who, what, cut in actions:
        lane.do(act, who, what)
        if awake(cut):
            while lane.world.epoch():
                pass
    while lane.world.epoch():
        pass
    return lane.state()


REMOVED: Final = [
    *[("move", 0, 8, False), ("assent", 4, 0, False), ("assent", 3, 0, False), ("assent", 2, 0, False)],
    *[("move", 5, 0, True), ("assent", 3, 1, True), ("assent", 0, 5, True), ("assent", 1, 9, False)],
]
"""Actions in which Fay is removed from the council, and then writes a motion about a cashier."""


@pytest.mark.slow
@RULES
@limit_examples(40)
@example(night=REMOVED)
@given(night=NIGHTS)
def test_one_epoch_or_many_lead_to_the_same_state(rules: str, night: list[tuple[str, int, int, bool]]) -> None:
    asleep = compute_final_state(rules, night, lambda cut: False)
    assert compute_final_state(rules, night, lambda cut: True) == asleep
    assert compute_final_state(rules, night, lambda cut: cut) == asleep


@pytest.mark.long
@RULES
@limit_examples(40)
@given(night=NIGHTS, cuts=st.lists(st.integers(0, 99), max_size=6))
def test_epochs_on_parts_of_the_operations_lead_to_the_same_state(
    rules: str, night: list[tuple[str, int, int, bool]], cuts: list[int]
) -> None:
    """A slow teller signs several epochs, each based on a part of the operations, and catches up in the end.

    night: what people do.
    cuts: how much of the log, in percent, the teller has received each time.
    """
    lane = TimingScenario(rules)
    begin = len(lane.world.said)
    for act, who, what, _ in night:
        lane.do(act, who, what)
    slow = copy_council(lane.world)
    said = [envelope.operation.id for envelope in lane.world.said[begin:]]
    for cut in sorted(cuts):
        sign_epoch(lane, slow, (said[cut * len(said) // 100],) if said else ())
    while sign_epoch(lane, slow, tuple(slow.heads())):
        pass
    while lane.world.epoch():
        pass
    assert lane.state(slow) == lane.state()


def sign_epoch(lane: TimingScenario, council: Council, basis: tuple[bytes, ...]) -> bool:
    """Let the teller sign an epoch on the operations `basis` if anything changed; return whether it did."""
    rows = [council.dag.rows[one] for one in basis]
    if not rows or max(council.dag.epoch[row] for row in rows) < council.head.number:
        basis = (*basis, council.branch.links[-1].operation)
    record = council.compose(tuple(sorted(basis)))
    if record is None:
        return False
    outcome = council.insert(lane.world.teller.seal(council, record))
    assert isinstance(outcome, InsertedOperation), outcome
    return True


VOTE_ACTS = st.sampled_from([*["move"] * 3, *["assent"] * 8, *["open"] * 2, *["cast"] * 8, "withdraw", "end"])
VOTES = st.lists(st.tuples(VOTE_ACTS, st.integers(0, 4), st.integers(0, 6), st.booleans()), min_size=20, max_size=60)


def play_votes(rules: str, actions: list[tuple[str, int, int, bool]], *, awake: bool) -> tuple[Any, ...]:
    """Let people decide about the same few subjects with motions and votes; return the council's decisions.

    awake: whether the teller signs the changes after each action, and not only when a vote ends.
    """
    street = V3World(rules=[rules])
    world, people = street.world, street.people
    decide(world, people, {"kind": "form", **ROADS, "remit": "r", "members": [street.ids["Ben"], street.ids["Cyd"]]})
    world.epoch()
    text = world.proposal(people[1])
    effects: list[tuple[dict[str, Any], tuple[bytes, ...]]] = [
        *((cashier_effect(street, *names), ()) for names in (["Ben"], ["Cyd"], [])),
        *(({"kind": "reform", **ROADS, "remit": remit}, ()) for remit in ("up to 100", "up to 9000")),
        ({"kind": "dissolve", **ROADS}, ()),
        ({"kind": "adopt", "proposal": text, "version": text}, (text,)),
    ]
    motions: list[bytes] = []
    ballots: dict[bytes, set[int]] = {}
    for act, who, what, yes in actions:
        effect, needs = effects[what]
        if act == "move":
            motions.append(world.move(people[who], effect, needs))
        elif act == "assent" and motions:
            world.assent(people[who], motions[what % len(motions)])
        elif act == "open" and len(ballots) < 3:
            ballots[street.vote(effect, *needs)] = set()
        elif act == "cast" and ballots:
            ballot = list(ballots)[what % len(ballots)]
            if who not in ballots[ballot]:
                ballots[ballot].add(who)
                cast_in_ballot(world, ballot, people[who], "yes" if yes else "no")
        elif act == "withdraw" and who == 1:
            world.say(people[1], "proposal.withdraw", {"proposal": text}, (text,))
        elif act == "end" and ballots:
            run_tellers(world, street.duty, 900)
            ballots.clear()
        while awake and world.epoch():
            pass
    if ballots:
        run_tellers(world, street.duty, 900)
    while world.epoch():
        pass
    head = world.council.head
    committees = {name: (one.remit, one.members) for name, one in head.committees.items()}
    return head.offices, committees, {proposal: one.version for proposal, one in head.adopted.items()}


@pytest.mark.long
@RULES
@limit_examples(40)
@given(night=VOTES)
def test_one_epoch_or_many_lead_to_the_same_result_of_votes(
    rules: str, night: list[tuple[str, int, int, bool]]
) -> None:
    assert play_votes(rules, night, awake=True) == play_votes(rules, night, awake=False)


ASSENTS = st.lists(st.tuples(st.integers(0, 3), st.integers(0, 4), st.booleans()), min_size=10, max_size=60)


@pytest.mark.slow
@given(ASSENTS)
def test_the_latest_majority_decision_applies(night: list[tuple[int, int, bool]]) -> None:
    """There are four motions about one office. Agreement to one of them no longer counts once another has
    been decided.
    """
    street = V3World()
    wishes = ["Ben", "Cyd", "Dov", "Eve"]
    motions: dict[int, bytes] = {}
    yes: dict[int, set[int]] = {}
    holder = ""
    for wish, who, awake in night:
        if wish not in motions:
            motions[wish], yes[wish] = (
                street.world.move(street.people[who], cashier_effect(street, wishes[wish])),
                set(),
            )
        else:
            street.world.assent(street.people[who], motions[wish])
        yes[wish].add(who)
        if len(yes[wish]) == 3:
            holder = wishes[wish]
            del motions[wish], yes[wish]
            yes = {other: set() for other in yes}
        if awake:
            street.sleep()
    street.sleep()
    assert street.holder() == holder
