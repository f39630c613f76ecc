"""Recognize the columns of a wholesaler's price list, such as name and price, from word lists in several languages."""

from collections.abc import Iterable
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases, split_joined_words

HEADINGS: Final = {
    "name": parse_phrases("""
        what | name | article | articles | item | product | products | product name | description | goods | was | artikel | artikelname | ware |
        produkt | bezeichnung | artikelbezeichnung | beschreibung | quoi | produit | désignation | libellé | qué | artículo | producto |
        descripción | nombre | ne | ürün | ürün adı | mal | açıklama | productnaam | omschrijving | ماذا | المنتج | الصنف | السلعة | الاسم |
        descrizione | prodotto | articolo | descrição | produto | artigo | nazwa | název | varenavn | benämning
    """),
    "pack price": parse_phrases("""
        price of a pack | pack price | price per pack | case price | trade case price | price per case | gebindepreis | preis pro gebinde |
        preis je gebinde | kistenpreis | prix du lot | prix par colis | prix du colis | precio por paquete | precio por caja | paket fiyatı |
        koli fiyatı | colliprijs | prijs per colli | preis gebinde | gebinde preis | preis ve | prix colis | precio caja | prezzo cartone |
    prezzo per cartone | سعر العبوة | preis einer packung | precio de un paquete | prix d’un paquet | bir paketin fiyatı
    """),
    "piece price": parse_phrases("""
        unit price | price per unit | unit trade price | price each | each | einzelpreis | stückpreis | preis pro stück | preis je stück |
        preis je einheit | prix unitaire | prix à l'unité | precio unitario | precio por unidad | birim fiyat | birim fiyatı | stuksprijs |
        prijs per stuk | preis stück | preis einheit | prezzo unitario | prix pièce | prix à la pièce |
        سعر الوحدة |
        pu | pu ht | prezzo unit | prijs per eenheid | preço unitário | precio ud | precio unidad | precio por ud
    """),
    "price": parse_phrases("""
        price | cost | net price | price net | preis | nettopreis | preis netto | kosten | ek | ek netto | ek preis | einkaufspreis | vk netto |
        händlerpreis | prix | prix ht | prix net | coût | precio | precio neto | coste | costo | fiyat | tutar | prijs | prijs ex btw |
        السعر | الثمن |
        prezzo | prezzo netto | preço | cena | cena netto | pris
    """),
    "pack": parse_phrases("""
        pack | pack size | formato | formaat | confezione | cartone | colli | case qty | case quantity | pack qty | koli içi | in a pack | how many in a pack | case size | case | quantity | content | gebinde | gebindegröße | packung | menge |
        ve | lot | colis | conditionnement | quantité | contenu | paquete | envase | cantidad | contenido | paket | koli | miktar | içerik |
        verpakking | العبوة | الكمية | in einer packung | en un paquete | dans un paquet | bir pakette | في العبوة
    """),
    "unit": parse_phrases("""
        unit | size | unit size | per | pro | je | inhoud | contenuto | unità | counted in | measure | einheit | inhalt | größe | maß | unité | mesure | unidad | medida | tamaño | birim |
        ölçü | eenheid | الحجم | الوحدة | وحدة
    """),
    "many": parse_phrases("unit quantity | units per case | vpe | colisage | stück pro gebinde | bestelleinheit | colligrootte | ratios to supplier order unit | adet | pcb | par combien | pezzi per cartone | pz per cartone | pezzi cartone | stuks per doos | stuks per colli | unidades por caja | uds por caja | unidades por embalagem | unités par colis | pièces par colis"),
    "least": parse_phrases("""
        at least | least | minimum | min | minimum order | minimum order quantity | moq | mindestens | mindestmenge | mindestbestellmenge |
        au moins | quantité minimale | al menos | mínimo | cantidad mínima | pedido mínimo | en az | asgari | en az miktar | على الأقل |
        الحد الأدنى
    """),
    "number": parse_phrases("""
        article number | article no | item number | item no | product code | code | sku | order number | number | no | artikelnummer | artikelnr |
        artikel nr | art nr | art nummer | bestellnummer | bestellnr | nr | référence | réf | code article | numéro | referencia | código | ref |
        ürün kodu | stok kodu | artikelcode | رقم الصنف | رقم المنتج |
        numéro d’article | número de artículo | codice | codice articolo | cod | código do produto | kod | varenummer
    """),
    "tax": parse_phrases("vat | tax | mwst | ust | steuer | tva | iva | kdv | btw | vat rate | moms | dph | aliquota iva"),
    "state": parse_phrases("""
        status | avail | available | availability | stock | in stock | stock level | stock quantity | verfügbar | verfügbarkeit | bestand |
        lagerbestand | lieferbar | en stock | disponible | disponibilité | disponibilidad | existencias | disponibilità | giacenza | voorraad |
        stok | stok miktarı | المخزون | متوفر
    """),
    "discount": parse_phrases("""
        discount | discounts | disc | rebate | reduction | off | rabatt | rabatte | nachlass | preisnachlass | mengenrabatt | remise | rabais |
        ristourne | descuento | dto | dcto | desconto | sconto | korting | iskonto | indirim | rabat | sleva | خصم | الخصم
    """),
    "surcharge": parse_phrases("""
        surcharge | surcharges | zuschlag | aufschlag | aufpreis | mindermengenzuschlag | teuerungszuschlag | supplément | majoration |
        recargo | suplemento | maggiorazione | supplemento | toeslag | dopłata | příplatek
    """),
    "deposit": parse_phrases("""
        deposit | bottle deposit | container deposit | crv | levy | pfand | pfandbetrag | leergut | consigne | éco participation |
        éco contribution | depósito | fianza | cauzione | statiegeld | pant | kaucja | záloha | depozito | التأمين
    """),
}  # fmt: skip
"""Maps the meaning of a column to its possible headings, as `normalize_words` returns them.

unit: the size of one piece; many: the number of pieces in a pack; deposit: what the wholesaler charges in addition to
the price; discount: what is subtracted from a list price; surcharge: what may have to be added to it.
"""

BULK_UNITS: Final = parse_phrases("kg | kilo | kilogramm | l | liter | litre | litros | lt | m")
CONTAINER_WORDS: Final = parse_phrases("""
    sack | sacks | bag | box | case | crate | carton | tub | bucket | kiste | karton | beutel | eimer | kanister | sac | caisse | bidon | saco | caja |
    bolsa | cubo | çuval | kasa | kutu | zak | doos | krat | sacco | cassa
""")
"""Words for containers, which can precede the size of a pack."""
PRICE_QUALIFIERS: Final = frozenset(
    [
        "ht",
        "ttc",
        "netto",
        "net",
        "brutto",
        "ex",
        "excl",
        "exkl",
        "incl",
        "inkl",
        "hors",
        "taxes",
        "vat",
        "btw",
        "mwst",
        "iva",
        "kdv",
        "eur",
        "gbp",
        "usd",
        "chf",
        "zzgl",
        "inc",
    ]
)
"""Words that can accompany the heading of a price: whether it includes tax, and the currency."""
DIVISIBLE_UNITS: Final = BULK_UNITS | parse_phrases("st | stk | stück | pcs | piece | pieces | pc | adet")
"""Units of which people can order a part of a pack, such as 1 kg of 25 kg."""
MEASURE_WORDS: Final = DIVISIBLE_UNITS | parse_phrases(
    "g | gr | gramm | ml | cl | dl | oz | lb | lbs | cm | mm | pkg | fl | flasche | glas | dose | bund | outer | ct | pièces | x"
)
"""Words that can follow the number in a size."""
NET_PRICE_WORDS: Final = parse_phrases("net | netto | ht | ex | ek | neto")
"""Words in the heading of a price without tax."""
NO_WORDS: Final = parse_phrases("x | no | nein | non | hayır | nee | out | لا")
"""Words for "not available" in a column about availability."""
UNAVAILABLE_WORDS: Final = parse_phrases(
    "out of stock | not available | ausverkauft | nicht lieferbar | vergriffen | rupture | agotado | tükendi | niet leverbaar"
)

LINE_TOTAL_WORDS: Final = parse_phrases("""
    total | total price | line total | subtotal | summe | gesamt | gesamtpreis | zusammen | somme | prix total | en tout | en total | importe total |
    totale | totaal | totaalprijs | toplam | المجموع | الإجمالي
""")
"""Headings of a column with the total for all packs of a row, in an order or an invoice."""

_PRICE_WORDS: Final = parse_phrases("""
    price | cost | preis | prix | precio | prezzo | prijs | fiyat | fiyatı | cena | pris | pu | ek | wholesale | listenpreis | katalogpreis |
    sonderpreis | aktionspreis | endpreis
""")
_LIST_PRICE_WORDS: Final = parse_phrases("""
    list | regular | standard | catalogue | catalog | original | full | base | before | listenpreis | katalogpreis | tarif | catalogue | liste |
    tarifa | lista | catálogo | listino | catalogus
""")
"""Words in the heading of a list price, from which a discount has yet to be subtracted."""
_GROSS_PRICE_WORDS: Final = parse_phrases("gross | brutto | brut | bruto | lordo")
"""Words in the heading of a price before the discount, if the table has a discount column.

Otherwise they mean the price with tax.
"""
_FINAL_PRICE_WORDS: Final = parse_phrases("""
    your | our | discounted | discount | special | final | after | ihr | euer | unser | sonderpreis | aktionspreis | endpreis | votre | notre | remisé |
    su | nuestro | descuento | scontato | uw | indirimli
""")
"""Words in the heading of the price that the buyer has to pay."""
_RETAIL_WORDS: Final = parse_phrases("""
    rrp | srp | msrp | retail | uvp | vk | pvp | pvc | empfohlen | empf | verkaufspreis | ladenpreis | consumer | consumentenprijs | adviesprijs | conseillé |
    vente | ttc | venta | consigliato | old | alt | kg | kilo | l | liter | litre | litro | lt
""")
"""Words in the heading of a retail price or a price per kilo."""
_PACK_WORDS: Final = parse_phrases("""
    case | pack | vpe | ve | gebinde | kiste | karton | colis | lot | carton | caja | paquete | bulto | cartone | collo | confezione | colli | doos | koli |
    paket | kutu | outer | box | tray
""")
_PIECE_WORDS: Final = parse_phrases("""
    unit | each | piece | einzel | stück | stk | einheit | unitaire | unité | pièce | unidad | unitario | ud | unità | pezzo | stuk | eenheid | birim | adet |
    pu | pce
""")
_COUNT_WORDS: Final = parse_phrases("""
    qty | quantity | units | pieces | count | anzahl | stück | stückzahl | einheiten | nombre | nb | unités | pièces | uds | unidades | número | pezzi | unità |
    aantal | stuks | adet | adedi | no
""")
_PRODUCT_WORDS: Final = parse_phrases("""
    product | item | article | artikel | produkt | produit | article | producto | artículo | prodotto | articolo | ürün
""")
_DESCRIPTION_WORDS: Final = parse_phrases(
    "name | description | bezeichnung | beschreibung | titel | title | libellé | désignation | nombre | descripción | descrizione | nome | adı"
)


def guess_column_kind(heading: str) -> str | None:
    """Guess what a column of a wholesaler's price list contains, from a heading such as `Trade price`.

    Return `price`, `pack price`, `piece price`, `discount`, `surcharge`, `many` (pieces in a pack, as for `Qty per
    case`) or `name`. None if that is unclear, or if the column has retail prices.
    """
    words = set(normalize_words(split_joined_words(heading)).split())
    packs = words & _PACK_WORDS
    pieces = words & _PIECE_WORDS
    if words & _PRICE_WORDS:
        if words & _RETAIL_WORDS:
            return None
        if packs:
            return "pack price"
        if pieces:
            return "piece price"
        return "price"
    if words & HEADINGS["discount"]:
        return "discount"
    if words & HEADINGS["surcharge"]:
        return "surcharge"
    if packs and words & _COUNT_WORDS:
        return "many"
    return "name" if words <= _PRODUCT_WORDS or (words & _PRODUCT_WORDS and words & _DESCRIPTION_WORDS) else None


def rank_price_heading(heading: str, header: Iterable[str]) -> int:
    """Rank a price column by how likely it has the price to pay, for price lists with several such columns.

    Returns 1 for a price after a discount, -1 for a price before it, and 0 if the heading does not say.

    heading: the heading of the price column.
    header: the headings of all columns.
    """
    words = set(normalize_words(heading).split())
    if words & _LIST_PRICE_WORDS:
        return -1
    if words & _GROSS_PRICE_WORDS and any(HEADINGS["discount"] & set(normalize_words(cell).split()) for cell in header):
        return -1
    return int(bool(words & _FINAL_PRICE_WORDS))
