"""Column headings of exported accounts, in the language of the person who exports them."""

from functools import cache

from folkmoot.formats.file_formats.accounts.column_titles import ENGLISH_TITLES, ColumnTitles
from folkmoot.formats.i18n.languages import Language, list_languages, load_language
from folkmoot.support.white_space import collapse_spaces


def get_headings(language: Language) -> ColumnTitles:
    """Return the column headings of exported accounts in one language.

    They fall back to English if the translation has a different number of columns.
    """
    # translators: the columns of a spreadsheet, in this order, with | between them
    columns = language.gettext(
        "date | description | category | account | type | minutes | hours | amount | currency | recorded by | entry"
    )
    # translators: the types of accounts in that spreadsheet, with | between them
    account_types = language.gettext("member | all of us | cash or bank | household | on its way")
    cells = [collapse_spaces(cell) for text in (columns, account_types) for cell in text.split("|")]
    titles = ColumnTitles(*cells) if len(cells) == len(ENGLISH_TITLES) - 3 else ENGLISH_TITLES
    # translators: another type of account in that spreadsheet
    return titles._replace(
        point=language.decimal_separator,
        seat=language.gettext("another council"),
        # translators: a column in that spreadsheet, for entries that count only because no one objected
        unconfirmed=language.gettext("not confirmed"),
    )


@cache
def list_all_headings() -> tuple[ColumnTitles, ...]:
    """Return the column headings of exported accounts in every language in which a table may have been exported."""
    return tuple(dict.fromkeys([ENGLISH_TITLES, *(get_headings(load_language(code)) for code in list_languages())]))
