"""Inbox items that arise between a council and its parent or member councils.

Examples are choosing a delegate, deciding how to vote in a parent's ballot, and endorsing a text.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.engine.federation.endorsement_ballots import compute_request_time
from folkmoot.engine.federation.lead_conditions import does_lead_count
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.pending.delegates_votes import list_votes_above
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    AnswerNote,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot.views.pending.leads import add_lead
from folkmoot.views.pending.list_questions import ANSWER_DISPUTED, ASKS_US, list_question_items, list_tally_notes
from folkmoot.views.pending.own_applications import list_application_items
from folkmoot.views.pending.passed_questions import list_passed_items
from folkmoot.views.pending.tier_questions import list_tier_items
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_open, list_running
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.refused_yes import describe_possible_answers
from folkmoot.views.queries.federation import answer_ballots
from folkmoot.views.queries.federation.answer_prospect import describe_rival
from folkmoot.views.queries.federation.answer_windows import AnswerWindow, find_answer_window, find_voting_seat
from folkmoot.views.queries.federation.deciding_delegates import name_deciding_federation
from folkmoot.views.queries.federation.endorsements import build_endorsements
from folkmoot.views.queries.federation.instructions import list_proposed_instructions, own_instruction
from folkmoot.views.queries.federation.lost_delegate_keys import is_delegate_key_lost
from folkmoot.views.queries.federation.mandates import MANDATE_WARNING_MS, list_delegate_seats, list_mandates
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.unasked_votes import is_left_to_delegates
from folkmoot.views.queries.motions.obsolete_motions import find_obsolete_reason, find_superseded_reason
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.news_times import get_arrival
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.ballots import SeatVote
from folkmoot.views.schemas.endorsements import AskedAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import ElectDelegates, Mandated
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_did_key, parse_operation_id

_NO_DELEGATE: Final = gettext_noop(
    "%(words)s is voting on this %(until)s, and no one can vote for us there. What should we say?"
)
_NOT_REPRESENTED: Final = gettext_noop("No one represents us in %(words)s.")
_DELEGATE_AWAY: Final = gettext_noop(
    "%(words)s is voting on this %(until)s, and our delegate there is away. What should we say?"
)
_VOTE_MISSING: Final = gettext_noop("%(words)s is voting on this %(until)s without us: no one can vote for us there.")
_MANDATE_ENDS: Final = gettext_noop(
    "%(name)s represents us in %(words)s %(until)s. Who would like to do it after that?"
)
_EFFECT_PROPOSED: Final = gettext_noop(
    "%(words)s asks whether we agree. We can answer %(until)s. Nothing changes unless enough councils agree."
)
_ASKED_AGAIN: Final = gettext_noop(
    "%(words)s has to ask again: the earlier answers do not count. We can answer %(until)s."
)
_ASKED_TWICE: Final = gettext_noop(
    "%(words)s opened this question twice, and our answer in the other vote does not count here. Please answer again %(until)s."
)
_WORDING_MISSING: Final = gettext_noop(
    "%(words)s asks us about something, but its wording is missing. We can answer %(until)s."
)
_NOT_ASKED_YET: Final = gettext_noop(
    "The delegates of %(words)s decided this, but no one has asked the councils that have to agree before it comes into force."
)
_ASK_TO_CONTINUE: Final = gettext_noop("You represent us in %(words)s %(until)s. Would you like to carry on?")
_DELEGATE_PHONE_LOST: Final = gettext_noop(
    "The phone you lost can still represent us in %(words)s. Use a new key there."
)


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service = snapshot.service
    council = snapshot.council
    yield from _list_missing_delegates(snapshot)
    yield from list_application_items(snapshot)
    questions = [*list_tier_items(snapshot), *list_passed_items(snapshot), *list_question_items(snapshot)]
    for id in sorted(council.head.parents & service.councils.keys()):
        questions += _list_parent_votes(snapshot, service.councils[id])
    yield from (add_lead(snapshot, item) for item in questions)
    endorsements = build_endorsements(service, council, returned=False)
    for text in endorsements.waits:
        # If the charter sets a period, the teller asks by itself
        # (node/folkmoot/engine/federation/endorsement_ballots.py).
        is_automatic = text.kind != "adopt" and council.charter.behaviour.delegates_only_propose
        if text.state == "waits" and not text.notice and text.councils and not is_automatic:
            request = ActionRequest("ask", snapshot.voters, text.since or 0)
            if (federation := name_deciding_federation(council)) is not None:
                request = request._replace(words=federation, says=_NOT_ASKED_YET)
            yield PendingItem(text.subject, (request,), text.title, can={"ballot.open": snapshot.voters})
    for asked in endorsements.asked:
        yield from (add_lead(snapshot, item) for item in _ask_for_endorsement(snapshot, asked))


def _ask_for_endorsement(snapshot: CouncilSnapshot, asked: AskedAnswer) -> Iterator[PendingItem]:
    """Yield the item for a parent's endorsement, if members can answer it now."""
    council = snapshot.council
    text = asked.endorsement
    assert text.ballot is not None
    parent = snapshot.service.councils[parse_operation_id(text.council)]
    above = parent.ballot_box.ballots[parse_operation_id(text.ballot)]
    window = find_answer_window(snapshot.service, council, above)
    if window is None or snapshot.has_voting_ended(window):
        return
    waiting = parent.head.pending.get(above.body.endorses or b"")
    if waiting is not None and isinstance(waiting.effect, Mandated) and find_obsolete_reason(parent, waiting.effect):
        return  # For example, its delegates were recalled meanwhile, so no answer can appoint them.
    # Our answer is in our own log before it reaches the parent's.
    has_answer = asked.answer.state != "deciding" and not asked.answer.is_lead
    is_decided = own_instruction(council, parent.id, above.id) is not None or has_answer
    is_due = is_decided or snapshot.has_passed(compute_request_time(parent, above))
    if not is_due and not list_proposed_instructions(council, above.id):
        return
    says = ANSWER_DISPUTED if is_decided else _choose_endorsement_sentence(asked)
    request = ActionRequest("endorse", NO_MEMBERS, words=text.asker, says=says)
    item = _build_instruction_item(snapshot, window, request, is_decided)._replace(title=text.title, how=text.choices)
    yield item if is_decided else _ask_for_votes(snapshot, above, item)


def _choose_endorsement_sentence(asked: AskedAnswer) -> str | None:
    text = asked.endorsement
    if text.missing:
        return _WORDING_MISSING
    if text.again == "split" and asked.answer.earlier is not None:
        return _ASKED_TWICE
    if text.again not in (None, "split"):
        return _ASKED_AGAIN
    return None if text.kind == "adopt" else _EFFECT_PROPOSED


def _ask_for_votes(snapshot: CouncilSnapshot, above: Ballot, item: PendingItem) -> PendingItem:
    """Keep asking those who answered an endorsement without voting in our own ballot on it."""
    service = snapshot.service
    council = snapshot.council
    (request,) = item.requests
    running = answer_ballots.list_answer_ballots(service, council, above)
    running = [one for one in running if not snapshot.has_voting_ended(find_standing(service, council, one))]
    if not running:
        return item
    standard = [one for one in running if answer_ballots.is_part_of_question(service, council, one)]
    missing = answer_ballots.list_missing_voters(council, standard, list_proposed_instructions(council, above.id))
    missing |= {who for who, asked in answer_ballots.map_crossed_voters(service, council, standard).items() if asked}
    return item._replace(
        requests=(request._replace(members=frozenset(request.members) | missing),), answered=item.answered - missing
    )


def _list_missing_delegates(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield a pending item for each parent council in which we have no delegate, or soon will have none.

    There is no item if a new delegate has been proposed already.
    """
    service = snapshot.service
    council = snapshot.council
    # Ignore motions that were superseded, that no one supports any more, or whose mandate would be over.
    handled = {
        motion.effect.parent
        for motion in group_twins(council).pending
        if isinstance(motion.effect, Mandated)
        and not snapshot.has_passed(motion.effect.until)
        and council.count(motion).yes
        and not find_superseded_reason(council, motion, snapshot.now)
    }
    handled |= {one.effect.parent for one in council.head.pending.values() if isinstance(one.effect, Mandated)}
    # No one has to volunteer while a vote to choose the delegate is open.
    for ballot in council.ballot_box.running.values():
        effect = read_effect(ballot.body.effect)
        if isinstance(effect, Mandated | ElectDelegates) and is_open(service, council, ballot):
            handled.add(effect.parent)
    for mandate in list_mandates(service, council) if council.head.parents - handled else ():
        parent = parse_operation_id(mandate.parent)
        can = {"motion.move": snapshot.members}
        is_running = (
            mandate.state == "running"
            and not mandate.void
            and bool(mandate.delegates)
            and not snapshot.has_passed((mandate.until or 0) + 1)
        )
        if parent in handled:
            continue
        if not is_running:
            parent_council = service.councils.get(parent)
            kind = "joining" if parent_council is None or find_seat(parent_council, council.id) is None else "speaker"
            yield PendingItem(
                mandate.parent, (ActionRequest(kind, snapshot.members, words=mandate.parent_name),), can=can
            )
        elif mandate.until is not None and snapshot.has_passed(mandate.until - MANDATE_WARNING_MS):
            since = max(mandate.until - MANDATE_WARNING_MS, mandate.since or 0, _get_mandate_arrival(snapshot, parent))
            yield PendingItem(
                mandate.parent, tuple(_build_ending_requests(snapshot, mandate, since)), until=mandate.until, can=can
            )
        elif is_delegate_key_lost(service, council, parent):
            request = ActionRequest(
                "speaker",
                _find_delegate_membership(snapshot, mandate),
                words=mandate.parent_name,
                says=_DELEGATE_PHONE_LOST,
            )
            yield PendingItem(mandate.parent, (request,), can=can, is_optional=True)


def _get_mandate_arrival(snapshot: CouncilSnapshot, parent: bytes) -> int:
    """Return when this node learnt who the current delegates in a parent council are, in ms."""
    council = snapshot.council
    entries = list_entries(council, "mandate")
    epoch = max((number for number, one in entries if one["kind"] == "mandate" and one["parent"] == parent), default=0)
    return get_arrival(snapshot.service, council, council.branch.links[epoch].operation)


def _build_ending_requests(snapshot: CouncilSnapshot, mandate: MandateAnswer, since: int) -> Iterator[ActionRequest]:
    """Yield inbox requests that ask a delegate whose term is ending whether to carry on, and inform the others.

    mandate: the delegate's term in a parent council.
    since: when members begin to see these requests (ms since 1970).
    """
    delegate = mandate.delegates[0]
    membership = _find_delegate_membership(snapshot, mandate)
    if delegate.person not in mandate.resting:
        yield ActionRequest("speaker", membership, since, words=mandate.parent_name, says=_ASK_TO_CONTINUE)
    person = PersonAnswer(name=delegate.name, person=delegate.person, membership=None, petname=None, own_name=None)
    yield ActionRequest(
        "speaker", snapshot.members - membership, since, person, mandate.parent_name, fresh=True, says=_MANDATE_ENDS
    )


def _find_delegate_membership(snapshot: CouncilSnapshot, mandate: MandateAnswer) -> frozenset[bytes]:
    """Return the memberships for which this council's delegate acts here: her own, or her commune's seat."""
    person = parse_did_key(mandate.delegates[0].person)
    return frozenset(
        who for who in snapshot.members if find_acting_person(snapshot.council, who, snapshot.now) == person
    )


def _list_parent_votes(snapshot: CouncilSnapshot, parent: Council) -> Iterator[PendingItem]:
    """Yield a pending item for each open ballot of a parent council in which this council has a vote.

    The item asks members how their council should vote, or only informs them if the votes are hidden. Ballots that draw
    lots or ask for an endorsement are left out.
    """
    service = snapshot.service
    council = snapshot.council
    for ballot, standing in list_running(service, parent):
        seat = find_voting_seat(council, ballot)
        if seat is None or ballot.drawn or ballot.endorsing:
            continue
        if snapshot.has_voting_ended(standing) or standing.phase != "open":
            continue
        if is_left_to_delegates(service, council, parent, ballot, seat):
            continue  # See `list_votes_above`.
        if ballot.body.hidden:
            vote = build_seat_vote(service, parent, ballot, seat)
            yield _build_hidden_vote_item(snapshot, parent, ballot, vote)._replace(
                until=standing.end, latest_end=standing.latest_end
            )
            continue
        window = find_answer_window(service, council, ballot)
        if window is None or window.tier is not None or window.route is not None:
            continue  # See `list_tier_items` and `list_question_items`.
        vote = build_seat_vote(service, parent, ballot, seat)
        is_decided = (vote.told is not None and not vote.is_lead) or (vote.later is not None and not vote.is_later_lead)
        # Delegates vote there themselves, so they are never asked for an instruction. Once they have voted, they have
        # answered.
        delegates = _list_voting_delegates(snapshot, parent, vote)
        is_away = bool(delegates) and vote.said is None and delegates <= list_absent_members(council)
        says = None
        if is_decided:
            says = ANSWER_DISPUTED
        elif vote.delegate is None:
            says = _NO_DELEGATE
        elif is_away:
            says = _DELEGATE_AWAY
        request = ActionRequest(
            "instruct",
            NO_MEMBERS,
            signed_at(service, parent, ballot.id),
            words=snapshot.names.council(parent.id),
            says=says,
        )
        item = _build_instruction_item(
            snapshot, window, request, is_decided, delegates if vote.said is not None else NO_MEMBERS
        )
        yield item._replace(
            requests=tuple(
                request._replace(members=frozenset(request.members) - delegates) for request in item.requests
            ),
            title=find_ballot_title(service, parent, ballot),
            how=describe_possible_answers(service, parent, ballot),
            warning=describe_rival(service, council, ballot),
        )


def _build_hidden_vote_item(snapshot: CouncilSnapshot, parent: Council, ballot: Ballot, vote: SeatVote) -> PendingItem:
    """Build the inbox notice about a parent council's ballot whose votes stay hidden until it ends.

    This council cannot decide how to vote in such a ballot, so its delegate decides alone. Members are informed once.

    vote: the state of this council's vote in that ballot.
    """
    readers = snapshot.members - _list_voting_delegates(snapshot, parent, vote)
    says = _VOTE_MISSING if vote.delegate is None else None
    time = signed_at(snapshot.service, parent, ballot.id)
    name = snapshot.names.council(parent.id)
    return PendingItem(
        format_operation_id(ballot.id),
        (ActionRequest("unseen", readers, time, words=name, fresh=True, says=says),),
        title=find_ballot_title(snapshot.service, parent, ballot),
        is_optional=True,
    )


def _list_voting_delegates(snapshot: CouncilSnapshot, parent: Council, vote: SeatVote) -> frozenset[bytes]:
    """Return the members who, as this council's delegates, can cast its vote in a parent council's ballot.

    Empty if no one can, because the vote began before the delegate was chosen and ends after the previous delegate's
    term.
    """
    if vote.delegate is None:
        return NO_MEMBERS
    return frozenset(
        who
        for who in snapshot.members
        if any(other is parent for other, _ in list_delegate_seats(snapshot.service, snapshot.council, who))
    )


def _build_instruction_item(
    snapshot: CouncilSnapshot,
    window: AnswerWindow,
    request: ActionRequest,
    is_decided: bool,
    delegates: frozenset[bytes] = NO_MEMBERS,
) -> PendingItem:
    """Build the inbox item that asks members how their council should vote in a parent council's ballot.

    request: the request to the members.
    is_decided: whether the council has already decided how to vote. The question is then open only if some members
        propose another vote.
    delegates: members who are not asked, since they have already voted in that ballot as delegates.
    """
    proposed = list_proposed_instructions(snapshot.council, window.ballot.id, window.ballot.council)
    # Where a lead counts, the number that a decision needs is not what the answer waits for.
    best = proposed[0] if proposed and not does_lead_count(snapshot.service, snapshot.council, window.ballot) else None
    yes = frozenset[bytes]().union(*(option.yes - option.unaware for option in proposed if not option.idle))
    apart = frozenset[bytes]().union(*(option.apart for option in proposed))
    answered = (yes - apart) | delegates
    is_met = any(len(option.yes) >= option.needed and not option.idle for option in proposed)
    # Below its minimum size, a council cannot decide on an answer.
    is_over = is_met or (is_decided and not proposed) or snapshot.council.head.forming
    awaited = NO_MEMBERS if is_over else window.members - answered
    return PendingItem(
        format_operation_id(window.ballot.id),
        (request._replace(members=awaited),),
        until=window.end,
        latest_end=window.latest_end,
        can={"motion.assent": window.members},
        answered=snapshot.members if is_decided and not proposed else answered,
        agree=0 if best is None else len(best.yes),
        needed=None if best is None else best.needed,
        idle=best is not None and best.idle,
    )


def _list_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    yield from list_votes_above(snapshot)
    yield from list_tally_notes(snapshot)


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    for who in snapshot.members if snapshot.council.head.parents else ():
        for parent, _ in list_delegate_seats(snapshot.service, snapshot.council, who):
            page = f"federation/{format_operation_id(parent.id)}/delegate"
            yield Responsibility(
                who, gettext_noop("You represent us in %(words)s"), page, snapshot.names.council(parent.id)
            )


FEATURE: Final = Feature(
    list_items=_list_items,
    list_notes=_list_notes,
    list_responsibilities=_list_responsibilities,
    item_kinds={
        "instruct": ItemKind(
            4,
            gettext_noop("%(words)s is voting on this %(until)s. What should we say there?"),
            ("answer",),
            "question/{id}",
            "moot mandate instruct {id} {how}",
        ),
        "instruct-by-vote": ItemKind(
            4, ASKS_US, ("answer",), "question/{id}", "moot mandate instruct --vote {id} {how}"
        ),
        "endorse": ItemKind(
            4,
            gettext_noop(
                "%(words)s decided this. Do we agree? We can answer %(until)s. If enough councils agree, it can come into force here too."
            ),
            ("answer",),
            "question/{id}",
            "moot endorse {id} {how}",
        ),
        "unseen": ItemKind(
            6,
            gettext_noop(
                "%(words)s is voting on this %(until)s, and no one sees the votes before the end. So we cannot say how to vote: our delegate decides alone."
            ),
            ("look",),
            "question/{id}",
            "moot mandate check",
        ),
        "ask": ItemKind(
            4,
            gettext_noop(
                "We decided this, but no one has asked the councils that have to agree before it comes into force."
            ),
            ("ask-councils",),
            "question/{id}",
            "moot endorse ask {id} --in 7d",
        ),
        "speaker": ItemKind(
            5, _NOT_REPRESENTED, ("look",), "federation/{id}/delegate", "moot mandate give me", falls_due=True
        ),
        "application": ItemKind(6, "%(words)s", ("look",), "together/{id}", "moot seat list"),
        "joining": ItemKind(5, _NOT_REPRESENTED, ("look",), "together/{id}", "moot mandate give me"),
    },
    undo_operations={"motion.move": "motion.withdraw", "motion.assent": "motion.withdraw"},
)
