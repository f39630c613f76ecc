"""Tests of pages where two features interact."""

import re
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from folkmoot.engine.councils.scheduled_returns import find_return_time, schedule_return
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.news import list_news
from folkmoot.web.pages import paper_votes
from folkmoot.web.search_index import SearchIndex
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, revoke
from tests.support.councils import farm_councils
from tests.support.councils.farm_councils import make_council
from tests.support.councils.roll_changes import enrol, rekey
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import admit, hall, membership, move_adoption, proposal_answer
from tests.support.pages.page_client import open_pages
from tests.unit.views.queries.test_assignments import DAY, date_in_days, pending_assignments, write_assignment

__all__ = ["hall"]

pytestmark = pytest.mark.trio

DAN = Person("Dan")
FARMERS = farm_councils.ADA, farm_councils.BEN, farm_councils.CYD


async def pass_motion(hall: CouncilOnNode, effect: dict[str, Any], *who: Person, needs: tuple[bytes, ...] = ()) -> None:
    motion = hall.world.move(who[0], effect, needs)
    for person in who[1:]:
        hall.world.assent(person, motion)
    await hall.settle()


def list_inbox_kinds(hall: CouncilOnNode, who: Person) -> list[str]:
    return [turn.kind for turn in list_inbox_items(hall.service, hall.council, membership(hall, who))]


async def test_a_character_that_reverses_digits_is_shown_in_title_and_text(tmp_path: Path) -> None:
    world, _ = make_council()
    proposal = world.proposal(FARMERS[0], "Spend \u202e50 euros", "Each of us pays \u202e10 euros.")
    async with open_pages(tmp_path, world) as pages:
        html = await pages.page(FARMERS[1], f"/p/{format_operation_id(proposal)}")
    assert "Spend [U+202E]50 euros" in html
    assert "pays [U+202E]10 euros" in html
    assert "\u202e" not in re.sub(r' (?:data-[\w-]+|value)="[^"]*"', "", html)  # What scripts sign stays exact.


async def test_a_paper_vote_from_a_revoked_phone_has_to_be_given_again(
    hall: CouncilOnNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Ben voted on paper through Cleo's phone, since revoked. Ada's page must not show that he has voted."""
    enrol(hall.world, BEN, BEN.device_seed(1))  # on Cleo's phone
    await hall.settle()
    ballot = await hall.open()
    hall.world.say(BEN, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=1)
    await hall.settle()
    revoke(hall.world, BEN, 1, carrier=CLEO)
    await hall.settle()
    monkeypatch.setattr(paper_votes, "render_page", lambda visit, template, place, **shown: shown)
    monkeypatch.setattr(paper_votes, "get_reader", lambda visit: Reader(0))
    visit: Any = SimpleNamespace(
        council=hall.council, service=hall.service, names=PeopleNames(hall.service, hall.council)
    )
    (paper,) = (await paper_votes.show_paper_ballots.fn(visit, format_operation_id(membership(hall, BEN))))["papers"]
    assert list_inbox_kinds(hall, BEN) == ["vote-again"]
    assert not paper.voted


async def test_a_decision_keeps_its_title_after_the_author_erases_the_text(hall: CouncilOnNode) -> None:
    """The council adopts Ada's proposal in Ben's wording. Its title is that of her first text, which she can erase."""
    bench = hall.world.proposal(ADA, "A bench")
    body = {"proposal": bench, "replaces": bench, "text": 0}
    version = hall.world.say(BEN, "proposal.amend", body, (bench,), texts=("Two benches.",))
    hall.world.assent(CLEO, move_adoption(hall, BEN, bench, version))
    await hall.settle()
    assert hall.council.head.adopted[bench].version == version
    hall.world.say(ADA, "talk.erase", {"operation": bench, "attachments": [0, 1]}, (bench,))
    await hall.settle()
    assert proposal_answer(hall, bench).title == "A bench"


async def test_a_new_version_of_an_adopted_text_is_put_to_all_members(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, move_adoption(hall, ADA, bench))
    await hall.settle()
    body = {"proposal": bench, "replaces": bench, "text": 0}
    version = hall.world.say(BEN, "proposal.amend", body, (bench,), texts=("Two benches.",))
    hall.world.move(BEN, {"kind": "adopt", "proposal": bench, "version": version, "replaces": bench}, (version,))
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) != []


async def test_members_are_not_asked_to_vote_on_an_impossible_effect(hall: CouncilOnNode) -> None:
    await admit(hall, DAN, ADA, BEN, CLEO)
    await hall.open(effect={"kind": "remove", "membership": membership(hall, DAN)})
    leave(hall.world, DAN)
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == []


async def test_members_are_not_reminded_of_decisions_that_were_set_aside(hall: CouncilOnNode) -> None:
    members = [membership(hall, ADA), membership(hall, BEN)]
    await pass_motion(
        hall, {"kind": "form", "committee": "Roads", "remit": "Repairs", "members": members}, ADA, BEN, CLEO
    )
    ballot = await hall.open(committee="Roads")
    hall.cast(ADA, ballot, "yes")
    hall.cast(BEN, ballot, "yes")
    await hall.settle()
    await hall.end(ballot)
    write_assignment(hall, BEN, ballot, does=True, by=date_in_days(hall, 1))
    await pass_motion(hall, {"kind": "overrule", "ballot": ballot}, ADA, BEN, CLEO, needs=(ballot,))
    hall.clock[0] += 2 * DAY
    assert pending_assignments(hall, BEN) == []


async def test_members_are_not_reminded_of_rejected_proposals(hall: CouncilOnNode) -> None:
    ballot = await hall.open()
    write_assignment(hall, BEN, ballot, does=True, by=date_in_days(hall, 1))  # "if you want it, I do it"
    for who in (ADA, BEN, CLEO):
        hall.cast(who, ballot, "no")
    await hall.settle()
    await hall.end(ballot)
    hall.clock[0] += 2 * DAY
    assert pending_assignments(hall, BEN) == []


async def test_a_corrected_text_keeps_its_assigned_member(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, move_adoption(hall, ADA, bench))
    await hall.settle()
    write_assignment(hall, BEN, bench, does=True, by=date_in_days(hall, 1))
    body = {"proposal": bench, "replaces": bench, "text": 0}
    version = hall.world.say(ADA, "proposal.amend", body, (bench,), texts=("A bench, painted.",))
    effect = {"kind": "adopt", "proposal": bench, "version": version, "replaces": bench}
    await pass_motion(hall, effect, ADA, BEN, needs=(version,))
    assert hall.council.head.adopted[bench].version == version
    hall.clock[0] += 2 * DAY
    assert pending_assignments(hall, BEN) == [("deed", "A bench")]


async def test_others_can_complete_the_task_of_a_departed_member(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, move_adoption(hall, ADA, bench))
    await hall.settle()
    write_assignment(hall, BEN, bench, does=True, by=date_in_days(hall, 30))
    leave(hall.world, BEN)
    await hall.settle()
    write_assignment(hall, CLEO, bench, stands="done")
    await hall.settle()
    deed = proposal_answer(hall, bench).deed
    assert deed is not None
    assert deed.stands == "done"


async def test_a_member_with_new_keys_is_asked_to_vote_again(hall: CouncilOnNode) -> None:
    """Ben's vote from the lost phone does not count, as the old keys were revoked with it."""
    ballot = await hall.open()
    first = hall.cast(BEN, ballot, "no")
    await hall.settle()
    fresh = Person("Ben", 1)
    await pass_motion(hall, rekey(hall.world, BEN, fresh), ADA, CLEO)
    assert list_inbox_kinds(hall, fresh) == ["orphaned-node", "vote-again"]
    hall.cast(fresh, ballot, "yes", revision=1, replaces=first)
    await hall.settle()
    await hall.end(ballot)
    held = hall.council.ballot_box.ballots[ballot]
    assert held.current.agreement.decided is not None
    assert [cast.choice for cast in held.counted(held.current, held.current.agreement.decided[1])] == ["yes"]


async def test_hidden_comments_are_shown_only_on_request(hall: CouncilOnNode) -> None:
    """Ben insults Ada, and the others hide his comment. The news on Ada's page and the search must not
    show its text.
    """
    bench = hall.world.proposal(ADA, "A bench")
    insult = hall.world.say(BEN, "comment.write", {"on": bench, "text": 0}, (bench,), texts=("You old fool.",))
    for who in (ADA, CLEO):
        body = {"on": insult, "hidden": True, "reason": 0}
        hall.world.say(who, "talk.hide", body, (insult,), texts=("An insult.",))
    await hall.settle()
    news = [
        one.text for one in list_news(hall.service, hall.council, membership(hall, ADA), 0) if one.kind == "answered"
    ]
    matches = [one.match for one in SearchIndex().search(hall.service, [hall.council], "fool")]
    assert (news, matches) in (([], []), ([None], []))


async def test_a_member_whose_scheduled_return_was_lost_is_asked_whether_they_are_back(hall: CouncilOnNode) -> None:
    """The lost phone had signed the return in advance. That signature is now void, and no one else can sign it."""
    world, ben = hall.world, membership(hall, BEN)
    enrol(world, BEN, BEN.device_seed(1))
    await hall.settle()
    gone = world.say(BEN, "member.absent", {})
    await hall.settle()
    day, back = hall.clock[0] + DAY, world.draft(BEN.device_seed(), "member.return", {}, deps=(gone,))
    schedule_return(hall.service, day, back.encode())
    assert find_return_time(hall.service, hall.council, ben) == day
    revoke(world, BEN, 0, carrier=ADA)
    await hall.settle()
    assert hall.council.head.members[ben].absent
    assert find_return_time(hall.service, hall.council, ben) is None


async def test_a_new_version_is_not_assigned_to_the_previous_member(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, move_adoption(hall, ADA, bench))
    await hall.settle()
    write_assignment(hall, BEN, bench, does=True, stands="done")
    await hall.settle()
    body = {"proposal": bench, "replaces": bench, "text": 0}
    version = hall.world.say(ADA, "proposal.amend", body, (bench,), texts=("Another bench.",))
    await pass_motion(
        hall, {"kind": "adopt", "proposal": bench, "version": version, "replaces": bench}, ADA, BEN, needs=(version,)
    )
    assert proposal_answer(hall, bench).deed is None


async def test_supporters_of_the_text_in_force_are_informed_of_a_change(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, move_adoption(hall, ADA, bench))
    await hall.settle()
    assert list_inbox_kinds(hall, BEN) == list_inbox_kinds(hall, CLEO) == []
    body = {"proposal": bench, "replaces": bench, "text": 0}
    version = hall.world.say(ADA, "proposal.amend", body, (bench,), texts=("Two benches.",))
    await hall.settle()
    assert (list_inbox_kinds(hall, ADA), list_inbox_kinds(hall, BEN), list_inbox_kinds(hall, CLEO)) == (
        [],
        ["new-alternative"],
        ["new-alternative"],
    )
    hall.world.say(BEN, "comment.write", {"on": version, "text": 0}, (version,), texts=("✗ One is enough.",))
    await hall.settle()
    assert list_inbox_kinds(hall, BEN) == []


async def test_members_are_not_asked_to_remove_a_departed_member(hall: CouncilOnNode) -> None:
    await admit(hall, DAN, ADA, BEN, CLEO)
    hall.world.move(ADA, {"kind": "remove", "membership": membership(hall, DAN)})
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == ["motion"]
    leave(hall.world, DAN)
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == []


async def test_a_vote_on_a_text_continues_after_its_author_withdraws_it(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    await hall.open(effect={"kind": "adopt", "proposal": bench, "version": bench}, pins=[bench])
    assert list_inbox_kinds(hall, CLEO) == ["vote"]
    hall.world.say(ADA, "proposal.withdraw", {"proposal": bench}, (bench,))
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == ["vote"]  # Once it is put to a vote, the author cannot stop it alone.


async def test_hidden_comments_and_departed_members_do_not_prompt_voters_to_reconsider(hall: CouncilOnNode) -> None:
    await admit(hall, DAN, ADA, BEN, CLEO)
    ballot = await hall.open()
    hall.cast(CLEO, ballot, "yes")
    await hall.settle()
    remarks = [
        hall.world.say(who, "talk.touch", {"on": ballot, "touched": True, "text": 0}, (ballot,), texts=("Idiots.",))
        for who in (BEN, DAN)
    ]
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == ["touched"]
    leave(hall.world, DAN)
    for who in (ADA, CLEO):
        body = {"on": remarks[0], "hidden": True, "reason": 0}
        hall.world.say(who, "talk.hide", body, (remarks[0],), texts=("An insult.",))
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == []
