"""Classes of members. A ballot can require a majority in each class, or give each a share of all votes.

Classes are defined by a charter or by the operation that opens a ballot. One class names no members: everyone else
belongs to it, including new members.
"""

from collections.abc import Mapping
from fractions import Fraction
from typing import Annotated, Any, Literal

import msgspec

from ..counting.class_weights import compute_person_weights
from ..errors import Malformed
from ..ids import Membership, format_operation_id
from ..text import is_blank

__all__ = ["Class", "Classes", "Division", "check_classes", "compute_class_weights", "divide_roll"]

Part = Annotated[int, msgspec.Meta(ge=1, le=1_000_000)]


class Class(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A group of members whose votes are counted or weighted together, such as the workers in a cooperative.

    members: their ids as text, sorted.
    share: the fraction of all votes that the class has, `[a, b]` for a/b.
    """

    name: Annotated[str, msgspec.Meta(min_length=1, max_length=60)]
    members: Annotated[list[Annotated[str, msgspec.Meta(max_length=80)]], msgspec.Meta(max_length=500)] = msgspec.field(
        default_factory=list
    )
    share: Annotated[list[Part], msgspec.Meta(min_length=2, max_length=2)] | None = None


class Classes(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A division of the members into classes, such as workers and users, for counting votes.

    by: `each` if a question also needs a majority in every class, or `shares` if each class has a fixed share of the
        votes.
    of: the classes, ascending by name.
    """

    by: Literal["each", "shares"]
    of: Annotated[list[Class], msgspec.Meta(min_length=2, max_length=12)]


Division = Mapping[str, frozenset[Membership]]
"""The members divided into classes: the name of a class -> its members."""


def check_classes(classes: Classes) -> None:
    """Raise `Malformed` (`charter-classes`) if a division of the members into voting classes is invalid.

    For example, a member is in two classes, or the classes' shares of the votes do not add up to 1.
    """
    names = [group.name for group in classes.of]
    if names != sorted(set(names)) or any(is_blank(name) for name in names):
        raise Malformed("charter-classes", "classes need different names, in alphabetical order.")
    if sum(1 for group in classes.of if not group.members) != 1:
        raise Malformed(
            "charter-classes", "exactly one class has to be without named members, so that everyone else is in it."
        )
    members = [member for group in classes.of for member in group.members]
    if len(set(members)) != len(members) or any(group.members != sorted(group.members) for group in classes.of):
        raise Malformed("charter-classes", "someone is in two classes, or the members of a class are out of order.")
    shares = [Fraction(*group.share) for group in classes.of if group.share is not None]
    if classes.by == "each" and shares:
        raise Malformed("charter-classes", "if each class needs a majority, classes cannot have shares.")
    if classes.by == "shares" and (len(shares) != len(names) or sum(shares) != 1):
        raise Malformed("charter-classes", "every class needs a share, and the shares have to add up to exactly 1.")


def divide_roll(classes: Classes, roll: Mapping[Membership, Any]) -> Division:
    """Map the name of each voting class, such as workers, to its members, in order of the names.

    Members whom no class lists belong to the one that lists no members. A class may be empty.

    roll: the members to divide.
    """
    class_of = {member: group.name for group in classes.of for member in group.members}
    default = next(group.name for group in classes.of if not group.members)
    division: dict[str, set[Membership]] = {group.name: set() for group in classes.of}
    for membership in roll:
        division[class_of.get(format_operation_id(membership), default)].add(membership)
    return {name: frozenset(members) for name, members in division.items()}


def compute_class_weights(classes: Classes, division: Division) -> dict[Membership, Fraction]:
    """Return the weight of each member's vote, so that each class (such as workers) has its fixed share of all votes.

    division: class name -> its members, at least one. If a class is missing, the others divide its share among them.
    """
    shares = {
        group.name: Fraction(*group.share) for group in classes.of if group.share is not None and group.name in division
    }
    total = sum(shares.values())
    shares = {name: share / total for name, share in shares.items()}
    weights = compute_person_weights({name: len(members) for name, members in division.items()}, shares)
    return {membership: weights[name] for name, members in division.items() for membership in members}
