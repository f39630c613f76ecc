"""Call a meeting, see its agenda, and take the minutes."""

from collections.abc import Sequence
from pathlib import Path
from typing import Final

import click

from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.confirmation import confirm as confirm_action
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_lines,
    clean_text,
    now_ms,
    one_line,
    print_json,
    print_lines,
    short_id,
)
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.cli.terminal.typed_times import parse_typed_time
from folkmoot.errors import Refused
from folkmoot.features.meeting.messages import describe_sufficiency, list_vote_warnings
from folkmoot.features.meeting.schemas import MeetingAnswer, MeetingLine, RepliesAnswer
from folkmoot.features.meeting.selection_command import format_meeting, list_meetings, pick_meeting
from folkmoot.features.meeting.session_command import begin, confirm, end, note
from folkmoot.features.meeting.sheet_command import build_agenda_sheet
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.formats.parsing.dates import today
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.time_units import HOUR_MS

_DEFAULT_START: Final = (19, 0)
"""The start time if someone names only a day."""


@click.group("meeting", short_help="Call a meeting, see its agenda, and take the minutes.")
def command() -> None:
    """Call a meeting, see its agenda, and take the minutes.

    The agenda automatically lists all undecided votes, proposals and membership requests. Members can add other items.

    To decide something during a meeting, use the usual commands, such as `moot propose` and `moot ballot open`.
    """


for one in (begin, note, end, confirm):
    command.add_command(one)


@command.command("call", short_help="Call a meeting, or move one to another time.")
@click.argument("when")
@click.option("--where", metavar="TEXT", help="A line that says where you will meet, and what the meeting is about.")
@click.option(
    "--instead",
    metavar="MEETING",
    help="Move an existing meeting to the new time. For MEETING, enter the meeting's original date (such as 2027-01-12) or id. Only the person who called a meeting can move it.",
)
@signs_in_council
def call(caller: CommandContext, when: str, where: str | None, instead: str | None) -> None:
    """Call a meeting, or move one to another time.

    If another meeting begins at the same time, the command warns you. In a terminal, it also asks whether to continue.

    Arguments:
        WHEN: The day and time of the meeting, such as "Tuesday 7pm" or "12.1.2027 19:00".

    JSON: the MeetingLine.
    """
    signer = unlock_signer(caller, members_only=True)
    at = parse_typed_time(None, when, now_ms(), hour=_DEFAULT_START)
    if at < now_ms() - HOUR_MS:
        raise Refused("meeting-over", "That time has passed. Name one in the future.")
    moved_id = None if instead is None else _pick_unbegun(signer, instead).meeting
    votes = [] if moved_id is None else _list_votes(signer, moved_id)
    _confirm_same_start(caller, list_meetings(signer.client, signer.council.council), at, moved_id)
    operation = signer.sign("meet.call", at=at, title=None if where is None else collapse_spaces(where), on=moved_id)
    line = signer.client.get(f"{signer.path}/meetings/{moved_id or operation}", MeetingAnswer).line
    if moved_id is not None:
        done = f"You changed the meeting, and the others are notified: {format_meeting(line)}"
        return caller.print_answer(line, [done, *votes])
    return caller.print_answer(
        line,
        [
            f"You called a meeting, and the others are notified: {format_meeting(line)}",
            "The agenda is filled in automatically. To see it: moot meeting show",
        ],
    )


def _pick_unbegun(signer: Signer, query: str | None) -> MeetingLine:
    """Return the meeting to move or cancel. Raises `Refused` if it has begun, since neither would undo that."""
    line = pick_meeting(signer.client, signer.council.council, query)
    if line.stage in ("on", "held"):
        raise Refused(
            "meeting", f"This meeting has already begun, so you cannot move or cancel it: {format_meeting(line)}"
        )
    return line


def _list_votes(signer: Signer, meeting: str) -> list[str]:
    """Return a line for each vote on a meeting's agenda, which says that its deadline stays."""
    points = signer.client.get(f"{signer.path}/meetings/{meeting}", MeetingAnswer).points
    return [clean_text(one_line(warning, 300)) for warning in list_vote_warnings(points, TERMINAL_LANGUAGE)]


def _confirm_same_start(caller: CommandContext, meetings: Sequence[MeetingLine], at: int, moved_id: str | None) -> None:
    """Warn if another meeting begins at the time `at`, and ask at a terminal whether to continue."""
    for meeting in meetings:
        if meeting.at == at and meeting.stage in ("called", "on") and meeting.meeting != moved_id:
            warning = f"A meeting is already planned for that time: {format_meeting(meeting)}"
            confirm_action([warning], "Have two meetings at that time?" if is_at_terminal(caller) else None)
            return


@command.command("answer", short_help="Say whether you are coming to a meeting.")
@click.argument("answer", type=click.Choice(["yes", "from-home", "no"]))
@click.argument("meeting", required=False)
@signs_in_council
def answer(caller: CommandContext, answer: str, meeting: str | None) -> None:
    """Say whether you are coming to a meeting.

    If you will take part remotely, answer 'from-home'. You can change your answer until the meeting begins.

    Arguments:
        MEETING: The meeting's date (such as 2027-01-12) or id. The default is the current or next meeting.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    line = pick_meeting(signer.client, signer.council.council, meeting)
    if line.stage != "called":
        raise Refused("meeting", f"You can no longer answer: {format_meeting(line)}{_STAGE_TEXTS[line.stage]}")
    operation = signer.sign("meet.say", on=line.meeting, at=line.at, says=answer.replace("-", " "))
    return caller.print_answer({"operation": operation}, f"The others can see your answer: {format_meeting(line)}")


@command.command("off")
@click.argument("meeting", required=False)
@signs_in_council
def off(caller: CommandContext, meeting: str | None) -> None:
    """Cancel a meeting.

    Arguments:
        MEETING: The meeting's date (such as 2027-01-12) or id. The default is the current or next meeting.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    line = _pick_unbegun(signer, meeting)
    votes = _list_votes(signer, line.meeting)
    operation = signer.sign("meet.call", on=line.meeting)
    done = f"You cancelled this meeting, and the others are notified: {format_meeting(line)}"
    return caller.print_answer({"operation": operation}, [done, *votes])


@command.command("point")
@click.argument("title")
@signs_in_council
def point(caller: CommandContext, title: str) -> None:
    """Add an item to the agenda of the next meeting.

    Arguments:
        TITLE: What you want to talk about, in a few words.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    text = collapse_spaces(title)
    if not text:
        raise click.UsageError("The point is empty. Say what you want to talk about.")
    operation = signer.sign("meet.point", title=text)
    return caller.print_answer({"operation": operation}, "Added to the agenda. To see it: moot meeting show")


@command.command("list")
@in_council
def list_(caller: CommandContext) -> None:
    """List the meetings, starting with the next one.

    JSON:
        meetings: A list of MeetingLine objects.
    """
    client = connect_to_node(caller)
    meetings = list_meetings(client, pick_council(client, caller.council).council)
    if caller.as_json:
        return print_json({"meetings": meetings})
    for meeting in meetings:
        print_lines(f"{short_id(meeting.meeting)}  {format_meeting(meeting)}{_STAGE_TEXTS[meeting.stage]}")
    if not meetings:
        print_advice('There are no meetings yet. To call one: moot meeting call "Tuesday 7pm"')
    return None


_STAGE_TEXTS = {
    "called": "",
    "on": " (now)",
    "held": " (held)",
    "off": " (cancelled)",
    "missed": " (did not take place)",
}


@command.command("show", short_help="Show the time and the agenda of a meeting.")
@click.argument("meeting", required=False)
@click.option(
    "--html",
    "page",
    metavar="FILE",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Save the agenda in FILE, as a web page that you can print for the notice board.",
)
@force_option
@in_council
def show(caller: CommandContext, meeting: str | None, page: Path | None) -> None:
    """Show the time and the agenda of a meeting.

    Arguments:
        MEETING: The meeting's date (such as 2027-01-12) or id. The default is the current or next meeting.

    JSON: the MeetingAnswer.
    """
    check_new_file(page)
    client = connect_to_node(caller)
    picked = pick_council(client, caller.council)
    council = picked.council
    line = pick_meeting(client, council, meeting)
    details = client.get(f"/v1/councils/{council}/meetings/{line.meeting}", MeetingAnswer)
    if page is not None:
        write_file(page, clean_lines(build_agenda_sheet(picked, details)[0]).encode())
    if caller.as_json:
        return print_json(details)
    if page is not None:
        return print_lines(f"The agenda is in {page}.")
    print_lines(f"{format_meeting(line)}{_STAGE_TEXTS[line.stage]}")
    for number, item in enumerate(details.points, 1):
        print_lines(f"{number}. {clean_text(one_line(item.title, 200))}: {clean_text(item.words)}")
    if not details.points and line.stage in ("called", "on"):
        print_advice('The agenda is empty. To add a point: moot meeting point "The noise"')
    if details.replies is not None:
        print_lines(_format_replies(details.replies))
    if details.minutes is not None:
        print_lines(f"To see the minutes: moot minutes {today(details.minutes.begun).isoformat()}")
    return None


def _format_replies(replies: RepliesAnswer) -> list[str]:
    """Format who takes part in a meeting, and whether that is enough to decide something there.

    replies: the members' replies to the invitation.
    """
    groups = (
        ("Coming", replies.yes),
        ("From home", replies.from_home),
        ("Not coming", replies.no),
        ("No answer yet", replies.missing),
    )
    lines = [
        f"{label}: {clean_text(', '.join(person.name for person in people))}" for label, people in groups if people
    ]
    return [*lines, describe_sufficiency(replies, TERMINAL_LANGUAGE)]
