"""Show twins, which are motions whose assents count together, as one motion, and lead members to one of several alike.

Motions are *alike* if members mean the same by them, although the rules count them separately: for example, an office
that is spelled in two ways, or a delegate who was proposed on two days. `list_covered_motions` says which of them
one yes signs.
"""

from collections.abc import Hashable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from folkmoot.support.name_matching import normalized_name
from folkmoot.views.messages.federation.applicant_codes import compute_applicant_code, find_application_code
from folkmoot.views.messages.json_data import build_effect_key, effect_data, get_spelling, is_same_effect
from folkmoot.views.messages.phrases import TASKS
from folkmoot.views.queries.cache import cached_by_motions
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.federation.seats import find_applicant
from folkmoot_protocol.council.operations.kinds import Effect, Office
from folkmoot_protocol.council.operations.seats import Mandated, SeatChild
from folkmoot_protocol.ids import format_operation_id


@dataclass(frozen=True, slots=True)
class TwinGroups:
    """The groups of a council's motions that are shown as one. Under older rules, each motion is alone.

    One motion leads each group: the one that was decided, or else the open one that stays open longest among those
    whose movers count in its favour.

    pending: the leads that no epoch has decided.
    """

    pending: tuple[Motion, ...]
    _leads: Mapping[bytes, bytes]
    _followers: Mapping[bytes, list[bytes]]
    _alike: Mapping[bytes, list[bytes]]
    _variants: frozenset[bytes]

    def get_lead(self, motion: bytes) -> bytes:
        """Return the id of the motion that is shown for this one, which may be the same."""
        return self._leads.get(motion, motion)

    def is_lead(self, motion: bytes) -> bool:
        """Return whether lists show this motion."""
        return self.get_lead(motion) == motion

    def list_group(self, motion: bytes) -> list[bytes]:
        """Return the ids of all motions that are shown as one with this one, the lead first."""
        lead = self.get_lead(motion)
        return [lead, *self._followers.get(lead, ())]

    def list_alike(self, motion: bytes) -> list[bytes]:
        """Return the ids of this motion's lead and of the pending leads that are alike, the best supported first."""
        lead = self.get_lead(motion)
        return self._alike.get(lead, [lead])

    def is_variant(self, motion: bytes) -> bool:
        """Return whether a better supported motion is alike, but has another spelling.

        Members only agree to that one, since both could take effect and make two offices, for example.
        """
        return self.get_lead(motion) in self._variants


@cached_by_motions
def group_twins(council: Council) -> TwinGroups:
    """Return the groups of a council's motions. The result is cached, and shared by all callers."""
    leads = council.decided_twins()
    pending = council.pending().motions
    lead_by_first: dict[bytes, bytes] = {}
    for id, motion in pending.items() if council.charter.behaviour.twins_count_together else ():
        if id not in leads and not council.passed(id) and (twins := council.twins(motion)):
            if (first := twins[0].id) not in lead_by_first:
                yes = council.count(motion).yes
                lead_by_first[first] = next((twin.id for twin in twins if _is_mover_in_favour(twin, yes)), first)
            leads[id] = lead_by_first[first]
    # A late assent opens a twin of a decided motion again. It still belongs to the history of that decision.
    followers: dict[bytes, list[bytes]] = {}
    for id, lead in sorted({*leads.items(), *council.decided_twins(with_revived=True).items()}):
        if id != lead:
            followers.setdefault(lead, []).append(id)
    listed = tuple(motion for id, motion in pending.items() if leads.get(id, id) == id)
    return TwinGroups(listed, leads, followers, *_group_alike(council, listed))


def _is_mover_in_favour(motion: Motion, yes: frozenset[bytes]) -> bool:
    return motion.id in motion.assents and motion.id not in motion.withdrawn and motion.assents[motion.id][0] in yes


def _group_alike(council: Council, motions: Iterable[Motion]) -> tuple[dict[bytes, list[bytes]], frozenset[bytes]]:
    """Return a map from each motion to those that are alike, and the variants among them (see `TwinGroups`)."""
    by_key: dict[Hashable, list[tuple[Motion, dict[str, Any]]]] = {}
    for motion in motions:
        effect = effect_data(motion.effect.data())
        by_key.setdefault(_build_key(council, motion.effect), []).append((motion, effect))
    alike = dict[bytes, list[bytes]]()
    variants = set[bytes]()
    for similar in (similar for similar in by_key.values() if len(similar) > 1):
        similar.sort(key=lambda pair: (-len(council.count(pair[0]).yes), format_operation_id(pair[0].id)))
        if len({get_spelling(effect) for _, effect in similar}) > 1:  # No one is led to a motion that is of no use.
            similar.sort(key=lambda pair: find_superseded_reason(council, pair[0]) is not None)
        firsts: list[tuple[dict[str, Any], list[bytes]]] = []
        for motion, effect in similar:
            found = (first for first in firsts if effect["kind"] != "mandate" or is_same_effect(first[0], effect))
            if (first := next(found, None)) is None:
                firsts.append(first := (effect, []))
            first[1].append(motion.id)
            alike[motion.id] = first[1]
            if get_spelling(effect) != get_spelling(first[0]):
                variants.add(motion.id)
    return alike, frozenset(variants)


def list_covered_motions(council: Council, read: Effect, now: int) -> list[Motion]:
    """List the pending leads that a yes to the change `read` covers: those that are alike, and offered by themselves.

    now: the time in ms; 0 to ignore dates.
    """
    return [one for one in list_alike_motions(council, read) if find_superseded_reason(council, one, now) is None]


def list_alike_motions(council: Council, read: Effect) -> list[Motion]:
    """List the pending leads that give the same people the same power as `read`, the best supported first."""
    key = _build_key(council, read)
    same_kind = (one for one in group_twins(council).pending if type(one.effect) is type(read))
    alike = [one for one in same_kind if _build_key(council, one.effect) == key]
    if isinstance(read, Mandated):
        alike = [one for one in alike if is_same_effect(read.data(), one.effect.data())]
    return sorted(alike, key=lambda one: (-len(council.count(one).yes), format_operation_id(one.id)))


def _build_key(council: Council, effect: Effect) -> Hashable:
    """Return a value that is equal for changes that are alike in this council. It ignores a mandate's term."""
    key = build_effect_key(effect_data(effect.data()))
    if isinstance(effect, SeatChild):
        return _identify_applicant(council, effect.application) or key
    if isinstance(effect, Office) and _has_namesakes(council, effect.office):
        return key, effect.office
    return key


def _has_namesakes(council: Council, office: str) -> bool:
    """Return whether several offices differ from this name in spelling alone."""
    names = {*council.pending().offices, *TASKS}
    return sum(normalized_name(name) == normalized_name(office) for name in names) > 1


def _identify_applicant(council: Council, application: bytes) -> tuple[Hashable, ...] | None:
    """Return an applicant's id, its check code, and the code of the epoch that would get the seat.

    Members who are apart each enter its application in the log, so their motions name different applications.
    None if it has not decided to join.
    """
    link = find_applicant(council.pending(), application)
    if link is None or council.id not in link.parents:
        return None
    links = {id: one for id, (one, _) in council.pending().carried[application].links.items()}
    return link.council, find_application_code(council, application), compute_applicant_code(links, link, council.id)


def list_own_assents(council: Council, motion: Motion, member: bytes) -> list[bytes]:
    """Return a member's assents to a motion and its twins that have not ended, even from a revoked device."""
    return [
        id
        for twin in council.twins(motion)
        for id, (author, _) in twin.assents.items()
        if author == member and id not in twin.withdrawn
    ]
