"""Tests of calendars, feeds and emails, in which members' text appears unchanged, on one line and never as a link."""

import re
import socketserver
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from email.header import decode_header, make_header
from email.parser import BytesParser
from email.policy import compat32
from pathlib import Path
from xml.etree import ElementTree

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.errors import Refused
from folkmoot.web.notifications.email_delivery import Mailboxes, MailServer, UndeliveredMail, build_email
from folkmoot.web.notifications.feeds import FeedEntry, build_atom_feed, build_calendar, plain_line
from folkmoot.web.notifications.hooks import CalendarEvent
from tests.support.harness.strategies import letters

NOW = 1_790_000_000_000
ATOM = "{http://www.w3.org/2005/Atom}"
written = st.text(letters, max_size=200) | st.sampled_from(
    ["a\r\nEND:VEVENT", "x;y,z\\n", "https://evil.example", "ana@b.example"]
)


@given(written)
def test_a_plain_line_has_no_line_breaks_and_no_links(text: str) -> None:
    line = plain_line(text)
    assert line.splitlines() in ([], [line])
    assert not re.search(r"\w[.:@][\w/]", line)
    assert plain_line(line) == line
    assert line.replace("\u200b", "") == " ".join(line.replace("\u200b", "").split())


@given(written, written)
def test_a_calendar_preserves_titles_and_splits_no_character(name: str, title: str) -> None:
    events = [CalendarEvent(b"b" * 32, "vote", title, at=NOW), CalendarEvent(b"p" * 32, "by", title, day="2026-12-31")]
    data = build_calendar(name, events, "https://hall.example/c/x", NOW)
    physical = data.split(b"\r\n")
    assert max(map(len, physical)) <= 75
    for line in physical:
        line.decode()
    lines = data.decode().replace("\r\n ", "").split("\r\n")
    assert lines.count("BEGIN:VEVENT") == lines.count("END:VEVENT") == 2
    titles = [line.removeprefix("SUMMARY:") for line in lines if line.startswith("SUMMARY:")]
    assert [re.sub(r"\\(.)", r"\1", one) for one in titles] == [plain_line(title)] * 2
    assert "DTEND;VALUE=DATE:20270101" in lines
    assert lines.count("TRANSP:TRANSPARENT") == 1


def test_a_calendar_can_contain_the_last_possible_day() -> None:
    data = build_calendar(
        "Mill Lane", [CalendarEvent(b"p" * 32, "again", "Never", day="9999-12-31")], "https://hall.example/c/x", NOW
    )
    assert b"DTSTART;VALUE=DATE:99991231\r\n" in data


@given(written, written)
def test_a_feed_is_xml_with_the_same_titles(name: str, title: str) -> None:
    data = build_atom_feed(
        name,
        [FeedEntry("urn:x:1", title, "https://hall.example/c/x/b/1", NOW)],
        "https://hall.example/c/x",
        "urn:x",
        NOW,
    )
    feed = ElementTree.fromstring(data)
    assert (feed.findtext(f"{ATOM}title") or "") == plain_line(name)
    assert [(one.findtext(f"{ATOM}title") or "") for one in feed.iter(f"{ATOM}entry")] == [plain_line(title)]


def test_a_feed_is_dated_by_its_latest_entry() -> None:
    entries = [
        FeedEntry(f"urn:x:{day}", "A vote", "https://hall.example/b", NOW - day * 86_400_000) for day in (3, 2, 5)
    ]
    feed = ElementTree.fromstring(build_atom_feed("Mill", entries, "https://hall.example", "urn:x", NOW))
    assert feed.findtext(f"{ATOM}updated") == max(one.findtext(f"{ATOM}updated") for one in feed.iter(f"{ATOM}entry"))


@given(written)
def test_a_title_cannot_add_email_headers(title: str) -> None:
    message = build_email("hall@mill.example", "ben@home.example", f"{plain_line(title)}: one thing", plain_line(title))
    assert {name.lower() for name in message} == {
        "from", "to", "subject", "date", "message-id", "content-type", "content-transfer-encoding", "mime-version",
    }  # fmt: skip


@pytest.mark.parametrize(
    "name", ["Association des habitants du quartier de l’Étoile", "Mill Street", "حيّ النخيل والزيتون والبرتقال"]
)
def test_a_long_non_ascii_subject_follows_rfc_2047(name: str) -> None:
    """Whitespace separates two encoded words of a subject and belongs to neither (RFC 2047, sections 2 and 6.2)."""
    subject = f"{name}: Zoé, trois choses attendent ta voix, et une autre attend celle de tes voisins"
    sent = build_email("hall@mill.example", "ben@home.example", subject, "x").as_bytes()
    head = sent.partition(b"\n\n")[0]
    assert b"?==?" not in head
    assert max(map(len, head.split(b"\n"))) <= 78
    written = BytesParser(policy=compat32).parsebytes(sent)["subject"]
    assert str(make_header(decode_header(written))) == subject


class Clock:
    now = 1_000_000.0

    def __call__(self) -> float:
        return self.now


class _SmtpHandler(socketserver.StreamRequestHandler):
    """An SMTP handler whose replies the test chooses through attributes of the server.

    `knows` is whether it accepts the password, `says` the reply to RCPT, and `farewell` the reply to QUIT.
    """

    def handle(self) -> None:
        self.wfile.write(b"220 here\r\n")
        for line in self.rfile:
            command = line.split()[0].upper()
            self.server.heard.append(command)
            if command == b"EHLO":
                reply = b"250-here\r\n250 AUTH LOGIN PLAIN CRAM-MD5\r\n"
            elif command == b"AUTH":
                reply = b"235 well\r\n" if self.server.knows else b"535 no\r\n"
            elif command == b"DATA":
                self.wfile.write(b"354 go on\r\n")
                reply = b"250 taken\r\n" if list(iter(self.rfile.readline, b".\r\n")) else b"554 empty\r\n"
            else:
                reply = {b"RCPT": self.server.says, b"QUIT": self.server.farewell}.get(command, b"250 well\r\n")
            self.wfile.write(reply)


@contextmanager
def run_smtp_server(
    accepts_password: bool, rcpt_reply: bytes = b"250 well\r\n"
) -> Iterator[tuple[socketserver.TCPServer, MailServer, Clock]]:
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), _SmtpHandler) as server:
        server.daemon_threads, server.knows, server.says, server.heard = True, accepts_password, rcpt_reply, []
        server.farewell = b"221 bye\r\n"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        clock = Clock()
        yield (
            server,
            MailServer(f"smtp://hall:no@127.0.0.1:{server.server_address[1]}", "hall@mill.example", clock),
            clock,
        )
        server.shutdown()


@pytest.mark.trio
async def test_a_wrong_password_is_tried_once_and_again_after_an_hour() -> None:
    with run_smtp_server(accepts_password=False) as (smtp, server, clock):
        mail = build_email(server.sender, "ben@home.example", "One thing", "x")
        for span, tries in ((0, 1), (3599, 1), (1, 2), (7199, 2), (1, 3)):
            clock.now += span
            for _ in range(25):
                with pytest.raises(Refused) as refused:
                    await server.send(mail)
                assert not isinstance(refused.value, UndeliveredMail)
            assert smtp.heard.count(b"AUTH") == tries


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(
    ("says", "for_good", "dead", "rule"),
    [
        (b"550 nobody\r\n", True, True, "mail-address-refused"),
        (b"550 5.7.1 not from you\r\n", True, False, "mail-server"),
        (b"452 full\r\n", False, False, "mail-later"),
    ],
)
async def test_a_rejected_recipient_does_not_pause_the_mail_server(
    says: bytes, for_good: bool, dead: bool, rule: str
) -> None:
    with run_smtp_server(accepts_password=True, rcpt_reply=says) as (_, server, _clock):
        with pytest.raises(UndeliveredMail) as refused:
            await server.send(build_email(server.sender, "dead@home.example", "One thing", "x"))
        assert (refused.value.for_good, refused.value.dead, refused.value.rule) == (for_good, dead, rule)
        assert not server.is_paused


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize("farewell", [b"221 bye\r\n", b"250 Bye\r\n", b"421 busy\r\n", b"?\r\n"])
async def test_accepted_mail_counts_as_sent_whatever_the_reply_to_quit(farewell: bytes) -> None:
    with run_smtp_server(accepts_password=True) as (smtp, server, _clock):
        smtp.farewell = farewell
        await server.send(build_email(server.sender, "ben@home.example", "One thing", "x"))
        assert (smtp.heard.count(b"DATA"), smtp.heard[-1]) == (1, b"QUIT")
        assert (server.is_paused, server.error) == (False, "")


def test_an_undeliverable_address_is_given_up_after_three_days(tmp_path: Path) -> None:
    clock = Clock()
    boxes = Mailboxes(tmp_path / "mail.json", clock)
    boxes.verify_digits(b"m", boxes.start_verification(b"m", b"c", "ben@home.example", "en").digits)
    boxes.record_failure(b"m", "ben@home.example", for_good=False)
    for span, due in ((1799, 0), (1, 1)):
        clock.now += span
        assert len(boxes.list_due()) == due
    for _ in range(3):
        assert (len(boxes.list_due()), boxes.is_given_up(b"m")) == (1, False)
        boxes.record_failure(b"m", "ben@home.example", for_good=True, dead=True)
        assert boxes.list_due() == []
        clock.now += 86_400
    assert (boxes.list_due(), boxes.is_given_up(b"m")) == ([], True)
    boxes.verify_digits(b"m", boxes.start_verification(b"m", b"c", "ben@home.example", "en").digits)
    assert (len(boxes.list_due()), boxes.is_given_up(b"m")) == (1, False)


def test_a_calendar_without_dates_still_has_a_component() -> None:
    lines = build_calendar("Mill Lane", [], "https://hall.example", NOW).decode().split("\r\n")
    assert lines.count("BEGIN:VTIMEZONE") == 1
    assert [one.split(":")[1] for one in lines if one.startswith("BEGIN:")][::-1] == [
        "STANDARD",
        "VTIMEZONE",
        "VCALENDAR",
    ]


def test_an_email_address_is_confirmed_before_other_messages_are_sent(tmp_path: Path) -> None:
    clock = Clock()
    boxes = Mailboxes(tmp_path / "mail.json", clock)
    for wrong in ("", "ben", "ben@", "ben@home.example\r\nBcc: all@x.example", "a@b, c@d", f"{'a' * 250}@b.example"):
        with pytest.raises(Refused) as refused:
            boxes.start_verification(b"m", b"c", wrong, "en")
        assert refused.value.rule == "mail-address"
    box = boxes.start_verification(b"m", b"c", "ben@home.example", "en")
    assert boxes.list_due() == []
    other = "000000" if box.digits != "000000" else "111111"
    for _ in range(5):
        with pytest.raises(Refused):
            boxes.verify_digits(b"m", other)
    with pytest.raises(Refused):
        boxes.verify_digits(b"m", box.digits)  # After five wrong codes, the right one is refused too.
    digits = boxes.start_verification(b"m", b"c", "ben@home.example", "en").digits
    for _ in range(2):  # The response to the first press was lost.
        boxes.verify_digits(b"m", digits)
    assert [member for member, _ in boxes.list_due()] == [b"m"]


def test_one_email_and_three_address_verifications_are_allowed_per_day(tmp_path: Path) -> None:
    clock = Clock()
    boxes = Mailboxes(tmp_path / "mail.json", clock)
    boxes.verify_digits(b"m", boxes.start_verification(b"m", b"c", "ben@home.example", "en").digits)
    boxes.record_sent(b"m", "ben@old.example", ("vote 0",))  # Ben changed his address while this was being sent.
    assert [member for member, _ in boxes.list_due()] == [b"m"]
    boxes.record_sent(b"m", "ben@home.example", ("vote 1",))
    clock.now += 86_399
    assert boxes.list_due() == []
    clock.now += 1
    ((_, box),) = boxes.list_due()
    assert box.told == ("vote 1",)
    boxes.remove_address(b"m")
    assert boxes.list_due() == []
    for _ in range(3):
        boxes.start_verification(b"m", b"c", "somebody@else.example", "en")
    with pytest.raises(Refused, match="tomorrow"):
        boxes.start_verification(b"m", b"c", "somebody@else.example", "en")
    clock.now += 86_400
    assert (
        Mailboxes(tmp_path / "mail.json", clock).start_verification(b"m", b"c", "ben@home.example", "en").address
        == "ben@home.example"
    )


def test_mail_is_still_sent_after_the_clock_was_years_ahead(tmp_path: Path) -> None:
    clock = Clock()
    boxes = Mailboxes(tmp_path / "mail.json", clock)
    clock.now += 10**9
    for _ in range(3):
        digits = boxes.start_verification(b"m", b"c", "ben@home.example", "en").digits
    boxes.verify_digits(b"m", digits)
    boxes.record_sent(b"m", "ben@home.example", ())
    clock.now -= 10**9
    assert [member for member, _ in boxes.list_due()] == [b"m"]
    assert boxes.start_verification(b"m", b"c", "ben@new.example", "en").address == "ben@new.example"
