"""Render QR codes as inline SVG for web pages."""

import io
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
