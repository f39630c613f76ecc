"""What is stored with a phone's subscription or an email address to alert its owner to messages."""

import msgspec


class AlertSettings(msgspec.Struct, frozen=True):
    """A reader's choices.

    words: whether alerts contain what people wrote.
    muted: the suffixes of the muted memberships.
    topics: True for each followed topic and False for each silenced one.
    """

    words: bool = False
    muted: tuple[str, ...] = ()
    topics: dict[bytes, bool] = {}


class AlertProgress(msgspec.Struct, frozen=True):
    """Which messages were announced to a reader, and when (ms). It does not say what they have read.

    last: for each council, the operation up to which all that arrived is dealt with.
    missing: the earlier comments whose words had not arrived.
    checked: when `last` was noted.
    sent: when the last alert was sent.
    senders: when each member last caused an alert, if that was recently.
    """

    last: dict[bytes, bytes] = {}
    missing: tuple[bytes, ...] = ()
    checked: int = 0
    sent: int = 0
    senders: dict[bytes, int] = {}
