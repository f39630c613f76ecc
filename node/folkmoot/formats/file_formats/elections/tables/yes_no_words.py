"""Recognize the cells in a table of votes that are not candidates' names, such as ``yes``, ``no`` or ``skipped``."""

from __future__ import annotations

import re
from enum import Enum
from functools import lru_cache

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases


class Tick(Enum):
    """A voter's answer to one option of a poll: yes (a ticked box), no, or maybe ("if need be")."""

    YES = 2
    MAYBE = 1
    NO = 0


_TICK_SYMBOLS = (
    dict.fromkeys("✓✔☑☒✅🗸🗹👍➕🟢○◯⭕◎+", Tick.YES)
    | dict.fromkeys("❔❓?△▲🤷~≈🟡", Tick.MAYBE)
    | dict.fromkeys("✗✘✕✖❌❎🗙🗴👎➖🚫⛔🔴×☐⬜", Tick.NO)
)
_SYMBOL_MODIFIERS = re.compile("[\ufe0e\ufe0f\U0001f3fb-\U0001f3ff]")
"""Characters that only determine how a symbol is drawn: in colour, or with one of five skin tones."""

_TICK_WORDS = (
    dict.fromkeys(
        parse_phrases("""
    yes | y | x | true | ja | j | oui | sí | sim | tak | wahr | vrai | verdadero | vero | waar | verdadeiro | checked | ticked |
    selected | approve | approved | support | ok | okay | evet | e | doğru | نعم | موافق | صحيح | kyllä | ano | да | так | ναι | igen |
    はい | 是 | 有空
"""),
        Tick.YES,
    )
    | dict.fromkeys(
        parse_phrases("""
    maybe | perhaps | possibly | if need be | ifneedbe | if needed | if necessary | if I must | under reserve | with reservations |
    yes with reservations | tentative | vielleicht | unter Vorbehalt | falls erforderlich | falls nötig | wenn nötig |
    wenn es sein muss | notfalls | zur Not | peut-être | si nécessaire | en cas de besoin | au besoin | si besoin | sous réserve |
    quizás | quizá | tal vez | a lo mejor | si es necesario | en caso de ser necesario | si hace falta | belki | gerekirse |
    mecbur kalırsam | ربما | إذا لزم الأمر | عند الحاجة | عند الضرورة | إذا لزم | forse | se necessario | misschien |
    indien nodig | optioneel | als het moet | talvez | se necessário | se for necessário | może | być może | w razie potrzeby |
    kanske | om det behövs | måske | hvis behov | kanskje | om nødvendig | ehkä | tarvittaessa | možná | pokud je to nutné |
    возможно | может быть | если потребуется | ίσως | talán | ha szükséges | możliwe | たぶん | 可能 | 也許 | 如果需要 | potser | si és necessari
"""),
        Tick.MAYBE,
    )
    | dict.fromkeys(
        parse_phrases("""
    no | n | false | nein | non | não | nie | nee | nej | nei | falsch | faux | falso | unchecked | disapprove | against | reject |
    not selected | not checked | hayır | h | yanlış | لا | غير موافق | خطأ | ei | ne | нет | ні | όχι | nem | いいえ | 否
"""),
        Tick.NO,
    )
)

_BLANK_CELLS = frozenset(
    ("", "-", "–", "—", "--", "---", ".", "…", "...", "n/a", "N/A", "#N/A", "<NA>", "nan", "NaN", "null", "NULL")
)
"""Texts that mean an empty cell. Upper and lower case matter, since Nan and Null are names."""
_OVERVOTE_WORDS = parse_phrases("""
    nul | nulle | null vote | overvote | over vote | overvoted | too many | invalid | spoiled | spoilt | ungültig | vote nul | bulletin nul | voto nulo | nulo |
    scheda nulla | ongeldig | geçersiz | geçersiz oy | باطل | ملغى | głos nieważny | ogiltig
""")
_NO_OPINION_WORDS = parse_phrases("""
    no opinion | don't know | do not know | I don't know | no idea | not sure | keine Meinung | weiß nicht | ich weiß nicht | weiss nicht |
    keine Ahnung | sans opinion | sans avis | pas d'avis | aucune idée | ne sait pas | je ne sais pas | sin opinión | no sabe | no sé | ni idea |
    fikrim yok | hiç fikrim yok | bilmiyorum | لا رأي | لا أعرف | لا فكرة | nessuna opinione | non so | geen mening | weet niet | sem opinião | não sei |
    nie wiem | vet ej | ved ikke | vet ikke | en osaa sanoa | nevím | не знаю
""")
_NO_CHOICE_WORDS = (
    _OVERVOTE_WORDS
    | _NO_OPINION_WORDS
    | parse_phrases("""
    undervote | under vote | undervoted | skipped | not ranked | unranked | no vote | not voted | did not vote | no choice |
    no selection | none selected | no preference | no opinion | no answer | not answered | unanswered | no response | not applicable |
    blank | leer | vide | boş | فارغ | blank vote | blank ballot | left blank | empty | abstain | abstained | abstention | I abstain | don't know | do not know | I don't know |
    no idea | absent | away | not present | not there | keine Ahnung | abwesend | nicht da | aucune idée | absente | ni idea | ausente |
    katılmadı | hiç fikrim yok | غائب | لا فكرة | don't care | I don't care | don't mind | I don't mind | all the same to me | egal | mir egal | ist mir egal | peu importe |
    ça m'est égal | me da igual | da igual | fark etmez | لا يهم | لا فرق | enthaltung | ich enthalte mich | enthalten | keine Angabe | k. A. | keine Antwort | keine Wahl | keine Auswahl |
    keine Präferenz | keine Stimme | keine Meinung | nicht beantwortet | nicht gewählt | weiß nicht | ich weiß nicht | weiss nicht | leere Stimme |
    abstenu | je m'abstiens | sans réponse | pas de réponse | sans opinion | sans avis | pas d'avis | ne se prononce pas | NSPP | vote blanc |
    bulletin blanc | aucun choix | aucune préférence | sans préférence | pas de préférence | non classé | ne sait pas | je ne sais pas |
    abstención | me abstengo | en blanco | voto en blanco | sin respuesta | no responde | no contesta | NS/NC | sin preferencia |
    ninguna preferencia | sin elección | no sabe | no sé | çekimser | boş oy | cevap yok | yanıt yok | tercih yok | seçim yok | fikrim yok |
    bilmiyorum | oy vermedi | kararsız | امتناع | ممتنع | امتنع | لا تفضيل | بدون تفضيل | بلا إجابة | بدون إجابة | لا إجابة | لا رأي | لا أعرف |
    بدون اختيار | ورقة بيضاء | astensione | astenuto | mi astengo | scheda bianca | nessuna preferenza | nessuna risposta | non so |
    onthouding | geen voorkeur | geen antwoord | geen keuze | geen mening | niet beantwoord | weet niet | abstenção | em branco |
    voto em branco | sem resposta | sem preferência | nenhuma preferência | não sei | wstrzymuję się | brak odpowiedzi |
    brak preferencji | bez preferencji | nie wiem | avstår | blank röst | inget svar | ingen preferens | vet ej | blank stemme | intet svar |
    ved ikke | vet ikke | avholdende | en osaa sanoa | ei vastausta | zdržel se | bez odpovědi | nevím | воздержался | нет ответа |
    без ответа | нет предпочтения | не знаю |
    unknown | unkown | unbekannt | inconnu | desconocido | desconegut | sconosciuto | onbekend | nekonata | dianav | مجهول
""")
)
"""The last line has what Framadate writes for a day that was added after a voter's answer, also in its misspelling."""
_AMBIGUOUS_NONE_WORDS = parse_phrases("""
    none | nobody | no one | none of them | none of these | none of the above | blanc | blanco | branco | bianco | keine | keiner |
    niemand | keiner von ihnen | nichts davon | aucun | aucune | personne | aucun d'eux | ninguno | ninguna | ninguno de ellos | nadie |
    hiçbiri | hiç kimse | yok | لا أحد | لا شيء | لا شيء مما سبق | nessuno | nessuna | geen | nenhum | ninguém | żaden | nikt | brak |
    ingen | ei kukaan | nikdo | никто
""")

_WHITE_WORDS = parse_phrases("blanc | blanco | branco | bianco")
_COLOUR_WORDS = parse_phrases("""
    rouge | bleu | bleue | vert | verte | jaune | noir | noire | gris | grise | rose | orange | marron | beige | violet | rojo | azul | verde |
    amarillo | negro | naranja | rosa | morado | vermelho | amarelo | preto | cinza | rosso | blu | giallo | nero | grigio | arancione
""")


@lru_cache(10_000)
def parse_tick(text: str) -> Tick | None:
    """Return the answer in a cell of a poll, or None for anything else. Doodle writes ``(OK)`` for "if need be"."""
    text = _SYMBOL_MODIFIERS.sub("", text)
    if text.startswith("(") and text.endswith(")") and parse_tick(text[1:-1].strip()) is Tick.YES:
        return Tick.MAYBE
    return _TICK_SYMBOLS.get(text) or _TICK_WORDS.get(normalize_words(text))


def is_blank(text: str) -> bool:
    """Return whether a cell is empty, or has a placeholder such as ``-``, ``n/a`` or ``skipped``."""
    return not text or text in _BLANK_CELLS or is_no_choice(text)


def is_no_choice(text: str) -> bool:
    """Return whether a cell has a word such as ``skipped`` or ``abstain``, which means no choice and is no name."""
    return normalize_words(text) in _NO_CHOICE_WORDS


def is_no_opinion(text: str) -> bool:
    """Return whether a cell says ``no opinion``, ``don't know`` or similar, which does not rank the candidate last."""
    return normalize_words(text) in _NO_OPINION_WORDS


def is_overvote(text: str) -> bool:
    """Return whether a cell has a word such as ``overvote``: the voter marked too many candidates for one rank.

    The voter's lower ranks are then unclear too.
    """
    return normalize_words(text) in _OVERVOTE_WORDS


def may_be_no_choice(text: str) -> bool:
    """Return whether a cell is an ambiguous phrase such as ``none`` or ``None of them``.

    It can mean that the voter chose no one, or be the name of a real option that can win the election.
    """
    return normalize_words(text) in _AMBIGUOUS_NONE_WORDS


def is_white_word(text: str) -> bool:
    """Return whether a table cell has a word such as ``blanc``, which can mean a blank vote or the colour white."""
    return normalize_words(text) in _WHITE_WORDS


def is_colour_word(text: str) -> bool:
    """Return whether a text is the name of a colour, such as ``bleu``.

    In some languages the word for white (``blanc``) also means a blank vote. If a table has other colours in such a
    language, it may be an option instead.
    """
    return normalize_words(text) in _COLOUR_WORDS
