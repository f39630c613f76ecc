"""Councils on the real engine, with honest tellers and one clock. Only the simulation knows who is still there."""

from collections.abc import Sequence
from typing import Final

from folkmoot.engine.councils.voters_decide import build_voters_terms
from folkmoot.formats.parsing.durations import DEFAULT_TERM_SECONDS
from folkmoot_protocol.council.charter import FEDERATION_NOTICE, Charter
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.endorsement import build_endorsement_question
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.support.councils.real_charters import HOUR, TimedWitness, build_setup_charter
from tests.support.councils.restored_councils import carry_all, replace_teller
from tests.support.councils.small_councils import Person, Teller, World, attachment, template_charter
from tests.support.federations.federations import build_mandate, decide, submit_application
from tests.vectors.council_histories import run_tellers

__all__ = ["TERM", "BusyCommune", "BusyCouncil", "BusyFederation"]

TERM: Final = 1000 * DEFAULT_TERM_SECONDS
_MINUTE: Final = 60_000


class BusyCouncil:
    """A council with one teller. devices: by a person's key, the number of the device that signs here, if not 0."""

    def __init__(self, name: str, charter: Charter) -> None:
        self.name, self.world = name, World(Person(f"{name} 0"), charter, (Teller(name),), named=True)
        self.council, self.devices = self.world.council, dict[bytes, int]()
        self.id = format_operation_id(self.council.id)
        self._start_teller()

    def _start_teller(self) -> None:
        self._tellers = [TellerTasks(self.council, self.world.teller.seed, TimedWitness(self.world))]

    def get_device(self, who: Person) -> int:
        return self.devices.get(who.key, 0)

    def run_teller(self, span: int = _MINUTE) -> None:
        """Let the teller work for `span` ms."""
        run_tellers(self.world, self._tellers, span // 1000)


class BusyCommune(BusyCouncil):
    """A council of people, with the usual rules or with *Those who vote decide*.

    remaining: the members who would answer a telephone call.
    gone: the memberships of the others.
    rescued: the digest of the epoch in which its members last replaced the teller.
    """

    def __init__(self, name: str, size: int, *, voters_decide: bool) -> None:
        terms = build_voters_terms() if voters_decide else {}
        super().__init__(
            name, template_charter("commune", name, "", size=build_setup_charter(size).data()["size"], **terms)
        )
        self.remaining = [Person(f"{name} {number}") for number in range(size)]
        self.gone, self.seat, self.rescued = list[bytes](), b"", b""
        self.voters_decide, world = voters_decide, self.world
        invitation = world.invite(world.founder, size)
        for person in self.remaining[1:]:
            request = world.request(invitation, person, named=True)
            world.move(world.founder, {"kind": "admit", "request": request}, (request,))
        world.epoch(world.clock)
        assert len(self.council.head.members) == size

    def lose(self, people: Sequence[Person]) -> None:
        """Let these members move away without signing anything."""
        self.gone += [self.council.head.persons()[who.key] for who in people]
        self.remaining = [who for who in self.remaining if who not in people]

    def list_gone(self) -> list[bytes]:
        """List those who have moved away and are still members."""
        return [who for who in self.gone if who in self.council.head.members]

    def rescue(self) -> None:
        """Replace the teller by the signatures of all who remain, who have to be enough."""
        replace_teller(self.world, self.remaining, f"{self.name} after {self.council.head.number}")
        assert self.council.head.tellers[0].key == self.world.teller.key
        self.rescued = self.council.head.digest
        self._start_teller()


class BusyFederation(BusyCouncil):
    """A federation with the rules that the pages give it, after its founder has handed over."""

    def __init__(self, communes: Sequence[BusyCommune]) -> None:
        endorsement = {"threshold": ["at_least", 2, 3], "notice": 7 * 86_400}
        terms = {"durations": {"notice": FEDERATION_NOTICE}, "endorsement": endorsement}
        super().__init__("Valley", template_charter("federation", "Valley", "", **terms))
        self.communes, world = communes, self.world
        for commune in communes:
            child, term = commune.world, {"since": commune.world.clock, "until": commune.world.clock + TERM}
            self.devices[child.founder.key] = 1
            decide(child, commune.remaining, {"kind": "join", "parent": self.council.id})
            decide(child, commune.remaining, build_mandate(child, world, child.founder, device=1, **term))
            commune.seat = submit_application(world, world.founder, child)
            world.move(world.founder, {"kind": "seat", "application": commune.seat}, (commune.seat,))
        leave(world, world.founder)
        self.run_teller()
        assert len(self.council.head.seats) == len(self.council.head.members) == len(communes)

    def list_awake(self) -> list[BusyCommune]:
        """List the communes in which someone remains."""
        return [one for one in self.communes if one.remaining]

    def is_unheard(self, commune: BusyCommune) -> bool:
        """Return whether a commune's seat still follows a teller that the commune has replaced."""
        return self.council.head.seats[commune.seat].tellers[0][0] != commune.world.teller.key

    def needs_suspension(self, commune: BusyCommune) -> bool:
        """Return whether a commune has a vote, although too few remain for it to answer."""
        has_vote = self.council.head.members[commune.seat].has_vote
        left, roll = len(commune.remaining), len(commune.council.head.members)
        return has_vote and (5 * left < roll if commune.voters_decide else 2 * left <= roll)

    def find_delegate(self, commune: BusyCommune) -> Person | None:
        """Return the person whom a commune has chosen, unless she is gone or her term is over."""
        mandate = commune.council.head.mandates.get(self.council.id)
        if mandate is None or mandate.until <= commune.world.clock:
            return None
        return next((who for who in commune.remaining if who.key in dict(mandate.delegates)), None)

    def list_delegates(self) -> list[Person]:
        """List the remaining delegates whose signatures count here now."""
        seats = ((self.find_delegate(one), self.council.head.members[one.seat]) for one in self.communes)
        return [
            who
            for who, member in seats
            if who and who.device(self.get_device(who)) in member.devices
            if member.has_vote and member.seat.speaks(self.world.clock)
        ]

    def list_unasked(self) -> list[bytes]:
        """List what waits for the communes, without the texts that they have returned."""
        head = self.council.head
        return [*head.pending, *(head.adopted[id].version for id, text in head.referred.items() if not text.returned)]

    def ask_communes(self, subject: bytes) -> bytes:
        """Open the ballot that a teller's node opens on a waiting decision, and return its id."""
        world, rules = self.world, self.council.charter.endorsement
        question = build_endorsement_question(rules)
        body = {
            "title": 0,
            "epoch": self.council.head.digest,
            "endorses": subject,
            "question": {"rule": question.rule, "settings": dict(question.settings)},
            "deadline": world.clock + 1000 * rules.notice + HOUR,
        }
        envelope = world.draft(world.teller.seed, "ballot.open", body, contents=(attachment("Do we endorse it?"),))
        world.insert(envelope)
        self.run_teller()
        assert self.council.ballot_box.ballots[envelope.operation.id].accepted()
        return envelope.operation.id

    def carry(self) -> None:
        """Deliver the communes' decisions and report their answers, as their nodes do."""
        world = self.world
        for commune in self.communes:
            carry_all(world, commune.world, commune.seat)
        self.run_teller()
        for ballot, seat in list(list_unreported_standpoints(self.council, world.clock)):
            world.insert(world.draft(world.teller.seed, "seat.tell", {"ballot": ballot, "seat": seat}, (ballot,)))
