"""Tests of one member's view of the council: the state of each proposal, the decisions, and what she signed."""

from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.overview import describe_news, describe_pending_item
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.discussion import proposals
from folkmoot.views.queries.members.signed_operations import build_signed_operations
from folkmoot.views.queries.motions.assent_operations import build_assent_plan, build_version_plan
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.motions.lost_assents import list_lost_assents
from folkmoot.views.queries.news import list_news
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import REVOCATION_DOMAIN, derive_public_key, sign
from tests.support.councils.small_councils import Person, seed, wire
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.harness.step_counter import count_instructions
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, HOUR, CouncilOnNode
from tests.support.nodes.proposals_on_node import admit, hall, membership, move_adoption, proposal_answer

__all__ = ["hall"]

pytestmark = pytest.mark.trio


def proposal_state(hall: CouncilOnNode, proposal: bytes, who: Person) -> str:
    """Return the state of a proposal as one member sees it, after checking that its page and the list agree."""
    reader = Reader(hall.clock[0], format_operation_id(membership(hall, who)))
    (line,) = [
        one
        for one in proposals.list_proposals(hall.service, hall.council)
        if one.proposal == format_operation_id(proposal)
    ]
    one, listed = (
        describe_proposal_status(proposal_answer(hall, proposal), reader),
        describe_proposal_status(line, reader),
    )
    assert one == listed
    return one.name


async def test_a_proposals_state_is_shown_for_each_member(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(BEN, "A bench")
    await hall.settle()
    assert proposal_state(hall, bench, ADA) == "new"
    hall.world.say(CLEO, "comment.write", {"on": bench, "text": 0}, (bench,), texts=("Of oak?",))
    move_adoption(hall, ADA, bench)
    await hall.settle()
    assert (proposal_state(hall, bench, ADA), proposal_state(hall, bench, BEN)) == ("agreed", "open")
    body = {"proposal": bench, "replaces": bench, "text": 0}
    larch = hall.world.say(BEN, "proposal.amend", body, (bench,), texts=("Of larch.",))
    await hall.settle()
    assert (proposal_state(hall, bench, ADA), proposal_state(hall, bench, CLEO)) == ("changed", "open")
    motion = move_adoption(hall, BEN, bench, larch)
    await hall.settle()
    assert (proposal_state(hall, bench, ADA), proposal_state(hall, bench, BEN)) == ("changed", "agreed")
    hall.world.assent(ADA, motion)
    await hall.settle()
    assert proposal_state(hall, bench, CLEO) == "adopted"
    answer = proposal_answer(hall, bench)
    assert answer.standing is not None
    assert (answer.standing.decided, answer.standing.agree) == (2, [])
    assert answer.standing.settled == hall.world.clock


async def test_proposal_is_shown_as_voting_or_withdrawn(hall: CouncilOnNode) -> None:
    """The API shows the state of the proposal as `voting` or `withdrawn`."""
    bench, well = hall.world.proposal(BEN, "A bench"), hall.world.proposal(CLEO, "A well")
    await hall.settle()
    question = {"rule": "majority-simple/1"}
    body = {"epoch": hall.council.head.digest, "question": question, "title": 0, "deadline": hall.clock[0] + HOUR}
    hall.world.say(ADA, "ballot.open", {**body, "proposal": bench, "pins": [bench]}, (bench,), texts=("A bench?",))
    hall.world.say(CLEO, "proposal.withdraw", {"proposal": well}, (well,))
    await hall.settle()
    assert (proposal_state(hall, bench, ADA), proposal_state(hall, well, ADA)) == ("voting", "withdrawn")


async def test_an_assent_plan_contains_the_right_operations(hall: CouncilOnNode) -> None:
    ada, ben = membership(hall, ADA), membership(hall, BEN)
    bench = hall.world.proposal(BEN, "A bench")
    await hall.settle()
    first = build_assent_plan(hall.service, hall.council, bench, ada)
    assert (first.assent, first.needs) == ([], [format_operation_id(bench)] * 2)
    assert first.effect is not None
    assert (first.effect["kind"], first.effect["version"]) == ("adopt", bench.hex())
    motion = hall.world.move(ADA, {"kind": "adopt", "proposal": bench, "version": bench}, (bench,))
    await hall.settle()
    mine, others = (build_assent_plan(hall.service, hall.council, bench, who) for who in (ada, ben))
    assert (mine.assent, others.assent) == ([], [format_operation_id(motion)])
    assert (mine.given, others.given, others.effect) == ([format_operation_id(motion)], [], None)
    assert build_assent_plan(hall.service, hall.council, motion, ben).assent == [format_operation_id(motion)]
    hall.world.assent(BEN, motion)
    await hall.settle()
    done = build_assent_plan(hall.service, hall.council, bench, membership(hall, CLEO))
    assert (done.motions, done.assent, done.effect) == ([format_operation_id(motion)], [], None)


async def test_assent_applies_to_the_version_that_the_member_read(hall: CouncilOnNode) -> None:
    """A member agrees to a proposal on a page that was open for a while.

    Another text may have been proposed or even adopted meanwhile.
    """
    ada, bench = membership(hall, ADA), hall.world.proposal(BEN, "A bench")
    body = {"proposal": bench, "replaces": bench, "text": 0}
    larch = hall.world.say(CLEO, "proposal.amend", body, (bench,), texts=("Of larch.",))
    await hall.settle()
    proposal = hall.council.discussion.proposals[bench]
    assert build_version_plan(hall.service, hall.council, proposal, bench, ada).effect["version"] == bench.hex()
    assert build_assent_plan(hall.service, hall.council, bench, ada).version == format_operation_id(bench)
    hall.world.assent(BEN, move_adoption(hall, CLEO, bench, larch))
    await hall.settle()
    with pytest.raises(Refused, match="Another text has been adopted in the meantime"):
        build_version_plan(hall.service, hall.council, hall.council.discussion.proposals[bench], bench, ada, holds="")
    replacement = build_version_plan(
        hall.service,
        hall.council,
        hall.council.discussion.proposals[bench],
        bench,
        ada,
        holds=format_operation_id(larch),
    ).effect
    assert replacement is not None
    assert replacement["replaces"] == larch.hex()


async def test_assent_plan_for_a_request_admits_the_applicant(hall: CouncilOnNode) -> None:
    request = hall.world.request(hall.world.invite(ADA), Person("Dan"))
    await hall.settle()
    answer = build_assent_plan(hall.service, hall.council, request, membership(hall, ADA))
    assert (answer.effect, answer.needs) == (
        {"kind": "admit", "request": request.hex()},
        [format_operation_id(request)],
    )


async def test_agreeing_is_refused_where_it_is_impossible(hall: CouncilOnNode) -> None:
    ada = membership(hall, ADA)
    bench, well = hall.world.proposal(BEN, "A bench"), hall.world.proposal(CLEO, "A well")
    for who, text in ((BEN, "Of larch."), (ADA, "Of oak.")):
        body = {"proposal": bench, "replaces": bench, "text": 0}
        hall.world.say(who, "proposal.amend", body, texts=(text,), deps=(bench,))
    hall.world.say(CLEO, "proposal.withdraw", {"proposal": well}, (well,))
    await hall.settle()
    for what, rule in ((well, "withdrawn"), (ada, "admitted"), (bytes(32), "unknown-operation")):
        with pytest.raises(Refused) as refused:
            build_assent_plan(hall.service, hall.council, what, ada)
        assert refused.value.rule == rule
    assert proposal_state(hall, bench, CLEO) == "new"  # The alternatives leave the text as it is.


async def test_decisions_are_listed_newest_first(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(BEN, "A bench")
    motion = move_adoption(hall, BEN, bench)
    hall.world.assent(ADA, motion)
    await hall.settle()
    between = hall.world.clock
    ballot = await hall.open()
    for who in (ADA, BEN):
        hall.cast(who, ballot, "yes")
    await hall.settle()
    await hall.end(ballot)
    decisions = list_decisions(hall.service, hall.council)
    assert [(one.sort, one.id, one.title) for one in decisions] == [
        ("ballot", format_operation_id(ballot), "Heat the hall?"),
        ("proposal", format_operation_id(bench), "A bench"),
    ]
    assert decisions[0].brief is not None
    assert decisions[0].brief.answers == {"yes": "2", "no": "0", "abstain": "0"}
    assert decisions[1].agreed == 2
    assert (
        list_decisions(hall.service, hall.council, between)
        == list_decisions(hall.service, hall.council, most=1)
        == decisions[:1]
    )


async def test_cost_of_listing_the_newest_decision_does_not_grow_with_history(hall: CouncilOnNode) -> None:
    async def measure_listing(votes: int) -> int:
        opened = [await hall.open() for _ in range(votes)]
        for ballot in opened:
            hall.cast(BEN, ballot, "yes")
        await hall.settle()
        await hall.end(opened[-1])
        decisions = list_decisions(hall.service, hall.council)
        assert [list_decisions(hall.service, hall.council, most=most) for most in range(4)] == [
            decisions[:most] for most in range(4)
        ]
        with count_instructions() as taken:
            list_decisions(hall.service, hall.council, most=1)
        return taken.steps

    few = await measure_listing(1)
    assert await measure_listing(10) < 1.5 * few


async def test_news_since_a_members_last_visit_is_listed(hall: CouncilOnNode) -> None:
    ada = membership(hall, ADA)
    bench = hall.world.proposal(ADA, "A bench")
    mine = hall.world.say(ADA, "comment.write", {"on": bench, "text": 0}, (bench,), texts=("Where?",))
    await hall.settle()
    since = hall.world.clock
    assert list_news(hall.service, hall.council, ada, since) == []
    for who, on, text in ((BEN, bench, "Good."), (CLEO, mine, "Under the tree."), (CLEO, bench, "Of oak.")):
        hall.world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,))
    motion = move_adoption(hall, BEN, bench)
    hall.world.assent(ADA, motion)
    dan = await admit(hall, Person("Dan"), ADA, BEN)
    news = list_news(hall.service, hall.council, ada, since)
    assert [one.kind for one in news] == ["decided", "answered", "joined"]
    assert (news[1].title, news[1].text) == ("A bench", "Of oak.")
    assert [one.membership for one in news[1].people] == [
        format_operation_id(membership(hall, who)) for who in (CLEO, BEN)
    ]
    assert [one.membership for one in news[2].people] == [format_operation_id(dan)]
    assert [one.kind for one in list_news(hall.service, hall.council, None, since)] == ["decided", "joined"]
    texts = [describe_news(one, Reader(hall.clock[0])) for one in news]
    assert texts[0].startswith("“A bench”: Decided ")
    assert texts[0].endswith(": 2 of us agreed.")
    assert texts[1].endswith(" have replied to you about “A bench”.")
    assert texts[2].endswith(" has joined.")


def pending_items(hall: CouncilOnNode, who: Person, seen: int = 0) -> list[tuple[str, str]]:
    """Return the kind and the text of each item on this member's page 'Now'.

    seen: the time of her last visit, in ms.
    """
    me = membership(hall, who)
    reader = Reader(hall.clock[0], format_operation_id(me))
    items = list_inbox_items(hall.service, hall.council, me, seen)
    assert [one.urgency for one in items] == sorted(one.urgency for one in items)
    return [(one.kind, describe_pending_item(one, reader).words) for one in items]


async def test_open_tasks_are_listed_by_urgency(hall: CouncilOnNode) -> None:
    assert pending_items(hall, ADA) == []
    bench = hall.world.proposal(BEN, "A bench")
    move_adoption(hall, CLEO, bench)
    hall.world.request(hall.world.invite(BEN), Person("Dan"))
    ballot = await hall.open()
    kinds = [kind for kind, _ in pending_items(hall, CLEO)]
    assert kinds == ["vote", "join"]
    assert [kind for kind, _ in pending_items(hall, ADA)] == ["vote", "join", "proposal"]
    assert [kind for kind, _ in pending_items(hall, BEN)] == ["vote", "join", "proposal"], "his yes would decide it"
    assert [kind for kind, _ in pending_items(hall, ADA, seen=hall.world.clock)] == ["vote", "join", "proposal"]
    everybody = list_inbox_items(hall.service, hall.council, None)
    assert [one.kind for one in everybody] == ["vote", "join", "proposal"]

    hall.cast(CLEO, ballot, "yes")
    hall.world.say(BEN, "proposal.amend", {"proposal": bench, "replaces": bench, "text": 0}, (bench,), texts=("Oak.",))
    await hall.settle()
    changed, join_us = pending_items(hall, CLEO)
    assert changed[0] == "changed"
    assert changed[1].endswith(" changed the text after you agreed. Do you still agree?")
    assert join_us[0] == "join"


async def test_a_text_that_needs_many_assents_is_shown_until_it_was_seen(hall: CouncilOnNode) -> None:
    hall.world.proposal(BEN, "A bench")
    await hall.settle()
    assert [kind for kind, _ in pending_items(hall, ADA)] == ["proposal"]
    assert pending_items(hall, ADA, seen=hall.world.clock) == []


async def test_an_objector_is_asked_again_once_the_text_changes(hall: CouncilOnNode) -> None:
    def write_comment(who: Person, on: bytes, words: str) -> None:
        hall.world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(words,))

    bench = hall.world.proposal(BEN, "A bench")
    write_comment(CLEO, bench, "✗ Too long.")
    write_comment(ADA, bench, "Which wood?")
    await hall.settle()
    assert pending_items(hall, CLEO) == [], "it is for Ben"
    amend = {"proposal": bench, "replaces": bench, "text": 0}
    short = hall.world.say(BEN, "proposal.amend", amend, (bench,), texts=("A short one.",))
    await hall.settle()
    [(kind, words)] = pending_items(hall, CLEO)
    assert (kind, words.partition(" ")[2]) == ("changed", "changed the text after you disagreed. Do you agree now?")
    [(kind, words)] = pending_items(hall, ADA)
    assert (kind, words.partition(" ")[2]) == (
        "changed",
        "changed the text after you commented on it. Do you agree now?",
    )
    assert pending_items(hall, BEN) == [], "he wrote it, and nobody agrees yet"
    write_comment(CLEO, short, "✗ Still too long.")
    await hall.settle()
    assert pending_items(hall, CLEO) == []


async def test_member_is_not_asked_to_agree_to_their_own_removal(hall: CouncilOnNode) -> None:
    ben = membership(hall, BEN)
    hall.world.move(ADA, {"kind": "remove", "membership": ben}, (ben,))
    await hall.settle()
    assert [kind for kind, _ in pending_items(hall, BEN)] == ["mine"]
    assert [kind for kind, _ in pending_items(hall, CLEO)] == ["motion"]
    assert pending_items(hall, ADA) == []


async def test_votes_of_the_parent_council_are_listed(tmp_path: Path) -> None:
    above = FederationBallot()
    now = above.parent.clock
    service = CouncilService(Store(tmp_path / "db"), lambda: now, derive_public_key(seed("node", "here")))
    service.load()
    for world in (above.child, above.parent):
        for envelope in world.said:
            await service.submit([wire(envelope)])
    council = service.get_council(above.child.council.id)
    cyd = council.head.persons()[above.cyd.key]
    (item,) = list_inbox_items(service, council, cyd)
    assert (item.kind, item.id, item.how) == ("instruct", format_operation_id(above.ballot), "yes | no | abstain")
    effect = {"kind": "instruct", "parent": above.parent.council.id, "ballot": above.ballot, "split": YES}
    above.child.move(above.cyd, effect)
    await service.submit([wire(above.child.said[-1])])
    assert list_inbox_items(service, council, cyd) == []
    (ada,) = council.head.members.keys() - {cyd, council.head.persons()[above.ben.key]}
    assert [one.id for one in list_inbox_items(service, council, ada)] == [item.id]


async def test_a_delegate_is_asked_to_vote_only_in_the_parent_council(tmp_path: Path) -> None:
    above = FederationBallot()
    service = CouncilService(
        Store(tmp_path / "db"), lambda: above.parent.clock, derive_public_key(seed("node", "here"))
    )
    for world in (above.child, above.parent):
        for envelope in world.said:
            await service.submit([wire(envelope)])
    council, parent = (service.get_council(world.council.id) for world in (above.child, above.parent))
    ben = council.head.persons()[above.ben.key]
    assert list_inbox_items(service, council, ben) == []
    assert [(one.kind, one.id) for one in list_inbox_items(service, parent, above.seat)] == [
        ("vote", format_operation_id(above.ballot))
    ]


async def test_signed_operations_are_listed_by_device(hall: CouncilOnNode) -> None:
    ben = membership(hall, BEN)
    bench = hall.world.proposal(BEN, "A bench")
    comment = hall.world.say(BEN, "comment.write", {"on": bench, "text": 0}, (bench,), texts=("Of oak.",))
    ballot = await hall.open()
    hall.cast(BEN, ballot, "yes")
    move_adoption(hall, BEN, bench)
    hall.world.say(BEN, "comment.write", {"on": comment, "text": 0}, (comment,), texts=("Or larch.",))
    await hall.settle()
    (device,) = build_signed_operations(hall.service, hall.council, ben).devices
    assert (device.device, device.until, device.signed) == (format_did_key(BEN.device()), None, 6)
    assert [(one.kind, one.title) for one in device.deeds[:4]] == [
        ("comment.write", "A bench"),
        ("motion.move", "A bench"),
        ("ballot.cast", "Heat the hall?"),
        ("comment.write", "A bench"),
    ]
    assert device.deeds[2].choice == "yes"
    enrolment = {"membership": ben, **{k: v for k, v in BEN.enrolment(ben, 1).items() if k != "person"}}
    hall.world.say(BEN, "device.enrol", enrolment)
    await hall.settle()
    grant = sign(BEN.seed, REVOCATION_DOMAIN, revocation_message(hall.council.id, ben, BEN.device()))
    hall.world.say(ADA, "device.revoke", {"membership": ben, "device": BEN.device(), "grant": grant})
    await hall.settle()
    new, lost = build_signed_operations(hall.service, hall.council, ben, 1).devices
    assert (new.device, new.signed) == (format_did_key(BEN.device(1)), 0)
    assert lost.until is not None
    assert lost.since < new.since <= lost.until
    assert len(lost.deeds) == 1
    ballot_status = describe_ballot_status(hall.shown(ballot), Reader(hall.clock[0], format_operation_id(ben)))
    assert (ballot_status.name, ballot_status.can) == ("lost", ("vote-again",))

    # Assents from the lost device are asked for again, as long as that version of the text is open.
    assert [one.title for one in list_lost_assents(hall.service, hall.council, ben)] == ["A bench"]
    hall.world.say(
        CLEO, "proposal.amend", {"proposal": bench, "replaces": bench, "text": 0}, (bench,), texts=("Of larch.",)
    )
    await hall.settle()
    assert len(list_lost_assents(hall.service, hall.council, ben)) == 1  # An alternative does not close the text.
    hall.world.say(BEN, "proposal.withdraw", {"proposal": bench}, (bench,), device=1)
    await hall.settle()
    assert list_lost_assents(hall.service, hall.council, ben) == []


async def test_latest_comments_include_the_comments_they_reply_to(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(BEN, "A bench")
    ids = [bench]
    for number in range(4):
        on = ids[1] if number == 3 else bench
        body = {"on": on, "text": 0}
        ids.append(hall.world.say(CLEO, "comment.write", body, (on,), texts=(f"Comment {number}",)))
    await hall.settle()

    def texts(newest: int | None) -> list[str | None]:
        return [one.text for one in proposal_answer(hall, bench, newest).comments]

    assert set(texts(None)) == {f"Comment {number}" for number in range(4)}
    assert texts(1) == ["Comment 0", "Comment 3"]
    assert texts(0) == []
    everything = proposal_answer(hall, bench, 1).standing
    assert everything is not None
    assert everything.comments == 4


async def test_remote_readers_see_no_petnames(hall: CouncilOnNode) -> None:
    ben = membership(hall, BEN)
    hall.service.set_petname(BEN.key, "the one who snores")
    public = VisitorView(hall.service)
    assert PeopleNames(hall.service, hall.council).person(ben).name == "the one who snores"
    answer: Any = PeopleNames(public, hall.council).person(ben)
    assert (answer.name, answer.petname) != ("the one who snores", "the one who snores")
    assert answer.petname is None
    before = public.changed
    await admit(hall, Person("Dan"), ADA, BEN)
    assert public.changed is hall.service.changed is not before
