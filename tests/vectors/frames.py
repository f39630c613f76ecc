"""Build the test vector of the frames between nodes, and of one exchange (chapter 11)."""

from typing import Any

from folkmoot_protocol.codec import encode
from tests.support.councils.small_councils import Person, World, default_rules, seed, wire
from tests.vectors.council_vectors import jsonable


@default_rules("folkmoot/7")
def frames_vector() -> dict[str, Any]:
    """Return the vector. Its frames are written as plain values, so that they do not depend on the node's encoder."""
    world = World()
    council, envelope, id = world.council.id, wire(world.said[0]), seed("operation")
    hello = {"version": 1, "council": council, "operations": 1, "first": 0, "epochs": [council]}
    frames = [
        ["hello", hello],
        ["hello", hello | {"clock": world.clock, "rest": True, "rules": ["folkmoot/7"]}],
        ["no", "later", "Ask again soon."],
        ["bring", 3],
        ["compare", bytes.fromhex("6100000200")],
        ["want", council + id],
        ["all", 7, id],
        ["operations", [envelope]],
        ["end"],
        ["taken", 1],
        ["content", id, 63],
        ["rest", id, 0, 32_768],
        ["content-is", seed("salt")[:16], 70_000],
        ["piece", b"Buy a stove."],
        ["news", council, [envelope]],
        ["spread", council, [envelope], world.founder.node[:4]],
        ["have", council, id],
        ["lack", council, id],
        ["join", 1, envelope],
        ["apply", 1, council, b"checked after the frame is read"],
        ["there", world.founder.node],
    ]
    also = [["hello", hello | {"unknown": 1}], ["hello", hello | {"rest": 1}], ["hello", {"version": 2}]]
    refused = {
        "it is a map": {"end": 0},
        "it is empty": [],
        "its type is unknown": ["goodbye"],
        "its type is a byte string": [b"end"],
        "a field is missing": ["taken"],
        "it has a field too many": ["end", 0],
        "a number is negative": ["bring", -1],
        "a number is 2^63": ["taken", 2**63],
        "a number is a boolean": ["taken", True],
        "an envelope is an array, not a byte string": ["operations", [[b"header", bytes(64), []]]],
        "the envelope is not in an array": ["news", council, envelope],
        "there are no envelopes": ["operations", []],
        "ids are an array, not joined": ["want", [id]],
        "joined ids have 33 bytes": ["have", council, id + b"\0"],
        "joined nodes have 5 bytes": ["spread", council, [envelope], bytes(5)],
        "an id is a text": ["lack", council.hex(), id],
        "an id has 31 bytes": ["content", id[1:], 0],
        "an index is 64": ["content", id, 64],
        "`rest` begins at 0": ["rest", id, 0, 0],
        "a message has two lines": ["no", "later", "Ask\nagain."],
        "`hello` has no version": ["hello", {}],
        "`hello` has only a version": ["hello", {"version": 1}],
        "`clock` is null": ["hello", hello | {"clock": None}],
    }
    broken = {why: encode(value) for why, value in refused.items()}
    broken["a number is not in its shortest form"] = b"\x82\x65taken\x18\x01"
    broken["a byte follows the array"] = encode(["end"]) + b"\0"
    return {
        "what": "Frames (chapter 11) without their length: `frames` as nodes write them, `also` others that they read, and `refused` ones. `exchange` has the streams that an applicant with the node key `seed` opens, each after the node has `stored` more envelopes. A node's `hello` may have more fields.",
        "frames": [_describe(frame) for frame in frames],
        "also": [_describe(frame) for frame in also],
        "refused": [{"why": why, "data": data.hex()} for why, data in broken.items()],
        "seed": Person("Ben").node_seed.hex(),
        "exchange": _build_exchange(world, Person("Ben")),
    }


def _describe(frame: list[Any]) -> dict[str, Any]:
    return {"value": jsonable(frame), "data": encode(frame).hex()}


def _build_exchange(world: World, applicant: Person) -> list[dict[str, Any]]:
    """Return the streams on which an applicant asks to join, fetches the log, and writes."""
    asked = world.request(world.invite(world.founder), applicant)
    world.move(world.founder, {"kind": "admit", "request": asked}, (asked,))
    world.epoch()
    talk_id = world.say(applicant, "talk.open", {"title": 0}, texts=("Hello",))
    founding, invitation, request, motion, epoch, talk = map(wire, world.said)
    council = world.council.id
    empty = {"version": 1, "council": council, "operations": 0, "first": 0, "epochs": []}
    greeting = ("peer", "hello", empty | {"rules": ["folkmoot/7"]})
    closed = ("node", "no", "closed", "This node does not exchange data about that council with you.")
    download = [
        greeting,
        ("node", "hello", empty | {"operations": 5, "epochs": [council, world.council.head.digest]}),
        ("peer", "all", 0, b""),
        ("node", "operations", [founding, invitation, request, motion, epoch]),
        ("node", "end"),
    ]
    push = [("peer", "have", council, talk_id), ("node", "lack", council, talk_id), ("peer", "news", council, [talk])]
    streams = [
        ("/folkmoot/join/1", [founding, invitation], [("peer", "join", 1, request), ("node", "taken", 1)]),
        ("/folkmoot/sync/1", [], [greeting, closed]),
        ("/folkmoot/sync/1", [motion, epoch], download),
        ("/folkmoot/push/2", [], push),
    ]
    return [
        {
            "protocol": protocol,
            "stored": [envelope.hex() for envelope in stored],
            "frames": [{"by": sender, **_describe(frame)} for sender, *frame in frames],
        }
        for protocol, stored, frames in streams
    ]
