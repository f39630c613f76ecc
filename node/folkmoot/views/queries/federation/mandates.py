"""Mandates: who represents a council in its parent councils, and who represents its member councils in it."""

from collections.abc import Iterator, Sequence
from typing import Final, Literal

import msgspec

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.representation import list_roles, list_seat_delegates
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.engine.serialization.key_offers import DelegateOffer
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.lost_delegate_keys import is_delegate_key_lost
from folkmoot.views.schemas.mandates import DelegateAnswer, MandateAnswer, VoiceAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.mandates import exceeds_term_limit, has_terms_left
from folkmoot_protocol.council.federation.term_limits import TermHistory
from folkmoot_protocol.council.operations.seats import Mandated
from folkmoot_protocol.ids import Membership, format_did_key, format_operation_id
from folkmoot_protocol.light_client.mandate import Delegate, Mandate
from folkmoot_protocol.time_units import DAY_MS

MANDATE_WARNING_MS: Final = 14 * DAY_MS
"""The time before the end of a delegate's term at which members are reminded of it, in ms.

No one can vote for the council in a ballot that ends after it.
"""


def list_mandates(
    service: CouncilSource, council: Council, parents: Sequence[bytes] | None = None
) -> list[MandateAnswer]:
    """List a council's delegates and their term of office in each of its parent councils, by the parent's name.

    parents: the ids of the councils to list instead, which it need not have joined.
    """
    names = PeopleNames(service, council)
    answers = [_build_mandate(service, council, names, parent) for parent in parents or council.head.parents]
    return sorted(answers, key=lambda answer: (answer.parent_name.casefold(), answer.parent))


def _build_mandate(service: CouncilSource, council: Council, names: PeopleNames, parent: bytes) -> MandateAnswer:
    head = council.head
    mandate = head.mandates.get(parent)
    rotation = head.rotations.get(parent, TermHistory())
    limits = head.charter.mandates
    state: Literal["none", "running", "over"] = "none"
    if mandate is not None:
        state = "running" if service.clock() <= mandate.until else "over"
    delegates = () if mandate is None else mandate.delegates
    is_void = mandate is not None and _is_mandate_void(service, council, parent, mandate)
    # Void and lost keys count as spent, so that a delegate who stands again does not reuse one.
    usable = set() if is_void else {device for _, device in delegates[is_delegate_key_lost(service, council, parent) :]}
    spent = (list_used_delegate_keys(council, parent) - usable) | list_retired_keys(service, council, parent)
    return MandateAnswer(
        council=format_operation_id(council.id),
        council_name=names.council(council.id),
        parent=format_operation_id(parent),
        parent_name=names.council(parent),
        here=parent in service.councils,
        state=state,
        delegates=[
            DelegateAnswer(
                name=get_delegate_name(service, council, council.id, person),
                person=format_did_key(person),
                device=format_did_key(device),
                terms=rotation.terms(person),
            )
            for person, device in delegates
        ],
        since=None if mandate is None else mandate.since,
        until=None if mandate is None else mandate.until,
        void=is_void,
        heard=_is_known_to_parent(service, council, parent, mandate),
        limits=None if limits is None else msgspec.to_builtins(limits),
        resting=[
            format_did_key(person)
            for person in sorted(rotation.spoke)
            if limits is not None and rotation.after().terms(person) > limits.terms
        ],
        spent=[format_did_key(device) for device in sorted(spent)],
        offers=_list_offers(service, council, parent) if state == "running" else [],
    )


def _list_offers(service: CouncilSource, council: Council, parent: bytes) -> list[str]:
    """List the offers of the delegate and the substitutes as texts. Empty unless their term can be continued."""
    delegates = list_delegates(council, parent)
    if not (council.charter.behaviour.mandates_continue_term and can_keep_dates(council, parent, [])):
        return []
    names = [get_delegate_name(service, council, council.id, one.person) for one in delegates]
    return [DelegateOffer(council.id, parent, one, name).text() for one, name in zip(delegates, names, strict=True)]


def can_keep_dates(council: Council, parent: bytes, substitutes: Sequence[bytes]) -> bool:
    """Return whether the charter's limits allow a mandate with the present one's dates and delegate in `parent`.

    Before `folkmoot/9`, such a mandate counts as another term.

    substitutes: the people who would be her substitutes.
    """
    mandate = council.head.mandates.get(parent)
    if mandate is None:
        return False
    effect = Mandated(parent, [], mandate.since, mandate.until)
    if exceeds_term_limit(council.charter, effect, mandate.since):
        return False
    return has_terms_left(council.head, effect, [mandate.delegates[0][0], *substitutes])


def list_retired_keys(service: CouncilSource, council: Council, parent: bytes) -> set[bytes]:
    """Return the keys of a council that its parent no longer accepts, also those of lost epochs and ended seats."""
    if (above := service.councils.get(parent)) is None:
        return set()
    named = {key for seat in above.branch.seats_of(council.id) for key in list_seat_delegates(above, seat)}
    return (named & above.head.devices_ever).difference(*(one.devices for one in above.head.members.values()))


def _is_known_to_parent(
    service: CouncilSource, council: Council, parent: bytes, mandate: Mandate | None
) -> bool | None:
    parent_council = service.councils.get(parent)
    if parent_council is None:
        return None
    links = [link for link in parent_council.head.seats.values() if link.council == council.id]
    if not links and has_had_seat(parent_council, council.id):
        return None  # The council has left that parent, so its mandates are no longer relayed.
    return bool(links) and links[0].mandates.get(parent) == mandate


def _is_mandate_void(service: CouncilSource, council: Council, parent: bytes, mandate: Mandate) -> bool:
    parent_council = service.councils.get(parent)
    return parent_council is not None and any(
        link.mandates.get(parent) == mandate
        and _get_delegate_state(service, parent_council, seat, mandate, mandate.delegates[0][1]) == "void"
        for seat, link in parent_council.head.seats.items()
        if link.council == council.id
    )


def has_had_seat(parent: Council, child: bytes) -> bool:
    """Return whether a council is a member of another council, or was one."""
    return bool(parent.branch.seats_of(child))


def list_delegates(council: Council, parent: bytes) -> list[Delegate]:
    """List the delegate who represents this council in a parent council, and then the substitutes in their order.

    Each `Delegate` includes the person's signed consent.
    """
    mandate = council.head.mandates.get(parent)
    latest: list[dict[str, bytes]] = next(
        (
            effect["delegates"]
            for _, effect in reversed(list_entries(council, "mandate"))
            if effect["kind"] == "mandate" and effect["parent"] == parent
        ),
        [],
    )
    by_person = {fields["person"]: Delegate(**fields) for fields in latest}
    return [] if mandate is None else [by_person[person] for person, _ in mandate.delegates]


def list_substitutes(council: Council, parent: bytes) -> list[Delegate]:
    """List the substitutes for a council's delegate in a parent council, in the order in which they take over."""
    return list_delegates(council, parent)[1:]


def list_used_delegate_keys(council: Council, parent: bytes) -> set[bytes]:
    """Return every key that was ever named to represent the council in this parent council."""
    return {
        delegate["device"]
        for _, effect in list_entries(council, "mandate")
        if effect["kind"] == "mandate" and effect["parent"] == parent
        for delegate in effect["delegates"]
    }


def get_delegate_name(
    service: CouncilSource, parent: Council, child: bytes, person: bytes, names: PeopleNames | None = None
) -> str:
    """Return the name to show for `person`, who is a delegate of the council `child` in the council `parent`.

    A reader who would know her only by her role also gets the name that she has given there.

    parent: `child` itself for the name without that. Only such a name may be signed, or find a person in a command.
    names: those of `parent`. Pass them when naming many delegates, since each new instance indexes all seats.
    """
    names = names or PeopleNames(service, parent)
    known = _find_known_name(service, parent, child, person, names)
    if child == parent.id:
        return known
    tiers: list[tuple[PeopleNames, bytes | None]] = [(names, child)]
    if (middle := _find_sending_council(service, parent, child)) is not None and middle.head.seats:
        tiers.append((PeopleNames(service, middle), None))
    given = next(filter(None, (tier.introduce_delegate(person, below) for tier, below in tiers)), None)
    if given is not None and any(known == tier.label_delegate(person, below) for tier, below in tiers):
        return given
    return known


def _find_sending_council(service: CouncilSource, parent: Council, child: bytes) -> Council | None:
    """Return the council `child`, if the reader may know its people. One server can store several communes' logs."""
    home = service.councils.get(service.home) if isinstance(service, VisitorView) else None
    is_foreign = home is not None and child not in (parent.id, home.id, *home.head.parents)
    return None if is_foreign else service.councils.get(child)


def _find_known_name(
    service: CouncilSource, parent: Council, child: bytes, person: bytes, names: PeopleNames | None = None
) -> str:
    """Return a delegate's name on a roll that the reader may know, or else her role.

    If `child` itself consists of councils, the name comes from the one that sent the delegate, except for visitors of
    the pages, who need not belong to that one.
    """
    child_council = _find_sending_council(service, parent, child)
    if child_council is None:
        return (names or PeopleNames(service, parent)).key_holder(person, child)
    for link in () if isinstance(service, VisitorView) else child_council.head.seats.values():
        mandate = link.mandates.get(child_council.id)
        if mandate is not None and person in dict(mandate.delegates) and link.council != parent.id:
            return _find_known_name(service, child_council, link.council, person)
    return PeopleNames(service, child_council).key_holder(person)


def list_child_delegates(service: CouncilSource, parent: Council) -> list[VoiceAnswer]:
    """List the current, substitute and former delegates of the member councils of `parent`, the current ones first."""
    names = PeopleNames(service, parent)
    answers = []
    for seat, link in parent.head.seats.items():
        current = link.mandates.get(parent.id)
        for device, (person, mandate) in list_seat_delegates(parent, seat).items():
            answers.append(
                VoiceAnswer(
                    seat=format_operation_id(seat),
                    council=format_operation_id(link.council),
                    council_name=names.council(link.council),
                    person=format_did_key(person),
                    name=_find_known_name(service, parent, link.council, person, names),
                    device=format_did_key(device),
                    until=mandate.until,
                    state=_get_delegate_state(service, parent, seat, current, device),
                )
            )
    order = ("speaks", "over", "void", "steps in", "ended")
    return sorted(answers, key=lambda row: (order.index(row.state), row.council_name.casefold(), row.seat, row.name))


def _get_delegate_state(
    service: CouncilSource, parent: Council, seat: bytes, mandate: Mandate | None, device: bytes
) -> Literal["speaks", "steps in", "over", "ended", "void"]:
    keys = [] if mandate is None else [key for _, key in mandate.delegates]
    if mandate is None or device not in keys:
        return "ended"
    if device != keys[0]:
        return "steps in"
    if device not in parent.head.members[Membership(seat)].devices:
        return "void"
    return "speaks" if service.clock() <= mandate.until else "over"


def list_delegate_seats(
    service: CouncilSource, council: Council, me: bytes | None
) -> Iterator[tuple[Council, Membership]]:
    """Yield `(parent council, the council's membership in it)` wherever a member is currently the council's delegate.

    Parent councils whose logs are not on this node are skipped.

    me: the member's membership; None yields nothing.
    """
    roles = list_roles(service.councils, council, me, service.clock())
    return ((parent, seat) for child, parent, seat in roles if child is council)


def list_all_seats(service: CouncilSource, council: Council, me: bytes | None) -> list[tuple[Council, Membership]]:
    """List the results of `list_delegate_seats`, and then the seats for which the member acts in the tiers above."""
    return [(parent, seat) for _, parent, seat in list_roles(service.councils, council, me, service.clock())]
