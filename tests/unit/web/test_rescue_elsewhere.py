"""Tests of carrying a council on at another address: the phones' real scripts, in Node.js, against real nodes."""

from contextlib import asynccontextmanager, closing
from itertools import count

import pytest

from folkmoot.engine.home.hosted_room import hash_council
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot.web.open_rescue import RESCUE_MS
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.epoch.signatures import sign_replacement, unpack_signatures
from folkmoot_protocol.ids import digest
from folkmoot_protocol.log.operation import decode_envelope
from tests.attacks.councils import copy_council, found_with_members, remove
from tests.network.councils import keys_of
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, Teller, build_epoch_operation, wire
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_copies import LogInMemory, PhoneFailure, run_phones, serve
from tests.support.pages.rescues import (
    Member,
    adopt,
    ask_directly,
    begin_rescue,
    enrol_device,
    found,
    get_council,
    is_teller,
    open_empty,
    replace_teller,
    visit,
)
from tests.vectors.chosen_people import choose, found_group, sign_acceptance

pytestmark = pytest.mark.slow

OLD, NEW = "https://larch.valley.test", "https://hill.test"
ELSEWHERE = {"isElsewhere": True}


@pytest.fixture(scope="module")
def new_member():
    with run_phones() as create:
        yield lambda world, who: Member(world, who, create(world.council.id, who.device()))


@asynccontextmanager
async def open_other_server(tmp_path, starter, name="new"):
    """Open a server at another address, to which `starter` has made the first upload."""
    async with open_empty(tmp_path, starter.world, name) as pages:
        pages.adds["origin"] = OLD
        await starter.deliver(pages, secret=begin_rescue(pages), **ELSEWHERE)
        yield pages


async def offer(pages, replacement):
    status, reply = await pages.post(None, "//rescue/api/replaced", replacement)
    assert status == 200, reply
    return decode(reply, 100)["outcome"]


def test_only_a_fresh_link_by_a_present_member_is_followed(new_member):
    world, (ada, ben, cleo, dan) = found(new_member, 4)
    remove(world, dan.who, ada.who, ben.who, cleo.who)
    world.epoch()
    visit(ada)

    def sign_link(who, age=0):
        return ben.phone.call("signLink", who.device_seed().hex(), OLD, NEW, world.clock - age)

    good = sign_link(ben.who, RESCUE_MS - 1)
    read = ada.phone.call("readLink", f"Open this: {good}.", OLD, world.clock)
    assert read == {"origin": NEW, "sender": world.council.head.persons()[ben.who.key].hex()}
    bad = {
        sign_link(Person("Mallory")): "rescue-sender",
        sign_link(dan.who): "rescue-sender",
        good.replace("hill.test", "evil.test"): "rescue-sender",
        good.replace("&at=1", "&at=2"): "rescue-sender",
        sign_link(ben.who, RESCUE_MS): "rescue-expired",
        sign_link(ben.who, -RESCUE_MS): "rescue-expired",
        good[:-5]: "rescue-cut",
        good.replace("to=https", "to=http"): "rescue-cut",
        f"{OLD}/rescue#to={NEW}": "rescue-cut",
    }
    for link, rule in bad.items():
        with pytest.raises(PhoneFailure, match=rule):
            ada.phone.call("readLink", link, OLD, world.clock)


def test_starter_pastes_only_a_start_link_or_a_first_link(new_member):
    phone = found(new_member, 1)[1][0].phone
    assert phone.call("readPasted", f" <{NEW}/start/k3x>\r\n", OLD) == {"origin": NEW, "start": "k3x"}
    assert phone.call("readPasted", f"{NEW}/rescue#first=ab", OLD) == {"origin": NEW, "secret": "ab"}
    for text in ("", NEW, "http://hill.test/start/k3x", "http://localhost/start/k3x", "https://a@hill.test/start/k3x"):
        with pytest.raises(PhoneFailure, match="rescue-paste"):
            phone.call("readPasted", text, OLD)
    assert phone.call("readRoomAddress", "https://abc.hill.test", NEW) == "https://abc.hill.test"
    with pytest.raises(PhoneFailure, match="rescue-false"):
        phone.call("readRoomAddress", "https://abchill.test", NEW)


@pytest.mark.trio
async def test_key_and_texts_move_only_after_two_thirds_and_the_old_server_then_stops(tmp_path, new_member):
    world, members = found(new_member, 8)
    visit(members[7])
    bench = adopt(world, members, "A bench")
    visit(*members[:7])
    async with open_other_server(tmp_path, members[0]) as pages:
        for member in members[:5]:
            assert (await member.agree(pages, **ELSEWHERE))["stage"] == "signing"
        with pytest.raises(PhoneFailure, match="rescue-false"):
            await members[0].then(pages, "supplyAttachments")
        with pytest.raises(PhoneFailure, match="rescue-false"):  # The server claims that five are enough.
            await members[0].deliver(pages, received=lambda reply: reply | {"stage": "here"}, **ELSEWHERE)
        assert members[0].phone.call("replacement") is None
        assert await members[7].agree(pages, **ELSEWHERE) == {"stage": "moved"}
        assert await members[6].deliver(pages, **ELSEWHERE) == {"stage": "moved"}
        await members[6].then(pages, "supplyAttachments")
        assert pages.node.service.find_attachment(world.council.id, bench, 0).data == b"A bench"
        assert f'data-from="{OLD}"' in await pages.page(None, "//rescue/arrival")
    async with open_pages(tmp_path / "old", world, keys=keys_of(world.teller)) as old:
        assert is_teller(old)
        assert await offer(old, bytes.fromhex(members[6].phone.call("replacement"))) == "inserted"
        assert not is_teller(old)
        assert "no longer counts our votes" in await old.page(members[0].who)
        assert (await old.asks(None, "//rescue/arrival"))[0] == 403


@pytest.mark.trio
async def test_phone_signs_only_a_record_with_the_address_that_it_talks_to(tmp_path, new_member):
    world, members = found(new_member, 3)
    visit(members[0])
    async with open_empty(tmp_path, world) as pages:  # It believes that the phone is at its own address.
        with pytest.raises(PhoneFailure, match="rescue-false"):
            await members[0].deliver(pages, secret=begin_rescue(pages), **ELSEWHERE)


@pytest.mark.trio
async def test_phones_stop_at_each_step_if_the_old_server_answers(tmp_path, new_member):
    _, (ada, ben, cleo) = found(new_member, 3)
    visit(ada, ben, cleo)
    async with open_other_server(tmp_path, ada) as pages:
        cleo.phone.call("setOldServer", True)
        requests = []
        with pytest.raises(PhoneFailure, match="rescue-back"):
            await cleo.deliver(pages, sent=lambda request: requests.append(request) or request, **ELSEWHERE)
        assert [request["withdraws"] for request in requests] == [True]
        ada.phone.call("setOldServer", True)
        with pytest.raises(PhoneFailure, match="rescue-back"):
            await ada.then(pages, "agree")
        assert pages.hall.storage.rescue.state.signatures == {}

        ada.phone.call("setOldServer", False)
        await ada.agree(pages, **ELSEWHERE)
        record = (await ask_directly(pages, ben.who))["record"]
        await ask_directly(pages, ben.who, agreement=sign_replacement(ben.who.device_seed(), digest(record)))
        ada.phone.call("setOldServer", True)
        with pytest.raises(PhoneFailure, match="rescue-back"):
            await ada.then(pages, "refresh")
        assert pages.node.service.councils == {}


@pytest.mark.trio
async def test_old_server_that_has_carried_on_reports_the_split_and_keeps_counting(tmp_path, new_member):
    world, members = found(new_member, 4)
    visit(*members)
    async with open_other_server(tmp_path, members[0]) as pages:
        for member in members[:3]:
            await member.agree(pages, **ELSEWHERE)
        replacement = bytes.fromhex(members[2].phone.call("replacement"))
        adopt(world, members, "A bench")
        visit(members[3])
        assert await members[3].agree(pages, **ELSEWHERE) == {"stage": "conflict"}
        assert members[3].phone.call("replacement") is None
    async with open_pages(tmp_path / "old", world, keys=keys_of(world.teller)) as old:
        assert await offer(old, replacement) == "reported"
        assert "two versions of our council" in await old.page(members[0].who)
        assert (is_teller(old), old.node.service.list_rivals(world.council.id)) == (True, [])


@pytest.mark.trio
async def test_no_other_replacement_stops_the_teller_or_moves_a_key(tmp_path, new_member):
    world, members = found(new_member, 8)
    people = [member.who for member in members]
    group = found_group(founder="Ben")
    for who in (Person("Invented"), people[2]):
        group.insert(sign_acceptance(group, choose(group, people[1], who, (group.council.id,)), who))
    group.epoch()
    false_ones = {
        "a group's": replace_teller(group.council, [people[1], Person("Invented")]),
        "the founder's": replace_teller(copy_council(world, world.said[:1]), people[:1]),
        "five of eight": replace_teller(world.council, people[:5]),
    }
    visit(cleo := members[2])
    async with open_pages(tmp_path / "old", world, keys=keys_of(world.teller)) as old:
        await old.node.service.submit([wire(envelope) for envelope in group.said])
        assert [await offer(old, wire(one)) for one in false_ones.values()] == ["unknown", "ignored", "ignored"]
        assert world.council.id in old.node.teller.list_councils()
        assert old.node.service.list_rivals(world.council.id) == []
        assert "two thirds of us" not in (await old.page(people[0])).lower()
        for envelope in false_ones.values():
            lie = {"stage": "here", "epoch": 99, "epochs": [wire(envelope)], "rolls": []}
            with pytest.raises(PhoneFailure, match="rescue-false"):
                await cleo.deliver(old, received=lambda _, lie=lie: lie, **ELSEWHERE)
            assert cleo.phone.call("replacement") is None


@pytest.mark.trio
async def test_of_two_rescues_only_one_gets_two_thirds(tmp_path, new_member):
    world, (ada, ben, cleo) = found(new_member, 3)
    visit(ada, ben, cleo)
    async with open_other_server(tmp_path, ada, "hill") as hill, open_empty(tmp_path, world, "dale", port=2) as dale:
        dale.adds["origin"] = OLD
        await ada.agree(hill, **ELSEWHERE)
        await ben.agree(dale, secret=begin_rescue(dale), **ELSEWHERE)
        with pytest.raises(PhoneFailure, match="rescue-elsewhere"):
            await ada.agree(dale, **ELSEWHERE)
        assert await cleo.agree(hill, **ELSEWHERE) == {"stage": "moved"}
        with pytest.raises(PhoneFailure, match="rescue-elsewhere"):
            await cleo.agree(dale, **ELSEWHERE)
        assert await ben.deliver(hill, **ELSEWHERE) == {"stage": "moved"}
        assert (is_teller(hill), dale.node.service.councils) == (True, {})
        assert (
            get_council(hill).head.number
            == decode_envelope(bytes.fromhex(ben.phone.call("replacement"))).operation.body["number"]
        )


@pytest.mark.trio
async def test_phone_can_sign_for_another_address_after_seven_days(tmp_path, new_member):
    world, (ada, *_) = found(new_member, 3)
    visit(ada)
    async with open_other_server(tmp_path, ada, "hill") as hill:
        await ada.agree(hill, **ELSEWHERE)
    world.clock += RESCUE_MS
    async with open_empty(tmp_path, world, "dale", port=2) as dale:
        dale.adds["origin"] = OLD
        assert (await ada.agree(dale, secret=begin_rescue(dale), **ELSEWHERE))["hasSigned"]


@pytest.mark.trio
@pytest.mark.parametrize("is_signed_here", [False, True])
async def test_old_tellers_key_with_invented_members_moves_nothing(tmp_path, new_member, is_signed_here):
    world, members = found(new_member, 3)
    visit(cleo := members[2])
    # To a phone, this looks like epochs that a stolen key has signed: it cannot tell who has agreed to them.
    people = [member.who for member in members]
    for name in ("One", "Two", "Three", "Four"):
        admit_member(world, Person(name), people)
        people.append(Person(name))
    remove(world, people[0], *people[1:])
    world.epoch()
    visit(*(invented := [new_member(world, who) for who in people[3:]]))
    async with open_other_server(tmp_path, invented[0]) as pages:
        for member in [cleo, *invented[1:]] if is_signed_here else invented:
            await member.agree(pages, **ELSEWHERE)
        assert is_teller(pages)
        assert await cleo.deliver(pages, **ELSEWHERE) == {"stage": "outdated", "hasSigned": is_signed_here}
        assert cleo.phone.call("replacement") is None
        with pytest.raises(PhoneFailure, match="rescue-false"):
            await cleo.then(pages, "supplyAttachments")


@pytest.mark.trio
async def test_copy_moves_with_the_phone_and_follows_the_new_server(tmp_path, new_member):
    world, (ada, ben, cleo) = found(new_member, 3)
    adopt(world, [ada, ben, cleo], "A bench")
    visit(ada, ben)
    async with open_other_server(tmp_path, ada) as pages:
        for member in (ada, ben):
            await member.agree(pages, **ELSEWHERE)
        moved = new_member(world, ben.who).phone
        assert [moved.call("adopt", ben.phone.name) for _ in range(2)] == [True, False]
        state = moved.update(serve(pages.node.service, get_council(pages)))
        assert (state["isComplete"], state["epoch"]["isByMembers"]) == (True, True)
        assert moved.call("contains", "A bench")  # No phone has given the server this text.
    (replacement,) = moved.call("listReplacements")
    async with open_pages(tmp_path / "old", world, keys=keys_of(world.teller)) as old:
        assert await offer(old, bytes.fromhex(replacement)) == "inserted"


@pytest.mark.trio
async def test_phone_that_finds_the_old_server_withdraws_or_learns_of_the_move(tmp_path, new_member):
    _, (ada, ben, cleo) = found(new_member, 3)
    visit(ada, ben, cleo)
    async with open_other_server(tmp_path, ada) as pages:
        await ada.agree(pages, **ELSEWHERE)
        ada.phone.call("setOldServer", True)
        with pytest.raises(PhoneFailure, match="rescue-back"):
            await ada.then(pages, "withdraw")
        assert (await ben.agree(pages, **ELSEWHERE))["signed"] == 1
        await cleo.agree(pages, **ELSEWHERE)
        assert await ada.deliver(pages, **ELSEWHERE) == {"stage": "moved"}


@pytest.mark.trio
async def test_old_server_is_back_only_if_it_has_the_council(tmp_path, new_member):
    world, (ada, ben, cleo, dan) = found(new_member, 4)
    remove(world, dan.who, ada.who, ben.who, cleo.who)
    world.epoch()
    other, _ = found_with_members("Ben", founder=Person("Zed"))
    async with open_pages(tmp_path / "old", world, keys=keys_of(world.teller)) as old:
        phones = (ben, dan, new_member(world, Person("Mallory")), new_member(other, ben.who))
        assert [await member.ask_old_server(old) for member in phones] == [True, True, False, False]


@pytest.mark.trio
async def test_phone_whose_key_could_not_move_does_not_sign(tmp_path, new_member):
    _, (ada, ben, _) = found(new_member, 3)
    visit(ada, ben)
    async with open_other_server(tmp_path, ada) as pages:
        pages.adds["origin"] = "https://oak.valley.test"
        with pytest.raises(PhoneFailure, match="rescue-address"):
            await ben.agree(pages, **ELSEWHERE)
        assert (await ask_directly(pages, ben.who, agreement=bytes(64))) == {"refused": "rescue-address"}
    async with open_empty(tmp_path, ben.world, "dale", port=2) as dale:  # It is still free to sign elsewhere.
        dale.adds["origin"] = OLD
        assert (await ben.agree(dale, secret=begin_rescue(dale), **ELSEWHERE))["hasSigned"]


@pytest.mark.trio
@pytest.mark.parametrize("is_revoked", [False, True])
async def test_older_copy_counts_a_signer_with_a_new_phone_but_not_a_revoked_one(tmp_path, new_member, is_revoked):
    world, (ada, ben, _) = found(new_member, 3)
    visit(ben)
    enrol_device(world, ada.who)
    world.epoch()
    new_phone = Member(world, ada.who, new_member(world, ada.who).phone, device=1)
    visit(new_phone)
    if is_revoked:  # This is how a copy remembers a key that was on an earlier roll.
        ben.phone.call("setRecord", f"device {ada.who.device(1).hex()}", world.council.id.hex())
    async with open_other_server(tmp_path, new_phone) as pages:
        await new_phone.agree(pages, **ELSEWHERE)
        assert (await ben.agree(pages, **ELSEWHERE))["stage"] == ("outdated" if is_revoked else "moved")


@pytest.mark.trio
@pytest.mark.parametrize("last", ["old copy", "new copy"])
async def test_late_signatures_let_older_copies_move_after_someone_has_joined(tmp_path, new_member, last):
    world, members = found(new_member, 5)
    visit(*members)
    admit_member(world, Person("Ida"), [member.who for member in members])
    visit(ida := new_member(world, Person("Ida")), *(members[4:] if last == "new copy" else ()))
    async with open_other_server(tmp_path, ida) as pages:
        for member in (ida, *members[:3]):  # four of six, but only three of the earlier five
            state = await member.agree(pages, **ELSEWHERE)
        assert (is_teller(pages), state) == (True, {"stage": "outdated", "hasSigned": True})
        await ask_directly(pages, members[3].who, agreement=bytes(64))
        assert (await members[0].deliver(pages, **ELSEWHERE))["stage"] == "outdated"
        state = await members[4].deliver(pages, **ELSEWHERE)
        if last == "old copy":
            assert state == {"stage": "outdated", "hasSigned": False}
            state = await members[4].then(pages, "agree")
        assert [state, await members[0].deliver(pages, **ELSEWHERE)] == [{"stage": "moved"}] * 2


@pytest.mark.trio
async def test_rescued_council_is_rescued_again_with_old_and_partial_copies(tmp_path, new_member):
    world, (ada, ben, cleo, dan) = found(new_member, 4)
    visit(dan)
    adopt(world, [ada, ben, cleo], "A bench")
    visit(ada, ben)
    server = serve(LogInMemory(world.council, world.said), world.council)
    with pytest.raises(PhoneFailure, match="away"):
        cleo.phone.update(lambda request: None if request["want"] else server(request))
    async with open_other_server(tmp_path, ada, "hill") as hill:
        for member in (ada, cleo, dan):
            await member.agree(hill, **ELSEWHERE)
        for member in (ada, cleo, dan):
            assert await member.deliver(hill, **ELSEWHERE) == {"stage": "moved"}
            await member.then(hill, "supplyAttachments")
            member.phone.call("setState", {"after": None, "erasures": None})
            member.phone.update(serve(hill.node.service, get_council(hill)))
    async with open_empty(tmp_path, world, "dale", port=2) as dale:
        dale.adds["origin"] = NEW
        await dan.deliver(dale, secret=begin_rescue(dale), **ELSEWHERE)
        for member in (dan, cleo, ada):
            await member.agree(dale, **ELSEWHERE)
        assert await ben.deliver(dale, **ELSEWHERE) == {"stage": "moved"}  # It has missed the first move.
        await dan.then(dale, "deliver")
        await dan.then(dale, "supplyAttachments")
        assert is_teller(dale)
        assert "A bench" in await dale.page(ben.who, "/decided")


@pytest.mark.trio
async def test_saved_log_begins_a_rescue_at_another_address(tmp_path, new_member):
    world, (ada, ben, _) = found(new_member, 3)
    visit(ada, ben)
    async with open_pages(tmp_path / "new", world, keys=keys_of(Teller("new"))) as pages:
        service, rescue, pages.adds["origin"] = pages.node.service, pages.hall.storage.rescue, OLD
        await rescue.begin_with_log(world.clock, get_council(pages), world.said, service.teller)
        await ask_directly(pages, ben.who)
        assert rescue.state.origin == ""
        await ada.agree(pages, secret=rescue.state.secret, **ELSEWHERE)
        assert await ben.agree(pages, **ELSEWHERE) == {"stage": "moved"}
        assert f'data-from="{OLD}"' in await pages.page(None, "//rescue/arrival")


@pytest.mark.trio
async def test_old_server_takes_the_replacement_although_a_member_has_published_its_epoch_again(tmp_path, new_member):
    world, (ada, ben, cleo) = found(new_member, 3)
    leaving = world.move(ada.who, {"kind": "remove", "membership": world.council.head.persons()[cleo.who.key]})
    world.assent(ben.who, leaving)
    record, original = world.epoch(), world.said[-1]
    signatures = list(unpack_signatures(original.get_content("signatures"))[1])
    copies = (build_epoch_operation(world.council, record, signatures, ada.who.device_seed(), time=n) for n in count())
    lower = next(one for one in copies if one.operation.id < original.operation.id)
    visit(ada, ben)
    async with open_empty(tmp_path, world) as pages:
        pages.adds["origin"] = OLD
        log = [wire(one) for one in (*world.said[:-1], lower)]
        assert "record" in await ask_directly(pages, ada.who, envelopes=log, heads=[], secret=begin_rescue(pages))
        for member in (ada, ben):
            await member.agree(pages, **ELSEWHERE)
    async with open_pages(tmp_path / "old", world, keys=keys_of(world.teller)) as old:
        assert await offer(old, bytes.fromhex(ben.phone.call("replacement"))) == "inserted"


def test_rescue_that_has_begun_gives_way_last_on_a_full_host(tmp_path):
    with closing(Store(tmp_path / "store.db")) as store:
        rooms = RoomRegistry(tmp_path / "rooms.json", store)
        for letter, people in zip("abcd", (1, 1, 0, 2), strict=True):
            rooms.add_room(letter * 10, 0)
            rooms.record_council(letter * 10, hash_council(letter.encode()), is_rescue=letter == "a")
            rooms.record_use(letter * 10, people, 1)
        assert [label[0] for label in rooms.list_lonely()] == ["c", "b", "a"]


@pytest.mark.parametrize("action", ["close_room", "block_room"])
def test_host_refuses_closed_and_blocked_councils_even_after_their_deletion(tmp_path, action):
    council, other = hash_council(bytes(32)), hash_council(b"x" * 32)
    with closing(Store(tmp_path / "store.db")) as store:
        rooms = RoomRegistry(tmp_path / "rooms.json", store)
        for label, name in (("aaaaaaaaaa", council), ("bbbbbbbbbb", other)):
            rooms.add_room(label, 0)
            rooms.record_council(label, name)
        getattr(rooms, action)("aaaaaaaaaa", "A reason", 1)
        assert (rooms.is_refused(council), rooms.is_refused(other)) == (True, False)
        rooms.reopen_room("aaaaaaaaaa")
        assert not rooms.is_refused(council)
        getattr(rooms, action)("aaaaaaaaaa", "A reason", 1)
        for label in list(rooms.by_label):
            rooms.remove_room(label)
        restarted = RoomRegistry(tmp_path / "rooms.json", store)
        assert (restarted.is_refused(council), restarted.is_refused(other)) == (True, False)
