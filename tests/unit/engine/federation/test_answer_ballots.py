"""The ballots by which tellers pass a yes-or-no vote down, and the other tellers' check of them."""

from functools import partial

import pytest
from msgspec.structs import replace

from folkmoot.engine.councils.passed_questions import TIER_TITLE, list_answer_deadlines
from folkmoot.engine.councils.question_words import (
    MAX_CARRIED_BYTES,
    OMISSION_MARK,
    QuestionWords,
    format_words,
    read_carried_words,
)
from folkmoot.engine.tellers.relayed_questions import check_with_parent
from folkmoot.formats.parsing.effect_sheet import format_sheet, parse_sheet
from folkmoot.views.messages.federation.waiting_details import write_ballot_sheet
from folkmoot.views.queries.federation.requested_instructions import describe_instruct_effect
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import MAX_INLINE
from tests.support.councils.real_charters import DAY, HOUR, PLAIN
from tests.support.councils.small_councils import attachment
from tests.support.federations.answering_tiers import (
    MARGIN,
    MINUTE,
    TEXT,
    TITLE,
    Tier,
    Witness,
    build_instruction,
    found_tiers,
    run_tower,
    seat_tiers,
)
from tests.support.harness.built_once import built_once
from tests.support.harness.step_counter import count_instructions

pytestmark = [pytest.mark.trio, pytest.mark.slow]

WORDS = QuestionWords("Tier 1", TITLE, "", TEXT)
LONG_TEXT = "A ferry. " * (MAX_INLINE // 8)
CUT_TEXT = LONG_TEXT[:MAX_CARRIED_BYTES] + OMISSION_MARK
FOUR = {"liar": "silent"}
LASTS = 10 * DAY
HASTY = {"notice": 2 * 86_400}
"""The terms of a top tier whose tellers accept a vote that is too short for the tiers below."""


@built_once
def build_tiers(terms):
    tiers = seat_tiers(found_tiers(*terms))
    for tier in tiers:
        tier.tasks = []  # They cannot be pickled, and the nodes start their own.
    return tiers


@pytest.fixture
def run(tmp_path):
    """Run tiers with these terms, from the lowest up."""
    return lambda *terms: run_tower(tmp_path, build_tiers(terms))


def list_choices(tier, question):
    return sorted(one.body.effect["split"][0][2] for one in tier.list_answer_ballots(question))


def list_words(tier, question):
    ballots = tier.list_answer_ballots(question)
    return [read_carried_words(tier.service, one).words for one in ballots if one.body.text is not None]


def open_answer(tier, question, *texts, by=None, choice="yes", shift=0, why=None, **more):
    """Open a ballot on an answer to the parent's own question, by default as the last teller, with the usual terms."""
    parent = tier.parents[0]
    deadline = parent.council.ballot_box.ballots[question].body.deadline - MARGIN + shift
    effect = build_instruction(parent, question, choice) | ({} if why is None else {"why": why})
    return tier.open(by, deadline, *(texts or [TIER_TITLE]), effect=effect, **more)


def check(tier, ballot):
    return check_with_parent(tier.service, tier.council.ballot_box.ballots[ballot])


def answer(tier, question, choice, by=(0, 1)):
    for number in by:
        tier.decide_in_commune(number, build_instruction(tier, question, choice))


def erase(tier, operation, index):
    tier.agree({"kind": "erase", "operation": operation, "attachment": index}, range(3), operation)


class _NodeWithAttachment:
    """Another teller's node: it has the same logs, and one more attachment."""

    def __init__(self, service, place, content):
        self._service = service
        self._place = place
        self._content = content

    def __getattr__(self, name):
        return getattr(self._service, name)

    def find_attachment(self, *place):
        return self._content if place == self._place else self._service.find_attachment(*place)


def propose(tier, title, text):
    contents = (attachment(title), attachment(text))
    return tier.sign(tier.get_seed(0), "proposal.open", {"title": 0, "text": 1}, contents=contents)


async def test_each_tier_gets_one_ballot_for_each_choice_with_the_words_and_an_earlier_deadline(run, mock_clock):
    async with run({}, FOUR, {}) as tower:
        end = tower.now + LASTS
        question = tower.ask(LASTS, LONG_TEXT, question={"rule": "consent/1"})
        await tower.wait(2 * HOUR)
        for distance, tier in enumerate(tower.tiers[1::-1], 1):
            assert list_choices(tier, question) == ["abstain", "agree", "block", "disagree"]
            assert len(tier.council.ballot_box.running) == 4
            assert {one.body.deadline for one in tier.list_answer_ballots(question)} == {end - distance * MARGIN}
            assert list_words(tier, question) == [QuestionWords("Tier 2", TITLE, "", CUT_TEXT)]


async def test_the_words_include_the_text_that_the_vote_would_adopt_and_its_effect(run, mock_clock):
    async with run({}, {}, {}) as tower:
        top = tower.top
        texts = (attachment("Ferry rules"), attachment("No goats."))
        text = top.sign(top.get_seed(0), "proposal.open", {"title": 0, "text": 1}, contents=texts)
        await tower.wait(top.council.charter.durations.discussion * 1000 + MINUTE)
        effect = {"kind": "adopt", "proposal": text, "version": text}
        question = tower.ask(LASTS, effect=effect, proposal=text, pins=[text], needs=(text,))
        await tower.wait()
        (words,) = list_words(tower.tiers[0], question)
        assert words.text == f"{TEXT}\n\nFerry rules\n\nNo goats."
        assert parse_sheet(words.sheet).effect == read_effect(effect)


@pytest.mark.parametrize(("delay", "ballots"), [(30 * MINUTE, 3), (3 * HOUR, 4)])
async def test_a_teller_waits_an_hour_for_a_long_text_and_adds_it_if_it_comes_later(run, mock_clock, delay, ballots):
    async with run({}, {}) as tower:
        valley = tower.tiers[0]
        valley.gets_long_texts = False
        question = tower.ask(LASTS, LONG_TEXT)
        await tower.wait(delay)
        assert ("yes" in list_choices(valley, question)) == (delay > HOUR)
        assert not list_words(valley, question)
        valley.gets_long_texts = True
        await tower.wait()
        assert list_words(valley, question) == [WORDS._replace(text=CUT_TEXT)]
        assert len(list_choices(valley, question)) == ballots


async def test_a_long_title_and_a_long_annex_are_cut_between_characters_and_marked(run, mock_clock):
    async with run({}, FOUR, {}) as tower:
        top = tower.top
        annex = propose(top, "Annex", "€" * MAX_CARRIED_BYTES)
        title = "€" * MAX_CARRIED_BYTES
        question = top.open(0, tower.now + LASTS, title, "Why", question=PLAIN, pins=[annex], needs=(annex,))
        full = tower.ask(LASTS, "x" * MAX_CARRIED_BYTES)
        await tower.wait(2 * HOUR)
        for tier in tower.tiers[:2]:
            (words,) = list_words(tier, question)
            assert words.title == "€" * 10_922 + OMISSION_MARK
            assert words.text == "Why\n\nAnnex\n\n" + "€" * 10_918 + OMISSION_MARK
            assert words.is_incomplete
            assert [one.is_incomplete for one in list_words(tier, full)] == [False]


async def test_an_erased_annex_hides_neither_the_question_nor_another_annex(run, mock_clock):
    async with run({}, {}) as tower:
        valley, top = tower.tiers
        pins = sorted([erased := propose(top, "Costs", "Nothing."), propose(top, "Rules", "No goats.")])
        valley.is_cut_off = True
        question = tower.ask(LASTS, pins=pins, needs=pins)
        await tower.wait()
        top.sign(top.get_seed(0), "talk.erase", {"operation": erased, "attachments": [1]}, (erased,))
        valley.is_cut_off = False
        await tower.wait(2 * HOUR)
        (words,) = list_words(valley, question)
        assert words.is_incomplete
        assert words.text.startswith(TEXT)
        assert "No goats." in words.text
        assert "Nothing." not in words.text


async def test_annexes_are_left_out_after_an_hour_and_added_when_all_have_arrived(run, mock_clock):
    async with run({}, FOUR, {}) as tower:
        valley, region, top = tower.tiers
        region.gets_long_texts = False
        pins = sorted([propose(top, "Costs", LONG_TEXT), propose(top, "Rules", "No goats.")])
        question = tower.ask(LASTS, pins=pins, needs=pins)
        await tower.wait(30 * MINUTE)
        assert not list_words(region, question)
        await tower.wait(2 * HOUR)
        bare = WORDS._replace(origin="Tier 2", text=TEXT + OMISSION_MARK)
        assert list_words(region, question) == list_words(valley, question) == [bare]
        region.gets_long_texts = True
        await tower.wait(2 * HOUR)
        for tier in (region, valley):
            (added,) = set(list_words(tier, question)) - {bare}
            assert "Costs" in added.text


@pytest.mark.parametrize("having", [0, 1, 2, 3])
async def test_tellers_of_whom_only_some_have_an_annex_accept_a_ballot_with_the_words(run, mock_clock, having):
    """The fourth teller is silent. Each of the others judges and opens by what has reached it."""
    async with run(FOUR, {}) as tower:
        valley, top = tower.tiers
        valley.gets_long_texts = False
        annex = propose(top, "Costs", LONG_TEXT)
        question = tower.ask(LASTS, pins=[annex], needs=(annex,))
        await tower.wait(0)
        whole = WORDS._replace(text=f"{TEXT}\n\nCosts\n\n{LONG_TEXT}"[:MAX_CARRIED_BYTES] + OMISSION_MARK)
        content = next(one for one in top.world.said if one.operation.id == annex).contents[1]
        informed = _NodeWithAttachment(valley.service, (top.id, annex, 1), content)
        for number, teller in enumerate(valley.world.tellers[:having]):
            compare = partial(check_with_parent, informed)
            witness = Witness(valley)
            valley.tasks[number] = TellerTasks(valley.council, teller.seed, witness, check_relay=compare)
        if having:
            open_answer(valley, question, TIER_TITLE, format_words(whole))
        await tower.wait(2 * HOUR)
        assert list_words(valley, question) == [whole if having > 1 else WORDS._replace(text=TEXT + OMISSION_MARK)]


async def test_a_question_whose_text_was_erased_is_passed_down_without_words(run, mock_clock):
    async with run({}, {}, {}) as tower:
        valley, region, top = tower.tiers
        region.is_cut_off = True
        question = tower.ask(LASTS)
        await tower.wait()
        erase(top, question, 1)
        await tower.wait()
        region.is_cut_off = False
        await tower.wait(2 * HOUR)
        for tier in (region, valley):
            assert (list_choices(tier, question), list_words(tier, question)) == (["abstain", "no", "yes"], [])
        assert check(region, open_answer(region, question, TIER_TITLE, format_words(WORDS))) is False


async def test_words_that_a_middle_tier_erased_stay_erased_and_answers_still_count(run, mock_clock):
    async with run({}, {}) as tower:
        valley = tower.tiers[0]
        question = tower.ask(LASTS)
        await tower.wait()
        (ballot,) = (one for one in valley.list_answer_ballots(question) if one.body.text is not None)
        answer(valley, question, "yes")
        erase(valley, ballot.id, ballot.body.text)
        await tower.wait(LASTS + DAY)
        assert list_words(valley, question) == [None]
        assert tower.count(question) == "yes"


async def test_tellers_wait_for_the_long_text_of_another_tellers_ballot_before_they_judge_it(run, mock_clock):
    async with run(FOUR, {}) as tower:
        valley = tower.tiers[0]
        valley.gets_long_texts = False
        question = tower.top.open(0, tower.now + LASTS, LONG_TEXT.strip(), LONG_TEXT, question=PLAIN)
        words = format_words(WORDS._replace(title=CUT_TEXT, text=CUT_TEXT))
        assert len(words) > MAX_INLINE
        ballot = open_answer(valley, question, TIER_TITLE, words)
        await tower.wait(2 * MINUTE)
        assert check(valley, ballot) is None
        valley.gets_long_texts = True
        await tower.wait()
        assert [one.id for one in valley.list_answer_ballots(question) if one.body.text is not None] == [ballot]


async def test_tellers_decline_false_words_and_other_terms_and_then_ask_themselves(run, mock_clock):
    async with run(FOUR, {}) as tower:
        valley = tower.tiers[0]
        question = tower.ask(LASTS)
        changes = [{"origin": "Top"}, {"title": "Sell it?"}, {"sheet": "mooteffect1"}, {"text": "It is a gift."}]
        texts = [*(format_words(WORDS._replace(**one)) for one in changes), "One line"]
        false = [open_answer(valley, question, TIER_TITLE, text) for text in texts]
        false += [
            open_answer(valley, question),
            open_answer(valley, question, "Say no!", choice="no"),
            open_answer(valley, question, TIER_TITLE, format_words(WORDS), choice="no"),
            open_answer(valley, question, choice="no", shift=1),
            open_answer(valley, question, choice="perhaps"),
            open_answer(valley, question, TIER_TITLE, format_words(WORDS), "A third attachment"),
        ]
        await tower.wait()
        assert [valley.council.ballot_box.ballots[one].refused() for one in false] == [True] * len(false)
        assert (list_choices(valley, question), list_words(valley, question)) == (["abstain", "no", "yes"], [WORDS])


async def test_words_are_compared_with_the_copy_in_the_parents_log(run, mock_clock):
    async with run(FOUR, {}, {}) as tower:
        valley, region, _ = tower.tiers
        deadline = tower.now + LASTS - 2 * MARGIN
        question = tower.ask(LASTS)
        effect = build_instruction(region, question, "yes")
        false = valley.open(None, deadline, TIER_TITLE, format_words(WORDS), effect=effect)
        await tower.wait()
        assert valley.council.ballot_box.ballots[false].refused()
        assert list_words(valley, question) == [WORDS._replace(origin="Tier 2")]


async def test_tellers_decline_a_false_sheet(run, mock_clock):
    async with run(FOUR, {}) as tower:
        valley, top = tower.tiers
        charter = top.council.charter
        effect = {"kind": "charter", "charter": charter.data() | {"purpose": "Ferries"}, "replaces": charter.digest()}
        question = tower.ask(LASTS, effect=effect)
        true = parse_sheet(write_ballot_sheet(top.service, top.council, top.council.ballot_box.ballots[question]))
        other = read_effect(effect | {"charter": charter.data() | {"purpose": "Goats"}})
        changes = [{"effect": other}, {"council": "Top"}, {"before": effect["charter"]}]
        sheets = ["", *(format_sheet(replace(true, **one)) for one in changes)]
        false = [open_answer(valley, question, TIER_TITLE, format_words(WORDS._replace(sheet=one))) for one in sheets]
        await tower.wait()
        assert [valley.council.ballot_box.ballots[one].refused() for one in false] == [True] * len(false)
        assert list_words(valley, question) == [WORDS._replace(sheet=format_sheet(true))]


async def test_tellers_decline_a_duplicate_of_their_ballot(run, mock_clock):
    async with run(FOUR, {}) as tower:
        valley = tower.tiers[0]
        question = tower.ask(LASTS)
        await tower.wait()
        copies = [
            open_answer(valley, question, choice="no"),
            open_answer(valley, question, TIER_TITLE, format_words(WORDS)),
        ]
        await tower.wait()
        assert all(valley.council.ballot_box.ballots[one].refused() for one in copies)
        assert list_choices(valley, question) == ["abstain", "no", "yes"]


@pytest.mark.parametrize(("lasts", "pause"), [(LASTS, HOUR), (3 * DAY + MARGIN + 40 * MINUTE, 21 * MINUTE)])
async def test_a_declined_ballot_is_opened_again_after_a_pause_and_in_time(run, mock_clock, lasts, pause):
    async with run({}, HASTY) as tower:
        valley = tower.tiers[0]
        teller = valley.tasks.pop()
        question = tower.ask(lasts)
        await tower.wait(0)
        for id in list(valley.council.ballot_box.running):
            valley.sign(teller.seed, "teller.decline", {"ballot": id, "rule": "epoch"}, (id,))
        valley.tasks.append(teller)
        await tower.wait(pause // 2)
        assert not list_choices(valley, question)
        await tower.wait(pause // 2 + MINUTE)
        assert list_choices(valley, question) == ["abstain", "no", "yes"]


async def test_a_vote_that_is_too_short_is_left_to_the_delegates_with_any_deadline(run, mock_clock):
    async with run({}, HASTY) as tower:
        valley, top = tower.tiers
        question = tower.ask(4 * DAY)
        await tower.wait()
        assert not valley.council.ballot_box.running
        assert not list_answer_deadlines(valley.service.councils, valley.council, top.id, question, tower.now)
        by_teller, by_delegate = (open_answer(valley, question, by=by, choice="no", shift=DAY) for by in (None, 0))
        answer(valley, question, "no")
        await tower.wait(5 * DAY)
        assert (valley.is_accepted(by_teller), valley.is_accepted(by_delegate)) == (False, True)
        assert tower.count(question) == "no"


async def test_no_ballot_is_accepted_in_the_last_minutes_when_reports_could_come_too_late(run, mock_clock):
    async with run({"notice": 0}, {}) as tower:
        valley = tower.tiers[0]
        question = tower.ask(LASTS)
        await tower.wait(LASTS - MARGIN - 11 * MINUTE)
        assert check(valley, open_answer(valley, question, by=0)) is True
        await tower.wait(2 * MINUTE)
        assert check(valley, open_answer(valley, question, by=1)) is False


async def test_each_of_two_parents_gets_the_answer_to_its_own_question(tmp_path, mock_clock):
    parents = Tier("East"), Tier("West")
    valley = Tier("Valley", *parents)
    valley.seat(communes=3)
    for parent in parents:
        parent.seat(valley, communes=2)
    async with run_tower(tmp_path, [valley, *parents]) as tower:
        questions = [
            one.open(0, tower.now + days * DAY, TITLE, question=PLAIN)
            for one, days in zip(parents, (6, 8), strict=True)
        ]
        await tower.wait()
        assert [list_words(valley, one)[0].origin for one in questions] == ["East", "West"]
        answer(valley, questions[0], "yes")
        answer(valley, questions[1], "no")
        await tower.wait(9 * DAY)
        assert [valley.find_answer(one, 0) for one in questions] == ["yes", None]
        assert [valley.find_answer(one, 1) for one in questions] == [None, "no"]


@pytest.mark.parametrize(
    ("region", "top"),
    [({}, {"visibility": "members"}), ({"rules": "folkmoot/7"}, {}), ({"endorsement": None}, {})],
    ids=["a closed debate", "older rules", "no endorsement"],
)
async def test_nothing_is_passed_down_by_itself_through(run, mock_clock, region, top):
    async with run({}, region, top) as tower:
        question = tower.ask(LASTS)
        await tower.wait()
        own = open_answer(tower.tiers[1], question, by=0)
        await tower.wait()
        assert list(tower.tiers[1].council.ballot_box.running) == [own]
        assert tower.tiers[1].is_accepted(own)
        assert not tower.tiers[0].council.ballot_box.running


async def test_a_choice_among_options_is_not_passed_down(run, mock_clock):
    async with run({}, {}) as tower:
        question = tower.ask(LASTS, question={"rule": "approval/1", "options": ["Ferry", "Bridge"]})
        await tower.wait()
        assert tower.top.is_accepted(question)
        assert not tower.tiers[0].council.ballot_box.running


async def test_an_endorsement_is_relayed_and_gets_no_answer_ballots(run, mock_clock):
    async with run({}, {}) as tower:
        valley, top = tower.tiers
        top.agree({"kind": "join", "parent": bytes(32)}, range(3))
        await tower.wait()
        assert [one.endorsing for one in valley.council.ballot_box.running.values()] == [True]


async def test_a_delegate_cannot_put_her_own_reasons_into_the_federations_answer(run, mock_clock):
    async with run({}, {}) as tower:
        valley = tower.tiers[0]
        question = tower.ask(LASTS)
        ballot = open_answer(valley, question, by=2, why="Their treasurer has paid us.")
        valley.cast(ballot, "yes", [2])
        answer(valley, question, "yes")
        await tower.wait(LASTS + DAY)
        assert valley.is_accepted(ballot)
        assert tower.count(question) == "yes"
        entries = [entry for link in valley.council.branch.links for entry in link.effects]
        assert [entry.get("why") for entry in entries if entry["kind"] == "instruct"] == [None]


@pytest.mark.parametrize("lasts", [LASTS, 4 * DAY], ids=["with the tellers' ballots", "without"])
async def test_the_communes_answers_count_under_no_words_of_a_delegate(run, mock_clock, lasts):
    async with run({}, HASTY) as tower:
        valley = tower.tiers[0]
        question = tower.ask(lasts)
        await tower.wait()
        text = propose(valley, "Sell the hall", "For one coin.")
        terms = {"by": 0, "shift": 0 if lasts == LASTS else DAY}
        worded = [
            open_answer(valley, question, "Sell the hall?", **terms),
            open_answer(valley, question, "Keep the hall?", choice=[0], **terms),
            open_answer(valley, question, TIER_TITLE, "And we sell the hall.", **terms),
            open_answer(valley, question, pins=[text], needs=(text,), **terms),
            open_answer(valley, question, proposal=text, needs=(text,), **terms),
        ]
        plain = open_answer(valley, question, **terms)
        assert [check(valley, one) for one in worded] == [False] * len(worded)
        await tower.wait()
        assert [one for one in (*worded, plain) if valley.is_accepted(one)] == [plain]


@pytest.mark.parametrize(("lasts", "is_allowed"), [(LASTS, False), (4 * DAY, True)])
async def test_supporters_can_back_a_proposal_for_an_answer_if_tellers_do_not_ask(run, mock_clock, lasts, is_allowed):
    async with run({"ballots": {"supporters": 2}}, HASTY) as tower:
        valley = tower.tiers[0]
        question = tower.ask(lasts)
        await tower.wait()
        text = propose(valley, "Let us answer", "Soon.")
        support = valley.sign(valley.get_seed(1), "ballot.support", {"proposal": text}, (text,))
        terms = {"proposal": text, "supports": [support], "needs": (text, support), "shift": DAY * is_allowed}
        assert check(valley, open_answer(valley, question, by=0, **terms)) is is_allowed
        assert check(valley, open_answer(valley, question, "Sell the hall?", by=0, **terms)) is False


async def test_a_ballot_on_a_choice_among_options_keeps_its_own_words_in_every_tier(run, mock_clock):
    async with run({}, {}, {}) as tower:
        valley, region, _ = tower.tiers
        question = tower.ask(LASTS, question={"rule": "approval/1", "options": ["Ferry", "Bridge"]})
        await tower.wait()
        above = open_answer(region, question, "The ferry?", "It is cheap.", by=0, choice=[0])
        await tower.wait()
        below = valley.open(0, tower.now + 5 * DAY, "The ferry?", effect=build_instruction(region, question, [0]))
        await tower.wait()
        assert (region.is_accepted(above), valley.is_accepted(below)) == (True, True)


async def test_a_yes_or_no_vote_further_up_is_recognised_and_worded_without_its_log(run, mock_clock):
    async with run({}, {}, {}) as tower:
        valley, region, top = tower.tiers
        question = tower.ask(LASTS)
        await tower.wait()
        assert top.id not in valley.service.councils
        effects = [build_instruction(region, question, choice) for choice in ("yes", "no", [0])]
        for effect in effects:
            deadline = valley.list_answer_ballots(question)[0].body.deadline
            assert check(valley, valley.open(0, deadline, "Sell the hall?", effect=effect)) is False
        described = [describe_instruct_effect(valley.service, read_effect(one)) for one in effects]
        assert described == ["yes", "no", "something"]


async def test_classes_in_the_charter_apply_to_the_tellers_ballots(run, mock_clock):
    async with run({}, {}) as tower:
        valley = tower.tiers[0]
        charter = valley.council.charter
        classes = {
            "by": "each",
            "of": [{"name": "hill", "members": [format_operation_id(valley.seats[2])]}, {"name": "rest"}],
        }
        changed = charter.data() | {"ballots": charter.data()["ballots"] | {"classes": classes}}
        valley.agree({"kind": "charter", "charter": changed, "replaces": charter.digest()}, range(3))
        await tower.wait()
        (asking,) = valley.council.ballot_box.running
        answer(valley, asking, "yes", range(3))
        await tower.wait(8 * DAY)
        assert valley.council.charter.ballots.classes is not None
        question = tower.ask(LASTS)
        await tower.wait()
        answer(valley, question, "yes")
        await tower.wait(LASTS + DAY)
        assert tower.count(question) is None


async def test_a_teller_opens_no_ballot_for_a_council_that_is_no_parent(run, mock_clock):
    async with run({}, {}) as tower:
        valley, top = tower.tiers
        top.start_tellers(top.world.teller)  # Even a teller that compares nothing with other logs declines it.
        ballot = top.open(None, tower.now + LASTS, "Coffee?", effect=build_instruction(valley, bytes(32), "yes"))
        await tower.wait()
        assert top.council.ballot_box.ballots[ballot].refused()
        assert check(top, ballot) is False


async def test_checking_a_ballot_takes_no_longer_while_other_votes_run_above(run, mock_clock):
    async with run({}, {}) as tower:
        valley = tower.tiers[0]
        question = tower.ask(LASTS)
        await tower.wait(0)
        ballot = valley.list_answer_ballots(question)[0].id
        with count_instructions() as alone:
            assert check(valley, ballot)
        for _ in range(10):
            tower.ask(LASTS)
        await tower.wait(0)
        with count_instructions() as among_others:
            assert check(valley, ballot)
        assert among_others.steps < 1.2 * alone.steps


async def test_a_hundred_votes_above_crowd_out_neither_a_real_one_nor_an_endorsement(run, mock_clock):
    async with run({}, {}) as tower:
        valley, top = tower.tiers
        junk = [top.open(one % 2, tower.now + 6 * DAY, f"Junk {one}?", question=PLAIN) for one in range(100)]
        question = top.open(2, tower.now + LASTS, TITLE, TEXT, question=PLAIN)
        await tower.wait(0)
        assert all(map(top.is_accepted, junk))
        assert (list_choices(valley, question), list_words(valley, question)) == (["abstain", "no", "yes"], [WORDS])
        valley.agree({"kind": "part", "parent": top.id}, range(3))
        await tower.wait(0)
        assert [one.accepted() for one in valley.council.ballot_box.running.values() if one.endorsing] == [True]
