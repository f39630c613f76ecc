"""Play the history of a seed."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from random import Random

import trio

from folkmoot.engine.p2p.sync_messages import decode_frame
from folkmoot.errors import Refused
from tests.simulation.tiny_caps import draw_caps
from tests.support.replication.memory_network import BudgetExceeded, MemoryNetwork, NodeFailed, create_folder, play
from tests.support.replication.small_caps import lower_caps

from .episodes import EPISODES
from .history import History
from .laws import check_ending, check_no_blocks
from .violation import BrokenLaw

BUDGET = 8000
"""The most messages in one history."""
_EPISODE_COUNT = 5


@dataclass(frozen=True)
class HistoryReport:
    """The size of a history that kept all laws."""

    operations: int
    messages: int
    sent_bytes: int


def draw_episodes(seed: int) -> list[str]:
    return Random(f"episodes {seed}").sample(list(EPISODES), _EPISODE_COUNT)


def play_history(
    seed: int, episodes: Sequence[str] | None = None, budget: int = BUDGET, trace: Callable[[str], None] | None = None
) -> HistoryReport:
    """Play a history, and raise `BrokenLaw` if it breaks a law.

    episodes: distinct keys of `EPISODES`; by default, the seed chooses them.
    trace: is called with a line for each message.
    """
    caps = draw_caps(seed)

    async def story(network: MemoryNetwork) -> HistoryReport:
        history = History(network, seed, caps)
        if trace is not None:
            network.taps.append(lambda *message: trace(_describe_message(network, *message)))
        try:
            await _play_episodes(history, episodes or draw_episodes(seed))
            await check_ending(history)
        finally:
            # A leak is worse than any other failure, and a block usually explains it.
            history.privacy.check()
            check_no_blocks(history)
        sent_bytes = sum(node.host.sent_bytes for node in network.nodes)
        return HistoryReport(len(history.world.council), network.messages, sent_bytes)

    with lower_caps(caps), create_folder() as folder:
        try:
            return play(folder, story, seed=seed, budget=budget)
        except BudgetExceeded as error:
            raise BrokenLaw("budget", str(error)) from error
        except (NodeFailed, Refused) as error:
            raise BrokenLaw("errors", str(error)) from error


def _describe_message(network: MemoryNetwork, sender: bytes, receiver: bytes, protocol: str, data: bytes) -> str:
    names = {node.key: node.folder.name for node in network.nodes}
    frame = decode_frame(data[4:])
    route = f"{names.get(sender, 'stranger')} > {names.get(receiver, 'stranger')}"
    return f"{trio.current_time():.2f} {route}: {len(data)} bytes, {type(frame).__name__} {getattr(frame, 'rule', '')}"


async def _play_episodes(history: History, episodes: Sequence[str]) -> None:
    await history.begin()
    for name in episodes:
        await EPISODES[name](history)
        history.connect()
        # After a short pause, the cut and the next episode interrupt transfers.
        await trio.sleep(history.chance.choice((0.05, 0.5, 2, 10)))
        if history.chance.random() < 0.3:
            history.chance.choice(list(history.nodes.values())).host.cut_all()
            await trio.sleep(history.chance.choice((1, 100)))
            history.connect()
