"""Save everything that a member can read in one ZIP file.

It contains the pages as plain HTML, with their pictures and files, so that any browser can open them, now and in twenty
years. Each result comes with its proof, and the log has all signatures. Both can be checked with Folkmoot, or with any
program that follows the specification, which is in the file too.
"""

import io
import json
import re
import zipfile
from collections.abc import AsyncIterator, Mapping
from pathlib import Path
from typing import Any, Final

import trio

from node.api.queries.ballot_results import find_certificate
from node.api.queries.ballots import build_ballot_line
from node.api.token_auth import Application
from node.documents.certificate_file import to_json
from node.serialization.council_export import pack_council
from node.web.attachments import detect_image_type
from node.web.rendering import render_page
from node.web.visits import Visit
from protocol.council.voting.certificate import read_certificate
from protocol.ids import parse_operation_id

_INDEX_FILE: Final = "index.html"
_LOG_FILE: Final = "council.log"
_CHECKER_FILE: Final = "check.html"
_CHECKER_ADDRESS: Final = "/check/page"
_CHECK_COMMANDS: Final = ("moot certificate verify proof-….json", f"moot verify {_LOG_FILE}")
_SPECIFICATION_FILE: Final = "protocol.md"
_SPECIFICATION_PATHS: Final = (
    Path(__file__).parents[1] / "documents" / _SPECIFICATION_FILE,  # in a package
    Path(__file__).parents[2] / "docs" / _SPECIFICATION_FILE,
)
_MAX_PAGES: Final = 20_000
_CHUNK_BYTES: Final = 1 << 16
_LINK: Final = re.compile(r'(?<=\s)(href|src)="(/[^"#]*)((?:#[^"]*)?)"')
_ATTACHMENT: Final = re.compile(r"/operations/([a-z2-7]+)/contents/(\d+)$")
_EXTENSIONS: Final = {"image/png": ".png", "image/jpeg": ".jpg", "image/webp": ".webp"}
_PROOF: Final = re.compile(r"/b/([a-z2-7]+)/proof$")
_ASSEMBLY_PROOF: Final = re.compile(r"/assembly/([a-z2-7]+)/proof$")
_INTERACTIVE_PARTS: Final = re.compile(
    r"<script\b.*?</script>|<template\b.*?</template>|<link rel=\"(?:manifest|icon|apple-touch-icon)\"[^>]*>"
    r"|(?<=<body)[^>]*(?=>)",
    re.DOTALL,
)
"""Parts of a page that do nothing without the hall."""
_HIDE_CONTROLS_STYLE: Final = (
    "<style>button, input, select, textarea, .old, .broken, .off { display: none !important }</style></head>"
)
"""A style that hides buttons and fields, which do nothing without the web server."""
_EXCLUDED_SEGMENTS: Final = frozenset(
    [
        "again",
        "away",
        "bell",
        "change",
        "choose",
        "events",
        "groups",
        "leaving",
        "letters",
        "me",
        "new",
        "paper",
        "search",
        "waits",
    ]
)
"""URL path segments that exclude a page from the archive.

They belong to forms, and to pages that would let anyone who finds the file act as the member who saved it.
"""


class _StreamBuffer(io.RawIOBase):
    """An in-memory output file for streaming a ZIP file. `take` returns and clears the bytes written so far."""

    def __init__(self) -> None:
        self._data = bytearray()

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        self._data += data
        return len(data)

    def __len__(self) -> int:
        return len(self._data)

    def take(self) -> bytes:
        """Return what was written since the last call."""
        data = bytes(self._data)
        self._data.clear()
        return data


class SavedPages:
    """Saves the pages of a council in one ZIP file, as the member who requests them sees them.

    application: serves the pages.
    scope: the member's request (ASGI), whose headers are used for all pages.
    """

    def __init__(self, application: Application, scope: Mapping[str, Any], visit: Visit) -> None:
        self._application, self._scope, self._visit = application, scope, visit
        self._file_names = {visit.path: _INDEX_FILE, _CHECKER_ADDRESS: _CHECKER_FILE, "/check": _CHECKER_FILE}
        self._queue = [visit.path, _CHECKER_ADDRESS]

    async def pack(self) -> AsyncIterator[bytes]:
        """Yield the bytes of the ZIP file with the council's pages in chunks, for a streaming download."""
        output = _StreamBuffer()
        with zipfile.ZipFile(output, "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr(_INDEX_FILE, self._prepare_page(self._render_contents()))
            self._queue.remove(self._visit.path)
            specification = next((path for path in _SPECIFICATION_PATHS if path.exists()), None)
            if specification is not None:
                archive.writestr(_SPECIFICATION_FILE, specification.read_bytes())
            while self._queue:
                path = self._queue.pop(0)
                if (page := await self._fetch(path)) is not None:
                    archive.writestr(self._file_names[path], page)
                    yield output.take()
            with archive.open(_LOG_FILE, "w", force_zip64=True) as log:
                for chunk in pack_council(self._visit.service, self._visit.council):
                    log.write(chunk)
                    if len(output) > _CHUNK_BYTES:
                        yield output.take()
                        await trio.lowlevel.checkpoint()
        yield output.take()

    def _render_contents(self) -> str:
        """Render the archive's index page, which says where everything is and how to verify it.

        The live home page is not used, since it only shows what is current.
        """
        visit = self._visit
        proven = [ballot for ballot in visit.council.box.ballots.values() if find_certificate(ballot) is not None]
        rows = [build_ballot_line(visit.service, visit.council, visit.names, ballot) for ballot in proven]
        rows.sort(key=lambda row: (-row.deadline, row.ballot))
        has_archives = bool(visit.council.archives.all())
        return render_page(
            visit, "saved_contents.html", None, proven=rows, archived=has_archives, commands=_CHECK_COMMANDS
        ).content

    async def _fetch(self, address: str) -> bytes | None:
        """Request the URL path `address` from the web app in this process, and return the content for the ZIP file.

        HTML is rewritten for offline reading, and proofs are converted to JSON. Return None unless the status is 200.
        """
        path, _, query = address.partition("?")
        response_start: dict[str, Any] = {}
        body = bytearray()

        async def receive() -> dict[str, Any]:
            return {"type": "http.request", "body": b"", "more_body": False}

        async def send(message: Any) -> None:
            response_start.update(message) if message["type"] == "http.response.start" else body.extend(
                message.get("body", b"")
            )

        inherited = {
            name: self._scope[name] for name in ("type", "http_version", "scheme", "headers", "client", "server")
        }
        state = {"hall": self._visit.hall, "download": True}
        request = {
            "method": "GET",
            "path": path,
            "raw_path": path.encode(),
            "query_string": query.encode(),
            "root_path": "",
        }
        await self._application({**inherited, **request, "state": state}, receive, send)
        headers = dict(response_start["headers"])
        if response_start["status"] != 200:
            return None
        if headers.get(b"content-encoding") == b"gzip":
            import gzip

            return gzip.decompress(body)
        if path == _CHECKER_ADDRESS:
            return bytes(body)  # The checker page needs its script and its input field.
        if _PROOF.search(path):
            return json.dumps(to_json(read_certificate(bytes(body))), ensure_ascii=False, indent=1).encode()
        return self._prepare_page(body.decode()) if headers[b"content-type"].startswith(b"text/html") else bytes(body)

    def _prepare_page(self, html: str) -> bytes:
        """Return a page whose links lead to other files of the archive, without parts that do nothing there."""
        return (
            _LINK.sub(self._replace_link, _INTERACTIVE_PARTS.sub("", html))
            .replace("</head>", _HIDE_CONTROLS_STYLE, 1)
            .encode()
        )

    def _replace_link(self, link: re.Match[str]) -> str:
        attribute, address, fragment = link.groups()
        address = address.replace("&amp;", "&")
        if address not in self._file_names:
            if not self._should_save(address) or len(self._file_names) == _MAX_PAGES:
                return f"data-{link[0]}"
            self._file_names[address] = self._choose_name(address)
            self._queue.append(address)
        return f'{attribute}="{self._file_names[address]}{fragment}"'

    def _should_save(self, address: str) -> bool:
        if address.startswith("/static/"):
            return True
        parts = address.partition("?")[0].split("/")[3:]
        return address.startswith(f"{self._visit.path}/") and not _EXCLUDED_SEGMENTS & set(parts)

    def _choose_name(self, address: str) -> str:
        """Return the file name in the ZIP file for the page or attachment at the URL path `address`.

        The name gets an extension that fits the content, if its type is known, so that other programs can open it.
        """
        path = address.partition("?")[0]
        basename = path.rpartition("/")[2]
        if path.startswith("/static/"):
            return basename
        if proof := _PROOF.search(path):
            return f"proof-{proof[1][-8:]}.json"
        if proof := _ASSEMBLY_PROOF.search(path):
            return f"proof-{proof[1][-8:]}.cbor"
        number = len(self._file_names)
        if (attachment := _ATTACHMENT.search(path)) is None:
            return f"{number}-{basename}" if "." in basename else f"{number}.html"
        file = self._visit.service.open_attachment(
            self._visit.council.id, parse_operation_id(attachment[1]), int(attachment[2])
        )
        head = b"" if file is None else file.read(0, 16) or b""
        media_type = detect_image_type(head)
        return f"{number}{_EXTENSIONS[media_type] if media_type else '.pdf' if head.startswith(b'%PDF-') else ''}"
