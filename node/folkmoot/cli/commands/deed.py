"""`moot deed`: record who carries out a decision, by when, and how it is going."""

from typing import Any, Literal

import click

from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.motions.decisions import is_open_task
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    now_ms,
    one_line,
    print_json,
    print_lines,
    short_id,
    start_group,
)
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import BALLOT_KINDS, PROPOSAL_KINDS, pick_council, pick_operation
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.formats.parsing.dates import parse_future_day
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.schemas import ProposalAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.news import DecidedAnswer

_CLEAR_DATE = "none"


@click.command("deed", short_help="Record who will carry out a decision, and by when.")
@click.argument("decision", required=False)
@click.option(
    "--mine/--not-mine",
    "does",
    default=None,
    help="Promise to carry out the decision (--mine), or withdraw your promise (--not-mine).",
)
@click.option(
    "--by",
    metavar="DAY",
    help="The day by which the work should be done, such as '1 March', Friday, or 14d for 14 days from now. To clear the date, enter 'none'.",
)
@click.option(
    "--again",
    metavar="DAY",
    help="When to ask everyone whether the decision is still right. For example, 30d means 30 days from now. To clear the date, enter 'none'.",
)
@click.option(
    "--stands",
    type=click.Choice(("going", "stuck", "done"), case_sensitive=False),
    help="Record whether the work is in progress ('going'), stuck or done.",
)
@click.option("--text", metavar="TEXT", help="A note about how the work is going.")
@click.option(
    "--rule/--to-do",
    "rule",
    default=None,
    help="Mark the decision as a rule that everyone follows (--rule), or as a task for someone to do (--to-do).",
)
@signs_in_council
def command(
    caller: CommandContext,
    decision: str | None,
    does: bool | None,
    by: str | None,
    again: str | None,
    stands: Literal["going", "stuck", "done"] | None,
    text: str | None,
    rule: bool | None,
) -> None:
    """Record who will carry out a decision, when the work is due, and how it is going.

    For example, to promise that you will paint the fence by 1 March:

    \b
      moot deed "Paint the fence" --mine --by "1 March"

    You cannot make a promise on someone else's behalf.

    Arguments:
        DECISION: The title of the proposal or vote. Without DECISION, the command lists everything that still has to be
            done.

    JSON:
        deed: The id under which this action was recorded.
        on: The id of the decision.
    Without DECISION, the only field is:
        decided: A list of DecidedAnswer objects.
    """
    has_update = (by, again, stands, text) != (None,) * 4
    if decision is None:
        if has_update or does is not None or rule is not None:
            raise click.UsageError("Name the decision that these options are about.")
        return _list_open_tasks(connect_to_node(caller), caller.council, caller.as_json)
    if not has_update and does is None and rule is None:
        raise click.UsageError("Say what to record, such as --mine, --by DAY, --again DAY, --stands done or --rule.")
    if rule is not None and (has_update or does is not None):
        raise click.UsageError("Use --rule or --to-do without other options.")
    days = {name: _parse_day(raw_day) for name, raw_day in (("by", by), ("again", again))}
    signer = unlock_signer(caller, about=decision)
    picked = pick_operation(signer.client, decision, signer.council.council, (*PROPOSAL_KINDS, *BALLOT_KINDS))
    on, answer = _find_decision(signer.client, signer.path, picked.id, picked.kind)
    if rule is not None:
        subject = answer.proposal if isinstance(answer, ProposalAnswer) else _get_subject(answer)
        operation = signer.sign("talk.rule", on=subject, rule=rule)
        if _find_decision(signer.client, signer.path, picked.id, picked.kind)[1].rule != rule:
            raise Refused(
                "deed-label",
                f"{quoted_title(answer.title)} stays {'something to do' if rule else 'a rule'}, because it was decided as that, or its author says so. To change it, make a new proposal.",
            )
        if caller.as_json:
            return print_json({"deed": operation, "on": subject})
        return print_lines(f"{quoted_title(answer.title)} is now listed as {'a rule' if rule else 'something to do'}.")
    current = answer.deed
    others = (
        [] if current is None else [person for person in current.people if person.membership != signer.me.membership]
    )
    is_assigned = does if does is not None else current is not None and len(others) < len(current.people)
    if has_update and others and not is_assigned:
        names = " and ".join(one_line(other.name, 30) for other in others)
        raise Refused(
            "deed-others",
            f"Only {names} can report on this. Join them with --mine, or write to them: moot comment {short_id(on)}",
        )
    fields: dict[str, Any] = {}
    if has_update:
        # The latest operation replaces the earlier ones completely, so repeat the values that do not change.
        old_days = {name: None if current is None else getattr(current, name) for name in ("by", "again")}
        new_days = {
            name: None if raw_day == _CLEAR_DATE else days[name] or old_days[name]
            for name, raw_day in (("by", by), ("again", again))
        }
        progress = stands or (None if current is None else current.stands)
        if progress is None and not (text or "").strip() and not any(new_days.values()):
            progress = "going"  # otherwise the update would be empty
        fields = {**new_days, "stands": progress, "text": text}
    operation = signer.sign("talk.deed", on=on, does=does, **fields)
    if caller.as_json:
        return print_json({"deed": operation, "on": on})
    _, updated = _find_decision(signer.client, signer.path, picked.id, picked.kind)
    print_lines(f"{quoted_title(updated.title)}: {clean_text(describe_assignment(updated.deed, terminal_reader()))}")
    return None


def _parse_day(raw_day: str | None) -> str | None:
    return None if raw_day in (None, _CLEAR_DATE) else parse_future_day(raw_day or "", now_ms())


def _get_subject(ballot: BallotAnswer) -> str:
    """Return the id that carries a ballot's label: that of the proposal whose text it adopts, or else its own."""
    return next((text.proposal for text in ballot.texts if text.role == "adopts"), ballot.ballot)


def _find_decision(client: Client, path: str, id_text: str, kind: str) -> tuple[str, ProposalAnswer | BallotAnswer]:
    """Return the id under which a decision is recorded, and the ballot or proposal that made the decision.

    The id is that of the ballot, or of the proposal's adopted version. Raise `Refused` if nothing is decided yet.

    path: the council's path in the API.
    id_text, kind: the id and the kind of the operation that the user named.
    """
    if kind in BALLOT_KINDS:
        ballot = client.get(f"{path}/ballots/{id_text}", BallotAnswer)
        if ballot.result is not None and (reason := ballot.result.lapsed or ballot.result.vain):
            raise Refused(
                "deed-undecided",
                f"{quoted_title(ballot.title)} has no effect ({reason}), so there is nothing to carry out.",
            )
        if ballot.brief is None or not ballot.brief.is_decision:
            raise Refused(
                "deed-undecided",
                f"{quoted_title(ballot.title)} has not been decided yet, so there is nothing to carry out.",
            )
        return ballot.ballot, ballot
    proposal = client.get(f"{path}/proposals/{id_text}", ProposalAnswer)
    if proposal.adopted is None:
        raise Refused(
            "deed-undecided",
            f"{quoted_title(proposal.title)} has not been decided yet, so there is nothing to carry out.",
        )
    return proposal.adopted.version, proposal


def _list_open_tasks(client: Client, council: str | None, as_json: bool) -> None:
    line = pick_council(client, council)
    decisions = client.get(f"/v1/councils/{line.council}/decided", list[DecidedAnswer])
    open_tasks = [decision for decision in decisions if is_open_task(decision)]
    if as_json:
        return print_json({"decided": open_tasks})
    if not open_tasks:
        print_advice(
            "There is nothing left to do. To volunteer to carry out a decision: moot deed DECISION --mine --by DAY"
        )
    for decision in open_tasks:
        prefix = start_group(f"{one_line(decision.title or decision.words, 60)}  {short_id(decision.id)}")
        print_lines(f"{prefix}{clean_text(describe_assignment(decision.deed, terminal_reader()))}")
    return None
