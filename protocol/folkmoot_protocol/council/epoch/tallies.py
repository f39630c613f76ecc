"""Share a council's vote above equally among the lists that its members give (7.14).

Each member has at most one *part*, which consists of shares for lists. A person gives all of it to her answer. A seat
passes on what its own council has recorded, so a middle tier adds up its member councils without a ballot.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Set
from dataclasses import replace
from fractions import Fraction
from heapq import heapify, heappop, heappush
from typing import Any, Final, NamedTuple

from ...codec import decode, encode
from ...ids import Membership, digest
from ...light_client.epoch_link import EpochLink
from ...light_client.instruction import compute_standpoint_id
from ...light_client.tally import MAX_TALLY_SIZE, SEAT_UNITS, Tally, apply_tally, is_list
from ..epoch_entry import TallyEntry
from .draft import EpochDraft
from .standing_answers import Question
from .state import EpochState

__all__ = ["GivenAnswer", "Part", "add_up_parts", "collect_parts", "is_up_to_date", "record_tally"]

_MAX_REPEATS: Final = 32
"""How often in a row tellers have the same shares recorded again. Seats can form a circle, which would never end."""


class GivenAnswer(NamedTuple):
    """The choice that a member gives, with the id of her lowest answer."""

    id: bytes
    choice: Any


class Part(NamedTuple):
    """What one member adds to a tally.

    shares: each encoded list -> its share of the part.
    origin: the seat's council and the number of its epoch that recorded the shares. None for a member's own part.
    """

    id: bytes
    shares: Mapping[bytes, Fraction]
    origin: tuple[bytes, int] | None = None


def collect_parts(
    state: EpochState, question: Question, answers: Mapping[Membership, GivenAnswer]
) -> dict[Membership, Part]:
    """Map those of today's members who have a part to that part."""
    parts: dict[Membership, Part] = {}
    for member in state.list_voters():
        link = state.seats.get(member)
        answer = answers.get(member)
        part = _build_own_part(answer) if link is None else _read_seat_part(link, (state.council, question[1]), answer)
        if part is not None and part.shares:
            parts[member] = part
    return parts


def _build_own_part(answer: GivenAnswer | None) -> Part | None:
    return None if answer is None else Part(answer.id, _map_shares([(Fraction(1), answer.choice)]))


def _read_seat_part(link: EpochLink, question: Question, answer: GivenAnswer | None) -> Part | None:
    """Return a seat's part: its council's tally, instruction or lead, or else `answer`, which is its delegate's."""
    if (tally := link.tallies.get(question)) is not None:
        id = compute_standpoint_id(link.council, link.digest, is_tally=True)
        return Part(id, tally.map_shares(), (link.council, tally.number))
    if (instruction := link.instructions.get(question)) is not None:
        if instruction.split:
            id = compute_standpoint_id(link.council, link.digest)
            return Part(id, _map_shares(instruction.split), (link.council, instruction.number))
        is_allowed = answer is not None and encode(answer.choice) in map(encode, instruction.allowed)
        return _build_own_part(answer) if is_allowed else None
    # A few members could otherwise void the delegate's answer by a `yes` to a budget.
    if (lead := link.leads.get(question)) is not None and is_list(lead.choices[0]):
        id = compute_standpoint_id(link.council, link.digest, is_lead=True)
        return Part(id, _map_shares(lead.split), (link.council, lead.number))
    return _build_own_part(answer)


def _map_shares(split: Iterable[tuple[Fraction, Any]]) -> dict[bytes, Fraction]:
    shares: dict[bytes, Fraction] = {}
    for share, choice in split:
        if is_list(choice):
            encoded = encode(choice)
            shares[encoded] = shares.get(encoded, 0) + share
    return shares


def add_up_parts(state: EpochState, parts: Mapping[Membership, Part], refusing: Set[Membership]) -> Tally | None:
    """Return the tally of these parts for the next epoch, or None if no list is left in it.

    refusing: the members who voted against a list. Without a part, their share of the vote goes to no list.
    """
    unit = SEAT_UNITS if state.seats else 1
    held = {member: _convert_to_units(part, unit) for member, part in sorted(parts.items())}
    total = _shorten(list(held.values()))
    if not total:
        return None
    kept = [parts[member] for member, units in held.items() if units]
    counted = tuple(sorted(part.id for part in kept))
    origins = frozenset(part.origin or part.id for part in kept)
    return Tally(state.number + 1, dict(sorted(total.items())), unit * len(parts.keys() | refusing), counted, origins)


def _convert_to_units(part: Part, unit: int) -> dict[bytes, int]:
    """Map each list of a part that gets at least one unit to its units, the longest last."""
    ordered = sorted(part.shares, key=lambda choice: (len(choice), choice))
    return {choice: units for choice in ordered if (units := part.shares[choice] * unit // 1)}


def _shorten(held: list[dict[bytes, int]]) -> dict[bytes, int]:
    """Remove lists from the members' parts until their sum fits into an entry, and return that sum.

    Whoever takes the most room loses first, so that no one can crowd out the others.

    held: each member's result of `_convert_to_units`, ascending by membership.
    """
    total = Counter[bytes]()
    for units in held:
        total.update(units)
    size = sum(_measure_row(choice, units) for choice, units in total.items())
    largest = [(-sum(map(len, units)), -place) for place, units in enumerate(held)]
    heapify(largest)
    while len(encode(len(total))) + size > MAX_TALLY_SIZE:  # An array's head is as long as the number of its items.
        length, place = heappop(largest)
        choice, lost = held[-place].popitem()
        heappush(largest, (length + len(choice), place))
        size += _measure_row(choice, total[choice] - lost) - _measure_row(choice, total[choice])
        total[choice] -= lost
        if not total[choice]:
            del total[choice]
    return total


def _measure_row(choice: bytes, units: int) -> int:
    """Return how many bytes a list with so many units takes in `parts`."""
    return 1 + len(encode(units)) + len(choice) if units else 0


def is_up_to_date(recorded: Tally | None, tally: Tally | None) -> bool:
    """Return whether a recorded tally has the shares that a count finds, from the same answers and entries.

    Its ids may still differ, since that of a seat's part changes with each epoch of the seat's council. After
    `_MAX_REPEATS`, equal shares are enough.
    """
    if tally is None or recorded is None:
        return tally is recorded
    return _has_same_shares(recorded, tally) and (tally.origins == recorded.origins or recorded.repeats >= _MAX_REPEATS)


def _has_same_shares(recorded: Tally, tally: Tally) -> bool:
    return (tally.parts, tally.of) == (recorded.parts, recorded.of)


def _is_same_entry(recorded: Tally | None, tally: Tally | None) -> bool:
    if tally is None or recorded is None:
        return tally is recorded
    return _has_same_shares(recorded, tally) and tally.counted == recorded.counted


def record_tally(draft: EpochDraft, question: Question, tally: Tally | None, cause: bytes) -> None:
    """Add the entry for the result of a count, unless nothing has changed."""
    recorded = draft.state.tallies.get(question)
    if _is_same_entry(recorded, tally):
        return
    if tally is not None and recorded is not None and _has_same_shares(recorded, tally):
        tally = replace(tally, repeats=recorded.repeats + 1)
    entry: TallyEntry = {"kind": "tally", "parent": question[0], "ballot": question[1], "reason": cause}
    if tally is not None:
        entry["parts"] = [[units, decode(choice, MAX_TALLY_SIZE)] for choice, units in tally.parts.items()]
        entry["of"] = tally.of
        entry["counted"] = digest(encode(list(tally.counted)))
    tallies = apply_tally(draft.state.tallies, draft.number, entry)
    if tally is not None and question in tallies:
        tallies = {**tallies, question: tally}  # Traces need its ids.
    draft.state = replace(draft.state, tallies=tallies)
    draft.decision_count += 1
    draft.record_decision(entry, cause)
