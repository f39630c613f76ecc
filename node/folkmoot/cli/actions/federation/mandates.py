"""Helpers for commands about delegates: look up a mandate, work out its term, and print who serves.

A mandate is the right to vote for one council in another, its parent council, for a limited time.
"""

import sys
from collections.abc import Sequence
from typing import Any

import msgspec

from folkmoot.cli.actions.answer_hints import is_action_offered, suggest_vote
from folkmoot.cli.actions.ballots.ballot_waiting import wait_for_ballot
from folkmoot.cli.actions.federation.answer_standing import fetch_any_standing, fetch_standing, format_standing
from folkmoot.cli.actions.federation.answer_totals import fetch_totals, format_option_totals, format_totals
from folkmoot.cli.actions.federation.delegate_output import show_instruction_reason
from folkmoot.cli.actions.federation.delegates import list_mandates
from folkmoot.cli.actions.federation.tier_listing import describe_tier_vote
from folkmoot.cli.actions.motions.charter import parse_mandate_duration
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.advice import is_read_at_terminal, make_pasteable, print_advice, quote_words
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_end,
    format_time,
    now_ms,
    one_line,
    pluralize,
    print_json,
    print_lines,
    separate_groups,
    short_id,
    start_group,
)
from folkmoot.cli.terminal.full_names import find_named
from folkmoot.cli.terminal.selection import council_argument, list_represented, pick_council
from folkmoot.cli.terminal.typed_times import parse_typed_time
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.messages.federation.delegate_wording import name_voter
from folkmoot.views.schemas import CouncilLine, MemberAnswer, MotionAnswer
from folkmoot.views.schemas.ballots import BallotLine
from folkmoot.views.schemas.mandates import DelegateAnswer, MandateAnswer, StandAnswer
from folkmoot_protocol.time_units import DAY_MS


def find_own_council(
    client: Client, caller: CommandContext, query: str | None, parent: str | None = None
) -> str | None:
    """Return the user's own council, for a command that concerns the parent council to which it belongs.

    That is `query` if it is set. Otherwise it is the only council on this node that has both the user as a member and a
    parent council. Return None if there is no such council, or several.

    parent: the name or id of that parent. The user may then also be a delegate in the council below it.
    """

    if query is not None:
        return query
    keystore = caller.keystore()
    person = keystore.person(keystore.pick_name(caller.name)).person
    mandates = list_mandates(client, None)
    named = find_by_name(mandates, parent, lambda one: [one.parent_name], lambda one: [one.parent]) if parent else []
    councils = []
    for council in {mandate.council for mandate in named or mandates}:
        if any(one.person == person for one in client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])):
            councils.append(council)
    if not councils:
        councils = [id for id in {one.council for one in named} if list_represented(client, id, {person})]
    return councils[0] if len(councils) == 1 else None


def pick_mandate(signer: Signer, parent: str | None) -> MandateAnswer:
    """Return the mandate of the signer's council in `parent`, a name or id. None stands for the only parent council.

    A mandate is the right to vote for one council in another.
    """

    mandates = signer.client.get(f"{signer.path}/mandates", list[MandateAnswer])
    name = signer.council.name
    if not mandates:
        raise Refused("parent-none", f"{name} does not belong to a federation, so it has no delegate.")
    matches = mandates
    if parent is not None:
        matches = find_named(mandates, parent, lambda mandate: [mandate.parent_name], lambda mandate: [mandate.parent])
    listed = ", ".join(mandate.parent_name for mandate in mandates)
    if not matches:
        raise Refused(
            "parent-unknown", f"{name} does not belong to a council called {parent!r}. It belongs to: {listed}."
        )
    if len(matches) > 1:
        raise Refused("parent-several", f"{name} belongs to several federations: {listed}. Choose one with --parent.")
    return matches[0]


def pick_delegate(mandate: MandateAnswer, query: str) -> DelegateAnswer:
    """Return the delegate that `query` names, by name or the first characters of a key."""
    matches = find_named(mandate.delegates, query, lambda delegate: [delegate.name], lambda delegate: [delegate.person])
    if len(matches) != 1:
        listed = ", ".join(delegate.name for delegate in mandate.delegates) or "no one"
        seat_label = f"{mandate.council_name} in {mandate.parent_name}"
        raise Refused(
            "delegate-unknown",
            f"{query!r} does not represent {seat_label}, and would not take over. The delegates are: {listed}.",
        )
    return matches[0]


# --- the term of a delegate -----------------------------------------------------------------------------


def parse_mandate_end(since: int, duration: str | None, until: str | None) -> int | None:
    """Return the end, in ms, that `--for` or `--until` gives a mandate that starts at `since`. None without either."""
    if duration is not None:
        return since + parse_mandate_duration(duration) * 1000
    return None if until is None else parse_typed_time(None, until, since)


# --- deciding -----------------------------------------------------------------------------------------


def put_to_ballot(signer: Signer, title: str, effect: dict[str, Any], params: dict[str, Any], **terms: Any) -> None:
    """Open a ballot among all members on a change (`effect`), such as a new delegate, and print how to vote.

    params: the options of the command.
    terms: further options for `open_ballot`.
    """
    from folkmoot.cli.actions.ballots.ballot_opening import open_ballot

    values = {
        "options": (),
        "rule": None,
        "seats": 1,
        "at": None,
        **terms,
        "within": params["within"],
        "deadline": params["deadline"],
    }
    unset = dict.fromkeys(("proposal", "admit", "remove", "motion", "elect", "committee"))
    empty: dict[str, Any] = {"settings": (), "weights": (), "classes": (), "shares": (), "need": ()}
    flags = dict.fromkeys(("everybody", "adopt", "hidden"), False)
    ballot = open_ballot(signer, title, params["reason"], {**values, **unset, **empty, **flags, "effect": effect})
    answer = wait_for_ballot(
        signer.client, signer.path, ballot, "accepted" if params["wait"] else None, params["seconds"]
    )
    if signer.caller.as_json:
        return print_json(answer)
    print_lines(f"Vote opened: {one_line(answer.title or title, 200)}")
    print_lines(f"{pluralize(answer.people, name_voter(answer.federation))} can vote {format_end(answer)}:")
    print_lines(make_pasteable(f"  {suggest_vote(answer)}"))


def describe_petition(signer: Signer, mandate: MandateAnswer, delegate_name: str, effect: dict[str, Any]) -> str | None:
    """Return a sentence that says whether enough members support a delegate's recall to force a ballot on it.

    Return None if the charter does not provide for this, or if the recall is already decided.

    delegate_name: the delegate's name, for the suggested command.
    effect: the recall, as plain data.
    """
    from folkmoot.views.messages.json_data import to_json_value as plain
    from folkmoot_protocol.council.charter import Threshold

    motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
    matching = [
        motion for motion in motions if motion.state == "open" and not motion.met and motion.effect == plain(effect)
    ]
    if mandate.limits is None or not matching:
        return None
    needed = msgspec.convert(mandate.limits["petition"], Threshold).needed(signer.council.members)
    supporters = len({assent.member.membership for motion in matching for assent in motion.assents if assent.counts})
    if supporters < needed:
        return f"As a petition for a vote, this has {supporters} of the {needed} supporters needed."
    return (
        f"This has enough supporters for a vote. To start it: moot mandate recall {quote_words(delegate_name)} --in 1d"
    )


# --- showing ------------------------------------------------------------------------------------------


def show_mandate(client: Client, mandate: MandateAnswer) -> None:
    """Print who represents a council in another one, and until when. A terminal also gets who is proposed."""
    from folkmoot.client.parent_motions import list_mandate_motions

    motions = list_mandate_motions(client, mandate) if is_read_at_terminal() else []
    _show_delegates(mandate, invites_offer=not motions and is_action_offered(mandate.council))
    for motion in motions:
        command = f"moot show {short_id(motion.motion)} -c {council_argument(client, mandate.council)}"
        print_lines(f"  It is proposed to {clean_text(motion.words)}. To see it: {command}")


def _show_delegates(mandate: MandateAnswer, *, invites_offer: bool) -> None:
    child = clean_text(mandate.council_name)
    parent = clean_text(mandate.parent_name)
    if mandate.state == "none" or mandate.since is None or mandate.until is None:
        print_lines(f"No one represents {child} in {parent}.")
        if invites_offer:
            print_advice(
                "  To offer to be the delegate: moot mandate give me. The council then decides with 'moot mandate give NAME' or 'moot mandate elect'."
            )
        return
    first, *others = [clean_text(delegate.name) for delegate in mandate.delegates]
    if mandate.state == "over":
        print_lines(
            f"No one represents {child} in {parent}: {first}'s mandate ended on {format_deadline(mandate.until)}."
        )
        if invites_offer and is_read_at_terminal():
            print_advice("  To offer to be the delegate: moot mandate give me")
        return
    if mandate.void:
        print_lines(
            f"No one represents {child} in {parent}: {first} was chosen with a key that had been used there before."
        )
        if invites_offer:
            print_advice(f"  To be chosen again, {first} has to make a new offer: moot mandate give me")
        return
    print_lines(
        f"{first} represents {child} in {parent}, from {format_time(mandate.since)} until {format_deadline(mandate.until)}."
    )
    if others:
        print_lines(f"  If needed, the next to take over: {', then '.join(others)}.")
    if mandate.limits is not None:
        term = mandate.delegates[0].terms
        max_terms = mandate.limits["terms"]
        print_lines(f"  Consecutive terms, including this one: {term}. The charter allows {max_terms}.")
    if mandate.heard is False:
        print_lines(f"  {parent} has not received this yet.")


def list_delegate_votes(client: Client, council: str | None, everything: bool) -> list[StandAnswer]:
    """Return how the delegates of one council, or of all councils here, vote in the parent councils' ballots.

    everything: whether to include ballots that ended more than a month ago.
    """

    lines = client.get("/v1/councils", list[CouncilLine]) if council is None else [pick_council(client, council)]
    oldest = 0 if everything else now_ms() - 31 * DAY_MS
    paths = (f"/v1/councils/{line.council}/stands" for line in lines)
    votes = [vote for path in paths for vote in client.get(path, list[StandAnswer], since=oldest, parts="true")]
    # Several member councils may lead to the same ballot; list it once.
    unique = {(vote.council, vote.ballot.ballot): vote for vote in votes}
    recent = [vote for vote in unique.values() if everything or vote.ballot.deadline > oldest]
    seats = list(dict.fromkeys((vote.council, vote.parent) for vote in recent))
    return sorted(recent, key=lambda vote: seats.index((vote.council, vote.parent)))


def _format_phase(ballot: BallotLine) -> str:
    if ballot.phase in ("waiting", "open"):
        return format_end(ballot) if ballot.all_answered else f"until {format_deadline(ballot.end)}"
    return "waiting for the count" if ballot.may_continue else "over"


def show_delegate_votes(client: Client, lines: Sequence[StandAnswer]) -> None:
    """Print, for each ballot of a parent council, whether a member council's delegate votes as that council decided.

    The ballots are grouped under headings such as `Mill in Valley:`. At a terminal, the helper ballots of one vote
    share an entry. Before `folkmoot/9`, scripts rely on one for each ballot.
    """
    for group in separate_groups(lines, lambda line: (line.council, line.parent)):
        prefix = start_group(f"{clean_text(group[0].council_name)} in {clean_text(group[0].parent_name)}:")
        is_merged = sys.stdout.isatty() or any(_is_part_under_leads(client, line) for line in group)
        questions = dict[str, list[StandAnswer]]()
        for line in group:
            id = line.ballot.question_id if is_merged else line.ballot.ballot
            questions.setdefault(id, []).append(line)
        for parts in questions.values():
            _show_delegate_vote(client, parts, prefix, is_merged=is_merged and parts[0].ballot.part_of is not None)


def _is_part_under_leads(client: Client, line: StandAnswer) -> bool:
    """Return whether a line is about a helper ballot, and a commune whose rules have leads."""
    above = line.ballot.part_of
    return above is not None and fetch_any_standing(client, line.council, above.ballot) is not None


def _show_delegate_vote(client: Client, parts: Sequence[StandAnswer], prefix: str, *, is_merged: bool) -> None:
    """Print a council's vote on one question. parts: its ballot, or all of its helper ballots."""
    first = parts[0]
    title = first.ballot.question_title if is_merged else first.ballot.title
    print_lines(f"{prefix}{one_line(title or '(no title)')}, {_format_phase(first.ballot)}")
    remarks = describe_tier_vote(parts) if is_merged else first.seat.words
    print_lines(f"    {clean_text(remark)}" for remark in remarks)
    standing = fetch_standing(client, first.council, first.ballot.question_id)
    print_lines(format_standing(standing, "    "))
    if first.seat.shared is not None and first.seat.shared.options:
        return  # The remarks have the totals.
    totals = fetch_totals(client, first.council, first.ballot.question_id)
    is_advice = standing is None and all(line.seat.says is None for line in parts)
    print_lines(format_totals(totals, "    ") if is_advice else format_option_totals(totals, "    "))
    for line in parts:
        if line.seat.told or line.seat.later:
            show_instruction_reason(client, line.council, line.ballot.ballot)
