"""`moot watch`: print a council's events, such as new operations and ballot results, as they happen."""

from contextlib import closing
from difflib import get_close_matches

import click

from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.actions.wait_for_effect import make_timeout_refusal
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, print_notes, short_id
from folkmoot.cli.terminal.selection import pick_council
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS

_TECHNICAL_KINDS = {
    "council.epoch",
    "merge",
    "seat.carry",
    "seat.tell",
    *(f"teller.{what}" for what in ("seen", "entries", "propose", "prevote", "precommit", "certify")),
}
"""Operations that only programs need, which are printed only with --all."""


_EVENTS = ("ballot", "epoch", "erased", "joining", "missed", "operation")


def _warn_unknown_event(until: str) -> None:
    """Print a warning if the value of `--until` is not a known event.
    It may be a typing error, or an app's own event.
    """

    names = (*_EVENTS, *OPERATION_KINDS)
    if until not in names:
        matches = get_close_matches(until, names, 1)
        suggestion = f" Did you mean {matches[0]}?" if matches else ""
        print_notes(
            f"There is no event called {until!r} in Folkmoot. Waiting anyway, since an app may send it.{suggestion}"
        )


@click.command("watch", short_help="Follow a council's activity as it happens.")
@click.option(
    "--until",
    metavar="EVENT",
    help="Stop after the first event of the kind that you name. The kind 'epoch' means that a decision has taken effect. 'ballot' means that something has happened in a vote. 'erased' means that something was deleted. You can also enter any action type that docs/spec/operations.md or docs/spec/everyday-kinds.md lists, such as 'comment.write'.",
)
@click.option(
    "--seconds",
    type=click.FloatRange(min=0, min_open=True),
    metavar="N",
    help="Stop after N seconds. If the event that you named with --until has not happened by then, the exit code is 1.",
)
@click.option("--all", "everything", is_flag=True, help="Also show technical messages between computers.")
@in_council
def command(caller: CommandContext, until: str | None, seconds: float | None, everything: bool) -> None:
    """Follow a council's activity as it happens.

    The command prints one line for each event. To stop, press Ctrl+C.

    JSON:
    One object per line. The field `event` says what kind of event happened. The other fields depend on the kind.
    Two examples of events are OperationEvent and EpochEvent objects. For all events, see docs/reference/api.md.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    if until is not None:
        _warn_unknown_event(until)
    try:
        with closing(client.events(line.council, seconds)) as events:
            for event in events:
                if event.name == "alive":
                    continue
                kind = event.data.get("kind", event.name)
                if caller.as_json:
                    print_json({"event": event.name, **event.data})
                elif event.name == "ballot":
                    if event.data["what"] == "result":
                        print_lines(clean_text(f"Result: {event.data['words']}"))
                elif event.name == "operation" and (everything or kind not in _TECHNICAL_KINDS):
                    failure_note = (
                        f"  (without effect: {event.data['without_effect']})" if event.data["without_effect"] else ""
                    )
                    print_lines(clean_text(f"{event.data['words']}  {short_id(event.data['operation'])}{failure_note}"))
                elif event.name == "epoch":
                    for effect in event.data["effects"]:
                        print_lines(clean_text(f"Epoch {event.data['number']}: {effect['words']}"))
                elif event.name == "erased":
                    print_lines(f"Attachments of {short_id(event.data['operation'])} were erased")
                elif event.name == "missed":
                    print_lines(f"({event.data['count']} events were skipped, because they came too fast)")
                if until is not None and until in (event.name, kind):
                    return
    except TimeoutError as fault:
        if until is not None:
            raise make_timeout_refusal(f"no {until} event so far") from fault
