"""Tests with `moot` of joint orders: whole packs, and shares that add up to the invoice."""

from pathlib import Path

import pytest

from tests.support.nodes.homes import PATIENCE
from tests.support.nodes.shared_computer import found_mill

pytestmark = pytest.mark.slow


def test_sizes_stay_apart_from_counts_and_a_pack_can_weigh_a_fraction(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        offer = ("--article", "Cheese=30 for 2.5 kg", "--article", "Pasta=7.20 for 6 500 g")
        hall.sign("ana", "order", "open", "Supper", *offer)
        shown = hall.sign("ana", "order", "say", "Supper", "Cheese=1", "Pasta=6").out
        assert "Pasta, €7.20 for 6 × 500 g: 6 × 500 g wanted" in shown
        assert "1 × 2.5 kg Cheese, 6 × 500 g Pasta, €37.20" in shown


def test_order_is_opened_filled_placed_and_reused(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        offer = ("--article", "Flour=27.49 for 25 kg", "--article", "Jam=4, at least 4")
        order = hall.sign("ana", "order", "open", "Flour and jam", *offer, "--json").json["order"]
        assert hall.sign("ben", "order", "say", order, "Flour=10-15", "jam=2", "--json").json["whole"] == 0
        assert "does not say how many you want" in hall.moot("cleo", "order", "say", order, "Flour").err
        assert hall.sign("cleo", "order", "say", order, "Flour=0", "--json").json["parts"][-1]["wants"] == []
        hall.sign("cleo", "order", "say", order, "flour=8–12")  # a phone makes such a dash
        shown = hall.sign("ana", "order", "say", order, "Flour=0-1").out
        assert "18 kg wanted, 25 kg ordered" in shown
        assert (
            "Jam, €4.00, at least 4: 2 wanted, 0 ordered. If someone takes 2 more, there is enough for everyone."
            in shown
        )
        assert "Total: €27.49" in shown
        for who, args, message in (
            ("ben", ("sent", order), "Only ana, who opened the order, can do this"),
            ("ben", ("say", order, "Tea=1"), "The articles are: Flour, Jam"),
            ("ben", ("say", order, "Flour=3-2"), "Write how many you want, and then"),
            ("ben", ("say", order, "Flour=1.000"), "not a clear amount"),
            ("ben", ("say", order, "Flour=1", "flour=2"), "You named an article twice"),
            ("ana", ("open", "Tea", "--article", "Tea"), "no clear price"),
            ("ana", ("open", "Tea", "--article", "Tea=1", "--money", "gold"), "three letters"),
            ("ana", ("open", "Tea", "--article", "Tea=1 for 3000 bags"), "1 to 2,000"),
            ("ana", ("open", "Tea"), "Enter what people can order"),
        ):
            assert message in hall.moot(who, "order", *args).err
        assert "already open for longer" in hall.moot("ana", "order", "longer", order, "--in", "1d").err
        assert "Everyone's requests have been kept." in hall.sign("ana", "order", "longer", order, "--in", "9d").out
        sent = hall.sign("ana", "order", "sent", order, "--besides", "4.90", "--json").json
        assert (sent["whole"], sum(part["pays"] for part in sent["parts"])) == (3239, 3239)
        assert sorted(part["gets"] for part in sent["parts"]) == [[1, 0], [11, 0], [13, 0]]
        assert "ana has already placed this order" in hall.moot("ben", "order", "say", order, "Flour=1").err
        assert "You have already placed this order" in hall.moot("ana", "order", "longer", order).err
        assert "ordered" in hall.look("order", "list").out
        assert hall.look("order", "show", "flour", "--json").json == sent
        wares = tmp_path / "wares.csv"
        wares.write_text("what;price;pack\nTea;12,50;10 x 100 g\n")
        more = hall.sign("ana", "order", "open", "More", "--like", "flour and jam", "--list", str(wares), "--json").json
        assert [(one["name"], one["price"], one["pack"], one["unit"], one["least"]) for one in more["articles"]] == [
            ("Flour", 2749, 25, "kg", 0),
            ("Jam", 400, 1, "", 4),
            ("Tea", 1250, 10, "x 100 g", 0),
        ]


def test_one_command_writes_the_bill_and_each_member_confirms_their_share(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        offer = ("--article", "Flour=27.49 for 25 kg", "--article", "Oil=9")
        order = hall.sign("ana", "order", "open", "Flour and oil", *offer, "--json").json["order"]
        assert "You have not placed this order yet" in hall.moot("ana", "order", "bill", order).err
        for who, *wants in (("ana", "Flour=5"), ("ben", "Flour=10", "Oil=2"), ("cleo", "Flour=10", "Oil=1")):
            hall.sign(who, "order", "say", order, *wants)
        hall.sign("ana", "order", "sent", order)
        for what, message in (
            ("Flour", "is not an article of this order"),
            ("Oil=4", "3 Oil were ordered"),
            ("Oil=two", "does not say how many arrived"),
            ("Flour=25 for 1.000", "could mean two different amounts"),
            ("Flour=25 for 20 CHF", "Write all amounts in that currency"),
        ):
            assert message in hall.moot("ana", "order", "came", order, what).err
        shown = hall.sign("ana", "order", "came", order, "Flour=25 for 28", "Oil=2", "--besides", "1.01").out
        assert "Total: €47.01" in shown
        assert "ben: 10 kg Flour, 1 Oil" in shown
        assert "3 wanted, 3 ordered. 2 arrived." in shown
        bill = hall.sign("ana", "order", "bill", order, "--json").json
        assert hall.sign("ana", "order", "bill", order, "--json").json == bill, "typed again nothing stands there twice"
        assert "You have already split the bill" in hall.moot("ana", "order", "came", order, "Oil=1").err
        assert "Only ana, who opened the order, can do this" in hall.moot("ben", "order", "bill", order).err
        (asked,) = hall.look("money", "list", "--json", who="ben").json["asked"]
        (part,) = (one for one in bill["parts"] if one["who"]["name"] == "ben")
        assert (asked["entry"], asked["amount"], asked["paid"]) == (part["entry"], part["pays"], 4701)
        hall.sign("ben", "money", "yes", asked["entry"])
        assert "It counts in three days, unless someone objects." in hall.look("order", "show", order).out
        (written,) = hall.look("money", "list", "--json").json["bills"]
        assert written["own"] + sum(one["amount"] for one in written["parts"]) == written["paid"] == 4701
        assert "You get 10 kg Flour, 1 Oil" in hall.look("order", "show", order, who="ben").out


def test_a_price_list_is_previewed_and_an_order_includes_present_members(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        file = tmp_path / "list.csv"
        file.write_text("Name;Order number;Unit;Price;Unit quantity\nOats;1001;500 g;1.29;6\nTotal;;;1.29;\n")
        asked = hall.moot("ana", "order", "open", "Oats", "--list", str(file))
        assert asked.code == 1
        assert "2  Oats #1001: 1 pack = 6 × 500 g, €1.29" in asked.err
        assert "Line 3 was left out." in asked.err
        wrong = hall.sign("ana", "order", "open", "Oats", "--list", str(file), "--read-as", "2", "--json").json["order"]
        assert "You cancelled the order" in hall.sign("ana", "order", "back", wrong).out
        assert hall.look("order", "show", wrong, "--json").json["back"]
        assert "You have already cancelled this order" in hall.moot("ana", "order", "back", wrong).err
        opened = hall.sign("ana", "order", "open", "Oats again", "--list", str(file), "--read-as", "1")
        assert "Oats #1001: 1 pack = 6 × 500 g, €7.74" in opened.err
        for who in ("ana", "ben", "cleo"):
            hall.sign(who, "order", "say", "Oats again", "Oats #1001=2-6")
        hall.sign("cleo", "leave", "--wait", "--seconds", PATIENCE)
        shown = hall.look("order", "show", "Oats again").out
        assert "cleo left. What they wanted will not be ordered." in shown
        assert "4 × 500 g wanted, 6 × 500 g ordered" in shown
        saved = tmp_path / "order.csv"
        hall.sign("ana", "order", "sent", "Oats again")
        hall.look("order", "show", "Oats again", "--save", str(saved))
        assert saved.read_text("utf-8-sig").splitlines() == [
            "Product code,Item,Packs,Pack size,Price per pack,Total",
            "1001,Oats,1,6 x 500 g,7.74,7.74",
        ]
        bill = hall.sign("ana", "order", "bill", "Oats again", "--json").json
        assert [one["who"]["name"] for one in bill["parts"] if one["entry"]] == ["ben"]


def test_order_saved_with_the_older_headings_is_read_as_a_price_list(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        opened = []
        for titles in (
            "Article number,What,Packs,In a pack,Price of a pack,Together",
            "Product code,Item,Packs,Pack size,Price per pack,Total",
        ):
            file = tmp_path / "order.csv"
            file.write_text(f"{titles}\n1001,Oats,1,6 x 500 g,7.74,7.74\n", encoding="utf-8-sig")
            order = hall.sign("ana", "order", "open", "Oats", "--list", str(file), "--json").json
            opened.append([(one["name"], one["price"], one["pack"], one["unit"]) for one in order["articles"]])
        assert opened == [[("Oats #1001", 774, 6, "x 500 g")]] * 2
