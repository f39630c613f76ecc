"""`moot leave`: leave a council."""

from typing import Literal

import click

from folkmoot.cli.actions.federation.seats import get_seats
from folkmoot.cli.actions.members.consequences import confirm_consequences
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_effect
from folkmoot.cli.terminal.context import (
    CommandContext,
    json_option,
    list_home_people,
    pass_command_context,
    signing_options,
)
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, print_notes
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import council_option, pick_council, wait_options
from folkmoot.client.enrolment import sign_departure
from folkmoot.errors import Refused
from folkmoot.views.schemas import Accepted, CouncilLine, JoinAnswer, MemberAnswer, RequestAnswer

_Outcome = Literal["cancelled", "abandoned"]
"""What became of a request to join. If it is abandoned, the council has it, but this node no longer waits."""


@click.command("leave", short_help="Leave a council.")
@council_option
@wait_options("you are no longer a member")
@signing_options
@json_option
@pass_command_context
def command(caller: CommandContext, wait: bool, seconds: float | None) -> None:
    """Leave a council.

    Everything that you wrote stays in the council. To join again later, you need a new invitation.

    If you have asked to join, you can use this command to cancel your request. Look up the council's id with `moot
    council list`, and then type `moot leave -c ID`. If the request has already reached the council, your computer only
    stops waiting for an answer. The members can still grant the request, so tell them.

    JSON:
        operation: The id under which this action was recorded, or null if you cancelled a request to join.
        effective: Whether the change is known to have taken effect.
    """
    if caller.council is not None and (outcome := _cancel_join_requests(caller, caller.council)):
        return _report_cancellation(caller, caller.council, outcome)
    try:
        signer = unlock_signer(caller, members_only=True)
    except Refused as refused:
        if refused.rule == "not-member" and _is_applicant(caller):
            raise _make_delivered_refusal() from refused
        raise
    signer.show_summary({"Action": "leave this council"})
    consequences = confirm_consequences(
        signer, "leave", signer.me.membership, f"Leave {clean_text(signer.council.name)} anyway?"
    )
    seats = get_seats(signer.client, signer.council.council)
    signer.confirm()
    id_text = sign_departure(signer, signer.secrets)
    if wait:
        wait_for_effect(signer.client, signer.path, id_text, seconds)
    if caller.as_json:
        return print_json({"operation": id_text, "effective": wait})
    if wait:
        print_lines(f"You have left {clean_text(signer.council.name)}.")
    else:
        print_lines(
            f"You will have left {clean_text(signer.council.name)} as soon as the counting computer has recorded it."
        )
    if any(consequence.kind == "counts" for consequence in consequences):
        or_member = ", or a member has taken charge of it" if seats.people > 1 else ""
        print_lines(
            f"Your computer still does the counting there. Leave it on until another one has taken over{or_member}."
        )
    if seats.seats and seats.people == 1 and not any(seat.speaks for seat in seats.seats):
        print_lines(use_page_terms("No one can act there until one of its member councils has chosen a delegate."))
    return None


def _cancel_join_requests(caller: CommandContext, council: str) -> _Outcome | None:
    """Cancel one person's requests to join the council whose id starts with `council`, and stop fetching it.

    Return None, and cancel nothing, if that matches no council or several. Raise `Refused` if the council has granted
    one of the requests.
    """
    client = connect_to_node(caller)
    requests = [one for one in client.get("/v1/joining", list[JoinAnswer]) if one.council.startswith(council)]
    if len({one.council for one in requests}) != 1:
        return None
    people = list_home_people(caller)
    if any(line.council == requests[0].council for line in client.get("/v1/councils", list[CouncilLine])):
        # A former member who asks again still has a copy.
        roll = client.get(f"/v1/councils/{requests[0].council}/roll", list[MemberAnswer])
        keys = {one.person for one in people}
        if any(member.person in keys for member in roll):
            return None
        requests = [one for one in requests if one.by in keys and one.state != "admitted"]
    if caller.name is not None or len({one.by for one in requests} - {None}) > 1:
        person = caller.keystore().person(caller.person())
        requests = [one for one in requests if one.by in (None, person.person, person.device)]
    if not requests:
        return None
    # A device's request only adds a computer, and makes no one a member.
    applications = [one for one in requests if one.by not in (None, *(other.device for other in people))]
    if any(one.state not in ("waiting", "delivered", "refused") for one in applications):
        raise _make_delivered_refusal()
    end_dry_run("cancel your request to join")
    for request in requests:
        client.delete(f"/v1/joining/{request.request}", Accepted)
    if any(one.state == "waiting" for one in applications):
        print_notes("If your request has reached a member after all, for example in a file, ask them not to grant it.")
    if any(one.state == "delivered" for one in applications):
        print_notes("The members already have your request, and can still grant it. Ask them not to.")
        return "abandoned"
    return "cancelled"


def _report_cancellation(caller: CommandContext, council: str, outcome: _Outcome) -> None:
    """Say that requests are cancelled, or only that this node no longer waits if the council already has one."""
    if caller.as_json:
        print_json({"operation": None, "effective": outcome == "cancelled"})
    elif outcome == "abandoned":
        print_lines(f"This computer no longer waits for an answer from {clean_text(council)}.")
    else:
        print_lines(f"Your request to join {clean_text(council)} has been cancelled.")


def _is_applicant(caller: CommandContext) -> bool:
    """Return whether the chosen council's log on this node has an open request to join by the caller."""
    client = connect_to_node(caller)
    person = caller.keystore().person(caller.person()).person
    council = pick_council(client, caller.council, person=person).council
    return any(one.person == person for one in client.get(f"/v1/councils/{council}/requests", list[RequestAnswer]))


def _make_delivered_refusal() -> Refused:
    return Refused(
        "request-delivered",
        "The members already have your request to join, so it cannot be cancelled. Ask them not to grant it. If they let you in anyway, repeat this command to leave.",
    )
