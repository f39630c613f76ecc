"""Answer requests without https to a web server that has a certificate: redirect them, or explain why https is needed.

An unencrypted page could be changed on its way, and would then sign for an attacker. So no other requests are
answered.
"""

import re
from html import escape

from folkmoot.formats.i18n.languages import load_language, parse_accept_language

_LANGUAGE_HEADER = b"accept-language:"
_REQUEST_LINE = re.compile(rb"(?:GET|HEAD) (/[!-~]*) HTTP/1\.[01]\r\n")


def build_https_redirect(origin: str, request: bytes) -> bytes:
    """Return the HTTP response for a request on port 80: a redirect to the same page with https.

    Browsers try this port first if someone types only a host name.

    origin: the https origin of the pages.
    """
    match = _REQUEST_LINE.match(request)
    path = match[1].decode("ascii") if match else "/"
    return _build_response(origin, request, "308 Permanent Redirect", f"location: {origin}{path}\r\n")


def build_https_notice(origin: str, request: bytes) -> bytes:
    """Return the response that explains why https is needed, for an unencrypted HTTP/1.1 request.

    origin: the address with https.
    request: at least the request's first lines.
    """
    return _build_response(origin, request, "403 Forbidden")


def _build_response(origin: str, request: bytes, status: str, extra_headers: str = "") -> bytes:
    header = next(
        (line for line in request.splitlines() if line.lower().startswith(_LANGUAGE_HEADER)), _LANGUAGE_HEADER
    )
    language = load_language(parse_accept_language(header[len(_LANGUAGE_HEADER) :].decode("latin-1")))
    explanation = language.gettext(
        "This page needs a secure connection (https). Without one, anyone on the same network could change it on its way to you, and vote in your name. Open this address instead:"
    )
    page = (
        f'<!doctype html><html lang="{language.code}" dir="{language.direction}"><meta charset="utf-8">'
        f'<meta name="viewport" content="width=device-width"><title>{escape(origin)}</title>'
        f'<p>{escape(explanation)} <a href="{escape(origin)}/">{escape(origin)}</a></p></html>\n'
    ).encode()
    head = (
        f"HTTP/1.1 {status}\r\n{extra_headers}content-type: text/html; charset=utf-8\r\ncache-control: no-store\r\n"
        "content-security-policy: default-src 'none'\r\nx-content-type-options: nosniff\r\n"
        f"content-length: {len(page)}\r\nconnection: close\r\n\r\n"
    )
    return head.encode() + page
