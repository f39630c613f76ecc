"""Build the minutes of a meeting from the notes that members wrote and the decisions made during it.

The decisions are taken from the council's log, so that no one can record them incorrectly.
"""

from typing import Final, cast

from node.engine.councils.visitor_view import CouncilSource
from node.features.meeting.queries import MAX_DURATION, build_meeting_line, find_topic_title, ignore_mistaken_start
from node.features.meeting.schemas import AttestAnswer, HoldAnswer, MinutesAnswer, NoteAnswer, TopicAnswer
from node.views.messages.discussion.attachments import attachment_text
from node.views.messages.people import PeopleNames
from node.views.queries.discussion.hidden_comments import build_hiding_answer
from node.views.queries.motions.decisions import list_decisions
from protocol.council.council import Council
from protocol.council.household.meetings import Meeting, MeetingOperation, compute_minutes_digest
from protocol.council.operations.meetings import Attest, Hold, Note
from protocol.ids import format_operation_id

_EXTRA_GRACE: Final = 60_000
"""The time after a meeting, in ms, in which a decision still belongs to its minutes.

The charter's `grace`, the time that tellers wait for each other, is added to it.

The last signatures with which people in a meeting agree to something may only be counted after its end.
"""


def build_minutes(service: CouncilSource, council: Council, meeting: Meeting, now: int) -> MinutesAnswer | None:
    """Return a meeting's minutes so far, or None if it has not begun.

    They say when it began and ended, what was decided, which notes were taken on each topic, and who confirmed them.
    """
    meeting = ignore_mistaken_start(meeting, now)
    names = PeopleNames(service, council)
    line = build_meeting_line(service, council, meeting, now)
    if line.begun is None:
        return None
    last = meeting.held or meeting.begun[0]
    epoch = council.dag.epoch[council.dag.rows[last.id]]
    end = line.ended or min(now, line.begun + MAX_DURATION)  # The end may not have been recorded.
    until = end + 1000 * council.charters[epoch].durations.grace + _EXTRA_GRACE
    digest = compute_minutes_digest(meeting.notes)
    attests = [(operation, cast("Attest", operation.body)) for operation in meeting.attests]
    return MinutesAnswer(
        begun=line.begun,
        ended=line.ended,
        held=None if meeting.held is None else _build_hold(names, meeting.held),
        roll=len(council.branch.links[epoch].members),
        decided=list(reversed(list_decisions(service, council, line.begun, until=until))),
        topics=_build_topics(service, council, names, meeting.notes),
        attests=[
            AttestAnswer(who=names.person(operation.author), since=body.saw != digest)
            for operation, body in attests
            if meeting.held is not None and body.held == meeting.held.id
        ],
        others=[_build_hold(names, other) for other in meeting.others],
        saw=digest.hex(),
    )


def _build_hold(names: PeopleNames, operation: MeetingOperation) -> HoldAnswer:
    body = cast("Hold", operation.body)
    room, elsewhere = body.people or (None, None)
    return HoldAnswer(
        held=format_operation_id(operation.id),
        by=names.person(operation.author),
        begun=body.begun,
        ended=body.ended or body.begun,
        room=room,
        elsewhere=elsewhere,
    )


def _build_topics(
    service: CouncilSource, council: Council, names: PeopleNames, notes: tuple[MeetingOperation, ...]
) -> list[TopicAnswer]:
    """Group a meeting's notes by topic, in the order in which the topics first came up.

    Notes without a topic come last.
    """
    by_topic: dict[bytes | None, list[NoteAnswer]] = {}
    for operation in notes:
        body = cast("Note", operation.body)
        sentences = by_topic.setdefault(body.about, [])
        if body.text is not None:
            sentences.append(_build_note(service, council, names, operation, body.text))
    by_topic |= {None: by_topic.pop(None)} if None in by_topic else {}
    return [
        TopicAnswer(
            about=None if about is None else format_operation_id(about),
            title=None if about is None else find_topic_title(service, council, names, about),
            notes=sentences,
        )
        for about, sentences in by_topic.items()
    ]


def _build_note(
    service: CouncilSource, council: Council, names: PeopleNames, operation: MeetingOperation, index: int
) -> NoteAnswer:
    return NoteAnswer(
        note=format_operation_id(operation.id),
        text=attachment_text(service, council, operation.id, index),
        erased=index in council.erased(operation.id),
        by=names.person(operation.author),
        time=operation.time,
        folding=build_hiding_answer(service, council, names, operation.id),
    )
