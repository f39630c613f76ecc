"""Ask the supporters of an overtaken rule change whether they still agree, or tell them why it cannot go on."""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.motions.effect_sentences import format_question
from folkmoot.views.messages.motions.effect_wording import word_line
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.motions.overtaken_rules import list_overtaken_changes, list_supporters
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

STILL_AGREE: Final = gettext_noop("Another change was decided first. Do you still agree to the change by %(name)s?")
_OVERLAP_MS: Final = 30 * DAY_MS
"""For how long supporters are told of a change that cannot be carried over, since no answer ends that notice."""


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service = snapshot.service
    council = snapshot.council
    for change in list_overtaken_changes(council):
        if change.successor is not None or not (supporters := list_supporters(service, council, change)):
            continue  # A successor has an item of its own.
        id = change.motions[0]
        since = _find_start(snapshot, change.motions[-1])
        if change.merged is None and snapshot.has_been_here_for(since, _OVERLAP_MS):
            continue
        kind = "rules-carried" if change.merged else "rules-overlap"
        effect = change.merged or CharterChange(change.proposed.data(), change.base.digest())
        yield PendingItem(
            format_operation_id(id),
            (ActionRequest(kind, supporters, since, council.membership_of(id)),),
            title=format_question(word_line(service, council, snapshot.names, effect), snapshot.names.language),
            can={"motion.move": snapshot.voters, "comment.write": snapshot.members},
        )


def _find_start(snapshot: CouncilSnapshot, motion: bytes) -> int:
    """Return since when (ms) both a motion and the present charter exist."""
    council = snapshot.council
    fact = snapshot.council.motions[motion]
    links = (
        one for one in council.branch.links[fact.epoch :] if council.charters[one.number] == council.coming().charter
    )
    return max(fact.time, next((council.time_of(one.operation) for one in links), snapshot.now))


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "rules-carried": ItemKind(3, STILL_AGREE, ("agree",), "m/{id}", "moot assent {id} --again"),
        "rules-overlap": ItemKind(
            3,
            gettext_noop(
                "The change by %(name)s is not decided: it conflicts with one that was decided first. Anyone can propose it again."
            ),
            ("look",),
            "m/{id}",
            "moot show {id}",
        ),
    },
)
