"""Log in to a mail server, with a password that may have any characters and appears in no error."""

import smtplib
from base64 import b64encode
from typing import Final

_METHODS: Final = ("PLAIN", "LOGIN", "CRAM-MD5")
"""Ways to send a name and a password. Only one of them is tried, since servers treat each failed one as an attack."""
_CONTINUE: Final = 334
_ACCEPTED: Final = 235


def log_in(server: smtplib.SMTP, name: str, password: str) -> None:
    """Send a name and a password. Raise `smtplib.SMTPException` if the server does not accept them."""
    server.ehlo_or_helo_if_needed()
    offered = server.esmtp_features.get("auth", "").upper().split()
    method = next((method for method in _METHODS if method in offered), "")
    server.esmtp_features["auth"] = method
    try:
        if f"{name}{password}".isascii():
            server.login(name, password)
        else:
            _log_in_with_utf8(server, method, name, password)
    except smtplib.SMTPAuthenticationError as error:
        # A server may quote what it was sent, and its reply is logged.
        reply = error.smtp_error if isinstance(error.smtp_error, bytes) else error.smtp_error.encode()
        for secret in filter(None, (_encode_plain(name, password), _encode(password), password)):
            reply = reply.replace(secret.encode(), b"***")
        raise smtplib.SMTPAuthenticationError(error.smtp_code, reply) from None


def _log_in_with_utf8(server: smtplib.SMTP, method: str, name: str, password: str) -> None:
    """Send a name and a password as UTF-8 (RFC 4616), which `smtplib` cannot do."""
    if method == "PLAIN":
        code, reply = server.docmd("AUTH PLAIN", _encode_plain(name, password))
    elif method == "LOGIN":
        code, reply = server.docmd("AUTH LOGIN", _encode(name))
        if code == _CONTINUE:
            code, reply = server.docmd(_encode(password))
    else:
        raise smtplib.SMTPNotSupportedError("The server offers no way to send a name or password outside ASCII.")
    if code != _ACCEPTED:
        raise smtplib.SMTPAuthenticationError(code, reply)


def _encode_plain(name: str, password: str) -> str:
    return _encode(f"\0{name}\0{password}")


def _encode(text: str) -> str:
    return b64encode(text.encode()).decode()
