"""The program of a node: everything that needs keys, disk or network, and the local API, the pages and the commands.

The rules of councils are in `protocol/`, which needs none of these.
"""

import sys

from node._moved import OldPaths

sys.meta_path.insert(0, OldPaths())
