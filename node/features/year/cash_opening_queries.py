"""Find cash that a first count found, and that belongs at the beginning of the first report."""

from node.features.accounts.corrected_entries_queries import list_fund_entries
from node.features.accounts.schemas import MissingOpening
from node.features.year.cash_links_queries import CashLinks
from node.features.year.cash_messages import build_opening_question
from node.formats.i18n.languages import Language
from protocol.council.accounting.accounts import PLACE_ACCOUNT
from protocol.council.council import Council


def list_missing_openings(council: Council, language: Language, until: str) -> list[MissingOpening]:
    """Return the opening balances that the cash box may lack in a first report that ends on `until`.

    A first count that came after that day, or after other cash, has found the money that was there from the start.
    """
    if council.book.periods():
        return []
    links = CashLinks(council)
    entries = [one.body for one in list_fund_entries(council)]
    payments = [body for body in entries if any(kind == PLACE_ACCOUNT for kind, _, _ in body.lines)]
    openings = []
    for unit, count in links.first_counts.items():
        day = min((body.day for body in payments), default=count.body.day)
        amount = links.sum_difference(count)
        is_late = count.body.day > until
        if amount > 0 and day < count.body.day and day <= until and (is_late or not links.is_opening(count)):
            question = build_opening_question(count, amount, day, language, is_likely=is_late)
            openings.append(MissingOpening(day, unit, amount, question))
    return openings
