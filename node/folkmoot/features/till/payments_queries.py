"""Look up individual payments in the council's accounts (who gave how much to whom), for members who audit them."""

from collections.abc import Mapping

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.account_exports_queries import build_export_items
from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.entry_lines import NamedAccount, NamedEntry
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING
from folkmoot.features.accounts.schemas import SampledAnswer
from folkmoot.features.till.messages import get_place_names
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT, Account
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import parse_operation_id


def get_payment(service: CouncilSource, council: Council, names: PeopleNames, entry: bytes) -> SampledAnswer:
    """Look up the accounting entry with the id `entry`, and return who paid how much to whom, when, and for what."""
    signed = council.book.entry(entry)
    (item,) = build_export_items(service, council, names, [] if signed is None else [signed], hours=False, whole=True)
    return build_payment(council, names, item)


def build_payment(council: Council, names: PeopleNames, entry: NamedEntry) -> SampledAnswer:
    """Convert an accounting entry into the API's description of a payment: who gave how much to whom, and for what."""
    id = parse_operation_id(entry.id)
    spellings = _map_spellings(council, id)

    def name_accounts(sign: int) -> list[str]:
        return [_name_account(line.account, spellings, names) for line in entry.lines if line.amount * sign > 0]

    return SampledAnswer(
        entry=entry.id,
        day=entry.day,
        unit=entry.unit,
        amount=sum(line.amount for line in entry.lines if line.amount > 0),
        what=entry.what,
        accounts=[line.account.name for line in entry.lines],
        receipts=len(council.book.receipts(id)),
        gave=name_accounts(1),
        had=name_accounts(-1),
        due=is_due(entry),
        remarks=sum(len(council.discussion.thread.get(twin, ())) for twin in council.book.list_twins(id)),
    )


def is_due(entry: NamedEntry) -> bool:
    """Return whether an accounting entry only charges contributions to households, rather than recording a payment.

    Such an entry moves no money, so it has no receipt to check.
    """
    return entry.heading == CONTRIBUTIONS_HEADING and all(
        line.account.sort == (COMMON_ACCOUNT if line.amount > 0 else HOUSEHOLD_ACCOUNT) for line in entry.lines
    )


def _map_spellings(council: Council, entry: bytes) -> dict[Account, str]:
    """Map the named accounts of an entry to their names as typed. Exports have them in lower case."""
    signed = council.book.entry(entry)
    return {
        Account.of(kind, name): name.decode()
        for kind, name, _ in (() if signed is None else signed.body.lines)
        if kind in (HOUSEHOLD_ACCOUNT, COMMON_ACCOUNT, PLACE_ACCOUNT)
    }


def _name_account(account: NamedAccount, spellings: Mapping[Account, str], names: PeopleNames) -> str:
    name = spellings.get(Account(account.sort, account.key), account.name)
    if owner := find_deposit_owner(account.sort, name):
        return names.language.gettext("money held for %(name)s", name=owner)
    if name:
        return get_place_names(names.language).get(account.name, name) if account.sort == PLACE_ACCOUNT else name
    return (
        names.language.gettext("all of us") if account.sort == COMMON_ACCOUNT else names.language.gettext("on its way")
    )
