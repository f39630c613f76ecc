"""Ask to join a council with an invitation ticket."""

import sys
from typing import TYPE_CHECKING

from folkmoot.cli.actions.signing import unlock_keys
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.cli.terminal.prompts import ask
from folkmoot.client import Client
from folkmoot.client.enrolment import build_request, get_node_proofs, submit_request
from folkmoot.errors import Refused
from folkmoot.views.schemas import JoinAnswer
from folkmoot.views.schemas.joining import NameAnswer
from folkmoot_protocol.ids import format_did_key, format_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.serialization.invitation_ticket import Ticket


def submit_join_request(
    client: Client, caller: CommandContext, ticket: "Ticket", as_name: str | None, letter: str | None, no_node: bool
) -> JoinAnswer:
    """Sign a request to join a council, and submit it. The node sends it as soon as it can reach the council.

    If the council is on this node and a member has the same name, ask for something that tells the two apart.

    ticket: the invitation.
    as_name: the name to join with, by default that of the signer's key.
    letter: a few words to the members.
    no_node: whether to leave this node out of the request.
    """
    from folkmoot.cli.actions.dry_run_signing import plan_operation

    proofs = get_node_proofs(client, ticket.invitation)
    key_name, keys = unlock_keys(caller)
    full_name = choose_distinct_name(
        client, format_operation_id(ticket.council), as_name or key_name, format_did_key(keys.person)
    )
    body, contents = build_request(keys, full_name, ticket.invitation, None if no_node else proofs, letter)
    if is_dry_run():
        council = format_operation_id(ticket.council)
        role = f"{full_name}, applicant"
        plan_operation(client, council, ticket.name, role, "council.request", body, contents)
        end_dry_run()
    return submit_request(client, ticket, body, contents, print_notes)


def choose_distinct_name(client: Client, council: str, name: str, person: str) -> str:
    """Return the full name to join with.

    If a member already has that name, ask at the terminal what tells the two apart.
    """
    path = f"/v1/councils/{council}/called"
    try:
        answer = client.get(path, NameAnswer, name=name, person=person)
    except Refused as refused:
        if refused.rule != "unknown-council":
            raise
        return name  # the council's log arrives only after joining, so names cannot be compared yet
    while answer.asks:
        if not (sys.stdin.isatty() and sys.stderr.isatty()):
            print_notes(clean_text(f"{answer.asks} Add it with --as-name, {answer.such}"))
            if not is_dry_run():
                print_notes("This request keeps the name that you gave. To change it, you need a new invitation.")
            return name
        qualifier = ask(clean_text(" ".join(filter(None, [answer.asks, answer.such]))))
        answer = client.get(path, NameAnswer, name=name, apart=qualifier, person=person)
    return answer.name
