"""Motions to which a member has to agree again, because they agreed with a phone that has since been lost."""

from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.ids import Membership


class LostAssent(NamedTuple):
    """An open motion to which a member has to agree again, because they agreed with a device that was lost since.

    title: the title of the proposal that the motion adopts; None for other motions.
    words: a description of the motion.
    version: the id of the version that it adopts; None for other motions.
    """

    motion: bytes
    title: str | None
    words: str
    version: bytes | None


def list_lost_assents(service: CouncilSource, council: Council, me: bytes) -> list[LostAssent]:
    """List the open motions to which the member `me` agreed only from devices that have since been revoked."""
    member = council.head.members.get(Membership(me))
    if member is None or member.seat is not None:
        return []
    lost = []
    names = PeopleNames(service, council)
    statuses = ProposalStatuses(service, council, names)
    for motion in group_twins(council).pending:
        my_devices = [
            device
            for twin in council.twins(motion)
            for assent, (membership, device) in twin.assents.items()
            if membership == me and assent not in twin.withdrawn
        ]
        if not my_devices or not member.devices.isdisjoint(my_devices):
            continue
        effect = motion.effect
        title = None
        version = None
        if isinstance(effect, Adopt) and (proposal := council.discussion.proposals.get(effect.proposal)) is not None:
            version = effect.version
            if all(version not in one.ids for one in statuses.list_open(proposal)):
                continue
            title = proposal_title(service, council, proposal, proposal.versions[version])
        lost.append(LostAssent(motion.id, title, describe_motion(service, council, names, effect), version))
    return lost
