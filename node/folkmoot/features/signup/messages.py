"""Translated sentences about sign-up lists for events with limited places, such as `You have a place.`"""

from typing import Final

from folkmoot.features.signup.offer import LoadedSignupList, Signup
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts


def describe_places(offer: LoadedSignupList, language: Language) -> str:
    """Describe whether a sign-up list still has room, such as `3 places free` or `Full, with a waiting list`."""
    if offer.state == "cancelled":
        return language.gettext("Cancelled")
    if offer.state == "closed":
        return language.gettext("Closed for sign-ups")
    if not offer.free:
        return language.gettext("Full, with a waiting list")
    return language.ngettext(
        "%(number)s place free", "%(number)s places free", offer.free, number=language.number(offer.free)
    )


def describe_signup(signup: Signup, language: Language) -> str:
    """Tell a member the status of their sign-up, such as `You have a place.` or their number on the waiting list."""
    if signup.status == "cancelled":
        return language.gettext("You had signed up for this.")
    if signup.status == "late":
        return language.gettext("The list was closed before your sign-up arrived.")
    if signup.status == "wait":
        return language.gettext(
            "You are number %(number)s on the waiting list.", number=language.number(signup.position)
        )
    if signup.entrant.is_confirmed:
        return language.gettext("You have a place.")
    return language.gettext("You have signed up. Your place is not certain until the counting computer confirms it.")


def name_slot(offer: LoadedSignupList, slot: int, language: Language) -> str:
    """Return the title of a sign-up list with the name of one of its slots, if it has one: `Sauna (evening)`.

    slot: the index of the slot, a part of the list with places of its own.
    """
    title = offer.title or language.gettext("A sign-up list")
    return f"{title} ({offer.names[slot]})" if offer.names[slot] else title


SIGNED: Final = hooks.operation_texts.provide({
    "signup.offer": OperationTexts("offered places to sign up for", gettext_noop("You offered places to sign up for")),
    "signup.answer": OperationTexts("signed up for a place, or declined one", gettext_noop("You signed up for a place, or declined one")),
    "signup.change": OperationTexts("changed a sign-up list", gettext_noop("You changed a sign-up list")),
    "teller.signups": OperationTexts("confirmed sign-ups"),
})  # fmt: skip
