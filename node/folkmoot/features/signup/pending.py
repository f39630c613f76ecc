"""Notify members of free places on sign-up lists, and of changes to their own sign-up.

A change stays on the member's home page until they respond, since a place is wasted if its holder is unaware of it.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.signup.messages import name_slot
from folkmoot.features.signup.offer import LoadedSignupList
from folkmoot.features.signup.queries import get_end, list_coming_offers
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot.views.queries.motions.redundant_actions import list_absent_members

_PAGE: Final = "signup/{id}"
_ORGANISER_LEFT: Final = gettext_noop("This is cancelled, because %(name)s has left. It was planned for %(words)s.")


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    people = frozenset(who for who, member in council.head.members.items() if member.seat is None)
    for offer in list_coming_offers(snapshot.service, council, snapshot.day):
        organiser = offer.source.by
        entrants = frozenset(signup.entrant.member for signup in offer.list_signups())
        day = snapshot.names.language.format_weekday_date(offer.day, snapshot.now)
        requests = list(_list_changes(offer, day))
        if offer.state == "open" and offer.free:
            asked = people - offer.source.answered - list_absent_members(council) - {organiser}
            requests += [ActionRequest("signup", asked, offer.source.time, organiser, day)] if asked else []
        can = {"signup.answer": people if offer.state == "open" else entrants}
        if offer.state != "cancelled":
            can["signup.change"] = frozenset({organiser})
        until = get_end(offer, snapshot.zone)
        yield PendingItem(offer.id, tuple(requests), offer.title, until, can, is_optional=not requests)


def _list_changes(offer: LoadedSignupList, day: str) -> Iterator[ActionRequest]:
    """Yield a notice for each member whose status on a sign-up list is not the one that they expect.

    For example, they have moved from the waiting list to a place, or the list was cancelled.

    day: when the offer takes place, as text for the notice.
    """
    organiser = offer.source.by
    has_left = offer.state != offer.source.state
    for signup in offer.list_signups():
        if signup.is_news and not (signup.status == "cancelled" and signup.entrant.member == organiser):
            template = _ORGANISER_LEFT if has_left else None
            yield ActionRequest(
                f"signup-{signup.status}", [signup.entrant.member], signup.entrant.time, organiser, day, says=template
            )


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    organises = gettext_noop("You organise this, and it is cancelled if you leave: %(words)s")
    has_place = gettext_noop("You have a place: %(words)s")
    for offer in list_coming_offers(snapshot.service, snapshot.council, snapshot.day):
        page = _PAGE.format(id=offer.id)
        language = snapshot.names.language
        if offer.state != "cancelled":
            yield Responsibility(offer.source.by, organises, page, offer.title or "", offer.day)
        for signup in offer.list_signups():
            if signup.status == "place":
                yield Responsibility(
                    signup.entrant.member, has_place, page, name_slot(offer, signup.slot, language), offer.day
                )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_responsibilities=_list_responsibilities,
        item_kinds={
            "signup": ItemKind(6, gettext_noop("%(name)s offers places for %(words)s."), ("look",), _PAGE, "moot hall"),
            "signup-place": ItemKind(
                5, gettext_noop("You have moved up, and now have a place for %(words)s."), ("look",), _PAGE, "moot hall"
            ),
            "signup-wait": ItemKind(
                5,
                gettext_noop("There are not enough places, so you are on the waiting list for %(words)s."),
                ("look",),
                _PAGE,
                "moot hall",
            ),
            "signup-late": ItemKind(
                5,
                gettext_noop("Your sign-up arrived too late, so you have no place for %(words)s."),
                ("look",),
                _PAGE,
                "moot hall",
            ),
            "signup-cancelled": ItemKind(
                5,
                gettext_noop("%(name)s has cancelled this. It was planned for %(words)s."),
                ("look",),
                _PAGE,
                "moot hall",
            ),
        },
        undo_operations={
            "signup.offer": "signup.change",
            "signup.answer": "signup.answer",
            "signup.change": "signup.change",
        },
    )
)
