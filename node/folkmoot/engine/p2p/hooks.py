"""The hook through which features talk to other nodes."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from folkmoot.support.hook_registry import function_hook
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from trio import TaskStatus

    from folkmoot.engine.councils.council_service import CouncilService
    from folkmoot.engine.transport.host import Host
    from folkmoot.support.isolated_tasks import FaultCounter


@function_hook("peers")
async def exchange_with_peers(
    host: Host,
    service: CouncilService,
    on_violation: Callable[[bytes, Malformed], None],
    faults: FaultCounter,
    /,
    *,
    task_status: TaskStatus[None],
) -> None:
    """Talk to other nodes for as long as this one runs. Nothing of it is stored."""
