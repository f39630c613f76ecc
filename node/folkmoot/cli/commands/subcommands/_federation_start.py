"""`moot federation start`: seat the first councils, choose the tellers and hand over, in one step."""

import re
from collections.abc import Sequence
from typing import Final

import click

from folkmoot.cli.actions.federation.seat_applications import NO_ENDORSEMENT
from folkmoot.cli.actions.federation.start_steps import list_start_steps, pick_unstarted_federation
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_effect, wait_until
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run, skip_in_dry_run
from folkmoot.cli.terminal.formatting import clean_text, one_line, pluralize, print_json, print_lines, print_notes
from folkmoot.cli.terminal.full_names import find_named
from folkmoot.cli.terminal.selection import council_argument, wait_options
from folkmoot.client.enrolment import sign_departure
from folkmoot.client.federation_start import (
    check_start_plan,
    describe_obstacle,
    get_start_plan,
    list_start_motions,
    sign_start,
)
from folkmoot.errors import Refused
from folkmoot.views.schemas.federation_start import StartAnswer, StartApplicant, StartPlan

_CODE_OR_ID: Final = re.compile(r"[0-9a-f]{4}(-[0-9a-f]{4})+|bafyrei\w*")
_ADVICE: Final = {
    "start-over": "To let a council in: moot seat grant COUNCIL",
    "start-size": "To see which have applied: moot federation show",
    "start-unreachable": "Ask them to switch it on. To start with fewer counting computers, add --without-unreachable.",
}


@click.command("start", short_help="Let the first councils in, and hand over to them.")
@click.argument("applicant", nargs=-1)
@click.option("--without-unreachable", is_flag=True, help="Start even if an offered computer is not connected.")
@wait_options("the named councils have applied, and the start has been recorded")
@signs_in_council
def start(
    caller: CommandContext, applicant: tuple[str, ...], without_unreachable: bool, wait: bool, seconds: float | None
) -> None:
    """Let the first councils into the federation that you founded, and hand over to them.

    In one step, the councils get their seats, their computers take over the counting, and you leave. Either all of
    this happens, or none of it. If fewer than three computers are offered, yours goes on counting alone.

    Anyone can apply under any name. So first ask each council for the code that `moot federation show` prints there,
    and compare it with the one that this command shows before you sign. With --dry-run, you only see the plan.

    Arguments:
        APPLICANT: A council's name, its code, or the first characters of its id. The default is all that have applied.

    JSON: the StartAnswer.
    """
    signer = unlock_signer(caller, caller.council or pick_unstarted_federation(connect_to_node(caller)))
    try:
        councils = _pick_councils(signer, applicant, wait, seconds)
        plan = get_start_plan(signer, councils)
        print_notes([clean_text(describe_obstacle(one)) for one in plan.applicants if one.obstacle and not councils])
        check_start_plan(plan, councils, without_unreachable=without_unreachable)
    except Refused as refused:
        if refused.rule not in _ADVICE:
            raise
        steps = list_start_steps(signer.client, signer.council.council) if refused.rule == "start-size" else []
        message = f"{refused.message} {_ADVICE[refused.rule]}"
        raise Refused(refused.rule, "\n".join([refused.message, *steps]) if steps else message) from refused
    summary = _summarize(plan)
    signer.show_summary(summary)
    if not is_at_terminal(caller):
        print_notes([f"{label}: {clean_text(text)}" for label, text in summary.items()])
    if is_dry_run():
        _plan_dry_run(signer, plan)
    signer.confirm()
    operation = sign_start(signer, signer.secrets, plan)
    if wait:
        wait_for_effect(signer.client, signer.path, operation, seconds)
    if caller.as_json:
        return print_json(StartAnswer(plan=plan, operation=operation, effective=wait))
    name = clean_text(signer.council.name)
    count = pluralize(sum(one.chosen for one in plan.applicants), "council")
    if wait:
        print_lines(f"{name} has started with {count}, and you have handed over to them.")
    else:
        print_lines(f"{name} starts with {count} as soon as the counting computer has recorded it.")
    until = "another one has taken over the counting" if plan.profile == "1" else "the others have fetched the records"
    if plan.profile == "1" and is_read_at_terminal():
        print_lines(f"Keep this computer on: it counts the votes of {name}.")
    else:
        print_lines(f"Leave this computer on at least until {until}.")
    here = council_argument(signer.client, signer.council.council)
    return print_notes(f"A delegate can then begin: moot propose TITLE --text TEXT -c {here}")


def _pick_councils(signer: Signer, queries: Sequence[str], wait: bool, seconds: float | None) -> list[str]:
    def poll() -> list[str] | None:
        applicants = get_start_plan(signer).applicants
        ids = []
        for query in queries:
            if (found := _find_applicant(applicants, query)) is None:
                if wait:
                    return None
                raise Refused(
                    "seat-unknown", f"{query!r} has not applied. To see which councils have: moot federation show"
                )
            ids.append(found.council)
        return ids

    return wait_until(signer.client, None, poll, seconds, "not all of these councils have applied") if queries else []


def _find_applicant(applicants: Sequence[StartApplicant], query: str) -> StartApplicant | None:
    # An impostor could take another council's code or id as its name.
    if _CODE_OR_ID.fullmatch(query.lower()):
        found = [one for one in applicants if one.code == query.lower() or one.council.startswith(query)]
    else:
        found = find_named(applicants, query, lambda one: [one.name], lambda one: [one.council])
    if len(found) > 1:
        choices = "; ".join(f"{one.name} ({one.code})" for one in found)
        raise Refused("ambiguous", f"{query!r} matches several councils: {choices}. Enter the right one's code.")
    return next(iter(found), None)


def _summarize(plan: StartPlan) -> dict[str, str]:
    chosen = [one for one in plan.applicants if one.chosen]
    rows = {}
    label = "Commune" if is_read_at_terminal() else "Seat"
    for number, one in enumerate(chosen, 1):
        size = "" if one.people is None else f", {pluralize(one.people, 'person', 'people')} by its own count"
        rows[f"{label} {number}"] = f"{one.code}  {one_line(one.name)}{size}"
    rows["Check"] = "Ask each council for its code. Is it the same?"
    if rescued := ", ".join(one.name for one in chosen if one.rescued):
        rows["Accept"] = f"the replaced counting computers of {rescued}. The minimum size is then 1, for good."
    hosts = ", ".join(one.name for one in chosen if one.computer == "counts")
    rows["Counting"] = {
        "4": f"4 computers, in {hosts}. One may be off.",
        "3-absence": f"3 computers, in {hosts}. One may be off, but all three must be trusted.",
        "1": "only this computer. Nothing is decided while it is off. Sharing the counting takes three offered computers.",
    }[plan.profile]
    if plan.key_warnings:
        rows["Keys"] = " ".join(plan.key_warnings)
    if plan.unreachable:
        rows["Not connected"] = ", ".join(plan.unreachable)
    if plan.warnings:
        rows["Risk"] = " ".join(f"{one.message} {one.advice}" for one in plan.warnings)
    rows["You"] = "leave, and can take part only through your own council."
    if not plan.endorsement:
        rows["Note"] = NO_ENDORSEMENT
    if plan.decided_alone:
        rows["Warning"] = f"The councils will be told what you decided alone: {'; '.join(plan.decided_alone)}."
    return rows


def _plan_dry_run(signer: Signer, plan: StartPlan) -> None:
    for one in plan.applicants:
        if one.chosen and one.application is None:
            skip_in_dry_run(f"enter the application of {one_line(one.name)}")
    signer.sign_bodies("motion.move", [(move, []) for move in list_start_motions(plan)])
    sign_departure(signer, signer.secrets)
    end_dry_run()
