"""Tests of ballots as the API shows them at every stage, with tellers that share one log and a simulated clock."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.event_stream import EventPosition, stream_events
from folkmoot.views.queries.ineffective_operations import reason_without_effect
from folkmoot.views.queries.news import list_news
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import (
    Teller,
    World,
    build_epoch_operation,
    default_rules,
    seed,
    small_charter,
)
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, DAN, HOUR, TELLERS, CouncilOnNode

pytestmark = pytest.mark.trio


Staged = Callable[..., Any]


@pytest.fixture
def stage(tmp_path: Path) -> Staged:
    async def staged(profile: str = "1", tellers: int = 1, **durations: int) -> CouncilOnNode:
        clock = [1_790_000_000_000]
        service = CouncilService(Store(tmp_path / "db"), lambda: clock[0], derive_public_key(seed("node", "here")))
        service.load()
        spans = {"notice": 0, "discussion": 0, **durations}
        world = World(charter=small_charter(tellers=profile, durations=spans), tellers=TELLERS[:tellers])
        staged = CouncilOnNode(service, world, clock, list(TELLERS[:tellers]))
        for person, by in ((BEN, (ADA,)), (CLEO, (ADA, BEN))):
            request = world.request(world.invite(by[0]), person)
            motion = world.move(by[0], {"kind": "admit", "request": request}, (request,))
            for other in by[1:]:
                world.assent(other, motion)
            await staged.settle()
        assert len(world.council.head.members) == 3
        return staged

    return staged


async def test_late_vote_has_a_reason_why_it_does_not_count(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()

    def why(cast: bytes) -> str | None:
        return reason_without_effect(hall.service, hall.council, cast)

    ballot = await hall.open()
    first, counts = hall.cast(ADA, ballot, "no"), hall.cast(BEN, ballot, "yes")
    second = hall.cast(ADA, ballot, "yes", revision=1, replaces=first)
    await hall.settle()
    assert [why(cast) for cast in (first, counts, second)] == [None, None, None]
    hall.clock[0] = hall.shown(ballot).latest_end
    late = hall.cast(CLEO, ballot, "no")
    await hall.give()
    assert why(late) == "The ballot is over. This vote only counts if a teller received it in time."
    await hall.end(ballot)
    assert why(late) == "The ballot is over, and too few of the tellers confirmed this vote on time."
    assert why(first) == "Another vote by the same member counts in this ballot."
    assert [why(cast) for cast in (counts, second)] == [None, None]


async def test_a_vote_without_a_tellers_answer_is_not_called_counted(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    ballot = await hall.open()
    hall.awake = []
    hall.cast(ADA, ballot, "yes")
    await hall.settle(hall.shown(ballot).latest_end)
    assert hall.shown_cast(ballot, ADA).stands == "closed; it is not known yet whether a teller received it on time"


async def test_status_of_a_cast_follows_the_stages_of_the_count(stage: Staged) -> None:
    hall: CouncilOnNode = await stage("4", 4)
    ballot = await hall.open()
    opened = hall.shown(ballot)
    assert (opened.state, opened.words, opened.needed, opened.liars) == ("open", "open: 0 of 3 have voted", 3, 1)
    assert [teller.answer for teller in opened.tellers] == ["accepted"] * 4
    hall.cast(ADA, ballot, "yes")
    hall.cast(BEN, ballot, "no")
    hall.awake = []
    await hall.settle(hall.clock[0] + 1_000)
    assert hall.shown_cast(ballot, ADA).stands == "cast"
    hall.awake = [*TELLERS[:3]]
    await hall.settle(hall.clock[0] + 1_000)
    assert hall.shown_cast(ballot, ADA).stands == "received by 3 of 4 tellers on time"
    hall.awake = [*TELLERS[:2]]
    await hall.settle(opened.deadline)
    assert hall.shown_cast(ballot, ADA).stands == "closed, listed by 2 of 2 tellers"
    hall.cast(CLEO, ballot, "yes")
    await hall.settle()
    assert hall.shown_cast(ballot, CLEO).stands == "closed: no teller received it on time, as far as known"
    assert "2 of 4 tellers have sent their lists of votes, and 3 have to agree" in hall.shown(ballot).words
    with pytest.raises(Refused, match="has no certificate yet"):
        ballots.encode_certificate(hall.service, hall.council, hall.council.ballot_box.ballots[ballot], casts=False)
    hall.awake = [*TELLERS]
    await hall.end(ballot)
    answer = hall.shown(ballot)
    result = answer.result
    assert result is not None
    assert (result.figures, result.beyond_recall, result.voted) == ("1-1", True, 2)
    assert hall.shown_cast(ballot, ADA).stands == f"{result.certified}, final"
    late = hall.shown_cast(ballot, CLEO)
    assert (late.counted, late.stands) == (False, "not counted: too few tellers received it on time")
    assert result.explanation[-1].startswith("There are as many votes for as against")
    assert sum(teller.signed for teller in answer.tellers) == len(result.signatures) >= 3
    data = ballots.encode_certificate(hall.service, hall.council, hall.council.ballot_box.ballots[ballot], casts=True)
    assert verify_certificate(read_certificate(data), frozenset(teller.key for teller in TELLERS)).refusal is None


async def test_a_ballot_that_its_tellers_decline_says_why(stage: Staged) -> None:
    hall: CouncilOnNode = await stage(notice=2 * 3_600)
    ballot = await hall.open()
    answer = hall.shown(ballot)
    assert (answer.state, answer.tellers[0].answer) == ("declined", "declined")
    assert answer.tellers[0].why == "there was less time left to vote than the charter requires"
    assert answer.words.endswith(
        "there was less time left to vote than the charter requires: open it again with a later end"
    )
    stored = hall.council.ballot_box.ballots[ballot]
    news = {
        member: [
            (new.on, new.rules) for new in list_news(hall.service, hall.council, member, 0) if new.kind == "unopened"
        ]
        for member in stored.roll
    }
    assert {member: items for member, items in news.items() if items} == {stored.opener: [(answer.ballot, ["notice"])]}
    with pytest.raises(Refused) as refused:
        ballots.build_vote_draft(hall.service, hall.council, stored, next(iter(stored.roll)), "yes")
    assert refused.value.rule == "ballot-declined"
    hall.world.clock += 30 * 86_400_000
    (card,) = list_inbox_items(hall.service, hall.council, stored.opener)
    assert card.kind == "unopened", "she has signed nothing since, so she may not have seen it"
    hall.cast(ADA, ballot, "yes")
    await hall.give()
    assert hall.shown_cast(ballot, ADA).stands == "without effect: the tellers did not accept the ballot"
    assert [line.state for line in ballots.list_ballots(hall.service, hall.council)] == ["declined"]


async def test_a_ballot_waits_for_its_tellers(stage: Staged) -> None:
    hall: CouncilOnNode = await stage("4", 4)
    hall.awake = [TELLERS[0]]
    ballot = await hall.open()
    answer = hall.shown(ballot)
    assert answer.words == "waiting for the tellers: 1 of the 3 needed have accepted it"
    assert sorted(teller.answer for teller in answer.tellers) == ["accepted", "silent", "silent", "silent"]


async def test_a_ballot_whose_tellers_were_replaced_asks_for_no_votes(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    hall.awake = []
    ballot = await hall.open()
    record = hall.council.compose_replacement(new_tellers(hall.council, Teller("other")))
    assert isinstance(record, ComposedEpoch)
    signed = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in (ADA, BEN)]
    hall.world.insert(build_epoch_operation(hall.world.council, record, signed, ADA.device_seed()))
    await hall.give()
    assert hall.council.head.digest == record.digest
    why = "the members replaced the tellers after it was opened"
    assert (hall.shown(ballot).void, hall.shown(ballot).words) == (
        why,
        "without effect: we have changed the counting computers since it started",
    )
    with pytest.raises(Refused, match="we have changed the counting computers"):
        ballots.build_vote_draft(hall.service, hall.council, hall.council.ballot_box.ballots[ballot], ADA.key, "yes")


async def test_ballot_is_extended_and_lapses_while_tellers_are_offline(stage: Staged) -> None:
    with default_rules("folkmoot/4"):  # Newer rules count the votes instead.
        hall: CouncilOnNode = await stage(extension=600, extensions=1)
    ballot = await hall.open()
    hall.cast(ADA, ballot, "yes")
    await hall.give()
    await hall.settle(hall.shown(ballot).deadline + 120_000)
    extended = hall.shown(ballot)
    why = "because tellers were off, busy or cut off at the deadline"
    assert (extended.state, extended.words) == ("open", f"open, extended once {why}: 1 of 3 have voted")
    assert [(one.attended, one.outcome) for one in extended.instances] == [(0, "extended"), (0, None)]
    await hall.settle(extended.deadline + 120_000)
    for _ in range(3):
        await hall.settle(hall.clock[0] + 11_000)
    result = hall.shown(ballot).result
    assert result is not None
    assert (result.outcome, result.figures, result.instance) == ("lapsed", "lapsed", 1)
    assert result.words.startswith("There is no result: each time the vote ended, tellers were off, busy or cut off")
    assert hall.shown_cast(ballot, ADA).stands.startswith("certified lapsed, round 0")


async def test_conflicting_votes_of_one_member_are_shown(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    ballot = await hall.open()
    (head,) = hall.world.council.heads()
    bodies = [{"ballot": ballot, "revision": 0, "choice": choice} for choice in ("abstain", "no", "yes")]
    casts = [hall.world.say(ADA, "ballot.cast", body, deps=(head, ballot)) for body in bodies[:2]]
    # The latest vote must not have the lowest id, which would win by another rule.
    drafts = (hall.world.draft(ADA.device_seed(), "ballot.cast", bodies[2], deps=(head, ballot)) for _ in range(100))
    latest = next(draft for draft in drafts if draft.operation.id > min(casts))
    hall.world.insert(latest)
    casts.append(latest.operation.id)
    await hall.give()
    (conflict,) = hall.shown(ballot).equivocations
    assert (conflict.what, conflict.key) == ("cast", format_did_key(ADA.device()))
    assert sorted(conflict.operations) == sorted(map(format_operation_id, casts))
    assert conflict.words.endswith("signed 3 votes with the number 0, perhaps on two devices; at most one counts")
    assert hall.shown_cast(ballot, ADA).cast == format_operation_id(casts[-1])
    stored = hall.council.ballot_box.ballots[ballot]
    ada = next(membership for membership, member in stored.roll.items() if member.person == ADA.key)
    draft = ballots.build_vote_draft(hall.service, hall.council, stored, ada, None)
    assert (draft.revision, draft.replaces) == (1, format_operation_id(casts[-1]))


async def test_votes_are_limited_to_the_pinned_roll_and_the_allowed_revisions(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    ballot = await hall.open()
    dan = hall.world.request(hall.world.invite(ADA), DAN)
    motion = hall.world.move(ADA, {"kind": "admit", "request": dan}, (dan,))
    hall.world.assent(BEN, motion)
    await hall.settle()
    assert dan in hall.council.head.members
    stored = hall.council.ballot_box.ballots[ballot]
    with pytest.raises(Refused, match="joined later"):
        ballots.build_vote_draft(hall.service, hall.council, stored, dan, "yes")
    with pytest.raises(Refused, match="is not a member"):
        ballots.build_vote_draft(hall.service, hall.council, stored, bytes(32), "yes")
    ada = next(membership for membership, member in stored.roll.items() if member.person == ADA.key)
    with pytest.raises(Refused, match="is not one of the answers: yes, no, abstain"):
        ballots.build_vote_draft(hall.service, hall.council, stored, ada, "perhaps")
    cast = hall.cast(ADA, ballot, "yes")
    for revision in range(1, stored.share):
        cast = hall.cast(ADA, ballot, "no", revision=revision, replaces=cast)
    await hall.give()
    assert hall.shown_cast(ballot, ADA).revision == hall.shown(ballot).revisions
    with pytest.raises(Refused, match=f"change your answer only {stored.share - 1} times"):
        ballots.build_vote_draft(hall.service, hall.council, stored, ada, "yes")


async def test_each_supporter_is_listed_once(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    proposal = hall.world.proposal(ADA)
    for who in (BEN, BEN, CLEO):
        hall.world.say(who, "ballot.support", {"proposal": proposal}, (proposal,))
    await hall.give()
    supporters = ballots.list_supporters(hall.service, hall.council, proposal)
    assert [one.member.person for one in supporters] == [format_did_key(BEN.key), format_did_key(CLEO.key)]


async def test_an_unknown_ballot_and_one_without_effect_are_refused(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    stale = hall.world.say(
        ADA,
        "ballot.open",
        {"epoch": bytes(32), "question": {"rule": "majority-simple/1"}, "title": 0, "deadline": HOUR},
        texts=("On an old roll?",),
    )
    await hall.give()
    with pytest.raises(Refused, match="does not name the epoch that its operation builds on"):
        ballots.get_ballot(hall.council, stale)
    with pytest.raises(Refused, match="This computer has no vote"):
        ballots.get_ballot(hall.council, bytes(32))


async def test_event_stream_reports_ballots_and_results(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    events = stream_events(hall.service, hall.service.subscribe(hall.council.id), EventPosition(hall.service))
    received: list[tuple[str, str]] = []

    async def wait_for(name: str) -> str:
        while True:
            message = await anext(events)
            assert message.data is not None
            received.append((str(message.event), str(message.data)))
            if message.event == name:
                return str(message.data)

    await wait_for("ready")
    ballot = await hall.open()
    opened = await wait_for("ballot")
    assert '"what":"opened"' in opened
    assert "opened the vote 'Heat the hall?'" in opened
    hall.cast(ADA, ballot, "yes")
    hall.cast(BEN, ballot, "yes")
    await hall.give()
    await hall.end(ballot)
    result = await wait_for("ballot")
    assert '"what":"result"' in result
    assert "the vote 'Heat the hall?': Adopted; certified 2-0, round 0, 1 of 1 tellers" in result
    await wait_for("epoch")
    text = "\n".join(data for _, data in received)
    for words in (
        "accepts the vote 'Heat the hall?'",
        "voted in the vote 'Heat the hall?'",
        "closes the vote 'Heat the hall?'",
        "proposes in round 0 of the agreement on the vote 'Heat the hall?'",
        "votes in round 0 of the agreement on",
        "commits in round 0 of the agreement on",
        "certifies the result of the vote 'Heat the hall?'",
        "the vote 'Heat the hall?' was decided",
    ):
        assert words in text
    await events.aclose()


async def test_an_epoch_names_the_effect_of_a_ballot(stage: Staged) -> None:
    hall: CouncilOnNode = await stage()
    ballot = await hall.open()
    names = PeopleNames(hall.service, hall.council)

    def words(**effect: Any) -> str:
        return describe_effect(hall.service, hall.council, names, {"ballot": ballot, **effect})

    assert words(kind="decision") == "the vote 'Heat the hall?' was decided"
    assert (
        words(kind="lapse", why="too old")
        == "this did not go ahead: the vote 'Heat the hall?' (too few people agreed in time)"
    )
    assert words(kind="decision", ballot=bytes(32)) == "a vote was decided"
