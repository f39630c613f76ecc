"""Word a council's proposed and decided effects, for pages, terminals, minutes and mails."""

from collections.abc import Mapping
from typing import Any

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.motions.council_formats import CouncilFormats
from folkmoot.views.messages.motions.earlier_state import find_entry_effect, find_signed_effect
from folkmoot.views.messages.motions.effect_sentences import TABLE, EffectWording
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.base import Body


def word_effect(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    effect: Body | Mapping[str, Any],
    id: bytes | None = None,
    *,
    elsewhere: bool = False,
) -> EffectWording:
    """Return the title and rows of a well-formed effect, in the language of `names`.

    id: its motion or ballot. Once that is settled, the rows compare with the state of that time.
    elsewhere: whether the reader is in another council, so that the title has to name this one.
    """
    formats = CouncilFormats(service, council, names, effect.data() if isinstance(effect, Body) else effect, id)
    return formats.word(names.council(council.id) if elsewhere else "")


def word_line(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    effect: Body | Mapping[str, Any],
    id: bytes | None = None,
) -> str:
    """Return the line by which lists name an effect (`summarize_effect`), without looking up needless rows."""
    formats = CouncilFormats(service, council, names, effect.data() if isinstance(effect, Body) else effect, id)
    return formats.word().summarize(names.language) if formats.effect["kind"] == "charter" else formats.word_title()


def word_decision(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> EffectWording | None:
    """Word the effect of a motion or ballot, open or ended. None if `id` has none, or one of an unknown kind."""
    data = find_signed_effect(council, id)
    effect = read_effect(data) if id in council.ballot_box.ballots else data
    return None if effect is None else word_effect(service, council, names, effect, id)


def word_entry(service: CouncilSource, council: Council, names: PeopleNames, entry: EpochEntry) -> EffectWording | None:
    """Word the effect that an entry of an epoch's record applied or referred. None for other entries."""
    effect = read_entry_effect(council, entry)
    return None if effect is None else word_effect(service, council, names, effect, entry.get("reason"))


def word_entry_line(service: CouncilSource, council: Council, names: PeopleNames, entry: EpochEntry) -> str:
    """Return the line for an entry that applied an effect, even if its motion was lost."""
    if (effect := read_entry_effect(council, entry)) is not None:
        return word_line(service, council, names, effect, entry.get("reason"))
    return CouncilFormats(service, council, names, {**entry, "ballot": entry.get("decided")}, None).word_title()


def read_entry_effect(council: Council, entry: EpochEntry) -> Mapping[str, Any] | None:
    """Return the effect that an entry applied or referred, or None. That of an election names its winners."""
    match entry["kind"]:
        case "referred":
            return dict(entry["effect"])
        case "admit":
            return {**entry, "request": entry["membership"]}
        case "seat":
            return {**entry, "application": entry["seat"]}
        case "charter" | "rekey" | "form" | "reform" | "overrule" | "erase" | "join" | "resume":
            # These entries lack fields, or the check code needs the effect exactly as it was signed.
            signed = find_entry_effect(council, entry)
            if signed is not None and signed["kind"] == entry["kind"]:
                return signed
            charter = entry["charter"] if entry["kind"] == "charter" else None
            referral = find_referral(council, entry.get("endorsed", charter))
            return None if referral is None else referral.effect
        case kind:
            return entry if kind in TABLE["titles"] else None
