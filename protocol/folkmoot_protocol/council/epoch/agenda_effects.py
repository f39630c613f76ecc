"""How an epoch applies the results of an assembly that was called with `assembly.convene`, and holds its texts."""

from dataclasses import replace

from msgspec import structs

from ...ids import Membership
from .. import lapse_reasons
from ..charter import TELLER_PROFILES
from ..epoch_entry import EpochEntry
from ..operations.kinds import Adopt, Office
from .agenda_state import AgendaNotice, ItemRound, TextHold
from .record import EpochState, GoverningOperation

__all__ = [
    "apply_notice",
    "complete_adoption",
    "complete_effect",
    "find_round_lapse",
    "has_teller_quorum",
    "is_inherited",
    "record_result",
]


def find_round_lapse(state: EpochState, round: ItemRound) -> str:
    """Return why a counted vote on an agenda item is not a result, or an empty text if it is one."""
    if len(state.results.get(round.item, ())) > round.step:
        return lapse_reasons.ITEM_DECIDED
    return "" if round.has_turnout else lapse_reasons.TOO_FEW_TOOK_PART


def complete_effect(state: EpochState, round: ItemRound, effect: Office | Adopt) -> Office | Adopt | None:
    """Return the change that a result on an agenda item makes in `state`, or None if all its winners have left."""
    return _add_winners(state, round, effect) if isinstance(effect, Office) else complete_adoption(state, effect)


def complete_adoption(state: EpochState, effect: Adopt) -> Adopt:
    """Return an assembly's adoption so that it also replaces a version that others adopted during its vote."""
    current = state.adopted.get(effect.proposal)
    if current is None or effect.proposal in state.reserved:
        return effect
    return structs.replace(effect, replaces=current.version)


def _add_winners(state: EpochState, round: ItemRound, elected_office: Office) -> Office | None:
    """Return the effect that names all holders of an office after an election, or None if all winners have left.

    elected_office: the office, with only the winners of this vote.
    """
    winners = _list_present(state, elected_office)
    if not winners:
        return None
    results = [result for item, found in state.results.items() if item[0] == round.item[0] for result in found]
    staying = {
        *winners,
        *(who for result in results if result.office == elected_office.office for who in result.winners),
    }
    leaving = {member for person in round.ends if person.isdisjoint(staying) for member in person}
    holders = [member for member in state.offices.get(elected_office.office, ()) if member not in leaving]
    return Office(elected_office.office, [*dict.fromkeys([*holders, *winners])])


def _list_present(state: EpochState, elected_office: Office) -> tuple[Membership, ...]:
    return tuple(Membership(member) for member in elected_office.members if member in state.members)


def record_result(state: EpochState, round: ItemRound, decided: object, effect: EpochEntry) -> EpochState:
    """Return `state` with one more result on an agenda item. A rejected text is reserved for assemblies.

    decided: the change that the vote asked for.
    effect: its entry in the epoch's record.
    """
    result = replace(round.count, adopted=effect["kind"] == "adopt")
    if isinstance(decided, Office):
        result = replace(result, office=decided.office, winners=_list_present(state, decided))
    results = {**state.results, round.item: (*state.results.get(round.item, ()), result)}
    reserved = state.reserved if round.rejected is None else state.reserved | {round.rejected}
    return replace(state, results=results, reserved=reserved)


def apply_notice(
    state: EpochState, number: int, fact: GoverningOperation, notice: AgendaNotice
) -> tuple[EpochState, EpochEntry | None]:
    """Count a teller's signature towards the beginning or the end of the hold of an agenda's texts.

    Return the new state, and the entry for the record of epoch `number` if the hold begins or ends.
    """
    hold = state.holds.get(notice.call) or TextHold(notice.proposals)
    is_end = fact.time >= notice.ends or (fact.time < notice.earliest and is_inherited(state, hold))
    counts = fact.time <= notice.due if hold.epoch is None else hold.held and is_end
    if not counts or all(teller.key != fact.author for teller in state.tellers):
        return state, None
    hold = replace(hold, signed=hold.signed | {fact.author})
    effect: EpochEntry | None = None
    if has_teller_quorum(state, hold):
        hold = replace(hold, held=False) if hold.held else TextHold(hold.proposals, number, held=True)
        effect = {"kind": "agenda", "call": notice.call, "held": hold.held, "reason": fact.id}
    return replace(state, holds={**state.holds, notice.call: hold}), effect


def is_inherited(state: EpochState, hold: TextHold) -> bool:
    """Return whether the members have replaced the tellers (7.3) since a hold began.

    The former tellers may have held texts for an assembly in a distant future, so the new ones can end such a hold.
    """
    return hold.epoch is not None and hold.epoch < state.replaced


def has_teller_quorum(state: EpochState, hold: TextHold) -> bool:
    """Return whether a quorum of the present tellers is among the keys that a hold has collected."""
    return sum(teller.key in hold.signed for teller in state.tellers) >= TELLER_PROFILES[state.profile].q
