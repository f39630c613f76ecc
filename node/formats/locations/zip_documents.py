"""Replace files within a ZIP file, such as the photos in a .docx, .xlsx or .odt document."""

import re
from collections.abc import Callable
from contextlib import suppress
from io import BytesIO
from typing import Final
from zipfile import ZIP_DEFLATED, ZIP_STORED, ZipFile, ZipInfo

from node.support.zip_errors import ZIP_ERRORS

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
    headers = [_copy_header(part) for part in parts]
    names = {header.filename for header in headers}
    if len(names) < len(parts) or any(map(_SIGNATURE.match, names)):
        raise build_refusal()
    output = BytesIO()
    # An .odt or .epub file needs its first part to stay first and uncompressed.
    with ZipFile(output, "w") as archive:
        for header, content in zip(headers, cleaned, strict=True):
            archive.writestr(header, content)
    return output.getvalue()


def _read_part(archive: ZipFile, part: ZipInfo) -> bytes:
    # `zipfile` unpacks the other methods without a limit.
    if not part.filename or part.flag_bits & _ENCRYPTED_FLAG or part.compress_type not in (ZIP_STORED, ZIP_DEFLATED):
        raise build_refusal()
    with archive.open(part) as stream:
        return stream.read(part.file_size + 1)  # Without a size, it would unpack more than the header admits.


def _copy_header(part: ZipInfo) -> ZipInfo:
    name = part.filename
    if not part.flag_bits & _UTF8_FLAG:
        with suppress(UnicodeError):  # macOS writes UTF-8 without the flag.
            name = name.encode("cp437").decode()
    header = ZipInfo(name, part.date_time)
    header.compress_type = part.compress_type
    header.create_system = part.create_system
    header.external_attr = part.external_attr
    return header
