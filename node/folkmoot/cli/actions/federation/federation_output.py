"""Print a federation for a terminal: its communes in a table, and whether it can decide and count."""

from collections.abc import Iterable, Iterator
from typing import Final

from folkmoot.cli.actions.federation.application_steps import describe_missing_delegate
from folkmoot.cli.actions.federation.seats import describe_own_code, get_seats
from folkmoot.cli.actions.federation.start_steps import list_start_steps
from folkmoot.cli.terminal.formatting import one_line, pluralize, print_columns, print_lines
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.client.connection import Client
from folkmoot.client.federation_margins import fetch_federation_margins
from folkmoot.formats.parsing.durations import format_local_time
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.federation_state import FederationActivity
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.views.schemas.seats import BranchLine

_DAY: Final = "%Y-%m-%d"
_TELLERS: Final = {"on": "✓ on", "off": "✗ no reply", None: ""}


def fetch_activity(client: Client, council: str) -> FederationActivity:
    """Return the state of a federation's seats and tellers."""
    return client.get(f"/v1/councils/{council}/seats/activity", FederationActivity)


def show_federation(client: Client, root: BranchLine, *, is_online: bool) -> None:
    """Print a federation whose log is here. Without a running node (`is_online`), tellers are not checked."""
    margin = next((one for one in fetch_federation_margins(client, root.council) if one.council == root.council), None)
    activity = fetch_activity(client, root.council)  # Asking for the margin has woken hosted tellers.
    obstacle = margin.obstacle if margin and is_online else None
    people = "" if root.people is None else f" · {pluralize(root.people, 'person', 'people')}, by their own count"
    print_lines(f"{one_line(root.name)} · {pluralize(len(root.seats), 'council')}{people}", bold=True)
    print_lines("")
    rows = [[*cells, teller if is_online else ""] for *cells, teller in _list_rows(client, root, activity, "")]
    print_columns(rows, ("council", "people", "delegate", "answered", "counting"))
    print_lines(_describe_old_sizes(root))
    print_lines("")
    if margin is not None:
        active = f"{margin.answering} of {margin.voting} active"
        if obstacle is None or margin.spare < 0:
            _show_margin("Deciding", active, margin.needed, margin.spare)
        else:
            mark = "✗" if obstacle.kind in ("tellers", "seats") else "?"
            reason = one_line(f"{obstacle.message} {obstacle.advice}", 1000)
            print_lines(f"{mark} Deciding  {active}, {margin.needed} needed. {reason}", hang=12)
        if not margin.needed:
            print_lines(f"{'':12}The people who are members themselves are enough.", hang=0, dim=True)
        elif margin.spare < margin.answering - margin.needed:
            print_lines(f"{'':12}Their numbers of people count too.", hang=0, dim=True)
    if is_online:
        reached = f"{activity.reached} of {activity.tellers} reached"
        _show_margin("Counting", reached, activity.needed, activity.reached - activity.needed)
    if margin is not None and margin.advice_only:
        print_lines(["", one_line(margin.advice_only, 1000)])
    for warning in margin.warnings if margin else ():
        print_lines(["", one_line(f"! {warning.message} {warning.advice}", 1000)])
    if is_online and activity.reached < activity.tellers:
        print_lines(["", "This computer cannot reach every counting computer. Details: moot doctor"])


def show_applications(client: Client, councils: Iterable[CouncilLine]) -> None:
    """Print who waits for a seat in these councils, and the codes of their own applications."""
    for line in councils:
        seats = get_seats(client, line.council)
        names = {one.council: one_line(one.name) for group in (seats.applications, seats.arrived) for one in group}
        if steps := list_start_steps(client, line.council):
            print_lines(["", *steps])
        elif names:
            print_lines(["", f"Applied to {one_line(line.name)}: {', '.join(names.values())}"])
            print_lines(f"  moot seat list -c {council_argument(client, line.council)}", fg="cyan")
        for parent in seats.parents:
            if parent.code is not None and not parent.lost:
                print_lines(["", f"{one_line(line.name)} has decided to join. {describe_own_code(parent)}"])
                path = f"/v1/councils/{line.council}/mandates"
                (mandate,) = client.get(path, list[MandateAnswer], parent=parent.council)
                print_lines(describe_missing_delegate(mandate))


def _describe_old_sizes(parent: BranchLine) -> Iterator[str]:
    """Yield a sentence for each federation whose votes use other numbers of people than its rows show."""
    old = [line for line in parent.seats if line.recorded not in (None, line.people)]
    if old:
        sizes = ", ".join(f"{line.recorded} for {one_line(line.name)}" for line in old)
        yield f"Until it records its next change, {one_line(parent.name)} counts with earlier numbers of people: {sizes}."
    for line in parent.seats:
        yield from _describe_old_sizes(line)


def _show_margin(label: str, count: str, needed: int, spare: int) -> None:
    if spare < 0:
        mark = "✗"
        rest = "not enough"
    elif spare == 0:
        mark = "!"
        rest = "none to spare"
    else:
        mark = "✓"
        rest = f"{spare} to spare"
    print_lines(f"{mark} {label}  {count}, {needed} needed: {rest}", hang=12)


def _list_rows(
    client: Client, parent: BranchLine, activity: FederationActivity | None, prefix: str
) -> Iterator[list[str]]:
    seats = {seat.council: seat for seat in activity.seats} if activity else {}
    for line in parent.seats:
        is_last = line is parent.seats[-1]
        seat = seats.get(line.council)
        if line.reviews or line.suspended:
            delegate = "only reviews" if line.reviews else "suspended"
        elif seat is None or seat.until is None:
            delegate = "none" if seat else ""
        else:
            name = f"{one_line(line.delegates[0])}, " if line.delegates else ""
            delegate = f"{name}until {format_local_time(seat.until, _DAY)}"
        branch = "└─" if is_last else "├─"
        people = "" if line.people is None else str(line.people)
        answered = format_local_time(seat.answered, _DAY) if seat and seat.answered else ""
        teller = _TELLERS[seat.teller if seat else None]
        yield [f"{prefix}{branch} {one_line(line.name)}", people, delegate, answered, teller]
        below = fetch_activity(client, line.council) if line.here and line.seats else None
        yield from _list_rows(client, line, below, prefix + ("   " if is_last else "│  "))
