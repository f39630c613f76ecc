"""Name a committee in a sentence."""

from node.formats.i18n.languages import Language


def format_committee_name(name: str, language: Language) -> str:
    """Return a committee's name for use within a sentence: `the committee “Kitchen”`."""
    return language.gettext("the committee “%(committee)s”", committee=" ".join(name.split()))
