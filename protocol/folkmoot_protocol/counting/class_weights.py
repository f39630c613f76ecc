"""The weight of one vote if each class of voters has a fixed share of all votes."""

from collections.abc import Mapping
from fractions import Fraction

from ..errors import Malformed
from ..text import quote

__all__ = ["compute_person_weights"]


def compute_person_weights(people: Mapping[str, int], shares: Mapping[str, Fraction]) -> dict[str, Fraction]:
    """Map each class of voters, such as workers, to the weight of one person's vote that gives the class its share.

    The weight is the class's share times the number of all eligible voters, divided by the number in the class. So the
    average weight is 1. A class only has its full share if all its people vote.

    ``people``: the number of eligible voters in each class.
    ``shares``: each class's fraction of all votes, adding up to 1.
    """
    if set(people) != set(shares):
        unmatched = sorted(set(people) ^ set(shares))
        raise Malformed(
            "classes.names", f"The class {quote(unmatched[0])} has people but no share, or a share but no people."
        )
    if any(share <= 0 for share in shares.values()) or sum(shares.values()) != 1:
        raise Malformed("classes.shares", "The shares of the classes must be above 0 and add up to exactly 1.")
    if any(count < 1 for count in people.values()):
        raise Malformed("classes.empty", "A class without members has a share; give it to the others.")
    roll = sum(people.values())
    return {name: shares[name] * roll / people[name] for name in sorted(people)}
