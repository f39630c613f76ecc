"""Tests with bank statements as banks write them; people and amounts are made up."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.formats.file_formats.accounts.bank_file import mark_payments, read_bank_file
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Payment
from folkmoot_protocol.errors import Malformed
from tests.support.files.workbooks import build_xlsx, xlsx_sheet
from tests.support.harness.table_tests import for_each_row

NOVAK = Payment("2027-05-03", "EUR", 5000, "N. Novák", "flat 07 May")
POWER = Payment("2027-05-14", "EUR", -123450, "Stadtwerke", "power; April")
SPARKASSE = """"Auftragskonto";"Buchungstag";"Valutadatum";"Buchungstext";"Verwendungszweck";"Beguenstigter/Zahlungspflichtiger";"Kontonummer/IBAN";"BIC (SWIFT-Code)";"Betrag";"Waehrung";"Info"
"DE12";"15.05.27";"15.05.27";"KARTENZAHLUNG";"tools";"Baumarkt";"DE1";"X";"-12,00";"EUR";"Umsatz vorgemerkt"
"DE12";"14.05.27";"14.05.27";"LASTSCHRIFT";"power; April";"Stadtwerke";"DE1";"X";"-1.234,50";"EUR";"Umsatz gebucht"
"DE12";"03.05.27";"03.05.27";"GUTSCHRIFT";"flat 07 May";"N. Novák";"DE1";"X";"50,00";"EUR";"Umsatz gebucht"
"""
VOLKSBANK = """Bezeichnung Auftragskonto;IBAN Auftragskonto;Buchungstag;Valutadatum;Name Zahlungsbeteiligter;IBAN Zahlungsbeteiligter;Buchungstext;Verwendungszweck;Betrag;Waehrung;Saldo nach Buchung
Konto;DE12;14.05.2027;14.05.2027;Stadtwerke;DE1;Lastschrift;"power; April";-1234,5;EUR;9580,27
Konto;DE12;03.05.2027;03.05.2027;N. Novák;DE2;Gutschrift;flat 07 May;50;EUR;9580,27
"""
DKB = """"Girokonto";"DE12"
""
"Kontostand vom 20.05.2027:";"9.580,27 €"
""
"Buchungsdatum";"Wertstellung";"Status";"Zahlungspflichtige*r";"Zahlungsempfänger*in";"Verwendungszweck";"Umsatztyp";"IBAN";"Betrag (€)"
"14.05.27";"14.05.27";"Gebucht";"Our house";"Stadtwerke";"power; April";"Ausgang";"DE1";"-1.234,50"
"03.05.27";"03.05.27";"Gebucht";"N. Novák";"Our house";"flat 07 May";"Eingang";"DE2";"50"
"""
OLD_GERMAN = """Buchungstag;Valuta;Empfänger/Zahlungspflichtiger;Verwendungszweck;Währung;Umsatz;
14.05.2027;14.05.2027;Stadtwerke;"power; April";EUR;1.234,50;S
03.05.2027;03.05.2027;N. Novák;flat 07 May;EUR;50,00;H
"""
FRENCH = """Compte courant n° 12345;;;;
Solde au 20/05/2027;1 200,00 €;;;

Date opération;Date valeur;Libellé;Débit;Crédit
14/05/2027;14/05/2027;"Stadtwerke power; April";1 234,50;
03/05/2027;03/05/2027;N. Novák flat 07 May;;50,00
"""
SPANISH = """F. Operativa;Concepto;F. Valor;Importe;Saldo;Referencia 1
14/05/2027;"Stadtwerke power; April";14/05/2027;-1.234,50;100,00;
03/05/2027;N. Novák flat 07 May;03/05/2027;50,00;1.334,50;
"""
TURKISH = """Hesap Hareketleri;;;
Tarih;Açıklama;İşlem Tutarı;Bakiye
14.05.2027;"Stadtwerke power; April";-1.234,50;100,00
03.05.2027;N. Novák flat 07 May;50,00;1.334,50
"""
BRITISH = """Transaction Date,Transaction Type,Sort Code,Account Number,Transaction Description,Debit Amount,Credit Amount,Balance,
14/05/2027,DD,'30-99-50,12345678,Stadtwerke power; April,1234.50,,100.00,
03/05/2027,FPI,'30-99-50,12345678,N. Novák flat 07 May,,50.00,1334.50,
Total,,,,,1234.50,50.00,,
"""
CAMT = """<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.{edition}"><BkToCstmrStmt><Stmt><Id>1</Id>
<Ntry><Amt Ccy="EUR">1234.50</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>{booked}</Sts><BookgDt><Dt>2027-05-14</Dt></BookgDt>
<NtryDtls><TxDtls><RltdPties><Dbtr>{us}</Dbtr><Cdtr>{power}</Cdtr></RltdPties><RmtInf><Ustrd>power; </Ustrd><Ustrd>April</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>
<Ntry><Amt Ccy="EUR">50</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>{booked}</Sts><BookgDt><DtTm>2027-05-03T10:00:00</DtTm></BookgDt>
<NtryDtls><TxDtls><RltdPties><Dbtr>{novak}</Dbtr></RltdPties><RmtInf><Ustrd>flat 07 May</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>
<Ntry><Amt Ccy="EUR">7</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>{pending}</Sts><BookgDt><Dt>2027-05-15</Dt></BookgDt></Ntry>
</Stmt></BkToCstmrStmt></Document>"""
OLD_CAMT = CAMT.format(
    edition="02",
    booked="BOOK",
    pending="PDNG",
    us="<Nm>Our house</Nm>",
    power="<Nm>Stadtwerke</Nm>",
    novak="<Nm>N. Novák</Nm>",
)
NEW_CAMT = CAMT.format(
    edition="08",
    booked="<Cd>BOOK</Cd>",
    pending="<Cd>PDNG</Cd>",
    us="<Pty><Nm>Our house</Nm></Pty>",
    power="<Pty><Nm>Stadtwerke</Nm></Pty>",
    novak="<Pty><Nm>N. Novák</Nm></Pty>",
)
MT940 = """:20:STARTUMS
:25:DE12
:28C:1/1
:60F:C270502EUR15170,95
:61:2705140514D1234,50NMSCNONREF
:86:105?00LASTSCHRIFT?20power; ?21April?32Stadt
werke
:61:270503C50,NTRFNONREF//1
:86:166?00GUTSCHRIFT?20flat 07 May?32N. Novák
:62F:C270514EUR1,00
-
"""

OFX = """OFXHEADER:100
DATA:OFXSGML
CHARSET:1252

<OFX><SIGNONMSGSRSV1><SONRS><LANGUAGE>FRA</SONRS></SIGNONMSGSRSV1><BANKMSGSRSV1><STMTTRNRS><STMTRS>
<CURDEF>EUR
<BANKTRANLIST>
<DTSTART>20270501
<DTEND>20270531
<STMTTRN>
<TRNTYPE>DEBIT
<DTPOSTED>20270514120000[-5:EST]
<TRNAMT>-1234.50
<NAME>Stadtwerke
<MEMO>power; April
</STMTTRN>
<STMTTRN><TRNTYPE>CREDIT</TRNTYPE><DTPOSTED>20270503</DTPOSTED><TRNAMT>50.00</TRNAMT><NAME><![CDATA[N. Novák]]></NAME><MEMO>flat 07 May</MEMO></STMTTRN>
</BANKTRANLIST>
<LEDGERBAL><BALAMT>100.00<DTASOF>20270531</LEDGERBAL>
</STMTRS></STMTTRNRS></BANKMSGSRSV1></OFX>
"""
QIF = """!Account
NOur house
^
!Type:Bank
D14/ 5'27
T-1,234.50
PStadtwerke
Mpower; April
^
D3/5/27
U50.00
T50.00
PN. Novák
Mflat 07 May
Lrent
^
"""


@pytest.mark.parametrize("text", [SPARKASSE, VOLKSBANK, DKB, OLD_GERMAN, OLD_CAMT, NEW_CAMT, MT940, OFX, QIF])
def test_export_files_that_name_the_payer_are_read(text: str) -> None:
    statement = read_bank_file(text.encode(), "EUR")
    assert statement.payments == [POWER, NOVAK]
    assert statement.pending == (text in (SPARKASSE, OLD_CAMT, NEW_CAMT))


@pytest.mark.parametrize(
    ("change", "amounts", "balance"),
    [
        ({}, [-123450, 5000], Balance("2027-05-31", "EUR", 10000)),
        ({"<DTASOF>20270531": "<DTASOF>20270719"}, [-123450, 5000], None),
        ({"<TRNAMT>-": "<TRNAMT>"}, [-123450, 5000], Balance("2027-05-31", "EUR", 10000)),
        ({"<TRNAMT>-1234.50": "<TRNAMT>0.00"}, [5000], Balance("2027-05-31", "EUR", 10000)),
        ({"-1234.50": "-1.234,50", "50.00<": "50,00<"}, [-123450, 5000], Balance("2027-05-31", "EUR", 10000)),
    ],
    ids=["as it should be", "what is there today says nothing of May", "no minus", "nothing was moved", "a comma before cents"],
)  # fmt: skip
def test_nonstandard_ofx_files_are_read(change: dict[str, str], amounts: list[int], balance: Balance | None) -> None:
    text = OFX
    for old, new in change.items():
        assert old in text
        text = text.replace(old, new)
    statement = read_bank_file(text.encode(), "USD")
    assert ([one.amount for one in statement.payments], statement.balance) == (amounts, balance)


def test_ambiguous_qif_dates_offer_both_readings() -> None:
    statement = read_bank_file(b"!Type:Bank\nD1/4'27\nT50.00\nPN. Novak\n^\nD1/5'27\nT-5.00\nPShop\n^\n", "GBP")
    assert [one.payments[0].day for one in statement.choices][:2] == ["2027-04-01", "2027-01-04"]  # or the month first


@pytest.mark.parametrize(
    ("text", "encoding"), [(FRENCH, "cp1252"), (SPANISH, "utf-8"), (TURKISH, "utf-8-sig"), (BRITISH, "utf-16")]
)
def test_single_text_column_becomes_the_name(text: str, encoding: str) -> None:
    assert read_bank_file(text.encode(encoding), "EUR", encoding=encoding).payments == [
        Payment(one.day, "EUR", one.amount, f"{one.who} {one.text}", "") for one in (POWER, NOVAK)
    ]


@pytest.mark.parametrize(
    ("text", "encoding"),
    [
        ('"Datum","Bedrag","Rekening","Naam","Omschrijving"\n"2027-05-14","-1234,50","NL1","Stadtwerke","power; April"\n"2027-05-03","50,00","NL1","N. Novák","flat 07 May"\n', "utf-8"),
        ('Datum;Naam / Omschrijving;Af Bij;Bedrag (EUR);Mededelingen\n20270514;Stadtwerke;Af;1234,50;"power; April"\n20270503;N. Novák;Bij;50,00;flat 07 May\n', "utf-8"),
        ('Datum zaúčtování;Název protiúčtu;Částka;Měna;Zpráva pro příjemce\n14.05.2027;Stadtwerke;-1234,50;EUR;"power; April"\n03.05.2027;N. Novák;50,00;EUR;flat 07 May\n', "cp1250"),
        ('Könyvelés dátuma,Összeg,Devizanem,Partner neve,Közlemény\n2027.05.14.,-1234.50,EUR,Stadtwerke,power; April\n2027.05.03.,50,EUR,N. Novák,flat 07 May\n', "utf-8"),
        ('Data Operazione,Importo,Controparte,Causale\n14/05/2027,"-1.234,50",Stadtwerke,power; April\n03/05/2027,"50,00",N. Novák,flat 07 May\n', "utf-8"),
        (":60F:C270501EUR1,\n:61:270514    D1234,50NTRF\n:86:/EREF/1/NAME/Stadtwerke/REMI/power; April/ISDT/2\n:61:2705030503C50NTRF\n:86:000>20flat 07>21 May>32N. Novák\n", "utf-8"),
        ("{1:F01X}{4:\n:60F:C270501EUR1,\n:61:2705140514D1234,50NOVBNL1\nStadtwerke\n:86:NL1 Stadtwerke\n\npower; April\n:62F:C270514EUR1,\n-}{5:}\n:61:270503C50,N\nN. Novák\n:86:NL2 N. Novák flat 07 May\n:61:270503C0,N\n:86:greetings\n-}{5:}\n", "cp1252"),
        (":60F:C270501EUR1,\n:61:270514D1234,50N\n:86:105?20EREF+NOTPROVIDED?21SVWZ+power; April?22ABWA+X?32Stadtwerke\n:61:270503C50,N\n:86:166?20SVWZ+flat 07 May?32N. Novák\n", "cp1252"),
        (":34F:EURD0,01\n:61:270514D1234,50NTRF\n:86:166^20power; April^32Stadtwerke\n:61:270503C50,NTRF\n:86:166~20flat 07~21 May~32N. Novák\n", "utf-8"),
    ],
    ids=["Dutch", "Dutch, with a column for the sign", "Czech", "Hungarian", "Italian", "MT940 as Dutch banks have it", "whose it is stands below the payment", "parts with names", "what came today"],
)  # fmt: skip
def test_files_of_foreign_banks_are_read(text: str, encoding: str) -> None:
    assert read_bank_file(text.encode(encoding), "CHF" if ":34F:" in text else "EUR", encoding=encoding).payments == [
        POWER,
        NOVAK,
    ]


def test_the_currency_is_read_from_a_column_with_any_heading() -> None:
    assert read_bank_file(b"Date,Amount,Our money\n2027-05-03,5,CZK\n", "EUR").payments[0].unit == "CZK"


def test_the_account_holder_is_not_taken_for_the_payer() -> None:
    text = "Name,Date,Amount,Counterparty name,Description\nOur house,2027-05-03,50.00,N. Novák,flat 07 May\nOur house,2027-05-04,-3,,fee\n"
    payments = read_bank_file(text.encode(), "EUR").payments
    assert (payments[0], payments[1].who) == (NOVAK, "fee")


def test_mt940_payer_is_read_from_the_line_below_the_payment() -> None:
    assert read_bank_file(b":60F:C270501EUR1,\n:61:270230C5,NTRF//1\nN. Novak\n").payments == [
        Payment("2027-02-28", "EUR", 500, "N. Novak", "")
    ]


def test_spreadsheet_from_a_bank_is_read() -> None:
    data = build_xlsx(
        xlsx_sheet([["Cuenta 123"], ["Fecha", "Concepto", "Importe EUR"], ["2027-05-03", "N. Novák", 50.5]])
    )
    assert read_bank_file(data).payments == [Payment("2027-05-03", "EUR", 5050, "N. Novák", "")]


@pytest.mark.parametrize(
    "text",
    [
        "<html><body><p>Our account</p><table><tr><th>Date</th><th>Payee<th>Text<th>Amount</tr>{}</table></body></html>",
        "<?xml version='1.0'?><?mso-application progid='Excel.Sheet'?><Workbook xmlns:ss='x'><Worksheet><Table><Row>"
        "<Cell><Data ss:Type='String'>Date</Data></Cell><Cell><Data>Payee</Data></Cell><Cell><Data>Text</Data></Cell><Cell><Data>Amount</Data></Cell></Row>{}</Table></Worksheet></Workbook>",
    ],
    ids=["a page", "a spreadsheet of 2003"],
)
def test_html_and_xml_tables_named_as_spreadsheets_are_read(text: str) -> None:
    rows = "".join(
        f"<tr><td>{one.day}</td><td>{one.who}</td>\n<td><b>{one.text}</b></td><td>&nbsp;{one.amount / 100:.2f}</td></tr>"
        for one in (POWER, NOVAK)
    )
    if "Workbook" in text:
        rows = rows.replace("<td>", "<Cell><Data>").replace("</td>", "</Data></Cell>").replace("tr>", "Row>")
    assert read_bank_file(text.format(rows).encode(), "EUR").payments == [POWER, NOVAK]


@for_each_row(
    ("direction", "amount", "who", "reason"),
    [
        ("DBIT", -5300, "Ben Okafor", "<Cd>AM04</Cd>"),  # we collected it from him
        ("DBIT", -5300, "Ben Okafor", "<Prtry>914</Prtry>"),
        ("CRDT", 5300, "Mill Street Housing", "<Cd>AC04</Cd>"),  # he sent it to a closed account
    ],
)
def test_returned_payment_names_the_counterparty_and_the_reason(
    direction: str, amount: int, who: str, reason: str
) -> None:
    text = (
        f"<Document><Stmt><Ntry><Amt Ccy='EUR'>53.00</Amt><CdtDbtInd>{direction}</CdtDbtInd><BookgDt><Dt>2026-12-01</Dt></BookgDt>"
        "<NtryDtls><TxDtls><RltdPties><Dbtr><Nm>Ben Okafor</Nm></Dbtr><Cdtr><Nm>Mill Street Housing</Nm></Cdtr></RltdPties>"
        f"<RmtInf><Ustrd>Share, December</Ustrd></RmtInf><RtrInf><Rsn>{reason}</Rsn><AddtlInf>Not</AddtlInf><AddtlInf>possible</AddtlInf></RtrInf>"
        "</TxDtls></NtryDtls></Ntry></Stmt></Document>"
    )
    (payment,) = read_bank_file(text.encode()).payments
    assert payment == Payment("2026-12-01", "EUR", amount, who, "Share, December Not possible")


@for_each_row(
    ("direction", "booked", "original", "amounts"),
    [
        ("DBIT", "56.00", "<Amt Ccy='EUR'>53.00</Amt>", [-5300, -300]),
        ("CRDT", "50.00", "<Amt Ccy='EUR'>53.00</Amt>", [5300, -300]),
        ("DBIT", "53.00", "<Amt Ccy='EUR'>53.00</Amt>", [-5300]),
        ("DBIT", "50.00", "<Amt Ccy='EUR'>53.00</Amt>", [-5000]),  # less than the original: no fee
        ("DBIT", "56.00", "<Amt Ccy='EUR'>0.00</Amt>", [-5600]),
        ("DBIT", "56.00", "<Amt Ccy='CHF'>53.00</Amt>", [-5600]),
    ],
)
def test_fee_for_a_returned_payment_is_a_separate_payment(
    direction: str, booked: str, original: str, amounts: list[int]
) -> None:
    """The member owes only the original amount of a returned payment. The bank's fee is the group's cost."""
    text = (
        f"<Document><Stmt><Ntry><Amt Ccy='EUR'>{booked}</Amt><CdtDbtInd>{direction}</CdtDbtInd><BookgDt><Dt>2026-12-01</Dt></BookgDt>"
        f"<NtryDtls><TxDtls><AmtDtls><InstdAmt>{original}</InstdAmt></AmtDtls><RltdPties><Dbtr><Nm>Ben</Nm></Dbtr><Cdtr><Nm>Ben</Nm></Cdtr></RltdPties>"
        "<RtrInf><Rsn><Cd>AM04</Cd></Rsn></RtrInf></TxDtls></NtryDtls><AddtlNtryInf>Returned</AddtlNtryInf></Ntry></Stmt></Document>"
    )
    statement = read_bank_file(text.encode())
    assert [(one.who, one.amount) for one in statement.payments] == list(
        zip(["Ben", "Returned"], amounts, strict=False)
    )
    # Other formats have the sum that was booked.
    assert [one.amount for one in statement.batches] == ([sum(amounts)] if len(amounts) > 1 else [])


def test_batch_booking_is_split_into_its_payments() -> None:
    """Banks book the contributions of a month that were collected together as one sum.

    If the single payments do not add up to the sum, only the sum is read.
    """
    details = "<TxDtls><Amt Ccy='EUR'>{}</Amt><RltdPties><Dbtr><Nm>{}</Nm></Dbtr></RltdPties></TxDtls>"
    entry = (
        "<Document><Stmt><Ntry><Amt Ccy='EUR'>80.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><BookgDt><Dt>2027-05-03</Dt></BookgDt>"
        f"<NtryDtls>{details.format('50.00', 'Ada')}{details.format('{}', 'Ben')}</NtryDtls></Ntry></Stmt></Document>"
    )
    assert [(payment.who, payment.amount) for payment in read_bank_file(entry.format("30.00").encode()).payments] == [
        ("Ada", 5000),
        ("Ben", 3000),
    ]
    assert [payment.amount for payment in read_bank_file(entry.format("31.00").encode()).payments] == [8000]


@for_each_row(
    ("text", "rule"),
    [
        ("Date,Amount\n2027-04-03,free 5 of 7\n", "bank.amount"),
        ("Date,Amount\n2027-04-03,n/a\n", "bank.amount"),
        ("Date,Amount\nsoon,5.00\n", "bank.day"),
        ("Date,Amount\n2027-04-03,5.005\n2027-04-03,0.50\n", "bank.amount"),
        ("what,ever\n1,2\n", "bank.headings"),
        ("%PDF-1.4", "bank.pdf"),
        ("\n  \n", "file.empty"),
        ("<html><p>Please sign in</html>", "bank.camt"),
        ("<html><p>Please sign in</p></html>", "bank.camt"),
        ("<!DOCTYPE a [<!ENTITY b 'c'>]><Document><Stmt/></Document>", "bank.camt"),
        (OLD_CAMT.replace("2027-05-14", "soon"), "bank.camt"),
        (OLD_CAMT.replace("1234.50", "much"), "bank.camt"),
        (MT940.replace("D1234,50", "X"), "bank.mt940"),
        (MT940.replace(":61:270503", ":61:270231"), "bank.day"),
        (OFX.replace("20270503", "soon"), "bank.day"),
        (OFX.replace("50.00<", "much<"), "bank.amount"),
        ("<OFX><INVSTMTRS><INVPOSLIST></OFX>", "bank.camt"),
    ],
)
def test_unclear_files_are_refused_with_the_reason(text: str, rule: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_bank_file(text.encode(), "EUR")
    assert fault.value.rule == rule


def test_a_file_without_a_currency_is_refused() -> None:
    with pytest.raises(Malformed, match="the currency is missing"):
        read_bank_file(b"Date,Amount\n2027-04-03,5.00\n")


def test_december_booking_with_january_value_date_is_in_the_previous_year() -> None:
    statement = read_bank_file(MT940.replace(":61:270503C", ":61:2701021231C").encode())
    assert statement.payments[1].day == "2026-12-31"


PAYMENTS = st.lists(
    st.builds(Payment, st.sampled_from(["2027-05-01", "2027-05-02", "2027-05-03"]), st.just("EUR"), st.sampled_from([5000, -9000]), st.sampled_from("ab"), st.just("")),
    max_size=12,
)  # fmt: skip


@given(PAYMENTS, st.integers(0, 2), st.integers(0, 2))
def test_overlapping_files_import_each_payment_once(payments: list[Payment], end: int, begin: int) -> None:
    """Exports contain whole days: two files share either all payments of a day or none."""
    days = ["2027-05-01", "2027-05-02", "2027-05-03"]
    first = [one for one in payments if one.day <= days[end]]
    second = [one for one in payments if one.day >= days[begin]]
    by_mark = {mark: one for export in (first, second, first) for one, mark in mark_payments(export)}
    assert Counter(by_mark.values()) == Counter(one for one in payments if one in first or one in second)


@pytest.mark.parametrize("end", [b"", b"\n!Type:Cat\nNFood\n^\n"])
def test_the_last_qif_payment_needs_no_end_mark(end: bytes) -> None:
    data = b"!Type:Bank\nD1/14'27\nT50.00\nPN. Novak\n^\nD1/15'27\nT-5.00\nPShop"
    assert read_bank_file(data + end, "GBP") == read_bank_file(data + b"\n^\n", "GBP")


def test_the_last_qif_payment_can_begin_with_the_name_of_a_month() -> None:
    data = b"!Type:Bank\nDJan 14, 2027\nT50.00\nPN. Novak\n^\nDJan 15, 2027\nT-5.00\nPShop"
    assert [payment.amount for payment in read_bank_file(data, "GBP").payments] == [5000, -500]


@pytest.mark.parametrize(
    ("end", "amounts"),
    [
        (b"DJan 15, 2027\nTGBP -5.00\nPShop", [5000, -500]),
        (b"DFri, Jan 15, 2027\nT-5.00\nPShop", [5000, -500]),
        (b"DJan 15, 2027\nTUS$5.00\nPShop", [5000, 500]),
        (b"DATE: Jan 15, 2027\nTIME: 10:30", [5000]),
        (b"Downloaded today\nT&Cs apply", [5000]),
        (b"Downloaded Jan 15, 2027\nU.S. Bank", [5000]),
        (b"Downloaded Jan 15, 2027\nTotal 50.00", [5000]),
        (b"Date: Jan 15, 2027\nTOTAL 50.00", [5000]),
    ],
)
def test_a_last_qif_payment_is_told_from_remarks_by_its_amount(end: bytes, amounts: list[int]) -> None:
    data = b"!Type:Bank\nDJan 14, 2027\nT50.00\nPN. Novak\n^\n" + end
    assert [payment.amount for payment in read_bank_file(data, "GBP").payments] == amounts


def test_a_remark_after_the_last_qif_payment_is_ignored() -> None:
    data = b"!Type:Bank\nD1/14'27\nT50.00\nPN. Novak\n^\n"
    assert read_bank_file(data + b"Downloaded 1/15/27\nTotal 50.00\n", "GBP") == read_bank_file(data, "GBP")


def test_an_mt940_payment_can_be_booked_on_a_leap_day() -> None:
    (payment,) = read_bank_file(b":60F:C280201EUR1,\n:61:2802290229C5,NTRF\n").payments
    assert payment.day == "2028-02-29"
