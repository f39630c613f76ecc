"""Descriptions of the actions of voters and tellers in ballots, as sentences without full stops."""

from node.api.messages.attachments import attachment_text, proposal_title
from node.api.messages.audience_language import audience_language
from node.api.messages.people import PeopleNames
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.operations.ballots import (
    Accept,
    BallotKey,
    CastBody,
    Certify,
    CloseBody,
    Decline,
    EndEarly,
    HeedEarly,
    OpenBallot,
    Precommit,
    Prevote,
    Propose,
    Seen,
    SignCount,
    Support,
    Unseal,
    WithdrawBallot,
)
from protocol.council.operations.base import Body
from protocol.council.voting.ballot import Ballot


def describe_ballot(service: CouncilService, council: Council, ballot: Ballot | None) -> str:
    """Return a ballot's name for use within a sentence: `the vote “Heat the hall”`, or `a vote` if it has no title."""
    language, named = (
        audience_language(service),
        None if ballot is None else attachment_text(service, council, ballot.id, ballot.body.title),
    )
    return (
        language.gettext("a vote")
        if named is None
        else language.gettext("the vote “%(title)s”", title=" ".join(named.split()))
    )


def describe_withdrawal(names: PeopleNames, ballot: Ballot) -> str | None:
    """Say that a ballot is withdrawn, or who wants to withdraw it, without a full stop.

    None if no one wants to withdraw it, or if it was counted.
    """
    by, whom = ballot.called_off(), "the council" if ballot.body.committee is None else "the members who could vote"
    if ballot.withdrawn():
        return (
            f"withdrawn by {names.person(ballot.opener).name} before anyone else voted"
            if by == "opener"
            else f"withdrawn by {whom}"
        )
    if not ballot.withdrawals or ballot.certified:
        return None
    who = sorted({names.person(said.who).name for said in ballot.withdrawals.values()})
    if by is None:
        return f"{names.language.format_list(who)} asked to withdraw it. {len(ballot.roll) // 2 + 1} of the members who can vote have to ask for that"
    return f"{names.language.format_list(who)} asked to withdraw it, and the tellers will close it"


def describe_ballot_operation(
    service: CouncilService, council: Council, names: PeopleNames, id: bytes, body: Body, author: bytes
) -> str | None:
    """Say what a voter or teller did in an operation about a ballot: `Ana voted in the vote “Heat the hall”`.

    The tellers' steps in agreeing on the next epoch (signed state) are described too. None for other operations.

    id, body, author: the operation's id, its body, and the key that signed it.
    """
    who = names.person(council.membership_of(id), author).name
    named = getattr(body, "ballot", None) or getattr(body, "of", None)
    about = describe_ballot(service, council, council.box.ballots.get(named or id))
    match body:
        case Support(proposal):
            known = council.talk.proposals.get(council.talk.proposal_of.get(proposal, b""))
            what = None if known is None else proposal_title(service, council, known)
            return f"{who} wants a vote on {'a proposal' if what is None else repr(what)}"
        case OpenBallot():
            return f"{who} opened {about}"
        case CastBody(revision=revision):
            return f"{who} {'changed their vote' if revision else 'voted'} in {about}"
        case WithdrawBallot():
            return f"{who} asked to withdraw {about}"
        case EndEarly():
            return f"{who} asked to end {about} once everyone has voted"
        case HeedEarly():
            return f"{who} will close {about} once everyone has voted"
        case Accept():
            return f"{who} accepts {about}"
        case Decline(rule=rule):
            return f"{who} declines {about} ({rule})"
        case Seen():
            return f"{who} has received votes in {about} on time"
        case CloseBody(attended=attended):
            return f"{who} closes {about}" + ("" if attended else ", but was off at the deadline")
        case BallotKey():
            return f"{who} can open secret votes"
        case Unseal():
            return f"{who} shuffles the secret votes of {about}"
        case SignCount():
            return f"{who} signs the result of {about}"
        case Certify():
            return f"{who} certifies the result of {about}"
        case Propose() | Prevote() | Precommit():
            if named not in council.box.ballots:
                about = "the next epoch"
            step = {Propose: "proposes", Prevote: "votes", Precommit: "commits"}[type(body)]
            return f"{who} {step} in round {body.round} of the agreement on {about}"
    return None
