"""Motions to which a member has to agree again, because they agreed with a phone that has since been lost."""

from typing import NamedTuple

from node.api.messages.attachments import list_latest_versions, proposal_title
from node.api.messages.motions import describe_motion
from node.api.messages.people import PeopleNames
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal
from protocol.council.operations.kinds import Adopt
from protocol.ids import Membership


class LostAssent(NamedTuple):
    """An open motion to which a member has to agree again, because they agreed with a device that was lost since.

    title: the title of the proposal that the motion adopts; None for other motions.
    words: a description of the motion.
    """

    motion: bytes
    title: str | None
    words: str


def list_lost_assents(service: CouncilService, council: Council, me: bytes) -> list[LostAssent]:
    """List the open motions to which the member `me` agreed only from devices that have since been revoked."""
    member = council.head.members.get(Membership(me))
    if member is None or member.seat is not None:
        return []
    lost, names = [], PeopleNames(service, council)
    for motion in council.pending().motions.values():
        my_devices = [
            device
            for assent, (membership, device) in motion.assents.items()
            if membership == me and assent not in motion.withdrawn
        ]
        if not my_devices or not member.devices.isdisjoint(my_devices):
            continue
        effect = motion.effect
        proposal = council.talk.proposals.get(effect.proposal) if isinstance(effect, Adopt) else None
        if (
            isinstance(effect, Adopt)
            and proposal is not None
            and not _is_version_open(council, proposal, effect.version)
        ):
            continue
        title = None if proposal is None else proposal_title(service, council, proposal)
        lost.append(LostAssent(motion.id, title, describe_motion(service, council, names, effect)))
    return lost


def _is_version_open(council: Council, proposal: Proposal, version: bytes) -> bool:
    """Return whether members can still agree to a version of a proposal: it was not replaced, adopted or withdrawn."""
    latest, adopted = (
        {item.id for item in list_latest_versions(council, proposal)},
        council.head.adopted.get(proposal.id),
    )
    return (
        version in latest and not council.withdrawn(proposal.id) and (adopted is None or adopted.version not in latest)
    )
