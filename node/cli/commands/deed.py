"""`moot deed`: record who carries out a decision, by when, and how it is going."""

from typing import Any, Literal

import click

from node.api.messages.assignments import describe_assignment
from node.api.schemas import ProposalAnswer
from node.api.schemas.ballots import BallotAnswer
from node.api.schemas.news import DecidedAnswer
from node.cli.actions.ballots import quoted_title
from node.cli.actions.decisions import is_open_task
from node.cli.actions.signing import connect_to_node, unlock_signer
from node.cli.terminal.common_options import signs_in_council
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import clean_text, now_ms, one_line, print_json, print_lines, short_id
from node.cli.terminal.reader_language import terminal_reader
from node.cli.terminal.selection import PROPOSAL_KINDS, pick_council, pick_operation
from node.client import Client
from node.errors import Refused
from node.parsing.dates import parse_future_day

_NONE = "none"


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
    told = (by, again, stands, text) != (None,) * 4
    if decision is None:
        if told or does is not None or rule is not None:
            raise click.UsageError("Name the decision that these options are about.")
        return _list(connect_to_node(caller), caller.council, caller.as_json)
    if not told and does is None and rule is None:
        raise click.UsageError("Say what to record, such as --mine, --by DAY, --again DAY, --stands done or --rule.")
    if rule is not None and (told or does is not None):
        raise click.UsageError("Use --rule or --to-do without other options.")
    days = {name: _day(given) for name, given in (("by", by), ("again", again))}
    signer = unlock_signer(caller, about=decision)
    picked = pick_operation(signer.client, decision, signer.council.council, (*PROPOSAL_KINDS, "ballot.open"))
    on, answer = _find_decision(signer.client, signer.path, picked.id, picked.kind)
    if rule is not None:
        subject = answer.proposal if isinstance(answer, ProposalAnswer) else answer.proposal or answer.ballot
        said = signer.sign("talk.rule", on=subject, rule=rule)
        if caller.as_json:
            return print_json({"deed": said, "on": subject})
        return print_lines(f"{quoted_title(answer.title)} is now listed as {'a rule' if rule else 'something to do'}.")
    before = answer.deed
    others = [] if before is None else [person for person in before.people if person.membership != signer.me.membership]
    mine = does if does is not None else before is not None and len(others) < len(before.people)
    if told and others and not mine:
        names = " and ".join(one_line(other.name, 30) for other in others)
        raise Refused(
            "deed-others",
            f"Only {names} can report on this. Join them with --mine, or write to them: moot comment {short_id(on)}",
        )
    more: dict[str, Any] = {}
    if told:
        # The latest operation replaces the earlier ones completely, so repeat the values that do not change.
        kept = {name: None if before is None else getattr(before, name) for name in ("by", "again")}
        new = {
            name: None if given == _NONE else days[name] or kept[name] for name, given in (("by", by), ("again", again))
        }
        standing = stands or (None if before is None else before.stands)
        if standing is None and not (text or "").strip() and not any(new.values()):
            standing = "going"  # an operation without any of them would say nothing
        more = {**new, "stands": standing, "text": text}
    said = signer.sign("talk.deed", on=on, does=does, **more)
    if caller.as_json:
        return print_json({"deed": said, "on": on})
    _, after = _find_decision(signer.client, signer.path, picked.id, picked.kind)
    print_lines(f"{quoted_title(after.title)}: {clean_text(describe_assignment(after.deed, terminal_reader()))}")
    return None


def _day(given: str | None) -> str | None:
    return None if given in (None, _NONE) else parse_future_day(given or "", now_ms())


def _find_decision(client: Client, path: str, id_text: str, kind: str) -> tuple[str, ProposalAnswer | BallotAnswer]:
    """Return the id under which a decision is recorded, and the ballot or proposal that made the decision.

    The id is that of the ballot, or of the proposal's adopted version. Raise `Refused` if nothing is decided yet.

    path: the council's path in the API.
    id_text, kind: the id and the kind of the operation that the user named.
    """
    if kind == "ballot.open":
        ballot = client.get(f"{path}/ballots/{id_text}", BallotAnswer)
        if ballot.result is None or not (ballot.result.adopted or ballot.result.elected):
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


def _list(client: Client, council: str | None, as_json: bool) -> None:
    line = pick_council(client, council)
    every = client.get(f"/v1/councils/{line.council}/decided", list[DecidedAnswer])
    left = [decision for decision in every if is_open_task(decision)]
    if as_json:
        return print_json({"decided": left})
    if not left:
        print_lines(
            "Nothing is still to be done. To sign up for carrying out a decision: moot deed DECISION --mine --by DAY"
        )
    for decision in left:
        print_lines(f"{one_line(decision.title or decision.words, 60)}  {short_id(decision.id)}")
        print_lines(f"  {clean_text(describe_assignment(decision.deed, terminal_reader()))}")
    return None
