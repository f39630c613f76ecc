"""Show whether a decision is a rule or something to do, who carries it out, and what the reader has to do about it."""

from typing import Final, NamedTuple

from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.motions.assignments import describe_assignment, describe_review
from folkmoot.views.messages.motions.frozen_labels import find_rule_label
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.reader_context import StatusText
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.motions.rules_and_tasks import find_subject, get_author
from folkmoot.views.schemas.annotations import UndertakingAnswer
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id

_DUE_KINDS: Final = ("deed", "again")


class DecisionKind(NamedTuple):
    """The classification of a proposal or ballot as either a permanent rule or a one-off task.

    rule: True for a rule, False for a task, None if no one has classified it.
    subject: the id to name in a `talk.rule` operation, which changes the classification.
    can_change: whether the reader can change `rule`. If the author of the proposal or ballot has set it, only the
        author can. No one can once someone else has agreed or voted with it in place.
    """

    rule: bool | None
    subject: str
    can_change: bool


class AssignmentSection(NamedTuple):
    """The section of a decision's page that shows who carries the decision out, with a form for changing that.

    on: the id of the adopted text version or the ballot. The form's `talk.deed` operations (assignments) refer to it.
    words: a sentence that describes the current assignment.
    told: that assignment, None if there is none.
    """

    on: str
    words: str
    review: str
    """A sentence that says when we look at the decision again. Empty if no one chose a day."""
    told: UndertakingAnswer | None
    mine: bool
    """True if the reader is assigned."""
    others: bool
    """True if others are assigned. Only they can then report how it is going."""
    due: list[StatusText]
    """What the reader has to do about the assignment now, as sentences to show."""
    earliest: str
    """The earliest day on which the form lets members look at the decision again.

    A day that was chosen before stays valid, since the form could not be sent otherwise.
    """


def build_decision_kind(visit: Visit, decision: bytes) -> DecisionKind:
    """Return whether a decision is a permanent rule or a one-off task, and whether the reader can change that.

    decision: the id of a text's version or of a ballot.
    """
    subject = find_subject(visit.council, decision)
    author = get_author(visit.council, subject)
    label = find_rule_label(visit.council, subject)
    return DecisionKind(
        label.rule,
        format_operation_id(subject),
        not label.is_frozen and (label.rule is None or author == visit.me or label.author != author),
    )


def build_assignment_section(
    visit: Visit, page: str, on: str, assignment: UndertakingAnswer | None
) -> AssignmentSection:
    """Return what the page of a proposal or a ballot shows about the people who carry it out.

    page: the id of the proposal or ballot.
    on: the version or ballot to which the form's operations refer.
    assignment: who carries it out, as last stated, None if no one has.
    """
    reader = get_reader(visit)
    people = [] if assignment is None else [person.membership for person in assignment.people]
    day = today(reader.now, reader.language.zone).isoformat()
    return AssignmentSection(
        on=on,
        words=describe_assignment(assignment, reader),
        review=describe_review(assignment, reader),
        told=assignment,
        mine=reader.me in people,
        others=any(member != reader.me for member in people),
        due=[
            describe_pending_item(item, reader)
            for item in list_inbox_items(
                visit.service, visit.council, visit.me, zone=reader.language.zone, only=_DUE_KINDS
            )
            if item.id == page
        ],
        earliest=day if assignment is None or assignment.again is None else min(day, assignment.again),
    )
