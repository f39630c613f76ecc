"""Tests: a council's web server requests few certificates, whatever goes wrong: authorities issue five a week, and then
none.
"""

import resource
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.errors import Refused
from node.gateway.acme_account import AcmeAccount
from node.gateway.tls_certificate import find_renewal_time, get_wait_seconds, hash_public_key, obtain_certificate
from tests.certificate_authority import authority, given

pytestmark = pytest.mark.long

NAME, DAY = "mill.gate.test", 86_400


@pytest.fixture(scope="module")
def place(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Path, str]]:
    """A certificate authority that verifies no one, as its folder and its address."""
    folder = tmp_path_factory.mktemp("authority") / "pebble"
    with authority(folder) as url:
        yield folder, url


def kept(folder: Path, url: str, now: float, *, by_hand: bool = False) -> bool:
    """Get a certificate for a web server if it is due. Return whether one was requested.

    folder: where it is kept. url: that of the authority. now: the time in seconds. by_hand: as `moot gate use` does,
    and not a starting node.
    """
    if now < find_renewal_time(folder, NAME) or get_wait_seconds(folder, NAME, by_hand=by_hand, now=now) > 0:
        return False
    obtain_certificate(NAME, folder, AcmeAccount(url, b""), lambda _: None, now)
    return True


def test_at_most_two_certificates_are_requested_in_two_days(place: tuple[Path, str], tmp_path: Path) -> None:
    authorities, url = place
    tmp_path.chmod(0o700)
    before = given(authorities)
    now = time.time()
    assert kept(tmp_path, url, now)
    key = hash_public_key((tmp_path / "certificate.pem").read_bytes())
    for _ in range(10):  # typed again, and started again
        assert not kept(tmp_path, url, now, by_hand=True)
    ahead = now + 61 * DAY  # a clock that is ahead: the new one seems to be due at once, too
    assert kept(tmp_path, url, ahead)
    for hours in (0, 1, 47):
        assert not kept(tmp_path, url, ahead + hours * 3600, by_hand=True)
    for hours in (0, 1, 47):  # it was set right
        assert not kept(tmp_path, url, now + hours * 3600)
    assert given(authorities) - before == 2
    assert hash_public_key((tmp_path / "certificate.pem").read_bytes()) == key


def test_a_clock_that_was_years_ahead_does_not_keep_a_hall_waiting(place: tuple[Path, str], tmp_path: Path) -> None:
    tmp_path.chmod(0o700)
    now = find_renewal_time(tmp_path, NAME) + 1_900_000_000
    assert kept(tmp_path, place[1], now + 3000 * DAY)
    assert 0 < get_wait_seconds(tmp_path, NAME, now=now) <= 2 * DAY
    assert get_wait_seconds(tmp_path, NAME, now=now + 2 * DAY) == 0


def test_no_certificate_is_requested_without_disk_space(place: tuple[Path, str], tmp_path: Path) -> None:
    authorities, url = place
    tmp_path.chmod(0o700)
    before = given(authorities)
    most = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (8192, most[1]))  # the small files still find room
    try:
        with pytest.raises(Refused, match="Nothing was changed"):
            kept(tmp_path, url, 1_900_000_000)
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, most)
    assert given(authorities) == before
    assert not (tmp_path / "certificate.new").exists()


def test_after_a_failure_a_node_that_is_started_again_and_again_waits_an_hour(tmp_path: Path) -> None:
    tmp_path.chmod(0o700)
    asked, now = 0, 1_900_000_000.0
    for minute in range(60):
        for by_hand in (False, True):
            try:
                kept(tmp_path, "https://127.0.0.1:1/", now + minute * 60, by_hand=by_hand)
            except Refused:  # no one is there
                asked += 1
    assert asked == 4, "authorities take five failures an hour"
    assert get_wait_seconds(tmp_path, NAME, now=now + 3 * 3600) == 0


def test_a_certificate_of_another_sort_is_exchanged(place: tuple[Path, str], tmp_path: Path) -> None:
    """The certificate was obtained with the program `lego` for the web server's previous name."""
    tmp_path.chmod(0o700)
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "50", "-subj", "/CN=old.test", "-addext", "subjectAltName=DNS:old.test",
         "-keyout", "certificate.key", "-out", "certificate.pem"],
        check=True, capture_output=True, cwd=tmp_path,
    )  # fmt: skip
    assert find_renewal_time(tmp_path, "old.test") > 0
    assert find_renewal_time(tmp_path, NAME) == 0
    assert kept(tmp_path, place[1], 1_900_000_000)
    assert find_renewal_time(tmp_path, NAME) > 0


def test_no_public_authority_is_asked_for_names_that_it_cannot_know(tmp_path: Path) -> None:
    from node.home.config import Settings

    with pytest.raises(Refused, match="No public authority"):
        obtain_certificate(NAME, tmp_path, AcmeAccount(Settings().hall_authority, b""), lambda _: None)
    assert list(tmp_path.iterdir()) == []
