"""Tests: a group follows its hosted council to a computer of its members, while processes are killed in between."""

import signal
import time
from contextlib import closing
from html import unescape
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.hosting.peer_exchange import PeerExchange
from folkmoot.testing import node_at
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.keys import POSSESSION_DOMAIN, REPLACEMENT_DOMAIN, sign
from folkmoot_protocol.log.operation import Draft
from tests.attacks.councils import membership
from tests.network.test_moving_home import ADA, BEN, CLEO, MoveScenario
from tests.support.councils.small_councils import Person, World, attachment, small_charter, wire
from tests.support.harness.clocks import use_clock
from tests.support.nodes.hosted_rooms import MILL
from tests.warm_moot import PreloadedMoot

NEEDS_TELLER = "The group “Garden” needs a new counting computer."


async def store_short_ballots(home: Path) -> None:
    """Give each council of a stopped node a ballot that its teller will decline. The pages refuse to store those."""
    now = round(time.time()) * 1000
    with closing(Store(home / "folkmoot.db")) as store:
        service = CouncilService(store, lambda: now, bytes(32))
        service.load()
        assert len(service.councils) == 2
        for id, council in service.councils.items():
            heads, question = service.get_heads(id, ()), {"rule": "majority-simple/1"}
            body = {"title": 0, "epoch": council.head.digest, "question": question, "deadline": now + 600_000}
            draft = Draft(
                id, BEN.device(), heads.depth, heads.deps, now, "ballot.open", body, (attachment("A bench?"),)
            )
            await service.submit([draft.signed(BEN.device_seed()).encode()])
            assert len(council.ballot_box.ballots) == 1


class GardenGroup:
    """A group of Ben and Cleo in the council that moves. The methods do what the scripts on their phones do."""

    def __init__(self, move: MoveScenario, world: World) -> None:
        self.move, ben, cleo = move, move.phone(BEN), move.phone(CLEO)
        request = {"name": "Garden", "people": [format_operation_id(membership(world, CLEO))]}
        body: Any = decode(bytes.fromhex(ben.ask(f"{move.page}/groups/draft", request)[1]["body"]), 1 << 16)
        body["charter"]["durations"] = world.council.charter.data()["durations"]
        now = ben.ask(f"{move.page}/draft", {"needs": []})[1]["now"]
        founding = Draft(b"", BEN.device(), 0, (), now, "council.found", body, (attachment("Ben"),))
        signed = [founding.signed(BEN.device_seed())]
        self.id = signed[0].operation.id
        self.page = f"/c/{format_operation_id(self.id)}"
        choosing = Draft(self.id, BEN.device(), 1, (self.id,), now, "council.choose", {"person": CLEO.key}, ())
        signed.append(choosing.signed(BEN.device_seed()))
        assert ben.ask(f"{move.page}/groups", encode([one.encode() for one in signed]))[0] == 200
        choice, grant = signed[1].operation.id, cleo.ask(f"{move.page}/groups/grant", {})[1]
        body = {name: bytes.fromhex(grant[name]) for name in ("context", "grant")}
        possession = sign(CLEO.device_seed(), POSSESSION_DOMAIN, enrolment_message(choice, CLEO.key, CLEO.device()))
        body |= {"person": CLEO.key, "device": CLEO.device(), "possession": possession}
        joining = Draft(self.id, CLEO.device(), 2, (choice,), now, "council.accept", body, ())
        assert cleo.ask(f"{move.page}/groups/join", joining.signed(CLEO.device_seed()).encode())[0] == 200
        move.until(lambda: move.phone(CLEO).ask(self.page)[0] == 200)

    def see(self, who: Person, path: str) -> str:
        """Return a page of the group as a member sees it."""
        status, html = self.move.phone(who).ask(self.page + path)
        assert status == 200, html
        return unescape(html.decode())

    def ask_to_follow(self) -> dict[str, Any] | None:
        """Press "Take it along" as Ben, and return the body of the operation to sign. None if the computer is off."""
        status, proof = self.move.phone(BEN).ask(f"{self.page}/groups/along", {})
        if status != 200:
            assert proof["rule"] == "group-computer"
            return None
        return {"addresses": proof["addresses"], **{key: bytes.fromhex(proof[key]) for key in ("node", "possession")}}

    def sign_next(self, who: Person, motion: str) -> bool:
        """Take one step of replacing the counting computer without its help. Return whether there was one."""
        phone = self.move.phone(who)
        step = phone.ask(f"{self.page}/computers/sign", {"motion": motion})[1]
        record = bytes.fromhex(step["record"])
        if step["number"]:
            body = {"number": step["number"], "record": 0, "signatures": 1}
            phone.say(self.id, "council.epoch", body, parts=(record, bytes.fromhex(step["signatures"])), at=step)
        elif step["offer"]:
            signature = sign(who.device_seed(), REPLACEMENT_DOMAIN, bytes.fromhex(step["digest"]))
            body = {"offer": parse_operation_id(step["offer"]), "signature": signature}
            phone.say(self.id, "replacement.sign", body, (step["offer"],))
        elif record:
            phone.say(self.id, "replacement.offer", {"record": 0}, parts=(record,))
        return bool(record or step["offer"])

    def count_voters(self, ballot: str) -> int:
        """Wait until a vote has a certified result, and return how many members took part."""
        path = f"/v1/councils/{format_operation_id(self.id)}/ballots/{ballot}"
        self.move.until(lambda: self.move.home.ask("GET", path)["state"] in ("certified", "declined"))
        return int(self.move.home.ask("GET", path)["voted"])


@pytest.mark.xdist_group("names")
@pytest.mark.long
def test_a_group_moves_though_a_computer_is_killed_at_each_step(tmp_path: Path, resolving_moot: PreloadedMoot) -> None:
    world = World(charter=small_charter(rules=[NEWEST_RULES], durations={"notice": 1800, "discussion": 0, "grace": 1}))
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    with use_clock(resolving_moot.clock), closing(MoveScenario(tmp_path, resolving_moot, world)) as move:
        move.start()
        garden = GardenGroup(move, world)
        move.crash_server(lambda: trio.run(store_short_ballots, move.host.path / "rooms" / MILL))
        assert move.host.moot("gate", "move", MILL).code == 0
        move.let_copy(move.bring())
        move.until(lambda: "Should the group “Garden” move along" in move.see(BEN, ""))
        first, ends = move.ask_for_vote(BEN, garden.id)
        move.vote(BEN, first, garden.id)

        move.until(garden.ask_to_follow)
        move.crash()  # before Ben's phone has signed anything
        assert "Should the group “Garden” move along" in move.see(BEN, "")
        listing = move.until(garden.ask_to_follow)
        move.home.end(signal.SIGKILL)  # before it has a copy of the group
        move.phone(BEN).say(garden.id, "node.enrol", listing)
        move.vote(CLEO, first, garden.id)
        move.crash_server()
        move.until(lambda: "The group “Garden” moves along" in move.see(CLEO, ""))
        assert "We can move once" in move.see(ADA)
        resolving_moot.clock.reach(ends)
        move.start_home()
        move.until(lambda: "The computer has a copy of everything" in move.see(ADA))

        motion = move.ask_everyone()
        move.home.end(signal.SIGKILL)  # the council decides while the computer is off
        late = move.phone(CLEO).say(garden.id, "proposal.open", {"title": 0, "text": 1}, texts=("Peas", "Sow in June"))
        move.agree(BEN, motion)
        move.crash_server()
        move.start_home()
        move.until(lambda: "Hosted by" not in move.see(CLEO, "/computers"))
        assert "Sow in June" in garden.see(BEN, f"/p/{late}")
        assert garden.count_voters(first) == 2

        with pytest.raises(AssertionError, match="group-uncounted"):  # no computer would ever count this vote
            move.ask_for_vote(BEN, garden.id)
        motion = move.propose_teller(CLEO, garden.id, f"{garden.page}/computers")
        assert NEEDS_TELLER in move.see(CLEO, ""), "her phone has not agreed yet"
        for who, steps in ((CLEO, 2), (BEN, 2)):  # she offers and signs, he signs and publishes
            move.agree(who, motion, garden.id)
            for _ in range(steps):
                move.crash_home()
                assert NEEDS_TELLER in move.see(who, "")
                assert 'data-act="agreeThatItCounts"' in garden.see(who, f"/m/{motion}")
                assert garden.sign_next(who, motion)
            assert not garden.sign_next(who, motion)
            assert NEEDS_TELLER not in move.see(who, "")
        move.crash_home()
        second, ends = move.ask_for_vote(CLEO, garden.id)
        for who in (BEN, CLEO):
            move.vote(who, second, garden.id)
        resolving_moot.clock.reach(ends)
        assert garden.count_voters(second) == 2


@pytest.mark.trio
async def test_a_move_is_not_completed_while_the_computer_for_a_group_is_off(tmp_path: Path) -> None:
    world = World()
    async with node_at(tmp_path) as server:
        await server.service.submit([wire(one) for one in world.said])
        (teller,) = world.council.head.tellers
        assert not await PeerExchange(server).hand_over_group(server.service.councils[world.council.id], teller)
