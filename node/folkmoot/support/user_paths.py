"""Read paths that no shell has expanded: those in environment variables, and in the arguments of the library."""

import os
from pathlib import Path


def expand_path(path: str | os.PathLike[str]) -> Path:
    """Return a path with a leading `~`, or a leading variable such as `$HOME`, replaced.

    A path that exists as it is written stays unchanged, since someone's keys may be there.
    """
    literal = Path(path)
    if not str(literal).startswith(("~", "$", "%")) or os.path.lexists(literal):
        return literal
    first, *rest = literal.parts
    return Path(os.path.expandvars(first) if first[0] != "~" else os.path.expanduser(first), *rest)
