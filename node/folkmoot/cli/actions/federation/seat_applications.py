"""Invite other councils to become members of the user's council, submit their applications, and agree to them."""

import sys
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from folkmoot.cli.actions.federation.seats import (
    describe_dead_end,
    describe_outdated_council,
    get_seats,
    pick_application,
)
from folkmoot.cli.actions.members.invitation_reach import offer_open_port, warn_if_unreachable
from folkmoot.cli.actions.motions.motions import confirm_and_sign
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.consent import ShownEffect
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_lines, print_notes, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.client import Client
from folkmoot.client.invitations import count_newer_versions, create_seat_invitation, list_contact_nodes
from folkmoot.client.motions import MotionPlan
from folkmoot.engine.serialization.effect_code import format_effect_code
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.schemas import CharterAnswer
from folkmoot.views.schemas.seats import ApplicationAnswer, ApplicationReceipt, ArrivedAnswer, SeatsAnswer
from folkmoot_protocol.ids import digest, format_operation_id, parse_operation_id

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.seats import ApplicationParts

NO_ENDORSEMENT: Final = "What the delegates decide here is in force at once: the communes are not asked to approve it."


def show_seat_invitation(caller: CommandContext, client: Client, council: str, name: str) -> None:
    """Print an invitation to the council with this id and name, and how to use it. A pipe gets only the invitation."""
    offer_open_port(caller, client, council)
    print_lines(create_seat_invitation(client, council, name))
    (print_lines if sys.stdout.isatty() else print_notes)(
        "Send this text to the other councils. In each, the member who would be its delegate types: moot federation join TEXT --delegate me"
    )
    code = format_effect_code({"kind": "join", "parent": parse_operation_id(council)})
    print_notes([f"If they ask for {clean_text(name)}'s code, it is: {code}"])
    rules = client.get(f"/v1/councils/{council}/charter", CharterAnswer).charter["rules"]
    # At a terminal, the founder learns of an outdated program when that council applies.
    if count_newer_versions({"rules": rules}) and not is_read_at_terminal():
        version_note = f"The other councils need a version of Folkmoot that supports the rules {', '.join(rules)}. The latest one does."
        (print_lines if sys.stdout.isatty() else print_notes)(version_note)
    warn_if_unreachable(client, list_contact_nodes(client, f"/v1/councils/{council}"))


def list_resume_codes(parts: "ApplicationParts") -> list[str]:
    """Return the codes of the epochs in an application that resume others."""
    from folkmoot.views.messages.phrases import format_epoch_code
    from folkmoot_protocol.council.federation.carried_epochs import unpack_epochs
    from folkmoot_protocol.light_client.epoch_link import read_resumed_epochs
    from folkmoot_protocol.light_client.epoch_record import read_record

    records = (record for part in parts.epochs for record, _, _ in unpack_epochs(part))
    return [format_epoch_code(digest(one)) for one in records if read_resumed_epochs(read_record(one).effects)]


def hand_in_application(signer: Signer, data: bytes, parts: "ApplicationParts") -> ApplicationReceipt | None:
    """Give the file of an application to the node, and return its receipt.

    Return None in a dry run, and if the node refuses the file of a council without a seat. The log has its own checks
    for those, and accepts an application before its council has decided to join.
    """
    from folkmoot_protocol.log.operation import decode_envelope

    child = format_operation_id(decode_envelope(parts.founding).operation.id)
    is_seated = any(seat.council == child for seat in get_seats(signer.client, signer.council.council).seats)
    if is_seated:
        end_dry_run("check whether that council has replaced its counting computer, and tell the delegates")
    try:
        return None if is_dry_run() else signer.client.send(f"{signer.path}/arrived", data, ApplicationReceipt)
    except Refused:
        if is_seated:
            raise
        return None


def describe_rescue(signer: Signer, receipt: ApplicationReceipt) -> str:
    """Say what to do next about a seated council whose members have replaced its tellers."""
    news = f"{clean_text(receipt.name)} has a new counting computer"
    here = short_id(signer.council.council)
    if receipt.state == "split":
        return f"{news}, but has lost decisions that are known here. Its members can repair this once their computer reaches yours. Send them a new invitation: moot federation invite -c {here}"
    return f"{news}. Ask its members for their code, and then accept it: moot seat believe {short_id(receipt.council)} -c {here} --code CODE"


def pick_submitted_applications(signer: Signer, queries: Sequence[str]) -> list[ApplicationAnswer]:
    """Show and return the applications of the councils to which the signer wants to give a seat.

    If an applicant's node has only sent one to this node so far, submit it to the signer's council first.

    queries: the applying councils' names or ids, as the user typed them.
    """
    from folkmoot.client.seat_motions import submit_arrived

    answer: SeatsAnswer = get_seats(signer.client, signer.council.council)
    picked = list[ApplicationAnswer | ArrivedAnswer]()
    for query in queries:
        arrived = find_by_name(answer.arrived, query, lambda entry: [entry.name], lambda entry: [entry.council])
        submitted = find_by_name(answer.applications, query, lambda entry: [entry.name], lambda entry: [entry.council])
        if len(arrived) == 1 and not submitted:
            check_named_in_full(query, [arrived[0].name], [arrived[0].council])
            picked.append(arrived[0])
        else:
            picked.append(pick_application(answer, query))
    by_council = {one.council: one for one in picked}
    terms = [clean_text(words) for words in answer.admission_terms]
    if is_at_terminal(signer.caller):
        signer.show_summary(*({"Agree to": _word_seat(signer, one, terms)} for one in by_council.values()))
    else:
        print_notes(terms)
    return [
        one if isinstance(one, ApplicationAnswer) else submit_arrived(signer, council, end_dry_run)
        for council, one in by_council.items()
    ]


def _word_seat(signer: Signer, applicant: ApplicationAnswer | ArrivedAnswer, terms: Sequence[str]) -> ShownEffect:
    """Word a seat. Only an application in the log has a check code, so the title has the applicant's id."""
    from folkmoot.cli.actions.decision_summary import fetch_effect_words, word_locally

    name = f"{applicant.name} ({short_id(applicant.council)})"
    shown = word_locally("seat", name=name, council=signer.council.name, number=applicant.people)
    if isinstance(applicant, ArrivedAnswer) or is_dry_run():
        return shown._replace(notes=terms)
    effect = {"kind": "seat", "application": parse_operation_id(applicant.application)}
    return fetch_effect_words(signer, effect)._replace(title=shown.title)


def grant_seats(signer: Signer, applications: Sequence[ApplicationAnswer], reason: str | None) -> list[str]:
    """Propose a seat for each applicant, or agree if someone has. Return the ids of the motions, in the same order.

    Raise `Refused`, and agree to none, if one of them cannot get a seat.
    """
    return confirm_and_sign(signer, [_plan_with_advice(signer, one) for one in applications], reason)


def _plan_with_advice(signer: Signer, application: ApplicationAnswer) -> MotionPlan:
    from folkmoot.client.seat_motions import plan_seat

    try:
        return plan_seat(signer, application.application)
    except Refused as refused:
        if refused.rule == "seat-early" and application.ended_at is not None:
            raise Refused("seat-early", describe_dead_end(application)) from refused
        if refused.rule == "seat-program":
            raise Refused("seat-program", describe_outdated_council(application)) from refused
        raise
