"""Tests of a lost phone in groups, and of what the members and the new phone are told while it waits."""

import re
from collections.abc import AsyncIterator
from contextlib import aclosing
from dataclasses import dataclass
from pathlib import Path

import pytest
from litestar import Request

from folkmoot.api.routes.signed_operations import submit_signed
from folkmoot.engine.councils.submission_result import Rejected
from folkmoot.web.auth.new_phones import LostPhone, NewPhone
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot.web.page_stream import PageStream
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES
from folkmoot_protocol.ids import Membership, format_operation_id
from tests.attacks.councils import leave, membership, revoke
from tests.support.councils.small_councils import Person, World, attachment, small_charter, wire
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio
ADA, BEN, CYD = map(Person, ("Ada", "Ben", "Cyd"))


@dataclass
class Street:
    """A council of Ada, Ben and Cyd, and a second one on the same node that Ben has founded."""

    pages: PageClient
    council: World
    other: World

    @property
    def path(self) -> str:
        return f"//c/{format_operation_id(self.other.council.id)}"

    async def sync(self) -> None:
        self.council.epoch()
        await self.pages.hears()
        await self.pages.node.service.submit([*map(wire, self.other.said)])

    def ask_for_new_phone(self, world: World) -> None:
        who = membership(world, BEN)
        keys = {name: key for name, key in BEN.enrolment(who, 1).items() if name != "person"}
        self.pages.hall.new_phones.add_phone(NewPhone(who, **keys, lost=(LostPhone(BEN.device(), bytes(64)),)))

    async def confirm_new_phone(self) -> None:
        who = membership(self.council, BEN)
        keys = {name: key for name, key in BEN.enrolment(who, 1).items() if name != "person"}
        self.council.say(ADA, "device.enrol", {"membership": who, **keys})
        revoke(self.council, BEN, carrier=ADA)
        await self.sync()


@pytest.fixture
async def street(tmp_path: Path, request: pytest.FixtureRequest) -> AsyncIterator[Street]:
    council = World(ADA, small_charter(rules=[NEWEST_RULES]), named=True)
    council.admit(BEN, ADA)
    council.admit(CYD, ADA, BEN)
    rules = getattr(request, "param", [NEWEST_RULES, GROUP_RULES])
    async with open_pages(tmp_path, council) as pages:
        made = Street(pages, council, World(BEN, small_charter("Care team", rules=rules), named=True))
        await made.sync()
        yield made


@pytest.mark.slow
@pytest.mark.parametrize("change", ["revoked", "new keys", "left"])
async def test_a_group_is_closed_to_a_phone_that_the_council_has_removed(street: Street, change: str) -> None:
    pages, group, hall = street.pages, street.other, street.pages.hall
    me, text = Membership(group.council.id), group.proposal(BEN, "Who visits Ada?")
    await street.sync()
    await pages.press(BEN, f"{street.path}/calendar", {"open": True})
    secret = hall.calendar_links.find_secret(me)
    box = hall.mailboxes.start_verification(me, group.council.id, "ben@example.org", "en", (BEN.device(),))
    held = hall.service.councils[group.council.id]
    visit = Visit(hall, Request({"type": "http", "state": {}, "headers": []}), held, me, BEN.device())

    async def list_open_ways() -> dict[str, bool]:
        files = f"{street.path}/operations/{format_operation_id(text)}/contents/0"
        paths = (street.path, files, f"//everything/{street.path[4:]}", f"//calendar/{secret}.ics", f"//feed/{secret}.xml")  # fmt: skip
        ways = {path: (await pages.asks(BEN, path))[0] == 200 for path in paths}
        body = {"title": 0, "until": group.clock + 3_600_000}
        signed = group.draft(BEN.device_seed(), "quick.ask", body, contents=(attachment("Tonight?"),)).encode()
        (outcome,) = await submit_signed(hall.local, [signed])
        async with aclosing(PageStream(visit)._stream_while_allowed(hall.service.subscribe(held.id))) as events:
            streamed = await anext(events, None)
        return ways | {
            "signing": not isinstance(outcome, Rejected),
            "events": bool(streamed),
            "push": held in [council for council, _ in hall.list_device_memberships(BEN.device())],
            "email": hall.are_devices_valid(held, me, box.devices),
        }

    assert set((await list_open_ways()).values()) == {True}
    if change == "revoked":
        await street.confirm_new_phone()
    elif change == "left":
        leave(street.council, BEN)
    else:
        who = membership(street.council, BEN)
        effect = {"kind": "rekey", "membership": who, **Person("Ben", 1).enrolment(who), "replaces": BEN.key}
        street.council.assent(CYD, street.council.move(ADA, effect))
    await street.sync()
    assert BEN.device() not in {key for one in street.council.council.head.members.values() for key in one.devices}
    ways = await list_open_ways()
    assert ways == dict.fromkeys(ways, change == "left"), "someone who leaves the council stays in their groups"


@pytest.mark.parametrize(
    ("street", "old_phone"),
    [([NEWEST_RULES, GROUP_RULES], "can no longer open it"), ([NEWEST_RULES], "can still open it")],
    indirect=["street"],
)
async def test_a_new_phone_is_told_where_it_still_waits(street: Street, old_phone: str) -> None:
    street.ask_for_new_phone(street.other)
    await street.confirm_new_phone()
    for path in ("", "/me", street.path):
        status, page = await street.pages.asks(BEN, path, device=1)
        assert status == (403 if path == street.path else 200)
        assert "“Care team” has not confirmed this phone yet" in page, path
        assert old_phone in page
        seen_by_ada = await street.pages.asks(ADA, path)
        assert (seen_by_ada[0], "Care team" in seen_by_ada[1]) == (status, False)


async def test_calendar_and_email_end_with_the_phone_that_knew_them(street: Street) -> None:
    pages, world, hall = street.pages, street.council, street.pages.hall
    me = membership(world, BEN)
    world.proposal(ADA)
    keys = {name: key for name, key in BEN.enrolment(me, 2).items() if name != "person"}
    world.say(BEN, "device.enrol", {"membership": me, **keys})
    await street.sync()
    await pages.press(BEN, "/calendar", {"open": True}, device=2)
    (address,) = set(re.findall(r"/calendar/[\w-]+\.ics", await pages.page(BEN, "/me?show=notifications")))
    boxes = [hall.mailboxes.start_verification(me, world.council.id, "ben@example.org", "en", (BEN.device(n),)) for n in (0, 2)]  # fmt: skip
    assert (await pages.asks(None, f"/{address}"))[0] == 200
    await street.confirm_new_phone()
    assert (await pages.asks(None, f"/{address}"))[0] == 403
    assert "Create an address" in await pages.page(BEN, "/me?show=notifications", device=2)
    assert [build_digest(hall, "hall@example.org", me, box) is not None for box in boxes] == [False, True]


async def test_a_member_who_does_not_know_about_a_phone_warns_the_others(street: Street) -> None:
    pages, asked = street.pages, "has a new phone."
    street.ask_for_new_phone(street.council)
    language = pages.hall.load_language("en")
    pages.hall.service.signal_change()
    assert build_push_message(pages.hall, ADA.device(), (), 0, language).words
    assert (await pages.press(ADA, "/phones/doubt", {"device": BEN.device(1).hex()}))[0] == 200
    street.ask_for_new_phone(street.council)  # Asking again does not remove the warning.
    own, other = await pages.page(ADA), await pages.page(CYD)
    assert (asked in own, "Yes, confirm it" in own) == (False, True), "she can still change her mind"
    assert not build_push_message(pages.hall, ADA.device(), (), 0, language).words
    assert (asked in other, "Ada does not know about this." in other) == (True, True)


async def test_a_denial_on_the_lost_phone_is_not_put_in_its_owners_mouth(street: Street) -> None:
    pages = street.pages
    street.ask_for_new_phone(street.council)
    assert (await pages.press(BEN, "/phones/doubt", {"device": BEN.device(1).hex()}))[0] == 200
    street.ask_for_new_phone(street.council)
    other = await pages.page(CYD)
    assert "The phone that was reported as lost has answered" in other
    assert "Ben does not know about this." not in other
    assert "You said that you do not know" in await pages.page(BEN)
