"""Remove the metadata from JPEG, PNG and WebP files, without changing their pixels."""

import re
from typing import Final

from folkmoot.errors import Refused

_JPEG: Final = b"\xff\xd8\xff"
_PNG: Final = b"\x89PNG\r\n\x1a\n"
_HEIF_AVIF_OR_JXL: Final = re.compile(rb".{4}(?:ftyp(?:hei|hev|mif1|msf1|avi[fs])|JXL )", re.DOTALL)
_ORIENTATION: Final = re.compile(
    rb"(?:\x12\x01\x03\x00\x01\x00\x00\x00(?P<low>[\x01-\x08])\x00)|(?:\x01\x12\x00\x03\x00\x00\x00\x01\x00(?P<high>[\x01-\x08]))"
)
"""The EXIF field for the camera's orientation, in either byte order."""
_PNG_CHUNKS: Final = frozenset(
    {b"IHDR", b"PLTE", b"IDAT", b"IEND", b"tRNS", b"gAMA", b"cHRM", b"sRGB", b"iCCP", b"pHYs", b"sBIT", b"bKGD"}
)
_JPEG_MARKER: Final = re.compile(rb"\xff([\x02-\xcf\xd9-\xfe])")
"""The marker that starts a JPEG segment. Within image data, 0xFF is followed by a byte that is not matched here."""
_JPEG_END: Final = 0xD9
_JPEG_SCAN: Final = 0xDA
_JPEG_EXIF: Final = 0xE1
_JPEG_PICTURE: Final = range(0xC0, 0xE0)
"""The segments of a JPEG file that contain the image itself."""
_JPEG_COLORS: Final = (b"JFIF\0", b"ICC_PROFILE\0", b"Adobe")
"""The beginnings of other segments that define how to show the image."""
_WEBP: Final = re.compile(rb"RIFF.{4}WEBP", re.DOTALL)
_WEBP_PICTURE: Final = frozenset({b"VP8 ", b"VP8L", b"VP8X", b"ALPH", b"ANIM", b"ANMF", b"ICCP"})
_WEBP_METADATA_FLAGS: Final = 0x0C
"""The flags in a WebP image that announce EXIF and XMP metadata."""


def is_photo(data: bytes) -> bool:
    """Return whether a file has a format that `strip_photo` takes."""
    return data.startswith((_JPEG, _PNG)) or bool(_WEBP.match(data))


def is_other_photo(data: bytes) -> bool:
    """Return whether a file is a photo whose metadata cannot be read here."""
    return bool(_HEIF_AVIF_OR_JXL.match(data))


def strip_photo(data: bytes) -> bytes:
    """Remove a camera's metadata from a photo, except for the orientation. Raise `Refused` if it is damaged."""
    if data.startswith(_JPEG):
        return _strip_jpeg(data)
    return _strip_png(data) if data.startswith(_PNG) else _strip_webp(data)


def _strip_jpeg(data: bytes) -> bytes:
    """Return a JPEG file with only its image, colour data and orientation.

    Anything after the end of the image is dropped too, since phones append a video, a second image or other data.
    """
    kept = [data[:2]]
    offset = 2
    orientation = b""
    is_scan = False
    while (marker := _JPEG_MARKER.search(data, offset)) is not None:
        if is_scan:
            kept.append(data[offset : marker.start()])
        kind = marker[1][0]
        offset = marker.end() + int.from_bytes(data[marker.end() : marker.end() + 2])
        if kind == _JPEG_END:
            if orientation and orientation != b"\x01":
                exif = (
                    b"Exif\x00\x00MM\x00*\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00"
                    + orientation
                    + bytes(6)
                )
                kept.insert(1, b"\xff\xe1" + (len(exif) + 2).to_bytes(2) + exif)
            return b"".join([*kept, b"\xff\xd9"])
        segment = data[marker.end() : offset]
        if kind == _JPEG_EXIF and (match := _ORIENTATION.search(segment)):
            orientation = match["low"] or match["high"]
        if kind in _JPEG_PICTURE or segment[2:].startswith(_JPEG_COLORS):
            kept.append(b"\xff" + marker[1] + segment)
        is_scan = kind == _JPEG_SCAN
    raise Refused(
        "picture-damaged",
        "This picture is damaged, and may reveal to everyone where it was taken. Save it again, and attach the new file.",
    )


def _strip_png(data: bytes) -> bytes:
    kept = [data[:8]]
    offset = 8
    while offset + 12 <= len(data):
        end = offset + 12 + int.from_bytes(data[offset : offset + 4])
        if data[offset + 4 : offset + 8] in _PNG_CHUNKS:
            kept.append(data[offset:end])
        if data[offset + 4 : offset + 8] == b"IEND":
            break  # data that was cropped from the image may follow
        offset = end
    return b"".join(kept)


def _strip_webp(data: bytes) -> bytes:
    kept = [b"WEBP"]
    offset = 12
    end = 8 + int.from_bytes(data[4:8], "little")
    while offset + 8 <= min(end, len(data)):
        kind = data[offset : offset + 4]
        size = int.from_bytes(data[offset + 4 : offset + 8], "little")
        chunk = data[offset : offset + 8 + size + size % 2]
        if kind == b"VP8X" and len(chunk) > 8:  # its ninth byte has a flag for each kind of metadata
            chunk = chunk[:8] + bytes([chunk[8] & ~_WEBP_METADATA_FLAGS]) + chunk[9:]
        if kind in _WEBP_PICTURE:
            kept.append(chunk)
        offset += len(chunk)
    payload = b"".join(kept)
    return b"RIFF" + len(payload).to_bytes(4, "little") + payload
