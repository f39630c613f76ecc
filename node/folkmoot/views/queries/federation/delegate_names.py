"""Read what a delegate has told a federation about her name, and plan how she gives or withdraws it."""

from folkmoot.engine.councils.foreign_subjects import can_pass
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.delegate_names import (
    compute_name_subject,
    find_given_name,
    find_signing_person,
    is_present,
    list_own_names,
    read_name,
)
from folkmoot.errors import Refused
from folkmoot.formats.parsing.delegate_names import parse_delegate_name
from folkmoot.views.messages.members.contact_details import CONTACT_SIGN
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.schemas.delegate_names import DelegateNameAnswer, DelegateNamePlan
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


def build_name_answer(service: CouncilSource, home: Council, parent: bytes, person: bytes) -> DelegateNameAnswer:
    """Describe the name that a person has given in `home` for the council `parent`."""
    above = service.councils.get(parent)
    seat = None if above is None else find_seat(above, home.id)
    name = _find_standing_name(service, home, parent, person)
    shown = None if above is None else PeopleNames(service, above).introduce_delegate(person, home.id)
    arrived = find_given_name(service, above, seat, person) if above is not None and seat is not None else None
    return DelegateNameAnswer(
        parent=format_operation_id(parent),
        parent_name=PeopleNames(service, home).council(parent),
        name=name,
        shown=shown,
        has_arrived=shown is not None and name is not None and arrived == name,
        has_answered=_find_own_anchor(service, home, parent, person) is not None,
        is_public=None if above is None else above.charter.visibility == "public",
        can_send=can_pass(home) and (above is None or can_pass(above)),
    )


def _find_standing_name(service: CouncilSource, home: Council, parent: bytes, person: bytes) -> str | None:
    """Return a person's latest name, unless it has ended in either log."""
    own = list_own_names(service, home, parent, person)
    if not own or not is_present(home, own[-1].author, person):
        return None
    above = service.councils.get(parent)
    seat = None if above is None else find_seat(above, home.id)
    if above is not None and seat is not None:
        copies = above.passes.copies(seat, own[-1].onward_source)
        if copies and above.passes.is_ended(copies[0]):
            return None
    return read_name(service, home, own[-1])


def _find_own_anchor(service: CouncilSource, home: Council, parent: bytes, person: bytes) -> bytes | None:
    anchors = home.anchors.about(parent, compute_name_subject(parent, person).on)
    return next((id for id in anchors if find_signing_person(service, home, id) == person), None)


def plan_delegate_name(
    service: CouncilSource, home: Council, parent: bytes, person: bytes, text: str | None
) -> DelegateNamePlan:
    """Plan a person's name for the council `parent`. Raise `Refused` if it is invalid, or cannot be sent.

    text: None to withdraw all her names. Her anchor remains, and records that she was asked.
    """
    name = None if text is None else parse_delegate_name(text)
    if text is not None and name is None:
        raise Refused(
            "delegate-name", "A name can have up to 40 letters, digits, spaces, hyphens, apostrophes and full stops."
        )
    state = build_name_answer(service, home, parent, person)
    if name is not None and not state.can_send:
        raise Refused("pass-rules", "Names can only be sent once both councils use the rules folkmoot/7 or later.")
    is_new = name not in (None, state.name)
    anchor = _find_own_anchor(service, home, parent, person)
    own = list_own_names(service, home, parent, person) if name is None else []
    comments = (one.body.source for one in own if is_present(home, one.author, person))
    return DelegateNamePlan(
        on=format_operation_id(compute_name_subject(parent, person).on),
        anchor=None if anchor is None else format_operation_id(anchor),
        # With this sign, every version keeps a comment out of discussions, news and notifications.
        comment=f"{CONTACT_SIGN} {name}" if is_new else None,
        name=name if is_new else None,
        erase=[format_operation_id(id) for id in comments if not home.erased(id)],
    )
