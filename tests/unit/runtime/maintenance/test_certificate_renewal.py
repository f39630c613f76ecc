"""Tests of the systemd units and the script with which a hall obtains its certificate."""

import getpass
import http.client
import os
import shutil
import subprocess
from contextlib import closing
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path

import pytest
import trio
from cryptography import x509

from folkmoot.engine.home.config import Config, Settings, load_config
from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.gateway.renewal_info import get_certificate_id, load_certificate
from folkmoot.runtime.maintenance import lego_certificate_renewal as tls_certificate_renewal
from folkmoot.runtime.maintenance.hall_doctor import examine_hall_address
from folkmoot.runtime.maintenance.lego_certificate_renewal import LegoCertificate, set_hall_name
from folkmoot.runtime.maintenance.lego_providers import SUGGESTED_PROVIDERS, check_provider
from folkmoot.runtime.maintenance.save_settings import save_settings
from folkmoot.runtime.run import serve
from folkmoot.support.peer_addresses import is_own_ip
from folkmoot.web import web_server as server
from tests.support.services.certificate_authority import count_issued, run_authority
from tests.unit.runtime.gateway.test_leased_name import serve_authority, write_signed_certificate

LEGO_4 = """#!/bin/sh
if [ "$*" = --help ]; then echo "   renew    Renew a certificate"; exit; fi
account="KEPT/accounts/authority.test/$3"  # the third word: --email
case "$*" in
  *run) mkdir -p "$account/keys"; touch "$account/account.json";;
  *) test -e "$account/account.json" || exit 1;;
esac
"""
"""A stand-in for version 4 of the certificate program lego, which keeps an account for each email address, and creates
one only with `run`.
"""
LEGO_5 = """#!/bin/sh
if [ "$*" = --help ]; then echo "   run      Get or renew a certificate"; exit; fi
if [ "$1" = migrate ]; then read yes && touch .lego.migration.yml && rm -r KEPT/accounts/*/*/keys; exit; fi
test "$1" = run && ! ls -d KEPT/accounts/*/*/keys 2>/dev/null || exit 1
"""
"""A stand-in for version 5 of the certificate program lego.

It does everything with `run`, but only after `migrate` has moved the files of version 4.
"""
WRITES = """mkdir -p KEPT/certificates
echo "$@" >KEPT/certificates/hall.test.crt
echo key >KEPT/certificates/hall.test.key
"""


@pytest.mark.slow
def test_the_script_gets_a_certificate_and_later_renews_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A stand-in that writes the same files replaces the certificate program lego, which would ask a
    remote authority.
    """
    kept, home, lego = tmp_path / "kept", tmp_path / "a home", tmp_path / "bin" / "lego"
    monkeypatch.setattr(tls_certificate_renewal, "_KEPT", str(kept))
    home.mkdir()
    lego.parent.mkdir()
    environment = {**os.environ, "PATH": f"{lego.parent}:{os.environ['PATH']}"}

    user = getpass.getuser() if os.geteuid() else "nobody"  # On Debian, no group has that name.

    def renew(program: str, person: str) -> str:
        lego.write_text((program + WRITES).replace("KEPT", str(kept)))
        lego.chmod(0o755)
        script = LegoCertificate("hall.test", home, user, "desec", f"{person}@example.org").build_script()
        subprocess.run(["sh", "-c", script], env=environment, check=True)
        chain = home / "hall" / "certificate.pem"
        assert chain.stat().st_mode & 0o777 == 0o600
        assert (home / "hall" / "certificate.key").read_text() == "key\n"
        return chain.read_text()

    for last, person in (("run", "ana"), ("renew --days 30", "ana"), ("run", "ben"), ("renew --days 30", "ben")):
        assert renew(LEGO_4, person).endswith(f"{last}\n")
    options = "--accept-tos --email ben@example.org --dns desec --domains hall.test"
    for _ in range(2):  # the system was upgraded
        assert renew(LEGO_5, "ben") == f"run {options} --path {kept}\n"
    assert (kept / ".lego.migration.yml").exists()
    shutil.rmtree(kept)
    assert renew(LEGO_5, "ben").startswith("run ")

    full = lego.with_name("install")
    full.write_text(f'#!/bin/sh\nulimit -f 0\nexec {shutil.which("install")} "$@"\n')
    full.chmod(0o755)
    with pytest.raises(subprocess.CalledProcessError):
        renew(LEGO_5, "ben")
    assert (home / "hall" / "certificate.key").read_text() == "key\n", "a full disk leaves what was there"


@pytest.mark.slow
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can run a program as the node's user")
def test_the_script_renews_at_once_if_the_authority_asks_for_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    kept, lego = tmp_path / "kept", tmp_path / "lego"
    monkeypatch.setattr(tls_certificate_renewal, "_KEPT", str(kept))
    lego.write_text((LEGO_4 + WRITES).replace("KEPT", str(kept)))
    lego.chmod(0o755)
    with serve_authority() as authority:
        made = LegoCertificate(
            "hall.test", tmp_path, "root", "desec", "ana@example.org", authority=f"{authority.url}/dir"
        )

        def run_script() -> str:
            subprocess.run(["sh", "-c", f"PATH={tmp_path}:$PATH; {made.build_script()}"], check=True)
            return made.chain.read_text()

        assert run_script().endswith(" run\n")
        shutil.rmtree(made.folder)
        write_signed_certificate(tmp_path)
        window = {"start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z"}
        authority.says[f"/renewalInfo/{get_certificate_id(load_certificate(made.folder))}"] = {
            "suggestedWindow": window
        }
        assert run_script().endswith(" renew --days 9999\n")


def test_lego_waits_five_minutes_for_desec(tmp_path: Path) -> None:
    files = LegoCertificate("hall.test", tmp_path, "root", "desec", "ana@example.org").list_systemd_files()
    assert "\nEnvironment=DESEC_PROPAGATION_TIMEOUT=300\n" in files[Path("/etc/systemd/system/folkmoot-hall.service")]


@pytest.mark.long
@pytest.mark.skipif(shutil.which("lego") is None, reason="lego is missing: sudo apt-get install lego")
def test_providers_that_debians_lego_lists_but_cannot_use_are_refused() -> None:
    if b"version dev" not in subprocess.check_output(["lego", "--version"]):
        pytest.skip("this lego is not Debian's")
    for name in SUGGESTED_PROVIDERS:
        check_provider(name)
    for name, reason in (("cloudflare", "does not support"), ("porkbun", "does not support"), ("hetzner", "4.27")):
        with pytest.raises(Refused, match=reason):
            check_provider(name)


@pytest.mark.long
@pytest.mark.skipif(shutil.which("lego") is None, reason="lego is missing: sudo apt-get install lego")
def test_a_host_gets_one_certificate_for_all_names_below_its_domain(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A server that hosts councils needs one certificate for all of them. The authority checks the DNS record that the
    program lego sets.
    """
    monkeypatch.setattr(tls_certificate_renewal, "_KEPT", str(tmp_path / "kept"))
    with run_authority(tmp_path / "authority", phones=2) as url:
        made = LegoCertificate(
            "valley.example",
            tmp_path / "home",
            getpass.getuser(),
            "exec",
            "ana@valley.example",
            wildcard=True,
            authority=url,
        )
        for _ in range(2):  # the second time it is not renewed yet
            subprocess.run(["sh", "-c", made.build_script()], check=True)
        assert count_issued(tmp_path / "authority") == 1
    chain = x509.load_pem_x509_certificate((tmp_path / "home/gate/wildcard/certificate.pem").read_bytes())
    names = chain.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    assert names.get_values_for_type(x509.DNSName) == ["valley.example", "*.valley.example"]
    assert (tmp_path / "home/gate").stat().st_mode & 0o777 == 0o700, "the node's user has to write there too"


@pytest.mark.long
@pytest.mark.skipif(shutil.which("systemd-analyze") is None, reason="there is no systemd here")
@pytest.mark.parametrize("wildcard", [False, True])
def test_systemd_reads_the_files(tmp_path: Path, wildcard: bool) -> None:
    made = LegoCertificate("hall.test", tmp_path, "root", "desec", "ana@example.org", wildcard=wildcard)
    for path, text in made.list_systemd_files().items():
        if path.suffix != ".conf":
            (tmp_path / path.name).write_text(text)
    done = subprocess.run(
        ["systemd-analyze", "verify", tmp_path / f"{made.unit}.timer"], capture_output=True, text=True, check=False
    )
    assert made.unit not in done.stderr


def test_hall_name_cannot_be_changed(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_text("mdns = false")
    set_hall_name(load_config(tmp_path), "hall.example.org")
    settings = load_config(tmp_path).settings
    assert (settings.hall, settings.mdns) == ("hall.example.org", False)
    set_hall_name(load_config(tmp_path), "hall.example.org")
    with pytest.raises(Refused, match="phones store their keys under that name"):
        set_hall_name(load_config(tmp_path), "other.example.org")


def test_hall_name_must_match_its_leased_name(tmp_path: Path) -> None:
    (tmp_path / "hall").mkdir()
    (tmp_path / "hall" / "gate.json").write_text(
        '{"edition":1,"holds":{"loans":[{"peer":"","port":1,"name":"mill.gate.org:8443"}]}}'
    )
    with pytest.raises(Refused, match="Phones reach this hall at"):
        set_hall_name(load_config(tmp_path), "hall.example.org")
    set_hall_name(load_config(tmp_path), "mill.gate.org")  # so that phones in the hall's own Wi-Fi need no gate


def test_a_hall_with_an_empty_name_gets_one(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_text('hall = ""  # none yet\nhall_help = "Ana, flat 2"\n')
    set_hall_name(load_config(tmp_path), "hall.example.org")
    settings = load_config(tmp_path).settings
    assert (settings.hall, settings.hall_help) == ("hall.example.org", "Ana, flat 2")
    assert (tmp_path / "settings.toml").read_text().startswith('hall = "hall.example.org"  # none yet\n')


def test_a_setting_of_several_lines_is_replaced_whole(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_text('host_address = """\nMill Street 1\nMilltown"""\nmdns = false')
    save_settings(load_config(tmp_path), host_address="Quay 2", host_name='The "Quay"')
    settings = load_config(tmp_path).settings
    assert (settings.host_address, settings.host_name, settings.mdns) == ("Quay 2", 'The "Quay"', False)


@pytest.fixture
def named(tmp_path: Path) -> Path:
    """The data folder of a council's web server with a domain name and a certificate for 90 days."""
    (tmp_path / "settings.toml").write_text('hall = "hall.test"')
    (tmp_path / "hall").mkdir()
    write_certificate(tmp_path, 90)
    return tmp_path


def write_certificate(home: Path, days: int) -> None:
    """Give a council's web server a certificate that is valid for this many days. home: its data folder."""
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", str(days), "-subj", "/CN=hall.test",
         "-addext", "subjectAltName=DNS:hall.test", "-keyout", home / "hall/certificate.key", "-out", home / "hall/certificate.pem"],
        check=True, capture_output=True,
    )  # fmt: skip


def run_doctor(home: Path, days: int = 0, leads: str | None = "192.0.2.1", here: bool = True) -> list[tuple[str, str]]:
    """Return the findings of `moot doctor` about the hall's domain name and certificate, `days` days from now.

    leads: the address that the name resolves to, or None if it does not exist.
    here: whether that address belongs to this computer.
    """

    def resolve(name: str) -> list[str]:
        assert name.endswith(".test")
        if leads is None:
            raise OSError("no such name")
        return [leads]

    now = datetime.now(UTC) + timedelta(days=days)
    return [(one.state, one.message) for one in examine_hall_address(load_config(home), now, resolve, lambda _: here)]


def test_the_doctor_checks_the_age_of_the_certificate(named: Path) -> None:
    assert run_doctor(named)[0][0] == "ok"
    assert run_doctor(named, 67)[0][0] == "ok"
    assert run_doctor(named, 68)[0] == (
        "bad",
        "The certificate of hall.test expires in 21 days. After that, phones cannot open the pages.",
    )
    state, words = run_doctor(named, 91)[0]
    assert (state, "hall.test expired on" in words) == ("bad", True)
    (named / "settings.toml").write_text('hall = "hall.test:444"')
    assert run_doctor(named)[0][0] == "ok"
    (named / "hall/certificate.pem").write_text("none")
    assert run_doctor(named)[0][0] == "bad"
    (named / "hall/certificate.pem").unlink()
    assert run_doctor(named)[0] == (
        "note", "Folkmoot has no certificate and key for hall.test, so phones need a reverse proxy that has them.",
    )  # fmt: skip


def test_short_lived_certificate_is_ok_until_renewal_is_overdue(named: Path) -> None:
    write_certificate(named, 45)
    assert run_doctor(named, 33)[0][0] == "ok"
    assert run_doctor(named, 34)[0][0] == "bad"


def test_doctor_checks_that_the_name_resolves_to_this_computer(named: Path) -> None:
    assert run_doctor(named)[1] == ("ok", "hall.test leads to this computer (192.0.2.1).")
    assert run_doctor(named, here=False)[1] == ("note", "hall.test leads to 192.0.2.1, which is not this computer.")
    assert run_doctor(named, leads=None)[1] == ("bad", "This computer cannot find the name hall.test.")
    assert run_doctor(named, leads="127.0.1.1")[1][0] == "note"
    assert is_own_ip("127.0.0.1")
    assert not is_own_ip("198.51.100.1")
    (named / "settings.toml").write_text("")
    assert run_doctor(named) == []
    (named / "settings.toml").write_text('gate = "valley.test"\nrooms = 5\nhost_name = "Valley"\n')
    assert [line.partition(" ")[0] for _, line in run_doctor(named)] == ["valley.test", "council.valley.test"]


@pytest.mark.trio
async def test_a_visitor_who_types_only_the_name_is_redirected_to_https(
    named: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (port,) = free_ports(1)
    monkeypatch.setattr(server, "_HTTP", port)  # another program may be using port 80

    def request_page() -> tuple[int, str | None]:
        with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            connection.request("GET", "/open", headers={"host": "hall.test"})
            response = connection.getresponse()
            return response.status, response.headers["location"]

    settings = Settings(listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, api_port=0, hall_port=0, hall="hall.test")
    async with trio.open_nursery() as nursery:
        await nursery.start(partial(serve, Config(named, settings)))
        assert await trio.to_thread.run_sync(request_page) == (308, "https://hall.test/open")
        nursery.cancel_scope.cancel()
