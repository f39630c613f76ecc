"""The process that reads one upload for `upload_reading.py`. It gets a pickled call, and writes the pickled outcome."""

import faulthandler
import pickle
import sys
import traceback
from typing import Final

from folkmoot.support.system import limit_own_memory
from folkmoot_protocol.errors import Malformed

STARTED: Final = b"\0started\0"
"""Written before the file is read. Anything before it was printed while Python started."""
_MAX_OUTCOME_BYTES: Final = 160 << 20
"""Enough for the largest import into an archive, which returns both its files and their texts."""


def main(max_seconds: float, max_bytes: int) -> None:
    """Make the call, and write its result or its error. Beyond a limit, exit with a status other than 0."""
    # This timer needs neither Python's global lock nor the node, which may have been killed.
    faulthandler.dump_traceback_later(max_seconds, exit=True)
    limit_own_memory(max_bytes)
    sys.stdout.flush()
    sys.stdout.buffer.write(STARTED)
    sys.stdout.buffer.flush()
    try:
        outcome = pickle.dumps(pickle.load(sys.stdin.buffer)())
    except Malformed as error:
        outcome = pickle.dumps(error)
    except MemoryError:
        sys.exit("out of memory")
    except Exception:  # noqa: BLE001  # the node raises it again
        outcome = pickle.dumps(RuntimeError(traceback.format_exc()))
    if len(outcome) > _MAX_OUTCOME_BYTES:
        sys.exit("the result is too large")
    sys.stdout.buffer.write(outcome)
