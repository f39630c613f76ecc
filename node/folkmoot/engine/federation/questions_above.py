"""Find the ballots above in which a council's answers count, and when its lists are tallied (docs/protocol.md, 7.14).

Tellers, pages and commands all ask here. What the logs on this node do not show counts as no. Times are in ms.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from folkmoot.engine.councils.passed_questions import can_count
from folkmoot.engine.federation.lead_conditions import get_lead_question
from folkmoot.formats.parsing.opened_ballots import get_ballot_question
from folkmoot.formats.parsing.pledges import PledgeRound
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.recounts import compute_closing_time
from folkmoot_protocol.council.voting.ballot import Ballot


class QuestionAbove(NamedTuple):
    """A ballot above in which a council's answers count.

    parent, question: the ids that its answers name. `parent` is the direct one, also for a ballot further up.
    closing: when its lists are tallied, which is the members' deadline. None if only a lead counts.
    """

    parent: bytes
    question: bytes
    closing: int | None
    ballot: Ballot


def list_questions_above(councils: Mapping[bytes, Council], council: Council) -> Iterator[QuestionAbove]:
    """Yield the running ballots that ask a council, and those with lists whose tallies its parents pass on."""
    for parent in sorted(council.head.parents & councils.keys()):
        for asking, child in _list_tiers_above(councils, councils[parent], council):
            for ballot in asking.ballot_box.running.values():
                if not ballot.accepted() or not _is_asked(asking, ballot, child):
                    continue
                if sends_tallies(council) and _asks_for_lists(ballot):
                    yield QuestionAbove(parent, ballot.id, compute_closing_time(asking, ballot), ballot)
                elif child is council:
                    yield QuestionAbove(parent, get_lead_question(ballot), None, ballot)


def find_tallied_question(councils: Mapping[bytes, Council], council: Council, ballot: Ballot) -> QuestionAbove | None:
    """Return how a council's tally reaches a ballot above, which may have ended. None if no tally counts there.

    It does not matter whether enough members answer, or whether the council has decided the question.
    """
    parents = list_receiving_parents(councils, council, ballot) if sends_tallies(council) else []
    if not parents:
        return None
    return QuestionAbove(parents[0], ballot.id, compute_closing_time(councils[ballot.council], ballot), ballot)


def list_receiving_parents(councils: Mapping[bytes, Council], council: Council, ballot: Ballot) -> list[bytes]:
    """List the parents that count a council's lists in a ballot that takes tallies, or pass them on to it.

    The council itself need not send a tally: a parent also passes on its decision, its lead or its delegate's answer.
    """
    if not _asks_for_lists(ballot):
        return []
    return [
        parent
        for parent in sorted(council.head.parents & councils.keys())
        if any(
            asking.id == ballot.council and _is_asked(asking, ballot, child)
            for asking, child in _list_tiers_above(councils, councils[parent], council)
        )
    ]


def _list_tiers_above(
    councils: Mapping[bytes, Council], parent: Council, child: Council
) -> list[tuple[Council, Council]]:
    """List `parent` and each council to which it passes a tally of `child` on, each before the member that it asks."""
    tiers = [(parent, child)]
    for tier, below in tiers:
        if not tier.head.parents or not sends_tallies(tier):
            continue
        if any(one.person == below.id for one in tier.head.list_voters().values()):
            above = (councils[id] for id in sorted(tier.head.parents & councils.keys()))
            tiers += [(one, tier) for one in above if (one, tier) not in tiers]
    return tiers


def sends_tallies(council: Council) -> bool:
    """Return whether a council's vote above can be shared among its members' lists."""
    charter = council.charter
    return charter.behaviour.answers_tallied and charter.ballots.classes is None and not council.head.forming


def _is_asked(parent: Council, ballot: Ballot, child: Council) -> bool:
    """Return whether a parent's ballot asks `child`, takes leads, and has a result or can get one."""
    if not ballot.standpoints.counts_leads or not can_count(parent, ballot):
        return False
    return any(voter.seat is not None and voter.person == child.id for voter in ballot.roll.values())


def _asks_for_lists(ballot: Ballot) -> bool:
    """Return whether a ballot takes tallies. A commune's pledge gets none, since it is a sum and not an average."""
    return ballot.standpoints.counts_tallies and takes_lists(ballot)


def takes_lists(ballot: Ballot) -> bool:
    """Return whether a ballot has options, and members below can give their own lists, under whichever rules."""
    if not ballot.body.question.options or ballot.drawn or ballot.body.hidden:
        return False
    return not isinstance(get_ballot_question(ballot.body, ballot.charter), PledgeRound)
