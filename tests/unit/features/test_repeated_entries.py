"""Whoever types what is already recorded is asked first. A script gets a warning, and a command that undoes it."""

from collections.abc import Iterator
from typing import Any
from unittest.mock import patch

import pytest

from folkmoot.features.accounts.repeats_queries import has_equal_entry, list_repeats
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.repeated_entries import RepeatedEntries
from folkmoot_protocol.ids import parse_operation_id
from tests.support.accounts.bank_files import Line
from tests.support.accounts.desks import Desk, new_desk, type_cash
from tests.support.accounts.treasury import Treasury
from tests.support.harness.typist import type_line
from tests.support.nodes.homes import CommandResult
from tests.support.nodes.shared_computer import found_mill

WARNING = "Warning: this may be recorded twice."


@pytest.fixture(scope="module")
def mill(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Treasury]:
    """Ana, the treasurer, with Ben and Cleo. Each test uses amounts of its own."""
    folder = tmp_path_factory.mktemp("mill")
    with found_mill(folder) as hall:
        yield Treasury(hall.home, folder)


def run(mill: Treasury, line: str) -> CommandResult:
    """Run a command that signs, whose first word is the member's name."""
    who, *words = line.split()
    done = mill.moot(*words, who=who)
    assert done.code == 0, done.err
    return done


def read_book(mill: Treasury, who: str, book: str) -> Any:
    return mill.home.moot("--as", who, book, "list", "--json").json


def follow_advice(mill: Treasury, who: str, warned: CommandResult) -> None:
    assert warned.err.count(WARNING) == 1
    run(mill, f"{who} {warned.err.partition(': moot ')[2]}")


def confirm_all_and_read_balance(mill: Treasury, book: str) -> int:
    """Confirm whatever waits, and return the cash in the fund, or else Ben's balance."""
    for who in ("ana", "ben", "cleo"):
        for entry in read_book(mill, who, book)["asked"]:
            assert not entry.get("twice")
            assert entry.get("undoes") or not entry.get("alike")
            run(mill, f"{who} {book} yes {entry['entry']}")
    answer = read_book(mill, "ben", book)
    if book == "hours":
        return int(answer["balance"])
    if book == "till":
        return sum(purse["there"] for purse in answer["stands"])
    return sum(debt["amount"] if debt["whom"]["name"] == "ben" else -debt["amount"] for debt in answer["owed"])


@pytest.mark.long
@pytest.mark.parametrize(
    ("first", "second", "change"),
    [
        ("ben money gave 20EUR cleo", "cleo money got 20EUR ben", 2000),
        ("ben money paid 33EUR supper", "ben money paid 33EUR supper", 2200),
        ("cleo money got 12EUR ben", "ben money paid 36EUR lunch", 2400),
        ("cleo money got 7EUR ben", "cleo money got 7EUR ben --json", 700),
        ("ben hours gave 2h cleo", "cleo hours got 2h ben", 120),
        ("ana hours got 3h ben", "ben hours gave 3h ana", 180),
        ("ben till put 15EUR", "ana till put 15EUR", 1500),
        ("ana till put 16EUR", "ben till put 16EUR", 1600),
    ],
)
def test_a_repeat_counts_once_after_the_advised_command(mill: Treasury, first: str, second: str, change: int) -> None:
    who, book = second.split()[:2]
    before = confirm_all_and_read_balance(mill, book)
    assert run(mill, first).err == ""
    follow_advice(mill, who, run(mill, second))
    assert confirm_all_and_read_balance(mill, book) == before + change


@pytest.mark.long
@pytest.mark.parametrize(("book", "words"), [("money", "gave 9EUR ana"), ("till", "bought 9EUR salt")])
def test_whoever_has_to_confirm_a_repeat_is_told(mill: Treasury, book: str, words: str) -> None:
    run(mill, f"ben {book} {words}")
    warned = run(mill, f"ben {book} {words}")
    assert "This is here twice." in mill.home.moot("--as", "ana", book, "list").out
    follow_advice(mill, "ben", warned)
    assert "This is here twice." not in mill.home.moot("--as", "ana", book, "list").out


@pytest.mark.long
def test_an_author_can_confirm_a_withdrawn_entry_that_counts(mill: Treasury) -> None:
    entry = run(mill, "ben money gave 13EUR cleo --json").json["entry"]
    run(mill, f"ben money no {entry}")
    run(mill, f"cleo money yes {entry}")
    run(mill, f"ben money yes {entry}")


@pytest.mark.long
def test_an_invoice_that_is_typed_after_its_import_can_be_undone(mill: Treasury) -> None:
    run(mill, "ana till put 200EUR")
    today = read_book(mill, "ana", "till")["moves"][0]["day"]
    mill.bring("camt", [Line(today, -8820, "Waterworks", "water")], 100000)
    before = mill.places()
    warned = run(mill, "ana till bought 88.20 water --from-till")
    assert "A bank payment of €88.20 is already recorded" in warned.err
    follow_advice(mill, "ana", warned)
    assert mill.places() == before


@pytest.mark.long
def test_a_terminal_says_which_entries_are_cash(mill: Treasury, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.features.till.command.is_read_at_terminal", lambda: True)
    assert "recorded as cash" in run(mill, "ana till bought 2EUR tape --from-till").out
    assert "cash" not in run(mill, "ben till bought 2EUR glue").out


@pytest.mark.long
def test_an_undo_that_does_not_count_yet_says_so(mill: Treasury) -> None:
    entry = run(mill, "cleo money got 6EUR ana --json").json["entry"]
    assert "wrong after all: ana gave you €6.00. It counts" in run(mill, f"cleo money undo {entry}").err


@pytest.mark.long
def test_the_payers_undo_confirms_a_waiting_reversal(mill: Treasury) -> None:
    before = read_book(mill, "cleo", "money")["owed"]
    entry = run(mill, "cleo money got 6.17EUR ana --json").json["entry"]
    first = run(mill, f"cleo year undo {entry}")
    second = mill.moot("money", "undo", entry, who="cleo")
    run(mill, f"ana money undo {entry}")
    assert read_book(mill, "cleo", "money")["owed"] == before
    assert "still has to confirm" in first.out
    assert "still has to confirm" in second.err


@pytest.mark.long
def test_the_treasurer_is_not_asked_to_undo_an_entry_again(mill: Treasury) -> None:
    entry = run(mill, "ana till put 8.13EUR --json").json["entry"]
    surplus = run(mill, f"cleo year undo {entry} --json").json["entry"]
    assert surplus in [one["entry"] for one in read_book(mill, "ana", "till")["asked"]]
    assert run(mill, f"ana year undo {entry}").out.startswith("Undone.")
    assert surplus not in [one["entry"] for one in read_book(mill, "ana", "till")["asked"]]


@pytest.mark.long
def test_two_members_who_each_give_five_euros_get_no_warning(mill: Treasury) -> None:
    assert [run(mill, f"{who} till put 5EUR").err for who in ("ben", "cleo")] == ["", ""]


@pytest.mark.long
def test_refunds_of_two_equal_purchases_get_no_warning(mill: Treasury) -> None:
    for what in ("flour", "oil"):
        purchase = run(mill, f"cleo till bought 4EUR {what} --json").json["entry"]
        assert run(mill, f"ana till back {purchase}").err == ""


@pytest.mark.long
@pytest.mark.parametrize(
    ("first", "second", "change"),
    [
        ("ben money gave 41EUR cleo", "cleo money got 41EUR ben", 4100),
        ("ben hours got 4h cleo", "ben hours got 4h cleo", -240),
        ("ana till put 43EUR", "ana till put 43EUR", 4300),
    ],
)
def test_a_person_is_asked_before_a_repeat_is_signed(mill: Treasury, first: str, second: str, change: int) -> None:
    who, book, rest = second.split(maxsplit=2)
    line = f"moot {book} {rest}"
    run(mill, first)
    before = confirm_all_and_read_balance(mill, book)
    declined = type_line(mill.home, who, line, sign=True, agree=lambda _: False)
    assert (declined.end, declined.questions) == ("refused", ["Did it happen a second time?"])
    assert "already recorded the same" in declined.screen
    assert confirm_all_and_read_balance(mill, book) == before
    assert WARNING not in type_line(mill.home, who, line, sign=True).screen
    assert confirm_all_and_read_balance(mill, book) == before + change


@pytest.mark.long
@pytest.mark.parametrize(("book", "words"), [("money", "gave 51EUR cleo"), ("hours", "gave 5h cleo")])
def test_the_advised_command_undoes_a_withdrawn_entry_that_counts(mill: Treasury, book: str, words: str) -> None:
    before = confirm_all_and_read_balance(mill, book)
    signed = run(mill, f"ben {book} {words} --json").json
    entry = signed.get("entry") or signed["entries"][0]
    run(mill, f"ben {book} no {entry}")
    run(mill, f"cleo {book} yes {entry}")
    status = mill.home.moot("--as", "ben", "status").out
    run(mill, f"ben {status.partition('you withdrew counts anyway')[2].partition('moot ')[2].splitlines()[0]}")
    assert confirm_all_and_read_balance(mill, book) == before
    assert "withdrew" not in mill.home.moot("--as", "ben", "status").out


def is_warned(desk: Desk, entry: str) -> bool:
    council = desk.world.council
    return bool(list_repeats(desk.service, council, PeopleNames(desk.service, council), parse_operation_id(entry)))


def test_only_the_later_entry_of_a_day_is_a_repeat_while_both_stand() -> None:
    desk = new_desk()
    entries = [type_cash(desk, day, -300) for day in ("2025-05-01", "2025-05-02", "2025-05-02")]
    assert [is_warned(desk, entry) for entry in entries] == [False, False, True]
    desk.undo(entries[1])
    assert not is_warned(desk, entries[2])


@pytest.mark.parametrize(
    ("account", "amount", "day", "expected"),
    [
        (("ours", b""), -300, "2025-06-05", True),
        (("ours", b""), -300, "2025-06-06", False),
        (("ours", b""), 300, "2025-05-01", False),
        (("home", b"flat 01"), 300, "2025-05-04", True),
        (("home", b"flat 01"), 300, "2025-05-05", False),
    ],
)
def test_cash_is_compared_with_bank_payments(account: tuple[str, bytes], amount: int, day: str, expected: bool) -> None:
    desk = new_desk()
    lines = [(*account, amount), ("place", b"bank", -amount)]
    desk.sign("book.entry", day="2025-05-01", unit="EUR", lines=lines, mark=bytes(32))
    assert is_warned(desk, type_cash(desk, day, amount, account)) == expected


def test_a_contribution_that_is_typed_again_as_income_is_a_repeat() -> None:
    desk = new_desk()
    type_cash(desk, "2025-05-01", 5000, ("home", b"flat 01"), heading="contributions")
    assert not is_warned(desk, type_cash(desk, "2025-05-01", 5000, ("home", b"flat 02"), heading="contributions"))
    assert is_warned(desk, type_cash(desk, "2025-05-01", 5000))


@pytest.mark.parametrize(("account", "expected"), [(("ours", b""), False), (("home", b"flat 01"), True)])
def test_an_unrelated_transfer_is_no_reason_to_reject_a_refund(account: tuple[str, bytes], expected: bool) -> None:
    desk = new_desk()
    lines = [(*account, -300), ("place", b"bank", 300)]
    desk.sign("book.entry", day="2025-05-01", unit="EUR", lines=lines, mark=bytes(32))
    refund = type_cash(desk, "2025-05-20", -300, ("home", b"flat 01"))
    entry = desk.world.council.book.entry(parse_operation_id(refund))
    assert entry is not None
    assert has_equal_entry(desk.world.council, entry) == expected
    assert is_warned(desk, refund)


def test_equal_amounts_of_different_people_are_not_all_compared() -> None:
    desk = new_desk()
    entries = [type_cash(desk, "2025-05-01", -300, ("home", b"flat %d" % number)) for number in range(20)]
    with patch.object(RepeatedEntries, "_are_equal", autospec=True, side_effect=RepeatedEntries._are_equal) as compare:
        assert not any(is_warned(desk, entry) for entry in entries)
    assert compare.call_count <= len(entries)
