import errno
import fcntl
import io
import json
import os
import shutil
import socket
from functools import partial
from pathlib import Path

import pytest
import trio

from folkmoot.cli.actions.proofs.traces import check_trace
from folkmoot.cli.actions.proofs.votes import check_votes
from folkmoot.client import process_of
from folkmoot.engine.home.config import Config, Settings
from folkmoot.engine.serialization.log_export import check_log
from folkmoot.errors import Refused, StoreFailed
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.maintenance.repair import repair_database
from folkmoot.runtime.run import Node, lock_home, open_node, serve
from folkmoot.support.build import get_version
from folkmoot.support.isolated_tasks import flatten_exceptions
from folkmoot.testing import node_at
from tests.network.councils import keys_of
from tests.support.councils.small_councils import World

pytestmark = pytest.mark.trio


async def test_second_node_in_one_home_is_refused(tmp_path: Path) -> None:
    async with node_at(tmp_path):
        with pytest.raises(Refused, match=rf"already running for .* \(process {os.getpid()}\)"):
            async with node_at(tmp_path):
                pass
    async with node_at(tmp_path):
        pass


async def test_node_refuses_a_protocol_library_of_another_version(tmp_path, monkeypatch):
    metadata = tmp_path / "site" / "folkmoot_protocol-0.dist-info" / "METADATA"
    metadata.parent.mkdir(parents=True)
    monkeypatch.syspath_prepend(tmp_path / "site")
    metadata.write_text("Name: folkmoot_protocol\nVersion: 0.6.0\n")
    with pytest.raises(Refused, match=r"together with folkmoot_protocol 0\.6\.0"):
        async with node_at(tmp_path / "home"):
            pass
    metadata.write_text(f"Name: folkmoot_protocol\nVersion: {get_version()}\n")
    async with node_at(tmp_path / "home"):
        pass


async def test_no_log_is_judged_with_a_faulty_libsodium(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "folkmoot_protocol.secret_ballots.elliptic_curve_group.crypto_core_ed25519_is_valid_point", lambda _: True
    )
    with pytest.raises(Refused, match="Update libsodium"):
        async with node_at(tmp_path):
            pass
    with pytest.raises(Refused, match="Update libsodium"):
        check_log(io.BytesIO())
    with pytest.raises(Refused, match="Update libsodium"):
        check_votes(b"", set())
    with pytest.raises(Refused, match="Update libsodium"):
        check_trace(b"")
    with pytest.raises(Refused, match="Update libsodium"):
        repair_database(Config(tmp_path))


async def test_home_locked_by_another_command_is_refused(tmp_path: Path) -> None:
    config = Config(tmp_path)
    config.run_path.write_text(json.dumps({"pid": 4711, "port": 1}))  # left by a killed node
    with lock_home(config), pytest.raises(Refused, match="Another command, such as"), lock_home(config):
        pass


async def test_a_node_starts_while_another_process_checks_its_lock(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    config = Config(tmp_path, Settings())
    config.lock_path.write_bytes(b"4747")  # left by a killed node
    checker = config.lock_path.open("rb")
    fcntl.flock(checker, fcntl.LOCK_SH)

    def finish_check(config: Config) -> int | None:
        checker.close()
        return process_of(config)

    monkeypatch.setattr("folkmoot.runtime.startup.home_lock.process_of", finish_check)
    with lock_home(config) as killed:
        assert killed == 4747


def unwrap_error(error: BaseException) -> BaseException:
    while isinstance(error, BaseExceptionGroup):
        error = error.exceptions[0]
    return error


async def test_a_port_in_use_is_reported(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        settings = Settings(listen=(f"/ip4/127.0.0.1/tcp/{port}",), mdns=False)
        with pytest.raises(Refused, match="set another one under 'listen'"):
            async with open_node(Config(tmp_path, settings)):
                pass


def get_ports(node: Node) -> set[int]:
    return {int(address.split("/")[4]) for address in node.host.addresses}


async def test_two_homes_on_one_machine_share_no_port(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    # Another test could release the real default ports between the starts of the two nodes.
    default_port, default_api_port = free_ports(2)
    monkeypatch.setattr("folkmoot.runtime.startup.ports.PORT", default_port)
    monkeypatch.setattr("folkmoot.runtime.startup.ports.API_PORT", default_api_port)
    settings = Settings(mdns=False)
    async with trio.open_nursery() as nursery:
        first, _ = await nursery.start(partial(serve, Config(tmp_path / "first", settings)))
        second, api = await nursery.start(partial(serve, Config(tmp_path / "second", settings)))
        kept = get_ports(second)
        assert not get_ports(first) & kept
        assert default_port not in kept
        assert (
            len({json.loads((tmp_path / name / "run.json").read_bytes())["port"] for name in ("first", "second")}) == 2
        )
        nursery.cancel_scope.cancel()
    # Tickets and enrolments contain the port, so the node keeps it although the default port is free now.
    async with trio.open_nursery() as nursery:
        second, again = await nursery.start(partial(serve, Config(tmp_path / "second", settings)))
        assert get_ports(second) == kept
        assert again == api
        nursery.cancel_scope.cancel()


async def test_a_peer_without_its_key_in_the_settings_is_refused(tmp_path: Path) -> None:
    settings = Settings(listen=LOOPBACK.listen, mdns=False, peers=("/ip4/127.0.0.1/tcp/1",))
    with pytest.raises(Refused, match="has no PeerId"):
        async with node_at(tmp_path, settings=settings):
            pass


async def run_with_failing_disk(home: Path) -> None:
    """Run a node whose disk accepts no more data. home: its data folder."""
    async with node_at(home) as node:
        node.store._db.execute("pragma query_only=on")
        with pytest.raises(StoreFailed):
            await node.service.submit([World().said[0].encode()])
        await trio.sleep_forever()


async def test_a_disk_that_fails_ends_the_node(tmp_path: Path) -> None:
    with trio.fail_after(60):
        with pytest.raises(BaseExceptionGroup) as raised:
            await run_with_failing_disk(tmp_path)
    assert isinstance(unwrap_error(raised.value), StoreFailed)


async def test_node_stops_if_the_disk_cannot_be_written(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A worn memory card becomes read-only, or a USB stick is pulled out.

    Then the node cannot save anything at its end.
    """

    def worn(*_: object, **__: object) -> None:
        raise OSError(errno.EROFS, os.strerror(errno.EROFS))

    async def wear_out(card: pytest.MonkeyPatch) -> None:
        async with trio.open_nursery() as nursery:
            node, _ = await nursery.start(partial(serve, Config(tmp_path, LOOPBACK)))
            card.setattr(os, "ftruncate", worn)
            card.setattr(Path, "unlink", worn)
            node.service.disk.record_failure(StoreFailed("the disk fails"))

    with monkeypatch.context() as card, pytest.raises(BaseExceptionGroup) as raised:
        await wear_out(card)
    assert [type(one) for one in flatten_exceptions(raised.value)] == [StoreFailed]


async def test_an_older_database_in_the_home_is_noticed(tmp_path: Path) -> None:
    world = World()
    hall = world.teller
    database = Config(tmp_path).database_path
    async with node_at(tmp_path, keys=keys_of(hall)) as node:
        await node.service.submit([world.said[0].encode()])
        assert node.teller.find_silence_reason(world.council.id) is None
    copy = tmp_path / "copy.db"
    shutil.copy(database, copy)
    async with node_at(tmp_path) as node:
        assert node.teller.find_silence_reason(world.council.id) is None
    shutil.copy(copy, database)
    async with node_at(tmp_path) as node:
        assert "restored from a copy" in (node.teller.find_silence_reason(world.council.id) or "")
    async with node_at(tmp_path) as node:
        assert "restored from a copy" in (node.teller.find_silence_reason(world.council.id) or "")


async def test_home_restored_from_a_folder_copy_is_detected(tmp_path: Path) -> None:
    """The data folder was copied while the node was stopped, as the guide says to make a backup."""
    world = World()
    home, backup = tmp_path / "home", tmp_path / "backup"
    async with node_at(home, keys=keys_of(world.teller)) as node:
        await node.service.submit([world.said[0].encode()])
    shutil.copytree(home, backup)
    async with node_at(home) as node:
        assert node.teller.find_silence_reason(world.council.id) is None
    # The old folder stays on the disk, so the copy cannot reuse its inode numbers.
    home.rename(tmp_path / "broken")
    shutil.copytree(backup, home)
    async with node_at(home) as node:
        assert "restored from a copy" in (node.teller.find_silence_reason(world.council.id) or "")
        node.teller.resume_signing(world.council.id)
    async with node_at(home) as node:
        assert node.teller.find_silence_reason(world.council.id) is None
