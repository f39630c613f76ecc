"""Reminders for members about tasks that they took on, and about decisions that are due for review.

Members are also asked to respond when the author of a hidden comment wants it to be shown again.
"""

from collections.abc import Iterator
from datetime import date, timedelta
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.pending.feature import (
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.discussion.hidden_comments import list_appeals
from folkmoot.views.queries.motions.assignments import get_assignment, list_assigned_decisions, list_contributors_since
from folkmoot.views.queries.motions.rules_and_tasks import find_subject, is_rule
from folkmoot_protocol.council.operations.annotations import Undertake
from folkmoot_protocol.ids import format_operation_id

REVIEW_PERIOD: Final = timedelta(days=14)
"""For how long members are asked to look at a decision again."""
_NOBODY_ASSIGNED: Final = gettext_noop("What we decided is due, and no one is doing it. Could you?")


def _list_assignments(snapshot: CouncilSnapshot) -> Iterator[tuple[bytes, Undertake, frozenset[bytes]]]:
    """Yield the decisions in force for which members have recorded who carries them out, a deadline or a review date.

    Each is a tuple of the decision's id, the body of the latest operation that records this (`talk.deed`), and the
    current members who carry it out.
    """
    for decision in list_assigned_decisions(snapshot.council):
        assignment = get_assignment(snapshot.council, decision)
        body = Undertake(decision) if assignment.word is None else assignment.word.body
        if isinstance(body, Undertake) and (assignment.people or assignment.word is not None):
            yield decision, body, snapshot.members & set(assignment.people)


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for decision, body, people in _list_assignments(snapshot):
        is_task = not is_rule(snapshot.council, find_subject(snapshot.council, decision))
        if is_task and body.by is not None and body.stands != "done" and date.fromisoformat(body.by) <= snapshot.day:
            request = ActionRequest(
                "deed",
                people or snapshot.members,
                _get_day_start(snapshot, body.by),
                says=None if people else _NOBODY_ASSIGNED,
            )
            yield _build_decision_item(snapshot, decision)._replace(requests=(request,))
        if body.again is not None and snapshot.day - REVIEW_PERIOD < date.fromisoformat(body.again) <= snapshot.day:
            time = _get_day_start(snapshot, body.again)
            contributors = list_contributors_since(snapshot.council, decision, time)
            if awaited := snapshot.members - contributors:
                yield _build_decision_item(snapshot, decision)._replace(
                    requests=(ActionRequest("again", awaited, time),), answered=contributors
                )
    for appeal, answered in list_appeals(snapshot.council):
        if awaited := snapshot.members - answered:  # Once all have answered, the majority's choice stands.
            request = ActionRequest("folded", awaited, appeal.time, appeal.author)
            yield PendingItem(
                format_operation_id(appeal.body.on),
                (request,),
                can={"talk.hide": snapshot.members - {appeal.author}},
                answered=answered,
            )


def _get_day_start(snapshot: CouncilSnapshot, day: str) -> int:
    return day_start(day, snapshot.zone)


def _build_decision_item(snapshot: CouncilSnapshot, decision: bytes) -> PendingItem:
    """Build the pending item for a decision that someone has to carry out.

    Any member can volunteer for it or report progress, and can amend it if it is a text.
    """
    service = snapshot.service
    council = snapshot.council
    ballot = council.ballot_box.ballots.get(decision)
    if ballot is not None:
        can = {"talk.deed": snapshot.members}
        return PendingItem(format_operation_id(decision), title=find_ballot_title(service, council, ballot), can=can)
    proposal = council.discussion.proposals[council.discussion.proposal_of[decision]]
    title = proposal_title(service, council, proposal, proposal.versions[decision])
    return PendingItem(
        format_operation_id(proposal.id),
        title=title,
        can=dict.fromkeys(("talk.deed", "proposal.amend"), snapshot.members),
    )


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    for decision, body, people in _list_assignments(snapshot):
        is_done = body.stands == "done" or is_rule(snapshot.council, find_subject(snapshot.council, decision))
        for who in () if is_done else people:
            item = _build_decision_item(snapshot, decision)
            yield Responsibility(
                who, gettext_noop("You took this on: %(words)s"), f"p/{item.id}", item.title or "", body.by
            )


FEATURE: Final = Feature(
    list_items=_list_items,
    list_responsibilities=_list_responsibilities,
    item_kinds={
        "deed": ItemKind(
            6,
            gettext_noop("You took this on, and it is due. How is it going?"),
            ("tell",),
            "",
            "moot deed {id} --stands done | going | stuck",
        ),
        "again": ItemKind(
            6,
            gettext_noop("We wanted to look at this again. Is it still right?"),
            ("say", "propose-else"),
            "",
            "moot show {id}",
        ),
        "folded": ItemKind(
            7,
            gettext_noop("%(name)s asks for their hidden comment to be shown again. Should it be?"),
            ("show", "keep-folded"),
            "w/{id}",
            "moot hide {id} --show",
        ),
    },
    undo_operations={"talk.deed": "talk.deed", "talk.hide": "talk.hide"},
)
