"""Show each open quick question to the members who have not answered it."""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.quick.queries import list_asked_members
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.discussion.attachments import title_text
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import NO_MEMBERS, ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot_protocol.ids import format_operation_id


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for question in snapshot.council.quick.all():
        if question.back:
            continue
        undoable = {"quick.ask": snapshot.members & {question.by}}
        if snapshot.has_passed(question.until):
            yield PendingItem(format_operation_id(question.id), undoable=undoable, is_optional=True)
            continue
        people, missing = list_asked_members(snapshot.council, question)
        yield PendingItem(
            format_operation_id(question.id),
            (ActionRequest("quick", missing, question.time, question.by),),
            title=title_text(snapshot.service, snapshot.council, question.id, question.asked.title),
            until=question.until,
            can={"quick.say": people, "quick.end": snapshot.members & {question.by} if missing else NO_MEMBERS},
            undoable=undoable,
            answered=people - missing,
            urgent_asker=question.by if missing else None,
            is_optional=not missing,  # The last person to answer can still correct a mistake.
        )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        item_kinds={
            "quick": ItemKind(
                6,
                gettext_noop("%(name)s has a question, open %(until)s."),
                ("look",),
                "quick/{id}",
                "moot hall",
                is_question=True,
            )
        },
        undo_operations={"quick.ask": "quick.end", "quick.say": "quick.say", "quick.end": ""},
    )
)
