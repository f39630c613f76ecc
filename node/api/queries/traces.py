"""Traces: the paths from a parent council's decision, through the councils below it, down to one person's vote."""

from node.api.schemas.traces import AboveLine
from node.councils.council_service import CouncilService
from node.documents.trace_text import summarize_trace
from node.errors import Refused
from node.federation import tracing
from protocol.errors import Malformed
from protocol.ids import format_operation_id
from protocol.light_client.trace import Trace


def list_parent_decisions(service: CouncilService) -> list[AboveLine]:
    """List the decisions of parent councils, and of their parents, in which councils of this node took part.

    The latest comes first.
    """
    out = []
    for ballot, (_, found) in tracing.list_parent_decisions(service).items():
        try:
            top, opening = summarize_trace(found).steps[0], found.steps[0].opening
        except Malformed:
            continue  # its tellers signed something unreadable, but the other decisions can be listed
        assert opening is not None
        out.append(
            AboveLine(
                ballot=format_operation_id(ballot),
                title=top.title,
                council=top.council,
                name=top.name,
                words=top.words,
                deadline=opening.operation.body["deadline"],
            )
        )
    return sorted(out, key=lambda line: (-line.deadline, line.ballot))


def get_parent_decision(service: CouncilService, ballot: bytes, person: bytes | None) -> Trace:
    """Return the trace from a decision of a parent council, or of a higher one, down to a person's vote.

    ballot: the id of the ballot that made the decision.
    person: the voter's key; None to stop before individual votes.
    """
    given = tracing.list_parent_decisions(service).get(ballot)
    if given is None:
        raise Refused("unknown-decision", "None of this node's councils has such a decision.")
    return tracing.extend_trace(service, given[0], person)
