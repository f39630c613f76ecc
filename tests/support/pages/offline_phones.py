"""Prepare a phone for the time without its node, bring the node back, and see what has arrived."""

from collections import Counter

from playwright.sync_api import Page

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import BEN, SETTINGS, Phones, RunningHall
from tests.pages.shortcuts import open_phone
from tests.pages.waiting import wait_until
from tests.support.councils.small_councils import Person

KEPT = """async () => {
  const names = await caches.keys(), found = [];
  for (const name of names) for (const { url } of await (await caches.open(name)).keys()) found.push(url);
  return found;
}"""


def phone_with_worker(phones: Phones, who: Person = BEN) -> Page:
    """Return a signed-in phone with a service worker, which has stored the first page."""
    phone = phones.of(who, fresh=True, service_workers="allow")
    wait_until_cached(phone, phone.url)
    return phone


def open_stored_page(phones: Phones, address: str) -> Page:
    """Return Ben's new phone, whose service worker has stored the page at `address`.

    That is cheaper than `phone_with_worker`, since the first page makes the worker fetch eight more.
    """
    phone = open_phone(phones, BEN, address, service_workers="allow")
    wait_until_cached(phone, address)
    return phone


def wait_until_cached(phone: Page, address: str) -> None:
    """Wait until the phone has stored the page at this address, for use without a connection."""
    wait_until(phone, f"() => ({KEPT})().then((found) => found.includes({address!r}))")


def restart_node(hall: RunningHall, listen: str = "/ip4/127.0.0.1/tcp/0") -> None:
    """Start the council's node again, with its pages at the same address.

    listen: the multiaddr at which other nodes reach it.
    """
    port = hall.url.rpartition(":")[2]
    settings = SETTINGS.replace("hall_port = 0", f"hall_port = {port}").replace("/ip4/127.0.0.1/tcp/0", listen)
    (hall.node.home / "settings.toml").write_text(settings)
    hall.node.begin()
    hall.node.ready()


def nothing_waits(phone: Page) -> None:
    """Wait until the phone has sent, or given up, everything that it had stored to send later."""
    wait_until(
        phone,
        "() => import(`${STATIC}/browser_storage.js`).then(({ names }) => names()).then((all) => !all.some((one) => /^(later|vote) /.test(one)))",
    )


def count_operations(hall: RunningHall, *kinds: str) -> Counter[str]:
    """Return how many operations of each of these kinds the node has."""
    path = f"/v1/councils/{format_operation_id(hall.world.council.id)}/operations"
    return Counter({kind: len(hall.node.ask("GET", f"{path}?kind={kind}")) for kind in kinds})
