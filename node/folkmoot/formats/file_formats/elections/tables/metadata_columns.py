"""Recognize by their headings the columns that describe the voter, the ballot paper or the scanner, and hold no votes.

Headings that programs add, such as ``Timestamp``, are unambiguous. ``Flat`` or ``Phone`` may also be something to vote
on, so `other_columns` looks at the cells of such a column.
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Literal

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases, split_joined_words

from .vocabulary import TOTAL_HEADINGS, WEIGHT_HEADINGS

_QUESTION_CODE = re.compile(r"([^\W\d_]\w*(?:\[[^\]]*\])*)[.:)]\s+(?=\S)")
_QUIZ_HEADING = re.compile(r"(points|feedback|punkte) - ", re.IGNORECASE)

_IDENTIFIER_HEADINGS = parse_phrases("""
    id | response id | antwort id | id de la réponse | id de respuesta | id risposta | token | access code | zugangscode |
    email | e-mail | email address | e-mail address | e-mail-adresse | adresse e-mail | adresse mail | adresse électronique |
    username | nutzername | benutzername | correo electrónico | dirección de correo electrónico | correo | indirizzo email |
    e-mailadres | e-posta | e-posta adresi | eposta | البريد الإلكتروني | عنوان البريد الإلكتروني | voter id | member id |
    member no | membership number | mitgliedsnummer | ballot id | yanıt kimliği | üye numarası | رقم العضوية
""")
_SUBMISSION_HEADINGS = parse_phrases("""
    date submitted | submission date | datum abgeschickt | date de soumission | submitdate | fecha de envío | data di invio | datum verstuurd |
    data de envio | gönderme tarihi | gönderilme tarihi | تاريخ الإرسال | تاريخ التقديم
""")
_COMPLETION_HEADINGS = parse_phrases("""
    finished | completed | complete | is complete | abgeschlossen | beendet | vollständig | terminé | complété | finalizado | completado |
    completato | voltooid | tamamlandı | مكتمل
""")
_PROGRESS_HEADINGS = parse_phrases(
    "progress | fortschritt | progression | progreso | progresso | voortgang | ilerleme | التقدم"
)
_STATUS_HEADINGS = parse_phrases("""
    status | response status | response type | completion status | antwortstatus | statut | statut de la réponse | estado | stato | durum | الحالة
""")
_SURNAMES = parse_phrases(
    "last name | lastname | surname | nachname | familienname | nom | nom de famille | apellido | apellidos | cognome | soyad | soyadı | اللقب"
)
_GIVEN_NAMES = parse_phrases(
    "first name | firstname | given name | vorname | prénom | nombre | nome | voornaam | ad | adı | isim | الاسم"
)
_NAME_HEADINGS = parse_phrases("""
    name | full name | your name | voter | member | person | participant | name des wählers | wähler | mitglied | nom | nom complet | votant | membre |
    nombre | nombre completo | votante | miembro | ad soyad | adı soyadı | seçmen | üye | الاسم | الاسم الكامل | العضو
""")
_LIMESURVEY_COLUMNS = parse_phrases("""
    id | submitdate | lastpage | startlanguage | seed | startdate | datestamp | ipaddr | refurl | token | interviewtime |
    firstname | lastname | email
""")
"""LimeSurvey's names for its own columns, in every language."""

_METADATA_HEADINGS = (
    _IDENTIFIER_HEADINGS
    | _SUBMISSION_HEADINGS
    | _COMPLETION_HEADINGS
    | _PROGRESS_HEADINGS
    | _STATUS_HEADINGS
    | _LIMESURVEY_COLUMNS
    | (TOTAL_HEADINGS - WEIGHT_HEADINGS)
    | parse_phrases("""
    timestamp | zeitstempel | horodateur | marca temporal | marca de temps | informazioni cronologiche | carimbo de data/hora |
    tijdstempel | sygnatura czasowa | tidstämpel | tidsstempel | zaman damgası | طابع زمني | الطابع الزمني | score | punktzahl |
    start time | completion time | last modified time | startzeit | fertigstellungszeit | zeit der letzten änderung |
    heure de début | heure de fin | hora de inicio | hora de finalización | ora di inizio | ora di completamento |
    begintijd | tijd van voltooien | başlangıç saati | tamamlanma saati | وقت البدء | وقت الانتهاء | وقت الإكمال |
    total points | quiz feedback | gesamtpunktzahl | responded on | participants | teilnehmer | teilnehmende | participantes |
    katılımcılar | المشاركون | last page | letzte seite | dernière page | última página | ultima pagina | start language |
    startsprache | start-sprache | langue de départ | langue de démarrage | zufallsstartwert | date started |
    datum gestartet | date last action | datum letzte aktivität | ip address | ip-adresse | ip | referrer url |
    zugangsschlüssel | total time | vote time | mail | name | your name | full name | ihr name | dein name | first name |
    last name | surname | vorname | nachname | nom | prénom | votre nom | nombre | nombre completo | apellido | apellidos |
    nombre y apellidos | nome | cognome | naam | ad | adı | soyad | soyadı | ad soyad | adınız | isim | الاسم | اسمك | الاسم الكامل |
    اللقب | voter | voters | voter no | member | mitglied | wähler | wählerin | électeur | électrice | votant | votante |
    elector | electora | socio | socia | seçmen | üye | الناخب | العضو | عضو | ناخب | date | datum | fecha | tarih | التاريخ |
    time | uhrzeit | hora | heure | saat | الوقت | no | nr | n° | núm | row | zeile | row number | zeilennummer | cast vote record |
    respondent id | collector id | submission id | recipient last name | recipient first name | recipient email | external reference |
    location latitude | location longitude | distribution channel | user language | progress | finished | recorded date | response type |
    duration in seconds | submit date utc | start date utc | network id | tags | custom data | custom data 1 | start date | end date | startdatum | enddatum | date de début |
    date de fin | fecha de inicio | fecha de finalización | data de início | başlangıç tarihi | bitiş tarihi | تاريخ البدء | تاريخ الانتهاء |
    comment | comments | any comments | kommentar | kommentare | bemerkung | bemerkungen | anmerkung | anmerkungen | remark |
    remarks | notes | notizen | commentaire | commentaires | remarque | remarques | comentario | comentarios | observaciones |
    commenti | opmerkingen | yorum | yorumlar | açıklama | تعليق | تعليقات | ملاحظات | status | remade | overvote rank | has duplicate rank | cvr provider |
    signature | signed | paid | present | attended | attending | attendance | checked in | valid | proxy | proxy for | unterschrift |
    unterschrieben | bezahlt | anwesend | teilgenommen | gültig | vollmacht | vollmacht für | payé | présent | présence | procuration |
    firma | firmado | pagado | presente | asistencia | imza | imzaladı | ödedi | katıldı | vekâlet | توقيع | التوقيع | مدفوع | حاضر | الحضور |
    storage location | container | cvr number | tabulator num | batch id | record id | imprinted id | counting group | not counting group | unique voting identifier |
    source filepath | box position | scan computer name | year of birth | geburtsjahr | date of birth | geburtsdatum |
    fecha de nacimiento | date de naissance | doğum tarihi | تاريخ الميلاد
""")
)

_POSSIBLE_METADATA_HEADINGS = parse_phrases("""
    ballot | paper | stimmzettel | bulletin | papeleta | oy pusulası | بطاقة | batch | box | machine | scanner | table |
    age | alter | âge | edad | yaş | العمر | phone | telephone | telefon | handy | téléphone | teléfono | mobile | هاتف | الهاتف |
    postcode | postal code | zip | zip code | plz | postleitzahl | code postal | código postal | posta kodu | الرمز البريدي |
    precinct | precinct portion | precinct style name | ward | district | wahlbezirk | wahlkreis | bezirk | circonscription |
    place | position | batch name | batch number | tabulator | jurisdiction | county | ballot style | ballot type | seats | sitze |
    bureau de vote | distrito | mesa | seçim bölgesi | sandık | ilçe | mahalle | الدائرة | المنطقة | الحي |
    street | straße | strasse | rue | calle | via | straat | rua | ulica | sokak | cadde | شارع | الشارع |
    address | adresse | anschrift | dirección | indirizzo | adres | morada | endereço | العنوان | عنوان |
    city | town | village | stadt | ort | dorf | ville | village | ciudad | pueblo | şehir | köy | المدينة | القرية |
    household | haushalt | foyer | hogar | hane | الأسرة | people | persons | personen | personnes | personas | kişi sayısı |
    members | mitglieder | membres | miembros | üyeler | adults | erwachsene | adultes | adultos | yetişkin | number of people | how many people | anzahl personen | children | kinder | enfants | niños | çocuk | family | familie |
    flat | house | unit | room | lot | plot | apartment | apt | suite | floor | storey | block | building | stairs | staircase | door |
    entrance | parcel | garden | shares | share | dwelling | home | wohnung | whg | haus | hausnr | zimmer | stock | stockwerk | etage |
    gebäude | parzelle | grundstück | einheit | anteile | anteil | aufgang | eingang | tür | garten | appartement | appart |
    logement | maison | chambre | étage | bâtiment | immeuble | lot | parcelle | parts | part | porte | escalier | foyer |
    piso | casa | vivienda | apartamento | departamento | apto | dpto | habitación | planta | edificio | bloque | portal | puerta |
    escalera | parcela | acciones | participaciones | unidad | cuota | daire | ev | konut | oda | kat | bina | blok | kapı | parsel |
    hisse | hisseler | pay | شقة | الشقة | منزل | المنزل | بيت | البيت | غرفة | الغرفة | طابق | الطابق | مبنى | المبنى | قطعة | وحدة | الوحدة |
    أسهم | الأسهم | حصة | الحصص | appartamento | interno | alloggio | stanza | piano | scala | quote | quota | woning | huis | kamer |
    verdieping | aandelen | perceel | mieszkanie | dom | pokój | piętro | klatka | udziały | działka | lägenhet | hus | rum | våning |
    andelar | lejlighed | etage | andele | leilighet | bolig | asunto | talo | osuudet | byt | dům | podíl | lakás | ház | квартира |
    дом | комната | этаж | доля | διαμέρισμα | σπίτι
""")

_FILLER_WORDS = parse_phrases("""
    number | numbers | of | de | d | du | der | des | del | di | von | no | nr | num | nummer | numéro | nombre | n | número | núm | numero | numara | numarası | no su | رقم | my | your |
    the | meine | deine | ihre | votre | tu | su | size | name | id | code
""")
"""Words that do not change the meaning of a heading: ``Flat no.``, ``Your house number``."""
_COMPOUND = re.compile(r"(.{3,})(nummer|nr|number|numarasi|numara|no)")
_IDENTIFIER_ENDINGS = parse_phrases("id | ids | uuid | guid | hash")


@lru_cache(10_000)
def _split_heading(heading: str) -> tuple[str, str]:
    """Split a heading such as ``Q01. Who?`` into its question code (empty if none) and its text, both normalized."""
    code, rest = split_code(heading)
    return normalize_words(code), normalize_words(split_joined_words(rest))


def split_code(heading: str) -> tuple[str, str]:
    """Split ``Q01[2]. Who?`` into ``Q01[2]`` and ``Who?``. Survey programs write the code of a question before it.

    A code contains a number or brackets, or is one of LimeSurvey's own; ``St. Mary`` has none.
    """
    match = _QUESTION_CODE.match(heading)
    if match is None or not (re.search(r"[\d\[]", match[1]) or normalize_words(match[1]) in _LIMESURVEY_COLUMNS):
        return "", heading
    return match[1], heading[match.end() :]


def is_about_the_voter(heading: str) -> bool:
    """Return whether a heading, such as ``Timestamp`` or ``Email``, is for data about the voter, and not for votes."""
    code, words = _split_heading(heading)
    # Programs join such words: RowNumber, precinct_id, pollID.
    joined = words.rpartition(" ")[2] in _IDENTIFIER_ENDINGS and (heading != words or "_" in heading)
    return (
        code in _LIMESURVEY_COLUMNS or words in _METADATA_HEADINGS or joined or _QUIZ_HEADING.match(heading) is not None
    )


def may_be_about_the_voter(heading: str) -> bool:
    """Return whether a column with this heading could hold details of the voter instead of votes.

    This includes ambiguous headings, such as ``Flat`` or ``Phone``, which could also be options to vote on.
    """
    words = _split_heading(heading)[1]
    if words in _POSSIBLE_METADATA_HEADINGS or words in _METADATA_HEADINGS:
        return True
    parts = [part for part in words.split() if part not in _FILLER_WORDS and not part.isdecimal()]
    if match := _COMPOUND.fullmatch(" ".join(parts)):
        parts = [match[1].rstrip("s"), match[1]]
        return any(part in _POSSIBLE_METADATA_HEADINGS for part in parts)
    return bool(parts) and (
        " ".join(parts) in _POSSIBLE_METADATA_HEADINGS or all(part in _POSSIBLE_METADATA_HEADINGS for part in parts)
    )


def is_identifier_heading(heading: str) -> bool:
    """Return whether a heading, such as ``Email`` or ``ID``, is that of a column with a unique value for each voter."""
    code, words = _split_heading(heading)
    return words in _IDENTIFIER_HEADINGS or code in ("id", "token", "email")


def is_name_heading(heading: str) -> bool:
    """Return whether a heading is that of a column of voters' full names."""
    return _split_heading(heading)[1] in _NAME_HEADINGS


def is_submission_heading(heading: str) -> bool:
    """Return whether a heading is that of a survey's submission date, which is empty for unfinished responses."""
    code, words = _split_heading(heading)
    return words in _SUBMISSION_HEADINGS or code == "submitdate"


def find_completion_kind(heading: str) -> Literal["finished", "progress", "status"] | None:
    """Return what the cells below a heading say about whether a survey was completed, or None for other headings.

    `finished` stands for yes or no, `progress` for a percentage, and `status` for a word.
    """
    words = _split_heading(heading)[1]
    if words in _COMPLETION_HEADINGS:
        return "finished"
    if words in _PROGRESS_HEADINGS:
        return "progress"
    if words in _STATUS_HEADINGS:
        return "status"
    return None


def is_part_of_name_heading(heading: str) -> bool:
    """Return whether a heading is that of a column of voters' full names, first names or surnames."""
    return is_name_heading(heading) or _split_heading(heading)[1] in _GIVEN_NAMES | _SURNAMES
