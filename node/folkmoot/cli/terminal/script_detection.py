"""Tell a command in a script from one that a person typed, although both have the same terminal."""

import re
from collections.abc import Collection, Sequence
from pathlib import PurePath
from typing import Final

from folkmoot.support.system import read_parent_command

_INTERPRETERS: Final = (
    (r"(ba|da|a|k|mk|z)?sh", r"-[aefuvxE]+|-[aefuvxE]*o|pipefail|errexit|nounset|--(norc|noprofile|posix)?", r".*"),
    (r"fish", r"-N|--no-config", r".*"),
    (r"[Pp]ython[\d.]*", r"-[bBEIOPsSu]+", r"\.py"),
    (r"perl[\d.]*", r"-[wT]+", r"\.pl"),
    (r"node(js)?", r"--no-warnings", r"\.[cm]?[jt]s"),
)
"""Patterns for an interpreter's name, the options with which it still only runs a file, and that file's suffix.

The suffix rules out installed programs at which people type commands, such as `ipython` and `xonsh`.
"""


def is_run_by_script(command_names: Collection[str]) -> bool:
    """Return whether an interpreter that runs a file has started this process. In doubt, return False.

    command_names: the words that name the running command, such as `ballot` and `cast`. A file that got one of them
        as an argument may be a launcher, which only passes on what a person typed.
    """
    arguments = _find_script_arguments(read_parent_command())
    return arguments is not None and set(" ".join(arguments).split()).isdisjoint(command_names)


def _find_script_arguments(command: Sequence[str]) -> Sequence[str] | None:
    """Return the arguments of the file that a command line runs, or None if it is not known to run one."""
    for name, option, suffix in _INTERPRETERS:
        if command and re.fullmatch(name, PurePath(command[0]).name):
            for position, word in enumerate(command[1:], start=1):
                if not re.fullmatch(option, word):
                    is_file = not word.startswith(("-", "+", "/dev/", "/proc/"))
                    return command[position + 1 :] if is_file and re.fullmatch(suffix, PurePath(word).suffix) else None
    return None
