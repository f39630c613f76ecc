"""Inbox items for the votes above that members answer with lists, which a tally passes on.

Members are asked until the closing time. A delegate is only asked where they send nothing.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    AnswerNote,
    CouncilSnapshot,
    MemberSet,
    PendingItem,
)
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.refused_yes import describe_possible_answers
from folkmoot.views.queries.federation.answer_windows import AnswerWindow, find_answer_window
from folkmoot.views.queries.federation.instructions import list_proposed_instructions, own_instruction
from folkmoot.views.queries.federation.list_routes import (
    ListRoute,
    find_tally_route,
    list_running_routes,
    list_tally_steps,
)
from folkmoot.views.queries.federation.tally_standing import (
    build_tally_standing,
    compute_fallback_time,
    find_tally_state,
    is_tally_expected,
    map_parts,
)
from folkmoot_protocol.council.epoch.recounts import count_fewest_parts
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

URGENT: Final = 2
"""The urgency at which a phone is notified at once."""
ASKS_US: Final = gettext_noop("%(words)s asks us. We can answer %(until)s.")
ANSWER_DISPUTED: Final = gettext_noop(
    "Some of us would answer %(words)s differently. We can change it %(until)s. What do you think?"
)
_TOO_FEW: Final = gettext_noop(
    "Too few of us have answered %(words)s. Answering closes as soon as enough have, and is only possible %(until)s."
)
FALLBACK: Final = gettext_noop(
    "Your answer counts unless enough of the members whom you represent answer. You can answer %(until)s."
)


def list_question_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield one item for each such vote while it can be answered, with the deadline of this council."""
    service = snapshot.service
    for route in list_running_routes(service, snapshot.council):
        snapshot.has_passed(route.closing)
        window = find_answer_window(service, snapshot.council, route.ballot)
        if window is None or window.route is None or snapshot.has_voting_ended(window):
            continue
        answered = frozenset[bytes]().union(*_list_supporters(route))
        request = _build_request(snapshot, route, window, answered)
        time = signed_at(service, route.origin, route.ballot.id)
        yield PendingItem(
            format_operation_id(route.ballot.id),
            (request._replace(time=time, words=snapshot.names.council(route.origin.id)),),
            find_ballot_title(service, route.origin, route.ballot),
            window.end,
            can={"motion.assent": window.members},
            answered=answered,
            how=describe_possible_answers(service, route.origin, route.ballot),
            is_optional=not request.members,
            latest_end=window.latest_end,
        )


def _list_supporters(route: ListRoute) -> list[MemberSet]:
    """List the members who give each answer, in groups."""
    home = route.home
    if home.charter.behaviour.answers_lead:
        return [frozenset(group) for group in home.count_answers(*route.key).groups.values()]
    return [one.yes for one in list_proposed_instructions(home, route.ballot.id, route.parents[0].id)]


def _build_request(
    snapshot: CouncilSnapshot, route: ListRoute, window: AnswerWindow, answered: MemberSet
) -> ActionRequest:
    home = snapshot.council
    silent = NO_MEMBERS if home.head.forming else window.members - answered
    state = find_tally_state(snapshot.service, route) if route.is_tallied else None
    if state in (None, "decided") and own_instruction(home, *route.key) is not None:
        return ActionRequest("instruct", silent if answered else NO_MEMBERS, says=ANSWER_DISPUTED)
    if home.head.seats:
        urgency = URGENT if snapshot.has_passed(route.closing) else None  # The next daily notification can be too late.
        return ActionRequest("instruct", _select_delegates(snapshot, route, silent), says=FALLBACK, urgency=urgency)
    if state == "short" and count_fewest_parts(home.coming()) <= len(snapshot.voters):
        return ActionRequest("instruct", silent, says=_TOO_FEW)
    return ActionRequest("instruct", NO_MEMBERS if state == "due" else silent, says=ASKS_US)


def _select_delegates(snapshot: CouncilSnapshot, route: ListRoute, silent: MemberSet) -> MemberSet:
    """Return those of a middle tier's `silent` members for whom no council below answers."""
    seats = snapshot.council.head.seats
    unanswered = silent - map_parts(route).keys()
    children = {who: seats[who].council for who in unanswered if who in seats}
    for child in children.values():
        expire_at_fallback(snapshot, child, route.ballot)
    service = snapshot.service
    return unanswered - {who for who, child in children.items() if is_delegate_spared(service, child, route.ballot)}


def is_delegate_spared(service: CouncilSource, child: bytes, ballot: Ballot) -> bool:
    """Return whether a council's delegate need not answer a ballot above now, since its members are expected to."""
    route = _find_route(service, child, ballot)
    return route is not None and is_tally_expected(service, route)


def is_delegate_fallback(service: CouncilSource, child: bytes, ballot: Ballot) -> bool:
    """Return whether a tally of a council's members would take the place of its delegate's vote in a ballot above."""
    return _find_route(service, child, ballot) is not None


def expire_at_fallback(snapshot: CouncilSnapshot, child: bytes, ballot: Ballot) -> None:
    """Keep the snapshot from outlasting the result of `is_delegate_spared`."""
    if (route := _find_route(snapshot.service, child, ballot)) is not None:
        snapshot.has_passed(compute_fallback_time(route))


def _find_route(service: CouncilSource, child: bytes, ballot: Ballot) -> ListRoute | None:
    home = service.councils.get(child)
    return None if home is None else find_tally_route(service, home, ballot)


def list_tally_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    """Tell a member who has answered whether she is in the recorded tally, until the vote has been counted."""
    service = snapshot.service
    for route in list_running_routes(service, snapshot.council):
        if not route.is_tallied or not snapshot.has_passed(route.closing):
            continue
        for step in list_tally_steps(service, route):
            snapshot.has_passed(compute_fallback_time(step))  # The summary then names a tier with too few answers.
        tally = build_tally_standing(service, route, snapshot.me)
        if tally.own in ("counted", "earlier", "left out"):
            id = format_operation_id(route.ballot.id)
            title = find_ballot_title(service, route.origin, route.ballot)
            yield AnswerNote(id, title, f"{tally.summary} {tally.own_words}", f"question/{id}", can_change=False)
