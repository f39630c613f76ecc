"""The steps of `moot mandate instruct` for a vote above a middle tier, whose delegates answer by ballots."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from folkmoot.cli.actions.ballots.ballot_waiting import check_result_possible
from folkmoot.cli.actions.federation.instructions import pick_parent_ballot
from folkmoot.cli.actions.motions.motions import confirm_and_sign
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.actions.wait_for_effect import wait_until
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_notes
from folkmoot.client import Client
from folkmoot.client.answer_votes import build_tier_instructions, sign_tier_votes
from folkmoot.client.motions import plan_motion
from folkmoot.errors import Refused
from folkmoot.views.schemas import CharterAnswer
from folkmoot.views.schemas.ballot_drafts import TierVotes, VotedBallotsAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.log import ProgressAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.views.schemas.seats import SeatsAnswer

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.seats import Instruct


def pick_ballot_above(client: Client, mandate: MandateAnswer, query: str) -> tuple[MandateAnswer, BallotAnswer]:
    """Return the ballot that `query` names in the parent or else in the nearest tier above, and the mandate there."""
    try:
        return mandate, pick_parent_ballot(client, mandate, query)
    except Refused as refused:
        if refused.rule != "id-unknown":
            raise
        for higher in _list_mandates_above(client, mandate):
            try:
                return higher, pick_parent_ballot(client, higher, query)
            except Refused as other:
                if other.rule != "id-unknown":
                    raise
        raise


def _list_mandates_above(client: Client, mandate: MandateAnswer) -> list[MandateAnswer]:
    """List one mandate for each council beyond the parent whose log is here, the nearest first."""
    found = [mandate]
    for below in found:  # The list grows meanwhile.
        above = client.get(f"/v1/councils/{below.parent}/mandates", list[MandateAnswer])
        found += [one for one in above if one.here and all(one.parent != other.parent for other in found)]
    return found[1:]


def warn_of_waiting_motion(signer: Signer) -> None:
    """Tell the delegates of a middle tier that their motion may outlast the vote that it answers."""
    is_federation = signer.client.get(f"{signer.path}/seats", SeatsAnswer).seats
    if is_federation and signer.client.get(f"{signer.path}/charter", CharterAnswer).charter.get("endorsement"):
        print_notes(["This motion may not be decided before that vote ends. To avoid that, use --vote."])


def vote_as_delegate(
    signer: Signer, effect: "Instruct", plan: TierVotes, description: str, params: Mapping[str, Any]
) -> None:
    """Open the planned ballots, cast the votes, and print what they mean.

    params: the options of the command: wait, seconds, reason.
    """
    ballots = list(sign_tier_votes(signer, plan, effect.split[0][2], params["reason"]))
    if params["wait"] and not is_dry_run():
        _wait_for_receipts(signer, ballots, params["seconds"])
    words = (
        f"You answered {description}. If more than half of the delegates do, it is the vote of {one_line(signer.council.name)}."
        if plan.offered
        else "You cannot start a vote on this answer now. Your vote counts against the other answers."
    )
    signer.caller.print_answer(VotedBallotsAnswer(ballots), [words])


def _wait_for_receipts(signer: Signer, ballots: list[str], seconds: float | None) -> None:
    """Wait until the tellers have the signer's votes in these ballots. Raise `Refused` if one cannot count."""
    me = signer.me.membership

    def is_received(ballot: str) -> bool:
        answer = signer.client.get(f"{signer.path}/ballots/{ballot}", BallotAnswer, voter=me)
        check_result_possible(answer)
        last = next((vote.last for vote in answer.votes if vote.voter.membership == me), None)
        if last is None:
            return False
        progress = signer.client.get(f"{signer.path}/operations/{last.operation}/progress", ProgressAnswer)
        if progress.state == "failed":
            raise Refused(progress.rule or "failed", clean_text(progress.words))
        return progress.state == "done"

    def poll() -> bool | None:
        return all(map(is_received, ballots)) or None

    reason = "too few counting computers have confirmed your answer"
    wait_until(signer.client, signer.council.council, poll, seconds, reason, counted=True)


def instruct_as_member(signer: Signer, effect: "Instruct", plan: TierVotes) -> list[str]:
    """Support the instructions by which an answer binds the commune's delegate, and return the ids of their motions."""
    if effects := build_tier_instructions(effect.parent, plan):
        return confirm_and_sign(signer, [plan_motion(signer, one) for one in effects], None)
    print_notes([plan.binds or "This answer is advice for your delegate."])
    return []
