"""Tell a delegate where the name that she gives a federation stands, and who can read it."""

from folkmoot.formats.i18n.english import Language
from folkmoot.views.schemas.delegate_names import DelegateNameAnswer


def describe_name(answer: DelegateNameAnswer, language: Language) -> str:
    """Say how the federation shows the reader, and whether a change is still on its way."""
    council = answer.parent_name
    if answer.has_arrived:
        return language.gettext("%(council)s shows you as %(name)s.", council=council, name=answer.shown)
    if answer.name is not None:
        return language.gettext(
            "You have given the name “%(name)s”. An up-to-date counting computer sends it once %(council)s knows that we chose you. A correction can take an hour.",
            council=council,
            name=answer.name,
        )
    if answer.shown is not None:
        return language.gettext(
            "%(council)s still shows you as %(name)s, until our counting computer has withdrawn that.",
            council=council,
            name=answer.shown,
        )
    return language.gettext("You have no name in %(council)s.", council=council)


def describe_name_readers(answer: DelegateNameAnswer, language: Language) -> str:
    """Say who could read a name that the reader gives."""
    council = answer.parent_name
    if answer.is_public:
        return language.gettext("%(council)s is public, so anyone can read your name there.", council=council)
    if answer.is_public is None:
        return language.gettext(
            "The other communes can then see your name. So can anyone, if %(council)s is public.", council=council
        )
    return language.gettext("The other communes in %(council)s can then see your name.", council=council)
