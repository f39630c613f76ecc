"""Suggest the command that answers a question. A terminal gets `moot vote`, and a pipe the command for scripts."""

import os
import re
from typing import Final

import click

from folkmoot.cli.actions.open_questions import OpenQuestion, QuestionFinder
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.context import OFFLINE, CommandContext, list_home_people
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import short_id
from folkmoot.cli.terminal.selection import TYPEABLE_TITLE, command_argument, format_council_argument
from folkmoot.support.name_matching import LATEST_WORDS, normalized_name
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.pending import TurnAnswer

_FINDER_KEY: Final = "folkmoot.questions"
_SCRIPT_COMMANDS: Final = {
    "vote": "ballot cast",
    "agreement": "assent",
    "approval": "endorse",
    "instruction": "mandate instruct",
    "tier vote": "mandate instruct --vote",
}
"""The words after `moot` with which a script answers each kind of question."""
_ANSWERING: Final = re.compile(rf"moot (?:{'|'.join(_SCRIPT_COMMANDS.values())}) bafy\w+(?: (?!-)(?P<how>.*))?")
"""Matches the command of a pending item that only asks for an answer."""


def format_script_command(question: OpenQuestion) -> str:
    """Return the command with which a script answers a question, without `-c`."""
    how = "" if question.kind == "agreement" else question.how
    return f"moot {_SCRIPT_COMMANDS[question.kind]} {short_id(question.id)} {how}".rstrip()


def format_assent_command(finder: QuestionFinder, question: OpenQuestion) -> str:
    """Return the `moot assent` that a script uses in place of the running `moot ballot cast`, with the same options."""
    ctx = click.get_current_context()
    caller = ctx.ensure_object(CommandContext)
    label = command_argument(finder.client, question.origin, question.id, question.title)
    chosen = short_id(question.origin) if len(finder.councils) > 1 else None
    values = {
        "--as": caller.name if caller.seat is None else f"{caller.name or ''}@{caller.seat}",
        "-c": caller.council or chosen,
        "--seconds": None if ctx.params["seconds"] is None else f"{ctx.params['seconds']:g}",
        "--passphrase-fd": caller.passphrase_fd,
        "--offline": ctx.meta.get(OFFLINE),
    }
    flags = {"--wait": ctx.params["wait"], "--yes": caller.yes, "--json": caller.as_json, "--dry-run": is_dry_run()}
    options = [f"{name} {quote_argument(str(value))}" for name, value in values.items() if value is not None]
    options += [name for name, is_set in flags.items() if is_set]
    return " ".join(["moot assent", label, *options])


def format_vote_command(finder: QuestionFinder, question: OpenQuestion, how: str) -> str:
    """Return the shortest `moot vote` that leads to just this question, by its title if possible."""
    title = question.title
    id = short_id(question.id)
    is_typeable = TYPEABLE_TITLE.fullmatch(title) and normalized_name(title) not in LATEST_WORDS
    # A single word could be taken for a subcommand, as in `moot vote list`.
    labels = {title: f"'{title}'"} if is_typeable and not re.fullmatch("[a-z-]+", title) else {}
    option = f" -c {format_council_argument(finder.councils, question.home.council)}"
    for query, label in (labels | {id: id}).items():
        found = finder.find(query)
        for council, ending in ((os.environ.get("MOOT_COUNCIL") or None, ""), (question.home.council, option)):
            if [(one.id, one.home) for one in finder.narrow(found, query, council)] == [(question.id, question.home)]:
                return f"moot vote {label} {how}".rstrip() + ending
    return f"moot vote {id} {how}".rstrip() + option


def _get_finder() -> QuestionFinder:
    ctx = click.get_current_context()
    if _FINDER_KEY not in ctx.meta:
        caller = ctx.ensure_object(CommandContext)
        ctx.meta[_FINDER_KEY] = QuestionFinder(connect_to_node(caller), list_home_people(caller))
    finder: QuestionFinder = ctx.meta[_FINDER_KEY]
    return finder


def suggest_answer(piped: str, id: str, how: str = "yes", council: str | None = None) -> str:
    """Return the command that answers the item with this id, with `-c` if it needs that.

    piped: the command for output that does not go to a terminal.
    how: the answer, or its format.
    council: the id of the council in which to answer, if the reader could do so in several.
    """
    if not is_read_at_terminal():
        return piped
    finder = _get_finder()
    found = [one for one in finder.narrow(finder.find(id), id, council) if one.id == id]
    if len(found) != 1:
        return f"moot vote {short_id(id)} {how}".rstrip()
    return format_vote_command(finder, found[0], how)


def suggest_vote(ballot: BallotAnswer, label: str | None = None) -> str:
    """Return the command with which a member votes.

    It leaves out a secret choice, which is asked for instead, so that the shell does not store it.

    label: the name for the ballot in a pipe, by default a short id.
    """
    how = "" if ballot.secret else ballot.question.how
    return suggest_answer(f"moot ballot cast {label or short_id(ballot.ballot)} {how}".rstrip(), ballot.ballot, how)


def suggest_agreement(id: str, label: str | None = None, attached: str | None = None) -> str:
    """Return the command that agrees to a proposal or a motion.

    label: as for `suggest_vote`.
    attached: the key of its rota or closing, which a script has to name.
    """
    option = f" --attached {attached}" if attached else ""
    return suggest_answer(f"moot assent {label or short_id(id)}{option}", id)


def suggest_command(turn: TurnAnswer, council_option: str = "", label: str | None = None) -> str:
    """Return the `moot` command with which a member deals with a pending item.

    council_option: the option that selects its council, such as ` -c Valley`.
    label: the title to use for the item in that command, instead of its short id.
    """
    command = turn.command.replace(turn.id, label or short_id(turn.id)) + council_option
    if (match := _ANSWERING.fullmatch(turn.command)) is None:
        return command
    how = "yes" if "agree" in turn.can else match["how"] or ""
    return suggest_answer(command, turn.id, how, turn.council)


def _is_reader_known() -> bool:
    """Return whether the output goes to a terminal, at a computer that has someone's key."""
    return is_read_at_terminal() and bool(list_home_people(click.get_current_context().ensure_object(CommandContext)))


def is_action_offered(council: str) -> bool:
    """Return whether to suggest signing in the council with this id. At a terminal, the reader has to be able to."""
    return not _is_reader_known() or _get_finder().can_sign(council)


def is_answer_offered(id: str, council: str | None = None) -> bool:
    """Return whether to say how an item is answered. At a terminal, someone whose key is here has to be able to.

    council: the id of the council in which they would have to answer, or None for any.
    """
    if not _is_reader_known():
        return True
    return any(one.id == id and council in (None, one.home.council) for one in _get_finder().find(id))


def find_passed_reader(id: str) -> tuple[AskedItem, str] | None:
    """Return a vote that tellers pass down to the person at this terminal, with the id of her council, or None."""
    if not _is_reader_known():
        return None
    finder = _get_finder()
    found = [one for one in finder.narrow(finder.find(id), id, None) if one.id == id]
    return next(((one.passed, one.home.council) for one in found if one.passed is not None), None)
