"""Tell a federation's founder who still has to apply, and which step works now. Pipes get none of this."""

from folkmoot.cli.actions.federation.delegate_options import suggest_delegate_options
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import clean_text, one_line, pluralize, short_id
from folkmoot.cli.terminal.selection import ask_choice, format_council_argument
from folkmoot.client.connection import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilLine, MotionAnswer
from folkmoot.views.schemas.federation_start import StartPlan
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot_protocol.ids import parse_operation_id


def fetch_pending_start(client: Client, line: CouncilLine) -> StartPlan | None:
    """Return the plan for a federation that this computer has yet to start. None for other councils, and in a pipe."""
    if line.members != 1 or not is_read_at_terminal():
        return None
    try:
        return client.get(f"/v1/councils/{line.council}/start", StartPlan)
    except Refused as refused:
        if refused.rule != "start-over":
            raise
        return None


def pick_unstarted_federation(client: Client) -> str | None:
    """Return the id of the federation that this computer has yet to start. None if there is none, and in a pipe."""
    councils = client.get("/v1/councils", list[CouncilLine])
    unstarted = [line for line in councils if not line.put_away and fetch_pending_start(client, line)]
    if len(unstarted) < 2:
        return unstarted[0].council if unstarted else None
    heading = "Several federations have not started:"
    chosen = ask_choice(unstarted, lambda line: f"{line.name} ({short_id(line.council)})", heading)
    return None if chosen is None else chosen.council


def list_start_steps(client: Client, federation: str) -> list[str]:
    """Return the lines to print for the federation with this id. Empty unless `fetch_pending_start` has a plan."""
    councils = client.get("/v1/councils", list[CouncilLine])
    line = next((one for one in councils if one.council == federation), None)
    if line is None or (plan := fetch_pending_start(client, line)) is None:
        return []
    from folkmoot.client.federation_start import describe_obstacle

    label = format_council_argument(councils, federation)
    ready = [one_line(one.name) for one in plan.applicants if one.chosen]
    state = f"Applied so far: {', '.join(ready)}." if ready else "No commune has applied yet."
    if plan.obstacle == "too-few":
        state += f" It needs at least {pluralize(plan.minimum, 'commune')}."
    steps = [clean_text(describe_obstacle(one)) for one in plan.applicants if one.obstacle]
    applied = {one.council for one in plan.applicants}
    for own in councils:
        can_apply = own.current and own.members and not (own.forming or own.reads or own.put_away)
        if can_apply and own.council not in applied and fetch_pending_start(client, own) is None:
            command = f"moot federation join {label} -c {format_council_argument(councils, own.council)}"
            steps.append(_describe_missing_application(client, own, federation, command))
    if plan.obstacle == "too-few":
        steps.append(f"To invite communes: moot federation invite -c {label}")
    elif plan.obstacle == "too-many":
        steps.append(f"Choose at most {plan.maximum} of them: moot federation start NAME... -c {label}")
    else:
        steps.append(f"If no one else is to apply: moot federation start -c {label}")
    return [f"{one_line(line.name)} has not started. {state}", *(f"  {step}" for step in steps)]


def _describe_missing_application(client: Client, own: CouncilLine, federation: str, command: str) -> str:
    """Say how far a council on this computer is with its application. `command` agrees that it joins."""
    name = one_line(own.name)
    path = f"/v1/councils/{own.council}"
    mandate = next(
        (one for one in client.get(f"{path}/mandates", list[MandateAnswer]) if one.parent == federation), None
    )
    if mandate is not None and mandate.state == "running":
        return f"The application of {name} is on its way. To check: moot federation show"
    is_proposed = any(
        one.kind == "join" and one.state == "open" and one.effect["parent"] == parse_operation_id(federation).hex()
        for one in client.get(f"{path}/motions", list[MotionAnswer])
    )
    if mandate is not None or is_proposed:
        (planned,) = client.get(f"{path}/mandates", list[MandateAnswer], parent=federation)
        options = suggest_delegate_options(client, planned)
        return f"{name} applies once its members have agreed to join, and have chosen a delegate: {command} {options}"
    return f"To take part, your own council {name} has to apply too: {command} --delegate me"
