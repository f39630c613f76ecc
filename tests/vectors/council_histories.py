"""Build the long histories of councils for test vectors, with all kinds of changes and ballots."""

from typing import Any

from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, RivalEpoch
from folkmoot_protocol.council.operations.kinds import enrolment_message, node_message, teller_message
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.ballot import hash_repeatedly
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, TELLER_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Envelope
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import QuorumWorld, found_with_members, leave, membership, new_tellers, remove, revoke
from tests.support.councils.small_councils import Person, Teller, World, attachment, build_epoch_operation, seed

__all__ = [
    "PunctualWitness",
    "ballots_history",
    "cast_in_ballot",
    "changes_history",
    "charter_change",
    "decide",
    "lapses_history",
    "list_node",
    "open_ballot",
    "replace_tellers",
    "run_tellers",
    "teller_change_history",
]


def decide(world: World, people: list[Person], effect: dict[str, Any], needs: tuple[bytes, ...] = ()) -> bytes:
    """Write a motion and the assents of all `people`, and return the motion's id. No epoch is signed yet.

    needs: the operations to which the effect refers.
    """
    motion = world.move(people[0], effect, needs)
    for person in people[1:]:
        world.assent(person, motion)
    return motion


def _enrol(world: World, person: Person, device: int, carrier: Person | None = None) -> bytes:
    who = membership(world, person)
    message = enrolment_message(who, person.key, person.device(device))
    body = {
        "membership": who,
        "device": person.device(device),
        "grant": sign(person.seed, ENROLMENT_DOMAIN, message),
        "possession": sign(person.device_seed(device), POSSESSION_DOMAIN, message),
    }
    return world.say(carrier or person, "device.enrol", body)


def list_node(world: World, person: Person, *addresses: str) -> bytes:
    possession = sign(person.node_seed, NODE_DOMAIN, node_message(membership(world, person), person.node))
    body = {"node": person.node, "possession": possession, "addresses": list(addresses)}
    return world.say(person, "node.enrol", body)


def _build_rekey_effect(world: World, person: Person, fresh: Person, **changed: bytes) -> dict[str, Any]:
    who = membership(world, person)
    return {"kind": "rekey", "membership": who, **fresh.enrolment(who), "replaces": person.key, **changed}


def _prove_possession(world: World, person: Person) -> bytes:
    """Return a signature that proves possession of a device's key, in the form that is used for tellers' keys."""
    message = teller_message(world.council.id, person.device(), person.node)
    return sign(person.device_seed(), TELLER_DOMAIN, message)


def _build_tellers_effect(world: World, profile: str, *tellers: Teller) -> dict[str, Any]:
    keys = [teller.keys(world.council.id) for teller in tellers]
    return {"kind": "tellers", "profile": profile, "tellers": keys, "replaces": world.council.head.tellers_digest()}


def charter_change(world: World, **changed: Any) -> dict[str, Any]:
    data = {**world.council.charter.data(), **changed}
    return {"kind": "charter", "charter": data, "replaces": world.council.charter.digest()}


def replace_tellers(world: World, people: list[Person], *tellers: Teller, profile: str = "1") -> None:
    """Replace the tellers by an epoch that the members sign themselves.

    profile: the kind of group that the new tellers form.
    """
    record = world.council.compose_replacement(new_tellers(world.council, *tellers, profile=profile))
    assert not isinstance(record, Refusal), record
    offer = world.draft(
        people[0].device_seed(), "replacement.offer", {"record": 0}, contents=(Content(b"", record.data),)
    )
    assert isinstance(world.insert(offer), InsertedOperation)
    signatures = []
    for person in people:
        signature = sign_replacement(person.device_seed(), record.digest)
        body = {"offer": offer.operation.id, "signature": signature}
        world.say(person, "replacement.sign", body, (offer.operation.id,))
        signatures.append((person.device(), signature))
    assert isinstance(
        world.insert(build_epoch_operation(world.council, record, signatures, people[0].device_seed())),
        InsertedOperation,
    )


def changes_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every change that needs no ballot, forks, and a removed member who keeps writing."""
    world, (ada, ben, cyd, dov) = found_with_members("Ben", "Cyd", "Dov", limits={"devices": 2}, rules=["folkmoot/1"])
    fork = tuple(world.council.heads())
    # Devices: one too many, one that is revoked before its enrolment arrives, and one enrolled twice.
    revoke(world, cyd, 2)
    world.epoch()
    for device in (1, 2):
        _enrol(world, ben, device, ada)
    _enrol(world, cyd, 2)
    _enrol(world, dov, 1)
    world.epoch()
    revoke(world, dov, 0, carrier=ada)
    world.say(dov, "member.absent", {})  # from the device that is revoked in parallel
    list_node(world, ben, "/ip4/192.0.2.1/tcp/4747", "/dns4/mill.example/tcp/4747")
    world.say(ada, "node.revoke", {"node": ada.node})
    world.epoch()
    world.say(ada, "comment.write", {"on": fork[0], "text": 0}, deps=fork, texts=("on an old branch",))
    world.say(ben, "member.absent", {})
    world.say(cyd, "member.leave", {"grant": bytes(64)})  # not the person's signature
    world.say(dov, "member.return", {}, device=1)  # she was never absent
    world.epoch()
    # Absent members are not counted, nor is the person concerned.
    decide(world, [ada, cyd], charter_change(world, purpose="to change"))
    world.epoch()
    world.say(ben, "member.return", {})
    remove(world, dov, ada, ben, cyd)
    world.epoch()
    late = world.draft(
        dov.device_seed(), "comment.write", {"on": fork[0], "text": 0}, deps=fork, contents=(attachment("late"),)
    )
    assert isinstance(world.insert(late), InsertedOperation)
    lost = world.draft(dov.device_seed(), "merge", {}, deps=fork)
    assert isinstance(world.insert(lost), InsertedOperation)
    world.say(ada, "comment.write", {"on": late.operation.id, "text": 0}, (late.operation.id,), texts=("brought back",))
    again = Person("Dov", 1)
    world.admit(again, ada, ben)
    fresh = Person("Cyd", 1)
    decide(world, [ada, ben], _build_rekey_effect(world, cyd, fresh))
    decide(
        world,
        [ada, ben, again],
        _build_tellers_effect(world, "3-absence", *(Teller(name) for name in ("hall", "barn", "mill"))),
    )
    world.epoch()
    world.tellers = tuple(Teller(name) for name in ("hall", "barn", "mill"))
    proposal = world.proposal(ben)
    version = world.say(
        fresh, "proposal.amend", {"proposal": proposal, "replaces": proposal, "text": 0}, (proposal,), texts=("Two.",)
    )
    for named in (proposal, version):
        adopted = world.council.head.adopted.get(proposal)
        effect = {
            "kind": "adopt",
            "proposal": proposal,
            "version": named,
            **({"replaces": adopted.version} if adopted else {}),
        }
        decide(world, [ada, ben, again], effect, (named,))
        world.epoch()
    world.say(ben, "talk.erase", {"operation": proposal, "attachments": [0, 1]}, (proposal,))
    world.say(ada, "talk.erase", {"operation": version, "attachments": [0]}, (version,))  # another member's text
    decide(world, [ben, ada, again], {"kind": "erase", "operation": version, "attachment": 0}, (version,))
    world.epoch()
    replace_tellers(world, [ada, ben, again], Teller("forge"))
    world.tellers = (Teller("forge"),)
    leave(world, ben)
    world.epoch()
    return world.said[0], world.said[1:]


def lapses_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history in which an agreed motion lapses for each possible reason."""
    world, (ada, ben, cyd) = found_with_members(
        "Ben",
        "Cyd",
        size={"min": 1, "max": 4, "reason": "a test"},
        durations={"motion_epochs": 2},
        rules=["folkmoot/1"],
    )
    people = [ada, ben, cyd]
    world.move(
        ada, {"kind": "remove", "membership": membership(world, cyd)}
    )  # This motion stays open until it is too old.

    def admit(person: Person, invitation: Any, time: int | None = None) -> bytes:
        request = world.request(invitation, person, time)
        decide(world, people, {"kind": "admit", "request": request}, (request,))
        return request

    once, twice = world.invite(ada, uses=1), world.invite(ada, uses=5)
    gone, late = world.invite(ben), world.invite(ben, expires=world.clock)
    dov = admit(Person("Dov"), once)
    world.epoch()
    decide(world, people, {"kind": "admit", "request": dov}, (dov,))
    admit(Person("Eva"), once)
    admit(Person("Ben"), twice)
    admit(Person("Gil"), twice)
    admit(Person("Hal"), gone)
    world.say(ben, "council.uninvite", {"invitation": gone.id}, (gone.id,))
    admit(Person("Ida"), late, world.clock + 1)
    world.epoch()
    leave(world, Person("Dov"))
    world.epoch()
    back = world.request(twice, Person("Dov"))  # with a device that was enrolled before
    decide(world, people, {"kind": "admit", "request": back}, (back,))
    world.epoch()
    # Keys, the charter and the tellers.
    decide(world, [ada, ben], _build_rekey_effect(world, cyd, Person("Cyd", 1), grant=bytes(64)))
    decide(world, [ada, ben], _build_rekey_effect(world, cyd, ada))
    decide(world, [ada, ben], _build_rekey_effect(world, cyd, Person("Cyd", 2)))
    decide(world, [ada, ben], _build_rekey_effect(world, cyd, Person("Cyd", 3)))
    world.epoch()
    people = [ada, ben, Person("Cyd", max(n for n in (2, 3) if Person("Cyd", n).key in world.council.head.persons()))]
    size = world.council.charter.data()["size"]
    three = [Teller(name) for name in ("hall", "barn", "mill")]
    changed: dict[str, Any]
    for changed in (
        {"name": " "}, {"tellers": "3-liar"}, {"size": {**size, "max": 2}}, {"size": {**size, "min": 4, "max": 24}}, {"size": {"min": 3, "max": 2}}, {"size": {"min": 1, "max": 4}},
        {"tellers": "5"}, {"limits": {}}, {"purpose": "x" * 2001}, {"ballots": {"supporters": 1, "quorum": ["more_than", 1, 1]}},
        {"thresholds": {**world.council.charter.data()["thresholds"], "removal": ["at_least", 1, 2]}},
    ):  # fmt: skip
        decide(world, people, charter_change(world, **changed))
    world.epoch()
    assert world.council.head.number == 8
    for purpose in ("one", "two"):
        decide(world, people, charter_change(world, purpose=purpose))
    world.epoch()
    stranger = {**_build_tellers_effect(world, "1", three[1]), "tellers": [three[1].keys(seed("elsewhere"))]}
    device = {"key": ada.device(), "node": ada.node, "possession": _prove_possession(world, ada)}
    member = {**_build_tellers_effect(world, "1", three[0]), "tellers": [device]}
    for effect in (
        _build_tellers_effect(world, "3-absence", *three[:2]),
        _build_tellers_effect(world, "5", *three),
        stranger,
        member,
    ):
        decide(world, people, effect)
    world.epoch()
    for teller in three[1:]:
        decide(world, people, _build_tellers_effect(world, "1", teller))
    world.epoch()
    world.tellers = tuple(t for t in three if t.key in {teller.key for teller in world.council.head.tellers})
    proposal, other, third = (world.proposal(ada, f"Title {n}", f"Text {n}") for n in range(3))
    for named in (proposal, proposal):
        decide(world, people, {"kind": "adopt", "proposal": named, "version": named}, (named,))
    world.say(ada, "proposal.withdraw", {"proposal": other}, (other,))
    decide(world, people, {"kind": "adopt", "proposal": other, "version": other}, (other,))
    for _ in range(2):
        decide(world, people, {"kind": "erase", "operation": third, "attachment": 1}, (third,))
    decide(world, people, {"kind": "adopt", "proposal": third, "version": third}, (third,))
    world.epoch()
    decide(world, people[:2], {"kind": "remove", "membership": membership(world, people[2])})
    decide(world, people[:2], {"kind": "remove", "membership": membership(world, people[2])})
    world.epoch()
    decide(world, [ada], {"kind": "remove", "membership": membership(world, ben)})
    decide(world, [ben], {"kind": "remove", "membership": membership(world, ada)})
    world.epoch()
    return world.said[0], world.said[1:]


class PunctualWitness:
    """A stand-in for a teller's node that received every operation in time and is in contact with all other tellers."""

    def received(self, operation: bytes) -> int | None:
        return 0

    def in_contact(self) -> int:
        return 9

    def has_words(self, operation: bytes, index: int) -> bool:
        return True


def build_listening_teller(world: World) -> TellerTasks:
    """Return a sole teller that has always listened for long enough, so that it counts however late it closes."""
    return TellerTasks(
        world.council, world.teller.seed, PunctualWitness(), check_connection=lambda _: True, is_watched=True
    )


def run_tellers(world: World, tellers: list[TellerTasks], until: int, last_of: str = "") -> None:
    """Run the tellers' tasks for `until` seconds of simulated time.

    last_of: stop as soon as an operation of this kind has been written.
    """
    now, last = world.clock, world.clock + 1000 * until
    while now <= last:
        actions = [(teller, teller.poll(now)) for teller in tellers]
        for teller, action in actions:
            if action is not None:
                if action.kind == "teller.noticed":  # It only ends a hold if it is signed after the assembly.
                    world.clock = max(world.clock, now - 1000)
                contents = tuple(Content(b"", part) for part in action.parts)
                deps = action.needs if action.alone else None
                envelope = world.draft(
                    teller.seed, action.kind, action.body, action.needs, contents=contents, deps=deps
                )
                outcome = world.insert(envelope)
                assert isinstance(outcome, InsertedOperation | RivalEpoch), outcome
                if action.kind == last_of:
                    return
        if not any(action for _, action in actions):
            now = min(
                [teller.wake for teller in tellers if teller.wake is not None and teller.wake > now], default=last + 1
            )
    world.clock = max(world.clock, last)


def accept_anyway(world: World, tellers: list[TellerTasks], ballot: bytes) -> None:
    """Let the tellers that can count a ballot accept it without their checks, as those of earlier releases may."""
    opened = world.council.ballot_box.ballots[ballot]
    for teller in tellers:
        if teller.key in opened.counting:
            body = {"ballot": ballot, "commitment": hash_repeatedly(teller._ballots._compute_nonce(opened, 0), 1)}
            world.insert(world.draft(teller.seed, "teller.accept", body, (ballot,)))


def open_ballot(
    world: World,
    tellers: list[TellerTasks],
    question: dict[str, Any],
    needs: tuple[bytes, ...] = (),
    title: str = "Shall we?",
    **more: Any,
) -> bytes:
    """Open a ten-minute ballot as the founder, let the tellers accept or decline it, and return its id.

    needs: the operations to which it refers.
    more: other fields of `ballot.open`.
    """
    terms = {"epoch": world.council.head.digest, "question": question, "deadline": world.clock + 600_000}
    ballot = world.say(world.founder, "ballot.open", {"title": 0, **terms, **more}, needs, texts=(title,))
    run_tellers(world, tellers, 0, "teller.accept" if len(tellers) == 1 else "")
    return ballot


def cast_in_ballot(world: World, ballot: bytes, person: Person, choice: Any, **more: Any) -> bytes:
    needs = (ballot, *([more["replaces"]] if "replaces" in more else []))
    return world.say(person, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": choice, **more}, needs)


def ballots_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council with ballots of four tellers.

    They are open or hidden, have weighted votes or change the council, are extended, or end without a result.
    """
    halls = tuple(Teller(name) for name in ("hall", "barn", "mill", "forge"))
    durations = {"discussion": 0, "notice": 0, "extension": 3600, "extensions": 1}
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd", halls=halls, durations=durations, rules=["folkmoot/1"])
    assert isinstance(world, QuorumWorld)
    tellers = [TellerTasks(world.council, teller.seed, PunctualWitness()) for teller in halls]

    proposal = world.proposal(ben)
    support = world.say(cyd, "ballot.support", {"proposal": proposal}, (proposal,))
    adopt = {"kind": "adopt", "proposal": proposal, "version": proposal}
    plain = {"rule": "majority-simple/1"}
    first = open_ballot(
        world,
        tellers[:3],
        plain,
        (proposal, support),
        proposal=proposal,
        pins=[proposal],
        supports=[support],
        effect=adopt,
    )
    cast_in_ballot(world, first, ada, "yes")
    early = cast_in_ballot(world, first, ben, "no")
    cast_in_ballot(world, first, ben, "yes", revision=1, replaces=early)
    cast_in_ballot(world, first, ben, "no", revision=1, replaces=early)  # same revision, but replaces the first
    cast_in_ballot(world, first, cyd, "abstain")
    for choice in ("yes", "no"):  # These conflict with her first vote; the latest counts.
        body = {"ballot": first, "revision": 0, "choice": choice}
        world.insert(world.draft(cyd.device_seed(), "ballot.cast", body, deps=(first,)))
    cast_in_ballot(world, first, cyd, "perhaps")
    run_tellers(world, tellers[:3], 700)
    weights = [[membership(world, ada), 3, 2], [membership(world, ben), 0, 1]]
    qualified = {
        "rule": "majority-qualified/1",
        "settings": {"threshold": ["at_least", 2, 3], "base": "cast", "quorum": ["at_least", 1, 3]},
    }
    second = open_ballot(world, tellers[:3], qualified, weights=weights)
    for person, choice in ((ada, "yes"), (ben, "no"), (cyd, "yes")):
        cast_in_ballot(world, second, person, choice)
    run_tellers(world, tellers[:3], 700)
    third = open_ballot(
        world, tellers[:3], {"rule": "consent/1"}, effect={"kind": "remove", "membership": membership(world, cyd)}
    )
    for person, choice in ((ada, "agree"), (ben, "agree"), (cyd, "block")):
        cast_in_ballot(world, third, person, choice)
    run_tellers(world, tellers[:3], 700)
    open_ballot(world, tellers[:3], plain)  # no one votes
    run_tellers(world, tellers[:3], 700)
    fifth = open_ballot(
        world, tellers[:3], {"rule": "majority-absolute/1"}, hidden=True, effect=charter_change(world, purpose="hidden")
    )
    for person, choice in ((ada, "yes"), (ben, "yes"), (cyd, "no")):
        salt = seed("salt", person.name)[:16]
        boxes = Content(b"", seal_boxes(tuple(teller.key for teller in halls), salt, choice))
        body = {
            "ballot": fifth,
            "revision": 0,
            "choice": None,
            "commitment": compute_commitment(salt, choice),
            "boxes": 0,
        }
        envelope = world.draft(person.device_seed(), "ballot.cast", body, (fifth,), contents=(boxes,))
        assert isinstance(world.insert(envelope), InsertedOperation)
    run_tellers(world, tellers[:3], 700)
    # The tellers are late twice, so the ballot is extended, and then lapses.
    sixth = open_ballot(world, tellers[:3], plain)
    cast_in_ballot(world, sixth, ada, "yes")
    for late in (800_000, 4_000_000):
        world.clock += late
        run_tellers(world, tellers[:3], 120)
    return world.said[0], world.said[1:]


def withdrawals_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council in which ballots are withdrawn by those who opened them, or by most members.

    Some attempts to withdraw one fail.
    """
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    hall = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    question = {"rule": "majority-simple/1"}

    def withdraw(person: Person, ballot: bytes) -> None:
        world.say(person, "ballot.withdraw", {"ballot": ballot}, (ballot,))

    first = open_ballot(world, hall, question)
    world.say(ada, "talk.erase", {"operation": first, "attachments": [0]}, (first,))
    withdraw(ada, first)
    run_tellers(world, hall, 20, "teller.certify")
    second = open_ballot(world, hall, question)
    cast_in_ballot(world, second, ben, "yes")
    withdraw(ada, second)
    run_tellers(world, hall, 20)
    withdraw(cyd, second)
    run_tellers(world, hall, 20, "teller.certify")
    lots = open_ballot(world, hall, {"rule": "sortition/1", "options": ["Ada", "Ben"]})
    withdraw(ada, lots)
    run_tellers(world, hall, 700)
    return world.said[0], world.said[1:]


def teller_change_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history in which the tellers are replaced during ballots.

    A former teller finishes one of the ballots, and others have no result.
    """
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", size={"min": 3}, durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    halls = [Teller(name) for name in ("hall", "barn", "mill")]
    hall, barn, mill = ([TellerTasks(world.council, teller.seed, PunctualWitness())] for teller in halls)
    question = {"rule": "majority-simple/1"}

    def ballot(teller: list[TellerTasks]) -> bytes:
        proposal = world.proposal(ben)
        effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
        named = open_ballot(world, teller, question, (proposal,), effect=effect)
        for person in (ada, ben, cyd):
            cast_in_ballot(world, named, person, "yes")
        return named

    ballot(hall)
    decide(world, [ada, ben, cyd], _build_tellers_effect(world, "1", halls[1]))
    run_tellers(world, hall, 0, "council.epoch")
    run_tellers(world, hall, 700, "teller.certify")
    run_tellers(world, barn, 0, "council.epoch")
    ballot(barn)
    run_tellers(world, barn, 700, "teller.certify")
    replace_tellers(world, [ada, ben], halls[2])
    run_tellers(world, mill, 0, "council.epoch")
    ballot(mill)
    leave(world, cyd)
    run_tellers(world, mill, 0, "council.epoch")
    run_tellers(world, mill, 700, "teller.certify")
    run_tellers(world, mill, 0, "council.epoch")
    return world.said[0], world.said[1:]
