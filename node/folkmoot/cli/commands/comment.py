"""`moot comment`: comment on a proposal, a motion, a ballot or any other operation, or reply to a comment."""

import click

from folkmoot.cli.actions.discussion.proposals import get_named_version, sign_file_names
from folkmoot.cli.actions.federation.asked import find_asked
from folkmoot.cli.actions.federation.passed_arguments import pass_comment, pass_option, pick_question_to_pass
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, indent, print_notes, short_id
from folkmoot.cli.terminal.photo_metadata import allow_location_option, read_attachment
from folkmoot.cli.terminal.selection import BALLOT_KINDS, PROPOSAL_KINDS, pick_operation
from folkmoot.cli.terminal.text_options import read_text_option, text_options
from folkmoot.cli.terminal.titles import check_one_title
from folkmoot.client.anchors import ensure_anchor
from folkmoot.client.signer import build_body
from folkmoot.errors import Refused
from folkmoot.formats.texts.quotes import QuotedText
from folkmoot.support.name_matching import LATEST_WORDS, is_copied_id, is_whole_title, normalized_name
from folkmoot.views.schemas import OperationAnswer, ProposalAnswer, Resolved, VersionAnswer
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot_protocol.ids import format_operation_id

_MAX_FILES = 16
_TITLED_KINDS = (*PROPOSAL_KINDS, "motion.move", "comment.write", "proposal.suggest", "talk.open")
"""The kinds of operations that a title, or "last", names first. An id can name an operation of any kind."""


@click.command("comment", short_help="Comment on a proposal.")
@click.argument("on", metavar="ITEM")
@text_options
@click.option("--attach", "files", multiple=True, metavar="FILE", type=click.Path(), help="Attach up to 16 files.")
@allow_location_option
@click.option(
    "--line",
    type=click.IntRange(min=1),
    metavar="N",
    help="Comment on the paragraph at line N of a proposal's text. Your comment then begins by quoting it. To see the numbers, type `moot show ITEM --lines`.",
)
@click.option(
    "--like/--unlike",
    "likes",
    default=None,
    help="Instead of writing, say that you like a comment or a suggestion, or no longer do. This decides nothing.",
)
@pass_option
@signs_in_council
def command(
    caller: CommandContext,
    on: str,
    text: str | None,
    file: str | None,
    line: int | None,
    likes: bool | None,
    files: tuple[str, ...],
    passes: bool,
) -> None:
    """Comment on a proposal, a suggestion, a talk, a motion, a vote or another comment.

    For example:

    \b
      moot comment "Quiet hours" --text "Could we say 11pm on Saturdays?"

    To discuss a federation's proposal or vote, name your own council with -c. Your comment stays there, unless you
    add --pass. You can pass on one argument per question. A new one replaces it, at most once an hour.

    Arguments:
        ITEM: What you are commenting on. For a proposal, a vote or a talk, enter its title. For anything else, enter
            the first characters of its id, which `moot show` prints.

    JSON:
        comment: The id of your comment.
        on: The id of the item that you commented on. For a proposal, this is the version that is its text.
    With --like or --unlike, the fields are:
        operation: The id under which this action was recorded.
        on: The id of the comment or suggestion.
        likes: True for --like, and false for --unlike.
    """
    if passes and (likes is not None or files):
        raise click.UsageError("Only words are passed on. Use --pass without --like, --unlike and --attach.")
    if likes is not None:
        if text is not None or file is not None or line is not None or files:
            raise click.UsageError("Use --like and --unlike without --text, --file, --line and --attach.")
        return _like(unlock_signer(caller, about=on), on, likes)
    if len(files) > _MAX_FILES:
        raise Refused("attachments", f"There are too many attachments. The limit is {_MAX_FILES}.")
    body = read_text_option(text, file)
    contents = [read_attachment(path) for path in files]
    signer = unlock_signer(caller, about=None if passes else on)
    picked = pick_question_to_pass(signer, on, body) if passes else _pick_here_or_above(signer, on)
    subject = picked.id
    lines = ["Comment added."]
    if isinstance(picked, AskedItem):
        if line is not None:
            raise Refused("id-kind", "--line only works with a proposal of your own council.")
        subject = ensure_anchor(signer, picked)
        lines = [f"Comment added in {clean_text(signer.council.name)}."]
    elif picked.kind in PROPOSAL_KINDS:
        proposal = signer.client.get(f"{signer.path}/proposals/{subject}", ProposalAnswer, newest=0)
        version = get_named_version(proposal, subject)
        subject = version.version
        if line is not None:
            quote = _quote_line(version, line)
            body = f"{quote}\n\n{body}"
            lines = ["Comment added on this paragraph:", indent(quote)]
    elif line is not None:
        raise Refused("id-kind", "--line only works with the text of a proposal.")
    elif _hides_votes(signer, picked.kind, subject):
        print_notes(["Your name is shown with your comment."])
    fields, attached, needs = build_body("comment.write", {"on": subject, "text": body})
    for content in contents:
        attached.add(content)
    comment = signer.sign_body("comment.write", fields, attached, needs)
    sign_file_names(signer, comment, files)
    if passes and isinstance(picked, AskedItem):
        lines += pass_comment(signer, picked, comment, body)
    return caller.print_answer({"comment": comment, "on": subject}, lines)


def _pick_here_or_above(signer: Signer, query: str) -> Resolved | AskedItem:
    """Return what `query` names in the signer's council, or else the question of a council above."""
    try:
        return _pick_subject(signer, query)
    except Refused as refused:
        if refused.rule != "id-unknown" or not (question := find_asked(signer.client, signer.council.council, query)):
            raise
        return question


def _pick_subject(signer: Signer, query: str) -> Resolved:
    """Return what `query` names. A whole title means a proposal if there is one, else a ballot, else a talk."""
    client = signer.client
    council = signer.council.council
    if is_copied_id(query.strip()):
        return pick_operation(client, query, council)
    is_latest = normalized_name(query) in LATEST_WORDS
    matches = client.get("/v1/resolve", list[Resolved], what=query, council=council)
    if len({match.kind for match in matches}) > 1 and not any(is_whole_title(match.title, query) for match in matches):
        check_one_title(query, {match.id: match.title for match in matches})
    is_found = is_latest or any(match.kind in PROPOSAL_KINDS for match in matches)
    return pick_operation(client, query, council, _TITLED_KINDS if is_found else (), prefer_open=True)


def _quote_line(version: VersionAnswer, line: int) -> str:
    if version.text is None:
        raise Refused("text-missing", "The text was deleted or has not arrived yet, so it cannot be quoted.")
    text = QuotedText(version.text)
    for index, paragraph in enumerate(text.paragraphs):
        if paragraph.line <= line <= paragraph.line + paragraph.text.count("\n"):
            return text.quote(index)
    command = f"moot show {short_id(version.version)} --lines"
    raise Refused("text", f"Line {line} is blank, or the text is shorter. To see the numbers: {command}")


def _hides_votes(signer: Signer, kind: str, id: str) -> bool:
    """Return whether an operation is a ballot with secret or hidden votes."""
    ballot = signer.client.get(f"{signer.path}/ballots/{id}", BallotAnswer) if kind in BALLOT_KINDS else None
    return ballot is not None and (ballot.secret or ballot.hidden)


def _like(signer: Signer, query: str, likes: bool) -> None:
    picked = pick_operation(signer.client, query, signer.council.council, ("comment.write", "proposal.suggest"))
    subject = signer.client.get(f"{signer.path}/operations/{picked.id}", OperationAnswer)
    while subject.kind in ("comment.write", "talk.touch"):
        parent = format_operation_id(bytes.fromhex(subject.body["on"]))
        subject = signer.client.get(f"{signer.path}/operations/{parent}", OperationAnswer)
    if likes and _hides_votes(signer, subject.kind, subject.id):
        raise Refused("like", "In a secret or hidden vote, a like could reveal how you voted, so there are no likes.")
    operation = signer.sign("talk.like", on=picked.id, likes=likes)
    signer.caller.print_answer(
        {"operation": operation, "on": picked.id, "likes": likes},
        "You like this. That decides nothing." if likes else "You no longer like this.",
    )
