"""Send email to members who asked for it, and store their addresses.

Members are given by the ids of their memberships.
"""

import contextlib
import logging
import re
import secrets
import smtplib
import time
from collections.abc import Callable
from email.header import Header
from email.message import EmailMessage
from email.policy import EmailPolicy
from email.utils import formatdate, make_msgid
from pathlib import Path
from typing import Any, Final
from urllib.parse import quote, unquote, urlsplit

import msgspec
import trio
from msgspec import structs

from folkmoot.errors import Refused
from folkmoot.support.host_names import encode_host
from folkmoot.support.tls import create_verifying_context
from folkmoot.web.json_file import JsonFile
from folkmoot.web.notifications.alert_state import AlertProgress, AlertSettings
from folkmoot.web.notifications.mail_login import log_in
from folkmoot.web.notifications.mail_replies import find_cause
from folkmoot_protocol.time_units import DAY_SECONDS

log: Final = logging.getLogger("folkmoot.hall")
_MAX_ADDRESSES_A_DAY: Final = 3
"""The maximum number of addresses that a member can try in a day. Each of them gets an email."""
_MAX_WRONG_DIGITS: Final = 5
_ADDRESS: Final = re.compile(r"[\w.!#$%&'*+/=?^`{|}~-]+@[a-z0-9-]+(?:\.[a-z0-9-]+)*", re.IGNORECASE | re.ASCII)
_TIMEOUT_SECONDS: Final = 30.0
_LOCAL_HOSTS: Final = ("localhost", "127.0.0.1", "::1")
_PAUSE_SECONDS: Final = 3600.0
_RETRY_SECONDS: Final = 1800
"""The time in seconds after which an email is sent again if it was refused temporarily (RFC 5321, 4.5.4.1)."""
_MAX_REFUSED_MAILS: Final = 3
"""The number of days in a row on which an address can refuse email before nothing more is sent there."""


class Mailbox(msgspec.Struct, frozen=True):
    """A member's email address, with the state of its verification and of deliveries. Times are seconds since 1970.

    digits: the code in the first email, until the member has entered it.
    wrong: how many wrong codes she has entered.
    asked: the times at which she recently asked for a code, to limit the addresses that she can try in a day.
    sent: when the last email about pending items was sent.
    """

    council: bytes
    address: str
    language: str
    digits: str = ""
    wrong: int = 0
    asked: tuple[float, ...] = ()
    sent: float = 0.0
    told: tuple[str, ...] = ()
    """The keys of the votes, questions and tasks in the latest email, so that none is sent twice."""
    tried: float = 0.0
    """The time at which an email to this address was last refused."""
    pause: int = 0
    """The time after `tried` in which no email is sent, in seconds."""
    dead: int = 0
    """The number of emails in a row that were refused permanently."""
    secret: str = msgspec.field(default_factory=lambda: secrets.token_hex(16))
    """Part of the address for unsubscribing in each email. It works without signing in."""
    devices: tuple[bytes, ...] = ()
    """The key of the device on which the address was entered. Empty if that was not recorded."""
    settings: AlertSettings = msgspec.field(default_factory=AlertSettings)
    progress: AlertProgress = msgspec.field(default_factory=AlertProgress)


class Mailboxes:
    """The email addresses of the members who use a web server, stored in a file and in no council's log."""

    def __init__(self, path: Path, now: Callable[[], float] = time.time) -> None:
        self._store = JsonFile(path, Mailbox)
        self._now = now
        self.changed = trio.Event()
        """Set when there is a new address to write to."""

    def find_mailbox(self, member: bytes) -> Mailbox | None:
        """Return a member's email address with its delivery state, or None. The address may not be verified yet."""
        return self._store.get(member.hex())

    def start_verification(
        self, member: bytes, council: bytes, address: str, language: str, devices: tuple[bytes, ...] = ()
    ) -> Mailbox:
        """Store a member's email address as unverified, with a new six-digit code for the caller to send there.

        Raises `Refused` if the address is invalid, or if the member has already tried three on this day.
        """
        address = encode_host(address)
        if len(address) > 254 or "=?" in address or not _ADDRESS.fullmatch(address):
            raise Refused("mail-address", "That is not an email address.")
        previous = self.find_mailbox(member)
        now = self._now()
        attempts = tuple(
            asked_at for asked_at in (previous.asked if previous else ()) if abs(now - asked_at) < DAY_SECONDS
        )
        if len(attempts) >= _MAX_ADDRESSES_A_DAY:
            raise Refused("mail-often", "Three addresses were tried today. Try again tomorrow.")
        box = Mailbox(
            council, address, language, f"{secrets.randbelow(10**6):06}", asked=(*attempts, now), devices=devices
        )
        if previous is not None and previous.address in ("", address):
            box = structs.replace(box, secret=previous.secret)  # Keep the unsubscribe links in older emails working.
        self._store.put(member.hex(), box)
        return box

    def verify_digits(self, member: bytes, digits: str) -> None:
        """Mark a member's email address as verified if `digits` is the code that was sent to it.

        Raises `Refused` if the code is wrong. After five wrong ones, a new email is needed.
        """
        box = self.find_mailbox(member)
        if box is not None and box.address and not box.digits:
            return  # The address is already verified, so this is a retry after a lost response.
        if box is None or not box.digits or box.wrong >= _MAX_WRONG_DIGITS:
            raise Refused("mail-digits", "Ask for a new email.")
        if not secrets.compare_digest(box.digits.encode(), digits.encode()):
            self._store.put(member.hex(), structs.replace(box, wrong=box.wrong + 1))
            raise Refused("mail-digits", "This is not the code from the email.")
        self._store.put(member.hex(), structs.replace(box, digits=""))
        self.changed.set()

    def remove_address(self, member: bytes) -> None:
        """Stop sending email to a member. How many addresses she tried today is still stored."""
        if (box := self.find_mailbox(member)) is not None:
            self._store.put(member.hex(), Mailbox(box.council, "", box.language, asked=box.asked, secret=box.secret))

    def find_by_secret(self, secret: str) -> tuple[bytes, Mailbox] | None:
        """Return the membership id and the mailbox for the secret token in an unsubscribe link, or None.

        The mailbox has no address after the member has unsubscribed.
        """
        mailboxes = ((bytes.fromhex(name), box) for name, box in self._store.items())
        return next(
            (entry for entry in mailboxes if secrets.compare_digest(entry[1].secret.encode(), secret.encode())), None
        )

    def list_due(self, pause: float = DAY_SECONDS) -> list[tuple[bytes, Mailbox]]:
        """List the members who can be sent an email now, as (membership id, mailbox).

        Their address is verified, and not disabled or paused after failed deliveries.

        pause: the seconds for which they got no email about pending items.
        """
        # Use absolute differences, since an email may have been sent while the clock was years ahead.
        now = self._now()
        mailboxes = [(bytes.fromhex(name), box) for name, box in self._store.items()]
        active = [
            (member, box)
            for member, box in mailboxes
            if box.address and not box.digits and box.dead < _MAX_REFUSED_MAILS
        ]
        return [
            (member, box)
            for member, box in active
            if abs(now - box.sent) >= pause and abs(now - box.tried) >= box.pause
        ]

    def is_given_up(self, member: bytes) -> bool:
        """Return whether emails to a member have stopped, since the server kept reporting an unknown address."""
        box = self.find_mailbox(member)
        return box is not None and box.dead >= _MAX_REFUSED_MAILS

    def record_failure(self, member: bytes, address: str, *, for_good: bool, dead: bool = False) -> None:
        """Pause emails to a member for half an hour because the mail server refused one to `address`.

        Nothing changes if the member has another address by now.

        for_good: whether the refusal is permanent. The pause is then a day.
        dead: whether the mailbox does not exist. After three such refusals, no more emails are sent.
        """
        if (box := self.find_mailbox(member)) is not None and box.address == address:
            pause = DAY_SECONDS if for_good else _RETRY_SECONDS
            self._store.put(member.hex(), structs.replace(box, tried=self._now(), pause=pause, dead=box.dead + dead))

    def record_sent(self, member: bytes, address: str, keys: tuple[str, ...]) -> None:
        """Record that an email was sent to a member, unless the member has changed their address since.

        keys: the keys (`format_item_key`) of the pending items in the email.
        """
        self.update(member, address, sent=self._now(), told=keys, pause=0, dead=0)

    def update(self, member: bytes, address: str, **changes: object) -> None:
        """Change fields of a member's mailbox, unless the member has another address by now."""
        if (box := self.find_mailbox(member)) is not None and box.address == address:
            self._store.put(member.hex(), structs.replace(box, **changes))


class UndeliveredMail(Refused):
    """Raised if the mail server refused an email to one address, but may accept others.

    for_good: whether it will never be accepted.
    dead: whether the reason is that the mailbox does not exist.
    """

    def __init__(self, for_good: bool, dead: bool) -> None:
        if dead:
            rule = "mail-address-refused"
        elif for_good:
            rule = "mail-server"
        else:
            rule = "mail-later"
        super().__init__(rule, "The mail server does not accept this email.")
        self.for_good: Final = for_good
        self.dead: Final = dead


class MailServer:
    """A mail server: `smtps://NAME:PASSWORD@HOST`, or `smtp://`, which switches to TLS before anything else is sent.

    After an error that has nothing to do with the recipient, such as a wrong password, nothing is sent for an hour,
    then for two, up to a day.
    """

    def __init__(self, address: str, sender: str, clock: Callable[[], float] = time.monotonic) -> None:
        parts = urlsplit(quote(address, safe=":/@%"))  # A password may contain "#", "?" or brackets.
        self._parts = parts
        self._host = parts.hostname or ""
        self._steady = clock
        self._pause_seconds = 0.0
        self._paused_until = 0.0
        self._send_lock = trio.Lock()
        self.sender: Final = sender
        self.error = ""
        """The server's last refusal that the administrator has to look into. Empty once it has accepted an email."""

    @property
    def is_paused(self) -> bool:
        """True if sending is paused after an error."""
        return self._pause_seconds > 0 and self._steady() < self._paused_until

    async def send(self, message: EmailMessage, *, to_list: bool = False) -> None:
        """Send one email.

        Raises `UndeliveredMail` if the server refuses it for this address, and another `Refused` if it accepts no email
        at all.

        to_list: whether it goes to a mailing list. Other emails are marked as automatic, which prevents automatic
            replies (RFC 3834). The list server Sympa would discard such an email without a reply.
        """
        if not to_list and "Auto-Submitted" not in message:
            message["Auto-Submitted"] = "auto-generated"
        # Send one email at a time, so that a wrong password is only tried once.
        async with self._send_lock:
            if self.is_paused:
                raise Refused("mail-server", "The mail server does not accept this email.")
            try:
                await trio.to_thread.run_sync(self._send, message, abandon_on_cancel=True)
            except (smtplib.SMTPRecipientsRefused, smtplib.SMTPDataError) as error:
                raise self._record_refusal(error) from error
            except (OSError, smtplib.SMTPException, ValueError) as error:  # `ValueError`: an impossible port or host
                self._pause_seconds = min(max(_PAUSE_SECONDS, 2 * self._pause_seconds), DAY_SECONDS)
                self._paused_until = self._steady() + self._pause_seconds
                self.error = _describe_smtp_error(error)
                log.warning(
                    "The mail server does not accept email (%s). Check mail_server and mail_from in settings.toml, and restart the node. "
                    "Otherwise, the next attempt is in %d hours.",
                    self.error,
                    self._pause_seconds / 3600,
                )
                raise Refused("mail-server", "The mail server does not accept this email.") from error
            self._pause_seconds = 0.0
            self.error = ""

    def _record_refusal(self, error: smtplib.SMTPRecipientsRefused | smtplib.SMTPDataError) -> UndeliveredMail:
        """Log that one email was refused, report it if the cause may be here, and return the error to raise."""
        code, reply = _get_server_reply(error)
        text = reply.decode(errors="replace")
        log.warning("The mail server did not accept an email to one address: %s", error)
        cause = find_cause(text, self.sender)
        is_permanent = code >= 500
        if cause == "sender" or (cause == "unclear" and is_permanent):
            self.error = f"{code} {text}"
        is_unknown = cause == "unknown mailbox" and isinstance(error, smtplib.SMTPRecipientsRefused)
        return UndeliveredMail(is_permanent, is_permanent and is_unknown)

    def _send(self, message: EmailMessage) -> None:
        parts = self._parts
        context = create_verifying_context()
        if parts.scheme == "smtps":
            server: smtplib.SMTP = smtplib.SMTP_SSL(
                self._host, parts.port or 465, timeout=_TIMEOUT_SECONDS, context=context
            )
        else:
            server = smtplib.SMTP(self._host, parts.port or 587, timeout=_TIMEOUT_SECONDS)
        try:
            if parts.scheme == "smtp" and self._host not in _LOCAL_HOSTS:
                server.starttls(context=context)
            if parts.username:
                log_in(server, unquote(parts.username), unquote(parts.password or ""))
            server.send_message(message)
        finally:
            # The email was accepted or refused by now, whatever the server answers to QUIT.
            with contextlib.suppress(OSError, smtplib.SMTPException):
                server.quit()
            server.close()


def _describe_smtp_error(error: Exception) -> str:
    if isinstance(error, smtplib.SMTPResponseException):
        reply = error.smtp_error
        return f"{error.smtp_code} {reply.decode(errors='replace') if isinstance(reply, bytes) else reply}"
    return str(error) or type(error).__name__


def _get_server_reply(error: smtplib.SMTPRecipientsRefused | smtplib.SMTPDataError) -> tuple[int, bytes]:
    """Return the server's status code and message (RFC 5321, 4.2.1). Codes from 500 on are permanent."""
    if isinstance(error, smtplib.SMTPDataError):
        return error.smtp_code, error.smtp_error if isinstance(error.smtp_error, bytes) else error.smtp_error.encode()
    replies: list[tuple[int, bytes]] = list(error.recipients.values())
    return max(replies)


class _HeaderPolicy(EmailPolicy):
    """Encodes subjects with non-ASCII characters as RFC 2047 requires.

    Python's own encoding leaves out the space between two parts, or removes one from the text. It would also
    encode a long address for unsubscribing, which mail programs then ignore.
    """

    def fold(self, name: str, value: Any) -> str:
        if name == "List-Unsubscribe":
            return f"{name}: {value}{self.linesep}"
        return (
            super().fold(name, value) if str(value).isascii() or name != "Subject" else self._encode_header(name, value)
        )

    def fold_binary(self, name: str, value: Any) -> bytes:
        return self.fold(name, value).encode("ascii", "surrogateescape")

    def _encode_header(self, name: str, value: Any) -> str:
        return f"{name}: {Header(str(value), 'utf-8', header_name=name).encode(linesep=self.linesep)}{self.linesep}"


def build_email(sender: str, to: str, subject: str, body: str) -> EmailMessage:
    """Return a plain text email. Members' words in `subject` and `body` have to be on one line each (`plain_line`)."""
    message = EmailMessage(_HeaderPolicy(cte_type="7bit"))  # Not every server accepts 8bit (RFC 6152).
    message["From"] = sender
    message["To"] = to
    message["Subject"] = subject.replace("=?", "=\u200b?")  # Python would decode what follows, even line breaks.
    message["Date"] = formatdate()
    message["Message-ID"] = make_msgid(domain=sender.rpartition("@")[2].rstrip(">"))
    message.set_content(body)
    return message
