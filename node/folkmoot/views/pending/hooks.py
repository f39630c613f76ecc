"""The hook through which features add pending items."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from folkmoot.support.hook_registry import ValueHook

if TYPE_CHECKING:
    from folkmoot.views.pending.feature import Feature

pending_items: Final[ValueHook[Feature]] = ValueHook("pending", "FEATURE")
"""The pending items, whom they wait for, and what each member can do about them."""
