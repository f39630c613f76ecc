"""Find what the founder of a federation decided alone, apart from starting it.

Her own node refuses to mix other decisions into the start, but she can run any program. So the nodes of the member
councils check the signed epochs themselves.
"""

from collections.abc import Set
from itertools import takewhile
from typing import Any, Final

from folkmoot.engine.councils.history_index import fold_epochs
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.motions.effect_lines import join_new_sentences
from folkmoot.views.messages.motions.effect_wording import word_entry
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot_protocol.council.charter import Charter, parse_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.ids import Membership

OWN_ACTS: Final = frozenset(
    {"enrol-device", "enrol-node", "enrol-program", "revoke-device", "revoke-node", "absent", "return"}
)
"""The kinds of entries in an epoch that concern only one member, and end with her membership."""
_HARMLESS: Final = OWN_ACTS | {"seat", "believe", "leave", "carried", "lapse", "referred", "returned"}


def lower_minimum(charter: Charter) -> dict[str, Any]:
    """Return a charter's data with a minimum size of 1. A council below its minimum cannot believe new tellers."""
    data = charter.data()
    return {**data, "size": {**data["size"], "min": 1}}


def describe_lone_decisions(service: CouncilSource, parent: Council) -> list[str]:
    """Describe what a council's founder decided alone, apart from the start, in sentences without full stops."""
    names = PeopleNames(service, parent)
    return [_describe_entry(service, parent, names, entry) for entry in list_lone_decisions(parent)]


def _describe_entry(service: CouncilSource, parent: Council, names: PeopleNames, entry: EpochEntry) -> str:
    wording = word_entry(service, parent, names, entry)
    language = names.language
    if wording is None or (language.is_precise and entry["kind"] != "charter"):
        return describe_effect(service, parent, names, entry)
    if entry["kind"] != "charter":
        return wording.title
    # The title speaks of "we", which readers would take for their commune.
    words = language.gettext("the rules of %(council)s were changed", council=names.council(parent.id))
    return f"{words} ({join_new_sentences(wording.rows, language)})"


def _add_notable_epoch(numbers: list[int], parent: Council, link: BranchEpoch) -> None:
    """Add an epoch's number, unless seats had a part in all of its decisions, as in most epochs of a federation."""
    links = parent.branch.links

    def may_be_lone(entry: EpochEntry) -> bool:
        ballot = parent.ballot_box.ballots.get(entry.get("ballot", b""))
        people = {id for id, member in parent.branch.people.items() if member.seat is None}
        is_early = ballot is not None and not links[ballot.epoch].seats
        return is_early or entry["kind"] == "admit" or _is_decided_by(parent, link, entry, people)

    decisions = (entry for entry in link.effects if entry["kind"] not in _HARMLESS)
    if not link.seats or not links[link.number - 1].seats or any(map(may_be_lone, decisions)):
        numbers.append(link.number)


_list_notable_epochs = fold_epochs(list[int], _add_notable_epoch)


@cached_by_epochs
def list_lone_decisions(parent: Council) -> list[EpochEntry]:
    """List the entries of epochs by which a council's founder alone changed something that a start does not change."""
    links = parent.branch.links
    entries = list[EpochEntry]()
    founder = Membership(parent.id)
    notable = [links[number] for number in _list_notable_epochs(parent)]
    alone = {link.digest for link in notable if link.members.keys() == {founder}}
    if parent.charters[0].template == "federation":  # The fellow founders that she has admitted may be her own keys.
        alone |= {link.digest for link in takewhile(lambda link: not link.seats, links)}
    founders = {one for link in notable if link.digest in alone for one in link.members}
    # While they all stay, this is a council of people and communes, as its pages say.
    has_handed_over = not founders <= parent.head.members.keys()
    for link in notable[1:]:
        for entry in link.effects:
            if entry["kind"] in _HARMLESS or entry.get("referred") or "endorsed" in entry:
                continue
            ballot = parent.ballot_box.ballots.get(entry.get("ballot", b""))
            is_lone = (
                links[link.number - 1].digest in alone
                or set(map(parent.membership_of, entry.get("assents", ()))) == {founder}
                or (ballot is not None and ballot.body.epoch in alone)
                or (has_handed_over and _is_decided_by(parent, link, entry, founders))
                # She can choose a newcomer in advance, who is then admitted without any signature.
                or (entry["kind"] == "admit" and entry["reason"] == entry["membership"])
            )
            if is_lone and not _belongs_to_start(parent, link, entry):
                entries.append(entry)
    return entries


def _is_decided_by(parent: Council, link: BranchEpoch, entry: EpochEntry, people: Set[Membership]) -> bool:
    """Return whether only these people took part in a decision, or they sufficed to replace the tellers."""
    if entry.get("by") == "members":
        members = parent.branch.links[link.number - 1].members
        return 3 * len(members.keys() & people) >= 2 * len(members)
    signers = set(map(parent.membership_of, entry.get("assents", ())))
    ballot = parent.ballot_box.ballots.get(entry.get("ballot", b""))
    if ballot is not None and not ballot.standpoints.has_instructions():
        signers |= {Membership(cast.voter) for cast in ballot.casts.values()}
    return bool(signers) and signers <= people


def _belongs_to_start(parent: Council, link: BranchEpoch, entry: EpochEntry) -> bool:
    """Return whether an entry admits a fellow founder, picks member councils' tellers, or prepares a belief.

    A fellow founder comes before the first seat, and does not stay after the founder has handed over.
    """
    if entry["kind"] == "admit":
        members = parent.head.members
        is_early = not link.seats and parent.charters[0].template == "federation"
        return is_early and (Membership(parent.id) in members or entry["membership"] not in members)
    if entry["kind"] == "tellers":
        chosen = {(one["key"], one["node"]) for one in entry["tellers"]}
        seats = [seat for epoch in parent.branch.links[link.number :] for seat in epoch.seats.values()]
        owners = {seat.council for seat in seats if chosen.intersection(seat.tellers)}
        return len(owners) >= len(chosen) and chosen <= {teller for seat in seats for teller in seat.tellers}
    if entry["kind"] == "charter" and any(other["kind"] == "believe" for other in link.effects):
        return bool(entry["charter"] == parse_charter(lower_minimum(parent.charters[link.number - 1])).digest())
    return False
