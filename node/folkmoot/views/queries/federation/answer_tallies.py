"""Read a middle tier's ballots on the answers to one vote above as its members' answers to that vote."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from folkmoot.views.queries.ballots.ballot_states import Standing
from folkmoot.views.queries.federation.answer_ballots import map_choices
from folkmoot.views.queries.federation.delegate_votes import map_counted_votes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


@dataclass(frozen=True)
class TierBallot:
    """The ballot on one answer.

    votes: `yes`, `no` or `abstain` for each member whose vote counts.
    floor: how many of today's members have to support it, if the rules ask that. Some may have joined since it opened.
    """

    ballot: Ballot
    choice: Any
    votes: dict[bytes, Any]
    standing: Standing
    floor: int

    @property
    def supporters(self) -> set[bytes]:
        """The members who give this answer."""
        return {who for who, vote in self.votes.items() if vote == "yes"}

    @property
    def needed(self) -> int:
        """How many members have to."""
        return max(len(self.ballot.roll) // 2 + 1, self.floor)

    def get_vote(self, choice: Any) -> str:
        """Return the vote here that stands for an answer to the original question."""
        return "yes" if choice == self.choice else "no"


def map_tier_votes(council: Council, ballot: Ballot) -> dict[bytes, Any]:
    """Map the people and seats whose vote counts in a ballot to that vote."""
    people = {who for who, member in ballot.roll.items() if member.seat is None}
    votes: dict[bytes, Any] = {who: vote for who, vote in map_choices(council, ballot).items() if who in people}
    votes.update((seat, cast.choice) for seat, cast in map_counted_votes(council, ballot).items())
    return votes


def list_leading(ballots: Sequence[TierBallot]) -> list[TierBallot]:
    """Keep the first of these ballots on each answer."""
    choices = [one.choice for one in ballots]
    return [one for index, one in enumerate(ballots) if one.choice not in choices[:index]]


def map_tier_answers(leading: Sequence[TierBallot], until: int | None = None) -> dict[bytes, Any]:
    """Map the middle tier's members to their answers. One who supports several has given none.

    until: leave out the answers that were signed or changed later, ms.
    """
    answers = dict[bytes, list[Any]]()
    for one in leading:
        later = {cast.voter for cast in one.ballot.casts.values() if until is not None and cast.time > until}
        for who in one.supporters - later:
            answers.setdefault(who, []).append(one.choice)
    return {who: choices[0] for who, choices in answers.items() if len(choices) == 1}


def list_tier_voters(leading: Sequence[TierBallot]) -> set[bytes]:
    """Return the members who have an answer, or have voted on all answers without supporting any."""
    voters = [one.votes.keys() - one.supporters for one in leading]
    return set(map_tier_answers(leading)) | (set.intersection(*voters) if voters else set())
