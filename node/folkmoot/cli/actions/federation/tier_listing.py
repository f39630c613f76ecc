"""Show a vote above a middle tier in place of its helper ballots, in `moot ballot list` and `moot mandate check`."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import NamedTuple

from msgspec.structs import replace

from folkmoot.cli.actions.open_questions import fetch_answerable
from folkmoot.client import Client
from folkmoot.client.passed_questions import fetch_passed_lines
from folkmoot.views.schemas.ballots import SeatVote
from folkmoot.views.schemas.mandates import StandAnswer


class _Choice(NamedTuple):
    """A vote or an instruction for or against one answer."""

    answer: str
    is_supported: bool
    remark: str


def select_votes_above(client: Client, council: str, stands: Sequence[StandAnswer]) -> Iterator[StandAnswer]:
    """Yield the votes above in which a council takes part, with its members' deadline, and without helper ballots."""
    answered = {one.ballot.question_id for one in stands if one.council == council}
    passed = {one.id: one for one in fetch_passed_lines(client, council)}
    for id, question in passed.items():
        # The nearest ballot on it stands in for the vote, whose own log need not be here.
        for stand in islice((one for one in stands if one.ballot.question_id == id), 1):
            item = fetch_answerable(client, council, id)
            limit = item.answer_time.end if item and item.answer_time else stand.ballot.limit
            line = replace(stand.ballot, ballot=id, title=question.title, part_of=None, limit=limit)
            yield replace(stand, ballot=line, title=question.title, parent_name=question.council_name)
    for stand in stands:
        line = stand.ballot
        if line.part_of or line.ballot in passed:
            continue
        item = fetch_answerable(client, council, line.ballot) if line.takes_votes else None
        if item is not None and item.answer_time is not None:
            yield replace(stand, ballot=replace(line, limit=item.answer_time.end))
        elif line.ballot in answered:
            yield stand


def describe_tier_vote(parts: Sequence[StandAnswer]) -> list[str]:
    """Say what a commune and its delegates did in the helper ballots of one vote, in terms of that vote's answers."""
    choices = defaultdict[str, list[_Choice]](list)
    for part in parts:
        assert part.ballot.part_of is not None
        answer = part.ballot.part_of.answer or "an answer that cannot be read here"
        for who, vote, remark in _list_seat_choices(part.seat):
            if vote in ("yes", "no", "abstain"):
                choices[who].append(_Choice(answer, vote == "yes", remark))
            else:  # A script can split the vote, or leave the delegate a choice.
                choices[who].append(_Choice(f"{vote} on whether to say {answer}", True, remark))
    lines = []
    for who, given in choices.items():
        supported = [f"{who}: {one.answer}{one.remark}" for one in given if one.is_supported]
        lines += supported or [f"{who}: not for {one.answer}{one.remark}" for one in given]
    return list(dict.fromkeys(lines)) or parts[0].seat.words


def _list_seat_choices(seat: SeatVote) -> Iterator[tuple[str, str, str]]:
    """Yield who chose, their yes or no, and a remark on whether it counts."""
    if seat.told is not None:
        yield "leading answer" if seat.is_lead else "instructed to answer", seat.told, ""
    if seat.later is not None:
        label = "new leading answer" if seat.is_later_lead else "new instruction"
        yield label, seat.later, ", which was not counted" if seat.late else ", which is on its way"
    if seat.said is not None:
        remark = ", which counts only without a leading answer" if seat.is_lead else ", which has no effect"
        yield f"{seat.delegate} answered", seat.said, remark if seat.verdict == "differs" else ""
    for former in seat.former:
        yield f"former delegate {former.delegate} answered", former.said, ", which does not count"
