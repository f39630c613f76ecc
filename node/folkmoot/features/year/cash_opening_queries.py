"""Find cash that a first count found, and that belongs at the beginning of the first report."""

from folkmoot.features.accounts.corrected_entries_queries import list_fund_entries
from folkmoot.features.accounts.schemas import MissingOpening
from folkmoot.features.year.cash_links_queries import CashLinks
from folkmoot.features.year.cash_messages import build_opening_question
from folkmoot.formats.i18n.languages import Language
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry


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
    for unit, first in links.first_counts.items():
        if links.is_dated_back(first):
            openings += _list_corrections(links, first, language)
            continue
        day = min((body.day for body in payments), default=first.body.day)
        amount = links.sum_difference(first)
        is_late = first.body.day > until
        if amount > 0 and day < first.body.day and day <= until and (is_late or not links.is_opening(first)):
            question = build_opening_question(first, amount, day, language, is_likely=is_late)
            openings.append(MissingOpening(day, unit, amount, question))
    return openings


def _list_corrections(links: CashLinks, opening: SignedEntry[Entry], language: Language) -> list[MissingOpening]:
    """Offer to adjust an opening balance that was worked out from a count, if older cash has turned up since."""
    day = opening.body.day
    unit = opening.body.unit
    count = links.find_offset_count(opening)
    if count is None or any(one.body.unit == unit and one.body.day < day for one in links.accepted):
        return []
    amount = links.sum_difference(count)
    held = amount + sum(
        links.sum_difference(one) for one in links.counts if one.body.unit == unit and one.body.day == day
    )
    if not amount or held < 0:
        return []
    return [MissingOpening(day, unit, amount, build_opening_question(count, held, day, language, is_likely=False))]
