"""Cache the compiled templates in files next to them, as Python does with its own modules."""

import sys
from contextlib import suppress
from hashlib import sha256
from os import getpid
from pathlib import Path

from jinja2 import BytecodeCache, __version__
from jinja2.bccache import Bucket

from folkmoot.support.own_files import read_own_bytes

_DIGEST_SIZE = sha256().digest_size


class TemplateCache(BytecodeCache):
    """A Jinja bytecode cache for the templates in `folder`.

    config_file: the source file that configures the Jinja environment. If it changes, all templates are compiled again.
    """

    def __init__(self, folder: Path, config_file: Path) -> None:
        self._folder = folder / "__pycache__"
        self._fingerprint = __version__.encode() + read_own_bytes(config_file)

    def load_bytecode(self, bucket: Bucket) -> None:
        """Load a compiled template if it is intact and up to date.

        It has to be made from the same text by the same version of the program.
        """
        with suppress(OSError):
            cached = self._get_path(bucket).read_bytes()
            if cached[:_DIGEST_SIZE] == self._hash_bytecode(cached[_DIGEST_SIZE:]):
                bucket.bytecode_from_string(cached[_DIGEST_SIZE:])

    def dump_bytecode(self, bucket: Bucket) -> None:
        """Store a compiled template for the next start.

        If the program was installed by another user, the web server may not be allowed to write there.
        """
        if not sys.dont_write_bytecode:
            path = self._get_path(bucket)
            bytecode = bucket.bytecode_to_string()
            temporary = path.with_suffix(f".{getpid()}")
            with suppress(OSError):
                path.parent.mkdir(exist_ok=True)
                temporary.write_bytes(self._hash_bytecode(bytecode) + bytecode)
                temporary.replace(path)

    def _hash_bytecode(self, bytecode: bytes) -> bytes:
        return sha256(self._fingerprint + bytecode).digest()

    def _get_path(self, bucket: Bucket) -> Path:
        return self._folder / f"{bucket.key}.jinja"
