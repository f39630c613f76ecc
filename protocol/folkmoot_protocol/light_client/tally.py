"""Tallies: how a council's vote in a ballot above is shared among the lists that its members gave (7.14, 15.4).

A *list* is a choice that is an array and is not empty, such as ticks, grades or a ranking.
"""

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Annotated, Any, Final

import msgspec

from ..codec import MAX_DEPTH, decode, encode
from .epoch_record import Bytes32
from .instruction import MAX_INSTRUCTIONS, Instruction

__all__ = ["MAX_TALLIES", "MAX_TALLY_SIZE", "SEAT_UNITS", "STV_SCALE", "Tally", "apply_tally", "is_list"]

MAX_TALLIES: Final = MAX_INSTRUCTIONS
"""The maximum number of tallies that are stored for one council. The oldest are dropped first."""
MAX_TALLY_SIZE: Final = 32_768
"""The maximum size of a tally's encoded `parts`, in bytes."""
SEAT_UNITS: Final = 720_720
"""The units of one part in a council with seats. Every number up to 16 divides it."""
STV_SCALE: Final = 1000
"""The factor of all weights in a count by the single transferable vote, where seats can share their votes."""

_MAX_LIST_DEPTH: Final = MAX_DEPTH - 5
"""How deep a list can be nested inside an epoch's record. A lead has room for two more levels."""

_Units = Annotated[int, msgspec.Meta(ge=1, le=1 << 32)]
_List = Annotated[list[Any], msgspec.Meta(min_length=1)]


class _TallyEffect(msgspec.Struct, frozen=True):
    """A `Tally` as an epoch records it, with the ids of the parent council and of the ballot."""

    parent: Bytes32
    ballot: Bytes32
    parts: Annotated[list[tuple[_Units, _List]], msgspec.Meta(min_length=1)]
    of: _Units


@dataclass(frozen=True, slots=True)
class Tally:
    """A council's vote, shared among lists.

    number: the number of the council's epoch that records it.
    parts: each encoded list -> how many units of the vote it gets.
    of: the number of units in the whole vote. Those that no list gets are no vote.
    counted: the ids behind the entry's digest `counted`. Only the council's own table has them.
    origins: where each of these parts comes from: an answer's id, or a council with the number of its epoch.
    repeats: how many entries in a row have only changed `counted`.
    """

    number: int
    parts: Mapping[bytes, int]
    of: int
    counted: tuple[bytes, ...] = field(default=(), compare=False)
    origins: frozenset[bytes | tuple[bytes, int]] = field(default=frozenset(), compare=False)
    repeats: int = field(default=0, compare=False)

    def map_shares(self) -> dict[bytes, Fraction]:
        """Map each encoded list to its share of the council's vote."""
        return {choice: Fraction(units, self.of) for choice, units in self.parts.items()}

    def build_instruction(self, is_accepted: Callable[[bytes], bool] = lambda encoded: True) -> Instruction:
        """Return the tally as a vote. The shares of the encoded lists that are not accepted are lost."""
        shares = self.map_shares().items()
        split = tuple((share, decode(choice, MAX_TALLY_SIZE)) for choice, share in shares if is_accepted(choice))
        return Instruction(self.number, split, (), is_lead=True, is_tally=True, units=self.of)


def is_list(choice: object) -> bool:
    """Return whether a choice can have a share in a tally. Programs abstain with an empty array."""
    return isinstance(choice, list) and bool(choice) and _measure_depth(choice) <= _MAX_LIST_DEPTH


def _measure_depth(value: object) -> int:
    if not isinstance(value, list | dict):
        return 0
    return 1 + max(map(_measure_depth, value.values() if isinstance(value, dict) else value), default=0)


def apply_tally(
    before: Mapping[tuple[bytes, bytes], Tally], number: int, effect: Mapping[str, Any]
) -> Mapping[tuple[bytes, bytes], Tally]:
    """Return a council's tallies after an effect of its epoch `number`.

    A valid `tally` sets one. Any other `tally` ends that on its question, as does an `instruct`, unless delegates gave
    it alone.
    """
    parent = effect.get("parent")
    ballot = effect.get("ballot")
    is_tally = effect.get("kind") == "tally"
    is_decision = effect.get("kind") == "instruct" and effect.get("alone") is not True
    if not (is_tally or is_decision) or type(parent) is not bytes or type(ballot) is not bytes:
        return before
    if is_decision and (parent, ballot) not in before:
        return before  # The links of later epochs then share one table.
    after = dict(before)
    after.pop((parent, ballot), None)
    if is_tally and (tally := _read_tally(number, effect)) is not None:
        after[parent, ballot] = tally
    if len(after) > MAX_TALLIES:
        del after[min(after, key=lambda key: (after[key].number, key))]
    return after


def _read_tally(number: int, effect: Mapping[str, Any]) -> Tally | None:
    try:
        parsed = msgspec.convert(effect, _TallyEffect, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError:
        return None
    parts = Counter[bytes]()
    for units, choice in parsed.parts:
        parts[encode(choice)] += units
    if parts.total() > parsed.of or len(encode(effect["parts"])) > MAX_TALLY_SIZE:
        return None
    return Tally(number, dict(parts), parsed.of)
