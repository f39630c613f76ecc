"""The processor time of commands, as a multiple of that of `moot --help`.

Each command is a new process, and asks a real node with a small council. The node's own time is not counted. The key
file has the cheapest hash that libsodium allows, since the usual one is slow on purpose. At the end, one command runs
with the node stopped, and loads the council itself.
"""

import os
import resource
import shlex
import subprocess
import sys
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any, Final

from nacl.pwhash import argon2id

from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import HashingCost, Keystore
from folkmoot.runtime.demo.village import PASSPHRASE
from folkmoot.testing import hall_at

_ASKING: Final = (
    "show",
    "show Bench",
    "council list",
    "council roll",
    "node status",
    "motion list",
    "ballot list",
    "ballot show Paint",
    "hours show",
    "",
)
_SIGNING: Final = (
    "comment Bench --text 'Comment {n}'",
    "propose 'Idea {n}' --text 'Text {n}'",
    "ballot cast 'Paint the door?' {vote}",
)
_STOPPED: Final = "council list"
_ROUNDS: Final = 11
_MOOT: Final = (sys.executable, "-c", "from folkmoot.command_line import main; main()")


def _measure_command(words: str, environment: Mapping[str, str]) -> float:
    """Run `moot WORDS`, and return its user and system time in seconds."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(
        [*_MOOT, *shlex.split(words)], env=environment, input=PASSPHRASE, capture_output=True, text=True, check=False
    )
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode != 0:
        raise RuntimeError(f"moot {words} failed: {done.stderr}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def run(quick: bool) -> dict[str, Any]:
    """Run the commands in turns, and return medians.

    `help` is the time of the reference in seconds. `asks` and `signs` have the `seconds` and the `ratio` of each
    command, and `stopped` those of `moot council list` without a node.
    """
    commands = {"--help": "--help"} | {words: words for words in _ASKING}
    commands |= {words: f"{words} --passphrase-fd 0" for words in _SIGNING}
    with TemporaryDirectory() as folder, ExitStack() as running:
        hall = running.enter_context(hall_at(Path(folder) / "hall", "ana"))
        cost, passphrase = HashingCost(argon2id.OPSLIMIT_MIN, argon2id.MEMLIMIT_MIN), PASSPHRASE.encode()
        Keystore(load_config(hall.home).keys_dir, cost=cost).change_passphrase("ana", passphrase, passphrase)
        hall.by("ana", "propose", "Bench", "--text", "Of larch.")
        hall.by("ana", "ballot", "open", "Paint the door?")
        # An installed program has its modules compiled.
        environment = {**os.environ, "MOOT_HOME": str(hall.home), "LC_ALL": "C.UTF-8", "PYTHONDONTWRITEBYTECODE": ""}
        rounds = [
            {
                name: _measure_command(words.format(n=n, vote=("yes", "no")[n % 2]), environment)
                for name, words in commands.items()
            }
            for n in range(1 if quick else _ROUNDS)
        ]
        running.close()
        stopped = median(_measure_command(_STOPPED, environment) for _ in rounds)
    seconds = {name: median(times[name] for times in rounds) for name in commands}
    figures = {name: {"seconds": time, "ratio": time / seconds["--help"]} for name, time in seconds.items()}
    return {
        "help": seconds["--help"],
        "asks": {f"moot {words}".strip(): figures[words] for words in _ASKING},
        "signs": {f"moot {words}": figures[words] for words in _SIGNING},
        "stopped": {f"moot {_STOPPED}": {"seconds": stopped, "ratio": stopped / seconds["--help"]}},
    }


def table(result: dict[str, Any]) -> str:
    """Format one line for each command."""
    lines = [f"{'':<8}{'moot --help':<44}{result['help'] * 1000:5.0f} ms"]
    for group in ("asks", "signs", "stopped"):
        lines += [
            f"{group:<8}{name:<44}{one['seconds'] * 1000:5.0f} ms {one['ratio']:5.1f} times"
            for name, one in result[group].items()
        ]
    return "\n".join(lines)
