"""The settings and keys of nodes that run in tests and benchmarks."""

from typing import Final

from folkmoot.engine.home.config import Config, Settings
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.retry_interval import RetryIntervals

LOOPBACK: Final = Settings(listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, api_port=0, hall_port=0)
QUICK: Final = RetryIntervals(
    every=2.0, courtesy=0.2, again=0.2, ask=0.1, ask_most=0.5, carry=0.05, recall=0.0, recall_most=0.0
)
"""The times after which the nodes contact others again, which are shorter than those of real nodes."""


def give_keys(config: Config, keys: NodeKeys) -> None:
    """Give a test node a chosen identity: store its secret `keys` in its data folder, unless that has keys already."""
    from folkmoot.engine.storage.store import Store

    if not config.node_key_path.exists():
        config.prepare()
        Store(config.database_path).close()  # Keys without a database would look like a lost database.
        seeds = iter((keys.host_seed, keys.teller_seed))
        NodeKeys.load_or_create(config.node_key_path, entropy=lambda _: next(seeds))
