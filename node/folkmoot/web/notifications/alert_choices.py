"""Read and change how the member who visits a page is alerted to messages, on this phone and by email."""

from collections.abc import Sequence
from typing import Final, Literal, NamedTuple

from msgspec.structs import replace

from folkmoot.views.queries.discussion.discussion_news import list_written
from folkmoot.views.queries.discussion.discussions import find_discussion
from folkmoot.web.delegate_roles import find_home_visit
from folkmoot.web.notifications.alert_state import AlertSettings
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import find_mail_alert
from folkmoot.web.notifications.push_messages import find_push_alert
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import parse_operation_id

Channel = Literal["phone", "mail"]
_MAX_TOPICS: Final = 500


class AlertChoices(NamedTuple):
    """The choices of one visitor. Nothing is stored for someone who gets neither notifications nor emails."""

    visit: Visit

    def _find_mailbox(self) -> tuple[bytes, Mailbox] | None:
        own = find_home_visit(self.visit)
        box = own.hall.mailboxes.find_mailbox(own.me)
        if box is None or not box.address or box.digits or own.hall.mail_server is None:
            return None
        return (own.me, box) if own.hall.are_devices_valid(own.council, own.me, box.devices) else None

    def list_settings(self) -> dict[Channel, AlertSettings]:
        """Return the settings of each channel that is turned on, the phone first."""
        settings = dict[Channel, AlertSettings]()
        if (subscription := self.visit.hall.push_subscriptions.find_subscription(self.visit.device)) is not None:
            settings["phone"] = subscription.settings
        if (mailbox := self._find_mailbox()) is not None:
            settings["mail"] = mailbox[1].settings
        return settings

    def save(self, channel: Channel, **changes: object) -> None:
        """Change fields of a channel's `AlertSettings`. Earlier messages cause no alert because of this."""
        hall = self.visit.hall
        device = self.visit.device
        if channel == "phone" and (phone := hall.push_subscriptions.find_subscription(device)) is not None:
            alert = find_push_alert(hall, device, phone)
            progress = phone.progress if alert.find_time() else alert.build_progress()
            hall.push_subscriptions.update(device, settings=replace(phone.settings, **changes), progress=progress)
        elif channel == "mail" and (mailbox := self._find_mailbox()) is not None:
            member, box = mailbox
            alert = find_mail_alert(hall, member, box)
            progress = box.progress if alert.find_time() else alert.build_progress()
            hall.mailboxes.update(member, box.address, settings=replace(box.settings, **changes), progress=progress)

    def save_muted(self, suffixes: Sequence[str]) -> None:
        """Store whom this browser mutes: for its notifications, and for emails to an address that was entered on it."""
        mailbox = self._find_mailbox()
        is_own = mailbox is not None and mailbox[1].devices in ((), (self.visit.device,))
        for channel, settings in self.list_settings().items():
            if settings.muted != tuple(suffixes) and (channel == "phone" or is_own):
                self.save(channel, muted=tuple(suffixes))

    def _find_topic(self, id: str) -> bytes:
        return find_discussion(self.visit.council, parse_operation_id(id))

    def save_topic(self, id: str, is_followed: bool) -> None:
        """Follow or silence the topic of an operation. The oldest choices are dropped if there are too many."""
        topic = self._find_topic(id)
        for channel, settings in self.list_settings().items():
            others = [choice for choice in settings.topics.items() if choice[0] != topic]
            self.save(channel, topics=dict([*others, (topic, is_followed)][-_MAX_TOPICS:]))

    def is_followed(self, id: str) -> bool | None:
        """Return True if the visitor follows the topic of an operation, False if they silenced it,
        and otherwise None.
        """
        topic = self._find_topic(id)
        settings = next(iter(self.list_settings().values()), None)
        if settings is None:
            return None
        return settings.topics.get(topic, bool(list_written(self.visit.council, self.visit.me, topic)) or None)

    @property
    def can_subscribe(self) -> bool:
        """True if this browser is offered push notifications."""
        return self.visit.hall.can_offer_push(self.visit.browser)
