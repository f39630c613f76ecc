"""Ordinal words for ranks on a ballot in several languages, such as ``first``, ``troisième`` and ``الخيار الثاني``."""

from __future__ import annotations

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

_ORDINALS = (
    "first top premier première erste erster erstes erst primera primero primer prima primo eerste primeira primeiro pierwszy pierwsza "
    "pierwsze första første ensimmäinen první birinci ilk الأول الأولى اول أولى первый первая первое πρώτη első prim",
    "second deuxième seconde zweite zweiter zweites zweit segunda segundo seconda secondo tweede drugi druga drugie andra "
    "anden andre toinen druhý druhá ikinci الثاني الثانية ثاني ثانية второй вторая второе δεύτερη második",
    "third troisième dritte dritter drittes dritt tercera tercero tercer terza terzo derde terceira terceiro trzeci trzecia "
    "trzecie tredje kolmas třetí üçüncü الثالث الثالثة ثالث ثالثة третий третья третье τρίτη harmadik",
    "fourth quatrième vierte vierter viertes viert cuarta cuarto quarta quarto vierde czwarty czwarta czwarte fjärde "
    "fjerde neljäs čtvrtý čtvrtá dördüncü الرابع الرابعة رابع رابعة четвёртый четвёртая τέταρτη negyedik",
    "fifth cinquième fünfte fünfter fünftes fünft quinta quinto vijfde piąty piąta piąte femte viides pátý pátá beşinci "
    "الخامس الخامسة خامس خامسة пятый пятая πέμπτη ötödik",
    "sixth sixième sechste sechster sechstes sechst sexta sexto sesta sesto zesde szósty szósta szóste sjätte sjette altıncı "
    "السادس السادسة سادس سادسة шестой шестая",
    "seventh septième siebte siebter siebtes septima séptimo settima settimo zevende sétima sétimo siódmy siódma sjunde "
    "syvende yedinci السابع السابعة سابع سابعة седьмой седьмая",
    "eighth huitième achte achter achtes octava octavo ottava ottavo achtste oitava oitavo ósmy ósma åttonde ottende "
    "sekizinci الثامن الثامنة ثامن ثامنة восьмой восьмая",
    "ninth neuvième neunte neunter neuntes novena noveno nona nono negende dziewiąty dziewiąta nionde niende dokuzuncu "
    "التاسع التاسعة تاسع تاسعة девятый девятая",
    "tenth dixième zehnte zehnter zehntes décima décimo tiende dziesiąty dziesiąta tionde onuncu العاشر العاشرة عاشر عاشرة "
    "десятый десятая",
)
ORDINALS = {normalize_words(word): number for number, words in enumerate(_ORDINALS, 1) for word in words.split()}
"""Ordinal numbers in words, up to the tenth."""

_CARDINALS = (
    "one i eins un une uno bir واحد",
    "two ii zwei deux dos iki اثنان",
    "three iii drei trois tres üç ثلاثة",
    "four iv vier quatre cuatro dört أربعة",
    "five v fünf cinq cinco beş خمسة",
    "six vi sechs seis altı ستة",
)
CARDINALS = {normalize_words(word): number for number, words in enumerate(_CARDINALS, 1) for word in words.split()}
"""Cardinal numbers in words, which are places after a word such as ``choice``."""

LAST_WORDS = parse_phrases("""
    last | letzte | letzter | letztes | dernier | dernière | última | último | ultima | ultimo | laatste | ostatni | ostatnia | sista |
    sidste | siste | son | sonuncu | الأخير | الأخيرة | последний | последняя
""")
"""Words for the last place, which can be the next place or the least liked option."""

CHOICE_WORDS = parse_phrases("""
    choice | choices | preference | pref | rank | ranking | ranked | place | position | priority | favourite | favorite | pick | selection |
    wahl | wunsch | rang | platz | stelle | präferenz | priorität | stimme | choix | préférence | priorité | opción | preferencia |
    lugar | puesto | posición | prioridad | elección | scelta | preferenza | posto | posizione | keuze | voorkeur | plaats |
    escolha | opção | preferência | wybór | miejsce | val | valg | plats | plads | plass | valinta | sija | volba | pořadí |
    tercih | tercihi | tercihim | seçim | seçimi | sıra | sırası | الخيار | خيار | خياري | الاختيار | اختيار | المرتبة | مرتبة | المركز |
    التفضيل | الأفضلية | выбор | место | επιλογή | választás | 志愿 | 希望 | 选择 | 順位 | 位
""")
"""Words beside which a number is a place: ``2nd choice``, ``Rang 2``, ``Wahl2``."""

FILLER_WORDS = parse_phrases("number | no | my | the | nr | n | mon | ma | num | numéro | número | numara | رقم | r")
"""Words that can be beside a place and have no meaning."""
