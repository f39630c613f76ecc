"""Find the version of Folkmoot, and the commit from which it was built.

`scripts/build_hook.py` runs this file before anything is installed, so it imports only the standard library.
"""

import re
from contextlib import suppress
from functools import cache
from importlib.metadata import PackageNotFoundError, version
from pathlib import Path
from typing import Final

COMMIT_FILE: Final = "commit.txt"
"""The file in the package `folkmoot` in which a wheel or a source archive names its commit."""
_SHOWN_DIGITS: Final = 10


@cache
def get_version() -> str:
    """Return the installed version, such as `0.1.0`, or `unknown` in a checkout that was never installed."""
    try:
        return version("folkmoot")
    except PackageNotFoundError:
        return "unknown"


def read_commit(package: Path) -> str | None:
    """Return the full id of the commit of the package `folkmoot` in this folder, or None if it is not known.

    In a checkout, this reads git's files itself: a service may have no `git`, and git refuses a checkout that another
    user owns. Changes that are not committed make no difference.
    """
    with suppress(OSError, ValueError):
        file = package / COMMIT_FILE
        commit = file.read_text().strip() if file.exists() else _read_head(package.parent.parent / ".git")
        if re.fullmatch(r"[0-9a-f]{40,64}", commit):
            return commit
    return None


def _read_head(git_dir: Path) -> str:
    if git_dir.is_file():  # A linked worktree names its folder in the main repository.
        git_dir = git_dir.parent / git_dir.read_text().removeprefix("gitdir:").strip()
    head = (git_dir / "HEAD").read_text().strip()
    if not head.startswith("ref: "):
        return head
    branch = head.removeprefix("ref: ")
    if (git_dir / "commondir").exists():
        git_dir /= (git_dir / "commondir").read_text().strip()
    if (git_dir / branch).exists():
        return (git_dir / branch).read_text().strip()
    rows = (line.partition(" ") for line in (git_dir / "packed-refs").read_text().splitlines())
    return next((commit for commit, _, name in rows if name == branch), "")


COMMIT: Final = read_commit(Path(__file__).parents[1])
"""The commit of the running program. It is read at the start, since the files can be updated while a node runs."""


def format_build(release: str, commit: str | None) -> str:
    """Return a version with its commit, such as `0.1.0 (commit 510cb3dd0a)`, or alone if the commit is not known."""
    return release if commit is None else f"{release} (commit {commit[:_SHOWN_DIGITS]})"
