"""Tests of rescues at servers that are set up as people set them up: behind a gateway, from a file, and at a host."""

import re
import socket
from functools import partial

import pytest
import trio

from folkmoot.engine.home.config import Config
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.loopback_nodes import LOOPBACK, QUICK, give_keys
from folkmoot.runtime.run import serve
from folkmoot.views.queries.federation.seat_repair import build_repair
from folkmoot.views.queries.federation.seats import build_seats
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.log.operation import Content
from tests.support.councils.restored_councils import back_up
from tests.support.councils.small_councils import Teller, wire
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    seat_council,
)
from tests.support.nodes.homes import Home
from tests.support.nodes.hosts import HostHome
from tests.support.pages.local_browser import Browser
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_copies import PhoneFailure, run_phones
from tests.support.pages.rescues import (
    Member,
    RemotePages,
    adopt,
    begin_rescue,
    comment,
    found,
    get_council,
    open_empty,
    visit,
)
from tests.support.services.tls_certificates import create_certificate

from .councils import keys_of
from .libp2p_hosts import host_settings, run_hosts
from .test_gateway_client import NAME, run_gateway, run_hall

pytestmark = [pytest.mark.trio, pytest.mark.long]


@pytest.fixture(scope="module")
def new_member():
    with run_phones() as create:
        yield lambda world, who: Member(world, who, create(world.council.id, who.device()))


@pytest.mark.parametrize("has_log", [False, True])
async def test_new_computer_takes_over_the_name_at_a_gateway(tmp_path, new_member, monkeypatch, has_log):
    resolve = socket.getaddrinfo
    monkeypatch.setattr(socket, "getaddrinfo", lambda _, *more, **options: resolve("127.0.0.1", *more, **options))
    world, (ada, ben, cleo) = found(new_member, 3)
    bench = adopt(world, [ada, ben, cleo], "A bench")
    visit(ada, ben)
    old, config = tmp_path / "old", Config(tmp_path / "new", LOOPBACK)
    if has_log:
        (tmp_path / "council.log").write_bytes(ada.phone.save())
        done = await trio.to_thread.run_sync(Home(config.home).moot, "restore", str(tmp_path / "council.log"))
        assert done.code == 0, done.err
    give_keys(config, keys_of(Teller("new")))
    for home in (old, config.home):
        create_certificate(home / "hall" / "gates" / NAME, NAME)
    async with run_hosts(host_settings(1)) as (gate_host,), run_gateway(tmp_path, gate_host) as gateway:
        async with run_hall(old) as (client, _):
            origin = f"https://{await client.use(gateway.invite('mill')[0])}"
        async with trio.open_nursery() as nursery:
            node, _ = await nursery.start(partial(serve, config, retry_intervals=QUICK))
            while has_log and world.council.id not in node.service.councils:
                await node.service.changed.wait()
            screen = await trio.to_thread.run_sync(Browser.at, config)

            async def ask(*request):
                response = await trio.to_thread.run_sync(screen.ask, *request)
                assert response.status in (200, 401, 403), response
                return response.said

            assert 'href="/keeper/rescue"' in await ask("GET", "/" if has_log else "/?existing=true")
            await ask("POST", "/keeper/rescue", {})
            assert "moot gate invite NAME --move" in await ask("GET", "/keeper/rescue")
            await ask("POST", "/keeper/gate", {"text": f"moot gate use {gateway.invite('mill', move=True)[0]}"})
            (secret,) = re.findall(f'href="{origin}/rescue#first=(\\w+)"', await ask("GET", "/keeper/rescue"))
            pages = RemotePages(origin)
            await ada.agree(pages, secret=secret)
            assert await ben.agree(pages) == {"stage": "here"}
            await ben.then(pages, "supplyAttachments")
            assert node.teller.list_councils() == [world.council.id]
            assert node.service.find_attachment(world.council.id, bench, 0).data == b"A bench"
            nursery.cancel_scope.cancel()


async def test_room_at_a_host_refuses_a_log_above_the_limit_and_takes_a_smaller_one(tmp_path, new_member, warm_moot):
    world, (ada, ben, cleo) = found(new_member, 3)
    visit(ben, cleo)
    for number in range(20):
        contents = (Content(b"", bytes([number]) * 60_000),)
        world.insert(world.draft(ada.who.device_seed(), "future.kind", {}, contents=contents))
    visit(ada)
    host, old = HostHome(tmp_path / "host"), "https://larch.hill.test"
    with (host.path / "settings.toml").open("a") as settings:
        settings.write("rescue_megabytes = 1\n")
    with host.running(warm_moot):
        (secret,) = re.findall(r"/start/(\w+)", host.moot("gate", "link").out)[:1]
        request = encode({"secret": secret, "council": world.council.id})
        _, reply = await RemotePages(f"https://{host.domain}:{host.port}", old).post(
            None, "//rescue/api/start", request
        )
        room = RemotePages(decode(reply, 1000)["address"], old)
        with pytest.raises(PhoneFailure, match="rescue-large"):
            await ada.deliver(room, isElsewhere=True)
        await ben.agree(room, isElsewhere=True)
        assert await cleo.agree(room, isElsewhere=True) == {"stage": "moved"}


@pytest.mark.parametrize("lacks_epoch", [False, True])
async def test_rescued_council_reaches_its_common_council_again(tmp_path, new_member, lacks_epoch):
    (world, members), parent = found(new_member, 3), found_parent()
    people = [member.who for member in members]
    seat = seat_council(parent, world, people)
    decide(world, people, build_mandate(world, parent, people[1]))  # The common council has not heard of this.
    if lacks_epoch:
        lost = back_up(world)
        decide(lost, people, {"kind": "recall", "parent": parent.council.id, "person": people[1].key})
        deliver_epochs(parent, parent.teller.seed, seat, epochs_from(lost, parent.council.head.seats[seat].number + 1))
    async with open_pages(tmp_path / "valley", parent, keys=keys_of(parent.teller)) as pages_above:
        valley = pages_above.node
        nodes = ((parent.teller.node, tuple(one.partition("/p2p/")[0] for one in valley.host.addresses)),)
        comment(world, members[0], world.council.id, CouncilAddress(parent.council.id, "The valley", nodes).text())
        visit(*members)
        async with open_empty(tmp_path, world) as pages:
            await members[0].agree(pages, secret=begin_rescue(pages))
            await members[1].agree(pages)
            await members[1].then(pages, "supplyAttachments")
            service = pages.node.service
            assert "The valley has to accept our new counting computers" in await pages.page(people[0], "/unheard")
            if lacks_epoch:
                while not (steps := build_repair(service, get_council(pages), None).steps):
                    await service.changed.wait()
                assert "Do you agree to repair this?" in await pages.page(people[0])
                assert "decisions do not count in The valley" in await pages_above.page(VALLEY[0])
                for envelope in service.list_envelopes(world.council.id):
                    world.insert(envelope)
                motion = world.move(people[0], decode(bytes.fromhex(steps[0].effect), 1000))
                world.assent(people[2], motion)
                await pages.hears()
                while motion not in get_council(pages).settled:
                    await service.changed.wait()
            above, replacement = valley.service.get_council(parent.council.id), get_council(pages).head.digest
            # The epochs arrive one at a time, so an earlier one can be offered for a moment.
            while replacement.hex() not in (offered := build_seats(valley.service, above).seats[0].replaced):
                await valley.service.changed.wait()
            assert offered == [replacement.hex()]
            assert (above.head.seats[seat].digest != replacement, above.entitled(pages.node.service.node)) == (
                True,
                False,
            )

            for envelope in list(valley.service.list_envelopes(above.id))[len(parent.said) :]:
                parent.insert(envelope)
            assert "Do you accept them?" in await pages_above.page(VALLEY[0])
            (code,) = re.findall(r"Check code: \w+-[\w-]+", await pages_above.page(VALLEY[0], "/unheard"))
            assert code in await pages.page(people[0], "/unheard")
            (effect,) = re.findall(r'data-effect="(\w+)"', await pages_above.page(VALLEY[0], "/unheard"))
            motion = parent.move(VALLEY[0], decode(bytes.fromhex(effect), 1000))
            for who in VALLEY[1:]:
                parent.assent(who, motion)
            await valley.service.submit([wire(one) for one in parent.said])
            while above.id not in pages.node.service.councils:
                await pages.node.service.changed.wait()
            assert above.head.seats[seat].digest == replacement
            while service.councils[above.id].head.digest != above.head.digest:
                await service.changed.wait()
            assert ("Recall " if lacks_epoch else "nothing to repair") in await pages.page(people[0], "/unheard")
