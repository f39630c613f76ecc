"""Dates, times and durations as people type them: `24.12.2026 20:00`, `next Friday 8pm`, `24 décembre à 20h`.

Month and weekday names come from the Unicode CLDR, through Babel. The few other words are listed here for all languages
together, so people need not say which one they type. A date that could mean two days is rejected with a question, never
guessed.
"""

import re
import unicodedata
from datetime import date, datetime, time, timedelta
from functools import cache
from typing import Final

from folkmoot.errors import Refused
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.time_units import DAY_SECONDS

EVENING: Final = 20
"""The hour that "evening" means, and at which a vote ends if only its day was given."""
LANGUAGES: Final = ("en", "de", "fr", "es", "tr", "ar")
_PHRASES: Final = {
    "@today": "today|heute|aujourd'hui|hoy|bugün|اليوم",
    "@tomorrow": "tomorrow|morgen|demain|mañana|yarın|غدا",
    "@after": "the day after tomorrow|day after tomorrow|übermorgen|après-demain|après demain|pasado mañana|öbür gün|بعد غد",
    "@am": "a.m.|in the morning|morgens|vormittags|früh|du matin|de la mañana|por la mañana|sabah|صباحا|ص",
    "@pm": "pm|p.m.|in the afternoon|at night|nachmittags|de l'après-midi|de la tarde|öğleden sonra|بعد الظهر|م",
    "@evening": "evening|in the evening|abend|abends|soir|du soir|de la noche|por la noche|akşam|akşamı|مساء",
    "@today @evening": "tonight|this evening|ce soir|esta noche|bu akşam|هذا المساء",
    "@noon": "noon|midday|mittags|mittag|midi|mediodía|öğlen|öğle|ظهرا|الظهر",
    "@midnight": "midnight|mitternacht|minuit|medianoche|gece yarısı|منتصف الليل",
    "@coming": "next|coming|nächsten|nächster|nächste|kommenden|kommender|prochain|prochaine|próximo|próxima|gelecek|önümüzdeki|القادم|المقبل",
    "@clock": "o'clock|uhr|heures|heure|h",
    "@at": "at|um|à|a las|a la|saat|الساعة",
    "@in": "in|dans|dentro de|en|nach|بعد",
}
"""Meaning -> the phrases for it in all languages."""
_ONE_WORDS: Final = "a|an|one|ein|eine|einen|einem|einer|un|une|una|bir"
_UNITS: Final = {
    60: "minutes|minute|min|minuten|minutos|minuto|dakika|دقائق|دقيقة",
    3_600: "hours|hour|stunden|stunde|std|heures|heure|horas|hora|saat|ساعات|ساعة",
    DAY_SECONDS: "days|day|tagen|tage|tag|jours|jour|días|día|gün|أيام|يوما|يوم",
    7 * DAY_SECONDS: "weeks|week|wochen|woche|semaines|semaine|semanas|semana|hafta|أسابيع|أسبوع",
}
"""Seconds -> the names of that unit."""
_DUAL_FORMS: Final = {
    "ساعتين": "2 ساعات",
    "ساعتان": "2 ساعات",
    "يومين": "2 أيام",
    "يومان": "2 أيام",
    "أسبوعين": "2 أسابيع",
    "أسبوعان": "2 أسابيع",
}
"""Arabic words that mean two of a unit, such as two hours -> the same with the number 2."""
_FILLER_WORDS: Final = (
    "am|on|the|of|until|till|by|this|and|bis|zum|zur|den|der|dem|diesen|und|le|la|les|l|au|aux|du|de|del|el|los|ce|este|y|et|jusqu|"
    "hasta|günü|kadar|sonra|tarihinde|حتى|يوم|من|و|في|@coming|@at|@in"
)
"""Words in a date that do not change its meaning, such as `on` and `the`."""
_HOUR_AND_AM: Final = re.compile(
    r"(?<!\d)(?P<hour>\d\d?(?::\d\d){1,2}|(?<!\d[.:/-])\d\d?(?:\.\d\d)?)(?P<clock> uhr| h| o'clock)? am(?!\w)"
)
_NOON: Final = 12
_MIDNIGHT: Final = 24
_MONTHS: Final = 12
_CENTURY: Final = 100


def parse_time(text: str, now: datetime, *, hour: tuple[int, int] = (23, 59), is_later: bool = False) -> datetime:
    """Parse a typed date or time, such as `next Friday 8pm`, relative to `now`.

    `now` and the result are naive local times. Raises `Refused` if the text is not a time, or is ambiguous.

    hour: the hour and minute to use if only a day is given.
    is_later: whether to take the second of `list_hour_readings`, which is half a day after the first.
    """
    words = _replace_phrases(text)
    if re.search(r"(?<![\d.:/-])12(?:[:.]\d\d)? @am \d{1,2}\.", words) and re.search(r"am \d", _fold_text(text)):
        raise Refused("deadline", f"In {text!r}, 'am' can be English or German. Write 00:00 or 12:00, without 'am'.")
    unread = _UnreadText(words)
    duration = _take_duration(unread)
    time_of_day = _take_hour(unread)
    if is_later and time_of_day is not None:
        time_of_day = (time_of_day[0] + _NOON, time_of_day[1])
    day = _take_day(unread, now, text)
    if (
        unread.means_more()
        or (duration is None and time_of_day is None and day is None)
        or (duration is not None and day is not None)
    ):
        raise _build_time_error(text, now)
    try:
        if duration is not None:
            days, seconds = divmod(duration, DAY_SECONDS)
            # Adding a timedelta drops `fold`, which tells the repeated hour in autumn from the first.
            result = now + timedelta(days=days) if days else now
            if time_of_day is None:
                # Days keep the time of day. Hours keep their length, even when the clocks change.
                return datetime.fromtimestamp(result.timestamp() + seconds) if seconds else result  # noqa: DTZ006  # Local time, like `now`.
            if seconds:
                raise _build_time_error(text, now)
            return _combine(result.date(), time_of_day)
        if day is None:
            assert time_of_day is not None
            result = _combine(now.date(), time_of_day)
            return result if result > now else result + timedelta(days=1)
        weekday = day if isinstance(day, int) else None
        target_day = day if isinstance(day, date) else now.date() + timedelta(days=(day - now.weekday()) % 7)
        result = _combine(target_day, time_of_day or hour)
        is_next_week = weekday is not None and (result <= now or (target_day == now.date() and unread.coming))
        return result + timedelta(days=7) if is_next_week else result
    except (OverflowError, ValueError) as error:  # The date does not exist or is out of range.
        raise _build_time_error(text, now) from error


def list_hour_readings(text: str) -> tuple[str, str] | None:
    """Return the hour that `parse_time` takes and the one half a day away, if the text can mean both.

    `at 7` gives `("07:00", "19:00")`. `7 am`, `tonight at 7` and the 24-hour forms `07:00` and `10:30` give None.
    """
    folded = _fold_text(text)
    unread = _UnreadText(_replace_phrases(folded))
    is_night = "@evening" in unread.text or "at night" in folded
    _take_duration(unread)
    time_of_day = _take_hour(unread)
    if time_of_day is None or not unread.typed_hour:
        return None
    hour, minute = time_of_day
    is_bare = not unread.has_day_part and not re.fullmatch(r"0.*|\d\d:\d\d", unread.typed_hour) and hour < _NOON
    is_after_midnight = is_night and int(unread.typed_hour.partition(":")[0]) in (
        _NOON,
        1,
        2,
        3,
        4,
    )  # It is read as the afternoon.
    if not (is_bare or is_after_midnight):
        return None
    return f"{hour:02}:{minute:02}", f"{(hour + _NOON) % _MIDNIGHT:02}:{minute:02}"


def parse_worded_duration(text: str) -> int | None:
    """Parse a duration in words, such as `3 days` or `eine Woche`, into seconds. Returns None for anything else."""
    unread = _UnreadText(_replace_phrases(text))
    duration = _take_duration(unread)
    return None if unread.means_more() else duration


class _UnreadText:
    """The part of a typed date or time that has not been parsed yet. `take` removes each piece that is recognized."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.coming = "@coming" in text
        self.typed_hour = ""
        self.has_day_part = False

    def take(self, pattern: str) -> re.Match[str] | None:
        """Remove and return the first match of a regular expression, and leave a gap in its place.

        Return None if there is none.
        """
        match = re.search(rf"(?<![\w@]){pattern}(?!\w)", self.text)
        if match is not None:
            self.leave_gap(match)
        return match

    def leave_gap(self, match: re.Match[str]) -> None:
        """Replace the matched part of a typed date or time with ` ; `, so that it is not parsed a second time."""
        self.text = f"{self.text[: match.start()]} ; {self.text[match.end() :]}"

    def means_more(self) -> bool:
        """Return whether the unread text still has a word other than filler words such as `the`."""
        return bool(set(re.findall(r"[\w@]+", self.text)) - _list_filler_words())


def _take_duration(unread: _UnreadText) -> int | None:
    """Consume a duration such as `3 days` from the text, and return it in seconds, or None if there is none."""
    total = None
    while True:
        # "20 heures" and "saat 20" are hours of the day, "dans 20 heures" and "20 saat" are not.
        match = unread.take(rf"(?<![\d.,:/-])(\d{{1,4}}) ?({_build_word_pattern('units')})(?! ?\d)")
        if match is None:
            match = unread.take(r"@in (\d{1,4}) @clock")
        if match is None:
            return total
        unit_seconds = 3_600 if len(match.groups()) == 1 else _get_unit_sizes()[match[2]]
        total = (total or 0) + int(match[1]) * unit_seconds


def _take_hour(unread: _UnreadText) -> tuple[int, int] | None:
    """Consume a time of day such as `8:30 pm` from the text, and return `(hour, minute)`, or None if there is none."""
    if unread.take("@noon"):
        return _NOON, 0
    if unread.take("@midnight"):
        return _MIDNIGHT, 0
    # In some languages the part of the day comes first: "akşam 8".
    evening = "@evening" in unread.text
    unread.text = unread.text.replace("@evening", "@pm")
    unread.text = re.sub(r"(?<!\d )(@pm|@am) (?:@at )?(\d{1,2}(?::\d\d)?)(?![\d./-])", r"\2 \1", unread.text)
    meridiem = "(?: ?(@am|@pm))?"
    match = (
        unread.take(rf"(?:@at )?(?<!\.)(\d{{1,2}})(?::| ?@clock )(\d\d)(?!\.\d)(?::\d\d)?(?: ?@clock)?{meridiem}")
        or unread.take(r"(?:@at )?(\d{1,2})\.(\d\d) ?(@clock|@am|@pm)")
        or unread.take(rf"(?:@at )?(\d{{1,2}})() @clock{meridiem}")
        or unread.take(r"(?:@at )?(\d{1,2})() ?(@am|@pm)")
        or unread.take(r"@at (\d{1,2})()()(?! ?[\d./-])")
        or _take_hour_with_point(unread)
    )
    if match is None:
        return (EVENING, 0) if evening and unread.take("@pm") else None
    hour = int(match[1])
    minute = int(match[2] or 0)
    pm = unread.take("@pm")  # "20:00 tomorrow in the evening"
    am = unread.take("@am")
    unread.typed_hour = f"{match[1]}:{match[2]}" if match[2] else match[1]
    unread.has_day_part = bool(pm or am or match[3] in ("@am", "@pm"))
    if (match[3] == "@pm" or pm) and hour < _NOON:
        hour += _NOON
    elif (match[3] == "@am" or am) and hour == _NOON:
        hour = 0
    if (hour, minute) != (_MIDNIGHT, 0) and (hour >= _MIDNIGHT or minute >= 60):
        unread.text += match[0]  # Put the text back, since it is not a valid time of day.
        return None
    return hour, minute


def _take_hour_with_point(unread: _UnreadText) -> re.Match[str] | None:
    """Take a time such as `19.30` that has no word beside it, as in `8.1.2027 19.30`.

    Return None if there is none, or if it can be a date: `8.10` alone is in October.
    """
    for match in reversed([*re.finditer(r"(?<![\w@.])(?:@at )?(\d{1,2})\.([0-5]\d)()(?!\w|\.\d)", unread.text)]):
        before = unread.text[: match.start()]
        after = unread.text[match.end() :]
        follows_day = re.search(r"\d|@today|@tomorrow|@after", before)
        has_day = re.search(
            rf"\d|@today|@tomorrow|@after|(?<![\w@])(?:{_build_word_pattern('days')})(?!\w)", before + after
        )
        is_month = 0 < int(match[2]) <= _MONTHS
        if match[0].startswith("@at") or follows_day or (not is_month and (has_day or int(match[1]) > _NOON)):
            unread.leave_gap(match)
            return match
    return None


def _take_day(unread: _UnreadText, now: datetime, text: str) -> date | int | None:
    """Consume a day such as `tomorrow`, `24.12.` or `Friday` from the text, or return None if there is none.

    The result is a date or, for a weekday alone, its number, with Monday as 0.

    text: what the user typed, for error messages.
    """
    for ahead, word in enumerate(("@today", "@tomorrow", "@after")):
        if unread.take(word):
            return now.date() + timedelta(days=ahead)
    typed_date = _take_date(unread, now, text)  # Dates come first: "mar 3" is in March, but "mar" alone is a Tuesday.
    match = unread.take(f"({_build_word_pattern('days')})")
    weekday = None if match is None else _load_calendar_names()["days"][match[1]]
    if typed_date is None or weekday is None:
        return weekday if typed_date is None else typed_date
    if typed_date.weekday() != weekday:
        raise Refused(
            "deadline",
            f"{typed_date.isoformat()} is a {typed_date:%A}, so {text!r} could mean two different days. Leave out the weekday or the date.",
        )
    return typed_date


def _take_date(unread: _UnreadText, now: datetime, text: str) -> date | None:
    if match := unread.take(r"(\d{4})[-./](\d{1,2})[-./](\d{1,2})"):
        return _build_date(now, text, match[3], match[2], match[1])
    if match := unread.take(r"(\d{1,2})\. ?(\d{1,2})(?:\. ?(\d{4}|\d\d)|\.?)"):
        return _build_date(now, text, match[1], match[2], match[3])
    months = _load_calendar_names()["months"]
    if match := unread.take(
        rf"(\d{{1,2}})(?:\.| ?(?:st|nd|rd|th|er))? ?(?:of |de )?({_build_word_pattern('months')})\.?,?(?: (?:de |del )?(\d{{4}}))?"
    ):
        return _build_date(now, text, match[1], str(months[match[2]]), match[3])
    if match := unread.take(
        rf"({_build_word_pattern('months')})\.? (\d{{1,2}})(?: ?(?:st|nd|rd|th))?(?:,? (\d{{4}}))?"
    ):
        return _build_date(now, text, match[2], str(months[match[1]]), match[3])
    if (match := unread.take(r"(\d{1,2})([/-])(\d{1,2})(?:\2(\d{4}|\d\d))?")) is None:
        return None
    first = match[1]
    second = match[3]
    year = match[4]
    if int(first) != int(second) and max(int(first), int(second)) <= _NOON:  # Either could be the month.
        one, other = (_build_date(now, text, day, month, year) for day, month in ((first, second), (second, first)))
        raise Refused(
            "deadline-ambiguous",
            f"{text!r} could be {one.day} {one:%B} or {other.day} {other:%B}. Write {one.isoformat()} or {other.isoformat()}, and the hour.",
        )
    day, month = (second, first) if int(second) > _NOON else (first, second)
    return _build_date(now, text, day, month, year)


def _build_date(now: datetime, text: str, day: str, month: str, year: str | None) -> date:
    """Build a date from its parts. Without a year, it is the next date with this day and month.

    text: what the user typed, for error messages.
    """
    try:
        if year is not None:
            return date(int(year) + (now.year // _CENTURY * _CENTURY if len(year) == 2 else 0), int(month), int(day))
        for ahead in range(9):  # Leap days can be up to eight years apart.
            if (int(month), int(day)) == (2, 29) and not _is_leap_year(now.year + ahead):
                continue
            if (candidate := date(now.year + ahead, int(month), int(day))) >= now.date():
                return candidate
    except ValueError as error:
        raise _build_time_error(text, now) from error
    raise _build_time_error(text, now)


def _is_leap_year(year: int) -> bool:
    return year % 4 == 0 and (year % _CENTURY != 0 or year % (4 * _CENTURY) == 0)


def _combine(day: date, hour: tuple[int, int]) -> datetime:
    days, hours = divmod(hour[0], _MIDNIGHT)
    return datetime.combine(day, time(hours, hour[1])) + timedelta(days=days)


def _build_time_error(text: str, now: datetime) -> Refused:
    example = now + timedelta(days=7)
    return Refused("deadline", f"{text!r} is not a date and time. Write it like this: {example:%Y-%m-%d} 20:00")


# --- Words ------------------------------------------------------------------------------------


def _fold_text(text: str) -> str:
    """Return `text` without capitals, accents, direction marks and repeated spaces, and with all digits as 0 to 9."""
    plain = normalize("NFKD", text.casefold().replace("\u2019", "'").replace("\u2212", "-"))
    kept = (letter for letter in plain if unicodedata.category(letter) not in ("Mn", "Cf"))
    digits = "".join(str(unicodedata.digit(letter)) if letter.isdecimal() else letter for letter in kept)
    return collapse_spaces(digits.replace("ı", "i").replace("،", ","))


def _replace_phrases(text: str) -> str:
    """Return `text` without capitals and accents, and with known phrases replaced by tokens common to all languages.

    For example, `Demain à 20h` becomes `@tomorrow @at 20 @clock`.
    """
    folded = _fold_text(text)
    for dual, replacement in _DUAL_FORMS.items():
        folded = re.sub(rf"(?<!\w){_fold_text(dual)}(?!\w)", _fold_text(replacement), folded)
    folded = re.sub(r"(?<=\d)'\w+", "", folded)  # as in "20:00'de"
    folded = re.sub(r"(tag|mittwoch)(abends?)(?!\w)", r"\1 \2", folded)
    spaced = re.sub(r"(?<=\d)(?=[^\W\d_])|(?<=[^\W\d_])(?=\d)", " ", folded)
    # Keep the names of durations, because "saat" and "heures" can mean a time of day or a duration.
    spaced = re.sub(r"(?<![\d.:/-])(\d{1,3}) saat(?! ?\d)", r"\1 hours", spaced)
    spaced = re.sub(r"(?<!\w)(dans|in) (\d{1,3}|une) heures?(?!\w)", r"\1 \2 hours", spaced)
    spaced = re.sub(r"(?<!\w)a las? (\d{1,2}) horas?(?!\w)", r"a las \1", spaced)
    spaced = re.sub(rf"(?<!\w)(?:{_ONE_WORDS}) (?=(?:{_build_word_pattern('units')})(?!\w))", "1 ", spaced)
    return _build_phrase_pattern().sub(lambda match: _get_phrase_meanings()[match[0]], _resolve_am(spaced))


def _resolve_am(text: str) -> str:
    """Replace `am` after an hour: with `a.m.`, or with `uhr on` if it is German, as in `12 am samstag`."""
    is_german = not _list_german_words().isdisjoint(re.findall(r"\w+", text))

    def replace(match: re.Match[str]) -> str:
        is_preposition = match["clock"] == " uhr" or (is_german and match.end() < len(text))
        if not is_preposition:
            return f"{match['hour']} a.m."
        if not match["clock"] and re.search(r"\.(?:0[1-9]|1[0-2])$", match["hour"]):
            return f"{match['hour']} @unclear"  # In "8.10 am Abend", the number can be a day or a time.
        return f"{match['hour']} uhr on"

    return _HOUR_AND_AM.sub(replace, text)


@cache
def _list_german_words() -> frozenset[str]:
    """Return words that show a date to be German: its names of months and weekdays, unless English shares them."""
    from babel import Locale

    names: dict[str, set[str]] = {}
    for code in ("de", "en"):
        locale = Locale.parse(code)
        tables = [table["format"][width] for table in (locale.months, locale.days) for width in ("wide", "abbreviated")]
        names[code] = {_fold_text(name).rstrip(".") for table in tables for name in table.values()}
    return frozenset(names["de"] - names["en"] - {"sept"}) | {"um", "uhr", "bis", "nachsten", "kommenden", "abend"}


@cache
def _get_phrase_meanings() -> dict[str, str]:
    return {_fold_text(phrase): meaning for meaning, phrases in _PHRASES.items() for phrase in phrases.split("|")}


@cache
def _build_phrase_pattern() -> re.Pattern[str]:
    longest = sorted(_get_phrase_meanings(), key=len, reverse=True)
    return re.compile(rf"(?<![\w@])(?:{'|'.join(map(re.escape, longest))})(?!\w)")


@cache
def _get_unit_sizes() -> dict[str, int]:
    return {_fold_text(name): size for size, names in _UNITS.items() for name in names.split("|")}


@cache
def _list_filler_words() -> frozenset[str]:
    return frozenset(map(_fold_text, _FILLER_WORDS.split("|")))


@cache
def _load_calendar_names() -> dict[str, dict[str, int]]:
    """Return the numbers of months (from 1) and weekdays (from 0) by their names in all languages.

    The form is `{"months": {"march": 3, ...}, "days": {"friday": 4, ...}}`. Ambiguous names are left out.
    """
    from babel import Locale

    index: dict[str, dict[str, set[int]]] = {"months": {}, "days": {}}
    for code in LANGUAGES:
        locale = Locale.parse(code)
        for kind, table in (("months", locale.months), ("days", locale.days)):
            for form in ("format", "stand-alone"):
                for width in ("wide", "abbreviated"):
                    for number, name in table[form][width].items():
                        index[kind].setdefault(_fold_text(name).rstrip("."), set()).add(number)
    return {
        kind: {name: min(numbers) for name, numbers in names.items() if len(numbers) == 1}
        for kind, names in index.items()
    }


@cache
def _build_word_pattern(kind: str) -> str:
    """Return a regular expression that matches any known name of a time unit, month or weekday, the longest first.

    kind: which of these to match: `units`, `months` or `days`.
    """
    words = _get_unit_sizes() if kind == "units" else _load_calendar_names()[kind]
    return "|".join(map(re.escape, sorted(words, key=len, reverse=True)))
