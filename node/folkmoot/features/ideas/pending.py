"""Pending items for open idea questions, which are questions to which every member can add ideas.

A question is shown to the members who have not rated any of its ideas.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.ideas.messages import describe_number
from folkmoot.features.ideas.queries import get_last_part, is_withdrawn, list_people, read_state
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.discussion.attachments import title_text
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import NO_MEMBERS, ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    language = snapshot.names.language
    for question in council.ideas.all():
        if is_withdrawn(council, question):
            continue
        id = format_operation_id(question.id)
        undoable = {"topic.ask": snapshot.members & {question.by}}
        if snapshot.has_passed(question.until):  # Ratings that were made offline still count.
            yield PendingItem(id, undoable=undoable, is_optional=True)
            continue
        people = list_people(council)
        can_mark = (
            people
            if any(idea.body.title not in council.erased(idea_id) for idea_id, idea in question.ideas.items())
            else NO_MEMBERS
        )
        can = {"topic.idea": people, "topic.mark": can_mark}
        state = read_state(snapshot.service, council, question)
        waiting = state.list_waiting(is_last_part=snapshot.has_passed(get_last_part(question)))
        summary = f"{describe_number(len(state.entered), language)}, {language.until(question.until, snapshot.now)}"
        yield PendingItem(
            id,
            (ActionRequest("ideas", waiting, question.time, question.by, summary),),
            title=title_text(snapshot.service, council, question.id, question.asked.title),
            until=question.until,
            can={**can, "topic.end": snapshot.members & {question.by}},
            undoable=undoable,
            answered=state.answered - waiting,
            urgent_asker=question.by if waiting and question.until <= question.time + DAY_MS else None,
            is_optional=not waiting,  # Everyone can still add ideas.
        )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        item_kinds={
            "ideas": ItemKind(
                6,
                gettext_noop("%(name)s asks for everyone’s ideas: %(words)s"),
                ("look",),
                "ideas/{id}",
                "moot ideas show {id}",
                is_question=True,
            )
        },
        undo_operations={
            "topic.ask": "topic.end",
            "topic.idea": "talk.erase",
            "topic.mark": "topic.mark",
            "topic.end": "",
        },
    )
)
