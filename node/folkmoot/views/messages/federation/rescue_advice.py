"""Advice about a council's new tellers that its parent has yet to accept."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.schemas.seats import ParentAnswer


def advise_on_belief(council: str, parent: ParentAnswer) -> str:
    """Return the next step for the members of the council with this id."""
    if parent.unreported:
        return f"None of its computers has confirmed our report yet. If that lasts, ask a delegate there for a new invitation, and type here: moot federation join INVITATION -c {council[:15]}"
    codes = "".join(f" --code {code}" for code in parent.codes or ())
    return (
        f"Ask the members there to type: moot seat believe {council[:15]} -c {parent.council[:15]}{codes}. "
        "If its councils have to approve, that usually takes a week, so that an impostor can be exposed."
    )


def describe_false_rescue(language: Language, parent: str) -> str:
    """Warn a council's members that the parent with this name votes on tellers of which their log knows nothing."""
    return language.gettext("%(name)s is voting on unknown counting computers for us.", name=parent)


def advise_on_false_rescue(language: Language, *, can_stop: bool, by_absence: bool) -> str:
    """Say what members can do about that.

    can_stop: whether the parent still follows their decisions.
    by_absence: whether one member can cause such a decision by being away.
    """
    if not can_stop:
        return language.gettext(
            "If we did not choose them, ask the delegates there to vote no. We cannot stop this ourselves, because our decisions do not count there at the moment."
        )
    advice = language.gettext(
        "If we did not choose them, someone is trying to take our seat. Tell the delegates. Any decision of ours stops this, once it has arrived there."
    )
    if not by_absence:
        return advice
    absence = language.gettext("It is enough that one of us says they are away.")
    return f"{advice} {absence}"
