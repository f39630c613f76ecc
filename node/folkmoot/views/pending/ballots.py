"""Work out what ballots still need from each member: to vote, to vote again, or to retry a declined ballot."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.ballots.ballot_status import LASTING_DECLINES
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.failure_reasons import BALLOT_WITHDRAWN
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
)
from folkmoot.views.pending.list_questions import FALLBACK, expire_at_fallback, is_delegate_fallback, is_delegate_spared
from folkmoot.views.pending.notice_expiry import NoticeExpiry
from folkmoot.views.pending.vote_notes import describe_last_answer, list_proxy_pairs, list_vote_notes, needs_note
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballot_warnings import describe_reversal
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.proxies import is_barred, map_missing_proxy_votes
from folkmoot.views.queries.ballots.refused_yes import describe_possible_answers
from folkmoot.views.queries.ballots.strongly_affected import map_unseen_annotations
from folkmoot.views.queries.ballots.vote_fate import BallotFacts, build_last_answer, build_proxy_answer, find_vote_fate
from folkmoot.views.queries.ballots.vote_obstacles import find_vote_obstacle
from folkmoot.views.queries.ballots.votes import map_own_votes
from folkmoot.views.queries.federation.advice_at_risk import compute_last_day, find_advice_risk
from folkmoot.views.queries.federation.answer_ballots import is_part_of_question
from folkmoot.views.queries.federation.home_votes import describe_overrun, find_end_above
from folkmoot.views.queries.federation.tier_ballots import is_step_of_question
from folkmoot.views.queries.news_times import get_arrival
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import KEY_RETENTION
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.lost_keys import LOST_KEY_RULE, lacks_keys
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.tellers.ballot_close import CastVote
from folkmoot_protocol.time_units import DAY_MS

_UNOPENED_NOTICE_MS: Final = 7 * DAY_MS
"""The time for which the member who asked for a vote sees that it was not opened, in ms."""
_DELEGATE_KEY_CHANGED: Final = gettext_noop(
    "You now represent your council with another key, so your earlier vote no longer counts. You can vote %(until)s."
)
_DELEGATE_CHANGED: Final = gettext_noop(
    "You have taken over from %(words)s, so their vote no longer counts. You can vote %(until)s."
)
_BARRED: Final = gettext_noop("You may not vote on this. Choose “Abstain” to count as present.")
_TOO_LATE: Final = gettext_noop("You can vote %(until)s. %(words)s")


def list_allowed_openers(council: Council) -> MemberSet:
    """Return the members who may open a ballot on their own.

    Some charters require several supporters, or reserve this for the holders of an office.
    """
    rules = council.charter.ballots
    head = council.head
    if rules.supporters > 1:
        return NO_MEMBERS
    holders = head.offices.get(rules.openers, ()) if rules.openers else ()
    return frozenset(who for who in holders or head.members if head.members[who].has_vote)


def build_vote_requests(
    service: CouncilSource, council: Council, ballot: Ballot, *voters: bytes
) -> dict[bytes, ActionRequest]:
    """Map the voters from whom an open ballot still needs something to the request that they see.

    They are asked to vote, to vote again because their last answer may not count, or to check their vote because they
    cast it before they could read that the question strongly affects someone. On the last day, a delegate is also asked
    to vote again if her members' advice has changed since, and differs from her vote.
    """
    return {
        who: status.ask
        for who, status in _get_voter_statuses(BallotFacts(service, council, ballot), *voters).items()
        if status.ask is not None
    }


class _VoterStatus(NamedTuple):
    """The status of one voter in an open ballot: the request that they see, and whether they can vote.

    ask: the request, such as to vote or to vote again; None if there is none.
    can: whether they can vote now, or change their vote.
    is_spared: whether a delegate who has not voted is not asked, since her members' lists are expected to count.
    """

    ask: ActionRequest | None
    can: bool = True
    is_spared: bool = False


def _ask_again(facts: BallotFacts, who: Membership, casts: list[CastVote]) -> ActionRequest | None:
    """Return the request for a voter whose last answer may not count. She gets either this or a note."""
    votes = facts.select_present(who, casts)
    is_plain = len(votes) < 2 and not facts.revoked and facts.roll[who].seat is None
    if is_plain or find_vote_fate(facts, who, votes) in (None, "sent", "confirmed", "counted", "lapsed"):
        return None
    last = build_last_answer(facts, who, votes)
    if last is None or needs_note(last):
        return None
    return ActionRequest("vote-again", [who], words=describe_last_answer(facts, last))


def _ask_after_new_advice(facts: BallotFacts, who: Membership) -> ActionRequest | None:
    """Return the request for a delegate whose vote her members' later answers have overtaken, if their log is here."""
    home = facts.service.councils.get(facts.roll[who].person)
    risk = None if home is None else find_advice_risk(facts.service, home, facts.ballot)
    if risk is None or risk.state != "overtaken":
        return None
    page = f"b/{format_operation_id(facts.ballot.id)}/again"  # She can also send the same vote there.
    return ActionRequest("vote-again", [who], words=risk.totals.summary, page=page)


def _list_proxy_requests(facts: BallotFacts) -> Iterator[ActionRequest]:
    for owner, proxy in list_proxy_pairs(facts.ballot):
        if (last := build_proxy_answer(facts, owner, proxy)) is not None and last.asked:
            yield ActionRequest("vote-again", [proxy], words=describe_last_answer(facts, last, owner))


def _list_proxy_reminders(snapshot: CouncilSnapshot, ballot: Ballot) -> Iterator[ActionRequest]:
    if not isinstance(ballot, ItemBallot):
        return
    for proxy, owners in map_missing_proxy_votes(snapshot.council, ballot).items():
        names = sorted(snapshot.names.person(owner).name for owner in owners)
        yield ActionRequest("proxy-vote", [proxy], words=snapshot.names.language.format_list(names))


def _get_voter_statuses(facts: BallotFacts, *voters: bytes) -> dict[bytes, _VoterStatus]:
    council = facts.council
    ballot = facts.ballot
    roll = facts.roll
    statuses = dict[bytes, _VoterStatus]()
    unseen = map_unseen_annotations(council, ballot)
    for who, casts in map_own_votes(ballot, map(Membership, voters)).items():
        voter = roll.get(who)
        if voter is None:
            continue
        if find_vote_obstacle(ballot, who, voter, casts) is not None:
            statuses[who] = _VoterStatus(None, can=False)
            continue
        if voter.seat is not None:
            position = facts.seats.find_position(who, casts)
            if position.is_asked and is_delegate_spared(facts.service, voter.person, ballot):
                statuses[who] = _VoterStatus(None, is_spared=True)
            # Another delegate voted for the seat, or this one did with another key, so that vote no longer counts.
            elif position.is_asked and position.former_votes and not position.own_votes:
                seat = facts.seats.build(who, casts)
                says: str | None = _DELEGATE_KEY_CHANGED if seat.delegate in seat.before else _DELEGATE_CHANGED
                statuses[who] = _VoterStatus(
                    ActionRequest("vote", [who], words=", ".join(seat.before), says=says, urgency=3)
                )
            elif again := _ask_again(facts, who, casts):
                statuses[who] = _VoterStatus(again)
            elif position.is_asked:
                says = FALLBACK if is_delegate_fallback(facts.service, voter.person, ballot) else None
                statuses[who] = _VoterStatus(ActionRequest("vote", [who], says=says))
            elif again := _ask_after_new_advice(facts, who):
                statuses[who] = _VoterStatus(again)
            else:
                statuses[who] = _VoterStatus(None, bool(casts) and position.can_choose)
            continue
        if not casts and who in facts.assembly_votes:
            statuses[who] = _VoterStatus(None)
        elif not casts:
            statuses[who] = _VoterStatus(ActionRequest("vote", [who], says=_BARRED if is_barred(ballot, who) else None))
        elif again := _ask_again(facts, who, casts):
            statuses[who] = _VoterStatus(again)
        elif annotations := unseen.get(who):
            statuses[who] = _VoterStatus(ActionRequest("touched", [who], by=annotations[-1].author))
        else:
            statuses[who] = _VoterStatus(None)
    return statuses


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service = snapshot.service
    council = snapshot.council
    for ballot in council.ballot_box.running.values():
        if ballot.drawn or ballot.endorsing or is_part_of_question(service, council, ballot):
            continue
        if is_step_of_question(service, council, ballot):
            continue
        title = find_ballot_title(service, council, ballot)
        standing = find_standing(service, council, ballot)
        until = standing.end
        if standing.never_opened:
            # The page of an assembly offers its chairs the item again.
            can_repeat = not isinstance(ballot, ItemBallot) and LASTING_DECLINES.keys().isdisjoint(
                ballot.declines.values()
            )
            if can_repeat and _is_unopened_news(snapshot, ballot, until):
                yield _build_unopened_item(snapshot, ballot, until)._replace(title=title)
            continue
        if lacks_keys(ballot) and standing.void != BALLOT_WITHDRAWN and not snapshot.has_passed(until + KEY_RETENTION):
            yield _build_lost_item(snapshot, ballot)._replace(title=title)
        if snapshot.has_voting_ended(standing) or standing.phase != "open":
            continue
        yield _build_open_item(snapshot, ballot, title, until)._replace(latest_end=standing.latest_end)


def _build_open_item(snapshot: CouncilSnapshot, ballot: Ballot, title: str | None, until: int) -> PendingItem:
    service = snapshot.service
    council = snapshot.council
    time = signed_at(service, council, ballot.id)
    asked = ballot.roll.keys() & snapshot.members
    facts = BallotFacts(service, council, ballot)
    if council.head.seats:
        snapshot.has_passed(compute_last_day(until))  # Delegates may be asked again from then on.
        for voter in (one for one in ballot.roll.values() if one.seat is not None):
            expire_at_fallback(snapshot, voter.person, ballot)
    voters = _get_voter_statuses(facts, *asked)
    proxies = list(_list_proxy_requests(facts))
    reminders = list(_list_proxy_reminders(snapshot, ballot))
    requests = {who: status.ask for who, status in voters.items() if status.ask is not None}
    silent = requests.keys() | {who for who, status in voters.items() if status.is_spared}
    first_time_voters = [who for who, request in requests.items() if request == ActionRequest("vote", [who])]
    others = [request for who, request in requests.items() if request != ActionRequest("vote", [who])]
    dated_requests = tuple(
        request._replace(time=time, by=ballot.opener if request.by is None else request.by)
        for request in (*proxies, _ask_to_vote(snapshot, ballot, first_time_voters, until), *others, *reminders)
    )
    answer_format: str | None = None
    if not ballot.secret:
        answer_format = describe_possible_answers(snapshot.service, snapshot.council, ballot)
    return PendingItem(
        format_operation_id(ballot.id),
        dated_requests,
        title,
        until,
        can={"ballot.cast": frozenset(who for who, status in voters.items() if status.can)},
        undoable={"ballot.open": snapshot.members & {ballot.opener} if _is_unused_by_others(ballot) else NO_MEMBERS},
        answered=frozenset(asked - silent).difference(*(request.members for request in proxies + reminders)),
        participants=frozenset(cast.voter for cast in ballot.casts.values()) & snapshot.members,
        page=f"assembly/{format_operation_id(ballot.body.call)}" if isinstance(ballot, ItemBallot) else "",
        has_own_command=isinstance(ballot, ItemBallot),
        warning=describe_reversal(council, ballot, snapshot.names.language),
        how=answer_format,
    )


def _ask_to_vote(snapshot: CouncilSnapshot, ballot: Ballot, voters: list[bytes], until: int) -> ActionRequest:
    """Return the usual request, which also says so if the ballot ends too late for the vote above that it answers."""
    end_above = find_end_above(snapshot.service, ballot.body, until)
    if end_above is None:
        return ActionRequest("vote", voters)
    snapshot.has_vote_ended(end_above)
    words = describe_overrun(snapshot.service, snapshot.names, ballot.body, until)
    return ActionRequest("vote", voters, words=words, says=_TOO_LATE)


def _is_unused_by_others(ballot: Ballot) -> bool:
    """Return whether no one but the opener has voted in a ballot, and no one has asked to withdraw it.

    The opener can then withdraw it alone. False if the ballot cannot be withdrawn at all.
    """
    return not ballot.asks_councils and not ballot.withdrawals and not ballot.votes_of_others()


def _is_unopened_news(snapshot: CouncilSnapshot, ballot: Ballot, end: int) -> bool:
    """Return whether a declined ballot would have ended (ms) within the last week, or its opener has been
    away since.
    """
    if not snapshot.has_passed(end + _UNOPENED_NOTICE_MS):
        return True
    if ballot.opener not in snapshot.voters:
        return False
    declines = [id for rule in set(ballot.declines.values()) for id in ballot.map_declines(rule)]
    return not NoticeExpiry(snapshot, ballot.opener).has_expired(end, declines)


def _build_unopened_item(snapshot: CouncilSnapshot, ballot: Ballot, end: int) -> PendingItem:
    """Build the pending item for a ballot that never began because the tellers declined it.

    The member who opened it is asked to try again, or everyone if that member has left.

    end: when it would have ended, ms.
    """
    members = snapshot.voters & {ballot.opener} or snapshot.voters
    retries = [
        other
        for other in snapshot.council.ballot_box.running.values()
        if other.opener in members and _is_repeated_question(snapshot, other, ballot)
    ]
    request = ActionRequest("unopened", [] if retries else members, end, ballot.opener)
    return PendingItem(format_operation_id(ballot.id), (request,), can={"ballot.open": members})


def _build_lost_item(snapshot: CouncilSnapshot, ballot: Ballot) -> PendingItem:
    """Ask the opener of a secret ballot whose keys are lost to repeat it, and tell its voters, until someone has."""
    council = snapshot.council
    dag = snapshot.council.dag
    later = (
        one
        for one in council.ballot_box.ballots.values()
        if dag.depth[dag.rows[one.id]] > dag.depth[dag.rows[ballot.id]]
    )
    if any(_is_repeated_question(snapshot, one, ballot) for one in later):
        return PendingItem(format_operation_id(ballot.id), ())
    time = max(get_arrival(snapshot.service, council, id) for id in ballot.map_declines(LOST_KEY_RULE))
    asked = snapshot.voters & {ballot.opener} or snapshot.voters
    told = snapshot.members & {cast.voter for cast in ballot.casts.values()} - asked
    requests = ActionRequest("unopenable", asked, time), ActionRequest("unopenable", told, time, fresh=True)
    return PendingItem(format_operation_id(ballot.id), requests, is_optional=True)


def _is_repeated_question(snapshot: CouncilSnapshot, candidate: Ballot, ballot: Ballot) -> bool:
    """Return whether `candidate` is another attempt at `ballot`, which will have no result.

    It is if it has the same title or proposes the same change, and has not failed too.
    """
    if candidate is ballot or find_standing(snapshot.service, snapshot.council, candidate).phase == "failed":
        return False
    has_same_effect = candidate.body.effect is not None and candidate.body.effect == ballot.body.effect
    return has_same_effect or find_ballot_title(snapshot.service, snapshot.council, candidate) == find_ballot_title(
        snapshot.service, snapshot.council, ballot
    )


FEATURE: Final = Feature(
    list_items=_list_items,
    list_notes=list_vote_notes,
    item_kinds={
        "vote": ItemKind(
            5, gettext_noop("You can vote %(until)s."), ("vote",), "b/{id}", "moot ballot cast {id} {how}", vote=True
        ),
        "vote-again": ItemKind(
            3,
            gettext_noop("%(words)s You can vote again %(until)s."),
            ("vote-again",),
            "b/{id}",
            "moot ballot cast {id} {how}",
            vote=True,
        ),
        "proxy-vote": ItemKind(
            2,
            gettext_noop(
                "You have not voted on behalf of %(words)s yet. You can do that on the assembly’s page %(until)s."
            ),
            ("look",),
            "b/{id}",
            "moot hall",
            vote=True,
        ),
        "touched": ItemKind(
            3,
            gettext_noop("Since you voted, %(name)s has said that this strongly affects them."),
            ("look-again", "vote-stands"),
            "b/{id}",
            "moot ballot show {id}",
            vote=True,
        ),
        "unopenable": ItemKind(
            3,
            gettext_noop("This secret vote cannot be counted, because its keys are lost. We have to vote again."),
            ("look",),
            "b/{id}",
            "moot ballot show {id}",
        ),
        "unopened": ItemKind(
            3,
            gettext_noop("This vote was not opened. Ask again, with more time."),
            ("vote-later",),
            "b/{id}",
            "moot ballot show {id}",
        ),
    },
    undo_operations={"ballot.open": "ballot.withdraw", "ballot.cast": "ballot.cast"},
)
