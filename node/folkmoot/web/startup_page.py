"""The page that this computer's browser shows while the node starts or cannot run.

It says why, and what people without a terminal can do. A full disk stops the node, and with it the page that would
report this. If systemd starts the node, this page is shown for a minute instead, and then the node starts again. It
needs no compiled modules, since these may be missing after an upgrade of Python.
"""

import os
import shutil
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

from folkmoot.errors import NeedsUpdate
from folkmoot.formats.i18n.languages import Language, gettext_noop, load_language, parse_accept_language
from folkmoot.support.own_files import read_own_text
from folkmoot.support.systemd_notify import (
    HALL_PORT,
    READ_PROGRESS,
    is_run_by_systemd,
    list_inherited_sockets,
    notify_systemd,
)
from folkmoot.support.user_paths import expand_path

_RETRY_SECONDS: Final = 60.0
"""The time in seconds until the next attempt to start the node."""
_POLL_SECONDS: Final = 0.05
"""The time in seconds between two checks whether the server has to stop."""
_MIN_FREE_BYTES: Final = 10_000_000  # With less free space, the database cannot be opened.
_DISK_RULES: Final = {"store", "home-write"}
"""The rules of errors that stop a node whose disk is failing."""
_STYLE_SHEET: Final = Path(__file__).parent / "static" / "hall.css"
_RELOAD_SCRIPT: Final = (
    "setInterval(() => fetch(location.href).then(({ status }) => status === 503 || location.reload(), () => {}), 5000)"
)
"""A script that reloads the page as soon as the node answers."""
_PROGRESS_SCRIPT: Final = (
    "setInterval(() => fetch(location.href).then(async (page) => page.status === 503 ? document.querySelector('main').replaceChildren("
    "...new DOMParser().parseFromString(await page.text(), 'text/html').querySelector('main').childNodes) : location.reload()).catch(() => {}), 500)"
)
"""A script that shows the latest state of the start every half second, and reloads the page once the node answers."""
_SCRIPT_HASHES: Final = " ".join(
    f"'sha256-{b64encode(sha256(script.encode()).digest()).decode()}'" for script in (_RELOAD_SCRIPT, _PROGRESS_SCRIPT)
)
_STARTING_TEXT: Final = gettext_noop("One moment. This page will open by itself.")
_PROGRESS_TEXT: Final = gettext_noop(
    "Folkmoot was updated and is reading all its records again. %(number)s of 100 parts are done. Nothing is lost."
)
_STOPPED_HEADING: Final = gettext_noop("Folkmoot is not running.")
_JOURNAL_COMMANDS: Final = "<samp>sudo journalctl -u folkmoot</samp><br><samp>journalctl --user-unit folkmoot</samp>"
"""The commands that show why the node has stopped, for a service of the system and for one of a user."""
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
_DATA_TOO_NEW: Final = (
    gettext_noop("This version of Folkmoot is too old for the data stored here."),
    gettext_noop("Install the latest version of Folkmoot. Everything you wrote will be kept."),
)
_OTHER_FAULT: Final = (
    gettext_noop("Something on this computer has to be fixed first."),
    gettext_noop("Ask someone who knows about computers, and show them this page."),
)


def describe_fault(fault: Exception) -> tuple[str, str]:
    """Return `(what is wrong, what to do)` for the error page of a node that stopped with `fault`.

    The texts distinguish an outdated program, a full disk, damaged data, and any other failure.
    """
    if isinstance(fault, NeedsUpdate):
        return _DATA_TOO_NEW
    with suppress(OSError):
        if shutil.disk_usage(expand_path(os.environ.get("MOOT_HOME") or "/")).free < _MIN_FREE_BYTES:
            return _DISK_FULL
    return _DATA_DAMAGED if getattr(fault, "rule", "") in _DISK_RULES else _OTHER_FAULT


def serve_explanation(explanation: tuple[str, str], details: str, seconds: float = _RETRY_SECONDS) -> None:
    """Serve an error page in place of the council's pages for `seconds` seconds.

    explanation: what is wrong and what to do, as `describe_fault` returns it.
    details: the program's own message. It goes only to the journal, since visitors of a tunnel get the page too.
    """
    sys.stderr.write(f"{details}\n")  # noqa: TID251  # No terminal is attached, and the log may be what has failed.
    notify_systemd(b"READY=1")  # Otherwise the package installation would wait until this page is closed.
    sockets = list_inherited_sockets(HALL_PORT) or _open_sockets()

    class Answer(_PageHandler):
        def page(self, language: Language) -> str:
            return _render_explanation(language, explanation)

    with ExitStack() as stack:
        _serve_pages(sockets, Answer, stack)
        threading.Event().wait(seconds if sockets else 0)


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
            heading = escape(language.gettext(_STARTING_TEXT))
            percent = READ_PROGRESS.percent
            progress = (
                "" if percent is None else escape(language.gettext(_PROGRESS_TEXT, number=language.number(percent)))
            )
            return _render_document(language, f"<h1>{heading}</h1><p>{progress}</p>", _PROGRESS_SCRIPT)

    with ExitStack() as stack:
        _serve_pages(list_inherited_sockets(HALL_PORT), Answer, stack)
        yield stack.close


def _serve_pages(sockets: Sequence[socket.socket], handler: type["_PageHandler"], stack: ExitStack) -> None:
    """Answer all requests on these sockets until the stack is closed."""
    for sock in sockets:
        server = ThreadingHTTPServer(("", 0), handler, bind_and_activate=False)
        server.socket.close()
        sock.setblocking(True)
        server.socket = sock
        server.daemon_threads = True
        stack.callback(server.server_close)
        threading.Thread(target=server.serve_forever, args=(_POLL_SECONDS,), daemon=True).start()
        stack.callback(server.shutdown)


def exit_unsupported_python(*, node: bool) -> None:
    """Exit because this package has no compiled modules for the running version of Python.

    node: whether this process is the node. If so, and systemd started it, a page explains the problem first.
    """
    version = ".".join(map(str, sys.version_info[:2]))
    message = f"Python {version} is too new for this package of Folkmoot. Install a newer package."
    if node and is_run_by_systemd():
        serve_explanation(_PYTHON_TOO_NEW, message)
    sys.exit(f"moot: {message}")


def _open_sockets() -> list[socket.socket]:
    """Return listening sockets for the default web port on 127.0.0.1 and ::1, skipping any that cannot be opened."""
    sockets = []
    for family, host in ((socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::1")):
        with suppress(OSError):
            sockets.append(socket.create_server((host, HALL_PORT), family=family))
    return sockets


class _PageHandler(BaseHTTPRequestHandler):
    """Answers every GET or POST with status 503 and a page saying that the node is starting or has failed."""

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
            "content-security-policy": f"default-src 'none'; style-src 'unsafe-inline'; script-src {_SCRIPT_HASHES}; connect-src 'self'; frame-ancestors 'none'",
            "x-content-type-options": "nosniff",
            "retry-after": "15",
        }.items():
            self.send_header(name, value)
        with suppress(ConnectionError):  # The browser may have disconnected.
            self.end_headers()
            self.wfile.write(page)

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, *_: object) -> None:
        """Log nothing, since no one would read it."""


def _render_explanation(language: Language, explanation: tuple[str, str]) -> str:
    heading, problem, advice = map(escape, map(language.gettext, (_STOPPED_HEADING, *explanation)))
    retry_note = language.gettext(
        "Everything saved so far is safe. Folkmoot tries again every minute, and this page will reload by itself."
    )
    summary = language.gettext("For someone who can use a terminal")
    return _render_document(
        language,
        f'<header><h1>{heading}</h1><p class="lead">{problem} {advice}</p></header><p>{escape(retry_note)}</p>'
        f'<details><summary>{escape(summary)}</summary><p dir="ltr">{_JOURNAL_COMMANDS}</p></details>',
        _RELOAD_SCRIPT,
    )


def _render_document(language: Language, main: str, script: str) -> str:
    return (
        f'<!doctype html><html lang="{language.code.replace("_", "-")}" dir="{language.direction}"><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        f"<title>Folkmoot</title><style>{read_own_text(_STYLE_SHEET)}</style>"
        f'<main id="main" class="narrow">{main}</main><script>{script}</script></html>\n'
    )
