"""Print proposals, motions and single operations as readable text in the terminal."""

from collections.abc import Iterable
from typing import Any, Final

from node.api.messages import status
from node.api.messages.assignments import describe_assignment
from node.api.messages.failure_reasons import describe_failure
from node.api.messages.reader_context import capitalize
from node.api.messages.status import Reader
from node.api.schemas import CommentAnswer, MemberAnswer, MotionAnswer, OperationAnswer, PersonAnswer, ProposalAnswer
from node.api.schemas.ballots import BallotAnswer
from node.api.schemas.mandates import VoiceAnswer
from node.cli.actions.reviews import describe_review
from node.cli.actions.strongly_affected import show_strongly_affected
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import (
    clean_text,
    format_size,
    format_time,
    indent,
    one_line,
    pluralize,
    print_lines,
    short_id,
)
from node.cli.terminal.reader_language import terminal_reader
from node.client import Client
from node.texts.text_diff import diff_texts

_MAX_COMMENT_DEPTH = 8
_FILE_STATE_NOTES = {"here": "", "fetching": ", not received yet", "erased": ", deleted"}
"""The note for a file that cannot be read, by its state."""


def get_reader(caller: CommandContext, people: Iterable[PersonAnswer | MemberAnswer]) -> Reader:
    """Return the `Reader` for printing texts about these people, so that texts can address one of them as "you".

    That is the only one of `people` who has a key in this node's data folder, or the person whom `--as` names.
    """
    keys = _list_home_people(caller)
    mine = [person.membership for person in people if person.person in keys]
    return terminal_reader(mine[0] if len(mine) == 1 else None)


def get_voter_reader(caller: CommandContext, client: Client, answer: BallotAnswer) -> Reader:
    """Return the `Reader` for printing a ballot, so that texts can address the local voter as "you".

    The local voter is a member with a key on this computer, or else a member council whose delegate has one.
    """
    reader = get_reader(caller, [vote.voter for vote in answer.votes])
    if reader.me is not None or (not answer.voiceless and all(vote.seat is None for vote in answer.votes)):
        return reader
    keys = _list_home_people(caller)
    voices = client.get(f"/v1/councils/{answer.council}/voices", list[VoiceAnswer])
    seats = [voice.seat for voice in voices if voice.state == "speaks" and voice.person in keys]
    return terminal_reader(seats[0]) if len(seats) == 1 else reader


def _list_home_people(caller: CommandContext) -> set[str]:
    """Return the people who have keys in the node's data folder, or the one whom `--as` names."""
    keystore = caller.keystore()
    people = [keystore.person(caller.name)] if caller.name is not None else keystore.people()
    return {person.person for person in people}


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

    print_lines(f"To {clean_text(answer.words)}")
    if details:
        print_lines(f"  {answer.motion}")
    print_lines(f"  Proposed by {clean_text(answer.mover.name)}, {format_time(answer.time)}")
    if answer.reason:
        print_lines(indent(answer.reason))
    print_lines(f"  {clean_text(str(status.describe_motion_status(answer, reader)))}")
    if details:
        print_lines(f"  {describe_motion_details(answer)}")
    for assent in answer.assents:
        verb = "agrees" if assent.counts else _VOID_ASSENT_LABELS[assent.ended]
        print_lines(f"  {clean_text(assent.member.name)} {verb}, {format_time(assent.time)}")
    for comment in answer.comments:
        _show_comment(comment)


def describe_motion_details(motion: MotionAnswer) -> str:
    """Return a technical sentence about a motion's state, such as `In effect since epoch 4, by 3 assents.`"""
    if motion.state == "effective":
        assents = pluralize(motion.yes, "assent")
        if motion.ended is not None:
            return f"{clean_text(motion.ended)}. It was decided in epoch {motion.epoch}, by {assents}."
        return f"In effect since epoch {motion.epoch}, by {assents}."
    if motion.state == "lapsed":
        when_settled = "Lapsed" if motion.epoch is None else f"Lapsed in epoch {motion.epoch}"
        return f"{when_settled}: {clean_text(describe_failure(motion.why))}."
    detail = (
        f"enough; {motion.waits or 'the next epoch puts it into effect'}"
        if motion.met
        else f"{motion.needed} are needed ({motion.threshold})"
    )
    return f"{motion.yes} of {motion.of} members agree; {detail}."


def show_proposal(
    answer: ProposalAnswer,
    reader: Reader,
    all_versions: bool,
    requested_id: str | None = None,
    details: bool = False,
    label: str | None = None,
) -> None:
    """Print a proposal: its adopted and proposed texts, versions, motions and comments.

    all_versions: whether to print the texts of earlier versions too.
    requested_id: the id that was asked for; if it is a later version, its text is printed too.
    details: whether to print technical facts too.
    label: the name for the proposal in suggested commands.
    """
    label = label or short_id(answer.proposal)
    open_ids = {motion.motion for motion in answer.motions if motion.state == "open"}
    print_lines(f"{one_line(answer.title or '(title missing)', 200)}")
    if details:
        print_lines(f"  {answer.proposal}")
    print_lines(f"  {clean_text(str(status.describe_proposal_status(answer, reader)))}")
    if answer.adopted is not None:
        if answer.deed is not None:
            print_lines(f"  {clean_text(describe_assignment(answer.deed, reader))}")
        if details:
            print_lines(f"  Adopted: version {answer.adopted.number}, in epoch {answer.adopted.epoch}.")
        if answer.adopted.matter is not None:
            bound = ", ".join(map(clean_text, answer.adopted.binds)) or "no one"
            print_lines(
                f"  About '{one_line(answer.adopted.matter)}', so it applies to the councils that have handed up this matter: {bound}."
            )
        if answer.endorsement is not None:
            print_lines(f"  It {clean_text(answer.endorsement.words)}.")
            if answer.endorsement.before is not None:
                print_lines(f"  In force until then: {clean_text(answer.endorsement.before)}.")
            for line in describe_review(answer.endorsement.review):
                print_lines(f"  {line}")
    for version in answer.versions:
        adopted = answer.adopted is not None and version.version == answer.adopted.version
        print_lines("")
        byline = f"by {clean_text(version.author.name)}, {format_time(version.time)}"
        if len(answer.versions) > 1 or details:
            byline = f"version {version.number} {byline}{', adopted' if adopted else ''}  {short_id(version.version)}"
        print_lines(capitalize(byline))
        if version.note:
            print_lines(f"  Note: {one_line(version.note, 200)}")
        is_relevant = version.version == requested_id != answer.proposal or not open_ids.isdisjoint(version.motions)
        if all_versions or adopted or version.latest or is_relevant or version.text is None:
            text = version.text
            placeholder = "(deleted)" if version.erased else "(not received yet)"
            print_lines(indent(placeholder if text is None else text))
        else:
            print_lines(indent(f"(an earlier version; to read it: moot show {label} --all)"))
        for file in version.files:
            name = f"'{one_line(file.name)}', " if file.name else ""
            print_lines(
                f"    attached file {file.index}: {name}{format_size(file.size)}{_FILE_STATE_NOTES[file.state]}"
            )
    for summary in answer.summaries[-1:]:
        print_lines("")
        print_lines(
            f"For and against, summed up by {clean_text(summary.author.name)}, {format_time(summary.time)}  {short_id(summary.summary)}"
        )
        print_lines(indent(summary.text or "(text missing)"))
    show_strongly_affected(answer.touched, reader, label if answer.state == "open" else None)
    open_motions = [motion for motion in answer.motions if motion.state == "open"]
    # The state of a single open motion is that of the proposal, which has been printed already.
    for motion in answer.motions if details else open_motions if len(open_motions) > 1 else ():
        print_lines("")
        print_lines(f"To {clean_text(motion.words)}  {short_id(motion.motion)}")
        print_lines(f"  {clean_text(str(status.describe_motion_status(motion, reader)))}")
        if details:
            print_lines(f"  {describe_motion_details(motion)}")
    if answer.comments:
        print_lines("")
        print_lines("Comments:")
    for comment in answer.comments:
        _show_comment(comment)


def show_changes(answer: ProposalAnswer, version_id: str) -> None:
    """Print word by word how a version of a proposal differs from the version that it replaces.

    version_id: the id of the version, or the proposal's own id for its latest version.
    """
    by_id = {version.version: version for version in answer.versions}
    latest = [version for version in answer.versions if version.latest][-1]
    after = latest if version_id == answer.proposal else by_id[version_id]
    before = None if after.replaces is None else by_id.get(after.replaces)
    if before is None:
        return print_lines(
            f"'{one_line(answer.title or '')}' has only one version so far. To read it: moot show {short_id(answer.proposal)}"
        )
    if before.text is None or after.text is None:
        return print_lines("One of the two versions has been deleted, or has not arrived here yet.")
    print_lines(
        f"Version {before.number} by {clean_text(before.author.name)} -> version {after.number} by {clean_text(after.author.name)}"
    )
    print_lines("  [-gone-] {+new+}")
    print_lines("")
    marks = {"same": ("", ""), "gone": ("[-", "-]"), "new": ("{+", "+}")}
    marked = ""
    for kind, segment in diff_texts(before.text, after.text):
        stripped = segment.strip()
        start, end = marks[kind] if stripped else ("", "")
        # Keep spaces outside the marks.
        marked += segment.replace(stripped, f"{start}{stripped}{end}", 1) if stripped else segment
    return print_lines(indent(marked.replace("-]{+", "-] {+")))


def _show_comment(comment: CommentAnswer) -> None:
    margin = 2 + 2 * min(comment.level, _MAX_COMMENT_DEPTH)
    print_lines(
        " " * margin
        + f"{clean_text(comment.author.name)}, {format_time(comment.time)}  {short_id(comment.comment)}"
        + (f"  (edited {format_time(comment.edited)})" if comment.edited is not None else "")
        + ("  (before the edit)" if comment.to_earlier else "")
    )
    if comment.folding is not None and comment.folding.folded:
        reasons = "; ".join(
            one_line(annotation.reason or "", 80) for annotation in comment.folding.words if annotation.hidden
        )
        return print_lines(
            indent(f"(hidden: {reasons}. To read it: moot show {short_id(comment.comment)})", margin + 2)
        )
    placeholder = "(deleted)" if comment.erased else "(not received yet)"
    print_lines(indent(placeholder if comment.text is None else comment.text, margin + 2))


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
            print_lines(indent(content.text, 6))


def _format_value(value: Any) -> str:
    import json

    return value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
