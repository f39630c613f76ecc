"""Under `folkmoot/10`, a commune's vote is shared among its members' lists."""

from fractions import Fraction
from random import Random

import msgspec
import pytest

from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.council.epoch.tallies import Part, add_up_parts
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.recounts import compute_recount_delay, is_tally_due
from folkmoot_protocol.light_client.tally import MAX_TALLIES, MAX_TALLY_SIZE, apply_tally
from folkmoot_protocol.light_client.trace import verify_trace
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.attacks.councils import forge_epoch, insert_signed_epoch, leave, membership, new_tellers
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import decide, deliver_epochs, submit_application
from tests.support.federations.tallies import DELEGATE, Tree, found_commune, found_federation
from tests.support.federations.traced_tallies import build_trace
from tests.vectors.council_histories import cast_in_ballot, run_tellers

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}
LISTS = [[0], [1], [0, 1]]
THIRDS = [(Fraction(1, 3), one) for one in ([0], [1], [0, 1])]
DORN = [(1, [3])]
KEY = bytes(32), bytes([1] * 32)


def ask(size=12, *, above=None, question=ROOFERS, lasts=7 * DAY, **terms):
    """Return a federation, its only commune, and a vote in which the delegate has ticked Dorn."""
    top = found_federation("Valley", **(above or {}))
    mill = found_commune("Mill", top, size, **terms)
    tree = Tree(top)
    ballot = tree.ask(question, lasts)
    tree.cast(mill, "abstain" if question is PLAIN else [3])
    return tree, mill, ballot


def answer_all(commune, ballot, choices, first=1):
    return [commune.answer(place, ballot, choice) for place, choice in enumerate(choices, first)]


def count(tree, child):
    tree.count()
    return tree.find_shares(child)


@pytest.mark.parametrize("size", [4, 18])
def test_three_lists_share_the_vote_and_blanks_take_nothing(size):
    tree, mill, ballot = ask(size)
    answer_all(mill, ballot, [[], *LISTS], 0)
    tree.work()
    assert not mill.list_entries()
    assert count(tree, mill) == THIRDS
    (point,) = map(tree.ballot.standpoints.point, set(tree.ballot.standpoints.told.values()))
    assert point.is_tally


def test_too_few_lists_leave_the_vote_to_the_delegate():
    tree, mill, ballot = ask(19)
    ids = answer_all(mill, ballot, LISTS)
    parts = mill.council.fold.unabsorbed.preview().map_parts(mill.parent.id, ballot)
    assert {part.id for part in parts.values()} == set(ids)
    assert count(tree, mill) == DORN


@pytest.mark.parametrize(("left", "delay"), [(DAY, 60_000), (80_000, 20_000), (0, 1000)])
def test_a_teller_waits_less_for_answers_as_the_deadline_nears(left, delay):
    assert compute_recount_delay(DAY + left, DAY) == delay


def test_a_list_that_the_rule_refuses_loses_its_share():
    tree, mill, ballot = ask()
    answer_all(mill, ballot, [[0], [7], ["x"]])
    assert count(tree, mill) == THIRDS[:1]


def test_lists_on_a_plain_question_change_nothing():
    tree, mill, ballot = ask(question=PLAIN)
    answer_all(mill, ballot, LISTS)
    mill.recount(ballot)
    mill.world.epoch()
    assert count(tree, mill) == [(1, "abstain")]


def test_those_who_voted_a_list_down_keep_their_shares():
    tree, mill, ballot = ask()
    world = mill.world
    body = {"title": 0, "epoch": mill.council.head.digest, "question": PLAIN, "deadline": world.clock + 2 * DAY}
    home = world.say(mill.people[0], "ballot.open", body | {"effect": mill.build_answer(ballot, [0])}, texts=("?",))
    for person in mill.people[6:]:
        cast_in_ballot(world, home, person, "no")
    answer_all(mill, ballot, [[0]] * 3)
    assert count(tree, mill) == [(Fraction(1, 3), [0])]


def test_a_decision_ends_the_tally():
    tree, mill, ballot = ask(5)
    answer_all(mill, ballot, LISTS)
    tree.close()
    decide(mill.world, mill.people[2:], mill.build_answer(ballot, [2]))
    assert count(tree, mill) == [(1, [2])]
    assert not mill.council.head.tallies


@pytest.mark.parametrize(("lasts", "margin"), [(2 * DAY, 12 * HOUR), (7 * DAY, DAY)])
@pytest.mark.parametrize("shift", [-30 * DAY, 0, 30 * DAY])
def test_the_openers_clock_does_not_move_the_closing_time(lasts, margin, shift):
    top = found_federation("Valley", durations={"notice": 3600})
    mill = found_commune("Mill", top, 4)
    tree = Tree(top)
    top.world.clock += shift
    body = {"title": 0, "epoch": top.council.head.digest, "question": ROOFERS, "deadline": tree.now + lasts}
    id = top.world.say(mill.people[0], "ballot.open", body, texts=("?",), device=DELEGATE)
    top.world.clock -= shift
    run_tellers(top.world, tree.tasks, 60)
    tree.ballot = top.council.ballot_box.ballots[id]
    assert abs(tree.ballot.body.deadline - margin - tree.closing) < 60_000


def test_delegates_cannot_end_the_vote_before_the_tallies_come():
    tree, mill, ballot = ask()
    tree.top.world.say(mill.people[0], "ballot.early", {"ballot": ballot}, (ballot,), device=DELEGATE)
    answer_all(mill, ballot, LISTS)
    run_tellers(tree.top.world, tree.tasks, 5 * 86_400)
    assert tree.ballot.final is None
    assert count(tree, mill) == THIRDS


def test_a_teller_that_is_off_for_the_last_day_leaves_the_vote_to_the_delegate():
    tree, mill, ballot = ask()
    answer_all(mill, ballot, LISTS)
    mill.is_off = True
    assert count(tree, mill) == DORN


def test_a_late_answer_causes_no_second_tally_even_after_an_early_one():
    tree, mill, ballot = ask(tellers=4)
    answer_all(mill, ballot, LISTS)
    mill.recount(ballot, teller=3)
    mill.world.epoch()
    tree.close()
    mill.answer(9, ballot, [2])
    assert count(tree, mill) == THIRDS
    assert len(mill.list_entries()) == 1


def test_a_lead_follows_the_roll():
    tree, mill, ballot = ask(question=PLAIN)
    answer_all(mill, ballot, ["yes"] * 4 + ["no"] * 3)
    for person in mill.people[1:3]:
        leave(mill.world, person)
    assert count(tree, mill) == [(1, "no")]


def test_answers_stay_young_while_their_question_is_open():
    tree, mill, ballot = ask(question=PLAIN)
    answer_all(mill, ballot, ["no"] * 5)
    for number in range(2 * mill.council.charter.durations.motion_epochs):
        cook = [membership(mill.world, mill.people[number % 2])]
        decide(mill.world, mill.people, {"kind": "office", "office": "cook", "members": cook})
        tree.work()
    mill.answer(6, ballot, "no")
    assert count(tree, mill) == [(1, "no")]
    assert sum(one.operation.kind == "teller.recount" for one in mill.world.said) == 4


@pytest.mark.parametrize("has_epoch", [False, True])
def test_a_replaced_teller_counts_nothing_however_often_epochs_are_made(has_epoch):
    _, mill, ballot = ask(4)
    answer_all(mill, ballot, LISTS)
    motion = mill.world.move(mill.people[0], new_tellers(mill.council, Teller("barn")).data())
    last = [mill.world.assent(person, motion) for person in mill.people[1:]][-1]
    recount = mill.recount(ballot)
    if has_epoch:
        insert_signed_epoch(mill.world, mill.council.compose([last]))
    assert recount in mill.council
    assert not mill.council.coming().tallies


def test_only_tellers_under_these_rules_can_ask():
    _, mill, ballot = ask(4)
    by_member = mill.world.say(mill.people[1], "teller.recount", {"parent": mill.parent.id, "ballot": ballot})
    assert mill.council.without_effect[by_member].rule == "teller-only"
    tree, mill, ballot = ask(4, rules="folkmoot/9")
    answer_all(mill, ballot, LISTS)
    assert mill.council.without_effect[mill.recount(ballot)].rule == "recount-rules"
    assert not is_tally_due(mill.council, mill.parent.id, ballot, mill.world.teller.key)
    assert count(tree, mill) == DORN


def test_an_older_parent_gets_no_tally_and_ignores_one():
    tree, mill, ballot = ask(above={"rules": "folkmoot/9"})
    answer_all(mill, ballot, LISTS)
    tree.close()
    assert not mill.list_entries()
    number = tree.top.council.head.number
    mill.recount(ballot)
    mill.world.epoch()
    tree.work()
    assert tree.top.council.head.number == number
    assert count(tree, mill) == DORN


def ask_through(communes=3, size=7, **terms):
    """Return a top with a commune and a middle tier, that tier, and a vote at the top."""
    top = found_federation("Top")
    found_commune("Mill", top, 1)
    north = found_federation("North", top, **terms)
    for number in range(communes):
        found_commune(f"Barn {number}", north, size)
    tree = Tree(top)
    return tree, north, tree.ask(ROOFERS)


def test_a_middle_tier_adds_up_tallies_instructions_leads_and_delegates():
    tree, north, ballot = ask_through(6)
    tallied, split, leading, allowed, spoilt, abstaining = north.below
    own, *_ = answer_all(tallied, ballot, LISTS)
    terms = {"kind": "instruct", "parent": north.id, "ballot": ballot}
    decide(split.world, split.people, terms | {"split": [[1, 4, [0]], [1, 4, [0]], [1, 2, "abstain"]]})
    decide(allowed.world, allowed.people, terms | {"allowed": [[2], [3]]})
    decide(abstaining.world, abstaining.people, terms | {"split": [[1, 1, []]]})
    answer_all(leading, ballot, [[1]] * 3)
    answer_all(spoilt, ballot, ["yes"] * 3)
    tree.work()
    leading.is_off = True
    for commune, choice in ((allowed, [2]), (spoilt, [3]), (abstaining, [3]), (tallied, [2])):
        commune.answer_above(ballot, choice)
    shares = {encode(choice): 30 * share for share, choice in count(tree, north)}
    assert shares == {encode([0]): 2 + 3, encode([1]): 2 + 6, encode([0, 1]): 2, encode([2]): 6, encode([3]): 6}
    assert verify_trace(build_trace(tree, tallied, own)).own_list == LISTS[0]


def test_a_middle_tier_counts_again_for_a_tally_that_equals_the_lead_but_not_for_other_epochs():
    tree, north, ballot = ask_through(2, size=9)
    early, late = north.below
    answer_all(early, ballot, LISTS)
    answer_all(late, ballot, [[1]] * 3)
    tree.work()
    (last,) = answer_all(late, ballot, [[1]], first=0)
    late.is_off = True
    tree.close()
    late.is_off = False
    tree.work()
    answer_all(early, bytes(32), ["yes"] * 3)
    tree.work()
    tree.count()
    first, second = north.list_entries()
    assert first["parts"] == second["parts"]
    assert verify_trace(build_trace(tree, late, last)).own_list == [1]


def test_federations_with_seats_in_each_other_stop_counting():
    top = found_federation("Top")
    found_commune("Mill", top, 1)
    north = found_federation("North", top)
    barns = [found_commune(name, north, 1) for name in ("Barn", "Farm")]
    south = found_federation("South", north, endorsement=None)
    hill = found_commune("Hill", south, 1)
    decide(north.world, north.people, {"kind": "join", "parent": south.id})
    seat = submit_application(south.world, south.world.founder, north.world)
    tree = Tree(top)
    south.world.move(hill.people[0], {"kind": "seat", "application": seat}, (seat,), device=DELEGATE)
    south.world.epoch()
    ballot = tree.ask(ROOFERS)
    for commune in (*barns, hill):
        commune.answer(0, ballot, [1])
    counts = []
    tree.close()
    for _ in range(40):
        carry_all(south.world, north.world, seat)
        tree.work()
        counts.append(len(north.list_entries()))
    assert 2 < counts[-5] == counts[-1]


@pytest.mark.parametrize(("terms", "expected"), [({}, THIRDS), ({"endorsement": None}, DORN)])
def test_delegates_only_overrule_their_communes_where_these_lack_the_last_word(terms, expected):
    tree, north, ballot = ask_through(**terms)
    for commune in north.below:
        answer_all(commune, ballot, LISTS)
    for commune in north.below[:2]:
        commune.answer_above(ballot, [3])
    assert count(tree, north) == expected


def test_a_middle_tier_needs_more_than_half_of_its_members():
    tree, north, ballot = ask_through(4)
    for commune in north.below[:2]:
        answer_all(commune, ballot, LISTS)
    assert count(tree, north) == []


@pytest.mark.parametrize("seed", range(4))
def test_long_lists_never_crowd_out_short_ones(seed):
    dice = Random(seed)
    state = ask(1)[1].council.head
    honest = {bytes([n]): Part(bytes([n]), {encode([n % 9, n]): Fraction(1)}) for n in range(100)}
    padded = {
        bytes([n]): Part(bytes([n]), {encode([dice.randbytes(dice.randint(900, 2000))]): 1}) for n in range(100, 160)
    }
    tally = add_up_parts(state, honest | padded, set())
    size = 3 + sum(2 + len(choice) for choice in tally.parts)
    assert MAX_TALLY_SIZE - 2100 < size <= MAX_TALLY_SIZE + 1
    assert tally.of == 160
    assert honest.keys() <= set(tally.counted)


@pytest.mark.parametrize(
    "fields",
    [
        {"parts": []},
        {"parts": [[0, [1]]]},
        {"parts": [[True, [1]]]},
        {"parts": [[1, []]]},
        {"parts": [[1, "yes"]]},
        {"parts": [[1, [1], 2]]},
        {"parts": [[2, [1]], [2, [1]]]},
        {"parts": [[1, [bytes(MAX_TALLY_SIZE)]]]},
        {"of": (1 << 32) + 1},
        {"kind": "instruct"},
        {"kind": "instruct", "alone": 1},
    ],
)
def test_a_light_client_ends_a_tally_at_an_invalid_one_or_a_decision(fields):
    entry = {"kind": "tally", "parent": KEY[0], "ballot": KEY[1], "parts": [[1, [1]]], "of": 3}
    table = apply_tally({}, 1, entry)
    assert apply_tally(table, 2, entry | {"kind": "instruct", "alone": True}).keys() == {KEY}
    assert not apply_tally(table, 2, entry | fields)


def test_a_light_client_drops_the_oldest_tally():
    table = {}
    for number in range(MAX_TALLIES + 1):
        entry = {"kind": "tally", "parent": KEY[0], "ballot": number.to_bytes(32), "parts": [[1, [1]]], "of": 1}
        table = apply_tally(table, number, entry)
    assert min(one.number for one in table.values()) == 1


@pytest.mark.parametrize(("depth", "lists"), [(11, 4), (12, 3), (13, 3)])
def test_a_lead_that_is_nested_too_deep_for_an_entry_does_not_stop_a_middle_tier(depth, lists):
    tree, north, ballot = ask_through()
    liar, *honest = north.below
    choice = 0
    for _ in range(depth):
        choice = [choice]
    forged = forge_epoch(liar.world, [{"kind": "lead", "parent": north.id, "ballot": ballot, "choice": choice}])
    signatures = pack_signatures(0, [(liar.world.teller.key, sign_epoch(liar.world.teller.seed, forged.digest))])
    deliver_epochs(north.world, north.world.teller.seed, liar.seat, [(forged.data, signatures, None)])
    north.world.epoch()
    liar.is_off = True
    for commune in honest:
        answer_all(commune, ballot, LISTS)
    assert len(count(tree, north)) == 3
    assert len(north.list_entries()[-1]["parts"]) == lists


def test_a_tally_that_missed_the_deadline_counts_in_an_extension():
    tree, mill, ballot = ask()
    answer_all(mill, ballot, LISTS)
    deadline = tree.ballot.body.deadline
    closing = tree.closing
    tree.go_to(deadline + 5 * HOUR)  # Both tellers were off.
    tree.tasks = [TellerTasks(tree.top.council, tree.top.world.teller.seed, EarlyWitness())]
    run_tellers(tree.top.world, tree.tasks, 600)
    assert tree.ballot.current.deadline > tree.top.world.clock
    assert tree.closing == closing
    tree.go_to(tree.top.world.clock)
    tree.work()
    run_tellers(tree.top.world, tree.tasks, (tree.ballot.current.deadline + HOUR - tree.now) // 1000)
    assert tree.find_shares(mill) == THIRDS


def test_pledges_are_not_averaged():
    pledges = msgspec.to_builtins(build_pledge_question([("", 900)], 1, secret=False))
    top = found_federation("Valley")
    mill = found_commune("Mill", top, 6)
    tree = Tree(top)
    ballot = tree.ask({key: value for key, value in pledges.items() if value})
    answer_all(mill, ballot, [[amount] * len(pledges["options"]) for amount in (10, 20, 30)])
    tree.close()
    assert mill.council.fold.unabsorbed.preview().has_new_tally(top.id, ballot)
    assert not mill.list_entries()
