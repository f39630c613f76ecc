"""What happens in a full room: a ballot, an assembly and a meeting. Each returns its waits by name."""

import asyncio
import re
import time
from collections.abc import Sequence
from random import Random
from statistics import median
from typing import Any, Final

import cbor2

from bench._full_room import Room, Stopwatch
from bench._simulated_phones import SimulatedPhone
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Content, Draft
from tests.pages.halls import ADA
from tests.support.councils.small_councils import Person
from tests.support.harness.clocks import Clock
from tests.support.pages.meeting_gestures import sign_gesture

__all__ = ["SCENES", "measure_votes"]

_VOTES: Final = 20
_VOTES_PER_SECOND: Final = 2
_EARLIER_SHARE: Final = 0.8
"""The share of the other members who have voted before the measured votes. Pages cost more late in a vote."""
_VOTE_MS: Final = 1_800_000

_Waits = dict[str, dict[str, Any]]


async def play_ballot(room: Room, clock: Clock) -> _Waits:
    """Open a ballot while everyone is on the home page. Then vote, comment and end it on its own page."""
    deadline = _read_time() + _VOTE_MS
    async with room.show(room.hall.path):
        watch = room.begin_measuring()
        url = await asyncio.to_thread(room.hall.asks, "Stove 1?", deadline=deadline)
        waits = {"opens": await watch.finish("ballot")}
    ballot = url.rpartition("/")[2]
    voters, earlier = await _cast_earlier_votes(room, ballot)
    async with room.show(url):
        waits["vote"] = await measure_votes(room, ballot, voters, earlier)
        watch = room.begin_measuring()
        await _say(
            room, ADA, "comment.write", {"on": parse_operation_id(ballot), "text": 0}, ["Mind the chimney"], ballot
        )
        waits["comment"] = await watch.finish("comment")
        waits["result"] = await (await _end_vote(room, clock, deadline)).finish("result")
    return waits


async def play_assembly(room: Room, clock: Clock) -> _Waits:
    """Open an item of an assembly, vote on it, and end the vote."""
    head = room.hall.world.council.head
    chair = next(id for id, member in head.members.items() if ADA.device() in member.devices)
    begins = _read_time() + 60_000
    epoch = bytes.fromhex((await room.phones[0].post(f"{_get_base(room)}/draft", {"needs": []}))["epoch_digest"])
    body = {"epoch": epoch, "begins": begins, "chairs": [chair], "titles": [0, 1], "items": [{"how": "ordinary"}] * 2}
    url = f"{room.hall.path}/assembly/{await _say(room, ADA, 'assembly.convene', body, ['Roof', 'Garden'])}"
    while 'data-act="openItems"' not in await room.phones[0].get(url.removeprefix(room.hall.url)):
        assert _read_time() < begins, "the teller has not confirmed the invitation in time"
        await asyncio.sleep(0.2)
    clock.reach(begins)
    deadline = begins + _VOTE_MS
    async with room.show(url):
        watch = room.begin_measuring()
        ballot = await _open_item(room, url, deadline)
        waits = {"opens": await watch.finish("item")}
    voters, earlier = await _cast_earlier_votes(room, ballot)
    async with room.show(url):
        waits["vote"] = await measure_votes(room, ballot, voters, earlier)
        await room.settle()
        waits["result"] = await (await _end_vote(room, clock, deadline)).finish("item_result")
    return waits


async def play_meeting(room: Room, _: Clock) -> _Waits:
    """Go to the next point of a meeting, and call a speaker."""
    await asyncio.to_thread(room.hall.proposes, ADA, "Point 1", "A bench of larch.")
    meeting = await _say(room, ADA, "meet.call", {"at": _read_time()})
    await _say(room, ADA, "meet.hold", {"on": parse_operation_id(meeting), "begun": _read_time()}, [], meeting)
    path = f"{_get_base(room)}/meet/{meeting}"
    chair, speaker = room.phones[:2]

    async def press(phone: SimulatedPhone, **fields: str) -> None:
        await phone.post(f"{path}/live", sign_gesture(phone.who, room.hall.world.council.id, f"{path}/live", fields))

    await press(chair, does="lead")
    await press(speaker, does="hand", words="Speech 1")
    async with room.show(room.hall.url + path):
        members = room.hall.world.council.head.members
        who = next(id for id, member in members.items() if speaker.who.device() in member.devices)
        point = re.search(r'value="(baf\w+)"(?:(?!value=).)*Point 1', chair.html, re.DOTALL)
        assert point is not None, chair.html
        watch = room.begin_measuring()
        await press(chair, does="next", who=format_operation_id(who))
        waits = {"speaker": await watch.finish("speaker")}
        watch = room.begin_measuring()
        await press(chair, does="point", what=point[1])
        waits["point"] = await watch.finish("point")
    return waits


SCENES: Final = {"ballot": play_ballot, "assembly": play_assembly, "meeting": play_meeting}


async def measure_votes(room: Room, ballot: str, voters: Sequence[SimulatedPhone], earlier: int) -> dict[str, Any]:
    """Vote at random times, two a second on average, and wait until every page counts these and the `earlier` votes."""
    rng = Random("pauses")  # Even pauses could fall in step with the teller's receipts.
    watch = room.begin_measuring()
    running = []
    for voter in voters:
        running.append(room.traffic.tasks.create_task(voter.vote(ballot)))
        await asyncio.sleep(rng.expovariate(_VOTES_PER_SECOND))
    presses = await asyncio.gather(*running)
    await watch.wait("turnout", earlier + len(voters))
    await watch.wait("confirmed", among=voters)
    confirmations = [
        (voter.sightings.find_time("confirmed") or time.perf_counter()) - press.pressed
        for voter, press in zip(voters, presses, strict=True)
    ]
    changes = list(enumerate(sorted(press.accepted for press in presses), start=earlier + 1))
    return {
        **watch.summarize("turnout", changes),
        "accepted": median(press.accepted - press.pressed for press in presses),
        "shown": median(press.shown - press.pressed for press in presses),
        "confirmed": median(confirmations),
        "bytes": median(len(voter.html.encode()) for voter in voters),
    }


async def _cast_earlier_votes(room: Room, ballot: str) -> tuple[list[SimulatedPhone], int]:
    """Return the phones whose votes will be measured, and how many others have voted now."""
    voters = Random("voters").sample(room.phones, min(_VOTES, len(room.phones) // 2))
    others = [who for who in room.bystanders if all(who is not voter.who for voter in voters)]
    earlier = others[: int(_EARLIER_SHARE * len(others))]
    for who in earlier:
        body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
        await _say(room, who, "ballot.cast", body, [], ballot)
    return voters, len(earlier)


async def _open_item(room: Room, url: str, deadline: int) -> str:
    """Open the vote on the first item as the chair's page does, and return the id of its ballot."""
    chair = room.phones[0]
    (opening,) = await chair.post(f"{url.removeprefix(room.hall.url)}/openings", {"items": [0]})
    draft = await chair.post(f"{_get_base(room)}/draft", {"needs": opening["needs"]})
    terms = cbor2.loads(bytes.fromhex(opening["body"]))
    body = {**terms, "epoch": bytes.fromhex(draft["epoch_digest"]), "deadline": deadline}
    deps = tuple(sorted(map(parse_operation_id, draft["deps"])))
    title = Content(*map(bytes.fromhex, opening["title"]))
    council = room.hall.world.council.id
    unsigned = Draft(council, ADA.device(), draft["depth"], deps, draft["now"], "assembly.open", body, (title,))
    envelope = unsigned.signed(ADA.device_seed()).encode()
    outcome = await asyncio.to_thread(room.hall.node.ask, "POST", "/v1/operations", envelope, "application/cbor")
    assert outcome["state"] == "accepted", outcome
    return str(outcome["id"])


async def _end_vote(room: Room, clock: Clock, deadline: int) -> Stopwatch:
    """Skip the rest of a vote, and measure from its deadline."""
    clock.reach(deadline - 2000)  # The node gets over the jump before the vote ends.
    await asyncio.sleep((deadline - _read_time()) / 1000)
    return room.begin_measuring()


async def _say(room: Room, who: Person, kind: str, body: dict[str, Any], texts: Sequence[str] = (), *needs: str) -> str:
    council = room.hall.world.council.id
    return format_operation_id(await asyncio.to_thread(room.hall.node.say, who, council, kind, body, texts, needs))


def _get_base(room: Room) -> str:
    return str(room.hall.path).removeprefix(room.hall.url)


def _read_time() -> int:
    return time.time_ns() // 1_000_000
