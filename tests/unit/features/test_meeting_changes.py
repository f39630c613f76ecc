"""Tests of what stays and who is told when a meeting, its agenda or its minutes change."""

import re
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path

import pytest

from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.features.meeting.minutes_queries import build_minutes
from folkmoot.features.meeting.schemas import MinutesAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot_protocol.council.household.meetings import compute_minutes_digest
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS
from tests.attacks.councils import membership
from tests.support.councils.farm_councils import ADA, BEN, CYD, hold_pledge_round, make_council
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = pytest.mark.trio


def call(world: World, after: int) -> bytes:
    return world.say(ADA, "meet.call", {"at": world.clock + after, "title": 0}, texts=("At the barn",))


def adopt(world: World, proposal: bytes) -> None:
    world.assent(ADA, world.move(BEN, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,)))
    world.clock += 1000
    world.epoch(world.clock)


def open_vote(world: World, deadline: int) -> bytes:
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": deadline}
    ballot = world.say(ADA, "ballot.open", {**body, "title": 0}, texts=("Buy the barn?",))
    run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 1)
    return ballot


async def list_agenda(hall: PageClient, meeting: bytes) -> list[tuple[str, bool]]:
    await hall.hears()
    service = hall.node.service
    council = service.councils[hall.world.council.id]
    at = council.meetings.meeting(meeting).at
    points = build_agenda(service, council, at, Reader(hall.world.clock), meeting)
    return [(point.id, point.closed) for point in points]


async def test_items_keep_their_numbers_whatever_becomes_of_them(tmp_path: Path) -> None:
    world, _ = make_council()
    old = world.proposal(BEN, "Quiet hours")
    reviewed = world.proposal(BEN, "Guests")
    adopt(world, old)
    adopt(world, reviewed)
    world.say(BEN, "talk.deed", {"on": reviewed, "again": today(world.clock).isoformat()}, (reviewed,))
    vote = open_vote(world, world.clock + HOUR_MS)
    request = world.request(world.invite(ADA), Person("Dov"))
    motion = world.move(ADA, {"kind": "remove", "membership": membership(world, CYD)}, ())
    bees, boat, shed, roof = (world.proposal(BEN, title) for title in ("Bees", "Boat", "Shed", "Roof"))
    noise, party = (world.say(CYD, "meet.point", {"title": 0}, texts=(title,)) for title in ("Noise", "Party"))
    meeting = call(world, 0)

    def refuse(subject: bytes, *people: Person) -> None:
        for who in people:
            world.say(who, "comment.write", {"on": subject, "text": 0}, (subject,), texts=("✗ No.",))

    def wait_for_the_deadline() -> None:
        world.clock += 2 * HOUR_MS

    def admit() -> None:
        world.assent(BEN, world.move(ADA, {"kind": "admit", "request": request}, (request,)))
        world.epoch(world.clock)

    closings: dict[bytes, Callable[[], object]] = {
        bees: lambda: adopt(world, bees),
        boat: lambda: world.say(BEN, "proposal.withdraw", {"proposal": boat}, (boat,)),
        shed: lambda: refuse(shed, ADA, BEN, CYD),
        motion: lambda: refuse(motion, BEN, CYD),
        reviewed: lambda: world.say(BEN, "talk.deed", {"on": reviewed, "again": "2030-01-01"}, (reviewed,)),
        noise: lambda: world.say(CYD, "talk.erase", {"operation": noise, "attachments": [0]}, (noise,)),
        vote: wait_for_the_deadline,
    }
    order = [vote, request, motion, bees, boat, shed, roof, reviewed, noise, party]
    closed = set[bytes]()
    async with open_pages(tmp_path, world) as hall:

        async def check() -> None:
            assert await list_agenda(hall, meeting) == [(format_operation_id(id), id in closed) for id in order]

        await check()
        world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
        world.move(BEN, {"kind": "adopt", "proposal": roof, "version": roof}, (roof,))
        order.append(world.proposal(CYD, "A pond"))
        world.say(CYD, "proposal.amend", {"proposal": old, "replaces": old, "text": 0}, (old,), texts=("From ten.",))
        order.append(old)
        await check()
        for id, close in closings.items():
            close()
            closed.add(id)
            await check()
        admit()
        closed = closed - {motion, shed} | {request}  # Dov has yet to answer these two.
        await check()


async def test_a_request_keeps_its_number_when_its_invitation_is_withdrawn(tmp_path: Path) -> None:
    world, _ = make_council()
    stale = world.invite(ADA)
    world.request(stale, Person("Gil"))
    world.say(ADA, "council.uninvite", {"invitation": stale.id}, (stale.id,))
    invitation = world.invite(ADA)
    request = format_operation_id(world.request(invitation, Person("Dov")))
    party = format_operation_id(world.say(CYD, "meet.point", {"title": 0}, texts=("Party",)))
    bees = world.proposal(BEN, "Bees")
    meeting = call(world, 0)
    world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    text = format_operation_id(bees)
    async with open_pages(tmp_path, world) as hall:
        assert await list_agenda(hall, meeting) == [(request, False), (text, False), (party, False)]
        world.say(ADA, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
        assert await list_agenda(hall, meeting) == [(request, True), (text, False), (party, False)]
        adopt(world, bees)
        assert await list_agenda(hall, meeting) == [(request, True), (text, True), (party, False)]


@pytest.mark.parametrize("answer", ["yes", "from home", "no"])
async def test_those_who_have_answered_hear_of_a_new_place(tmp_path: Path, answer: str) -> None:
    world, _ = make_council()
    meeting = call(world, 3 * DAY_MS)
    at = world.council.meetings.meeting(meeting).at
    reply = {"on": meeting, "at": at, "says": answer}
    world.say(BEN, "meet.say", reply, (meeting,))
    world.say(ADA, "meet.call", {"on": meeting, "at": at, "title": 0}, (meeting,), texts=("At the school",))
    world.say(CYD, "meet.say", reply, (meeting,))
    async with open_pages(tmp_path, world) as hall:
        inboxes = [
            list_inbox_items(hall.node.service, world.council, membership(world, who)) for who in (ADA, BEN, CYD)
        ]
        assert [[item.kind for item in inbox] for inbox in inboxes] == [[], ["meeting-moved"], []]
        assert re.search("The meeting has been moved to [^.]*At the school", plain_page_text(await hall.page(BEN)))
        box = Mailbox(world.council.id, "ben@example.org", "en")
        digest = build_digest(hall.hall, "hall@example.org", membership(world, BEN), box)
        assert digest is not None
        assert "At the school" in digest[0].get_content()


async def test_a_vote_that_cannot_follow_its_meeting_is_named(tmp_path: Path) -> None:
    world, _ = make_council()
    meeting = call(world, 3 * DAY_MS)
    open_vote(world, world.clock + 3 * DAY_MS + 2 * HOUR_MS)
    id = format_operation_id(meeting)
    warning = "The vote “Buy the barn?” keeps its deadline."
    async with open_pages(tmp_path, world) as hall:
        assert warning in await hall.page(ADA, f"/meet?move={id}")
        assert warning in await hall.page(ADA, f"/meet/{id}")
        assert "ends before we meet" not in await hall.page(BEN, f"/meet/{id}")
        world.say(ADA, "meet.call", {"on": meeting, "at": world.clock + 10 * DAY_MS}, (meeting,))
        await hall.hears()
        assert "Buy the barn? This vote ends before we meet." in plain_page_text(await hall.page(BEN, f"/meet/{id}"))
        world.say(ADA, "meet.call", {"on": meeting}, (meeting,))
        await hall.hears()
        assert warning in await hall.page(BEN, f"/meet/{id}")


async def test_a_confirmation_covers_all_that_the_minutes_show(tmp_path: Path) -> None:
    world, _ = make_council()
    bees = world.proposal(BEN, "Bees")
    meeting = call(world, 0)
    begun = world.clock
    note = world.say(CYD, "meet.note", {"on": meeting, "text": 0}, (meeting,), texts=("We have honey.",))
    world.say(CYD, "meet.note", {"on": meeting, "about": bees}, (meeting, bees))
    held = world.say(ADA, "meet.hold", {"on": meeting, "begun": begun, "ended": world.clock}, (meeting,))
    saw = compute_minutes_digest(world.council.meetings.meeting(meeting).notes)
    changes: list[Callable[[], object]] = [
        lambda: adopt(world, bees),
        lambda: world.say(CYD, "talk.deed", {"on": bees, "by": "2030-01-01"}, (bees,)),
        lambda: world.say(ADA, "meet.call", {"on": meeting, "at": begun, "title": 0}, (meeting,), texts=("Inn",)),
        lambda: world.say(ADA, "talk.hide", {"on": note, "hidden": True, "reason": 0}, (note,), texts=("Rude",)),
        lambda: world.say(CYD, "talk.erase", {"operation": note, "attachments": [0]}, (note,)),
    ]
    async with open_pages(tmp_path, world) as hall:

        async def read_minutes() -> MinutesAnswer:
            await hall.hears()
            council = hall.node.service.councils[world.council.id]
            minutes = build_minutes(hall.node.service, council, council.meetings.meeting(meeting), world.clock)
            assert minutes is not None
            return minutes

        sheet = plain_page_text(await hall.page(BEN, f"/meet/{format_operation_id(meeting)}/sheet"))
        assert "Something else We have honey." in sheet
        world.clock += 1000
        for change in changes:
            world.say(BEN, "meet.attest", {"on": meeting, "held": held, "saw": saw}, (meeting, held))
            assert not (await read_minutes()).attests[0].since
            change()
            assert (await read_minutes()).attests[0].since
        adopt(world, world.proposal(BEN, "A boat"))
        assert [decision.title for decision in (await read_minutes()).decided] == ["Bees"]


async def test_a_counted_vote_keeps_its_number_and_belongs_to_the_confirmation(tmp_path: Path) -> None:
    world, tellers = make_council()
    meeting = call(world, 0)
    begun = world.clock
    start = world.say(ADA, "meet.hold", {"on": meeting, "begun": begun}, (meeting,))
    vote = hold_pledge_round(world, tellers, [[75], [75], [75]]).removeprefix("/b/")
    point = world.say(CYD, "meet.point", {"title": 0}, texts=("Party",))
    async with open_pages(tmp_path, world) as hall:
        assert await list_agenda(hall, meeting) == [(vote, True), (format_operation_id(point), False)]
        # Ada and Cyd have not heard of the vote.
        held = world.say(
            ADA,
            "meet.hold",
            {"on": meeting, "begun": begun, "ended": world.clock},
            deps=tuple(sorted((meeting, start))),
        )
        body = {"on": meeting, "held": held, "saw": compute_minutes_digest(())}
        world.say(CYD, "meet.attest", body, deps=tuple(sorted((meeting, held))))
        world.say(BEN, "meet.attest", body, (meeting, held))
        await hall.hears()
        minutes = build_minutes(hall.node.service, world.council, world.council.meetings.meeting(meeting), world.clock)
        assert minutes is not None
        assert [attest.since for attest in minutes.attests] == [True, False]


def read_start(page: str) -> int:
    """Return the time for which the form would call a meeting, in ms."""
    noon, offset = re.findall(r'<option value="(-?\d+)" selected>', page)
    return int(noon) + int(offset)


@pytest.mark.parametrize("start", ["2027-03-28 19:00", "2026-10-02 18:45", "2026-10-02 06:00", "2026-10-02 23:30"])
async def test_the_form_keeps_a_time_that_was_chosen_before(tmp_path: Path, start: str) -> None:
    world, _ = make_council()
    at = round(datetime.fromisoformat(start).replace(tzinfo=UTC).timestamp() * 1000)
    meeting = world.say(ADA, "meet.call", {"at": at})
    body = {"title": 0, "until": world.clock + HOUR_MS, "answers": [start, "2028-01-01"], "days": True}
    ask = world.say(ADA, "quick.ask", body, texts=("When?",))
    world.say(BEN, "quick.say", {"ask": ask, "says": [[0, "yes"]]}, (ask,))
    found = f"/meet?quick={format_operation_id(ask)}"
    async with open_pages(tmp_path, world) as hall:
        hall.hall.save_time_zone("UTC")
        assert read_start(await hall.page(ADA, found)) == at
        assert read_start(await hall.page(ADA, f"/meet?move={format_operation_id(meeting)}")) == at
        world.clock = at + 2 * DAY_MS
        assert 'required><option value="">Choose a day<' in await hall.page(ADA, found)


async def test_texts_that_return_come_last_on_every_computer(tmp_path: Path) -> None:
    world, _ = make_council()
    dormant, amended, abandoned = (world.proposal(BEN, title) for title in ("Bees", "Boat", "Shed"))
    yes = world.move(CYD, {"kind": "adopt", "proposal": abandoned, "version": abandoned}, (abandoned,))
    world.clock += 100 * DAY_MS
    draft, refused, roof = (world.proposal(BEN, title) for title in ("Pond", "Sauna", "Roof"))
    world.say(BEN, "talk.draft", {"on": draft, "draft": True}, (draft,))
    for who in (ADA, BEN, CYD):
        world.say(who, "comment.write", {"on": refused, "text": 0}, (refused,), texts=("✗ No.",))
    party = world.say(CYD, "meet.point", {"title": 0}, texts=("Party",))
    meeting = call(world, 0)
    world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    order = [abandoned, roof, party]

    async def check(hall: PageClient) -> None:
        assert [id for id, _ in await list_agenda(hall, meeting)] == list(map(format_operation_id, order))

    async with open_pages(tmp_path / "first", world) as hall:
        await check(hall)
        motion = world.move(CYD, {"kind": "adopt", "proposal": dormant, "version": dormant}, (dormant,))
        order.append(dormant)
        await check(hall)
        body = {"proposal": amended, "replaces": amended, "text": 0}
        world.say(BEN, "proposal.amend", body, (amended,), texts=("A canoe.",))
        world.say(BEN, "talk.draft", {"on": draft, "draft": False}, (draft,))
        world.say(ADA, "comment.write", {"on": refused, "text": 0}, (refused,), texts=("A pity.",))
        order += [amended, draft, refused]
        await check(hall)
        for assent in (motion, yes):
            world.say(CYD, "motion.withdraw", {"assent": assent}, (assent,))
        await check(hall)
        adopt(world, dormant)
        await check(hall)
    async with open_pages(tmp_path / "second", world) as hall:
        await check(hall)


async def test_what_was_written_offline_takes_no_number_that_is_in_use(tmp_path: Path) -> None:
    world, _ = make_council()
    meeting = call(world, 0)
    party = world.say(CYD, "meet.point", {"title": 0}, texts=("Party",))
    world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    order = [party, world.proposal(CYD, "A pond")]

    async def check(hall: PageClient) -> None:
        assert await list_agenda(hall, meeting) == [(format_operation_id(id), False) for id in order]

    async with open_pages(tmp_path / "first", world) as hall:
        await check(hall)
        order.append(world.say(BEN, "meet.point", {"title": 0}, texts=("Noise",), deps=(meeting,)))
        await check(hall)
        world.say(BEN, "meet.hold", {"on": meeting, "begun": world.clock}, deps=(meeting,))  # in a second room
        await check(hall)
    async with open_pages(tmp_path / "second", world) as hall:
        await check(hall)


async def test_a_full_agenda_keeps_its_texts_when_another_gains_support(tmp_path: Path) -> None:
    world, _ = make_council()
    texts = [world.proposal(BEN, f"Text {number}") for number in range(41)]
    meeting = call(world, 0)
    world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    async with open_pages(tmp_path, world) as hall:
        before = await list_agenda(hall, meeting)
        world.move(CYD, {"kind": "adopt", "proposal": texts[-1], "version": texts[-1]}, (texts[-1],))
        after = await list_agenda(hall, meeting)
        assert after == [*before, (format_operation_id(texts[-1]), False)]
        world.move(CYD, {"kind": "adopt", "proposal": texts[-2], "version": texts[-2]}, (texts[-2],))
    async with open_pages(tmp_path, world) as restarted:
        assert await list_agenda(restarted, meeting) == after


async def test_an_agenda_can_be_read_while_the_disk_takes_no_writes(tmp_path: Path) -> None:
    world, _ = make_council()
    world.proposal(BEN, "Bees")
    meeting = call(world, 0)
    world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    async with open_pages(tmp_path, world) as hall:
        await hall.page(ADA, "/")
        hall.node.service._store._db.execute("pragma query_only=on")
        assert "Bees" in await hall.page(ADA, f"/meet/{format_operation_id(meeting)}")
        assert hall.node.service.disk.failure_reason is None
