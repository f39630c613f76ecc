"""Inbox items that ask a middle tier's delegates, and their communes, about a vote one tier further up."""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.pending.ballots import list_allowed_openers
from folkmoot.views.pending.feature import NO_MEMBERS, ActionRequest, CouncilSnapshot, PendingItem
from folkmoot.views.pending.list_questions import ASKS_US
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.refused_yes import describe_possible_answers
from folkmoot.views.queries.federation.answer_windows import find_tier_window
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.list_routes import find_tally_route
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tier_ballots import TierQuestion, list_supporters, list_tier_questions
from folkmoot.views.queries.federation.unasked_votes import is_left_to_tier
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_operation_id

_CONTRARY: Final = gettext_noop("Our delegate is not following our answer to %(words)s. We can insist on it %(until)s.")
_SILENT: Final = gettext_noop("Our answer to %(words)s has not been passed on yet. We can insist on it %(until)s.")
START_REMINDER: Final = gettext_noop(
    "%(words)s asks us, and no delegate has started our vote. Without it, the communes’ answers do not count. Your answer starts it. We can answer %(until)s."
)


def list_tier_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield one item for each such vote while it can be answered, with the deadline of this council."""
    service = snapshot.service
    for question in list_tier_questions(service, snapshot.council):
        window = find_tier_window(snapshot.council, question)
        if window is None or snapshot.has_voting_ended(window):
            continue
        if find_tally_route(service, snapshot.council, question.above) is not None:
            continue  # It also has a way by which its lists count: see `list_question_items`.
        origin = question.origin
        above = question.above
        ask = _ask_delegates if question.middle is snapshot.council else _ask_members
        requests = (*_remind_delegates(snapshot, question, window.members), ask(snapshot, question, window.members))
        time = signed_at(service, origin, above.id)
        yield PendingItem(
            format_operation_id(above.id),
            tuple(one._replace(time=time, words=snapshot.names.council(origin.id)) for one in requests),
            find_ballot_title(service, origin, above),
            window.end,
            latest_end=window.latest_end,
            is_optional=True,
            how=describe_possible_answers(service, origin, above),
        )


def _is_settled(question: TierQuestion) -> bool:
    """Return whether the delegates have decided on an answer, which may wait for the communes."""
    middle = question.middle
    above = question.above
    waiting = (one.effect.ballot for one in middle.head.pending.values() if isinstance(one.effect, Instruct))
    return above.id in waiting or question.instruction is not None


def _remind_delegates(
    snapshot: CouncilSnapshot, question: TierQuestion, voters: frozenset[bytes]
) -> Iterator[ActionRequest]:
    """Urge a delegate to start the vote once her commune has decided, and all of them before members are warned."""
    council = snapshot.council
    if question.middle is not council or question.running or question.instruction is not None:
        return
    asked = voters.intersection(list_allowed_openers(council))
    if not snapshot.has_passed(question.reminder_time):
        communes = {seat: snapshot.service.councils.get(link.council) for seat, link in council.head.seats.items()}
        asked &= {seat for seat, one in communes.items() if one and question.find_commune_answer(one) is not None}
    if asked:
        yield ActionRequest("instruct-by-vote", asked, says=START_REMINDER, urgency=2)


def _ask_delegates(snapshot: CouncilSnapshot, question: TierQuestion, voters: frozenset[bytes]) -> ActionRequest:
    council = snapshot.council
    above = question.above
    if question.running:
        asked = voters - question.list_answered()
    elif _is_settled(question):
        asked = NO_MEMBERS
    else:
        asked = voters.intersection(list_allowed_openers(council)) - list_supporters(council, above.id)
    return ActionRequest("instruct-by-vote", asked)


def _ask_members(snapshot: CouncilSnapshot, question: TierQuestion, voters: frozenset[bytes]) -> ActionRequest:
    home = snapshot.council
    middle = question.middle
    above = question.above
    delegate = find_acting_person(middle, find_seat(middle, home.id), snapshot.now)
    asked = voters - {home.head.persons().get(delegate or b"")}
    if question.list_contrary(home):
        asked -= question.list_insisting(home)
        return ActionRequest("instruct", asked, says=_CONTRARY if question.is_contradicted(home) else _SILENT)
    if (
        snapshot.has_passed(question.communes_deadline)
        or (_is_settled(question) and not question.running)
        or own_instruction(home, middle.id, above.id) is not None
        or is_left_to_tier(home, question)
    ):
        asked = NO_MEMBERS
    return ActionRequest("instruct", asked - list_supporters(home, above.id), says=ASKS_US)
