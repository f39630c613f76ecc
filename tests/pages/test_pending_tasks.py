"""A request that one test holds back does not fail a later test."""

import gc
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.pages.intercepted_requests import hold, take

pytestmark = pytest.mark.long


def test_another_thread_collects_the_garbage_of_a_held_request(browser, monkeypatch):
    errors = []
    monkeypatch.setattr(sys, "unraisablehook", errors.append)
    page = browser.new_page()
    held = hold(page, "http://localhost/held")
    page.evaluate("() => void fetch('http://localhost/held').catch(() => {})")
    take(page, held)
    page.context.set_offline(True)  # Ending the interception would send the request.
    page.unroute_all()
    page.close()
    del page
    with ThreadPoolExecutor() as threads:
        threads.submit(gc.collect).result()
    assert errors == []
