"""Tell the owner of a new phone which of their councils and groups have not confirmed it yet."""

from folkmoot.engine.councils.lost_devices import has_revoked
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.web.visits import Hall
from folkmoot_protocol.ids import Membership


def describe_unconfirmed(hall: Hall, device: bytes | None, language: Language) -> list[str]:
    """Return a short text for each council or group in which a new phone waits, with what its owner can do."""
    texts = []
    councils = hall.service.councils.values()
    for council in councils:
        for phone in hall.list_new_phones(council):
            if phone.device != device:
                continue
            text = language.gettext(
                "“%(name)s” has not confirmed this phone yet, so you cannot open it here. Ask another of its members to confirm it under “Now”.",
                name=collapse_spaces(council.charter.name),
            )
            reported = {lost.device for lost in phone.lost}
            lost_devices = [
                key
                for key in council.head.members[Membership(phone.membership)].devices
                if key in reported or any(has_revoked(other, key) for other in councils)
            ]
            if any(hall.find_membership(council, key) for key in lost_devices):
                text += " " + language.gettext("Until then, your lost phone can still open it.")
            elif lost_devices:
                text += " " + language.gettext("Your lost phone can no longer open it.")
            texts.append(text)
    return sorted(texts)
