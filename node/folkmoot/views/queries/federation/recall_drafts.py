"""Choose between a vote and a motion for the recall of a delegate. Pages and commands both ask here.

A member gets only one of them, since each would outlive the other: a vote goes on after its motion has passed, and
could recall a delegate who was chosen again.
"""

from collections.abc import Iterator

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.errors import Refused
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.federation.mandate_renewal import find_mandate_ballot, get_voting_time, offer_mandate_ballot
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.last_answers import list_last_votes
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.twins import group_twins, list_covered_motions
from folkmoot.views.schemas.ballot_drafts import BallotAsked, BallotDraft, RecallPlan, Successor
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Mandated, Recall
from folkmoot_protocol.ids import Membership, format_operation_id


def plan_recall(
    local: NodeContext, service: VisitorView, council: Council, me: bytes, recall: Recall, reason: str | None = None
) -> RecallPlan:
    """Return how the member `me` supports a recall. Without a delegate of that key, it offers no vote.

    service: words the title. Everyone will read it, so it must not have this computer's petnames.
    """
    now = service.clock()
    mandate = council.head.mandates.get(recall.parent)
    serves = mandate is not None and recall.person in dict(mandate.delegates)
    running = find_mandate_ballot(service, council, recall) if serves else None
    ends = now + 1000 * get_voting_time(council, recall)
    opening = None
    if serves and running is None:
        title = word_recall_title(service, council, me, recall)
        opening = _find_opening(local, council, me, recall, title, reason)
    is_in_time = mandate is not None and ends < mandate.until
    is_easier = opening is not None and is_in_time and _is_vote_easier(council, me, recall, now, ends)
    return RecallPlan(
        by_vote=running is not None or is_easier,
        running=None if running is None else format_operation_id(running),
        has_voted=running is not None and _has_voted_yes(council, running, me),
        opening=opening,
        ends=ends,
        vote_needs=_count_quorum(council),
        motion_needs=_count_motion_needs(council, recall, now),
        successors=list(_list_successors(local, service, council, me, recall)),
    )


def word_recall_title(service: VisitorView, council: Council, me: bytes, recall: Recall) -> str:
    """Return the title of a vote on a recall that the member `me` opens."""
    language = service.language
    name = get_delegate_name(service, council, council.id, recall.person)
    parent = PeopleNames(service, council).council(recall.parent)
    if _find_signing_person(council, Membership(me)) == recall.person:
        return language.gettext("Let %(name)s step down in %(council)s?", name=name, council=parent)
    return language.gettext("Recall %(name)s from %(council)s?", name=name, council=parent)


def _find_signing_person(council: Council, me: Membership) -> bytes | None:
    """Return the personal key of a member, or of a seat's delegate."""
    if me in council.head.seats:
        mandate = council.head.seats[me].mandates.get(council.id)
        return None if mandate is None else mandate.delegates[0][0]
    member = council.head.members.get(me)
    return None if member is None else member.person


def draft_mandate_ballot(
    local: NodeContext, council: Council, me: bytes, effect: Mandated | Recall, title: str, text: str | None = None
) -> BallotDraft:
    """Return a vote of the usual length on a mandate or a recall. Raise `Refused` if `me` cannot open it."""
    terms = encode({"effect": effect.data()})
    asked = BallotAsked(format_operation_id(me), title, text, lasts=get_voting_time(council, effect), terms=terms)
    return build_ballot_draft(local, council, asked)


def _find_opening(
    local: NodeContext, council: Council, me: bytes, effect: Mandated | Recall, title: str, text: str | None = None
) -> BallotDraft | None:
    try:
        return draft_mandate_ballot(local, council, me, effect, title, text)
    except Refused:  # For example, a petition lacks supporters. The motion remains.
        return None


def _count_quorum(council: Council) -> int:
    return max(1, council.charter.ballots.quorum.needed(count_voters(council)))


def _count_motion_needs(council: Council, effect: Mandated | Recall, now: int) -> int:
    usual = council.charter.thresholds["adoption"].needed(count_voters(council))
    return min((council.count(one).needed for one in list_covered_motions(council, effect, now)), default=usual)


def _is_vote_easier(council: Council, me: bytes, effect: Mandated | Recall, now: int, ends: int) -> bool:
    """Return whether a new vote needs fewer people than a motion, and `me` would be one of them."""
    member = council.head.members[Membership(me)]
    if not member.has_vote or (member.seat is not None and not member.seat.speaks(ends)):
        return False
    counts = map(council.count, list_covered_motions(council, effect, now))
    if any(len(count.yes | {me}) >= count.needed for count in counts):
        return False  # Her agreement decides it at once.
    return _count_quorum(council) < _count_motion_needs(council, effect, now)


def _has_voted_yes(council: Council, ballot: bytes, me: bytes) -> bool:
    own = [vote for vote in council.ballot_box.ballots[ballot].casts.values() if vote.voter == me]
    return {vote.choice == "yes" for vote in list_last_votes(council, own)} == {True}


def _list_successors(
    local: NodeContext, service: VisitorView, council: Council, me: bytes, recall: Recall
) -> Iterator[Successor]:
    mandate = council.head.mandates.get(recall.parent)
    if mandate is None or mandate.delegates[0][0] != recall.person:
        return
    now = local.clock()
    for motion in group_twins(council).pending:
        effect = motion.effect
        if not isinstance(effect, Mandated) or effect.parent != recall.parent:
            continue
        if effect.delegates[0].person == recall.person or find_superseded_reason(council, motion, now) is not None:
            continue
        name = PeopleNames(service, council).key_holder(effect.delegates[0].person)
        offer = offer_mandate_ballot(service, council, effect)
        running = None if offer is None else offer.running
        can_open = offer is not None and _find_opening(local, council, me, effect, name) is not None
        is_easier = offer is not None and can_open and _is_vote_easier(council, me, effect, now, offer.ends)
        yield Successor(name, format_operation_id(motion.id), running, running is not None or is_easier)
