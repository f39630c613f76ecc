"""The question that a person at a terminal answers before a command votes or agrees. `Signer.confirm` asks it."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import click

from folkmoot.cli.terminal.confirmation import confirm, is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import erase_line, print_notes
from folkmoot.cli.terminal.prompts import ask
from folkmoot.cli.terminal.script_detection import is_run_by_script
from folkmoot.errors import Refused
from folkmoot.support.system import discard_typed_input

if TYPE_CHECKING:
    from folkmoot.views.schemas.effects import EffectRow

_CONSENT_KEY: Final = "folkmoot.consent"
_QUESTION: Final = "Sign this?"
_DECIDING_GROUPS: Final = frozenset({"assembly", "ballot", "motion", "proxy", "replacement"})
_DECIDING_KINDS: Final = frozenset({"member.absent", "member.leave", "proposal.withdraw"})


class ShownEffect(NamedTuple):
    """An effect in a summary. Its title follows the label, and its rows and notes follow the summary."""

    title: str
    rows: "Sequence[EffectRow]"
    notes: Sequence[str] = ()


Summary = Mapping[str, str | ShownEffect]
"""What a signature means, by labels such as `Agree to`."""


def is_deciding(kind: str) -> bool:
    """Return whether operations of this kind take part in a decision."""
    return kind.rpartition(".")[0] in _DECIDING_GROUPS or kind in _DECIDING_KINDS


def is_in_script() -> bool:
    """Return whether a script chose the running command, instead of passing on what a person typed."""
    return is_run_by_script(click.get_current_context().command_path.split())


def is_typed_by_person() -> bool:
    """Return whether a person typed the running command at a terminal, without any option for scripts."""
    caller = click.get_current_context().ensure_object(CommandContext)
    return is_at_terminal(caller, yes=caller.yes) and not is_in_script()


def is_signing_command() -> bool:
    """Return whether a command is running that signs in a council, or would do so without `--dry-run`."""
    ctx = click.get_current_context(silent=True)
    return ctx is not None and any(param.name == "dry_run" for param in ctx.command.params)


def is_unattended_signing() -> bool:
    """Return whether the running command signs, and no person is there to notice a wrong guess."""
    return is_signing_command() and not is_typed_by_person()


@dataclass(slots=True)
class Consent:
    """What the running command has shown and asked.

    shown: the summaries that it has printed.
    is_complete: whether they cover all that it signs, so that single operations need no summary.
    question: what to ask before the next signature, or None.
    answered: the questions to which the person has said yes.
    closing_rows: rows to add to its first summary, such as who will read the answer.
    wishes: the change that the member named, by the id of each motion that stands for it.
    may_skip: whether an empty answer skips the question, because others follow.
    has_signed: whether it has submitted anything.
    """

    shown: list[Summary] = field(default_factory=list)
    is_complete: bool = False
    question: str | None = None
    answered: set[str] = field(default_factory=set)
    closing_rows: Mapping[str, str] = field(default_factory=dict)
    wishes: dict[str, Mapping[str, Any]] = field(default_factory=dict)
    may_skip: bool = False
    has_signed: bool = False

    def note_shown(self, summary: Summary) -> None:
        """Record a printed summary, which the person has to confirm before the next signature."""
        self.shown.append(summary)
        self.question = self.question or _QUESTION

    def set_question(self, question: str) -> None:
        """Ask this, such as `Vote anyway?`, in place of the usual question, unless it has been answered."""
        if question not in self.answered:
            self.question = question

    def discard_early_answers(self) -> None:
        """Where one question follows another, drop what was typed before the next one is on the screen."""
        if self.may_skip:
            discard_typed_input()

    def ask(self) -> None:
        """Ask the pending question, if any. Raise `Refused` if the answer is no.

        A script is spared the usual question, but not one from `set_question`, which may stand in for a check.
        """
        if self.question is not None:
            if self.question != _QUESTION or not is_in_script():
                self.discard_early_answers()
                confirm([], self.question, refusal="This was not signed." if self.answered else "Nothing was done.")
            self.answered.add(self.question)
            self.question = None


def get_consent() -> Consent:
    """Return the running command's `Consent`."""
    consent: Consent = click.get_current_context().meta.setdefault(_CONSENT_KEY, Consent())
    return consent


def ask_answer(question: str, advised: str | None = None, *, is_secret: bool = False) -> str:
    """Ask for a vote. Enter gives the `advised` one. Where questions can be skipped, it raises `Refused` instead.

    is_secret: whether to erase the answer from the screen, together with the question's last line.
    """
    consent = get_consent()
    consent.discard_early_answers()
    if consent.may_skip:
        question += " (Enter skips)"
        print_notes([f"To vote as advised, type: {advised}"] if advised else [])
    elif advised:
        print_notes([f"Press Enter to vote as advised: {advised}"])
    answer: str = ask(question, default="" if consent.may_skip else advised, show_default=False)
    if is_secret:
        erase_line(f"{question.splitlines()[-1]}: {answer}")
    if consent.may_skip and not answer.strip():
        raise Refused("not-sure", "Nothing was done.")
    return answer
