"""A bare `moot vote`: go through what waits for one person.

Nothing is signed here. Each item goes by its id to the command that answers it, which shows, warns and asks as usual.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Final

import click

from folkmoot.cli.actions.ballots.ballot_output import show_ballot_texts
from folkmoot.cli.actions.ballots.ballot_phrases import format_options
from folkmoot.cli.actions.bundle_files import get_offline_operations
from folkmoot.cli.actions.federation.passed_answers import show_passed_words
from folkmoot.cli.actions.federation.reported_lists import show_reported_words
from folkmoot.cli.actions.federation.start_steps import list_start_steps
from folkmoot.cli.actions.members.request_output import show_requests
from folkmoot.cli.actions.open_questions import OpenQuestion, QuestionFinder
from folkmoot.cli.actions.signing import check_can_sign, connect_to_node, separate_command
from folkmoot.cli.actions.waiting_items import (
    Waiting,
    WaitingItem,
    fetch_motion,
    fetch_waiting,
    format_person_option,
    unquote_title,
)
from folkmoot.cli.terminal.advice import name_council
from folkmoot.cli.terminal.consent import ask_answer, get_consent
from folkmoot.cli.terminal.context import OFFLINE, CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_lines,
    clean_text,
    indent,
    one_line,
    pluralize,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import is_council_typed, pick_council
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.system import discard_typed_input
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.schemas import RequestAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_did_key, format_operation_id

AnswerQuestion = Callable[[CommandContext, OpenQuestion, str | None, dict[str, Any]], None]
"""Answers a question as `moot vote TITLE ANSWER` does, given the answer and the command's options."""

_TYPING_ERRORS: Final = ("choice", "cast-election", "wrong-passphrase", "passphrase-empty")
"""The refusals after which the same item is asked again."""


def walk_waiting(caller: CommandContext, answer_question: AnswerQuestion, params: dict[str, Any]) -> None:
    """Offer each item once, and say what was signed, also after Ctrl-C. Exit with code 1 if an answer was refused.

    params: the values of `--reason`, `--wait` and `--seconds`.
    """
    client = connect_to_node(caller)
    check_can_sign(caller)
    get_offline_operations()
    walk = _Walk(replace(caller, name=caller.person()), client, answer_question, params)
    try:
        waiting = walk.offer_items()
    except (click.Abort, KeyboardInterrupt, Refused):
        # The same name would replace the answers that are saved already.
        offline = " --offline ANOTHER_FILE" if OFFLINE in click.get_current_context().meta else ""
        command = f"moot vote{walk.person_option}{offline}"
        print_notes(["", f"Stopped. {walk.describe_signed()} To go on with what still waits: {command}"])
        raise
    walk.show_end(waiting)
    if walk.refused:
        click.get_current_context().exit(1)


@dataclass(slots=True)
class _Walk:
    """One run of the command.

    offered, signed, refused: the keys of the items that were shown, for which something was signed, and that failed.
    """

    caller: CommandContext
    client: Client
    answer_question: AnswerQuestion
    params: dict[str, Any]
    offered: set[tuple[str, ...]] = field(default_factory=set)
    signed: set[tuple[str, ...]] = field(default_factory=set)
    refused: set[tuple[str, ...]] = field(default_factory=set)

    @property
    def person_option(self) -> str:
        """The option that names the person in a suggested command. Empty if she is the only one here."""
        return format_person_option(self.caller)

    def offer_items(self) -> Waiting:
        """Offer the items, and return what still waits then."""
        person = self.caller.keystore().person(self.caller.person())
        with separate_command():
            only = pick_council(self.client, self.caller.council).council if is_council_typed() else None
        while True:
            # An answer can settle other items or bring new ones, and others act while she reads.
            waiting = fetch_waiting(self.client, person)
            items = [one for one in waiting.items if one.key not in self.offered and only in (None, one.home.council)]
            if not items:
                return waiting
            self.offered.add(items[0].key)
            self._show_heading(items[0])
            while not self._try_item(items[0]):
                print_notes("")

    def _show_heading(self, item: WaitingItem) -> None:
        print_lines([""] if len(self.offered) > 1 else [])
        heading = f"{len(self.offered)}. In {one_line(item.home.name, 30)}"
        if item.step in ("requests", "start"):
            print_lines(f"{heading}: {'who may join' if item.turns else 'the start'}", bold=True)
            return
        # The id tells apart titles that look alike.
        print_lines(f"{heading} ({short_id(item.turns[-1].id)})", bold=True)
        for turn in map(unquote_title, item.turns):
            title = "" if turn.title is None else f"“{one_line(turn.title, 200)}”: "
            print_lines(f"  {title}{clean_text(describe_pending_item(turn, terminal_reader()).words)}")

    def _try_item(self, item: WaitingItem) -> bool:
        """Ask about an item, and print a refusal instead of raising it. Return False if she should be asked again."""
        discard_typed_input()  # A second "y" for the last item must not answer this one.
        with separate_command():
            consent = get_consent()
            consent.may_skip = True
            try:
                self._answer(item)
            except (Refused, Malformed) as error:
                if error.rule == "not-sure" and not consent.has_signed:
                    print_notes("Skipped.")
                    return True
                print_notes(clean_lines(name_council(str(error), is_refusal=True)))
                if error.rule in _TYPING_ERRORS and not consent.has_signed:
                    return False
                if error.rule != "not-sure":
                    self.refused.add(item.key)
            except click.UsageError as error:
                print_notes(clean_lines(error.format_message()))
                self.refused.add(item.key)
            finally:
                if consent.has_signed:
                    self.signed.add(item.key)
        return True

    def _answer(self, item: WaitingItem) -> None:
        ctx = click.get_current_context()
        ctx.obj = caller = replace(self.caller, council=item.home.council)
        options = {"wait": self.params["wait"], "seconds": self.params["seconds"]}
        if item.step == "requests":
            _admit(self.client, item, options)
        elif item.step == "joining":
            _join(self.client, item, options)
        elif item.step == "start":
            from folkmoot.cli.commands.subcommands._federation_start import start

            steps = list_start_steps(self.client, item.home.council)
            print_lines([step for step in steps if "moot federation start" not in step])
            print_lines("If a commune has yet to apply, skip this.")
            ctx.invoke(start, applicant=(), **options)
        elif item.step == "seat":
            from folkmoot.cli.commands.seat import grant

            ctx.invoke(grant, applicant=(item.turns[0].id,), **options)
        elif item.step == "take up":
            from folkmoot.cli.commands.propose import command as propose

            ctx.invoke(propose, title=item.turns[0].id, up=True)
        elif item.step == "again":
            from folkmoot.cli.commands.assent import command as assent

            ctx.invoke(assent, what=item.turns[0].id, again=True, **options)
        else:
            question = self._find_question(item)
            self.answer_question(caller, question, _choose_answer(self.client, question), dict(self.params))

    def _find_question(self, item: WaitingItem) -> OpenQuestion:
        finder = QuestionFinder(self.client, [self.caller.keystore().person(self.caller.person())])
        id = item.turns[0].id
        for question in finder.find(id):
            if (question.id, question.home.council, question.kind) == (id, item.home.council, item.step):
                return question
        raise Refused("not-answerable", f"You cannot answer this now. To see where it stands: moot show {short_id(id)}")

    def describe_signed(self) -> str:
        """Say for how many items something was signed."""
        if not self.signed:
            return "Nothing was signed."
        return f"What you signed for {pluralize(len(self.signed), 'item')} stays signed."

    def show_end(self, waiting: Waiting) -> None:
        """Print what was done, what is left, and the next command."""
        if self.offered:
            refused = f" {pluralize(len(self.refused), 'item')} ended with an error: see above." if self.refused else ""
            print_lines(["", f"You signed for {len(self.signed)} of {pluralize(len(self.offered), 'item')}.{refused}"])
        else:
            print_lines("Nothing here is waiting for your answer.")
        for council in waiting.unstarted:
            print_lines(list_start_steps(self.client, council))
        left = waiting.others + sum(item.key not in self.offered for item in waiting.items)
        if left:
            print_lines(f"{pluralize(left, 'other thing waits', 'other things wait')}: moot{self.person_option}")
        else:
            print_lines(f"To see what is new, and what comes next: moot{self.person_option}")


def _choose_answer(client: Client, question: OpenQuestion) -> str | None:
    """Show what a person needs to answer, and return the answer. None if the question's own command asks for it."""
    if question.kind == "agreement":
        return "yes"  # The command shows the text, and then asks whether she agrees.
    path = f"/v1/councils/{question.origin}"
    if question.passed is not None:
        show_passed_words(question.passed)
    elif question.reported is not None:
        show_reported_words(question.reported)
    elif question.kind == "approval":
        text = client.get(f"{path}/endorsements/{question.id}", EndorsementAnswer).text
        print_lines([indent(text)] if text else [], hang=0)
    else:
        ballot = client.get(f"{path}/ballots/{question.id}", BallotAnswer)
        print_lines([f"  {number:>3}. {option}" for number, option in enumerate(format_options(ballot), 1)])
        if question.kind == "vote":
            return None
        print_lines([indent(ballot.text)] if ballot.text else [], hang=0)
        show_ballot_texts(ballot)
    return ask_answer(f"{clean_text(question.how)}\nYour vote")


def _admit(client: Client, item: WaitingItem, options: Mapping[str, Any]) -> None:
    """Let her choose among the requests, and agree to those together."""
    from folkmoot.cli.commands.admit import command as admit

    ids = {turn.id for turn in item.turns}
    listed = client.get(f"/v1/councils/{item.home.council}/requests", list[RequestAnswer])
    requests = [one for one in listed if one.request in ids]
    show_requests(requests, to_stderr=False, details=True)
    is_founder = item.home.members == 1
    if is_founder:
        print_lines("If someone has yet to ask, skip this, and let them in together later.")
    if len(requests) > 1:
        requests = [one for one in requests if _ask_to_admit(one)]
    if not requests:
        raise Refused("not-sure", "Nothing was done.")
    click.get_current_context().invoke(admit, who=tuple(one.request for one in requests), **options)
    if is_founder:
        print_lines(
            [
                "Once they are in, you can propose something: moot propose TITLE --text TEXT",
                "To decide with other communes, found a federation: moot federation found NAME --delegate me",
                "Or join one: moot federation join INVITATION --delegate me",
            ]
        )


def _ask_to_admit(request: RequestAnswer) -> bool:
    discard_typed_input()
    return ask_yes_no(f"Let {one_line(request.name)} ({short_id(request.request)}) in?")


def _join(client: Client, item: WaitingItem, options: Mapping[str, Any]) -> None:
    """Agree to joining and to the proposed delegates, who are named by their keys."""
    from folkmoot.cli.commands.subcommands._federation_membership import join

    effect = fetch_motion(client, item.turns[-1]).effect
    parent = format_operation_id(bytes.fromhex(effect["parent"]))
    people = tuple(format_did_key(bytes.fromhex(one["person"])) for one in effect["delegates"])
    click.get_current_context().invoke(join, way=(parent,), who=people, **options)
