"""The fields of a ballot's question. Reading or signing one does not load the counting rules."""

from typing import Annotated, Any

import msgspec

__all__ = ["BallotQuestion"]


_Option = Annotated[str, msgspec.Meta(min_length=1, max_length=200)]


class BallotQuestion(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The question of a ballot: its options, and how the votes are counted.

    rule: the versioned name of the counting rule, such as `score/1`.
    seats: how many options are to be elected.
    settings: the rule's parameters. `quorum`, `threshold` and `block_threshold` are `["at_least", a, b]` or
        `["more_than", a, b]`, for the fraction a/b. `best` is the best grade. `budget` and `costs` are whole numbers.
        For drawing lots, `classes` has the class of each option, and `shares` has `[class, a, b]` for a class that gets
        a/b of the seats. Other keys depend on the rule.
    """

    rule: Annotated[str, msgspec.Meta(min_length=1, max_length=60)]
    options: Annotated[list[_Option], msgspec.Meta(max_length=100)] = msgspec.field(default_factory=list)
    seats: Annotated[int, msgspec.Meta(ge=1, le=500)] = 1
    settings: Annotated[dict[str, Any], msgspec.Meta(max_length=16)] = {}
