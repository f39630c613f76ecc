"""Render QR codes as inline SVG for web pages."""

import io
from functools import lru_cache
from typing import Literal

import segno
from markupsafe import Markup


def render_qr_code(text: str, error: Literal["l", "m", "q", "h"]) -> Markup:
    """Render a text as a QR code, in an `<svg>` element that can be embedded in a page.

    error: the level of error correction, as the standard names it.
    """
    out = io.BytesIO()
    segno.make_qr(text, error=error).save(
        out, kind="svg", border=0, svgns=False, xmldecl=False, omitsize=True, nl=False
    )
    return Markup(out.getvalue().decode())


@lru_cache(maxsize=256)  # A host has an address for each of its councils.
def render_address_code(origin: str) -> Markup:
    """Render a hall's address as a QR code for posters and screens. The result is cached, so pass no secret."""
    return render_qr_code(origin, "m")
