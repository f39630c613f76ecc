"""Detect which proposed changes (effects) conflict or are the same.

Effects have subjects, such as the treasurer's office. Of two decisions about the same subject, only one can hold.
"""

from typing import Any, Final

import msgspec

from ...codec import encode
from ...light_client.tally import is_list
from ..operations.committees import Dissolve, Form, Reform
from ..operations.kinds import Adopt, CharterChange, Elect, Erase, Office, SetShares, TellersChange
from ..operations.seats import Believe, ElectDelegates, HandUp, Instruct, Join, Mandated, Part, Recall, Suspend
from .record import EpochState
from .state import DecidedEffect, ProposedEffect

__all__ = [
    "EffectSubject",
    "encode_normalized_effect",
    "is_already_in_force",
    "is_only_part",
    "is_spent",
    "list_settled_subjects",
    "list_subjects",
]

EffectSubject = tuple[Any, ...]
_IGNORED_FIELDS: Final = ("why", "since", "until")


def list_subjects(effect: ProposedEffect | DecidedEffect | None) -> frozenset[EffectSubject]:
    """Return the subjects of an effect (the change that a decision makes), such as `("office", "treasurer")`.

    Of two decisions about one subject, only one can be in force. Effects that happen once, such as a removal, have no
    subjects, and neither do those that name what they replace: a text, the charter, the tellers.
    """
    match effect:
        case Office() | Elect():
            return frozenset({("office", effect.office)})
        case Form() | Dissolve():
            return frozenset({("remit", effect.committee), ("committee", effect.committee)})
        case Reform():
            changes = {"remit": effect.remit, "committee": effect.members}
            return frozenset((aspect, effect.committee) for aspect, value in changes.items() if value is not None)
        case Mandated():
            people = [("delegate", effect.parent, delegate.person) for delegate in effect.delegates]
            return frozenset({("delegates", effect.parent), *people})
        case ElectDelegates():
            return frozenset({("delegates", effect.parent)})
        case Recall():
            return frozenset({("delegate", effect.parent, effect.person)})
        case Instruct():
            return frozenset({("instruction", effect.parent, effect.ballot)})
        case HandUp():
            return frozenset({("matter", effect.parent, effect.matter)})
        case Join() | Part():
            return frozenset({("parent", effect.parent)})
        case Believe():
            return frozenset({("believed", effect.seat)})
        case Suspend():
            return frozenset({("seat", effect.seat)})
        case Erase():
            return frozenset({("words", effect.operation)})
        case SetShares():
            return frozenset(("shares", member) for member, _ in effect.shares)
    return frozenset()


def list_settled_subjects(effect: ProposedEffect | DecidedEffect) -> frozenset[EffectSubject]:
    """Return the subjects, such as an office, on which a decided change (`effect`) ends all competing motions.

    Adopting a text ends the motions to erase it, since it has to stay readable. Erasing a text ends no motions.
    """
    if isinstance(effect, Erase):
        return frozenset()
    return frozenset({("words", effect.version)}) if isinstance(effect, Adopt) else list_subjects(effect)


def is_only_part(state: EpochState, effect: object) -> bool:
    """Return whether assents to an effect are only parts of a tally: they decide nothing, and no decision ends them.

    That holds for a whole list where member councils have the last word. Delegates who agree would otherwise take
    their own parts and those of the others out of the tally, which could leave too few for one (7.14).
    """
    if not isinstance(effect, Instruct) or not state.charter.behaviour.answers_tallied or not state.refers:
        return False
    return [a == b and is_list(choice) for a, b, choice in effect.split] == [True]


def is_already_in_force(state: EpochState, effect: ProposedEffect | DecidedEffect | None) -> bool:
    """Return whether a decision's effect would change nothing in this state of the council.

    This is the case if the text, the charter or the tellers already are as the effect would make them.
    """
    match effect:
        case Adopt():
            adopted = state.adopted.get(effect.proposal)
            return adopted is not None and adopted.version == effect.version
        case CharterChange():
            return state.charter.data() == effect.charter
        case TellersChange():
            proposed = {(teller.key, teller.node) for teller in effect.tellers}
            return (state.profile, {(teller.key, teller.node) for teller in state.tellers}) == (
                effect.profile,
                proposed,
            )
    return False


def is_spent(state: EpochState, effect: ProposedEffect | DecidedEffect) -> bool:
    """Return whether an effect is in force, and what it replaces is not.

    Assents to it are then ignored. They would otherwise wait until the decision is undone, and repeat it.
    """
    if not state.charter.behaviour.one_door or not is_already_in_force(state, effect):
        return False
    if isinstance(effect, Adopt):
        return effect.replaces != effect.version
    if isinstance(effect, CharterChange):
        return effect.replaces != state.charter.digest() and encode(effect.charter) == encode(state.charter.data())
    return isinstance(effect, TellersChange) and effect.replaces != state.tellers_digest()


def encode_normalized_effect(effect: ProposedEffect | DecidedEffect, *, prompt: bool = False) -> bytes:
    """Return a canonical encoding of a proposed change (effect), which is equal for all proposals of the same change.

    It ignores their reasons and the order in which they name members. The start of a delegate's term and the addresses
    of tellers are left out too, since programs fill them in.

    prompt: whether the rules `folkmoot/4` apply, under which the subject (`matter`) of a text is left out as well.
    """
    fields = msgspec.to_builtins(effect, builtin_types=(bytes,))
    for name in _IGNORED_FIELDS:
        fields.pop(name, None)
    for name in ("members", "shares"):
        if fields.get(name):
            fields[name] = sorted(fields[name])
    if prompt and isinstance(effect, Adopt):
        fields.pop("matter", None)
    if isinstance(effect, TellersChange):
        fields["tellers"] = sorted([teller.key, teller.node] for teller in effect.tellers)
    return encode(_convert_tuples(fields))


def _convert_tuples(data: Any) -> Any:
    """Return `data` with lists instead of tuples, as the codec requires."""
    if isinstance(data, dict):
        return {name: _convert_tuples(value) for name, value in data.items()}
    return [_convert_tuples(value) for value in data] if isinstance(data, list | tuple) else data
