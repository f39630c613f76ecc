"""The page that this computer's browser shows while the node starts or cannot run.

It says why, and what people without a terminal can do. A full disk stops the node, and with it the page that would
report this. If systemd starts the node, this page is shown for a minute instead, and then the node starts again. It
needs no compiled modules, since these may be missing after an upgrade of Python.
"""

import os
import socket
import sys
import threading
from base64 import b64encode
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from hashlib import sha256
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Final

from node.i18n.languages import Language, gettext_noop, load_language, parse_accept_language
from node.systemd_notify import HALL_PORT, READ_PROGRESS, is_run_by_systemd, list_inherited_sockets, notify_systemd

_RETRY_SECONDS: Final = 60.0
"""The time in seconds until the next attempt to start the node."""
_POLL_SECONDS: Final = 0.05
"""The time in seconds between two checks whether the server has to stop."""
_MIN_FREE_BYTES: Final = 10_000_000  # bytes; with less, the database cannot be opened
_DISK_RULES: Final = {"store", "home-write"}
"""The rules of errors that stop a node whose disk is failing."""
_STYLE: Final = Path(__file__).parent / "static" / "hall.css"
_SCRIPT: Final = (
    "setInterval(() => fetch(location.href).then(({ status }) => status === 503 || location.reload(), () => {}), 5000)"
)
"""A script that reloads the page as soon as the node answers."""
_SOON_SCRIPT: Final = (
    "setInterval(() => fetch(location.href).then(async (page) => page.status === 503 ? document.querySelector('main').replaceChildren("
    "...new DOMParser().parseFromString(await page.text(), 'text/html').querySelector('main').childNodes) : location.reload()).catch(() => {}), 500)"
)
"""A script that shows the latest state of the start every half second, and reloads the page once the node answers."""
_SCRIPTS: Final = " ".join(
    f"'sha256-{b64encode(sha256(one.encode()).digest()).decode()}'" for one in (_SCRIPT, _SOON_SCRIPT)
)
_STARTING_TEXT: Final = gettext_noop("One moment. This page will open by itself.")
_PROGRESS_TEXT: Final = gettext_noop(
    "Folkmoot was updated and is reading all its records again. %(number)s of 100 parts are done. Nothing is lost."
)
_STOPPED_HEADING: Final = gettext_noop("Folkmoot is not running.")
_DISK_FULL: Final = (
    gettext_noop("The disk is full."),
    gettext_noop(
        "Delete files that no one needs on this computer, especially videos. Folkmoot will then carry on by itself."
    ),
)
_DATA_DAMAGED: Final = (
    gettext_noop("The data stored here is damaged."),
    gettext_noop(
        "The disk may be failing. Delete nothing, and ask someone who knows about computers. Other members’ computers also have copies of what was said."
    ),
)
_PYTHON_TOO_NEW: Final = (
    gettext_noop("This computer was upgraded, and its version of Folkmoot is now too old."),
    gettext_noop("Install the latest version of Folkmoot. Everything you wrote will be kept."),
)
_OTHER_FAULT: Final = (
    gettext_noop("Something on this computer has to be fixed first."),
    gettext_noop("Ask someone who knows about computers, and show them this page."),
)


def describe_fault(fault: Exception) -> tuple[str, str]:
    """Return what is wrong and what to do, for a node that stopped with `fault`."""
    with suppress(OSError):
        place = os.statvfs(os.environ.get("MOOT_HOME") or "/")
        if place.f_bavail * place.f_frsize < _MIN_FREE_BYTES:
            return _DISK_FULL
    return _DATA_DAMAGED if getattr(fault, "rule", "") in _DISK_RULES else _OTHER_FAULT


def serve_explanation(words: tuple[str, str], details: str, span: float = _RETRY_SECONDS) -> None:
    """Serve an error page in place of the council's pages for `span` seconds.

    words: what is wrong and what to do, as `describe_fault` returns it.
    details: the program's own message, for people who use a terminal.
    """
    notify_systemd(b"READY=1")  # otherwise the installation would wait until this page is closed
    sockets = list_inherited_sockets(HALL_PORT) or _open_sockets()

    class Answer(_PageHandler):
        def page(self, language: Language) -> str:
            return _render_explanation(language, words, details)

    with ExitStack() as stack:
        _serve_pages(sockets, Answer, stack)
        threading.Event().wait(span if sockets else 0)


@contextmanager
def explain_failure() -> Iterator[None]:
    """Context manager: if the node fails under systemd, serve a page with the reason, and then re-raise.

    The page is needed because no one sees the terminal of such a node.
    """
    try:
        yield
    except Exception as fault:
        if is_run_by_systemd():
            serve_explanation(describe_fault(fault), str(fault))
        raise


@contextmanager
def serve_startup_page() -> Iterator[Callable[[], None]]:
    """Context manager: serve a page saying that the node is starting, if systemd passed in the pages' socket.

    Serving stops at the end of the block, or when the yielded function is called.
    """

    class Answer(_PageHandler):
        def page(self, language: Language) -> str:
            head, done = escape(language.gettext(_STARTING_TEXT)), READ_PROGRESS.percent
            reads = "" if done is None else escape(language.gettext(_PROGRESS_TEXT, number=language.number(done)))
            return _render_document(language, f"<h1>{head}</h1><p>{reads}</p>", _SOON_SCRIPT)

    with ExitStack() as stack:
        _serve_pages(list_inherited_sockets(HALL_PORT), Answer, stack)
        yield stack.close


def _serve_pages(sockets: Sequence[socket.socket], answer: type["_PageHandler"], stack: ExitStack) -> None:
    """Answer all requests on these sockets until the stack is closed."""
    for one in sockets:
        server = ThreadingHTTPServer(("", 0), answer, bind_and_activate=False)
        server.socket.close()
        one.setblocking(True)
        server.socket, server.daemon_threads = one, True
        stack.callback(server.server_close)
        threading.Thread(target=server.serve_forever, args=(_POLL_SECONDS,), daemon=True).start()
        stack.callback(server.shutdown)


def exit_unsupported_python(*, node: bool) -> None:
    """Exit because this package has no compiled modules for the running version of Python.

    node: whether this process is the node. If so, and systemd started it, a page explains the problem first.
    """
    version = ".".join(map(str, sys.version_info[:2]))
    typed = f"This package of Folkmoot has no parts for Python {version}: install a newer one."
    if node and is_run_by_systemd():
        serve_explanation(_PYTHON_TOO_NEW, typed)
    sys.exit(f"moot: {typed}")


def _open_sockets() -> list[socket.socket]:
    """Return listening sockets for the default web port on 127.0.0.1 and ::1, skipping any that cannot be opened."""
    found = []
    for family, host in ((socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::1")):
        with suppress(OSError):
            found.append(socket.create_server((host, HALL_PORT), family=family))
    return found


class _PageHandler(BaseHTTPRequestHandler):
    """Answers every request with the same page."""

    timeout = 5

    def page(self, language: Language) -> str:
        raise NotImplementedError

    def do_GET(self) -> None:
        language = load_language(parse_accept_language(self.headers.get("accept-language", "")))
        page = self.page(language).encode()
        self.send_response(503)
        for name, value in {
            "content-type": "text/html; charset=utf-8",
            "content-length": str(len(page)),
            "cache-control": "no-store",
            "content-security-policy": f"default-src 'none'; style-src 'unsafe-inline'; script-src {_SCRIPTS}; connect-src 'self'; frame-ancestors 'none'",
            "x-content-type-options": "nosniff",
            "retry-after": "15",
        }.items():
            self.send_header(name, value)
        with suppress(ConnectionError):  # the browser has disconnected
            self.end_headers()
            self.wfile.write(page)

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, *_: object) -> None:
        """Log nothing, since no one would read it."""


def _render_explanation(language: Language, words: tuple[str, str], typed: str) -> str:
    head, what, advised = map(escape, map(language.gettext, (_STOPPED_HEADING, *words)))
    again = language.gettext(
        "Everything saved so far is safe. Folkmoot tries again every minute, and this page will reload by itself."
    )
    more = language.gettext("For someone who can use a terminal")
    return _render_document(
        language,
        f'<header><h1>{head}</h1><p class="lead">{what} {advised}</p></header><p>{escape(again)}</p>'
        f'<details><summary>{escape(more)}</summary><p dir="ltr"><samp>{escape(typed)}</samp></p></details>',
        _SCRIPT,
    )


def _render_document(language: Language, main: str, script: str) -> str:
    return (
        f'<!doctype html><html lang="{language.code.replace("_", "-")}" dir="{language.direction}"><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        f"<title>Folkmoot</title><style>{_STYLE.read_text()}</style>"
        f'<main id="main" class="narrow">{main}</main><script>{script}</script></html>\n'
    )
