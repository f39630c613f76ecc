"""Tests of price lists as people copy them and wholesalers send them. The articles and prices are made up."""

from random import Random

import pytest

from folkmoot.features.order.articles import ArticleInput, parse_articles
from folkmoot.features.order.messages import LIST_ERRORS
from folkmoot.features.order.price_list import parse_price_list
from folkmoot.features.order.purchase_messages import build_purchase_file
from folkmoot.features.order.schemas import ArticleAnswer, OrderAnswer
from folkmoot.formats.file_formats.spreadsheets.messages import describe_file_error
from folkmoot.formats.file_formats.spreadsheets.writing import write_xlsx
from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot.views.schemas import PersonAnswer
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row


def parse_unambiguous_list(data: bytes) -> list[ArticleInput]:
    price_list = parse_price_list(data)
    assert not price_list.choices
    return price_list.rows


def test_an_order_that_an_earlier_release_saved_is_read_like_a_new_one() -> None:
    earlier, now = (
        parse_unambiguous_list(f"{headings}\n1001;Flour;1;25 kg;27.49;27.49\n".encode())
        for headings in (
            "Article number;What;Packs;In a pack;Price of a pack;Together",
            "Product code;Item;Packs;Pack size;Price per pack;Total",
        )
    )
    assert earlier == now == [ArticleInput("Flour #1001", "27.49", "25", "kg")]


def test_a_list_from_a_spreadsheet_can_state_pack_sizes_in_many_ways() -> None:
    text = "Artikel;Preis;Gebinde;Mindestmenge\nGetreide;;;\nMehl;27,49 €;25 kg;\nNudeln;9,00;6 x 500 g;2\nMarmelade;4,00;;4\n"
    assert parse_unambiguous_list(text.encode()) == [
        ArticleInput("Mehl", "27,49 €", "25", "kg"),
        ArticleInput("Nudeln", "9,00", "6", "x 500 g", "2"),
        ArticleInput("Marmelade", "4,00", "", "", "4"),
    ]
    assert parse_unambiguous_list(b"Flour\t27.49\t25\tkg\nOil\t9") == [
        ArticleInput("Flour", "27.49", "25", "kg"),
        ArticleInput("Oil", "9"),
    ]
    assert parse_unambiguous_list(
        "was\tPreis\tGebinde\tmindestens\nMehl\t27,49\t25 kg\t\nÖl\t9,00\t\t4\nTee\t1,50\nKaffee\t9,50".encode()
    ) == [
        ArticleInput("Mehl", "27,49", "25", "kg"),
        ArticleInput("Öl", "9,00", "", "", "4"),
        ArticleInput("Tee", "1,50"),
        ArticleInput("Kaffee", "9,50"),
    ]
    assert parse_unambiguous_list(write_xlsx([("unit", "price", "product"), ("25kg", 27.5, "Flour")])) == [
        ArticleInput("Flour", "27.5", "25", "kg")
    ]
    with pytest.raises(Malformed, match="name and a price"):
        parse_unambiguous_list(b"Dear all,\nhere is the list\n")


def test_the_price_of_a_piece_becomes_that_of_a_pack() -> None:
    text = "Artikel;Gebinde;Einzelpreis\nHafer;6 x 500 g;1,29 €\n"
    assert parse_unambiguous_list(text.encode()) == [ArticleInput("Hafer", "7.74 EUR", "6", "x 500 g")]
    assert parse_unambiguous_list(b"product,unit price,case size\nFlour,1.10,12\n") == [
        ArticleInput("Flour", "13.20", "12")
    ]


def test_fractional_weight_is_read_as_one_pack() -> None:
    text = b"what,price,pack\nCheese,18.50,2.5 kg\nYeast,6.20,0.5 kg\nLye,3.10,bucket\n"
    assert parse_unambiguous_list(text) == [
        ArticleInput("Cheese", "18.50", "", "x 2.5 kg"),
        ArticleInput("Yeast", "6.20", "", "x 0.5 kg"),
        ArticleInput("Lye", "3.10", "", "bucket"),
    ]


def test_article_number_is_appended_to_the_name_and_not_read_as_a_price() -> None:
    text = "Artikel;Art.-Nr.;Gebinde;EK\nWalnuts;1001;6;14,04\n"
    assert parse_unambiguous_list(text.encode()) == [ArticleInput("Walnuts #1001", "14,04", "6")]


def test_prices_that_may_be_those_of_a_pack_or_a_piece_are_asked_about() -> None:
    text = "avail.;Name;Unit;Price (net);VAT;Unit quantity\n;Pasta;500 g;1.20;7.0;12\nx;Nuts;1 kg;14.90;7.0;5\n"
    parsed = parse_price_list(text.encode())
    assert [(one.price_basis, one.taxed, one.rows[0].price) for one in parsed.choices] == [
        ("piece", True, "15.41"),
        ("pack", True, "1.28"),
        ("piece", False, "14.40"),
        ("pack", False, "1.20"),
    ]
    assert parsed.skipped_lines == [3], "there are none"


def test_a_missing_column_is_named() -> None:
    with pytest.raises(Malformed, match="Line 1: no row below these headings has a name and a price"):
        parse_price_list(b"Price;Pack\n7,74;6\n")


def test_unknown_headings_are_named() -> None:
    with pytest.raises(
        Malformed, match=r"Line 1: these headings are not recognised: 'Sorte', 'Geb\.', 'P'\. Write 'what'"
    ) as fault:
        parse_price_list(b"Sorte;Geb.;P\nHafer;6;7,74\n")
    assert describe_file_error(fault.value, load_language(), LIST_ERRORS).startswith(
        "Line 1: Sorte, Geb., P: unknown heading."
    )


@for_each_row(
    ("text", "article"),
    [
        (
            "Art-Nr;Artikelbezeichnung;VPE;Inhalt;EK netto;EK VPE;VK\n1;Nudeln;12;500 g;1,10;13,20;1,89\n",
            ArticleInput("Nudeln #1", "13,20", "12", "x 500 g"),
        ),
        (
            "SKU,Item,Unit,Qty per case,Price per unit,Price per case\n1,Peas,400g,12,0.80,9.60\n",
            ArticleInput("Peas #1", "9.60", "12", "x 400g"),
        ),
        (
            "Product code,Product,Pack Size,Trade Price,RRP\n1,Peas,12x400g,9.60,1.15\n",
            ArticleInput("Peas #1", "9.60", "12", "x 400 g"),
        ),
        (
            "Código;Producto;Formato;Uds/caja;PVP unidad;Precio caja\n1;Lentejas;500 g;12;1,10;13,20\n",
            ArticleInput("Lentejas #1", "13,20", "12", "x 500 g"),
        ),
        (
            "Omschrijving;Inhoud;Aantal per colli;Prijs per colli\nHavermout;500 g;6;7,50\n",
            ArticleInput("Havermout", "7,50", "6", "x 500 g"),
        ),
        (
            "Product Description;Pack/Size;Case Cost;Unit Cost\nOats;12/16 oz;24.00;2.00\n",
            ArticleInput("Oats", "24.00", "12", "x 16 oz"),
        ),
        ("Produit;a;b;c\nLentilles;6;1,20;7,20\nRiz;4;2,00;8,00\n", None),
        ("Artikel;Einzelpreis\nHafer;1,29\n", ArticleInput("Hafer", "1,29")),
        (
            "Menge;Artikel;Gebinde;Preis/Gebinde\n;Mehl;25 kg;22,90\n;Nudeln;12 x 500 g;13,20\nSumme;;;\n",
            ArticleInput("Mehl", "22,90", "25", "kg"),
        ),
    ],
)
def test_price_lists_with_unknown_headings_are_read_if_unambiguous(text: str, article: ArticleInput | None) -> None:
    """One price is the other times the size of the pack, which shows which of them is for a whole pack.

    article: the result, or None if the list is refused.
    """
    if article is None:
        with pytest.raises(Malformed):
            parse_unambiguous_list(text.encode())
    else:
        assert parse_unambiguous_list(text.encode())[0] == article


def test_bnn_price_list_is_read_by_column_position() -> None:
    def line(number: str, state: str, name: str, tax: str) -> str:
        cells = dict.fromkeys(range(40), "") | {0: number, 1: state, 6: name, 22: "6", 23: "0,5 l", 33: tax, 37: "2,00"}
        return ";".join(cells.values())

    text = "\n".join(
        ["BNN;3;0;Our trade;EUR", line("7", "A", "Öl für alle", "1"), line("8", "X", "Müsli", "1"), ";;99"]
    )
    parsed = parse_price_list(text.encode("cp850"), "cp850")
    assert [(one.price_basis, one.taxed, one.rows) for one in parsed.choices] == [
        ("piece", True, [ArticleInput("Öl für alle #7", "12.84", "6", "x 0,5 l")]),
        ("piece", False, [ArticleInput("Öl für alle #7", "12.00", "6", "x 0,5 l")]),
    ]
    assert parsed.skipped_lines == [3]


@pytest.mark.parametrize("ending", [".csv", ".xlsx"])
def test_saved_order_is_read_back_as_a_price_list(ending: str) -> None:
    """A member saves an order as a file, and uses the file to order the same again.

    ending: the extension of the file.
    """
    offered = [
        ("Oats #1001", "x 500 g", 774, 6),
        ("Flour", "kg", 2749, 25),
        ("Oil", "", 900, 1),
        ("Jam #7", "", 1200, 12),
    ]
    articles = [
        ArticleAnswer(*article, least=0, packs=packs, wanted=0, pieces=0, cost=0, missing=0)
        for packs, article in enumerate(offered, 2)
    ]
    order = OrderAnswer(
        order="", title=None, text=None, by=PersonAnswer("Ada", None, None, None, None), until=0, money="EUR", articles=articles, parts=[],
        whole=0, besides=0, sent=True, came=False, bill=None, left=[], late=[], twice=[],
    )  # fmt: skip
    for code in ("en", *list_languages()):
        parsed = parse_unambiguous_list(build_purchase_file(order, ending, load_language(code)))
        assert parse_articles(parsed, "EUR") == ("EUR", [(*article, 0) for article in offered]), code


@for_each_row(
    ("text", "names"),
    [
        ("Product,Pack,Price,Stock\nApples,5 kg,9.50,12\nPears,5 kg,10.50,0\nLemons,5 kg,11.00,7 kg\n", ["Apples", "Lemons"]),
        ("Artikel;Preis;Lagerbestand\nMehl;9,50;-3\nHafer;10,50;1.200\nDinkel;8,00;0,0\nTee;2,00;\n", ["Hafer", "Tee"]),
        ("Product,Price,Stock\nApples,9.50,0\nPears,10.50,0\n", ["Apples", "Pears"]),
        ("Product,Price,Available\nApples,9.50,no\nPears,10.50,yes\n", ["Pears"]),
    ],
)  # fmt: skip
def test_articles_out_of_stock_are_left_out(text: str, names: list[str]) -> None:
    assert [one.name for one in parse_unambiguous_list(text.encode())] == names


@for_each_row(
    ("header", "price"),
    [
        ("List price;Discount %;Your price", "27.00"),
        ("Your price;Discount %;List price", "30.00"),
        ("Regular price;Discount;Price", "27.00"),
        ("Gross price;Discount %;Net price", "27.00"),
        ("Preis brutto;Rabatt %;Preis netto", "27.00"),
        ("Listenpreis;Rabatt;Ihr Preis", "27.00"),
        ("Prix catalogue;Remise;Votre prix", "27.00"),
        ("List price;;", "30.00"),
        ("List price;Discount %;", "27.00"),
        ("Listenpreis;Rabatt in %;", "27.00"),
        ("Your price;Discount %;", "30.00"),
    ],
)
def test_price_after_the_discount_is_the_one_to_pay(header: str, price: str) -> None:
    parsed = parse_unambiguous_list(f"Product;Case;{header}\nFlour;25 kg;30.00;10;27.00\n".encode())
    assert parsed == [ArticleInput("Flour", price, "25", "kg")]


@for_each_row(
    ("header", "cell", "prices"),
    [
        ("Price;Discount", "20%", ["32.00", "40.00"]),
        ("Net price;Rebate %", "20", ["32.00", "40.00"]),
        ("Price;% off", "-12,5 %", ["35.00", "40.00"]),
        ("Price;Discount", "20% from 5 sacks", ["32.00", "40.00"]),
        ("Preis;Nachlass EUR", "4.00", ["36.00 EUR", "40.00"]),
        ("Price;Discount", "5", ["38.00", "35.00", "40.00"]),
        ("Price;Discount", "0.25", ["30.00", "39.75", "40.00"]),  # A spreadsheet stores 25% like this.
        ("List price;Discount %", "0.25", ["30.00", "39.90"]),
        ("List price;Discount", "5", ["38.00", "35.00"]),
        ("List price;Discount", "20% from 5 sacks", ["32.00", "40.00"]),
        ("List price;Discount", "20%", ["32.00"]),
        ("List price;Discount", "€4", ["36.00 EUR"]),
        ("Price;Discount", "0%", ["40.00"]),
        ("Price;Surcharge", "10%", ["44.00", "40.00"]),
        ("Preis;Zuschlag EUR", "2.50", ["42.50 EUR", "40.00"]),
        ("Price;Fuel surcharge", "5", ["42.00", "45.00", "40.00"]),
        ("Price;Surcharge", "0", ["40.00"]),
    ],
)
def test_a_discount_or_surcharge_is_applied_or_asked_about(header: str, cell: str, prices: list[str]) -> None:
    others = "".join(f"{name};1 kg;2.00;\n" for name in ("Salt", "Rice", "Oats"))
    parsed = parse_price_list(f"Product;Case;{header}\n{others}Spelt;25 kg;40.00;{cell}\n".encode())
    shown = parsed.list_samples() or [parsed.rows]
    assert [sample[-1].price for sample in shown] == prices


def test_deposit_is_added_to_the_price() -> None:
    text = "Artikel;Gebinde;Preis;Pfand\nApfelsaft;6 x 1 l;9,00;2,40\nMehl;25 kg;27,50;0,00\nTee;1;3,00;\n"
    assert [(one.name, one.price) for one in parse_unambiguous_list(text.encode())] == [
        ("Apfelsaft", "11.40"),
        ("Mehl", "27,50"),
        ("Tee", "3,00"),
    ]
    piece = "Product,Case size,Unit price,Bottle deposit\nJuice,6 x 1 l,1.50,0.15\n"
    assert [one.price for one in parse_unambiguous_list(piece.encode())] == ["9.90"]


def test_an_article_without_a_pack_price_is_reported_instead_of_free() -> None:
    parsed = parse_price_list(
        b"Item;Pack size;Unit price;Pack price\nPasta;6 x 500 g;1.50;9.00\nRice;6 x 500 g;2.00;\n"
    )
    assert [row.name for row in parsed.rows] == ["Pasta"]
    assert parsed.skipped_lines == [3]


@pytest.mark.parametrize("seed", range(10))
def test_a_gap_in_the_chosen_column_is_reported_instead_of_free(seed: int) -> None:
    prices = ["1.50;", ";9.00", *Random(seed).choices(["1.50;", ";9.00", "2.00;12.00"], k=seed)]
    rows = "".join(f"Pasta {line};6 x 500 g;{cells}\n" for line, cells in enumerate(prices, 2))
    parsed = parse_price_list(f"Item;Pack size;Unit price;Price\n{rows}".encode())
    gaps = {tuple(line for line, cells in enumerate(prices, 2) if cells == gap) for gap in prices[:2]}
    assert {tuple(choice.skipped_lines) for choice in parsed.choices} == gaps
    for choice, sample in zip(parsed.choices, parsed.list_samples(), strict=True):
        assert all(float(row.price) for row in choice.rows)
        assert len(choice.rows) + len(choice.skipped_lines) == len(prices)
        assert set() < set(sample) <= set(choice.rows)
