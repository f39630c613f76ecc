"""Tests: a name that a gateway leases stays with one hall, even if the gateway's files are damaged or restored."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.bandwidth_limit import BandwidthLimit
from folkmoot.runtime.gateway.client_tokens import ClientTokens
from folkmoot.runtime.gateway.invitation import GatewayInvitation, format_invitation, parse_invitation
from folkmoot.runtime.gateway.name_registry import INVITATION_DAYS, NameRegistry
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed

MILL, ASH = bytes(32), b"a" * 32


class Home:
    """The data folder of a gateway, with a clock that the test sets."""

    def __init__(self, path: Path, store: Store) -> None:
        self.file, self.store, self.now = path / "gate" / "names.json", store, 1_000_000.0

    def names(self) -> NameRegistry:
        """Load the registry of leased names, as the gateway does when it starts."""
        return NameRegistry(self.file, self.store, lambda: self.now, b"the node's own seed")


@pytest.fixture
def home(tmp_path: Path) -> Iterator[Home]:
    tmp_path.chmod(0o700)
    with closing(Store(tmp_path / "folkmoot.db")) as store:
        yield Home(tmp_path, store)


def test_redeemed_name_stays_with_one_hall(home: Home) -> None:
    names = home.names()
    secret = names.invite("mill")
    for wrong in (b"", bytes(16)):
        with pytest.raises(Malformed):
            names.redeem_invitation("mill", wrong, MILL)
    names.redeem_invitation("mill", secret, MILL)
    home.now += 2 * INVITATION_DAYS * 86_400
    names.redeem_invitation("mill", secret, MILL)  # the administrator retries after a lost reply
    with pytest.raises(Malformed):
        names.redeem_invitation("mill", secret, ASH)
    assert (names.find_hall("mill"), names.has_name(MILL), names.has_name(ASH)) == (MILL, True, False)


def test_leased_name_moves_only_with_the_move_option(home: Home) -> None:
    names = home.names()
    names.redeem_invitation("mill", names.invite("mill"), MILL)
    with pytest.raises(Refused, match="moot gate invite mill --move"):
        names.invite("mill")
    names.redeem_invitation("mill", names.invite("mill", move=True), ASH)
    assert names.find_hall("mill") == ASH
    assert (names.get_state("mill", MILL), names.get_state("mill", ASH), names.get_state("mill", b"x" * 32)) == (
        "moved",
        "lent",
        "none",
    )


def test_a_revoked_name_can_only_be_returned_to_the_same_hall(home: Home) -> None:
    names = home.names()
    first = names.invite("mill")
    names.redeem_invitation("mill", first, MILL)
    names.revoke_name("mill")
    assert (names.find_hall("mill"), names.get_state("mill", MILL)) == (None, "ended")
    with pytest.raises(Malformed):
        names.redeem_invitation("mill", first, MILL)  # the old invitation is no longer valid
    again = names.invite("mill")
    with pytest.raises(Malformed, match="for the hall's old computer"):
        names.redeem_invitation("mill", again, ASH)
    names.redeem_invitation("mill", again, MILL)
    assert names.find_hall("mill") == MILL


def test_invitation_expires_after_a_week(home: Home) -> None:
    names = home.names()
    secret = names.invite("mill")
    home.now += INVITATION_DAYS * 86_400
    with pytest.raises(Malformed):
        names.redeem_invitation("mill", secret, MILL)
    names.redeem_invitation("mill", names.invite("mill"), ASH)  # the name was never leased


@pytest.mark.parametrize(
    "label",
    [
        "",
        "www",
        "wpad",
        "a.b",
        "-a",
        "a-",
        "xn--a",
        "a" * 41,
        "é",
        "gate",
        "192.0.2.1",
        "a..org",
        "-a.org",
        f"{'a.' * 100}org",
    ],
)
def test_reserved_and_invalid_names_are_refused(home: Home, label: str) -> None:
    with pytest.raises(Refused):
        home.names().invite(label)


@pytest.mark.parametrize("left", [0, 1, 40, None])
def test_a_damaged_registry_does_not_lend_a_name_again(home: Home, left: int | None) -> None:
    before = home.names()
    before.redeem_invitation("mill", before.invite("mill"), MILL)
    if left is None:
        home.file.unlink()
    else:
        home.file.write_bytes(home.file.read_bytes()[:left])
    names = home.names()
    assert names.find_hall("mill") == MILL, "the database has it too"
    with pytest.raises(Refused, match="already belongs to a hall"):
        names.invite("mill")
    assert NameRegistry(home.file, home.store).by_label == names.by_label


def test_a_gate_with_only_damaged_records_stays_closed(home: Home) -> None:
    before = home.names()
    before.redeem_invitation("mill", before.invite("mill"), MILL)
    home.file.write_bytes(b"{")
    home.store.save_fact("gate names", None)
    for _ in range(2):  # the node is started again
        names = home.names()
        assert "moot restore FILE" in names.error
        for change, more in ((names.invite, ()), (names.redeem_invitation, (b"", ASH)), (names.revoke_name, ())):
            with pytest.raises(Refused, match="is damaged"):
                change("mill", *more)


def test_the_later_of_two_records_is_used(home: Home) -> None:
    """The registry is stored in a file and in the database, and one of them is restored from an old copy."""
    names = home.names()
    names.redeem_invitation("mill", names.invite("mill"), MILL)
    file, noted = home.file.read_bytes(), home.store.load_fact("gate names")
    names.redeem_invitation("ash", names.invite("ash"), ASH)
    later = home.file.read_bytes()
    home.file.write_bytes(file)
    assert home.names().find_hall("ash") == ASH
    home.file.write_bytes(later)
    home.store.save_fact("gate names", noted)
    assert home.names().find_hall("ash") == ASH


def test_a_gateway_restored_from_an_old_backup_recognises_the_owner_of_a_name(home: Home) -> None:
    names = home.names()
    names.redeem_invitation("mill", names.invite("mill"), MILL)
    receipt = names.create_receipt("mill", MILL)
    home.file.unlink()
    home.store.save_fact("gate names", None)
    restored = home.names()
    for label, hall, shown in (("mill", ASH, receipt), ("ash", MILL, receipt), ("mill", MILL, b"")):
        restored.restore_name(label, hall, shown)
    assert dict(restored.by_label) == {}
    restored.restore_name("mill", MILL, receipt)
    assert restored.find_hall("mill") == MILL
    restored.revoke_name("mill")
    restored.restore_name("mill", MILL, receipt)
    assert restored.find_hall("mill") is None, "a receipt opens nothing that was shut"


@pytest.mark.parametrize("own", ["", "gate.test"])
def test_damaged_invitation_is_rejected(own: str) -> None:
    whole = GatewayInvitation(MILL, 4747, "mill.gate.test", bytes(16), own)
    text = format_invitation(whole)
    for typed in (f" {text[:50].upper()}\n{text[50:]} ", f"moot gate use {text}"):
        assert parse_invitation(typed) == whole
    for wrong in (text[:-1], text[:20] + ("a" if text[20] != "a" else "b") + text[21:], "gate1", "moot1abc", ""):
        with pytest.raises(Malformed):
            parse_invitation(wrong)


def test_invitation_from_a_newer_version_is_identified(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.runtime.gateway.invitation.encode", lambda what: encode([*what, "", "more"]))
    text = format_invitation(GatewayInvitation(MILL, 4747, "mill.gate.test", bytes(16)))
    with pytest.raises(Malformed, match="newer version of Folkmoot"):
        parse_invitation(text)


def test_client_token_is_shared_by_the_addresses_of_one_household() -> None:
    tokens, other = ClientTokens(), ClientTokens()
    home = tokens.get_token("2001:db8:1:2::1")
    assert home == tokens.get_token("2001:db8:1:2:ffff::9")
    assert home != tokens.get_token("2001:db8:1:3::1")
    assert tokens.get_token("192.0.2.1") == tokens.get_token("::ffff:192.0.2.1") != tokens.get_token("192.0.2.2")
    assert tokens.get_token("192.0.2.1") != other.get_token("192.0.2.1"), "or everybody could look up whose it is"
    tokens.renew()
    assert tokens.get_token("2001:db8:1:2::1") != home


def test_heavy_traffic_is_delayed_without_delaying_others() -> None:
    now = [0.0]
    limit = BandwidthLimit(lambda: now[0])
    assert limit.spend(32_000_000) == 0
    assert limit.spend(3_000_000) == pytest.approx(1)
    now[0] = 60.0
    assert limit.spend(3_000_000) == 0


def test_a_backup_from_between_an_invitation_and_its_use_does_not_lend_the_name_again(home: Home) -> None:
    names = home.names()
    secret = names.invite("mill")
    backup = home.file.read_bytes()
    names.redeem_invitation("mill", secret, MILL)
    home.file.write_bytes(backup)
    home.store.save_fact("gate names", backup)
    restored = home.names()
    restored.restore_name("mill", MILL, names.create_receipt("mill", MILL))
    with pytest.raises(Malformed):
        restored.redeem_invitation("mill", secret, ASH)
    with pytest.raises(Refused, match="already belongs to a hall"):
        restored.invite("mill")
    assert restored.find_hall("mill") == MILL


@pytest.mark.parametrize("claimants", [(), (MILL,), (ASH,), (MILL, ASH), (ASH, MILL)])
def test_after_a_move_only_a_teller_can_have_the_name(home: Home, claimants: tuple[bytes, ...]) -> None:
    names = home.names()
    for node in claimants:
        names.redeem_invitation("mill", names.invite("mill", move=True), node)
    unused = names.invite("mill", move=True)
    names.settle_move("mill", [MILL])
    with pytest.raises(Malformed):
        names.redeem_invitation("mill", unused, ASH)
    assert names.find_hall("mill") == (MILL if MILL in claimants else None)
