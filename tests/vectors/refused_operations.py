"""Build the history of a council that receives operations that must not enter its log.

Each of them breaks one rule. Where possible, the same operation without the fault follows and is inserted, so that a
client that refuses too much is detected as well.
"""

from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.record import ComposedEpoch, seal_epoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch, sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, RefusedOperation, RivalEpoch
from folkmoot_protocol.ids import OperationId, digest
from folkmoot_protocol.keys import EPOCH_DOMAIN, OPERATION_DOMAIN, REPLACEMENT_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope, decode_envelope
from tests.attacks.councils import found_with_members, leave, membership, new_tellers, revoke
from tests.support.councils.program_keys import Bot, draft_comment, enrol
from tests.support.councils.small_councils import (
    Person,
    Teller,
    World,
    attachment,
    build_epoch_operation,
    public_key,
    seed,
    small_charter,
)

__all__ = ["refusals", "refused_programs"]

FOUR = (Teller("hall"), Teller("barn"), Teller("mill"), Teller("forge"))
"""Four tellers, of whom one may lie and three must sign."""
_FIELDS = ("version", "council", "author", "depth", "deps", "time", "kind", "body", "contents")


def refusals() -> tuple[Envelope, list[Envelope], dict[OperationId, str]]:
    """Return the founding operation, the others in order of arrival, and the rule that each invalid one breaks."""
    story = _History("Ben", "Cyd", "Dov", "Eve", halls=FOUR)
    _add_envelope_cases(story)
    _add_standing_cases(story)
    _add_request_cases(story)
    _add_epoch_cases(story)
    _add_rival_cases(story)
    _add_replacement_cases(story)
    return story.world.said[0], story.arrived, story.broken


def refused_programs() -> tuple[Envelope, list[Envelope], dict[OperationId, str]]:
    """Return the same as `refusals`, for operations by programs that write in a member's name (7.8)."""
    story = _History("Ben", "Cyd", "Dov", rules=["folkmoot/5"])
    world, (ada, ben, cyd, dov) = story.world, story.people
    why = "4, standing of a program: "
    bots = [seed("bot", name) for name in ("Ben", "Cyd", "Dov")]
    for bot, owner in zip(bots, (ben, cyd, dov), strict=True):
        enrol(world, owner, bot=bot)
    # These stay in the log, but no key gets standing by them.
    for kinds in (["quick.ask", "comment.write"], ["comment.write"] * 2, ["ballot.cast"], ["talk.erase"]):
        assert enrol(world, ada, kinds, bot=seed("bot", *kinds)) in world.council.without_effect
    story.breaks(f"{why}the next epoch will add its key", draft_comment(world, bots[0]))
    old = tuple(world.council.heads())
    story.epoch()
    story.enters(draft_comment(world, bots[0]))
    story.breaks(f"{why}it may not write operations of this kind", world.draft(bots[0], "merge", {}))
    on_old = {"on": world.council.id, "text": 0}
    early = world.draft(bots[0], "comment.write", on_old, deps=old, contents=(attachment("Too early."),))
    story.breaks(f"{why}on an epoch before the one that added its key", early)
    story.breaks(f"{why}its kinds were not allowed", draft_comment(world, seed("bot", "ballot.cast")))
    revoke(world, Bot("Ben", bots[0]), carrier=ada)
    leave(world, cyd)
    story.epoch()
    fresh, who = Person("Dov", 1), membership(world, dov)
    motion = world.move(ada, {"kind": "rekey", "membership": who, **fresh.enrolment(who), "replaces": dov.key})
    world.assent(ben, motion)
    story.epoch()
    story.breaks(f"{why}its key was revoked", draft_comment(world, bots[0]))
    story.breaks(f"{why}its owner has left", draft_comment(world, bots[1]))
    story.breaks(f"{why}its owner has new keys", draft_comment(world, bots[2]))
    return world.said[0], story.arrived, story.broken


class _History:
    """A council founded by Ada, with every operation that it received, including those that it refused."""

    def __init__(self, *others: str, **founding: Any) -> None:
        self.world, self.people = found_with_members(*others, **{"rules": ["folkmoot/1"], **founding})
        self.arrived: list[Envelope] = self.world.said[1:]
        self._seen = len(self.world.said)
        self.broken: dict[OperationId, str] = {}

    def breaks(self, rule: str, envelope: Envelope, outcome: type = RefusedOperation) -> None:
        """Insert an operation that must be refused.

        rule: the rule that it breaks, preceded by the number of its chapter or section.
        outcome: the type of result that the council must return.
        """
        self.catch_up()
        result = self.world.council.insert(envelope)
        assert isinstance(result, outcome), (rule, result)
        assert envelope.operation.id not in self.broken, rule
        self.arrived.append(envelope)
        self.broken[envelope.operation.id] = rule

    def enters(self, envelope: Envelope) -> OperationId:
        """Insert a valid operation, and return its id."""
        result = self.world.insert(envelope)
        assert isinstance(result, InsertedOperation), result
        self.catch_up()
        return envelope.operation.id

    def catch_up(self) -> None:
        """Append to `arrived` the operations that the council has inserted since the last call."""
        self.arrived += self.world.said[self._seen :]
        self._seen = len(self.world.said)

    def epoch(self) -> None:
        assert self.world.epoch() is not None
        self.catch_up()


def _change(envelope: Envelope, secret: bytes, **changed: Any) -> Envelope:
    """Return an operation with some fields of its header changed, and signed again with the seed `secret`."""
    fields = dict(zip(_FIELDS, decode(envelope.operation.header, len(envelope.operation.header)), strict=True))
    header = encode(list((fields | changed).values()))
    return _pack(header, sign(secret, OPERATION_DOMAIN, header), envelope)


def _pack(header: bytes, signature: bytes, envelope: Envelope) -> Envelope:
    contents = [None if content is None else [content.salt, content.data] for content in envelope.contents]
    return decode_envelope(encode([header, signature, contents]))


def _add_envelope_cases(story: _History) -> None:
    """Add operations that violate conditions 1 to 3 of chapter 4 of the specification (docs/protocol.md)."""
    world, ada = story.world, story.people[0]
    secret = ada.device_seed()

    def remark(text: str) -> Envelope:
        return world.draft(secret, "comment.write", {"on": world.council.id, "text": 0}, contents=(attachment(text),))

    good = remark("one")
    header, other = good.operation.header, remark("two")
    # Each needs an id of its own, because a client may remember the ids that it refused.
    story.breaks(
        "3: the signature is that of another operation", _pack(other.operation.header, good.operation.signature, other)
    )
    third = remark("three")
    story.breaks(
        "2: the signature has another domain",
        _pack(third.operation.header, sign(secret, EPOCH_DOMAIN, third.operation.header), third),
    )
    fourth = remark("four")
    story.breaks(
        "3: signed by another member",
        _pack(
            fourth.operation.header,
            sign(story.people[1].device_seed(), OPERATION_DOMAIN, fourth.operation.header),
            fourth,
        ),
    )
    story.breaks("4, condition 2: it belongs to another council", _change(good, secret, council=seed("elsewhere")))
    story.breaks(
        "4, condition 2: a second founding operation",
        World(founder=Person("Fay"), charter=small_charter(rules=["folkmoot/3"])).said[0],
    )
    story.breaks("4, condition 3: its depth is one too great", _change(good, secret, depth=good.operation.depth + 1))
    story.breaks("4, condition 3: its depth is one too small", _change(good, secret, depth=good.operation.depth - 1))
    assert good.operation.header == header
    story.enters(good)


def _add_standing_cases(story: _History) -> None:
    """Add operations whose authors may not write in the council, or not in the epoch on which they build."""
    world, (ada, ben, cyd, dov, eve) = story.world, story.people
    old = tuple(world.council.heads())
    why = "4, standing: "
    story.breaks(f"{why}signed by a stranger", world.draft(seed("stranger"), "merge", {}))
    story.breaks(f"{why}signed with a member's person key, not with a device", world.draft(ada.seed, "merge", {}))
    story.breaks(f"{why}signed by a member's node", world.draft(ada.node_seed, "merge", {}))
    application = {"seat": seed("seat"), "epochs": 0}
    part = (Content(b"", encode([])),)
    story.breaks(
        f"{why}`seat.carry` by a node of no council that has a seat here",
        world.draft(ada.node_seed, "seat.carry", application, contents=part),
    )
    _enrol(world, ben, 1)
    story.breaks(f"{why}a device that the next epoch will add", world.draft(ben.device_seed(1), "merge", {}))
    revoke(world, cyd)
    leave(world, eve)
    # Until the epoch they can still write.
    story.enters(world.draft(cyd.device_seed(), "merge", {}))
    story.enters(world.draft(eve.device_seed(), "merge", {}))
    story.epoch()
    story.enters(world.draft(ben.device_seed(1), "merge", {}))
    story.breaks(
        f"{why}a device on an epoch before the one that added it",
        world.draft(ben.device_seed(1), "merge", {}, deps=old),
    )
    story.breaks(f"{why}a revoked device", world.draft(cyd.device_seed(), "merge", {}))
    story.breaks(f"{why}somebody who has left", world.draft(eve.device_seed(), "merge", {}))
    # An operation on the old epoch enters the log, but no one who has standing refers to it.
    story.enters(world.draft(eve.device_seed(), "merge", {}, deps=old))
    story.breaks(f"{why}a teller of no epoch", world.draft(Teller("shed").seed, "merge", {}))
    del dov


def _enrol(world: World, person: Person, device: int) -> None:
    who = membership(world, person)
    keys = person.enrolment(who, device)
    world.say(
        person, "device.enrol", {"membership": who, **{key: keys[key] for key in ("device", "grant", "possession")}}
    )


def _request(
    world: World, invitation: bytes, secret: bytes, deps: tuple[bytes, ...], who: Person, kind: str = "council.request"
) -> Envelope:
    """Return a request to join that names `invitation`, signed with the seed `secret`.

    kind: the kind of the operation, which may be wrong on purpose.
    """
    depth = 1 + max(world.council.dag.depth[world.council.dag.rows[dep]] for dep in deps)
    body = who.enrolment(invitation)
    return Draft(world.council.id, public_key(secret), depth, deps, world.clock, kind, body).signed(secret)


def _add_request_cases(story: _History) -> None:
    """Add invalid requests to join, and other operations that the key in an invitation code may not sign."""
    world, (ada, ben, *_) = story.world, story.people
    why, fay = "4, standing for `council.request`: ", Person("Fay")
    invitation = world.invite(ada)
    other = world.invite(ben)
    id, secret = invitation.id, invitation.seed
    merged = world.say(ada, "merge", {})
    story.breaks(f"{why}signed by a member's device", _request(world, id, ada.device_seed(), (id,), fay))
    story.breaks(f"{why}signed with the key of another invitation", _request(world, id, other.seed, (id,), fay))
    story.breaks(
        f"{why}the deps are more than the invitation", _request(world, id, secret, tuple(sorted((id, merged))), fay)
    )
    story.breaks(f"{why}the dep is no invitation", _request(world, merged, secret, (merged,), fay))
    story.breaks(f"{why}the key of an invitation, but another kind", _request(world, id, secret, (id,), fay, "merge"))
    for rule, author, uses in (
        ("the invitation is not well formed", ada.device_seed(), 51),
        ("the invitation was written by a teller", FOUR[0].seed, 1),
    ):
        key = seed("invitation", rule)
        written = story.enters(world.draft(author, "council.invite", {"key": public_key(key), "uses": uses}))
        story.breaks(why + rule, _request(world, written, key, (written,), fay))
    story.enters(_request(world, id, secret, (id,), fay))


def _seals(record: ComposedEpoch, *tellers: Teller, round: int = 0) -> list[tuple[bytes, bytes]]:
    return [(teller.key, sign_epoch(teller.seed, record.digest, round)) for teller in tellers]


def _carry(world: World, data: bytes, signatures: bytes, deps: tuple[bytes, ...], **body: Any) -> Envelope:
    """Return an operation that publishes an epoch with these signatures, even if they are invalid.

    data: the epoch's encoded record.
    body: other fields of the operation.
    """
    body = {"record": 0, "signatures": 1, **body}
    return world.draft(
        FOUR[0].seed, "council.epoch", body, deps=deps, contents=(Content(b"", data), Content(b"", signatures))
    )


def _add_epoch_cases(story: _History) -> None:
    """Add epochs with a wrong record or too few valid signatures (7.1)."""
    world, (ada, ben, _cyd, dov, _) = story.world, story.people
    before = world.council.head
    fork = tuple(world.council.heads())
    world.say(dov, "member.absent", {})
    world.say(ben, "member.absent", {})
    due = world.council.compose()
    assert isinstance(due, ComposedEpoch)
    effects = [dict(effect) for effect in due.effects]
    assert len(effects) == 2
    _add_false_records(story, due, effects)
    _add_false_signatures(story, due)
    # This basis lacks the latest epoch, because its only operation builds on an old one.
    aside = world.say(ada, "member.absent", {}, deps=(world.council.id,))
    record = world.council.compose([aside])
    assert isinstance(record, ComposedEpoch)
    story.breaks(
        "7.1, condition 2: the basis does not reach the latest epoch",
        build_epoch_operation(world.council, record, _seals(record, *FOUR[:3]), FOUR[0].seed),
    )
    story.enters(build_epoch_operation(world.council, due, _seals(due, *FOUR[:3]), FOUR[0].seed))
    story.breaks(
        "7: another copy of a valid epoch, signed by too few",
        build_epoch_operation(world.council, due, _seals(due, FOUR[1]), FOUR[1].seed),
    )
    story.enters(build_epoch_operation(world.council, due, _seals(due, *FOUR[1:]), FOUR[1].seed))
    del before, fork


def _add_false_records(story: _History, due: ComposedEpoch, effects: list[dict[str, Any]]) -> None:
    world = story.world
    fields = decode(due.data, len(due.data))
    before = world.council.head.digest

    def arrive(rule: str, changed: dict[str, Any], deps: tuple[bytes, ...] = due.basis, **body: Any) -> None:
        data = encode({**fields, **changed})
        signed = [(teller.key, sign_epoch(teller.seed, digest(data))) for teller in FOUR[:3]]
        story.breaks(rule, _carry(world, data, pack_signatures(0, signed), deps, **{"number": due.number, **body}))

    one = "7.1, condition 1: "
    arrive(f"{one}the number after the next one", {"number": due.number + 1}, number=due.number + 1)
    arrive(f"{one}`previous` is another epoch", {"previous": seed("another epoch")})
    arrive(f"{one}`previous` is the epoch before the latest one", {"previous": world.council.branch.links[-2].digest})
    assert before == fields["previous"]
    arrive("7: the body names another number than the record", {}, number=due.number + 1)
    arrive("5: the body has an unknown field", {}, motto="onwards")
    arrive("7: the record has another version", {"version": 2})
    arrive("7: the record has a field too many", {"motto": "onwards"})
    arrive("7: the record is of another council", {"council": seed("elsewhere")})
    arrive("7: the deps are more than the basis", {}, deps=tuple(sorted((*due.basis, world.council.id))))
    arrive("7: the basis names an operation twice", {"basis": [*fields["basis"], *fields["basis"]]})
    four = "7.1, condition 4: "
    arrive(f"{four}the roll's digest is another one", {"roll": seed("roll")})
    arrive(f"{four}the charter's digest is another one", {"charter": seed("charter")})
    arrive(f"{four}the tellers' digest is another one", {"tellers": seed("tellers")})
    arrive(f"{four}an effect is missing", {"effects": effects[:1]})
    arrive(f"{four}there are no effects", {"effects": []})
    arrive(f"{four}the effects are in another order", {"effects": effects[::-1]})
    arrive(f"{four}an effect is there twice", {"effects": [*effects, effects[0]]})
    arrive(f"{four}an effect has a field too many", {"effects": [{**effects[0], "why": "because"}, effects[1]]})
    invented = {"kind": "absent", "membership": membership(world, story.people[0]), "reason": effects[0]["reason"]}
    arrive(f"{four}an effect that no operation of the basis gives a reason for", {"effects": [*effects, invented]})


def _add_false_signatures(story: _History, due: ComposedEpoch) -> None:
    world = story.world

    def arrive(rule: str, signatures: list[tuple[bytes, bytes]], round: int = 0) -> None:
        story.breaks(
            f"7.1, condition 3: {rule}",
            _carry(world, due.data, pack_signatures(round, signatures), due.basis, number=due.number),
        )

    two = _seals(due, *FOUR[:2])
    message = encode([due.digest, 0])
    arrive("two signatures where three are needed", two)
    arrive("the third signature is of another round", [*two, *_seals(due, FOUR[2], round=1)])
    arrive("all signatures are of another round than the part says", _seals(due, *FOUR[:3]), round=1)
    arrive(
        "the third signature is by a member's device",
        [*two, (story.people[0].device(), sign_epoch(story.people[0].device_seed(), due.digest))],
    )
    arrive("the third signature is by a stranger", [*two, *_seals(due, Teller("shed"))])
    arrive(
        "the third signature has another domain", [*two, (FOUR[2].key, sign(FOUR[2].seed, OPERATION_DOMAIN, message))]
    )
    twice = encode({"round": 0, "signatures": [list(pair) for pair in sorted([*two, two[0]])]})
    story.breaks("7: a teller's signature is there twice", _carry(world, due.data, twice, due.basis, number=due.number))
    unsorted = encode({"round": 0, "signatures": [list(pair) for pair in sorted(_seals(due, *FOUR[:3]), reverse=True)]})
    story.breaks(
        "7: the signatures are not in ascending order", _carry(world, due.data, unsorted, due.basis, number=due.number)
    )


def _add_rival_cases(story: _History) -> None:
    """Add a rival epoch: another record with the same number, which the tellers signed as well."""
    world, (ada, ben, *_) = story.world, story.people
    one = world.say(ben, "member.return", {})
    both = world.say(ada, "member.absent", {})
    small, large = world.council.compose([one]), world.council.compose([both])
    assert isinstance(small, ComposedEpoch)
    assert isinstance(large, ComposedEpoch)
    story.enters(build_epoch_operation(world.council, large, _seals(large, *FOUR[:3]), FOUR[0].seed))
    story.breaks(
        "7.1: another record of an epoch that the council has, signed by enough tellers",
        build_epoch_operation(world.council, small, _seals(small, *FOUR[1:]), FOUR[1].seed),
        RivalEpoch,
    )
    story.breaks(
        "7.1: another record of an epoch that the council has, signed by too few",
        build_epoch_operation(world.council, small, _seals(small, *FOUR[2:]), FOUR[2].seed),
    )


def _add_replacement_cases(story: _History) -> None:
    """Add invalid replacements of the tellers, a valid one (7.3), and an operation by a former teller."""
    world, (ada, ben, _cyd, dov, _) = story.world, story.people
    barn = Teller("shed")
    record = world.council.compose_replacement(new_tellers(world.council, barn))
    assert isinstance(record, ComposedEpoch)
    people = (ada, ben, dov)
    assert len(world.council.head.members) == 4

    def pairs(*signers: Person, device: int = 0, domain: bytes = REPLACEMENT_DOMAIN) -> list[tuple[bytes, bytes]]:
        return [(who.device(device), sign(who.device_seed(device), domain, record.digest)) for who in signers]

    def arrive(rule: str, signatures: list[tuple[bytes, bytes]], record: ComposedEpoch = record) -> None:
        story.breaks(f"7.3: {rule}", build_epoch_operation(world.council, record, signatures, ada.device_seed()))

    arrive("two of four members signed, which is less than two thirds", pairs(ada, ben))
    arrive("two devices of one member count once", [*pairs(ada, ben), *pairs(ben, device=1)])
    arrive("the signatures have another domain", pairs(*people, domain=EPOCH_DOMAIN))
    arrive("the tellers signed, not the members", _seals(record, *FOUR[:3]))
    more = seal_epoch(
        world.council.head, record.basis, [dict(record.effects[0]), dict(record.effects[0])], record.state
    )
    arrive(
        "there is another effect beside the replacement",
        [(who.device(), sign_replacement(who.device_seed(), more.digest)) for who in people],
        more,
    )
    story.enters(build_epoch_operation(world.council, record, pairs(*people), ada.device_seed()))
    story.breaks("4, standing: a former teller without a running ballot", world.draft(FOUR[0].seed, "merge", {}))
    story.enters(world.draft(barn.seed, "merge", {}))
