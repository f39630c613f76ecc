"""Find and update systemd units whose commands were written by earlier releases.

The Debian package runs this after an update, and `moot doctor` advises it. The argument is the folder with the units.
"""

import glob
import os
import shlex
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from folkmoot.runtime.maintenance.doctor_findings import build_note_finding, build_problem_finding
from folkmoot.runtime.maintenance.systemd import Unit, write_unit_file
from folkmoot.views.schemas.maintenance import Finding

_OLD_COMMANDS: Final = {
    "-m node.gateway.renewal_info": "-m folkmoot._renewal_info",  # 0.1.0
    "-m node.runtime.gateway.renewal_info": "-m folkmoot._renewal_info",  # 0.2.0 to 0.6.0
    "-c \"import cli; cli.main(['node', 'run'])\"": "-m folkmoot node run",  # 0.1.0 to 0.6.0
}
"""Python's arguments in an old unit -> the arguments that do the same today."""


def update_units(folder: Path) -> None:
    """Replace the old commands that run this installation in the units in `folder`, and change nothing else."""
    for path, text in _read_units(folder):
        if (updated := _update_text(text)) != text:
            write_unit_file(path.resolve(), updated)


def examine_units() -> Iterator[Finding]:
    """Yield a finding for each unit of the system or of this user that has an old command."""
    for user in ("root", None):
        unit = Unit(Path(), (), user)
        folder = unit.path.parent
        repair = shlex.join([sys.executable, "-P", "-m", __name__, str(folder)])
        reload = shlex.join(unit.systemctl("daemon-reload"))
        for path, text in _read_units(folder):
            if _update_text(text) != text:
                yield build_problem_finding(
                    "service",
                    f"{path} has a command of an earlier version. With it, the node may not start, or a revoked certificate is not replaced.",
                    f"To update it{', as root' if user else ''}: {repair} && {reload}",
                )
            elif any(old in text for old in _OLD_COMMANDS):
                yield build_note_finding(
                    "service",
                    f"{path} runs another installation of Folkmoot, with a command that versions after 0.7.0 do not have.",
                    "Repeat the 'moot service' command with which you set it up.",
                )


def _read_units(folder: Path) -> Iterator[tuple[Path, str]]:
    """Yield the path and text of each of Folkmoot's units and their overrides that this user can read."""
    for pattern in ("folkmoot*.service", "folkmoot*.service.d/*.conf"):
        for name in sorted(glob.glob(pattern, root_dir=folder)):  # `Path.glob` fails inside a closed folder.
            path = folder / name
            if os.access(path, os.R_OK):
                yield path, path.read_text(errors="surrogateescape")


def _update_text(text: str) -> str:
    # Another installation may still be an old one, which lacks the new commands.
    python = str(Path(sys.executable).with_name("python"))
    lines = text.splitlines(keepends=True)
    for old, new in _OLD_COMMANDS.items():
        lines = [line.replace(old, new) if python in line else line for line in lines]
    return "".join(lines)


if __name__ == "__main__":
    update_units(Path(sys.argv[1]))
