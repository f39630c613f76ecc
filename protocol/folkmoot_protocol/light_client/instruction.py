"""Instructions: a council's decisions on how its vote is cast in a ballot of its parent council."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from fractions import Fraction
from typing import Annotated, Any, Final

import msgspec

from ..codec import encode
from ..errors import Refusal
from ..ids import Digest, digest
from .epoch_record import Bytes32

__all__ = [
    "MAX_INSTRUCTIONS",
    "MAX_REASON_LENGTH",
    "AnswerBallot",
    "Instruction",
    "apply_instruction",
    "apply_lead",
    "check_instruction",
    "compute_standpoint_id",
    "read_answer_ballot",
]

MAX_INSTRUCTIONS: Final = 256
"""The maximum number of voting instructions that are stored for one council. The oldest are dropped first."""
MAX_CHOICES: Final = 2048
MAX_REASON_LENGTH: Final = 280
"""The maximum length of an instruction's reasons in characters. They stay in a signed record permanently."""
_Part = Annotated[int, msgspec.Meta(ge=1, le=1_000_000)]
Split = list[tuple[_Part, _Part, Any]]


class _InstructionEffect(msgspec.Struct, frozen=True):
    """An `Instruction` as an epoch records it, with the ids of the parent council and its ballot."""

    parent: Bytes32
    ballot: Bytes32
    split: Annotated[Split, msgspec.Meta(max_length=8)] = msgspec.field(default_factory=list)
    allowed: Annotated[list[Any], msgspec.Meta(max_length=16)] = msgspec.field(default_factory=list)
    why: Annotated[str, msgspec.Meta(max_length=MAX_REASON_LENGTH)] = ""
    alone: bool = False


@dataclass(frozen=True, slots=True)
class Instruction:
    """A council's decision on how its vote is cast in a ballot of its parent council.

    number: the number of the deciding council's epoch that contains the decision.
    split: `(share of the council's weight, choice)` for each part of its vote.
    allowed: if `split` is empty, the choices among which the council's delegate decides.
    why: the council's reasons.
    alone: True if the deciding council has member councils of its own and did not ask them.
    is_lead: True if the council has not decided this. It is the answer that leads among its members, or their tally.
    is_tally: True if `split` is the tally of its members' lists.
    units: a tally's `of`, which tells readers its size. No count uses it.
    """

    number: int
    split: tuple[tuple[Fraction, Any], ...]
    allowed: tuple[Any, ...]
    why: str = ""
    alone: bool = False
    is_lead: bool = False
    is_tally: bool = False
    units: int = field(default=0, compare=False)

    @property
    def choices(self) -> tuple[Any, ...]:
        """All choices in `split` and `allowed`."""
        return (*(choice for _, choice in self.split), *self.allowed)

    @property
    def word(self) -> str | None:
        """The choice that gets the council's whole vote, if that is a text such as `yes`."""
        if len(self.split) != 1:
            return None
        share, choice = self.split[0]
        return choice if share == 1 and isinstance(choice, str) else None


@dataclass(frozen=True, slots=True)
class AnswerBallot:
    """A ballot that would instruct its council's seat on `question`, the id of a ballot further up.

    split, why: as in the instruction that it would give. No answer is a vote for the opener's reasons.
    """

    question: bytes
    split: Split
    why: str

    def convert(self, answer: Instruction | None) -> Instruction | None:
        """Return a member council's answer to the question as its vote here. None unless it is one whole word."""
        if answer is None or answer.word is None:
            return None
        is_proposed = self.split == [(1, 1, answer.word)] and not self.why
        return replace(answer, split=((Fraction(1), "yes" if is_proposed else "no"),))


def read_answer_ballot(effect: object) -> AnswerBallot | None:
    """Return what a ballot with this effect would answer, or None unless it gives an instruction."""
    if not isinstance(effect, dict) or effect.get("kind") != "instruct":
        return None
    try:
        parsed = msgspec.convert(effect, _InstructionEffect, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError:
        return None
    return AnswerBallot(parsed.ballot, parsed.split, parsed.why)


def compute_standpoint_id(
    seat: bytes, epoch: bytes, question: bytes = b"", *, is_lead: bool = False, is_tally: bool = False
) -> Digest:
    """Return the id under which a ballot counts what a seat's council says in its epoch with this digest.

    question: the ballot further up, if the council's answer to that is counted. A trace thus shows which one was.
    is_lead, is_tally: whether its lead, or its tally, is counted.
    """
    if is_lead or is_tally:
        return digest(encode([seat, epoch, question, "tally" if is_tally else "lead"]))
    return digest(encode([seat, epoch, question] if question else [seat, epoch]))


def check_instruction(split: Split, allowed: list[Any]) -> Refusal | None:
    """Return why an instruction is invalid, or None. Exactly one of `split` and `allowed` must be non-empty.

    split: `(a, b, choice)` items, each of which gives the fraction a/b of the council's vote to `choice`.
    """
    if bool(split) is bool(allowed):
        return Refusal(
            "instruction", "an instruction has to say either how the seat votes, or what its delegate can choose."
        )
    if sum((Fraction(a, b) for a, b, _ in split), Fraction(0)) > 1:
        return Refusal("instruction", "the instruction distributes more than the seat's whole weight.")
    if len(encode([[list(part) for part in split], allowed])) > MAX_CHOICES:
        return Refusal("instruction", f"the choices in an instruction can have at most {MAX_CHOICES} bytes.")
    return None


def apply_instruction(
    before: Mapping[tuple[bytes, bytes], Instruction], number: int, effect: dict[str, Any]
) -> Mapping[tuple[bytes, bytes], Instruction]:
    """Return the instructions with the one in `effect` added, or `before` if it is not a valid instruction.

    before: `(parent council id, ballot id)` -> instruction.
    number: that of the epoch that records `effect`.
    """
    try:
        parsed = msgspec.convert(effect, _InstructionEffect, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError:
        return before
    if check_instruction(parsed.split, parsed.allowed) is not None:
        return before
    split = tuple((Fraction(a, b), choice) for a, b, choice in parsed.split)
    fields = (number, split, tuple(parsed.allowed), parsed.why, parsed.alone)
    return _drop_oldest({**before, (parsed.parent, parsed.ballot): Instruction(*fields)})


def apply_lead(
    before: Mapping[tuple[bytes, bytes], Instruction], number: int, effect: dict[str, Any]
) -> Mapping[tuple[bytes, bytes], Instruction]:
    """Return a council's leads after an effect of its epoch `number`.

    A `lead` with a valid `choice` sets one. Any other `lead`, and any `instruct`, ends that on its question.
    """
    parent = effect.get("parent")
    ballot = effect.get("ballot")
    if effect.get("kind") not in ("lead", "instruct") or type(parent) is not bytes or type(ballot) is not bytes:
        return before
    after = {key: lead for key, lead in before.items() if key != (parent, ballot)}
    if effect["kind"] == "lead" and "choice" in effect:
        whole = {"parent": parent, "ballot": ballot, "split": [[1, 1, effect["choice"]]]}
        after |= {key: replace(one, is_lead=True) for key, one in apply_instruction({}, number, whole).items()}
    return _drop_oldest(after)


def _drop_oldest(table: dict[tuple[bytes, bytes], Instruction]) -> dict[tuple[bytes, bytes], Instruction]:
    """Remove the oldest entry of a table that has one too many, and return the table."""
    if len(table) > MAX_INSTRUCTIONS:
        del table[min(table, key=lambda key: (table[key].number, key))]
    return table
