"""Which open votes above a council its members are asked about, and which they leave to the delegates."""

from itertools import pairwise

from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.referrals import ballot_needs_endorsement
from folkmoot.views.queries.federation.instructions import list_proposed_instructions, own_instruction
from folkmoot.views.queries.federation.matters import is_bound_by
from folkmoot.views.queries.federation.passed_questions import PassedQuestion
from folkmoot.views.queries.federation.seat_votes import find_delegate_key
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tier_ballots import TierQuestion
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.waiting_effects import has_to_wait
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Adopt, CharterChange
from folkmoot_protocol.council.operations.seats import Believe
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import can_accept_rescues
from folkmoot_protocol.ids import Membership


def is_endorsed_later(child: Council, parent: Council, ballot: Ballot) -> bool:
    """Return whether a member council gets the same question if the delegates vote yes. After a no, it does not.

    A choice among options is another question, since an endorsement cannot pick a different winner.
    """
    effect = read_effect(ballot.body.effect)
    if effect is None or ballot.body.question.options or not parent.head.refers:
        return False
    if isinstance(effect, Adopt):
        return is_bound_by(child, parent.id, effect.matter)
    if isinstance(effect, Believe) and parent.charter.behaviour.ballots_accept_rescues:
        return not can_accept_rescues(ballot.charter)  # The epoch that makes it a rescue can arrive at the last moment.
    return isinstance(effect, CharterChange) or has_to_wait(parent.head, effect, by_ballot=True)


def has_present_delegate(child: Council, parent: Council, now: int) -> bool:
    """Return whether a council has a delegate in its parent who is not away. A recall counts at once."""
    person = find_acting_person(parent, find_seat(parent, child.id), now)
    mandate = child.head.mandates.get(parent.id)
    if person is None or mandate is None or mandate.delegates[0][0] != person:
        return False
    present = child.head.members.keys() - list_absent_members(child)
    return any(find_acting_person(child, who, now) == person for who in present)


def is_left_to_delegates(
    service: CouncilSource, child: Council, parent: Council, ballot: Ballot, seat: Membership
) -> bool:
    """Return whether a council's members are only told of a parent's vote, since they are asked after a yes.

    They are asked now if one of them proposes an answer, or if they have neither an answer nor a delegate at hand.
    """
    if ballot.body.hidden or not is_endorsed_later(child, parent, ballot):
        return False
    if list_proposed_instructions(child, ballot.id):
        return False
    if own_instruction(child, parent.id, ballot.id) is not None:
        return True
    return find_delegate_key(parent, ballot, seat) is not None and has_present_delegate(child, parent, service.clock())


def is_left_to_tier(home: Council, question: TierQuestion) -> bool:
    """Return whether a commune's members are only told of a vote two tiers up, since they are asked after a yes.

    They are asked now if a delegate on the way there is missing or away.
    """
    effect = read_effect(question.above.body.effect)
    if effect is None or not ballot_needs_endorsement(question.origin, effect, question.above):
        return False
    now = question.service.clock()
    middle = question.middle
    return has_present_delegate(home, middle, now) and has_present_delegate(middle, question.origin, now)


def is_left_until_endorsement(question: PassedQuestion) -> bool:
    """Do as `is_left_to_tier` for a passed vote at any depth. Members are asked if one of them proposes an answer.

    They are also asked without the log of the council that asks, since no other shows that it would come back to them.
    """
    origin = question.way.origin
    effect = None if question.original is None else read_effect(question.original.body.effect)
    if question.is_by_vote or origin is None or effect is None or not ballot_needs_endorsement(origin, effect):
        return False
    if list_proposed_instructions(question.home, question.id):
        return False
    way = (question.home, *(tier.council for tier in question.way.tiers), origin)
    return all(has_present_delegate(child, parent, question.service.clock()) for child, parent in pairwise(way))
