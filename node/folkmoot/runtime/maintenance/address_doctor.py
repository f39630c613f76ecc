"""Checks for `moot doctor`: whether a council's nodes find each other, also after an outage or a change of address."""

from collections.abc import Iterator

from folkmoot.runtime.maintenance.doctor_findings import build_note_finding, build_ok_finding, build_problem_finding
from folkmoot.views.messages.ways import (
    advise_on_ways,
    describe_failed_ways,
    describe_single_points,
    has_avoidable_points,
)
from folkmoot.views.schemas import NodeAnswer
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.views.schemas.ways import WaysAnswer


def examine_node_key(node: NodeAnswer) -> Iterator[Finding]:
    """Yield a finding if another computer uses this node's key."""
    if node.key_shared:
        yield build_problem_finding(
            "copy",
            "Another computer seems to use this node's key. Stop one of them.",
            "This happens if a backup was restored while the old computer still runs. There, type 'moot node stop'. Then restart Folkmoot on this computer.",
        )


def examine_ways(answer: WaysAnswer) -> Iterator[Finding]:
    """Yield what would stop a council, and which of its ways in have failed."""
    if answer.state == "local":
        return
    message = describe_single_points(answer)
    failures = describe_failed_ways(answer)
    advice = advise_on_ways(answer)
    if answer.state == "stopped":
        yield build_note_finding("ways", message)
        if failures:
            yield build_problem_finding("ways", failures, advice)
        return
    if answer.state == "works" and not has_avoidable_points(answer):
        yield build_ok_finding("ways", message)
    else:
        yield build_note_finding("ways", message, advice)
    if failures:
        yield build_note_finding("ways", failures)
    hosts = [way.host for way in answer.ways if way.works]
    if hosts and all(host.replace(".", "").isdigit() for host in hosts):
        yield build_note_finding(
            "addresses",
            f"No computer of {answer.name} has a lasting address. Ask a gate for one.",
            "On the counting computer, type: moot gate use INVITATION --meeting. This is not needed if a computer has a fixed public IP address.",
        )
