"""Find the devices of a member that cannot be revoked yet without cancelling an answer of hers."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot_protocol.council.council import Council


def list_answering_devices(service: CouncilSource, council: Council, me: bytes) -> set[bytes]:
    """Return the keys that have signed a vote, an assent or a proxy for `me` in anything that is still undecided."""
    ballots = [ballot for ballot in council.ballot_box.running.values() if is_undecided(service, council, ballot)]
    casts = [ballot.cast(id) for ballot in ballots for id in ballot.list_votes()]
    for assembly in council.assemblies.values():
        if service.clock() < assembly.ends and not assembly.is_cancelled:
            casts += assembly.proxies.kept.values()
    signers = {(cast.voter, cast.device) for cast in casts}
    for motion in council.pending().motions.values():
        signers.update(motion.assents.values())
    return {device for member, device in signers if member == me}
