"""The laws that are checked at the end of a history. Each check raises `BrokenLaw`."""

import trio

from tests.support.replication.log_writing import list_export_faults
from tests.support.replication.memory_network import MINUTE

from .history import History
from .violation import BrokenLaw

_IDLE_SYNC_MESSAGES = 4
"""Each side sends a greeting and a comparison."""


async def check_ending(history: History) -> None:
    """Start every reader's node, and check convergence, silence, restarts and exports."""
    for who in history.readers:
        if who.name not in history.nodes:
            await history.start(who)
    history.connect()
    for who in history.readers:
        await history.wait_for(who)
    await _check_silence(history)
    for who in history.readers:
        await history.restart(who)
        if lack := history.describe_lack(history.nodes[who.name]):
            raise BrokenLaw("restart", f"{who.name} {lack}")
    _check_export(history)


async def _check_silence(history: History) -> None:
    """Allow each end of a connection two syncs in six minutes, once the rounds have had time to become rare."""
    await trio.sleep(6 * MINUTE)
    before = history.network.messages
    await trio.sleep(6 * MINUTE)
    sent = history.network.messages - before
    ends = sum(len(node.host.links) for node in history.nodes.values())
    allowed = 2 * ends * (_IDLE_SYNC_MESSAGES + 2 * history.lost_files)
    if sent > allowed:
        raise BrokenLaw("silence", f"idle nodes sent {sent} messages, and {allowed} are allowed")


def _check_export(history: History) -> None:
    """Verify the export of a random node. The others have the same operations."""
    who = history.chance.choice(history.readers)
    service = history.nodes[who.name].service
    if faults := list_export_faults(service.councils[history.id], service.list_envelopes(history.id)):
        raise BrokenLaw("export", f"the log of {who.name} does not verify: {faults[0]}")


def check_no_blocks(history: History) -> None:
    """Check that no node would have blocked one that runs the real code."""
    names = {node.key: node.folder.name for node in history.network.nodes}
    for node in history.network.nodes:
        for peer, rule in node.violations:
            if peer in names:
                raise BrokenLaw("blocks", f"{names[node.key]} blocked {names[peer]} for breaking {rule}")
