"""Traces: the paths from a parent council's decision, through the councils below it, down to one person's vote."""

from node.engine.councils.visitor_view import CouncilSource
from node.engine.federation import tracing
from node.errors import Refused
from node.formats.documents.trace_text import summarize_trace
from node.views.schemas.traces import AboveLine
from protocol.errors import Malformed
from protocol.ids import format_operation_id
from protocol.light_client.trace import Trace


def list_parent_decisions(service: CouncilSource) -> list[AboveLine]:
    """List the decisions of parent councils, and of their parents, in which councils of this node took part.

    The latest comes first.
    """
    lines = []
    for ballot, (_, trace) in tracing.list_parent_decisions(service).items():
        try:
            top = summarize_trace(trace).steps[0]
            opening = trace.steps[0].opening
        except Malformed:
            continue  # One malformed result must not keep the other decisions from being listed.
        assert opening is not None
        lines.append(
            AboveLine(
                ballot=format_operation_id(ballot),
                title=top.title,
                council=top.council,
                name=top.name,
                words=top.words,
                deadline=opening.operation.body["deadline"],
            )
        )
    return sorted(lines, key=lambda line: (-line.deadline, line.ballot))


def get_parent_decision(service: CouncilSource, ballot: bytes, person: bytes | None) -> Trace:
    """Return the proof (trace) of how a parent or higher council's decision follows from the votes below it.

    The trace has one part for each council, from the top down, and can end with one person's signed vote. Raises
    `Refused` if no council of this node has such a decision.

    ballot: the id of the ballot that made the decision.
    person: the voter's key; None to stop before individual votes.
    """
    decision = tracing.list_parent_decisions(service, only=ballot).get(ballot)
    if decision is None:
        raise Refused("unknown-decision", "None of this node's councils has such a decision.")
    return tracing.extend_trace(service, decision[0], person)
