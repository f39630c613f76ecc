"""`moot admit`: list people's requests to join a council, and agree to let them in."""

from collections.abc import Sequence

import click

from folkmoot.cli.actions.members.group_admission import admit_applicants, assent_to_admissions
from folkmoot.cli.actions.members.request_output import show_requests
from folkmoot.cli.actions.motions.motions import wait_for_decision, withdraw_duplicate_assents
from folkmoot.cli.actions.motions.sole_decisions import alone_option, explain_missing_say
from folkmoot.cli.actions.signing import check_can_sign, connect_to_node, unlock_signer
from folkmoot.cli.actions.wait_for_effect import describe_motion_status, raise_if_lapsed, wait_until
from folkmoot.cli.terminal.advice import is_read_at_terminal, print_advice
from folkmoot.cli.terminal.context import (
    CommandContext,
    details_option,
    json_option,
    list_home_people,
    pass_command_context,
    signing_options,
)
from folkmoot.cli.terminal.formatting import one_line, print_json, print_lines, print_notes, short_id
from folkmoot.cli.terminal.selection import council_option, pick_council, pick_member, pick_request, wait_options
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import is_copied_id, match_whole_names
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas import MemberAnswer, MotionAnswer, RequestAnswer


@click.command("admit", short_help="List requests to join, and let people in.")
@click.argument("who", nargs=-1)
@click.option("--all", "everybody", is_flag=True, help="Agree to all requests to join.")
@click.option("--wait-for", type=click.IntRange(min=1), metavar="N", help="Wait until N people have asked to join.")
@details_option
@council_option
@wait_options("the people have become members")
@alone_option
@signing_options
@json_option
@pass_command_context
def command(
    caller: CommandContext,
    who: tuple[str, ...],
    everybody: bool,
    wait_for: int | None,
    details: bool,
    wait: bool,
    seconds: float | None,
) -> None:
    """List the requests to join your council, and let people in.

    To see the requests, type `moot admit`. To agree to Ben's request, type `moot admit ben`. A person becomes a member
    once enough members have agreed.

    While you are the only member of a new council, you can let people in by yourself. Wait until everyone you invited
    has asked to join. Then let them in together, with `moot admit --all`.

    Each new member raises the number of members who have to agree. People who are let in together do not raise it for
    each other.

    Arguments:
        WHO: The name of a person who has asked to join. Instead of a name, you can enter the first characters of the
            request's id or the person's id.

    JSON:
    When the command lists requests, one object with this field:
        requests: A list of RequestAnswer objects.
    When you agree to requests, one object with this field:
        motions: A list of MotionAnswer objects.
    """
    client = connect_to_node(caller)
    if who or everybody:
        check_can_sign(caller)  # An outdated log may have no requests, which would look like success.
    line = pick_council(client, caller.council)
    if who and everybody:
        raise click.UsageError("Use either WHO or --all, not both.")
    if who:
        matches = [_find_request(client, line.council, query, caller.as_json) for query in who]
        requests = [request for request in matches if request is not None]
    else:
        requests = _wait_for_requests(client, line.council, wait_for or 0, seconds)
        if caller.as_json and not everybody:
            return print_json({"requests": requests})
        show_requests(requests, everybody or caller.as_json, details)
        if not everybody:
            if len(requests) > 1 and line.members == 1:
                # A person who is admitted alone has to agree to the admission of all who come later.
                print_advice("Once everyone has asked, let them in together: moot admit --all")
            elif requests and is_read_at_terminal():
                print_advice(f"To agree: {_suggest_admission(client, caller, line.council, requests)}")
            return None
    motions = []
    if requests:
        signer = unlock_signer(caller, line.council)
        # Sign for all of them before waiting, so that nothing is missing if the person stops the command.
        motion_ids = admit_applicants(signer, list({request.request: request for request in requests}.values()))
        for motion in motion_ids:
            answer = (
                wait_for_decision(signer, motion, seconds, lambda: assent_to_admissions(signer, requests))
                if wait
                else client.get(f"{signer.path}/motions/{motion}", MotionAnswer)
            )
            withdraw_duplicate_assents(signer, answer)
            motions.append(answer)
            if not caller.as_json:
                print_lines(describe_motion_status(answer, explain_missing_say(signer)))
    if caller.as_json:
        print_json({"motions": motions})
    if wait:
        raise_if_lapsed(client, f"/v1/councils/{line.council}", *motions)
    return None


def _suggest_admission(client: Client, caller: CommandContext, council: str, requests: Sequence[RequestAnswer]) -> str:
    """Return the command that agrees to a request, with `--as` if several people have keys here."""
    if len(requests) > 1:
        who = "NAME"
    elif requests[0].name.isalnum():
        who = requests[0].name
    else:
        who = short_id(requests[0].request)
    if len(caller.keystore().names()) < 2:
        return f"moot admit {who}"
    members = {one.person for one in client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])}
    signers = [one.name for one in list_home_people(caller) if one.person in members]
    return f"moot admit {who} --as {quote_argument(signers[0]) if len(signers) == 1 else 'YOU'}"


def _find_request(client: Client, council: str, query: str, as_json: bool) -> RequestAnswer | None:
    """Return the request to join from the applicant whose name or id is `query`.

    If that person is already a member, print this and return None.

    as_json: whether stdout is reserved for JSON, so that the message goes to stderr.
    """

    path = f"/v1/councils/{council}"
    members = match_whole_names(client.get(f"{path}/roll", list[MemberAnswer]), query, lambda one: [one.name])
    requests = match_whole_names(client.get(f"{path}/requests", list[RequestAnswer]), query, lambda one: [one.name])
    # An exact match with a member (Ben) takes precedence over a partial match with an applicant (Benno).
    if members and not requests and not is_copied_id(query):
        member = members[0]
    else:
        try:
            return pick_request(client, council, query)
        except Refused as unknown:
            if unknown.rule != "request-unknown":
                raise
            try:
                member = pick_member(client, council, query)
            except Refused:
                raise unknown from None
    (print_notes if as_json else print_lines)(f"{one_line(member.name)} is already a member.")
    return None


def _wait_for_requests(client: Client, council: str, at_least: int, seconds: float | None) -> list[RequestAnswer]:

    def poll() -> list[RequestAnswer] | None:
        requests = client.get(f"/v1/councils/{council}/requests", list[RequestAnswer])
        return requests if len(requests) >= at_least else None

    return wait_until(client, council, poll, seconds, f"fewer than {at_least} have asked to join")
