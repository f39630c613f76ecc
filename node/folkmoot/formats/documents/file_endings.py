"""Choose the ending of a member's file that is saved on a disk, where a double click opens it by its ending."""

import re
from typing import Final

_SIGNATURES: Final = {rb"\xff\xd8\xff": ".jpg", rb"\x89PNG": ".png", rb"RIFF....WEBP": ".webp", rb"%PDF-": ".pdf"}
_HARMLESS: Final = re.compile(
    "txt|text|md|markdown|log|rtf|tex|csv|tsv|tab|json|ics|vcf|eml|gpx|kml|kmz|geojson|dxf|dwg|stl"
    "|pdf|epub|od[tspg]|ot[tsp]|docx?|xlsx?|pptx?|pages|numbers|key|zip|7z|gz|tar"
    "|jpe?g|png|webp|gif|bmp|tiff?|hei[cf]|avif|mp[34]|m4[av]|aac|og[gav]|opus|flac|wav|amr|mov|webm|mkv|avi|3gp"
)
"""Endings of files that open as documents. Browsers and systems run others, such as `html`, `svg` and `exe`."""


def choose_ending(name: str | None, head: bytes) -> str:
    """Return what follows a file's stem, such as `.odt`. Any ending that could run gives a text, such as `-svg.txt`.

    Empty if neither the name nor the content says what the file is.

    name: the name that its author gave it.
    head: its first 12 bytes, or more.
    """
    for signature, ending in _SIGNATURES.items():
        if re.match(signature, head, re.DOTALL):
            return ending
    own = re.search(r"\.([a-z0-9]{1,10})\Z", (name or "").lower())
    if own is None:
        return ""
    return own[0] if _HARMLESS.fullmatch(own[1]) else f"-{own[1]}.txt"
