"""Open votes: who still has to vote, who is asked to vote again, and votes that the tellers did not open."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.api.messages.attachments import signed_at
from node.api.queries.ballots import find_ballot_title, is_open
from node.api.queries.proxies import list_represented_voters
from node.api.queries.seat_votes import build_seat_vote
from node.api.queries.strongly_affected import list_unseen_annotations
from node.api.queries.votes import list_revoked_devices
from node.councils.council_service import CouncilService
from node.i18n.languages import gettext_noop
from node.parsing.ballot_question import describe_answer_format
from node.parsing.pledges import get_ballot_question
from node.pending.feature import NO_MEMBERS, ActionRequest, CouncilSnapshot, Feature, ItemKind, MemberSet, PendingItem
from protocol.council.assembly.item_ballot import ItemBallot
from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership, format_operation_id
from protocol.tellers.ballot_close import choose_casts

_UNOPENED_NOTICE_MS: Final = 7 * 86_400_000
"""The time for which the member who asked for a vote sees that it was not opened, in ms."""
_DELEGATE_KEY_CHANGED: Final = gettext_noop(
    "You now represent your council with another key, so your earlier vote no longer counts. You can vote %(until)s."
)
_DELEGATE_CHANGED: Final = gettext_noop(
    "You have taken over from %(words)s, so their vote no longer counts. You can vote %(until)s."
)


def list_allowed_openers(council: Council) -> MemberSet:
    """Return the members who may open a ballot on their own.

    Some charters require several supporters, or reserve this for the holders of an office.
    """
    rules, head = council.charter.ballots, council.head
    if rules.supporters > 1:
        return NO_MEMBERS
    holders = head.offices.get(rules.openers, ()) if rules.openers else ()
    return frozenset(holders or head.members)


def build_vote_requests(
    service: CouncilService, council: Council, ballot: Ballot, *voters: bytes
) -> dict[bytes, ActionRequest]:
    """Map the voters from whom an open ballot still needs something to the request that they see.

    They are asked to vote, to vote again because their vote no longer counts, or to check their vote because they cast
    it before they could read that the question strongly affects someone.
    """
    return {
        who: one.ask
        for who, one in _get_voter_statuses(service, council, ballot, *voters).items()
        if one.ask is not None
    }


class _VoterStatus(NamedTuple):
    """The status of one voter in an open ballot: the request that they see, and whether they can vote.

    ask: the request, such as to vote or to vote again; None if there is none.
    can: whether they can vote now, or change their vote.
    """

    ask: ActionRequest | None
    can: bool = True


def _get_voter_statuses(
    service: CouncilService, council: Council, ballot: Ballot, *voters: bytes
) -> dict[bytes, _VoterStatus]:
    roll, found = ballot.roll, dict[bytes, _VoterStatus]()
    void = list_revoked_devices(council, ballot) if ballot.casts else set()
    represented = list_represented_voters(council, ballot) if isinstance(ballot, ItemBallot) else set[Membership]()
    for who in voters:
        asked, own = roll.get(Membership(who)), ballot.own(Membership(who))
        if asked is None:
            continue
        again = bool(own) and max(one.revision for one in own) + 1 < ballot.share
        if asked.seat is not None:
            seat = build_seat_vote(service, council, ballot, Membership(who))
            # Another delegate voted for the seat, or this one did with another key, so that vote no longer counts.
            if seat.asked and seat.before:
                says = _DELEGATE_KEY_CHANGED if seat.delegate in seat.before else _DELEGATE_CHANGED
                found[who] = _VoterStatus(
                    ActionRequest("vote", [who], words=", ".join(seat.before), says=says, urgency=3)
                )
            elif seat.asked:
                found[who] = _VoterStatus(ActionRequest("vote", [who]))
            else:
                found[who] = _VoterStatus(None, again and seat.delegate is not None and seat.says is None)
            continue
        good = choose_casts([one for one in own if (one.voter, one.device) not in void])
        if not good and who in represented:
            found[who] = _VoterStatus(None)
        elif not good:
            found[who] = _VoterStatus(ActionRequest("vote-again" if own else "vote", [who]))
        elif again and (said := list_unseen_annotations(council, ballot, Membership(who))):
            found[who] = _VoterStatus(ActionRequest("touched", [who], by=said[-1].author))
        else:
            found[who] = _VoterStatus(None, again)
    return found


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service, council = snapshot.service, snapshot.council
    for ballot in council.box.running.values():
        until = ballot.get_end(ballot.current, service.earliest_clock())
        if ballot.drawn or ballot.endorsing:
            continue
        title = find_ballot_title(service, council, ballot)
        if ballot.refused():
            if not snapshot.has_passed(until + _UNOPENED_NOTICE_MS):
                yield _build_unopened_item(snapshot, ballot)._replace(title=title)
            continue
        if snapshot.has_vote_ended(until) or not is_open(service, council, ballot):
            continue
        time, asked = signed_at(service, council, ballot.id), ballot.roll.keys() & snapshot.members
        voters = _get_voter_statuses(service, council, ballot, *asked)
        found = {who: one.ask for who, one in voters.items() if one.ask is not None}
        plain = [who for who, ask in found.items() if ask == ActionRequest("vote", [who])]
        others = [ask for who, ask in found.items() if who not in plain]
        yield PendingItem(
            format_operation_id(ballot.id),
            tuple(
                one._replace(time=time, by=ballot.opener if one.by is None else one.by)
                for one in (ActionRequest("vote", plain), *others)
            ),
            title,
            until,
            can={"ballot.cast": frozenset(who for who, one in voters.items() if one.can)},
            undoable={
                "ballot.open": snapshot.members & {ballot.opener} if _is_unused_by_others(ballot) else NO_MEMBERS
            },
            answered=frozenset(asked - found.keys()),
            participants=frozenset(cast.voter for cast in ballot.casts.values()) & snapshot.members,
            page=f"assembly/{format_operation_id(ballot.body.call)}" if isinstance(ballot, ItemBallot) else "",
            how=None
            if ballot.secret
            else describe_answer_format(get_ballot_question(ballot.body, ballot.charter), len(ballot.roll)),
        )


def _is_unused_by_others(ballot: Ballot) -> bool:
    """Return whether no one but the opener has voted in a ballot, and no one has asked to withdraw it.

    The opener can then withdraw it alone.
    """
    return not ballot.withdrawals and not ballot.votes_of_others()


def _build_unopened_item(snapshot: CouncilSnapshot, ballot: Ballot) -> PendingItem:
    """Build the pending item for a ballot that never began because the tellers declined it.

    The member who opened it is asked to try again, or everyone if that member has left.
    """
    whom = snapshot.members & {ballot.opener} or snapshot.members
    later = [
        one
        for one in snapshot.council.box.running.values()
        if one.opener in whom and _is_repeated_question(snapshot, one, ballot)
    ]
    ask = ActionRequest("unopened", [] if later else whom, ballot.current.deadline, ballot.opener)
    return PendingItem(
        format_operation_id(ballot.id),
        (ask,),
        until=ballot.current.deadline + _UNOPENED_NOTICE_MS,
        can={"ballot.open": whom},
    )


def _is_repeated_question(snapshot: CouncilSnapshot, candidate: Ballot, ballot: Ballot) -> bool:
    """Return whether `candidate` is another attempt at `ballot`, which the tellers declined to open.

    It is if it has the same title or proposes the same change, and was not declined too.
    """
    if candidate is ballot or candidate.refused():
        return False
    same = candidate.body.effect is not None and candidate.body.effect == ballot.body.effect
    return same or find_ballot_title(snapshot.service, snapshot.council, candidate) == find_ballot_title(
        snapshot.service, snapshot.council, ballot
    )


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "vote": ItemKind(5, gettext_noop("You can vote %(until)s."), ("vote",), "b/{id}", "moot ballot cast {id} {how}", vote=True),
        "vote-again": ItemKind(3, gettext_noop("Your vote came from a phone or computer that is lost. You can vote again %(until)s."), ("vote-again",), "b/{id}", "moot ballot cast {id} {how}", vote=True),
        "touched": ItemKind(3, gettext_noop("Since you voted, %(name)s has said that this strongly affects them."), ("look-again", "vote-stands"), "b/{id}", "moot ballot show {id}", vote=True),
        "unopened": ItemKind(3, gettext_noop("This vote was not opened. Ask again, with more time."), ("vote-later",), "b/{id}", "moot ballot show {id}"),
    },
    undo_operations={"ballot.open": "ballot.withdraw", "ballot.cast": "ballot.cast"},
)  # fmt: skip
