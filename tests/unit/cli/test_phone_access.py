"""Tests of what commands say about phones behind a reverse proxy, and of what `moot demo --wifi` refuses."""

from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from folkmoot.engine.home.config import Config, Settings, load_config
from folkmoot.engine.home.phone_access import KEY_FILE, find_phone_access
from folkmoot.errors import Refused
from folkmoot.runtime.demo.certificates import write_domain_certificate
from folkmoot.runtime.demo.village import Home as NodeProcess
from folkmoot.runtime.demo.wifi import choose_wifi_ip
from folkmoot.views.schemas.hall import HallAnswer
from tests.support.nodes.homes import Home

NAME = "laptop.localhost"


@pytest.mark.slow
@pytest.mark.usefixtures("preloaded_commands")
def test_commands_know_the_address_behind_a_proxy(
    tmp_path: Path, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("folkmoot.runtime.maintenance.hall_doctor.resolve_name", lambda name: ["127.0.0.1"])
    home = Home(tmp_path / "laptop")
    with home.config.settings_path.open("a") as settings:
        settings.write(f'hall = "{NAME}"\n')
    node = NodeProcess("Laptop", home.path)
    node.start()
    request.addfinalizer(node.stop)
    node.wait_until_ready()
    home.person("ana")
    home.sign("council", "found", "--name", "Mill")
    here = home.client().get("/v1/hall", HallAnswer).here
    with closing(HTTPConnection(urlsplit(here).netloc, timeout=90)) as proxy:
        proxy.request("GET", "/check", headers={"Host": NAME, "X-Forwarded-For": "127.0.0.2"})
        assert proxy.getresponse().status == 200

    assert home.moot("hall", "--no-browser", "--json").json == {"url": f"https://{NAME}", "device": None}
    note = f"Phones can open https://{NAME} if a reverse proxy forwards it to {here}.\n"
    hall = home.moot("hall", "--no-browser")
    assert (hall.out, hall.err) == (f"https://{NAME}\n", note)
    invitation = home.sign("invite")
    assert note in invitation.err
    assert "Phones need a web address" not in invitation.err
    assert "If a company forwards" in home.moot("council", "charter").out
    doctor = home.moot("doctor").out
    assert f"If you run one, try https://{NAME} on a phone." in doctor
    assert "only open on this computer" not in doctor


def test_phones_connect_directly_only_with_a_name_a_certificate_and_its_key(tmp_path: Path) -> None:
    named = Config(tmp_path, Settings(hall=NAME))
    write_domain_certificate(named.hall_path, NAME)
    assert find_phone_access(named) == "direct"
    assert find_phone_access(Config(tmp_path)) == "none"
    (named.hall_path / KEY_FILE).unlink()
    assert find_phone_access(named) == "proxy"


@pytest.mark.parametrize("line", ['hall = "192.168.1.20:8443"', 'hall = "192.168.1.20"', 'demo_ip = "192.168.1.20"'])
def test_no_setting_serves_a_real_council_at_an_ip_address(tmp_path: Path, line: str) -> None:
    (tmp_path / "settings.toml").write_text(line)
    with pytest.raises(Refused, match=r"hall must be a name|not a setting"):
        load_config(tmp_path)


@pytest.mark.parametrize("typed", ["0.0.0.0", "255.255.255.255", "11.22.33.1", "::1", "999.1.1.1", "127.0.0.2:80"])
def test_wifi_demo_takes_only_one_private_address(typed: str) -> None:
    with pytest.raises(Refused, match="not a private IPv4 address of this computer"):
        choose_wifi_ip(typed)


def test_wifi_demo_cannot_be_kept_or_combined(tmp_path: Path) -> None:
    for options in (["--keep", str(tmp_path / "kept")], ["--street"], ["--host"]):
        result = Home(tmp_path).moot("demo", "--wifi=127.0.0.2", *options)
        assert result.code == 2
        assert options[0] in result.err
