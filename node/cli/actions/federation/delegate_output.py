"""Print a delegate's mandate, and her council's instructions with their reasons. Pipes get none of this."""

import sys

from node.api.schemas import CouncilLine
from node.api.schemas.ballots import BallotAnswer
from node.api.schemas.federation_state import InstructionAnswer
from node.api.schemas.mandates import MandateAnswer
from node.cli.actions.federation.answer_totals import fetch_totals, format_totals
from node.cli.terminal.formatting import clean_text, now_ms, one_line, print_lines
from node.client.connection import Client, UnknownPath
from node.i18n.english import PRINTED_LANGUAGE


def show_own_mandate(name: str, mandate: MandateAnswer) -> None:
    """Print whom the delegate `name` represents, until when, and who would take over."""
    assert mandate.since is not None
    assert mandate.until is not None
    parent = one_line(mandate.parent_name)
    print_lines(f"{name}, {one_line(mandate.council_name)}'s delegate in {parent}", bold=True)
    start = f"from {_format_start(mandate.since)} " if mandate.since > now_ms() else ""
    substitutes = ", then ".join(one_line(one.name) for one in mandate.delegates[1:]) or "none"
    print_lines(f"  {start}{_format_end(mandate.until)} · substitute: {substitutes}", hang=0, dim=True)
    if mandate.heard is False:
        print_lines(f"  {parent} has not received this yet.")


def _format_start(at: int) -> str:
    return f"{PRINTED_LANGUAGE.hour(at)} on {PRINTED_LANGUAGE.date(at, now_ms())}"


def _format_end(at: int) -> str:
    """Format a deadline as the overview's pending items do, such as `until noon on Sunday`."""
    return PRINTED_LANGUAGE.until(at, now_ms())


def show_running_instructions(client: Client, council: str, name: str) -> None:
    """Print what the council with this id and name has decided for the running ballots above it."""
    if instructions := _fetch_instructions(client, council):
        print_lines(["", f"Instructed by {one_line(name)}"], bold=True)
    for one in instructions:
        print_lines(f"  · “{one_line(one.title or '(no title)')}”, {_format_end(one.deadline)}")
        _show_instruction(one)


def show_ballot_instructions(client: Client, ballot: BallotAnswer) -> None:
    """Print the instructions or the advice that councils on this computer gave for a ballot of delegates."""
    voters = {vote.voter.person for vote in ballot.votes if vote.seat}
    if not voters or ballot.endorsement is not None or not sys.stdout.isatty():
        return
    for line in client.get("/v1/councils", list[CouncilLine]):
        for one in _fetch_instructions(client, line.council, ballot.ballot) if line.council in voters else ():
            print_lines(["", f"Instructed by {one_line(line.name)}"], bold=True)
            _show_instruction(one)
        totals = fetch_totals(client, line.council, ballot.ballot) if line.council in voters else None
        if advice := format_totals(totals, "    "):
            print_lines(["", f"Answers in {one_line(line.name)}"], bold=True)
            print_lines(advice)


def show_instruction_reason(client: Client, council: str, ballot: str) -> None:
    """Print the reason for a council's instruction in a ballot above, if there is one."""
    for one in _fetch_instructions(client, council, ballot):
        _show_reason(one)


def _show_instruction(instruction: InstructionAnswer) -> None:
    print_lines(f"    {clean_text(remark)}" for remark in instruction.seat.words)
    _show_reason(instruction)


def _show_reason(instruction: InstructionAnswer) -> None:
    if instruction.reason:
        label = "Reason for the later instruction" if instruction.seat.told and instruction.seat.later else "Reason"
        print_lines(f"    {label}: “{one_line(instruction.reason, 600)}”")


def _fetch_instructions(client: Client, council: str, ballot: str | None = None) -> list[InstructionAnswer]:
    if not sys.stdout.isatty():
        return []
    try:
        return client.get(f"/v1/councils/{council}/seats/instructions", list[InstructionAnswer], ballot=ballot)
    except UnknownPath:  # The node is of an earlier release.
        return []
