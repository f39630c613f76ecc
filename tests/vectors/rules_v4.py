"""Build a council's history under version 4 of the rules, in which people join, leave and return during votes."""

from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import leave, remove
from tests.support.councils.changing_rolls import RULES, readmit
from tests.support.councils.deciding_councils import PLAIN, V3World, cashier_effect
from tests.support.councils.roll_changes import enrol, rekey
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import cast_in_ballot, charter_change, decide, open_ballot

__all__ = ["rules_v4_history"]


def rules_v4_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council with votes during which people leave, join and return.

    It also has removals, rejected texts, a night with many changes before the teller signs them, and changes to older
    rules and back.
    """
    street = V3World("Ben", "Cyd", "Dov", "Eve", "Fay", "Gus", **{**RULES, "rules": ["folkmoot/4"]})
    _votes(street)
    _hold_committee_vote(street)
    _remove_members(street)
    _texts(street)
    _change_roll_overnight(street)
    _switch_rules(street)
    return street.world.said[0], street.world.said[1:]


def _cast(world: World, ballot: bytes, who: Person, choice: Any, device: int = 0) -> None:
    body = {"ballot": ballot, "revision": 0, "choice": choice}
    world.insert(world.draft(who.device_seed(device), "ballot.cast", body, (ballot,)))


def _pass_motion(world: World, effect: dict[str, Any], *needs: bytes, but: int = 0) -> bytes:
    """Move an effect with the assents of all members except the last `but`, and return the motion's id.

    Each member signs with the devices that are enrolled now.

    needs: the operations to which the effect refers.
    """
    council = world.council
    signers = [
        (who, device)
        for name in ("Ada", "Ben", "Dov", "Hal", "Eve", "Fay")
        for who, device in ((Person(name, number), device) for number in (0, 1) for device in (0, 1))
        if who.key in council.head.persons()
        and who.device(device) in council.head.members[council.head.persons()[who.key]].devices
    ]
    (first, phone), *others = signers[: len(signers) - but]
    motion = world.say(first, "motion.move", {"effect": effect}, needs, device=phone)
    for who, device in others:
        world.say(who, "motion.assent", {"motion": motion}, (motion,), device=device)
    return motion


def _votes(street: V3World) -> None:
    world, (ada, ben, cyd, dov, eve, fay, gus) = street.world, street.people
    invitation, fresh, hal = world.invite(ada, 5), Person("Dov", 1), Person("Hal")
    # Hal is admitted, but no epoch contains that when the vote is opened.
    request = world.request(invitation, hal)
    decide(world, street.people, {"kind": "admit", "request": request}, (request,))
    for shares in ({}, {"owners": [1, 3], "tenants": [2, 3]}):
        street.sleep()
        members = world.council.head.persons()
        owners = sorted(format_operation_id(members[who.key]) for who in (eve, cyd) if who.key in members)
        classes = {
            "by": "shares" if shares else "each",
            "of": [
                {"name": name, "members": members, **({"share": shares[name]} if shares else {})}
                for name, members in (("owners", owners), ("tenants", []))
            ],
        }
        ballot = open_ballot(world, street.duty, PLAIN, classes=classes)
        for who, choice in zip(street.people, ("yes", "yes", "no", "yes", "no", "yes", "yes"), strict=True):
            _cast(world, ballot, who, choice)
        _cast(world, ballot, hal, "no")
        leaver, returner = (cyd, fay) if shares else (gus, eve)
        leave(world, leaver)
        leave(world, returner)
        street.sleep()
        readmit(world, returner, 1, ada, ben, dov, hal, invitation=invitation)
        street.sleep()
        _cast(world, ballot, returner, "yes", 1)
        _cast(world, ballot, leaver, "yes")  # someone who has left can no longer vote
        street.end(ballot)
    # Dov gets new keys and votes with both the old and the new ones. The teller also writes invalid closes.
    _pass_motion(world, rekey(world, dov, fresh))
    enrol(world, ben, ben.device_seed(1))
    street.sleep()
    ballot = street.vote({"kind": "office", "office": "Cook", "members": [street.ids["Ben"]]})
    for who, choice in ((ada, "yes"), (ben, "yes"), (hal, "yes"), (fresh, "no"), (dov, "yes")):
        _cast(world, ballot, who, choice)
    state, tasks = world.council.ballot_box.ballots[ballot], street.duty[0]._ballots
    (accept,) = state.accepts
    body = {
        "ballot": ballot,
        "instance": 0,
        "casts": 0,
        "nonce": tasks._compute_nonce(state, 0),
        "at": 0,
        "attended": True,
    }
    for part in ([], [[], [street.ids["Ada"]]], [[], [bytes(32)]], [[ballot], []]):
        close = Content(b"", encode(part))
        world.insert(world.draft(world.teller.seed, "teller.close", body, (accept,), contents=(close,)))
    street.end(ballot)


def _hold_committee_vote(street: V3World) -> None:
    world, ids = street.world, street.ids
    members = [ids["Ada"], ids["Ben"], world.council.head.persons()[Person("Eve").key]]
    _pass_motion(world, {"kind": "form", "committee": "Roads", "remit": "up to 100", "members": members})
    street.sleep()
    ballot = open_ballot(world, street.duty, PLAIN, committee="Roads")
    street.say(ballot, "yes", "no")
    _cast(world, ballot, Person("Eve"), "no", 1)
    _cast(world, ballot, Person("Hal"), "yes")
    leave(world, Person("Eve"), device=1)
    street.end(ballot)
    street.sleep()


def _remove_members(street: V3World) -> None:
    """Remove members by vote and by motion. Both need the same majority of all, including the member concerned."""
    world, (ada, ben, *_) = street.world, street.people
    fresh, hal = Person("Dov", 1), Person("Hal")
    fay = world.council.head.persons()[Person("Fay").key]
    for choice in ("no", "yes"):
        ballot = street.vote({"kind": "remove", "membership": fay})
        for who in (ada, ben, hal):
            _cast(world, ballot, who, "yes")
        _cast(world, ballot, fresh, choice)
        _cast(world, ballot, Person("Fay"), "no", 1)
        street.end(ballot)
    motion = remove(world, hal, ada, ben)
    street.sleep()
    world.assent(fresh, motion)
    street.sleep()


def _texts(street: V3World) -> None:
    """Reject a text in a vote, which also ends assents to adopt it under another matter.

    Then let a member leave, which ends that member's support for motions.
    """
    world, (ada, ben, *_) = street.world, street.people
    text = world.proposal(ada)
    effect = {"kind": "adopt", "proposal": text, "version": text}
    motion = world.move(ada, {**effect, "matter": "heat"}, (text,))
    ballot = street.vote(effect, text)
    street.say(ballot, "no", "no")
    street.end(ballot)
    world.assent(Person("Dov", 1), motion)
    old = tuple(world.council.heads())
    _pass_motion(world, cashier_effect(street, "Ada"))
    leave(world, ben)
    other = world.say(ada, "motion.move", {"effect": cashier_effect(street, "Ben")}, deps=old)
    world.say(Person("Dov", 1), "motion.assent", {"motion": other}, deps=(other,))
    street.sleep()


def _change_roll_overnight(street: V3World) -> None:
    """Admit people to the council and let others return. They count once the teller has signed that.

    Someone who leaves and returns during an election is elected with her new membership.
    """
    world, ada, dov = street.world, street.people[0], Person("Dov", 1)
    hal, eve, fay = (Person(name, 1) for name in ("Hal", "Eve", "Fay"))
    invitation = world.invite(ada, 5)

    def let_in(who: Person) -> None:
        request = world.request(invitation, who)
        _pass_motion(world, {"kind": "admit", "request": request}, request)

    for who in (hal, eve):
        let_in(who)
        street.sleep()
    world.say(eve, "member.absent", {})
    street.sleep()
    world.say(eve, "member.return", {})
    let_in(fay)
    for office, by in (("Cook", [ada, dov]), ("Gardener", [ada, eve]), ("Porter", [ada, dov, eve])):
        decide(world, by, {"kind": "office", "office": office, "members": [street.ids["Ada"]]})
    street.sleep()
    members = world.council.head.persons()
    candidates = [members[eve.key], members[fay.key]]
    election = {"kind": "elect", "office": "Cashier", "candidates": candidates}
    ballot = street.vote(election, rule="approval/1", options=["Eve", "Fay"])
    leave(world, eve)
    street.sleep()
    readmit(world, eve, 1, ada, dov, hal, invitation=invitation)
    street.sleep()
    for who in (ada, dov, hal):
        _cast(world, ballot, who, [0])
    street.end(ballot)
    street.sleep()


def _switch_rules(street: V3World) -> None:
    world, ada = street.world, street.people[0]
    running = street.vote(None)
    cast_in_ballot(world, running, ada, "yes")
    for rules in ("folkmoot/3", "folkmoot/4"):
        _pass_motion(world, charter_change(world, rules=[rules]))
        _pass_motion(world, {"kind": "office", "office": rules, "members": [street.ids["Ada"]]})
        street.sleep()
        ballot = street.vote(None)
        cast_in_ballot(world, ballot, ada, "yes")
        street.end(ballot)
    street.end(running)
