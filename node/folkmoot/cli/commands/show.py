"""`moot show`: print a proposal, a motion, a ballot, a request or any other operation."""

import sys

import click

from folkmoot.cli.actions.answer_hints import (
    find_passed_reader,
    is_action_offered,
    is_answer_offered,
    suggest_agreement,
)
from folkmoot.cli.actions.ballots.ballot_report import show_ballot_report
from folkmoot.cli.actions.ballots.ballot_waiting import wait_for_ballot
from folkmoot.cli.actions.discussion.comment_output import show_comment_files, show_comments, show_talk
from folkmoot.cli.actions.discussion.proposal_output import (
    ProposalView,
    build_difference_answer,
    format_suggestion,
    show_changes,
    show_difference,
    show_proposal,
)
from folkmoot.cli.actions.discussion.proposals import pick_change
from folkmoot.cli.actions.discussion.seen_versions import record_seen_versions
from folkmoot.cli.actions.discussion.version_output import fetch_changes
from folkmoot.cli.actions.federation.asked import find_asked, show_arguments, show_asked
from folkmoot.cli.actions.federation.question_progress import fetch_progress, fetch_upward_courses, show_stages
from folkmoot.cli.actions.item_search import ItemAbove, LoggedItem, pick_item, pick_titled
from folkmoot.cli.actions.members.request_output import show_requests
from folkmoot.cli.actions.motions.last_answer import show_last_answer
from folkmoot.cli.actions.output import get_member_reader, show_motion, show_operation
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.actions.wait_for_effect import wait_for_motion, wait_until
from folkmoot.cli.terminal.advice import is_read_at_terminal, print_advice
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext, details_option, list_home_people
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_size,
    format_time,
    one_line,
    pluralize,
    print_columns,
    print_json,
    print_lines,
    short_id,
)
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.reader_language import table_reader
from folkmoot.cli.terminal.selection import (
    BALLOT_KINDS,
    PROPOSAL_KINDS,
    command_argument,
    list_represented,
    pick_council,
)
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.schemas import (
    CommentAnswer,
    CouncilLine,
    FileAnswer,
    MotionAnswer,
    OperationAnswer,
    ProposalAnswer,
    ProposalLine,
    RequestAnswer,
    Resolved,
)
from folkmoot.views.schemas.federation_state import QuestionProgress
from folkmoot.views.schemas.proposals import SuggestionAnswer
from folkmoot.views.schemas.talks import TalkAnswer, TalkLine
from folkmoot_protocol.ids import format_operation_id

_TIMEOUT_REASONS = {
    "amended": "the proposal has no other version yet",
    "moved": "no one has moved to adopt the proposal yet",
    "adopted": "the proposal is not adopted yet",
}
"""The event that `--wait` waits for -> a sentence that says that it has not happened yet."""


@click.command("show", short_help="List the proposals, or show one item, such as a proposal or a vote.")
@click.argument("what", required=False, metavar="[ITEM]")
@click.option("--all", "every", is_flag=True, help="Show every version of a proposal in full, and every suggestion.")
@click.option("--changes", is_flag=True, help="Show which words changed when the proposal's text was last changed.")
@click.option(
    "--diff", metavar="ID", help="Show how a version differs from the proposal's text, or what a suggestion changes."
)
@click.option(
    "--lines", "numbered", is_flag=True, help="Number the lines of a proposal's text, for `moot comment --line`."
)
@click.option("--raw", is_flag=True, help="Show the item as it is stored, with all technical details.")
@click.option(
    "--wait",
    "until",
    type=click.Choice(("here", "amended", "moved", "adopted", "settled"), case_sensitive=False),
    help="Wait until the item reaches the stage that you name. The stage 'here' means that the item has arrived on this computer. 'amended' means that a proposal has a second version. 'moved' means that at least one member has agreed to a proposal. 'adopted' means that enough members have agreed. 'settled' means that a motion has been decided, or has ended without a decision.",
)
@click.option(
    "--seconds",
    type=click.FloatRange(min=0, min_open=True),
    metavar="N",
    help="Limit --wait to N seconds. If the time runs out, the exit code is 1.",
)
@click.option(
    "--save",
    nargs=2,
    type=(int, click.Path(dir_okay=False)),
    metavar="NUMBER FILE",
    help="Save one of the item's attached files as FILE. NUMBER is the number that is shown beside the attached file.",
)
@details_option
@force_option
@in_council
def command(
    caller: CommandContext,
    what: str | None,
    every: bool,
    changes: bool,
    diff: str | None,
    numbered: bool,
    raw: bool,
    until: str | None,
    seconds: float | None,
    save: tuple[int, str] | None,
    details: bool,
) -> None:
    """List the proposals, or show one item, such as a proposal or a vote.

    For a proposal, you see its text, and how many members agree. Alternatives and suggestions follow under the names of
    their authors, and then the comments.

    For a question or proposal of a federation, name your own council with -c. You then see the debate there, the
    arguments from the communes, and your own discussion.

    Arguments:
        ITEM: The title of the item, or the first characters of its id. Without --wait, some words of a motion or an
            applicant's name work too. Without ITEM, the command lists the proposals and the talks.

    JSON:
    One ProposalAnswer, SuggestionAnswer, TalkAnswer, MotionAnswer, BallotAnswer, AskedItem or OperationAnswer object.
    Without ITEM, one object with these fields:
        proposals: A list of ProposalLine objects.
        talks: A list of TalkLine objects.
    With --diff, one object with these fields:
        before: The id of the proposal's text, or of the version on which the suggestion is based.
        after: The id of the version or suggestion.
        changes: The changed sentences of the text, as a list of lines. This is null if a text is deleted or missing.
    With --save, one object with these fields:
        file: The path of the file.
        bytes: The size of the file.
    """

    if diff is not None and (raw or changes or save is not None):
        raise click.UsageError("Use --diff without --raw, --changes and --save.")
    client = connect_to_node(caller)
    what = diff if what is None else what
    if what is None:
        return _list_proposals(client, caller.council, caller.as_json)
    is_plain = not (every or changes or diff or numbered or raw or until or save or details)
    found = (
        pick_item(client, caller.council, what, above=is_plain)
        if until is None
        else _wait_for_item(client, caller.council, what, seconds)
    )
    line = found.line
    path = f"/v1/councils/{line.council}"
    if isinstance(found, ItemAbove):
        if caller.as_json:
            return print_json(found.asked)
        return show_asked(found.asked, line.council, client, get_member_reader(caller, client, path).me)
    picked = found.operation
    if save is not None:
        return _save_attachment(client, f"{path}/operations/{picked.id}/contents/{save[0]}", save[1], caller.as_json)
    is_question = is_plain and not caller.as_json and picked.kind in (*PROPOSAL_KINDS, *BALLOT_KINDS)
    if is_question and caller.council is None and (passed := find_passed_reader(picked.id)) is not None:
        asked, home = passed
        return show_asked(asked, home, client, get_member_reader(caller, client, f"/v1/councils/{home}").me)
    home, progress = _find_progress(client, line, picked.id) if is_question else ("", None)
    # Once the communes are asked, their members' view is the one in which the reader can act.
    if caller.council is None and progress and progress.stage == "communes" and progress.endorsement:
        asking = progress.endorsement
        if picked.id in (asking.proposal, asking.ballot) and (
            item := find_asked(client, home, asking.ballot or picked.id)
        ):
            return show_asked(item, home, client, get_member_reader(caller, client, f"/v1/councils/{home}").me)
    if diff is not None:
        _show_diff(caller, client, path, picked, diff)
    elif picked.kind in PROPOSAL_KINDS and not raw:
        proposal = _wait_for_proposal(client, path, picked.id, until, seconds)
        if caller.as_json:
            print_json(proposal)
        elif changes:
            return show_changes(proposal, picked.id)
        else:
            label = command_argument(client, None, proposal.proposal, proposal.title)
            reader = get_member_reader(caller, client, path)
            lines = fetch_changes(client, line.council, [proposal.get_text().version], reader.me)
            can_agree = proposal.state == "open" and _can_act(caller, client, line) and is_answer_offered(picked.id)
            upward = fetch_upward_courses(client, line.council, proposal.proposal)
            view = ProposalView(label, picked.id, every, details, numbered, lines, can_agree, upward)
            show_proposal(proposal, reader, view)
            show_arguments(client, line.council, proposal.proposal)
            version = proposal.get_text().version if picked.id == proposal.proposal else picked.id
            show_last_answer(client, line.council, version, reader.me)
        record_seen_versions(caller, proposal)
    elif picked.kind == "proposal.suggest" and not raw:
        proposal, suggestion = _find_suggestion(client, path, picked.id)
        if caller.as_json:
            return print_json(suggestion)
        label = command_argument(client, None, proposal.proposal, proposal.title)
        print_lines([one_line(proposal.title or "(title missing)", 200), ""])
        print_lines(format_suggestion(proposal, suggestion, label, is_folded=False))
        show_comments(client.get(f"{path}/comments/{picked.id}", list[CommentAnswer]))
    elif picked.kind == "talk.open" and not raw:
        talk = client.get(f"{path}/talks/{picked.id}", TalkAnswer)
        if caller.as_json:
            return print_json(talk)
        show_talk(talk)
        if is_action_offered(line.council):
            label = command_argument(client, line.council, talk.talk, talk.title)
            print_lines(["", f"To comment: moot comment {label} --text TEXT"])
    elif picked.kind in BALLOT_KINDS and not raw:
        ballot = wait_for_ballot(client, path, picked.id, None, seconds)
        if caller.as_json:
            print_json(ballot)
        else:
            show_ballot_report(caller, client, ballot, details)
    elif picked.kind == "motion.move" and not raw:
        should_wait = until == "settled"
        motion = (
            wait_for_motion(client, path, picked.id, seconds)
            if should_wait
            else client.get(f"{path}/motions/{picked.id}", MotionAnswer)
        )
        if caller.as_json:
            print_json(motion)
        else:
            reader = get_member_reader(caller, client, path)
            show_motion(motion, reader, details)
            has_answered = any(one.member.membership == reader.me for one in motion.assents)
            if (
                motion.state == "open"
                and not has_answered
                and motion.key_refusal is None
                and is_read_at_terminal()
                and is_answer_offered(motion.motion)
            ):
                print_advice(f"  To agree: {suggest_agreement(motion.motion)}")
            if motion.kind == "recall" and is_read_at_terminal():
                from folkmoot.cli.actions.federation.recalls import show_recall_vote

                show_recall_vote(client, line.council, motion, reader.me)
            show_last_answer(client, line.council, picked.id, reader.me)
    elif is_plain and is_read_at_terminal() and (request := _find_request(client, picked)):
        return _show_request(request)
    else:
        operation = client.get(f"{path}/operations/{picked.id}", OperationAnswer)
        if caller.as_json:
            print_json(operation)
        else:
            show_operation(operation)
        return None
    if diff is None and not caller.as_json:
        show_comment_files(client.get(f"{path}/comments/{picked.id}/files", dict[str, list[FileAnswer]]))
        if progress and not (progress.endorsement and progress.endorsement.above):
            show_stages(progress, pick_council(client, home).name if picked.kind in BALLOT_KINDS else None)
        if line.reads and picked.kind in (*PROPOSAL_KINDS, *BALLOT_KINDS):
            print_lines(["", "To see your own council's discussion of this, name your council with -c NAME."])
    return None


def _can_act(caller: CommandContext, client: Client, line: CouncilLine) -> bool:
    """Return whether this is a member's computer, or has the key of one of the council's delegates."""
    if not line.reads:
        return line.current
    return bool(list_represented(client, line.council, {one.person for one in list_home_people(caller)}))


def _find_progress(client: Client, parent: CouncilLine, id: str) -> tuple[str, QuestionProgress | None]:
    """Return the id of the only council here that can read a question of `parent`, and where the question stands."""
    councils = client.get("/v1/councils", list[CouncilLine]) if sys.stdout.isatty() else []
    homes = [one.council for one in councils if one.current and not one.reads and one.council != parent.council]
    found = [(home, progress) for home in homes if (progress := fetch_progress(client, home, id))]
    return found[0] if len(found) == 1 else ("", None)


def _find_request(client: Client, picked: Resolved) -> RequestAnswer | None:
    """Return the request to join that an operation is. None if it is something else, or waits no longer."""
    if picked.kind != "council.request":
        return None
    requests = client.get(f"/v1/councils/{picked.council}/requests", list[RequestAnswer])
    return next((one for one in requests if one.request == picked.id), None)


def _show_request(request: RequestAnswer) -> None:
    show_requests([request], to_stderr=False, details=False)
    if request.waits is None and is_answer_offered(request.request):
        print_lines(f"To agree: {suggest_agreement(request.request)}")


def _list_proposals(client: Client, council: str | None, as_json: bool) -> None:

    line = pick_council(client, council)
    proposals = client.get(f"/v1/councils/{line.council}/proposals", list[ProposalLine])
    talks = client.get(f"/v1/councils/{line.council}/talks", list[TalkLine])
    if as_json:
        return print_json({"proposals": proposals, "talks": talks})
    if not proposals:
        print_advice("There are no proposals yet. To make one: moot propose TITLE --text TEXT")
    rows = []
    for proposal in proposals:
        title = one_line(proposal.title or "(title missing)", 50)
        author = clean_text(proposal.author.name)
        state = clean_text(str(describe_proposal_status(proposal, table_reader())))
        rows.append([short_id(proposal.proposal), title, author, format_time(proposal.time), state])
    for talk in talks:
        title = "(hidden)" if talk.hidden else one_line(talk.title or "(title missing)", 50)
        author = clean_text(talk.author.name)
        state = f"A talk, with {pluralize(talk.comments, 'comment')}."
        rows.append([short_id(talk.talk), title, author, format_time(talk.time), state])
    print_columns(rows, ("id", "title", "author", "time", "state"))


def _find_suggestion(client: Client, path: str, id: str) -> tuple[ProposalAnswer, SuggestionAnswer]:
    """Return a suggestion and its proposal. Raise `Refused` if its author has deleted it."""
    on = format_operation_id(bytes.fromhex(client.get(f"{path}/operations/{id}", OperationAnswer).body["on"]))
    proposal = client.get(f"{path}/proposals/{on}", ProposalAnswer, newest=0)
    suggestion = next((one for one in proposal.suggestions if one.suggestion == id), None)
    if suggestion is None:
        raise Refused(
            "erased", f"This suggestion was deleted, or has no effect. For details: moot show {short_id(id)} --raw"
        )
    return proposal, suggestion


def _show_diff(caller: CommandContext, client: Client, path: str, picked: Resolved, query: str) -> None:
    if picked.kind == "proposal.suggest":
        proposal = _find_suggestion(client, path, picked.id)[0]
    elif picked.kind in PROPOSAL_KINDS:
        proposal = client.get(f"{path}/proposals/{picked.id}", ProposalAnswer, newest=0)
    else:
        raise Refused("id-kind", "Only a proposal has versions and suggestions, so there is nothing to compare.")
    item = pick_change(proposal, query)
    if caller.as_json:
        print_json(build_difference_answer(proposal, item))
    elif isinstance(item, SuggestionAnswer):
        label = command_argument(client, proposal.council, proposal.proposal, proposal.title)
        print_lines(format_suggestion(proposal, item, label, is_folded=False))
    else:
        show_difference(proposal, proposal.get_text(), item)


def _wait_for_item(client: Client, council: str | None, query: str, seconds: float | None) -> LoggedItem:
    """Wait for an id or a title. The words of an old motion must not end the wait for a new proposal."""
    line = pick_council(client, council, query)

    def poll() -> bool | None:
        return bool(client.get("/v1/resolve", list[Resolved], what=query, council=line.council)) or None

    wait_until(client, line.council, poll, seconds, "nothing with this name has arrived here yet")
    return LoggedItem(pick_titled(client, line.council, query), line)


def _wait_for_proposal(
    client: Client, path: str, id_text: str, until: str | None, seconds: float | None
) -> ProposalAnswer:

    def poll() -> ProposalAnswer | None:
        answer = client.get(f"{path}/proposals/{id_text}", ProposalAnswer)
        reached = {
            "amended": len(answer.versions) > 1,
            "moved": any(motion.state == "open" for motion in answer.motions),
            "adopted": answer.adopted is not None,
        }
        return answer if reached.get(until or "", True) else None

    return wait_until(client, path.rpartition("/")[2], poll, seconds, _TIMEOUT_REASONS.get(until or "", ""))


def _save_attachment(client: Client, path: str, file: str, as_json: bool) -> None:
    check_new_file(file)
    size = write_file(file, client.read(path))
    return (
        print_json({"file": file, "bytes": size}) if as_json else print_lines(f"Saved as {file} ({format_size(size)}).")
    )
