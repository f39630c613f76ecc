"""Tell the members who answered a vote above that their delegate's vote differs from their advice, or is missing."""

from collections.abc import Iterator
from itertools import islice
from typing import Final

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline
from folkmoot.views.messages.federation.answer_force import describe_answer_force
from folkmoot.views.pending.answer_warnings import list_answer_warnings
from folkmoot.views.pending.feature import AnswerNote, CouncilSnapshot, Feature
from folkmoot.views.pending.list_questions import expire_at_fallback
from folkmoot.views.pending.notice_expiry import NoticeExpiry
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.advice_at_risk import AdviceRisk, compute_last_day, find_advice_risk
from folkmoot.views.queries.federation.answer_force import build_answer_force
from folkmoot.views.queries.federation.answer_totals import build_answer_totals
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.councils_above import list_tiers_above
from folkmoot.views.queries.federation.helper_ballots import is_helper_ballot
from folkmoot.views.queries.federation.mandates import list_delegate_seats
from folkmoot.views.queries.federation.member_answers import map_member_answers
from folkmoot.views.queries.federation.tier_ballots import find_tier_question
from folkmoot.views.queries.motions.assent_history import group_instructions
from folkmoot.views.queries.news_times import NewsTimes, get_notice_start
from folkmoot.views.schemas.answer_totals import AnswerTotals
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

_RECENT_BALLOTS: Final = 100
"""How many of a council's newest ballots are searched besides the running ones, so that history costs nothing."""
_NO_VOTE: Final = gettext_noop(
    "We have not seen a vote from %(name)s, and our advice alone does not count. You can remind %(name)s to vote in %(council)s %(until)s."
)
_NO_VOTE_OR_LEAD: Final = gettext_noop(
    "We have not seen a vote from %(name)s, and no answer of ours is leading. You can remind %(name)s to vote in %(council)s %(until)s."
)
_OTHER_VOTE: Final = gettext_noop("You can ask %(name)s to change that vote in %(council)s %(until)s.")


def list_advice_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    """Yield one note for each vote, which begins with its warning if it has one."""
    warnings = {one.id: one for one in list_answer_warnings(snapshot)}
    for note in _list_unfollowed(snapshot):
        warning = warnings.pop(note.id, None)
        yield note if warning is None else warning._replace(words=f"{warning.words} {note.words}")
    yield from warnings.values()


def _list_unfollowed(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    service = snapshot.service
    home = snapshot.council
    me = snapshot.me
    assert me is not None
    expiry = NoticeExpiry(snapshot, me)
    for origin, answering in list_tiers_above(service, home):
        parent = origin if answering is home else answering
        recent = islice(reversed(origin.ballot_box.ballots.items()), _RECENT_BALLOTS)
        for id, ballot in {**origin.ballot_box.running, **dict(recent)}.items():
            if ballot.endorsing or (
                ballot.final and expiry.has_expired(get_notice_start(service, origin, ballot.final.operation))
            ):
                continue
            is_answered = (parent.id, id) in group_instructions(home) or list_instructing_ballots(home, id)
            if is_answered and not is_helper_ballot(service, origin, ballot):
                yield from _build_note(snapshot, expiry, parent, ballot)


def _build_note(
    snapshot: CouncilSnapshot, expiry: NoticeExpiry, parent: Council, ballot: Ballot
) -> Iterator[AnswerNote]:
    """Yield at most one note. parent: the council in which the delegate votes, which can be below the ballot's."""
    service = snapshot.service
    home = snapshot.council
    me = snapshot.me
    language = snapshot.names.language
    assert me is not None
    tier = find_tier_question(service, home, ballot.id)
    has_answered = me in map_member_answers(service, home, ballot, snapshot.now) or (
        tier is not None and tier.middle is home and me in tier.map_answers()
    )
    if not has_answered or any(one is parent for one, _ in list_delegate_seats(service, home, me)):
        return
    if tier is not None and tier.is_open and tier.list_contrary(home):
        return  # She is asked to insist instead.
    origin = service.councils[ballot.council]
    standing = find_standing(service, origin, ballot)
    snapshot.has_passed(compute_last_day(standing.end))  # A cached note must not outlast either end of the last day.
    snapshot.has_voting_ended(standing)
    expire_at_fallback(snapshot, home.id, ballot)
    risk = find_advice_risk(service, home, ballot)
    totals = _find_recent_difference(snapshot, expiry, parent, ballot) if risk is None else risk.totals
    if totals is None:
        return
    sentences = [totals.summary]
    if totals.differs:
        sentences.insert(0, language.gettext("%(name)s did not follow our advice.", name=totals.delegate))
    if risk is not None:
        sentences.append(_describe_remedy(snapshot, ballot, risk))
    id = format_operation_id(ballot.id)
    title = find_ballot_title(service, origin, ballot)
    note = AnswerNote(id, title, " ".join(filter(None, sentences)), f"question/{id}", can_change=False)
    if totals.differs or totals.unchanged:
        record = f"federation/{format_operation_id(parent.id)}/delegate#record"
        note = note._replace(page=record, link=language.gettext("What %(name)s did", name=totals.delegate))
    yield note


def _find_recent_difference(
    snapshot: CouncilSnapshot, expiry: NoticeExpiry, parent: Council, ballot: Ballot
) -> AnswerTotals | None:
    """Return the totals if the delegate voted against or before all advice, until the reader can have seen that."""
    home = snapshot.council
    totals = build_answer_totals(snapshot.service, home, ballot)
    if totals is None or totals.voted_at is None or not (totals.differs or totals.unchanged):
        return None
    motions = group_instructions(home).get((parent.id, ballot.id), ())
    answered_at = [home.time_of(assent) for motion in motions for assent in home.fold.list_assents(motion)]
    vote_arrived = NewsTimes(snapshot.service, totals.voted_at).get_time(totals.voted_at)
    return None if expiry.has_expired(max([vote_arrived, *answered_at])) else totals


def _describe_remedy(snapshot: CouncilSnapshot, ballot: Ballot, risk: AdviceRisk) -> str:
    """Say what members can still do on a vote's last day. Empty if they can do nothing."""
    language = snapshot.names.language
    if risk.state == "no delegate":
        window = find_answer_window(snapshot.service, snapshot.council, ballot)
        if window is None:
            return ""
        return describe_answer_force(build_answer_force(snapshot.service, snapshot.council, window), language)
    sentence = _OTHER_VOTE
    if risk.state == "no vote":
        sentence = _NO_VOTE_OR_LEAD if risk.totals.can_lead and not risk.totals.of_delegates else _NO_VOTE
    return language.gettext(
        sentence,
        name=risk.delegate,
        council=snapshot.names.council(ballot.council),
        until=describe_deadline(risk.end, language, snapshot.now),
    )


FEATURE: Final = Feature(item_kinds={}, list_items=lambda _: iter(()), list_notes=list_advice_notes)
