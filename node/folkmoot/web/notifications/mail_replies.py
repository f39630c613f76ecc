"""Tell from a mail server's refusal whether it concerns the recipient or the sender.

The command that was refused does not say: Postfix refuses a sender only once it has a recipient. A reply may begin with
a status such as `5.1.1` (RFC 3463, 3). Without one, only its words are left.
"""

import re
from typing import Final, Literal

Cause = Literal["sender", "unknown mailbox", "full mailbox", "unclear"]
_STATUS: Final = re.compile(r"[45]\.(\d+\.\d+)\b")
_ADDRESS: Final = re.compile(r"[^\s<>\"(:]+@[\w-]+(?:\.[\w-]+)*")
_CAUSES: Final[dict[str, Cause]] = {
    **dict.fromkeys(("1.1", "1.2", "1.3", "1.4", "1.6", "1.10", "2.1"), "unknown mailbox"),
    **dict.fromkeys(("1.7", "1.8"), "sender"),
    "2.2": "full mailbox",
}
_VAGUE_STATUSES: Final = ("0.0", "1.0")
_SENDER_WORDS: Final = re.compile(r"sender|\bfrom\b|relay(?! recipient)|\bauth")
_UNKNOWN_WORDS: Final = re.compile(
    r"\bno(?:body| mailbox| such (?:user|mailbox|recipient))\b|(?:unknown|invalid) (?:user|mailbox|recipient)\b"
    r"|(?:user|mailbox|recipient) (?:unknown|unavailable|not found|does not exist)"
)
_FULL_WORDS: Final = re.compile(r"mailbox (?:is )?full")


def find_cause(reply: str, sender: str) -> Cause:
    """Return why a mail server has refused an email. The recipient is the cause only if the reply says so.

    reply: its text, without the code of three digits.
    sender: the email's `From` address.
    """
    words = _ADDRESS.sub("", reply).lower()
    if _SENDER_WORDS.search(words) or sender.lower() in _ADDRESS.findall(reply.lower()):
        return "sender"
    status = _STATUS.match(words)
    if status is not None and status[1] not in _VAGUE_STATUSES:
        return _CAUSES.get(status[1], "unclear")
    if _UNKNOWN_WORDS.search(words):
        return "unknown mailbox"
    return "full mailbox" if _FULL_WORDS.search(words) else "unclear"
