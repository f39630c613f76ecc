"""`moot committee`: let some members decide on a subject, and see what they decide."""

from collections.abc import Sequence
from typing import Any

import click

from folkmoot.cli.actions.ballots.ballot_selection import pick_ballot
from folkmoot.cli.actions.motions.committees import get_upcoming_state, pick_committee
from folkmoot.cli.actions.motions.committees import list_committees as committees_of
from folkmoot.cli.actions.motions.motions import propose_or_assent
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import in_council, moves_in_council, reason_option
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    indent,
    one_line,
    print_json,
    print_lines,
    short_id,
    start_group,
)
from folkmoot.cli.terminal.selection import pick_council, pick_member
from folkmoot.client.committees import build_form, build_overrule, build_reform, refuse_repeated_members
from folkmoot.errors import Refused
from folkmoot.views.schemas.ballots import BallotLine
from folkmoot.views.schemas.committees import CommitteeAnswer
from folkmoot_protocol.council.operations.committees import Dissolve


@click.group("committee", short_help="Let a few members (a committee) decide on the council's behalf.")
def command() -> None:
    """Let a few members (a committee) decide on the council's behalf.

    Each committee has a remit: a sentence that says what the committee may decide. The committee's members vote among
    themselves, with `moot ballot open --committee NAME`. The council can overrule a committee's decisions, or dissolve
    the committee.
    """


@command.command("form", short_help="Propose a new committee.")
@click.argument("name")
@click.argument("members", nargs=-1, required=True, metavar="MEMBER...")
@click.option("--remit", required=True, metavar="TEXT", help="A sentence that says what the committee may decide.")
@reason_option
@moves_in_council
def form(caller: CommandContext, /, name: str, members: tuple[str, ...], **params: Any) -> None:
    """Propose a new committee: a few members who make certain decisions on the council's behalf.

    For example:

    \b
      moot committee form Repairs ana ben --remit "Repairs up to 500 a month"

    Arguments:
        NAME: A name for the committee.
        MEMBER: The name of a member who should be on the committee.

    JSON: the MotionAnswer.
    """
    signer = unlock_signer(caller)
    chosen = [pick_member(signer.client, signer.council.council, who).membership for who in members]
    propose_or_assent(signer, build_form(signer, name, params["remit"], chosen), (), params)


@command.command("change", short_help="Propose a change to a committee's members or powers.")
@click.argument("name")
@click.option(
    "--add",
    "added",
    multiple=True,
    metavar="MEMBER",
    help="Add MEMBER to the committee. You can use this option more than once.",
)
@click.option(
    "--without",
    "left",
    multiple=True,
    metavar="MEMBER",
    help="Remove MEMBER from the committee. You can use this option more than once.",
)
@click.option("--remit", metavar="TEXT", help="The new remit: a sentence that says what the committee may decide.")
@reason_option
@moves_in_council
def change(
    caller: CommandContext,
    /,
    name: str,
    added: tuple[str, ...],
    left: tuple[str, ...],
    remit: str | None,
    **params: Any,
) -> None:
    """Propose a change to a committee's members or to its powers (its remit).

    If the remit changes, the committee's open votes end without a result.

    Arguments:
        NAME: The name of the committee.

    JSON: the MotionAnswer.
    """
    signer = unlock_signer(caller)
    committee = pick_committee(get_upcoming_state(signer).committees, name)
    old_members = [member.membership for member in committee.members if member.membership is not None]
    removed = _pick_memberships(signer, left)
    if not set(removed) <= set(old_members):
        raise Refused(
            "committee-member",
            "You can only remove people who are in the committee. To see its members: moot committee show",
        )
    members = [
        member for member in dict.fromkeys([*old_members, *_pick_memberships(signer, added)]) if member not in removed
    ]
    # A member whom the node cannot name yet is missing from both lists, and must not be dropped by a new remit.
    new_members = None if members and members == old_members else members
    propose_or_assent(signer, build_reform(committee, remit, new_members), (), params)


@command.command("dissolve")
@click.argument("name")
@reason_option
@moves_in_council
def dissolve(caller: CommandContext, /, name: str, **params: Any) -> None:
    """Propose dissolving a committee.

    If the council agrees, any votes in progress in the committee end without a result. Its earlier decisions still
    apply, unless the council overrules them.

    Arguments:
        NAME: The name of the committee.

    JSON: the MotionAnswer.
    """
    signer = unlock_signer(caller)
    propose_or_assent(
        signer, Dissolve(pick_committee(get_upcoming_state(signer).committees, name).committee), (), params
    )


@command.command("overrule")
@click.argument("ballot")
@reason_option
@moves_in_council
def overrule(caller: CommandContext, /, ballot: str, **params: Any) -> None:
    """Propose overruling a committee's decision.

    Arguments:
        BALLOT: The title of the committee's vote, or the first characters of that vote's id.

    JSON: the MotionAnswer.
    """
    signer = unlock_signer(caller, about=ballot)
    ballot_id = pick_ballot(signer.client, signer.council.council, ballot)
    propose_or_assent(signer, build_overrule(signer, ballot_id), (ballot_id,), params)


@command.command("show", short_help="Show the committees and their decisions.")
@click.argument("name", required=False)
@in_council
def show(caller: CommandContext, name: str | None) -> None:
    """Show the committees, with their members, powers, open votes and decisions.

    Arguments:
        NAME: The name of a committee, if you want to see only that one.

    JSON:
        committees: A list of CommitteeAnswer objects.
    """

    client = connect_to_node(caller)
    path = f"/v1/councils/{pick_council(client, caller.council).council}"
    committees = committees_of(client, path)
    if name is not None:
        committees = [pick_committee(committees, name)]
    if caller.as_json:
        return print_json({"committees": committees})
    if not committees:
        print_advice("There are no committees. To propose one: moot committee form NAME MEMBER... --remit TEXT")
    ballots = client.get(f"{path}/ballots", list[BallotLine])
    for committee in committees:
        _show_committee(committee, [ballot for ballot in ballots if ballot.committee == committee.committee])


def _show_committee(committee: CommitteeAnswer, ballots: list[BallotLine]) -> None:

    prefix = start_group(one_line(committee.committee, 80))
    if committee.dissolved:
        print_lines(f"{prefix}dissolved")
    else:
        print_lines(f"{prefix}{', '.join(clean_text(member.name) for member in committee.members)}")
        print_lines(f"{prefix}may decide on:")
        print_lines([prefix + line.removeprefix("  ") for line in indent(committee.remit).splitlines()])
    for ballot in ballots:
        if ballot.state not in ("certified", "declined"):
            label = f"'{one_line(ballot.title or '(title missing)')}' ({short_id(ballot.ballot)})"
            status = clean_text(ballot.words)
            end = f", until {format_deadline(ballot.end)}" if ballot.takes_votes and not ballot.all_answered else ""
            print_lines(f"{prefix}{label}{end}. {status[:1].upper()}{status[1:]}.")
    for decision in committee.decisions:
        label = f"'{one_line(decision.title or '(title missing)')}' ({short_id(decision.ballot)})"
        overruled_note = (
            " The council has overruled it."
            if decision.state == "set aside" and "set it aside" not in decision.words
            else ""
        )
        print_lines(f"{prefix}{label}: {clean_text(decision.words)}{overruled_note}")


def _pick_memberships(signer: Signer, members: Sequence[str]) -> list[str]:
    chosen = [pick_member(signer.client, signer.council.council, who).membership for who in members]
    refuse_repeated_members(chosen)
    return chosen
