"""Tests of the disk space of hosted councils: the last part of it is reserved for votes."""

import re
from pathlib import Path
from typing import NamedTuple

import pytest

from folkmoot.cli.terminal.consent import is_deciding
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot.errors import Refused
from folkmoot.web.hosted_space import HostedSpace
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.keys import LEAVE_DOMAIN, REVOCATION_DOMAIN, sign
from tests.support.assemblies.small_assemblies import AssemblyCouncil
from tests.support.councils.small_councils import Person, World, attachment, wire
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_requests import ADA, BEN, CYD, found_council
from tests.support.pages.rescues import ask_directly

GB = 1_000_000_000


class DiskUsage(NamedTuple):
    """The use of a disk of 20 GB, of which 1 GB is reserved for root."""

    free: int

    @property
    def used(self) -> int:
        return 19 * GB - self.free


def find_refusal(space: HostedSpace, kind: str = "") -> str:
    """Return the rule that refuses an operation of `kind` (by default a file), or an empty string if none does."""
    try:
        space.check_operation(kind) if kind else space.check_file()
    except Refused as error:
        return error.rule
    return ""


def test_a_filling_disk_refuses_files_then_comments_but_not_votes(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    stored = 0
    space = HostedSpace(tmp_path, lambda: stored)

    def list_refusals(free_gb: float) -> list[str]:
        monkeypatch.setattr("shutil.disk_usage", lambda _: DiskUsage(round(free_gb * GB)))
        return [find_refusal(space), find_refusal(space, "comment.write"), find_refusal(space, "ballot.cast")]

    assert list_refusals(3) == ["", "", ""]
    assert list_refusals(1.95) == ["", "", ""]
    assert list_refusals(1.85) == ["host-disk", "", ""]
    assert list_refusals(0.4) == ["host-disk", "host-disk", ""]
    stored = 201_000_000
    assert list_refusals(3) == ["host-space", "host-space", ""]
    assert [find_refusal(space, kind) for kind in ("proxy.give", "proxy.cast")] == ["", ""]
    assert [find_refusal(HostedSpace(tmp_path, lambda: stored, limit)) for limit in (64, 128)] == ["host-space", ""]


def list_accepted(home: Path, megabytes: int) -> set[str]:
    """Return the kinds that a council of this size can still store, among all known ones and a made-up one."""
    space = HostedSpace(home, lambda: megabytes * 10**6)
    return {kind for kind in (*OPERATION_KINDS, "ballot.chat") if not find_refusal(space, kind)}


@pytest.mark.parametrize(("free", "megabytes"), [(GB // 10, 1), (3 * GB, 400)], ids=["disk", "quota"])
def test_a_full_host_accepts_every_deciding_kind(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, free: int, megabytes: int
) -> None:
    monkeypatch.setattr("shutil.disk_usage", lambda _: DiskUsage(free))
    script = Path(__file__).parents[3] / "node/folkmoot/web/static/second_opinion/saved_operations.js"
    table = script.read_text(encoding="utf-8").partition("const DECIDING")[2].partition("\n}))")[0]
    on_pages = set(re.findall(r'^  "(\w+\.\w+)":', table, re.MULTILINE))
    assert "seat.apply" in on_pages
    accepted = list_accepted(tmp_path, megabytes)
    assert accepted >= on_pages | set(filter(is_deciding, OPERATION_KINDS))
    assert accepted >= {"council.epoch", "device.enrol", "member.return", "merge", "node.enrol"}
    assert not accepted & {"app.say", "ballot.chat", "comment.write", "council.found", "proposal.open", "talk.like"}


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize("kind", ["ballot.cast", "talk.erase", "device.revoke", "member.leave"])
async def test_a_member_far_beyond_her_limit_keeps_her_rights(tmp_path: Path, kind: str) -> None:
    """Her votes of many years are more than any ration."""
    world = found_council(limits={"storage": 1 << 20})
    council = world.council.id
    member = world.council.head.persons()[BEN.key]
    comment = world.say(BEN, "comment.write", {"on": council, "text": 0}, (council,), texts=("Old.",))
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}}
    ballot = world.say(ADA, "ballot.open", {"title": 0, **terms, "deadline": world.clock + 10**9}, texts=("A bench?",))
    motion = world.move(ADA, {"kind": "remove", "membership": member})
    revocation = sign(BEN.seed, REVOCATION_DOMAIN, revocation_message(council, member, BEN.device()))
    body, needs = {
        "ballot.cast": ({"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,)),
        "talk.erase": ({"operation": comment, "attachments": [0]}, (comment,)),
        "device.revoke": ({"membership": member, "device": BEN.device(), "grant": revocation}, ()),
        "member.leave": ({"grant": sign(BEN.seed, LEAVE_DOMAIN, leave_message(council, member))}, ()),
    }[kind]
    async with open_pages(tmp_path, world) as pages:
        for number in range(200):
            one = world.draft(BEN.device_seed(), "later.kind", {"data": f"{number:012000}"})
            await pages.node.service.submit([wire(one)], BEN.node)
        for number in range(20):
            padding = (attachment(f"{number:060000}"),)
            one = world.draft(BEN.device_seed(), "motion.assent", {"motion": motion}, (motion,), contents=padding)
            await pages.node.service.submit([wire(one)], BEN.node)
        assert pages.node.service.get_author_free_bytes(council, BEN.device()) <= 0
        _, reply = await pages.press(BEN, "//operations", wire(world.draft(BEN.device_seed(), kind, body, needs)))
    assert reply.get("state") == "accepted", reply


def test_an_oversized_council_cannot_use_up_the_disks_reserve(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The last 500 MB are for the votes of all councils."""
    monkeypatch.setattr("shutil.disk_usage", lambda _: DiskUsage(GB // 10))
    HostedSpace(tmp_path, lambda: 10**6).check_operation("ballot.cast")
    with pytest.raises(Refused):
        HostedSpace(tmp_path, lambda: 500 * 10**6).check_operation("ballot.cast")


def test_the_reserve_has_a_bound_and_freeing_space_stops_last(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shutil.disk_usage", lambda _: DiskUsage(GB // 10))
    assert list_accepted(tmp_path, 401) == {"council.uninvite", "device.revoke", "node.revoke", "talk.erase"}
    assert list_accepted(tmp_path, 411) == set()


@pytest.mark.trio
async def test_an_assembly_votes_by_proxy_on_a_full_server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    save_hosted_room(tmp_path, HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley")))
    monkeypatch.setattr("shutil.disk_usage", lambda _: DiskUsage(GB // 10))
    ada = Person("Ada")
    ben = Person("Ben")
    us = AssemblyCouncil()
    call = us.call(("Dues", "special", us.world.proposal(ben), None, False))
    proxy = us.world.say(ben, "proxy.give", {"call": call, "to": us.member(ada), "revision": 0}, (call,))
    us.reach(call)
    ballot = us.open(call, 0)
    async with open_pages(tmp_path, us.world) as pages:
        vote = {"ballot": ballot, "revision": 0, "choice": "yes", "for": us.member(ben)}
        us.world.say(ada, "proxy.cast", vote, (ballot, proxy))
        status, reply = await pages.press(ada, "//operations", wire(us.world.said[-1]))
    assert (status, reply["state"]) == (200, "accepted")


@pytest.mark.trio
async def test_members_vote_on_a_full_server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    save_hosted_room(tmp_path / "home", HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley")))
    monkeypatch.setattr("shutil.disk_usage", lambda _: DiskUsage(GB // 10))
    world, ada = World(), Person("Ada")
    question = world.say(ada, "quick.ask", {"title": 0, "until": world.clock + 3_600_000}, texts=("Soup?",))
    async with open_pages(tmp_path / "home", world) as pages:
        comment = {"on": world.council.id, "text": 0}
        world.say(ada, "comment.write", comment, (world.council.id,), texts=("A long story.",), deps=(question,))
        status, reply = await pages.press(ada, "//operations", wire(world.said[-1]))
        assert (status, reply["rule"]) == (400, "host-disk")
        world.say(ada, "quick.say", {"ask": question, "says": [[0, "yes"]]}, (question,), deps=(question,))
        status, reply = await pages.press(ada, "//operations", wire(world.said[-1]))
        assert (status, reply["state"]) == (200, "accepted")


@pytest.mark.trio
async def test_the_others_can_remove_a_member_whose_computer_has_filled_the_space(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    save_hosted_room(tmp_path, HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley")))
    monkeypatch.setattr("folkmoot.web.hosted_space._MAX_COUNCIL_BYTES", 300_000)
    world = found_council()
    motion = world.move(ADA, {"kind": "remove", "membership": world.council.head.persons()[BEN.key]})
    comment = {"on": world.council.id, "text": 0}

    def write(who: Person, text: str) -> bytes:
        return wire(world.draft(who.device_seed(), "comment.write", comment, contents=(attachment(text),)))

    async with open_pages(tmp_path, world) as pages:
        for number in range(15):
            await pages.node.service.submit([write(BEN, f"{number:060000}")], BEN.node)
        assert (await pages.press(CYD, "//operations", write(CYD, "Stop it.")))[1]["rule"] == "host-space"
        assent = world.draft(CYD.device_seed(), "motion.assent", {"motion": motion}, (motion,))
        assert (await pages.press(CYD, "//operations", wire(assent)))[1].get("state") == "accepted"


@pytest.mark.trio
async def test_one_member_cannot_use_up_the_space_for_deciding(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    save_hosted_room(tmp_path, HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley")))
    monkeypatch.setattr("folkmoot.web.hosted_space._MAX_COUNCIL_BYTES", 2_000_000)
    world = found_council()
    motion = world.move(ADA, {"kind": "remove", "membership": world.council.head.persons()[BEN.key]})

    def agree(who: Person, padding: str) -> bytes:
        contents = (attachment(padding),)
        return wire(world.draft(who.device_seed(), "motion.assent", {"motion": motion}, (motion,), contents=contents))

    async with open_pages(tmp_path, world) as pages:
        for number in range(80):
            _, reply = await pages.press(BEN, "//operations", agree(BEN, f"{number:060000}"))
        assert reply["rule"] == "host-space"
        vote = agree(CYD, "x" * 60_000)
        header, _, contents = decode(vote, len(vote))
        for _ in range(10):
            await pages.press(BEN, "//operations", encode([header, bytes(64), contents]))
        assert (await pages.press(CYD, "//operations", vote))[1].get("state") == "accepted"
        for _ in range(10):
            await pages.press(BEN, "//operations", vote)
        assert (await pages.press(CYD, "//operations", agree(CYD, "y" * 60_000)))[1].get("state") == "accepted"

        erasure = world.draft(BEN.device_seed(), "talk.erase", {"operation": motion, "attachments": [0]}, (motion,))
        monkeypatch.setattr("folkmoot.web.hosted_space._RATION_BYTES", 0)
        assert await ask_directly(pages, BEN, envelopes=[wire(erasure)]) == {"refused": "host-space"}
