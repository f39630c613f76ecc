"""Write stand-ins for libraries that libp2p requires: `python3 scripts/stand_ins.py FOLDER`.

With `--find-links FOLDER --only-binary miniupnpc`, pip then installs Folkmoot without a compiler. Its
dependencies count as satisfied, so installing a plug-in later compiles nothing either. This script runs before anything
is installed, and uses only the standard library.
"""

import sys
import zipfile
from base64 import urlsafe_b64encode
from hashlib import sha256
from pathlib import Path
from typing import Final

__all__ = ["EXCLUDED", "STAND_INS", "write_stand_ins"]

EXCLUDED: Final[dict[str, tuple[str, list[str]] | None]] = {
    "coincurve": ("21.0.0+empty", ["__init__"]),
    "fastecdsa": ("2.3.2+empty", ["curve", "keys", "point", "encoding/sec1", "encoding/util"]),
    "grpcio": None,
    "lru-dict": ("999+empty", []),
    "mypy-protobuf": None,
    "rpcudp": None,
    "types-requests": None,
}
"""Each library that libp2p requires and no node loads -> its stand-in, or None if pip needs no compiler for it.

Installers prefer these versions to every real one that libp2p allows. `scripts.libraries` leaves the libraries out of
the Debian package, and writes their names into `scripts/excludes.txt`, which uv needs to install Folkmoot's wheel.
From the source, uv builds stand-ins of the same versions: see `tool.uv.sources` in `pyproject.toml`.
"""
STAND_INS: Final = {
    **{name: stand_in for name, stand_in in EXCLUDED.items() if stand_in},
    # Older than the real library, so that it is chosen only if that has no wheel for this Python and computer.
    "miniupnpc": ("2.3+empty", ["__init__"]),
}
"""Library -> the version of its stand-in, and those of its modules that libp2p imports."""
_MODULE: Final = '''"""A stand-in that Folkmoot installed. Every name can be imported from it, but none can be used."""


class Missing:
    def __init__(self, *args, **kwargs):
        raise ImportError(f"{__name__} is only a stand-in here. Uninstall it, and install the real library.")


def __getattr__(name):
    if name.startswith("__"):
        raise AttributeError(name)
    return Missing
'''


def write_stand_ins(folder: Path) -> None:
    """Write a wheel for each stand-in into `folder`, which is created if necessary."""
    folder.mkdir(parents=True, exist_ok=True)
    for name, (version, modules) in STAND_INS.items():
        stem = f"{name.replace('-', '_')}-{version}"
        info = f"{stem}.dist-info"
        files = {
            **{f"{name}/{Path(module).with_name('__init__.py').as_posix()}": "" for module in modules},
            **{f"{name}/{module}.py": _MODULE for module in modules},
            f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\nSummary: An empty stand-in, installed with Folkmoot.\n",
            f"{info}/WHEEL": "Wheel-Version: 1.0\nGenerator: folkmoot\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        }
        record = [f"{path},sha256={_hash_text(text)},{len(text)}\n" for path, text in files.items()]
        files[f"{info}/RECORD"] = "".join([*record, f"{info}/RECORD,,\n"])
        with zipfile.ZipFile(folder / f"{stem}-py3-none-any.whl", "w") as wheel:
            for path, text in files.items():
                wheel.writestr(path, text)


def _hash_text(text: str) -> str:
    return urlsafe_b64encode(sha256(text.encode()).digest()).decode().rstrip("=")


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        raise SystemExit(__doc__)
    write_stand_ins(Path(sys.argv[1]))
