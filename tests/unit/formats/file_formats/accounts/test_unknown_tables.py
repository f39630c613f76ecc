"""Tests with tables of banks whose headings the importer does not know. People and amounts are made up.

The difficulty in each file was seen in exports of real banks.
"""

from datetime import date

import pytest

from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Statement
from folkmoot_protocol.errors import Malformed

RENT, POWER = ("2027-04-03", 27550), ("2027-04-22", -8890)


def read_statement(text: str, layout: str | None = None) -> Statement:
    return read_bank_file(text.encode(), "EUR", layout, date(2027, 12, 31))


def list_movements(statement: Statement) -> list[tuple[str, int]]:
    return [(one.day, one.amount) for one in statement.payments]


@pytest.mark.parametrize(
    "text",
    [
        "Tag;Gegenseite;Hinaus;Herein;Stand\n22.04.2027;Power;88.90;;1000.00\n03.04.2027;Anna;;275.50;1088.90\n01.04.2027;Ben;;10.00;813.40\n",
        "22/04/2027,-88.90,POWER CO,+1000.00\n03/04/2027,+275.50,ANNA MEIER,+1088.90\n01/04/2027,+10.00,BEN,813.40\n",
        'Datum;Text;Betrag;Sign;Saldo\n22.04.2027;Power "Co";88,90;X;1.000,00\n03.04.2027;Anna;275,50;Y;1.088,90\n01.04.2027;Ben;1,00;Y;813,40\n',
        "Day,Who,No,Ref,Amount,Currency,What\n2027-04-01,,,,1000.00,EUR,Opening balance\n2027-04-03,Anna,1,a,275.50,EUR,rent\n2027-04-22,Power,2,b,-88.90,EUR,bill\n2027-04-30,,,,186.60,EUR,Turnover\n2027-04-30,,,,1186.60,EUR,Closing balance\n",
        "Neuer Kontostand;1.186,60 EUR\n\nBuchungstag;Text;Umsatz in EUR\n22.04.2027;Power;-88,90\n03.04.2027;Anna;275,50\noffen;Shop;-1,00\n\nAlter Kontostand;1.000,00 EUR\n",
    ],
    ids=["in and out", "no headings", "a word beside the amount", "balances as rows", "balances around"],
)
def test_layout_confirmed_by_totals_is_not_asked_about(text: str) -> None:
    statement = read_statement(text)
    assert statement.choices == []
    assert {RENT, POWER} <= set(list_movements(statement))
    assert all(abs(amount) < 30000 for _, amount in list_movements(statement))


def test_fee_is_subtracted_if_the_balance_includes_it() -> None:
    text = "Date,What,Amount,Fee,Balance\n2027-05-13,Novak,50.00,0.00,150.00\n2027-05-14,Timber,-30.00,0.50,119.50\n"
    assert list_movements(read_statement(text)) == [("2027-05-13", 5000), ("2027-05-14", -3050)]
    assert read_statement(text).balance == Balance("2027-05-14", "EUR", 11950)


@pytest.mark.parametrize(
    ("text", "right"),
    [
        ("Date,What,Amount\n01/04/2027,Anna,275.50\n05/04/2027,Power,-88.90\n", [("2027-04-01", 27550), ("2027-04-05", -8890)]),
        ("Date,What,Cleared,Amount\n2027-04-03,Anna,C,275.50\n2027-04-22,Power,C,-88.90\n", [RENT, POWER]),
        ("Date,Card Member,Amount\n2027-04-22,Ana,88.90\n2027-04-25,Ana,3.10\n", [POWER, ("2027-04-25", -310)]),
    ],
    ids=["days of April or months", "a column of one letter", "a card"],
)  # fmt: skip
def test_ambiguous_columns_are_asked_about_once(text: str, right: list[tuple[str, int]]) -> None:
    statement = read_statement(text)
    chosen = next(one for one in statement.choices if [(p.day, p.amount) for p in one.payments] == right)
    again = read_statement(text, chosen.layout_text)
    assert (again.choices, list_movements(again)) == ([], right)


@pytest.mark.parametrize(
    "text",
    [
        "Date,What,Amount,D/K\n2027-04-03,Anna,275.50,K\n2027-04-22,Power,88.90,D\n",
        "Date,Payee,Amount\n2027-04-03,Anna,275.50\n2027-04-22,Power,-88.90\n",
        "Date,What,Money out,Money in\n2027-04-03,Anna,,275.50\n2027-04-22,Power,88.90,\n",
        "Date,What,Money out,Money in\n2027-04-03,Anna,,275.50\n2027-04-22,Power,-88.90,\n",
        "Date,What,Kind,Amount\n2027-04-03,Anna,Credit,275.50\n2027-04-22,Power,Debit,-88.90\n",
        "Datum;Name;Betrag;PLZ\n03.04.2027;Anna;275,50;28195\n22.04.2027;Power;-88,90;10115\n",
        "Date,What,Amount,Balance\n2027-04-03,Anna,275.50,100\n2027-04-22,Power,-88.90,100\n",
        "Date,What,Cleared,Amount\n2027-04-03,Anna,C,275.50\n2027-04-22,Power,C,-88.90\n2027-04-23,Tea,C,-1\n",
    ],
    ids=[
        "K beside D",
        "the other side",
        "in and out",
        "out with a minus",
        "words agree with signs",
        "a postal code",
        "a balance of today",
        "more went",
    ],
)
def test_columns_with_known_headings_are_not_asked_about(text: str) -> None:
    assert (read_statement(text).choices, list_movements(read_statement(text))[:2]) == ([], [RENT, POWER])


@pytest.mark.parametrize(
    ("text", "unit", "day"),
    [
        ("Date;Libellé;Montant;Solde\n03/02/2027;Anna;5,00;100,00\n04/02/2027;Power;-2,00;98,00\n", "EUR", "2027-02-03"),
        ("Date,Description,Amount,Balance\n01/04/2027,Anna,5.00,100.00\n05/04/2027,Power,-2.00,98.00\n", "GBP", "2027-04-01"),
        ("Date,Description,Amount,Balance\n01/04/2027,Anna,5.00,100.00\n05/04/2027,Power,-2.00,98.00\n", "USD", None),
        ("Date,Description,Amount,Balance\n01/01/2027,fee,-5.00,100.00\n02/01/2027,fee,-5.00,95.00\n03/01/2027,fee,-5.00,90.00\n", "EUR", None),
    ],
    ids=["French headings", "pounds", "dollars", "a fee of each month"],
)  # fmt: skip
def test_order_of_day_and_month_follows_from_currency_and_dates(text: str, unit: str, day: str | None) -> None:
    statement = read_bank_file(text.encode(), unit, None, date(2027, 12, 31))
    assert (None if statement.choices else statement.payments[0].day) == day


@pytest.mark.parametrize(
    "text",
    [
        "Date;Text;Credit in EUR;Debit in EUR\n2027-04-22;Power;;-88,90\n2027-04-23;Tea;;-1,00\n",
        "Date,Text,Withdrawals,Deposits\n2027-04-22,Power,88.90,\n2027-04-23,Tea,1.00,\n",
        "Date,Text,Withdrawals,Deposits\n2027-04-22,Power,88.90,0.00\n2027-04-23,Tea,1.00,0.00\n",
    ],
)
def test_a_month_without_incoming_payments_is_read(text: str) -> None:
    assert (list_movements(read_statement(text)), read_statement(text).choices) == ([POWER, ("2027-04-23", -100)], [])


def test_a_file_without_payments_says_that_there_are_none() -> None:
    with pytest.raises(Malformed, match="no payments") as fault:
        read_statement("Our account;DE1\nDatum;Name;Betrag\n")
    assert fault.value.rule == "bank.empty"


def test_own_account_number_in_each_row_rules_out_a_card() -> None:
    rows = "AT611904300234573201;rent;03.04.2027;+275,50;EUR\nAT611904300234573201;bill;22.04.2027;-88,90;EUR\n"
    assert (read_statement(rows).choices, list_movements(read_statement(rows))) == ([], [RENT, POWER])
    assert read_statement(rows.replace("AT611904300234573201", "card")).choices != []


def test_an_exchange_rate_shows_the_decimal_separator() -> None:
    text = (
        "Date,Payee,Amount,Currency,Rate\n2027-04-03,Anna,275.500,CHF,1.000000\n2027-04-22,Power,-88.900,CHF,0.848252\n"
    )
    assert list_movements(read_statement(text)) == [RENT, POWER]


@pytest.mark.parametrize(
    ("sign", "usual", "unit"),
    [("$", "EUR", "USD"), ("$", "CAD", "CAD"), ("zł", "EUR", "PLN"), ("kr", "NOK", "NOK"), ("kr", "EUR", None)],
)
def test_currency_sign_beside_amounts_determines_the_currency(sign: str, usual: str, unit: str | None) -> None:
    text = f"Date,Payee,Amount\n2027-04-03,Anna,275.50 {sign}\n2027-04-22,Power,-88.90 {sign}\n".encode()
    if unit is None:
        with pytest.raises(Malformed, match="currency is missing"):
            read_bank_file(text, usual)
    else:
        assert read_bank_file(text, usual).payments[0].unit == unit


@pytest.mark.parametrize(
    "text",
    [
        "Date,Text,Amount,Money Out,Money In,Other amount\n2027-04-03,Anna,275.50,,275.50,300.00\n2027-04-22,Power,-88.90,-88.90,,-99.00\n",
        "Date,Text,Amount,Balance,Card Holder\n2027-04-03,Anna,275.50,300.50,\n2027-04-22,Power,-88.90,211.60,\n",
        "Compte de chèques;;123\nDate operation;Libelle;Montant operation\n03/04/2027;Anna;275,50\n22/04/2027;Power;-88,90\n",
        "Date,Account,Amount,Memo\n2027-04-03,20-00-00 12345678,275.50,Anna\n2027-04-22,20-00-00 12345678,-88.90,Power\n",
    ],
    ids=["three columns agree", "nobody holds a card", "what the account is called", "a British account"],
)
def test_typical_columns_of_account_statements_need_no_question(text: str) -> None:
    assert (list_movements(read_statement(text)), read_statement(text).choices) == ([RENT, POWER], [])


@pytest.mark.parametrize(
    "text",
    [
        "Datum;Valuta;Beschreibung;Betrag\n03.04.2027;04.04.2027;Shop;88.90\n05.04.2027;05.04.2027;Ihre Zahlung;-500.00\n",
        "Datum,Beschreibung,Betrag\n2027-04-03,Shop,88.90\n2027-04-05,ÜBERWEISUNG ERHALTEN BESTEN DANK,-500.00\n",
    ],
)
def test_card_statement_with_positive_purchases_is_asked_about(text: str) -> None:
    assert len(read_statement(text).choices) > 1


@pytest.mark.parametrize(
    "words",
    ["Saldo Anterior", "S A L D O", "SOLDE CREDITEUR AU 30/04/2027", "Tagessaldo", "SALDO TOTAL DISPONÍVEL DIA"],
)
def test_a_row_with_the_balance_is_not_a_payment(words: str) -> None:
    rows = f"2027-04-03;Anna;275,50\n2027-04-22;Power;-88,90\n2027-04-30;{words};1.186,60\n"
    assert (
        list_movements(read_statement(f"Datum;Name;Betrag\n{rows}")),
        read_statement(f"Datum;Name;Betrag\n{rows}").choices,
    ) == ([RENT, POWER], [])
    assert len(read_statement(f"Datum;Name;Betrag\n{rows.replace(words, 'Solde facture 7')}").payments) == 3


@pytest.mark.parametrize(
    ("came", "went"), [("Eingang", "Ausgang"), ("Einnahme", "Ausgabe"), ("Recette", "Dépense"), ("Gelir", "Gider")]
)
def test_words_for_incoming_and_outgoing_are_recognized(came: str, went: str) -> None:
    text = f"Datum;Name;Betrag;Sort\n2027-04-03;Anna;275,50;{came}\n2027-04-22;Power;88,90;{went}\n"
    assert (list_movements(read_statement(text)), read_statement(text).choices) == ([RENT, POWER], [])


def test_payee_called_total_is_not_a_sum() -> None:
    rows = "2027-04-03;Anna;275,50\n2027-04-05;TOTAL;-50,00\n2027-04-22;Power;-88,90\n"
    assert len(read_statement(f"Datum;Name;Betrag\n{rows}").payments) == 3
    assert len(read_statement(f"Datum;Name;Betrag\n{rows}2027-04-30;Total;136,60\n").payments) == 3


def test_an_amount_above_the_table_shows_the_decimal_separator() -> None:
    text = "Kontostand;3.600,00 €\n\nDatum;Name;Betrag\n2027-04-03;Anna;1.000\n2027-04-22;Power;-2.000\n"
    assert (list_movements(read_statement(text)), read_statement(text).choices) == (
        [("2027-04-03", 100000), ("2027-04-22", -200000)],
        [],
    )


def test_refused_payments_are_left_out() -> None:
    text = "Datum;Name;Bedrag;Status\n03.04.2027;Anna;275,50;Geaccepteerd\n04.04.2027;Ben;-1,00;Geweigerd\n22.04.2027;Power;-88,90;Geaccepteerd\n"
    assert (list_movements(read_statement(text)), read_statement(text).pending) == ([RENT, POWER], 1)


@pytest.mark.parametrize(
    ("header", "cells", "who"),
    [
        ("Sender / Empfänger;IBAN", ("Anna;DE1", "Power;DE2"), ["Anna", "Power"]),
        ("CounterpartyAccount;CounterpartyName", ("NL1;Anna", "NL2;Power"), ["Anna", "Power"]),
        ("Auftraggebername;Empfängername", ("Anna;Us", "Us;Power"), ["Anna", "Power"]),
        ("Counterparty;Name", (";Anna", ";Power"), ["Anna", "Power"]),
        ("Counterparty;Name", ("NL02ABNA0123456789;Anna", "NL02ABNA0123456780;Power"), ["Anna", "Power"]),
    ],
)
def test_counterparty_is_found_under_unlisted_headings(header: str, cells: tuple[str, str], who: list[str]) -> None:
    text = f"Date;{header};Text;Amount\n2027-04-03;{cells[0]};rent;275.50\n2027-04-22;{cells[1]};bill;-88.90\n"
    assert [one.who for one in read_statement(text).payments] == who


@pytest.mark.parametrize(
    "text",
    [
        "Date,What,Amount\n2027-04-03,Anna,275.50\n2027-04-22,Power,-88.90\n",
        "Date,Payee,Kind,Amount\n2027-04-03,Shop,buy,275.50\n2027-04-22,Power,bill,88.90\n",
        "Date,Payee,Amount,Fee\n2027-04-03,Anna,275.50,1\n2027-04-22,Power,-88.90,0\n",
        "Date,Payee,Amount,Balance\n2027-04-03,Anna,275.50,100.00\n2027-04-22,Power,-88.90,188.90\n",
        "Date,Payee,Amount,Amount in GBP\n2027-04-03,Anna,275.50,-230.00\n2027-04-22,Power,-88.90,70.00\n",
        "Date,Payee,Money out,Money in\n2027-04-03,Anna,5.00,275.50\n2027-04-22,Power,88.90,\n",
    ],
    ids=["perhaps a card", "all came", "a fee", "a balance says otherwise", "two amounts", "both in one row"],
)
def test_ambiguous_table_is_asked_about_despite_known_headings(text: str) -> None:
    assert read_statement(text).choices != []


def test_payments_missing_between_two_balances_are_reported() -> None:
    text = ":20:X\n:60F:C270401EUR100,00\n:61:270403C275,50NTRFNONREF\n:62F:C270422EUR345,50\n-\n"
    assert (read_statement(text).balance, read_statement(text).missing) == (Balance("2027-04-22", "EUR", 34550), -3000)


def test_row_numbers_are_not_taken_for_a_balance() -> None:
    rows = "".join(f"2027-04-{one:02},Tea,1,{one}\n" for one in range(1, 12))
    assert read_statement("Date,What,Pieces,Place\n" + rows).choices != []


def test_balance_before_each_payment_does_not_invert_signs() -> None:
    text = "a;b;c;d\n14.04.2027;Ann;-275.00;0.00\n14.04.2027;Ben;410.00;-275.00\n23.04.2027;Cleo;-9.99;135.00\n23.04.2027;Dan;-3.00;125.01\n"
    right = [("2027-04-14", -27500), ("2027-04-14", 41000), ("2027-04-23", -999), ("2027-04-23", -300)]
    statement = read_statement(text)
    assert (list_movements(statement), statement.choices) == (right, [])
    assert statement.balance == Balance("2027-04-23", "EUR", 12201)


def test_payment_equal_to_the_sum_of_earlier_rows_is_kept() -> None:
    text = "Date,Who,Amount\n2027-04-01,Ann,310.00\n2027-04-02,Ben,310.00\n2027-04-03,Cleo,620.00\n"
    assert [one.amount for one in read_statement(text).choices[0].payments] == [31000, 31000, 62000]


def test_first_row_with_few_cells_is_read() -> None:
    text = "Date;Payee;Type;Reference;Amount (EUR)\n2027-04-01;;;;0.74\n2027-04-02;Ann;In;rent;310.00\n2027-04-03;Shop;Card;food;-8.40\n"
    assert [amount for _, amount in list_movements(read_statement(text))] == [74, 31000, -840]


def test_date_order_that_puts_payments_in_the_future_is_ruled_out() -> None:
    text = "Date,What,Amount\n01/04/2027,Anna,275.50\n05/04/2027,Power,-88.90\n"
    days = {one.payments[0].day for one in read_bank_file(text.encode(), "EUR", now=date(2027, 4, 10)).choices}
    assert days == {"2027-04-01"}
    assert read_bank_file(text.encode(), "EUR", now=date(2026, 1, 1)).choices != []


def test_delimiter_inside_a_text_does_not_shift_the_amount() -> None:
    text = "Buchung;Name;Text;Betrag;Saldo\n22.04.2027;Power;a; b;-88,90;1.000,00\n03.04.2027;Anna;c;275,50;1.088,90\n01.04.2027;Ben;d;1,00;813,40\n"
    assert (read_statement(text).choices, list_movements(read_statement(text))[:2]) == ([], [POWER, RENT])


def test_time_zone_of_a_booking_date_is_ignored() -> None:
    entry = (
        "<Ntry><Amt Ccy='CHF'>5.00</Amt><CdtDbtInd>DBIT</CdtDbtInd><BookgDt><Dt>2027-04-01+02:00</Dt></BookgDt></Ntry>"
    )
    assert list_movements(read_statement(f"<Document><Stmt>{entry}</Stmt></Document>")) == [("2027-04-01", -500)]


def test_error_names_the_invalid_amount_and_not_its_date() -> None:
    text = "Date,Who,Amount,Balance\n2027-04-03,Anna,n/a,100.00\n2027-04-22,Power,-88.90,11.10\n"
    with pytest.raises(Malformed, match="Line 2: 'n/a' is not an amount"):
        read_statement(text)


def test_payments_without_a_booking_date_wait_for_the_next_file() -> None:
    rows = [f"2027-04-0{day},2027-04-0{day},Anna {day},{day}.00" for day in range(1, 7)]
    text = "\n".join(["Transaction date,Posting date,Payee,Amount", *rows, "2027-04-07,,Shop,-9.99", ""])
    assert (len(read_statement(text).payments), read_statement(text).pending) == (6, 1)


def test_payer_name_is_preferred_to_own_account_and_account_number() -> None:
    rows = "01.04.2027;Our account;Anna Meier, Lane 1;1,00;99,00\n02.04.2027;Our account;Power Co;2,00;97,00\n03.04.2027;Our account;Ben Berg;3,00;94,00\n"
    assert [one.who for one in read_statement(f"Day;Description;Description 2;Debit;Saldo\n{rows}").payments][1:] == [
        "Power Co",
        "Ben Berg",
    ]
    text = "Datum;Tegenpartij;Naam van de tegenpartij;Bedrag;Saldo\n01.04.2027;BE21354584321548;Anna;-1,00;99,00\n02.04.2027;BE21354584321549;;-2,00;97,00\n"
    assert [one.who for one in read_statement(text).payments] == ["Anna", "BE21354584321549"]


@pytest.mark.parametrize("cell", ["about 88.90", "NaN", "#REF!"])
def test_invalid_amount_is_reported_and_not_skipped(cell: str) -> None:
    with pytest.raises(Malformed, match=r"Line 3: .* is not an amount"):
        read_statement(
            f"Date,Description,Debit,Credit,Balance\n2027-04-03,Anna,,275.50,1088.90\n2027-04-22,Power,{cell},,1000.00\n"
        )


@pytest.mark.parametrize(
    ("came", "went", "there"), [(" Cr", " Dr", " Cr"), ("CR", "", ""), ("", " DR", ""), (" H", " S", " H")]
)
def test_a_word_after_an_amount_shows_the_direction_of_the_payment(came: str, went: str, there: str) -> None:
    rows = ("01,Ben,10.00", came, "813.40"), ("03,Anna,275.50", came, "1088.90"), ("22,Power,88.90", went, "1000.00")
    text = "".join(f"2027-04-{row}{side},{after}{there}\n" for row, side, after in rows)
    statement = read_statement(f"Date,Text,Amount,Balance\n{text}")
    assert (list_movements(statement)[1:], statement.choices) == ([RENT, POWER], [])


@pytest.mark.parametrize(
    ("text", "who"),
    [
        ("Datum;Text;Betrag;Saldo\n03.04.2027;Anna;275,50+;1.275,50+\n22.04.2027;Power;88,90-;1.186,60+\n", ["Anna", "Power"]),
        ("Date,Details,Amount,Balance\n3rd April 2027,Anna,275.50,1275.50\n22nd April 2027,Power,-88.90,1186.60\n", ["Anna", "Power"]),
        ("Date,Description,Withdrawals,Deposits\n03/04/2027,PAYMENT,,275.50\n,from ANNA,,\n22/04/2027,GIRO,88.90,\n,POWER CO,,\n", ["PAYMENT from ANNA", "GIRO POWER CO"]),
    ],
    ids=["a sign behind each", "days in words", "two lines a payment"],
)  # fmt: skip
def test_tables_of_banks_in_other_countries_are_read(text: str, who: list[str]) -> None:
    statement = read_statement(text)
    assert (list_movements(statement), [one.who for one in statement.payments], statement.choices) == (
        [RENT, POWER],
        who,
        [],
    )


def test_a_currency_without_cents_shows_the_meaning_of_a_comma() -> None:
    text = '"Day","What","Paid out","Paid in","Balance"\n2027/4/3,Anna,,"27,550","127,550"\n2027/4/22,Power,"8,890",,"118,660"\n'
    assert list_movements(read_bank_file(text.encode(), "JPY", None, date(2027, 12, 31))) == [RENT, POWER]


@pytest.mark.parametrize(
    "text",
    [
        "Датум;Опис;На терет;У корист\n03.04.2027.;Anna;0,00;275,50\n22.04.2027.;Power;88,90;0,00\n",
        "תאריך,תיאור,חובה,זכות\n03.04.2027,Anna,,275.50\n22.04.2027,Power,88.90,\n",
        "التاريخ,البيان,مدين,دائن\n03/04/2027,Anna,,275.50\n22/04/2027,Power,88.90,\n",
        "Tanggal;Keterangan;Debet;Kredit\n03.04.2027;Anna;;Rp 275,50\n22.04.2027;Power;Rp 88,90;\n",
        "Data;Lançamento;Valor (R$)\n03/04/2027;TRANSF ANNA;275,50\n10/04/2027;TRANSF BEN;1,00\n22/04/2027;Power;-88,90\n",
        '"Type","Date","Text","EUR"\nChequing,2027-04-03,"Anna",275.50\nChequing,2027-04-22,"Power",-88.90\n',
        "Statement from 01/04/2027 to 30/04/2027\nDate,Text,Paid out,Paid in\n'03/04,Anna,,275.50\n'22/04,Power,88.90,\n",
        "0,OPEN,1000.00,OPEN BALANCE,\nHIST,20270403,275.50,Anna,x\nHIST,20270422,-88.90,Power,x\n0,CLOSE,1186.60,CLOSE BALANCE,\n",
    ],
    ids=["Serbian", "Hebrew", "Arabic", "Indonesian", "transfers", "a money above", "days without a year", "balances around"],
)  # fmt: skip
def test_clear_tables_of_banks_on_other_continents_need_no_question(text: str) -> None:
    statement = read_statement(text)
    assert (statement.choices, [one for one in list_movements(statement) if one[1] != 100]) == ([], [RENT, POWER])


@pytest.mark.parametrize("period", ["", "Printed on 30/04/2027\n", "Since 01/03/2020 to 30/04/2027\n"])
def test_dates_without_a_year_are_not_guessed(period: str) -> None:
    with pytest.raises(Malformed, match="not a date"):
        read_statement(f"{period}Date,Text,Paid out,Paid in\n31/03,Anna,,275.50\n22/04,Power,88.90,\n")


def test_daily_balance_reports_no_missing_payments() -> None:
    rows = [(3, "275,50", ""), (3, "1,00", "1.276,50"), (4, "-2,00", "1.274,50"), (5, "3,00", "1.277,50"), (6, "-4,00", ""), (6, "-5,00", "1.268,50"), (7, "7,00", "1.275,50")]  # fmt: skip
    text = "".join(f"0{day}.04.2027;Anna {amount};{amount};{after}\n" for day, amount, after in rows)
    statement = read_statement(f"Datum;Text;Betrag;Tagessaldo\n{text}")
    assert (statement.balance, statement.missing) == (Balance("2027-04-07", "EUR", 127550), 0)


def test_continuation_lines_with_numbers_join_the_payer_name() -> None:
    text = "Date,Reference,Withdrawals,Deposits,Remarks\n03/04/2027,'1,,275.50,TRANSFER\n,,,,ANNA flat 3\n22/04/2027,'2,88.90,,GIRO\n,,,,POWER invoice 17\n"
    assert [one.who for one in read_statement(text).payments] == ["TRANSFER ANNA flat 3", "GIRO POWER invoice 17"]


@pytest.mark.parametrize("cell", ["########", "31/06/2027"])
def test_invalid_date_is_reported_and_not_skipped(cell: str) -> None:
    with pytest.raises(Malformed, match=r"Line 3: .* is not a date"):
        read_statement(f"Date,Payee,Amount\n13/04/2027,Anna,275.50\n{cell},Ben,1.00\n22/04/2027,Power,-88.90\n")


def test_card_purchases_by_phone_can_be_read_as_outgoing() -> None:
    text = "#No,Date,Text,Amount\n1,2027-04-03,UPI Shop,88.90\n2,2027-04-04,MobilePay Shop,3.10\n3,2027-04-05,Thanks,-92.00\n"
    assert [list_movements(read_statement(text)), [one.amount for one in read_statement(text).choices[1].payments]] == [
        [("2027-04-03", 8890), ("2027-04-04", 310), ("2027-04-05", -9200)],
        [-8890, -310, 9200],
    ]


@pytest.mark.parametrize(
    "text",
    [
        "Datum;Omschrijving;Af;Bij\n03-04-2027;Anna;;275,50\n22-04-2027;Power;88,90;\n30-04-2027;Totaal;88,90;275,50\n",
        "Date,Payee,Amount\n46480,Anna,275.50\n46499,Power,-88.90\n",
    ],
    ids=["a sum with a day", "days as a spreadsheet counts them"],
)
def test_bank_tables_saved_by_spreadsheets_are_read(text: str) -> None:
    assert (list_movements(read_statement(text)), read_statement(text).choices) == ([RENT, POWER], [])


def test_closing_balance_is_read_from_the_column_that_fits_the_payments() -> None:
    amounts = [275.5, -88.9, 31.25, -412.1, 59.99, -17.3, 120.45, -63.7, 14.15, -9.8, 71.05, -25.6]
    rows = [
        f"2027-04-{day + 13},Shop {day},{amount:.2f},{500 + 37 * day:.2f},{1000 + sum(amounts[: day + 1]):.2f}"
        for day, amount in enumerate(amounts)
        if day != 5
    ]
    statement = read_statement("\n".join(["Date,Payee,Amount,Limit,Balance", *rows]))
    assert (statement.balance, statement.missing) == (Balance("2027-04-24", "EUR", 95499), -1730)


def test_a_table_of_outgoing_payments_is_offered_as_spending_first() -> None:
    data = b"Date,Direction,Name,Amount\n2026-05-13,OUT,Water,31.50\n2026-05-14,OUT,Power,44.50\n"
    first = read_bank_file(data, "EUR").choices[0]
    assert [payment.amount for payment in first.payments] == [-3150, -4450]
    assert read_bank_file(data.replace(b"OUT", b"IN"), "EUR", first.layout_text).choices, "income is asked about anew"


def test_a_year_of_the_nineties_is_not_in_the_future() -> None:
    statement = read_bank_file(b"!Type:Bank\nD6/ 1/94\nT-1000.00\nPMortgage\n^\nD6/ 2/94\nT75.00\nPDeposit\n^\n", "USD")
    assert {payment.day[:4] for reading in statement.choices for payment in reading.payments} == {"1994"}
