"""Helpers for `moot ballot open --need`, which asks all members how much they can give, such as money or hours.

They build the ballot's question, choose who sees the amounts, and turn the total into a vote in a parent council.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Final

import click

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.advice import quote_words
from folkmoot.errors import Refused
from folkmoot.views.schemas import CharterAnswer, MemberAnswer
from folkmoot.views.schemas.ballots import BallotAnswer, BallotLine
from folkmoot.views.schemas.votes import SecrecyAnswer
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_CONFLICTING_OPTIONS: Final = (
    "rule",
    "options",
    "settings",
    "everybody",
    "elect",
    "motion",
    "admit",
    "remove",
    "adopt",
)
"""Options that ask another kind of question, and therefore exclude `--need`."""


def check_options(params: Mapping[str, Any]) -> None:
    """Raise `UsageError` if the options for pledges (`--need`, `--openly`, `--parts`) conflict with other options.

    This runs before the user has to type a passphrase.

    params: the options of `moot ballot open`.
    """
    if params["need"] and (conflicts := [name for name in _CONFLICTING_OPTIONS if params[name]]):
        flags = ", ".join(f"--{name.removesuffix('s')}" for name in conflicts)
        raise click.UsageError(f"Leave out {flags}: --need already defines the question.")
    if not params["need"] and (params["openly"] or params["parts"]):
        raise click.UsageError("--openly and --parts only work with --need.")
    if params["openly"] and (params["hidden"] or params["secret"]):
        raise click.UsageError("Use only one of --openly, --hidden and --secret.")


def set_pledge_secrecy(signer: Signer, params: Mapping[str, Any], roll: Sequence[MemberAnswer]) -> dict[str, Any]:
    """Return a ballot's command options (`params`), with `secret` or `hidden` set if it collects pledges.

    A pledge is the amount that a member can give. Pledges are secret if the council can hold secret votes, and
    otherwise hidden until the ballot ends. A choice that the user made is kept. Without one, raise `Refused` if a voter
    is a council.

    roll: the members who are asked.
    """
    from folkmoot_protocol.secret_ballots.threshold_encryption import MIN_VOTES

    if not params["need"] or params["openly"] or params["hidden"] or params["secret"]:
        return dict(params)
    if any(member.sits for member in roll):
        raise Refused(
            "need-seats",
            "Some of those asked are councils, which can only decide on their answer together if everyone can see it. Add --openly.",
        )
    secret = len(roll) >= MIN_VOTES and signer.client.get(f"{signer.path}/secrecy", SecrecyAnswer).on
    return {**params, "secret": secret, "hidden": not secret}


def build_needs_question(charter: CharterAnswer, params: Mapping[str, Any], people: int) -> BallotQuestion:
    """Build the question of a ballot in which members pledge how much they can give, such as money or hours.

    Raise `Refused` if votes have different weights, since the amounts could then not be added up.

    params: the options of the command. `need` says what is needed, and how much.
    people: the number of people who are asked.
    """
    from folkmoot.formats.parsing.pledges import build_pledge_question
    from folkmoot.formats.parsing.whole_amounts import parse_needs

    if charter.charter["ballots"].get("classes") is not None or params["weights"] or params["classes"]:
        raise Refused(
            "need-weights",
            "Votes have different weights here, so the amounts cannot be added up. Ask a small council or a committee, or collect them on paper.",
        )
    return build_pledge_question(
        parse_needs(params["need"]), people, bool(params["secret"]), params["parts"], params.get("days")
    )


def format_own_pledges(signer: Signer, parent_ballot: BallotAnswer) -> str:
    """Return the total that this council's members have pledged, formatted as a vote in the parent council's ballot.

    Raise `Refused` if the members were not asked about the same needs under the same title.

    parent_ballot: the parent council's ballot.
    """
    from folkmoot.formats.parsing.pledges import read_pledge_question
    from folkmoot.views.messages.ballots.pledges import list_current_pledges

    question = read_pledge_question(parent_ballot.question)
    assert question is not None
    names = [need.name for need in question.needs]
    title = (parent_ballot.title or "").casefold()
    matches = []
    for line in signer.client.get(f"{signer.path}/ballots", list[BallotLine]):
        if line.brief is None or (line.title or "").casefold() != title:
            continue
        if [pledge.name for pledge in line.brief.given] == names:
            matches.append(line)
    if not matches:
        title = quote_words(parent_ballot.title or "TITLE")
        raise Refused(
            "need-below",
            f"Ask your own members first, with the same title: moot ballot open {title} --need {question.needs[0].each(parent_ballot.people)}",
        )
    latest = max(matches, key=lambda line: line.deadline)
    assert latest.brief is not None
    sums = [
        [min(amount, need.most) for amount in pledge.sums]
        for need, pledge in zip(question.needs, list_current_pledges(latest.brief), strict=True)
    ]
    return "; ".join(", ".join(map(str, amounts)) for amounts in sums)
