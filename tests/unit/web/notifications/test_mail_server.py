"""Tests: the administrator learns why a mail server refuses, and neither members nor the password suffer from it."""

import base64
import socket
import socketserver
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

import pytest
import trio

from folkmoot.engine.home.config import load_config
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.doctor import examine_home
from folkmoot.web.notifications.email_delivery import Mailboxes, MailServer, UndeliveredMail, build_email
from folkmoot.web.notifications.email_digests import send_emails
from tests.attacks.councils import membership
from tests.pages.halls import ADA, BEN, SETTINGS, admit_member, run_hall
from tests.pages.raw_requests import post_json, sign_in_headers
from tests.support.councils.small_councils import World
from tests.support.pages.page_client import open_pages
from tests.support.services.root_certificates import drop_root_certificates
from tests.warm_moot import PreloadedMoot

SENDER = "hall@mill.example"
OK = b"250 2.0.0 Ok"
NOT_OWNED = b"553 5.7.1 <hall@mill.example>: Sender address rejected: not owned by user ada"
NO_SENDER = b"550 5.1.0 <hall@mill.example>: Sender address rejected: User unknown in virtual mailbox table"


class _Handler(socketserver.StreamRequestHandler):
    server: "ScriptedMailServer"

    def reply(self, line: bytes) -> None:
        self.wfile.write(line + b"\r\n")

    def handle(self) -> None:
        self.reply(b"220 ready")
        for line in self.rfile:
            command, *arguments = line.split()
            match command.upper():
                case b"EHLO":
                    self.reply(b"250-ready\r\n250 AUTH " + self.server.method)
                case b"AUTH":
                    self.check_password(*arguments)
                case b"RCPT":
                    self.reply(self.server.after_rcpt)
                case b"DATA":
                    self.reply(b"354 go on")
                    data = b"".join(iter(self.rfile.readline, b".\r\n"))
                    if self.server.after_data == OK:
                        self.server.accepted.append(data)
                    self.reply(self.server.after_data)
                case _:
                    self.reply(OK)

    def check_password(self, method: bytes, encoded: bytes) -> None:
        """Accept the right password, and quote a wrong one."""
        if method == b"LOGIN":
            self.reply(b"334 UGFzc3dvcmQ6")
            encoded = self.rfile.readline().strip()
        password = base64.b64decode(encoded).rpartition(b"\0")[2]
        self.reply(b"235 Ok" if password.decode() == self.server.password else b"535 Not %s (%s)" % (password, encoded))


class ScriptedMailServer(socketserver.ThreadingTCPServer):
    """A mail server on this computer whose replies a test chooses."""

    daemon_threads = True

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.host = f"127.0.0.1:{self.server_address[1]}"
        self.method = b"PLAIN"
        self.password = ""
        self.after_rcpt = OK
        self.after_data = OK
        self.accepted = list[bytes]()


@pytest.fixture
def smtp(monkeypatch: pytest.MonkeyPatch) -> Iterator[ScriptedMailServer]:
    drop_root_certificates(monkeypatch)
    with ScriptedMailServer() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


def send_one(server: MailServer) -> None:
    trio.run(server.send, build_email(SENDER, "ben@home.example", "One thing", "Text"))


@pytest.mark.parametrize(
    ("reply", "is_dead", "is_reported"),
    [
        (b"550 5.1.1 <ben@home.example>: Recipient address rejected: User unknown in relay recipient table", True, False),
        (b"550 5.1.1 <sender@auth.example> is not here", True, False),
        (b"550 No such user here", True, False),
        (b"552 5.2.2 Mailbox full", False, False),
        (b"552 Mailbox is full", False, False),
        (b"451 4.3.0 Try again later", False, False),
        (NOT_OWNED, False, True),
        (NO_SENDER, False, True),
        (b"550 5.1.1 <hall@mill.example>: User unknown", False, True),
        (b"550 5.4.5 Daily limit exceeded", False, True),
        (b"550 relay not permitted", False, True),
        (b"550 Administrative prohibition", False, True),
        (b"554 Your IP address is blocked", False, True),
        (b"450 4.1.8 Domain not found", False, True),
        (b"454 4.7.1 <ben@home.example>: Relay access denied", False, True),
    ],
)  # fmt: skip
def test_only_a_refusal_that_blames_the_mailbox_counts_against_it(
    smtp: ScriptedMailServer, reply: bytes, is_dead: bool, is_reported: bool
) -> None:
    server = MailServer(f"smtp://{smtp.host}", SENDER)
    smtp.after_rcpt = reply
    with pytest.raises(UndeliveredMail) as refused:
        send_one(server)
    assert (refused.value.dead, server.error) == (is_dead, reply.decode() if is_reported else "")
    smtp.after_rcpt = OK
    send_one(server)
    assert server.error == ""


@pytest.mark.long
def test_doctor_reports_a_refused_sender(
    tmp_path: Path, smtp: ScriptedMailServer, real_time_moot: PreloadedMoot
) -> None:
    settings = f'{SETTINGS}mail_server = "smtp://{smtp.host}"\nmail_from = "{SENDER}"\n'
    with run_hall(tmp_path / "home", settings, warm=real_time_moot) as hall:
        path = f"{hall.path.removeprefix(hall.url)}/mail"
        for smtp.after_rcpt, smtp.after_data in ((NOT_OWNED, OK), (OK, b"554 5.7.1 Message rejected")):
            assert post_json(hall, path, {"address": "ben@home.example"}, **sign_in_headers(hall, BEN)).status == 400
            (finding,) = (one for one in examine_home(hall.node.home) if one.check == "mail")
            assert max(smtp.after_rcpt, smtp.after_data).decode() in finding.message


@pytest.mark.trio
async def test_emails_resume_after_the_sender_was_refused_for_days(tmp_path: Path, smtp: ScriptedMailServer) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    world.proposal(ADA)
    days = 0
    async with open_pages(tmp_path / "hall", world) as pages:
        boxes = Mailboxes(tmp_path / "mail.json", lambda: time.time() + days * 86_500)
        pages.hall.mailboxes = boxes
        ben = membership(world, BEN)
        boxes.verify_digits(ben, boxes.start_verification(ben, world.council.id, "ben@home.example", "en").digits)
        for smtp.after_rcpt in (NO_SENDER, NO_SENDER, NO_SENDER, NO_SENDER, OK):
            await send_emails(pages.hall, MailServer(f"smtp://{smtp.host}", SENDER))
            days += 1
    assert len(smtp.accepted) == 1


@pytest.mark.parametrize("method", [b"PLAIN", b"LOGIN"])
@pytest.mark.parametrize("typed", ["Grüße9", quote("Grüße9"), "Tulip#9", "Tulip?9", "Tu[lip:9", "Tu℀lip"])
def test_a_password_with_special_characters_works(
    tmp_path: Path, smtp: ScriptedMailServer, typed: str, method: bytes
) -> None:
    smtp.method = method
    smtp.password = "Grüße9" if "%" in typed else typed
    text = f'mail_server = "smtp://hall:{typed}@{smtp.host}"\nmail_from = "{SENDER}"\n'
    (tmp_path / "settings.toml").write_text(text, encoding="utf-8")
    send_one(MailServer(load_config(tmp_path).settings.mail_server, SENDER))
    assert len(smtp.accepted) == 1


@pytest.mark.parametrize("method", [b"PLAIN", b"LOGIN"])
@pytest.mark.parametrize("password", ["Tulip#9", "Grüße9"])
def test_a_password_that_the_server_quotes_is_hidden(
    smtp: ScriptedMailServer, caplog: pytest.LogCaptureFixture, password: str, method: bytes
) -> None:
    smtp.method = method
    server = MailServer(f"smtp://hall:{password}@{smtp.host}", SENDER)
    with pytest.raises(Refused):
        send_one(server)
    assert server.error == "535 Not *** (***)"
    assert "Not *** (***)" in caplog.text


def test_an_impossible_port_is_reported() -> None:
    server = MailServer("smtp://hall:Tulip@127.0.0.1:99999", SENDER)
    with pytest.raises(Refused):
        send_one(server)
    assert "out of range" in server.error


@pytest.mark.trio
async def test_a_stop_does_not_wait_for_a_silent_server() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        server = MailServer(f"smtp://127.0.0.1:{listener.getsockname()[1]}", SENDER)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(server.send, build_email(SENDER, "ben@mill.example", "One thing", "Text"))
            connection, _ = await trio.to_thread.run_sync(listener.accept)
            nursery.cancel_scope.cancel()
        connection.close()
    assert server.error == "", "it did not wait for its time limit"


def test_long_addresses_in_headers_are_not_encoded(smtp: ScriptedMailServer) -> None:
    """RFC 2047, 5 allows no encoded words there, and mail programs ignore them."""
    host = f"{'mill-street-' * 5}op.moot.example.org"
    message = build_email(f"hall@{host}", f"ben@{host}", "One thing", "Text")
    message["List-Unsubscribe"] = f"<https://{host}/mail/{'5e' * 16}>"
    trio.run(MailServer(f"smtp://{smtp.host}", SENDER).send, message)
    assert f"\r\nList-Unsubscribe: <https://{host}/mail/{'5e' * 16}>\r\n".encode() in smtp.accepted[0]
    assert b"=?" not in smtp.accepted[0]
