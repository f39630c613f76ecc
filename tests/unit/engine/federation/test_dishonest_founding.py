"""Dishonest founders, applicants and members, against the start of a federation in one step."""

from dataclasses import replace

import pytest
import trio
import trio.testing

from folkmoot.engine.federation.seat_applications import SeatApplicationExchange
from folkmoot.engine.federation.teller_offers import get_stays_on, sign_offer
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.serialization.seat_application import pack_application
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.council.operations.seats import ApplicationParts
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.log.operation import Draft
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.attacks.councils import leave, sign_new_teller
from tests.support.councils.real_charters import DAY, build_adoption
from tests.support.councils.small_councils import Person, Teller, World, seed, wire
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federation_starts import (
    ADA,
    enter,
    found_commune,
    found_valley,
    join,
    run_founders_node,
    sign_steps,
)
from tests.support.federations.federations import epochs_from
from tests.support.federations.seat_applicants import create_service
from tests.support.pages.page_client import open_pages
from tests.unit.engine.federation.test_teller_offers import run_exchange
from tests.vectors.council_histories import charter_change, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]
NAMES = ("Alder", "Birch", "Cedar", "Dale")
WARNING = "The founder of Valley made decisions without asking us"


def decide_together(valley: World, people: list[Person], effect: dict, *needs: bytes) -> None:
    motion = valley.move(people[0], effect, needs)
    for other in people[1:]:
        valley.assent(other, motion)
    valley.epoch()


@pytest.mark.parametrize("means", ["motion", "ballot", "replacement"])
async def test_founder_cannot_hide_behind_further_keys_that_leave_with_her(tmp_path, means):
    valley, keys = (
        found_valley(
            endorsement=None, thresholds={"adoption": ["more_than", 1, 2]}, durations={"notice": 0, "discussion": 0}
        ),
        [ADA],
    )
    for name in "Ben", "Cyd":
        valley.admit(Person(name), *keys)
        keys.append(Person(name))
    alder = join(found_commune("Alder"), valley)
    seat, text = enter(valley, alder), valley.proposal(ADA)
    decide_together(valley, keys, {"kind": "seat", "application": seat}, seat)
    if means == "motion":
        decide_together(valley, keys, build_adoption(text), text)
    elif means == "ballot":
        tier, terms = (
            TieredWorld(valley, keys),
            {"epoch": valley.council.head.digest, "deadline": valley.clock + 600_000},
        )
        body = {"title": 0, "question": {"rule": "majority-simple/1"}, "effect": build_adoption(text), **terms}
        ballot = valley.say(ADA, "ballot.open", body, (text,), texts=("A tithe?",))
        run_tellers(valley, tier.tellers, 0, "teller.accept")
        for key in keys:
            valley.say(key, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,))
        tier.count(ballot)
    else:
        valley.insert(sign_new_teller(valley, *keys))
        valley.tellers = (Teller("barn"),)
    for key in keys:
        leave(valley, key)
    valley.epoch()
    head = valley.council.head
    assert head.members.keys() == {seat}
    assert head.is_version_in_force(text) or head.tellers[0].key == Teller("barn").key
    async with open_pages(tmp_path, alder) as pages:
        await pages.node.service.submit(list(map(wire, valley.said)))
        assert WARNING in await pages.page(alder.founder)


async def test_delegate_cannot_end_the_warning_with_a_backdated_signature(tmp_path):
    valley = found_valley(size={"min": 1})
    alder = join(found_commune("Alder"), valley)
    sign_steps(
        valley, [build_adoption(valley.proposal(ADA)), {"kind": "seat", "application": enter(valley, alder)}, None]
    )
    valley.epoch()
    valley.clock -= 31 * DAY
    valley.say(alder.founder, "talk.open", {"title": 0}, texts=("Hello",), device=5)
    async with open_pages(tmp_path, alder) as pages:
        await pages.node.service.submit(list(map(wire, valley.said)))
        assert WARNING in await pages.page(alder.founder)


@pytest.mark.parametrize("is_honest", [True, False])
async def test_members_see_if_the_founder_stays_or_left_out_their_last_word(tmp_path, is_honest):
    valley = found_valley() if is_honest else found_valley(endorsement=None)
    alder, birch = (join(found_commune(name), valley) for name in NAMES[:2])
    seats = [{"kind": "seat", "application": enter(valley, one)} for one in (alder, birch)]
    sign_steps(valley, [*seats, None] if is_honest else seats)
    valley.epoch()
    async with open_pages(tmp_path, alder) as pages:
        await pages.node.service.submit(list(map(wire, valley.said)))
        page = await pages.page(alder.founder, f"/federation/{format_operation_id(valley.council.id)}")
        for sentence in "The delegates decide alone", "Members in person: 1":
            assert (sentence not in page) is is_honest


@pytest.mark.parametrize("way", ["founding", "later charter"])
async def test_member_does_not_become_the_owner_by_founding_a_council(tmp_path, way):
    alder = join(found_commune("Alder"), found_valley())
    member = alder.founder
    async with open_pages(tmp_path, alder, keys=NodeKeys(seed("node", "Alder"), alder.teller.seed)) as pages:
        service, (_, draft) = pages.node.service, await pages.press(member, "/above/draft", {"name": "Mine"})
        body = decode(bytes.fromhex(draft["body"]), 1 << 20)
        body |= {"person": member.key, "grant": member.enrolment(body["nonce"])["grant"]}
        body["charter"]["size"]["min"] = 1
        if way == "founding":
            body["charter"]["template"] = "commune"
        founding = Draft(b"", member.device(), 0, (), alder.clock, "council.found", body).signed(member.device_seed())
        await pages.post(member, "/above/found", founding.encode())
        if way == "later charter":
            mine = replace(alder)
            mine.council = Council.found(founding)
            mine.move(member, charter_change(mine, template="commune"))
            await service.submit([wire(mine.said[-1])])
            while service.councils[mine.council.id].head.number == 0:
                await service.changed.wait()
            assert service.councils[mine.council.id].charter.template == "commune"
        await pages.post(member, "/stays-on", {"stays_on": True})
        assert get_stays_on(service) is None


async def test_applicant_cannot_displace_the_other_tellers_by_claiming_their_hosts(tmp_path, monkeypatch):
    valley = found_valley()
    communes = sorted((join(found_commune(name), valley) for name in (*NAMES, "Elm")), key=lambda one: one.council.id)
    hosts = [f"/dns/hall{number}.example.org/tcp/4001" for number in range(len(communes))]
    async with run_founders_node(tmp_path, valley) as node:
        service, tellers = node.pages.node.service, [one.teller for one in communes]
        monkeypatch.setattr(
            node.pages.node.peer_connections, "list_connected_peers", lambda: {one.node for one in tellers}
        )
        for commune, teller, host in zip(communes, tellers, hosts, strict=True):
            node.receive(commune)
            offer = sign_offer(teller.seed, teller.node, hosts if teller is tellers[0] else [host], valley.council.id)
            service.seat_applications.note_offer(valley.council.id, teller.node, offer)
        sign_steps(valley, await node.prepare(*communes))
    valley.epoch()
    assert {one.key for one in valley.council.head.tellers} == {one.key for one in tellers[1:]}


async def test_the_start_appoints_no_key_that_its_computer_denies(tmp_path, monkeypatch):
    valley = found_valley()
    communes = sorted((join(found_commune(name), valley) for name in (*NAMES, "Elm")), key=lambda one: one.council.id)
    tellers = [one.teller for one in communes]
    async with run_founders_node(tmp_path, valley) as node:
        service = node.pages.node.service
        monkeypatch.setattr(
            node.pages.node.peer_connections, "list_connected_peers", lambda: {one.node for one in tellers}
        )
        for commune, teller in zip(communes, tellers, strict=True):
            node.receive(commune)
            offer = sign_offer(teller.seed, teller.node, [], valley.council.id)
            service.seat_applications.note_offer(valley.council.id, teller.node, offer)
        denied = next(one for one in tellers if one.node != service.node)
        service.teller_keys.note(denied.node, digest(b"another key"))
        sign_steps(valley, await node.prepare(*communes))
    valley.epoch()
    assert {one.key for one in valley.council.head.tellers} == {one.key for one in tellers} - {denied.key}


def forge_application(commune: World, name: object) -> ApplicationParts:
    """Return the application of a copy of a commune under any name, even one that no node would accept in a charter."""
    body = {**commune.said[0].operation.body, "charter": {**commune.charter.data(), "name": name}}
    founding = Draft(b"", commune.founder.device(), 0, (), 0, "council.found", body).signed(
        commune.founder.device_seed()
    )
    (joining, _, roll), *_ = epochs_from(commune, 1)
    record = encode(decode(joining, 1 << 20) | dict.fromkeys(("council", "previous"), founding.operation.id))
    signatures = pack_signatures(0, [(commune.teller.key, sign_epoch(commune.teller.seed, digest(record), 0))])
    return ApplicationParts(founding.encode(), (encode([[record, signatures, roll]]),))


async def test_applicants_with_invalid_names_stop_neither_the_page_nor_the_start(tmp_path):
    valley = found_valley()
    alder, birch, odd = (join(found_commune(name), valley) for name in NAMES[:3])
    async with run_founders_node(tmp_path, valley) as node:
        for name in "", None, 7, ["<blink>"], "\u202e-", "\u0301" * 3000:
            assert (await node.pages.post(ADA, "/communes", pack_application(forge_application(odd, name))))[0] == 200
            assert "<blink>" not in await node.pages.page(ADA, "/communes")
        head = await node.start(node.sign(await node.prepare(alder, birch)))
        assert {one.person for one in head.members.values()} == {alder.council.id, birch.council.id}


async def test_node_forgets_the_applications_that_it_has_passed_on_and_dropped(tmp_path):
    valley, sent = found_valley(), []
    odd = join(found_commune("Odd"), valley)

    async def send(peer: bytes, council: bytes, data: bytes) -> bool:
        sent.append(data)
        return True

    service = await create_service(tmp_path / "node.db", Teller(ADA.name), valley)
    exchange = SeatApplicationExchange(service, send, lambda: {valley.teller.node}, trio.Event, 3600)
    async with run_exchange(exchange):
        for name in range(50):
            exchange.receive_application(
                valley.council.id, pack_application(forge_application(odd, name)), odd.teller.node
            )
            await trio.testing.wait_all_tasks_blocked()
    assert len(sent) == 50
    assert len(exchange._last_deliveries) == len(service.seat_applications.list_all()) < 50


async def test_joining_alone_does_not_reveal_a_federation_on_the_same_host(tmp_path):
    valley = found_valley(size={"min": 1})
    alder, outsider = (join(found_commune(name), valley) for name in NAMES[:2])
    sign_steps(valley, [{"kind": "seat", "application": enter(valley, alder)}, None])
    valley.epoch()
    id = format_operation_id(valley.council.id)
    async with open_pages(tmp_path, outsider) as pages:
        await pages.node.service.submit(list(map(wire, valley.said)))
        page = await pages.page(outsider.founder, f"/federation/{id}")
        assert "has not let us in yet" in page
        assert "Alder" not in page
        assert "One computer counts" not in page
        assert (await pages.post(outsider.founder, f"//c/{id}/start/plan", []))[0] == 403
