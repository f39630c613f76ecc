"""Find the proposed rule changes that another decision has overtaken, and carry them over to the present charter.

A motion replaces a whole charter, so it cannot pass once any rule has changed. Agreement never carries over: members
sign a new motion, whose charter is exactly the merge.
"""

from collections.abc import Hashable, Iterator, Mapping, Sequence
from typing import NamedTuple

from folkmoot.engine.councils.charter_merge import carry_over
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.motions.charter_sentences import find_changed_rules
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.queries.cache import cached_by_motions
from folkmoot.views.queries.last_answers import list_last_answers
from folkmoot.views.queries.motions.assent_history import get_effect, list_answers, select_last
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import Charter, UnknownRules, parse_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.motions import is_stale
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.lapse_reasons import CHARTER_CHANGED
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest


class OvertakenChange(NamedTuple):
    """A change from `base` to `proposed`, which is not decided although `base` has been replaced.

    motions: the overtaken motions for it. The first names its author and its page.
    merged: the same change to the present charter; None if the two do not go together.
    successor: the open motion for exactly `merged`, if anyone agrees to one.
    """

    motions: Sequence[bytes]
    base: Charter
    proposed: Charter
    merged: CharterChange | None
    successor: bytes | None = None


@cached_by_motions
def list_overtaken_changes(council: Council) -> list[OvertakenChange]:
    """List the overtaken changes. Each lasts for as long as its motion would have stayed open."""
    alike: dict[Hashable, list[OvertakenChange]] = {}
    for one in _list_overtaken_motions(council):
        key = encode(one.merged.data()) if one.merged else (one.base.digest(), one.proposed.digest())
        alike.setdefault(key, []).append(one)
    if not alike:
        return []
    successors: dict[Hashable, bytes] = {
        encode(one.effect.data()): one.id
        for one in sorted(group_twins(council).pending, key=lambda one: one.id)
        if isinstance(one.effect, CharterChange) and council.count(one).yes
    }
    return [
        same[0]._replace(motions=[one.motions[0] for one in same], successor=successors.get(key))
        for key, same in alike.items()
    ]


def find_overtaken_change(council: Council, motion: bytes) -> OvertakenChange | None:
    """Return the overtaken change that a motion proposed, or of which it is the exact merge."""
    if not isinstance(get_effect(council, motion), CharterChange):
        return None
    alike = group_twins(council).list_alike(motion)
    return next(
        (one for one in list_overtaken_changes(council) if motion in one.motions or one.successor in alike), None
    )


def list_supporters(service: CouncilSource, council: Council, change: OvertakenChange) -> frozenset[bytes]:
    """Return the members who agreed to an overtaken change, and have neither withdrawn nor disagreed since."""
    objections = list_objections(service, council, change.motions)
    assents = dict[bytes | None, set[bytes]]()
    for id in (id for motion in change.motions for id in council.fold.list_assents(motion)):
        assents.setdefault(council.membership_of(id), set()).add(id)

    def agrees(member: bytes) -> bool:
        own = assents[member]
        if member in objections and objections[member] in list_last_answers(council, {*own, objections[member]}):
            return False
        if not any(id in council.fold.withdrawals for id in own):
            return True
        return any(one.agrees for one in select_last(council, list_answers(council, change.motions, member)))

    return frozenset(id for id, one in council.head.members.items() if one.has_vote and id in assents and agrees(id))


def _list_overtaken_motions(council: Council) -> Iterator[OvertakenChange]:
    effects = {id: one for id in council.motions if isinstance(one := get_effect(council, id), CharterChange)}
    ids = [id for id, effect in effects.items() if _is_overtaken(council, id, effect)]
    ended = {id: one for id, one in effects.items() if council.passed(id) or id in council.settled}
    # Dates are the movers' own claims, so the support decides which of two equal motions is shown.
    for id in sorted(ids, key=lambda id: (council.motions[id].epoch, -len(council.fold.list_assents(id)), id)):
        try:
            base = _find_base(council, effects[id], ended)
            proposed = parse_charter(effects[id].charter)
        except (Malformed, UnknownRules):
            continue  # No one could have been asked to agree to it here.
        if base is not None and not _is_dealt_with(council, id, base, proposed, ended):
            current = council.coming().charter
            merged = carry_over(base, proposed, current)
            effect = None if merged is None else CharterChange(merged.data(), current.digest())
            yield OvertakenChange([id], base, proposed, effect)


def _came_second(council: Council, id: bytes) -> bool:
    """Return whether enough members agreed to a motion, but only after its charter was replaced."""
    return id in council.settled and council.settled[id][1].get("why") == CHARTER_CHANGED


def _is_overtaken(council: Council, id: bytes, effect: CharterChange) -> bool:
    if id in council.pending().motions:
        return not council.passed(id) and effect.replaces != council.coming().charter.digest()
    return _came_second(council, id) and not is_stale(council.head, Motion(id, council.motions[id].epoch, effect, {}))


def _list_charters(council: Council, first: int) -> Iterator[Charter]:
    """Yield the charters since the epoch `first`, the newest first."""
    yield (last := council.coming().charter)
    for number in range(council.head.number, first - 1, -1):
        if (charter := council.charters[number]) is not last and charter != last:
            yield (last := charter)


def _find_base(council: Council, effect: CharterChange, ended: Mapping[bytes, CharterChange]) -> Charter | None:
    if found := next((one for one in _list_charters(council, 0) if one.digest() == effect.replaces), None):
        return found
    # One epoch can record two changes, and then no epoch has the charter between them.
    between = (one.charter for one in ended.values() if digest(encode(one.charter)) == effect.replaces)
    return next(map(parse_charter, between), None)


def _is_dealt_with(
    council: Council, id: bytes, base: Charter, proposed: Charter, ended: Mapping[bytes, CharterChange]
) -> bool:
    """Return whether a later charter had this change, or a later motion for its merge has ended."""
    moved = council.motions[id].epoch
    later = [
        one
        for other, one in ended.items()
        if council.motions[other].epoch >= moved and not _came_second(council, other)
    ]
    return any(
        not find_changed_rules(charter, merged) or CharterChange(merged.data(), charter.digest()) in later
        for charter in _list_charters(council, moved + 1)
        if (merged := carry_over(base, proposed, charter)) is not None
    )
