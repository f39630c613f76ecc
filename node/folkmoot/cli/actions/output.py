"""Print motions and single operations as readable text in the terminal."""

import json
import sys
from collections.abc import Iterable
from typing import Any, Final

from folkmoot.cli.actions.discussion.comment_output import show_comment
from folkmoot.cli.terminal.context import CommandContext, list_home_people
from folkmoot.cli.terminal.effect_rows import print_rows
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_time,
    indent,
    one_line,
    pluralize,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.client import Client
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.motions.motion_status import describe_held_shares, describe_motion_status
from folkmoot.views.messages.motions.movers import describe_twins
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas import MemberAnswer, MotionAnswer, OperationAnswer, PersonAnswer
from folkmoot.views.schemas.ballots import BallotAnswer, VoterAnswer
from folkmoot.views.schemas.mandates import VoiceAnswer


def get_reader(caller: CommandContext, people: Iterable[PersonAnswer | MemberAnswer]) -> Reader:
    """Return the `Reader` for printing texts about these people, so that texts can address one of them as "you".

    That is the only one of `people` who has a key in this node's data folder, or the person whom `--as` names.
    """
    keys = {one.person for one in list_home_people(caller)}
    mine = [person.membership for person in people if person.person in keys]
    return terminal_reader(mine[0] if len(mine) == 1 else None)


def get_voter_reader(caller: CommandContext, client: Client, answer: BallotAnswer) -> Reader:
    """Return the `Reader` for printing a ballot, so that texts can address the local voter as "you".

    The local voter is a member with a key on this computer, or else a member council whose delegate has one.
    """
    reader = get_reader(caller, [vote.voter for vote in answer.votes])
    seats = [] if reader.me is not None else _list_own_seats(caller, client, answer)
    return terminal_reader(seats[0]) if len(seats) == 1 else reader


def list_own_voters(caller: CommandContext, client: Client, answer: BallotAnswer) -> list[VoterAnswer]:
    """List a ballot's voters for whom someone at this computer signs, as a member or as a delegate."""
    keys = {one.person for one in list_home_people(caller)}
    seats = _list_own_seats(caller, client, answer)
    return [one for one in answer.votes if one.voter.person in keys or one.voter.membership in seats]


def _list_own_seats(caller: CommandContext, client: Client, answer: BallotAnswer) -> list[str]:
    if not answer.voiceless and all(vote.seat is None for vote in answer.votes):
        return []
    keys = {one.person for one in list_home_people(caller)}
    voices = client.get(f"/v1/councils/{answer.council}/voices", list[VoiceAnswer])
    return [voice.seat for voice in voices if voice.state == "speaks" and voice.person in keys]


def get_member_reader(caller: CommandContext, client: Client, path: str) -> Reader:
    """Return the `Reader` for printing a question to all members, so that texts can address the local member as "you".

    path: the council's path in the API.
    """
    return get_reader(caller, client.get(f"{path}/roll", list[MemberAnswer]))


_VOID_ASSENT_LABELS: Final = {
    None: "agreed (does not count)",
    "decided": "agreed before something else was decided (does not count)",
    "voted": "agreed, and voted against it (does not count)",
}


def show_motion(answer: MotionAnswer, reader: Reader, details: bool = False) -> None:
    """Print a motion (a proposal that members decide by signing it).

    details: whether to print technical facts too.
    """

    if answer.effect_title and sys.stdout.isatty():
        print_lines(clean_text(answer.effect_title), bold=True)
        print_rows(answer.effect_rows, answer.effect_notes)
        print_lines("")
    else:
        print_lines(f"To {clean_text(answer.words)}")
        if answer.kind == "tellers":  # A warning about a key must not get lost, and scripts rely on stdout.
            print_notes(map(clean_text, answer.effect_notes))
    if details:
        print_lines(f"  {answer.motion}")
    print_lines(f"  Proposed by {clean_text(answer.mover.name)}, {format_time(answer.time)}")
    if answer.reason:
        print_lines(indent(answer.reason), hang=0)
    for twin in answer.twins:
        print_lines(f"  Also proposed by {clean_text(twin.mover.name)}, {format_time(twin.time)}")
        if twin.reason:
            print_lines(indent(twin.reason), hang=0)
    print_lines(f"  {clean_text(str(describe_motion_status(answer, reader)))}")
    if answer.carried_over is not None:
        print_notes([describe_carrying_over(answer)])
    for note in (describe_twins(answer, reader.language), describe_held_shares(answer, reader.language)):
        if note is not None:
            print_lines(f"  {clean_text(note)}")
    if details:
        print_lines(f"  {describe_motion_details(answer)}")
    for assent in answer.assents:
        verb = "agrees" if assent.counts else _VOID_ASSENT_LABELS[assent.ended]
        print_lines(f"  {clean_text(assent.member.name)} {verb}, {format_time(assent.time)}")
    for comment in answer.comments:
        show_comment(comment)


def describe_carrying_over(motion: MotionAnswer) -> str:
    """Say how to agree to a rule change that another has overtaken."""
    return f"Another change was decided first, and stays. If you still agree to this one: moot assent {short_id(motion.motion)} --again"


def describe_motion_details(motion: MotionAnswer) -> str:
    """Return a technical sentence about a motion's state, such as `In effect since epoch 4, by 3 assents.`"""
    if motion.referred is not None and motion.state == "effective" and motion.ended is None:
        return use_page_terms(f"Decided in epoch {motion.epoch}, and in effect since the member councils endorsed it.")
    if motion.state in ("effective", "waiting"):
        assents = pluralize(motion.yes, "assent")
        if motion.ended is not None:
            return f"{clean_text(motion.ended)}. It was decided in epoch {motion.epoch}, by {assents}."
        return f"In effect since epoch {motion.epoch}, by {assents}."
    if motion.standing is not None and motion.standing.tally and motion.standing.tally.state == "recorded":
        return clean_text(motion.standing.summary)
    if motion.standing is not None and motion.is_lead and motion.state == "lapsed":
        return "It led when voting ended, and was not decided."
    if motion.state == "lapsed":
        when_settled = "Lapsed" if motion.epoch is None or motion.referred else f"Lapsed in epoch {motion.epoch}"
        return f"{when_settled}: {clean_text(describe_failure(motion.why))}."
    if motion.met:
        detail = f"enough; {motion.waits or 'the next epoch puts it into effect'}"
    elif motion.standing is not None and motion.standing.tally is not None:
        detail = f"each answer shares in the council's vote, and {motion.needed} make it a decision"
    elif motion.standing is not None and motion.standing.minimum < motion.needed:
        detail = f"it can lead with {motion.standing.minimum}, and {motion.needed} make it a decision"
    elif motion.lacks_shares:
        detail = f"enough, but they hold only {motion.shares} of {motion.all_shares} shares"
    else:
        detail = f"{motion.needed} are needed ({motion.threshold})"
    return f"{motion.yes} of {motion.of} {name_those_asked(motion.federation)} agree; {detail}."


def show_operation(answer: OperationAnswer) -> None:
    """Print an operation of the log in technical detail: its kind, id, author, dependencies, fields and attachments."""
    print_lines(f"{answer.kind}  {answer.id}")
    print_lines(f"  by {clean_text(answer.author.name)}, {format_time(answer.time)}, with device {answer.device}")
    print_lines(
        f"  depth {answer.depth}, epoch {answer.epoch}, builds on {', '.join(short_id(dep) for dep in answer.deps) or 'nothing'}"
    )
    if answer.without_effect:
        print_lines(f"  Without effect: {clean_text(answer.without_effect)}")
    for key, value in answer.body.items():
        print_lines(f"  {clean_text(key)}: {one_line(_format_value(value), 200)}")
    for content in answer.contents:
        print_lines(f"  {content.sort} {content.index}: {content.size} bytes, {content.state}")
        if content.text is not None:
            print_lines(indent(content.text, 6), hang=0)


def _format_value(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
