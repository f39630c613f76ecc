"""Find the marks of a recorded position anywhere in uncompressed bytes, whatever the format around them."""

import re
from typing import Final

_EXIF_FIELDS: Final = (
    (re.compile(rb"\x88\x25\0[\x04\x0d]\0\0\0\x01"), re.compile(rb"\0\x02\0[\x05\x0a]\0\0\0[\x01-\x03]")),
    (re.compile(rb"\x25\x88[\x04\x0d]\0\x01\0\0\0"), re.compile(rb"\x02\0[\x05\x0a]\0[\x01-\x03]\0\0\0")),
)
"""The field that points to the GPS data, and the latitude in it, for each byte order.

Either alone proves nothing: cameras without GPS write the first, and tables of small numbers contain the second.
"""
_MARKS: Final = (
    re.compile(rb":G(?:PS|ps)Latitude\s{0,9}[=>]"),  # XMP
    re.compile(rb"\xa9xyz\0...[+-]\d", re.DOTALL),  # Android's videos, also behind a photo
    re.compile(rb"quicktime\.location\.ISO6709"),  # Apple's videos
    re.compile(rb"\$G[NP](?:RMC|GGA),\d{6}"),  # what a GPS receiver sends, as dashcams store it
    re.compile(rb"freeGPS "),  # dashcams
    re.compile(rb"XtRaw profile type (?:exif|xmp|APP1)"),  # encoded metadata in a PNG file
    re.compile(rb"XtXML:com\.adobe\.xmp\0(?:\x01|\0[^\0])"),  # compressed XMP in a PNG file
)


def has_location_marks(data: bytes) -> bool:
    """Return whether the bytes contain a position, or metadata in which one could be encoded."""
    has_exif = any(pointer.search(data) and latitude.search(data) for pointer, latitude in _EXIF_FIELDS)
    return has_exif or any(mark.search(data) for mark in _MARKS)
