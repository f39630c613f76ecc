"""Choose the lost decisions that a council repeats, so that a backup gives no one back what the members took away."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

import msgspec

from folkmoot.engine.councils.lost_epochs import LostEpochs, load_lost_effects
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.motions.obsolete_motions import find_obsolete_reason
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effect_subjects import list_subjects
from folkmoot_protocol.council.operations.seats import HandUp, Instruct, Mandated, Recall
from folkmoot_protocol.light_client.instruction import check_instruction

Repetition = Recall | Mandated | HandUp | Instruct
_KINDS: Final[dict[str, type[Repetition]]] = {
    "recall": Recall,
    "mandate": Mandated,
    "hand-up": HandUp,
    "instruct": Instruct,
}


def list_repetitions(service: CouncilSource, council: Council, lost: LostEpochs) -> list[Repetition]:
    """List the lost recalls, mandates, subjects taken back and open instructions that were not decided anew.

    They may concern any parent. Those that would lapse are left out.
    """
    entries = (entry for link in council.branch.links[lost.links[0].number :] for entry in link.effects)
    waiting = [one.effect for one in council.head.pending.values()]
    # What the member councils have rejected is decided anew too.
    decided = _read_effects(entry["effect"] if entry["kind"] == "referred" else entry for entry in entries)
    settled = {subject for effect in decided if effect not in waiting for subject in list_subjects(effect)}
    before = list(_read_effects(load_lost_effects(service, lost)))
    effects: list[Repetition] = []
    for parent in sorted(council.head.parents):
        if ("delegates", parent) not in settled:
            delegates = lost.tip.mandates[parent].delegates if parent in lost.tip.mandates else ()
            kept = {person for person, _ in delegates if ("delegate", parent, person) not in settled}
            effects += _restore_delegates(service, council, parent, kept, before)
    latest = {list_subjects(effect): effect for effect in before if isinstance(effect, HandUp | Instruct)}
    effects += [one for subjects, one in latest.items() if settled.isdisjoint(subjects) and _still_binds(service, one)]
    return [effect for effect in effects if find_obsolete_reason(council, effect, service.clock()) is None]


def _read_effects(entries: Iterable[Mapping[str, object]]) -> Iterator[Repetition]:
    for entry in entries:
        if (kind := _KINDS.get(str(entry.get("kind")))) is not None:
            fields = {name: entry[name] for name in kind.__struct_fields__ if name in entry}
            try:
                effect = msgspec.convert(fields, kind, builtin_types=(bytes,))
            except msgspec.ValidationError:
                continue  # Only a dishonest teller signs such an entry, and the parent ignored it too.
            if not isinstance(effect, Instruct) or check_instruction(effect.split, effect.allowed) is None:
                yield effect


def _restore_delegates(
    service: CouncilSource, council: Council, parent: bytes, kept: set[bytes], lost: Sequence[Repetition]
) -> Iterator[Recall | Mandated]:
    """Yield the decisions after which only the people in `kept` represent a council in `parent`."""
    # A delegate who was replaced is recalled too, since the mandate that replaced them may have ended.
    if (revived := council.head.mandates.get(parent)) is not None:
        yield from (Recall(parent, person) for person, _ in reversed(revived.delegates) if person not in kept)
    spent = set[bytes]()
    if (above := service.councils.get(parent)) is not None:
        spent = set(above.head.devices_ever).difference(*(member.devices for member in above.head.members.values()))
    for mandate in [effect for effect in lost if isinstance(effect, Mandated) and effect.parent == parent][-1:]:
        if delegates := [one for one in mandate.delegates if one.person in kept and one.device not in spent]:
            yield msgspec.structs.replace(mandate, delegates=delegates)


def _still_binds(service: CouncilSource, effect: HandUp | Instruct) -> bool:
    if isinstance(effect, HandUp):
        return not effect.handed
    parent = service.councils.get(effect.parent)
    ballot = None if parent is None else parent.ballot_box.running.get(effect.ballot)
    return parent is not None and ballot is not None and takes_votes(service, parent, ballot)
