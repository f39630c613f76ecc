"""Track which subjects (matters) a council lets its parents decide, from its epochs alone, without its log."""

from typing import Any, Final

__all__ = ["MAX_REMEMBERED_MATTERS", "apply_matter_change"]

MAX_REMEMBERED_MATTERS: Final = 256
"""The highest number of subjects that are stored for one council because it lets its parent councils decide on them.
Any further ones are ignored.
"""
_MAX_MATTER_LENGTH: Final = 80


def apply_matter_change(before: frozenset[tuple[bytes, str]], effect: dict[str, Any]) -> frozenset[tuple[bytes, str]]:
    """Return the `(parent, subject)` pairs that a council has delegated to its parents, after one of its decisions.

    Decisions of other kinds change nothing.

    before: the pairs before the decision.
    effect: the decision, as the council's signed record states it.
    """
    parent = effect.get("parent")
    matter = effect.get("matter")
    is_handed = effect.get("handed")
    if type(parent) is not bytes or len(parent) != 32 or type(is_handed) is not bool:
        return before
    if type(matter) is not str or len(matter) > _MAX_MATTER_LENGTH:
        return before
    if not is_handed:
        return before - {(parent, matter)}
    return before | {(parent, matter)} if len(before) < MAX_REMEMBERED_MATTERS else before
