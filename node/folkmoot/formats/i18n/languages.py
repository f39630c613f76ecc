"""The languages of pages and the terminal: texts, plurals, dates and times in one time zone.

English is the source. Its texts are in the code and the templates, and it needs neither a catalogue nor Babel. Every
other language is one file, `catalogues/CODE.po`, which `make texts` updates.
"""

from collections.abc import Sequence
from datetime import UTC, datetime, tzinfo
from fractions import Fraction
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from folkmoot.formats.i18n.catalogue import load_catalogue
from folkmoot.formats.i18n.currencies import to_decimal
from folkmoot.formats.i18n.english import MONTHS, SOURCE_LANGUAGE, TERMINAL_LANGUAGE, Language, gettext_noop
from folkmoot.formats.i18n.french import elide_vowels, fix_spaces
from folkmoot.support.own_files import list_own_files, read_own_bytes

if TYPE_CHECKING:
    from babel import Locale

__all__ = [
    "CATALOGUES",
    "SOURCE_LANGUAGE",
    "TERMINAL_LANGUAGE",
    "UNREVIEWED_TEAM",
    "Language",
    "TranslatedLanguage",
    "get_language_name",
    "gettext_noop",
    "list_languages",
    "list_translations",
    "load_language",
    "parse_accept_language",
]

CATALOGUES: Final = Path(__file__).parent / "catalogues"
"""The folder with one `.po` file for each language."""
UNREVIEWED_TEAM: Final = "model-translated"
"""The team name of a catalogue that no speaker of the language has fully reviewed yet."""
_DOTTED_I_LANGUAGES: Final = ("az", "tr")
"""The codes of languages in which a capital i keeps its dot, because the i without a dot is another letter."""


class TranslatedLanguage(Language):
    """A language other than English, with the texts of a catalogue. Texts that are missing there stay English."""

    def __init__(self, file: Path, zone: tzinfo | None = None) -> None:
        super().__init__(zone)
        self.code = file.stem
        self._texts, team = load_catalogue(file)
        self._locale = _load_locale(file.stem)
        self.name = get_language_name(file.stem)
        self.is_reviewed = team != UNREVIEWED_TEAM
        self.direction = "rtl" if self._locale.text_direction == "rtl" else "ltr"

    def _translate(self, message: str) -> str:
        return str(self._texts.gettext(message))

    def _translate_plural(self, one: str, many: str, number: int) -> str:
        return str(self._texts.ngettext(one, many, number))

    def capitalize_letter(self, letter: str) -> str:
        return "İ" if letter == "i" and self.code in _DOTTED_I_LANGUAGES else letter.upper()

    def format_possessive(self, name: str) -> str:
        return name

    def add_article(self, name: str) -> str:
        return name

    def format_list(self, names: Sequence[str]) -> str:
        from babel.lists import format_list

        return self.mark_direction(str(format_list([self._isolate(name) for name in names], locale=self._locale)))

    @property
    def decimal_separator(self) -> str:
        from babel.numbers import get_decimal_symbol

        return str(get_decimal_symbol(self._locale))

    def number(self, value: Any) -> str:
        from babel.numbers import format_decimal

        exact = Fraction(value)
        is_whole = exact.denominator == 1
        figure, pattern = (exact.numerator, None) if is_whole else (float(exact), "#,##0.00")
        return str(format_decimal(figure, pattern, locale=self._locale))

    def money(self, amount: int, unit: str) -> str:
        from babel.numbers import format_currency

        exact = to_decimal(amount, unit)
        places = "0." + "0" * -int(exact.as_tuple().exponent) if exact.as_tuple().exponent else "0"
        pattern = self._locale.currency_formats["standard"].pattern.replace("0.00", places)
        return str(format_currency(exact, unit, pattern, locale=self._locale, currency_digits=False))

    def format_month_of_day(self, day: str) -> str:
        from babel.dates import format_skeleton

        return str(format_skeleton("yMMMM", datetime.fromisoformat(day), locale=self._locale))

    def get_weekday_name(self, day: int) -> str:
        return str(self._locale.days["stand-alone"]["wide"][day])

    def get_month_name(self, month: int) -> str:
        return str(self._locale.months["stand-alone"]["wide"][month])

    def format_weekday_date(self, day: str, now: int) -> str:
        from babel.dates import format_date, format_skeleton

        at = datetime.fromisoformat(day).replace(tzinfo=UTC)
        if self._needs_year(at, self._get_local_time(now)):
            return str(format_date(at, "full", locale=self._locale))
        return str(format_skeleton("MMMMEEEEd", at, tzinfo=UTC, locale=self._locale))

    def _format_hour(self, at: datetime, of_day: bool = False) -> str:
        from babel.dates import format_time

        return str(format_time(at, "short", tzinfo=at.tzinfo, locale=self._locale))

    def _format_date(self, at: datetime, today: datetime) -> str:
        from babel.dates import format_date, format_skeleton

        if self._needs_year(at, today):
            return str(format_date(at, "long", locale=self._locale))
        return str(format_skeleton("MMMMd", at, tzinfo=at.tzinfo, locale=self._locale))


class _French(TranslatedLanguage):
    """French, which also elides vowels (`d’Ana`, but `de Ben`) and puts no-break spaces before marks such as `?`."""

    def _translate(self, message: str) -> str:
        return fix_spaces(super()._translate(message))

    def _translate_plural(self, one: str, many: str, number: int) -> str:
        return fix_spaces(super()._translate_plural(one, many, number))

    def adapt_to_values(self, text: str, values: dict[str, Any]) -> str:
        return elide_vowels(text, values)


def _load_locale(code: str) -> "Locale":
    from babel import Locale

    return Locale.parse(code)


@cache
def list_languages() -> list[str]:
    """Return the codes of the available languages, English first. Read once at the start. Do not change the list."""
    return [SOURCE_LANGUAGE, *(file.stem for file in list_own_files(CATALOGUES, "*.po"))]


@cache
def list_month_names(month: int) -> list[str]:
    """Return the names of a month in all available languages, with January as 1."""
    others = [_load_locale(code).months["stand-alone"]["wide"][month] for code in list_languages()[1:]]
    return [MONTHS[month - 1], *map(str, others)]


@cache
def get_language_name(code: str) -> str:
    """Return the name of a language in that language.

    code: such as `de`.
    """
    if code == SOURCE_LANGUAGE:
        return Language.name
    locale = _load_locale(code)
    return locale.get_display_name(locale) or code


@cache
def load_language(code: str = SOURCE_LANGUAGE, zone: tzinfo | None = None) -> Language:
    """Return an available language, or English for any other code. Each language is loaded once.

    zone: the time zone in which it shows times; None for the computer's own.
    """
    if code not in list_languages()[1:]:
        return Language(zone)
    return (_French if code == "fr" else TranslatedLanguage)(CATALOGUES / f"{code}.po", zone)


def list_translations(message: str) -> list[str]:
    """Return a short text in all languages, without loading any. Its entries must be single lines without escapes."""
    entry = f'\nmsgid "{message}"\nmsgstr "'.encode()
    sources = (read_own_bytes(CATALOGUES / f"{code}.po").replace(b"\r", b"") for code in list_languages()[1:])
    rests = (source.partition(entry)[2] for source in sources)
    return [message, *filter(None, (rest.partition(b'"\n')[0].decode() for rest in rests))]


def parse_accept_language(header: str) -> str:
    """Return the code of the available language that a browser prefers, from its `Accept-Language` header."""
    ranked = []
    for index, part in enumerate(header.split(",")):
        name, _, weight = part.partition(";")
        try:
            quality = float(weight.strip().removeprefix("q=") or 1)
        except ValueError:
            continue
        if 0 < quality <= 1:
            ranked.append((-quality, index, name.strip().replace("-", "_")))
    codes = {code.casefold(): code for code in list_languages()}
    for *_, name in sorted(ranked):
        parts = name.casefold().split("_")
        for length in range(len(parts), 0, -1):
            if (match := codes.get("_".join(parts[:length]))) is not None:
                return match
    return SOURCE_LANGUAGE
