"""Wrong codes count wherever a hall looks one up, and lock out no one who has typed a right one."""

import pytest
import trio

from folkmoot.engine.serialization.invitation_ticket import Ticket, TicketNode, format_ticket
from folkmoot_protocol.ids import format_did_key
from tests.support.councils.small_councils import Person, World, small_charter, wire
from tests.support.pages.phone_requests import ADA, DAY, ask, create_cookie, found_council, get_path, open_hall

pytestmark = pytest.mark.trio


def list_wrong(digits):
    return [f"{(int(digits) + step) % 10 ** len(digits):0{len(digits)}}" for step in range(1, 61)]


async def test_codes_in_the_cookie_count_as_guesses(tmp_path):
    world = found_council()
    invitation = world.invite(ADA)
    async with open_hall(tmp_path, world) as pages:
        digits = pages.hall.invitation_codes.add_invitation(world.council.id, invitation.id, invitation.seed)
        for guess in [*list_wrong(digits), digits]:
            reply = await ask(pages, "GET", "/hello", cookie=f"__Host-letter={guess}")
    assert b"Mill Lane" not in reply.body


async def test_codes_of_sign_in_links_count_as_guesses(tmp_path):
    async with open_hall(tmp_path, found_council()) as pages:
        pages.hall.sign_in_links.origin = "http://localhost:1"
        digits = pages.hall.sign_in_links.open(ADA.key, "Ada").rpartition("#")[2]
        for guess in [*list_wrong(digits), digits]:
            body = {"digits": guess, "device": format_did_key(ADA.device(9)), "proofs": {}}
            reply = await ask(pages, "POST", "/knock", body)
    assert reply.status >= 400


async def test_the_text_of_an_expired_invitation_opens_nothing(tmp_path):
    world = found_council(clock=found_council().clock - 100 * DAY)
    invitation = world.invite(ADA, expires=world.clock + DAY)
    world.clock += 100 * DAY
    nodes = (TicketNode(ADA.node, ("/ip4/127.0.0.1/tcp/1",)),)
    text = format_ticket(
        Ticket(world.council.id, "Mill Lane", invitation.id, invitation.seed, invitation.depth, 2, nodes)
    )
    async with open_hall(tmp_path, world) as pages:
        opened = await ask(pages, "POST", "/open", {"text": text})
        reply = await ask(pages, "GET", "/hello", cookie=opened.headers.get("set-cookie", "").partition(";")[0])
    assert reply.status >= 400


def add_code(pages, invitation):
    return pages.hall.invitation_codes.add_invitation(pages.world.council.id, invitation.id, invitation.seed)


async def enter(pages, digits):
    """Type a code, and return the cookie that the browser gets."""
    reply = await ask(pages, "POST", "/open", {"text": digits})
    return reply.headers.get("set-cookie", "").partition(";")[0]


async def test_a_right_code_stays_valid_while_others_behind_the_proxy_mistype(tmp_path):
    world = found_council()
    invitation = world.invite(ADA, uses=5)
    async with open_hall(tmp_path, world) as pages:
        cookie = await enter(pages, add_code(pages, invitation))
        for typo in range(10):
            await enter(pages, f"{typo:08}")
        assert (await ask(pages, "POST", "/called", {"name": "Dov"}, cookie)).status == 200
        assert (await ask(pages, "GET", "/hello", cookie=cookie)).status == 200


async def test_phones_with_expired_letters_do_not_lock_out_a_new_letter(tmp_path):
    """Ten people once scanned their letters. At the meeting they only open the address, and no one mistypes."""
    world = found_council()
    fresh, *old = (world.invite(ADA) for _ in range(11))
    async with open_hall(tmp_path, world) as pages:
        cookies = [await enter(pages, add_code(pages, one)) for one in old]
        codes = pages.hall.invitation_codes
        later = codes._now() + 15 * 86_400
        codes._now = lambda: later
        for cookie in cookies:
            await ask(pages, "GET", "/", cookie=cookie)
        assert await enter(pages, add_code(pages, fresh))


async def test_a_right_code_looks_wrong_with_a_false_receipt_or_in_another_council(tmp_path):
    world = found_council()
    invitation = world.invite(ADA)
    ned = Person("Ned")
    other = World(ned, small_charter("Elm Row"))
    async with open_hall(tmp_path, world) as pages:
        await pages.node.service.submit([wire(one) for one in other.said])
        digits = add_code(pages, invitation)
        assert (await ask(pages, "GET", "/hello", cookie=f"__Host-letter={digits}")).status == 200
        for guess in (digits, list_wrong(digits)[0]):
            assert (await ask(pages, "GET", "/hello", cookie=f"__Host-letter={guess}.é")).status == 403
            reply = await ask(pages, "GET", f"{get_path(other)}/letters/{guess}", cookie=create_cookie(pages, ned))
            assert reply.headers["location"] == get_path(other)


async def test_45_phones_at_one_address_open_their_invitations_together(tmp_path):
    world = found_council()
    invitations = [world.invite(ADA) for _ in range(45)]

    async def join(digits):
        cookie = await enter(pages, digits)
        assert (await ask(pages, "POST", "/called", {"name": "Dov"}, cookie)).status == 200

    async with open_hall(tmp_path, world) as pages, trio.open_nursery() as nursery:
        for invitation in invitations:
            nursery.start_soon(join, add_code(pages, invitation))
