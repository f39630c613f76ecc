"""What simulated members of a council do, and how often.

Each action takes an object with all people, and the member who acts.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Final

from folkmoot_protocol.council.epoch.motions import is_stale
from folkmoot_protocol.council.operations.kinds import Admit, enrolment_message, node_message
from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.keys import (
    ENROLMENT_DOMAIN,
    LEAVE_DOMAIN,
    NODE_DOMAIN,
    POSSESSION_DOMAIN,
    REVOCATION_DOMAIN,
    derive_public_key,
    sign,
)
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.ordinary_rules import ORDINARY_RULES
from tests.support.councils.small_councils import Person, Teller, attachment

from .node import Ticket

if TYPE_CHECKING:
    from .people import Actor, People, SimulatedPerson

__all__ = ["ACTS", "Act", "enrol_device", "move_rekey", "move_removal", "revoke_device", "write_comment"]

Act = Callable[["People", "Actor"], None]


# --- discussion -------------------------------------------------------------------------------


def _pick_recent_operation(people: "People", voice: "Actor") -> bytes:
    """Return the id of a recent operation in the log of the member who acts."""
    dag = voice.council.dag
    kept = [id for id in dag.ids[-60:] if id in dag and dag.is_kept(dag.rows[id])]
    return people.chance.choice(kept or voice.council.heads())


def write_comment(people: "People", voice: "Actor") -> None:
    on = _pick_recent_operation(people, voice)
    people.say(voice, "comment.write", {"on": on, "text": 0}, (on,), (attachment(f"words {people.acts}"),))


def _open(people: "People", voice: "Actor") -> None:
    contents = (attachment(f"title {people.acts}"), attachment("text " * people.chance.randrange(1, 80)))
    people.say(voice, "proposal.open", {"title": 0, "text": 1}, (), contents)


def _amend_proposal(people: "People", voice: "Actor") -> None:
    version = _pick_version(people, voice)
    if version is not None:
        body = {"proposal": voice.council.discussion.proposal_of[version], "replaces": version, "text": 0}
        people.say(voice, "proposal.amend", body, (version,), (attachment(f"better {people.acts}"),))


def _pick_version(people: "People", voice: "Actor") -> bytes | None:
    versions = sorted(voice.council.discussion.proposal_of)
    return people.chance.choice(versions) if versions else None


def _withdraw_proposal(people: "People", voice: "Actor") -> None:
    own_ids = [
        p.id for _, p in sorted(voice.council.discussion.proposals.items()) if p.author == voice.member.membership
    ]
    if own_ids:
        proposal = people.chance.choice(own_ids)
        people.say(voice, "proposal.withdraw", {"proposal": proposal}, (proposal,))


def _erase_own_comment(people: "People", voice: "Actor") -> None:
    remarks = voice.council.discussion.remarks
    own_ids = sorted(id for id, remark in remarks.items() if remark.author == voice.member.membership)
    if own_ids:
        target = people.chance.choice(own_ids)
        people.say(voice, "talk.erase", {"operation": target, "attachments": [0]}, (target,))


# --- deciding ---------------------------------------------------------------------------------


def _move(people: "People", voice: "Actor", effect: dict[str, Any], needs: tuple[bytes, ...] = ()) -> None:
    people.say(voice, "motion.move", {"effect": effect}, needs)


def _move_and_gather_assents(people: "People", voice: "Actor", effect: dict[str, Any]) -> None:
    """Write a motion that needs more than half of the council, and ask the others to agree to it.

    voice: the member who writes it. effect: the change that it proposes.
    """

    def moved(motion: bytes, draft: Draft) -> None:
        for other in people.everybody:
            if other is not voice.who and people.chance.random() < 0.8:
                wait = people.chance.uniform(1_000, 120_000)
                people.simulation.timeline.after(wait, lambda other=other: people.agree(other, motion))  # type: ignore[misc]  # binds the loop variable

    people.say(voice, "motion.move", {"effect": effect}, then=moved)


def _assent(people: "People", voice: "Actor") -> None:
    """Let a member agree to some of the pending motions, and write motions to admit those who have asked to join."""
    state, me = voice.council.pending(), voice.member.membership
    moved = {m.effect.request for m in state.motions.values() if isinstance(m.effect, Admit)}
    for request in sorted(state.requests.keys() - moved)[:2]:
        _move(people, voice, {"kind": "admit", "request": request}, (request,))
    waiting = [
        motion.id
        for _, motion in sorted(state.motions.items())
        if not is_stale(state, motion) and me not in {who for who, _ in motion.assents.values()}
    ]
    for motion in people.chance.sample(waiting, min(4, len(waiting))):
        people.say(voice, "motion.assent", {"motion": motion}, (motion,))


def _withdraw_assent(people: "People", voice: "Actor") -> None:
    me = voice.member.membership
    assents = sorted(
        a for m in voice.council.pending().motions.values() for a, (who, _) in m.assents.items() if who == me
    )
    if assents:
        assent = people.chance.choice(assents)
        people.say(voice, "motion.withdraw", {"assent": assent}, (assent,))


def _move_adoption(people: "People", voice: "Actor") -> None:
    version = _pick_version(people, voice)
    if version is not None:
        proposal = voice.council.discussion.proposal_of[version]
        adopted = voice.council.head.adopted.get(proposal)
        effect = {"kind": "adopt", "proposal": proposal, "version": version}
        _move(people, voice, effect | ({} if adopted is None else {"replaces": adopted.version}), (version,))


def _move_erasure(people: "People", voice: "Actor") -> None:
    version = _pick_version(people, voice)
    if version is not None:
        _move(people, voice, {"kind": "erase", "operation": version, "attachment": 0}, (version,))


def pick_other_member(people: "People", voice: "Actor") -> "tuple[SimulatedPerson, bytes] | None":
    """Return a random member other than the one who acts, and the id of her membership; None if there is no other.

    It is never the founder, who runs the tellers.
    """
    persons = voice.council.head.persons()
    others = [(who, persons[who.person.key]) for who in people.everybody[1:] if who.person.key in persons]
    others = [other for other in others if other[0] is not voice.who]
    return people.chance.choice(others) if others else None


def move_removal(people: "People", voice: "Actor", whom: "tuple[SimulatedPerson, bytes] | None" = None) -> None:
    target = whom or pick_other_member(people, voice)
    if target is not None:
        _move_and_gather_assents(people, voice, {"kind": "remove", "membership": target[1]})


def move_rekey(people: "People", voice: "Actor", whom: "tuple[SimulatedPerson, bytes] | None" = None) -> None:
    """Write a motion that gives new keys to a member who has lost hers.

    voice: the member who writes it.
    whom: the member who gets the keys; by default, a random one.
    """
    target = whom or pick_other_member(people, voice)
    if target is None:
        return
    other, membership = target
    old = other.person.key
    other.number += 1
    other.devices = 1
    people.hold(other.person.device_seed())
    effect = {"kind": "rekey", "membership": membership, "replaces": old, **other.person.enrolment(membership)}
    _move_and_gather_assents(people, voice, effect)


def _change_charter(people: "People", voice: "Actor") -> None:
    charter = {**voice.council.charter.data(), "purpose": f"purpose {people.acts}"}
    versions = list(ORDINARY_RULES)
    if newer := versions[versions.index(voice.council.charter.behaviour.version) + 1 :]:
        charter["rules"] = [newer[people.acts % len(newer)]]
    _move_and_gather_assents(
        people, voice, {"kind": "charter", "charter": charter, "replaces": voice.council.charter.digest()}
    )


def _replace_tellers(people: "People", voice: "Actor") -> None:
    """Write a motion to replace the tellers, by one at another place or by three, of whom one may be absent.

    voice: the member who writes it.
    """
    halls = people.simulation.halls
    chosen = halls if people.chance.random() < 0.5 else [people.chance.choice(halls)]
    effect = {
        "kind": "tellers",
        "profile": "1" if len(chosen) == 1 else "3-absence",
        "tellers": [Teller(hall).keys(voice.council.id) for hall in chosen],
        "replaces": voice.council.head.tellers_digest(),
    }
    _move_and_gather_assents(people, voice, effect)


# --- a member's own absence, devices and nodes ------------------------------------------------


def _toggle_absence(people: "People", voice: "Actor") -> None:
    people.say(voice, "member.return" if voice.member.absent else "member.absent", {})


def enrol_device(people: "People", voice: "Actor") -> None:
    who, member = voice.who, voice.member
    if member.person != who.person.key or len(member.devices) >= voice.council.charter.limits.devices:
        return
    secret = who.person.device_seed(who.devices)
    who.devices += 1
    device = people.hold(secret)
    message = enrolment_message(member.membership, member.person, device)
    body = {
        "membership": member.membership,
        "device": device,
        "grant": sign(who.person.seed, ENROLMENT_DOMAIN, message),
        "possession": sign(secret, POSSESSION_DOMAIN, message),
    }
    people.say(voice, "device.enrol", body)


def revoke_device(people: "People", voice: "Actor") -> None:
    member = voice.member
    if member.person != voice.who.person.key or len(member.devices) < 2:
        return
    device = people.chance.choice(sorted(member.devices))
    grant = sign(
        voice.who.person.seed, REVOCATION_DOMAIN, revocation_message(voice.council.id, member.membership, device)
    )
    people.say(voice, "device.revoke", {"membership": member.membership, "device": device, "grant": grant})


def _add_second_node(people: "People", voice: "Actor") -> None:
    """Add another node for the member who acts, which fetches the council from her first one and from the founder's."""
    who, simulation = voice.who, people.simulation
    if len(voice.member.nodes) >= 2 or who.home is simulation.hall:
        return
    name = f"{who.name}, node {who.nodes}"
    who.nodes += 1
    secret = Person(name).node_seed
    node = derive_public_key(secret)
    possession = sign(secret, NODE_DOMAIN, node_message(voice.member.membership, node))
    home = who.home.key

    def listed(id: bytes, draft: Draft) -> None:
        fresh = simulation.add_node(name, node)
        fresh.start()
        fresh.follow(Ticket((home, simulation.hall.key)))

    people.say(voice, "node.enrol", {"node": node, "possession": possession, "addresses": []}, then=listed)


def _revoke_node(people: "People", voice: "Actor") -> None:
    other_nodes = sorted(voice.member.nodes.keys() - {voice.who.home.key})
    if other_nodes and voice.who.home is not people.simulation.hall:
        people.say(voice, "node.revoke", {"node": people.chance.choice(other_nodes)})


def _leave(people: "People", voice: "Actor") -> None:
    if voice.who is people.everybody[0] or voice.member.person != voice.who.person.key:
        return
    grant = sign(voice.who.person.seed, LEAVE_DOMAIN, leave_message(voice.council.id, voice.member.membership))
    people.say(voice, "member.leave", {"grant": grant})
    if people.chance.random() < 0.5:
        wait = people.chance.uniform(60_000, 300_000)
        people.simulation.timeline.after(wait, lambda: people.come_back(voice.who))


ACTS: Final[dict[Act, float]] = {
    write_comment: 30,
    _open: 6,
    _amend_proposal: 6,
    _withdraw_proposal: 1,
    _erase_own_comment: 2,
    _assent: 40,
    _withdraw_assent: 2,
    _move_adoption: 4,
    _move_erasure: 0.5,
    move_removal: 0.6,
    move_rekey: 0.4,
    _change_charter: 0.2,
    _replace_tellers: 0.3,
    _toggle_absence: 2,
    enrol_device: 2,
    revoke_device: 1,
    _add_second_node: 1,
    _revoke_node: 0.5,
    _leave: 0.5,
}
"""Action of a member -> its relative frequency."""
