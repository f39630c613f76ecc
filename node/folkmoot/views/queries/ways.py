"""Test a council's ways in, and name the homes and gates on which it depends."""

from collections.abc import Set
from typing import Final, Literal

from folkmoot.engine.context import NodeContext
from folkmoot.engine.p2p.single_points import Layout, find_single_points
from folkmoot.engine.p2p.ways_in import Survey
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.tellers.teller_silence import check_tellers, list_reachable_nodes, wait_for_tellers
from folkmoot.views.schemas.ways import SinglePointLine, WayLine, WaysAnswer, WaysAsked
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_node_key, parse_node_key, parse_operation_id
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES

_NEWCOMER: Final = b"newcomer"


async def survey_ways(local: NodeContext, council: Council, names: PeopleNames, asked: WaysAsked) -> WaysAnswer:
    """Test the ways in, which can take seconds, and judge them as of after the change in `asked`."""
    own = local.service.node
    present = {teller.node for teller in council.head.tellers}
    tellers = present if asked.tellers is None else set(map(parse_node_key, asked.tellers))
    quorum = asked.quorum or TELLER_PROFILES[council.head.profile].q
    homes = _group_nodes(council, tellers, None if asked.leaving is None else parse_operation_id(asked.leaving))
    labels = {home: _name_home(council, names, home, node) for node, home in homes.items()}
    if homes.get(own) == own and format_node_key(own) in names.computer(own):
        labels[own] = names.language.gettext("this server")  # It has no name, and no one would recognise its id.
    is_alone = homes.keys() == {own} and not asked.newcomer
    nodes = sorted(homes, key=lambda node: (node not in tellers, node))
    check_tellers(local, council)
    survey = Survey() if is_alone or local.survey_ways is None else await local.survey_ways(nodes)
    ways = [way for way in survey.ways if way.node in homes]
    await wait_for_tellers(local, council)
    absent = tellers - {own, *(list_reachable_nodes(local) - survey.silent), *(way.node for way in ways)}
    # The addresses of a node that no one has listed are only learnt from the decision.
    untried = {node for node in absent - present if homes[node] == node} - {way.node for way in survey.failed}
    newcomers = {_NEWCOMER: _NEWCOMER} if asked.newcomer and ways else {}
    layout = Layout(homes | newcomers, tellers, quorum, ways, survey.nearby, survey.declining).without(absent)

    state: Literal["works", "stopped", "untested", "local"] = "works" if layout.list_served_homes() else "untested"
    if is_alone:
        state = "local"
    elif tellers == present and len(tellers - absent) < quorum:
        state = "stopped"
    points: list[SinglePointLine] = []
    for place, stops, cut_off in find_single_points(layout):
        cut_off_names = sorted(labels[home] for home in cut_off - {_NEWCOMER})
        if isinstance(place, str):
            points.append(SinglePointLine("gate", place, stops, cut_off_names))
        else:
            points.append(SinglePointLine("home", labels[place], stops, cut_off_names))
    lines = [
        WayLine(labels[homes[way.node]], format_node_key(way.node), way.host, way.gate, works=True, answers=True)
        for way in ways
    ] + [
        WayLine(labels[homes[node]], format_node_key(node), host, None, works=False, answers=answers)
        for node, host, answers in survey.failed
    ]
    return WaysAnswer(
        name=collapse_spaces(council.charter.name),
        state=state,
        tellers=len(tellers),
        single_points=sorted(points, key=lambda point: (point.kind == "gate", point.name)),
        ways=sorted(lines, key=lambda line: (line.host, line.home)),
        absent=sorted({labels[homes[node]] for node in absent}),
        untried=sorted({labels[node] for node in untried}),
    )


def _group_nodes(council: Council, tellers: Set[bytes], leaving: bytes | None) -> dict[bytes, bytes]:
    """Map each node that keeps the log to its home: a seat, else a membership, else the node itself.

    leaving: the id of a member council, of whose nodes only tellers stay.
    """
    head = council.head
    homes = dict[bytes, bytes]()
    for id, member in sorted(head.members.items(), key=lambda item: (item[1].seat is None, item[1].since, item[0])):
        nodes = set(member.nodes)
        if (link := head.seats.get(id)) is not None:
            nodes |= {node for _, node in link.tellers} | (set(link.nodes) & tellers)
        for node in sorted(nodes & tellers if member.person == leaving else nodes):
            homes.setdefault(node, id)
    return {node: node for node in tellers} | homes


def _name_home(council: Council, names: PeopleNames, home: bytes, node: bytes) -> str:
    return names.person(home).name if home in council.head.seats else names.name_computer_briefly(node)
