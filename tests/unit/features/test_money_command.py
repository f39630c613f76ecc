"""Tests of `moot money` on two nodes: one member pays, the other confirms or refuses it,
and they settle their debts.
"""

from pathlib import Path

import pytest

from folkmoot.cli.actions.signing import Signer
from folkmoot.engine.home.keystore import Keystore
from folkmoot.views.schemas import CouncilLine, MemberAnswer
from tests.support.nodes.homes import CHEAP, PASSPHRASE, PATIENCE, Home, two_members
from tests.support.nodes.shared_computer import found_mill

pytestmark = pytest.mark.slow


def run_money(home: Home, *args: str) -> str:
    result = home.moot("money", *args)
    assert (result.code, result.err) == (0, "")
    return result.out


def wait_for_entry(home: Home, entry: str) -> None:
    assert home.moot("show", entry, "--wait", "here", "--seconds", PATIENCE).code == 0


def run_refused(home: Home, *args: str) -> str:
    result = home.moot("money", *args, passphrase="correct horse")
    assert (result.code, result.out) == (1, "")
    return result.err


def test_a_bill_is_shared_to_the_last_cent(tmp_path: Path) -> None:
    with two_members(tmp_path) as (ana, ben):
        assert "Add its three-letter code, such as 30 EUR." in run_refused(ben, "paid", "30.01", "supper")
        wrote = ben.sign("money", "paid", "30.01EUR", "supper", "ana").out
        assert (
            wrote
            == "You paid €30.01: €15.01 for yourself, €15.00 for ana. It counts in three days, unless someone objects.\n"
        )
        assert "Write: 1234 / 1.23" in run_refused(ben, "paid", "1.234", "supper")
        assert "No one else shares this cost" in run_refused(ben, "paid", "5", "tea", "ben", "--not-me")
        (bill,) = ben.moot("money", "list", "--json").json["bills"]
        (part,) = bill["parts"]
        wait_for_entry(ana, part["entry"])
        asked = run_money(ana, "list")
        assert "ben paid €30.01. Your share is €15.00. 'supper' Is this correct? " in asked
        assert "It is not a bank or a contract." in asked
        assert "ben recorded your share of a cost. You can object " in ana.moot().out
        assert ana.sign("money", "yes", part["entry"]).out == "You owe ben €15.00.\n"

        gave = ana.sign("money", "gave", "5,00", "ben").out
        assert gave == "You gave ben €5.00. It counts in three days, unless someone objects.\n"
        (given,) = ana.moot("money", "list", "--json").json["given"]
        wait_for_entry(ben, given["entry"])
        assert ben.sign("money", "yes", given["entry"]).out == "ana owes you €10.00.\n"
        assert ben.sign("money", "got", "2", "ana").out == "ana gave you €2.00.\nana owes you €8.00.\n"

        wait_for_entry(ana, ben.moot("money", "list", "--json").json["given"][0]["entry"])
        assert run_money(ana, "even") == "ana gives ben €8.00.\n"
        assert ana.moot("money", "list", "--household", "ana").code == 2
        assert run_money(ana, "list", "--household", "ana, ben").startswith("Your household owes no one anything")
        assert "There are no payments to record." in run_refused(ana, "even", "--keep")
        assert ana.sign("money", "gave", "8", "ben").out.startswith("You gave ben €8.00.")
        given = ana.moot("money", "list", "--json").json["given"][0]["entry"]
        wait_for_entry(ben, given)
        assert ben.sign("money", "yes", given).out == "You owe no one anything, and no one owes you.\n"
        assert run_money(ben, "even") == "No one owes anyone anything.\n"
        assert "Name someone else" in run_refused(ben, "gave", "1", "ben")
        assert "No one else shares this cost" in run_refused(ben, "paid", "1", "tea", "ben")

        # No command records a bill in hours, but another program can.
        (line,) = ben.client().get("/v1/councils", list[CouncilLine])
        roll = ben.client().get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
        secrets = Keystore(ben.config.keys_dir, cost=CHEAP).unlock("ben", PASSPHRASE.encode())
        signer = Signer(
            ben.client(), line, next(member for member in roll if member.name == "ben"), "ben", lambda: secrets
        )
        in_hours = signer.sign("book.bill", day="2027-01-12", unit="min", paid=60, by=signer.membership)
        assert "not one of this council's shared expenses" in run_refused(ben, "no", in_hours)


def test_an_entry_that_counts_is_withdrawn_once_and_written_again(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        hall.sign("ana", "money", "paid", "30EUR", "supper", "ben", "cleo")
        hall.sign("cleo", "money", "paid", "9PLN", "the bus on a holiday", "ben")
        wrote = hall.sign("ana", "money", "paid", "40", "the same supper", "ben").out
        assert wrote.startswith("You paid €40.00"), "one bill on a holiday is nobody's usual money"
        second, first = hall.look("money", "list", "--json").json["bills"][::2]
        wrong = second["parts"][0]["entry"]
        asked = hall.look("money", "list", "--json", who="ben").json["asked"]
        assert not any(one["twice"] for one in asked), "each stands there once"
        assert "Only ben can confirm this." in hall.moot("cleo", "money", "yes", wrong).err
        hall.sign("ben", "money", "yes", wrong)
        assert "ana gave this" in hall.moot("ben", "money", "undo", wrong).err
        assert (
            hall.sign("ana", "money", "undo", second["bill"]).out == "You owe no one anything, and no one owes you.\n"
        )
        assert "already been undone" in hall.moot("ana", "money", "undo", second["bill"]).err
        assert "already been undone" in hall.moot("ana", "year", "undo", wrong).err
        bills = hall.look("money", "list", "--json").json["bills"]
        states = {one["bill"]: [part["state"] for part in one["parts"]] for one in bills}
        assert (states[second["bill"]], states[first["bill"]]) == (["back"], ["waits", "waits"])


def test_a_payment_counts_for_the_debt_of_the_same_amount(tmp_path: Path) -> None:
    """Ben owes Ana two amounts: one from a saved settlement plan, and one from a later purchase."""
    with found_mill(tmp_path) as hall:

        def confirm(who: str) -> None:
            for one in hall.look("money", "list", "--json", who=who).json["asked"]:
                hall.sign(who, "money", "yes", one["entry"])

        hall.sign("ana", "money", "paid", "30EUR", "supper", "ben", "cleo")
        confirm("ben")
        confirm("cleo")
        hall.sign("ana", "money", "even", "--keep")
        hall.sign("ana", "money", "paid", "8", "tea", "ben")
        confirm("ben")
        for amount, waits in (("4", [0, 400]), ("10", [1000, 400])):
            hall.sign("ben", "money", "gave", amount, "ana")
            owed = hall.look("money", "list", "--json", who="ben").json["owed"]
            assert [(one["amount"], one["given"]) for one in owed] == list(zip([1000, 400], waits, strict=True))
