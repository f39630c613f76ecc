"""Warn the people at this computer of their votes that too few tellers have confirmed, or that do not count."""

import http.client
from collections.abc import Iterable, Iterator
from typing import Final

from folkmoot.cli.actions.ballots.ballot_selection import list_running_ballots
from folkmoot.cli.actions.pending_items import list_relevant_councils
from folkmoot.cli.actions.signing import is_node_stopped
from folkmoot.cli.actions.tellers.own_teller import describe_counting, list_counted_councils
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import clean_text, format_deadline, now_ms, one_line, print_notes
from folkmoot.cli.terminal.reader_language import format_moment, terminal_reader
from folkmoot.cli.terminal.selection import command_argument
from folkmoot.client import Client
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import Keystore
from folkmoot.errors import Refused
from folkmoot.views.messages.ballots.fate_lines import describe_fate
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot.views.schemas.votes import CastAnswer

_SECONDS_BEFORE_STOP: Final = 5.0

_Councils = Iterable[tuple[CouncilLine, dict[str, str], str]]
"""The result of `list_relevant_councils`."""


class _ImpatientClient(Client):
    """Gives up soon, since people also stop a node because it hangs."""

    def _new_connection(self, timeout: float) -> http.client.HTTPConnection:
        return super()._new_connection(min(timeout, _SECONDS_BEFORE_STOP))


def show_unconfirmed_votes(client: Client, councils: _Councils) -> None:
    """Print a warning on stderr, followed by an empty line, for each vote of the local members that is in doubt."""
    for warning in _list_warnings(client, councils, is_stopped=is_node_stopped()):
        print_notes([*warning, ""])


def describe_votes_before_stop(config: Config) -> list[str]:
    """Say whose votes the running node counts, and which of its own are in doubt, or that it cannot be asked."""
    try:
        people = Keystore(config.keys_dir).people()
        client = _ImpatientClient(config)
        lines = describe_counting(list_counted_councils(client), is_stopped=True)
        for warning in _list_warnings(client, list_relevant_councils(client, people), is_stopped=True):
            lines += ["", *warning]
        return lines
    except (Refused, OSError):
        return ["Could not check whether the counting computers have your votes. To check, type: moot"]


def _list_warnings(client: Client, councils: _Councils, *, is_stopped: bool) -> Iterator[list[str]]:
    for line, local_members, council_option in councils:
        warned = set[tuple[str, str]]()
        for ballot, name, cast, last in _list_doubtful_votes(client, line.council, local_members):
            title = one_line(ballot.question_title or "(no title)")
            vote = "changed vote" if cast.revision else "vote"
            argument = command_argument(client, line.council, ballot.ballot, ballot.title, "ballot")
            # Requests, and the notes on helper ballots, are among the pending items.
            if last.fate != "sent" and not last.asked and not ballot.part_of:
                words = clean_text(describe_fate(last, ballot, terminal_reader()).words)
                yield [
                    f"{name}, about “{title}” in {one_line(line.name)}:",
                    f"  {words}",
                    f"  moot ballot show {argument}{council_option}",
                ]
            # A teller on this computer has the vote already, and writes its receipts in batches.
            is_here = all(teller.here for teller in ballot.tellers) and not is_node_stopped()
            if is_here or last.received or last.standing is None or (ballot.question_id, name) in warned:
                continue
            warned.add((ballot.question_id, name))
            yield [
                f"Not confirmed: {name}'s {vote} on “{title}” in {one_line(line.name)}.",
                f"  It is signed, but {_describe_receipts(ballot, cast)}.",
                f"  {_describe_time_to_arrive(ballot)}",
                *(["  Otherwise, an earlier vote may count instead."] if cast.revision else []),
                "  This computer sends nothing until you type: moot node start"
                if is_stopped
                else f"  Stay connected, and check: moot ballot show {argument}{council_option}",
            ]


def _list_doubtful_votes(
    client: Client, council: str, local_members: dict[str, str]
) -> Iterator[tuple[BallotAnswer, str, CastAnswer, LastAnswer]]:
    """Yield `(ballot, voter's name, listed vote, last answer)` from the ballots that have no result yet."""
    only_voter = next(iter(local_members)) if len(local_members) == 1 else None
    for line in list_running_ballots(client, council) if local_members else ():
        if not line.is_undecided or not line.voted:
            continue
        ballot = client.get(f"/v1/councils/{council}/ballots/{line.ballot}", BallotAnswer, voter=only_voter)
        for vote in ballot.votes:
            name = local_members.get(vote.voter.membership or "")
            if (
                name
                and vote.cast is not None
                and vote.last is not None
                and vote.last.fate in ("sent", "crossed", "void")
            ):
                yield ballot, name, vote.cast, vote.last


def _describe_receipts(ballot: BallotAnswer, cast: CastAnswer) -> str:
    if cast.seen:
        return f"only {cast.seen} of {len(ballot.tellers)} counting computers confirmed it"
    return "no counting computer has confirmed it"


def _describe_time_to_arrive(ballot: BallotAnswer) -> str:
    if ballot.all_answered:
        return "It has to arrive soon: everyone has voted, so voting ends ten minutes after the last vote."
    if ballot.overtime:
        return "The deadline has passed. It has to arrive before the count."
    if ballot.takes_votes or (ballot.delayed and now_ms() < ballot.deadline):
        format_end = format_moment if is_read_at_terminal() else format_deadline
        return f"It has to arrive by {format_end(ballot.deadline)}."
    return "The time is up. It counts only if it arrived in time, or if the vote is extended."
