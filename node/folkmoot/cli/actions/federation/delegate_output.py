"""Print a delegate's mandate, and her council's instructions with their reasons. Pipes get none of this."""

import sys

from folkmoot.cli.actions.federation.answer_totals import fetch_totals, format_totals
from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, pluralize, print_lines
from folkmoot.cli.terminal.reader_language import format_moment, terminal_language
from folkmoot.client.connection import Client
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE
from folkmoot.formats.parsing.durations import format_local_time
from folkmoot.views.messages.federation.seat_status import list_seat_wishes
from folkmoot.views.messages.reader_context import StatusText
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.federation_state import InstructionAnswer
from folkmoot.views.schemas.mandates import MandateAnswer


def show_own_mandate(name: str, mandate: MandateAnswer) -> None:
    """Print whom the delegate `name` represents, until when, and who would take over."""
    assert mandate.since is not None
    assert mandate.until is not None
    parent = one_line(mandate.parent_name)
    print_lines(f"{name}, {one_line(mandate.council_name)}'s delegate in {parent}", bold=True)
    start = f"from {format_moment(mandate.since)} " if mandate.since > now_ms() else ""
    substitutes = ", then ".join(one_line(one.name) for one in mandate.delegates[1:]) or "none"
    print_lines(f"  {start}{_format_term_end(mandate.until)} · substitute: {substitutes}", hang=0, dim=True)
    if mandate.heard is False:
        print_lines(f"  {parent} has not received this yet.")


def _format_term_end(at: int) -> str:
    """Format the end of a term with the date that its members signed, which at midnight is that of the new day."""
    is_midnight = format_local_time(at, "%H:%M") == "00:00"
    return f"until {format_moment(at)}" if is_midnight else _format_end(at)


def _format_end(at: int) -> str:
    """Format a deadline as the overview's pending items do, such as `until noon on Sunday`."""
    return PRINTED_LANGUAGE.until(at, now_ms())


def show_delegate_vote(state: StatusText, ballot: BallotAnswer, seat: str, federation: str) -> None:
    """Print where a delegate's vote stands in the federation, and then what her members could put in its place.

    seat: the membership of her council.
    """
    entry = next((one for one in ballot.votes if one.voter.membership == seat), None)
    wishes = () if entry is None else list_seat_wishes(entry, terminal_language())
    others = tuple(note for note in state.more if note not in wishes)
    if entry is None or entry.seat is None or entry.seat.standing is not None or others == state.more:
        return print_lines(clean_text(str(state)))
    print_lines(f"In {one_line(federation)}: {clean_text(str(state._replace(more=others)))}")
    answers = "; ".join(
        f"{pluralize(one.yes, 'member says', 'members say')} {one_line(one.words)}" for one in entry.seat.wishes
    )
    needed = entry.seat.wishes[0].needed
    return print_lines(
        f"In {one_line(entry.voter.name)}: {answers}. If {needed} give the same answer, it replaces your vote."
    )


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
        print_lines(f"    {label}: “{one_line(instruction.reason, 600)}” (its proposer's words)")


def _fetch_instructions(client: Client, council: str, ballot: str | None = None) -> list[InstructionAnswer]:
    if not sys.stdout.isatty():
        return []
    return client.get(f"/v1/councils/{council}/seats/instructions", list[InstructionAnswer], ballot=ballot)
