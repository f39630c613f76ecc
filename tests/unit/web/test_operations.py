"""Tests of the operations that members' browsers submit."""

from pathlib import Path
from typing import Any

import pytest

from folkmoot.web.auth.key_renewals import KeyRenewal
from folkmoot.web.auth.new_phones import NewPhone
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


async def test_invalid_operations_do_not_clear_another_members_pending_phone_or_keys(tmp_path: Path) -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    his, hers = membership(world, ben), membership(world, cyd)
    phone = {"membership": his} | {name: one for name, one in ben.enrolment(his, 1).items() if name != "person"}
    renewal = {"membership": hers, **Person("Cyd", 1).enrolment(hers)}
    effect = {"kind": "rekey", **renewal, "replaces": cyd.key}
    async with open_pages(tmp_path, world) as pages:
        hall = pages.hall
        hall.new_phones.add_phone(NewPhone(**phone))
        hall.key_renewals.add_renewal(KeyRenewal(**renewal))

        async def submit(kind: str, body: dict[str, Any]) -> tuple[int, int]:
            signed = world.draft(ada.device_seed(), kind, body).encode()
            status, answer = await pages.press(ada, "//operations", signed)
            assert (status, answer["state"]) == (200, "accepted")
            council = pages.node.service.councils[world.council.id]
            return len(hall.new_phones.list_waiting(council)), len(hall.key_renewals.list_waiting(council))

        assert await submit("device.enrol", {}) == (1, 1)
        assert await submit("motion.move", {}) == (1, 1)
        assert await submit("device.enrol", phone | {"grant": bytes(64)}) == (1, 1)
        assert await submit("motion.move", {"effect": effect | {"grant": bytes(64)}}) == (1, 1)
        assert await submit("device.enrol", phone) == (0, 1)
        assert await submit("motion.move", {"effect": effect}) == (0, 0)


async def test_two_members_who_confirm_new_keys_together_start_one_motion(tmp_path: Path) -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    hers, new = membership(world, cyd), Person("Cyd", 1)
    renewal = {"membership": hers, **new.enrolment(hers)}
    move = {"effect": {"kind": "rekey", **renewal, "replaces": cyd.key}}
    async with open_pages(tmp_path, world) as pages:
        pages.hall.key_renewals.add_renewal(KeyRenewal(**renewal))
        assert pages.hall.find_returning_member(new.device()) is not None
        first, second = (world.draft(who.device_seed(), "motion.move", move).encode() for who in (ada, ben))
        _, moved = await pages.press(ada, "//operations", first)
        _, same = await pages.press(ben, "//operations", second)
        assert (same["state"], same["rule"], same["id"]) == ("refused", "renewal-open", moved["id"])
        assert (await pages.press(ada, "//operations", first))[1]["state"] != "refused", "the answer was lost"
        assert pages.hall.find_returning_member(new.device()) is not None, "she still waits for the others"
