"""Build the vectors of light clients, which follow another council by its epochs, without its log."""

from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch, sign_replacement
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.epoch_chain import EpochChain
from folkmoot_protocol.light_client.roll import MAX_PEOPLE, read_roll
from tests.attacks.councils import forge_epoch, found_with_members, new_tellers
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter
from tests.support.federations.federations import epochs_of, new_light_client, pack_seals, roll_bytes

__all__ = ["false_records", "replacement_epochs", "sample_epochs", "sample_rolls"]

FOUR = tuple(Teller(name) for name in ("hall", "barn", "mill", "forge"))

Step = tuple[bytes, bytes, bytes | None, bool]
"""An epoch that a light client receives.

Its items are the record, the signatures, the previous roll if that is sent, and whether the user has decided to trust
members who replaced their tellers.
"""


def sample_epochs() -> dict[str, Any]:
    """Return valid and invalid epochs of a council whose four tellers are finally replaced by a single one."""
    world, (ada, ben, _) = found_with_members("Ben", "Cyd", halls=FOUR, rules=["folkmoot/1"])
    world.assent(ben, world.move(ada, {"kind": "tellers", **new_tellers(world.council, Teller("inn")).data()}))
    world.epoch()
    first, second, third = epochs_of(world.council, world.said)
    rival = forge_epoch(world, [], of=world.council.head).data
    lie = forge_epoch(world, [{"kind": "remove", "membership": world.council.id}], of=world.council.head)
    mixed = pack_signatures(0, [(t.key, sign_epoch(t.seed, digest(second[0]), n % 2)) for n, t in enumerate(FOUR[:3])])
    other, _ = found_with_members("Dan", halls=FOUR, rules=["folkmoot/1"])
    elsewhere = epochs_of(other.council, other.said)[0]
    second_rival = _forge_rival_epoch(world)
    steps: list[Step] = [
        (*second, None, False),
        (first[0], pack_seals(first[0], *FOUR[:2]), None, False),
        (*first, roll_bytes(world.council, 1), False),
        (*first, None, False),
        (*elsewhere, None, False),
        (second[0], mixed, None, False),
        (*second, roll_bytes(world.council, 1), False),
        (*second_rival, None, False),
        (*first, None, False),
        (*third, roll_bytes(world.council, 3), False),
        (rival, pack_seals(rival, *FOUR[:3]), None, False),
        (lie.data, pack_seals(lie.data, Teller("inn")), None, False),
        (b"\xff", b"", None, False),
    ]
    return _describe_chain(world, steps)


def _forge_rival_epoch(world: World) -> tuple[bytes, bytes]:
    """Return the record and signatures of a rival epoch number 2, which three tellers have signed."""
    state = world.council.head
    links = world.council.branch.links
    record = forge_epoch(world, [{"kind": "return", "membership": world.council.id}], of=state).data
    fields = decode(record, len(record))
    tellers = decode(epochs_of(world.council, world.said)[1][0], 1 << 17)["tellers"]
    data = encode({**fields, "number": 2, "previous": links[1].digest, "tellers": tellers})
    return data, pack_seals(data, *FOUR[:3])


def replacement_epochs() -> dict[str, Any]:
    """Return the epochs of a council in which two of three members replace the only teller."""
    world, (ada, ben, _) = found_with_members("Ben", "Cyd", rules=["folkmoot/1"])
    record = world.council.compose_replacement(new_tellers(world.council, Teller("barn")))
    assert isinstance(record, ComposedEpoch)

    def by(*people: Person) -> bytes:
        return pack_signatures(0, [(p.device(), sign_replacement(p.device_seed(), record.digest)) for p in people])

    roll, earlier = roll_bytes(world.council), roll_bytes(world.council, 1)
    steps: list[Step] = [(*epoch, None, False) for epoch in epochs_of(world.council, world.said)]
    steps += [
        (record.data, by(ada, ben), None, True),
        (record.data, by(ada, ben), earlier, True),
        (record.data, by(ada), roll, True),
        (record.data, pack_seals(record.data, Teller("hall")), roll, True),
        (record.data, by(ada, ben), roll, False),
        (record.data, by(ada, ben), roll, True),
    ]
    return _describe_chain(world, steps)


def false_records() -> dict[str, Any]:
    """Return epochs that a council's only teller, or its only member, signed, and that each break one rule of 15.1.

    The last one is valid.
    """
    world, barn, mill = World(charter=small_charter(rules=["folkmoot/3"])), Teller("barn"), Teller("mill")
    council, roll = world.council, roll_bytes(world.council)
    replacement = council.compose_replacement(new_tellers(council, barn))
    assert isinstance(replacement, ComposedEpoch)
    by_members = decode(replacement.data, 1 << 17)
    effect = {name: value for name, value in by_members["effects"][0].items() if name != "by"}
    valid = {**by_members, "effects": [effect]}

    def appoint(profile: str, *tellers: Teller, context: bytes = council.id) -> dict[str, Any]:
        keys = [teller.keys(context) for teller in sorted(tellers, key=lambda teller: teller.key)]
        named = digest(encode([profile, [[one["key"], one["node"]] for one in keys]]))
        return {**valid, "effects": [{**effect, "profile": profile, "tellers": keys}], "tellers": named}

    def sign(record: dict[str, Any]) -> Step:
        return encode(record), pack_seals(encode(record), world.teller), None, False

    def replace(record: dict[str, Any], signed: dict[str, Any]) -> Step:
        signature = sign_replacement(world.founder.device_seed(), digest(encode(signed)))
        return encode(record), pack_signatures(0, [(world.founder.device(), signature)]), roll, True

    changes: list[dict[str, Any]] = [
        {"version": 2}, {"more": 1}, {"council": seed("elsewhere")}, {"number": 2}, {"previous": seed("another epoch")},
        {"roll": bytes(31)}, {"basis": [bytes(31)]}, {"effects": [effect, "office"]}, {"tellers": bytes(32)}, {"effects": []},
    ]  # fmt: skip
    unfit = [
        appoint("5", barn),
        appoint("1", barn, mill),
        appoint("3-absence", barn, barn, mill),
        appoint("1", barn, context=bytes(32)),
    ]
    other_roll = {**by_members, "roll": bytes(32)}
    steps = [sign(record) for record in (*(valid | change for change in changes), *unfit)]
    steps += [replace(other_roll, other_roll), replace(by_members, valid), replace(valid, valid), sign(valid)]
    vector = _describe_chain(world, steps)
    assert ["refused" in step for step in vector["steps"]] == [True] * (len(steps) - 1) + [False]
    return vector


def sample_rolls() -> list[dict[str, Any]]:
    """Return rolls that contain councils, each with the number of people to compute, or None if it is invalid."""
    cases = []
    for seats in (
        [(3, False), (None, False), (40, True)],
        [(MAX_PEOPLE, False), (MAX_PEOPLE, False)],
        [(MAX_PEOPLE + 1, False)],
        [(-5, False), (9, False)],
    ):
        rows: list[list[Any]] = [[seed("Ada"), seed("Ada"), 0, [], [], False]]
        for number, (people, suspended) in enumerate(seats):
            shown = [1, seed("an epoch"), people, suspended, None]
            rows.append([seed("a seat", number), seed("a council", number), 1, [], [], suspended, shown])
        roll = encode(sorted(rows))
        try:
            counted = read_roll(roll).people
        except Malformed:
            counted = None
        cases.append({"roll": roll.hex(), "people": counted})
    return cases


def _describe_chain(world: World, steps: list[Step]) -> dict[str, Any]:
    chain = new_light_client(world.said[0])
    return {
        "founding": world.said[0].encode().hex(),
        "steps": [_take_step(chain, step) for step in steps],
        "links": [
            {
                "number": link.number,
                "digest": link.digest.hex(),
                "profile": link.profile,
                "tellers": [key.hex() for key, _ in link.tellers],
                "by_members": link.by_members,
                "people": link.people,
                "counted": link.counted,
                "nodes": [node.hex() for node in link.nodes],
            }
            for link in chain.links
        ],
        "rivals": sorted(name.hex() for name in chain.rivals),
    }


def _take_step(chain: EpochChain, step: Step) -> dict[str, Any]:
    record, signatures, roll, decided = step
    shown = None if roll is None else read_roll(roll)
    result = chain.take(record, signatures, shown, decided=decided)
    entry: dict[str, Any] = {"record": record.hex(), "signatures": signatures.hex(), "decided": decided}
    if roll is not None:
        entry["roll"] = roll.hex()
    if isinstance(result, Refusal):
        entry["refused"] = result.rule
    return entry


def light_clients_vector() -> dict[str, Any]:
    """Return the vector of light clients, which follow a council by its epochs alone, with each epoch's outcome."""
    return {
        "what": "A light client of a council (chapter 15): its founding, then what is carried to it, in this order, with the roll that comes along, and the rule that refuses it, if one does; `decided` where the one who follows has decided to believe members that replaced the tellers. In the end the epochs that are held, and the rivals. `rolls`: on which other councils sit, with how many people that makes, or null where it is no roll.",
        "chains": [sample_epochs(), replacement_epochs(), false_records()],
        "rolls": sample_rolls(),
    }
