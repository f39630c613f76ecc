"""The commands of `moot meeting` for the meeting itself: begin it, write notes, end it, and confirm the minutes."""

import click

from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, format_deadline, now_ms, one_line, short_id
from folkmoot.cli.terminal.typed_times import parse_typed_time
from folkmoot.errors import Refused
from folkmoot.features.meeting.schemas import MeetingAnswer, MeetingLine
from folkmoot.features.meeting.selection_command import format_meeting, pick_meeting
from folkmoot.formats.parsing.durations import format_local_time
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS


def _get_meeting(signer: Signer, query: str | None) -> MeetingAnswer:
    """Return the named meeting, or by default the current or next one.

    query: its day or id, or None.
    """
    line = pick_meeting(signer.client, signer.council.council, query)
    return signer.client.get(f"{signer.path}/meetings/{line.meeting}", MeetingAnswer)


def _check_near(line: MeetingLine, now: int) -> None:
    """Raise `Refused` if a meeting is so far ahead that the council's log would ignore its start."""
    if line.at - now > DAY_MS:
        raise Refused(
            "meeting",
            f'This meeting is more than a day away: {format_meeting(line)}. To meet now, call another one: moot meeting call "{format_local_time(now)}"',
        )


def _build_unbegun_refusal(line: MeetingLine) -> Refused:
    """Return the refusal for a meeting that has no minutes, with a next step that works."""
    if line.stage == "off":
        return Refused("meeting", f"This meeting was cancelled: {format_meeting(line)}")
    if line.stage == "missed":
        return Refused(
            "meeting",
            f"No one recorded this meeting. If it took place: moot meeting end --meeting {short_id(line.meeting)} --room 12 --at 22:30",
        )
    return Refused("meeting", "This meeting has not begun yet. To begin it: moot meeting begin")


@click.command("begin")
@click.argument("meeting", required=False)
@signs_in_council
def begin(caller: CommandContext, meeting: str | None) -> None:
    """Record that a meeting has begun.

    Arguments:
        MEETING: The meeting's date (such as 2027-01-12) or id. The default is the current or next meeting.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    line = _get_meeting(signer, meeting).line
    if line.stage != "called":
        raise Refused(
            "meeting", f"You cannot begin this meeting. It has already begun, or was cancelled: {format_meeting(line)}"
        )
    now = now_ms()
    _check_near(line, now)
    operation = signer.sign("meet.hold", on=line.meeting, begun=now)
    return caller.print_answer(
        {"operation": operation},
        'The meeting has begun. To add something to the minutes: moot meeting note "Quiet after ten."',
    )


@click.command("note")
@click.argument("sentence")
@click.option(
    "--about",
    metavar="NUMBER",
    type=click.IntRange(1),
    help="Put the sentence under the agenda item with this number. `moot meeting show` lists the numbers.",
)
@click.option(
    "--meeting",
    metavar="MEETING",
    help="Add the sentence to another meeting's minutes. Enter that meeting's date (such as 2027-01-12) or id.",
)
@signs_in_council
def note(caller: CommandContext, sentence: str, about: int | None, meeting: str | None) -> None:
    """Add a sentence to the minutes of the current meeting.

    Everyone can see that the sentence is from you.

    Arguments:
        SENTENCE: The sentence to add, in quotation marks.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    details = _get_meeting(signer, meeting)
    if details.minutes is None:
        raise _build_unbegun_refusal(details.line)
    if about is not None and about > len(details.points):
        raise Refused("meeting-note", f"The agenda has no point {about}. To see them all: moot meeting show")
    if not sentence.strip():
        raise click.UsageError("The note is empty. Say what to add to the minutes.")
    point = None if about is None else details.points[about - 1]
    operation = signer.sign("meet.note", on=details.line.meeting, text=sentence.strip(), about=point and point.about)
    place = "" if point is None else f", under item {about}: {clean_text(one_line(point.title, 200))}"
    return caller.print_answer({"operation": operation}, f"Added to the minutes{place or '.'}")


@click.command("end")
@click.option(
    "--room", metavar="N", type=click.IntRange(0, 10_000), required=True, help="How many people were in the room."
)
@click.option(
    "--elsewhere", metavar="N", type=click.IntRange(0, 10_000), default=0, help="How many people took part remotely."
)
@click.option("--at", metavar="TIME", help="When the meeting ended, such as 22:30.  [default: now]")
@click.option(
    "--meeting",
    metavar="MEETING",
    help="The date (such as 2027-01-12) or id of the meeting to end, if it is not the current one.",
)
@signs_in_council
def end(caller: CommandContext, room: int, elsewhere: int, at: str | None, meeting: str | None) -> None:
    """End the current meeting, and record how many people took part.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    line = _get_meeting(signer, meeting).line
    # This computer may have been off that evening, so that no one started the meeting here.
    begun = line.at if line.stage == "missed" else line.begun
    if begun is None:
        raise _build_unbegun_refusal(line)
    ended = line.ended or now_ms() if at is None else parse_typed_time(None, at, begun)
    if at is None and line.ended is None and line.stage != "on":
        raise Refused("meeting-end", "This meeting is no longer in progress. Say when it ended, such as --at 22:30")
    if ended >= now_ms() + HOUR_MS:
        raise Refused(
            "meeting-end", f"That time is still to come: {format_deadline(ended)}. Say when the meeting ended."
        )
    operation = signer.sign("meet.hold", on=line.meeting, begun=begun, ended=ended, people=(room, elsewhere))
    return caller.print_answer({"operation": operation}, _describe_end(_get_meeting(signer, line.meeting), operation))


def _describe_end(details: MeetingAnswer, operation: str) -> str:
    """Say what the record of a meeting's end (`operation`) has changed."""
    if details.minutes is None:
        return f"One person alone cannot hold a meeting early, so it still takes place: {format_meeting(details.line)}"
    if any(other.held == operation for other in details.minutes.others):
        return "The minutes keep an earlier record of the end. Yours replaces it if more people confirm it on the meeting's page."
    return "The meeting has ended. Its decisions are already in the minutes. To find them: moot meeting list"


@click.command("confirm", short_help="Confirm that the minutes of a meeting are correct.")
@click.argument("meeting")
@signs_in_council
def confirm(caller: CommandContext, meeting: str) -> None:
    """Confirm that you were at a meeting, and that its minutes are correct.

    Arguments:
        MEETING: The meeting's date (such as 2027-01-12), or its id from `moot meeting list`.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    details = _get_meeting(signer, meeting)
    if details.minutes is None or details.minutes.held is None:
        raise Refused("meeting-held", "This meeting has not been ended yet. To end it: moot meeting end --room 12")
    signer.show_summary({"Confirm": f"the minutes of the meeting of {format_deadline(details.line.at)}"})
    operation = signer.sign(
        "meet.attest", on=details.line.meeting, held=details.minutes.held.held, saw=bytes.fromhex(details.minutes.saw)
    )
    return caller.print_answer({"operation": operation}, "You confirmed the minutes. Your name now appears on them.")
