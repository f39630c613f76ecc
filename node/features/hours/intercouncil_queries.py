"""Reconcile hours exchanged with sibling councils: compare our own accounts with those of the parent council.

A seat is a council's membership in its parent council.
"""

from collections.abc import Iterator

from node.accounting.book_comparison import HelpRecord, list_unmatched
from node.api.messages.people import PeopleNames
from node.api.queries.mandates import get_delegate_name, list_delegate_seats
from node.api.queries.seats import find_seat
from node.councils.council_service import CouncilService
from node.features.hours.intercouncil_schemas import AboveHours, ApartAnswer, BesideAnswer
from protocol.council.accounting.accounts import COUNCIL_ACCOUNT, MEMBER_ACCOUNT, Account
from protocol.council.accounting.units import MINUTES
from protocol.council.council import Council
from protocol.ids import Membership, format_operation_id


def list_parent_hours(service: CouncilService, council: Council, me: Membership) -> list[AboveHours]:
    """Return the balances of hours of help between `council` and its siblings, the other members of a parent council.

    There is one item for each parent whose log is on this node and that has other member councils.

    me: the reader, whose items are marked `mine` if they are the council's delegate in that parent.
    """
    speaking = {parent.id for parent, _ in list_delegate_seats(service, council, me)}
    found = []
    for id in sorted(council.head.parents & service.councils.keys()):
        parent = service.councils[id]
        seat, names = find_seat(parent, council.id), PeopleNames(service, parent)
        if seat is None:
            continue
        every = [
            _compare_with_seat(council, parent, names, seat, other)
            for other in _list_other_seats(council, parent, names) - {seat}
        ]
        if every:
            found.append(
                AboveHours(
                    parent=format_operation_id(id),
                    parent_name=" ".join(parent.charter.name.split()),
                    seat=format_operation_id(seat),
                    balance=parent.book.balances()[Account(MEMBER_ACCOUNT, seat)],
                    speaks=_list_delegates(service, parent, council, seat),
                    mine=id in speaking,
                    beside=sorted(every, key=lambda one: (one.name.casefold(), one.seat)),
                )
            )
    return found


def _list_other_seats(council: Council, parent: Council, names: PeopleNames) -> set[bytes]:
    """Return the membership ids of the councils in `parent` with which `council` may have exchanged hours.

    These are all member councils that are not suspended, and former ones that have an account in the book of `council`.
    """
    here = {id for id, member in parent.head.members.items() if member.seat is not None and not member.seat.suspended}
    return here | {
        one.name
        for one in council.book.balances()
        if one.sort == COUNCIL_ACCOUNT and names.find_member(one.name) is not None
    }


def _list_delegates(service: CouncilService, parent: Council, council: Council, seat: bytes) -> list[str]:
    mandate = parent.head.seats[seat].mandates.get(parent.id)
    if mandate is None or service.clock() > mandate.until:
        return []
    return [get_delegate_name(service, parent, council.id, mandate.delegates[0][0])]


def _compare_with_seat(
    council: Council, parent: Council, names: PeopleNames, seat: bytes, other: bytes
) -> BesideAnswer:
    account = Account(COUNCIL_ACCOUNT, other)
    here, there = (
        list(_list_given_hours(council, account)),
        list(_list_given_hours(parent, Account(MEMBER_ACCOUNT, other), Account(MEMBER_ACCOUNT, seat))),
    )
    lacks, ours = list_unmatched(here, there)
    asked = {entry.id for entry in parent.book.asked(Membership(seat))}
    return BesideAnswer(
        seat=format_operation_id(other),
        name=names.person(other).name,
        minutes=council.book.balances()[account],
        apart=sum(one.minutes for one in here) - sum(one.minutes for one in there),
        lacks=_build_entries(lacks),
        ours=_build_entries([one for one in ours if one.id not in asked]),
        asked=_build_entries([one for one in there if one.id in asked]),
    )


def _list_given_hours(council: Council, who: Account, whom: Account | None = None) -> Iterator[HelpRecord]:
    """Yield the hours that the account `who` gave or received, optionally only those between it and the account `whom`.

    This includes entries that are not confirmed yet, unless someone denies them.
    """
    book = council.book
    for entry in book.entries():
        lines = {Account(sort, name): amount for sort, name, amount in entry.body.lines}
        if entry.body.unit != MINUTES or who not in lines or (whom is not None and whom not in lines):
            continue
        if book.counts(entry.id) or not book.said(entry.id, no=True):
            yield HelpRecord(entry.body.day, entry.id, lines[who], entry.body.mark)


def _build_entries(given: list[HelpRecord]) -> list[ApartAnswer]:
    return [ApartAnswer(entry=format_operation_id(one.id), day=one.day, minutes=one.minutes) for one in given]
