"""The hook through which features learn of the operations that a running node stores."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from typing import TYPE_CHECKING

from folkmoot.support.hook_registry import function_hook

if TYPE_CHECKING:
    from folkmoot.engine.councils.council_service import CouncilService
    from folkmoot.engine.councils.operation_observers import OperationObserver
    from folkmoot.engine.home.config import Config


@function_hook("observers")
def create_observer(config: Config, service: CouncilService, /) -> OperationObserver:
    """Return an observer that is told about each operation that the node stores."""
