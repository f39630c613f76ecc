"""Tests: any background task of a node may fail once. It ends alone and is retried, and the others continue."""

import ast
import functools
import logging
import re
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any, Final

import pytest
import trio

from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.testing import settled
from tests.support.councils.small_councils import World, small_charter
from tests.support.files.source_files import find_files, parse_file

from .councils import GUARD, HALL, all_envelopes, make_people, run_node_of, submit, wait_until_in_sync, write_operation
from .test_joining import admit, get_join_request, request_to_join
from .test_sync import request_of

pytestmark = pytest.mark.trio

ADA, BEN = make_people(2)

_NOT_RUN_HERE: Final = {
    "accept_from_gateway": "comes where a hall uses a gate: tests/network/test_gateway_client.py",
    "_regain_local_port": "comes where another program has the pages' port: tests/unit/runtime/test_ports.py",
    "keep_sending_digests": "writes mails where a mail server is set: tests/pages/test_notifications.py",
    "serve_listeners": "trio's own, which raises nothing that strangers provoke, and cannot begin anew",
    "_reload_gateway_certificate": "takes up the certificate of a hall that uses a gate: tests/pages/test_gateway.py",
    "keep_certificate_fresh": "renews a certificate where there is a gate: tests/pages/test_gateway.py",
    "renew_tokens_daily": "comes where a node is a gate: tests/network/test_gateway_server.py",
    "_serve_local_network": "opens a door for the hall's own Wi-Fi where there is a gate: tests/unit/runtime/gateway/test_local_phones.py",
    "serve": "comes where a node is a gate: tests/network/test_gateway_server.py",
    "_drop_stranded_phones": "comes where a node is a gate: tests/network/test_gateway_server.py",
    "drop_unless_back": "disconnects the phones of a hall that is gone: tests/network/test_gateway_server.py",
    "_post_to_chats": "comes where a hall has pages: tests/pages/test_group_chat.py",
    "_notify_phones": "comes where a hall has pages: tests/pages/test_web_push.py",
    "_serve_gateway_name": "comes where a hall uses a gate: tests/pages/test_gateway.py",
    "_serve_gateway_names": "comes where a hall uses a gate: tests/pages/test_gateway.py",
    "fetch_addresses": "asks a hall that was met by chance where it can be found: tests/network/test_hub_failure.py",
    "_follow_addresses": "only `moot node run` checks whether it is reachable: tests/network/test_reachability.py",
    "_follow_peers": "only `moot node run` checks whether it is reachable: tests/network/test_reachability.py",
    "_keep_checking": "only `moot node run` checks whether it is reachable: tests/network/test_reachability.py",
    "_run_survey": "asks unchosen peers for their rules: tests/network/test_large_councils.py",
    "_ask_for_rules": "asks one unchosen peer for its rules: tests/network/test_large_councils.py",
    "_ask": "looks for a relay to a missing peer: tests/network/test_relay.py",
    "_check": "wakes a resting teller: tests/network/test_hosted_federation.py",
    "_deliver": "shows a reading pass to one peer: tests/network/test_reading_passes.py",
    "_close_double": "comes where two nodes dial each other: tests/network/test_surplus_connections.py",
    "_close_when_silent": "hangs up on a peer that is not needed: tests/network/test_surplus_connections.py",
    "_await_answer": "asks a witness at a deadline: tests/network/test_cut_off_teller.py",
    "_warn_copies": "comes where two computers have one key: tests/network/test_address_exchange.py",
    "_fetch_phone": "one phone at a gate: tests/network/test_gateway_server.py",
    "_relay_socket": "one relayed connection: tests/network/test_relay.py",
    "_run_worker": "comes where there is much to examine: tests/unit/engine/councils/test_signature_pool.py",
    "_warm_caches": "works out what pages need, once somebody opens one: tests/unit/web/server/test_cache_warmup.py",
    "_handle_new_peer_with_retry": "libp2p's own, for who is connected before the first topic",
    "_disconnect_blocked": "comes where a peer is kept away: tests/network/test_hostile_peers.py",
    "_maintain_name": "comes where a hall uses a gate: tests/pages/test_gateway.py",
    "_reload_renewed_certificate": "takes up a hall's renewed certificate: tests/pages/test_tls_certificate.py",
    "_search": "searches the local network: tests/network/test_mdns.py",
    "_show_receipt": "keeps a hall at its gate: tests/pages/test_gateway.py",
    "_send_to_peer": "tells another computer of the same meeting: tests/network/test_meeting_rooms.py",
    "_send": "offers a name at a gate to another keeper: tests/network/test_shared_names.py",
    "_maintain": "keeps a node at a shared name: tests/network/test_shared_names.py",
    "disconnect": "a gate hangs up on a former keeper: tests/network/test_shared_names.py",
    "_try_way": "tests one way in for a command: tests/network/test_outage_warnings.py",
    "_ask_relay": "asks for a command whether a peer relays: tests/network/test_outage_warnings.py",
}
"""Background tasks of a node that do not run in this test, with the reason."""


def find_isolated_tasks() -> set[str]:
    """Return the names of all isolated background tasks in the code, except those for hosting councils.

    `tests/network/test_hosted_rooms.py` runs those.
    """
    return {
        task.attr if isinstance(task, ast.Attribute) else task.id
        for path in find_files("node/**/*.py")
        if "hosting" not in path.parts
        if re.search(rb"start_isolated|keep_running", path.read_bytes())
        for call in ast.walk(parse_file(path))
        if isinstance(call, ast.Call)
        and isinstance(call.func, ast.Attribute)
        and call.func.attr in ("start_isolated", "keep_running")
        for task in call.args[:1]
        if isinstance(task, ast.Attribute | ast.Name)
    }


@pytest.mark.long
async def test_council_continues_after_each_task_has_failed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.CRITICAL, "folkmoot")  # the log has a traceback for each
    failed: set[str] = set()
    keep, once = IsolatedNursery._keep, IsolatedNursery._once

    def failing(task: Callable[..., Awaitable[Any]]) -> Callable[..., Awaitable[Any]]:
        """Return the background task, changed so that it fails when it first runs."""
        first = True

        @functools.wraps(task)
        async def run(*args: Any) -> None:
            nonlocal first
            if first and task.__name__ not in _NOT_RUN_HERE:
                first = False
                failed.add(task.__name__)
                raise RuntimeError(f"a mistake in {task.__qualname__}")
            await task(*args)

        return run

    async def keep_failing(self: IsolatedNursery, task: Any, *rest: Any) -> None:
        await keep(self, failing(task), *rest)

    async def fail_once(self: IsolatedNursery, task: Any, *rest: Any) -> None:
        await once(self, failing(task), *rest)

    monkeypatch.setattr(IsolatedNursery, "FIRST_DELAY", 0.05)
    monkeypatch.setattr(IsolatedNursery, "_keep", keep_failing)
    monkeypatch.setattr(IsolatedNursery, "_once", fail_once)
    world = World(founder=ADA, charter=small_charter(visibility="public"))
    id, founding = world.council.id, all_envelopes(world)
    invitation = world.invite(ADA)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, HALL) as hall, run_node_of(tmp_path, BEN) as ben:
            # Ben's request is delivered once its ticket is known. The teller signs an epoch, and Ben receives the log.
            await submit(hall, founding)
            request = await request_to_join(ben, hall, request_of(BEN, world, invitation).encode())
            await settled(ben, lambda: "does not know the invitation" in get_join_request(ben, request).message)
            await submit(hall, all_envelopes(world))
            await admit(hall, id, request)
            await wait_until_in_sync(id, hall, ben)
            # Operations that he writes afterwards reach the hall.
            comment = await write_operation(
                ben, BEN, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("Here I am.",)
            )
            await settled(hall, lambda: comment in hall.service.get_council(id))
            assert hall.arrival_counts.faults.counts.keys() >= {"peers", "sync", "push", "teller", "carrying"}
    assert failed == find_isolated_tasks() - _NOT_RUN_HERE.keys()
