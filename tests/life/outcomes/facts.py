"""What is true of a story's question, from the tellers' ballots and epochs, and from the story's record.

Nothing here may ask `node/folkmoot/views/` or `node/folkmoot/web/`.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import product
from typing import Final

from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.tellers.ballot_close import CastVote
from tests.life.outcomes.story import Story
from tests.life.tiers.councils import Tier

ENDS: Final = frozenset({"approved", "rejected", "no quorum", "in force", "refused"})
"""The stages after which nothing more happens, unless someone asks again."""


@dataclass
class Count:
    """How a federation's member councils answered the question, in one round.

    is_endorsing: whether they were asked for their consent to a text, and not how to vote.
    answers: `yes`, `no` or `abstain`, by the council's name. In a district's ballot on answering no, a yes is `no`.
    alone: the councils whose answer only delegates gave.
    turnouts: how many voted, in each ballot of the round.
    results: `approved`, `rejected` or `no quorum`, for each of those ballots that has a certificate.
    """

    tier: Tier
    is_endorsing: bool
    answers: dict[str, str] = field(default_factory=dict)
    alone: set[str] = field(default_factory=set)
    turnouts: set[int] = field(default_factory=set)
    results: set[str] = field(default_factory=set)

    def count(self, choice: str) -> int:
        return [*self.answers.values()].count(choice)


@dataclass
class Facts:
    """stage: one of `ENDS`, or who has the question: the `delegates`, their `vote`, or the `communes`."""

    story: Story
    stage: str
    counts: list[Count]

    @property
    def is_over(self) -> bool:
        return self.stage in ENDS

    def list_agreeing(self) -> list[str]:
        """List the councils whose delegates' agreement to the latest wording stands, or has decided."""
        return [one.name for one in self.story.agreed if self.stage != "delegates" or one.find_delegate()]

    def count_members(self, tier: Tier, choice: str) -> set[int]:
        """Count the members below a council who last pressed this answer: in the vote, and in the endorsement."""
        answers = self.story.answers
        return {[answers.get((who.name, endorses)) for who in tier.people].count(choice) for endorses in (False, True)}


def find_facts(story: Story) -> Facts:
    counts = [count for tier in story.origin.walk() if tier.below for count in _list_counts(story, tier)]
    for above, below in product(counts, counts):
        name = below.tier.name
        behind = {one for one, answer in below.answers.items() if answer == above.answers.get(name)}
        if above.is_endorsing == below.is_endorsing and behind and behind <= below.alone:
            above.alone.add(name)
    return Facts(story, _find_stage(story), counts)


def _find_stage(story: Story) -> str:
    head = story.origin.council.head
    if story.versions and head.is_version_in_force(story.versions[-1]):
        return "in force"
    if story.versions and (waiting := head.referred.get(story.versions[0])):
        return "refused" if waiting.returned else "communes"
    if (vote := story.find_vote()) is None:
        return "delegates"
    return _read_result(vote) or "vote"


def _read_result(ballot: Ballot) -> str | None:
    if ballot.final is None:
        return None
    record = read_decision(ballot.final.record)
    if record["outcome"] != "decided":
        return record["outcome"]
    return "approved" if record["result"]["elected"] == [0] else "rejected"


def _list_casts(ballot: Ballot) -> list[CastVote]:
    """List the votes of the certificate, or those that would count if the ballot ended now."""
    if ballot.final is None:
        return ballot.choose(ballot.standpoints.named([*ballot.casts, *ballot.standpoints.told]), ballot.roll, None)
    record = read_decision(ballot.final.record)
    return ballot.counted(ballot.instances[record["instance"]], record["value"])


def _list_counts(story: Story, tier: Tier) -> Iterator[Count]:
    """Yield the count of the vote, and that of the endorsement, if this federation has held them."""
    names = {one.seat: one.name for one in tier.below}
    for is_endorsing in (False, True):
        count = Count(tier, is_endorsing)
        for ballot in [one for one in story.list_ballots(tier) if one.endorsing == is_endorsing]:
            casts = _list_casts(ballot)
            count.turnouts.add(len(casts))
            count.results |= {_read_result(ballot)} - {None}
            for cast in casts:
                if answer := _read_answer(ballot, cast):
                    count.answers[names[cast.voter]] = answer
                    count.alone |= {names[cast.voter]} if cast.device else set()
        if count.turnouts:
            yield count


def _read_answer(ballot: Ballot, cast: CastVote) -> str | None:
    """Return the answer to the question that a vote stands for. A no to one of a district's answers is none."""
    split = (ballot.body.effect or {}).get("split")
    if not split:
        return cast.choice
    return split[0][2] if cast.choice == "yes" else None
