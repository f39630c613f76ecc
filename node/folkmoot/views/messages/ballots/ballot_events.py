"""Descriptions of the actions of voters and tellers in ballots, as sentences without full stops."""

from folkmoot.engine.councils.attendance import was_online
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.federation.waiting_effects import describe_ballot_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballots import (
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
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.voting.ballot import Ballot


def describe_ballot(service: CouncilSource, council: Council, ballot: Ballot | None) -> str:
    """Return a ballot's name for use within a sentence: `the vote “Heat the hall”`, or `a vote` if it has no title."""
    language = audience_language(service)
    title = None if ballot is None else describe_ballot_title(service, council, ballot)
    return (
        language.gettext("a vote")
        if title is None
        else language.gettext("the vote “%(title)s”", title=collapse_spaces(title))
    )


def describe_withdrawal(names: PeopleNames, ballot: Ballot, federation: str | None) -> str | None:
    """Say that a ballot is withdrawn, or who wants to withdraw it, without a full stop.

    None if no one wants to withdraw it, or if it was counted.

    federation: the council's name if only delegates vote in the ballot.
    """
    who = name_those_asked(federation, 1)
    by = ballot.called_off()
    is_by_voters = all(request.who in ballot.roll for request in ballot.withdrawals.values())
    voters = f"the {who}s who could vote" if ballot.body.committee is not None and is_by_voters else "the council"
    if ballot.withdrawn():
        return (
            f"withdrawn by {names.person(ballot.opener).name} before anyone else voted"
            if by == "opener"
            else f"withdrawn by {voters}"
        )
    if not ballot.withdrawals or ballot.certified:
        return None
    requesters = sorted({names.person(withdrawal.who).name for withdrawal in ballot.withdrawals.values()})
    everyone = ballot.list_withdrawing_rolls()[-1]
    if by is None and (ballot.drawn or not is_by_voters):
        return f"{names.language.format_list(requesters)} asked to withdraw it. {len(everyone) // 2 + 1} {who}s of the council have to ask for that"
    if by is None:
        return f"{names.language.format_list(requesters)} asked to withdraw it. {len(ballot.roll) // 2 + 1} of the {who}s who can vote have to ask for that"
    request = f"{names.language.format_list(requesters)} asked to withdraw it"
    if by != "opener":
        return f"{request}, and the tellers will close it"
    # The opener had seen no vote, but each teller goes by what reached it first.
    if not ballot.votes_of_others():
        return f"{request}, and the tellers will close it unless another {who}'s vote reaches them first"
    return f"{request}. If another {who}'s vote reached the tellers first, {len(ballot.roll) // 2 + 1} of the {who}s who can vote have to ask for that"


def describe_ballot_operation(
    service: CouncilSource, council: Council, names: PeopleNames, id: bytes, body: Body, author: bytes
) -> str | None:
    """Say what a voter or teller did in an operation about a ballot: `Ana voted in the vote “Heat the hall”`.

    The tellers' steps in agreeing on the next epoch are described too. None for other operations.

    id, body, author: the operation's id, its body, and the key that signed it.
    """
    name = names.person(council.membership_of(id), author).name
    ballot_id = getattr(body, "ballot", None) or getattr(body, "of", None)
    subject = describe_ballot(service, council, council.ballot_box.ballots.get(ballot_id or id))
    match body:
        case Support(proposal):
            supported = council.discussion.proposals.get(council.discussion.proposal_of.get(proposal, b""))
            title = None if supported is None else proposal_title(service, council, supported)
            return f"{name} wants a vote on {'a proposal' if title is None else repr(title)}"
        case OpenBallot():
            return f"{name} opened {subject}"
        case CastBody(revision=revision):
            return f"{name} {'changed their vote' if revision else 'voted'} in {subject}"
        case WithdrawBallot():
            return f"{name} asked to withdraw {subject}"
        case EndEarly():
            return f"{name} asked to end {subject} once everyone has voted"
        case HeedEarly():
            return f"{name} will close {subject} once everyone has voted"
        case Accept():
            return f"{name} accepts {subject}"
        case Decline(rule=rule):
            return f"{name} declines {subject} ({rule})"
        case Seen():
            return f"{name} has received votes in {subject} on time"
        case CloseBody():
            return f"{name} closes {subject}{_describe_absence(council, id, body)}"
        case BallotKey():
            return f"{name} can open secret votes"
        case Unseal():
            return f"{name} shuffles the secret votes of {subject}"
        case SignCount():
            return f"{name} signs the result of {subject}"
        case Certify():
            return f"{name} certifies the result of {subject}"
        case Propose() | Prevote() | Precommit():
            if ballot_id not in council.ballot_box.ballots:
                subject = "the next epoch"
            step = {Propose: "proposes", Prevote: "votes", Precommit: "commits"}[type(body)]
            return f"{name} {step} in round {body.round} of the agreement on {subject}"
    return None


def _describe_absence(council: Council, id: bytes, body: CloseBody) -> str:
    """Return a clause which says that the teller of a close missed the deadline. Empty if it did not."""
    absent = ", but was off, busy or cut off at the deadline"
    ballot = council.ballot_box.ballots.get(body.ballot)
    if not body.attended:
        return absent
    if ballot is None or all(was_online(ballot, one, one.closes[id]) for one in ballot.instances if id in one.closes):
        return ""
    return " late" if ballot.secret else absent  # In a secret ballot, a teller that is online can wait too.
