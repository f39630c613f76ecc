"""Tests of groups among members: what the node accepts from phones, and the signatures with which they join."""

from io import BytesIO
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest

from folkmoot.features.group import pages
from folkmoot.features.group.queries import find_device_grant, list_own_requests
from folkmoot.views.queries import group_moves
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import Membership, format_operation_id, parse_did_key
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign, verify
from folkmoot_protocol.log.operation import Draft, Envelope, decode_envelope
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Person, World, attachment, public_key, seed, small_charter, wire
from tests.support.federations.federations import decide
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA, BEN, CYD, DOV = map(Person, ("Ada", "Ben", "Cyd", "Dov"))


@pytest.fixture
def street() -> World:
    world = World(ADA, small_charter(rules=[NEWEST_RULES]), named=True)
    for index, who in enumerate((BEN, CYD, DOV)):
        world.admit(who, *(ADA, BEN, CYD)[: index + 1])
    return world


async def sign_group_founding(
    hall: PageClient, founder: Person, *others: Person, name: str = "Bean patrol"
) -> list[bytes]:
    """Return the operations with which a phone founds a group and chooses its members."""
    people = [format_operation_id(membership(hall.world, one)) for one in others]
    status, draft = await hall.press(founder, "/groups/draft", {"name": f" {name} ", "people": people})
    assert status == 200, draft
    body: Any = decode(bytes.fromhex(draft["body"]), 1 << 16)
    key, time = founder.device_seed(), hall.world.clock
    founding = Draft(b"", public_key(key), 0, (), time, "council.found", body, (attachment(founder.name),)).signed(key)
    choices = [_sign_choice(founding, key, parse_did_key(person)) for person in draft["people"]]
    return [founding.encode(), *(one.encode() for one in choices)]


def _sign_choice(founding: Envelope, key: bytes, person: bytes) -> Envelope:
    id, time = founding.operation.id, founding.operation.time
    return Draft(id, public_key(key), 1, (id,), time, "council.choose", {"person": person}, ()).signed(key)


async def test_group_is_founded_and_joined_without_recovery_words(street: World, tmp_path: Path) -> None:
    async with open_pages(tmp_path, street) as hall:
        sent = await sign_group_founding(hall, ADA, BEN, CYD)
        for _ in range(2):  # the first answer was lost
            status, reply = await hall.press(ADA, "/groups", encode(sent))
            assert status == 200, reply
        path = f"//c/{reply['council']}"
        assert (await hall.asks(ADA, path))[0] == 200
        assert (await hall.asks(BEN, path))[0] == 403
        assert "“Bean patrol”" in await hall.page(BEN)
        assert "Bean patrol" not in await hall.page(DOV)
        assert "Bean patrol" not in await hall.page(DOV, "/groups")
        # No one else can answer for Ben, or refuse for him.
        group = next(one for one in hall.node.service.councils.values() if one.charter.chooses)
        choice = next(id for id, one in group.invitations.invites.items() if getattr(one, "person", b"") == BEN.key)
        assert (await hall.press(DOV, "/groups/refuse", {"choice": format_operation_id(choice)}))[0] == 403
        _, grant = await hall.press(BEN, "/groups/grant", {})
        body = {
            "person": BEN.key,
            "device": BEN.device(),
            "context": bytes.fromhex(grant["context"]),
            "grant": bytes.fromhex(grant["grant"]),
            "possession": sign(BEN.device_seed(), POSSESSION_DOMAIN, enrolment_message(choice, BEN.key, BEN.device())),
        }
        draft = Draft(group.id, BEN.device(), 2, (choice,), street.clock, "council.accept", body, ())
        accepted = draft.signed(BEN.device_seed()).encode()
        assert (await hall.press(DOV, "/groups/join", accepted))[0] == 403
        await hall.press(BEN, "/groups/refuse", {"choice": format_operation_id(choice)})
        assert "does not want to join" in await hall.page(ADA, f"{path}/us")
        assert "“Bean patrol”" not in await hall.page(BEN)
        assert "Bean patrol" in await hall.page(BEN, "/groups")


async def test_only_groups_of_the_sender_are_stored(
    street: World, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with open_pages(tmp_path, street) as hall:
        sent = await sign_group_founding(hall, ADA, BEN)
        assert (await hall.press(BEN, "/groups", encode(sent)))[0] == 403
        assert (await hall.press(ADA, "/groups", encode([sent[0], street.said[1].encode()])))[0] == 403
        assert (await hall.press(ADA, "/groups", encode([street.said[0].encode()])))[0] == 403
        for wrong in ([], {}, [1]):
            assert (await hall.press(ADA, "/groups", encode(wrong)))[0] == 400
        me = format_operation_id(membership(street, ADA))
        for name, people, rule in (("Garden", [me], "group-people"), (" ", [_id(street, BEN)], "group-name")):
            status, reply = await hall.press(ADA, "/groups/draft", {"name": name, "people": people})
            assert (status, reply["rule"]) == (400, rule)
        assert len(hall.node.service.councils) == 1
        monkeypatch.setattr(pages, "MAX_FOUNDED", 1)
        assert (await hall.press(ADA, "/groups", encode(sent)))[0] == 200
        status, reply = await hall.press(ADA, "/groups", encode(await sign_group_founding(hall, ADA, CYD, name="Roof")))
        assert (status, reply["rule"]) == (400, "group-many")
        monkeypatch.setattr(pages, "MAX_GROUPS", 1)
        status, reply = await hall.press(BEN, "/groups", encode(await sign_group_founding(hall, BEN, CYD)))
        assert (status, reply["rule"]) == (400, "group-full")


async def test_a_group_that_drops_its_rules_still_counts_against_the_limit(
    street: World, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pages, "MAX_GROUPS", 1)
    own = World(BEN, small_charter(rules=[NEWEST_RULES, GROUP_RULES], durations={"notice": 0, "discussion": 0}))
    ordinary = {**own.charter.data(), "rules": [NEWEST_RULES]}
    decide(own, [BEN], {"kind": "charter", "charter": ordinary, "replaces": own.charter.digest()})
    async with open_pages(tmp_path, street) as hall:
        await hall.node.service.submit([wire(one) for one in own.said])
        assert not hall.node.service.councils[own.council.id].charter.chooses
        status, reply = await hall.press(BEN, "/groups", encode(await sign_group_founding(hall, BEN, CYD)))
        assert (status, reply.get("rule")) == (400, "group-full")


async def test_the_consent_in_a_draft_founds_a_group_only_on_the_pages(street: World, tmp_path: Path) -> None:
    async with open_pages(tmp_path, street) as hall:
        sent = await sign_group_founding(hall, BEN, CYD)
        service = hall.node.service
        await service.submit(sent[:1], BEN.node)
        assert len(service.councils) == 1
        assert (await hall.press(BEN, "/groups", encode(sent)))[0] == 200
        assert len(service.councils) == 2


async def test_a_draft_for_a_context_that_the_member_chose_is_no_offer_to_count(tmp_path: Path) -> None:
    group = World(ADA, small_charter(rules=[NEWEST_RULES, GROUP_RULES]))
    choice = group.say(ADA, "council.choose", {"person": BEN.key})
    context = seed("in no log")
    body = {**BEN.enrolment(choice), "context": context, "grant": BEN.enrolment(context)["grant"]}
    accept = Draft(group.council.id, BEN.device(), 2, (choice,), group.clock, "council.accept", body)
    group.insert(accept.signed(BEN.device_seed()))
    group.epoch()
    async with open_pages(tmp_path, group) as hall:
        sent = await sign_group_founding(hall, BEN, ADA)
        founding = decode_envelope(sent[0]).operation
        assert founding.body["nonce"] == context
        await hall.node.service.submit(sent[:1], BEN.node)
        assert founding.id not in hall.node.service.councils
        assert (await hall.press(BEN, "/groups", encode(sent)))[0] == 200


async def found_group(hall: PageClient) -> str:
    """Let Ada start the group Bean patrol and ask Ben to join. Return its id."""
    status, reply = await hall.press(ADA, "/groups", encode(await sign_group_founding(hall, ADA, BEN)))
    assert status == 200, reply
    return str(reply["council"])


@pytest.mark.slow
async def test_a_download_has_one_council_and_does_not_name_the_groups(street: World, tmp_path: Path) -> None:
    async with open_pages(tmp_path, street) as hall:
        group = await found_group(hall)
        for who, id, has_name in ((ADA, group, True), *((one, format_operation_id(street.council.id), False) for one in (ADA, BEN))):  # fmt: skip
            with ZipFile(BytesIO(await hall.download(who, f"/everything/{id}"))) as saved:
                data = b"".join(map(saved.read, saved.namelist()))
            assert (b"Bean patrol" in data, group.encode() in data) == (has_name, has_name)


async def test_a_public_council_keeps_its_start_page_beside_a_group(tmp_path: Path) -> None:
    world = World(ADA, small_charter(rules=[NEWEST_RULES], visibility="public"), named=True)
    world.admit(BEN, ADA)
    world.proposal(ADA, "A bench")
    async with open_pages(tmp_path, world) as hall:
        group = await found_group(hall)
        status, html = await hall.asks(None, "//")
        assert (status, "A bench" in html, "Bean patrol" in html) == (200, True, False)
        assert (await hall.asks(None, f"//c/{group}"))[0] == 403


async def test_a_move_waits_for_a_group_until_it_has_answered_or_a_week_has_passed(
    street: World, tmp_path: Path
) -> None:
    async with open_pages(tmp_path, street) as hall:
        group, service, start = await found_group(hall), hall.node.service, street.clock
        assert (await hall.press(ADA, f"//c/{group}/groups/behind", {}))[0] == 403
        group_moves.save_planned_move(service, street.council.id, CYD.node)
        until = group_moves.get_groups_status(hall.hall.local).until
        assert until == start + 7 * 86_400_000
        assert len(list(list_own_requests(service, ADA.key))) == 1
        assert "Should the group" in await hall.page(ADA)
        assert "Should the group" not in await hall.page(CYD)
        assert (await hall.press(CYD, f"//c/{group}/groups/behind", {}))[0] == 403
        status, reply = await hall.press(ADA, f"//c/{group}/groups/along", {})
        assert (status, reply["rule"]) == (400, "group-computer")
        street.clock = until
        assert group_moves.get_groups_status(hall.hall.local).until is None
        assert "The council can move at any time now." in await hall.page(ADA)
        street.clock = start
        assert (await hall.press(ADA, f"//c/{group}/groups/behind", {}))[0] == 200
        assert group_moves.get_groups_status(hall.hall.local).until is None
        assert not list(list_own_requests(service, ADA.key))


def _id(world: World, who: Person) -> str:
    return format_operation_id(membership(world, who))


async def test_every_phone_has_a_signature_with_which_it_can_join(street: World, tmp_path: Path) -> None:
    who = membership(street, BEN)
    second = BEN.enrolment(who, 1)
    street.say(
        ADA, "device.enrol", {"membership": who, **{name: second[name] for name in ("device", "grant", "possession")}}
    )
    fresh, lost = Person("Cyd", 1), membership(street, CYD)
    effect = {"kind": "rekey", "membership": lost, **fresh.enrolment(lost), "replaces": CYD.key}
    motion = street.move(ADA, effect)
    for one in (BEN, DOV):
        street.assent(one, motion)
    street.epoch()
    async with open_pages(tmp_path, street) as hall:
        service = hall.node.service
        council = service.councils[street.council.id]
        for person, device in ((ADA, 0), (BEN, 0), (BEN, 1), (fresh, 0), (DOV, 0)):
            key = person.device(device)
            grant = find_device_grant(service, council, Membership(membership(street, person)), key)
            assert grant is not None
            assert verify(person.key, ENROLMENT_DOMAIN, enrolment_message(grant.context, person.key, key), grant.grant)
