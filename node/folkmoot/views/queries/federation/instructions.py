"""How a council decided that its delegate votes in a parent council (an instruction), and the motions for that."""

from collections.abc import Mapping
from typing import NamedTuple

from folkmoot.engine.councils.history_index import find_instruct_entry, fold_epochs
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.json_data import effect_data, is_same_effect
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch.door import add_door_to_count
from folkmoot_protocol.council.epoch.motions import count_assents
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.instruction import Instruction, apply_instruction, apply_lead


def latest_instruction(service: CouncilSource, parent: Council, child: bytes, ballot: bytes) -> Instruction | None:
    """Return a council's latest decision on how its delegate votes in a ballot of its parent council.

    It is read from the council's own log if that is here, otherwise from its signed states in the parent's log. None if
    there is none.
    """
    council = service.councils.get(child)
    if council is None:
        links = [link for link in parent.head.seats.values() if link.council == child]
        return links[0].instructions.get((parent.id, ballot)) if links else None
    return own_instruction(council, parent.id, ballot)


def find_latest_answer(service: CouncilSource, parent: Council, child: bytes, ballot: Ballot) -> Instruction | None:
    """Return a council's tally, `latest_instruction` or recorded lead: the first that counts in `ballot`."""
    council = service.councils.get(child)
    link = next((link for link in parent.head.seats.values() if link.council == child), None)
    state = link if council is None else council.head
    if state is not None and (tally := ballot.standpoints.read_tally(state.tallies.get((parent.id, ballot.id)))):
        return tally
    if (decided := latest_instruction(service, parent, child, ballot.id)) is not None:
        return decided
    if council is not None:
        return ballot.standpoints.read_lead(map_sent_leads(council))
    return None if link is None else ballot.standpoints.read_lead(link.leads)


def map_sent_leads(council: Council) -> Mapping[tuple[bytes, bytes], Instruction]:
    """Return a council's leads as its parents read them. Unlike `head.leads`, this includes those of relays."""
    return _index_leads(council)


def _add_leads(leads: dict[tuple[bytes, bytes], Instruction], _: Council, link: BranchEpoch) -> None:
    for entry in link.effects:
        if (after := apply_lead(leads, link.number, dict(entry))) is not leads:
            leads.clear()
            leads.update(after)


_index_leads = fold_epochs(dict[tuple[bytes, bytes], Instruction], _add_leads)


def own_instruction(council: Council, parent: bytes, ballot: bytes) -> Instruction | None:
    """Return a council's latest decision on how its delegate votes in a parent council's ballot, from its own log.

    None if there is none.
    """
    latest = find_instruct_entry(council, parent, ballot)
    return None if latest is None else apply_instruction({}, latest[0], dict(latest[1])).get((parent, ballot))


class ProposedInstruction(NamedTuple):
    """A choice that some members want their council to cast in a ballot of its parent council.

    There can be several motions for the same choice, because they were started at the same time or give different
    reasons.

    motion: the best-supported motion for this choice.
    yes: the members who agree to `motion`.
    needed: how many have to agree.
    apart: the members who agree only to other motions for the same choice.
    idle: whether `motion` reached its threshold only because someone left or the rules changed. It then needs one more
        assent, from any member.
    unaware: the supporters who did not know of another decision on this vote, and can help by agreeing again.
    reasons: the different reasons in all supported motions for this choice.
    """

    motion: Motion
    effect: Instruct
    yes: frozenset[bytes]
    needed: int
    apart: frozenset[bytes]
    idle: bool = False
    unaware: frozenset[bytes] = frozenset()
    reasons: tuple[str, ...] = ()


def list_instruction_motions(council: Council, ballot: bytes, parent: bytes | None = None) -> list[Motion]:
    """List the open motions on how the council votes in a parent council's ballot.

    The one with the most support comes first.

    parent: list only those for the seat in this council. A commune can answer one ballot through two.
    """
    motions = [
        motion
        for motion in group_twins(council).pending
        if isinstance(motion.effect, Instruct)
        and motion.effect.ballot == ballot
        and parent in (None, motion.effect.parent)
        and find_superseded_reason(council, motion) is None
    ]
    return sorted(motions, key=lambda motion: (-len(council.count(motion).yes), motion.id))


def list_proposed_instructions(
    council: Council, ballot: bytes, parent: bytes | None = None
) -> list[ProposedInstruction]:
    """List the votes that members want their council to cast in a parent council's ballot, each once.

    The one with the most support comes first. parent: as for `list_instruction_motions`.
    """
    choices: list[ProposedInstruction] = []
    for motion in list_instruction_motions(council, ballot, parent):
        count = council.count(motion)
        effect = motion.effect
        assert isinstance(effect, Instruct)
        yes = frozenset(count.yes)
        reasons = (effect.why,) if effect.why and count.yes else ()
        index = next(
            (index for index, choice in enumerate(choices) if _is_same_instruction(choice.effect, effect)), None
        )
        if index is None:
            choices.append(
                ProposedInstruction(motion, effect, yes, count.needed, frozenset(), count.idle, count.unaware, reasons)
            )
        else:
            best = choices[index]
            choices[index] = best._replace(
                apart=(best.apart | yes) - best.yes, reasons=tuple(dict.fromkeys((*best.reasons, *reasons)))
            )
    return [choice for choice in choices if choice.yes]


def _is_same_instruction(effect: object, other: Instruct) -> bool:
    return isinstance(effect, Instruct) and is_same_effect(effect_data(effect.data()), effect_data(other.data()))


def count_needed_answers(home: Council, parent: bytes, ballot: bytes) -> int:
    """Return how many members have to give the same answer to a ballot above, for it to become an instruction."""
    if proposed := list_proposed_instructions(home, ballot, parent):
        return proposed[0].needed
    return count_needed_for_new(home, parent, ballot)


def count_needed_for_new(home: Council, parent: bytes, ballot: bytes) -> int:
    """Do as `count_needed_answers` for an answer that no one has given yet. This reads no motions."""
    motion = Motion(b"", home.head.number, Instruct(parent, ballot, [(1, 1, "yes")]), {})
    return add_door_to_count(home.head, motion, count_assents(home.head, motion)).needed
