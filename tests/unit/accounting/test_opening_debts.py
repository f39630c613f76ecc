from folkmoot.features.accounts.opening_debts import find_member_by_name, list_opening_debts
from folkmoot.formats.file_formats.accounts.expense_app_file import ImportedBalances

PEOPLE = {"Ana Ruiz": "a", "Ben": "b", "Ana Paz": "p", "Cleo": "c"}


def test_people_are_found_by_their_names() -> None:
    assert [
        find_member_by_name(name, PEOPLE) for name in ("ana  RUIZ", "Ben N.", "cleo", "Ana", "Zoe", "Ana Soto")
    ] == ["a", "b", "c", None, None, None]


def test_balances_become_few_debts_that_are_recorded_once() -> None:
    imported = ImportedBalances({"EUR": {"Ana": 1500, "Ben": -300, "Zoe": -1200}, "min": {"Ana": 30, "Ben": -30}})
    who = {"Ana": "a", "Ben": "b"}
    debts = list_opening_debts(imported, who)
    assert [one[:4] for one in debts] == [(None, "a", 1200, "EUR"), ("b", "a", 300, "EUR"), ("b", "a", 30, "min")]
    assert debts == list_opening_debts(imported, who)
    assert list_opening_debts(imported, who, {debts[0].mark, debts[2].mark}) == [debts[1]]


def test_balances_under_two_names_of_one_person_are_merged() -> None:
    imported = ImportedBalances({"EUR": {"Ana": 1500, "Anita": -500, "Ben": -1000}})
    assert [one[:3] for one in list_opening_debts(imported, {"Ana": "a", "Anita": "a", "Ben": "b"})] == [
        ("b", "a", 1000)
    ]
