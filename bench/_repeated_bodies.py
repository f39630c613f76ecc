"""A body for each kind of operation and each effect, which one member can repeat."""

from collections.abc import Callable
from functools import partial
from typing import Final, get_args, get_type_hints

from msgspec.structs import asdict

from bench._repeater import Fields, Repeater
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, Effect, node_message
from folkmoot_protocol.council.operations.members import program_message, revocation_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.time_units import DAY_MS
from tests.support.assemblies.assembly_evenings import RULES
from tests.support.councils.small_councils import Person, Teller, seed
from tests.support.federations.federations import make_delegate

_Body = Callable[[Repeater], Fields]
_ID: Final = bytes(32)
_SIGNATURE: Final = bytes(64)
_DAY: Final = "2026-09-21"
_LATER: Final = 1_790_000_000_000 + 20 * DAY_MS
_TITLE: Final = {"title": "The hall"}
_TEXT: Final = {"text": "Buy a stove."}
_EUROS: Final = {"day": _DAY, "unit": "EUR"}
_ROUND: Final = {"instance": 0, "round": 0}
_SIGNED: Final = {"record": b"0", "signatures": b"0"}
_GUEST: Final = Person("Guest")


def _after(name: str, body: _Body) -> _Body:
    """Return a body that is preceded each time by the operation `name`, without which it would change nothing."""

    def build(r: Repeater) -> Fields:
        r.new(name)
        return body(r)

    return build


def _on(name: str, field: str = "on", /, **fields: object) -> _Body:
    """Return a body whose `field` always names the same operation."""
    return lambda r: {field: r.last(name), **fields}


def _fixed(**fields: object) -> _Body:
    return lambda r: fields


def _enrol_device(r: Repeater) -> Fields:
    fields = r.person.enrolment(r.member, r.number)
    del fields["person"]
    return {"membership": r.member, **fields}


def _enrol_program(r: Repeater) -> Fields:
    key, kinds = r.person.device(r.number), ["comment.write"]
    message = program_message(r.member, r.person.key, key, kinds)
    grant = sign(r.person.seed, ENROLMENT_DOMAIN, message)
    possession = sign(r.person.device_seed(r.number), POSSESSION_DOMAIN, message)
    return {"membership": r.member, "device": key, "kinds": kinds, "grant": grant, "possession": possession}


def _revoke_device(r: Repeater) -> Fields:
    key = seed("lost", r.number)
    grant = sign(r.person.seed, REVOCATION_DOMAIN, revocation_message(r.council.id, r.member, key))
    return {"membership": r.member, "device": key, "grant": grant}


def _enrol_node(r: Repeater) -> Fields:
    possession = sign(r.person.node_seed, NODE_DOMAIN, node_message(r.member, r.person.node))
    return {"node": r.person.node, "possession": possession, "addresses": []}


def _accept_choice(r: Repeater) -> Fields:
    choice = r.new("council.choose")
    return {**_GUEST.enrolment(choice), "context": choice}


def _copy_epoch(r: Repeater) -> Fields:
    epoch = next(envelope for envelope in r.world.said if envelope.operation.body.get("number") == 2)
    for dep in epoch.operation.deps:
        r.refer(dep)
    record, signatures = (content.data for content in epoch.contents if content is not None)
    return {"number": 2, "record": record, "signatures": signatures}


def _open_ballot(r: Repeater) -> Fields:
    return {**_TITLE, "epoch": r.council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": _LATER}


def _call_assembly(item: object, r: Repeater) -> Fields:
    terms = {"begins": _LATER, "chairs": [r.member], "titles": [_TITLE["title"]], "items": [item]}
    return {"epoch": r.council.head.digest, **terms}


def _open_item(r: Repeater) -> Fields:
    call = r.last("assembly.convene")
    r.world.clock = max(r.world.clock, _LATER)
    noticed = [r.refer(id) for id in r.council.assemblies[call].confirmed]
    question = {"rule": "majority-qualified/1", "settings": dict(RULES["majorities"])["ordinary"]}
    terms = {"call": call, "item": 0, "noticed": noticed, "question": question, "deadline": _LATER + 900_000}
    return _open_ballot(r) | terms


def _give_proxy(r: Repeater) -> Fields:
    holder = r.member if r.name == "proxy.cast" else r.other
    return {"call": r.last("assembly.convene"), "to": holder, **r.revise("proxy.give")}


def _cast_for_other(r: Repeater) -> Fields:
    r.last("proxy.give", r.people[0])
    return {"ballot": r.last("assembly.open"), "for": r.other, "choice": "yes", **r.revise("proxy.cast")}


def _list_shifts(r: Repeater) -> Fields:
    shifts = {"tasks": [["Cook", "plain"]], "people": [[r.other, 4], [r.member, 4]], "shifts": [[0, 0, 0]]}
    return {"on": r.last("proposal.open"), "day": _DAY, "days": 7, **shifts}


def _name_delegate(r: Repeater) -> Fields:
    return asdict(make_delegate(r.person, r.council.id, _ID))


def _move_after_vote(r: Repeater) -> Fields:
    r.last("ballot.cast")
    return _move("office", r)


def _build_effect(kind: str, r: Repeater) -> Fields:
    if kind not in r.effects:
        r.effects[kind] = {"kind": kind, **_EFFECTS[kind](r)}
    for field in r.effects[kind].keys() & {"request", "version", "operation", "application"}:
        r.refer(r.effects[kind][field])
    return r.effects[kind]


def _move(kind: str, r: Repeater) -> Fields:
    return {"effect": _build_effect(kind, r)}


def _open_election(kind: str, r: Repeater) -> Fields:
    return _open_ballot(r) | _move(kind, r) | {"question": {"rule": "approval/1", "options": ["Ben", "No one"]}}


_EFFECTS: Final[dict[str, _Body]] = {
    "admit": _on("council.request", "request"),
    "remove": lambda r: {"membership": r.other},
    "charter": lambda r: {
        "charter": r.council.charter.data() | {"name": "Ours"},
        "replaces": r.council.charter.digest(),
    },
    "tellers": lambda r: {
        "profile": "1",
        "tellers": [Teller("barn").keys(r.council.id)],
        "replaces": r.council.head.tellers_digest(),
    },
    "rekey": lambda r: {"membership": r.member, "replaces": r.person.key, **_GUEST.enrolment(r.member)},
    "adopt": lambda r: dict.fromkeys(("proposal", "version"), r.last("proposal.open")),
    "erase": _on("proposal.open", "operation", attachment=0),
    "office": lambda r: {"office": "Cashier", "members": [r.member]},
    "join": _fixed(parent=_ID),
    "part": _fixed(parent=_ID),
    "seat": _on("seat.apply", "application"),
    "suspend": lambda r: {"seat": r.seat, "suspended": True},
    "believe": lambda r: {"seat": r.seat, "epoch": _ID},
    "resume": _fixed(after=_ID),
    "mandate": lambda r: {"parent": _ID, "delegates": [_name_delegate(r)], "since": 0, "until": _LATER},
    "recall": lambda r: {"parent": _ID, "person": r.person.key},
    "instruct": _fixed(parent=_ID, ballot=_ID, allowed=["yes"]),
    "form": lambda r: {"committee": "Roads", "remit": "Repairs", "members": [r.member]},
    "reform": _fixed(committee="Roads", remit="Signs"),
    "dissolve": _fixed(committee="Roads"),
    "overrule": _fixed(ballot=_ID),
    "hand-up": _fixed(parent=_ID, matter="Water", handed=True),
    "ask": _fixed(parent=_ID, subject=_ID, **_TEXT),
    "stay": _fixed(parent=_ID, subject=_ID, **_TEXT),
    "answer": _fixed(subject=_ID, question=_ID, **_TEXT),
    "shares": lambda r: {"shares": [[r.member, 2]]},
    "elect": lambda r: {"office": "Cashier", "candidates": [r.member, None]},
    "elect-delegates": lambda r: {
        "parent": _ID,
        "candidates": [_name_delegate(r), None],
        "since": 0,
        "until": 2 * _LATER,
    },
}
_KINDS: Final[dict[str, _Body]] = {
    "council.found": lambda r: r.council.founding.body,
    "council.invite": lambda r: {"key": r.person.device(), "uses": 1},
    "council.uninvite": lambda r: {"invitation": r.new("council.invite")},
    "council.request": lambda r: _GUEST.enrolment(r.new("council.invite")),
    "council.choose": _fixed(person=_GUEST.key),
    "council.accept": _accept_choice,
    "council.epoch": _copy_epoch,
    "motion.move": lambda r: {"effect": {"kind": "office", "office": f"Office {r.number}", "members": [r.member]}},
    "motion.assent": _on("motion.move", "motion"),
    "motion.withdraw": lambda r: {"assent": r.new("motion.move office")},
    "member.leave": _fixed(grant=_SIGNATURE),  # With a valid grant she could not repeat it.
    "member.absent": _fixed(),
    "member.return": _after("member.absent", _fixed()),
    "device.enrol": _enrol_device,
    "device.revoke": _revoke_device,
    "program.enrol": _enrol_program,
    "node.enrol": _enrol_node,
    "node.revoke": _after("node.enrol", lambda r: {"node": r.person.node}),
    "proposal.open": _fixed(**_TITLE, **_TEXT),
    "proposal.amend": lambda r: {
        "proposal": r.last("proposal.open"),
        "replaces": r.last("proposal.amend" if r.written["proposal.amend"] else "proposal.open"),
        **_TEXT,
    },
    "proposal.withdraw": _on("proposal.open", "proposal"),
    "proposal.suggest": _on("proposal.open", **_TEXT),
    "comment.write": _on("proposal.open", **_TEXT),
    "merge": _fixed(),
    "replacement.offer": _fixed(record=b"0"),
    "replacement.sign": _on("replacement.offer", "offer", signature=_SIGNATURE),
    "ballot.support": _on("proposal.open", "proposal"),
    "ballot.open": lambda r: _open_ballot(r) | _move("office", r),
    "ballot.cast": lambda r: {"ballot": r.last("ballot.open"), "choice": "no", **r.revise("ballot.cast")},
    "ballot.withdraw": _on("ballot.open", "ballot"),
    "ballot.early": _on("ballot.open", "ballot"),
    "teller.accept": _on("ballot.open", "ballot", commitment=_ID),
    "teller.decline": _on("ballot.open", "ballot", rule="notice"),
    "teller.seen": _on("ballot.open", "ballot", casts=b"0"),
    "teller.early": _on("ballot.open", "ballot"),
    "teller.close": _on("ballot.open", "ballot", instance=0, casts=b"0", nonce=_ID, at=0, attended=True),
    "teller.propose": _on("ballot.open", "of", valid_round=-1, **_ROUND),
    "teller.prevote": _on("ballot.open", "of", value=_ID, **_ROUND),
    "teller.precommit": _on("ballot.open", "of", value=_ID, **_ROUND),
    "teller.certify": _on("ballot.open", "ballot", **_ROUND, **_SIGNED),
    "teller.key": _fixed(key=_ID, proof=_SIGNATURE),
    "teller.unseal": _on("ballot.open", "ballot", value=_ID, quorum=0, rows=b"0", proof=b"0"),
    "teller.count": _on("ballot.open", "ballot", value=_ID, turn=_ID, signature=_SIGNATURE),
    "teller.recount": _fixed(parent=_ID, ballot=_ID, tally=True),
    "teller.noticed": _on("assembly.convene", "call"),
    "teller.entries": lambda r: {"entries": [r.last("book.entry")], "at": 0},
    "teller.signups": lambda r: {"on": r.last("signup.offer"), "seen": [r.last("signup.answer")]},
    "assembly.call": partial(_call_assembly, ["ordinary", None, None, False]),
    "assembly.convene": partial(_call_assembly, {"how": "ordinary"}),
    "assembly.open": _open_item,
    "proxy.give": _give_proxy,
    "proxy.cast": _cast_for_other,
    "seat.apply": lambda r: r.application,
    "seat.carry": lambda r: {"seat": r.seat, "epochs": r.next_epoch},
    "seat.tell": lambda r: {"seat": r.seat, "ballot": r.last("ballot.open")},
    "trace.bring": _fixed(ballot=_ID, trace=b"0"),
    "talk.open": _fixed(**_TITLE),
    "talk.about": _fixed(council=_ID, on=_ID),
    "talk.pass": _on("comment.write", "source", council=_ID, on=_ID, **_TEXT),
    "talk.erase": _on("proposal.open", "operation", attachments=[1]),
    "talk.touch": _on("proposal.open", touched=True),
    "talk.hide": _on("comment.write", hidden=True, reason="Rude."),
    "talk.summary": _on("proposal.open", **_TEXT),
    "talk.deed": _on("proposal.open", does=True),
    "talk.rule": _on("proposal.open"),
    "talk.names": _on("proposal.open", names="plan.pdf"),
    "talk.edit": _on("comment.write", **_TEXT),
    "talk.draft": _on("proposal.open", draft=True),
    "talk.like": _on("comment.write", likes=True),
    "app.say": lambda r: {**dict.fromkeys(("on", "version"), r.last("proposal.open")), "word": "note", **_TITLE},
    "book.entry": lambda r: {**_EUROS, "lines": sorted([["member", r.member, 5], ["member", r.other, -5]])},
    "book.sign": lambda r: {"entries": [r.last("book.entry")]},
    "book.bill": lambda r: {**_EUROS, "paid": 5, "by": r.member},
    "book.receipt": _on("book.entry", files=["Paid."]),
    "book.mark": lambda r: {"marks": [[r.last("book.entry"), seed("mark", r.number)]]},
    "book.close": _on("proposal.open", balances=_ID),
    "book.until": _fixed(day=_EUROS["day"]),
    "book.even": lambda r: {**_EUROS, "gives": [[r.member, r.other, 5]]},
    "book.gift": _fixed(),
    "rota.task": lambda r: {"task": f"Task {r.number}", "days": [1]},
    "rota.say": _fixed(task="Cook", can="yes"),
    "rota.part": _fixed(quarters=2),
    "rota.week": _fixed(never=[1]),
    "rota.list": _list_shifts,
    "rota.swap": _on("rota.list", "list", shift=0),
    "rota.take": lambda r: {"swap": r.last("rota.swap", r.people[0])},
    "order.open": _fixed(**_TITLE, until=_LATER, money="EUR", articles=[["Flour", "kg", 500, 5, 5]]),
    "order.longer": lambda r: {"order": r.last("order.open"), "until": _LATER + r.number},
    "order.say": _on("order.open", "order", wants=[[0, 2, 4]]),
    "order.sent": lambda r: {"order": r.last("order.open"), "says": [r.last("order.say")]},
    "order.came": _on("order.open", "order", came=[[0, 5, 500]]),
    "quick.ask": _fixed(**_TITLE, until=_LATER, answers=["Soup", "Stew"]),
    "quick.say": _on("quick.ask", "ask", says=[[0, "yes"]]),
    "quick.end": _on("quick.ask", "ask"),
    "topic.ask": _fixed(**_TITLE, until=_LATER),
    "topic.idea": _on("topic.ask", "ask", **_TITLE),
    "topic.mark": lambda r: {"ask": r.last("topic.ask"), "marks": [[r.last("topic.idea"), "yes"]]},
    "topic.end": _on("topic.ask", "ask"),
    "topic.hide": _on("topic.idea", hidden=True, reason="Rude."),
    "list.add": _fixed(to="shopping", **_TITLE),
    "list.mark": _on("list.add", "item", state="taken"),
    "archive.open": _fixed(**_TITLE),
    "archive.add": _on("archive.open", texts=["Minutes."], pages=[[0, 8, None]]),
    "survey.ask": _fixed(**_TITLE, statements=["It is cold.", "It is dark."], until=_LATER),
    "survey.end": _on("survey.ask", "ask"),
    "survey.sum": lambda r: {"ask": r.last("survey.ask"), "seat": r.seat, **r.application, **_SIGNED, "opening": b"0"},
    "plan.open": _fixed(**_TITLE, names="Care", until=_LATER),
    "plan.say": _on("plan.open", "plan", round=1, figures=[[1, 2]], at=0),
    "plan.again": _on("plan.open", "plan", round=2, until=_LATER),
    "plan.end": _on("plan.open", "plan"),
    "plan.pass": _fixed(
        **_TITLE, origin="a b", names="Care", round=1, until=_LATER, state="open", figures=[[1, 2]], people=1
    ),
    "meet.call": _fixed(at=_LATER, **_TITLE),
    "meet.say": _on("meet.call", at=_LATER, says="yes"),
    "meet.point": _fixed(**_TITLE),
    "meet.note": _on("meet.call", **_TEXT),
    "meet.hold": lambda r: {"on": r.last("meet.call"), "begun": _LATER, "ended": _LATER + 1, "people": [2, 1]},
    "meet.attest": lambda r: {"on": r.last("meet.call"), "held": r.last("meet.hold"), "saw": _ID},
    "signup.offer": _fixed(**_TITLE, day=_DAY, places=[3]),
    "signup.answer": _on("signup.offer", slot=0, says="place"),
    "signup.change": _on("signup.offer", places=[4]),
}


def list_bodies() -> dict[str, _Body]:
    """Return a body for each kind of operation and each effect that the protocol has.
    One that lacks it is a `KeyError`.

    An effect is moved if a motion can have it, and otherwise put to a ballot.
    """
    bodies = {kind: _KINDS[kind] for kind in OPERATION_KINDS}
    for effect in get_args(get_type_hints(read_effect)["return"]):
        if effect is not type(None):
            tag = effect.__struct_config__.tag
            kind, build = ("motion.move", _move) if effect in get_args(Effect) else ("ballot.open", _open_election)
            bodies[f"{kind} {tag}"] = partial(build, tag)
    return bodies | {
        "motion.move after a vote against it": _move_after_vote,
        "member.return while the teller is off": _KINDS["member.return"],
    }
