"""Tell drafts, about which no one is asked yet, from other proposals."""

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import MarkDraft
from folkmoot_protocol.council.operations.kinds import Adopt, Move


def is_draft(council: Council, proposal: bytes) -> bool:
    """Return whether the proposer calls a proposal a draft, and no motion, ballot or agenda has ever named it."""
    if proposal not in council.annotations.drafted or council.withdrawn(proposal):
        return False
    if not [one.body.draft for one in council.annotations.about(proposal) if isinstance(one.body, MarkDraft)][-1]:
        return False
    if proposal in council.head.adopted:
        return False
    effects = (motion.body.effect for motion in council.motions.values() if isinstance(motion.body, Move))
    if any(isinstance(effect, Adopt) and effect.proposal == proposal for effect in effects):
        return False
    versions = council.discussion.proposals[proposal].versions.keys()
    if any(versions & {one.adopts, one.body.proposal, *one.body.pins} for one in council.ballot_box.ballots.values()):
        return False
    return not any(item.version in versions for assembly in council.assemblies.values() for item in assembly.agenda)
