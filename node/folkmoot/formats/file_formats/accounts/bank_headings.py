"""Column headings and other words in the files of banks in many countries."""

import re
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

COLUMN_HEADINGS: Final = {
    "day": parse_phrases("""
        date | 交易时间 | 交易日期 | 日期 | 日付 | дата | дата операции | data inregistrarii | transaction date | booking date | completed date | posting date | buchungstag | buchungsdatum | datum | buchung |
        date opération | date de l'opération | date d'opération | date de comptabilisation | date comptable | fecha | fecha operación |
        fecha de la operación | fecha operativa | f operativa | fecha contable | f contable | tarih | işlem tarihi | tarih saat |
        date processed | created | booking day | boekdatum | datum verrichting | boekingsdatum | transactiedatum | data | data operazione | data contabile |
        data registrazione | data movimento | data mov | data do movimento | data operacji | data księgowania | data transakcji |
        datum zaúčtování | datum transakce | dátum | könyvelés dátuma | könyvelési dátum | tranzakció dátuma | bokföringsdag |
        bokföringsdatum | bokføringsdato | dato | bogføringsdato | kirjauspäivä | datum provedení | wann | when | quand | cuándo | ne zaman |
        kuupäev | ημερομηνία | ημ νία |
        datum izvršenja | datum knjiženja | датум | датум књижења | datë | dags | dagsetning | dată | data tranzactiei | data lançamento | data da
        transação | dată tranzacție | дата і час операції | дата i час операції | дата транзакції | дата проводки | תאריך | التاريخ | تاريخ العملية
        | تاريخ المعاملة | تاريخ الحركة | تاریخ | tanggal | tanggal transaksi | tarikh | tarikh transaksi | ngày | ngày giao dịch | วันที่ |
        วันที่ทำรายการ | 거래일시 | 거래일자 | 거래일 | 取引日 | 年月日 | お取引日 | ご利用日 | 交易日 | 交易時間 | 記帳日 | 记账日期 | 入账日期 | tran date | trans date | txn date | post
        date | posted date | posted transactions date | date posted | completion time | date de transaction | date transaction
    """),
    "amount": parse_phrases("""
        amount | soll haben | credit debit | debit credit | credit debit amount | debit credit amount | 金额 | 金額 | value | total amount | net | netto | brutto | gross | umsatz in eur | transaction amount | suma | summa | määrä | сумма | сумма операции | betrag | umsatz | betrag in eur | montant | montant de l'opération | importe | cantidad | importe eur | tutar |
        işlem tutarı | miktar | buchungsbetrag | bedrag | importo | montante | valor | kwota | kwota operacji | kwota transakcji | částka |
        zaúčtovaná částka | částka v měně účtu | ποσό | objem | összeg | tranzakció összege | belopp | beløb | beløp |
        iznos | износ | сума | сума операції | сума транзакції | znesek | shuma | monto | upphæð | סכום | المبلغ | مبلغ | قيمة العملية | jumlah |
        nominal | amaun | số tiền | จำนวนเงิน | 거래금액 | 금액 | 交易金额 | 交易金額 | 入出金 | ご利用金額 | txn amount | amt | sumă
    """),
    "out": parse_phrases("""
        suma debit | 支払い金額 | 支払金額 | 出金 |
        paid out | money out | debit | debit amount | withdrawal | withdrawals | soll | lastschrift | ausgang | débit | débit euros |
        outflow | belastung | belastungen | egresos | retiros | withdrawal amt | withdrawal amount | charges | ausgaben | ausgabe | dépenses | sorties | uttag | terhelés | obciążenia | obciążenie | addebito | saídas | expenses | expense | spent | debits | расход | soll eur | checks | payments |
        raus | sortie | salida | çıkan | went | χρέωση | cargo | cargos | debe | gasto | gastos | borç | giden | debet | dare | uscite | addebiti | débito | ut fra konto | ut |
        af | isplata | isplate | breme | na teret | на терет | duguje | dugovanje | дугује | дебит | дебет | дт | dr | debits | debit amt | debit amt |
        withdrawn | withdrawals amount | debet | pengeluaran | keluar | monto cargo | retiro | расход в валюте счета | витрата | витрати | видаток | списание | списано |
        úttekt | debitim | חובה | בחובה | مدين | المدين | سحب | السحب | المسحوبات | بدهکار | برداشت | ghi nợ | số tiền ghi nợ | ถอน | ถอนเงิน | 출금액
        | 출금 | 찾으신금액 | 支出金額 | 支出金额 | 支出 | 提款 | お引出し | お引き出し | 引出金額 | 出金額 | 記帳支出 | 记账金额 支出
    """),
    "in": parse_phrases("""
        suma credit | 預かり金額 | お預り金額 | 入金 |
        paid in | money in | credit | credit amount | deposit | deposits | haben | gutschrift | eingang | crédit | crédit euros |
        inflow | gutschriften | depósitos | deposit amt | deposit amount | credits | einnahmen | einnahme | recettes | entrées | insättning | jóváírás | uznania | uznanie | accredito | entradas | income | received | приход |
        rein | entrée | entrada | giren | came | πίστωση | abono | abonos | haber | ingreso | ingresos | alacak | gelen | avere | entrate | accrediti | crédito | inn på konto | inn |
        bij | uplata | uplate | dobro | u korist | у корист | potražuje | potraživanje | потражује | кредит | кт | cr | credit amt | deposits amount |
        kredit | pemasukan | masuk | monto abono | depósito | приход в валюте счета | надходження | поступление | зачисление | зачислено | innborgun | kreditim | זכות |
        בזכות | دائن | الدائن | إيداع | الإيداع | الإيداعات | بستانکار | واریز | ghi có | số tiền ghi có | ฝาก | ฝากเงิน | 입금액 | 입금 | 맡기신금액 | 存入金額 |
        存入金额 | 收入 | 存款 | 收入金额 | お預入れ | お預け入れ | 預入金額 | 入金額 | 记账金额 收入
    """),
    "fee": parse_phrases("fee | fees | gebühr | gebuehr | gebühren | total fees | frais | comisión | komisyon | amount fee | fremde gebühren | provize"),
    "after": parse_phrases("""
        balance | saldo | saldo nach buchung | running balance | account balance | kontostand | guthaben | solde | bakiye | saldo na trn |
        bokfört saldo | stan konta | saldo po operacji | disponible | egyenleg | zůstatek | accountbalance | endsaldo | balance after |
        balance gbp | jääk | likutis | atlikums | resulting balance | saldo disponibile | saldo contabile |
        stanje | стање | салдо | остаток | остаток после операции | залишок | залишок після операції | staða | sold | sold contabil | gjendja | bal
        | baki | baki akhir | יתרה | היתרה | הרצת יתרה | الرصيد | رصيد | مانده | số dư | ยอดคงเหลือ | คงเหลือ | 잔액 | 거래후잔액 | 거래 후 잔액 | 余额 | 账户余额 |
        餘額 | 結餘 | 残高 | 取引後残高 | 差引残高
    """),
    "before": parse_phrases("""
        opening balance | open balance | opening | anfangssaldo | alter kontostand | alter saldo | startsaldo | beginsaldo | previous balance | ancien solde |
        solde initial | saldo inicial | saldo iniziale | saldo anterior | saldo początkowe | počáteční zůstatek | likutis pradžiai | algsaldo |
        sākuma atlikums | nyitó egyenleg | ingående saldo | devir bakiyesi | start balance | beginning balance | vorheriger saldo |
        početno stanje | začetno stanje | почетно стање | начално салдо | входящий остаток | вхідний залишок | sold inițial | الرصيد الافتتاحي |
        saldo awal | יתרת פתיחה | 期初余额 | 前期繰越
    """),
    "after all": parse_phrases("""
        closing balance | close balance | closing | endsaldo | neuer kontostand | neuer saldo | schlusssaldo | eindsaldo | new balance | nouveau solde |
        solde final | saldo final | saldo finale | saldo actual | saldo końcowe | konečný zůstatek | likutis pabaigai | lõppsaldo |
        beigu atlikums | záró egyenleg | utgående saldo | ending balance | letzter kontostand |
        završno stanje | končno stanje | novo stanje | завршно стање | крайно салдо | исходящий остаток | вихідний залишок | sold final | الرصيد
        الختامي | saldo akhir | יתרת סגירה | 期末余额 | 次期繰越
    """),
    "money": parse_phrases("currency | währung | waehrung | devise | divisa | moneda | para birimi | döviz | döviz cinsi | buchungswährung | munt | waluta | měna | měna účtu | devizanem | tranzakció devizaneme | valutakod | valuta | валута | валюта | monedă | mynt | מטבע | العملة | mata uang | loại tiền | 통화 | 通貨 | 币种 | 幣別 | posted currency"),
    "who": parse_phrases("""
        payee | counter party | counterparty | beneficiary | beneficiary payer | gavėjas | saaja maksja | partner name | beguenstigter zahlungspflichtiger |
        begünstigter zahlungspflichtiger | begünstigter auftraggeber | nume denumire ordonator beneficiar | 交易对方 | контрагент | name zahlungsbeteiligter | auftraggeber empfänger | auftraggeber begünstigter |
        empfänger zahlungspflichtiger | empfänger auftraggeber | empfänger | auftraggeber | tiers | bénéficiaire | émetteur |
        nom du tiers | beneficiario | ordenante | ordenante beneficiario | beneficiario ordenante | alıcı gönderen | gönderen alıcı |
        karşı taraf | gönderen | counterparty name | counteraccount name | naam tegenpartij | naam van de tegenpartij | naam tegenpartij bevat | naam omschrijving | tegenpartij | handelaar |
        controparte | kontrahent | nazwa kontrahenta | dane kontrahenta | nadawca odbiorca | název protiúčtu | název protistrany |
        partner neve | partner név | saaja | saaja maksaja | názov protiúčtu | sender receiver name | ellenoldali név | partnername |
        mokėtojo arba gavėjo pavadinimas |
        naziv prejemnika plačnika | naziv primatelja platitelja | primatelj platitelj | platitelj primatelj | име на контрагент | наредител
        получател | получател наредител | плательщик получатель | отримувач платник | המוטב | لصالح | المستفيد | اسم المستفيد | 보낸분 받는분 | 의뢰인 수취인 |
        의뢰인 | 거래처 | 对方户名 | 对方名称 | 對方戶名 | 收付款人 | pengirim penerima
    """),
    "called": parse_phrases("name | naam"),
    "payer": parse_phrases("zahlungspflichtige r | zahlungspflichtiger | debtor | débiteur | payer name | ordinante | nadawca"),
    "payee": parse_phrases("zahlungsempfänger in | zahlungsempfänger | creditor | créancier | payee name | odbiorca"),
    "text": parse_phrases("""
        description | transaction description | details | memo | narrative | reference | payment reference | verwendungszweck |
        libellé | libellé de l'opération | libellé opération | libellé simplifié | concepto | descripción | observaciones | açıklama |
        işlem açıklaması | transaktionsbeschreibung | omschrijving | omschrijving 1 | mededelingen | vrije mededeling | toelichting | descrizione |
        descrizione operazione | causale | descrição | opis operacji | tytuł | opis | zpráva pro příjemce | zpráva | közlemény |
        beskrivning | beskrivelse | tekst | forklaring | who | wer | qui | quién | kim | text | texte | texto | testo | metin | what | was |
        quoi | qué | ne |
        narration | particulars | remarks | transaction remarks | narrative | transaction particulars | opis plaćanja | opis transakcije | svrha |
        svrha plaćanja | namen | сврха | опис | основание | описание | описание операции | назначение платежа | призначення платежу | опис операції
        | деталі операції | детали | descriere | detalii tranzactie | përshkrimi | skýring | texti | תיאור | פרטים | הפעולה | תיאור התנועה | البيان
        | الوصف | التفاصيل | شرح | keterangan | uraian | butiran | mô tả | nội dung | diễn giải | รายละเอียด | รายการ | 적요 | 내용 | 거래내용 | 摘要 | 附言 |
        备注 | 備註 | お取り扱い内容 | 入出金内容 | 入出金先内容 | 取引内容 | 摘要内容 | histórico | lançamento | glosa | detalle | movimiento
    """),
    "more": parse_phrases("buchungstext | type | transaction type | informations complémentaires | référence | movimiento | más datos | notes"),
    "state": parse_phrases("""
        info | status | state | statut | estado | durum | stato | stav | stan | tila | transaction status | payment status | buchungsstatus |
        umsatzstatus | transaktionsstatus | zahlungsstatus | statut de l'opération | işlem durumu | booking status
    """),
}  # fmt: skip
"""Content of a column -> its headings, as `normalize_words` returns them.

The content `called` is the name of the other side, or of the account's owner if another column names the other side.
"""

OUTGOING_WORDS: Final = parse_phrases("""
    s | soll | d | dr | debit | dbit | dbt | débit | debe | borç | b | af | debet | outflow | lastschrift | belastung | db | uit | minus | out |
    ausgabe | ausgang | zahlungsausgang | dépense | gasto | saída | uscita | gider | wydatek | výdaj | utgift | udgift | kiadás | outgoing | sent | money out |
    paid out | 支出 | went | odchozí | χ | χρέωση | addebito | dare | obciążenie | terhelés | expense | withdrawal | расход |
    дебет | дебит | дт | isplata | breme | na teret | مدين | سحب | חובה | ghi nợ | ถอน | 출금 | 出金 | 提款 | списание | покупка | оплата | видаток
""") | {"-"}
INCOMING_WORDS: Final = parse_phrases("""
    h | haben | c | cr | credit | crdt | crédit | haber | alacak | a | bij | credito | inflow | gutschrift | kr | plus | in | came | accredito |
    einnahme | eingang | zahlungseingang | recette | ingreso | entrada | entrata | gelir | wpływ | příjem | inkomst | indtægt | inntekt | bevétel | incoming |
    received | money in | paid in | 收入 | příchozí | π | πίστωση | avere | uznanie | jóváírás | income | deposit | приход |
    kredit | кредит | кт | uplata | dobro | u korist | دائن | إيداع | זכות | ghi có | ฝาก | 입금 | 入金 | 存入 | поступление | пополнение | надходження
""") | {"+"}
"""Words beside an amount without a sign that show its direction.

K means incoming in the Baltics, and is recognized by the D in other rows.
"""

BOOKING_DATE_HEADINGS: Final = parse_phrases("""
    booking date | booked date | posted date | posting date | date posted | completed date | buchungstag | buchungsdatum |
    date de comptabilisation | date comptable | fecha contable | f contable | data contabile | data registrazione | data księgowania |
    datum zaúčtování | könyvelés dátuma | könyvelési dátum | bokföringsdag | bokföringsdatum | bokføringsdato | bogføringsdato |
    kirjauspäivä | boekdatum | boekingsdatum
""")
"""Headings of the day on which the bank booked a payment. A cell below them is empty until then."""

BALANCE_WORDS: Final = ("balance", "saldo", "solde", "kontostand", "bakiye")
"""Parts of the heading of a column with balances, such as `RunningBalance` and `Boeksaldo`."""

CURRENCY_WORDS: Final = parse_phrases(
    "euro | euros | euroa | eur | dollars | francs | franken | pounds | lira | kr | kronor | kroner"
)
"""Currency names that can follow a heading, such as `Addebiti (euro)`."""

ACCOUNT_WORDS: Final = parse_phrases("""
    girokonto | compte courant | compte chèques | compte de chèques | conto corrente | cuenta corriente | conta à ordem | conta corrente | vadesiz hesap |
    current account | checking account | chequing | betaalrekening | zichtrekening | compte à vue | ccp | numéro compte
""")
"""Names of bank accounts that are not card accounts."""
FOREIGN_AMOUNT_WORDS: Final = parse_phrases("""
    original | originalbetrag | ursprungsbetrag | foreign | fremdwährung | fremdwährungsbetrag | local | origine | origen | originale | originele
""")
"""Headings of the amount in the currency of the country where a card was used."""
CARD_NUMBER_HEADINGS: Final = parse_phrases("""
    card number | card no | cardid | kartennummer | karte | kaartnummer | numéro de carte | numero carta | número de tarjeta | tarjeta | kortnummer |
    kart no | kart numarası
""")

TRANSFER_WORDS: Final = parse_phrases("""
    transfer | transfers | transf | trf | tfr | überweisung | ueberweisung | gutschrift | dauerauftrag | lastschrift | virement | virements | prélèvement | transferencia |
    transferencias | transferência | ted | bonifico | przelew | overboeking | sepa | havale | neft | imps | rtgs | giro | bankgiro |
    zelle | ach | e transfer | payid | osko | bacs | faster payment | direct credit | direct debit | bill payment | automatic payment | standing order |
    salary | перевод | переказ | превод | převod | prevod | átutalás | tilisiirto | överföring | overføring | overførsel | millifærsla | μεταφορά | έμβασμα | تحويل | حوالة | העברה | 振込 | 转账 |
    轉帳 | 이체 | โอนเงิน | chuyển khoản
""")
"""Words for transfers between accounts. They do not occur in purchases with a card."""

CARD_WORDS: Final = parse_phrases("""
    credit card | card member | kreditkarte | kreditkartenumsätze | carte de crédit | tarjeta de crédito | kredi kartı | creditcard |
    carta di credito | kreditkort | minimum payment | credit limit | karteninhaber | cardholder | card holder | purchased by |
    titulaire de la carte | titular de la tarjeta | kart sahibi | payment received thank you | payment thank you | erhalten besten dank | zahlung erhalten besten dank
""")

AMBIGUOUS_TOTAL_WORDS: Final = parse_phrases("""
    turnover | apyvarta | apgrozījums | käive | total | totals | sum | summe | gesamt | suma | toplam | balance | übertrag | saldo |
    totaal | totale | totais | totales | totalt | yhteensä | razem | celkem | összesen | ukupno | skupaj | итого | всего | общо | укупно | разом | σύνολο | סה כ | סך הכל | الإجمالي | المجموع | total general | jumlah | 합계 | 合计 | 合計 | 總計
""")
"""Words for totals that can also be a name: `Total` sells petrol."""
NON_PAYMENT_WORDS: Final = (
    COLUMN_HEADINGS["before"]
    | COLUMN_HEADINGS["after all"]
    | AMBIGUOUS_TOTAL_WORDS
    | parse_phrases("""
    gesamtumsatz | total général | balance brought forward | balance carried forward | saldovortrag | closing ledger balance
""")
)
"""Words in rows that are not payments."""

PENDING_WORDS: Final = parse_phrases("""
    pending | umsatz vorgemerkt | vorgemerkt | en attente | à venir | pendiente | beklemede | provizyon | reverted | declined | cancelled | canceled |
    failed | rejected | refused | denied | on hold | processing | in progress | ausstehend | abgelehnt | fehlgeschlagen | in bearbeitung | refusé |
    refusée | annulé | annulée | échoué | en cours | rechazado | rechazada | cancelado | anulado | en proceso | in sospeso | rifiutato | annullato |
    non contabilizzato | in behandeling | geweigerd | geannuleerd | reddedildi | iptal | iptal edildi | başarısız | oczekująca | odrzucona |
    anulowana | čeká | zamítnuto | zrušeno | hylätty | avvist | avvisad | afvist | recusado | recusada | pendente | cancelada
""")
"""Words for payments that are not booked yet, or never will be.

Pending ones appear again when they are booked, with another day or text.
"""

_PAYER: Final = parse_phrases("""
    payer | sender | from | auftraggeber | zahlungspflichtiger | zahler | absender | emetteur | ordenante | remitente | ordinante | mittente |
    gönderen | nadawca | plátce | odesílatel | maksaja | avsändare | avsender | afsender | opdrachtgever | ordenante | remetente | platnik | debtor
""")
_PAYEE: Final = parse_phrases("""
    payee | beneficiary | recipient | receiver | empfänger | empfaenger | begünstigter | beguenstigter | zahlungsempfänger | bénéficiaire |
    destinataire | beneficiario | destinatario | beneficiário | destinatário | alıcı | odbiorca | příjemce | saaja | mottagare | mottaker | modtager |
    begunstigde | ontvanger | creditor | kedvezményezett | prijemca
""")
_COUNTERPARTY: Final = parse_phrases("""
    partner | counterparty | contraparte | controparte | contrepartie | tegenpartij | tegenrekeninghouder | zahlungspartner | zahlungsbeteiligter |
    kontrahent | kontrahenta | protistrana | protistrany | protiúčtu | vastapuoli | motpart | modpart | gegenpartei | ellenoldali | counteraccount
""")
_NOT_A_NAME: Final = parse_phrases("""
    account | acct | konto | kontonummer | kontonr | kto | iban | bic | swift | blz | bankleitzahl | number | nummer | nr | no | num | numero | número | numéro | compte |
    cuenta | conto | conta | rekening | rekeningnummer | hesap | konta | rachunek | rachunku | číslo | address | adresse | adres | anschrift | email | mail |
    code | country | land | bank | banque | banco | banca | banka | ref | reference | referenz | referencia | id | currency | date | street | city | ort | plz |
    type | typ | art | message | memo | note | notes | text | amount | betrag | category | zpráva | tilinumero | konto nr | viesti | description
""")


_AMOUNT_NOUNS: Final = parse_phrases("""
    amount | betrag | montant | importe | importo | bedrag | kwota | částka | tutar | tutarı | belopp | beløp | beløb | montante | összeg | suma | umsatz | summa
""")
_AMOUNT_QUALIFIERS: Final = parse_phrases("""
    transaction | booked | total | buchung | buchungs | gebuchter | transaktion | transaktions | opération | de | l | la | du | en | euro | euros | operación |
    movimiento | operazione | movimento | operação | verrichting | transactie | operacji | transakcji | operace | işlem | tranzakció
""")


def is_amount_heading(heading: str) -> bool:
    """Return whether a column heading in a bank's file means "amount", such as `montant opération`.

    It has to consist of a word for "amount" and common qualifiers. This finds headings that `COLUMN_HEADINGS` lacks.
    """
    words = set(heading.split())
    return bool(words & _AMOUNT_NOUNS) and words <= _AMOUNT_NOUNS | _AMOUNT_QUALIFIERS


def find_side(heading: str) -> str | None:
    """Guess from a column's heading, such as `Counterparty name`, whose names the column contains.

    Return `payer`, `payee`, `who` for the counterparty in either direction, or None if the heading is not about names.
    """
    words = {word.removesuffix("name") or word for word in normalize_words(heading).split()}
    if words & _NOT_A_NAME:
        return None
    payer = words & _PAYER
    payee = words & _PAYEE
    if words & _COUNTERPARTY or (payer and payee):
        return "who"
    if payer:
        return "payer"
    if payee:
        return "payee"
    return None


_STATUS_WORDS: Final = parse_phrases("statut | estado | stato | durum | durumu | stav")


def is_status_heading(heading: str) -> bool:
    """Return whether a column's heading, such as `Counterparty Status` or `Buchungsstatus`, announces statuses."""
    return any(word.endswith("status") or word in _STATUS_WORDS for word in normalize_words(heading).split())


_BALANCE_NOUNS: Final = parse_phrases("""
    saldo | solde | balance | kontostand | tagessaldo | anfangssaldo | endsaldo | schlusssaldo | bakiye | bakiyesi | zůstatek | egyenleg | kontosaldo
""")
_BALANCE_QUALIFIERS: Final = parse_phrases("""
    anterior | do | del | da | dia | día | total | totale | disponível | disponible | final | finale | inicial | initial | iniziale | actual | atual | attuale | em |
    conta | cuenta | conto | compte | contabile | contábil | précédent | créditeur | débiteur | au | du | de | en | vom | zum | am | per | alter | neuer | letzter |
    konto | brought | carried | forward | opening | closing | previous | ending | beginning | start | end | of | the | day | as | on | devreden | önceki | gün | sonu
""")
_SPACED_WORD: Final = re.compile(r"\b(?:\w ){3,}\w\b")


def is_balance(text: str) -> bool:
    """Return whether a cell marks its row as a balance, such as `Saldo anterior` or `S A L D O`.

    `Solde facture 7` is a payment.
    """
    words = {
        word for word in _SPACED_WORD.sub(lambda match: match[0].replace(" ", ""), text).split() if not word.isdecimal()
    }
    return bool(words & _BALANCE_NOUNS) and words <= _BALANCE_NOUNS | _BALANCE_QUALIFIERS
