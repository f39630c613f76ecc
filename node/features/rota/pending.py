"""Remind members of their shifts today, and ask them to take shifts that need someone."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Final

from node.api.messages.attachments import proposal_title
from node.features.rota.queries import (
    count_needed_shifts,
    list_changed_shifts,
    list_possible_shifts,
    list_proposed_lists,
    list_requested_shifts,
)
from node.i18n.languages import gettext_noop
from node.parsing.dates import day_start
from node.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    QuickAnswer,
    Responsibility,
)
from protocol.council.household.rota import RotaOperation, Shift
from protocol.council.household.rota_lists import get_shift_list_period, list_shifts
from protocol.council.operations.rota import ShiftList
from protocol.ids import Membership, format_operation_id

_WEEK: Final = 7 * 86_400_000
"""The time for which a change of the person who does a shift is announced, in ms."""
_MAX_NAMED: Final = 3
"""The largest number of shifts that an item about shifts without a person names. It names the next ones."""
_SEVERAL: Final = gettext_noop("Several of us are looking for someone to take over: %(words)s.")


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    yield from _list_outdated_proposals(snapshot)
    coming = [shift for shift in list_shifts(council) if shift.day >= snapshot.day] if council.rota.said else []
    if not coming:
        return
    for who in sorted(snapshot.members):
        yield from _list_member_items(snapshot, coming, who)
    for of in {shift.of: None for shift in coming}:
        yield _build_list_item(snapshot, of, [shift for shift in coming if shift.of == of])
    for kind, whom, shift, said in list_changed_shifts(council, coming):
        if not snapshot.has_passed(said.time + _WEEK):
            ask = ActionRequest(kind, [whom], said.time, shift.who, _format_shift(snapshot, shift), fresh=True)
            yield PendingItem(format_operation_id(said.id), (ask,), until=said.time + _WEEK)


def _build_list_item(snapshot: CouncilSnapshot, list_id: bytes, upcoming: list[Shift]) -> PendingItem:
    """Return a `PendingItem` that says which members can swap or take shifts in an adopted list of shifts.

    Members with a shift in the list can look for a replacement. Others can take shifts that are free or offered.

    upcoming: the list's upcoming shifts.
    """
    has = frozenset(shift.who for shift in upcoming if shift.who is not None and shift.offer is None) & snapshot.members
    offered = [shift for shift in upcoming if shift.offer is not None]
    able = (
        snapshot.members
        if any(shift.offer is None and shift.who not in snapshot.members for shift in upcoming)
        else NO_MEMBERS
    )
    if offered and not able:
        own = frozenset(shift.who for shift in offered if shift.who is not None)  # they can still do it themselves
        able = snapshot.members & (
            own | {who for who in snapshot.members if list_possible_shifts(snapshot.council, Membership(who), offered)}
        )
    can = {"rota.swap": has, "rota.take": able}
    return PendingItem(format_operation_id(list_id), can=can, is_optional=True)


def _list_member_items(snapshot: CouncilSnapshot, coming: list[Shift], who: bytes) -> Iterator[PendingItem]:
    """Yield reminders for the member `who`: their own shifts today, and free or offered shifts that they could take.

    coming: the upcoming shifts of all members.
    """
    own = [shift for shift in coming if shift.day == snapshot.day and shift.who == who]
    if own:
        words = snapshot.names.language.format_list([shift.task for shift in own])
        ask = ActionRequest("shift", [who], day_start(snapshot.day.isoformat(), snapshot.zone), words=words)
        yield PendingItem(
            format_operation_id(own[0].of), (ask,), until=snapshot.valid_until, can={"rota.swap": frozenset({who})}
        )
    needed = list_requested_shifts(snapshot.council, Membership(who), snapshot.day)
    for sort, some in (
        ("swap", [shift for shift in needed if shift.offer]),
        ("free", [shift for shift in needed if not shift.offer]),
    ):
        if some:
            last = max(
                (shift.offer for shift in some if shift.offer), key=lambda said: (said.time, said.id), default=None
            )
            one_asks = last is not None and len({shift.offer.author for shift in some if shift.offer}) == 1
            words = snapshot.names.language.format_list([_format_shift(snapshot, shift) for shift in some[:_MAX_NAMED]])
            ask = ActionRequest(
                sort, [who], last.time if last else 0, last.author if last and one_asks else None, words
            )
            says = _SEVERAL if last is not None and not one_asks else None
            id = some[0].of if last is None else last.id
            back = {} if last is None else {"rota.swap": snapshot.members & {last.author}}
            until = day_start((some[0].day + timedelta(days=1)).isoformat(), snapshot.zone)
            can = {"rota.take": frozenset({who})}
            yield PendingItem(format_operation_id(id), (ask._replace(says=says),), until=until, can=can, undoable=back)


def _list_outdated_proposals(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield a request to redo each proposed list of shifts that includes people who have left the council.

    The request goes to the list's author, or to all members if the author has left too.
    """
    for said, body in _list_current_proposals(snapshot):
        gone = [Membership(who) for who, _ in body.people if who not in snapshot.members]
        first, last = get_shift_list_period(body)
        # If the tasks were removed since, a new list would be empty.
        if gone and any(count_needed_shifts(snapshot.council, first, (last - first).days + 1).values()):
            whom = snapshot.members & {said.author} or snapshot.members
            words = snapshot.names.language.format_list([snapshot.names.person(member).name for member in gone])
            id = format_operation_id(snapshot.council.talk.proposal_of[body.on])
            yield PendingItem(
                id, (ActionRequest("relist", whom, said.time, said.author, words),), can={"rota.list": snapshot.members}
            )


def _list_current_proposals(snapshot: CouncilSnapshot) -> list[tuple[RotaOperation, ShiftList]]:
    """Return the proposed lists of shifts that are not decided yet.

    If several have the same days, return only the latest.
    """
    last = {get_shift_list_period(body): (said, body) for said, body in list_proposed_lists(snapshot.council)}
    return [one for (_, end), one in last.items() if end >= snapshot.day]


def _format_shift(snapshot: CouncilSnapshot, shift: Shift) -> str:
    return f"{shift.task} ({snapshot.names.language.format_weekday_date(shift.day.isoformat(), snapshot.now)})"


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    for shift in list_shifts(snapshot.council) if snapshot.council.rota.said else ():
        if shift.day >= snapshot.day and shift.who is not None:
            cannot = QuickAnswer(
                gettext_noop("I can’t make it"), "rota.swap", {"list": shift.of, "shift": shift.number}, (shift.of,)
            )
            mine, answers = gettext_noop("This is your shift: %(words)s"), () if shift.offer else (cannot,)
            yield Responsibility(shift.who, mine, "rota", shift.task, shift.day.isoformat(), answers=answers)
    for _, body in _list_current_proposals(snapshot):
        proposal = snapshot.council.talk.proposals[snapshot.council.talk.proposal_of[body.on]]
        called, page = (
            proposal_title(snapshot.service, snapshot.council, proposal) or "",
            f"p/{format_operation_id(proposal.id)}",
        )
        for who, _ in body.people:
            yield Responsibility(
                who, gettext_noop("You have shifts in a rota that we have not agreed on yet: %(words)s"), page, called
            )


FEATURE: Final = Feature(
    list_items=_list_pending_items,
    list_responsibilities=_list_responsibilities,
    item_kinds={
        "relist": ItemKind(6, gettext_noop("This rota has shifts for someone who has left: %(words)s. Make a new one."), ("look",), "rota/next", "moot rota propose", shown_on_page=True),
        "shift": ItemKind(6, gettext_noop("Your shift today: %(words)s."), ("look",), "rota", "moot rota list", section="day"),
        "swap": ItemKind(6, gettext_noop("%(name)s is looking for someone to take over: %(words)s."), ("look",), "rota", "moot rota list"),
        "free": ItemKind(6, gettext_noop("No one is down for this yet: %(words)s. Can you do it?"), ("look",), "rota", "moot rota list"),
        "taken": ItemKind(6, gettext_noop("%(name)s is taking over from you: %(words)s."), ("look",), "rota", "moot rota list"),
        "late": ItemKind(6, gettext_noop("You wanted to take this on, but %(name)s was first: %(words)s."), ("look",), "rota", "moot rota list"),
    },
    undo_operations={"rota.list": "proposal.withdraw", "rota.swap": "rota.take", "rota.take": "rota.swap", "rota.task": "rota.task"},
)  # fmt: skip
