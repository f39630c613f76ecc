"""Save everything that a member can read in one ZIP file.

It contains the pages as plain HTML, with their pictures and files, so that any browser can open them, now and in twenty
years. A list of all texts has those that no saved page shows. Each result comes with its proof, and the log has all
signatures. Both can be checked with Folkmoot, or with any program that follows the specification,
which is in the file too.
"""

import io
import json
import re
import zipfile
from collections import deque
from collections.abc import AsyncGenerator, Mapping
from contextlib import aclosing
from typing import Any, Final
from urllib.parse import parse_qsl, urlencode

import trio

from folkmoot.api.token_auth import Application
from folkmoot.engine.serialization.council_export import pack_council
from folkmoot.formats.documents.certificate_file import to_json
from folkmoot.formats.documents.file_endings import choose_ending
from folkmoot.formats.documents.specification import read_specification
from folkmoot.views.messages.discussion.attachments import find_file_name
from folkmoot.views.messages.discussion.comment_texts import list_edits
from folkmoot.views.queries.ballots.ballot_results import find_certificate
from folkmoot.views.queries.ballots.ballots import build_ballot_line
from folkmoot.views.queries.discussion.comments import get_comment_subject
from folkmoot.views.queries.federation.result_proofs import can_recount
from folkmoot.web.member_texts import find_body, find_feature_texts, find_page, is_folded, is_shown
from folkmoot.web.rendering import render_page
from folkmoot.web.saved_texts import FIRST_TEXTS_FILE, render_text_pages
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import SayInApp
from folkmoot_protocol.council.voting.certificate import read_certificate
from folkmoot_protocol.ids import parse_operation_id

_INDEX_FILE: Final = "index.html"
_LOG_FILE: Final = "council.log"
_CHECKER_FILE: Final = "check.html"
_CHECKER_ADDRESS: Final = "/check/page"
_CHECK_COMMANDS: Final = ("moot verify proof-….json", f"moot verify {_LOG_FILE}")
_SPECIFICATION_FILE: Final = "protocol.md"
_MAX_PAGES: Final = 20_000
_CHUNK_BYTES: Final = 1 << 16
_LINK: Final = re.compile(r'(?<=\s)(href|src)="([/?][^"#]*)((?:#[^"]*)?)"')
_LENGTH_PARAMETERS: Final = ("words", "cards", "around")
"""The query parameters with which a page shows more comments, or more suggestions. A page is saved once, with all."""
_FULL_LENGTH: Final = urlencode({"words": 1_000_000, "cards": 1_000_000})
_PAGING_PARAMETERS: Final = frozenset(("after", "page", "skip", "text"))
"""The query parameters with which a page's links to itself lead to more content. Others, such as a month, never end."""
_SINGLE_PAGE: Final = re.compile(r"/w/([a-z2-7]+)$")
_ATTACHMENT: Final = re.compile(r"/operations/([a-z2-7]+)/contents/(\d+)$")
_PROOF: Final = re.compile(r"/b/([a-z2-7]+)/proof$")
_ASSEMBLY_PROOF: Final = re.compile(r"/assembly/([a-z2-7]+)/proof$")
_INTERACTIVE_PARTS: Final = re.compile(
    r"<script\b.*?</script>|<template\b.*?</template>|<link rel=\"(?:manifest|modulepreload|icon|apple-touch-icon)\"[^>]*>"
    r"|(?<=<body)[^>]*(?=>)",
    re.DOTALL,
)
"""Parts of a page that do nothing without the hall."""
_HIDE_CONTROLS_STYLE: Final = (
    "<style>button, input, select, textarea, .writing, .old, .broken, .off { display: none !important }</style></head>"
)
"""A style that hides buttons and fields, which do nothing without the web server."""
_EXCLUDED_SEGMENTS: Final = frozenset(
    [
        "again",
        "at",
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

They belong to forms, to pages that repeat a part of another one, and to pages that would let anyone who finds the file
act as the member who saved it.
"""


def _find_list(council: Council, id: bytes) -> str | None:
    """Return the page that lists a comment or an entry, relative to the council's address.

    None if its own page adds more than buttons: hidden or earlier words, files, or comments.
    """
    if is_folded(council, id):
        return None
    if id in council.discussion.remarks:
        subject = get_comment_subject(council, id)
        if list_edits(council, id) or find_body(council, subject) is None:
            return None
        return find_page(council, subject).partition("?")[0]
    texts = find_feature_texts(council, id)
    if texts is not None and (listing := texts.find_list(council, id)) is not None:
        return listing
    body = find_body(council, id)
    if body is None or getattr(body, "files", None) or council.discussion.thread.get(id) or not is_shown(council, id):
        return None
    listed = body.on if isinstance(body, SayInApp) else id  # The list of all texts has the words of a post in an app.
    page = find_page(council, listed).partition("?")[0]
    return None if page.startswith("w/") else page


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
        self._application = application
        self._scope = scope
        self._visit = visit
        self._file_names = {visit.path: _INDEX_FILE, _CHECKER_ADDRESS: _CHECKER_FILE, "/check": _CHECKER_FILE}
        self._queue = deque([_CHECKER_ADDRESS])
        self._is_cut_short = False

    async def pack(self) -> AsyncGenerator[bytes, None]:
        """Yield the bytes of the ZIP file with the council's pages in chunks, for a streaming download."""
        output = _StreamBuffer()
        with zipfile.ZipFile(output, "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr(_SPECIFICATION_FILE, read_specification())
            async with aclosing(self._list_pages()) as pages:
                async for name, page in pages:
                    archive.writestr(name, page)
                    yield output.take()
            with archive.open(_LOG_FILE, "w", force_zip64=True) as log:
                for chunk in pack_council(self._visit.hall.local.service, self._visit.council):
                    log.write(chunk)
                    if len(output) > _CHUNK_BYTES:
                        yield output.take()
                        await trio.lowlevel.checkpoint()
        yield output.take()

    async def _list_pages(self) -> AsyncGenerator[tuple[str, bytes], None]:
        """Yield the name and the content of the index, all that links lead to, and the list of all texts."""
        index = await self._build_index()
        texts = render_text_pages(self._visit)
        while True:
            while self._queue:
                address = self._queue.popleft()
                if (page := await self._fetch(address)) is not None:
                    yield self._file_names[address], page
            name, text_page = next(texts, ("", None))
            if text_page is None:
                break
            yield name, self._prepare_page(await text_page.finish(), self._visit.path)
            await trio.lowlevel.checkpoint()
        yield _INDEX_FILE, await self._build_index() if self._is_cut_short else index

    async def _build_index(self) -> bytes:
        """Render the archive's index page, which says where everything is and how to verify it.

        The live home page is not used, since it only shows what is current.
        """
        visit = self._visit
        proven = [
            ballot for ballot in visit.council.ballot_box.ballots.values() if find_certificate(ballot) is not None
        ]
        rows = [build_ballot_line(visit.service, visit.council, visit.names, ballot) for ballot in proven]
        rows.sort(key=lambda row: (-row.deadline, row.ballot))
        page = render_page(
            visit,
            "saved_contents.html",
            None,
            lacks_votes=not all(map(can_recount, proven)),
            proven=rows,
            texts=FIRST_TEXTS_FILE,
            commands=_CHECK_COMMANDS,
            reached_limit=_MAX_PAGES if self._is_cut_short else None,
        )
        return self._prepare_page(await page.finish(), visit.path)

    async def _fetch(self, address: str) -> bytes | None:
        """Request the URL path `address` from the web app in this process, and return the content for the ZIP file.

        HTML is rewritten for offline reading, and proofs are converted to JSON. Return None unless the status is 200.
        """
        path, _, query = address.partition("?")
        query = query or _FULL_LENGTH
        response_start: dict[str, Any] = {}
        body = bytearray()
        request_sent = trio.Event()
        answered = trio.Event()

        async def receive() -> dict[str, Any]:
            if request_sent.is_set():
                await answered.wait()  # The response with a streamed file only ends when its client disconnects.
                return {"type": "http.disconnect"}
            request_sent.set()
            return {"type": "http.request", "body": b"", "more_body": False}

        async def send(message: Any) -> None:
            if message["type"] == "http.response.start":
                response_start.update(message)
                return
            body.extend(message.get("body", b""))
            if not message.get("more_body"):
                answered.set()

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
        if not headers[b"content-type"].startswith(b"text/html"):
            return bytes(body)
        return self._prepare_page(body.decode(), path)

    def _prepare_page(self, html: str, path: str) -> bytes:
        """Return a page whose links lead to other files of the archive, without parts that do nothing there.

        path: the page's URL path, to which its links can be relative.
        """
        return (
            _LINK.sub(lambda link: self._replace_link(link, path), _INTERACTIVE_PARTS.sub("", html))
            .replace("</head>", _HIDE_CONTROLS_STYLE, 1)
            .encode()
        )

    def _replace_link(self, link: re.Match[str], page: str) -> str:
        attribute, target, fragment = link.groups()
        path, _, query = target.replace("&amp;", "&").partition("?")
        parameters = [pair for pair in parse_qsl(query, keep_blank_values=True) if pair[0] not in _LENGTH_PARAMETERS]
        if not path and not _PAGING_PARAMETERS.issuperset(name for name, _ in parameters):
            return f"data-{link[0]}"
        address = self._skip_single_page(path or page) + (f"?{urlencode(parameters)}" if parameters else "")
        if address not in self._file_names:
            if not self._should_save(address):
                return f"data-{link[0]}"
            if len(self._file_names) == _MAX_PAGES:
                self._is_cut_short = True
                return f"data-{link[0]}"
            self._file_names[address] = self._choose_name(address)
            self._queue.append(address)
        return f'{attribute}="{self._file_names[address]}{fragment}"'

    def _skip_single_page(self, path: str) -> str:
        """Return the path of the list that has the words of a single comment or entry. Return other paths unchanged."""
        if (match := _SINGLE_PAGE.search(path)) is not None:
            listing = _find_list(self._visit.council, parse_operation_id(match[1]))
            path = path if listing is None else f"{self._visit.path}/{listing}"
        return path.partition("/s/")[0] if "/p/" in path else path  # The address of a suggestion only redirects.

    def _should_save(self, address: str) -> bool:
        if address.startswith("/static/"):
            return True
        parts = address.partition("?")[0].split("/")[3:]
        return address.startswith(f"{self._visit.path}/") and not _EXCLUDED_SEGMENTS & set(parts)

    def _choose_name(self, address: str) -> str:
        """Return the file name in the ZIP file for the page or attachment at the URL path `address`.

        The name gets a harmless ending that fits the file, if its type is known, so that other programs can open it.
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
            stem, dot, ending = basename.rpartition(".")
            return f"{number}-{stem}{choose_ending(dot + ending, b'')}" if dot else f"{number}.html"
        visit = self._visit
        operation = parse_operation_id(attachment[1])
        index = int(attachment[2])
        file = visit.service.open_attachment(visit.council.id, operation, index)
        head = b"" if file is None else file.read(0, 16) or b""
        return f"{number}{choose_ending(find_file_name(visit.service, visit.council, operation, index), head)}"
