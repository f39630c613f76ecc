"""Read the logs with a newly installed program, while the node still runs the previous one.

The new program checks the whole log by its own rules, which can take minutes after years of use. Its first start then
uses the stored result. A package runs this as the node's user: `python -m
folkmoot.runtime.maintenance.upgrade_preload`.
"""

import os
import sys
from contextlib import closing

from folkmoot.engine.councils.council_reader import CouncilReader
from folkmoot.engine.home.config import Config, load_config
from folkmoot.engine.storage.store import Store


def preload_logs(config: Config) -> int:
    """Replay all councils' logs and cache their states, so that this version of the program starts quickly.

    Return the number of operations in the logs. The node may be running with an older version meanwhile.
    """
    if not config.database_path.exists():
        return 0
    with closing(Store(config.database_path, read_only=True)) as store:
        return CouncilReader(store).load_councils()


if __name__ == "__main__":
    if sys.platform != "win32":
        os.nice(10)
    preload_logs(load_config())
