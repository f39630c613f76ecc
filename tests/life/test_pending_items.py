"""Tests of the requests to members at the end of simulated stories in which two features interact."""

from collections import Counter

import pytest

from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.features.meeting.queries import get_stage
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.members.consequences import list_absence_consequences
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.discussion.proposals import build_proposal_line
from folkmoot.views.queries.motions.decision_status import find_end_reason
from folkmoot_protocol.council.household.rota_lists import list_shifts
from tests.life.ballots import ask
from tests.life.commune import DAY
from tests.life.life_events import leave
from tests.life.stories import commune_after

TOLD = {
    "the proposer of a rota with shifts for a former member is asked for a new one": (
        "Ada task; Ada list_; Dov leave",
        {"Ada": "relist"},
    ),
    "tonight's cook has left, and the others are asked": (
        "Ada task; Ada list_; Ben agree 2; Cyd agree 2; Dov leave; Ada a_day - 1",
        {"Ada": "free"},
    ),
    "the others are told that there is no treasurer after the founder leaves": (
        "Ben buy; Ada leave",
        {"Cyd": "keeper", "Dov": "keeper"},
    ),
    "the others are invited to join a new order": ("Ada offer", {"Ben": "offered", "Dov": "offered"}),
    "the organiser of an order is told when a member disputes his share": (
        "Ada offer; Ben join 1; Ada send 1; Ada bill 1; Ben no 4",
        {"Ada": "gone"},
    ),
    "the organiser of an order is asked for a new bill after withdrawing the first": (
        "Ada offer; Ben join 1; Ada send 1; Ada bill 1; Ben no 4; Ada bill_back 1",
        {"Ada": "bill"},
    ),
    "the member who recorded hours is told when they are disputed": ("Ada help_ Ben; Ben no 1", {"Ada": "unsaid"}),
    "the buyer is told when the treasurer disputes a purchase": (
        "Ada office Ben; Cyd agree 1; Dov agree 1; Ada buy; Ben no 4",
        {"Ada": "untold"},
    ),
    "everyone is asked for a new delegate after the delegate leaves": (
        "Ben leave",
        {"Ada": "speaker", "Cyd": "speaker", "Dov": "speaker"},
    ),
    "a delegate is told that his lost phone could still act in the federation": ("Ben new_phone", {"Ben": "speaker"}),
    "the others are asked when a member proposes a different answer to the federation": (
        "Ada asks; Ada tell 1; Ben tell 1; Cyd tell 1; Dov tell 1 1",
        {"Ada": "instruct", "Cyd": "instruct"},
    ),
    "a meeting stays scheduled after its organiser leaves": (
        "Ada call_us - 2; Ada leave",
        {"Ben": "called", "Cyd": "called", "Dov": "called"},
    ),
    "a postponed meeting stays scheduled although an offline member held it alone": (
        "Ada call_us; Dov part; Ada put_off 1 2; Dov a_day; Dov begin 1; Dov end 1; Dov meet",
        {"Ben": "called", "Cyd": "called", "Dov": "called"},
    ),
    "members are asked whether they met while the server was off": (
        "Ada call_us; Ben off; Ben a_day - 1; Ben on",
        {"Ada": "unheld", "Ben": "unheld", "Dov": "unheld"},
    ),
    "the chair loses his phone, and returns to the meeting with a new one": (
        "Ada call_us; Ben a_day; Ben begin 1; Ben new_phone",
        {"Ada": "meeting", "Ben": "meeting", "Dov": "meeting"},
    ),
    "no one is asked the questions of a federation that the commune has left": (
        "Ada asks; Ada leave_valley; Ben agree 2; Cyd agree 2",
        {"Ada": "", "Ben": "", "Cyd": "", "Dov": ""},
    ),
    "no one is asked to choose a delegate to a federation that the commune has left": (
        "Dov speak_in_valley; Ada leave_valley; Ben agree 2; Cyd agree 2",
        {"Ada": "", "Ben": "", "Cyd": ""},
    ),
    "no one is asked for a new rota after the last task is removed": (
        "Ada task; Ada list_; Dov leave; Ben drop_task",
        {"Ada": ""},
    ),
    "no one is asked to make a rota from the offered hours after the last task is removed": (
        "Ada task; Ada ask_hours; Ada vote 2; Ben vote 2; Cyd vote 2; Dov vote 2; Ben drop_task; Ada a_day - 2",
        {"Ada": ""},
    ),
}
"""Situation -> a story of four people in a federation, and the kind of request that each person then finds on the page
"Now".

An empty kind means that the person finds none.
"""


@pytest.mark.slow
@pytest.mark.parametrize(("steps", "told"), TOLD.values(), ids=TOLD)
def test_only_the_right_members_are_asked(steps: str, told: dict[str, str]) -> None:
    c = commune_after(steps, above=True)
    for name, kind in told.items():
        assert ({kind} if kind else set()) <= {one.kind for one in c.now(name)}, name
        assert kind or not {"instruct", "motion", "relist", "list"} & {one.kind for one in c.now(name)}


@pytest.mark.parametrize(
    "steps",
    [
        "Ada recall Ben; Ben leave",
        "Ben leave; Cyd speak_in_valley; Ada agree 2; Cyd leave",
        "Cyd speak_in_valley; Ada leave_valley; Ben agree 2; Cyd agree 2; Dov agree 2",
    ],
    ids=[
        "the recall of a delegate who has left",
        "the candidacy of a member who has left",
        "a candidacy for a federation that the commune has left",
    ],
)
def test_outdated_questions_about_a_parent_council_disappear(steps: str) -> None:
    c = commune_after(steps, 5, above=True)
    assert {one.kind for name in c.here() for one in c.now(name)} <= {"speaker"}


@pytest.mark.parametrize(
    ("steps", "why"),
    [
        ("Ben leave", "no one represents us there now"),
        ("Cyd speak_in_valley; Ada agree 1; Dov agree 1", "someone else represents us there now"),
        ("Ada leave_valley; Ben agree 1; Cyd agree 1", "we have since left that council"),
    ],
)
def test_an_ended_mandate_has_the_right_reason(steps: str, why: str) -> None:
    c = commune_after(steps, above=True)
    first = next(one for one in c.council.settled.values() if one[1]["kind"] == "mandate")
    assert find_end_reason(c.council, PeopleNames(c.shelf, c.council), *first) == why


def test_members_are_notified_when_their_delegate_is_away() -> None:
    c = commune_after("Ada asks; Ben away", above=True)
    (item,) = c.now("Ada")
    assert "our delegate there is away" in describe_pending_item(item, Reader(c.world.clock)).words
    me, above = c.member("Ben"), [c.valley.world.council]
    (warning,) = list_absence_consequences(c.council, PeopleNames(c.shelf, c.council), me, above)
    assert warning.words.startswith(
        "You represent us in The valley. While you are away, our vote there will be missing"
    )


def test_status_of_a_rejected_text_reports_the_vote() -> None:
    c = commune_after(
        "Ada propose; Ben ask_text 1; Ada vote 2 1; Ben vote 2 1; Cyd vote 2 1; Dov vote 2 1; Ada a_day - 2"
    )
    proposal = c.council.discussion.proposals[c.made[1]]
    shown = build_proposal_line(
        c.shelf, c.council, ProposalStatuses(c.shelf, c.council, PeopleNames(c.shelf, c.council)), proposal
    )
    assert describe_proposal_status(shown, Reader(c.world.clock)).words == (
        "We voted on this text, and too few of us were in favour."
    )


def test_a_member_who_rejoins_keeps_her_vote() -> None:
    c = commune_after("Ada ask; Ben vote 1; Ben leave; Ada invite; Ada agree 4; Cyd agree 4; Cyd vote 1")
    assert c.now("Ben") == []
    c.pass_by(3 * DAY)
    result = build_result_line(c.council, PeopleNames(c.shelf, c.council), c.council.ballot_box.ballots[c.made[1]])
    assert (result.voted, result.people, result.answers["yes"]) == (2, 4, "2")


def test_minutes_can_be_written_if_the_hall_was_off_during_the_meeting() -> None:
    c = commune_after("Ada call_us; Ben off; Ben a_day - 1; Ben on; Cyd write_minutes 1")
    (meeting,) = c.council.meetings.all()
    assert get_stage(meeting, c.world.clock) == "held"
    assert [turn.kind for name in c.here() for turn in c.now(name)] == [], "nobody is asked any more whether they met"


def test_texts_decided_before_a_meeting_leave_its_agenda() -> None:
    def list_agenda_kinds(story: str) -> list[str]:
        c = commune_after(story)
        return [one.sort for one in build_agenda(c.shelf, c.council, c.world.clock, Reader(c.world.clock))]

    story = "Ada call_us - 2; Ben propose; Cyd bring_up; Ada a_day; Ada agree 2"
    assert list_agenda_kinds(story) == ["text", "point"]
    assert list_agenda_kinds(f"{story}; Cyd agree 2") == ["point"]


def test_the_rota_respects_offered_hours_after_members_left() -> None:
    c = commune_after(
        "Ada task; Ada ask_hours; Ada vote 2; Ben vote 2; Cyd vote 2; Dov vote 2; Cyd leave; Dov leave; Ada a_day - 2; Ada list_month; Ben agree 10"
    )
    shift_counts = Counter(one.who for one in list_shifts(c.council))
    # A shift takes two hours, and each member offered at most six.
    assert shift_counts == {c.member("Ada"): 3, c.member("Ben"): 3, None: 1}


def test_a_vote_with_an_empty_class_can_be_shown() -> None:
    c = commune_after("Ada rules - 8; Ben agree 1; Cyd agree 1")
    (alone,) = (one for one in c.here() if c.member(one) == min(c.council.head.members))
    leave(c, alone, b"", 0)
    c.epoch()
    vote = ask(c, c.here()[0], b"", 0)
    c.epoch()
    shown = build_ballot_answer(c.shelf, c.council, c.council.ballot_box.ballots[vote])
    assert [(one.people, one.weight) for one in shown.classes] == [(0, "0"), (3, "1")]


def test_a_vote_that_ends_in_ten_years_does_not_shelve_a_text() -> None:
    def list_kinds(story: str) -> set[str]:
        return {item.kind for item in commune_after(story).now("Cyd")}

    assert list_kinds("Ada propose; Ben ask_text 1") == {"vote"}
    assert list_kinds("Ada propose; Ben ask_for_years 1") == {"vote", "proposal"}
