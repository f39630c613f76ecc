"""Say for which councils this computer counts."""

from folkmoot.cli.actions.signing import connect_to_node, is_node_stopped
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_lines
from folkmoot.client import Client
from folkmoot.views.messages.rule_versions import join_english_names
from folkmoot.views.messages.tellers.peer_ids import shorten_peer_id
from folkmoot.views.schemas import CouncilAnswer, CouncilLine


def list_counted_councils(client: Client) -> list[CouncilAnswer]:
    """Return the councils that have a teller on this node, except those that everyone has left."""
    lines = client.get("/v1/councils", list[CouncilLine])
    councils = (
        client.get(f"/v1/councils/{one.council}", CouncilAnswer, digest="false") for one in lines if one.members
    )
    return [one for one in councils if any(teller.here for teller in one.tellers)]


def describe_counting(councils: list[CouncilAnswer], *, is_stopped: bool) -> list[str]:
    """Name the councils for which this computer counts, and those that cannot do without it if it `is_stopped`."""
    if not is_stopped:
        councils = [one for one in councils if _find_stop_reason(one) is None]
    if not councils:
        return []
    lines = [f"This computer counts the votes of {_join_names(councils)}."]
    if is_stopped and (halted := [one for one in councils if len(one.tellers) == one.quorum]):
        lines.append(f"No decision takes effect in {_join_names(halted)} until you type: moot node start")
    elif is_stopped:
        lines.append(
            "Decisions wait if too many of the other counting computers are off too. To count again: moot node start"
        )
    return lines


def describe_stopped_counting(councils: list[CouncilAnswer]) -> list[str]:
    """Say for which of these councils the running node has stopped counting, and why. Each reason is given once."""
    by_reason = dict[str, list[CouncilAnswer]]()
    for council in councils:
        if (reason := _find_stop_reason(council)) is not None:
            by_reason.setdefault(reason, []).append(council)
    lines = []
    for reason, stopped in by_reason.items():
        lines.append(f"! This computer is not counting the votes of {_join_names(stopped)}: {clean_text(reason)}.")
    return [*lines, "  To see what to do: moot doctor", ""] if lines else []


def _find_stop_reason(council: CouncilAnswer) -> str | None:
    own = next(teller for teller in council.tellers if teller.here)
    return own.silent or own.astray


def show_teller_overview(caller: CommandContext) -> bool:
    """Print what a computer without members' keys counts for. Return False, and print nothing, if it does not count."""
    if not caller.config_or_defaults().database_path.exists():
        return False
    councils = list_counted_councils(connect_to_node(caller))
    if not councils:
        return False
    peer = next(teller.peer for teller in councils[0].tellers if teller.here)
    print_lines([] if is_node_stopped() else describe_stopped_counting(councils))
    print_lines(describe_counting(councils, is_stopped=is_node_stopped()))
    print_lines([f"Its id is {shorten_peer_id(peer)}. To check it: moot doctor", "For all commands: moot --help"])
    return True


def _join_names(councils: list[CouncilAnswer]) -> str:
    return join_english_names(sorted(one_line(one.name) for one in councils))
