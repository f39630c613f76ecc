"""`moot federation invite`, `join` and `leave`: how a council enters a federation, and leaves it."""

from typing import Any

import click
from msgspec.structs import replace

from folkmoot.cli.actions.federation.delegate_motions import (
    choose_delegates,
    describe_next_step,
    join_parent,
    pick_proposed_parent,
)
from folkmoot.cli.actions.federation.seat_applications import show_seat_invitation
from folkmoot.cli.actions.federation.seats import get_seats, pick_parent
from folkmoot.cli.actions.federation.start_steps import fetch_pending_start
from folkmoot.cli.actions.motions.motions import propose_or_assent, show_motion_status, sign_in_favour
from folkmoot.cli.actions.motions.sole_decisions import moves_or_decides_alone
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.single_points import show_single_points
from folkmoot.cli.actions.tellers.stays_on import save_stays_on, stays_on_option, suggest_stays_on
from folkmoot.cli.terminal.common_options import in_council, term_options
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, print_notes
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.cli.terminal.text_options import read_pasted_text
from folkmoot.client import Client
from folkmoot.client.invitations import create_seat_invitation
from folkmoot.client.parent_motions import fetch_mandate, record_address
from folkmoot.engine.serialization.key_offers import WAY_PREFIX, parse_seat_invitation
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.ways import WaysAsked
from folkmoot_protocol.council.operations.seats import Part
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


@click.command("invite", short_help="Invite another council to join your federation.")
@in_council
def invite(caller: CommandContext) -> None:
    """Invite another council to join your federation.

    The command prints an invitation. Send it to a member of the other council, who then types
    `moot federation join INVITATION`. You do not need to keep this invitation secret. No council can join until the
    federation agrees.

    JSON:
        way: The text of the invitation.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    if caller.as_json:
        return print_json({"way": create_seat_invitation(client, line.council, line.name)})
    show_seat_invitation(caller, client, line.council, line.name)
    print_notes(["Any texts in force will apply to them, and are not in this invitation. Send those too."])
    return show_single_points(client, line.council, WaysAsked(newcomer=True))


@click.command("join", short_help="Propose that your council join a federation.")
@click.argument("way", nargs=-1, required=True, metavar="INVITATION...")
@click.option(
    "--delegate",
    "who",
    multiple=True,
    metavar="CANDIDATE",
    help="Also agree that this person represents your council there: 'me', or the name of someone who has been proposed. Repeat the option to add substitutes.",
)
@term_options
@stays_on_option
@moves_or_decides_alone
def join(caller: CommandContext, /, way: tuple[str, ...], who: tuple[str, ...], **params: Any) -> None:
    """Propose that your council join a federation.

    If another member has already made the same proposal, the command records that you agree.

    Your council also needs a delegate. Choose one with --delegate, or later with `moot mandate`. For example, Dan
    offers to represent his council in Valley, and then each of the other members agrees:

    \b
      moot federation join INVITATION --delegate me
      moot federation join Valley --delegate dan

    Arguments:
        INVITATION: The text that someone in the federation created with `moot federation invite`. You can paste the
            whole message that contains this text. If another member has already used it, the federation's name is
            enough. So it is at the terminal of the founder, before the start.

    JSON:
    The MotionAnswer about joining or, once you have agreed to a delegate, about the delegate.
    """
    if not who and (params["lasts"] or params["until"]):
        raise click.UsageError("--for and --until set the delegate's term. Add --delegate CANDIDATE.")
    text = read_pasted_text(" ".join(way))
    invitation = parse_seat_invitation(text)[0] if WAY_PREFIX in "".join(filter(str.isalnum, text)) else None
    client = connect_to_node(caller)
    parent = None if invitation is None else format_operation_id(invitation.council)
    founded = _find_own_federation(client, parent or text)
    signer = unlock_signer(caller, None if founded is None else _pick_applicant(client, caller, founded))
    parent = parent or pick_proposed_parent(signer, text)
    if parent is None and founded is not None:
        parent = founded.council
        invitation = parse_seat_invitation(create_seat_invitation(client, parent, founded.name))[0]
    if parent is None:
        raise Refused(
            "offer",
            f"This is not an invitation to a federation, which would start with '{WAY_PREFIX}', and no proposal to join a council of this name has arrived here. To make an invitation: moot federation invite",
        )
    if parent == signer.council.council:
        raise Refused(
            "seat-self",
            f"This is an invitation to {signer.council.name} itself. Name the council that should join it: -c COUNCIL",
        )
    mandate = fetch_mandate(signer, parent)
    if invitation is not None:
        mandate = replace(mandate, parent_name=invitation.name)
    parents = get_seats(signer.client, signer.council.council).parents
    joins = all(known.council != parent for known in parents)
    is_own = founded is not None and founded.council == parent
    if joins and not (caller.as_json or is_own):
        print_notes(["Texts already in force there will apply to your council. Ask whoever invited you for them."])
    if params["stays_on"] is None:
        suggest_stays_on(signer.client)
    if joins and signer.asks:
        from folkmoot.cli.actions.decision_summary import word_joining

        # The node may not know the parent's name yet.
        joining = word_joining(parse_operation_id(parent), mandate.parent_name)
        signer.show_summary({"Agree to": joining._replace(rows=()) if is_own else joining})
    delegates = choose_delegates(signer, mandate, who, params) if who else None
    if params["stays_on"] is not None:
        signer.confirm()
        save_stays_on(signer.client, params["stays_on"])
    if invitation is not None:
        record_address(signer, invitation)
    if joins:
        return join_parent(signer, parent, delegates, params)
    if delegates is not None:
        return show_motion_status(signer, sign_in_favour(signer, delegates, (), params["reason"]), params)
    addresses = "" if invitation is None else " Its nodes will use these addresses from now on."
    has_seat = any(known.council == parent and known.seat is not None for known in parents)
    state = "already belongs to" if has_seat else "has already decided to join"
    print_lines(f"{clean_text(signer.council.name)} {state} {clean_text(mandate.parent_name)}.{addresses}")
    return print_lines(describe_next_step(signer, parent))


def _find_own_federation(client: Client, query: str) -> CouncilLine | None:
    """Return the federation with this name or id, if this computer has yet to start it. None in a pipe."""
    councils = client.get("/v1/councils", list[CouncilLine])
    matches = find_by_name(councils, query, lambda line: [line.name], lambda line: [line.council])
    return matches[0] if len(matches) == 1 and fetch_pending_start(client, matches[0]) else None


def _pick_applicant(client: Client, caller: CommandContext, federation: CouncilLine) -> str:
    person = caller.keystore().person(caller.person()).person
    return pick_council(client, caller.council, person=person, other_than=federation.council).council


@click.command("leave")
@click.argument("parent", required=False, metavar="[FEDERATION]")
@moves_or_decides_alone
def leave(caller: CommandContext, /, parent: str | None, **params: Any) -> None:
    """Propose that your council leave a federation.

    Only the members of your own council decide. The federation does not have to agree.

    Arguments:
        FEDERATION: The federation's name, or the first characters of its id. You need this only if your council
            belongs to more than one federation.

    JSON: the MotionAnswer.
    """
    signer = unlock_signer(caller)
    picked = pick_parent(get_seats(signer.client, signer.council.council), parent)
    if picked.here and not (picked.lost or caller.as_json):
        show_single_points(signer.client, picked.council, WaysAsked(leaving=signer.council.council))
    propose_or_assent(signer, Part(parse_operation_id(picked.council)), [], params)
