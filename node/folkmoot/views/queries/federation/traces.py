"""Traces: the paths from a parent council's decision, through the councils below it, down to one person's vote."""

from collections.abc import Mapping
from typing import Final
from weakref import WeakKeyDictionary

import trio

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation import tracing
from folkmoot.errors import Refused
from folkmoot.formats.documents.trace_text import read_claimed_title, summarize_trace
from folkmoot.support.name_matching import find_by_title
from folkmoot.views.schemas.traces import AboveLine
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.trace import Trace

_Deliveries = list[tuple[Council, bytes]]
"""The `trace.bring` operations about one ballot, each with its council."""

_VERIFIED_LINES: Final = WeakKeyDictionary[object, dict[frozenset[bytes], AboveLine]]()
"""For each node, the ids of a ballot's deliveries that are not erased -> what they prove."""


async def list_parent_decisions(service: CouncilSource, what: str | None = None) -> list[AboveLine]:
    """List the decisions of parent councils, and of their parents, in which councils of this node took part.

    The latest comes first. Other tasks run between two traces.

    what: a title, a part of one, or an id. Only the traces that match it are verified and listed.
    """
    brought = dict[bytes, _Deliveries]()
    for council in service.councils.values():
        for ballot, ids in tracing.index_brought(council).items():
            brought.setdefault(ballot, []).extend((council, id) for id in ids)
    if what is None:
        lines = [await _verify_line(service, ballot, deliveries) for ballot, deliveries in brought.items()]
    else:
        lines = await _find_lines(service, brought, what)
    return sorted(filter(None, lines), key=lambda line: (-line.deadline, line.ballot))


async def _find_lines(
    service: CouncilSource, brought: Mapping[bytes, _Deliveries], what: str
) -> list[AboveLine | None]:
    titles = {ballot: await _read_claimed_titles(service, deliveries) for ballot, deliveries in brought.items()}
    lines = dict[bytes, AboveLine | None]()
    while True:
        claims = [(ballot, title) for ballot, claimed in titles.items() for title in claimed]
        matches = find_by_title(claims, what, lambda one: [one[1]], lambda one: [format_operation_id(one[0])])
        ballots = {ballot for ballot, _ in matches}
        if ballots <= lines.keys():
            return [lines[ballot] for ballot in ballots]
        # A false claim can hide a weaker match, so the search is repeated with the proven titles.
        for ballot in ballots - lines.keys():
            line = lines[ballot] = await _verify_line(service, ballot, brought[ballot])
            titles[ballot] = set() if line is None else {line.title}


async def _read_claimed_titles(service: CouncilSource, deliveries: _Deliveries) -> set[str | None]:
    await trio.lowlevel.checkpoint()
    envelopes = (service.find_envelope(council.id, id) for council, id in deliveries)
    return {read_claimed_title(one.get_content("trace")) for one in envelopes if one is not None}


async def _verify_line(service: CouncilSource, ballot: bytes, deliveries: _Deliveries) -> AboveLine | None:
    """Return what the traces of a ballot prove, or None. Only a success is cached, since a log can still catch up."""
    await trio.lowlevel.checkpoint()
    verified = _VERIFIED_LINES.setdefault(service, {})
    key = frozenset(id for council, id in deliveries if id in council and not council.erased(id))
    line = verified.get(key) or _build_line(service, ballot)
    if line is not None and key:
        verified[key] = line
    return line


def _build_line(service: CouncilSource, ballot: bytes) -> AboveLine | None:
    decision = tracing.find_parent_decision(service, ballot)
    if decision is None:
        return None
    try:
        top = summarize_trace(decision.verified).steps[0]
    except Malformed:
        return None  # One malformed result must not keep the other decisions from being listed.
    opening = decision.verified.steps[0].opening
    assert opening is not None
    return AboveLine(
        ballot=format_operation_id(ballot),
        title=top.title,
        council=top.council,
        name=top.name,
        words=top.words,
        deadline=opening.operation.body["deadline"],
    )


def get_parent_decision(service: CouncilSource, ballot: bytes, person: bytes | None) -> Trace:
    """Return the proof (trace) of how a parent or higher council's decision follows from the votes below it.

    The trace has one part for each council, from the top down, and can end with one person's signed vote. Raises
    `Refused` if no council of this node has such a decision.

    ballot: the id of the ballot that made the decision.
    person: the voter's key; None to stop before individual votes.
    """
    decision = tracing.find_parent_decision(service, ballot)
    if decision is None:
        raise Refused("unknown-decision", "None of this node's councils has such a decision.")
    return tracing.extend_trace(service, decision.trace, person)
