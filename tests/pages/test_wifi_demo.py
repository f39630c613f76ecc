"""Tests of `moot demo --wifi`. It never listens in this computer's real network here."""

import json
import os
import shutil
import socket
import ssl
import subprocess
from collections.abc import Iterator
from contextlib import closing
from http.client import HTTPSConnection
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Browser, Playwright, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.support.systemd_notify import HALL_PORT
from folkmoot.views.schemas.hall import HallAnswer
from tests.network.lab import IS_AVAILABLE, Lab, Namespace, open_lab
from tests.pages.halls import Phones
from tests.pages.test_demo import decide_on_the_swing
from tests.support.harness.child_processes import run_child
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long

_IPHONE = 'Object.defineProperty(navigator, "standalone", { value: false });'


@pytest.fixture
def lab(tmp_path: Path, real_time_moot: PreloadedMoot) -> Iterator[Lab]:
    if not IS_AVAILABLE:
        pytest.skip("needs root, ip, nft and conntrack")
    with open_lab(tmp_path, real_time_moot) as lab:
        yield lab


def fetch_status(context: ssl.SSLContext, host: str, path: str, code: str | None = None) -> int:
    """Request a page, or send it a sign-in code."""
    with closing(HTTPSConnection(host, context=context, timeout=60)) as connection:
        if code is None:
            connection.request("GET", path)
        else:
            headers = {"Origin": f"https://{host}", "Content-Type": "application/json"}
            connection.request("POST", path, json.dumps({"text": code}), headers)
        return connection.getresponse().status


def launch_chromium_in(namespace: Namespace, playwright: Playwright, folder: Path) -> Browser:
    program = shutil.which("chromium-headless-shell") or shutil.which("chromium") or playwright.chromium.executable_path
    launcher = folder / "chromium"
    launcher.write_text(f'#!/bin/sh\nexec ip netns exec {namespace.name} {program} "$@"\n')
    launcher.chmod(0o700)
    return playwright.chromium.launch(executable_path=launcher, args=["--disable-gpu", "--no-proxy-server"])


def test_only_a_phone_with_the_code_gets_in_and_a_real_councils_port_stays_free(
    tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    with run_child(
        [real_time_moot.moot, "demo", "--json", "--wifi", "127.0.0.2"],
        env={**os.environ, "MOOT_HOME": str(tmp_path / "own"), "TMPDIR": str(tmp_path)},
        stdout=subprocess.PIPE,
    ) as demo:
        assert demo.stdout is not None
        answer = json.loads(demo.stdout.readline())
        link = urlsplit(answer["url"])
        (home,) = tmp_path.glob("folkmoot-demo-*/hall")
        context = ssl.create_default_context(cafile=home / "hall/certificate.pem")
        assert fetch_status(context, link.netloc, "/open", link.fragment) == 200
        for path in (f"/c/{answer['council']}", "/keeper", "/wall"):
            assert fetch_status(context, link.netloc, path) in (403, 404), path
        socket.create_server(("127.0.0.3", link.port)).close()  # This fails if the demo listens at all addresses.
        hall = Client(load_config(home)).get("/v1/hall", HallAnswer)
        assert urlsplit(hall.here).port != HALL_PORT
        assert not hall.needs_proxy
        demo.terminate()
        assert demo.wait() == 0
    assert not home.exists()


def test_demo_refuses_a_public_address_and_that_of_another_computer(lab: Lab) -> None:
    server = lab.add_server("server")
    for option in ("--wifi", f"--wifi={server.ip}", "--wifi=192.168.1.20"):
        result = server.moot("demo", option)
        assert result.code == 1
        assert "Look up its address in the Wi-Fi settings" in result.err


@covered_by(
    "tests/pages/test_wifi_demo.py::test_only_a_phone_with_the_code_gets_in_and_a_real_councils_port_stays_free",
    "tests/pages/test_demo.py::test_demo_visitor_acts_as_nina_and_finds_an_amendment_and_a_talk",
)
@pytest.mark.usefixtures("installed_chromium")
def test_phone_in_the_same_network_decides_and_gets_no_advice_to_install(lab: Lab, playwright: Playwright) -> None:
    laptop = lab.add_home("laptop")
    assert laptop.router is not None
    with (
        run_child(laptop.wrap_command(lab.warm.moot, "demo", "--wifi"), env=laptop.env, stdout=subprocess.PIPE) as demo,
        closing(launch_chromium_in(laptop.router, playwright, lab.folder)) as browser,
    ):
        assert demo.stdout is not None
        link = next(line.strip() for line in demo.stdout if "https://" in line)
        assert urlsplit(link).hostname == laptop.local_ip
        with Phones(browser, link.partition("/open")[0], copies=0) as phones:
            phone = phones.new()
            phone.add_init_script(_IPHONE)
            phone.goto(link)
            button = phone.get_by_role("button", name="Yes, it’s me")
            expect(button).to_be_visible()
            expect(phone.locator("[data-forgets]:not([hidden])")).to_have_count(0)
            button.click()
            expect(phone.locator("#turns .turn[open]")).to_contain_text("A ferry for the valley")
            council = phone.url
            decide_on_the_swing(phone)
            phone.goto(f"{council}/me?show=notifications")
            expect(phone.get_by_text("In your calendar", exact=True)).to_be_visible()
            expect(phone.locator("[data-act=bell]")).to_have_count(0)
        demo.terminate()
        assert demo.wait() == 0
