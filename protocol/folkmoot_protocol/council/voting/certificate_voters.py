"""Work out whose votes a certificate lists, and which of them it leaves in doubt.

No signature covers a certificate's `devices` and `back`. Whatever only they assert is refused here, or is a doubt.
"""

from collections import Counter
from collections.abc import Mapping, Set
from dataclasses import dataclass
from typing import Final

from ...errors import Refusal
from ...ids import Membership
from ...keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, verify
from ...log.operation import Envelope, decode_envelope
from ..assembly.item_ballot import ItemBallot
from ..membership.persons import Persons
from ..membership.roll import Member
from ..operations.kinds import EnrolDevice, enrolment_message, parse_body
from .ballot import Ballot
from .certificate_format import Certificate

__all__ = [
    "DeviceOwners",
    "RecountDoubts",
    "add_members_without_vote",
    "count_merged_voters",
    "count_unappointed_votes",
    "count_unasked_votes",
    "is_enrolment_of",
    "read_device_owners",
    "read_persons",
]

_SHARED_DEVICE: Final = Refusal("certificate-device", "a device in the certificate is listed twice, or out of order.")
_NOT_ENROLLED: Final = Refusal("certificate-device", "a device in the certificate was not enrolled by its voter.")


@dataclass(frozen=True, slots=True)
class RecountDoubts:
    """What a successful recount had to take on the tellers' word. None of these shows that they lied.

    unowned: the listed votes and proxy appointments that the file does not connect with a voter.
    unasked: the listed votes by or for someone whom, according to the tellers, the ballot did not ask.
    unopened: the listed hidden votes without enough openings that fit, and secret ones without a valid proof.
    ungranted: the devices that signed something listed, and have neither a place on the roll nor a grant.
    merged: the voters who signed with several of the other devices. A false roll could make one voter of several.
    """

    unowned: int = 0
    unasked: int = 0
    unopened: int = 0
    ungranted: int = 0
    merged: int = 0


@dataclass(frozen=True, slots=True)
class DeviceOwners:
    """The membership to which each device in a certificate belongs.
    ungranted: the devices for which nothing proves it.
    """

    members: Mapping[bytes, Membership]
    ungranted: Set[bytes]


def read_persons(certificate: Certificate, roll: Mapping[Membership, Member]) -> Persons | Refusal:
    """Return which memberships belong to one person according to `back`, or a refusal if that contradicts the roll."""
    persons = Persons()
    for later, original in certificate.back or []:
        if later in roll:
            return Refusal("certificate-back", "the certificate says that a member on its roll joined later.")
        persons.add(Membership(original), Membership(original))
        persons.add(Membership(later), Membership(original))
    return persons


def read_device_owners(certificate: Certificate, ballot: Ballot) -> DeviceOwners | Refusal:
    """Return the owners of the devices in `roll` and `devices`, or a refusal if one has two owners or a false grant."""
    rows = certificate.devices or []
    on_roll = [(device, who) for who, member in ballot.whole.items() for device in member.devices]
    later = [(device, Membership(who)) for device, who, _ in rows]
    members = dict([*on_roll, *later])
    if len(members) < len(on_roll) + len(later) or later != sorted(later):
        return _SHARED_DEVICE
    signers = add_members_without_vote(ballot.whole, ballot.roll)
    joined = set[bytes]()
    if ballot.electorate is not None:
        joined = {*(certificate.voters or ()), *(who for who, _ in certificate.back or ())}
    for device, who, grant in rows:
        member = signers.get(Membership(who))
        if grant is None:
            is_valid = member is not None or who in joined
        else:
            is_valid = member is not None and is_enrolment_of(decode_envelope(grant), device, member)
        if not is_valid:
            return _NOT_ENROLLED
    return DeviceOwners(members, {device for device, _, grant in rows if grant is None})


def count_merged_voters(ballot: Ballot, owners: DeviceOwners, authors: Set[bytes]) -> int:
    """Return how many people own more than one of the devices `authors`, not counting the ungranted ones."""
    devices = (authors & owners.members.keys()) - owners.ungranted
    by_person = Counter(ballot.place(owners.members[device]) for device in devices)
    return sum(count > 1 for count in by_person.values())


def count_unasked_votes(ballot: Ballot, voters: Mapping[Membership, Member]) -> int:
    """Return how many of a ballot's votes were cast by or for someone who is not in `voters`."""
    unasked = sum(ballot.place(Membership(vote.voter)) not in voters for vote in ballot.casts.values())
    if isinstance(ballot, ItemBallot):
        holders = add_members_without_vote(ballot.whole, voters)
        unasked += sum(
            ballot.place(vote.owner) not in voters or ballot.place(Membership(vote.voter)) not in holders
            for vote in ballot.proxy_votes.values()
        )
    return unasked


def count_unappointed_votes(ballot: ItemBallot) -> int:
    """Return how many votes were cast for a member of whom the ballot has no appointment of that proxy."""
    gives = ballot.proxies.kept.values()
    appointed = {(ballot.place(Membership(give.voter)), ballot.find_holder(give)) for give in gives}
    return sum(
        (ballot.place(vote.owner), ballot.place(Membership(vote.voter))) not in appointed
        for vote in ballot.proxy_votes.values()
    )


def add_members_without_vote(
    whole: Mapping[Membership, Member], asked: Mapping[Membership, Member]
) -> Mapping[Membership, Member]:
    """Return everyone who may sign a vote: the ballot's voters, plus members without shares, who can act as proxies.

    whole: all members of the council.
    asked: the members who have a vote in the ballot.
    """
    return {**{who: member for who, member in whole.items() if not member.has_vote}, **asked}


def is_enrolment_of(envelope: Envelope, device: bytes, member: Member) -> bool:
    """Return whether `envelope` is a `device.enrol` that both `device` and the member's person key have agreed to."""
    body = parse_body(envelope.operation)
    if not isinstance(body, EnrolDevice) or (body.membership, body.device) != (member.membership, device):
        return False
    message = enrolment_message(member.membership, member.person, device)
    is_granted = verify(member.person, ENROLMENT_DOMAIN, message, body.grant)
    return is_granted and verify(device, POSSESSION_DOMAIN, message, body.possession)
