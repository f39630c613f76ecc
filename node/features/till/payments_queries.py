"""Look up individual payments in the council's accounts (who gave how much to whom), for members who audit them."""

from node.accounting.deposits import find_deposit_owner
from node.accounting.entry_lines import NamedAccount, NamedEntry
from node.accounting.period_totals import CONTRIBUTIONS_HEADING
from node.api.messages.people import PeopleNames
from node.api.queries.account_exports import build_export_items
from node.api.schemas.accounts import SampledAnswer
from node.councils.council_service import CouncilService
from node.features.till.messages import get_place_names
from protocol.council.accounting.accounts import COMMON_ACCOUNT, PLACE_ACCOUNT
from protocol.council.council import Council
from protocol.ids import parse_operation_id


def get_payment(service: CouncilService, council: Council, names: PeopleNames, entry: bytes) -> SampledAnswer:
    """Return the details of the payment that the accounting entry with the id `entry` records."""
    written = council.book.entry(entry)
    (found,) = build_export_items(
        service, council, names, [] if written is None else [written], hours=False, whole=True
    )
    return build_payment(council, names, found)


def build_payment(council: Council, names: PeopleNames, one: NamedEntry) -> SampledAnswer:
    """Convert an accounting entry into the API's description of a payment: who gave how much to whom, and for what."""
    id = parse_operation_id(one.id)

    def called(sign: int) -> list[str]:
        return [_name_account(line.account, names) for line in one.lines if line.amount * sign > 0]

    return SampledAnswer(
        entry=one.id,
        day=one.day,
        unit=one.unit,
        amount=sum(line.amount for line in one.lines if line.amount > 0),
        what=one.what,
        accounts=[line.account.name for line in one.lines],
        receipts=len(council.book.receipts(id)),
        gave=called(1),
        had=called(-1),
        due=is_due(one),
        remarks=len(council.talk.thread.get(id, ())),
    )


def is_due(one: NamedEntry) -> bool:
    """Return whether an accounting entry only charges contributions to households, rather than recording a payment.

    Such an entry moves no money, so it has no receipt to check.
    """
    return one.heading == CONTRIBUTIONS_HEADING and all(line.account.sort != PLACE_ACCOUNT for line in one.lines)


def _name_account(account: NamedAccount, names: PeopleNames) -> str:
    if held := find_deposit_owner(account.sort, account.name):
        return names.language.gettext("money held for %(name)s", name=held)
    if account.name:
        return (
            get_place_names(names.language).get(account.name, account.name)
            if account.sort == PLACE_ACCOUNT
            else account.name
        )
    return (
        names.language.gettext("all of us") if account.sort == COMMON_ACCOUNT else names.language.gettext("on its way")
    )
