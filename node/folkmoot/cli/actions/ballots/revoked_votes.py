"""Votes and assents that are lost when a device is revoked, and signing them again from this computer.

An assent is a member's signature under a proposal.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.ballots.ballot_selection import list_running_ballots
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text, format_time, one_line, short_id
from folkmoot.client.signer import cast_vote
from folkmoot.errors import Refused
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.votes import CastAsked, CastDraft


@dataclass(frozen=True, slots=True)
class RevokedVote:
    """A vote or an assent (a signature under a proposal) that is lost when the device that signed it is revoked.

    about: the id of the ballot or motion (a proposal that members decide by signing it).
    words: a description to print.
    command: the command that repeats it.
    """

    about: str
    words: str
    command: str
    repeat: Callable[[], object] | None
    """A function that signs the lost vote or assent again. None if only the voter knows the choice."""


def list_votes_by_device(signer: Signer, device: str) -> list[RevokedVote]:
    """Return what the signer has signed with one device in open ballots and motions, and would lose by revoking it.

    device: its `did:key`.
    """
    votes = []
    for line in list_running_ballots(signer.client, signer.council.council):
        if line.takes_votes and not line.drawn:
            answer = signer.client.get(f"{signer.path}/ballots/{line.ballot}", BallotAnswer)
            vote = next((vote for vote in answer.votes if vote.voter.membership == signer.me.membership), None)
            if vote is not None and vote.cast is not None and vote.cast.device == device:
                votes.append(_build_revoked_vote(signer, answer))
    for motion in signer.client.get(f"{signer.path}/motions", list[MotionAnswer]):
        own_assents = [
            assent for assent in motion.assents if assent.counts and assent.member.membership == signer.me.membership
        ]
        if motion.state == "open" and own_assents and all(assent.device == device for assent in own_assents):
            votes.append(_build_revoked_assent(signer, motion, own_assents[0].time))
    return votes


def _build_revoked_vote(signer: Signer, answer: BallotAnswer) -> RevokedVote:
    cast = next(vote.cast for vote in answer.votes if vote.voter.membership == signer.me.membership)
    assert cast is not None
    if cast.words is None:
        description = "a secret vote" if answer.secret else "a hidden vote"
        choice = answer.question.how
    else:
        description = f"your vote '{one_line(cast.words)}'"
        choice = quote_argument(cast.words)
    command = f"moot ballot cast {short_id(answer.ballot)}{'' if answer.secret else f' {choice}'}"

    def repeat() -> None:
        path = f"{signer.path}/ballots/{answer.ballot}/draft"
        draft = signer.client.post(path, CastAsked(membership=signer.me.membership), CastDraft)
        cast_vote(signer, answer.ballot, draft, cast.choice, cast.reason)

    return RevokedVote(
        answer.ballot,
        f"{description} in {quoted_title(answer.title)}, {format_time(cast.time)}",
        clean_text(command),
        None if cast.words is None else repeat,
    )


def _build_revoked_assent(signer: Signer, motion: MotionAnswer, time: int) -> RevokedVote:
    def repeat() -> None:
        # The old assent counts until the device is revoked, so this one is a second one.
        if signer.client.get(f"{signer.path}/motions/{motion.motion}", MotionAnswer).state == "open":
            signer.sign("motion.assent", motion=motion.motion)

    description = f"your agreement to {one_line(motion.words)}, {format_time(time)}"
    return RevokedVote(motion.motion, description, f"moot assent {short_id(motion.motion)}", repeat)


def repeat_votes(votes: Sequence[RevokedVote]) -> list[tuple[RevokedVote, str | None]]:
    """Sign again the votes and assents that were lost because their device was revoked.

    Return those that could not be signed, each with the reason.
    """
    failed: list[tuple[RevokedVote, str | None]] = []
    for vote in votes:
        if vote.repeat is None:
            failed.append((vote, "only you know how you voted"))
            continue
        try:
            vote.repeat()
        except Refused as refusal:
            failed.append((vote, refusal.message))
    return failed
