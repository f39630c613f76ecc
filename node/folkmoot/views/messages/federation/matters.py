"""Describe motions that let a parent council decide on a subject (matter), or take the subject back."""

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import HandUp


def list_matter_consequences(council: Council, parent: str, effect: HandUp, language: Language) -> list[str]:
    """Return sentences about what follows if a council lets its parent decide on a subject, or takes the subject back.

    An example is `Texts of Valley on this subject will apply to us, including any that are in force now.`

    parent: the name of the parent council.
    effect: the change that a motion proposes.
    """
    if effect.handed:
        sentences = [
            gettext_noop("Texts of %(council)s on this subject will apply to us, including any that are in force now."),
            gettext_noop("We can take the subject back at any time. No one in %(council)s has to agree."),
        ]
    elif (effect.parent, effect.matter) in council.head.matters:
        sentences = [
            gettext_noop("Texts of %(council)s on this subject will no longer apply to us. No one there has to agree."),
            gettext_noop("We stay in %(council)s, and its other texts still apply to us."),
        ]
    else:
        sentences = [gettext_noop("Nothing changes, but we will have a signed record to show to %(council)s.")]
    return [language.gettext(template, council=parent) for template in sentences]
