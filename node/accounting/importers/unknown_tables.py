"""Read payments from bank statements in unknown table formats.

The meaning of the columns is inferred from the balances in the table. Failing that, the user chooses from a preview.
"""

import csv
import re
from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from fractions import Fraction
from itertools import pairwise
from typing import Final

from node.accounting.importers.balances import find_currency
from node.accounting.importers.bank_headings import (
    AMBIGUOUS_TOTAL_WORDS,
    BOOKING_DATE_HEADINGS,
    COLUMN_HEADINGS,
    NON_PAYMENT_WORDS,
    PENDING_WORDS,
    is_balance,
)
from node.accounting.importers.bank_statement import Balance, Payment, Reading, Statement, to_smallest_unit
from node.accounting.importers.known_headings import has_clear_headings
from node.accounting.importers.partial_dates import complete_dates
from node.accounting.importers.payment_grid import (
    PARTS_PER_UNIT,
    PaymentGrid,
    check_amount_columns,
    check_day_column,
    check_has_payments,
    check_ignored_columns,
    check_undated_rows,
    list_grids,
)
from node.accounting.importers.table_readings import (
    AmountLayout,
    Proof,
    compute_amounts,
    contradicts_headings,
    find_closing_balance,
    is_incoming_word,
    list_layouts,
    list_proofs,
    measure_balance_fit,
)
from node.spreadsheets.text_files import raise_file_error
from node.spreadsheets.text_tables import Row, clean_cell, collect_rows
from node.spreadsheets.word_matching import normalize_words, parse_phrases
from protocol.council.accounting.units import is_money
from protocol.errors import Malformed

_DELIMITERS: Final = ";,\t|"
_PROVEN_SUFFIX: Final = " proved"
_ACCOUNT_NUMBER: Final = re.compile(r"[A-Z]{2}\d\d[\dA-Z ]{8,}|[\d ./*-]{6,}")
"""An account number, if another column has the name."""
_CURRENCY_SIGN: Final = re.compile(r"(?<![^\W\d_])(?:[A-Za-z]{1,2}\$|\$|¥|[Kk]r|Kč|zł|Ft|lei)(?![^\W\d_])")
_CURRENCIES_BY_SIGN: Final = {
    "$": "USD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP UYU",
    "us$": "USD",
    "c$": "CAD",
    "ca$": "CAD",
    "a$": "AUD",
    "au$": "AUD",
    "nz$": "NZD",
    "r$": "BRL",
    "¥": "JPY CNY",
    "kr": "SEK NOK DKK ISK",
    "kč": "CZK",
    "zł": "PLN",
    "ft": "HUF",
    "lei": "RON",
}
"""Currency signs that several countries share, or that are words -> the possible currencies."""
_NAME_HEADINGS: Final = parse_phrases("name | nom | naam | nombre | nome | název | nazwa | namn | navn | nimi | adı")
"""Headings of names, if one column has the account and another the name."""
_CENTS: Final = re.compile(r"\d[.,]\d\d?(?!\d)")
_MIN_ROWS: Final = 3
_MIN_LETTERS: Final = 3
"""The lowest number of letters in a name. Cells with fewer letters are numbers of something."""
_DAYS_PER_MONTH: Final = 31
_MONTH_FIRST_CURRENCIES: Final = ("USD", "CAD", "PHP")
_DAY_FIRST_CURRENCIES: Final = ("GBP", "AUD", "NZD", "INR", "ZAR", "SGD")
"""Currencies of countries where people write English, and the day first."""
_DAY_FIRST_WORDS: Final = parse_phrases("""
    montant | libellé | solde | opération | betrag | buchungstag | buchungsdatum | buchung | umsatz | datum | saldo | fecha | importe | concepto | data |
    importo | descrizione | valor | descrição | bedrag | omschrijving | kwota | opis | částka | tarih | tutar | belopp | beløp | beløb | dato | summa | összeg
""")
"""Words in languages whose countries never write the month first."""
_MAX_CHOICES: Final = 4
"""The highest number of possible readings that people can choose from."""


def split_by_delimiter(lines: Sequence[str]) -> Iterator[list[Row]]:
    """Yield the rows of a text for each possible delimiter."""
    for sign in _DELIMITERS:
        if any(sign in line for line in lines):
            reader = csv.reader((f"{line}\n" for line in lines), delimiter=sign, skipinitialspace=True)
            rows, begins = list[Row](), 1
            for row in reader:
                rows.append((begins, [clean_cell(cell) for cell in row]))
                begins = reader.line_num + 1
            yield collect_rows(rows)


def read_tables(found: Iterable[Sequence[Row]], unit: str | None, said: str | None, now: date) -> Statement | None:
    """Return the bank statement in a file whose lines can be split into cells in several ways.

    The result comes from the split that the file's balances confirm, or else from the one with the most payments.
    Return None if no row has a date and an amount.

    found: the rows that result from each split.
    unit: the currency, if the file names none.
    said: the `layout_text` of the reading that the user chose, if any.
    now: no payment can be later.
    """
    found = [rows for rows in found if rows]
    read = [one for rows in found if (one := _read_table(rows, unit, said, now)) is not None]
    if not read:
        whole = [dated for rows in found if (dated := complete_dates(rows)) is not None]
        read = [one for dated in whole if (one := _read_table(dated, unit, said, now)) is not None]
    if not read:
        for rows in found:
            check_day_column(rows)
            check_has_payments(rows)
    return max(read, key=lambda one: (not one.choices, len(one.payments)), default=None)


def _read_table(rows: Sequence[Row], unit: str | None, said: str | None, now: date) -> Statement | None:
    meant = list(list_grids(rows))
    meant = [grid for grid in meant if max(grid.days) <= now] or meant  # `3/12/2026` is not in the future
    most = max((len(grid.rows) for grid in meant), default=0)
    full = [grid for grid in meant if len(grid.rows) == most]
    if said is None:
        full = _drop_unlikely_date_order(full, unit)
    meant = [grid for grid in full if grid.figures]
    if not meant:
        if full:
            check_amount_columns(full[0])
        return None
    check_undated_rows(rows, meant[0])
    proofs = [(grid, proof) for grid in meant for proof in list_proofs(grid)]
    readings = _list_distinct(_list_proven(proofs, unit))
    doubtful = any(grid.is_card or proof.is_weak or contradicts_headings(grid, proof.layout) for grid, proof in proofs)
    known_by = _get_layout_key(meant[0])
    if len(readings) != 1 or doubtful:
        check_ignored_columns(meant[0])
        told = _read_by_headings(meant, unit)
        if told is not None and all(_has_same_payments(told, one) for one in readings):
            return _build_statement(next(iter(readings), told), known_by, meant[0], [])
        if doubtful or not readings:
            readings = _list_distinct([*((99.0, one) for one in readings), *_list_guesses(meant, unit)])
        readings = [one for one in readings if one.layout_text == said] or readings[:_MAX_CHOICES]
        if not readings:
            check_amount_columns(meant[0])
            return None
        if readings[0].layout_text != said:
            return _build_statement(readings[0], known_by, meant[0], readings)
    return _build_statement(readings[0], known_by, meant[0], [])


def _drop_unlikely_date_order(grids: list[PaymentGrid], unit: str | None) -> list[PaymentGrid]:
    """Drop the readings of a table with month-first dates if its language or currency suggests day-first dates.

    Return all readings if month-first dates would put the payments closer together.

    grids: the same table, read with each date order.
    """
    found = {grid.month_first: grid for grid in grids}
    if len(found) < 2 or not found[False].figures:
        return grids
    grid = found[False]
    money = _find_row_currency(grid, grid.rows[0][1], _list_currency_columns(grid)) or unit
    words = {word for one in grid.header for word in normalize_words(one).split()}
    days, months = ((max(one.days) - min(one.days)).days for one in (grid, found[True]))
    if words & _DAY_FIRST_WORDS or money in _DAY_FIRST_CURRENCIES:
        likely = days <= months
    else:  # Many countries use dollars, and a monthly fee has the same day each month.
        amounts = next(iter(grid.figures.values()))
        likely = (
            money not in (None, *_MONTH_FIRST_CURRENCIES)
            and days <= _DAYS_PER_MONTH < months
            and len(set(amounts)) * 2 > len(amounts)
        )
    return [one for one in grids if not one.month_first] if likely else grids


def _read_by_headings(grids: Sequence[PaymentGrid], unit: str | None) -> Reading | None:
    """Return the payments of a bank's table as its headings describe them, or None unless the headings allow exactly
    one reading.
    """
    ways = (
        (_score_layout(grid, way), _read_by_layout(grid, way, unit))
        for grid in grids
        for way in list_layouts(grid)
        if has_clear_headings(grid, way)
    )
    found = _list_distinct(ways)
    return found[0] if len(found) == 1 and found[0].payments else None


def _has_same_payments(one: Reading, other: Reading) -> bool:
    return [payment[:3] for payment in one.payments] == [payment[:3] for payment in other.payments]


def _build_statement(first: Reading, known_by: str, grid: PaymentGrid, choices: list[Reading]) -> Statement:
    return Statement(
        first.payments,
        first.pending,
        balance=first.balance,
        missing=first.missing,
        layout_key=known_by,
        choices=choices,
        undated_lines=list(grid.undated_lines),
    )


def _get_layout_key(grid: PaymentGrid) -> str:
    """Return a key that is equal for all statements from one bank, under which the user's choice of layout is saved.

    It consists of the table's headings, or else of the number and types of its columns.
    """
    if grid.header:
        return "|".join(map(normalize_words, grid.header))
    return f"{max(len(row) for _, row in grid.rows)}:{grid.day_columns}:{list(grid.figures)}"


def _list_distinct(found: Iterable[tuple[float, Reading]]) -> list[Reading]:
    """Return the possible readings of a file, the most likely first. Readings with the same payments are returned once.

    found: each reading with its score.
    """
    apart: dict[tuple[object, ...], Reading] = {}
    for _, one in sorted(found, key=lambda one: -one[0]):
        apart.setdefault(tuple(payment[:3] for payment in one.payments), one)
    return list(apart.values())


def _list_proven(proofs: Sequence[tuple[PaymentGrid, Proof]], unit: str | None) -> Iterator[tuple[float, Reading]]:
    faults, found = list[Malformed](), 0
    for grid, proof in proofs:
        try:
            yield _score_layout(grid, proof.layout), _read_by_proof(grid, proof, unit)
            found += 1
        except Malformed as fault:  # `27,550` yen are not 27.55
            faults.append(fault)
    if faults and not found:
        raise faults[0]


def _read_by_proof(grid: PaymentGrid, proof: Proof, unit: str | None) -> Reading:
    payments = list(_list_payments(grid, proof.rows, proof.values, unit))
    day = max(grid.days[place] for place in proof.rows)
    closing = to_smallest_unit(Fraction(proof.closing, PARTS_PER_UNIT), payments[0].unit, 0)
    # If only the balances show that some rows are not payments, the next file has to prove it again.
    meant = _format_layout(grid, proof.layout) + _PROVEN_SUFFIX * (
        _list_payment_rows(grid, proof.layout) != list(proof.rows)
    )
    return Reading(meant, payments, proof.pending, Balance(day.isoformat(), payments[0].unit, closing))


def _format_layout(grid: PaymentGrid, layout: AmountLayout) -> str:
    """Return the fields of `layout`, the date order and the decimal separator of a table, joined by spaces.

    This is the `layout_text` with which the bank's next file can be read in the same way.
    """
    return " ".join(str(one) for one in (*layout, grid.month_first, grid.point))


def _list_guesses(grids: Sequence[PaymentGrid], unit: str | None) -> Iterator[tuple[float, Reading]]:
    ways = ((_score_layout(grid, way), grid, way) for grid in grids for way in _list_possible_layouts(grid))
    faults, found = list[Malformed](), 0
    for likely, grid, way in sorted(ways, key=lambda one: -one[0])[:40]:
        if likely > 0:
            try:
                yield likely, _read_by_layout(grid, way, unit)
                found += 1
            except Malformed as fault:  # no currency has such amounts, so it is another column
                faults.append(fault)
    if faults and not found:
        raise faults[0]


def _list_possible_layouts(grid: PaymentGrid) -> Iterator[AmountLayout]:
    fees = [None, *(one for one in grid.figures if grid.has_heading(one, "fee"))]
    whole = all(not value % PARTS_PER_UNIT for values in grid.figures.values() for value in values) and not any(
        _CENTS.search(row[one]) for _, row in grid.rows for one in grid.figures if one < len(row)
    )
    for way in list_layouts(grid):
        for fee in fees:
            if fee is None or fee not in (way.amount, way.outgoing):
                yield way._replace(fee=fee)
                if whole:
                    yield way._replace(fee=fee, is_in_cents=True)


def _score_layout(grid: PaymentGrid, layout: AmountLayout) -> float:
    """Return a score for how plausible a layout of a table's amounts is. This is used if no balances confirm a layout.

    Only layouts with a score above 0 are offered to the user.
    """
    if grid.has_heading(layout.amount, "after") or grid.has_heading(layout.outgoing, "after"):
        return 0
    values = compute_amounts(grid, layout)
    score = 6 - 10 * values.count(0) / len(values) + 8 * measure_balance_fit(grid, layout)
    if layout.outgoing is not None:
        if contradicts_headings(grid, layout):
            return 0
        score += 6 + 4 * (grid.has_heading(layout.amount, "in") + grid.has_heading(layout.outgoing, "out"))
        score += 3 * ((min(grid.figures[layout.outgoing]) < 0) - (min(grid.figures[layout.amount]) < 0))
    elif layout.sign is not None:
        score += {True: 8, None: -2, False: -5}[is_incoming_word(grid.signs[layout.sign], layout.plus)]
    else:
        owed = grid.is_card and sum(one > 0 for one in values) * 2 <= len(values)
        score += 4 * (min(values) < 0 < max(values)) - 3 * layout.is_inverted + 4 * (layout.is_inverted and owed)
        if grid.has_heading(layout.amount, "out") != grid.has_heading(layout.amount, "in"):
            score += -8 if contradicts_headings(grid, layout) else 8
    ordered = sum(one <= other for one, other in pairwise(grid.days))
    score += abs(2 * ordered - len(grid.days) + 1) / len(grid.days)
    return (
        score
        + 6 * grid.has_heading(layout.amount, "amount")
        + 0.5 * (layout.fee is not None)
        - 2 * layout.is_in_cents
        - 0.3 * grid.month_first
    )


def _read_by_layout(grid: PaymentGrid, layout: AmountLayout, unit: str | None) -> Reading:
    values, rows = compute_amounts(grid, layout), _list_payment_rows(grid, layout)
    payments = list(_list_payments(grid, rows, [values[place] for place in rows], unit))
    waits = sum(_list_pending(grid))
    ends = find_closing_balance(grid, layout, rows) if payments else None
    if ends is None:
        return Reading(_format_layout(grid, layout), payments, waits)
    closing, missing = (to_smallest_unit(Fraction(one, PARTS_PER_UNIT), payments[0].unit, 0) for one in ends)
    balance = Balance(max(payment.day for payment in payments), payments[0].unit, closing)
    return Reading(_format_layout(grid, layout), payments, waits, balance, missing)


def _list_payment_rows(grid: PaymentGrid, layout: AmountLayout) -> list[int]:
    """Return the rows that are payments, without pending ones, balances and totals."""
    waits, values = _list_pending(grid), compute_amounts(grid, layout)
    return [
        place for place, value in enumerate(values) if value and not waits[place] and not _is_sum(grid, place, values)
    ]


def _is_sum(grid: PaymentGrid, place: int, values: Sequence[int]) -> bool:
    """Return whether a row is a total or a balance, and not a payment, judging by its words.

    If the word could be a name, the row must also have fewer cells than others, or be the sum of all others.

    place: the row's index.
    values: the amounts of all rows.
    """
    said = [normalize_words(cell) for cell in grid.rows[place][1]]
    words = NON_PAYMENT_WORDS.intersection(said)
    if not words or words - AMBIGUOUS_TOTAL_WORDS:
        return bool(words) or any(map(is_balance, said))
    full = sorted(sum(map(bool, row)) for _, row in grid.rows)
    return sum(map(bool, grid.rows[place][1])) < full[len(full) // 2] or values[place] * 2 == sum(values)


def _list_pending(grid: PaymentGrid) -> list[bool]:
    """Return, for each row, whether the bank has yet to book its payment.

    A row is pending if a status column says so, or if its cell for the booking date is empty.
    """
    states = [one for one, head in enumerate(grid.header) if normalize_words(head) in COLUMN_HEADINGS["state"]]
    booked = [
        one
        for one in grid.day_columns
        if one < len(grid.header) and normalize_words(grid.header[one]) in BOOKING_DATE_HEADINGS
    ]
    return [
        any(one < len(row) and normalize_words(row[one]) in PENDING_WORDS for one in states)
        or any(one >= len(row) or not row[one] for one in booked)
        for _, row in grid.rows
    ]


def _list_payments(
    grid: PaymentGrid, rows: Sequence[int], values: Sequence[int], unit: str | None
) -> Iterator[Payment]:
    who, what, letters = _find_text_columns(grid)
    monies = _list_currency_columns(grid)
    for place, value in zip(rows, values, strict=True):
        line, row = grid.rows[place]
        money = _find_row_currency(grid, row, monies) or _find_currency_by_sign(grid, row, unit)
        if money is None:
            raise_file_error(line, "bank.unit", "the currency is missing. Add it, such as EUR.")
        names = [row[one] for one in who[value > 0] if one < len(row) and row[one]]
        named = next((one for one in names if not _ACCOUNT_NUMBER.fullmatch(one)), next(iter(names), ""))
        texts = (row[one] for one in (what if named else [*what, *letters]) if one < len(row))
        text = next((one for one in texts if one and one != named), "")
        named, text = " ".join(named.split()), " ".join(text.split())
        amount = to_smallest_unit(Fraction(value, PARTS_PER_UNIT), money, line)
        yield Payment(grid.days[place].isoformat(), money, amount, named or text, text if named else "")


def _list_currency_columns(grid: PaymentGrid) -> list[int]:
    """Return the columns where every row names its currency, those with a known heading first."""
    columns = [
        one
        for one in range(min(len(row) for _, row in grid.rows))
        if all(is_money(cells[one].upper()) and find_currency(cells[one].upper()) for _, cells in grid.rows)
    ]
    return sorted(columns, key=lambda one: not grid.has_heading(one, "money"))


def _find_row_currency(grid: PaymentGrid, row: Sequence[str], monies: Sequence[int]) -> str | None:
    if monies:
        return find_currency(row[monies[0]].upper())
    cells = [row[one] for one in grid.figures if one < len(row)]
    heads = [grid.header[one] for one in grid.figures if one < len(grid.header)]
    beside = [words.upper() for words, _ in grid.surrounding_amounts]
    return next((code for text in (*cells, *heads, *beside) if (code := find_currency(text))), None)


def _find_currency_by_sign(grid: PaymentGrid, row: Sequence[str], default_currency: str | None) -> str | None:
    """Return the currency of a row, judging by symbols such as £ in its amounts or in the headings.

    This is `default_currency` unless a symbol contradicts it, and otherwise the first currency with that symbol. Return
    None for `kr`, which several countries use, and for dollars if there is no default.
    """
    cells = [*(row[one] for one in grid.figures if one < len(row)), *grid.header]
    signs = {sign.casefold() for cell in cells for sign in _CURRENCY_SIGN.findall(cell)} & _CURRENCIES_BY_SIGN.keys()
    having = [_CURRENCIES_BY_SIGN[sign].split() for sign in sorted(signs)]
    if all(default_currency in some for some in having):
        return default_currency
    return None if "kr" in signs or (default_currency is None and len(having[0]) > 1) else having[0][0]


def _has_few_letters(cells: Sequence[str]) -> bool:
    return sum(sum(map(str.isalpha, cell)) for cell in cells) < _MIN_LETTERS * sum(map(bool, cells))


def _find_text_columns(grid: PaymentGrid) -> tuple[tuple[list[int], list[int]], list[int], list[int]]:
    """Return the indexes of the columns of a bank's table that may have the counterparty and the purpose of a payment.

    The result is `((counterparty if outgoing, counterparty if incoming), purpose, all columns with text)`, each a list
    with the most likely column first. Headings decide first, then how varied the cells are and the number of letters.
    """

    def named(*sorts: str) -> list[int]:
        return [
            one
            for sort in sorts
            for one in range(len(grid.header))
            if grid.has_heading(one, sort) and one not in grid.signs
        ]

    others = [
        one
        for one in range(max(len(row) for _, row in grid.rows))
        if one not in grid.figures and one not in grid.signs and one not in grid.day_columns
    ]
    cells = {one: [row[one] for _, row in grid.rows if one < len(row)] for one in others}
    # A column that says the same in most rows, such as `transfer`, is neither the other side nor the purpose.
    longest = sorted(
        others,
        key=lambda one: (
            len(set(cells[one])) * 2 <= len(cells[one]),
            _has_few_letters(cells[one]),
            -len(set(cells[one])),
            -sum(sum(map(str.isalpha, cell)) for cell in cells[one]),
        ),
    )
    # If it is the same in each row, it is the owner of the account.
    called = [one for one in named("called") if len(set(cells.get(one, ()))) > 1 or not named("who", "payer", "payee")]
    # A column called description may be that of our account, the same in each row.
    texts = [one for one in named("text", "more") if len(cells.get(one, ())) < _MIN_ROWS or len(set(cells[one])) > 1]
    texts.sort(key=lambda one: one not in cells or _has_few_letters(cells[one]))  # a reference may be a number
    # Some banks only have a column for the payer, and give it that name no matter who paid.
    payer, payee = named("payer"), named("payee")
    others = sorted(named("who"), key=lambda one: _NAME_HEADINGS.isdisjoint(normalize_words(grid.header[one]).split()))
    return (([*others, *(payee or payer), *called], [*others, *(payer or payee), *called]), texts or longest, longest)
