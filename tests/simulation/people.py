"""Simulated people: they talk, invite, decide, join and leave, based on what their own nodes have received."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft
from tests.support.councils.small_councils import Person, seed

from .member_actions import ACTS, Act, move_rekey, move_removal, write_comment
from .node import Node, Ticket

if TYPE_CHECKING:
    from .simulation import Simulation

__all__ = ["Actor", "People", "SimulatedPerson", "is_enrolled"]


@dataclass(slots=True)
class SimulatedPerson:
    """A simulated person and her node.

    number: how often she has received new keys.
    devices: how many devices she has had with her current keys.
    """

    name: str
    home: Node
    number: int = 0
    devices: int = 1
    nodes: int = 1

    @property
    def person(self) -> Person:
        return Person(self.name, self.number)


def is_enrolled(council: Council, device: bytes) -> bool:
    """Return whether a device belongs to a current member of the council."""
    return any(device in member.devices for member in council.head.members.values())


@dataclass(frozen=True, slots=True)
class Actor:
    """A simulated person who can act now: her node lists her as a member, and she has a device with
    which she can sign.
    """

    who: SimulatedPerson
    council: Council
    member: Member
    device: bytes
    """The seed of the device with which she signs."""


class People:
    """Everyone who is, was or may become a member of the simulated council."""

    def __init__(self, simulation: "Simulation") -> None:
        self.simulation = simulation
        self.chance = simulation.chance
        self.everybody: list[SimulatedPerson] = []
        self.devices: dict[bytes, bytes] = {}
        """Device key -> its seed."""
        self.invitations = 0
        self.acts = 0
        self.silent = False

    def add(self, who: SimulatedPerson) -> SimulatedPerson:
        """Add a person to the simulation, and return her."""
        self.everybody.append(who)
        self.hold(who.person.device_seed())
        return who

    def hold(self, device: bytes) -> bytes:
        """Store the seed of a device, and return its public key."""
        key = derive_public_key(device)
        self.devices[key] = device
        return key

    def voice(self, who: SimulatedPerson) -> Actor | None:
        """Return an object with which someone can act as a member now, or None if she cannot."""
        council = who.home.council
        if council is None:
            return None
        persons = council.head.persons()
        # A motion may give her new keys of which her node has not heard yet, or never will.
        for number in range(who.number, -1, -1):
            membership = persons.get(Person(who.name, number).key)
            if membership is not None:
                member = council.head.members[membership]
                held = sorted(member.devices & self.devices.keys())
                return Actor(who, council, member, self.devices[self.chance.choice(held)]) if held else None
        return None

    def act(self) -> None:
        """Let a random member act whose node is running."""
        (action,) = self.chance.choices(list(ACTS), list(ACTS.values()))
        for who in self.chance.sample(self.everybody, len(self.everybody)):
            if self.voice(who) is not None:
                self._act(who, action)
                return

    def _act(self, who: SimulatedPerson, action: Act) -> None:
        voice = self.voice(who)
        if voice is not None and not self.silent:
            action(self, voice)

    def expel(self) -> None:
        """Cut two members off from the network while the others remove one of them, who keeps writing, or rekey her."""
        simulation, chance = self.simulation, self.chance
        mover = self.voice(self.everybody[0])
        candidates = [who for who in self.everybody if who.home is not simulation.hall and self.voice(who) is not None]
        if self.silent or mover is None or not simulation.hall.up or len(candidates) < 4:
            return
        victim, friend = chance.sample(candidates, 2)
        persons = mover.council.head.persons()
        if victim.person.key not in persons:
            return
        homes = [victim.home.key, friend.home.key]
        simulation.network.part(homes)
        simulation.timeline.after(chance.uniform(120_000, 240_000), lambda: simulation.network.join(homes))
        for _ in range(3):
            simulation.timeline.after(chance.uniform(1_000, 90_000), lambda: self._act(victim, write_comment))
        (move_removal if chance.random() < 0.7 else move_rekey)(self, mover, (victim, persons[victim.person.key]))
        if chance.random() < 0.5:
            simulation.timeline.after(chance.uniform(120_000, 400_000), lambda: self.come_back(victim))

    def agree(self, who: SimulatedPerson, motion: bytes) -> None:
        """Let someone agree to a motion, if her node has received it."""
        voice = self.voice(who)
        if voice is not None and not self.silent and motion in voice.council.pending().motions:
            self.say(voice, "motion.assent", {"motion": motion}, (motion,))

    def say(
        self,
        voice: Actor,
        kind: str,
        body: dict[str, Any],
        needs: tuple[bytes, ...] = (),
        contents: tuple[Content, ...] = (),
        then: Callable[[bytes, Draft], None] = lambda id, draft: None,
    ) -> None:
        """Write an operation as a member.

        needs: the operations to which it refers. contents: its attachments. then: is called with its id and its draft
        once it is on disk.
        """
        simulation = self.simulation
        home = voice.who.home
        council = voice.council
        if home.council is not council or not is_enrolled(council, derive_public_key(voice.device)):
            return  # the node has restarted since, or the device was revoked
        heads = council.draft(needs)
        if not isinstance(heads, Heads):
            return  # the operation that she refers to is no longer kept
        now = simulation.timeline.now + simulation.skew(home)
        draft = Draft(council.id, derive_public_key(voice.device), heads.depth, heads.deps, now, kind, body, contents)
        envelope = draft.signed(voice.device)
        id = envelope.operation.id
        self.acts += 1

        def acknowledged() -> None:
            simulation.acknowledged[id] = home, draft.author
            then(id, draft)

        home.take(envelope, acknowledged)
        simulation.saying(home)

    # --- joining ----------------------------------------------------------------------------

    def come(self, name: str, shared: bool) -> None:
        """Let a new person get an invitation code from a member and ask to join.

        shared: whether she uses the founder's node, and not her own.
        """
        simulation = self.simulation
        if self.silent or any(who.name == name for who in self.everybody):
            return
        simulation.timeline.after(20_000, lambda: self.come(name, shared))  # in case this attempt fails

        def invited(secret: bytes, invitation: bytes, draft: Draft, host: Actor) -> None:
            if all(who.name != name for who in self.everybody):
                home = simulation.hall if shared else simulation.add_node(name, Person(name).node)
                who = self.add(SimulatedPerson(name, home))
                if not shared:
                    home.start()
                self._ask(who, 0, secret, invitation, draft.depth, host)

        self._invite(invited)

    def come_back(self, who: SimulatedPerson) -> None:
        """Let a former member ask to join again, with a new device, since no device can be registered twice."""

        def invited(secret: bytes, invitation: bytes, draft: Draft, host: Actor) -> None:
            if who.person.key not in host.council.head.persons() and who.home.up:
                self.hold(who.person.device_seed(who.devices))
                who.devices += 1
                self._ask(who, who.devices - 1, secret, invitation, draft.depth, host)

        if not self.silent:
            self._invite(invited)

    def _invite(self, then: Callable[[bytes, bytes, Draft, Actor], None]) -> None:
        """Let a member create an invitation.

        then: is called with the secret in the invitation code, the id of the invitation, its draft, and the member who
        wrote it.
        """
        voices = [v for v in map(self.voice, self.chance.sample(self.everybody, min(8, len(self.everybody)))) if v]
        voices = [v for v in voices if v.who.home.up and v.council.entitled(v.who.home.key)]
        if not voices:
            return
        self.invitations += 1
        secret = seed("invitation", self.invitations)
        body = {"key": derive_public_key(secret), "uses": self.chance.choice((1, 1, 5))}
        host = voices[0]
        self.say(host, "council.invite", body, then=lambda id, draft: then(secret, id, draft, host))

    def _ask(
        self, who: SimulatedPerson, device: int, secret: bytes, invitation: bytes, depth: int, host: Actor
    ) -> None:
        """Let `who` ask to join the council, on her own node or on the founder's.

        device: the number of her device. secret: the one in her invitation code. invitation, depth: the id of the
        invitation, and its depth in the log. host: the member who invited her.
        """
        simulation, person = self.simulation, who.person
        body: dict[str, Any] = person.enrolment(invitation, device)
        if who.home is not simulation.hall:
            body |= person.listing(invitation)
        now = simulation.timeline.now + simulation.skew(who.home)
        author = derive_public_key(secret)
        draft = Draft(simulation.council, author, depth + 1, (invitation,), now, "council.request", body)
        envelope = draft.signed(secret)
        if who.home is simulation.hall:
            simulation.bring(who.home, envelope)
        else:
            nodes = tuple(dict.fromkeys((host.who.home.key, simulation.hall.key)))
            who.home.follow(Ticket(nodes, envelope.encode()))
