"""Draft a treasurer's entries: request what was pledged, and assign a payment to a contribution or a decision.

No entry is ever changed. A payment is assigned by recording it again and then reversing the original. The copy has the
original's mark, or its id as a mark, so that `list_duplicates` finds it if this is done twice or stops halfway.
"""

from collections.abc import Iterable, Iterator
from itertools import islice
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.accounts.common_fund import TILL, find_movement
from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries, list_fund_entries
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.derived_values import cached_sum
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING, reverse_lines
from folkmoot.features.accounts.schemas import EntryDraft
from folkmoot.features.till.contributions_queries import get_household_name, group_charges, list_open_contributions
from folkmoot.features.till.decision_queries import is_decided
from folkmoot.features.till.spending_queries import get_decision
from folkmoot.features.year.messages import REFUSED
from folkmoot.features.year.pledges_queries import list_pledges
from folkmoot.features.year.queries import get_last_contributions
from folkmoot.features.year.schemas import LoosePayment
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry, EntryLine
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_EXAMINED: Final = 200
"""The number of the latest payments that are compared with the open contributions."""


def _build_refusal(rule: str) -> Refused:
    return Refused(rule, REFUSED[rule])


def _format_lines(lines: Iterable[EntryLine]) -> list[tuple[str, str, int]]:
    return [(kind, name.hex(), amount) for kind, name, amount in sorted(lines)]


def draft_request(
    service: CouncilSource,
    council: Council,
    ballot: str,
    day: str,
    months: int = 0,
    unit: str | None = None,
    need: int | None = None,
) -> list[EntryDraft]:
    """Draft the entry that asks households for what they pledged in a ballot.

    months: 0 to ask once; otherwise the number of monthly payments that a pledge is spread over.
    unit: the currency, by default the usual one.
    need: which of the things that the round asked for, from 1. Only needed if several were reached.
    """
    unit = unit or find_usual_currency(council)
    if unit is None or not is_money(unit):
        raise Refused("year-unit", "Name the currency, such as --unit EUR.")
    if months not in (0, 1, 12):
        raise Refused("year-months", "A pledge is paid once (0), or is for 1 month or for 12.")
    pledges = list_pledges(service, council, PeopleNames(service, council), unit)
    matches = [one for one in pledges if one.ballot == ballot and need in (None, one.need) and one.homes]
    if not matches or parse_operation_id(ballot) in group_charges(council):  # An unconfirmed reversal undoes nothing.
        raise _build_refusal("year-round")
    if len(matches) > 1:
        raise Refused("year-need", "This round asked for several things. Say which one is money, such as --need 1.")
    lines = [(HOUSEHOLD_ACCOUNT, name.encode(), -amount // (months or 1)) for name, amount in matches[0].homes]
    purpose = get_last_contributions(council).towards if months else ""
    lines.append((COMMON_ACCOUNT, purpose.encode(), -sum(amount for _, _, amount in lines)))
    mark = None if months else parse_operation_id(ballot).hex()
    return [EntryDraft(day, unit, _format_lines(lines), ballot, CONTRIBUTIONS_HEADING, mark=mark)]


def _is_unassigned(body: Entry, sort: str) -> bool:
    return body.on is None and (movement := find_movement(body)) is not None and movement.sort == sort


def can_assign(council: Council, entry: SignedEntry[Entry], sort: str) -> bool:
    """Return whether an entry counts, belongs to nothing, and paid money `in` or `out`."""
    return (
        _is_unassigned(entry.body, sort)
        and council.book.counts(entry.id)
        and entry.id not in list_corrected_entries(council)
    )


@cached_sum(list_fund_entries)
def _list_general_income(entries: list[SignedEntry[Entry]]) -> list[SignedEntry[Entry]]:
    return list(islice((entry for entry in reversed(entries) if _is_unassigned(entry.body, "in")), _MAX_EXAMINED))


def list_loose_payments(service: CouncilSource, council: Council, names: PeopleNames) -> Iterator[LoosePayment]:
    """Yield the payments that may settle an open contribution, the latest first.

    They were recorded after its round or request began, and have its household's name or its amount. For a secret
    round, neither is known, so all of them qualify.
    """
    contributions = [
        (one, council.time_of(parse_operation_id(one.on)), f" {normalize_words(one.household)} ")
        for one in list_open_contributions(service, council, names)
    ]
    for entry in _list_general_income(council) if contributions else ():
        body = entry.body
        earlier = [(one, name) for one, time, name in contributions if time <= entry.time and one.unit == body.unit]
        if not earlier or not can_assign(council, entry, "in"):
            continue
        text = attachment_text(service, council, entry.id, body.text)
        amount = abs(body.lines[0][2])
        words = f" {normalize_words(text or '')} "
        # The author of an imported entry is the treasurer, not the payer.
        payer = "" if body.mark else f" {normalize_words(get_household_name(names, entry.author))} "
        ranked = [((name in words, name == payer, one.due == amount, one.secret), one) for one, name in earlier]
        if likely := [one for signs, one in sorted(ranked, key=lambda pair: pair[0], reverse=True) if any(signs)]:
            author = names.person(entry.author).name
            yield LoosePayment(format_operation_id(entry.id), body.day, body.unit, amount, author, text, likely)


def draft_assignment(
    service: CouncilSource, council: Council, id: str, on: str, household: str | None = None
) -> list[EntryDraft]:
    """Draft the two entries that assign the payment `id`, in the order in which to sign them.

    on, household: those of an open contribution, for money that came in. For money that went out, only the decision.
    """
    entry = council.book.entry(parse_operation_id(id))
    names = PeopleNames(service, council)
    if entry is None or not can_assign(council, entry, "out" if household is None else "in"):
        raise _build_refusal("year-assigned")
    body = entry.body
    place = next(line for line in body.lines if line[0] == PLACE_ACCOUNT)
    mark: bytes | None = body.mark
    if not mark:
        mark = next((imported for imported, ids in council.book.marks().items() if entry.id in ids), None)
    # Without a mark, a bank payment that was typed in can still be matched with its line in a later statement.
    if mark is None and place[1] == TILL:
        mark = entry.id
    text = attachment_text(service, council, entry.id, body.text)
    copy = EntryDraft(
        body.day, body.unit, _format_lines(body.lines), on, body.heading, text, mark.hex() if mark else None
    )
    if household is not None:
        open_ = list_open_contributions(service, council, names)
        due = next((one for one in open_ if (one.on, one.household, one.unit) == (on, household, body.unit)), None)
        if due is None:
            raise _build_refusal("year-settled")
        lines = _format_lines([place, (HOUSEHOLD_ACCOUNT, household.encode(), -place[2])])
        copy = replace(copy, lines=lines, heading=CONTRIBUTIONS_HEADING, text=None if due.secret else text)
    elif not is_decided(council, names, get_decision(council, on)):
        raise Refused("year-decision", "The council has not decided this. Name an adopted proposal or a finished vote.")
    return [copy, EntryDraft(body.day, body.unit, _format_lines(reverse_lines(body.lines)), id)]
