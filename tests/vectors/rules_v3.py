"""Build a council's history under version 3 of the rules, with a teller that is off at night.

Under these rules, each decision ends the other motions on its subject.
"""

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import leave, remove, revoke
from tests.support.councils.deciding_councils import CASHIER, PLAIN, V3World, cashier_effect
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person
from tests.vectors.council_histories import cast_in_ballot, charter_change, decide, list_node, open_ballot

__all__ = ["rules_v3_history"]


def rules_v3_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council with six nights, after each of which the teller applies what was decided.

    There are conflicting motions about an office, votes on the same subjects, proposals that authors withdraw, repeated
    decisions, many at once, and a change to older rules.
    """
    street = V3World("Ben", "Cyd", "Dov", "Eve", "Fay", "Gus", rules=["folkmoot/3"])
    _move_rival_motions(street)
    _votes(street)
    _retract_by_authors(street)
    _decide_twice(street)
    _add_acts_and_hidden_vote(street)
    _switch_rules(street)
    return street.world.said[0], street.world.said[1:]


def _move_rival_motions(street: V3World) -> None:
    world, (ada, ben, cyd, dov, eve, fay, gus) = street.world, street.people
    enrol(world, ben, ben.device_seed(1))
    world.epoch()
    # Five members assent to Ben as cashier, all to Cyd, and one more to Dov, who had three supporters before.
    waiting = street.decide(3, cashier_effect(street, "Dov"))
    street.decide(5, cashier_effect(street, "Ben"))
    old = tuple(world.council.heads())
    street.decide(7, cashier_effect(street, "Cyd"))
    world.assent(gus, waiting)
    # With old deps: an assent, one that is withdrawn, and one from a revoked phone.
    removal = world.say(ada, "motion.move", {"effect": {"kind": "remove", "membership": street.ids["Fay"]}}, deps=old)
    world.say(dov, "motion.assent", {"motion": removal}, deps=(removal,))
    assent = world.say(eve, "motion.assent", {"motion": removal}, deps=(removal,))
    world.say(eve, "motion.withdraw", {"assent": assent}, deps=(assent,))
    revoke(world, ben, 1, carrier=ada)
    world.say(ben, "motion.assent", {"motion": removal}, deps=(removal,), device=1)
    # One member's acts cannot fill an epoch, and only an assent, not an absence, makes a motion due.
    for _ in range(6):
        world.say(gus, "member.absent", {})
        world.say(gus, "member.return", {})
    world.say(fay, "member.absent", {})
    street.sleep()
    for person in (ada, ben, cyd, dov):
        world.assent(person, waiting)  # These assents build on the decision for Cyd.
    street.sleep()
    world.assent(ben, removal)
    world.assent(cyd, removal)
    remove(world, gus, ada, ben, cyd, dov, eve)
    request = world.request(world.invite(ada, uses=2), Person("Hal"))
    decide(world, street.people[:5], {"kind": "admit", "request": request}, (request,))
    street.sleep()


def _votes(street: V3World) -> None:
    world, people = street.world, street.people[:5]
    ada, ben, cyd, dov, _ = people
    larger = street.vote(
        {"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], street.ids["Cyd"]]}, **CASHIER
    )
    street.say(larger, [0], [0], [0], [0], [0])
    decide(world, people[:4], cashier_effect(street, "Eve"))
    street.end(larger)
    smaller = street.vote(cashier_effect(street, "Dov"))
    street.say(smaller, "yes", "yes", "yes", "no")
    decide(world, people[:4], cashier_effect(street, "Cyd"))
    street.end(smaller)
    # A vote against ends the voter's assent. A hidden vote does so once it is counted.
    for hidden in (False, True):
        effect = {"kind": "office", "office": f"Keys {hidden}", "members": [street.ids["Ben"]]}
        motion = world.move(ada, effect)
        world.assent(ben, motion)
        ballot = open_ballot(world, street.duty, PLAIN, effect=effect, hidden=hidden)
        for person in (ada, ben, cyd, dov):
            if hidden:
                street.hide(ballot, person, "no")
            else:
                street.say(ballot, *["no"] * 4) if person is ada else None
        street.end(ballot)
        world.assent(people[4], motion)
        world.assent(cyd, motion)
        street.sleep()


def _retract_by_authors(street: V3World) -> None:
    world, people = street.world, street.people[:5]
    ada, ben, cyd, dov, eve = people
    for by_ballot in (False, True):
        proposal = world.proposal(ben, f"A bench {by_ballot}")
        old = tuple(world.council.heads())
        effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
        if by_ballot:
            ballot = street.vote(effect, proposal)
            street.say(ballot, "yes", "yes", "yes", "yes")
            world.say(ben, "talk.erase", {"operation": proposal, "attachments": [1]}, (proposal,))
        else:
            decide(world, people, effect, (proposal,))
        world.say(ben, "proposal.withdraw", {"proposal": proposal}, deps=old)
        if by_ballot:
            street.end(ballot)
        street.sleep()
    invitation = world.invite(ada, uses=2)
    requests = [world.request(invitation, Person(name)) for name in ("Ida", "Jon")]
    ballot = street.vote({"kind": "admit", "request": requests[0]}, requests[0])
    street.say(ballot, "yes", "yes", "yes", "yes")
    world.say(eve, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    street.end(ballot)
    decide(world, people, {"kind": "admit", "request": requests[1]}, (requests[1],))
    members = [street.ids[name] for name in ("Ben", "Cyd")]
    decide(world, people, {"kind": "form", "committee": "Roads", "remit": "up to 100", "members": members})
    street.sleep()
    terms = {"epoch": world.council.head.digest, "question": PLAIN, "deadline": world.clock + 600_000, "title": 0}
    committee_ballot = world.say(ben, "ballot.open", {**terms, "committee": "Roads"}, texts=("Shall we?",))
    street.tell_accepted()
    for person in (ben, cyd):
        world.say(
            person, "ballot.cast", {"ballot": committee_ballot, "revision": 0, "choice": "yes"}, (committee_ballot,)
        )
    decide(world, people, {"kind": "reform", "committee": "Roads", "members": [street.ids["Dov"]]})
    street.end(committee_ballot)
    leave(world, dov)
    street.sleep()


def _decide_twice(street: V3World) -> None:
    """Decide the same subject twice: after an equal decision, in overlapping ballots, and by electing no one."""
    world = street.world
    people = [person for person in street.people if person.key in world.council.head.persons()]
    motion = world.move(people[0], cashier_effect(street, "Ben"))
    world.assent(people[1], motion)
    candidates = [street.ids["Ben"], None]
    election = {"kind": "elect", "office": "Cashier", "candidates": candidates}
    ballot = street.vote(election, **{**CASHIER, "options": ["Ben", "nobody"]})
    for person in people:
        cast_in_ballot(world, ballot, person, [1])
    street.end(ballot)
    world.assent(people[2], motion)
    street.sleep()
    votes = [street.vote(cashier_effect(street, name)) for name in ("Ben", "Cyd")]
    for ballot in votes:
        for person in people:
            cast_in_ballot(world, ballot, person, "yes")
    street.end(votes[1])
    text = world.proposal(people[1], "Who mows")
    erasure = world.move(people[0], {"kind": "erase", "operation": text, "attachment": 1}, (text,))
    world.assent(people[1], erasure)
    barn = {"profile": "1", "tellers": [{**world.teller.keys(world.council.id), "addresses": []}]}
    for effect, needs in (
        (cashier_effect(street, "Ben"), ()),
        ({"kind": "adopt", "proposal": text, "version": text}, (text,)),
        (charter_change(world, purpose="to mow"), ()),
        ({"kind": "tellers", **barn, "replaces": bytes(32)}, ()),
    ):
        ballot = street.vote(effect, *needs)
        for person in people:
            cast_in_ballot(world, ballot, person, "yes")
        decide(world, people, effect, needs)
        street.end(ballot)
    world.assent(people[2], erasure)
    street.sleep()


def _add_acts_and_hidden_vote(street: V3World) -> None:
    """Change a node's address nine times and revoke it, then hold a hidden vote on a motion that has assents."""
    world = street.world
    people = [person for person in street.people if person.key in world.council.head.persons()]
    for number in range(9):
        list_node(world, people[1], f"/ip4/192.0.2.{number}/tcp/4747")
    world.say(people[1], "node.revoke", {"node": people[1].node})
    street.sleep()
    effect = {"kind": "office", "office": "Gardener", "members": [street.ids["Ben"]]}
    motion = decide(world, people[:2], effect)
    ballot = open_ballot(world, street.duty, PLAIN, effect=effect, hidden=True)
    for person, choice in zip(people, ["yes", "no", "no", "yes"], strict=False):
        street.hide(ballot, person, choice)
    street.end(ballot)
    for person in people[2:]:
        world.assent(person, motion)
    street.sleep()


def _switch_rules(street: V3World) -> None:
    """Decide more than fits in one epoch, and continue after the charter has changed to older rules."""
    world = street.world
    people = [person for person in street.people if person.key in world.council.head.persons()]
    thresholds = {**world.council.charter.data()["thresholds"], "adoption": ["at_least", 1, 50]}
    decide(world, people, charter_change(world, thresholds=thresholds))
    for number in range(98):
        world.move(people[0], {"kind": "office", "office": f"Task {number}", "members": [street.ids["Ben"]]})
    world.epoch()
    decide(world, people, charter_change(world, rules=["folkmoot/2"]))
    world.move(people[0], cashier_effect(street, "Ben"))
    street.sleep()
