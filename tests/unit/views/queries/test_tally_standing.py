"""A member reads what her list will do, when it is due, and whether it is in the tally."""

import json
from contextlib import closing
from fractions import Fraction

import pytest

from folkmoot.api.routes.signed_operations import check_signed
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.storage.store import Store
from folkmoot.views.messages.federation.shared_votes import describe_our_share
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.list_questions import is_delegate_spared
from folkmoot.views.pending.registry import list_answer_notes
from folkmoot.views.pending.reported_lists import fetch_reported_turns
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.asked import build_report
from folkmoot.views.queries.federation.our_share import find_our_share
from folkmoot.views.queries.federation.passed_progress import describe_lack_of_force
from folkmoot.views.queries.federation.question_standing import find_question_standing
from folkmoot.views.queries.federation.seat_status import list_part_standings
from folkmoot.views.queries.motions.assent_fate import find_item_fate
from folkmoot.views.queries.motions.assent_history import group_instructions
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot.views.queries.progress import build_progress
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.support.councils.real_charters import HOUR
from tests.support.federations.federations import decide
from tests.support.federations.tallies import DELEGATE, Tree, found_commune, found_federation
from tests.support.replication.log_writing import enrol_device, revoke_device

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}


class Scene:
    """Mill in District in Region, which asks for a roofer, and a node that has all their logs."""

    def __init__(self, store, *, region=None, district=None, others="", barn=5, **mill):
        self.region = found_federation("Region", **(region or {}))
        self.district = found_federation("District", self.region, **(district or {}))
        self.mill = found_commune("Mill", self.district, 7, **mill)
        self.others = [found_commune(name, self.district, 3) for name in others]
        self.barn = found_commune("Barn", self.region, barn)
        self.tree = Tree(self.region)
        self.ballot = self.tree.ask(ROOFERS)
        teller = self.mill.world.teller
        self.service = CouncilService(store, lambda: self.tree.now, teller.node, teller.key)

    def read(self, tier):
        """Give the node all that was said, and return its copy of a council."""
        for one in self.tree.tiers:
            self.service.submit_at_once(one.world.said)
        return self.service.councils[tier.id]

    def find_member(self, tier, place):
        return tier.council.head.persons()[tier.people[place].key]

    def find_tally(self, tier, place=1):
        home = self.read(tier)
        return find_question_standing(self.service, home, self.ballot, self.find_member(tier, place)).tally

    def find_window(self, tier):
        return find_answer_window(self.service, self.read(tier), self.read(self.region).ballot_box.ballots[self.ballot])

    def list_asked(self, tier):
        """List the places of the people, or in a federation of the seats, whose inbox has the question."""
        home = self.read(tier)
        members = [one.seat for one in tier.below] or [self.find_member(tier, at) for at in range(len(tier.people))]
        inboxes = (list_inbox_items(self.service, home, member) for member in members)
        id = format_operation_id(self.ballot)
        return [place for place, items in enumerate(inboxes) if any(one.id == id for one in items)]

    def list_items(self, tier, member):
        items = list_inbox_items(self.service, self.read(tier), member)
        return [one for one in items if one.id == format_operation_id(self.ballot)]

    def check(self, tier, place, kind, body, needs=()):
        """Return why the node refuses an operation that a member hands in, or None."""
        self.read(tier)
        rejected = check_signed(self.service, tier.world.draft(tier.people[place].device_seed(0), kind, body, needs))
        return None if rejected is None else rejected.refusal

    def answer(self, tier, *places):
        for place in places:
            tier.answer(place, self.ballot, [place % 4])


@pytest.fixture
def store(tmp_path):
    with closing(Store(tmp_path / "node.db")) as store:
        yield store


def test_a_tally_is_told_truly_from_the_question_to_its_record(store):
    scene = Scene(store)
    mill = scene.mill
    scene.answer(mill, 1, 2)
    tally = scene.find_tally(mill)
    assert (tally.state, tally.answers, tally.minimum, tally.own) == ("open", 2, 3, "given")
    assert tally.deadline == scene.find_window(mill).end == scene.tree.closing
    assert tally.terms.startswith("If at least 3 of us answer by ")
    assert ", our vote in District is shared equally among our answers. Otherwise " in tally.terms
    assert tally.terms.endswith(
        " decides. District gets all our answers together, without names. If all of us leave out an option, it can tell."
        " District may see earlier which answer is ahead."
        " If more than half of us give the same answer, it gets our whole vote."
        " District passes our answers on to Region if more than half of its communes answer."
    )

    scene.tree.close()
    tally = scene.find_tally(mill)
    assert tally.state == "short"
    assert scene.tree.closing < tally.deadline == scene.find_window(mill).end
    scene.answer(mill, 3)
    assert scene.find_tally(mill).state == "due"

    scene.tree.work()
    scene.answer(mill, 4)
    mill.answer(2, scene.ballot, [3])
    assert [scene.find_tally(mill, place).own for place in (1, 2, 4, 5)] == ["counted", "earlier", "left out", "none"]
    tally = scene.find_tally(mill)
    assert (tally.state, tally.answers, tally.deadline, tally.terms) == ("recorded", 3, None, "")
    assert scene.find_window(mill) is None

    scene.tree.count()
    assert scene.find_tally(mill).summary == "3 answers were recorded to share our vote."
    assert scene.find_tally(scene.barn).state == "none"


def test_a_tally_ends_answering_even_before_the_closing_time_by_this_clock(store):
    scene = Scene(store, region={"visibility": "public"})
    scene.answer(scene.barn, 1, 2, 3)
    assert "Anyone can read them, because Region is public." in scene.find_tally(scene.barn).terms
    scene.barn.recount(scene.ballot)
    scene.barn.world.epoch()
    assert scene.find_tally(scene.barn).state == "recorded"
    assert scene.check(scene.barn, 4, "motion.move", {"effect": scene.barn.build_answer(scene.ballot, [0])}) is not None


def test_members_are_asked_once_and_delegates_only_where_too_few_have_answered(store):
    scene = Scene(store, others="AB")
    tree = scene.tree
    scene.answer(scene.mill, 1, 2, 3)
    assert scene.list_asked(scene.mill) == [0, 4, 5, 6]
    assert scene.list_asked(scene.district) == scene.list_asked(scene.region) == []

    tree.go_to(tree.closing)
    assert scene.list_asked(scene.mill) == []
    assert scene.list_asked(scene.barn) == [0, 1, 2, 3, 4]
    assert scene.list_asked(scene.district) == [1, 2]
    assert scene.list_asked(scene.region) == [1]
    ballot = scene.read(scene.region).ballot_box.ballots[scene.ballot]
    assert is_delegate_spared(scene.service, scene.district.id, ballot), "its communes' tallies are on their way"
    tree.go_to(tree.closing + 4 * HOUR)
    assert not is_delegate_spared(scene.service, scene.district.id, ballot)

    for commune in scene.others:
        commune.answer_above(scene.ballot, [3])
    tree.work()
    district = scene.read(scene.district)
    assert not district.head.pending, "equal lists of most delegates must ask no one again"
    (motion, _) = group_instructions(district)[scene.region.id, scene.ballot]
    assert not build_motion_answer(
        scene.service, district, PeopleNames(scene.service, district), district.motions[motion]
    ).met
    assert scene.list_asked(scene.district) == []
    assert scene.list_asked(scene.region) == [1]
    tree.count()
    assert tree.find_shares(scene.district) == [(Fraction(1, 9), [1]), (Fraction(1, 9), [2]), (Fraction(7, 9), [3])]


def test_after_the_tally_no_answer_is_given_or_withdrawn_but_a_split_can_be_proposed(store):
    scene = Scene(store)
    mill = scene.mill
    first = mill.answer(0, scene.ballot, [0])
    scene.answer(mill, 1, 2, 3)
    assert build_progress(scene.service, scene.read(mill), first).state == "pending"
    scene.tree.close()
    scene.read(scene.district)
    assert build_progress(scene.service, scene.read(mill), first).state == "done"

    answer = mill.build_answer(scene.ballot, [1])
    refusals = [
        scene.check(mill, 0, "motion.withdraw", {"assent": first}, (first,)),
        scene.check(mill, 1, "motion.move", {"effect": answer}),
        scene.check(mill, 5, "motion.assent", {"motion": first}, (first,)),
    ]
    assert {one.rule for one in refusals} == {"answer-closed"}
    assert ["Yours is one of them." in one.message for one in refusals] == [True, True, False]
    assert scene.check(mill, 1, "motion.move", {"effect": answer | {"split": [[1, 2, [0]], [1, 2, [1]]]}}) is None

    late = mill.answer(5, scene.ballot, [1, 2])  # It was signed on another node.
    home = scene.read(mill)
    (note,) = list_answer_notes(scene.service, home, scene.find_member(mill, 5))
    assert note.words.endswith("4 answers are recorded, and share our vote equally. Yours is not one of them.")
    assert build_progress(scene.service, home, late).state == "failed"


def test_a_member_whose_devices_disagree_is_asked_again_until_the_closing_time(store):
    scene = Scene(store)
    mill = scene.mill
    enrol_device(mill.world, mill.people[1], 1)
    heads = tuple(mill.council.heads())
    for device in (0, 1):
        mill.answer(1, scene.ballot, [device], device=device, deps=heads)
    (item,) = scene.list_items(mill, scene.find_member(mill, 1))
    assert (item.kind, item.until) == ("instruct-again", scene.tree.closing)


def test_an_answer_stays_counted_when_its_phone_is_replaced_after_the_tally(store):
    scene = Scene(store)
    mill = scene.mill
    scene.answer(mill, 1, 2)
    first = mill.answer(3, scene.ballot, [3])
    scene.tree.close()
    enrol_device(mill.world, mill.people[1], 1)
    revoke_device(mill.world, mill.people[1], 0)
    mill.world.say(mill.people[3], "motion.withdraw", {"assent": first}, (first,))
    assert [scene.find_tally(mill, place).own for place in (1, 3)] == ["counted", "earlier"]
    assert find_item_fate(scene.service, scene.read(mill), scene.ballot, scene.find_member(mill, 1)).fate == "confirmed"


def test_latecomers_are_promised_no_time_that_the_next_answer_takes_away(store):
    scene = Scene(store)
    scene.answer(scene.mill, 1, 2)
    scene.tree.close()
    assert scene.find_tally(scene.mill).terms.startswith("As soon as 3 of us have answered, answering closes")
    (item,) = scene.list_items(scene.mill, scene.find_member(scene.mill, 4))
    assert "Answering closes as soon as enough have" in item.says


def test_a_delegate_who_has_to_step_in_is_notified_at_once_in_a_middle_tier_too(store):
    scene = Scene(store)
    scene.tree.go_to(scene.tree.closing + 1)
    items = [*scene.list_items(scene.region, scene.barn.seat), *scene.list_items(scene.district, scene.mill.seat)]
    assert [one.urgency for one in items] == [2, 2]


@pytest.mark.parametrize("is_recorded", [False, True])
def test_members_read_what_a_departure_below_the_minimum_size_does_to_their_lists(store, is_recorded):
    scene = Scene(store)
    mill = scene.mill
    charter = mill.council.charter.data() | {"size": {"min": 7, "max": 50, "reason": "a test"}}
    decide(mill.world, mill.people, {"kind": "charter", "charter": charter, "replaces": mill.council.charter.digest()})
    scene.answer(mill, 1, 2, 3)
    if is_recorded:
        scene.tree.close()
    leave(mill.world, mill.people[6])
    mill.world.epoch()
    words = describe_lack_of_force(scene.service, scene.read(mill), scene.ballot)
    if is_recorded:
        assert (words, scene.find_window(mill), scene.find_tally(mill).own) == (None, None, "counted")
    else:
        assert words.startswith("There are too few members in Mill")


def test_a_commune_of_two_is_not_told_to_wait_for_a_third_answer(store):
    scene = Scene(store, barn=2)
    scene.answer(scene.barn, 0, 1)
    scene.tree.close()
    assert scene.find_tally(scene.barn).summary == "We are too few to share our vote. That takes 3 members."


def test_the_delegate_is_not_said_to_decide_where_blank_answers_take_her_place(store):
    scene = Scene(store, barn=7)
    for place in (1, 2, 3):
        scene.mill.answer(place, scene.ballot, [])
    assert " decides." in scene.find_tally(scene.mill).terms, "a middle tier passes over a blank lead"
    for place in (1, 2, 3):
        scene.barn.answer(place, scene.ballot, [])
    assert "Otherwise we do not vote." in scene.find_tally(scene.barn).terms


def test_members_and_delegates_read_that_delegates_can_overrule_lists_where_communes_lack_the_last_word(store):
    scene = Scene(store, district={"endorsement": None}, others="AB")
    scene.answer(scene.mill, 1, 2, 3)
    warning = "If enough delegates in District give the same answer, it counts instead."
    assert scene.find_tally(scene.mill).terms.endswith(warning)
    assert find_question_standing(scene.service, scene.read(scene.district), scene.ballot).tally.terms.endswith(warning)
    scene.tree.close()
    for commune in scene.others:
        commune.answer_above(scene.ballot, [0])
    assert scene.find_tally(scene.mill).summary.startswith("The delegates in District have decided its vote, so it")
    assert scene.find_window(scene.mill) is None
    scene.tree.count()
    assert scene.tree.find_shares(scene.district) == [(1, [0])]


@pytest.mark.parametrize("is_made_up", [False, True])
def test_members_are_told_if_a_middle_tier_has_too_few_answers_to_pass_theirs_on(store, is_made_up):
    scene = Scene(store, others="AB")
    tree = scene.tree

    def read_notes():
        notes = list_answer_notes(scene.service, scene.read(scene.mill), scene.find_member(scene.mill, 1))
        return " ".join(one.words for one in notes)

    scene.answer(scene.mill, 1, 2, 3)
    tree.cast(scene.barn, [0])
    tree.close()
    assert "Too few" not in read_notes(), "other communes' tallies can be on their way"
    tree.go_to(tree.closing + 4 * HOUR)
    assert "Too few communes in District have answered" in read_notes()
    if is_made_up:
        scene.others[0].answer_above(scene.ballot, [0])
        assert "Too few" not in read_notes()
    tree.count()
    assert bool(tree.find_shares(scene.district)) == is_made_up
    assert ("District did not pass our answers on" in read_notes()) != is_made_up


@pytest.mark.parametrize("end", ["passed on", "dropped", "overruled"])
def test_an_answer_is_only_called_counted_once_the_result_has_its_tally(store, tmp_path, end):
    scene = Scene(store, others="AB", district={"endorsement": None} if end == "overruled" else None)
    mill = scene.mill
    first = mill.answer(1, scene.ballot, [1])
    scene.answer(mill, 2, 3)
    scene.tree.cast(scene.barn, [0])
    scene.tree.close()

    def read_fate():
        progress = build_progress(scene.service, scene.read(mill), first)
        return progress.fate, progress.answer.words

    assert read_fate() == ("confirmed", "Your 'Birk' was received.")
    for commune in () if end == "dropped" else scene.others:
        commune.answer_above(scene.ballot, [0])
    scene.tree.count()
    if end == "passed on":
        assert read_fate() == ("counted", "Your 'Birk' was counted.")
    else:
        assert read_fate() == ("omitted", "Your 'Birk' was received, but not counted.")
    (stand,) = list_part_standings(scene.service, scene.read(mill))
    assert ("its vote was shared" in " ".join(stand.seat.words)) == bool(stand.seat.vote) == (end == "passed on")
    notes = [one.words for one in list_answer_notes(scene.service, scene.read(mill), scene.find_member(mill, 1))]
    assert (
        notes
        == {
            "passed on": [],
            "dropped": ["District did not pass our answers on, because too few of its communes answered."],
            "overruled": ["Our vote was to be shared among 3 answers, but that was not counted."],
        }[end]
    )

    with closing(Store(tmp_path / "laptop.db")) as own:
        laptop = CouncilService(own, lambda: scene.tree.now, bytes(32))
        laptop.submit_at_once([*scene.district.world.said, *mill.world.said])
        home = laptop.councils[mill.id]
        assert build_progress(laptop, home, first).answer.words == "Your answer was received."
        words = describe_our_share(find_our_share(laptop, home, scene.ballot, None), PeopleNames(laptop, home).language)
    assert words == "Our vote was to be shared among 3 answers. This computer cannot see whether that was counted."


def test_the_tally_of_a_commune_that_is_suspended_afterwards_is_not_called_counted(store):
    scene = Scene(store, others="AB", district={"endorsement": None})
    mill = scene.mill
    scene.answer(mill, 1, 2, 3)
    for option, commune in enumerate(scene.others):
        commune.answer_above(scene.ballot, [option])
    scene.tree.close()
    world = scene.district.world
    motion = world.move(mill.people[0], {"kind": "suspend", "seat": mill.seat, "suspended": True}, device=DELEGATE)
    for commune in scene.others:
        world.assent(commune.people[0], motion, device=DELEGATE)
    world.epoch()
    scene.tree.count()
    assert scene.tree.find_shares(scene.district) == [(Fraction(1, 2), [0]), (Fraction(1, 2), [1])]
    assert find_item_fate(scene.service, scene.read(mill), scene.ballot, scene.find_member(mill, 1)).fate == "omitted"


def test_an_answer_that_led_is_not_called_uncounted_when_the_tally_is_lost(store):
    scene = Scene(store, barn=9)
    barn = scene.barn
    for place, choice in enumerate([[0], [0], [0], [1]], 1):
        barn.answer(place, scene.ballot, choice)
    scene.tree.work()
    barn.recount(scene.ballot)
    barn.world.epoch()
    barn.is_off = True
    scene.tree.count()
    assert scene.tree.find_shares(barn) == [(1, [0])]
    members = [scene.find_member(barn, place) for place in (1, 4)]
    fates = [find_item_fate(scene.service, scene.read(barn), scene.ballot, one).fate for one in members]
    assert fates == ["confirmed", "omitted"]


def test_a_delegates_vote_under_a_tally_is_not_called_instructed(store):
    scene = Scene(store)
    scene.answer(scene.barn, 1, 2, 3)
    scene.tree.cast(scene.barn, [0])
    scene.tree.count()
    (vote,) = scene.tree.ballot.casts
    assert build_progress(scene.service, scene.read(scene.region), vote).fate == "shared"


@pytest.mark.parametrize("old", ["Mill", "District", "Region"])
def test_under_older_rules_members_read_that_lists_are_advice_and_who_has_to_move(store, old):
    rules = {name: {"rules": "folkmoot/9"} if name == old else {} for name in ("Mill", "District", "Region")}
    scene = Scene(store, region=rules["Region"], district=rules["District"], **rules["Mill"])
    mill = scene.read(scene.mill)
    words = describe_lack_of_force(scene.service, mill, scene.ballot)
    assert words.startswith(f"Under the older rules of {old}, answers that differ are only advice for the delegate.")
    assert find_question_standing(scene.service, mill, scene.ballot) is None
    assert scene.list_asked(scene.district) == [0]


@pytest.mark.trio
@pytest.mark.parametrize("lie", [{}, {"options": ["Birk", "Adler", "Cato", "Dorn"]}, {"rule": "score/1"}])
async def test_a_laptop_without_the_log_above_takes_the_question_from_a_teller_unless_it_is_altered(
    store, tmp_path, lie
):
    scene = Scene(store)
    mill = scene.mill
    scene.answer(mill, 1)
    told = scene.read(mill)

    async def ask(_, id):
        report = json.loads(await build_report(VisitorView(scene.service), told, id))
        if id is not None:
            report["title"] = "Another title"
            report["route"]["question"] |= lie
        return mill.world.teller.node, json.dumps(report).encode()

    with closing(Store(tmp_path / "laptop.db")) as own:
        laptop = CouncilService(own, lambda: scene.tree.now, bytes(32))
        laptop.submit_at_once([*scene.district.world.said, *mill.world.said])
        home = laptop.councils[mill.id]
        turns = [await fetch_reported_turns(laptop, ask, home, scene.find_member(mill, place)) for place in (1, 2)]
    asked = [] if lie else [("?", scene.tree.closing)]
    assert [[(one.title, one.until) for one in listed] for listed in turns] == [[], asked]


def test_a_delegates_list_is_not_awaited_where_no_tally_counts(store):
    scene = Scene(store, region={"rules": "folkmoot/9"})
    scene.mill.answer_above(scene.ballot, [0])
    home = scene.read(scene.district)
    (motion,) = home.pending().motions
    progress = build_progress(scene.service, home, motion)
    assert (progress.state, progress.rule) == ("failed", "without-effect")
