"""Sortition: seats by lot, with a share for every class if the charter says so.

``sortition/1``. Within a class every person is exactly as likely as any other, and so is
every set of them. The draw depends on the seed (`ties.compute_lot_seed`), the people's names and
the classes, never on the order in which they are listed. Anyone who has the seed can repeat it.

A class gets its share of the seats, rounded down. The remaining seats go one each to the
classes with the largest remainders. If these are equal, lots decide.
"""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction
from typing import Final

from ..errors import Malformed
from ..text import quote
from .elections import Result
from .ties import RandomStream

__all__ = ["ClassDraw", "Pool", "allocate_seats", "sortition"]

_DRAW_LABEL: Final = b"folkmoot/sortition/1/draw/"
_ROUNDING_LABEL: Final = b"folkmoot/sortition/1/rounding"


@dataclass(frozen=True, slots=True)
class Pool:
    """The input of a draw by lot: the people who can be drawn, and how many of them to draw (``seats``).

    ``people``: distinct names or ids.
    ``classes``: the class of each person, such as tenants, in the order of ``people``. Empty if there are no quotas.
    ``shares``: each class's name and its fraction of the seats, adding up to 1. Empty if there are no quotas.
    """

    people: tuple[str, ...]
    seats: int
    classes: tuple[str, ...] = ()
    shares: tuple[tuple[str, Fraction], ...] = ()

    def __post_init__(self) -> None:
        if len(set(self.people)) != len(self.people):
            raise Malformed("sortition.twice", "Someone is in the pool twice; list everyone once.")
        if not 1 <= self.seats <= len(self.people):
            raise Malformed(
                "sortition.seats", f"{self.seats} people cannot be drawn from a pool of {len(self.people)}."
            )
        if not self.shares:
            if self.classes:
                raise Malformed(
                    "sortition.shares", "The people have classes, but no class has a share; add the shares."
                )
            return
        if len(self.classes) != len(self.people):
            raise Malformed("sortition.classes", "Not everyone in the pool has a class; give each exactly one.")
        names = [name for name, _ in self.shares]
        if len(set(names)) != len(names) or not set(self.classes) <= set(names):
            raise Malformed("sortition.classes", "Every class that people are in must have exactly one share.")
        if any(share < 0 for _, share in self.shares) or sum(share for _, share in self.shares) != 1:
            raise Malformed("sortition.shares", "The shares of the classes must be 0 or more and add up to exactly 1.")


@dataclass(frozen=True, slots=True)
class ClassDraw:
    """The result of drawing seats by lot within one class of people, such as tenants.

    ``name``: the name of the class, or empty if there are no quotas.
    ``share``, ``seats``: the fraction and the number of seats that it gets.
    ``order``: its people in the order drawn. The first ``seats`` get the seats, and the others are substitutes.
    """

    name: str
    share: Fraction
    seats: int
    order: tuple[int, ...]


def sortition(pool: Pool, *, seed: bytes) -> Result[ClassDraw]:
    """Choose ``pool.seats`` people by lot, with the rule ``sortition/1``.

    If the pool is divided into classes, such as tenants and owners, each class gets its share of the seats. Classes are
    drawn in ascending order of name. Raises `Malformed` if a class has fewer people than seats.

    ``seed``: determines the draw; from `ties.compute_lot_seed`.
    """
    shares = sorted(pool.shares) or [("", Fraction(1))]
    classes = pool.classes or ("",) * len(pool.people)
    draws: list[ClassDraw] = []
    for (name, share), seats in zip(shares, allocate_seats(shares, pool.seats, seed), strict=True):
        people = [person for person, class_name in enumerate(classes) if class_name == name]
        if len(people) < seats:
            raise Malformed(
                "sortition.class", f"Class {quote(name)} has {len(people)} people for {seats} seats; change its share."
            )
        remaining = sorted(people, key=pool.people.__getitem__)
        stream = RandomStream(seed, _DRAW_LABEL + name.encode())
        order: list[int] = []
        while remaining:
            drawn = stream.below(len(remaining))
            remaining[drawn], remaining[-1] = remaining[-1], remaining[drawn]
            order.append(remaining.pop())
        draws.append(ClassDraw(name, share, seats, tuple(order)))
    elected = tuple(person for draw in draws for person in draw.order[: draw.seats])
    return Result("sortition/1", elected, (), tuple(draws))


def allocate_seats(shares: list[tuple[str, Fraction]], seats: int, seed: bytes) -> list[int]:
    """Divide ``seats`` among classes of people by the largest remainder method, and return each class's number.

    ``shares``: each class's name and its fraction of the seats. The result has the same order.
    ``seed``: decides by lot between equal remainders.
    """
    exact = [share * seats for _, share in shares]
    allocated = [int(claim // 1) for claim in exact]
    stream = RandomStream(seed, _ROUNDING_LABEL)
    remaining = list(range(len(shares)))
    for _ in range(seats - sum(allocated)):
        largest = max(exact[i] - allocated[i] for i in remaining)
        tied = [i for i in remaining if exact[i] - allocated[i] == largest]
        chosen = tied[stream.below(len(tied))] if len(tied) > 1 else tied[0]
        remaining.remove(chosen)
        allocated[chosen] += 1
    return allocated
