"""Tests of the pages about members: who they are comes first, and help for problems comes last."""

import re
from pathlib import Path

import pytest

from folkmoot.views.messages.members.contact_details import find_contact_details
from folkmoot.views.queries.members.member_activity import list_contributions
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import admit_member, request_to_join
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall as founded
from tests.support.nodes.proposals_on_node import membership
from tests.support.pages.page_client import PageClient, open_pages

__all__ = ["founded"]

pytestmark = pytest.mark.trio


def write_comment(world: World, who: Person, on: bytes, words: str) -> bytes:
    return world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(words,))


async def test_a_members_contributions_are_listed_latest_first_without_erased_ones(founded: CouncilOnNode) -> None:
    world, ben = founded.world, membership(founded, BEN)
    bench = world.proposal(BEN, "A bench")
    lamp = world.proposal(BEN, "A lamp")
    world.say(BEN, "proposal.withdraw", {"proposal": lamp}, (lamp,))
    comment = write_comment(world, BEN, bench, "Of\n oak.")
    erased = write_comment(world, BEN, bench, "Of gold.")
    world.say(BEN, "talk.erase", {"operation": erased, "attachments": [0]}, (erased,))
    objection = write_comment(world, BEN, bench, "✗ Not in the shade.")
    write_comment(world, BEN, ben, "☎ The second bell")
    write_comment(world, CLEO, bench, "Mine.")
    await founded.settle()
    entries = list_contributions(founded.service, founded.council, ben, 9)
    assert [(one.kind, one.id, one.title, one.text) for one in entries] == [
        ("said", objection, "A bench", "Not in the shade."),
        ("said", comment, "A bench", "Of oak."),
        ("proposed", bench, "A bench", None),
    ]
    assert list_contributions(founded.service, founded.council, ben, 1) == entries[:1]


async def test_only_the_member_can_set_and_erase_their_contact_details(founded: CouncilOnNode) -> None:
    world = founded.world
    # The founder has no request to join: she became a member by founding the council.
    for who in (ADA, BEN):
        own = membership(founded, who)
        write_comment(world, CLEO, own, "☎ Ring at Cleo’s")
        await founded.settle()
        assert find_contact_details(founded.service, founded.council, own) is None
        write_comment(world, who, own, "☎ 1")
        second = write_comment(world, who, own, "☎️ The second bell")
        await founded.settle()
        details = find_contact_details(founded.service, founded.council, own)
        assert details is not None
        assert (details.words, details.comment) == ("The second bell", format_operation_id(second))
        for remark_id in [id for id, remark in world.council.discussion.remarks.items() if remark.author == own]:
            world.say(who, "talk.erase", {"operation": remark_id, "attachments": [0]}, (remark_id,))
        await founded.settle()
        assert find_contact_details(founded.service, founded.council, own) is None


async def test_member_and_role_pages_show_their_parts_in_order(tmp_path: Path) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    own = world.council.head.persons()[BEN.key]
    world.assent(ADA, world.move(BEN, {"kind": "office", "office": "Keys & bells", "members": [own]}))
    assert world.epoch() is not None
    world.proposal(BEN, "A bench")
    write_comment(world, BEN, own, "☎ The second bell")
    async with open_pages(tmp_path / "home", world) as hall:
        page = await hall.page(ADA, f"/us/{format_operation_id(own)}")
        order = ["Keys &amp; bells", "The second bell", "A bench", "Is something wrong?", "New recovery words", "Remove Ben from"]  # fmt: skip
        assert [page.find(words) for words in order] == sorted(page.find(words) for words in order)
        assert page.find(order[0]) > 0
        assert "People who are not members can read it" not in await hall.page(BEN, "/me?show=reach")
        assert "Member since " in await hall.page(BEN, f"/us/{format_operation_id(world.council.id)}")
        us = await hall.page(ADA, "/us")
        parts = [us.find(words) for words in ('id="people"', ">How we decide<", ">Tools<")]
        assert 0 < parts[0] < parts[1] < parts[2]
        assert "<bdi>Keys &amp; bells</bdi>: <bdi>Ben</bdi>" in us
        assert "<b>more than half</b>. <small>Today 2 of 2" in await hall.page(ADA, "/rules")
        assert "/tasks?task=Keys%20%26%20bells" in await hall.page(ADA, "/us?show=roles")
        form = await hall.page(ADA, "/tasks?task=Keys%20%26%20bells")
        assert '<input type="hidden" name="task" value="Keys &amp; bells">' in form
        assert 'id="task"' not in form
        assert 'id="task"' in await hall.page(ADA, "/tasks?task=Bells")


async def test_invitations_show_their_recipient_author_and_outcome(tmp_path: Path) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    own = world.council.head.persons()[BEN.key]
    day = 86_400_000
    lost, old, kept = (world.invite(BEN, expires=world.clock + days * day) for days in (14, 1, 14))
    world.say(ADA, "council.uninvite", {"invitation": lost.id}, (lost.id,))
    async with open_pages(tmp_path / "home", world) as hall:
        write = hall.hall.invitation_codes.add_invitation
        digits = [write(world.council.id, one.id, one.seed, "Yusuf & Leyla", own) for one in (lost, old, kept)]
        assert [hall.hall.find_invitation(one) is None for one in digits] == [True, False, False]
        world.clock += 2 * day
        page = await hall.page(BEN, "/letters")
        rows = [" ".join(re.sub("<[^>]+>", " ", row).split()) for row in page.split('<div class="voice acts">')[1:]]
        assert [row.partition(" Print ")[0] for row in rows] == [
            "Yusuf &amp; Leyla From Ben, valid until 4 October",
            "Yusuf &amp; Leyla From Ben. Expired",
            "Yusuf &amp; Leyla From Ben. Withdrawn",
            "Ben From Ada. Used",
        ]
        assert page.count('data-act="uninvite"') == 1
        assert 'data-act="uninvite"' not in await hall.page(ADA, "/letters")  # Ada did not create it.
        letter = await hall.page(BEN, f"/letters/{digits[2]}")
        assert "For Yusuf &amp; Leyla" in letter
        assert "<b>From Ben</b>" in letter
        first, second, third = (digits[2][place : place + 3] for place in (0, 3, 6))
        arabic = await hall.page(BEN, f"/letters/{digits[2]}", "ar")
        # Without `dir`, the groups of digits would appear in reverse order.
        assert f'dir="ltr" id="digits">{first} {second} {third}' in arabic
        cookie = hall.hall.cookies.build_invitation_cookie(digits[2], 60)
        hello = await hall.page(None, "//hello", **{cookie.key: cookie.value or ""})
        assert "For Yusuf &amp; Leyla" in hello
        assert "Ben invited you." in hello


async def test_a_council_that_cannot_vote_yet_says_why(tmp_path: Path) -> None:
    size = {"min": 5, "max": 24, "reason": "a test"}
    async with open_pages(tmp_path / "home", World(charter=small_charter(size=size))) as hall:
        assert "We can vote once we have 5 members. So far we have 1." in await hall.page(ADA, "/new?what=vote")
        assert "We can vote once" not in await hall.page(ADA, "/new?what=proposal")


async def test_a_founder_is_asked_to_invite_and_newcomers_are_welcomed_once(tmp_path: Path) -> None:
    world = World(named=True)
    async with open_pages(tmp_path / "home", world) as hall:
        alone = await hall.page(ADA)
        assert "Mill Lane begins with you, Ada." in alone
        assert "Invite your neighbours" in alone
        assert "Nothing is waiting for you" not in alone
        request_to_join(world, BEN)
        await hall.hears()
        page = await hall.page(ADA)
        assert "Invite your neighbours" not in page
        assert "Expecting more people? Wait" in page
        request_to_join(world, CLEO)
        await hall.hears()
        assert "Expecting more people? Wait" not in await hall.page(ADA)  # Now the two can join together.
        requests = list(world.council.pending().requests)
        for request in requests:
            world.move(ADA, {"kind": "admit", "request": request}, (request,))
        assert world.epoch(world.clock) is not None
        await hall.hears()
        assert "Welcome" not in await hall.page(ADA)
        first = await hall.page(BEN)
        assert "Welcome, Ben." in first
        assert "There are 3 of us." in first
        assert "Nothing has been decided" not in first  # A federation may have decided something.
        assert "Welcome" not in await hall.page(BEN, **hall.given)  # With the cookies from the first visit.
        await adopt_proposal(hall, world, world.proposal(BEN, "A bench"))
        world.say(ADA, "talk.open", {"title": 0}, texts=("The shed",))
        await hall.hears()
        assert "Our latest decisions" in (page := await hall.page(CLEO))
        assert "The shed" in page.partition('id="news" data-live>')[2], "the welcome does not hide the news"
        assert (
            0
            < page.find("Welcome, Cleo.")
            < page.find("<h1>")
            < page.find("Our latest decisions")
            < page.find("A bench")
        )
        world.clock += 8 * 86_400_000
        assert "Welcome" not in await hall.page(CLEO)  # Not even on a new phone, eight days later.


async def adopt_proposal(hall: PageClient, world: World, proposal: bytes) -> None:
    """Let Ben and Cleo adopt a proposal."""
    motion = world.move(BEN, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.assent(CLEO, motion)
    assert world.epoch(world.clock) is not None
    await hall.hears()


async def test_a_decided_motion_is_no_longer_a_question(tmp_path: Path) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    own = world.council.head.persons()[BEN.key]
    motion = world.move(ADA, {"kind": "office", "office": "keys to the hall", "members": [own]})
    async with open_pages(tmp_path / "home", world) as hall:
        page = await hall.page(ADA, f"/m/{format_operation_id(motion)}")
        assert "By Ada" in page
        assert '<h1 id="ask">Give the role “keys to the hall” to Ben?</h1>' in page
        assert "1 agrees.</b> 2 are needed." in page
        world.assent(BEN, motion)
        assert world.epoch(world.clock) is not None
        await hall.hears()
        page = await hall.page(ADA, f"/m/{format_operation_id(motion)}")
        assert "to Ben?" not in page
        assert "Decided: Give the role “keys to the hall” to Ben</h1>" in page


async def test_decisions_are_grouped_by_month(tmp_path: Path) -> None:
    world = World(named=True)
    for task in ("waters the lime", "sweeps the stairs", "feeds the cat"):
        world.move(ADA, {"kind": "office", "office": task, "members": [world.council.head.persons()[ADA.key]]})
        assert world.epoch(world.clock) is not None
        world.clock += 20 * 86_400_000
    async with open_pages(tmp_path / "home", world) as hall:
        page = await hall.page(ADA, "/decided")
        found = re.findall(r"<h2>([^<]+)</h2>|role “([^”]+)”", page.partition('id="rows"')[2].partition("<aside")[0])
        assert [month or task for month, task in found] == [
            "October 2026",
            "feeds the cat",
            "sweeps the stairs",
            "September 2026",
            "waters the lime",
        ]


async def test_a_members_page_has_her_changes_to_texts_and_her_talks(tmp_path: Path) -> None:
    world = World(named=True, charter=small_charter(size={"min": 1, "max": 24, "reason": "a test"}))
    admit_member(world, BEN, [ADA])
    bench = world.proposal(ADA, "A bench")
    suggestion, erased = (
        world.say(BEN, "proposal.suggest", {"on": bench, "text": 0}, (bench,), texts=(text,)) for text in ("Oak", "Tin")
    )
    world.say(BEN, "talk.erase", {"operation": erased, "attachments": [0]}, (erased,))
    body = {"proposal": bench, "replaces": bench, "text": 0}
    version = world.say(BEN, "proposal.amend", body, (bench,), texts=("Ash",))
    talk = world.say(BEN, "talk.open", {"title": 0}, texts=("The shed",))
    async with open_pages(tmp_path, world) as hall:
        ben = world.council.membership_of(talk)
        page = await hall.page(ADA, f"/us/{format_operation_id(ben)}")
        listed = re.findall(r'href="/c/[^"]*/(?:p|t)/[^"]*?(\w+)"', page)
        assert listed == [format_operation_id(id) for id in (talk, version, suggestion)]
        assert "Suggested a change" in page
