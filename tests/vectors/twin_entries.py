"""Build the vectors of the book under `folkmoot/9` (5; A.8): twin entries, first reversals, and who attaches a closing.

Each story has amounts of its own, and asserts by how much it changes a balance.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from tests.attacks.councils import membership
from tests.support.councils.account_entries import account, confirm_entries, record_settlement
from tests.support.councils.restored_accounts import (
    ADA,
    BEN,
    CYD,
    DOV,
    FLAT,
    FUND,
    OLDER_RULES,
    PEOPLE,
    TILL,
    TWIN_RULES,
    attach_closing,
    bring_back,
    close_on_old_copy,
    close_year,
    found_council,
    lose_a_day,
    pass_days,
    record,
    sign_again,
    write_merges,
)
from tests.support.councils.small_councils import Person, World
from tests.vectors.accounts import describe_book
from tests.vectors.council_histories import charter_change, decide
from tests.vectors.council_vectors import build_council_vector

__all__ = ["older_book_vector", "twin_entries_vector"]

_Notes = dict[Any, str]


def twin_entries_vector() -> dict[str, Any]:
    """Return the vector of a council under `folkmoot/9` that is restored again and again."""
    world = found_council()
    shown = _Notes()
    for story in (_share_answers, _measure_silence, _number_entries, _differ, _rename_targets, _close_before_original):
        story(world, shown)
    with _expect_change(world, FLAT, 0):
        shown[_backdate_reversal(world, record(world, ADA, (FLAT, -50), (FUND, 50)))] = "5: a closed reversal is first"
    close_year(world)
    for story in (_compare_fields, _pass_days_for_copy, _reverse_unconfirmed_charge, _sign_again_as_treasurer):
        story(world, shown)
    _repeat_unread_bill(world, shown)
    _close_without_transit(world, shown)
    broken = {attach_closing(world, DOV, world.proposal(ADA)): "5, riders: a closing on the text of another"}
    return _describe("Twin entries and closings (5) under `folkmoot/9`", world, broken, shown)


def older_book_vector() -> dict[str, Any]:
    """Return the vector of the same under `folkmoot/8`, and across the change to `folkmoot/9`."""
    world = found_council(OLDER_RULES)
    shown = {attach_closing(world, DOV, world.proposal(ADA)): "A.8: a closing on the text of another"}
    charge = record(world, ADA, (FLAT, -50), (FUND, 50))
    lost = lose_a_day(world)
    with _expect_change(world, BEN, -2 * (1 + 10)):
        first = record(lost, BEN, (ADA, 1), (BEN, -1))
        second = record(lost, BEN, (ADA, 10), (BEN, -10))
        shown[sign_again(world, lost, first, BEN)] = "A.8: an original and its copy both count"
        decide(world, PEOPLE, charter_change(world, rules=[TWIN_RULES]))
        world.epoch()
        shown[sign_again(world, lost, second, BEN)] = "A.8: only the copy has the newer rules"
        bring_back(world, lost)
    with _expect_change(world, FLAT, 100):
        shown[_backdate_reversal(world, charge)] = "A.8: a second reversal of an older charge"
    broken = {attach_closing(world, DOV, world.proposal(ADA)): "5, riders: a closing on the text of another"}
    return _describe("The book (A.8) before and after the change to `folkmoot/9`", world, broken, shown)


def _describe(what: str, world: World, broken: _Notes, shown: _Notes) -> dict[str, Any]:
    founding, *envelopes = world.said
    vector = build_council_vector(f"{what}. `book` is how it stands in the end.", founding, envelopes, broken, shown)
    return {**vector, "book": describe_book(world.council)}


@contextmanager
def _expect_change(world: World, owner: Any, change: int) -> Iterator[None]:
    before = world.council.book.balances("EUR").get(account(world, owner), 0)
    yield
    assert world.council.book.balances("EUR").get(account(world, owner), 0) == before + change


def _share_answers(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    with _expect_change(world, BEN, -40):
        confirmed = record(lost, ADA, (ADA, 40), (BEN, -40), text="Train")
        disputed = record(lost, ADA, (ADA, 900), (BEN, -900))
        write_merges(world, 3)
        copy = sign_again(world, lost, confirmed, ADA)
        confirm_entries(world, BEN, copy)
        confirm_entries(world, BEN, sign_again(world, lost, disputed, ADA), no=True)
        record_settlement(world, ADA, (BEN, ADA, 40))
        bring_back(world, lost)
        pass_days(world, 3)
    shown[copy] = "5, twin entries: the confirmation of one is that of all"
    shown[disputed] = "5, twin entries: a dispute of one stops the silence of all"


def _measure_silence(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    original = record(lost, ADA, (ADA, 7), (CYD, -7))
    with _expect_change(world, CYD, 0):
        write_merges(world, 2)
        sign_again(world, lost, original, ADA)
        pass_days(world, 2)
        bring_back(world, lost)
        pass_days(world, 2)
    shown[original] = "5, twin entries: two days for each are not three"


def _number_entries(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    time = lost.clock
    originals = []
    for _ in range(3):
        lost.clock = time
        originals.append(record(lost, BEN, (ADA, 100), (BEN, -100)))
    with _expect_change(world, BEN, -300):
        for original in originals[:2]:
            sign_again(world, lost, original, BEN)
        bring_back(world, lost)
    shown[originals[-1]] = "5, twin entries: alike entries with other numbers"


def _differ(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    time = world.clock
    lines = (ADA, 2000), (DOV, -2000)
    with _expect_change(world, DOV, -4 * 2000):
        for text, mark, where in (("Milk", bytes(32), lost), ("Bread", b"\1" * 32, world)):
            where.clock = time
            shown[record(where, DOV, *lines, text=text)] = "5, twin entries: other attachments are not alike"
            where.clock = time
            shown[record(where, DOV, *lines, mark=mark)] = "5, twin entries: other marks are not alike"
        bring_back(world, lost)


def _rename_targets(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    talk = lost.say(BEN, "talk.open", {"title": 0}, texts=("Oats",))
    body = {"day": "2027-03-01", "unit": "EUR", "paid": 60, "by": membership(world, ADA), "on": talk}
    bill = lost.say(BEN, "book.bill", body, (talk,))
    share = record(lost, BEN, (ADA, 30), (BEN, -30), on=bill)
    cash = record(lost, ADA, (FUND, 9), (TILL, -9))
    assigned = record(lost, ADA, (FLAT, 9), (TILL, -9), on=talk, mark=cash)
    with _expect_change(world, BEN, -30), _expect_change(world, FLAT, 9):
        new_talk = sign_again(world, lost, talk, BEN)
        sign_again(world, lost, share, BEN, on=sign_again(world, lost, bill, BEN, on=new_talk))
        sign_again(world, lost, assigned, ADA, on=new_talk, mark=sign_again(world, lost, cash, ADA))
        bring_back(world, lost)
    shown[bill] = "5, twin entries: `on` names operations with one key and time"
    shown[share] = "5, twin entries: `on` names twins"
    shown[assigned] = "5, twin entries: `mark` is ignored beside `on`"


def _close_before_original(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    counted = record(lost, DOV, (ADA, 5), (DOV, -5))
    in_transit = record(lost, ADA, (TILL, 60), (DOV, -60))
    with _expect_change(world, DOV, -5), _expect_change(world, TILL, 60):
        write_merges(world, 3)
        sign_again(world, lost, counted, DOV)
        sign_again(world, lost, in_transit, ADA)
        close_year(world)
        bring_back(world, lost)
    shown[counted] = "5, twin entries: the one in a closed period stands"
    shown[in_transit] = "5, twin entries: the one that was in transit at a closing stands"


def _compare_fields(world: World, shown: _Notes) -> None:
    def write_apart(why: str, one: tuple[Person, dict[str, Any]], other: tuple[Person, dict[str, Any]]) -> list[bytes]:
        lost = lose_a_day(world)
        lost.clock = world.clock
        written = [
            record(where, who, (ADA, 11), (DOV, -11), **fields)
            for where, (who, fields) in ((lost, one), (world, other))
        ]
        confirm_entries(lost, DOV, written[0])
        bring_back(world, lost)
        shown[written[0]] = f"5, twin entries: {why}"
        return written

    with _expect_change(world, DOV, -7 * 11):
        write_apart("other keys are not alike", (ADA, {}), (DOV, {}))
        write_apart("`null` is the same as a field that is left out", (DOV, {"heading": None}), (DOV, {}))
        first, second = write_apart("other fields are not alike", (DOV, {"heading": "Oats"}), (DOV, {}))
        write_apart("`on` names entries that are no twins", (DOV, {"on": first}), (DOV, {"on": second}))


def _pass_days_for_copy(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    original = record(lost, ADA, (ADA, 13), (BEN, -13))
    with _expect_change(world, BEN, -13):
        write_merges(world, 3)
        sign_again(world, lost, original, ADA)
        pass_days(world, 3)
        bring_back(world, lost)
    shown[original] = "5, twin entries: three days for one are enough"


def _reverse_unconfirmed_charge(world: World, shown: _Notes) -> None:
    with _expect_change(world, FLAT, -17):
        charge = record(world, BEN, (FLAT, -17), (FUND, 17))
        close_year(world, charge)
        reversal = record(world, ADA, (FLAT, 17), (FUND, -17), on=charge)
    shown[reversal] = "5: one treasurer cannot reverse a charge that only counts by a closing"


def _sign_again_as_treasurer(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    original = record(lost, BEN, (FLAT, -19), (FUND, 19))
    treasurers = sorted(membership(world, who) for who in (ADA, BEN))
    decide(world, PEOPLE, {"kind": "office", "office": "treasurer", "members": treasurers})
    world.epoch()
    with _expect_change(world, FLAT, -19):
        sign_again(world, lost, original, BEN)
        bring_back(world, lost)
    shown[original] = "5, twin entries: each signature has the rights of its own epoch"


def _repeat_unread_bill(world: World, shown: _Notes) -> None:
    lost = lose_a_day(world)
    bill = lost.say(BEN, "book.bill", {"day": "2027-03-01", "unit": "min", "paid": 46, "by": membership(world, ADA)})
    share = record(lost, BEN, (ADA, 23), (BEN, -23), on=bill)
    with _expect_change(world, BEN, -2 * 23):
        sign_again(world, lost, share, BEN, on=sign_again(world, lost, bill, BEN))
        bring_back(world, lost)
    shown[bill] = "5, twin entries: a bill that is not read has no twins"


def _close_without_transit(world: World, shown: _Notes) -> None:
    old = lose_a_day(world)
    with _expect_change(world, TILL, 29):
        record(world, ADA, (TILL, 29), (CYD, -29))
        close_year(world)
        shown[close_on_old_copy(world, old)] = "5: what was in transit stays so, also outside a closing's past"
        close_year(world)


def _backdate_reversal(world: World, charge: bytes) -> bytes:
    """Reverse a charge of 50, close the period, and return a second reversal that is earlier in the log."""
    hidden = lose_a_day(world)
    second = record(hidden, ADA, (FLAT, 50), (FUND, -50), on=charge)
    write_merges(world, 3)
    record(world, ADA, (FLAT, 50), (FUND, -50), on=charge)
    close_year(world)
    bring_back(world, hidden)
    return second
