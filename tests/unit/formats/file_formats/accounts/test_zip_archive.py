"""Tests with a bank's ZIP archive that contains one statement for each day."""

from io import BytesIO
from zipfile import ZipFile, ZipInfo

import pytest

from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot_protocol.errors import Malformed


def build_zip(**files: str) -> bytes:
    packed = BytesIO()
    with ZipFile(packed, "w") as out:
        for name, text in files.items():
            out.writestr(f"{name}.xml", text)
    return packed.getvalue()


def daily_statement(number: int, before: int, *payments: int, cost: int = 0) -> str:
    """Return the bank statement of one day in May 2027, with all amounts in whole euros.

    The payments are booked as one sum, less the bank's fee.

    number: the day of the month.
    before: the balance at the beginning of the day.
    cost: the bank's fee.
    """

    def amount(size: int) -> str:
        return f"<Amt Ccy='EUR'>{abs(size)}.00</Amt>"

    total = sum(payments) - cost
    details = "".join(
        f"<TxDtls>{amount(one)}<RltdPties><Dbtr><Nm>P{one}</Nm></Dbtr></RltdPties></TxDtls>" for one in payments
    )
    charged = f"<Chrgs><TtlChrgsAndTaxAmt Ccy='EUR'>{cost}.00</TtlChrgsAndTaxAmt></Chrgs>" if cost else ""
    balances = "".join(
        f"<Bal><Tp><CdOrPrtry><Cd>{kind}</Cd></CdOrPrtry></Tp>{amount(size)}<CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>2027-05-{number:02}</Dt></Dt></Bal>"
        for kind, size in (("OPBD", before), ("CLBD", before + total))
    )
    entry = f"<Ntry>{amount(total)}<CdtDbtInd>CRDT</CdtDbtInd><BookgDt><Dt>2027-05-{number:02}</Dt></BookgDt>{charged}<NtryDtls>{details}</NtryDtls><AddtlNtryInf>Sum</AddtlNtryInf></Ntry>"
    return f"<Document><Stmt>{balances}{entry}</Stmt></Document>"


def test_daily_files_are_merged_into_one_statement() -> None:
    statement = read_bank_file(build_zip(b=daily_statement(17, 110, 40), a=daily_statement(16, 0, 50, 61, cost=1)))
    assert [(one.day[-2:], one.amount, one.who) for one in statement.payments] == [
        ("16", 5000, "P50"),
        ("16", 6100, "P61"),
        ("16", -100, "Sum"),
        ("17", 4000, "P40"),
    ]
    assert (statement.balance, statement.missing) == (("2027-05-17", "EUR", 15000), 0)
    assert [(one.amount, one.parts) for one in statement.batches] == [(11000, range(3))]


def test_a_day_in_two_files_is_imported_once() -> None:
    """The archive contains the same day twice: if a file is downloaded twice, browsers keep both copies."""
    first = daily_statement(16, 0, 50, 50)
    statement = read_bank_file(build_zip(a=first, b=first, c=daily_statement(17, 100, 30, 10)))
    assert [one.amount for one in statement.payments] == [5000, 5000, 3000, 1000]
    assert (statement.balance, statement.missing) == (("2027-05-17", "EUR", 14000), 0)
    assert [(one.amount, one.parts) for one in statement.batches] == [(10000, range(2)), (4000, range(2, 4))]


def test_sum_that_differs_from_its_parts_is_not_split() -> None:
    text = daily_statement(16, 0, 50, 61).replace("111.00", "109.00")
    assert [(one.amount, one.who) for one in read_bank_file(text.encode()).payments] == [(10900, "Sum")]


def test_zip_with_other_content_asks_to_unpack_it() -> None:
    with pytest.raises(Malformed, match="Unpack this ZIP"):
        read_bank_file(build_zip(a="Date,Text,Amount\n2027-05-03,Shop,-5.00\n2027-05-04,Ann,6.00\n"), "EUR")


def test_a_member_without_a_name_is_read_like_any_other() -> None:
    packed = BytesIO()
    with ZipFile(packed, "w") as out, out.open(ZipInfo(""), "w") as member:
        member.write(daily_statement(3, 100, 20).encode())
    assert read_bank_file(packed.getvalue()) == read_bank_file(build_zip(a=daily_statement(3, 100, 20)))
