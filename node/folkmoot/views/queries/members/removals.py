"""What a person may still learn about their own removal from a council."""

from typing import NamedTuple

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.lost_devices import is_lost_in_group
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas import PersonAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.operations.kinds import Move


class Removal(NamedTuple):
    """A removal, without the names of those who agreed.

    council: its name at the time.
    agreed: how many of the `voters` signed the motion; 0 if a ballot decided.
    reason: the mover and her words, unless she gave none or they were erased.
    """

    time: int
    name: str
    council: str
    agreed: int
    voters: int
    reason: tuple[PersonAnswer, str] | None


def find_removal(service: CouncilSource, council: Council, device: bytes) -> Removal | None:
    """Return the removal of a device's owner. None if the device was revoked by then, or its owner has come back."""
    if device not in council.head.devices_ever or is_lost_in_group(service.councils, council, device):
        return None
    for epoch, entry in list_entries(council, "remove"):
        assert entry["kind"] == "remove"
        before, link = council.branch.links[epoch - 1 : epoch + 1]
        member = before.members.get(entry["membership"])
        if member is None or member.seat is not None or device not in member.devices:
            continue
        if member.person in council.head.persons() or any(
            _revokes(one, member.membership, device) for one in link.effects
        ):
            return None
        names = PeopleNames(service, council)
        motion = council.motions.get(entry["reason"])
        reason = None
        if motion is not None and isinstance(motion.body, Move):
            words = attachment_text(service, council, motion.id, motion.body.reason)
            reason = (names.person(motion.membership), words) if words else None
        person = names.person(member.membership)
        return Removal(
            time=council.time_of(link.operation),
            name=person.own_name or person.name,
            council=collapse_spaces(council.charters[epoch - 1].name),
            agreed=len(entry.get("assents", ())),
            voters=sum(one.has_vote for one in {**link.members, **before.members}.values()),
            reason=reason,
        )
    return None


def _revokes(entry: EpochEntry, member: bytes, device: bytes) -> bool:
    if entry["kind"] == "rekey":
        return bool(entry["membership"] == member)
    return entry["kind"] == "revoke-device" and entry["device"] == device
