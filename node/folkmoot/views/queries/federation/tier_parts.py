"""Read what each member council gives to the tally of a middle tier, from that tier's own log."""

from fractions import Fraction
from typing import Any, NamedTuple

from folkmoot.engine.councils.history_index import get_epoch_time
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.federation.member_answers import map_answers_to
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.light_client.tally import is_list
from folkmoot_protocol.tellers.ballot_question import check_choice


class TierPart(NamedTuple):
    """A seat's answers to a vote above its middle tier.

    given: its council's tally, decision or lead, which comes before its delegate's answer.
    own: that answer; None unless it is a list that fits the question.
    """

    member: Member
    link: EpochLink
    given: Instruction | None
    own: Any

    @property
    def is_delegates(self) -> bool:
        """Whether its delegate's answer counts."""
        return self.own is not None and (self.given is None or self.own in self.given.allowed)

    def list_shares(self, ballot: Ballot) -> list[tuple[Fraction, Any]]:
        """List the lists that count for it in `ballot`, each after its share."""
        if self.is_delegates:
            return [(Fraction(1), self.own)]
        return [part for part in (self.given.split if self.given else ()) if _fits(ballot, part[1])]


def list_tier_parts(service: CouncilSource, middle: Council, ballot: Ballot, number: int | None) -> list[TierPart]:
    """List the parts of the seats that have a vote. number: the epoch that records the tally; None for today."""
    epoch = middle.branch.links[-1 if number is None else number]
    until = service.clock() if number is None else get_epoch_time(middle, number)
    answers = map_answers_to(service, middle, ballot.id, until)
    parts = []
    for seat, member in epoch.members.items():
        if member.seat is not None and not member.seat.suspended:
            link = epoch.seats[seat]
            own = answers.get(seat)
            parts.append(TierPart(member, link, _read_given(middle, ballot, link), own if _fits(ballot, own) else None))
    return parts


def _read_given(middle: Council, ballot: Ballot, link: EpochLink) -> Instruction | None:
    key = middle.id, ballot.id
    if (tally := link.tallies.get(key)) is not None:
        # If none of its lists fits the question, the seat has no vote.
        return ballot.standpoints.read_tally(tally) or tally.build_instruction(lambda _: False)
    lead = link.leads.get(key)
    return link.instructions.get(key) or (lead if lead is not None and is_list(lead.choices[0]) else None)


def _fits(ballot: Ballot, choice: Any) -> bool:
    return is_list(choice) and check_choice(ballot.body.question, choice) is None
