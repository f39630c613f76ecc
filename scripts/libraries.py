"""Pin the libraries that are installed here: `python -m scripts.libraries`.

Run it after a change of the dependencies, or for newer versions after `make clean && make test ARGS=tests UNPINNED=1`.
Use the oldest supported Python, since the newest ones lack some of the libraries.

This writes `scripts/package/libraries.txt`: each library that is used, in the version with which the tests run here,
and the hashes of its files for every Python and every type of computer that the package supports. So everyone who
builds the package gets the same files, even later. `scripts/constraints.txt` gets the same versions, and those of all
other libraries that a checkout installs. It has no hashes, since uv would then refuse the files for other systems.
`scripts/excludes.txt` gets the libraries that uv leaves out.
"""

import json
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from importlib.metadata import distribution
from pathlib import Path
from typing import Any, Final

from packaging.requirements import Requirement

from scripts.stand_ins import EXCLUDED, STAND_INS

__all__ = [
    "COMPUTERS",
    "CONSTRAINTS",
    "EXCLUDES",
    "LAST_PYTHONS",
    "NEWEST_LIBC",
    "PINNED",
    "PYTHONS",
    "SOURCES",
    "list_dependencies",
    "list_development_libraries",
    "main",
    "normalize_name",
    "pip_platform_options",
]

PYTHONS: Final = (11, 12, 13, 14, 15)
"""The minor versions of Python that Folkmoot supports: 3.11 and so on."""
COMPUTERS: Final = {"amd64": "x86_64", "arm64": "aarch64"}
"""Debian's name of an architecture -> its name in wheels."""
SOURCES: Final = ("python-baseconv", "varint")
"""The libraries that are only published as source. They are pure Python."""
LAST_PYTHONS: Final = {"miniupnpc": 13}
"""The libraries that have no wheels for the newest Pythons -> the last minor version with one.

With a later Python, the program runs without them.
"""
PINNED: Final = Path(__file__).parent / "package" / "libraries.txt"
CONSTRAINTS: Final = Path(__file__).parent / "constraints.txt"
EXCLUDES: Final = Path(__file__).parent / "excludes.txt"
_ROOT: Final = Path(__file__).parent.parent
NEWEST_LIBC: Final = 36
"""The newest minor version of glibc (2.X) that compiled files may need. It is that of Debian 12; Ubuntu 24.04 has a
newer one.
"""
_LEFT_OUT: Final = {
    *EXCLUDED,
    "types-protobuf", "mypy-extensions", "packaging",  # for programmers
    "litestar-htmx", "rich", "pygments", "polyfactory", "rich-click",  # parts of Litestar that our nodes do not use
    "importlib-metadata", "httpcore", "pycparser", "six",
}  # fmt: skip
"""Libraries that others require but that Folkmoot never uses.

`scripts.deb` checks that all others are in the package.
"""


def pip_platform_options(minor: int, arch: str) -> list[str]:
    """Return the options with which pip chooses files for Python 3.`minor` on one type of computer.

    arch: Debian's name of its architecture, such as `amd64`.
    """
    names = [
        "manylinux1",
        "manylinux2010",
        "manylinux2014",
        *(f"manylinux_2_{libc}" for libc in range(5, NEWEST_LIBC + 1)),
    ]
    platforms = [f"--platform={name}_{COMPUTERS[arch]}" for name in reversed(names)]
    return ["--no-deps", "--only-binary=:all:", f"--python-version=3.{minor}", *platforms]


def main() -> None:
    """Write the three lists of libraries, and print how many the package has."""
    _write_excludes()
    _write_constraints()
    versions = list_dependencies()
    hashes: dict[str, set[str]] = {name: set() for name in versions}
    universal = set[str]()
    for arch in COMPUTERS:
        done = set(universal)
        for minor in PYTHONS:
            requirements = [
                f"{name}=={versions[name]}"
                for name in versions
                if name not in done and name not in SOURCES and minor <= LAST_PYTHONS.get(name, minor)
            ]
            for name, file, digest in _resolve_files(
                "--target=none", *pip_platform_options(minor, arch), *requirements
            ):
                hashes[name].add(digest)
                if file.endswith("-none-any.whl"):
                    universal.add(name)
                if name in universal or "-abi3-" in file:
                    done.add(name)  # the same file serves the Pythons that come after this one
    sources = [f"{name}=={versions[name]}" for name in SOURCES]
    for name, _, digest in _resolve_files("--no-deps", f"--no-binary={','.join(SOURCES)}", *sources):
        hashes[name].add(digest)
    lines = (
        " \\\n    ".join([f"{name}=={versions[name]}", *(f"--hash=sha256:{digest}" for digest in sorted(hashes[name]))])
        for name in sorted(versions)
    )
    head = "# The libraries of the package; `python -m scripts.libraries` writes this file.\n"
    PINNED.write_text(head + "".join(f"{line}\n" for line in lines))
    print(f"{len(versions)} libraries are in {PINNED.relative_to(_ROOT)}")


def list_dependencies() -> dict[str, str]:
    """Return the libraries that `folkmoot` needs, directly or through others: name -> the version that is installed
    here.
    """
    return _collect_versions(lambda _, needed: normalize_name(needed.name) not in _LEFT_OUT and _applies(needed))


def list_development_libraries() -> dict[str, str]:
    """Return the libraries that `folkmoot[dev]` installs here beyond those of the package: name -> version."""

    def is_installed(user: str, needed: Requirement) -> bool:
        return needed.marker is None or needed.marker.evaluate({"extra": "dev" if user == "folkmoot" else ""})

    others = list_dependencies().keys() | STAND_INS.keys()
    return {name: version for name, version in _collect_versions(is_installed).items() if name not in others}


def _write_excludes() -> None:
    head = "# For uv's `--excludes`: libp2p requires these, but no node loads them. `python -m scripts.libraries` writes this file.\n"
    EXCLUDES.write_text(head + "".join(f"{name}\n" for name in EXCLUDED))


def _write_constraints() -> None:
    head = "# The tested version of each library, for uv and pip; `python -m scripts.libraries` writes this file.\n"
    versions = sorted((list_dependencies() | list_development_libraries()).items())
    # miniupnpc's stand-in has a lower version than its pin.
    lines = (f"{name}{'<=' if name in STAND_INS else '=='}{version}\n" for name, version in versions)
    CONSTRAINTS.write_text(head + "".join(lines))


def _collect_versions(follows: Callable[[str, Requirement], bool]) -> dict[str, str]:
    """Return the installed version of each library that `folkmoot` needs, directly or through others.

    follows: whether to include a requirement of the named library.
    """
    pending = ["folkmoot"]
    chosen: dict[str, str] = {}
    while pending:
        user = pending.pop()
        for text in distribution(user).requires or ():
            requirement = Requirement(text)
            name = normalize_name(requirement.name)
            if name not in chosen and follows(user, requirement):
                chosen[name] = distribution(name).version
                pending.append(name)
    return chosen


def _applies(requirement: Requirement) -> bool:
    return requirement.marker is None or any(
        requirement.marker.evaluate(
            {"extra": "", "python_version": f"3.{minor}", "python_full_version": f"3.{minor}.0"}
        )
        for minor in PYTHONS
    )


def _resolve_files(*args: str) -> Iterator[tuple[str, str, str]]:
    """Yield the files that `pip install` would use with these arguments (`args`): the library, the file's name, and
    its SHA-256.
    """
    command = [
        sys.executable,
        "-m",
        "pip",
        "install",
        "--quiet",
        "--dry-run",
        "--ignore-installed",
        "--report=-",
        *args,
    ]
    report: dict[str, Any] = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
    for item in report["install"]:
        file = item["download_info"]
        yield (
            normalize_name(item["metadata"]["name"]),
            file["url"].rpartition("/")[2],
            file["archive_info"]["hashes"]["sha256"],
        )


def normalize_name(name: str) -> str:
    """Return the normalized name of a library, which is the same for all spellings: `Foo.Bar` is `foo-bar`."""
    return re.sub(r"[-_.]+", "-", name).lower()


if __name__ == "__main__":
    main()
