"""Print requests to join a council."""

from collections.abc import Sequence

from folkmoot.cli.actions.wait_for_effect import describe_endorsement_step
from folkmoot.cli.terminal.formatting import indent, one_line, print_lines, print_notes, short_id
from folkmoot.views.schemas import RequestAnswer


def show_requests(requests: Sequence[RequestAnswer], to_stderr: bool, details: bool) -> None:
    """Print who asks to join the council, with the letter that each of them wrote.

    to_stderr: whether to print to stderr, because stdout is for the command's own answer.
    details: whether to add each request's id and the applicant's public key, which can be compared with the key on
        their computer.
    """
    show = print_notes if to_stderr else print_lines
    if not requests:
        show("No one is asking to join.")
    for request in requests:
        note = " Someone has already agreed." if request.motions else ""
        if request.waits is not None:
            note = f" The delegates agree. {describe_endorsement_step(request.waits)}"
        show(f"{one_line(request.name)} wants to join.{note}")
        if request.letter:
            show(indent(request.letter))
        if details:
            show(f"    {request.person}, request {short_id(request.request)}")
    if requests:
        show(
            "Anyone with an invitation can enter any name, so ask these people whether it was them. To compare keys, type 'moot admit --details' here, and 'moot key show' on their computer."
        )
