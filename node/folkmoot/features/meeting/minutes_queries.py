"""Build the minutes of a meeting from the notes that members wrote and the decisions made during it.

The decisions are taken from the council's log, so that no one can record them incorrectly.
"""

from collections.abc import Iterator
from typing import Final, cast

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.meeting.queries import MAX_DURATION, build_meeting_line, find_topic_title, ignore_mistaken_start
from folkmoot.features.meeting.schemas import AttestAnswer, HoldAnswer, MinutesAnswer, NoteAnswer, TopicAnswer
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.meetings import Meeting, MeetingOperation, compute_minutes_digest
from folkmoot_protocol.council.operations.annotations import Hide, Undertake
from folkmoot_protocol.council.operations.meetings import Attest, Hold, Note
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_EXTRA_GRACE: Final = 60_000
"""The time after a meeting, in ms, in which a decision still belongs to its minutes.

The charter's `grace`, the time that tellers wait for each other, is added to it.

The last signatures with which people in a meeting agree to something may only be counted after its end. What is
only proposed after the end stays out.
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
    decided = [
        decision
        for decision in reversed(list_decisions(service, council, line.begun, until=until))
        if decision.time <= end or council.time_of(parse_operation_id(decision.on or decision.id)) <= end
    ]
    held = None if meeting.held is None else meeting.held.id
    attests = [operation for operation in meeting.attests if cast("Attest", operation.body).held == held]
    informed = _list_informed(council, attests, list(_list_sources(council, meeting, decided)))
    return MinutesAnswer(
        begun=line.begun,
        ended=line.ended,
        held=None if meeting.held is None else _build_hold(names, meeting.held),
        roll=len(council.branch.links[epoch].members),
        decided=decided,
        topics=_build_topics(service, council, names, meeting.notes),
        attests=[
            AttestAnswer(
                who=names.person(operation.author),
                since=cast("Attest", operation.body).saw != digest or operation not in informed,
            )
            for operation in attests
        ],
        others=[_build_hold(names, other) for other in meeting.others],
        saw=digest.hex(),
    )


def _list_sources(council: Council, meeting: Meeting, decided: list[DecidedAnswer]) -> Iterator[set[bytes]]:
    """Yield the operations behind what the minutes show, apart from the notes that a confirmation's digest covers.

    Each set stands for one fact, which any of its operations makes known.
    """
    texts = {note.id for note in meeting.notes}
    texts.update(filter(None, (cast("Note", note.body).about for note in meeting.notes)))
    if meeting.where is not None:
        yield {meeting.where[0]}
        texts.add(meeting.where[0])
    for text in texts:
        yield from ({erasure} for erasure in council.discussion.erasures.get(text, ()))
    for note in meeting.notes:
        yield from ({one.id} for one in council.annotations.about(note.id) if isinstance(one.body, Hide))
    for decision in decided:
        if decision.sort == "ballot":
            yield set(council.ballot_box.ballots[parse_operation_id(decision.id)].certificates)
        elif decision.epoch is not None:
            yield {council.branch.links[decision.epoch].operation}
        if decision.deed is not None and decision.on is not None:
            annotations = council.annotations.about(*map(parse_operation_id, (decision.id, decision.on)))
            yield from ({one.id} for one in annotations if isinstance(one.body, Undertake))


def _list_informed(
    council: Council, attests: list[MeetingOperation], sources: list[set[bytes]]
) -> list[MeetingOperation]:
    """List the confirmations that build on an operation from each of `sources`, so that their authors could see all."""
    rows = council.dag.rows
    facts = [{rows[id] for id in source} for source in sources]
    confirmations = [rows[attest.id] for attest in attests]
    pasts = council.dag.map_pasts(confirmations, set(confirmations).union(*facts)) if attests else {}
    return [attest for attest in attests if all(fact & pasts[rows[attest.id]] for fact in facts)]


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
