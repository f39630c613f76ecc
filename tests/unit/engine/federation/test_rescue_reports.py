"""Tests: rescues and applications reach a common council without its founder's computer."""

import re
from contextlib import asynccontextmanager

import pytest
import trio
import trio.testing

from folkmoot.engine.federation.parent_councils import list_parent_addresses
from folkmoot.engine.federation.parent_tellers import ParentTellerRecorder
from folkmoot.engine.federation.seat_applications import SeatApplicationExchange, build_application
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.engine.serialization.seat_application import pack_application
from folkmoot.views.messages.federation.rescue_advice import advise_on_belief
from folkmoot.views.messages.phrases import format_epoch_code
from folkmoot.views.queries.federation.seats import build_seats
from folkmoot.views.queries.federation.traces import list_parent_decisions
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot_protocol.council.epoch.effects import compose_replacement
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import new_tellers
from tests.network.councils import keys_of
from tests.pages.halls import store_keys
from tests.support.councils.restored_councils import replace_teller
from tests.support.councils.small_councils import Teller, build_epoch_operation
from tests.support.federations.federations import VALLEY, decide, found_parent, found_test_commune, seat_council
from tests.support.federations.seat_applicants import (
    ABOVE,
    ELSEWHERE,
    build_applicant,
    create_service,
    fail_to_send,
    submit_logs,
)
from tests.support.nodes.homes import PASSPHRASE, open_service
from tests.support.pages.page_client import open_pages
from tests.unit.cli.test_doctor_advice import run_teller_node, submit_all

FOUR = tuple(map(Teller, ("barn", "forge", "school", "dock")))
HERE, MOVED = "/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/tcp/2"


def choose_four(parent, tellers=FOUR):
    decide(parent, VALLEY, new_tellers(parent.council, *tellers, profile="4").data())


@pytest.mark.trio
async def test_commune_records_new_tellers_at_once_and_new_addresses_daily(tmp_path, mock_clock):
    parent, child, _ = build_applicant()
    service = await create_service(tmp_path / "below.db", child.teller, child, parent)
    council, known = service.councils[child.council.id], {one.node: (HERE,) for one in FOUR}

    async def read_after(seconds):
        mock_clock.jump(seconds)
        await trio.testing.wait_all_tasks_blocked()
        return len(council.fold.brought), dict(list_parent_addresses(service, council)[parent.council.id].nodes)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(ParentTellerRecorder(service, child.teller.seed, lambda node: known.get(node, ()), 0).run)
        assert await read_after(0) == (0, {ABOVE.node: ()})
        choose_four(parent)
        await submit_logs(service, parent)
        first = {ABOVE.node: (), **known}
        assert await read_after(0) == (1, first)
        known[FOUR[0].node] = (MOVED,)
        assert await read_after(3600) == (1, first)
        for _ in range(2):
            assert await read_after(86_400) == (2, first | {FOUR[0].node: (MOVED, HERE)})
        nursery.cancel_scope.cancel()
    assert await list_parent_decisions(service) == []


@pytest.mark.parametrize("is_rescued", [False, True])
def test_only_a_tellers_valid_record_of_that_parent_counts(tmp_path, is_rescued):
    parent, child, people = build_applicant()

    def record(author, council, teller, length=None):
        text = CouncilAddress(council, "The valley", ((teller.node, (HERE,)),)).text()[:length]
        body = {"ballot": parent.council.id, "trace": 0}
        child.insert(child.draft(author, "trace.bring", body, contents=(Content(b"", text.encode()),)))

    record(people[0].device_seed(), parent.council.id, FOUR[1])
    record(child.teller.seed, parent.council.id, FOUR[0])
    record(child.teller.seed, bytes(32), FOUR[2])
    record(child.teller.seed, parent.council.id, FOUR[3], length=40)
    if is_rescued:
        council = child.council
        basis = [council.branch.links[-1].operation]  # A rescue from phones builds on nothing newer.
        epoch = compose_replacement(council.head, new_tellers(council, Teller("shed")), basis)
        signatures = sorted((who.device(), sign_replacement(who.device_seed(), epoch.digest)) for who in people)
        child.insert(build_epoch_operation(council, epoch, signatures, people[0].device_seed()))
        assert len(council.dag.limbo) == 3
    with open_service(tmp_path, child) as service:
        (address,) = list_parent_addresses(service, service.councils[child.council.id]).values()
    assert address.nodes == ((FOUR[0].node, (HERE,)), (ABOVE.node, ()))


@pytest.mark.trio
async def test_application_with_an_old_invitation_is_passed_on_to_the_other_tellers(tmp_path):
    parent, child, _ = build_applicant()
    choose_four(parent, (ABOVE, *FOUR[:3]))
    below = await create_service(tmp_path / "below.db", child.teller, child)
    founder, other = [await create_service(tmp_path / one.name, one, parent) for one in (ABOVE, FOUR[0])]
    receiver, sent = SeatApplicationExchange(other, fail_to_send, set, trio.Event, 60), []

    async def send(peer, council, data):
        sent.append(peer)
        return receiver.receive_application(council, data, ABOVE.node) or True

    exchange = SeatApplicationExchange(founder, send, lambda: {other.node, ELSEWHERE}, trio.Event, 3600)
    file = pack_application(build_application(below, child.council))
    async with trio.open_nursery() as nursery:
        nursery.start_soon(exchange.run)
        for _ in range(2):
            assert exchange.receive_application(parent.council.id, file, child.teller.node) is None
            await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert sent == [other.node]
    assert [one.file_data for one in other.seat_applications.list_waiting(parent.council)] == [file]


def build_rescued_commune():
    """Return a common council, and a rescued commune that knows none of its nodes."""
    parent, (child, people) = found_parent(), found_test_commune("mill")
    seat_council(parent, child, people)
    replace_teller(child, people, "shed")
    return parent, child


@asynccontextmanager
async def open_both(tmp_path):
    parent, child = build_rescued_commune()
    async with (
        open_pages(tmp_path / "valley", parent, keys=keys_of(parent.teller)) as above,
        open_pages(tmp_path / "mill", child, keys=keys_of(Teller("shed"))) as below,
    ):
        yield above, below


async def wait_for_text(pages, path, text):
    while True:
        changed = pages.node.service.changed
        if text in await pages.page(pages.world.founder, path):
            return
        await changed.wait()


@pytest.mark.slow
@pytest.mark.trio
async def test_uploaded_file_of_a_rescued_commune_asks_the_delegates(tmp_path):
    async with open_both(tmp_path) as (above, below):
        assert "nothing to repair" in await above.page(VALLEY[0], "/unheard")
        file = pack_application(build_application(below.node.service, below.world.council))
        status, answer = await above.post(VALLEY[0], "/communes", file)
        assert (status, b'"rescued"' in answer) == (200, True)
        await wait_for_text(above, "/unheard", "Do you accept them?")


@pytest.mark.slow
@pytest.mark.trio
async def test_new_invitation_lets_a_rescued_commune_report(tmp_path):
    async with open_both(tmp_path) as (above, below):
        child, parent, ada = below.world.council, format_operation_id(above.world.council.id), below.world.founder

        def advise():
            seats = build_seats(below.node.service, below.node.service.councils[child.id])
            return advise_on_belief(seats.council, seats.parents[0])

        assert "Paste a new invitation" in await below.page(ada, "/unheard")
        for path in ("/us", f"/together/{parent}", f"/federation/{parent}", f"/federation/{parent}/delegate"):
            assert "has to accept our new" in await below.page(ada, path), path
        assert "moot federation join INVITATION" in advise()
        invitation = re.search(r"mootway1\w+", await above.page(VALLEY[0], "/communes"))[0]
        way = re.search(r'data-way="(\w+)"', await below.page(ada, f"/together?text={invitation}"))[1]
        below.world.say(ada, "comment.write", {"on": child.id, "text": 0}, (child.id,), texts=(way,))
        await below.hears()
        await wait_for_text(below, "/unheard", "Our report has arrived there")
        await wait_for_text(above, "/unheard", "Do you accept them?")
        assert f"-c {parent[:15]} --code" in advise()
        assert "already has these addresses" in await below.page(ada, f"/together?text={invitation}")


@pytest.mark.slow
def test_seat_bring_reports_a_rescue_and_its_advice_works(tmp_path):
    parent, child = build_rescued_commune()
    file = tmp_path / "mill.seat"
    with open_service(tmp_path, child) as service:
        file.write_bytes(pack_application(build_application(service, child.council)))
    with run_teller_node(tmp_path, parent) as hall:
        submit_all(hall.home, parent)
        store_keys(hall.home.config.home, VALLEY[0], PASSPHRASE)
        advice = hall.home.sign("seat", "bring", str(file)).out.partition(": moot ")[2]
        client, path = hall.home.client(), f"/v1/councils/{format_operation_id(parent.council.id)}/seats"
        epochs = client.wait(None, lambda: client.get(path, SeatsAnswer).seats[0].replaced or None, 60)
        assert epochs == [child.council.head.digest.hex()]
        hall.home.sign(*advice.replace("CODE", format_epoch_code(child.council.head.digest)).split())
