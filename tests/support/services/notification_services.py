"""A push service and a mail server on this computer, and a phone that decrypts push messages."""

import socketserver
import threading
from base64 import urlsafe_b64encode
from email import message_from_bytes
from email.message import EmailMessage
from email.policy import default
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from queue import Queue

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat


def encode_base64(data: bytes) -> str:
    return urlsafe_b64encode(data).rstrip(b"=").decode()


def encode_point(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)


class Phone:
    """A simulated browser that has subscribed to notifications, and decrypts them as in RFC 8291."""

    def __init__(self, number: int = 7, secret: bytes = b"sixteen letters!") -> None:
        self.key, self.secret = ec.derive_private_key(number, ec.SECP256R1()), secret

    def opens(self, message: bytes) -> bytes:
        salt, sender, body = message[:16], message[21:86], message[86:]
        shared = self.key.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), sender))
        info = b"WebPush: info\0" + encode_point(self.key) + sender
        seed = HKDF(hashes.SHA256(), 32, self.secret, info).derive(shared)
        key, nonce = (
            HKDF(hashes.SHA256(), length, salt, b"Content-Encoding: " + what + b"\0").derive(seed)
            for length, what in ((16, b"aes128gcm"), (12, b"nonce"))
        )
        opened, _, filled = AESGCM(key).decrypt(nonce, body, None).rpartition(b"\2")
        assert not filled.strip(b"\0")
        return opened


class FakePushService(ThreadingHTTPServer):
    """A simulated local push service, which records requests in `came` and answers each with `status`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Post)
        self.came: list[tuple[str, dict[str, str], bytes]] = []
        self.status = 201
        self.pause = ""
        self.first = threading.Event()

    def connect(self, _: str) -> HTTPConnection:
        return HTTPConnection("127.0.0.1", self.server_address[1], timeout=30)


class _Post(BaseHTTPRequestHandler):
    server: FakePushService

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        self.server.came.append((self.path, {name.lower(): one for name, one in self.headers.items()}, body))
        self.server.first.set()
        self.send_response(self.server.status)
        self.send_header("location", "http://127.0.0.1:1/elsewhere")  # The hall must not follow it.
        if self.server.pause:
            self.send_header("retry-after", self.server.pause)
        self.send_header("content-length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


class _SmtpHandler(socketserver.StreamRequestHandler):
    """A mail server's side of SMTP, as far as sending an email needs it."""

    def handle(self) -> None:
        self.wfile.write(b"220 here\r\n")
        for line in self.rfile:
            command = line[:4].upper()
            if command == b"DATA":
                self.wfile.write(b"354 go on\r\n")
                lines = iter(self.rfile.readline, b".\r\n")
                data = b"".join(part.removeprefix(b".") if part.startswith(b"..") else part for part in lines)
                self.server.came.put(message_from_bytes(data, policy=default))
            self.wfile.write({b"QUIT": b"221 bye\r\n", b"MAIL": self.server.takes}.get(command, b"250 well\r\n"))
            if command == b"QUIT":
                return


class FakeMailServer(socketserver.ThreadingTCPServer):
    """A simulated mail server on this computer, and the emails that it has received."""

    daemon_threads = True

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _SmtpHandler)
        self.came: Queue[EmailMessage] = Queue()
        self.takes = b"250 well\r\n"
