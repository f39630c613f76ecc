"""End a ballot that was opened by mistake."""

from folkmoot.cli.actions.ballots.ballot_phrases import format_status, quoted_title
from folkmoot.cli.actions.ballots.ballot_waiting import check_result_possible
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.actions.wait_for_effect import wait_until
from folkmoot.errors import Refused
from folkmoot.views.messages.failure_reasons import BALLOT_WITHDRAWN
from folkmoot.views.schemas.ballots import BallotAnswer


def withdraw_ballot(signer: Signer, answer: BallotAnswer) -> str:
    """Sign that a ballot is to end without a result, and return the operation's id.

    Raise `Refused` if it cannot be withdrawn.
    """
    title = quoted_title(answer.title)
    if answer.state not in ("waiting", "open"):
        raise Refused("ballot-over", f"The vote {title} has ended: {format_status(answer)}.")
    if answer.endorsement is not None:
        raise Refused("ballot-withdraw", f"The vote {title} cannot be withdrawn: it asks councils to endorse a text.")
    if answer.asks_councils:
        raise Refused(
            "ballot-withdraw",
            f"The vote {title} cannot be withdrawn, because the communes have the right to answer it. If it was a mistake, say so in a comment, and vote against it.",
        )
    return signer.sign("ballot.withdraw", ballot=answer.ballot)


def wait_for_withdrawal(signer: Signer, ballot: str, seconds: float | None) -> BallotAnswer:
    """Wait until a ballot has ended without a result, and return it. Raise `Refused` if the time runs out first.

    The tellers certify the end, except for a lot, and for a secret ballot, whose votes stay sealed.
    """
    path = f"{signer.path}/ballots/{ballot}"

    def poll() -> BallotAnswer | None:
        answer = signer.client.get(path, BallotAnswer)
        if answer.state in ("certified", "declined") or answer.void == BALLOT_WITHDRAWN:
            return answer
        check_result_possible(answer)
        return None

    return wait_until(
        signer.client, signer.council.council, poll, seconds, "the counting computers have not ended the vote yet"
    )
