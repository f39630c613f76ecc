"""A chat server on this computer that speaks the documented interfaces of Matrix, Telegram, Mattermost and Slack."""

import json
import re
import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from typing import Any
from urllib.parse import unquote

__all__ = ["GROUP", "HOOK", "PASSWORD", "ROOM", "TOKEN", "ChatServer", "change_status", "run_chat_server", "write_in"]

TOKEN, HOOK, ROOM, GROUP = "4711:AAE-mill_lane_0123456789", "/hooks/x7f3kq", "!mill:chat.test", -1001234
PASSWORD = " the hall’s password "
_TITLES = {GROUP: "Mill Lane", GROUP - 1: "Mill Lane", -20: "Kitchen team"}


def _describe_chat(id: int) -> dict[str, Any]:
    return {"id": id, "title": _TITLES[id], "type": "group"} if id < 0 else {"id": id, "type": "private"}


def change_status(chat: int, old: str, new: str, **more: object) -> dict[str, Any]:
    """Return the update in which Telegram tells a bot that Ada has changed its status in a group."""
    change = {"old_chat_member": {"status": old}, "new_chat_member": {"status": new, **more}}
    return {"my_chat_member": {"chat": _describe_chat(chat), "from": {"id": 7, "first_name": "Ada"}, **change}}


def write_in(chat: int, **fields: object) -> dict[str, Any]:
    """Return the update in which Telegram passes a message on to a bot."""
    return {"message": {"chat": _describe_chat(chat), **fields}}


@dataclass
class ChatServer:
    """A running chat server, and what was posted there."""

    origin: str
    posted: list[dict[str, Any]] = field(default_factory=list)
    """The bodies of the messages, in the order in which they arrived."""
    answers: list[tuple[int, dict[str, Any]]] = field(default_factory=list)
    """Responses to the next messages, in place of the usual ones."""
    seen: set[str] = field(default_factory=set)
    """The transaction ids of messages on Matrix."""
    sessions: set[str] = field(default_factory=lambda: {TOKEN})
    """The tokens that are valid on Matrix."""
    session_ms: int | None = None
    """The time after which Matrix says that a new session ends, if any."""
    updates: list[dict[str, Any]] = field(
        default_factory=lambda: [change_status(GROUP, "left", "member"), write_in(7, text="/start")]
    )
    """What the Telegram bot has heard of, the oldest first."""
    confirmed: int = 0
    """The number of updates that Telegram has deleted, because later ones were requested."""

    def answer(self, method: str, path: str, headers: Any, body: Any) -> tuple[int, object]:
        """Return the status and the response to a request, as the documentation of each service describes it."""
        if not headers["user-agent"]:
            return 403, "Just a moment..."  # as Cloudflare answers
        if path.startswith("/_matrix/client/v3/"):
            return self._answer_matrix(method, unquote(path.removeprefix("/_matrix/client/v3/")), headers, body)
        if path.startswith("/bot"):
            return self._answer_telegram(path, body)
        if (method, path) != ("POST", HOOK) or set(body) - {"text", "unfurl_links"}:
            return 404, {"id": "web.incoming_webhook.invalid.app_error", "message": "Invalid webhook"}
        return self._receive(body, "ok")

    def _answer_matrix(self, method: str, path: str, headers: Any, body: Any) -> tuple[int, object]:
        if (method, path) == ("POST", "login"):
            return self._sign_in(body)
        token = headers.get("authorization", "").removeprefix("Bearer ")
        if token not in self.sessions:
            return 401, {"errcode": "M_UNKNOWN_TOKEN", "error": "Invalid access token"}
        if (method, path) == ("POST", "logout"):
            self.sessions.remove(token)
            return 200, {}
        if method == "POST" and path.startswith("join/"):
            is_known = path.removeprefix("join/") in ("#mill:chat.test", ROOM)
            return (200, {"room_id": ROOM}) if is_known else (404, {"errcode": "M_NOT_FOUND", "error": "No such room"})
        match = re.fullmatch(rf"rooms/{re.escape(ROOM)}/send/m\.room\.message/(\w+)", path)
        if method != "PUT" or match is None:
            return 404, {"errcode": "M_UNRECOGNIZED", "error": "Unrecognized request"}
        if match[1] in self.seen:
            return 200, {"event_id": f"${match[1]}"}
        status, response = self._receive(body, {"event_id": f"${match[1]}"})
        self.seen |= {match[1]} if status == 200 else set()
        return status, response

    def _sign_in(self, body: Any) -> tuple[int, object]:
        if body["type"] != "m.login.password" or body["identifier"]["type"] != "m.id.user":
            return 400, {"errcode": "M_UNKNOWN", "error": "Unknown login type"}
        if body["identifier"]["user"] not in ("hall", "@hall:chat.test") or body["password"] != PASSWORD:
            return 403, {"errcode": "M_FORBIDDEN", "error": "Invalid username or password"}
        token = f"mct_{secrets.token_hex()}"
        if not body.get("refresh_token"):  # Otherwise the token expires, here at once.
            self.sessions.add(token)
        expiry = {} if self.session_ms is None else {"expires_in_ms": self.session_ms}
        return 200, {"access_token": token, "user_id": "@hall:chat.test", "device_id": "A", **expiry}

    def _answer_telegram(self, path: str, body: Any) -> tuple[int, object]:
        if not path.startswith(f"/bot{TOKEN}/"):
            return 401, {"ok": False, "error_code": 401, "description": "Unauthorized"}
        if path.endswith("/getUpdates"):
            self.confirmed = max(self.confirmed, body.get("offset", 1) - 1)
            updates = [{"update_id": id, **update} for id, update in enumerate(self.updates, 1)]
            return 200, {"ok": True, "result": updates[self.confirmed :][:100]}
        if int(body["chat_id"]) not in _TITLES or body["parse_mode"] != "HTML":
            return 400, {"ok": False, "error_code": 400, "description": "Bad Request: chat not found"}
        return self._receive(
            body, {"ok": True, "result": {"message_id": len(self.posted), "chat": _describe_chat(int(body["chat_id"]))}}
        )

    def _receive(self, body: Any, default: object) -> tuple[int, object]:
        if self.answers:
            return self.answers.pop(0)
        self.posted.append(body)
        return 200, default


@contextmanager
def run_chat_server() -> Iterator[ChatServer]:
    """Run a chat server on a free port of this computer until the block ends."""

    class Handler(BaseHTTPRequestHandler):
        def reply(self) -> None:
            body = json.loads(self.rfile.read(int(self.headers["content-length"])))
            status, response = chat.answer(self.command, self.path, self.headers, body)
            data = response.encode() if isinstance(response, str) else json.dumps(response).encode()
            self.send_response(status)
            self.send_header("content-length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

        do_POST = do_PUT = reply  # noqa: N815  # the names that the standard library looks for

        def log_message(self, *_: object) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    chat = ChatServer(f"http://127.0.0.1:{server.server_port}")
    thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    thread.start()
    try:
        yield chat
    finally:
        server.shutdown()
        thread.join()
        server.server_close()
