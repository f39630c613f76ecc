"""A few members can neither take an office nor get round a majority, and one cannot block the others."""

import pytest

from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE, build_election_choice
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks import accepting_ballots
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, new_tellers
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, MINUTE, AssemblyCouncil
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, Street, build_adoption, build_setup_charter
from tests.support.councils.small_councils import Person, Teller
from tests.vectors.council_histories import cast_in_ballot, charter_change, decide

pytestmark = pytest.mark.versions(NEWEST_RULES)
STV, RANKED, TICKS, LOT = (
    {"rule": f"{rule}/1"} for rule in ("stv-scottish", "schulze-winning", "approval", "sortition")
)
GRADES = {"rule": "score/1", "settings": {"best": 5}}


def rank(*options):
    return [[option] for option in options]


def open_election(street, office, holders, rule, candidates, seats=1, **more):
    """Give an office to `holders`, and open an election. People are positions in the street, or None for no one."""
    ids = [street.id(person) for person in street.people]
    if holders:
        street.agree({"kind": "office", "office": office, "members": [ids[n] for n in holders]})
    question = {**rule, "seats": seats, "options": [f"Candidate {n}" for n in candidates]}
    effect = {"kind": "elect", "office": office, "candidates": [None if n is None else ids[n] for n in candidates]}
    return street.open(street.people[0], question, effect=effect, **more)


def list_places(street, members):
    return [n for n, person in enumerate(street.people) if street.id(person) in members]


ELECTIONS = {  # office, holders, rule, candidates, seats, votes, holders afterwards, dropped (None: it lapses)
    "three wings": ("Board", [], STV, range(4), 3, [(5, rank(0)), (4, rank(1)), (3, rank(2))], [0, 1, 2], []),
    "a third": ("Board", [3, 4, 5], STV, range(4), 3, [(4, rank(0, 1, 3)), (2, rank(2))], [0, 1, 2], []),
    "pick one": ("Treasurer", [5], TICKS, range(3), 1, [(3, [0]), (2, [1]), (2, [2])], [0], []),
    "a quarter": ("Board", [2, 3], TICKS, range(2), 2, [(3, [0]), (1, [1])], [0, 1], []),
    "a fifth": ("Board", [2, 3], TICKS, range(2), 2, [(4, [0]), (1, [1])], [0], [1]),
    "ranked last": ("Treasurer", [1], RANKED, range(2), 2, [(1, rank(0)), (4, rank(1, 0))], [1], [0]),
    "a second treasurer": ("Treasurer", [], STV, range(2), 2, [(2, rank(0)), (3, rank(1))], [1], [0]),
    "more seats than holders": ("Chair", [1], STV, range(3), 3, [(2, rank(0, 2)), (3, rank(1))], [1], [0, 2]),
    "as many blank": ("Chair", [1], TICKS, [0], 1, [(2, [0]), (2, [])], [1], None),
    "lowest grades": ("Chair", [1], GRADES, [0], 1, [(1, [5]), (3, [0])], [1], None),
    "graded below no one": ("Chair", [1], GRADES, [0, None], 1, [(1, [5, 0]), (3, [1, 2])], [1], None),
    "blanks abstain beside no one": ("Chair", [1], TICKS, [0, None], 1, [(1, [0]), (3, [])], [0], []),
    "unranked": ("Board", [], STV, range(3), 3, [(1, rank(0, 1)), (3, [])], [], None),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", ELECTIONS)
def test_a_winner_takes_office_only_if_enough_votes_are_for_her(name):
    office, holders, rule, candidates, seats, votes, expected, dropped = ELECTIONS[name]
    choices = [choice for count, choice in votes for _ in range(count)]
    street = Street(build_setup_charter(), len(choices))
    ballot = open_election(street, office, holders, rule, candidates, seats)
    for person, choice in zip(street.people, choices, strict=True):
        street.vote(ballot, [person], choice)
    street.wait(2 * DAY)
    assert list_places(street, street.holders(office)) == expected
    assert list_places(street, street.entry(ballot).get("dropped", ())) == (dropped or [])
    assert street.entry(ballot).get("why") == (lapse_reasons.NO_WINNER_BACKED if dropped is None else None)


@pytest.mark.parametrize(
    ("office", "holders", "pool", "why"),
    [
        ("Jury", [], 3, None),
        ("Jury", [], 2, lapse_reasons.TOO_FEW_ASKED),
        ("Jury", [3], 3, lapse_reasons.NOT_BY_LOT),
        ("Treasurer", [], 3, lapse_reasons.NOT_BY_LOT),
    ],
)
def test_even_with_a_lying_teller_a_lot_only_fills_a_vacant_office_from_most_members(
    office, holders, pool, why, monkeypatch
):
    monkeypatch.setattr(accepting_ballots, "find_lot_fault", lambda *terms: "")
    street = Street(build_setup_charter(), 4)
    ballot = open_election(street, office, holders, LOT, range(pool))
    decisions = street.council.head.history.count
    street.wait(2 * DAY)
    assert street.entry(ballot).get("why") == why
    assert (list_places(street, street.holders(office)) == holders) is bool(why)
    assert street.council.head.history.count == decisions


def test_a_holder_cannot_void_the_election_of_her_successor_by_losing_a_shorter_one():
    street = Street(build_setup_charter(), 4)
    election = open_election(street, "Treasurer", [0], TICKS, [1, None], lasts=3 * DAY)
    decoy = open_election(street, "Treasurer", [], TICKS, [0, None])
    street.vote(election, street.people[1:], [0])
    street.vote(decoy, street.people, [1])
    street.wait(4 * DAY)
    assert street.entry(decoy)["kind"] == "decision"
    assert list_places(street, street.holders("Treasurer")) == [1]


@pytest.mark.parametrize(
    ("settings", "holders"),
    [({"status_quo": 2}, [1]), ({"status_quo": 0}, [3]), ({"status_quo": 2, "threshold": ["at_least", 1, 1]}, [3])],
)
def test_an_opener_cannot_rule_out_her_rivals_with_a_status_quo(settings, holders):
    street = Street(build_setup_charter(), 4)
    ballot = open_election(street, "Treasurer", [3], {**RANKED, "settings": settings}, [0, 1, None])
    if ballot not in street.council.without_effect:
        street.vote(ballot, street.people[:1], rank(0, 2, 1))
        street.vote(ballot, street.people[1:], rank(1, 0, 2))
    street.wait(2 * DAY)
    assert list_places(street, street.holders("Treasurer")) == holders


def test_a_lot_does_not_end_the_assents_to_a_motion_for_its_office():
    street = Street(build_setup_charter(), 4)
    chosen = street.id(street.people[3])
    motion = decide(street.world, street.people[1:3], {"kind": "office", "office": "Jury", "members": [chosen]})
    open_election(street, "Jury", [], LOT, range(3))
    street.wait(2 * DAY)
    assert len(street.holders("Jury")) == 1
    street.world.assent(street.people[3], motion)
    street.wait(HOUR)
    assert street.holders("Jury") == [chosen]


def test_a_chair_cannot_win_an_election_alone_and_the_vote_can_be_repeated():
    house = AssemblyCouncil("coop-de")
    call = house.call(("The board", ELECTION_RULE, None, "Board", False))
    house.reach(call)
    for candidate, voters in ((ADA, [ADA]), (BEN, [BEN, CYD])):
        assert "Board" not in house.world.council.head.offices
        ballot = house.open(call, 0, candidates=[candidate])
        for who in voters:
            cast_in_ballot(house.world, ballot, who, build_election_choice(1, [0]))
        house.wait(10 * MINUTE)
    assert house.world.council.head.offices["Board"] == (house.member(BEN),)


def test_a_motion_stays_open_until_most_of_each_class_who_are_present_agree():
    street = Street(build_setup_charter(), 7)
    world, workers, users = street.world, street.people[:3], street.people[3:]
    named = sorted(format_operation_id(street.id(one)) for one in workers)
    classes = {"by": "each", "of": [{"name": "users"}, {"name": "workers", "members": named}]}
    street.agree(charter_change(world, ballots={**street.council.charter.data()["ballots"], "classes": classes}))
    text = world.proposal(users[0], "Wages", "They are halved.")
    motion = decide(world, users, build_adoption(text), (text,))
    decide(world, users, {"kind": "office", "office": "Cook", "members": [street.council.id]})
    street.wait(HOUR)
    count = street.council.count(street.council.pending().motions[motion])
    assert (count.met, count.needed, count.lacking_classes) == (False, 6, ("workers",))
    assert (text in street.council.head.adopted, street.holders("Cook")) == (False, [street.council.id])
    for who in workers[1:]:
        world.say(who, "member.absent", {})
    world.assent(workers[0], motion)
    street.wait(HOUR)
    assert text in street.council.head.adopted


def test_a_text_in_force_is_only_erased_by_more_than_half_of_all_members():
    street = Street(build_setup_charter(), 6)
    world, ada = street.world, street.people[0]
    text = world.proposal(ada, "Statutes", "One member, one vote.")
    street.agree(build_adoption(text), text)
    effect = {"kind": "erase", "operation": text, "attachment": 1}
    street.vote(street.open(ada, PLAIN, text, effect=effect), street.people[:3], "yes")
    for who in street.people[2:]:
        world.say(who, "member.absent", {})
    motion = decide(world, street.people[:2], effect, (text,))
    street.wait(2 * DAY)
    count = street.council.count(street.council.pending().motions[motion])
    assert (count.needed, count.of) == (4, 6)
    for who in street.people[2:4]:
        assert not street.council.erased(text)
        world.assent(who, motion)
        street.wait(HOUR)
    assert street.council.erased(text)


def build_text_changes(street):
    world, ada = street.world, street.people[0]
    first = world.proposal(ada, "Dues", "Ten euros.")
    street.agree(build_adoption(first), first)
    second = world.say(
        ada, "proposal.amend", {"proposal": first, "replaces": first, "text": 0}, (first,), texts=("50",)
    )
    there = {**build_adoption(first), "version": second, "replaces": first}
    return there, lambda: {**build_adoption(first), "replaces": second}, (first, second)


def build_charter_changes(street):
    return charter_change(street.world, name="Oak Street"), lambda: charter_change(street.world, name="Mill Street"), ()


def build_teller_changes(street):
    first, second = Teller("mill"), Teller("barn")
    street.agree(new_tellers(street.council, first).data())
    street.world.tellers = (first,)

    def build_return():
        street.world.tellers = (second,)
        return new_tellers(street.council, first).data()

    return new_tellers(street.council, second).data(), build_return, ()


@pytest.mark.parametrize("build", [build_text_changes, build_charter_changes, build_teller_changes])
def test_one_member_cannot_repeat_a_reversed_decision_with_leftover_assents(build):
    """All move one change separately, and then undo it together. Afterwards Ada moves it again."""
    street = Street(build_setup_charter(), 3)
    change, build_return, needs = build(street)
    for who in street.people:
        street.world.move(who, change, needs)
    assert street.world.epoch() is not None
    street.agree(build_return(), *needs)
    street.world.move(street.people[0], change, needs)
    assert street.council.compose() is None


@pytest.mark.parametrize("is_absorbed", [False, True])
@pytest.mark.parametrize(
    ("withdrawer", "has_left", "is_admitted"), [(3, False, False), (0, False, True), (0, True, False)]
)
def test_only_its_author_withdraws_an_invitation_while_she_is_a_member(withdrawer, has_left, is_admitted, is_absorbed):
    street = Street(build_setup_charter(), 4)
    invitation = street.world.invite(street.people[3])
    request = street.world.request(invitation, Person("Newcomer"))
    if is_absorbed:
        street.agree(charter_change(street.world, name="Oak Street"))
    if has_left:
        leave(street.world, street.people.pop())
    street.world.say(street.people[withdrawer], "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    street.agree({"kind": "admit", "request": request}, request)
    assert (request in street.council.head.members) is is_admitted


@pytest.mark.parametrize(
    ("size", "more", "is_decided"),
    [
        ({"min": 3}, {}, True),
        ({"min": 3}, {"name": "Ours"}, False),
        ({"min": 3, "max": 4}, {}, False),
        ({"min": True}, {}, False),
    ],
)
def test_a_forming_council_can_lower_its_minimum_and_change_nothing_else(size, more, is_decided):
    street = Street(build_setup_charter(14), 3)
    charter = street.council.charter
    data = {**charter.data(), "size": {**charter.data()["size"], **size}, **more}
    decide(street.world, street.people, {"kind": "charter", "charter": data, "replaces": charter.digest()})
    assert (street.world.epoch() is not None) is is_decided
    assert street.council.head.forming is not is_decided
