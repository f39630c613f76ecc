"""Read the photos and files that are embedded in a PDF or in a text, such as an email, a drawing or a web page."""

import re
import zlib
from base64 import a85decode, b64decode
from collections.abc import Iterator
from typing import Final

from .unpacking import Allowance, build_refusal

_STREAM: Final = re.compile(rb">>\s*stream(?:\r\n|\n|\r)")
_FILE_STREAM: Final = re.compile(rb"/(?:DCTDecode|JPXDecode|EmbeddedFile|Params)\b")
_PIXEL_STREAM: Final = re.compile(rb"/Subtype\s*/Image\b")
_FILTER: Final = re.compile(rb"/(Flate|ASCII85|ASCIIHex|LZW|RunLength)Decode\b")
_PIECE_BYTES: Final = 8192  # Each unpacks to at most a thousand times as much.
_BASE64: Final = re.compile(
    rb"""(?:[\s,:>"'](?:/9j/|iVBORw|UklGR|SUkqA|TU0AK|JVBER|AAAA.GZ0eX)|[\n,]UEsDB)[A-Za-z0-9+/\s&#;]{40,}"""
)
"""A JPEG, PNG, WebP, TIFF, PDF, MP4 or ZIP file in Base64, with the character before it."""
_BASE64_FILLER: Final = re.compile(rb"&#\w{1,4};|[^A-Za-z0-9+/]")
_RTF_PICTURE: Final = re.compile(rb"(?:ffd8ff|89504e47)[0-9a-f\s]{40,}")


def list_pdf_streams(data: bytes, allowance: Allowance) -> Iterator[tuple[bytes, bool]]:
    """Yield the content of each stream that can hold metadata, and whether it is a photo or another whole file.

    Raise `Refused` if such a file cannot be decoded. Encryption does not hide which streams are files, so a PDF without
    any needs no password.
    """
    offset = 0
    while match := _STREAM.search(data, offset):
        description = data[offset : match.start()].rpartition(b"obj")[2]
        end = data.find(b"endstream", match.end())
        offset = len(data) if end < 0 else end
        is_file = bool(_FILE_STREAM.search(description))
        if not is_file and _PIXEL_STREAM.search(description):
            continue
        allowance.spend(0, 1)
        content = _decode_stream(data[match.end() : offset], description, allowance)
        if content is not None:
            yield content, is_file
        elif is_file:
            raise build_refusal()


def _decode_stream(content: bytes, description: bytes, allowance: Allowance) -> bytes | None:
    try:
        for name in _FILTER.findall(description):
            if name == b"Flate":
                content = b"".join(_inflate(content, allowance))
            elif name == b"ASCII85":
                content = a85decode(content.partition(b"~")[0])
                allowance.spend(len(content), 0)
            else:
                return None
    except (ValueError, zlib.error):
        return None
    return content


def _inflate(content: bytes, allowance: Allowance) -> Iterator[bytes]:
    """Yield a stream in pieces, so that one with a damaged end uses up the allowance too."""
    decompressor = zlib.decompressobj()
    for start in range(0, len(content), _PIECE_BYTES):
        piece = decompressor.decompress(content[start : start + _PIECE_BYTES])
        allowance.spend(len(piece), 0)
        yield piece
        if decompressor.eof:
            return


def list_encoded_files(text: bytes) -> Iterator[bytes]:
    """Yield the photos and documents that a text contains in Base64 or, as RTF does, in hex."""
    for match in _BASE64.finditer(text):
        letters = _BASE64_FILLER.sub(b"", match[0])
        whole = letters[:-1] if len(letters) % 4 == 1 else letters
        yield b64decode(whole + b"==")
    for match in _RTF_PICTURE.finditer(text):
        digits = b"".join(match[0].split())
        yield bytes.fromhex(digits[: len(digits) // 2 * 2].decode())
