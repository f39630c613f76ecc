"""Check a vote before a command or a program signs it, and cast a program's vote."""

import logging
from typing import Any

from folkmoot.client.motions import plan_implied_answer, sign_plans
from folkmoot.client.signer import MemberSigner, cast_vote
from folkmoot.client.terms import YES_WORDS, check_terms, fetch_vote_terms
from folkmoot.errors import Refused
from folkmoot.formats.parsing.choice import read_choice
from folkmoot.formats.parsing.elections import read_ticks
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.log import ProgressAnswer
from folkmoot.views.schemas.votes import CastAsked, CastDraft

log = logging.getLogger("folkmoot.program")


def read_answer(ballot: BallotAnswer, answer: object) -> Any:
    """Do what `read_choice` does, for a ballot as the API describes it."""
    return read_choice(restore_question(ballot.question), answer)


def sign_vote(
    signer: MemberSigner,
    ballot: BallotAnswer,
    answer: object,
    reason: str | None,
    *,
    plain: MemberSigner,
    attached: str | None = None,
) -> str:
    """Sign and submit a vote, and return its id. Raise `Refused` before signing if it would not count.

    answer: as for `read_choice`. It is converted here, since the node must not see a hidden or a secret one.
    plain: signs the answer that can go with a yes. Unlike `signer`, it must not save that as the vote, for `once`.
    attached: the key of the rotas and closings that the program has named.
    """
    refuse_endorsement(ballot)
    refuse_revealing_reason(ballot, reason)
    is_private = ballot.hidden or ballot.secret
    choice = read_answer(ballot, answer)
    draft = _fetch_draft(signer, ballot.ballot, None if is_private else choice)
    refuse_ranking(ballot, draft, choice)
    refuse_overridden(draft)
    refuse_false_keys(draft, choice)
    check_terms(fetch_vote_terms(signer, ballot, choice), attached)
    for warning in draft.key_warnings:
        log.warning("%s", warning)
    if (implied := plan_implied_answer(signer, draft.implied)) is not None:
        sign_plans(plain, [implied])
    vote = cast_vote(signer, ballot.ballot, draft, choice, reason)
    progress = signer.client.get(f"{signer.path}/operations/{vote}/progress", ProgressAnswer)
    if progress.state == "failed":  # An instruction or a recall can arrive after the draft.
        raise Refused(progress.rule or "failed", progress.words)
    return vote


def refuse_endorsement(ballot: BallotAnswer) -> None:
    """Raise `Refused` for a ballot that asks communes to endorse a decision, in which no delegate votes."""
    if ballot.endorsement is not None:
        raise Refused(
            "cast-endorsement",
            "Communes answer this with a decision of their members, not through a delegate. To propose an answer, call endorse() in a program, or type: moot endorse",
        )


def refuse_revealing_reason(ballot: BallotAnswer, reason: str | None) -> None:
    """Raise `Refused` for a reason that goes with a hidden or secret vote."""
    if reason and (ballot.hidden or ballot.secret):
        raise Refused(
            "cast-reason",
            "A hidden or secret vote cannot have a reason, since everyone could read it. Vote again without the reason.",
        )


def refuse_ranking(
    ballot: BallotAnswer, draft: CastDraft, choice: Any, advice: str = "Give a list of those whom you want."
) -> None:
    """Raise `Refused` for a ranking in an election that only takes a yes or no to each candidate.

    advice: ends the message, and says how to answer instead.
    """
    if draft.ticks_only and choice and read_ticks(choice, len(ballot.question.options)) is None:
        raise Refused("cast-election", f"You cannot rank the candidates in this election. {advice}")


def refuse_overridden(
    draft: CastDraft, advice: str = "The council has instructed its delegate otherwise. Vote as instructed."
) -> None:
    """Raise `Refused` for a delegate's vote against her council's instruction.

    advice: ends the message. A caller that knows the instruction can name it there.
    """
    if draft.against_instruction:
        raise Refused("overridden", f"This vote would not count, and was not signed. {advice}")


def refuse_false_keys(draft: CastDraft, choice: Any) -> None:
    """Raise `Refused` for a yes that the draft rules out. The node cannot do that for a hidden or secret choice."""
    if draft.key_refusal is not None and choice in YES_WORDS:
        raise Refused(draft.refusal_rule or "teller-key-false", draft.key_refusal)


def _fetch_draft(signer: MemberSigner, ballot: str, choice: Any) -> CastDraft:
    asked = CastAsked(signer.me.membership, choice)
    try:
        return signer.client.post(f"{signer.path}/ballots/{ballot}/draft", asked, CastDraft)
    except Refused as refused:
        if refused.rule in ("ballot-closed", "cast-mandate"):  # Their last sentence names a command.
            raise Refused(refused.rule, f"{str(refused).rpartition('. ')[0]}.") from None
        raise
