"""Name a committee in a sentence."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces


def format_committee_name(name: str, language: Language) -> str:
    """Return a committee's name for use within a sentence: `the committee “Kitchen”`."""
    return language.gettext("the committee “%(committee)s”", committee=collapse_spaces(name))
