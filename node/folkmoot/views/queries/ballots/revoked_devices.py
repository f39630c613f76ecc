"""Find the devices whose votes in a ballot the tellers do not count."""

from folkmoot.engine.councils.attendance import get_listing_end
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.own_acts import is_revocation_signed
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership


def list_revoked_devices(council: Council, ballot: Ballot) -> dict[tuple[bytes, bytes], bytes]:
    """Map each `(signer, device key)` whose votes in a ballot do not count to the operation that causes this.

    A pair is included if the device was revoked or replaced before voting ended, or the voter left before the deadline.
    """
    pairs = {(cast.voter, cast.device) for cast in ballot.casts.values()}
    if isinstance(ballot, ItemBallot):
        pairs |= {(cast.voter, cast.device) for cast in (*ballot.proxy_votes.values(), *ballot.proxies.kept.values())}
    # Members who returned with their own recovery words keep their earlier vote.
    former = {voter for voter, _ in pairs}.difference(council.head.members)
    departed = {voter for voter in former if ballot.now(Membership(voter)) not in council.head.members}
    absent = departed if ballot.charter.behaviour.tellers_omit_former_voters else set()
    departures = {voter: ids for voter, ids in council.gone().items() if voter in absent} if absent else {}
    left = {
        voter: id
        for voter, ids in departures.items()
        for id in sorted(ids)
        if _is_signed_before(council, id, ballot.current.deadline)
    }
    revoked = {pair: left[pair[0]] for pair in pairs if pair[0] in left} if left else {}
    rekeyed = council.ballot_box.rekeyed if ballot.charter.behaviour.tellers_omit_former_voters else {}
    if not council.ballot_box.revocations and not rekeyed:
        return revoked
    end = get_listing_end(ballot)
    for epoch, members in rekeyed.items():
        replaced = pairs & {(member, device) for member, devices in members for device in devices}
        if replaced and _is_signed_before(council, epoch, end):
            revoked |= dict.fromkeys(replaced, epoch)
    for id, body in council.ballot_box.revocations.items():
        key = (Membership(body.membership), body.device)
        if key not in pairs or not _is_signed_before(council, id, end):
            continue
        persons = ballot.list_revoking_keys(*key, council.head.members)
        if any(is_revocation_signed(council.id, person, body) for person in persons):
            revoked.setdefault(key, id)
    return revoked


def _is_signed_before(council: Council, operation: bytes, time: int) -> bool:
    """Return whether the operation with this id is on this node, and was signed before `time` (ms)."""
    return operation in council.dag.rows and council.time_of(operation) < time
