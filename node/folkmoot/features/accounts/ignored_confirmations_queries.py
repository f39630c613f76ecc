"""Tell a member that their confirmation of an accounting entry does not count, because it is not theirs to give."""

from folkmoot.views.queries import hooks
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT, Account
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.entry_status import can_confirm
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Sign
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership


@hooks.find_ignored_reason.implement
def find_ignored_reason(council: Council, operation: bytes) -> str | None:
    """Return why a confirmation brings none of its entries closer to counting."""
    for signed in council.fold.intake.among([operation]):
        if not isinstance(signed.body, Sign) or signed.body.no:
            return None
        if all(_is_for_others(council.book, signed.author, entry) for entry in signed.body.entries):
            return "someone else has to confirm this entry."
    return None


def _is_for_others(book: Book, who: Membership, id: bytes) -> bool:
    entry = book.entry(id)
    if entry is None or book.counts(id) or who in book.keepers() or who in book.list_responders(id, no=True):
        return False
    debited = [Account.of(kind, name) for kind, name, amount in entry.body.lines if amount < 0]
    allowed = [account for account in debited if account.sort == MEMBER_ACCOUNT or entry.body.unit == MINUTES]
    return not any(can_confirm(who, account, entry.body) for account in allowed)
