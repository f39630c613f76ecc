"""Read the files in a ZIP with a size limit, since a few bytes can expand to gigabytes."""

from collections.abc import Iterable, Iterator
from zipfile import ZipFile, ZipInfo

from folkmoot_protocol.errors import Malformed


def read_parts(archive: ZipFile, parts: Iterable[ZipInfo], max_bytes: int, size_error: Malformed) -> Iterator[bytes]:
    """Yield the content of each of the files `parts` in the ZIP archive `archive`.

    Raises the error `size_error` if they have more than `max_bytes` bytes together.
    """
    remaining = max_bytes
    for part in parts:
        with archive.open(part) as stream:
            content = stream.read(remaining + 1)  # The size in the header may be wrong.
        remaining -= len(content)
        if remaining < 0:
            raise size_error
        yield content
