"""Reconcile hours exchanged with sibling councils: compare our own accounts with those of the parent council.

A seat is a council's membership in its parent council.
"""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.book_comparison import InterCouncilEntry, list_unmatched
from folkmoot.features.hours.intercouncil_schemas import AboveHours, ApartAnswer, BesideAnswer
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.mandates import get_delegate_name, list_delegate_seats
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot_protocol.council.accounting.accounts import COUNCIL_ACCOUNT, MEMBER_ACCOUNT, Account
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership, format_operation_id


def list_parent_hours(service: CouncilSource, council: Council, me: Membership) -> list[AboveHours]:
    """Return the balances of hours of help between `council` and its siblings, the other members of a parent council.

    There is one item for each parent whose log is on this node and that has other member councils.

    me: the reader, whose items are marked `mine` if they are the council's delegate in that parent.
    """
    delegated = {parent.id for parent, _ in list_delegate_seats(service, council, me)}
    answers = []
    for id in sorted(council.head.parents & service.councils.keys()):
        parent = service.councils[id]
        seat = find_seat(parent, council.id)
        names = PeopleNames(service, parent)
        if seat is None:
            continue
        siblings = [
            _compare_with_seat(council, parent, names, seat, other)
            for other in _list_other_seats(council, parent, names) - {seat}
        ]
        if siblings:
            answers.append(
                AboveHours(
                    parent=format_operation_id(id),
                    parent_name=collapse_spaces(parent.charter.name),
                    seat=format_operation_id(seat),
                    balance=parent.book.balances()[Account(MEMBER_ACCOUNT, seat)],
                    speaks=_list_delegates(service, parent, council, seat),
                    mine=id in delegated,
                    beside=sorted(siblings, key=lambda sibling: (sibling.name.casefold(), sibling.seat)),
                )
            )
    return answers


def _list_other_seats(council: Council, parent: Council, names: PeopleNames) -> set[bytes]:
    """Return the membership ids of the councils in `parent` with which `council` may have exchanged hours.

    These are all member councils that are not suspended, and former ones that have an account in the book of `council`.
    """
    active = {id for id, member in parent.head.members.items() if member.seat is not None and not member.seat.suspended}
    return active | {
        account.name
        for account in council.book.balances()
        if account.sort == COUNCIL_ACCOUNT and names.find_member(account.name) is not None
    }


def _list_delegates(service: CouncilSource, parent: Council, council: Council, seat: bytes) -> list[str]:
    mandate = parent.head.seats[seat].mandates.get(parent.id)
    if mandate is None or service.clock() > mandate.until:
        return []
    return [get_delegate_name(service, parent, council.id, mandate.delegates[0][0])]


def _compare_with_seat(
    council: Council, parent: Council, names: PeopleNames, seat: bytes, other: bytes
) -> BesideAnswer:
    account = Account(COUNCIL_ACCOUNT, other)
    in_child = list(_list_given_hours(council, account))
    in_parent = list(_list_given_hours(parent, Account(MEMBER_ACCOUNT, other), Account(MEMBER_ACCOUNT, seat)))
    only_child, only_parent = list_unmatched(in_child, in_parent)
    asked = {entry.id for entry in parent.book.asked(Membership(seat))}
    return BesideAnswer(
        seat=format_operation_id(other),
        name=names.person(other).name,
        minutes=council.book.balances()[account],
        apart=sum(record.minutes for record in in_child) - sum(record.minutes for record in in_parent),
        lacks=_build_entries(only_child),
        ours=_build_entries([record for record in only_parent if record.id not in asked]),
        asked=_build_entries([record for record in in_parent if record.id in asked]),
    )


def _list_given_hours(
    council: Council, account: Account, counterpart: Account | None = None
) -> Iterator[InterCouncilEntry]:
    """Yield the hours that an account gave or received, optionally only those exchanged with `counterpart`.

    This includes entries that are not confirmed yet, unless someone denies them.
    """
    book = council.book
    for entry in book.entries():
        lines = {Account(kind, name): amount for kind, name, amount in entry.body.lines}
        if entry.body.unit != MINUTES or account not in lines or (counterpart is not None and counterpart not in lines):
            continue
        if book.counts(entry.id) or not book.list_responders(entry.id, no=True):
            yield InterCouncilEntry(entry.body.day, entry.id, lines[account], entry.body.mark)


def _build_entries(records: list[InterCouncilEntry]) -> list[ApartAnswer]:
    return [
        ApartAnswer(entry=format_operation_id(record.id), day=record.day, minutes=record.minutes) for record in records
    ]
