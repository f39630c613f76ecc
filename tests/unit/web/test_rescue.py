"""Tests of bringing a council back from phones: their real scripts, in Node.js, against a real node."""

from random import Random

import pytest

from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot.web.open_rescue import RESCUE_MS, OpenRescue, RescueLimits
from folkmoot.web.rescue_uploads import find_later_listing, read_upload
from folkmoot.web.staged_log import StagedLog
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import OPERATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Draft, Operation
from tests.attacks.councils import copy_council, found_with_members, remove
from tests.fuzz.mutation import Mutator
from tests.network.councils import keys_of
from tests.pages.halls import admit_member, request_to_join
from tests.support.councils.deciding_councils import V3World
from tests.support.councils.small_councils import Person, Teller, wire
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    epochs_of,
    found_parent,
    roll_bytes,
    seat_council,
)
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_copies import LogInMemory, PhoneFailure, run_phones, serve
from tests.support.pages.rescues import (
    Member,
    adopt,
    ask_directly,
    begin_rescue,
    comment,
    found,
    get_council,
    is_teller,
    open_empty,
    replace_teller,
    visit,
)
from tests.vectors.door_cases import SIX, found_with_four_voters

pytestmark = [pytest.mark.trio, pytest.mark.slow]

LONG_TEXT = "The stove is of cast iron. " * 4000


@pytest.fixture(scope="module")
def new_member():
    with run_phones() as create:
        yield lambda world, who: Member(world, who, create(world.council.id, who.device()))


async def test_empty_hall_gets_the_council_back_from_eight_phones(tmp_path, new_member):
    world, members = found(new_member, 8)
    visit(members[7])
    stove = adopt(world, members, "A stove", LONG_TEXT)
    decided = world.said[-1].operation.time
    kept, erased = (comment(world, members[1], stove, text) for text in ("It is warm.", "It is my secret."))
    visit(*members[1:7])
    world.say(members[1].who, "talk.erase", {"operation": erased, "attachments": [0]}, (erased,))
    visit(members[0])
    world.clock += 400 * 86_400_000  # a quiet year changes nothing
    async with open_empty(tmp_path, world) as pages:
        with pytest.raises(PhoneFailure, match="rescue-none"):
            await members[0].deliver(pages)
        secret = begin_rescue(pages)
        # Hugo begins with his outdated copy. Ada's newer epoch makes his signature useless.
        assert (await members[7].agree(pages, secret=secret))["signed"] == 1
        assert (await members[7].then(pages, "refresh"))["newest"]["title"] is None
        for signed, member in enumerate(members[:5], 1):
            state = await member.agree(pages)
            assert (state["stage"], state["signed"], state["needed"]) == ("signing", signed, 6)
            assert (state["again"], state["hasBroughtNewer"], state["isAskedAgain"]) == (1, signed == 1, False)
        assert state["newest"] == {"time": decided, "title": "A stove"}
        assert (await ask_directly(pages, members[6].who))["signatures"] is None
        assert (pages.node.service.councils, (await pages.asks(members[0].who))[0]) == ({}, 303)
        assert b"warm" not in (tmp_path / "new" / "hall" / "rescue.log").read_bytes()

        state = await members[7].deliver(pages)
        assert (state["hasSigned"], state["isAskedAgain"]) == (False, True)
        assert (await members[7].then(pages, "agree"))["stage"] == "here"
        assert is_teller(pages)
        assert "untitled" not in await pages.page(members[7].who)
        assert (await members[4].then(pages, "refresh"))["stage"] == "here"
        await members[4].then(pages, "supplyAttachments")
        texts = [pages.node.service.find_attachment(world.council.id, *place) for place in ((stove, 1), (kept, 0))]
        assert [text.data.decode() for text in texts] == [LONG_TEXT, "It is warm."]
        assert pages.node.service.find_attachment(world.council.id, erased, 0) is None
        assert all(envelope.operation.id in get_council(pages) for envelope in world.said)
        assert "A stove" in await pages.page(members[6].who, "/decided")
        assert not list((tmp_path / "new" / "hall").glob("rescue.log"))


async def test_a_rescue_waits_for_most_members_with_a_vote(tmp_path, new_member):
    world = found_with_four_voters()
    members = [new_member(world, who) for who in SIX[:5]]
    visit(*members)
    async with open_empty(tmp_path, world) as pages:
        await members[0].agree(pages, secret=begin_rescue(pages))
        for signed, member in enumerate(members[1:4], 2):
            state = await member.agree(pages)
            assert (state["stage"], state["signed"], state["needed"]) == ("signing", signed, 5)
        assert (await members[4].agree(pages))["stage"] == "here"
        assert is_teller(pages)


async def test_only_a_member_with_the_link_uploads_first_and_only_members_later(tmp_path, new_member):
    world, members = found(new_member, 3)
    other, strangers = found_with_members("Invented", founder=Person("Zed"), rules=[NEWEST_RULES])
    assert other.council.id != world.council.id
    visit(*members)
    log, stranger = [wire(envelope) for envelope in world.said], Person("Mallory")
    async with open_empty(tmp_path, world) as pages:
        secret = begin_rescue(pages)
        for guess in ("", "0" * 32, "ü"):
            assert await ask_directly(pages, stranger, envelopes=log, secret=guess) == {"refused": "rescue-link"}
        with pytest.raises(PhoneFailure, match="rescue-link"):
            await members[1].deliver(pages)
        reply = await ask_directly(pages, stranger, envelopes=log, heads=[], secret=secret)
        assert reply == {"refused": "rescue-stranger"}
        assert await ask_directly(pages, members[0].who, signature="00" * 64) == {"refused": "rescue-late"}

        assert (await members[0].deliver(pages, secret=secret))["stage"] == "signing"
        reply = await ask_directly(pages, strangers[1], council=other.council.id, secret=secret)
        assert reply == {"refused": "rescue-none"}
        late = world.proposal(members[0].who)
        reply = await ask_directly(pages, stranger, envelopes=[wire(world.said[-1])], secret=secret)
        assert reply == {"stage": "unlisted", "epoch": world.council.head.number}
        assert (await ask_directly(pages, members[1].who, ids=[late]))["lacking"] == [0]


async def test_phone_that_joined_after_the_first_copy_proves_that_and_delivers(tmp_path, new_member):
    world, members = found(new_member, 3)
    visit(*members)
    admit_member(world, Person("Ida"), [member.who for member in members])
    ida = new_member(world, Person("Ida"))
    visit(ida)
    async with open_empty(tmp_path, world) as pages:
        await members[0].deliver(pages, secret=begin_rescue(pages))
        mallory = Person("Mallory")
        roll = [[b"", b"", 0, [mallory.device()], [], False]]
        assert (await ask_directly(pages, mallory, later=[wire(world.said[-1])], roll=roll))["stage"] == "unlisted"
        state = await ida.agree(pages)
        assert (state["signed"], state["needed"], state["members"]) == (1, 3, 4)


async def test_partial_copy_signs_but_does_not_begin_and_loses_no_decision(tmp_path, new_member):
    world, members = found(new_member, 3)
    visit(members[0])
    adopt(world, members, "A bench")
    server = serve(LogInMemory(world.council, world.said), world.council)
    with pytest.raises(PhoneFailure, match="away"):
        members[1].phone.update(lambda request: None if request["want"] else server(request))
    visit(members[2])
    async with open_empty(tmp_path, world) as pages:
        secret = begin_rescue(pages)
        with pytest.raises(PhoneFailure, match="rescue-partial"):
            await members[1].deliver(pages, secret=secret)
        await members[0].agree(pages, secret=secret)
        assert await members[1].agree(pages) == {"stage": "ahead"}
        assert (await members[2].agree(pages))["signed"] == 1
        assert await members[1].agree(pages) == {"stage": "here"}
        assert get_council(pages).branch.links[-2].digest == world.council.head.digest


async def test_open_votes_and_results_without_an_epoch_are_listed_before_signing(tmp_path, new_member):
    street = V3World("Ben", "Cleo", rules=[NEWEST_RULES], durations={"discussion": 0, "notice": 0})
    world, ballots = street.world, []
    for answers in (["yes"] * 3, ["yes"] * 3, []):  # in force, signed, and open
        id = world.proposal(street.people[0], f"Text {len(ballots)}")
        ballots.append(street.vote({"kind": "adopt", "proposal": id, "version": id, "replaces": None}, id))
        street.say(ballots[-1], *answers)
        if len(ballots) == 1:
            street.end(ballots[0])
            world.epoch()
    street.end(ballots[1])
    world.said = world.said[: 1 + [i for i, one in enumerate(world.said) if one.operation.kind == "teller.certify"][1]]
    world.council = copy_council(world)
    visit(ada := new_member(world, street.people[0]), ben := new_member(world, street.people[1]))
    async with open_empty(tmp_path, world) as pages:
        state = await ada.agree(pages, secret=begin_rescue(pages))
        await ben.agree(pages)
        assert (await pages.page(ada.who)).count("has to be asked again") == 2
        world.clock += 3 * RESCUE_MS
        assert "brought back" not in await pages.page(ben.who)
    assert sorted(state["lapsing"]) == sorted(ballot.hex() for ballot in ballots[1:])


async def test_founders_fork_is_not_stored_and_gets_no_signature(tmp_path, new_member):
    world, members = found(new_member, 4)
    ada = members[0].who
    fork = wire(replace_teller(copy_council(world, world.said[:1]), [ada]))
    visit(*members)
    async with open_empty(tmp_path, world) as pages:
        await members[1].deliver(pages, secret=begin_rescue(pages))
        await ask_directly(pages, ada, envelopes=[fork])
        for member in members[1:]:
            await member.agree(pages)
        assert (is_teller(pages), pages.node.service.list_rivals(world.council.id)) == (True, [])
    remove(world, ada, *(member.who for member in members[1:]))
    world.epoch()
    visit(members[1])
    async with open_empty(tmp_path, world, "hers") as pages:
        start = {"epoch": 0, "digest": world.council.id, "heads": [], "secret": begin_rescue(pages)}
        await ask_directly(pages, ada, envelopes=[wire(world.said[0]), fork], **start)
        before = members[1].phone.save()
        assert (await members[1].agree(pages))["stage"] in ("unlisted", "conflict")
        assert (pages.hall.storage.rescue.state.signatures, members[1].phone.save()) == ({}, before)


@pytest.mark.parametrize("fault", ["previous", "effects", "by"])
async def test_phone_signs_nothing_but_a_replacement_after_its_own_epoch(tmp_path, new_member, fault):
    world, members = found(new_member, 3)
    visit(members[0])

    def falsify(reply):
        if "record" in reply:
            record = decode(reply["record"], 1 << 20)
            (effect,) = record["effects"]
            changes = {
                "previous": {"previous": world.council.id},
                "effects": {"effects": [effect, {"kind": "remove"}]},
                "by": {"effects": [{name: value for name, value in effect.items() if name != "by"}]},
            }
            reply["record"] = encode(record | changes[fault])
        return reply

    async with open_empty(tmp_path, world) as pages:
        with pytest.raises(PhoneFailure, match="rescue-false"):
            await members[0].deliver(pages, received=falsify, secret=begin_rescue(pages))


async def test_unfinished_rescue_survives_a_restart_and_is_deleted_after_a_week(tmp_path, new_member):
    world, members = found(new_member, 4)
    visit(*members)
    async with open_empty(tmp_path, world) as pages:
        await members[0].agree(pages, secret=begin_rescue(pages))
    log = tmp_path / "new" / "hall" / "rescue.log"
    log.write_bytes(log.read_bytes() + log.read_bytes()[:30])  # a power cut during the next upload
    async with open_pages(tmp_path / "new", world, keys=keys_of(Teller("new")), is_empty=True) as pages:
        assert (await members[1].agree(pages))["signed"] == 2
        world.clock += RESCUE_MS
        with pytest.raises(PhoneFailure, match="rescue-none"):
            await members[2].agree(pages)
        assert (log.exists(), OpenRescue(log.parent).find_state(0)) == (False, None)


async def test_a_start_under_a_wrong_date_does_not_delete_an_unfinished_rescue(tmp_path, new_member, monkeypatch):
    monkeypatch.setattr("folkmoot.engine.tellers.clock.Clock.is_synchronised", lambda _: False)
    world, members = found(new_member, 4)
    visit(*members)
    async with open_empty(tmp_path, world) as pages:
        await members[0].agree(pages, secret=begin_rescue(pages))
    world.clock += 2 * RESCUE_MS
    async with open_pages(tmp_path / "new", world, keys=keys_of(Teller("new")), is_empty=True) as pages:
        assert (await members[1].agree(pages))["signed"] == 2


def flip_a_bit(request):
    if envelopes := request.get("envelopes"):
        header, signature, contents = decode(envelopes[-1], 1 << 20)
        envelopes[-1] = encode([header, bytes([signature[0] ^ 1]) + signature[1:], contents])
    return request


FAULTS = {
    "away": ({}, lambda request: None if "envelopes" in request else request),
    "rescue-incomplete: unsigned": ({}, flip_a_bit),
    "rescue-damaged: cut": ({}, lambda request: encode(request)[:-9] if "envelopes" in request else request),
    "rescue-incomplete": ({}, lambda request: request | {"envelopes": request.get("envelopes", [])[:-1]}),
    "rescue-large": ({"max_bytes": 2000}, None),
    "rescue-slow": ({"max_seconds": 0.0}, None),
}


@pytest.mark.parametrize("fault", FAULTS)
async def test_bad_first_copy_is_refused_and_harms_nothing(tmp_path, new_member, fault):
    world, members = found(new_member, 3)
    visit(*members[:2])
    limits, tamper = FAULTS[fault]
    before = members[0].phone.save()
    async with open_empty(tmp_path, world) as pages:
        secret, rescue = begin_rescue(pages), pages.hall.storage.rescue
        rescue.limits = RescueLimits(**limits)
        with pytest.raises(PhoneFailure) as failure:
            await members[0].deliver(pages, sent=tamper, secret=secret)
        assert failure.value.args[0] == fault.partition(":")[0]
        assert (rescue.state.is_started, pages.node.service.councils) == (False, {})
        assert members[0].phone.save() == before
        rescue.limits = RescueLimits()
        await members[1].agree(pages, secret=secret)
        assert await members[0].agree(pages) == {"stage": "here"}


async def test_randomly_damaged_uploads_store_only_true_operations_and_block_nothing(tmp_path, new_member):
    world, (ada, ben, _) = found(new_member, 3)
    visit(ada)
    start, chance = len(world.said), Random(1)
    for number in range(3):
        comment(world, ben, adopt(world, [ada, ben], f"Text {number}"), "Yes.")
    visit(ben)
    later, mutator = [wire(one) for one in world.said[start:]], Mutator(chance)
    async with open_empty(tmp_path, world) as pages:
        await ada.agree(pages, secret=begin_rescue(pages))
        for _ in range(40):
            upload = [mutator.make([one]) if chance.random() < 0.6 else one for one in later if chance.random() < 0.5]
            assert (await ask_directly(pages, ada.who, envelopes=upload))["stage"] == "signing"
        staged = StagedLog(tmp_path / "new" / "hall" / "rescue.log").list_envelopes()
        assert {one.operation.id for one in staged} <= {one.operation.id for one in world.said}
        await ben.agree(pages)
        assert await ada.agree(pages) == {"stage": "here"}
        assert all(one.operation.id in get_council(pages) for one in world.said)


async def test_request_to_join_is_still_open_afterwards(tmp_path, new_member):
    world, (ada, ben, _) = found(new_member, 3)
    request_to_join(world, Person("Ida"))
    visit(ada, ben)
    async with open_empty(tmp_path, world) as pages:
        assert "still waiting to join" in await pages.page(None, "//rescue")
        await ada.agree(pages, secret=begin_rescue(pages))
        await ben.agree(pages)
        await ben.then(pages, "supplyAttachments")
        assert "Ida" in await pages.page(ben.who)


async def test_computer_with_only_a_restored_log_becomes_the_teller(tmp_path, new_member):
    world, members = found(new_member, 3)
    async with open_pages(tmp_path / "new", world, keys=keys_of(Teller("new"))) as pages:
        bench = adopt(world, members, "A bench")
        visit(*members)
        service, council = pages.node.service, get_council(pages)
        envelopes = service.list_envelopes(council.id)
        await pages.hall.storage.rescue.begin_with_log(world.clock, council, envelopes, service.teller)
        for member in members[:2]:
            await member.agree(pages)
        assert is_teller(pages)
        assert bench in get_council(pages)


async def test_operation_that_only_phones_accept_blocks_nothing(tmp_path, new_member):
    world, members = found(new_member, 3)
    visit(*members)
    council, stranger = world.council.id, Person("Mallory")
    for version, depth, dep in ((2, 1, council), (1, -1, council), (1, 9, council), (1, 9, bytes(32))):
        header = encode([version, council, stranger.device(), depth, [dep], 1, "merge", {}, []])
        planted = encode([header, sign(stranger.device_seed(), OPERATION_DOMAIN, header), []])
        for member in members:
            member.phone.call("plant", planted.hex())
            member.phone.call("setState", {"heads": [digest(header).hex()]})
    async with open_empty(tmp_path, world) as pages:
        await members[0].agree(pages, secret=begin_rescue(pages))
        assert await members[1].agree(pages) == {"stage": "here"}


async def test_replacement_arrives_although_the_limits_are_used_up(tmp_path, new_member):
    world, members = found(new_member, 3)
    visit(*members)
    async with open_empty(tmp_path, world) as pages:
        await members[0].agree(pages, secret=begin_rescue(pages))
        pages.hall.storage.rescue.limits = RescueLimits(max_bytes=0, max_seconds=0.0)
        assert await members[1].agree(pages) == {"stage": "here"}


async def test_server_verifies_no_known_operation_and_no_epoch_after_a_false_one(new_member, monkeypatch):
    world, (ada, *_) = found(new_member, 3)
    known, verified = copy_council(world), []
    new = world.proposal(ada.who)
    monkeypatch.setattr(Operation, "signed", lambda operation: verified.append(operation.id) or True)
    read_upload(world.council.id, [wire(one) for one in world.said], known)
    assert verified == [new]
    assert find_later_listing(known, [wire(world.said[-2]), b"never read"], [], ada.who.device()) is None


async def test_late_phone_brings_everyones_entries_but_no_erased_text_and_no_rival(tmp_path, new_member):
    world, (ada, ben, cleo) = found(new_member, 3)
    bench = adopt(world, [ada, ben, cleo], "A bench")
    visit(ada, ben)
    kept, secret = (comment(world, ben, bench, text) for text in ("It is warm.", "It is my secret."))
    visit(older := new_member(world, ada.who))
    world.say(ben.who, "talk.erase", {"operation": secret, "attachments": [0]}, (secret,))
    stove = adopt(world, [ada, ben, cleo], "A stove")
    visit(cleo)
    async with open_empty(tmp_path, world) as pages:
        await ada.agree(pages, secret=begin_rescue(pages))
        await ben.agree(pages)
        for member in (cleo, older):
            await member.deliver(pages)
            await member.then(pages, "supplyAttachments")
        texts = [pages.node.service.find_attachment(world.council.id, id, 0) for id in (kept, secret, stove)]
        assert [text and text.data for text in texts] == [b"It is warm.", None, b"A stove"]
        assert (is_teller(pages), pages.node.service.list_rivals(world.council.id)) == (True, [])


async def test_entry_that_was_signed_again_after_a_rescue_does_not_arrive_twice(tmp_path, new_member):
    world, (ada, ben, cleo) = found(new_member, 3)
    visit(ada, ben)
    world.proposal(cleo.who)
    lines = [["member", world.council.head.persons()[one.who.key], sum] for one, sum in ((ben, 500), (ada, -500))]
    world.say(ben.who, "book.entry", {"day": "2026-01-05", "unit": "EUR", "lines": sorted(lines)})
    payment = world.said[-1]
    visit(cleo)
    async with open_empty(tmp_path, world) as pages:
        await ada.agree(pages, secret=begin_rescue(pages))
        await ben.agree(pages)
        assert (await pages.press(ben.who, "/again", encode([wire(payment)])))[1][0]["state"] == "sign"
        heads, old = pages.node.service.get_heads(world.council.id), payment.operation
        again = Draft(old.council, old.author, heads.depth, heads.deps, old.time, old.kind, old.body)
        await pages.post(ben.who, "/again/signed", encode([wire(payment), wire(again.signed(ben.who.device_seed()))]))
        await cleo.deliver(pages)
        kinds = [one.operation.kind for one in pages.node.service.list_envelopes(world.council.id)]
        assert (kinds.count("proposal.open"), kinds.count("book.entry"), old.id in get_council(pages)) == (1, 1, False)


@pytest.mark.parametrize("is_epoch_lost", [False, True])
async def test_erasure_that_only_a_late_phone_has_still_counts(tmp_path, new_member, is_epoch_lost):
    world, (ada, ben, cleo) = found(new_member, 3)
    bench = adopt(world, [ada, ben, cleo], "A bench")
    secret = comment(world, cleo, bench, "It is my secret.")
    visit(ada, ben)
    if is_epoch_lost:
        adopt(world, [ada, ben, cleo], "A stove")
    world.say(cleo.who, "talk.erase", {"operation": secret, "attachments": [0]}, (secret,))
    visit(cleo)
    async with open_empty(tmp_path, world) as pages:
        await ada.agree(pages, secret=begin_rescue(pages))
        await ben.agree(pages)
        await ben.then(pages, "supplyAttachments")
        assert pages.node.service.find_attachment(world.council.id, secret, 0) is not None
        await cleo.deliver(pages)
        await cleo.then(pages, "supplyAttachments")
        await ben.then(pages, "supplyAttachments")
        assert pages.node.service.find_attachment(world.council.id, secret, 0) is None


async def test_seat_counts_again_once_the_common_council_accepts_the_new_teller(tmp_path, new_member):
    (world, members), parent = found(new_member, 3), found_parent()
    seat = seat_council(parent, world, [member.who for member in members])
    visit(*members)
    async with open_empty(tmp_path, world) as pages:
        assert "the federation can never decide again" in await pages.page(None, "//rescue")
        await members[0].agree(pages, secret=begin_rescue(pages))
        await members[1].agree(pages)
        council = get_council(pages)
        *_, (record, signatures) = epochs_of(council, pages.node.service.list_envelopes(council.id))
    assert list(council.head.parents) == [parent.council.id]
    deliver_epochs(parent, parent.teller.seed, seat, [(record, signatures, roll_bytes(world.council))])
    parent.epoch()
    assert parent.council.head.seats[seat].digest == world.council.head.digest
    decide(parent, VALLEY, {"kind": "believe", "seat": seat, "epoch": digest(record)})
    parent.epoch()
    assert parent.council.head.seats[seat].digest == digest(record)


def mark_restored(pages):
    pages.node.service.save_fact(RESTORE_FACT, b"%d %d" % (pages.world.clock, pages.world.clock))
    pages.node.teller.recovery.begin(pages.world.council.id, restored=True)


async def test_restored_hall_takes_copies_while_it_waits_but_no_rival(tmp_path, new_member):
    world, members = found(new_member, 3)
    fork = wire(replace_teller(copy_council(world, world.said[:1]), [members[0].who]))
    async with open_pages(tmp_path / "hall", world, keys=keys_of(world.teller)) as pages:
        mark_restored(pages)
        admit_member(world, Person("Ida"), [member.who for member in members])
        bench, ida = adopt(world, members, "A bench"), new_member(world, Person("Ida"))
        visit(ida)
        assert "data-delivery" in await pages.page(members[0].who)
        await ask_directly(pages, members[0].who, envelopes=[fork])
        assert (await pages.press(members[0].who, "//operations", fork))[1]["rule"] == "rival"
        assert await ida.deliver(pages) == {"stage": "restored"}
        await ida.then(pages, "supplyAttachments")
        assert get_council(pages).head.digest == world.council.head.digest
        assert pages.node.service.find_attachment(world.council.id, bench, 0).data == b"A bench"
        assert pages.hall.storage.rescue.delivered == {world.council.id: {ida.who.device()}}
        pages.node.teller.confirm_no_newer_copy(world.council.id)
        assert pages.node.teller.find_silence_reason(world.council.id) is None
        assert pages.node.service.list_rivals(world.council.id) == []
        assert 'data-delivery="resumed ' in await pages.page(members[0].who), "late phones still offer their copies"


async def test_roll_of_an_old_backup_cannot_replace_the_waiting_teller(tmp_path, new_member):
    world, (ada, ben, _) = found(new_member, 3)
    fork = wire(replace_teller(copy_council(world, world.said[:1]), [ada.who]))
    visit(ben)
    async with open_pages(tmp_path / "hall", world, keys=keys_of(world.teller), is_empty=True) as pages:
        await pages.node.service.submit([wire(world.said[0])])
        mark_restored(pages)
        await ask_directly(pages, ada.who, envelopes=[fork])
        assert (await pages.press(ada.who, "//operations", fork))[1]["rule"] == "rival"
        assert decode((await pages.post(None, "//rescue/api/replaced", fork))[1], 100) == {"outcome": "postponed"}
        assert (get_council(pages).head.number, pages.hall.storage.rescue.replaced) == (0, {world.council.id})
        assert await ben.deliver(pages) == {"stage": "restored"}
        assert get_council(pages).head.digest == world.council.head.digest


@pytest.mark.parametrize("is_late", [False, True])
async def test_copy_after_a_restore_stops_nothing_and_doubles_no_payment(tmp_path, new_member, is_late):
    world, (ada, ben, cleo) = found(new_member, 3)
    async with open_pages(tmp_path / "hall", world, keys=keys_of(world.teller)) as pages:
        mark_restored(pages)
        adopt(world, [ada, ben, cleo], "A bench")
        lines = [["member", world.council.head.persons()[one.who.key], sum] for one, sum in ((ben, 500), (ada, -500))]
        world.say(ben.who, "book.entry", {"day": "2026-01-05", "unit": "EUR", "lines": sorted(lines)})
        payment, teller = world.said[-1], pages.node.teller
        visit(cleo)

        async def repeat():
            """Hand in the payment again as Ben's phone does, and return the server's first answer."""
            _, ((answer),) = await pages.press(ben.who, "/again", encode([wire(payment)]))
            heads, old = pages.node.service.get_heads(world.council.id), payment.operation
            again = Draft(old.council, old.author, heads.depth, heads.deps, old.time, old.kind, old.body)
            await pages.post(
                ben.who, "/again/signed", encode([wire(payment), wire(again.signed(ben.who.device_seed()))])
            )
            return answer["state"]

        assert await repeat() == "later"
        if not is_late:
            assert await cleo.deliver(pages) == {"stage": "restored"}
        teller.confirm_no_newer_copy(world.council.id)
        assert await repeat() == ("sign" if is_late else "here")
        assert await cleo.deliver(pages) == {"stage": "conflict" if is_late else "here"}
        await ask_directly(pages, cleo.who, envelopes=[wire(envelope) for envelope in world.said])
        stored = [one.operation.kind for one in pages.node.service.list_envelopes(world.council.id)]
        assert stored.count("book.entry") == 1
        assert (teller.find_silence_reason(world.council.id), pages.node.service.list_rivals(world.council.id)) == (
            None,
            [],
        )
