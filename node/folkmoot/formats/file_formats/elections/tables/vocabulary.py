"""Multilingual word lists for recognizing the parts of a ballot table, such as a weight column."""

from __future__ import annotations

from folkmoot.formats.file_formats.spreadsheets.word_matching import parse_phrases

WEIGHT_HEADINGS = parse_phrases("""
    weight | weights | wt | gewicht | poids | peso | count | how many | number of ballots | ballots | number of votes | votes |
    anzahl | stimmen | anzahl stimmen | nombre de votes | nombre de voix | voix | cantidad | votos | número de votos | voti |
    stemmen | aantal | ağırlık | oy sayısı | adet | الوزن | وزن | عدد الأصوات | العدد
""")
"""Headings of the column that says how many ballots a row stands for."""

SHARE_HEADINGS = parse_phrases("""
    shares | share | anteil | anteile | stimmanteil | stimmanteile | miteigentumsanteil | miteigentumsanteile | stimmrecht | parts | tantièmes | acciones |
    participaciones | cuota | hisse | hisseler | quote | aandelen | udziały | الأسهم | الحصص
""")
"""Headings of a column with shares, which may or may not determine the weight of votes."""

CANDIDATE_HEADINGS = parse_phrases("""
    candidate | candidates | option | options | kandidat | kandidatin | kandidaten | kandidatur | candidat | candidats |
    candidato | candidatos | candidati | kandidaat | proposal | project | aday | adaylar | seçenek | مرشح | المرشح | المرشحون
""")
"""Headings of a first column that has candidates below it, and not voters."""

PLACE_WORDS = parse_phrases(
    "rank | ranking | round | rang | runde | tour | rango | ronda | sıra | tur | الترتيب | الجولة"
)
"""Words above a column with the places of the candidates in a result."""

TOTAL_HEADINGS = parse_phrases("""
    total | totals | sum | Σ | sums | average | mean | median | grand total | result | results | winner | count | summe |
    gesamt | gesamtsumme | mittelwert | durchschnitt | ergebnis | anzahl | somme | moyenne | résultat | suma | promedio |
    points left | remaining | remaining points | übrig | restpunkte | media | resultado | totale | somma | totaal | gemiddelde | soma | średnia | razem | toplam | ortalama | sonuç |
    responses | respondents | antworten | réponses | respuestas | yanıtlar | الردود |
    المجموع | مجموع | المتوسط | النتيجة
""")
"""Headings of a column that is computed from the others, such as the sum of a voter's points."""

INCOMPLETE_WORDS = parse_phrases("""
    partial | incomplete | not completed | started | in progress | abandoned | disqualified | screened out | survey preview | preview | test | spam |
    teilweise | unvollständig | begonnen | abgebrochen | partiel | partielle | incomplet | incomplète | commencé | abandonné | parcial | incompleto |
    incompleta | parziale | onvolledig | gedeeltelijk | eksik | yarım | kısmi | غير مكتمل | جزئي
""")
"""Words with which survey programs mark answers that do not count, such as incomplete ones."""

OTHER_HEADINGS = parse_phrases("""
    other | other please specify | others | comment | comments | sonstiges | andere | anderes | kommentar | autre | autres | commentaire |
    otro | otra | otros | comentario | diğer | yorum | أخرى | غير ذلك | تعليق | altro | anders | outro | outra | inne | annat | andet
""")
"""Names of the field below the candidates in which voters can write anything."""

ANONYMOUS_WORDS = parse_phrases("anonymous | anonym | anonyme | anónimo | anoniem | anonim | مجهول")
"""Words that Microsoft Forms writes in place of every voter's name if a form does not ask for names."""
