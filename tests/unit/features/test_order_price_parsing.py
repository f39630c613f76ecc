"""Tests of reading price lists as wholesalers send them. The articles and prices are made up."""

import pytest

from folkmoot.features.order.price_parsing import PackSize, interpret_price_list, parse_pack_size
from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows


def interpret_text(text: str) -> tuple[bool, list[list[tuple[str, int, str, float]]]]:
    sure, ways = interpret_price_list(parse_rows(text.splitlines(), lists=False))
    return sure, [[(one.name, one.size.parts, one.size.each, float(one.price)) for one in way.articles] for way in ways]


@pytest.mark.parametrize(
    ("text", "size"),
    [
        ("6 x 500 g", PackSize(6, "500 g", 6)),
        ("2x5L", PackSize(2, "5 L", 2)),
        ("25 kg", PackSize(25, "kg", 1)),
        ("1x25kg", PackSize(25, "kg", 1)),
        ("2.5 kg", PackSize(1, "2.5 kg", 1)),
        ("1,5 kg", PackSize(1, "1,5 kg", 1)),
        ("24", PackSize(24, "", 24)),
        ("500 g", PackSize(1, "500 g", 1)),
        ("kg", PackSize(1, "kg", 1)),
        ("Saco 25 kg", PackSize(25, "kg", 1)),
        ("Kiste 12 x 1 l", PackSize(12, "1 l", 12)),
        ("1", PackSize(1, "", 1)),
        ("Oats", None),
        ("", None),
    ],
)
def test_pack_sizes_are_parsed(text: str, size: PackSize | None) -> None:
    assert parse_pack_size(text) == size


@pytest.mark.parametrize(
    ("pack", "parts", "each"),
    [("25", 25, "kg"), ("25.00", 25, "kg"), ("2.5", 1, "2.5 kg"), ("1.000", 1, "1.000 kg"), ("6 x 5", 6, "5 kg")],
)
def test_a_pack_keeps_the_unit_from_its_own_column(pack: str, parts: int, each: str) -> None:
    _, ways = interpret_text(f"Article,Price,Pack,Unit\nFlour,27.49,{pack},kg\n")
    assert {way[0][1:3] for way in ways} == {(parts, each)}


def test_two_price_columns_show_what_each_price_is_for() -> None:
    text = "Code,Product,Case size,Unit price,Case price\n1001,Oats,6 x 500g,1.29,7.74\n1002,Tofu (out of stock),8 x 200g,1.95,15.60\n,Total,,,23.34\n"
    sure, ways = interpret_price_list(parse_rows(text.splitlines(), lists=False))
    assert (sure, ways[0].skipped_lines) == (True, [3, 4])
    assert interpret_text(text) == (True, [[("Oats", 6, "500 g", 7.74)]])


def test_the_price_of_a_piece_is_not_that_of_a_pack() -> None:
    assert interpret_text("Artikel;Gebinde;Einzelpreis\nHafer;6 x 500 g;1,29\n") == (
        True,
        [[("Hafer", 6, "500 g", 7.74)]],
    )


@pytest.mark.parametrize(
    "text",
    [
        "Codice;Descrizione;Formato;Pezzi per cartone;Prezzo unitario\nA1;Hafer;500 g;6;1,29\n",
        "Réf;Désignation;Conditionnement;PU HT;PCB\nA1;Hafer;500 g;1,29;6\n",
    ],
)
def test_case_quantity_is_combined_with_the_piece_size(text: str) -> None:
    assert interpret_text(text) == (True, [[("Hafer", 6, "500 g", 7.74)]])


def test_a_price_beside_a_pack_is_that_of_the_pack() -> None:
    assert interpret_text("Artikel;Art.-Nr.;Gebinde;EK\nWalnuts;1001;6;14,04\n") == (
        True,
        [[("Walnuts", 6, "", 14.04)]],
    )


def test_price_with_pack_and_piece_sizes_is_ambiguous() -> None:
    assert interpret_text("Artikel;Gebinde;Inhalt;Preis\nHafer;6x500g;500 g;1,29\n")[0] is False


def test_net_price_is_offered_with_and_without_tax() -> None:
    text = "avail.;Name;Unit;Price (net);VAT;Unit quantity\n;Pasta;500 g;1.20;7.0;12\nx;Nuts;1 kg;14.90;7.0;5\n"
    assert interpret_text(text)[1] == [[("Pasta", 12, "500 g", price)] for price in (15.408, 1.284, 14.4, 1.2)]


def test_text_without_prices_gives_no_articles() -> None:
    assert interpret_text("Dear all,\nhere, it is\n") == (False, [])


@pytest.mark.parametrize(
    ("text", "right"),
    [
        ("Item #,Description,Pack,Size,Unit,Case Price\n1002,Oil,2,17.5,LB,44.00\n", [("Oil", 2, "17.5 LB", 44)]),
        ("Référence;Désignation;Conditionnement;Prix unitaire HT;Prix colis HT\nR2;Lentilles;10 x 500 g;1,80;18,00\n", [("Lentilles", 10, "500 g", 18)]),
        ("Artikelnummer;Omschrijving;Inhoud;Colli;Prijs per stuk;Prijs per colli\n1;Bloem;1 kg;10;1,10;11,00\n", [("Bloem", 10, "1 kg", 11)]),
        ("Stok Kodu;Ürün Adı;Koli İçi;Birim Fiyat\nA1;Bulgur;12;42,50\n", [("Bulgur", 12, "", 510)]),
    ],
    ids=["size and unit apart", "without tax", "Dutch", "Turkish"],
)  # fmt: skip
def test_headings_in_several_languages_are_recognised(text: str, right: list[tuple[str, int, str, float]]) -> None:
    assert interpret_text(text) == (True, [right])
