"""Effects and operations of every kind. They are built from their types, so a new kind is played at once.

Only those that need signatures or other operations are built by hand.
"""

from functools import cache
from typing import Any, get_args

from msgspec import inspect as types
from msgspec import to_builtins

from folkmoot.engine.councils.founding_rules import build_usual_charter
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS
from folkmoot_protocol.log.operation import PART, Content
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Invitation, attachment, public_key, seed
from tests.support.federations.federations import make_delegate

from .communes import apply_for_seat, list_seats, lose_teller
from .logs import Log
from .scene import BARN, CELLAR, DAY, HALL, Actor, Scene

EFFECTS = {
    one.__struct_config__.tag: one for one in get_args(read_effect.__annotations__["return"]) if one is not type(None)
}
PARENT, STRANGER = seed("a parent council"), seed("another council")
WORDS = {
    "office": ("Treasurer", "treasurer", "Board", "Board", "Jury", "Jury", "Chair"),
    "committee": ("Garden", "Garden", "Everything"),
    "matter": ("water", "roads"),
}
SOURCES = {
    "ballot": ("ballot.open", "assembly.open"),
    "motion": ("motion.move",),
    "assent": ("motion.assent", "motion.move"),
    "invitation": ("council.invite", "council.choose"),
    "call": ("assembly.convene",),
}
"""The name of a field -> the kinds of operations that it can name."""
_describe = cache(types.type_info)


def invent(scene: Scene, log: Log, kind: Any, name: str = "") -> Any:
    """Return a value of a type for the field `name`, with ids that exist."""
    random = scene.random
    match kind:
        case types.StructType():
            chosen = [one for one in kind.fields if one.required or scene.chance(0.5 if kind.tag else 0.1)]
            fields = {one.encode_name: invent(scene, log, one.type, one.name) for one in chosen}
            return [*fields.values()] if kind.array_like else fields | ({kind.tag_field: kind.tag} if kind.tag else {})
        case types.UnionType():
            return invent(scene, log, random.choice([one for one in kind.types if one != types.NoneType()]), name)
        case types.BytesType():
            return _invent_id(scene, log, name) if kind.min_length == 32 else bytes(kind.min_length or 0)
        case types.IntType():
            return log.clock + DAY if (kind.le or 0) > 1 << 41 else max(kind.ge or 0, int(name == "attachment"))
        case types.ListType():
            return [invent(scene, log, kind.item_type, name) for _ in range(kind.min_length or 1)]
        case types.TupleType():
            return [invent(scene, log, one, name) for one in kind.item_types]
        case types.LiteralType():
            return random.choice(kind.values)
        case types.BoolType():
            return scene.chance(0.7)
        case types.DictType():
            return {}
    return random.choice(WORDS.get(name, ("yes",)))


def _invent_id(scene: Scene, log: Log, name: str) -> bytes:
    if name in ("membership", "members", "seat", "chairs", "to", "owner"):
        ids = [actor.member for actor in scene.list_actors(log)]
    elif name == "person":
        ids = [actor.person.key for actor in scene.list_actors(log)[:2]]
    else:
        ids = {"parent": [PARENT, PARENT, STRANGER], "epoch": [log.council.head.digest]}.get(name)
        ids = ids or log.list_ids_of(*SOURCES.get(name, ["proposal.open"]))[-2:] or [STRANGER]
    return ids[int(scene.random.random() * len(ids))]


def sign_anything(scene: Scene, log: Log, key: bytes, kind: str) -> None:
    body, contents, length = invent(scene, log, _describe(OPERATION_KINDS[kind])), [], len(log.said)
    for name, sort in CONTENT_FIELDS[OPERATION_KINDS[kind]].items():
        if name in body:
            body[name] = [len(contents)] if isinstance(body[name], list) else len(contents)
            contents.append(Content(b"", b"\x80") if sort == PART else attachment("x"))
    log.write(key, kind, body, *contents)
    scene.seen[f"kind: {kind}"] += len(log.said) > length


def build_admissions(scene: Scene, log: Log, host: Actor, count: int = 1) -> list[dict[str, Any]]:
    secret = seed("invitation", len(scene.devices))
    id = log.write(host.key, "council.invite", {"key": public_key(secret), "uses": count})
    invitation = Invitation(id, secret, log.said[-1].operation.depth)
    people = [scene.invent_person(plots=host.plots) for _ in range(count)]
    return [{"kind": "admit", "request": log.request(invitation, person)} for person in people]


def build_charter_change(log: Log, **changes: Any) -> dict[str, Any]:
    """Return the effect that changes some fields of the charter. Maps are merged, and None removes a field."""
    data = log.council.charter.data()
    data |= {name: data[name] | value if isinstance(value, dict) else value for name, value in changes.items()}
    charter = {name: value for name, value in data.items() if value is not None}
    return {"kind": "charter", "charter": charter, "replaces": log.council.charter.digest()}


def build_delegate(log: Log, actor: Actor) -> Any:
    return to_builtins(make_delegate(actor.person, log.council.id, PARENT, 99), builtin_types=(bytes,))


def build_wish(scene: Scene, log: Log, kind: str) -> dict[str, Any]:
    """Return an effect of this kind that could apply in a copy of the log."""
    actors, head, random = scene.list_actors(log), log.council.head, scene.random
    ours, victim = actors[0], random.choice(actors[len(actors) // 2 :]).member
    match kind:
        case "admit":
            return build_admissions(scene, log, ours)[0]
        case "charter":
            usual = build_usual_charter(head.charter)
            changes = [{"name": "Ours"}, {"name": "Free", "endorsement": None}, usual, usual | {"name": "Ours"}]
            changes.append({"ballots": {"quorum": ["at_least", 1, 50]}})
            return build_charter_change(log, **random.choice(changes))
        case "tellers":
            return new_tellers(log.council, random.choice([CELLAR, CELLAR, HALL, BARN])).data()
        case "rekey":
            fields = scene.invent_person(plots=True).enrolment(victim)
            fields |= {"membership": victim, "replaces": head.members[victim].person}
        case "adopt":
            proposal = random.choice(log.list_ids_of("proposal.open")[:2])
            fields = {"proposal": proposal, "version": proposal}
            if text := head.adopted.get(proposal):
                body = {"proposal": proposal, "replaces": text.version, "text": 0}
                version = log.write(ours.key, "proposal.amend", body, attachment("Repealed."))
                fields |= {"version": version or proposal, "replaces": text.version}
            fields |= {"matter": "water"} if head.seats and scene.chance(0.4) else {}
        case "shares":
            fields = {"shares": [[victim, random.choice([0, 0, 9])]]}
        case "mandate":
            fields = {"parent": PARENT, "delegates": [build_delegate(log, ours)], "since": 0, "until": 1 << 42}
        case "seat":
            fields = {"application": apply_for_seat(scene, log, "Puppet commune") or STRANGER}
            scene.plotters.add("Puppet commune")
        case "believe" if seats := list_seats(scene):
            name = random.choice(list(seats))
            fields = {"seat": seats[name], "epoch": lose_teller(scene, name)}
        case "instruct":
            fields = {"parent": PARENT, "ballot": STRANGER, "split": [[1, 1, "yes"]]}
        case _:
            return invent(scene, log, _describe(EFFECTS[kind]))
    return {"kind": kind, **fields}
