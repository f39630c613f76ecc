"""Find the people whom a mandate or an election names, but whom the rules pass over for the next in line."""

from folkmoot.views.messages.motions.earlier_state import find_settled_entry, find_signed_effect
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.mandates import select_able_delegates
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import ElectDelegates, Mandated
from folkmoot_protocol.light_client.mandate import Delegate


def list_named_delegates(effect: Mandated | ElectDelegates) -> list[Delegate]:
    """List a mandate's people, or an election's candidates, in order."""
    return effect.delegates if isinstance(effect, Mandated) else [*filter(None, effect.candidates)]


def predict_skipped(council: Council, effect: Mandated | ElectDelegates) -> list[Delegate]:
    """List those whom the rules would pass over if the effect were decided now."""
    named = list_named_delegates(effect)
    able = select_able_delegates(council.coming(), Mandated(effect.parent, named, effect.since, effect.until))
    return [one for one in named if one not in able]


def list_skipped(council: Council, effect: Mandated | ElectDelegates, id: bytes | None) -> list[Delegate]:
    """List those whom a decided mandate has passed over, or an open effect would.

    Empty for a draft, whose consents may not be signed yet. Also empty if no one is left, since the effect then lapses.

    id: its motion, ballot or certificate, if that is known.
    """
    named = list_named_delegates(effect)
    skipped = []
    if (settled := find_settled_entry(council, id)) is not None:
        entry = settled[1]
        if entry["kind"] == "mandate" and isinstance(effect, Mandated):
            appointed = [Delegate(**one) for one in entry["delegates"]]
            skipped = [one for one in named if one not in appointed]
    elif is_undecided(council, effect, id):
        skipped = predict_skipped(council, effect)
    return skipped if len(skipped) < len(named) else []


def is_undecided(council: Council, effect: object, id: bytes | None) -> bool:
    """Return whether an effect waits for the member councils, or is that of an open motion or ballot."""
    if any(one.effect == effect for one in council.head.pending.values()):
        return True
    motions = council.pending().motions
    if id is not None:
        return id in motions or id in council.ballot_box.running
    voted_on = (read_effect(find_signed_effect(council, one)) for one in council.ballot_box.running)
    return any(one.effect == effect for one in motions.values()) or any(
        one == effect for one in voted_on if one is not None
    )
