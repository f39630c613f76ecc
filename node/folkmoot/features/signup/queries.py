"""Read a council's sign-up lists (offers of limited places) with their texts, leaving out people who have left."""

from datetime import date, timedelta, tzinfo

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.signup.offer import LoadedSignupList
from folkmoot.formats.parsing.dates import day_start
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, title_text
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.signups import SignupList
from folkmoot_protocol.council.operations.signup import SignupChange
from folkmoot_protocol.ids import format_operation_id


def get_end(offer: LoadedSignupList, zone: tzinfo | None) -> int:
    """Return midnight at the end of the day on which a sign-up list's event takes place, in ms."""
    return day_start((date.fromisoformat(offer.day) + timedelta(days=1)).isoformat(), zone)


def list_coming_offers(service: CouncilSource, council: Council, first: date) -> list[LoadedSignupList]:
    """Return the sign-up lists for the day `first` or later, including cancelled ones, the earliest first."""
    coming = [one for one in council.signups.all() if one.offer.day >= first.isoformat()]
    return [build_offer(service, council, one) for one in sorted(coming, key=lambda one: one.offer.day)]


def list_past_offers(service: CouncilSource, council: Council, day: date, limit: int) -> list[LoadedSignupList]:
    """Return at most `limit` sign-up lists from before `day` that were not cancelled, the latest first."""
    past = [one for one in council.signups.all() if one.offer.day < day.isoformat() and one.state != "cancelled"]
    past.sort(key=lambda one: one.offer.day, reverse=True)
    return [build_offer(service, council, one) for one in past[:limit]]


def get_offer(service: CouncilSource, council: Council, id: bytes) -> LoadedSignupList:
    """Load a sign-up list with its title, day, slots and who has a place. Raise `Refused` if none has this id."""
    source = council.signups.find(id)
    if source is None:
        raise Refused("unknown-operation", "That is not a sign-up list in this council.")
    return build_offer(service, council, source)


def build_offer(service: CouncilSource, council: Council, source: SignupList) -> LoadedSignupList:
    """Return a sign-up list with its title and the names of its slots, and without people who have left.

    If there are several slots, those without a name get their number.
    """
    members = council.head.members
    count = len(source.places)
    lines = (attachment_text(service, council, source.id, source.offer.names) or "").splitlines()
    slot_names = [collapse_spaces(line) for line in (lines + [""] * count)[:count]]
    if count > 1:
        slot_names = [name or str(number) for number, name in enumerate(slot_names, 1)]
    return LoadedSignupList(
        id=format_operation_id(source.id),
        source=source,
        title=title_text(service, council, source.id, source.offer.title),
        day=source.offer.day,
        state="cancelled" if source.is_cancelled(members) else source.state,
        slots=source.list_slots(members),
        names=slot_names,
    )


@hooks.find_ignored_reason.implement
def find_ignored_reason(council: Council, operation: bytes) -> str | None:
    """Return why a change to a sign-up list does not count."""
    posting = council.signups.operations.get(operation)
    if posting is None or not isinstance(posting.body, SignupChange) or posting.body.state == "cancelled":
        return None
    signup_list = council.signups.find(operation)
    return "the offer has been cancelled." if signup_list is not None and signup_list.state == "cancelled" else None
