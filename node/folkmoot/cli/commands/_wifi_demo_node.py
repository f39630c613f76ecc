"""Run the node that serves phones in `moot demo --wifi`. The only argument is this computer's IP address.

No command or setting does this, because a real council must not use such an address (`folkmoot.runtime.demo.wifi`).
"""

import sys
from dataclasses import replace

from folkmoot.cli.terminal.formatting import print_lines
from folkmoot.engine.home.config import load_config
from folkmoot.errors import Refused


def _run_node(ip: str) -> None:
    from folkmoot.runtime.run import run

    try:
        run(replace(load_config(), demo_ip=ip), lambda node, port: print_lines("Node started."))
    except Refused as refused:
        sys.exit(refused.message)


if __name__ == "__main__":
    _run_node(sys.argv[1])
