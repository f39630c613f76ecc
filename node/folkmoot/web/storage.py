"""The web server's data that is in no council's log, such as sessions. All addresses of the server share it."""

from pathlib import Path
from typing import Final

import trio

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.hosted_room import ROOM_FILE
from folkmoot.engine.home.phone_access import find_phone_access
from folkmoot.web.auth.code_attempt_limit import AttemptLimit
from folkmoot.web.auth.invitation_codes import InvitationCodes
from folkmoot.web.auth.key_renewals import KeyRenewals
from folkmoot.web.auth.new_phones import NewPhones
from folkmoot.web.auth.pending_devices import PendingDevices
from folkmoot.web.copy_holders import CopyHolders
from folkmoot.web.notifications import chat_rooms, push_subscriptions
from folkmoot.web.notifications.calendar_links import CalendarLinks
from folkmoot.web.notifications.chat_rooms import ChatRooms
from folkmoot.web.notifications.email_delivery import Mailboxes, MailServer
from folkmoot.web.notifications.push_subscriptions import PushSubscriptions
from folkmoot.web.open_rescue import OpenRescue
from folkmoot.web.search_engines import SearchEngineConsents
from folkmoot.web.search_index import SearchIndex
from folkmoot.web.server.body_memory import LargeBodies, SmallBodies
from folkmoot.web.server.reload_turns import ReloadTurns
from folkmoot.web.server.visitor_turns import VisitorTurns
from folkmoot.web.upload_limits import UploadSlots

_MAX_SIGNATURE_CHECKS: Final = 4
"""The maximum number of visitors' signatures checked at a time, so that members do not have to wait for their pages."""


def _choose_code_length(config: Config) -> int:
    """Return how many digits a new invitation code gets.

    Through a gateway, a host or a proxy, anyone on the internet may try codes, and could guess nine digits.
    """
    has_gateway = (config.hall_path / "gate.json").exists()
    is_hosted = (config.home / ROOM_FILE).exists()
    return 12 if has_gateway or is_hosted or find_phone_access(config) == "proxy" else 9


class HallStorage:
    """The data of one web server that is in no council's log, such as sessions and invitation codes.

    Permanent data is in files in `config.hall_path`, and everything else in memory.
    """

    def __init__(self, config: Config) -> None:
        folder = config.hall_path
        self.invitation_codes: Final = InvitationCodes(
            folder / "letters.json", length=lambda: _choose_code_length(config)
        )
        self.attempt_limit: Final = AttemptLimit()
        self.new_phones: Final = NewPhones(folder / "phones.json")
        self.key_renewals: Final = KeyRenewals(folder / "renewals.json")
        self.copy_holders: Final = CopyHolders(folder / "copies.json")
        self.rescue: Final = OpenRescue(folder)
        self.pending_devices: Final = PendingDevices()
        self.upload_slots: Final = UploadSlots()
        """Held while a file of any size is processed, since a small one can unpack to a large one."""
        self.large_body_slots: Final = UploadSlots()
        """Held while a large body waits or is in memory."""
        self.large_bodies: Final = LargeBodies()
        self.member_bodies: Final = SmallBodies()
        self.stranger_bodies: Final = SmallBodies()
        self.reload_turns: Final = ReloadTurns()
        self.visitor_turns: Final = VisitorTurns()
        self.search_index: Final = SearchIndex()
        self.calendar_links: Final = CalendarLinks(folder / "calendars.json")
        self.search_engines: Final = SearchEngineConsents(folder / "search_engines.json")
        self.mailboxes: Final = Mailboxes(folder / "mail.json")
        self.push_subscriptions: Final = PushSubscriptions(folder / push_subscriptions.FILE_NAME)
        self.chat_rooms: Final = ChatRooms(folder / chat_rooms.FILE_NAME)
        self.mailing_lists: Final = Mailboxes(folder / "lists.json")
        """The address of the mailing list to which each council wants its news, under the council's id."""
        self.mail_server: MailServer | None = None
        self.zone = ""
        """The time zone of the pages if the settings name none, such as `Europe/Berlin`. If empty, this computer's."""
        self.signature_limiter: Final = trio.CapacityLimiter(_MAX_SIGNATURE_CHECKS)
        self.signing_again_lock: Final = trio.Lock()
        """Held while a lost operation is replaced, so that two windows of a phone do not both replace it."""
        self.first_council_lock: Final = trio.Lock()
        """Held while a first council is added to this node.

        If two attempts are made at once, the second finds the council that the first one added.
        """
        self.is_restoring = False
        """True if another home is about to replace this one, such as a restored backup."""
        self.backup_file: Path | None = None
        """A backup of the home that waits to be downloaded."""
