"""The hook through which features add to `moot minutes`."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from node.support.hook_registry import function_hook

if TYPE_CHECKING:
    from node.client import Client
    from node.views.schemas.nodes import CouncilLine


@function_hook("sheet_command")
def build_sheet(client: Client, line: CouncilLine, query: str, /) -> tuple[str, str, dict[str, Any]] | None:
    """Return what `moot minutes` prints of something that is not a decision: as HTML, as text, and for `--json`."""
