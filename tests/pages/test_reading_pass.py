"""Test: a delegate in the fourth tier lets her hall read its log, votes there, and withdraws her permission."""

from contextlib import ExitStack
from itertools import pairwise

import pytest
from playwright.sync_api import expect

from folkmoot.engine.home.keystore import Secrets
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.runtime.run import read_clock
from tests.pages.halls import find_barriers, open_pending_item, wait_until_idle
from tests.pages.valleys import press_button, run_hall
from tests.pages.votes import expect_sent
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import build_mandate
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.vectors.council_histories import open_ballot

pytestmark = [pytest.mark.long, pytest.mark.slow]


def test_delegate_allows_her_hall_votes_and_withdraws(browser, tmp_path, warm_moot, monkeypatch):
    home, _, region, top = tiers = build_tower(4, start=read_clock() - DAY)
    she, until = home.people[0], region.world.council.head.mandates[top.id].until
    derived = Secrets(she.seed, she.device_seed()).delegate_seed(region.id, top.id, 0)
    with monkeypatch.context() as patch:  # A phone derives her key from her recovery words.
        patch.setattr(Person, "device_seed", lambda *_: derived)
        mandate = build_mandate(region.world, top.world, she, until=until)
    region.enact(mandate)
    top.bring(0)
    # With more time, her first card would be the one for Region's own answer.
    open_ballot(
        top.world, top.tellers, {"rule": "majority-simple/1"}, deadline=max(set_clocks(tiers), read_clock()) + DAY // 2
    )
    with ExitStack() as stack:
        halls = [stack.enter_context(run_hall(tmp_path, warm_moot, browser, tier.world)) for tier in tiers]
        for below, above in pairwise(halls):
            address = "{addresses[0]}/p2p/{peer}".format_map(above.hall.ask("GET", "/v1/node"))
            below.hall.client.post("/v1/peers", {"address": address}, object)
        halls[0].keeps(3)
        phone = halls[0].of(she)
        expect(phone.get_by_text("You need them to vote in Province.")).to_be_visible()
        open_pending_item(phone, "You need them")
        expect(phone.get_by_text("Whoever runs this server can then read everything in Province")).to_be_visible()
        assert find_barriers(phone) == []
        assert len(halls[0].hall.ask("GET", "/v1/councils")) == 3
        consent = phone.url
        press_button(phone, "Allow this server")
        phone.locator("#reading-words").fill(seed_to_words(she.seed))
        press_button(phone, "Allow this server")
        expect(phone.get_by_role("link", name="Go to Province")).to_be_visible()
        wait_until_idle(phone)

        phone = halls[0].of(she)
        open_pending_item(phone, "For Region, in Province.")
        phone.get_by_role("radio", name="Yes").check()
        press_button(phone, "Vote")
        expect_sent(phone)

        phone.goto(consent)
        press_button(phone, "Withdraw permission")
        expect(phone.get_by_role("button", name="Allow this server")).to_be_visible()
        expect(phone.get_by_role("link", name="Go to Province")).to_have_count(0)
