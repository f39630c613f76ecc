"""Tell whether a commune's lead would be its vote in a ballot above (docs/protocol.md, 7.13 and 15.4).

What the logs on this node do not show counts as no.
"""

from folkmoot.engine.councils.history_index import (
    find_instruct_entry,
    list_endorsements_about,
    list_instructing_ballots,
)
from folkmoot.engine.councils.passed_questions import can_count, read_instruction
from folkmoot.engine.councils.relayed_leads import do_leads_reach_top
from folkmoot.engine.councils.relayed_words import list_relayed_ballots
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.leading_answers import can_have_leads
from folkmoot_protocol.council.voting.ballot import Ballot


def does_lead_count(service: CouncilSource, home: Council, ballot: Ballot) -> bool:
    """Return whether a lead of `home` would count as its answer to a ballot above. False once it has decided one.

    It does not matter whether an answer leads now, who reads, or whether the deadline has passed.

    ballot: as for `find_lead_ballot`.
    """
    return find_lead_ballot(service, home, ballot) is not None


def find_lead_ballot(service: CouncilSource, home: Council, ballot: Ballot) -> Ballot | None:
    """Return the direct parent's ballot that would count a lead of `home`, or None. Its deadline is the members'.

    ballot: one of a parent, or one further up that a parent relays or holds answer ballots on.
    """
    if not can_have_leads(home.head):
        return None
    counting = (one for one in _list_direct_ballots(service, home, ballot) if _counts_lead(service, home, one))
    return min(counting, key=lambda one: (bool(one.certified), one.body.deadline, one.id), default=None)


def get_lead_question(ballot: Ballot) -> bytes:
    """Return the id of the question whose lead a ballot reads: the one that it would answer further up, or its own."""
    instruction = read_instruction(ballot)
    return ballot.id if instruction is None else instruction.ballot


def _list_direct_ballots(service: CouncilSource, home: Council, ballot: Ballot) -> list[Ballot]:
    """List the ballots by which the parents of `home` put this question to it."""
    if ballot.council in home.head.parents:
        return [ballot]
    found = []
    for parent in (service.councils[id] for id in sorted(home.head.parents & service.councils.keys())):
        if ballot.endorsing:
            relays = list_endorsements_about(parent, ballot.body.endorses)
            passing = [one for one in relays if ballot in list_relayed_ballots(service.councils, one)]
        else:
            passing = list_instructing_ballots(parent, ballot.id)
        found += [one for one in passing if can_count(parent, one)]
    return found


def _counts_lead(service: CouncilSource, home: Council, ballot: Ballot) -> bool:
    """Return whether a direct parent's ballot asks `home`, and would follow its lead."""
    members = service.councils[ballot.council].head.members
    is_asked = any(one.seat and one.person == home.id and id in members for id, one in ballot.roll.items())
    if not is_asked or ballot.drawn or ballot.body.hidden or _has_decided(home, ballot):
        return False
    return do_leads_reach_top(service, ballot)


def _has_decided(home: Council, ballot: Ballot) -> bool:
    questions = ballot.id, get_lead_question(ballot)
    return any(find_instruct_entry(home, ballot.council, id) is not None for id in questions)
