"""Let the administrator of a server that hosts councils manage it.

The administrator can close councils, replace the link for starting new ones, and confirm what the program cannot check:
that the clock is right, and that the old server is off after a backup was restored.
"""

from typing import Final

import trio

from folkmoot.engine.context import HostedCouncilStatus
from folkmoot.engine.tellers.clock import Clock
from folkmoot.errors import Refused
from folkmoot.runtime.hosting.deletion_countdown import DeletionCountdown
from folkmoot.runtime.hosting.health import find_backup_problem, find_certificate_problem, find_disk_problem
from folkmoot.runtime.hosting.room_certificate import RoomCertificate
from folkmoot.runtime.hosting.room_registry import BLOCKED_SECONDS, CLOSED_SECONDS, RoomRegistry
from folkmoot.runtime.hosting.rooms import Rooms
from folkmoot.runtime.hosting.start_link import StartLink
from folkmoot.runtime.run import Node
from folkmoot.support.clock_limits import MEMBER_CLOCK_LIFETIME_MS
from folkmoot.support.system.shell import SET_CLOCK
from folkmoot.support.white_space import collapse_spaces

CERTIFICATE_FOLDER: Final = "gate/wildcard"
"""The folder, in the host's data folder, with the TLS certificate for its domain and all names below it."""
_CLOCK_ANSWER_MS: Final = 600_000
"""The longest time, in ms, between showing the clock to an administrator and the confirmation that it is right."""
_CHECK_SECONDS: Final = 60.0
_CONFIRMED_FACT: Final = "host restore confirmed"
_RESTORED_MESSAGE: Final = (
    "This server was restored from a backup. No council opens until its administrator confirms that the old server is "
    "off: moot gate restored"
)
_UNCONFIRMED_DATE_MESSAGE: Final = (
    "No time server has confirmed the date, so expired councils are not deleted. If it is right, type: moot gate clock"
)

_CLOCK_ERROR_MS: Final = 60_000
"""How far the clock may be ahead of the latest time that is known to have passed, in ms, and still count as right."""


def list_expired_rooms(registry: RoomRegistry, clock: Clock) -> list[str]:
    """Return the labels of the closed, blocked or moved councils whose files no longer have to be kept.

    Only time that has certainly passed counts, so that a wrong clock deletes nothing.
    """
    now = clock.get_certain_time() / 1000
    return [label for label, room in registry.by_label.items() if room.state != "open" and room.kept_until < now]


class HostAdministration:
    """The actions and checks for the administrator of a server that hosts councils.

    The methods that change a council take its web address or label (the part of its name before the domain) as `name`,
    and return its new status.
    """

    def __init__(self, node: Node, rooms: Rooms, certificate: RoomCertificate) -> None:
        self._node = node
        self._rooms = rooms
        self._certificate = certificate
        self._served_chain = certificate.chain
        self.most: Final = node.config.settings.rooms
        self._countdown = DeletionCountdown(rooms.registry, node.store, node.clock)
        self._clock_confirmed_at: int | None = None  # The uptime, in ms.
        self._link = StartLink(node.store)
        self.is_start_secret: Final = self._link.matches
        if node.teller.restored_at not in (None, node.store.load_fact(_CONFIRMED_FACT)):
            rooms.paused = _RESTORED_MESSAGE

    async def run(self) -> None:
        """Regularly save the time, apply a renewed certificate and delete expired hosted councils, until cancelled.

        The saved time reveals a clock that is set back. Open councils request their deletion themselves.
        """
        while True:
            self._node.clock.save_time()
            await self._apply_renewed_certificate()
            await self._update_deletion_dates()
            await self._remove_expired()
            await trio.sleep(_CHECK_SECONDS)

    async def _update_deletion_dates(self) -> None:
        for label in self._countdown.advance():
            await self._rooms.end_room(label)  # The pages of a closed council show the date.

    async def _remove_expired(self) -> None:
        """Delete the councils whose time is over. After a restore, which may have undone a reopening, that waits."""
        # Each deletion takes a while, in which another council can be reopened or the clock can be set.
        while not self._rooms.paused:
            expired = list_expired_rooms(self._rooms.registry, self._node.clock)
            label = next(filter(self._countdown.is_over, expired), None)
            if label is None:
                return
            await self._rooms.remove_room(label)

    @property
    def link(self) -> str:
        """The secret URL of the page on which people create a new council on this server."""
        return f"{self._rooms.origin}{self._link.path}"

    def replace_link(self) -> str:
        """Replace the secret URL for creating a council on this server, and return the new one."""
        self._link.replace()
        return self.link

    def find_time_without_jump(self) -> int | None:
        """Return what the clock would show without an unconfirmed jump ahead, or None if there is no such jump."""
        return self._node.clock.find_time_without_jump()

    def is_clock_confirmed(self) -> bool:
        """Return whether the administrator has confirmed the clock recently, and it has not jumped since."""
        at = self._clock_confirmed_at
        is_recent = at is not None and self._node.clock.read_uptime() - at < MEMBER_CLOCK_LIFETIME_MS
        return is_recent and self.is_clock_right()

    def is_clock_right(self) -> bool:
        """Return whether this computer's clock is certainly right.

        Hosted councils are deleted after a time without use, and a wrong clock must not cause that.
        """
        clock = self._node.clock
        return clock.find_doubt() is None and clock.get_certain_time() >= clock() - _CLOCK_ERROR_MS

    def find_problems(self) -> list[str]:
        """Return the hosting server's problems, such as a doubtful clock or a full disk, one sentence for each.

        These are the public ones from `find_alarms`, the councils that they concern, and warnings about an unconfirmed
        date and a shared Unix user.
        """
        reason = self._rooms.shared_user
        shared = (
            [f"All councils run as the same user, so a fault in one could expose the files of the others: {reason}."]
            if reason
            else []
        )
        unconfirmed = [] if self.is_clock_right() else [_UNCONFIRMED_DATE_MESSAGE]
        lost = [
            f"The data of {label} is missing. Stop the node, and type: moot restore FOLDER. To give the council up instead: moot gate close {label} --reason TEXT"
            for label in self._select_open(self._rooms.list_lost())
        ]
        failing = [
            f"{label} keeps failing to start. Look at this server's log, and at the one in {self._node.config.home / 'rooms' / label}."
            for label in self._rooms.list_failing()
        ]
        return [*self.find_alarms(), *lost, *failing, *unconfirmed, *shared]

    def find_alarms(self) -> list[str]:
        """Return the problems to report to an uptime monitor, in sentences that anyone may read.

        The most urgent comes first.
        """
        config = self._node.config
        registry = self._rooms.registry
        now = self._node.clock() / 1000
        late = len(self._rooms.list_overdue())
        doubt = self._node.clock.find_doubt()
        problems: list[str | None] = [
            self._rooms.paused,
            registry.error,
            find_certificate_problem(config.home / CERTIFICATE_FOLDER, now),
        ]
        if doubt is not None:
            problems.append(f"No votes are counted: {doubt}.")
        if disputing := len(self._select_open(self._rooms.list_disputing())):
            problems.append(
                f"The members of {disputing} {'council' if disputing == 1 else 'councils'} do not confirm this server's "
                f"clock, so votes wait or end late. Correct it with '{SET_CLOCK}'. If it is right, type: moot gate clock"
            )
        if lost := len(self._select_open(self._rooms.list_lost())):
            problems.append(f"The data of {lost} {'council' if lost == 1 else 'councils'} is missing.")
        if failing := len(self._rooms.list_failing()):
            problems.append(f"{failing} {'council' if failing == 1 else 'councils'} cannot start.")
        if late:
            problems.append(f"{late} {'council' if late == 1 else 'councils'} did not start in time to count a vote.")
        problems += [find_disk_problem(config.home), find_backup_problem(config, registry, now)]
        return [problem for problem in problems if problem]

    def _select_open(self, labels: list[str]) -> list[str]:
        return [label for label in labels if self._rooms.registry.by_label[label].state == "open"]

    def list_councils(self) -> list[HostedCouncilStatus]:
        """Return each hosted council's address, last use and state (open, closed, blocked, moved), oldest first."""
        return [self._build_status(label) for label in self._rooms.registry.by_label]

    async def close_council(self, name: str, reason: str) -> HostedCouncilStatus:
        """Stop hosting the council `name`, and return its new status.

        For 30 days, its members can still read the reason and download everything. Raise `Refused` while the clock is
        in doubt, since they would be told a wrong date.
        """
        label = self._parse_name(name)
        if (doubt := self._node.clock.find_doubt()) is not None:
            raise Refused("host-clock", f"Nothing was closed, since {doubt}. If it is right, type: moot gate clock")
        self._rooms.registry.close_room(label, _check_reason(reason), self._compute_deadline(CLOSED_SECONDS))
        return await self._restart(label)

    async def block_council(self, name: str, reason: str) -> HostedCouncilStatus:
        """Close a council to everyone, including its members, but keep its files for a time.

        reason: why the council is blocked.
        """
        label = self._parse_name(name)
        self._rooms.registry.block_room(label, _check_reason(reason), self._compute_deadline(BLOCKED_SECONDS))
        return await self._restart(label)

    async def reopen_council(self, name: str) -> HostedCouncilStatus:
        """Open a closed or blocked council again."""
        label = self._parse_name(name)
        self._rooms.registry.reopen_room(label)
        return await self._restart(label)

    async def allow_move(self, name: str, invitation: str) -> HostedCouncilStatus:
        """Let a council move to a computer of the group's own.

        invitation: lets that computer receive phones' connections through this server's gateway.
        """
        label = self._parse_name(name)
        self._rooms.registry.allow_move(label, invitation)
        return await self._restart(label)

    async def confirm_move(self, name: str) -> HostedCouncilStatus:
        """Record that a hosted council has moved to its group's own computer, and return the council's status.

        The administrator needs this after restoring the server from a backup that was made before the move.

        name: the council's web address or subdomain.
        """
        label = self._parse_name(name)
        self._rooms.registry.record_move(label)
        return await self._restart(label)

    def confirm_restored(self) -> None:
        """Open the councils of a restored server, after its administrator has confirmed that the old server is off."""
        self._node.store.save_fact(_CONFIRMED_FACT, self._node.teller.restored_at)
        self._rooms.resume()

    async def answer_restore(self, name: str, answer: str) -> None:
        """Give a restored council the administrator's answer, as for `settle_hosted_restore`."""
        await self._rooms.answer_restore(self._parse_name(name), answer)

    async def confirm_clock(self, shown: int) -> None:
        """Accept the clock as right, since the administrator has confirmed it. Hosted councils then count votes again.

        Raises `Refused` if the confirmation took too long.

        shown: the time that was shown to the administrator, in ms since 1970.
        """
        if abs(self._node.clock() - shown) > _CLOCK_ANSWER_MS:
            raise Refused(
                "host-clock",
                "You took too long to confirm, and the time shown may be out of date. Type the command again.",
            )
        self._node.clock.accept_time()
        self._clock_confirmed_at = self._node.clock.read_uptime()
        await self._update_deletion_dates()
        for label in self._rooms.awake:  # The other councils get the host's time when they start.
            await self._rooms.end_room(label)
        for label in self._rooms.list_disputing():
            self._rooms.wake_soon(label)

    async def _apply_renewed_certificate(self) -> None:
        """Restart the running councils if there is a new certificate, since they get it only when they start."""
        self._certificate.refresh()
        if self._certificate.chain == self._served_chain:
            return
        self._served_chain = self._certificate.chain
        for label in self._rooms.awake:
            await self._rooms.end_room(label)
            self._rooms.wake_soon(label)

    async def _restart(self, label: str) -> HostedCouncilStatus:
        """End a hosted council's process, so that it starts again with its changed settings. Return its status.

        label: the council's subdomain.
        """
        await self._rooms.end_room(label)
        self._rooms.wake_soon(label)
        return self._build_status(label)

    def _compute_deadline(self, seconds: int) -> int:
        return self._node.clock.get_latest_time() // 1000 + seconds

    def _parse_name(self, name: str) -> str:
        """Return the label (subdomain) of a hosted council from its web address, or from a part of that address.

        Raise `Refused` if the council is being deleted, since no change could stop that.
        """
        label = name.strip().lower().removeprefix("https://").partition("/")[0].partition(".")[0]
        if self._rooms.is_being_removed(label):
            raise Refused("gate-room", f"{label} is just being deleted. To get it back, restore a backup.")
        return label

    def _build_status(self, label: str) -> HostedCouncilStatus:
        room = self._rooms.registry.by_label[label]
        return HostedCouncilStatus(
            address=self._rooms.get_address(label),
            since=1000 * room.since,
            used=1000 * room.used,
            people=room.people,
            awake=label in self._rooms.awake,
            state=room.state,
            reason=room.blocked or room.closed,
            until=1000 * room.closed_until or None,
        )


def _check_reason(text: str) -> str:
    reason = collapse_spaces(text)
    if not reason:
        raise Refused("host-reason", "Give a reason. It is shown to the members of a closed council.")
    return reason
