"""A push service on this computer for tests, like the one that Firefox uses (autopush): it cannot read the messages."""

import json
import socket
import threading
from base64 import urlsafe_b64encode
from queue import Queue
from types import TracebackType
from typing import Any, Self

from wsproto import ConnectionType, WSConnection
from wsproto.events import AcceptConnection, Request, TextMessage


class PushService:
    """A push service for one browser.

    came: the browser's acknowledgements of messages, and its requests to unsubscribe.
    """

    def __init__(self) -> None:
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._channel: Queue[tuple[Any, str]] = Queue()
        self.came: Queue[dict[str, Any]] = Queue()

    @property
    def preferences(self) -> dict[str, str | bool | int]:
        """Return the settings with which Firefox uses this service, and shows notifications without asking."""
        return {
            "dom.push.serverURL": f"ws://127.0.0.1:{self._listener.getsockname()[1]}/",
            "dom.push.testing.allowInsecureServerURL": True,
            "dom.push.connection.enabled": True,
            "permissions.default.desktop-notification": 1,
            "alerts.useSystemBackend": False,
        }

    def __enter__(self) -> Self:
        threading.Thread(target=self._run, daemon=True).start()
        return self

    def __exit__(
        self, exc_type: type[BaseException] | None, exc: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self._listener.close()

    def send(self, message: bytes) -> None:
        """Pass a notification on to the subscribed browser, as the push service does."""
        reply, channel = self._channel.get(timeout=60)
        data = urlsafe_b64encode(message).rstrip(b"=").decode()
        headers = {"encoding": "aes128gcm"}
        reply(messageType="notification", channelID=channel, version="1", ttl=60, data=data, headers=headers)

    def _run(self) -> None:
        connection, _ = self._listener.accept()
        self._listener.close()
        websocket, text = WSConnection(ConnectionType.SERVER), ""

        def reply(**message: Any) -> None:
            connection.sendall(websocket.send(TextMessage(data=json.dumps(message))))

        with connection:
            while data := connection.recv(65536):
                websocket.receive_data(data)
                for event in websocket.events():
                    if isinstance(event, Request):
                        connection.sendall(websocket.send(AcceptConnection(subprotocol="push-notification")))
                    elif isinstance(event, TextMessage):
                        text += event.data
                        if event.message_finished:
                            self._answer(json.loads(text), reply)
                            text = ""

    def _answer(self, message: dict[str, Any], reply: Any) -> None:
        match message.get("messageType"):
            case "hello":
                reply(messageType="hello", uaid="a" * 32, status=200, use_webpush=True, broadcasts={})
            case "register":
                address = "https://updates.push.services.mozilla.com/wpush/v2/ben"
                reply(messageType="register", channelID=message["channelID"], status=200, pushEndpoint=address)
                self._channel.put((reply, message["channelID"]))
            case "unregister":
                reply(messageType="unregister", channelID=message["channelID"], status=200)
                self.came.put(message)
            case "ack" | "nack":
                self.came.put(message)
