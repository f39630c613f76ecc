"""What a paused teller lacks of its parent councils, and the command with which its administrator goes on."""

from collections.abc import Collection
from typing import Final, NamedTuple

from folkmoot.engine.context import NodeContext
from folkmoot.engine.tellers.clock import DOUBT_PREFIX
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.system.shell import SET_CLOCK
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.lost_epochs import describe_lost_decisions
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id

_ID_LENGTH: Final = 15
_DIGEST_LENGTH: Final = 24


class ParentGap(NamedTuple):
    """A parent council that has not answered since a restore, or that has epochs which are lost here.

    id: the parent's id, or the digest of the last lost epoch.
    name: the parent's name.
    lost: the lost decisions in words. None if the parent has not answered.
    """

    id: bytes
    name: str
    lost: list[str] | None

    @property
    def code(self) -> str:
        """The value of `--without` that gives up this gap."""
        return format_operation_id(self.id)[:_ID_LENGTH] if self.lost is None else self.id.hex()[:_DIGEST_LENGTH]

    def is_among(self, words: Collection[str]) -> bool:
        """Return whether a value of `--without` means this gap. A parent's name does not give up lost decisions."""
        is_named = self.lost is None and normalized_name(self.name) in map(normalized_name, words)
        return is_named or any(word.startswith(self.code) for word in words)


def list_parent_gaps(local: NodeContext, council: Council) -> list[ParentGap]:
    """Return all that the administrator has to give up before this node's teller signs in a council."""
    recovery = local.teller.recovery
    names = PeopleNames(local.service, council)
    name_of = recovery.parents.get_name
    return [
        ParentGap(
            lost.tip.digest, name_of(lost.parent.id), describe_lost_decisions(local.service, council, names, lost)
        )
        for lost in recovery.parents.list_lost(council.id)
    ] + [ParentGap(parent, name_of(parent), None) for parent in recovery.list_required_parents(council.id)]


def describe_resuming(local: NodeContext, council: Council) -> str:
    """Return sentences that say when a council's paused teller may go on, followed by the command."""
    condition = _describe_condition(local, council)
    if not local.teller.has_running_copy(council.id):
        return condition
    # Resuming confirms the clock, and one that is behind would let late votes count.
    return f"First make sure that no copy is running, and that the clock is right ('{SET_CLOCK}' sets it). {condition}"


def _describe_condition(local: NodeContext, council: Council) -> str:
    gaps = list_parent_gaps(local, council)
    command = "moot node resume"
    if len(local.service.councils) > 1:
        command += f" -c {format_operation_id(council.id)[:_ID_LENGTH]}"
    command += "".join(f" --without {code}" for code in dict.fromkeys(gap.code for gap in gaps))
    names = " and ".join(dict.fromkeys(gap.name for gap in gaps))
    if any(gap.lost is not None for gap in gaps):
        lost = "; ".join(dict.fromkeys(words for gap in gaps for words in gap.lost or ()))
        return (f"These decisions are missing: {lost}. " if lost else "") + (
            f"Members' phones or computers may still bring them. Without them, new decisions only count in {names} "
            f"after the members have repaired the seat. To go on without them: {command}"
        )
    if gaps:
        return f"{names} may have decisions that are missing here. If you know that nothing has been decided since the backup: {command}"
    if DOUBT_PREFIX in (local.teller.find_silence_reason(council.id) or ""):
        return f"If the clock is right: {command}"
    if len(council.head.tellers) > 1 and local.teller.find_possible_sources(council.id):
        return (
            "A computer that is gone for good never answers. Going on without it is safe if you moved this node's "
            "latest data. After a restore, first let all remaining counting computers answer: you then rely on their "
            f"honesty. To go on: {command}"
        )
    return f"If you know that nothing is missing: {command}"
