"""Tests: a statement goes to its own bank account, also from a file that holds several."""

import re
from pathlib import Path

import pytest

from folkmoot.errors import Refused
from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.formats.file_formats.accounts.file_accounts import UnclearAccount
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from tests.support.accounts.bank_files import Line, format_cents, write_statement
from tests.support.accounts.desks import NOVAK, POWER, WATER, Desk, new_desk, places
from tests.support.files.workbooks import build_xlsx, xlsx_sheet
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.unit.features.test_bank_notices import pack

FEE = Line("2025-04-30", -500, "The bank", "fee")
INTEREST = Line("2025-05-30", 117, "Interest")
ACCOUNTS = {"700111": ([WATER, FEE, NOVAK], 100000), "700222": ([FEE, INTEREST], 500000)}
"""The lines and the opening balance of each. Both pay the same fee."""


def list_rows(number: str) -> list[list[str]]:
    lines, _ = ACCOUNTS[number]
    return [[line.day, number, line.who, line.text, format_cents(line.amount)] for line in lines]


def write_accounts(kind: str, *numbers: str) -> bytes:
    header = ["Date", "Own account", "Name", "Description", "Amount"]
    rows = [header, *sorted(row for number in numbers for row in list_rows(number))]
    if kind == "csv":
        return "".join(f"{','.join(row)}\n" for row in rows).encode()
    if kind == "html":
        return f"<table>{''.join('<tr><td>' + '<td>'.join(row) for row in rows)}</table>".encode()
    if kind == "xlsx":
        return build_xlsx(xlsx_sheet(rows))
    if kind == "qif":
        return "".join(
            f"!Account\nN{number}\nTBank\n^\n!Type:Bank\n"
            + "".join(f"D{day}\nT{amount}\nP{who}\nM{text}\n^\n" for day, _, who, text, amount in list_rows(number))
            for number in numbers
        ).encode()
    files = [write_statement("camt" if kind == "zip" else kind, *ACCOUNTS[number], number) for number in numbers]
    if kind == "zip":
        return pack(*files)
    return re.sub(rb"</BkToCstmrStmt></Document>\s*<Document><BkToCstmrStmt>|</OFX>\s*<OFX>", b"", b"".join(files))


def record(desk: Desk, data: bytes, *options: str, account: str | None = None) -> None:
    place = next(option.partition("=")[2] for option in options if option.startswith("--place="))
    payers = {line.who for line in desk.compare(data, place, account).lines}
    chosen = [] if account is None else [f"--account={account}"]
    desk.write(data, *(f"--is={who}=ours:" for who in payers), *chosen, *options)


def list_accounts(data: bytes) -> list[str]:
    try:
        read_bank_file(data, "EUR")
    except UnclearAccount as error:
        return list(error.accounts)
    return []


@pytest.mark.parametrize("kind", ["camt", "mt940", "ofx", "zip", "qif", "csv", "html", "xlsx"])
def test_each_account_of_a_file_is_imported_like_a_file_of_its_own(kind: str) -> None:
    both = write_accounts(kind, *ACCOUNTS)
    assert list_accounts(both) == list(ACCOUNTS)
    with pytest.raises(UnclearAccount):
        read_bank_file(write_accounts(kind, "700111"), "EUR", account="700222")
    desk = new_desk()
    record(desk, both, "--place=bank", "--before=1000", account="700111")
    record(desk, both, "--place=savings", "--before=5000", account="700222")
    assert places(desk) == {"bank": 101400, "savings": 499617}
    for number, place in zip(ACCOUNTS, ("bank", "savings"), strict=True):
        assert desk.compare(write_accounts(kind, number), place).lines == []
    with pytest.raises(Refused, match=r"700222.*may belong to the account “savings”"):
        record(desk, both, "--place=bank", account="700222")


@pytest.mark.parametrize(
    ("heading", "balances", "accounts"),
    [
        ("Account", ("150.25", "901.17", "118.50", "903.55"), ["700111", "700222"]),
        ("Account", ("150.25", "901.17", "118.50", ""), ["700111", "700222"]),
        ("Account", ("150.25", "151.42", "119.67", "122.05"), []),  # One balance: these are the payers' accounts.
        ("Auftragskonto", ("",) * 4, ["700111", "700222"]),
        ("Account", ("",) * 4, []),
    ],
)
def test_a_table_shows_its_accounts_by_balances_or_heading(heading: str, balances: tuple, accounts: list) -> None:
    rows = ["02,700111,Novak,50.25", "13,700222,Interest,1.17", "14,700111,Water,-31.75", "20,700222,Interest,2.38"]
    lines = [f"2025-05-{row},{balance}\n" for row, balance in zip(rows, balances, strict=True)]
    assert list_accounts(f"Date,{heading},Name,Amount,Balance\n{''.join(lines)}".encode()) == accounts


@pytest.mark.parametrize(
    ("text", "amounts"),
    [
        (
            "Date,IBAN,Own account,Name,Amount\n2025-05-13,B2,A1,Us,-7.00\n2025-05-14,A1,B2,Us,7.00\n",
            {"A1": [-700], "B2": [700]},
        ),
        (
            "Date,Own account,Name,Amount\n2025-05-13,A1,Al,-1.00\n2025-05-14,,Bo,-2.00\n2025-05-15,B2,Cy,-3.00\n",
            {"A1": [-100], "?": [-200], "B2": [-300]},
        ),
        (
            "!Type:Bank\nD2025-05-13\nT-1.00\nPAl\n^\n!Type:CCard\nD2025-05-14\nT-2.00\nPBo\n^\n",
            {"bank": [-100], "ccard": [-200]},
        ),
    ],
    ids=["only a transfer", "a row without an account", "a card"],
)
def test_each_payment_belongs_to_one_account(text: str, amounts: dict[str, list[int]]) -> None:
    statements = {one: read_bank_file(text.encode(), "EUR", account=one) for one in list_accounts(text.encode())}
    assert {account: [one.amount for one in read.payments] for account, read in statements.items()} == amounts


def test_another_accounts_older_statement_keeps_the_opening_balance() -> None:
    desk = new_desk()
    record(desk, write_statement("camt", [POWER], 100000), "--place=bank")
    older = write_statement("camt", [WATER], 2000000, "2002")
    with pytest.raises(Refused, match=r"account 2002.*--new-number"):
        record(desk, older, "--place=Bank")
    assert places(desk) == {"bank": 95600}
    record(desk, write_statement("camt", [Line("2025-01-20", -100, "Shop")], 103200), "--place=bank")
    assert places(desk) == {"bank": 98700}, "January may follow May"


@pytest.mark.parametrize(
    ("number", "before", "options"),
    [
        ("37040044/532013000", 7, ()),
        ("DE89370400440532013000EUR", 7, ()),
        ("2002", 96900, ()),
        ("2002", 7, ("--new-number",)),
    ],
    ids=["with the bank's code", "with a currency", "proved by the balance", "confirmed"],
)
def test_an_account_can_have_another_number(number: str, before: int, options: tuple[str, ...]) -> None:
    desk = new_desk()
    record(desk, write_statement("camt", [WATER], 100000, "DE89370400440532013000"), "--place=bank")
    record(desk, write_statement("mt940", [POWER], before, number), "--place=bank", *options)
    assert places(desk) == {"bank": 92500}


def test_only_a_recorded_file_gives_an_account_its_number() -> None:
    desk = new_desk()
    savings = write_statement("camt", [INTEREST], 500000, "2002")
    record(desk, savings, "--place=bank")
    for entry in list(desk.world.council.book.entries()):
        desk.undo(format_operation_id(entry.id))
    assert desk.compare(savings, "bank").foreign is None
    record(desk, write_statement("camt", [WATER], 100000), "--place=bank")
    assert desk.compare(savings, "bank").foreign.number == "2002"


@pytest.mark.long
def test_a_script_follows_the_refusal_and_the_node_keeps_the_numbers(tmp_path: Path) -> None:
    file = tmp_path / "all.sta"
    file.write_bytes(write_accounts("mt940", *ACCOUNTS))
    with run_in_thread(tmp_path / "ana") as node:
        ana = node.home
        ana.person("ana")
        ana.sign("council", "found", "--name", "Mill", "--reason", "few")

        def run(*options: str):
            return ana.moot("year", "bank", str(file), "--write", *options, passphrase=PASSPHRASE)

        refused = run()
        assert (refused.code, refused.out) == (1, "")
        assert re.search("'700111', '700222'.*--account NUMBER --place NAME", " ".join(refused.err.split()))
        assert run("--account=700222").code == 2
        assert run("--account=700222", "--place=savings", "--is=The bank=ours:", "--is=Interest=ours:").code == 0
        payers = ("--is=Waterworks=ours:", "--is=Maria Novak=ours:")
        assert "--new-number" in run("--account=700111", "--place=savings", *payers).err
        assert "both the bank and our accounts show €1,014.00" in run("--account=700111", "--place=bank", *payers).out


def test_a_known_number_starts_no_further_account() -> None:
    desk = new_desk()
    record(desk, write_statement("camt", [WATER], 100000), "--place=bank")
    later = write_statement("camt", [POWER], 70000)
    with pytest.raises(Refused, match="may belong to the account “bank”"):
        record(desk, later, "--place=current")
    assert places(desk) == {"bank": 96900}


def test_tables_without_numbers_in_a_zip_have_to_agree_about_their_common_days() -> None:
    def write_table(*lines: Line) -> bytes:
        rows = "".join(f"{line.day},{line.who},{format_cents(line.amount)}\n" for line in lines)
        return f"Date,Name,Amount\n{rows}".encode()

    first = write_table(WATER, FEE, NOVAK)
    assert len(read_bank_file(pack(first, write_table(FEE, NOVAK, POWER)), "EUR").payments) == 4
    with pytest.raises(Malformed, match="one by one"):
        read_bank_file(pack(first, write_table(FEE._replace(amount=-250), INTEREST)), "EUR")
