"""A phone keeps what the scripts of an earlier release have stored, when its hall is upgraded."""

import re
import signal

import pytest
from playwright.sync_api import expect

from tests.pages.halls import BEN, CLEO, SIGN_IN, Phones, run_hall
from tests.pages.test_vote_queue import no_vote_waits
from tests.pages.waiting import wait_until
from tests.support.councils.small_councils import default_rules
from tests.support.harness.releases import (
    PREVIOUS_RELEASE,
    PREVIOUS_RELEASE_RULES,
    extract_release,
    get_previous_release,
)
from tests.support.harness.repetitions import repetitions
from tests.support.nodes.node_processes import ROOT
from tests.support.pages.offline_phones import count_operations, restart_node, wait_until_cached
from tests.support.pages.phone_votes import cast_of

pytestmark = pytest.mark.long

WITHOUT_OUTBOX = "5c5c4252"
"""The commit of a program whose pages queue an operation only after a request has failed.

`test_outbox.py` checks its format in CI.
"""
WITHOUT_VOTE_RETRIES = "389b21de"
"""The commit of a program whose pages send queued votes only when they load or reconnect."""


@pytest.mark.parametrize(
    "release", repetitions([PREVIOUS_RELEASE, WITHOUT_OUTBOX, WITHOUT_VOTE_RETRIES], quick=0, long=1)
)
@default_rules(PREVIOUS_RELEASE_RULES)
def test_key_draft_and_queued_votes_and_comment_outlast_an_upgrade(browser, tmp_path, real_time_moot, release):
    program = get_previous_release() if release == PREVIOUS_RELEASE else extract_release(release, tmp_path / "program")
    with run_hall(tmp_path / "home", program=program) as hall, Phones(browser, hall.url, copies=0) as phones:
        vote, proposal = hall.asks("Do we heat with wood?"), hall.proposes(CLEO, "A bell", "For the door.")
        ben = phones.new(service_workers="allow")
        static = re.search(r"/static/[0-9a-f]{12}", ben.request.get(f"{hall.url}/off").text())[0]
        ben.goto(f"{hall.url}{static}/icon.svg")
        ben.evaluate(SIGN_IN.replace("${STATIC}", static), list(BEN.device_seed()))
        for address in (hall.path, proposal, vote):
            ben.goto(address)
            wait_until_cached(ben, address)
        expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()

        hall.node.end(signal.SIGTERM)
        for answer in ("No", "Yes"):
            ben.get_by_role("radio", name=answer, exact=True).check()
            ben.get_by_role("button", name="Vote", exact=True).click()
            expect(ben.locator("#kept")).to_contain_text(answer)
            ben.locator("#rethink").click()
        ben.goto(proposal)
        ben.locator("#word").fill("Of brass.")
        ben.locator("#composer").get_by_role("button", name="Send").click()
        expect(ben.locator(".unsent", has_text="Of brass.")).to_have_count(1)
        ben.locator("#word").fill("And not too loud")
        stored = f'import("{static}/browser_storage.js").then(async ({{ names, kept }}) => Promise.all((await names()).map(kept)))'
        wait_until(ben, f'() => {stored}.then((values) => JSON.stringify(values).includes("not too loud"))')
        ben.goto("about:blank")

        hall.node.program = ROOT
        hall.node.warm = real_time_moot
        restart_node(hall)
        ben.goto(proposal)
        expect(ben.locator(f'script[src^="{static}"]')).to_have_count(0)
        expect(ben.locator("#talk .msg", has_text="Of brass.")).to_have_count(1)
        expect(ben.locator("#word")).to_have_value("And not too loud")
        no_vote_waits(ben)
        cast = cast_of(hall, vote, "Ben")
        assert (cast["choice"], cast["revision"]) == ("yes", 1)
        assert count_operations(hall, "ballot.cast").total() == 2
