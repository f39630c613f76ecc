"""The state of each vote at an assembly, and whether a second call can follow it."""

from collections.abc import Iterator
from typing import Literal

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.assembly.agenda_messages import describe_round
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot_protocol.council.assembly.assemblies import Assembly, has_result
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.assembly.rounds import ItemProgress, read_count
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.lapse_reasons import TOO_FEW_TOOK_PART
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.council.voting.lost_keys import lacks_keys
from folkmoot_protocol.ids import Membership

ItemState = Literal["waiting", "sent", "open", "counting", "decided", "no quorum", "declined"]
"""`waiting` means that there was no vote on the item yet, and `sent` that the counting computers have not accepted it
yet. A vote is also `declined` if another one decided its round first.
"""


def get_vote_state(service: CouncilSource, council: Council, ballot: ItemBallot) -> ItemState:
    """Return how far a vote on an agenda item is."""
    if ballot.final is not None:
        return _get_certified_state(council, ballot, ballot.final.record)
    standing = find_standing(service, council, ballot)
    if standing.never_opened or lacks_keys(ballot) or ballot.epoch < council.head.replaced:
        return "declined"
    if standing.state == "waiting":
        return "sent" if service.earliest_clock() < standing.end else "declined"
    return "open" if standing.phase == "open" else "counting"


def _get_certified_state(council: Council, ballot: ItemBallot, record: bytes) -> ItemState:
    fields = read_decision(record)
    if ballot.earlier is None:
        return "decided" if has_result(ballot.body, fields) else "no quorum"
    if read_count(ballot.body, fields) is None:
        return "no quorum"
    if (processed := find_epoch_effect(council, ballot)) is None:
        return "counting"
    effect = processed[1]
    if "step" in effect:
        return "decided"
    if effect.get("why") == TOO_FEW_TOOK_PART:
        return "no quorum"
    return "declined"


def is_repeatable(ballot: ItemBallot) -> bool:
    """Return whether a vote can be repeated: it missed the quorum, had at least one voter, and was not withdrawn."""
    record = None if ballot.final is None else read_decision(ballot.final.record)
    if record is None or record["outcome"] != "no quorum" or not record["voted"] or ballot.withdrawn():
        return False
    # A secret vote can meet the quorum and still fail, with fewer than three voters. Its repeat is a first vote.
    by_heads = ballot.quorum_rules is None or ballot.quorum_rules.of in (None, "heads")
    return not (by_heads and ballot.quorum.met(record["voted"], record["people"]))


def find_missed_vote(assembly: Assembly, item: int) -> ItemBallot | None:
    """Return the first vote that missed the quorum, and so allows a second call on an item, or None.

    After an `assembly.convene`, it may have been about any item.
    """
    missed = [
        vote
        for vote in assembly.votes.values()
        if (assembly.convened or vote.body.item == item) and vote.body.again is None and is_repeatable(vote)
    ]
    return min(missed, key=lambda vote: (vote.body.deadline, vote.id), default=None)


def list_office_changes(
    council: Council, assembly: Assembly, progress: ItemProgress | None
) -> list[tuple[int, list[Membership]]]:
    """List the rounds of an election that had winners, each as its epoch and all holders of the office afterwards."""
    results = () if progress is None else progress.results
    processed = filter(
        None,
        (find_epoch_effect(council, assembly.votes[one.ballot]) for one in results if one.ballot in assembly.votes),
    )
    return [(epoch, effect["members"]) for epoch, effect in processed if effect["kind"] == "office"]


@hooks.list_ballot_notes.implement
def list_item_notes(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> Iterator[str]:
    """Yield the terms of the invitation for a vote at an assembly, and what a further round needs."""
    if not isinstance(ballot, ItemBallot):
        return
    if terms := describe_round(ballot.agenda_item, ballot.earlier, names, names.language):
        yield terms
