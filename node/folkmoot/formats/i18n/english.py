"""English, the language of the texts in code and templates, and the base class of all other languages."""

import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from copy import copy
from datetime import UTC, datetime, timedelta, tzinfo
from fractions import Fraction
from functools import cache
from types import MappingProxyType
from typing import Any, Final, Literal

from folkmoot.formats.i18n.currencies import CURRENCY_SIGNS, to_decimal
from folkmoot.formats.i18n.terminal_texts import TERMINAL_TEXTS, replace_protocol_terms
from folkmoot.support.calendar_time import to_datetime
from folkmoot.support.unicode_forms import normalize

SOURCE_LANGUAGE: Final = "en"
_NOON: Final = 12
_EVENING_HOUR: Final = 18
_DAYS_PER_WEEK: Final = 7
_ISOLATE_START: Final = "\u2068"
_ISOLATE_END: Final = "\u2069"
"""The invisible character that ends a part of a text with its own reading direction.

`_ISOLATE_START` begins such a part.
"""
_DIRECTION_MARKS: Final = {"ltr": "\u200e", "rtl": "\u200f"}
"""The invisible character that sets each reading direction."""
_LTR_LETTERS: Final = ("L",)
_RTL_LETTERS: Final = ("R", "AL")
"""The Unicode classes of letters that are read from right to left."""
_ASCII_QUOTES: Final = str.maketrans("“”’", "'''")


def gettext_noop(message: str) -> str:
    """Mark a text for translation and return it unchanged. It is translated where it is used."""
    return message


# Each day has a whole phrase, because in many languages the weekday changes after "until" and "on".
_UNTIL_WEEKDAY: Final = (
    gettext_noop("until %(hour)s on Monday"),
    gettext_noop("until %(hour)s on Tuesday"),
    gettext_noop("until %(hour)s on Wednesday"),
    gettext_noop("until %(hour)s on Thursday"),
    gettext_noop("until %(hour)s on Friday"),
    gettext_noop("until %(hour)s on Saturday"),
    gettext_noop("until %(hour)s on Sunday"),
)
_ON_WEEKDAY: Final = (
    gettext_noop("on Monday"),
    gettext_noop("on Tuesday"),
    gettext_noop("on Wednesday"),
    gettext_noop("on Thursday"),
    gettext_noop("on Friday"),
    gettext_noop("on Saturday"),
    gettext_noop("on Sunday"),
)
MONTHS: Final = (
    "January", "February", "March", "April", "May", "June",
    "July", "August", "September", "October", "November", "December",
)  # fmt: skip

_WEEKDAYS: Final = ("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday")


class Language:
    """The texts and formats of English, and the base class of other languages. Times are in ms since 1970.

    zone: the time zone in which times are shown; None for the computer's own.
    """

    code: str = SOURCE_LANGUAGE
    name: str = "English"
    """The name of the language in that language, such as `Deutsch`."""
    direction: Literal["ltr", "rtl"] = "ltr"
    is_reviewed: bool = True
    """Whether a speaker of the language has reviewed its texts."""
    is_precise: bool = False
    """Whether sentences also name details that pages show elsewhere, such as keys and each rule that changes."""
    has_numeric_times: bool = False
    """Whether `until`, `day`, `date` and `hour` write times as a terminal's tables do: `2027-03-01 20:00`."""
    has_full_dates: bool = False
    """Whether every day is written as a date with its year, whenever it is read. See `with_full_dates`."""
    replacements: Mapping[str, str] = MappingProxyType({})
    """An English text, or the singular of one -> the text to translate in its place, whatever the number."""

    def __init__(self, zone: tzinfo | None = None) -> None:
        self.zone = zone

    # Texts. These methods have the names that Jinja and the gettext tools expect.

    def gettext(self, message: str, /, **values: object) -> str:
        """Translate a text. `values` replace its placeholders, such as `%(title)s`."""
        message = self.replacements.get(message, message)
        return self.mark_direction(
            _interpolate(self.adapt_to_values(self._translate(message), values), self.isolate_values(values))
        )

    def ngettext(self, one: str, many: str, number: int, /, **values: object) -> str:
        """Translate a text that depends on a number, with its singular `one` and its plural `many`.

        The text need not contain the number. `values` replace its placeholders.
        """
        if one in self.replacements:
            return self.gettext(one, **values)
        return self.mark_direction(
            _interpolate(
                self.adapt_to_values(self._translate_plural(one, many, number), values), self.isolate_values(values)
            )
        )

    def adapt_to_values(self, text: str, values: dict[str, Any]) -> str:
        """Adapt the words before a text's placeholders to their values, as French turns `de Ana` into `d’Ana`.

        English returns the text unchanged.
        """
        return text

    def isolate_values(self, values: dict[str, Any]) -> dict[str, Any]:
        """Return `values` with Unicode isolation marks around texts in the opposite writing direction.

        Otherwise an Arabic name in an English sentence, for example, would reorder the words around it.
        """
        return {name: self._isolate(value) if isinstance(value, str) else value for name, value in values.items()}

    def mark_direction(self, text: str) -> str:
        """Put an invisible direction mark before a text if it begins with a value in the other writing direction.

        Browsers otherwise take the direction of the whole text from its first letter.
        """
        return f"{_DIRECTION_MARKS[self.direction]}{text}" if text.startswith(_ISOLATE_START) else text

    def _isolate(self, text: str) -> str:
        if (self.direction == "ltr" and text.isascii()) or "://" in text:
            return text  # Programs that detect URLs in a mail would treat the marks as part of the URL.
        opposite_classes = _RTL_LETTERS if self.direction == "ltr" else _LTR_LETTERS
        depth = 0
        for char in text:
            # Words that are isolated already, such as a name in a list, do not affect the direction.
            depth += (char == _ISOLATE_START) - (char == _ISOLATE_END)
            if not depth and unicodedata.bidirectional(char) in opposite_classes:
                return _ISOLATE_START + text + _ISOLATE_END  # Unlike an f-string, this keeps `Markup` as it is.
        return text

    def _translate(self, message: str) -> str:
        return message

    def _translate_plural(self, one: str, many: str, number: int) -> str:
        return one if number == 1 else many

    def capitalize_letter(self, letter: str) -> str:
        """Return the capital form of a letter at the beginning of a sentence."""
        return letter.upper()

    def format_possessive(self, name: str) -> str:
        """Return a name in the possessive, such as `Ana's`.

        Other languages return the name unchanged, and express this in their texts.
        """
        return f"{name}'" if name.endswith("s") else f"{name}'s"

    def add_article(self, name: str) -> str:
        """Put `a` or `an` before a person's name, for sentences such as `There is already an Ana here`.

        Other languages return the name unchanged, and express this in their texts.
        """
        return f"{'an' if normalize('NFKD', name)[:1].casefold() in tuple('aeiou') else 'a'} {name}"

    def format_list(self, names: Sequence[str]) -> str:
        """Join names into `Ana, Ben and Mei`. Returns an empty string if there are none."""
        if not names:
            return ""
        *others, last = (self._isolate(name) for name in names)
        return self.mark_direction(f"{', '.join(others)} and {last}" if others else last)

    def join_parts(self, parts: Iterable[str]) -> str:
        """Join parts into `Larch 5, Oak 3`, without an "and"."""
        # translators: between the parts of a list
        return self.mark_direction(self.gettext(", ").join(self._isolate(part) for part in parts))

    @property
    def decimal_separator(self) -> str:
        """The character between the whole and the decimal part of a number, as people type it in a spreadsheet."""
        return "."

    def number(self, value: Any) -> str:
        """Format a number: `12,500`, or with two decimals if it is not whole.

        value: anything that `Fraction` accepts.
        """
        exact = Fraction(value)
        return f"{exact.numerator:,}" if exact.denominator == 1 else f"{float(exact):,.2f}"

    def money(self, amount: int, unit: str) -> str:
        """Format an amount of money: `€1,250.00` or `CHF 12.50`.

        amount: in the smallest unit of the currency.
        """
        minus = "-" if amount < 0 else ""
        digits = f"{to_decimal(abs(amount), unit):,f}"
        sign = next((sign for sign, currency in CURRENCY_SIGNS.items() if currency == unit), None)
        return f"{minus}{unit}\u00a0{digits}" if sign is None else f"{minus}{sign}{digits}"

    # Dates and times

    def until(self, at: int, now: int) -> str:
        """Format a deadline within a sentence, such as `until 8 this evening` or `until noon on Sunday`.

        at: the deadline.
        now: the current time.
        """
        if self.has_numeric_times:
            deadline = f"{self._get_local_time(at):%Y-%m-%d %H:%M %Z}"
            return self.gettext("until %(time)s", time=deadline)
        if self.has_full_dates:
            return self.until_date(at, now)
        end, midnight = self._get_deadline(at)
        today = self._get_local_time(now)
        days = (end.date() - today.date()).days
        if days == 0:
            return self.gettext("until midnight") if midnight else self._format_deadline_today(end)
        hour = midnight or self._format_hour(end)
        if days == 1:
            return self.gettext("until %(hour)s tomorrow", hour=hour)
        if 1 < days < _DAYS_PER_WEEK:
            return self.gettext(_UNTIL_WEEKDAY[end.weekday()], hour=hour)
        return self.until_date(at, now)

    def until_date(self, at: int, now: int) -> str:
        """Format a deadline with its date, such as `until 8 pm on 24 December`.

        This is for texts that are read on another day, such as mails.

        at: the deadline.
        now: the current time. Both are in ms since 1970.
        """
        date, hour = self.format_deadline_parts(at, now)
        return self.gettext("until %(hour)s on %(date)s", date=date, hour=hour)

    def format_end(self, at: int, now: int) -> str:
        """Format the end of a term or a period in place of a date: `29 June, 2 am`.

        The day alone would promise its evening too.

        at: the end.
        now: the current time. Both are in ms since 1970.
        """
        day, hour = self.format_deadline_parts(at, now)
        return self.gettext("%(day)s, %(hour)s", day=day, hour=hour)

    def format_deadline_parts(self, at: int, now: int) -> tuple[str, str]:
        """Return the date and the time of a deadline for a printed sheet: `24 December` and `8 pm`.

        at: the deadline.
        now: the current time. Both are in ms since 1970.
        """
        end, midnight = self._get_deadline(at)
        return self._format_date(end, self._get_local_time(now)), midnight or self._format_hour(end)

    def _get_deadline(self, at: int) -> tuple[datetime, str]:
        """Return a deadline in local time, and the word for midnight if it falls on midnight, otherwise "".

        A deadline at midnight is returned as 23:59, since it belongs to the day that it ends.
        """
        end = self._get_local_time(at)
        if (end.hour, end.minute) != (0, 0):
            return end, ""
        return end - timedelta(minutes=1), self.gettext("midnight")

    def _format_deadline_today(self, end: datetime) -> str:
        hour = self._format_hour(end, of_day=True)
        if end.hour < _NOON:
            return self.gettext("until %(hour)s this morning", hour=hour)
        if end.hour < _EVENING_HOUR:
            return self.gettext("until %(hour)s this afternoon", hour=hour)
        return self.gettext("until %(hour)s this evening", hour=hour)

    def day(self, at: int, now: int) -> str:
        """Format the day of a past event within a sentence: `today`, `yesterday`, `on Friday`, `on 12 December`.

        at: the time of the event.
        now: the current time. Both are in ms since 1970.
        """
        if self.has_numeric_times or self.has_full_dates:
            return self.gettext("on %(date)s", date=self.date(at, now))
        then = self._get_local_time(at)
        today = self._get_local_time(now)
        days = (today.date() - then.date()).days
        if days == 0:
            return self.gettext("today")
        if days == 1:
            return self.gettext("yesterday")
        if 1 < days < _DAYS_PER_WEEK:
            return self.gettext(_ON_WEEKDAY[then.weekday()])
        return self.gettext("on %(date)s", date=self._format_date(then, today))

    def hour(self, at: int) -> str:
        """Format a time of day: `8 pm`, `8:30 pm`.

        at: that time, in ms since 1970.
        """
        local = self._get_local_time(at)
        return f"{local:%H:%M}" if self.has_numeric_times else self._format_hour(local)

    def get_utc_offset(self, at: int) -> int:
        """Return the time zone's offset from UTC at a certain time, in minutes."""
        return int((self._get_local_time(at).utcoffset() or timedelta()).total_seconds()) // 60

    def date(self, at: int, now: int) -> str:
        """Format a date: `24 December`, with the year unless it is the current one.

        at: a time on that date.
        now: the current time. Both are in ms since 1970.
        """
        local = self._get_local_time(at)
        return f"{local:%Y-%m-%d}" if self.has_numeric_times else self._format_date(local, self._get_local_time(now))

    def format_calendar_day(self, day: str, now: int) -> str:
        """Format a calendar day such as `2027-03-01` as `1 March`, with the year unless it is the current one.

        now: the current time, in ms since 1970.
        """
        return self._format_date(datetime.fromisoformat(day).replace(tzinfo=UTC), self._get_local_time(now))

    def format_near_day(self, day: str, now: int) -> str:
        """Format a calendar day such as `2027-03-01` as `Monday` if it is less than a week away, otherwise as a date.

        now: the current time, in ms since 1970.
        """
        named = datetime.fromisoformat(day).date()
        if self.has_full_dates or abs(named - self._get_local_time(now).date()).days >= _DAYS_PER_WEEK:
            return self.format_calendar_day(day, now)
        return self.get_weekday_name(named.weekday())

    def format_month_of_day(self, day: str) -> str:
        """Format the month and year of a calendar day: `March 2027`."""
        at = datetime.fromisoformat(day)
        return f"{MONTHS[at.month - 1]} {at.year}"

    def format_month_of_time(self, at: int) -> str:
        """Format the month and year of a time.

        at: that time, in ms since 1970.
        """
        return self.format_month_of_day(self._get_local_time(at).date().isoformat())

    def get_weekday_name(self, day: int) -> str:
        """Return the name of a weekday, with Monday as 0."""
        return _WEEKDAYS[day]

    def get_month_name(self, month: int) -> str:
        """Return the name of a month, with January as 1."""
        return MONTHS[month - 1]

    def format_weekday_date(self, day: str, now: int) -> str:
        """Format a calendar day such as `2027-03-01` with its weekday: `Monday 1 March`.

        The year is added unless it is the current one.

        now: the current time, in ms since 1970.
        """
        return f"{self.get_weekday_name(datetime.fromisoformat(day).weekday())} {self.format_calendar_day(day, now)}"

    def _get_local_time(self, at: int) -> datetime:
        return to_datetime(at).astimezone(self.zone)

    def _format_hour(self, at: datetime, of_day: bool = False) -> str:
        """Format the hour of a time: `noon`, `8 pm` or `7:30 am`.

        of_day: leave out `am` and `pm`, because the words beside it name the part of the day.
        """
        if (at.hour, at.minute) in ((0, 0), (_NOON, 0)):
            return "noon" if at.hour else "midnight"
        hour = f"{at.hour % _NOON or _NOON}" + (f":{at.minute:02}" if at.minute else "")
        if of_day:
            return hour
        return f"{hour} am" if at.hour < _NOON else f"{hour} pm"

    def _format_date(self, at: datetime, today: datetime) -> str:
        year = f" {at.year}" if self._needs_year(at, today) else ""
        return f"{at.day} {MONTHS[at.month - 1]}{year}"

    def _needs_year(self, at: datetime, today: datetime) -> bool:
        return self.has_full_dates or at.year != today.year


@cache
def with_full_dates(language: Language) -> Language:
    """Return a language for what is saved or printed, and so is read on another day: it never says `today`."""
    dated = copy(language)
    dated.has_full_dates = True
    return dated


class _PrintedEnglish(Language):
    """English with the typography of pages, and the words on which scripts may depend."""

    def _translate(self, message: str) -> str:
        return TERMINAL_TEXTS.get(message, message)

    def _translate_plural(self, one: str, many: str, number: int) -> str:
        return self._translate(super()._translate_plural(one, many, number))


class _ScreenEnglish(_PrintedEnglish):
    """English for a person at a terminal, with the pages' words for federations."""

    def _translate(self, message: str) -> str:
        return replace_protocol_terms(super()._translate(message))


class _TerminalEnglish(_PrintedEnglish):
    """English for terminals and programs, with ASCII quotation marks and without invisible characters."""

    is_precise = True

    def _translate(self, message: str) -> str:
        return super()._translate(message).translate(_ASCII_QUOTES)

    def _isolate(self, text: str) -> str:
        return text


PRINTED_LANGUAGE: Final = _PrintedEnglish()
"""The language of the minutes and sentences that commands print."""
SCREEN_LANGUAGE: Final = _ScreenEnglish()
"""The language of those sentences if no pipe reads them."""
TERMINAL_LANGUAGE: Final = _TerminalEnglish()
"""The language in which the API describes results, whatever language its reader uses."""


def _interpolate(text: str, values: dict[str, Any]) -> str:
    return text % values if values else text
