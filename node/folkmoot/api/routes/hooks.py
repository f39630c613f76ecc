"""The hook through which features add endpoints to the API."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from folkmoot.support.hook_registry import ValueHook

if TYPE_CHECKING:
    from litestar.types import ControllerRouterHandler


api_routes: Final[ValueHook[Sequence[ControllerRouterHandler]]] = ValueHook("routes", "ROUTES")
"""Endpoints of the API."""
