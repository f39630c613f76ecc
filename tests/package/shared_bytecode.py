"""Give the unpacked Debian package the bytecode that this Python already has for identical files.

Run it before `dpkg --configure`, which then compiles only the other files.
"""

import struct
import sysconfig
from importlib.util import MAGIC_NUMBER, cache_from_source
from pathlib import Path

INSTALLED = Path("/usr/lib/folkmoot/any")
ROOT = Path(__file__).parents[2]
ORIGINS = (ROOT / "node", ROOT / "protocol", Path(sysconfig.get_path("purelib")))


def build_header(source: Path) -> bytes:
    """Return the bytes with which up-to-date bytecode of a file begins (PEP 552)."""
    status = source.stat()
    return struct.pack("<4sLLL", MAGIC_NUMBER, 0, int(status.st_mtime), status.st_size)


def copy_bytecode(original: Path, installed: Path) -> None:
    """Do nothing unless both source files are identical, and the original's bytecode is up to date."""
    cache = Path(cache_from_source(original))
    if not (cache.exists() and original.exists()):
        return
    header = build_header(original)
    bytecode = cache.read_bytes()
    if bytecode.startswith(header) and original.read_bytes() == installed.read_bytes():
        target = Path(cache_from_source(installed))
        target.parent.mkdir(exist_ok=True)
        target.write_bytes(build_header(installed) + bytecode.removeprefix(header))


if __name__ == "__main__":
    for file in sorted(INSTALLED.rglob("*.py")):
        for origin in ORIGINS:
            copy_bytecode(origin / file.relative_to(INSTALLED), file)
