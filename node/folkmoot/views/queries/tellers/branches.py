"""The branches of a council whose tellers signed two contradictory histories.

This says which nodes follow each branch, and which operations would be lost by switching to another.
"""

from collections import Counter

from folkmoot.engine.councils.branch_choice import find_branch_to_follow, has_heard_enough
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.councils import list_epochs, list_rival_epochs
from folkmoot.views.schemas import SideAnswer, SidesAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import decode_envelope


def build_branches(service: CouncilSource, council: Council) -> SidesAnswer:
    """List the known branches (contradictory histories) of a council, each with the nodes that follow it.

    The result also says whether this node should switch branches, judging by their followers, and what it would lose.
    """
    names = PeopleNames(service, council)
    listed = council.head.entitled() - {service.node}
    peer_branches = {
        peer: side for peer, side in service.peer_branches.get_branches(council.id).items() if peer in listed
    }
    tellers = {teller.node for teller in council.head.tellers}
    teller_names = [names.node(teller.node) for teller in council.head.tellers]
    others = {side.digest: side for side in peer_branches.values() if side is not None}
    if not others:
        return SidesAnswer(sides=[], best=None, teller=None, lost=[], said={})
    first = min(side.first for side in others.values())
    times = {
        format_operation_id(id): decode_envelope(raw).operation.time for id, raw in service.list_rivals(council.id)
    }
    since = {rival.digest: times[rival.operation] for rival in list_rival_epochs(service, council)}
    own_epochs = [epoch for epoch in list_epochs(service, council) if epoch.number >= first]

    def list_followers(digest: bytes | None) -> list[str]:
        followers = {names.node(peer) for peer, side in peer_branches.items() if (side and side.digest) == digest}
        return sorted(followers, key=str.casefold)

    own_branch = SideAnswer(
        digest=own_epochs[0].digest if own_epochs else council.head.digest.hex(),
        here=True,
        first=first,
        latest=council.head.number,
        since=own_epochs[0].time if own_epochs else None,
        nodes=list_followers(None),
    )
    other_branches = [
        SideAnswer(
            digest=digest.hex(),
            here=False,
            first=side.first,
            latest=side.latest,
            since=since.get(digest.hex()),
            nodes=list_followers(digest),
        )
        for digest, side in sorted(others.items())
    ]
    best = find_branch_to_follow(council, service.node, peer_branches)
    return SidesAnswer(
        sides=[own_branch, *other_branches],
        best=None if best is None else best.hex(),
        teller=None if service.node in tellers else " or ".join(teller_names),
        lost=own_epochs,
        said=count_operations_by_member(council, names, first),
        undecided=not has_heard_enough(council, service.node, peer_branches.keys()),
    )


def count_operations_by_member(council: Council, names: PeopleNames, first_epoch: int) -> dict[str, int]:
    """Map members' names to how many operations they have signed since the council's history split.

    first_epoch: the number of the first signed state (epoch) after that.
    """
    dag = council.dag
    operations = [dag.ids[row] for row in dag.kept_rows() if dag.epoch[row] >= first_epoch]
    people = [council.membership_of(operation) for operation in operations]
    return dict(Counter(names.person(person).name for person in people if person is not None).most_common())
