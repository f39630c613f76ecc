"""Find who acts for a membership, and how long she can represent its council. Both are the same at every tier."""

from collections.abc import Iterable, Iterator, Mapping

from folkmoot.engine.councils.history_index import fold_epochs
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.federation.mandates import list_eligible_delegates
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.mandate import Mandate


def find_acting_person(council: Council, membership: bytes | None, now: int) -> bytes | None:
    """Return the key of a member herself, or of a seat's sitting delegate. None if no one can sign at `now` (ms)."""
    member = None if membership is None else council.head.members.get(Membership(membership))
    if member is None or member.seat is None:
        return None if member is None else member.person
    mandate = council.head.seats[member.membership].mandates.get(council.id)
    if mandate is None or now > mandate.until:
        return None
    person, device = mandate.delegates[0]
    return person if device in member.devices else None


def list_roles(
    councils: Mapping[bytes, Council], home: Council, membership: bytes | None, now: int
) -> Iterator[tuple[Council, Council, Membership]]:
    """Yield `(child, parent, seat)` for each seat above `home` for which a member acts, the lowest tier first."""
    person = find_acting_person(home, membership, now)
    reached = [home]
    for child in reached if person is not None else ():
        for parent in (councils[id] for id in sorted(child.head.parents & councils.keys())):
            for seat, link in parent.head.seats.items():
                if link.council == child.id and find_acting_person(parent, seat, now) == person:
                    yield child, parent, Membership(seat)
                    if all(one is not parent for one in reached):
                        reached.append(parent)


def list_dependent_mandates(
    councils: Mapping[bytes, Council], child: Council, parent: bytes, person: bytes, now: int
) -> Iterator[tuple[Council, bytes]]:
    """Yield `(council, its parent's id)` for each mandate that `person` would lose with hers from `child` to `parent`.

    A mandate is in the log of the council that gave it, so this reaches one tier above the logs in `councils`.
    """
    ended_mandates: list[tuple[bytes, bytes]] = [(child.id, parent)]
    for _, id in ended_mandates:
        if (council := councils.get(id)) is None:
            continue
        own = [one for key, one in council.head.members.items() if find_acting_person(council, key, now) == person]
        if not own or any((member.person, id) not in ended_mandates for member in own):
            continue
        for above, mandate in sorted(council.head.mandates.items()):
            if mandate.delegates[0][0] == person and now <= mandate.until and (id, above) not in ended_mandates:
                ended_mandates.append((id, above))
                yield council, above


def limit_mandate_end(council: Council, people: Iterable[bytes], until: int) -> int:
    """Return `until` (ms), or the earlier end of a mandate by which one of these candidates sits in `council`."""
    eligible = list_eligible_delegates(council.head)
    return min([until, *(end for person in people if (end := eligible.get(person)) is not None)])


def list_seat_delegates(parent: Council, seat: bytes) -> dict[bytes, tuple[bytes, Mandate]]:
    """Map the signing key of everyone who was ever a member council's delegate to the person and their latest mandate.

    Delegates sign in the parent council with a separate key.

    parent: the council in which they vote.
    seat: the member council's membership there.
    """
    return dict(_index_delegates(parent).get(seat, {}))


def _add_delegates(seats: dict[bytes, dict[bytes, tuple[bytes, Mandate]]], parent: Council, link: BranchEpoch) -> None:
    for seat, child in link.seats.items():
        if (mandate := child.mandates.get(parent.id)) is not None:
            seats.setdefault(seat, {}).update((device, (person, mandate)) for person, device in mandate.delegates)


_index_delegates = fold_epochs(dict[bytes, dict[bytes, tuple[bytes, Mandate]]], _add_delegates)
