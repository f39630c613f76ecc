"""Tests of the file with a teller's keys for secret ballots: it survives a restart, is in no backup, and loses the keys
of decided ballots.
"""

import secrets
import tarfile
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.ballot_key_file import BallotKeyFile
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.teller import Teller as NodeTeller
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.backup import create_backup
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import KEY_RETENTION, compute_latest_end
from tests.attacks.councils import new_tellers
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Teller, wire
from tests.support.federations.federations import decide
from tests.support.nodes.homes import Home

KEY, BALLOT, VALUE = b"\1" * 32, b"\2" * 32, b"\3" * 32


def test_ballot_keys_survive_a_restart_until_deleted(tmp_path: Path) -> None:
    keys = BallotKeyFile(tmp_path)
    assert keys.secret(KEY) is None
    keys.keep(KEY, 12345)
    assert keys.pledge(BALLOT, VALUE)
    again = BallotKeyFile(tmp_path)
    assert again.secret(KEY) == 12345
    assert not BallotKeyFile(tmp_path).pledge(BALLOT, bytes(32)), "what it was is on the disk before the turn is said"
    assert again.pledge(BALLOT, VALUE)
    assert not again.pledge(BALLOT, bytes(32))
    assert not again.pledge(BALLOT, bytes(32)), "a refused list does not replace the first"
    again.forget(KEY, [BALLOT])
    last = BallotKeyFile(tmp_path)
    assert last.secret(KEY) is None
    (file,) = tmp_path.iterdir()
    assert file.stat().st_mode & 0o077 == 0
    assert KEY.hex() not in file.read_text()
    assert BALLOT.hex() not in file.read_text()


def test_key_file_uses_system_randomness(tmp_path: Path) -> None:
    assert BallotKeyFile(tmp_path).chance is secrets.randbelow


def test_damaged_key_file_is_refused(tmp_path: Path) -> None:
    BallotKeyFile(tmp_path).keep(KEY, 1)
    (file,) = tmp_path.iterdir()
    file.write_text("{")
    with pytest.raises(Refused, match="Move it away"):
        BallotKeyFile(tmp_path)


def test_no_backup_contains_the_ballot_keys(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    BallotKeyFile(home.path).keep(KEY, 12345)
    assert (home.path / "ballot-keys.json").exists()
    create_backup(home.config, tmp_path / "backup.tar", 0)
    with tarfile.open(tmp_path / "backup.tar") as file:
        assert "people/ana.key" in file.getnames()
        assert not [name for name in file.getnames() if "ballot" in name]


@pytest.mark.trio
async def test_a_teller_that_was_replaced_deletes_its_key_once_the_vote_is_decided(tmp_path: Path) -> None:
    lane = SecretCouncil("Ben", "Cyd", profile="1")
    ballot, (hall,), keys = lane.open({"rule": "majority-simple/1"}), lane.world.tellers, BallotKeyFile(tmp_path)
    for key, secret in lane.keys[0].kept.items():
        keys.keep(key, secret)
    used = ballot.votes.keys[hall.key]
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(900)
    assert ballot.certified
    decide(lane.world, lane.people, {"kind": "tellers", **new_tellers(lane.council, Teller("inn")).data()})
    assert hall.key not in lane.council.head.serving()
    with closing(Store(tmp_path / "db")) as store:
        service = CouncilService(store, lambda: lane.world.clock, hall.node, hall.key)
        await service.submit([wire(one) for one in lane.world.said])
        assert keys.secret(used) is not None
        await NodeTeller(service, store, hall.seed, ballot_keys=keys).sign_due_operations(lane.council.id)
    assert BallotKeyFile(tmp_path).secret(used) is None


@pytest.mark.trio
async def test_a_start_with_a_date_far_ahead_deletes_no_key_of_a_running_vote(tmp_path: Path) -> None:
    lane = SecretCouncil("Ben", "Cyd", profile="1")
    ballot, (hall,), keys = lane.open({"rule": "majority-simple/1"}), lane.world.tellers, BallotKeyFile(tmp_path)
    for key, secret in lane.keys[0].kept.items():
        keys.keep(key, secret)
    used = ballot.votes.keys[hall.key]
    with closing(Store(tmp_path / "db")) as store:
        now = [lane.world.clock]
        service = CouncilService(store, lambda: now[0], hall.node, hall.key)
        await service.submit([wire(one) for one in lane.world.said])
        Clock(store, lambda: now[0], lambda: 0, lambda: False)
        now[0] = compute_latest_end(ballot) + KEY_RETENTION
        wrong = Clock(store, lambda: now[0], lambda: 0, lambda: False)
        await NodeTeller(service, store, hall.seed, clock=wrong, ballot_keys=keys).sign_due_operations(lane.council.id)
        assert keys.secret(used) is not None
        wrong.accept_time()
        await NodeTeller(service, store, hall.seed, clock=wrong, ballot_keys=keys).sign_due_operations(lane.council.id)
        assert keys.secret(used) is None
