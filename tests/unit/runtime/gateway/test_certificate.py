"""Tests: a hall requests few certificates whatever goes wrong, because authorities issue at most five a week."""

import resource
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.tls_certificate import (
    find_renewal_time,
    get_wait_seconds,
    hash_public_key,
    obtain_certificate,
)
from tests.support.services.certificate_authority import count_issued, run_authority

pytestmark = pytest.mark.long

NAME, DAY = "mill.gate.test", 86_400


@pytest.fixture(scope="module")
def place(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Path, str]]:
    """The folder and URL of a certificate authority that skips validation."""
    folder = tmp_path_factory.mktemp("authority") / "pebble"
    with run_authority(folder) as url:
        yield folder, url


def renew_if_due(folder: Path, url: str, now: float, *, by_hand: bool = False) -> bool:
    """Obtain a certificate if one is due, and return whether one was requested.

    folder: where the certificate is stored.
    url: the address of the authority.
    now: the time in seconds.
    by_hand: behave like `moot gate use` instead of a starting node.
    """
    if now < find_renewal_time(folder, NAME) or get_wait_seconds(folder, NAME, by_hand=by_hand, now=now) > 0:
        return False
    obtain_certificate(NAME, folder, AcmeAccount(url, b""), lambda _: None, now)
    return True


def test_at_most_two_certificates_are_requested_in_two_days(place: tuple[Path, str], tmp_path: Path) -> None:
    authorities, url = place
    tmp_path.chmod(0o700)
    before = count_issued(authorities)
    now = time.time()
    assert renew_if_due(tmp_path, url, now)
    key = hash_public_key((tmp_path / "certificate.pem").read_bytes())
    for _ in range(10):  # repeated commands and restarts
        assert not renew_if_due(tmp_path, url, now, by_hand=True)
    ahead = now + 61 * DAY  # with a fast clock, the new certificate also seems due at once
    assert renew_if_due(tmp_path, url, ahead)
    for hours in (0, 1, 47):
        assert not renew_if_due(tmp_path, url, ahead + hours * 3600, by_hand=True)
    for hours in (0, 1, 47):  # the clock has been corrected
        assert not renew_if_due(tmp_path, url, now + hours * 3600)
    assert count_issued(authorities) - before == 2
    assert hash_public_key((tmp_path / "certificate.pem").read_bytes()) == key


def test_a_clock_that_was_years_ahead_does_not_keep_a_hall_waiting(place: tuple[Path, str], tmp_path: Path) -> None:
    tmp_path.chmod(0o700)
    now = find_renewal_time(tmp_path, NAME) + 1_900_000_000
    assert renew_if_due(tmp_path, place[1], now + 3000 * DAY)
    assert 0 < get_wait_seconds(tmp_path, NAME, now=now) <= 2 * DAY
    assert get_wait_seconds(tmp_path, NAME, now=now + 2 * DAY) == 0


def test_no_certificate_is_requested_without_disk_space(place: tuple[Path, str], tmp_path: Path) -> None:
    authorities, url = place
    tmp_path.chmod(0o700)
    before = count_issued(authorities)
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (8192, limits[1]))  # small files can still be written
    try:
        with pytest.raises(Refused, match="Nothing was changed"):
            renew_if_due(tmp_path, url, 1_900_000_000)
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert count_issued(authorities) == before
    assert not (tmp_path / "certificate.new").exists()


def test_restarts_after_a_failure_stay_within_the_hourly_request_limit(tmp_path: Path) -> None:
    tmp_path.chmod(0o700)
    asked, now = 0, 1_900_000_000.0
    for minute in range(60):
        for by_hand in (False, True):
            try:
                renew_if_due(tmp_path, "https://127.0.0.1:1/", now + minute * 60, by_hand=by_hand)
            except Refused:  # nothing listens on that port
                asked += 1
    assert asked == 4, "authorities take five failures an hour"
    assert get_wait_seconds(tmp_path, NAME, by_hand=True, now=now + 3 * 3600) == 0
    assert get_wait_seconds(tmp_path, NAME, now=now + 9 * 3600) == 0


def test_certificate_for_another_name_is_replaced(place: tuple[Path, str], tmp_path: Path) -> None:
    """The certificate was obtained with the program `lego` for the web server's previous name."""
    tmp_path.chmod(0o700)
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "50", "-subj", "/CN=old.test", "-addext", "subjectAltName=DNS:old.test",
         "-keyout", "certificate.key", "-out", "certificate.pem"],
        check=True, capture_output=True, cwd=tmp_path,
    )  # fmt: skip
    assert find_renewal_time(tmp_path, "old.test") > 0
    assert find_renewal_time(tmp_path, NAME) == 0
    assert renew_if_due(tmp_path, place[1], 1_900_000_000)
    assert find_renewal_time(tmp_path, NAME) > 0


def test_public_authority_is_not_asked_for_a_test_domain(tmp_path: Path) -> None:
    from folkmoot.engine.home.config import Settings

    with pytest.raises(Refused, match="No public authority"):
        obtain_certificate(NAME, tmp_path, AcmeAccount(Settings().hall_authority, b""), lambda _: None)
    assert list(tmp_path.iterdir()) == []
