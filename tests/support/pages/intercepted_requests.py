"""Delay or damage a browser's requests."""

from playwright.sync_api import Page, Route


def corrupt_request(route: Route) -> None:
    """Send a phone's request to the council's web server with its last byte changed."""
    sent = route.request.post_data_buffer or b""
    route.continue_(post_data=sent[:-1] + bytes([sent[-1] ^ 1]))


def hold(page: Page, address: str) -> list[Route]:
    """Leave a page's requests to an address unanswered, and return the list that collects them."""
    held: list[Route] = []
    page.route(address, lambda route: held.append(route))  # Playwright accepts no built-in functions
    return held


def take(page: Page, held: list[Route]) -> Route:
    """Wait until a request is held, remove the latest from `held`, and return it."""
    while not held:
        page.evaluate("() => new Promise(requestAnimationFrame)")
    return held.pop()
