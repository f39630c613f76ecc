"""The option `--dry-run`: run a command, collect what it would sign, and print that instead of its result.

The command runs with stand-in keys, and its client sends only requests that read. It ends with `DryRunEnd` at the
first step that would change something, or that needs an operation which the node has not received.
"""

import io
from collections.abc import Callable
from contextlib import redirect_stdout, suppress
from dataclasses import dataclass, field
from functools import wraps
from typing import TYPE_CHECKING, Any, TypeVar, cast

import click

if TYPE_CHECKING:
    from folkmoot.views.schemas.terminal import PlannedOperation

_F = TypeVar("_F", bound=Callable[..., Any])
_PLAN_KEY = "folkmoot.dry-run"


class DryRunEnd(Exception):
    """Ends a command at the first step that a dry run cannot take."""


@dataclass(slots=True)
class Plan:
    """What the command would have done so far.

    operations: what it would sign, by the stand-in id that the command was given for each.
    also: its other actions, as phrases such as `create a key for ana`.
    counts, instructed: as in `DryRunAnswer`.
    is_running: whether a command has begun to fill it. Commands which that one calls only add to it.
    """

    operations: "dict[str, PlannedOperation]" = field(default_factory=dict)
    also: list[str] = field(default_factory=list)
    counts: bool | None = None
    instructed: str | None = None
    is_running: bool = False


def get_plan() -> Plan | None:
    """Return the plan of the running command, or None if this is not a dry run."""
    ctx = click.get_current_context(silent=True)
    return None if ctx is None else ctx.meta.get(_PLAN_KEY)


def is_dry_run() -> bool:
    """Return whether the running command has `--dry-run`."""
    return get_plan() is not None


def is_planned(id: str) -> bool:
    """Return whether `id` stands for an operation of this dry run, which the node does not know."""
    plan = get_plan()
    return plan is not None and id in plan.operations


def skip_in_dry_run(action: str) -> bool:
    """Return whether this is a dry run. If it is, add `action`, such as `create a key for ana`, to its plan."""
    if (plan := get_plan()) is not None and action not in plan.also:
        plan.also.append(action)
    return plan is not None


def end_dry_run(action: str | None = None) -> None:
    """End the command if this is a dry run, after adding `action` to its plan."""
    if is_dry_run() if action is None else skip_in_dry_run(action):
        raise DryRunEnd


def _start_plan(ctx: click.Context, _: click.Parameter, is_requested: bool) -> None:
    if is_requested:
        ctx.meta[_PLAN_KEY] = Plan()


def dry_run_option(function: _F) -> _F:
    """Add `--dry-run` to a command that signs."""

    @wraps(function)
    def run(*args: Any, **params: Any) -> Any:
        ctx = click.get_current_context()
        plan = get_plan()
        if plan is None or plan.is_running or ctx.invoked_subcommand is not None:
            return function(*args, **params)
        # The command's own output would report things that have not happened.
        plan.is_running = True
        is_complete = False
        with redirect_stdout(io.TextIOWrapper(io.BytesIO(), "utf-8")), suppress(DryRunEnd):
            function(*args, **params)
            is_complete = True
        return _print_plan(plan, as_json=ctx.obj.as_json, is_complete=is_complete)

    option = click.option(
        "--dry-run",
        is_flag=True,
        is_eager=True,
        expose_value=False,
        callback=_start_plan,
        help="Show what would be signed, without signing or changing anything. You need no passphrase. With --json, the output is one DryRunAnswer object.",
    )
    return cast("_F", option(run))


def _print_plan(plan: Plan, *, as_json: bool, is_complete: bool) -> None:
    from folkmoot.cli.terminal.field_values import format_field
    from folkmoot.cli.terminal.formatting import clean_text, indent, print_json, print_lines
    from folkmoot.views.schemas.terminal import DryRunAnswer

    if as_json:
        return print_json(DryRunAnswer(True, list(plan.operations.values()), plan.also, plan.counts, plan.instructed))
    for number, operation in enumerate(plan.operations.values(), start=1):
        where = f"in {clean_text(operation.council_name)} as {clean_text(operation.role)}"
        print_lines(f"{number}. Would sign {operation.kind} {where}")
        for name, value in operation.fields.items():
            text = format_field(name, value)
            print_lines([f"   {name}:", indent(text, 7)] if "\n" in text else f"   {name}: {clean_text(text)}")
    print_lines(f"Would {clean_text(action)}." for action in plan.also)
    if plan.operations and not is_complete:
        print_lines("Any step that depends on the node's answer is not shown.")
    if not plan.operations and not plan.also:
        print_lines("This command would sign nothing.")
    return print_lines("This was a dry run. Nothing was signed or changed.")
