"""Ask members once about a yes-or-no vote that tellers pass down, or only tell them of it."""

from collections.abc import Iterator

from folkmoot.views.pending.feature import NO_MEMBERS, ActionRequest, AnswerNote, CouncilSnapshot, PendingItem
from folkmoot.views.pending.list_questions import ASKS_US
from folkmoot.views.queries.federation.answer_tallies import list_leading, list_tier_voters
from folkmoot.views.queries.federation.instructions import list_proposed_instructions
from folkmoot.views.queries.federation.passed_progress import describe_lack_of_force
from folkmoot.views.queries.federation.passed_questions import PassedQuestion, list_passed_questions
from folkmoot.views.queries.federation.tier_ballots import list_supporters
from folkmoot.views.queries.federation.unasked_votes import is_left_until_endorsement
from folkmoot_protocol.ids import format_operation_id


def list_passed_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield one item for each such vote while an answer to it can count."""
    for question in list_passed_questions(snapshot.service, snapshot.council):
        if not question.is_open or question.middle.head.forming or snapshot.has_voting_ended(question):
            continue
        snapshot.has_vote_ended(question.deadline)  # Latecomers then get a later one.
        request = _ask_delegates(question) if question.is_by_vote else _ask_members(question)
        yield PendingItem(
            format_operation_id(question.id),
            (request._replace(time=question.time, words=question.asker),),
            question.title,
            question.deadline,
            latest_end=question.latest_end,
            is_optional=True,
            how=" | ".join(question.key_check.list_allowed(question.choices)),
        )


def _ask_delegates(question: PassedQuestion) -> ActionRequest:
    return ActionRequest("instruct-by-vote", question.voters - list_tier_voters(list_leading(question.ballots)))


def _ask_members(question: PassedQuestion) -> ActionRequest:
    home = question.home
    proposed = list_proposed_instructions(home, question.id, question.parent)
    is_met = any(len(one.yes) >= one.needed and not one.idle for one in proposed)
    is_decided = question.instruction is not None and not proposed
    asked = question.voters - list_supporters(home, question.id)
    if is_met or is_decided or home.head.forming or is_left_until_endorsement(question):
        asked = NO_MEMBERS
    return ActionRequest("instruct", asked, says=ASKS_US)


def list_passed_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    """Yield a line that needs no answer for each such vote about which a commune's members are not asked."""
    language = snapshot.names.language
    for question in list_passed_questions(snapshot.service, snapshot.council):
        if not question.running or snapshot.has_voting_ended(question):
            continue
        if question.has_vote and not is_left_until_endorsement(question):
            continue
        can_answer = snapshot.me in question.voters
        words = language.gettext("The delegates of %(council)s are voting on this.", council=question.asker)
        caveat = describe_lack_of_force(snapshot.service, snapshot.council, question.id)
        id = format_operation_id(question.id)
        yield AnswerNote(
            id,
            question.title,
            f"{words} {caveat}" if caveat else words,
            f"question/{id}",
            can_change=False,
            link=language.gettext("Decide our answer") if can_answer else "",
            is_vote_above=True,
            how=" | ".join(question.key_check.list_allowed(question.choices)) if can_answer else None,
        )
