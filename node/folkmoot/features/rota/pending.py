"""Remind members of their shifts today, and ask them to take shifts that need someone."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Final

from folkmoot.features.rota.queries import (
    count_needed_shifts,
    list_changed_shifts,
    list_open_shifts,
    list_possible_shifts,
    list_proposed_lists,
    select_requested_shifts,
)
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    QuickAnswer,
    Responsibility,
)
from folkmoot.views.queries.news_times import find_last_arrived, get_arrival
from folkmoot_protocol.council.household.rota import RotaOperation, Shift
from folkmoot_protocol.council.household.rota_lists import get_shift_list_period
from folkmoot_protocol.council.operations.rota import ShiftList
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_WEEK: Final = 7 * DAY_MS
"""The time for which a change of the person who does a shift is announced, in ms."""
_MAX_NAMED: Final = 3
"""The maximum number of shifts that are named in a request to take over shifts. The earliest ones are named."""
_SEVERAL_OFFERS_TEXT: Final = gettext_noop("Several of us are looking for someone to take over: %(words)s.")


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    yield from _list_outdated_proposals(snapshot)
    upcoming = _list_upcoming_shifts(snapshot)
    if not upcoming:
        return
    for member in sorted(snapshot.members):
        yield from _list_member_items(snapshot, upcoming, member)
    for list_id in {shift.of: None for shift in upcoming}:
        yield _build_list_item(snapshot, list_id, [shift for shift in upcoming if shift.of == list_id])
    for kind, recipient, shift, operation in list_changed_shifts(council, upcoming):
        taken = shift.taken[1] if shift.taken else operation
        cause = find_last_arrived(snapshot.service, council, (operation.id, taken.id))
        if not snapshot.has_passed(get_arrival(snapshot.service, council, cause) + _WEEK):
            request = ActionRequest(
                kind, [recipient], council.time_of(cause), shift.who, _format_shift(snapshot, shift), fresh=True
            )
            yield PendingItem(format_operation_id(operation.id), (request,), until=operation.time + _WEEK)


def _list_upcoming_shifts(snapshot: CouncilSnapshot) -> list[Shift]:
    return (
        list_open_shifts(snapshot.service, snapshot.council, snapshot.day) if snapshot.council.rota.operations else []
    )


def _build_list_item(snapshot: CouncilSnapshot, list_id: bytes, upcoming: list[Shift]) -> PendingItem:
    """Return a `PendingItem` that says which members can swap or take shifts in an adopted list of shifts.

    Members with a shift in the list can look for a replacement. Others can take shifts that are free or offered.

    upcoming: the list's upcoming shifts.
    """
    holders = (
        frozenset(shift.who for shift in upcoming if shift.who is not None and shift.offer is None) & snapshot.members
    )
    offered = [shift for shift in upcoming if shift.offer is not None]
    free = [shift for shift in upcoming if shift.offer is None and shift.who not in snapshot.members]
    takers = frozenset(who for who in snapshot.members if any(who not in shift.team for shift in free))
    if offered:
        # Members who offered a shift can still do it themselves.
        offerers = frozenset(shift.who for shift in offered if shift.who is not None)
        takers |= snapshot.members & (
            offerers
            | {who for who in snapshot.members if list_possible_shifts(snapshot.council, Membership(who), offered)}
        )
    can = {"rota.swap": holders, "rota.take": takers}
    return PendingItem(format_operation_id(list_id), can=can, is_optional=True)


def _list_member_items(snapshot: CouncilSnapshot, upcoming: list[Shift], member: bytes) -> Iterator[PendingItem]:
    """Yield reminders for a member: their own shifts today, and free or offered shifts that they could take.

    upcoming: the upcoming shifts of all members.
    """
    own = [shift for shift in upcoming if shift.day == snapshot.day and shift.who == member]
    if own:
        words = snapshot.names.language.format_list([shift.task for shift in own])
        request = ActionRequest("shift", [member], day_start(snapshot.day.isoformat(), snapshot.zone), words=words)
        yield PendingItem(
            format_operation_id(own[0].of),
            (request,),
            until=snapshot.valid_until,
            can={"rota.swap": frozenset({member})},
        )
    needed = select_requested_shifts(snapshot.council, Membership(member), upcoming, snapshot.day)
    for kind, shifts in (
        ("swap", [shift for shift in needed if shift.offer]),
        ("free", [shift for shift in needed if not shift.offer]),
    ):
        if not shifts:
            continue
        words = snapshot.names.language.format_list([_format_shift(snapshot, shift) for shift in shifts[:_MAX_NAMED]])
        offers = [shift.offer for shift in shifts if shift.offer]
        if offers:
            last_offer = max(offers, key=lambda offer: (offer.time, offer.id))
            id = last_offer.id
            undoable = {"rota.swap": snapshot.members & {last_offer.author}}
            if all(offer.author == last_offer.author for offer in offers):
                request = ActionRequest(kind, [member], last_offer.time, by=last_offer.author, words=words)
            else:
                request = ActionRequest(kind, [member], last_offer.time, words=words, says=_SEVERAL_OFFERS_TEXT)
        else:
            id = shifts[0].of
            undoable = {}
            request = ActionRequest(kind, [member], words=words)
        until = day_start((shifts[0].day + timedelta(days=1)).isoformat(), snapshot.zone)
        can = {"rota.take": frozenset({member})}
        yield PendingItem(format_operation_id(id), (request,), until=until, can=can, undoable=undoable)


def _list_outdated_proposals(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield a request to redo each proposed list of shifts that includes people who have left the council.

    The request goes to the list's author, or to all members if the author has left too.
    """
    for operation, body in _list_current_proposals(snapshot):
        former_members = [Membership(who) for who, _ in body.people if who not in snapshot.members]
        first, last = get_shift_list_period(body)
        # If the tasks have been removed in the meantime, a new list would be empty.
        if former_members and any(count_needed_shifts(snapshot.council, first, (last - first).days + 1).values()):
            recipients = snapshot.members & {operation.author} or snapshot.members
            names = snapshot.names.language.format_list(
                [snapshot.names.person(member).name for member in former_members]
            )
            id = format_operation_id(snapshot.council.discussion.proposal_of[body.on])
            yield PendingItem(
                id,
                (ActionRequest("relist", recipients, operation.time, operation.author, names),),
                can={"rota.list": snapshot.members},
            )


def _list_current_proposals(snapshot: CouncilSnapshot) -> list[tuple[RotaOperation, ShiftList]]:
    """Return the proposed lists of shifts that are not decided yet.

    If several have the same days, return only the latest.
    """
    latest = {
        get_shift_list_period(body): (operation, body) for operation, body in list_proposed_lists(snapshot.council)
    }
    return [proposal for (_, end), proposal in latest.items() if end >= snapshot.day]


def _format_shift(snapshot: CouncilSnapshot, shift: Shift) -> str:
    return f"{shift.task} ({snapshot.names.language.format_weekday_date(shift.day.isoformat(), snapshot.now)})"


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    for shift in _list_upcoming_shifts(snapshot):
        if shift.who is not None:
            decline = QuickAnswer(
                gettext_noop("I can’t make it"), "rota.swap", {"list": shift.of, "shift": shift.number}, (shift.of,)
            )
            template = gettext_noop("This is your shift: %(words)s")
            answers = () if shift.offer else (decline,)
            yield Responsibility(shift.who, template, "rota", shift.task, shift.day.isoformat(), answers=answers)
    for _, body in _list_current_proposals(snapshot):
        proposal = snapshot.council.discussion.proposals[snapshot.council.discussion.proposal_of[body.on]]
        title = proposal_title(snapshot.service, snapshot.council, proposal) or ""
        page = f"p/{format_operation_id(proposal.id)}"
        for who, _ in body.people:
            yield Responsibility(
                who, gettext_noop("You have shifts in a rota that we have not agreed on yet: %(words)s"), page, title
            )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_responsibilities=_list_responsibilities,
        item_kinds={
            "relist": ItemKind(
                6,
                gettext_noop("This rota has shifts for someone who has left: %(words)s. Make a new one."),
                ("look",),
                "rota/next",
                "moot rota propose",
                shown_on_page=True,
            ),
            "shift": ItemKind(
                6, gettext_noop("Your shift today: %(words)s."), ("look",), "rota", "moot rota list", section="day"
            ),
            "swap": ItemKind(
                6,
                gettext_noop("%(name)s is looking for someone to take over: %(words)s."),
                ("look",),
                "rota",
                "moot rota list",
            ),
            "free": ItemKind(
                6,
                gettext_noop("No one is down for this yet: %(words)s. Can you do it?"),
                ("look",),
                "rota",
                "moot rota list",
            ),
            "taken": ItemKind(
                6, gettext_noop("%(name)s is taking over from you: %(words)s."), ("look",), "rota", "moot rota list"
            ),
            "late": ItemKind(
                6,
                gettext_noop("You wanted to take this on, but %(name)s was first: %(words)s."),
                ("look",),
                "rota",
                "moot rota list",
            ),
        },
        undo_operations={
            "rota.list": "proposal.withdraw",
            "rota.swap": "rota.take",
            "rota.take": "rota.swap",
            "rota.task": "rota.task",
        },
    )
)
