"""Test of someone who is in two hosted councils, with one browser for both."""

from pathlib import Path

import pytest
import trio
from playwright.sync_api import Browser, Playwright

from folkmoot.web.static_files import get_static_path
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import PATIENCE, SIGN_IN, launch_firefox
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.harness.repetitions import repetitions
from tests.support.nodes.hosts import DOMAIN, HostHome, host_council
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long
ADA = Person("Ada")
ROOMS = {"abcdefghjk": "Mill Lane", "mnpqrstuvw": "Ash Street"}


@pytest.mark.parametrize("engine", repetitions(["chromium", "firefox"], quick=0, long=1))
def test_each_request_reaches_the_right_hosted_council(
    playwright: Playwright, browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot, engine: str
) -> None:
    """The councils share a TLS certificate, so with HTTP/2 a browser would reuse one connection for both."""
    host = HostHome(tmp_path / "host")
    names = [f"{label}.{DOMAIN}" for label in ROOMS]
    if engine == "firefox":
        browser = launch_firefox(playwright, **{"network.dns.localDomains": ",".join(names)})
    context, councils = browser.new_context(ignore_https_errors=True, service_workers="block"), []
    context.set_default_timeout(PATIENCE)
    for label, name in ROOMS.items():
        world = World(charter=small_charter(name))
        trio.run(host_council, host, label, world)
        councils.append(f"https://{label}.{DOMAIN}:{host.port}/c/{format_operation_id(world.council.id)}")
    context.set_default_timeout(PATIENCE)
    context.add_init_script(f"self.STATIC = '{get_static_path()}'")
    with host.running(real_time_moot):
        page, statuses = context.new_page(), set[int]()
        page.on("response", lambda response: statuses.add(response.status))
        for council in councils:
            page.goto(council)
            page.locator("#looking").wait_for(state="hidden")  # The page has found no key, so it stays.
            page.evaluate(SIGN_IN, list(ADA.device_seed()))
        seen = []
        for council in councils * 2:
            page.goto(council)
            seen.append(page.get_by_role("navigation").first.get_attribute("aria-label"))
        context.close()
    assert seen == [*ROOMS.values()] * 2
    assert 421 not in statuses, "no request went to another room first"
