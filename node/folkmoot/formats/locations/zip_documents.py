"""Replace files within a ZIP file, such as the photos in a .docx, .xlsx or .odt document."""

import re
from collections.abc import Callable
from io import BytesIO
from typing import Final
from zipfile import ZIP_DEFLATED, ZIP_STORED, ZipFile, ZipInfo

from folkmoot.support.zip_errors import ZIP_ERRORS

from .unpacking import Allowance, build_refusal

_SIGNATURE: Final = re.compile(r"_xmlsignatures/|META-INF/.*(?:signature|\.sf$)", re.IGNORECASE)
_ENCRYPTED_FLAG: Final = 0x1
_UTF8_FLAG: Final = 0x800


def replace_parts(data: bytes, allowance: Allowance, clean: Callable[[bytes, str], bytes]) -> bytes:
    """Return a ZIP file with `clean(content, name)` in place of each part, or `data` itself if that changes none.

    Raise `Refused` if the file is damaged, encrypted or too large, or if a change would break its signature.
    """
    try:
        with ZipFile(BytesIO(data)) as archive:
            parts = archive.infolist()
            allowance.spend(sum(max(part.file_size, part.compress_size) for part in parts), len(parts))
            contents = [_read_part(archive, part) for part in parts]
    except ZIP_ERRORS as error:
        raise build_refusal() from error
    cleaned = [clean(content, part.filename) for part, content in zip(parts, contents, strict=True)]
    if cleaned == contents:
        return data
    names = {part.filename for part in parts}
    if len(names) < len(parts) or any(map(_SIGNATURE.match, names)):
        raise build_refusal()
    output = BytesIO()
    # An .odt or .epub file needs its first part to stay first and uncompressed.
    with ZipFile(output, "w") as archive:
        for part, content in zip(parts, cleaned, strict=True):
            archive.writestr(_CopiedHeader(part), content)
    return output.getvalue()


def _read_part(archive: ZipFile, part: ZipInfo) -> bytes:
    # `zipfile` unpacks the other methods without a limit.
    if not part.filename or part.flag_bits & _ENCRYPTED_FLAG or part.compress_type not in (ZIP_STORED, ZIP_DEFLATED):
        raise build_refusal()
    with archive.open(part) as stream:
        return stream.read(part.file_size + 1)  # Without a size, it would unpack more than the header admits.


class _CopiedHeader(ZipInfo):
    """The header of a part, with the same bytes as its name. A ZIP file does not say which code page they are in."""

    def __init__(self, part: ZipInfo) -> None:
        super().__init__(part.filename, part.date_time)
        self.compress_type = part.compress_type
        self.create_system = part.create_system
        self.external_attr = part.external_attr
        self.extra = _find_unicode_name(part.extra)
        self._flag = part.flag_bits & _UTF8_FLAG
        self._name = part.orig_filename.encode("utf-8" if self._flag else "cp437")

    def _encodeFilenameFlags(self) -> tuple[bytes, int]:  # noqa: N802  # the name is that of `zipfile`
        # `zipfile` has no public way to write a name in anything but UTF-8.
        return self._name, self._flag


def _find_unicode_name(extra: bytes) -> bytes:
    """Return the extra field in which some programs repeat a name in UTF-8, if there is one."""
    at = 0
    while at < len(extra):
        end = at + 4 + int.from_bytes(extra[at + 2 : at + 4], "little")
        if extra.startswith(b"up", at):
            return extra[at:end]
        at = end
    return b""
