"""The hooks through which features add to `moot minutes` and `moot ballot votes`."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from folkmoot.support.hook_registry import function_hook

if TYPE_CHECKING:
    from folkmoot.client import Client
    from folkmoot.views.schemas.nodes import CouncilLine
    from folkmoot_protocol.tellers.question_fields import BallotQuestion


@function_hook("sheet_command")
def build_sheet(client: Client, line: CouncilLine, query: str, /) -> tuple[str, str, dict[str, Any]] | None:
    """Return what `moot minutes` prints of something that is not a decision: as HTML, as text, and for `--json`."""


@function_hook("recount_command")
def describe_recount(
    file: str, question: BallotQuestion, result: dict[str, Any], voted: int, by_classes: bool, /
) -> str:
    """Return how to count a file of `moot ballot votes` to the vote's result, or what the file lacks for that.

    result: the count, as the tellers signed it.
    voted: how many voted.
    by_classes: whether each class of voters had to agree.
    """
