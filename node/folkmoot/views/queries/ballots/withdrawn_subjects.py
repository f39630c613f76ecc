"""Say what the withdrawal of a proposal or an invitation does to a ballot about it.

From `folkmoot/3` on, it only stops a ballot whose opening builds on it, or whose assembly's call does (`Retractions`).
A text that its author deletes stops a ballot that runs too long to protect it.
"""

from collections.abc import Iterable
from typing import NamedTuple

from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Admit, Adopt, Uninvite
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.consequences import MAX_TEXT_PINNING


class WithdrawnSubject(NamedTuple):
    """The withdrawal of what a ballot is about.

    reason: `PROPOSAL_WITHDRAWN`, `TEXT_ERASED` or `INVITATION_WITHDRAWN`.
    stops: whether the ballot's result lapses for that reason.
    """

    reason: str
    stops: bool


def find_withdrawn_subject(council: Council, ballot: Ballot) -> WithdrawnSubject | None:
    """Return the withdrawal of the proposal that a ballot would adopt, or of its applicant's invitation, if any."""
    effect = read_effect(ballot.body.effect)
    if isinstance(effect, Adopt) and ballot.lasts > MAX_TEXT_PINNING and _is_erased_by_author(council, effect.version):
        return WithdrawnSubject(lapse_reasons.TEXT_ERASED, stops=True)
    if (
        isinstance(effect, Adopt)
        and effect.proposal in council.discussion.proposals
        and council.withdrawn(effect.proposal)
    ):
        withdrawals = list(council.discussion.proposals[effect.proposal].withdrawn)
        return WithdrawnSubject(lapse_reasons.PROPOSAL_WITHDRAWN, _is_stopped(council, ballot, withdrawals))
    if isinstance(effect, Admit) and (invitation := _find_withdrawn_invitation(council, effect.request)):
        withdrawals = list_invitation_withdrawals(council, [ballot.id], invitation)
        return WithdrawnSubject(lapse_reasons.INVITATION_WITHDRAWN, _is_stopped(council, ballot, withdrawals))
    return None


def _is_erased_by_author(council: Council, version: bytes) -> bool:
    return any(operation == version for operation, _ in council.pending().own_erased)


def _find_withdrawn_invitation(council: Council, request: bytes) -> bytes | None:
    state = council.coming()
    if request not in state.requests:
        return None
    invitation = state.requests[request][0]
    return invitation if state.invitations[invitation].withdrawn else None


def list_invitation_withdrawals(council: Council, basis: Iterable[bytes], invitation: bytes) -> list[bytes]:
    """List those that an epoch has absorbed, and the others among the operations `basis` and their ancestors."""
    facts = council.fold.unabsorbed.fresh(basis)
    recent = [one.id for one in facts if isinstance(one.body, Uninvite) and one.body.invitation == invitation]
    return [*council.head.history.taken_back.get(("invitation", invitation), ()), *recent]


def _is_stopped(council: Council, ballot: Ballot, withdrawals: list[bytes]) -> bool:
    if not council.charter.behaviour.decisions_in_sequence:
        return True
    start = ballot.announced if isinstance(ballot, ItemBallot) and ballot.announced else ballot.id
    return any(council.dag.builds_on(start, [one]) for one in withdrawals)
