"""Tests of emails that list a member's pending items, and of their unsubscribe link, which works on any device."""

import re
from pathlib import Path

import pytest

from folkmoot.web.notifications.email_digests import build_digest
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages

ADA, BEN, STRANGER = Person("Ada"), Person("Ben"), Person("Somebody else")


@pytest.mark.trio
async def test_the_unsubscribe_address_works_without_signing_in(tmp_path: Path) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    world.proposal(ADA)
    async with open_pages(tmp_path / "hall", world) as house:
        boxes = house.hall.mailboxes
        (me,) = (
            one
            for one, member in house.node.service.get_council(world.council.id).head.members.items()
            if member.person == BEN.key
        )

        def turn_on(address: str = "ben@home.example") -> str:
            boxes.verify_digits(me, boxes.start_verification(me, world.council.id, address, "en").digits)
            ((_, box),) = boxes.list_due()
            digest = build_digest(house.hall, "hall@mill.example", me, box)
            assert digest is not None
            (stop_path,) = re.findall(r"To stop it: (\S+)", digest[0].get_content())
            assert digest[0]["List-Unsubscribe"] == f"<{stop_path}>"
            return f"/{stop_path.removeprefix(house.hall.public_address.origin)}"

        stop_url = turn_on()
        for _ in range(2):  # A mail scanner may open the link too.
            page = await house.page(None, stop_url)
            assert "Do you want to stop these emails?" in page
            assert "ben@home.example" in page
        assert len(boxes.list_due()) == 1
        for _ in range(2):  # The response to the first press was lost.
            assert (await house.press(STRANGER, stop_url, {}))[0] == 200
        assert boxes.list_due() == []
        assert "You will get no more of these emails." in await house.page(None, stop_url)

        assert turn_on() == stop_url, "an older mail ends them, too"
        assert turn_on("ben@new.example") != stop_url, "but not those to another address"
        for path in (stop_url, "//mail/guessed", "//mail/%C3%A9"):
            assert (await house.asks(None, path))[0] == 403
            assert (await house.press(STRANGER, path, {}))[0] == 403
        assert len(boxes.list_due()) == 1
