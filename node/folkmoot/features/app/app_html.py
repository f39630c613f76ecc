"""Decode and sandbox apps: HTML files that members attach to proposals, and that run in other members' browsers."""

import re
from base64 import b64encode
from collections.abc import Iterator
from hashlib import sha256
from html import unescape
from typing import Final

import webencodings

from folkmoot.support.text_decoding import UTF8, decode_unicode, is_damaged_utf8
from folkmoot.support.text_files import split_exact_lines

MAX_APP_BYTES: Final = 2 << 20
"""The maximum size of an app, in bytes."""
_MAX_LINES: Final = 200_000
_HTML_START: Final = re.compile(
    r"\s*(?:<\?xml[^>]{0,200}>\s*)?(?:<!--(?:(?!-->).){0,2000}-->\s*){0,5}(?:(<!doctype\s+html[^>]*>)|<html\b)",
    re.IGNORECASE | re.DOTALL,
)
_HTML_TAG: Final = re.compile(rb"<\x00?(?:!\x00?d\x00?o\x00?c|h\x00?t\x00?m\x00?l)", re.IGNORECASE)
"""What `_HTML_START` needs, in every encoding that is read here. Most files are photos, and need no decoding."""
_CHARSET: Final = re.compile(
    rb"""<meta[^>]{0,200}charset\s*=\s*["']?(windows-\d+|iso-8859-(?!1\b)\d+|koi8-[ru]|gb\d*|gb18030|big5|euc-[jk][pr]|shift_jis)\b""",
    re.IGNORECASE,
)
_UTF16_STARTS: Final = {b"<\x00": "utf-16le", b"\x00<": "utf-16be"}
_TAG_START: Final = re.compile(r"<(?:!--|([a-z][^\s/>]*))", re.IGNORECASE)
_ATTRIBUTE: Final = re.compile(r"[\s/]*([^\s/>][^\s/>=]*)(?:\s*=\s*(?![\s>]))?", re.DOTALL)
_UNQUOTED_VALUE: Final = re.compile(r"[^\s>]*")
_TAG_END: Final = re.compile(r"[\s/]*>")
_TEXT_ENDS: Final = {
    name: re.compile(rf"</{name}(?=[\s/>])", re.IGNORECASE)
    for name in ("script", "style", "textarea", "title", "iframe", "noscript", "xmp")
}
"""Elements whose content is plain text up to their end tag -> the pattern that matches this tag."""


def decode_app_html(data: bytes) -> str | None:
    """Decode a file as an HTML page, whatever its text encoding. None if it is not one.

    Only the content counts, since a file's name may change.
    """
    if len(data) > MAX_APP_BYTES or not _HTML_TAG.search(data):
        return None
    if data.count(b"\n") + data.count(b"\r") - data.count(b"\r\n") > _MAX_LINES:
        return None
    html = "\n".join(split_exact_lines(decode_unicode(data) or _decode_as_browser(data)))
    return html if _HTML_START.match(html) and "\x00" not in html else None


def _decode_as_browser(data: bytes) -> str:
    """Decode a signed page that is not UTF-8, and cannot be saved again: as it declares, or as browsers do.

    This cannot be left to the browser, since the sandbox needs the hashes of the decoded scripts.
    """
    charset = _CHARSET.search(data, 0, 1024)
    label = charset[1].decode() if charset else _UTF16_STARTS.get(data[:2], "")
    default = UTF8 if is_damaged_utf8(data) else "windows-1252"
    return str(webencodings.decode(data, webencodings.lookup(label) or default)[0])


def insert_first_script(html: str, script: str) -> str:
    """Insert a script into an HTML page so that it runs before all others, and return the page.

    script: its JavaScript code.
    """
    start = _HTML_START.match(html)
    offset = 0 if start is None or start[1] is None else start.end(1)
    return f"{html[:offset]}<script>{script}</script>{html[offset:]}"


def list_scripts(html: str) -> Iterator[str]:
    """Yield the scripts in a page, and the code in its event attributes (`onclick="..."`).

    Python's `html.parser` takes a minute for some pages of 30 KB. This reads each character once.
    """
    offset = 0
    while (tag := _TAG_START.search(html, offset)) is not None:
        if tag[1] is None:
            offset = html.find("-->", tag.start() + 2)
            if offset < 0:
                return
            continue
        offset = tag.end()
        while (end := _TAG_END.match(html, offset)) is None:
            attribute = _ATTRIBUTE.match(html, offset)
            if attribute is None:
                return  # The page ends inside a tag, which browsers ignore.
            offset = attribute.end()
            value = ""
            if attribute[0].rstrip().endswith("=") and html[offset : offset + 1] in ("'", '"'):
                close = html.find(html[offset], offset + 1)
                if close < 0:
                    return
                value = html[offset + 1 : close]
                offset = close + 1
            elif attribute[0].rstrip().endswith("="):
                unquoted = _UNQUOTED_VALUE.match(html, offset)
                value, offset = ("", offset) if unquoted is None else (unquoted[0], unquoted.end())
            if attribute[1][:2].lower() == "on" and value:
                yield unescape(value)
        offset = end.end()
        end_pattern = _TEXT_ENDS.get(tag[1].lower())
        if end_pattern is not None:
            close_tag = end_pattern.search(html, offset)
            if close_tag is None:
                return
            if tag[1].lower() == "script" and close_tag.start() > offset:
                yield html[offset : close_tag.start()]
            offset = close_tag.end()


def build_app_headers(origin: str, html: str) -> dict[str, str]:
    """Return the HTTP headers that sandbox an app (a member's HTML file).

    They give the app an opaque origin and no network access, and allow only the scripts in its own file and the
    server's `moot.js`. So text that an app inserts into its page cannot run as a script.

    origin: the origin of the council's pages, which show the app in a frame.
    """
    hashes = sorted(
        {f"'sha256-{b64encode(sha256(script.encode()).digest()).decode()}'" for script in list_scripts(html)}
    )
    policy = (
        f"sandbox allow-scripts allow-forms; default-src 'none'; script-src {origin}/moot.js 'report-sample' 'unsafe-eval' 'unsafe-hashes' {' '.join(hashes)}; "
        f"worker-src blob:; connect-src data: blob:; style-src {origin}/moot.css 'unsafe-inline'; "
        f"img-src data: blob:; media-src data: blob:; font-src data: blob:; "
        f"form-action 'none'; base-uri 'none'; frame-ancestors {origin}"
    )
    # A content security policy does not cover WebRTC. The second header blocks it in Chromium 152 and later.
    return {"content-security-policy": policy, "connection-allowlist": "(response-origin)"}
