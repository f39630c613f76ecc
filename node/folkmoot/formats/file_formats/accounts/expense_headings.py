"""Column headings and words, such as "paid by" and "total", by which importers recognize a spreadsheet of expenses.

Each is listed in several languages.
"""

from typing import Final

from folkmoot.formats.file_formats.spreadsheets.word_matching import parse_phrases

EXPENSE_HEADINGS: Final = {
    "payer": parse_phrases("""
        who paid | paid by | payer | creditor | payer name | who helped | wer hat bezahlt | wer hat gezahlt | bezahlt von | gezahlt von |
        zahler | zahlerin | wer hat geholfen | qui a payé | payé par | payeur | qui a aidé | quién pagó | pagado por | pagó | pagador |
        quién ayudó | kim ödedi | ödeyen | kim yardım etti | من دفع | دفع | الدافع | من ساعد |
        wer bezahlte | betaald door | wie betaalde | wie heeft betaald | pagato da | chi ha pagato | pago por | quem pagou | zapłacone
        przez | kto zapłacił | betalt av | betalt af | kdo zaplatil
    """),
    "person": parse_phrases("""
        who | name | person | member | wer | qui | nom | prénom | personne | quién | nombre | persona | kim | ad | isim | adı | kişi | من |
        الاسم | اسم
    """),
    "amount": parse_phrases("""
        how much | amount | cost | costs | sum | price | total | paid | expense | betrag | wie viel | wieviel | kosten | preis | summe |
        bezahlt | ausgabe | ausgaben | montant | combien | prix | coût | somme | payé | dépense | importe | cuánto | cantidad | coste |
        costo | monto | precio | gasto | tutar | ne kadar | fiyat | miktar | ödenen | harcama | المبلغ | مبلغ | كم | السعر | التكلفة |
        bedrag | importo | prezzo | valor | custo | kwota | belopp | beløp | beløb | částka
    """),
    "whom": parse_phrases("""
        for whom | for | shared by | split between | participants | owers | whom | who was helped | für wen | für | wem | teilnehmer |
        beteiligte | geteilt durch | pour qui | pour | à qui | para quién | para | a quién | participantes | kimin için | kimler için |
        kime | katılanlar | لمن | المشاركون |
        voor wie | voor | per chi | para quem | dla kogo | pro koho
    """),
    "parts": parse_phrases("split amounts | aufgeteilte beträge | geteilte beträge | montants répartis | importes divididos"),
    "weights": parse_phrases("ower weights"),
    "counts": parse_phrases("payer weight"),
    "type": parse_phrases("type | transaction type | bill type | typ | art | tipo | tür"),
    "money": parse_phrases("currency | währung | devise | monnaie | moneda | divisa | para birimi | döviz | العملة | valuta | moeda | waluta | měna"),
    "hours": parse_phrases("hours | hour | time | stunden | std | zeit | heures | temps | horas | tiempo | saat | süre | الساعات | ساعات | الوقت"),
    "balance": parse_phrases("balance | saldo | kontostand | solde | bakiye | الرصيد | رصيد"),
    "owes": parse_phrases("owes | debt | debts | schuldet | schulden | doit | dette | dettes | debe | deuda | borç | borcu | عليه | الدين"),
    "gets": parse_phrases("""
        gets | gets back | is owed | bekommt | bekommt zurück | guthaben | reçoit | récupère | recibe | le deben | alacak | alacağı | له
    """),
    "deleted": parse_phrases("deleted"),
}  # fmt: skip
"""Content of a column -> its headings, as `normalize_words` returns them.

The column `person` names the payer if there is no `payer` column. `counts` is the payer's weight in expenses that
everyone shares, such as 2 for a couple.
"""

TOTAL_WORDS: Final = parse_phrases("""
    total | totals | sum | grand total | total balance | summe | gesamt | gesamtsumme | gesamtbilanz | gesamtsaldo | insgesamt | somme |
    total général | solde total | suma | total general | saldo total | toplam | genel toplam | toplam bakiye | المجموع | مجموع | الإجمالي
""")
"""Words beside the total below a list."""

EVERYBODY_WORDS: Final = parse_phrases("""
    all | everybody | everyone | all of us | alle | wir alle | alle zusammen | tous | tout le monde | nous tous | todos | todas | hepsi |
    herkes | hepimiz | الكل | الجميع | كلنا
""")
"""Words which say that an expense is shared by everyone."""

INCOME_WORDS: Final = parse_phrases(
    "income | einnahme | revenu | rentrée d'argent | ingreso | gelir | دخل | inkomsten | entrata | receita | przychód"
)
"""Words for money that was received, not paid."""

RECIPIENT_HEADINGS: Final = parse_phrases("to | to whom | an | an wen | à qui | a quién | kime | إلى | لمن")
"""Headings of a recipient. Beside a name and an amount, they leave open whether it was paid or is still owed."""
