"""Remember which optional hints this computer has shown, so that commands do not repeat them."""

import contextlib
import sys

from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.support import private_files


def claim_hint(config: Config, name: str) -> bool:
    """Return whether to show a hint now, and record that. Only a terminal gets hints, and each of them once.

    name: identifies the hint, and has to be a valid file name.
    """
    path = config.hints_dir / name
    if not sys.stderr.isatty() or path.exists():
        return False
    # If the data folder is read-only or full, the only harm is that the hint comes again.
    with contextlib.suppress(OSError, Refused):
        private_files.write(path, b"")
    return True
