"""Names of months in many languages, also abbreviated."""

from typing import Final

from .word_matching import normalize_words, parse_phrases

_MONTHS: Final = (
    parse_phrases("""
        january | jan | januar | janvier | janv | enero | ene | ocak | oca | يناير | gennaio | gen | janeiro | januari | stycznia | sty | styczeń |
        ledna | led | leden | januára | ianuarie | ian | tammikuuta | tammi | tammikuu | jaanuar | jaan | janvāris | sausio | saus | sausis |
        ιανουαρίου | ιαν | ιανουάριος | януари | яну | січня | січ | січень | января | янв | январь | јануар | јан | siječnja | sij | siječanj
    """),
    parse_phrases("""
        february | feb | februar | février | févr | febrero | şubat | şub | فبراير | febbraio | fevereiro | fev | februari | lutego | lut | luty |
        února | úno | únor | februára | febr | februarie | helmikuuta | helmi | helmikuu | veebruar | veebr | februāris | vasario | vas | vasaris |
        φεβρουαρίου | φεβ | φεβρουάριος | февруари | фев | лютого | лют | лютий | февраля | февр | февраль | фебруар | феб | veljače | velj |
        veljača
    """),
    parse_phrases("""
        march | mar | märz | mars | marzo | mart | مارس | março | maart | mrt | marca | marzec | března | bře | březen | marec | március | márc |
        martie | marts | maaliskuuta | maalis | maaliskuu | kovo | kov | kovas | μαρτίου | μαρ | μάρτιος | март | березня | бер | березень | марта |
        мар | ožujka | ožu | ožujak | maret
    """),
    parse_phrases("""
        april | apr | avril | avr | abril | abr | nisan | nis | أبريل | aprile | kwietnia | kwi | kwiecień | dubna | dub | duben | apríla | április
        | aprilie | huhtikuuta | huhti | huhtikuu | aprill | balandžio | bal | balandis | απριλίου | απρ | απρίλιος | април | апр | квітня | квіт |
        квітень | апреля | апрель | travnja | tra | travanj
    """),
    parse_phrases("""
        may | mai | mayo | mayıs | مايو | maggio | mag | maio | mei | maja | maj | května | kvě | květen | május | toukokuuta | touko | toukokuu |
        maijs | gegužės | geg | gegužė | μαΐου | μαΐ | μάιος | май | травня | трав | травень | мая | мај | svibnja | svi | svibanj
    """),
    parse_phrases("""
        june | jun | juni | juin | junio | haziran | haz | يونيو | giugno | giu | junho | czerwca | cze | czerwiec | června | čvn | červen | júna |
        június | iunie | iun | kesäkuuta | kesä | kesäkuu | juuni | jūnijs | birželio | birž | birželis | ιουνίου | ιουν | ιούνιος | юни | червня |
        черв | червень | июня | июн | июнь | јун | lipnja | lipanj | junij
    """),
    parse_phrases("""
        july | jul | juli | juillet | juil | julio | temmuz | tem | يوليو | luglio | lug | julho | lipca | lipiec | července | čvc | červenec | júla
        | július | iulie | iul | heinäkuuta | heinä | heinäkuu | juuli | jūlijs | liepos | liep | liepa | ιουλίου | ιουλ | ιούλιος | юли | липня |
        лип | липень | июля | июл | июль | јул | srpnja | srpanj | julij
    """),
    parse_phrases("""
        august | aug | août | agosto | ago | ağustos | ağu | أغسطس | augustus | sierpnia | sie | sierpień | srpna | srpen | augusta | augusztus |
        augusti | elokuuta | elo | elokuu | augusts | rugpjūčio | rugp | rugpjūtis | αυγούστου | αυγ | αύγουστος | август | авг | серпня | серп |
        серпень | августа | kolovoza | kol | kolovoz | avgust | avg | agustus | ágúst
    """),
    parse_phrases("""
        september | sep | sept | septembre | septiembre | eylül | eyl | سبتمبر | settembre | set | setembro | września | wrz | wrzesień | září | zář
        | septembra | szeptember | szept | septembrie | syyskuuta | syys | syyskuu | septembris | rugsėjo | rugs | rugsėjis | σεπτεμβρίου | σεπ |
        σεπτέμβριος | септември | сеп | вересня | вер | вересень | сентября | сент | сентябрь | септембар | rujna | ruj | rujan
    """),
    parse_phrases("""
        october | oct | oktober | okt | octobre | octubre | ekim | eki | أكتوبر | ottobre | ott | outubro | out | października | paź | październik |
        října | říj | říjen | októbra | octombrie | lokakuuta | loka | lokakuu | oktoober | oktobris | spalio | spal | spalis | οκτωβρίου | οκτ |
        οκτώβριος | октомври | окт | жовтня | жовт | жовтень | октября | октябрь | октобар
    """),
    parse_phrases("""
        november | nov | novembre | noviembre | kasım | kas | نوفمبر | novembro | listopadu | novembra | noiembrie | marraskuuta | marras |
        marraskuu | novembris | lapkričio | lapkr | lapkritis | νοεμβρίου | νοε | νοέμβριος | ноември | ное | листопада | лист | листопад | ноября |
        нояб | ноябрь | новембар | нов | studenoga | stu | studeni
    """),
    parse_phrases("""
        december | dec | dezember | dez | décembre | diciembre | dic | aralık | ara | ديسمبر | dicembre | dezembro | grudnia | gru | grudzień |
        prosince | pro | prosinec | decembra | decembrie | desember | des | joulukuuta | joulu | joulukuu | detsember | dets | decembris | gruodžio
        | gruod | gruodis | δεκεμβρίου | δεκ | δεκέμβριος | декември | дек | грудня | груд | грудень | декабря | декабрь | децембар | дец | prosinca
        | prosinac
    """),
)  # fmt: skip
"""The months from January on. `Listopad` is missing: it is November in Polish and October in Croatian."""
_MONTH_NUMBERS: Final = {name: number for number, names in enumerate(_MONTHS, 1) for name in names}


def find_month(name: str) -> int:
    """Return a month's number, or 0 if the name is unknown or ambiguous."""
    return _MONTH_NUMBERS.get(normalize_words(name), 0)
