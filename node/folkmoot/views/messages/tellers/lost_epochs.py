"""Describe the decisions that a council has lost, from the records in its parent's log."""

from collections.abc import Mapping
from typing import Any, Final

import msgspec

from folkmoot.engine.councils.lost_epochs import LostEpochs, load_lost_effects
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import ENTRY_TYPES, EpochEntry

_UNLISTED: Final = ("carried", "lapse", "agenda", "resume", "lead")
_SELF_CONTAINED: Final = ("join", "part", "mandate", "recall", "hand-up", "instruct", "tellers", "office", "charter")
"""The kinds of entries that can be described without the operations that led to them."""
_SUMMARIES: Final = {
    "admit": gettext_noop("someone joined"),
    "adopt": gettext_noop("a text was approved"),
    "decision": gettext_noop("a vote was decided"),
}


def describe_lost_decisions(service: CouncilSource, child: Council, names: PeopleNames, lost: LostEpochs) -> list[str]:
    """Describe each lost decision as a sentence without its full stop, the oldest first."""
    lines = []
    for entry in load_lost_effects(service, lost):
        with service.faults.isolate("features", "a lost decision"):  # A dishonest teller can sign any entry.
            if entry["kind"] not in _UNLISTED:
                lines.append(_describe_entry(service, child, names, entry))
    return lines


def _describe_entry(service: CouncilSource, child: Council, names: PeopleNames, entry: Mapping[str, Any]) -> str:
    is_known = entry.get("membership") in child.branch.people or entry.get("version") in child.discussion.proposal_of
    if entry["kind"] in ENTRY_TYPES and (is_known or entry["kind"] in _SELF_CONTAINED):
        checked: EpochEntry = msgspec.convert(entry, ENTRY_TYPES[entry["kind"]], builtin_types=(bytes,))
        return describe_effect(service, child, names, checked)
    return names.language.gettext(_SUMMARIES.get(entry["kind"], "something was decided"))
