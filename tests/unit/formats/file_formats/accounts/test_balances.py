"""Tests of balances read from banks' own export files: several pages, several accounts, and each bank's format."""

from itertools import accumulate, permutations

import pytest

from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.formats.file_formats.accounts.bank_statement import Balance
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row
from tests.unit.formats.file_formats.accounts.test_zip_archive import build_zip

FIRST = ":25:DE1\n:60F:C270501EUR1000,00\n:61:270503C50,00NTRF\n:62M:C270503EUR1050,00\n-\n"
SECOND = ":25:DE1\n:60M:C270503EUR1050,00\n:61:270503C3,00NTRF\n:62F:C270503EUR1053,00\n-\n"
SAVINGS = ":25:DE2\n:60F:C270501EUR5000,00\n:61:270514C7,00NTRF\n:62F:C270514EUR5007,00\n-\n"


def build_camt(*balances: tuple[str, int, int], paid: int = 50, account: str = "DE1") -> str:
    """Return a bank statement in the format camt.053 with one payment in May 2027.

    balances: each as its kind, its day in May and its amount. paid: the amount of the payment.
    """
    stated = "".join(
        f"<Bal><Tp><CdOrPrtry><Cd>{kind}</Cd></CdOrPrtry></Tp><Amt Ccy='EUR'>{amount}</Amt><CdtDbtInd>CRDT</CdtDbtInd>"
        f"<Dt><Dt>2027-05-{day:02}</Dt></Dt></Bal>"
        for kind, day, amount in balances
    )
    return (
        f"<Stmt><Acct><Id><IBAN>{account}</IBAN></Id></Acct>{stated}<Ntry><Amt Ccy='EUR'>{paid}</Amt>"
        "<CdtDbtInd>CRDT</CdtDbtInd><BookgDt><Dt>2027-05-03</Dt></BookgDt></Ntry></Stmt>"
    )


def test_amount_with_a_decimal_point_in_mt940_is_read_whole() -> None:
    statement = read_bank_file(
        b":60F:C270501EUR100.50\n:61:270503C50.75NTRF\n:61:270504D30.5NTRF\n:62F:C270504EUR120.75\n"
    )
    assert [one.amount for one in statement.payments] == [5075, -3050]
    assert (statement.balance, statement.missing) == (Balance("2027-05-04", "EUR", 12075), 0)


@pytest.mark.parametrize("amount", ["1.234,50", "1,234.50", "50,7555"])
def test_malformed_mt940_amount_is_rejected(amount: str) -> None:
    with pytest.raises(Malformed, match="Line 2"):
        read_bank_file(f":60F:C270501EUR1,\n:61:270503C{amount}NTRF\n".encode())


@for_each_row("pages", permutations([FIRST, SECOND, SAVINGS]))
def test_the_pages_of_each_account_add_up_in_any_order(pages: tuple[str, ...]) -> None:
    for account, day, closing in (("DE1", "2027-05-03", 105300), ("DE2", "2027-05-14", 500700)):
        statement = read_bank_file("".join(pages).encode(), account=account)
        assert (statement.balance, statement.missing) == (Balance(day, "EUR", closing), 0)


@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r"])
def test_mt940_is_recognised_with_any_line_ending(line_end: str) -> None:
    statement = read_bank_file((FIRST + SECOND).replace("\n", line_end).encode())
    assert statement.balance == Balance("2027-05-03", "EUR", 105300)


def test_closing_balance_is_found_if_it_equals_the_opening_balance() -> None:
    back = SECOND.replace("C3,00", "D50,00").replace("1053", "1000")
    assert read_bank_file((FIRST + back).encode()).balance == Balance("2027-05-03", "EUR", 100000)


def test_different_currencies_of_an_account_have_no_common_balance() -> None:
    assert read_bank_file((FIRST + SECOND.replace("EUR", "USD")).encode()).balance is None


@for_each_row(
    ("statements", "closing", "missing"),
    [
        ([build_camt(("PRCD", 1, 1000), ("OPBD", 2, 1000), ("CLBD", 31, 1050))], 105000, 0),
        ([build_camt(("PRCD", 1, 1000), ("CLBD", 31, 1060))], 106000, 1000),
        ([build_camt(("OPBD", 1, 1000)), build_camt(("OPBD", 2, 1050), ("CLBD", 2, 1100))], 110000, 0),
        (
            [
                build_camt(("OPBD", 1, 1000), ("CLBD", 1, 1050)),
                build_camt(("OPBD", 1, 7), ("CLBD", 1, 57), account="DE2"),
            ],
            105000,
            0,
        ),
        ([build_camt(("CLAV", 1, 1000), ("CLBD", 31, 1050))], 105000, 0),
    ],
)
def test_camt_balances_give_the_closing_and_the_missing_amount(
    statements: list[str], closing: int, missing: int
) -> None:
    statement = read_bank_file(f"<Document>{''.join(statements)}</Document>".encode(), account="DE1")
    assert statement.balance is not None
    assert (statement.balance.amount, statement.missing) == (closing, missing)


def test_zip_with_a_file_for_each_account_has_both_balances() -> None:
    first, second = (
        f"<Document>{build_camt(('OPBD', 1, before), ('CLBD', 3, before + 50), account=account)}</Document>"
        for before, account in ((1000, "DE1"), (5000, "DE2"))
    )
    for account, closing in (("DE1", 105000), ("DE2", 505000)):
        statement = read_bank_file(build_zip(a=first, b=second), account=account)
        assert statement.balance == Balance("2027-05-03", "EUR", closing)
        assert [one.amount for one in statement.payments] == [5000], "each account has its own"


def test_ofx_with_two_accounts_has_both_balances() -> None:
    account = (
        "<STMTRS><CURDEF>EUR<BANKACCTFROM><ACCTID>{0}</BANKACCTFROM><BANKTRANLIST><DTEND>20270531<STMTTRN><DTPOSTED>20270503"
        "<TRNAMT>50.00<NAME>Ann<BANKACCTTO><ACCTID>9</BANKACCTTO></STMTTRN></BANKTRANLIST>"
        "<LEDGERBAL><BALAMT>{1}<DTASOF>20270531</LEDGERBAL></STMTRS>"
    )
    data = f"<OFX>{account.format(1, 1050)}{account.format(2, 5003)}</OFX>".encode()
    for number, closing in (("1", 105000), ("2", 500300)):
        statement = read_bank_file(data, account=number)
        assert (len(statement.payments), statement.balance) == (1, Balance("2027-05-31", "EUR", closing))


def test_table_with_two_accounts_has_both_balances() -> None:
    payments = {"DE11 1111 1111 11": [50.25, -12.3, 7, 70.45], "DE22 2222 2222 22": [3.5, -9.1, 3.75]}
    rows = [
        f"2027-05-0{day},{account},shop {day},{amount:.2f},{balance:.2f}"
        for account, amounts in payments.items()
        for day, (amount, balance) in enumerate(
            zip(amounts, list(accumulate(amounts, initial=1000))[1:], strict=True), 1
        )
    ]
    header = "Date,Account,Text,Amount,Balance"
    for ordered in (rows, sorted(rows)):
        data = "\n".join([header, *ordered]).encode()
        statements = [read_bank_file(data, "EUR", account=account) for account in payments]
        assert [(len(one.payments), one.balance.amount) for one in statements] == [(4, 111540), (3, 99815)]
