"""Collect ideas in answer to a question, and see which are popular."""

from collections.abc import Sequence
from typing import Final

import click

from folkmoot.cli.actions.duplicates import confirm_second_item
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import print_advice, quote_words
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    now_ms,
    one_line,
    print_columns,
    print_json,
    print_lines,
    short_id,
)
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.cli.terminal.titles import pick_titled
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.features.ideas import messages
from folkmoot.features.ideas.schemas import IdeaAnswer, IdeaQuestionAnswer
from folkmoot.formats.parsing.durations import parse_deadline
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import CommentAnswer
from folkmoot_protocol.council.operations.quick_questions import AnswerChoice
from folkmoot_protocol.ids import parse_operation_id

_ANSWERS: "Final[dict[str, AnswerChoice]]" = {"yes": "yes", "ok": "if need be", "fine": "if need be", "no": "no"}
"""What people can type at a terminal about an idea -> the answer for which it stands."""
_MAX_MARKS: Final = 20
"""The highest number of ideas about which one operation can say whether its author accepts them."""


@click.group("ideas", short_help="Collect ideas in answer to a question, and see which are popular.")
def command() -> None:
    """Collect ideas in answer to a question, and see which are popular.

    One member asks a question, and everyone can add ideas. Members then mark the ideas that they like, and the ideas
    that they cannot accept. The idea with the fewest objections is listed first.

    Collecting ideas does not decide anything. To get a decision, propose the best idea with `moot propose`, or start a
    vote with `moot ballot open`.
    """


@command.command("ask", short_help="Ask a question to which everyone can add ideas.")
@click.argument("title")
@click.option(
    "--in", "within", metavar="SPAN", default="1d", show_default=True, help="How long members can add and mark ideas."
)
@click.option("--text", metavar="TEXT", help="Background for the other members, such as the budget.")
@signs_in_council
def ask(caller: CommandContext, title: str, within: str, text: str | None) -> None:
    """Ask a question to which everyone can add ideas.

    Arguments:
        TITLE: The question, such as "What do we do about the noise?"

    JSON: the IdeaQuestionAnswer.
    """
    signer = unlock_signer(caller)

    def list_open() -> list[tuple[str, str | None]]:
        answers = signer.client.get(f"{signer.path}/ideas", list[IdeaQuestionAnswer])
        return [(one.ask, one.title) for one in answers if not one.over]

    confirm_second_item("question", title, list_open, "moot ideas show")
    until = parse_deadline(within, None, now_ms())
    question = signer.sign("topic.ask", title=collapse_spaces(title), until=until, text=text)
    return caller.print_answer(
        _get_question(signer, question),
        [
            f"You asked '{one_line(title, 60)}', open until {format_deadline(until)}.",
            f"To add an idea of your own: moot ideas add {short_id(question)} IDEA",
        ],
    )


@command.command("add")
@click.argument("question")
@click.argument("title")
@click.option("--text", metavar="TEXT", help="A longer description of your idea.")
@click.option(
    "--from",
    "sources",
    multiple=True,
    metavar="IDEA",
    help="An earlier idea that the new one is based on. If you wrote the earlier idea, the new one replaces it. You can use this option more than once.",
)
@signs_in_council
def add(caller: CommandContext, question: str, title: str, text: str | None, sources: tuple[str, ...]) -> None:
    """Add an idea to a question.

    For example:

    \b
      moot ideas add noise "Quiet hours"

    Arguments:
        QUESTION: A few words from the question, or the first characters of its id.
        TITLE: Your idea, in a few words.

    JSON: the IdeaQuestionAnswer.
    """
    from folkmoot_protocol.council.household.idea_questions import MAX_OWN_IDEAS

    signer = unlock_signer(caller)
    answer = _pick_question(signer.client, signer.path, question, signer.me.membership)
    source_ids = sorted({_pick_idea(answer, source).idea for source in sources}, key=parse_operation_id)
    title = collapse_spaces(title)
    if any(idea.title and idea.title.casefold() == title.casefold() for idea in answer.ideas):
        mark = quote_words(f"{title}=yes")
        raise Refused(
            "ideas-twice",
            f"This idea has already been added. To say that you like it: moot ideas mark {short_id(answer.ask)} {mark}",
        )
    kept = [one for one in answer.ideas if one.by.membership == signer.me.membership and one.idea not in source_ids]
    if len(kept) >= MAX_OWN_IDEAS:
        raise Refused(
            "ideas-many",
            f"Only {MAX_OWN_IDEAS} ideas by each member take part. To replace one of yours, name it with --from.",
        )
    signer.sign("topic.idea", ask=answer.ask, title=title, text=text, sources=source_ids or None)
    return _print_question(caller, _get_question(signer, answer.ask))


@command.command("mark", short_help="Say which ideas you like, and which you cannot accept.")
@click.argument("question")
@click.argument("marks", nargs=-1, metavar="[IDEA=yes|ok|no]...")
@click.option(
    "--rest",
    is_flag=True,
    help="Answer 'ok' for every idea that you have not marked yet. `moot ideas show` lists the ideas.",
)
@signs_in_council
def mark(caller: CommandContext, question: str, marks: tuple[str, ...], rest: bool) -> None:
    """Say which ideas you like, and which you cannot accept.

    For example:

    \b
      moot ideas mark noise "Quiet hours=yes" "Carpets=no"

    Answer 'yes' if you like an idea, 'ok' if you can live with it, and 'no' if you cannot accept it.

    Arguments:
        QUESTION: A few words from the question, or the first characters of its id.
        IDEA: A few words from the idea, or the first characters of its id.

    JSON: the IdeaQuestionAnswer.
    """
    signer = unlock_signer(caller)
    answer = _pick_question(signer.client, signer.path, question, signer.me.membership)
    choices: dict[str, AnswerChoice] = dict.fromkeys(answer.to_mark if rest else (), "if need be")
    for raw_mark in marks:
        name, _, word = raw_mark.rpartition("=")
        if not name or word.strip().casefold() not in _ANSWERS:
            raise Refused(
                "ideas-mark",
                f"{clean_text(raw_mark)!r} is not an answer. Write it like 'Felt under all chairs=yes', with yes, ok or no.",
            )
        choices[_pick_idea(answer, name).idea] = _ANSWERS[word.strip().casefold()]
    if not choices:
        raise click.UsageError("Name an idea, such as 'Felt under all chairs=yes', or accept all new ones with --rest.")
    rows = sorted((parse_operation_id(idea), idea, word) for idea, word in choices.items())
    marked = [{"Answer": f"{idea.title}: {choices[idea.idea]}"} for idea in answer.ideas if idea.idea in choices]
    signer.show_summary({"Question": answer.title or "(no title)"}, *marked)
    for start in range(0, len(rows), _MAX_MARKS):
        batch = rows[start : start + _MAX_MARKS]
        batch_marks = [(id, word) for id, _, word in batch]
        batch_ideas = [idea for _, idea, _ in batch]
        signer.sign("topic.mark", ask=answer.ask, marks=batch_marks, needs=batch_ideas)
    return _print_question(caller, _get_question(signer, answer.ask))


@command.command("list", short_help="List the questions, starting with the newest.")
@in_council
def list_(caller: CommandContext) -> None:
    """List the questions that members have asked, newest first.

    JSON:
        questions: A list of IdeaQuestionAnswer objects.
    """
    client = connect_to_node(caller)
    path = f"/v1/councils/{pick_council(client, caller.council).council}"
    questions = client.get(f"{path}/ideas", list[IdeaQuestionAnswer])
    if caller.as_json:
        return print_json({"questions": questions})
    if not questions:
        return print_advice("There are no such questions. To ask one: moot ideas ask TITLE")
    reader = terminal_reader()
    return print_columns(
        [
            [
                short_id(question.ask),
                one_line(question.title or "(no title)", 40),
                "over" if question.over else f"until {format_deadline(question.until)}",
                one_line(messages.describe_result(question, reader)),
            ]
            for question in questions
        ],
        ("id", "question", "state", "result"),
    )


@command.command("show", short_help="Show the ideas for a question, and what members think of them.")
@click.argument("question")
@in_council
def show(caller: CommandContext, question: str) -> None:
    """Show the ideas for a question, and what members think of them.

    You see who likes each idea, and the reasons for any objections.

    Arguments:
        QUESTION: A few words from the question, or the first characters of its id.

    JSON: the IdeaQuestionAnswer.
    """
    client = connect_to_node(caller)
    path = f"/v1/councils/{pick_council(client, caller.council).council}"
    return _print_question(caller, _pick_question(client, path, question))


@command.command("end", short_help="Close your question early.")
@click.argument("question")
@click.option("--back", is_flag=True, help="Withdraw the question instead, so that no one sees it any more.")
@signs_in_council
def end(caller: CommandContext, question: str, back: bool) -> None:
    """Close your question before its deadline, if you already have enough ideas.

    Arguments:
        QUESTION: A few words from the question, or the first characters of its id.

    JSON: the IdeaQuestionAnswer.
    """
    signer = unlock_signer(caller)
    answer = _pick_question(signer.client, signer.path, question)
    if answer.by.membership != signer.me.membership:
        raise Refused("ideas-by", f"Only {clean_text(answer.by.name)}, who asked the question, can do this.")
    signer.sign("topic.end", ask=answer.ask, back=back)
    if back:
        message = "You withdrew the question."
    else:
        title = "TITLE"
        if answer.ideas and answer.ideas[0].title:
            title = quote_words(answer.ideas[0].title)
        message = f"The question is closed. To propose an idea: moot propose {title}"
    return caller.print_answer(_get_question(signer, answer.ask), message)


def _get_question(signer: Signer, id: str) -> IdeaQuestionAnswer:
    return signer.client.get(f"{signer.path}/ideas/{id}", IdeaQuestionAnswer, membership=signer.me.membership)


def _pick_question(client: Client, path: str, query: str, me: str | None = None) -> IdeaQuestionAnswer:
    """Return the idea question whose title contains `query`, or whose id starts with it.

    Of several with the same title, return the only open one. Raise `Refused` if the choice is unclear.

    path: the council's path in the API.
    me: the id of the user's membership, so that the result says which ideas are new to them.
    """
    return pick_titled(
        client.get(f"{path}/ideas", list[IdeaQuestionAnswer], membership=me),
        query,
        lambda one: (one.ask, one.title),
        lambda problem: Refused("ideas-unknown", f"{problem} To see all questions: moot ideas list"),
        "question",
        lambda one: not one.over,
    )


def _pick_idea(question: IdeaQuestionAnswer, query: str) -> IdeaAnswer:
    """Return the idea whose title is or contains `query`, or whose id starts with it.

    Raise `Refused` if no idea matches, or several do.
    """
    hint = f"To see the ideas: moot ideas show {short_id(question.ask)}"
    return pick_titled(
        question.ideas,
        query,
        lambda one: (one.idea, one.title),
        lambda problem: Refused("ideas-unknown", f"{problem} {hint}"),
        "idea",
    )


def _print_question(caller: CommandContext, question: IdeaQuestionAnswer) -> None:
    if caller.as_json:
        return print_json(question)
    reader = terminal_reader()
    state = "over" if question.over else f"open until {format_deadline(question.until)}"
    print_lines([one_line(question.title or "(no title)", 200), f"  by {clean_text(question.by.name)}, {state}"])
    for idea in question.ideas:
        is_hidden = idea.folding is not None and idea.folding.folded
        new_note = " (new to you)" if idea.idea in question.to_mark else ""
        title = "(hidden)" if is_hidden else one_line(idea.title or "(not here yet)", 200)
        print_lines([f"{short_id(idea.idea)}  {title}{new_note}", f"    {messages.describe_marks(idea.marks, reader)}"])
        print_lines(f"    {line}" for line in _list_objections(idea.comments, idea))
    return print_lines(f"Leave it as it is: {messages.describe_marks(question.unchanged, reader)}")


def _list_objections(comments: Sequence[CommentAnswer], idea: IdeaAnswer) -> list[str]:
    """Return what people who could not accept an idea wrote about it.

    comments: all comments about the question.
    """
    objectors = {member.membership for member in idea.marks.no}
    return [
        f"{clean_text(comment.author.name)}: {one_line(comment.text)}"
        for comment in comments
        if comment.author.membership in objectors and comment.text and not (comment.folding and comment.folding.folded)
    ]
