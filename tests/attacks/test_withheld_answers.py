"""What most communes answer is their federation's vote, through every tier, and no one person gains by that rule."""

import random

import pytest

from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, verify_leg
from tests.attacks.tiers import ABSOLUTE, Tier, Vote
from tests.attacks.valleys import DELEGATE
from tests.support.councils.operation_delivery import build_replica, comparable_state
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness
from tests.support.councils.small_councils import attachment, seed
from tests.support.federations.traced_decisions import require_valid_trace

pytestmark = pytest.mark.versions(NEWEST_RULES, in_ci=[NEWEST_RULES])

ALL = range(5)
MOST = range(3)


@pytest.mark.parametrize("defiant", [(), ALL], ids=["silent", "defiant"])
def test_an_answer_from_before_the_start_counts_whatever_delegates_do(defiant):
    vote = Vote()
    vote.answer("yes", MOST)
    ballots = vote.start(vote.valley)
    vote.start(vote.valley, choices=["yes"])  # Tellers that are cut off from each other open it twice.
    vote.valley.cast(ballots["yes"], "no", defiant)
    vote.valley.cast(ballots["no"], "yes", defiant)
    assert vote.count() == "yes"


def test_no_further_ballot_reverses_an_answer():
    vote = Vote()
    valley = vote.valley
    vote.answer("yes", MOST)
    vote.start(valley)
    contrary = valley.instruction(vote.question, "no")
    for question, effect, cast in (
        (PLAIN, contrary, "yes"),
        ({"rule": "consent/1"}, contrary, "agree"),
        (PLAIN, contrary | {"split": [], "allowed": ["yes", "no"]}, "yes"),
    ):
        valley.cast(valley.open(vote.deadline(valley) + HOUR, 0, question, effect=effect), cast, ALL)
    assert vote.count() == "yes"


def test_a_shorter_ballot_cannot_get_ahead_of_the_communes():
    vote = Vote()
    valley = vote.valley
    vote.start(valley)
    valley.cast(valley.open(vote.now + 3 * DAY + HOUR, 0, effect=valley.instruction(vote.question, "no")), "yes", ALL)
    vote.wait(4 * DAY)
    assert valley.council.branch.links[-1].effects[-1]["split"] == [[1, 1, "no"]]
    vote.answer("yes", MOST)
    assert vote.count() == "yes"


@pytest.mark.parametrize(("delegates", "expected"), [((), None), ((2, 3, 4), "no")])
def test_a_minority_of_communes_binds_neither_the_federation_nor_other_delegates(delegates, expected):
    vote = Vote()
    vote.answer("yes", [0, 1])
    vote.valley.cast(vote.start(vote.valley)["no"], "yes", delegates)
    assert vote.count() == expected


def test_choices_among_options_stay_advice():
    vote = Vote(communes=3, question={"rule": "approval/1", "options": ["Roof", "Well", "Bench"]})
    valley = vote.valley
    for number in MOST:
        vote.answer([number], [number])
    valley.cast(valley.open(vote.deadline(valley), 0, effect=valley.instruction(vote.question, [0, 1])), "yes", MOST)
    assert vote.count() == [0, 1]


def test_one_delegate_cannot_make_motions_expire_by_repeating_the_vote():
    vote = Vote(communes=3, durations={"notice": 0, "motion_epochs": 2})
    valley = vote.valley
    vote.answer("yes", MOST)
    motion = valley.move({"kind": "office", "office": "treasurer", "members": [valley.seats[0]]}, [0])
    ballots = [valley.open(vote.now + HOUR, 0, effect=valley.instruction(vote.question, "yes")) for _ in range(2)]
    valley.wait(2 * HOUR)
    assert valley.council.head.decided >= set(ballots)
    valley.world.assent(valley.communes[1].founder, motion, device=DELEGATE)
    valley.wait()
    assert valley.council.head.offices


def test_questions_that_get_no_answer_make_no_motion_expire():
    vote = Vote(communes=3, durations={"notice": 0, "motion_epochs": 2})
    valley = vote.valley
    vote.answer("yes", [0])
    motion = valley.move({"kind": "office", "office": "treasurer", "members": [valley.seats[0]]}, [0])
    for choice in ("yes", "no", "abstain"):
        ballot = valley.open(vote.now + HOUR, effect=valley.instruction(vote.question, choice))
        valley.wait(2 * HOUR)
        assert valley.council.ballot_box.ballots[ballot].certified
    valley.world.assent(valley.communes[1].founder, motion, device=DELEGATE)
    valley.wait()
    assert valley.council.head.offices


def test_a_teller_opens_no_other_ballot():
    vote = Vote(communes=2)
    valley = vote.valley
    answer = valley.instruction(vote.question, "yes")
    for terms in (
        {"effect": answer, "question": PLAIN},
        {"effect": answer, "weights": [[valley.seats[0], 9, 1]]},
        {"effect": answer | {"why": "It is cheap."}},
        {"effect": {"kind": "office", "office": "treasurer", "members": []}},
    ):
        assert valley.council.without_effect[valley.open(vote.deadline(valley), **terms)].rule == "voice"


def test_a_communes_node_opens_no_answer_ballot():
    vote = Vote(communes=2)
    valley = vote.valley
    effect = valley.instruction(vote.question, "yes")
    body = {
        "title": 0,
        "epoch": valley.council.head.digest,
        "question": ABSOLUTE,
        "deadline": vote.end,
        "effect": effect,
    }
    for author, is_teller in ((seed("node", valley.communes[0].teller.name), False), (valley.world.teller.seed, True)):
        envelope = valley.world.draft(author, "ballot.open", body, contents=(attachment("?"),))
        valley.world.insert(envelope)
        assert (envelope.operation.id in valley.council.ballot_box.ballots) is is_teller


@pytest.mark.parametrize("by", [None, 0], ids=["teller", "delegate"])
def test_tellers_decline_what_the_parents_log_contradicts(by):
    vote = Vote(communes=2)
    valley = vote.valley
    valley.tasks = [TellerTasks(valley.council, valley.world.teller.seed, EarlyWitness(), check_relay=lambda _: False)]
    ballot = valley.open(vote.deadline(valley), by, effect=valley.instruction(vote.question, "yes"))
    assert valley.council.ballot_box.ballots[ballot].refused()
    assert valley.runs(valley.open(vote.deadline(valley), by=0))


def test_delegates_cannot_reverse_an_answer_by_instructing_on_the_ballots_of_the_tier_above():
    vote = Vote(height=4)
    valley, region, _ = vote.tiers
    ballots = vote.start_all()
    vote.answer("yes", ALL)
    for answer, cast in (("yes", "no"), ("no", "yes")):
        effect = valley.instruction(ballots[region][answer], cast)
        valley.cast(valley.open(vote.deadline(valley), by=0, effect=effect), "yes", MOST)
    assert vote.count() == "yes"


def test_a_commune_that_once_insisted_can_change_its_answer():
    vote = Vote()
    ballots = vote.start(vote.valley, by=0)
    vote.answer("yes", ALL)
    vote.valley.answer(ballots["yes"], MOST, "yes")
    vote.valley.answer(ballots["no"], MOST, "no")
    vote.answer("no", ALL)
    assert vote.count() == "no"


@pytest.mark.parametrize(
    ("question", "cast"), [(PLAIN, "yes"), ({"rule": "consent/1"}, "agree")], ids=["simple majority", "consent"]
)
def test_one_delegate_cannot_bind_the_federation_with_one_commune_of_five(question, cast):
    """Under `folkmoot/7` her ballot misses the quorum. The commune that disagrees must not supply it."""
    vote = Vote()
    vote.answer("no", [0])
    vote.answer("yes", [1])
    effect = vote.valley.instruction(vote.question, "no")
    vote.valley.cast(vote.valley.open(vote.deadline(vote.valley), 4, question, effect=effect), cast, [4])
    assert vote.count() is None


def test_one_delegate_cannot_put_her_own_reasons_into_the_federations_answer():
    """Reasons stay in signed epochs for ever, and cannot be erased."""
    vote = Vote()
    vote.start(vote.valley)
    vote.answer("yes", MOST)
    effect = vote.valley.instruction(vote.question, "yes", why="Only because their treasurer has paid us.")
    vote.valley.open(vote.deadline(vote.valley) + HOUR, by=4, effect=effect)
    vote.count()
    entries = [entry for link in vote.valley.council.branch.links for entry in link.effects]
    assert not [entry["why"] for entry in entries if entry["kind"] == "instruct" and "why" in entry]


def test_the_tellers_ballot_can_carry_the_wording_of_the_question():
    """Most communes' nodes may not read the council that asks. A relay brings them its words as `text`."""
    vote = Vote()
    effect = vote.valley.instruction(vote.question, "yes")
    assert vote.valley.runs(vote.valley.open(vote.deadline(vote.valley), effect=effect, text="A ferry, for 900."))


def test_a_teller_opens_no_ballot_in_a_federation_that_has_no_one_to_answer():
    top = Tier("Top").seat(communes=3)
    effect = {"kind": "instruct", "parent": bytes(32), "ballot": bytes(32), "split": [[1, 1, "yes"]]}
    assert not top.runs(top.open(top.world.clock + 4 * DAY, effect=effect))


def test_many_questions_from_above_do_not_keep_the_communes_from_endorsing():
    """One delegate above can have 64 votes open. Both sides of 32 are all the ballots that a teller may have."""
    vote = Vote(communes=2)
    valley = vote.valley
    for number in range(32):
        for choice in ("yes", "no"):
            valley.write_opening(vote.deadline(valley), effect=valley.instruction(bytes([number]) * 32, choice))
    valley.move({"kind": "part", "parent": vote.top.council.id}, [0, 1])
    (subject,) = valley.council.head.waiting()
    assert valley.runs(valley.ask(subject))


def test_five_tiers_answer_in_nine_days_and_the_trace_is_valid():
    vote = Vote(height=5, days=9)
    vote.start_all()
    vote.answer("no", MOST)
    assert vote.count() == "no"
    legs = []
    step = None
    for tier in [*(one.world for one in vote.tiers[::-1]), vote.valley.communes[0]]:
        council = tier.council
        load = {one.operation.id: one for one in tier.said}.__getitem__
        first = council.ballot_box.ballots.get(vote.question)
        legs.append(build_next_leg(council, load, step) if step else build_first_leg(council, load, first))
        step = verify_leg(step, legs[-1])
    words = [one.word for one in require_valid_trace(Trace(1, TRACE_FORMAT, legs, None)).steps[1:]]
    assert [(word.answer, word.parts[0][1]) for word in words] == [(None, "no"), *[("no", "yes")] * 3]


@pytest.mark.parametrize(("first", "other"), [("yes", "no"), ("no", "yes")])
def test_the_answer_at_the_later_deadline_counts(first, other):
    vote = Vote()
    valley = vote.valley
    valley.open(vote.now + 4 * DAY, by=0, effect=valley.instruction(vote.question, first))
    vote.start(valley)
    vote.answer(first, ALL)
    vote.wait(5 * DAY)
    vote.answer(other, MOST)
    assert vote.count() == other


def test_the_delegate_of_a_silent_commune_breaks_a_tie():
    vote = Vote()
    ballots = vote.start(vote.valley)
    vote.answer("yes", [0, 1])
    vote.answer("no", [2, 3])
    vote.valley.cast(ballots["no"], "yes", [4])
    assert vote.count() == "no"


def test_a_tie_gives_no_answer():
    vote = Vote(communes=4)
    ballots = vote.start(vote.valley)
    vote.answer("yes", [0, 1])
    vote.answer("no", [2, 3])
    vote.valley.cast(ballots["no"], "yes", range(4))
    assert vote.count() is None


def test_most_communes_can_abstain():
    vote = Vote()
    vote.start(vote.valley, choices=("yes", "no", "abstain"))
    vote.answer("abstain", MOST)
    assert vote.count() == "abstain"


def test_weights_and_erasure_do_not_defeat_most_communes():
    vote = Vote()
    valley = vote.valley
    ballots = vote.start(valley)
    valley.move({"kind": "erase", "operation": ballots["yes"], "attachment": 0}, ALL, ballots["yes"])
    assert valley.council.erased(ballots["yes"])
    vote.answer("yes", MOST)
    effect = valley.instruction(vote.question, "no")
    weights = [[valley.seats[4], 1000, 1]]
    valley.cast(valley.open(vote.deadline(valley) + HOUR, 4, effect=effect, weights=weights), "yes", ALL)
    assert vote.count() == "yes"


@pytest.mark.long
def test_one_lying_teller_of_four_changes_nothing_in_any_order_of_arrival():
    vote = Vote(profile="4")
    valley = vote.valley
    vote.start(valley)
    for deadline in (vote.now + 4 * DAY, vote.deadline(valley) + HOUR):
        valley.cast(valley.open(deadline, effect=valley.instruction(vote.question, "no"), teller=3), "yes", ALL)
    valley.tasks.pop()  # It does nothing more.
    vote.wait(5 * DAY)
    vote.answer("yes", MOST)
    assert vote.count() == "yes"
    founding, *said = valley.world.said
    for number in range(3):
        random.Random(number).shuffle(said)
        assert comparable_state(build_replica(founding, said)) == comparable_state(valley.council)
