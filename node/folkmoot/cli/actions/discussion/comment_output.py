"""Print comments and talks in the terminal."""

from collections.abc import Mapping, Sequence
from types import MappingProxyType

from folkmoot.cli.actions.discussion.version_output import format_files
from folkmoot.cli.terminal.formatting import clean_text, format_time, indent, one_line, print_lines, short_id
from folkmoot.views.schemas import CommentAnswer, FileAnswer
from folkmoot.views.schemas.annotations import FoldingAnswer
from folkmoot.views.schemas.talks import TalkAnswer

_MAX_COMMENT_DEPTH = 8


def show_comments(comments: Sequence[CommentAnswer], subjects: Mapping[str, str] = MappingProxyType({})) -> None:
    """Print a discussion under a heading, unless it is empty.

    subjects: the id of a version or suggestion -> its name, for the comments on it.
    """
    if comments:
        print_lines(["", "Comments:"])
    for comment in comments:
        show_comment(comment, subjects.get(comment.on))


def show_comment(comment: CommentAnswer, subject: str | None = None) -> None:
    """Print a comment, indented by its level.

    subject: the name of what it is about, if that is not obvious.
    """
    margin = 2 + 2 * min(comment.level, _MAX_COMMENT_DEPTH)
    byline = f"{clean_text(comment.author.name)}, {format_time(comment.time)}  {short_id(comment.comment)}"
    if subject:
        byline += f"  (on {subject})"
    if comment.edited is not None:
        byline += f"  (edited {format_time(comment.edited)})"
    if comment.to_earlier:
        byline += "  (before the edit)"
    print_lines(" " * margin + byline)
    if (reasons := describe_hiding(comment.folding)) is not None:
        return print_lines(
            indent(f"({reasons}. To read it: moot show {short_id(comment.comment)})", margin + 2), hang=0
        )
    placeholder = "(deleted)" if comment.erased else "(not received yet)"
    return print_lines(indent(placeholder if comment.text is None else comment.text, margin + 2), hang=0)


def show_comment_files(files: Mapping[str, Sequence[FileAnswer]]) -> None:
    """Print the files of a discussion, given by the ids of their comments, and how to save them."""
    if files:
        print_lines(["", "Files in comments. To save one: moot show COMMENT --save NUMBER FILE"])
    for comment, attached in files.items():
        print_lines([f"  {short_id(comment)}", *format_files(attached)])


def describe_hiding(folding: FoldingAnswer | None) -> str | None:
    """Return why something is hidden, as `hidden: Rude`. None if it is not hidden."""
    if folding is None or not folding.folded:
        return None
    return "hidden: " + "; ".join(one_line(request.reason or "", 80) for request in folding.words if request.hidden)


def show_talk(talk: TalkAnswer) -> None:
    """Print a talk with its comments."""
    missing = "(deleted)" if talk.erased else "(title missing)"
    print_lines(one_line(talk.title or missing, 200))
    print_lines(f"  A talk. It decides nothing. Started by {clean_text(talk.author.name)}, {format_time(talk.time)}")
    if (reasons := describe_hiding(talk.folding)) is not None:
        print_lines(indent(f"({reasons}. To read it: moot show {short_id(talk.talk)} --raw)"), hang=0)
    else:
        print_lines([indent(talk.text)] if talk.text else [], hang=0)
        print_lines(format_files(talk.files))
    show_comments(talk.comments)
