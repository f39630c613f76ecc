"""What became of a council's lists in a vote above that has ended: a tally, or only advice."""

from folkmoot.engine.councils.history_index import find_instruct_entry, fold_epochs
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.head_counts import find_standpoint, list_counted_casts
from folkmoot.formats.documents.tally_size import measure_tally
from folkmoot.formats.parsing.opened_ballots import get_ballot_question
from folkmoot.formats.parsing.pledges import PledgeRound
from folkmoot.views.queries.federation.departures import list_all_parents
from folkmoot.views.queries.federation.instructions import map_sent_leads
from folkmoot.views.queries.motions.assent_history import group_instructions
from folkmoot.views.schemas.tallies import OurShare
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.instruction import Instruction, compute_standpoint_id
from folkmoot_protocol.light_client.tally import Tally, apply_tally


def _add_tallies(tallies: dict[bytes, dict[bytes, Tally]], _: Council, link: BranchEpoch) -> None:
    for entry in link.effects:
        if entry["kind"] != "tally" and entry["kind"] != "instruct":
            continue
        question = entry["ballot"]
        known = tallies.pop(question, {})
        after = apply_tally({(one, question): tally for one, tally in known.items()}, link.number, dict(entry))
        if after:
            tallies[question] = {one: tally for (one, _), tally in after.items()}


_index_tallies = fold_epochs(dict[bytes, dict[bytes, Tally]], _add_tallies)
"""A question -> a parent -> the last tally. Unlike the council's own table, this drops none for their age."""


def find_our_share(service: CouncilSource, home: Council, id: bytes, ballot: Ballot | None) -> OurShare | None:
    """Return how `home` shared its vote in the ballot `id`, which has a result. None if it recorded no tally.

    ballot: None if its log is not here.
    """
    recorded = _index_tallies(home).get(id)
    if ballot is not None and ballot.final is None:
        ballot = None  # The result is from a report.
    counted, is_known = (None, False) if ballot is None else find_counted_tally(service, home, ballot)
    if counted is not None:
        return OurShare(*measure_tally(counted), is_counted=True)
    if not recorded:
        return None
    tally = next(iter(recorded.values()))
    fitting = None if ballot is None else ballot.standpoints.read_tally(tally)
    return OurShare(*measure_tally(fitting or tally.build_instruction()), is_counted=False if is_known else None)


def find_counted_tally(service: CouncilSource, home: Council, ballot: Ballot) -> tuple[Instruction | None, bool]:
    """Return the tally of `home` that is in a result, if any, and whether the logs here would show one."""
    pending = []
    for cast in list_counted_casts(ballot):
        point = find_standpoint(ballot, cast)
        if point is not None and point.is_tally and point.instruction is not None:
            pending.append((ballot.roll[point.seat].person, point.instruction))
    above = _list_councils_above(service, home)
    is_known = True
    visited = {ballot.council}  # Seats can form a circle.
    for id, tally in pending:
        if id == home.id:
            return tally, True
        if id not in above or id in visited:
            continue
        visited.add(id)
        middle = service.councils.get(id)
        if middle is None or tally.number > middle.head.number:
            is_known = False
            continue
        for link in _list_tallied_seats(middle.branch.links[tally.number], ballot.id):
            if (part := ballot.standpoints.read_tally(link.tallies.get((id, ballot.id)))) is not None:
                pending.append((link.council, part))
    return None, is_known


def _list_tallied_seats(epoch: BranchEpoch, question: bytes) -> list[EpochLink]:
    """List the member councils whose tallies are in one that `epoch` records. That of a suspended seat is not."""
    tallies = (one for key, one in epoch.tallies.items() if key[1] == question and one.number == epoch.number)
    counted = {id for one in tallies for id in one.counted}
    links = epoch.seats.values()
    return [link for link in links if compute_standpoint_id(link.council, link.digest, is_tally=True) in counted]


def _list_councils_above(service: CouncilSource, home: Council) -> set[bytes]:
    """Return the ids of the councils to which `home` has ever belonged, directly or through the logs that are here."""
    found = list_all_parents(home)
    for id in found:
        if id in service.councils:
            found += [one for one in list_all_parents(service.councils[id]) if one not in found]
    return set(found)


def was_only_advice(home: Council, ballot: Ballot) -> bool:
    """Return whether members answered a vote among options that older rules then left to their delegate."""
    if ballot.final is None or not ballot.body.question.options or ballot.drawn:
        return False
    if isinstance(get_ballot_question(ballot.body, ballot.charter), PledgeRound):
        return False
    if ballot.charter.behaviour.tallies_count and home.charter.behaviour.answers_tallied:
        return False
    answered = [parent for parent in list_all_parents(home) if (parent, ballot.id) in group_instructions(home)]
    return bool(answered) and not any(_has_common_answer(home, parent, ballot.id) for parent in answered)


def _has_common_answer(home: Council, parent: bytes, question: bytes) -> bool:
    return find_instruct_entry(home, parent, question) is not None or (parent, question) in map_sent_leads(home)
