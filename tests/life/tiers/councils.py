"""Councils of any tier on the real engine, and the simulation's own record of who represents them."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from folkmoot_protocol.council.charter import FEDERATION_NOTICE
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from tests.life.busy.councils import BusyCouncil
from tests.support.councils.real_charters import HOUR
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Person, template_charter


class Term(NamedTuple):
    """A delegate, the number of her key in the parent, and the end of her mandate in ms."""

    who: Person
    device: int
    until: int


class Tier(BusyCouncil):
    """A commune of `size` people, or a federation of the councils `below`, which have `days` to answer it.

    reviewer: a commune that reviews its texts. It has a seat without a vote, and is not among those `below`.
    term: its delegate in `above`, as people decided. It is never read from a log.
    terms: all that it ever had.
    second_seats: the seats here of councils that are also further down.
    """

    def __init__(self, name: str, *below: "Tier", size: int = 0, days: int = 7, reviewer: "Tier | None" = None) -> None:
        limits = {"min": size or len(below) + bool(reviewer), "max": 12, "reason": "a test"}
        endorsement = {"threshold": ["at_least", 2, 3], "notice": days * 86_400}
        terms = {"durations": {"notice": FEDERATION_NOTICE}, "endorsement": endorsement} if below else {}
        if reviewer:
            terms["check"] = {"council": reviewer.id, "stay": days * 86_400, "questions": 2}
        super().__init__(name, template_charter("federation" if below else "commune", name, "", size=limits, **terms))
        world = self.world
        self.below = below
        self.reviewer = reviewer
        self.seat = b""
        self.second_seats = dict[bytes, Tier]()
        self.above: Tier | None = None
        self.term: Term | None = None
        self.terms = list[Term]()
        self.people = [Person(f"{name} {number}") for number in range(size)]
        for person in self.people[1:]:
            request = world.request(world.invite(world.founder), person, named=True)
            world.move(world.founder, {"kind": "admit", "request": request}, (request,))
        world.epoch(world.clock)
        for child in self.list_seated():
            child.above = self
        for child in below:
            self.people += child.people

    def list_seated(self) -> Sequence["Tier"]:
        return (*self.below, self.reviewer) if self.reviewer else self.below

    def walk(self) -> Iterator["Tier"]:
        """Yield all councils below, each before its parent, and then this one."""
        for child in self.list_seated():
            yield from child.walk()
        yield self

    def list_communes(self) -> list["Tier"]:
        return [one for child in self.below for one in child.list_communes()] or [self]

    def list_above(self) -> list["Tier"]:
        return [] if self.above is None else [self.above, *self.above.list_above()]

    def list_acting(self) -> Sequence[Person]:
        """List a commune's members, or those who have an unbroken chain of mandates up to a federation."""
        return [*filter(None, (one.find_delegate() for one in self.below))] if self.below else self.people

    def has_everyone(self) -> bool:
        """Return whether each member council has a delegate, whose term does not end within hours."""
        return all(one.find_delegate() and one.term.until > self.world.clock + 6 * HOUR for one in self.below)

    def find_delegate(self) -> Person | None:
        term = self.term
        return term.who if term and term.until >= self.world.clock and term.who in self.list_acting() else None

    def set_term(self, term: Term | None) -> None:
        """Record a new delegate or a recall. The mandates that rested on the old term end for good."""
        old, self.term, upper = self.term, term, self.above.term
        if term:
            self.terms.append(term)
            self.above.devices[term.who.key] = term.device
        if old and upper and upper.who == old.who and not (term and term.who == old.who and term.until >= upper.until):
            self.above.set_term(None)

    def carry(self) -> None:
        """Deliver the member councils' decisions and report their answers, as their nodes do."""
        world = self.world
        for child in self.list_seated():
            if child.seat in self.council.head.seats:
                carry_all(world, child.world, child.seat)
        for seat in self.second_seats.keys() & self.council.head.seats.keys():
            carry_all(world, self.second_seats[seat].world, seat)
        self.run_teller()
        for ballot, seat in list(list_unreported_standpoints(self.council, world.clock)):
            world.insert(world.draft(world.teller.seed, "seat.tell", {"ballot": ballot, "seat": seat}, (ballot,)))
