"""Photos that record where they were taken, and documents around them."""

import struct
from collections.abc import Mapping
from io import BytesIO
from typing import Final
from zipfile import ZIP_DEFLATED, ZIP_STORED, ZipFile, ZipInfo

from PIL import Image

LATITUDE: Final = struct.pack(">6I", 52, 1, 31, 1, 17, 1)
"""The latitude of `build_photo`, as a JPEG file stores it."""


def build_photo(file_format: str = "JPEG", *, has_position: bool = True) -> bytes:
    """Return a photo that lies on its side. Without a position, it has the empty GPS data of a camera."""
    exif = Image.Exif()
    exif[0x0112] = 6
    exif[0x8825] = {1: "N", 2: (52.0, 31.0, 17.0)} if has_position else {0: b"\2\3\0\0"}
    photo = BytesIO()
    Image.new("RGB", (8, 4), "red").save(photo, file_format, exif=exif.tobytes())
    return photo.getvalue()


def pack(parts: Mapping[str, bytes], method: int = ZIP_DEFLATED) -> bytes:
    """Return a ZIP file. As in an .odt file, the part `mimetype` is not compressed."""
    data = BytesIO()
    with ZipFile(data, "w") as archive:
        for name, content in parts.items():
            archive.writestr(ZipInfo(name), content, ZIP_STORED if name == "mimetype" else method)
    return data.getvalue()


def unpack(data: bytes) -> dict[str, bytes]:
    """Return the parts of a ZIP file, after verifying their checksums."""
    with ZipFile(BytesIO(data)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def embed_in_pdf(stream: bytes, description: str = "/Subtype/Image/Filter/DCTDecode") -> bytes:
    """Return the beginning of a PDF, with one stream."""
    return b"%%PDF-1.7\n%%\xe2\xe3\n1 0 obj\n<<%b>>\nstream\n%b\nendstream\nendobj\n" % (description.encode(), stream)
