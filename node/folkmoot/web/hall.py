"""The state of the web server, and its checks of who may see what.

People and devices are given by their public keys.
"""

from collections.abc import Awaitable, Callable, Collection, Iterator, Sequence
from hmac import compare_digest
from typing import Final
from zoneinfo import ZoneInfo, available_timezones

from litestar.di import NamedDependency

from folkmoot.api.token_auth import Scope
from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.lost_devices import is_lost_in_group
from folkmoot.engine.councils.representation import find_acting_person, list_roles
from folkmoot.engine.councils.unlisted_keys import UnlistedKeys
from folkmoot.engine.councils.visitor_view import ANY_READER, VisitorView
from folkmoot.engine.home.hosted_room import load_hosted_room
from folkmoot.errors import Refused
from folkmoot.formats.i18n.english import with_full_dates
from folkmoot.formats.i18n.languages import Language, list_languages, parse_accept_language
from folkmoot.formats.i18n.languages import load_language as language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.web.auth.invitation_codes import InvitationCode
from folkmoot.web.auth.new_phones import NewPhone
from folkmoot.web.auth.sessions import Sessions
from folkmoot.web.auth.sign_in_links import SignInLinks
from folkmoot.web.cookies import BrowserRequest, HallCookies
from folkmoot.web.hosted_space import HostedSpace
from folkmoot.web.notifications.chat_connection import ChatConnector
from folkmoot.web.notifications.email_delivery import MailServer
from folkmoot.web.open_rescue import RescueState
from folkmoot.web.read_marks import Position, build_position
from folkmoot.web.server.address import HallAddress
from folkmoot.web.storage import HallStorage
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import EpochState
from folkmoot_protocol.council.operations.kinds import Request as CouncilRequest
from folkmoot_protocol.ids import Membership

_ZONE_FACT: Final = "hall zone"


class AccessDenied(Exception):
    """Raised if someone requests what they may not see, or what does not exist. The response is the same for both."""

    rule = "stranger"
    """Selects the message that a page's script shows."""


class NotAdministrator(AccessDenied):
    """Raised if someone requests what only an administrator at this computer may do. Signing in would not help."""

    rule = "not-administrator"


class Hall:
    """A node's web server at one address, with its sessions and all its data that is not in a council's log.

    A node can have several addresses, such as `localhost` and a host name for phones, with one `Hall` for each.

    public_address: the address for phones, used in invitations and emails. It can change at run time if a gateway lends
        a new host name.
    storage: the data outside the logs, which all of a node's `Hall` objects share.
    """

    def __init__(
        self,
        local: NodeContext,
        place: HallAddress,
        doors: SignInLinks,
        outside: HallAddress | None = None,
        has: HallStorage | None = None,
    ) -> None:
        self.local: Final = local
        self.service: Final = VisitorView(local.service, reader=ANY_READER)
        """Includes the logs that are here for delegates alone. Content comes from `build_view` or `Visit.service`."""
        self.address: Final = place
        self.public_address = outside or place
        self.room: Final = load_hosted_room(local.config.home)
        """The description of this council by the server that hosts it. None if the council has a computer of its own.
        """
        rescued = self.room.rescue_megabytes if self.room is not None and self.room.rescue else 0
        self.space: Final = (
            None if self.room is None else HostedSpace(local.config.home, local.service.get_content_bytes, rescued)
        )
        self.find_removal_time: Callable[[], int | None] = lambda: None
        """Returns when the server will delete this hosted council if no one uses it until then (ms), or None."""
        self.ask_to_follow: Callable[[bytes, bytes, bytes], Awaitable[tuple[bytes, list[str]] | None]] | None = None
        """In a hosted council, asks the computer to which it moves to fetch a group (`PeerExchange.ask_to_follow`)."""
        self.sign_in_links: Final = doors
        self.sessions: Final = Sessions(place.origin)
        self.storage: Final = has or HallStorage(local.config)
        self.invitation_codes: Final = self.storage.invitation_codes
        self.attempt_limit: Final = self.storage.attempt_limit
        self.new_phones: Final = self.storage.new_phones
        self.key_renewals: Final = self.storage.key_renewals
        self.pending_devices: Final = self.storage.pending_devices
        self.upload_slots: Final = self.storage.upload_slots
        self.search_index: Final = self.storage.search_index
        self.calendar_links: Final = self.storage.calendar_links
        self.mailboxes: Final = self.storage.mailboxes
        self.push_subscriptions: Final = self.storage.push_subscriptions
        self.signature_limiter: Final = self.storage.signature_limiter
        local.service.set_unlisted_keys_finder(self._list_unlisted_keys)
        settings = local.config.settings
        if has is None:
            self.storage.zone = (local.service.load_fact(_ZONE_FACT) or b"").decode()
        if has is None and settings.mail_server:
            self.storage.mail_server = MailServer(settings.mail_server, settings.mail_from)
        self.mail_server: Final = self.storage.mail_server
        self.chat_connector: Final = ChatConnector(settings.chat_servers)
        self.cookies: Final = HallCookies(place, local.clock)
        self._device_cache: dict[bytes, tuple[EpochState, dict[bytes, Membership]]] = {}

    def _list_unlisted_keys(self, council: Council) -> Iterator[UnlistedKeys]:
        yield from (
            UnlistedKeys(phone.membership, phone.device, doubters=phone.doubters, is_computer=phone.is_computer)
            for phone in self.list_new_phones(council)
        )
        yield from (
            UnlistedKeys(renewal.membership, renewal.device, renewal.person)
            for renewal in self.key_renewals.list_waiting(council)
        )

    def build_view(
        self, language: Language, memberships: Sequence[tuple[Council, Membership]], devices: Collection[bytes]
    ) -> VisitorView:
        """Return what the owner of these memberships may read in notifications, calendars and feeds.

        devices: those that entered or know the address.
        """
        reader = self.find_reader(*memberships[0], devices) if memberships else None
        return VisitorView(self.local.service, language, reader=reader)

    def find_reader(self, council: Council, me: Membership, devices: Collection[bytes]) -> bytes | None:
        """Return the person whose borrowed logs these devices of a membership may see, or None.

        A delegate's key sees none, since it stays valid on a phone that she has removed at home.
        """
        member = council.head.members.get(me)
        if member is None or (member.seat is not None and not (devices and member.devices.isdisjoint(devices))):
            return None
        return find_acting_person(council, me, self.service.clock())

    def find_device(self, browser: BrowserRequest) -> bytes | None:
        """Return the public key of the device that is signed in with this browser's session cookie, or None."""
        return self.sessions.find_device(browser.cookies.get(self.cookies.session_name, ""))

    def is_signed_in(self, scope: Scope) -> bool:
        """Return whether a request comes from someone who is signed in."""
        header = b"; ".join(value for name, value in scope.get("headers", ()) if name == b"cookie").decode("latin-1")
        cookies = dict(pair.strip().partition("=")[::2] for pair in header.split(";"))
        return self.sessions.find_device(cookies.get(self.cookies.session_name, "")) is not None

    def can_offer_push(self, browser: BrowserRequest) -> bool:
        """Return whether to offer a browser notifications that arrive while its pages are closed.

        They are not for shared browsers, and do not work with the untrusted certificate of `moot demo --wifi`.
        """
        is_untrusted = self.address.secure and bool(self.local.config.demo_ip)
        return self.can_store_pages(browser) and not is_untrusted

    def can_store_pages(self, browser: BrowserRequest) -> bool:
        """Return whether a browser may store pages for when the web server is offline.

        It may not if several people use it.
        """
        return not self.sessions.is_brief(browser.cookies.get(self.cookies.session_name, ""))

    def find_membership(self, council: Council, device: bytes | None) -> Membership | None:
        """Return the membership for which a device acts in a council now, or None.

        In a group, it is None as soon as a council here has removed the device as lost.
        """
        return None if device is None else self._find_owner(council, device) or self._find_seat(council, device)

    def _find_owner(self, council: Council, device: bytes) -> Membership | None:
        """Return the membership under which a council itself lists a device, or None."""
        if council.id in self.service.own_passes.list_borrowed():
            return None  # Its roll may be out of date, and knows nothing of phones that were lost below.
        head, devices = self._device_cache.get(council.id, (None, {}))
        if head is not council.head:
            devices = {key: membership for membership, member in council.head.members.items() for key in member.devices}
            self._device_cache[council.id] = (council.head, devices)
        if device in devices and is_lost_in_group(self.service.councils, council, device):
            return None
        return None if device not in devices or self._is_withheld(council, device) else devices[device]

    def _is_withheld(self, council: Council, device: bytes) -> bool:
        """Return whether a decision that a restore has lost keeps a device out of a council."""
        service = self.local.service
        homes = service.councils.values() if council.charter.chooses else ()
        removals = service.lost_removals
        return removals.is_withheld(council, device) or any(removals.is_lost(home, device) for home in homes)

    def are_devices_valid(self, council: Council, member: bytes, devices: Collection[bytes]) -> bool:
        """Return whether a member is in a council, and all of these devices still act for them there.

        A calendar address or an email address ends with any device that knew it or entered it.

        devices: empty if they were not recorded. All devices that the council lists for the member count then.
        """
        record = council.head.members.get(Membership(member))
        if record is None:
            return False
        return all(self.find_membership(council, device) == member for device in devices or record.devices)

    def _find_seat(self, council: Council, device: bytes) -> Membership | None:
        """Return the membership of the member council for which a device's owner is the delegate in `council`, or None.

        Delegates sign in the parent council with a separate key, but their session belongs to their own device.
        """
        councils = self.service.councils
        now = self.service.clock()
        for home in councils.values() if council.head.seats else ():
            me = self._find_owner(home, device) if home.head.parents else None
            # A delegate's key opens only the council that lists it, since it stays on a phone that she has lost.
            if me is not None and not _is_seat(home, me):
                for _, parent, seat in list_roles(councils, home, me, now):
                    if parent.id == council.id:
                        return seat
        return None

    def list_device_memberships(self, device: bytes | None) -> list[tuple[Council, Membership]]:
        """List the councils in which a device acts for someone, each with the membership.

        Ordinary councils come first, then subgroups, then parent councils in which the owner is a delegate. Each of
        these parts is sorted by name.
        """
        candidates = [(council, self.find_membership(council, device)) for council in self.service.councils.values()]
        memberships = [(council, me) for council, me in candidates if me is not None]
        return sorted(
            memberships,
            key=lambda pair: (_is_seat(*pair), pair[0].charter.chooses, pair[0].charter.name.casefold(), pair[0].id),
        )

    def list_person_memberships(self, person: bytes) -> list[tuple[Council, Membership]]:
        """List the memberships of a person's key in the councils on this node."""
        return [
            (council, membership)
            for council in self.service.councils.values()
            for membership, member in council.head.members.items()
            if member.person == person
        ]

    def is_device_removed(self, council: Council, device: bytes) -> bool:
        """Return whether a device was removed from a council, and belongs to no member of any council here.

        Its key can never be added to that council again, so its browser has to create a new one.
        """
        is_unused = device in council.head.devices_ever and not self.list_device_memberships(device)
        return is_unused and not self._is_withheld(council, device)  # The administrator may still let it in.

    def is_device_retired(self, device: bytes) -> bool:
        """Return whether a device was removed from any council here, and is in use in none."""
        return any(self.is_device_removed(council, device) for council in self.service.councils.values())

    def list_new_phones(self, council: Council) -> list[NewPhone]:
        """List the new phones that wait until a member of this council confirms them, the oldest first.

        A new phone asks all councils of its owner. If one of them has removed it since, it may have been lost, so the
        others are no longer asked.
        """
        return [phone for phone in self.new_phones.list_waiting(council) if not self.is_device_retired(phone.device)]

    def is_device_locked_out(self, device: bytes) -> bool:
        """Return whether a device was removed from a council, and is neither in use in one nor awaiting admission."""
        councils = self.service.councils.values()
        return self.is_device_retired(device) and not any(
            self._is_awaiting_admission(council, device) for council in councils
        )

    def find_applicant_name(self, device: bytes) -> str | None:
        """Return the name of the person who has asked to join with this device and waits for the members, or None."""
        for council in self.service.councils.values():
            for request, body in _list_open_requests(council).items():
                if body.device == device:
                    return PeopleNames(self.service, council).own_name(request)
        return None

    def find_returning_member(self, device: bytes) -> str | None:
        """Return the name of the member who is waiting for others to confirm `device` as their new phone, or None."""
        for council in self.service.councils.values():
            keys = [(phone.device, phone.membership) for phone in self.list_new_phones(council)]
            keys += [(change.device, change.membership) for change in self.key_renewals.list_undecided(council)]
            for key, membership in keys:
                if key == device:
                    return PeopleNames(self.service, council).person(membership).name
        return None

    def _is_awaiting_admission(self, council: Council, device: bytes) -> bool:
        pending = council.pending()
        requests: list[object] = [
            *_list_open_requests(council).values(),
            *(motion.effect for motion in pending.motions.values()),
        ]
        requests += [*self.list_new_phones(council), *self.key_renewals.list_waiting(council)]
        return any(getattr(request, "device", None) == device for request in requests)

    def end_session(self, browser: BrowserRequest) -> None:
        """End a browser's session."""
        self.sessions.end_session(browser.cookies.get(self.cookies.session_name, ""))

    def find_position(self, council: Council, row: int | None = None) -> Position:
        """Return the position of the last operation that a council has in the database, up to `row` if it is given."""
        rows = self.service.get_rows(council.id)
        index = max(0, (len(rows) if row is None else self.service.count_until_row(council.id, row)) - 1)
        return build_position(rows[index], council.dag.ids[index])

    def find_last_row(self, council: Council, member: Membership) -> int:
        """Return the row of a member's admission or last operation. Adding or removing a phone does not count."""
        admission = council.branch.links[council.head.members[member].since].operation
        for id in reversed(council.dag.ids):
            own = council.membership_of(id) == member and self.service.find_envelope(council.id, id)
            if id == admission or (own and not own.operation.kind.startswith("device.")):
                return self.service.get_rows(council.id)[council.dag.rows[id]]
        return 0

    async def check_proof(self, check: Callable[[], bool]) -> None:
        """Verify a visitor's signature by calling `check`. Raises `AccessDenied` if that returns false.

        Only a few checks run at a time, so that pages stay fast.
        """
        async with self.signature_limiter:
            if not check():
                raise AccessDenied

    def find_browser_invitation(self, browser: BrowserRequest) -> InvitationCode | None:
        """Return the invitation whose code this browser has entered, or None.

        A cookie with a receipt cannot be guessed, so it works however often others at its address have mistyped. One
        without a receipt counts as a guess.
        """
        digits = self.cookies.get_entered_code(browser)
        if not digits:
            return None
        if receipt := self.cookies.get_code_receipt(browser):
            code = self.invitation_codes.find(digits)
            is_proven = code is not None and compare_digest(receipt.encode(), code.receipt.encode())
            return self.find_invitation(digits) if is_proven else None
        address = "" if browser.client is None else browser.client.host
        try:
            self.attempt_limit.check(address, digits)
        except Refused:
            return None
        if (code := self.find_invitation(digits)) is None:
            self.attempt_limit.record_stale_cookie(address, digits)
        return code

    def find_invitation(self, digits: str) -> InvitationCode | None:
        """Look up the numeric code that someone typed to join a council, and return the invitation that it stands for.

        None if the code is unknown or has expired, or if the invitation was withdrawn.
        """
        code = self.invitation_codes.find(digits)
        council = None if code is None else self.service.councils.get(code.council)
        if code is None or council is None:
            return None
        invitation = council.pending().invitations.get(code.invitation)
        return None if invitation is not None and invitation.withdrawn else code

    def check_uses_left(self, code: InvitationCode) -> str | None:
        """Return None if an invitation can be used again, and otherwise an error code such as "ticket-used".

        Pending requests to join count as uses, since a new request could take their place.
        """
        if code.membership:
            return None
        pending = self.service.councils[code.council].pending()
        invitation = pending.invitations.get(code.invitation)
        requested = sum(invitation_id == code.invitation for invitation_id, _, _ in pending.requests.values())
        if invitation is None or invitation.used + requested < invitation.uses:
            return None
        return "ticket-used" if invitation.uses == 1 else "ticket-crowded"

    def find_rescue(self) -> RescueState | None:
        """Return the state of the open rescue, by a time that has certainly passed."""
        return self.storage.rescue.find_state(self.local.clock.get_certain_time())

    def get_language(self, browser: BrowserRequest) -> Language:
        """Return the language in which to show pages to a browser, with the council's time zone.

        A language that the user has chosen takes precedence over the `Accept-Language` header. The pages of a download
        have full dates.
        """
        chosen = self.cookies.get_chosen_language_code(browser)
        loaded = self.load_language(
            chosen if chosen in list_languages() else parse_accept_language(browser.headers.get("accept-language", ""))
        )
        return with_full_dates(loaded) if browser.scope.get("state", {}).get("download") else loaded

    def load_language(self, code: str) -> Language:
        """Return the `Language` for a code such as `de`, which translates texts and formats times.

        It uses the council's time zone.
        """
        zone = self.local.config.settings.hall_zone or self.storage.zone
        return language(code, ZoneInfo(zone) if zone else None)

    def save_time_zone(self, zone: str) -> None:
        """Use a time zone for the pages, unless the settings name one. Unknown names are ignored."""
        if zone in available_timezones():
            self.local.service.save_fact(_ZONE_FACT, zone.encode())
            self.storage.zone = zone


def _list_open_requests(council: Council) -> dict[bytes, CouncilRequest]:
    """Return the pending requests to join a council, by request id.

    Requests from devices that were in the council before are left out, since a device key cannot be added twice.
    """
    pending = council.pending()
    return {id: body for id, (_, _, body) in pending.requests.items() if body.device not in pending.devices_ever}


def _is_seat(council: Council, me: Membership) -> bool:
    """Return whether a membership is held by a member council, and not by a person."""
    return council.head.members[me].seat is not None


HallDependency = NamedDependency[Hall]
"""The web server (`Hall`) that received the request. Every route can ask for it with a parameter called `hall`."""
