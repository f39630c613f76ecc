"""Name the votes that go on although their proposal was changed or withdrawn."""

from collections.abc import Iterator

from folkmoot.cli.terminal.advice import name_council, name_home
from folkmoot.cli.terminal.formatting import one_line, short_id
from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas import ProposalAnswer
from folkmoot.views.schemas.proposals import ProposalVote


def describe_other_votes(proposal: ProposalAnswer, reader: Reader, *, offers_cancel: bool = False) -> Iterator[str]:
    """Yield lines about each running vote that neither the proposal's state nor its handover mentions.

    offers_cancel: whether to add the command that cancels the vote.
    """
    for vote in proposal.votes:
        if _is_mentioned(proposal, vote):
            continue
        name = "A vote" if vote.title is None else f"The vote '{one_line(vote.title)}'"
        until = describe_until(vote, reader.language, reader.now)
        yield f"{name} goes on {until}. It is about {_name_text(proposal, vote)}."
        yield name_home(name_council(f"To see it: moot ballot show {short_id(vote.ballot)}"))
        if offers_cancel:
            yield name_home(name_council(f"To ask to cancel it: moot ballot withdraw {short_id(vote.ballot)}"))


def _is_mentioned(proposal: ProposalAnswer, vote: ProposalVote) -> bool:
    if proposal.handover is not None and proposal.handover.ballot == vote.ballot:
        return True
    return proposal.state == "open" and proposal.standing is not None and proposal.standing.ballot == vote.ballot


def _name_text(proposal: ProposalAnswer, vote: ProposalVote) -> str:
    if vote.version in (None, proposal.get_text().version):
        return "this text"
    return "another version of this text"
