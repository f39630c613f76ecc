"""Warn a commune's members that their answer to a vote two tiers up may not count, while they can still act."""

from collections.abc import Iterator

from folkmoot.views.messages.federation.answer_prospect import describe_prospect
from folkmoot.views.pending.feature import AnswerNote, CouncilSnapshot
from folkmoot.views.pending.notice_expiry import NoticeExpiry
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.answer_prospect import find_prospect, list_answered_questions
from folkmoot.views.queries.federation.member_answers import map_member_answers
from folkmoot.views.queries.federation.tier_ballots import TierQuestion
from folkmoot.views.queries.motions.assent_history import LONGEST_NOTICE_MS
from folkmoot.views.queries.news_times import get_notice_start
from folkmoot_protocol.ids import format_operation_id


def list_answer_warnings(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    """Yield at most one note for each vote that the snapshot's member has answered, or her commune."""
    service = snapshot.service
    home = snapshot.council
    language = snapshot.names.language
    assert snapshot.me is not None
    expiry = NoticeExpiry(snapshot, snapshot.me)
    for tier in list_answered_questions(service, home, snapshot.now - LONGEST_NOTICE_MS):
        final = tier.above.final
        arrived = 0 if final is None else get_notice_start(service, tier.origin, final.operation)
        if expiry.has_expired(max(tier.standing.end, arrived)) or not _is_concerned(snapshot, tier):
            continue
        _expire_at_deadlines(snapshot, tier)
        prospect = find_prospect(tier, home)
        if prospect.state in ("no obstacle", "rival opposed"):
            continue
        if prospect.state == "not started" and not snapshot.has_passed(tier.warning_time):
            continue  # The delegates are reminded first.
        if prospect.state == "reopened" and (tier.list_contrary(home) or snapshot.me in tier.list_insisting(home)):
            continue  # She is asked to insist, or has done so.
        id = format_operation_id(tier.above.id)
        yield AnswerNote(
            id,
            find_ballot_title(service, tier.origin, tier.above),
            describe_prospect(prospect, language, snapshot.now),
            f"question/{id}",
            can_change=False,
        )


def _is_concerned(snapshot: CouncilSnapshot, tier: TierQuestion) -> bool:
    if tier.find_commune_answer(snapshot.council) is not None:
        return snapshot.me in snapshot.voters
    return snapshot.me in map_member_answers(snapshot.service, snapshot.council, tier.above, tier.standing.end)


def _expire_at_deadlines(snapshot: CouncilSnapshot, tier: TierQuestion) -> None:
    """Keep a cached note from outlasting its remedy."""
    snapshot.has_passed(tier.last_opening)
    for standing in (tier.standing, *(one.standing for one in tier.instructing)):
        snapshot.has_voting_ended(standing)
