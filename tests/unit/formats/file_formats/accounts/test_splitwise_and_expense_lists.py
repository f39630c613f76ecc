"""Tests with lists of shared expenses, as people keep them and as other apps export them."""

from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.exports import export_entries
from folkmoot.features.accounts.table_headings_messages import list_all_headings
from folkmoot.formats.file_formats.accounts.expense_app_file import read_expense_file
from folkmoot.formats.i18n.languages import list_languages
from folkmoot_protocol.errors import Malformed
from tests.support.files.workbooks import build_ods, build_xlsx, ods_sheet, xlsx_sheet
from tests.support.harness.table_tests import for_each_row
from tests.unit.accounting.sample_book import ALL, TILL, make_entry, member_account

NAMES = ("Ada", "Zoë", "Ben Ôz", "李")
ENCODINGS = ("utf-8", "utf-8-sig", "utf-16")
Paid = tuple[str, int, set[str]]
SPLITWISE = """Date,Description,Category,Cost,Currency,Ada,Ben,Cleo

2026-11-01,"Supper, with wine",Dining out,30.00,EUR,20.00,-10.00,-10.00
2026-11-03,Larch,Household,12.50,EUR,-6.25,6.25,0.00
2026-11-05,Ben B. paid Ada A.,Payment,5.00,EUR,-5.00,5.00,0.00
2026-11-07,Ferry,Transport,900,JPY,-300,600,-300

2026-12-21,Total balance, , ,EUR,8.75,1.25,-10.00
2026-12-21,Total balance, , ,JPY,-300,600,-300
"""
COSPEND = """name,weight,active,color
"Ada",1,1,"#112233"
"Ben",2,1,"#445566"
"Cleo",1,1,"#778899"

what,amount,date,timestamp,payer_name,payer_weight,payer_active,owers,repeat,categoryid,comment,deleted
"Supper",40,2026-11-01,1705276800,"Ada",1,1,"Ada,Ben,Cleo",n,1,"",0
"Never was",99.99,2026-11-02,1705276800,"Ben",2,1,"Ada",n,1,"",1

categoryname,categoryid,icon,color
"Food",1,"x","#fff"
"""
IHATEMONEY = """date,what,bill_type,amount,currency,payer_name,payer_weight,owers,ower_weights
2026-11-01,red wine,Expense,200.0,???,Ada,1.0,"Ben, Cleo","3.0, 1.0"
2026-11-02,refund,Reimbursement,13.33,???,Ben,1.0,Ada,1.0
""".replace("???", "X" * 3)
SETTLE_UP = """Who paid,Amount,Currency,For whom,Split amounts,Purpose,Category,Date & time,Exchange rate,Converted amount,Type,Receipt
Ada,60,EUR,Ada;Ben;Cleo,20;20;20,Groceries,Food,2026-06-01 10:00:00,,60,expense,
Ben,100,EUR,Ada;Ben,70;30,Boat trip,,2026-06-02 12:30:00,,100,expense,
Cleo,8.11,EUR,Ada;Cleo,4.055;4.055,Kiosk,,2026-06-03 09:00:00,,8.11,expense,
Ben,20,EUR,Ada,20,,,2026-06-04 09:00:00,,20,transfer,
"""
TRICOUNT = """Title;Amount;Currency;Exchange rate;Transaction type;Category;Paid by;Date & time;Paid by Ada;Impacted to Ada;Paid by Ben;Impacted to Ben
Hotel;-85.00;EUR;1;NORMAL;Housing;Ada;2018-10-16 17:46:56;85;42.50;0;42.50
Repayment;-20.00;EUR;1;BALANCE;Transfer;Ben;2018-10-18 09:00:00;0;20;20;0
tricount City trip - Exported on 2024-02-05;;;;;;;
"""


@pytest.mark.parametrize(
    ("text", "unit", "balances"),
    [
        (SPLITWISE, None, {"EUR": {"Ada": 875, "Ben": 125, "Cleo": -1000}, "JPY": {"Ada": -300, "Ben": 600, "Cleo": -300}}),
        (f"Note: does not include group expenses\n\n{SPLITWISE}", None, {"EUR": {"Ada": 875, "Ben": 125, "Cleo": -1000}, "JPY": {"Ada": -300, "Ben": 600, "Cleo": -300}}),
        (SPLITWISE.replace("Cleo\n", "Cleo\n,,,,,-,-,-\n"), None, {"EUR": {"Ada": 875, "Ben": 125, "Cleo": -1000}, "JPY": {"Ada": -300, "Ben": 600, "Cleo": -300}}),
        (COSPEND, "EUR", {"EUR": {"Ada": 3000, "Ben": -2000, "Cleo": -1000}}),
        (IHATEMONEY, "CHF", {"CHF": {"Ada": 18667, "Ben": -13667, "Cleo": -5000}}),
        (SETTLE_UP, None, {"EUR": {"Ada": -5406, "Ben": 7000, "Cleo": -1594}}),
        (SPLITWISE.replace("30.00,EUR", "30.00,ＥＵＲ."), None, {"EUR": {"Ada": 875, "Ben": 125, "Cleo": -1000}, "JPY": {"Ada": -300, "Ben": 600, "Cleo": -300}}),
        (TRICOUNT, None, {"EUR": {"Ada": 2250, "Ben": -2250}}),
        (SETTLE_UP.splitlines()[0] + "\nAda,30,EUR,Ada;Ben;Cleo,10;10;10,Deposit came back,,2026-06-01,,30,income,\n", None, {"EUR": {"Ada": -2000, "Ben": 1000, "Cleo": 1000}}),
        (SETTLE_UP.splitlines()[0] + "\nAda;Ben,20;10,EUR,Ada;Ben;Cleo,10;10;10,Supper,,2026-06-01,,30,expense,\n", None, {"EUR": {"Ada": 1000, "Cleo": -1000}}),
        ("what,amount,payer_name,payer_weight,owers\nFood,30,Ben,2.0,\"Ada, Ben, Cleo\"\nRent,90,Ada,1.0,\"Ada, Ben, Cleo\"\n", "EUR", {"EUR": {"Ada": 6000, "Ben": -3000, "Cleo": -3000}}),
        ("Name,Paid by,Amount,For\nSupper,Ada,30,Ben\n", "EUR", {"EUR": {"Ada": 3000, "Ben": -3000}}),
        ("Wer bezahlte,Betrag,Währung,Für wen,Anteile daran\nAda,30,EUR,Ada;Ben,12;18\nBen,8,EUR,Ada;Ben,4;4\n", None, {"EUR": {"Ada": 1400, "Ben": -1400}}),
        ("Titel;Bedrag;Valuta;Betaald door;Betaald voor Ada;Betaald voor Ben\nBier;12,00;EUR;Ada;5,00;7,00\n", None, {"EUR": {"Ada": 700, "Ben": -700}}),
    ],
    ids=["Splitwise", "Splitwise, two people", "Splitwise, with a row for units", "Cospend", "ihatemoney", "Settle Up", "Splitwise, typed by hand", "Tricount", "Settle Up, what came in", "Settle Up, two who paid", "a family counts for two", "a name of what was bought", "Settle Up in German", "Tricount in Dutch"],
)  # fmt: skip
def test_exports_of_other_apps_are_read(text: str, unit: str | None, balances: dict[str, dict[str, int]]) -> None:
    assert read_expense_file(text.encode(), unit).balances == balances


@for_each_row(
    ("text", "everybody"),
    [
        ("who,what,how much\nAda,supper,30\nBen,wine,12\nCleo,bread,3\n", True),
        ("Unsere Kosten 2026\n\nDatum;Was;Wer;Betrag (€)\n1.11.;Essen;ada;30,00\n\n2.11.;Wein;BEN;12,-\n;Brot; Cleo ;3\n;;Summe;45,00\n", True),
        ("qui\tcombien\tpour qui\nAda\t30 €\tAda, Ben et Cleo\nBen\t12 €\ttous\nCleo\t3 €\t\n", True),
        ("KIM,NE KADAR,KİMİN İÇİN\nAda,30,Ada;Ben;Cleo\nBen,12,Ada;Ben;Cleo\nCleo,3,Ada;Ben;Cleo\n", False),
        ("Name,Saldo\nAda,15\nBen,-3\nCleo,-12\n", False),
        ("nombre;debe;le deben\nAda;;15,00\nBen;3,00;\nCleo;12,00;\n", False),
        ("name,amount\nAda,15\nBen,-3\nCleo,-12\n", False),
        ("من,كم\nAda,٣٠\nBen,١٢\nCleo,٣\n", True),
        ("day,Ada,Ben,Cleo\n1 Nov,30,,\n2 Nov,,12,\n,,,3\nTotal,30,12,3\n", True),
    ],
)  # fmt: skip
def test_handmade_spreadsheets_give_the_same_balances(text: str, everybody: bool) -> None:
    """Different ways to write the same expenses in a spreadsheet lead to the same balances."""
    imported = read_expense_file(text.encode(), "EUR", known=("Ada", "Ben", "Cleo"))
    assert {who.casefold(): amount for who, amount in imported.balances["EUR"].items()} == {
        "ada": 1500,
        "ben": -300,
        "cleo": -1200,
    }
    assert len(imported.everybody) == (3 if everybody else 0)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "windows-1252"])
def test_names_are_read_in_every_encoding(encoding: str) -> None:
    """Names in a list of expenses are read correctly in every text encoding."""
    text = "Wer;Für wen;Betrag\r\nJürgen;Zoë;12,50\r\n"
    assert read_expense_file(text.encode(encoding), "EUR", encoding=encoding).balances == {
        "EUR": {"Jürgen": 1250, "Zoë": -1250}
    }


def test_expense_list_is_read_from_a_spreadsheet_file() -> None:
    rows: list[list[str | float]] = [
        ["Our house"],
        ["who", "how much"],
        ["Ada", 10],
        ["", ""],
        ["Ben", 33.3333333333333],
    ]
    for data in (build_xlsx(xlsx_sheet(rows)), build_ods(ods_sheet(rows))):
        assert read_expense_file(data, "EUR").balances == {"EUR": {"Ada": -1167, "Ben": 1167}}


def test_credits_are_not_mistaken_for_payments() -> None:
    """In an export from Splitwise, the columns hold what each person gets back, and not what they paid.

    Someone reordered the columns, and they must still be read in that way.
    """
    text = "Cost,Date,Ada,Ben,Cleo\n30,1 Nov,20,-10,-10\n12.50,3 Nov,-6.25,6.25,0\n"
    assert read_expense_file(text.encode(), "EUR", known=["Ada", "Ben", "Cleo"]).balances == {
        "EUR": {"Ada": 1375, "Ben": -375, "Cleo": -1000}
    }


@pytest.mark.parametrize("said", ["Gesamtbilanz", "Solde total", "Saldo totale", "Totaal saldo", "合計"])
def test_splitwise_total_rows_are_skipped_in_any_language(said: str) -> None:
    imported = read_expense_file(SPLITWISE.replace("Total balance", said).encode())
    assert imported.balances == read_expense_file(SPLITWISE.encode()).balances


def test_per_person_columns_that_do_not_add_up_are_refused() -> None:
    """In the columns of its export, the app Spliit writes each person's balance, not what they paid."""
    text = "Date,Cost,Split mode,Ada,Ben,Cleo\n2026-11-01,30,Evenly,10,-10,-10\n"
    with pytest.raises(Malformed) as fault:
        read_expense_file(text.encode(), "EUR", known=["Ada", "Ben", "Cleo"])
    assert fault.value.rule == "brought.row"


@pytest.mark.parametrize("without", [(1,), (2,), (1, 2), (1, 4), (1, 2, 4)])
def test_total_rows_are_skipped_even_if_columns_were_deleted(without: tuple[int, ...]) -> None:
    """Splitwise's last rows are each person's balance. An importer that read them as entries would double the debts."""
    lines = [line.split(",") for line in SPLITWISE.replace('"Supper, with wine"', "Supper").splitlines()]
    kept = [",".join(cell for column, cell in enumerate(line) if column not in without) for line in lines]
    text = "\n".join(line for line in kept if "JPY" not in line and "900" not in line and "300" not in line)
    imported = read_expense_file(text.encode(), "EUR", known=["Ada", "Ben", "Cleo"])
    assert imported.balances == {"EUR": {"Ada": 875, "Ben": 125, "Cleo": -1000}}


def test_a_total_below_a_table_is_not_a_payment_even_without_a_label() -> None:
    text = "what,Ada,Ben\nrent,30,\nfood,,12\n{},30,12\n"
    for last, ben in (("", -900), ("2 rents", -1800)):
        assert read_expense_file(text.format(last).encode(), "EUR", known=["Ada", "Ben"]).balances == {
            "EUR": {"Ada": -ben, "Ben": ben}
        }


def test_participants_who_paid_nothing_share_the_cost() -> None:
    imported = read_expense_file(b"who,how much\nAda,30\n", "EUR", ["Ben", "Cleo", "ada"])
    assert imported.balances == {"EUR": {"Ada": 2000, "Ben": -1000, "Cleo": -1000}}
    assert imported.everybody == ("Ada", "Ben", "Cleo")


def test_list_of_hours_is_read() -> None:
    text = "who helped,who was helped,hours\nAda,Ben,2\nBen,Cleo,1:30\nCleo,Ada,45 min\nAda,Cleo,0.25\n"
    assert read_expense_file(text.encode(), "min").balances == {"min": {"Ada": 90, "Ben": -30, "Cleo": -60}}


@for_each_row(
    ("text", "rule", "line"),
    [
        ("who,how much\nAda,1.234\n", "table.amount", 2),
        ("who,how much\nAda,a lot\n", "brought.amount", 2),
        ("who,how much\nAda,30\n\n,12\n", "brought.payer", 4),
        ("who,hours\nAda,2\n", "brought.whom", 2),
        ("Ada,supper\nBen,wine\n", "brought.headings", None),
        ("name,balance\nAda,15\nBen,-3\n", "brought.sums", None),
        (SPLITWISE.replace("-6.25,6.25", "-6.25,5.25"), "brought.row", 4),
        (SPLITWISE.replace("EUR,8.75,1.25", "EUR,9.75,0.25"), "brought.total", 8),
        (SPLITWISE.replace("12.50,EUR", "12.50,euros"), "brought.money", 4),
        (SPLITWISE.replace("EUR,-6.25", "EUR,n/a"), "brought.amount", 4),
        (TRICOUNT.replace("NORMAL", "INCOME"), "brought.income", 2),
        (TRICOUNT * 2, "brought.groups", 5),
        (TRICOUNT.replace("85;42.50", "85;32.50"), "brought.row", 2),
    ],
)
def test_unclear_lists_are_refused_with_the_line(text: str, rule: str, line: int | None) -> None:
    with pytest.raises(Malformed) as fault:
        read_expense_file(text.encode(), "min" if "hours" in text else "EUR")
    assert fault.value.rule == rule
    assert line is None or fault.value.message.startswith(f"Line {line}: ")


def test_a_file_without_a_currency_is_refused() -> None:
    with pytest.raises(Malformed, match="the currency is missing"):
        read_expense_file(b"who,how much\nAda,30\n")


PAID = st.tuples(st.sampled_from(NAMES), st.integers(1, 10**7), st.sets(st.sampled_from(NAMES), max_size=4))


@given(
    st.lists(PAID, min_size=1, max_size=9),
    st.sampled_from([",", ";", "\t"]),
    st.sampled_from(".,"),
    st.sampled_from(ENCODINGS),
)
def test_balances_are_exact_to_the_cent_in_any_format(
    paid: list[Paid], between: str, point: str, encoding: str
) -> None:
    """The balances do not depend on separators, decimal signs or encodings, and their sum is zero."""
    rows, exact = [["Who", "How much", "For whom"]], dict.fromkeys(NAMES, Fraction())
    for who, cents, whom in paid:
        rows.append([who, f"{cents // 100}{point}{cents % 100:02}", " / ".join(sorted(whom))])
        participants = whom or {name for row in paid for name in (row[0], *row[2])}
        exact[who] += cents
        for participant in participants:
            exact[participant] -= Fraction(cents, len(participants))
    text = "".join(between.join(f'"{cell}"' for cell in row) + "\r\n" for row in rows)
    balances = read_expense_file(text.encode(encoding), "EUR").balances.get("EUR", {})
    assert sum(balances.values()) == 0
    assert all(abs(balances.get(name, 0) - amount) < 1 for name, amount in exact.items())


@pytest.mark.parametrize("form", [".csv", ".xlsx"])
def test_exported_tables_are_read_in_every_language(form: str) -> None:
    """The table of expenses may have been exported on a phone that uses another language."""
    ada, ben = member_account("Ada"), member_account("Ben")
    hours = [make_entry(1, ada, ben, 90, "min"), make_entry(2, ben, ALL, 60, "min")]
    money = [make_entry(3, ben, ada, 1250), make_entry(4, ben, TILL, 700), make_entry(5, ada, ben, 900, "JPY")]
    for words in list_all_headings():
        imported = read_expense_file(export_entries(form, hours, words), "min", titles=list_all_headings())
        assert imported.balances == {"min": {"Ada": 90, "Ben": -90}}
        imported = read_expense_file(export_entries(form, money, words), titles=list_all_headings())
        assert imported.balances == {"EUR": {"Ada": -1250, "Ben": 1250}, "JPY": {"Ada": 900, "Ben": -900}}
    assert len(list_all_headings()) == len(list_languages()) + 1, "and the English of older files"


def test_a_person_with_an_empty_column_shares_the_cost() -> None:
    imported = read_expense_file(b"What,Ana,Ben,Cleo\nSupper,30,,\nTaxi,,12,\n", "EUR", known=["Ana", "Ben", "Cleo"])
    assert imported.balances == {"EUR": {"Ana": 1600, "Ben": -200, "Cleo": -1400}}


@pytest.mark.parametrize(
    ("text", "right"),
    [
        ("who paid,what,how much,Ana,Ben,Cleo\nAna,Pizza,20 EUR,x,x,\nBen,Market,30 EUR,x,x,x\n", {"Ben": 1000, "Cleo": -1000}),
        ("Who paid;How much EUR;Ana;Ben\nAna;20;1;3\nBen;30;2;1\n", {"Ana": -500, "Ben": 500}),
        ("Paid by,Amount,Currency,Paid for Ana,Paid for Ben\nAna,20.00,EUR,10.00,10.00\nBen,30.00,EUR,15.00,15.00\nAna,4.00,EUR,0.00,4.00\n", {"Ana": -100, "Ben": 100}),
        ("Paid by,Amount,Currency,For whom,Ana,Ben\nAna,20.00,EUR,all,5.00,-5.00\n", {"Ana": 500, "Ben": -500}),
    ],
    ids=["crosses", "shares", "amounts", "how each stands"],
)  # fmt: skip
def test_columns_beside_the_payer_name_the_participants(text: str, right: dict[str, int]) -> None:
    assert read_expense_file(text.encode()).balances == {"EUR": right}


def test_repayment_with_zero_cost_is_counted() -> None:
    """For a repayment, the app Spliit writes 0 as the cost, and the amount in the columns of the two people."""
    text = (
        "Date,Description,Currency,Cost,Paid By,Ana,Ben,Cleo\n2026-05-01,Rent,EUR,90.00,Ana,60,-30,-30\n"
        "2026-05-03,Paid back,EUR,{},Ben,-30,30,0\n"
    )
    for cost in ("0.00", "", "30.00"):
        assert read_expense_file(text.format(cost).encode()).balances == {"EUR": {"Ana": 3000, "Cleo": -3000}}


def test_per_person_columns_are_recognised_by_their_sum() -> None:
    """If one person paid for everything, only the sums show which columns of the list belong to people."""
    text = "Title,Amount,Payer,Ada,Ben,Cleo\nSupper,90.00,Ada,30.00,20.00,40.00\n"
    assert read_expense_file(text.encode(), "EUR").balances == {"EUR": {"Ada": 6000, "Ben": -2000, "Cleo": -4000}}


def test_an_amount_for_a_person_is_refused_if_paid_or_owed_is_unclear() -> None:
    with pytest.raises(Malformed, match="paid or is owed"):
        read_expense_file(b"Wer;An wen;Betrag\nBen;Ada;30,00\n", "EUR")


@pytest.mark.parametrize(
    "text",
    [
        "Date,Description,Category,Cost,Currency,René,Rene\n2027-05-03,Tea,General,10.00,EUR,5.00,-5.00\n",
        "Title,Paid by René,Paid by Rene,Paid for René,Paid for Rene\nTea,10.00,0,5.00,5.00\n",
    ],
)
def test_two_people_with_similar_names_are_not_merged(text: str) -> None:
    with pytest.raises(Malformed, match="people are called"):
        read_expense_file(text.encode(), "EUR")
    imported = read_expense_file(text.encode(), "EUR", known=["René", "Rene"])
    assert imported.balances == {"EUR": {"René": 500, "Rene": -500}}
