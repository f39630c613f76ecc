"""Inbox items that ask a delegate to take a member's text up, and tell each of them if the other withdraws."""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.federation.mandates import list_delegate_seats
from folkmoot.views.queries.federation.upward_proposals import list_current_proposals
from folkmoot.views.queries.news_times import NewsTimes
from folkmoot.views.schemas.upward_proposals import UpwardProposalAnswer
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.time_units import DAY_MS

_ASKING_PERIOD: Final = 30 * DAY_MS
"""After this time (ms), a delegate who has read a text is left alone. Members still see that it is not taken up."""
_SUGGESTED: Final = gettext_noop("%(name)s suggests a change to this text of %(words)s, and asks you to take it up.")


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    if not snapshot.council.head.parents:
        return
    times = NewsTimes(snapshot.service, snapshot.now - _ASKING_PERIOD)
    for text in list_current_proposals(snapshot.service, snapshot.council, times.start):
        build = _ask_delegate if text.awaits_delegate else _tell_of_withdrawal
        request = build(snapshot, text, times)
        if request is not None:
            page = f"p/{text.proposal}?text={text.version}"
            yield PendingItem(text.version, (request,), text.title, page=page, is_optional=True, has_own_command=True)


def _list_delegates(snapshot: CouncilSnapshot, text: UpwardProposalAnswer) -> list[bytes]:
    parent = parse_operation_id(text.parent)
    return [
        who
        for who in snapshot.members
        for above, _ in list_delegate_seats(snapshot.service, snapshot.council, who)
        if above.id == parent
    ]


def _ask_delegate(snapshot: CouncilSnapshot, text: UpwardProposalAnswer, times: NewsTimes) -> ActionRequest:
    is_old = snapshot.has_passed(times.get_time(text.time) + _ASKING_PERIOD)
    delegates = _list_delegates(snapshot, text)
    says = _SUGGESTED if text.amends else None
    return ActionRequest("take-up", delegates, text.time, text.by, text.destination_name, fresh=is_old, says=says)


def _tell_of_withdrawal(
    snapshot: CouncilSnapshot, text: UpwardProposalAnswer, times: NewsTimes
) -> ActionRequest | None:
    """Return the news that either a text or its copy was withdrawn lately. None if both were, or neither."""
    copy = text.last_copy
    if copy is None or (text.withdrawn_at and copy.withdrawn_at):
        return None
    time = text.withdrawn_at or copy.withdrawn_at
    if time is None or snapshot.has_passed(times.get_time(time) + _ASKING_PERIOD):
        return None
    author = snapshot.council.discussion.proposals[parse_operation_id(text.proposal)].author
    if not copy.withdrawn:
        delegates = _list_delegates(snapshot, text)
        return ActionRequest("original-withdrawn", delegates, time, author, copy.council_name, fresh=True)
    proposers: set[bytes] = {author}
    if text.by is not None and text.by.membership is not None:
        proposers.add(parse_operation_id(text.by.membership))
    return ActionRequest("copy-withdrawn", proposers & snapshot.members, time, words=copy.council_name, fresh=True)


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "take-up": ItemKind(
            5, gettext_noop("%(name)s asks you to take this up to %(words)s."), ("look",), "", "moot propose --up {id}"
        ),
        "original-withdrawn": ItemKind(
            7,
            gettext_noop("%(name)s withdrew this, but its copy in %(words)s is not withdrawn."),
            ("look",),
            "",
            "moot show {id}",
        ),
        "copy-withdrawn": ItemKind(
            7, gettext_noop("This was taken up to %(words)s, and withdrawn there."), ("look",), "", "moot show {id}"
        ),
    },
)
