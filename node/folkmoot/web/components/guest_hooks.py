"""The hooks through which features add to the pages for guests of a public council."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from folkmoot.support.hook_registry import find_hook, list_hook

if TYPE_CHECKING:
    from litestar import Response

    from folkmoot.web.components.guests import Guest, GuestLine


@list_hook("pages")
def list_guest_minutes(guest: Guest, /) -> Iterable[GuestLine]:
    """List lines under "Minutes" for guests of a public council."""


@find_hook("pages")
def show_guest_page(guest: Guest, page: str, id: bytes, /) -> Response[Any] | None:
    """Show guests the page of something whose address has `page` before the id."""
