"""End the wait of a hosted council that was restored from a backup, once its host or two of its members confirm it.

One member is not enough, since the backup may list someone who was removed since.
"""

from typing import Final

import msgspec

from folkmoot.engine.context import TellerInterface
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot.web.hall import Hall
from folkmoot.web.log_copies import is_copied
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership

_SETTLED_FACT: Final = "restore settled"
"""The value of `RESTORE_FACT` for which nothing waits any more."""
_CONFIRMED_PREFIX: Final = "restore confirmed by "
_NEEDED: Final = 2


def settle_hosted_restore(service: CouncilService, teller: TellerInterface, answer: str = "") -> None:
    """Let a hosted teller go on, unless a restore is unconfirmed. Groups, which phones do not copy, wait with it.

    answer: the host's: `confirm` ends the wait, and `dismiss` the withholding of texts. Empty if there is none.
    """
    if answer == "dismiss":
        for id in service.councils:
            service.lost_removals.dismiss(id, service.lost_removals.list_epochs(id))
    waiting = [one for one in service.councils.values() if teller.find_possible_sources(one.id) is not None]
    restore = service.load_fact(RESTORE_FACT)
    is_settled = restore == service.load_fact(_SETTLED_FACT)
    if not is_settled and answer != "confirm" and any(map(is_copied, waiting)):
        return
    for council in waiting:
        teller.confirm_no_newer_copy(council.id)
    if service.councils and not is_settled:  # A council that is missing may still arrive.
        service.save_fact(_SETTLED_FACT, restore)


def is_awaiting_members(hall: Hall, council: Council) -> bool:
    """Return whether a council is hosted, and waits for the confirmation of a restore."""
    return hall.room is not None and hall.local.teller.find_possible_sources(council.id) is not None


def list_confirming(hall: Hall, council: Council) -> list[Membership]:
    """Return the members who have confirmed the latest restore, with a device that still acts for them."""
    stored = hall.local.service.load_fact(_name_fact(hall, council)) or b"[]"
    members = (hall.find_membership(council, device) for device in msgspec.json.decode(stored, type=list[bytes]))
    return [member for member in dict.fromkeys(members) if member is not None]


def confirm_as_member(hall: Hall, council: Council, device: bytes) -> None:
    """Record the confirmation of a device's owner, and end the wait if that makes two, or all."""
    service = hall.local.service
    name = _name_fact(hall, council)
    devices = msgspec.json.decode(service.load_fact(name) or b"[]", type=set[bytes])
    service.save_fact(name, msgspec.json.encode(devices | {device}))
    if len(list_confirming(hall, council)) >= min(_NEEDED, len(council.head.members)):
        hall.local.teller.confirm_no_newer_copy(council.id)
        settle_hosted_restore(service, hall.local.teller)
    service.signal_change()


def _name_fact(hall: Hall, council: Council) -> str:
    return f"{_CONFIRMED_PREFIX}{council.id.hex()} {(hall.local.service.load_fact(RESTORE_FACT) or b'').decode()}"
