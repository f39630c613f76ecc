"""This computer's clock, and checks that show when not to trust it.

A small computer without a battery starts in the past, and a clock can be set wrong by hours. That does not matter to
the log: times in it are shown, but never trusted. It matters to a teller, whose clock decides whether a vote is on time
or too late. So a teller waits while its clock is behind a time that it has already seen, or has jumped ahead, and no
time server confirms it.

A date that is far ahead at a start may be right, because the computer was off, or wrong. So the clock is trusted, but
not yet for deleting anything, and a person may set it back without having to confirm that.
"""

import ctypes
import logging
import struct
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Final

from folkmoot.engine.storage.store import Store
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.support.system import IS_WINDOWS, read_steady_clock, read_wall_clock
from folkmoot.support.system.shell import SET_CLOCK
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

log = logging.getLogger("folkmoot.clock")

DOUBT_PREFIX: Final = "this computer's clock"
"""The beginning of every message which says that the clock seems to be wrong."""
_CLOCK_FACT: Final = "clock"
_MAX_BACKWARD_MS: Final = 2 * 60_000  # A time server sets a clock back by less than this.
_MAX_FORWARD_MS: Final = 10 * 60_000
_SAVE_INTERVAL_MS: Final = 60_000
_RUNNING_FACT: Final = "clock running"
_RUNNING_INTERVAL_MS: Final = HOUR_MS
"""Far below the day after which a teller counts as having been away, and rare enough to spare a memory card."""
_LEAP_FACT: Final = "clock-leap"
"""The name under which the database stores that the clock was far ahead when the node started.

The value has two times in ms since 1970: the latest one before that start, and the one that the clock showed then.
"""
_GAP_FACT: Final = "clock-gap"
"""Like `_LEAP_FACT`, but it stays until someone confirms the date, since a vote can end weeks later."""
_MIN_JUMP_MS: Final = 2_000  # Time servers move a clock by far less between two checks.
_UNSYNCED_ERROR_US: Final = 16_000_000
"""The error of the clock, in microseconds, that the kernel assumes after hours without a time server (NTP_PHASE_LIMIT).

The return value of adjtimex(2) is of no use: on computers that also run Windows, whose hardware clock has local time,
it is `TIME_ERROR` under every time server.
"""
_NTPD_INITIAL_ERROR_US: Final = 16
"""The maximum and the estimated error that NTPsec sets at its start, before it has reached any server."""
_ERROR_GROWTH_US: Final = 500  # The kernel adds this to the maximum error in each second.
_ERROR_FIELDS: Final = struct.Struct("@I2lll")  # The beginning of struct timex, up to `maxerror` and `esterror`.
_TIMEX_BUFFER_BYTES: Final = 256  # struct timex has 208 bytes.


def is_clock_synchronised() -> bool | None:
    """Return whether a time server keeps the clock right, according to the kernel, or None if it cannot be asked."""
    adjtimex = None if IS_WINDOWS else getattr(ctypes.CDLL(None), "adjtimex", None)
    if adjtimex is None:
        return None
    timex = ctypes.create_string_buffer(_TIMEX_BUFFER_BYTES)  # A zeroed struct only reads, and sets nothing.
    if adjtimex(timex) < 0:
        return None
    *_, max_error, estimated_error = _ERROR_FIELDS.unpack_from(timex)
    is_initial = estimated_error == max_error % _ERROR_GROWTH_US == _NTPD_INITIAL_ERROR_US
    return max_error < _UNSYNCED_ERROR_US and not is_initial


class Clock:
    """This computer's clock, with checks that detect when it is wrong. Call it to get the time in ms since 1970.

    store: the database, which keeps the latest time that the clock has shown.
    now, steady_clock, is_synchronised: functions that read the wall clock, the uptime, and whether a time server sets
        the clock. Tests pass their own.
    is_host: whether this computer hosts councils. It deletes them by their age, so a date that is far ahead at a start
        stays uncertain until a time server or a person confirms it.
    is_simulated: whether the program that runs the node has chosen the time, so that real clocks say nothing about it.
    """

    def __init__(
        self,
        store: Store,
        now: Callable[[], int] = read_wall_clock,
        steady_clock: Callable[[], int] = read_steady_clock,
        is_synchronised: Callable[[], bool | None] = is_clock_synchronised,
        *,
        saves: bool = True,
        is_host: bool = False,
        is_simulated: bool = False,
    ) -> None:
        self.is_simulated = is_simulated
        self._store = store
        self._is_host = is_host
        self._saves = saves
        """Whether the time is saved. If not, the next start counts this run as time for which the node was off."""
        self._now = now
        self._steady_clock = steady_clock
        self._is_synchronised = is_synchronised
        self._latest = int(store.load_fact(_CLOCK_FACT) or b"0")
        self._running = int(store.load_fact(_RUNNING_FACT) or b"0")
        last_on = max(self._latest, min(self._running, now()))
        self.downtime = now() - last_on if self._latest else 0
        """The time for which the node was off before this start, in ms. Negative if the clock has gone back since."""
        before, since = (int(time) for time in (store.load_fact(_LEAP_FACT) or b"0 0").split())
        self._leap = (before, since) if since else None
        if self._latest and self.downtime > DAY_MS and not (is_host and self._leap):
            self._save_leap((self._latest, now()))
        gap = [int(time) for time in (store.load_fact(_GAP_FACT) or b"").split()]
        self._gap = (gap[0], gap[1]) if gap else None
        if self._latest and self.downtime > DAY_MS:
            self._gap = (last_on, now())
            store.save_fact(_GAP_FACT, b"%d %d" % self._gap)
        self._offset = self._last_offset = self._first_offset = now() - steady_clock()
        if (doubt := self.find_doubt()) is not None:
            log.warning("%s.", doubt)
        self.save_time()

    def __call__(self) -> int:
        return self._now()

    def read_uptime(self) -> int:
        """Return the time, in ms, of a clock that cannot be set, and that runs on while the computer sleeps."""
        return self._steady_clock()

    def has_leapt(self) -> bool:
        """Return whether the clock has jumped since the last call.

        That happens if it was set, or if this machine was reset to an earlier state.
        """
        offset = self._now() - self._steady_clock()
        previous = self._last_offset
        self._last_offset = offset
        return abs(offset - previous) > _MIN_JUMP_MS

    def correct_time(self, at: int) -> int:
        """Shift the node's start time by as much as the computer's clock has been set forward or back since then.

        Return the shifted time. Changes of up to two seconds are ignored.

        at: a time that was read when this `Clock` was created, in ms since 1970.
        """
        shift = self._now() - self._steady_clock() - self._first_offset
        return at + shift if abs(shift) > _MIN_JUMP_MS else at

    def is_synchronised(self) -> bool:
        """Return whether a time server keeps the clock right."""
        return bool(self._is_synchronised())

    def get_certain_time(self) -> int:
        """Return a time, in ms since 1970, that has certainly passed. Use it for actions that cannot be undone.

        It is the current time, with two exceptions that end when a time server or a person confirms the clock:
        - If the clock jumped ahead while the node was running, the jump is left out.
        - If the clock was far ahead at a start less than a day ago, it is the latest time before that start. On a
          host, this does not end after a day.
        """
        now = self._now() if self.find_doubt() is None else min(self._now(), self._steady_clock() + self._offset)
        if self._leap is not None and self.is_synchronised():
            self._save_leap(None)
        return now if self._leap is None else min(now, self._leap[0])

    def find_unconfirmed_gap(self) -> tuple[int, int] | None:
        """Return from when to when the node seems to have been off for over a day, in ms since 1970.

        None if the date needs no more confirmation, or if the system does not tell whether it has a time server.
        """
        if self._gap is None:
            return None
        was_set_back = self._now() < self._gap[1] - _MAX_BACKWARD_MS
        if was_set_back or self.is_simulated or self._is_synchronised() is not False:
            self.confirm_gap()
        return self._gap

    def confirm_gap(self) -> None:
        """Record that the node really was off for as long as it seems, so far as the ends of votes are concerned."""
        if self._gap is not None:
            self._gap = None
            self._store.save_fact(_GAP_FACT, None)

    def get_latest_time(self) -> int:
        """Return the current time, or a later one that was trusted before the clock went back, in ms since 1970."""
        self._review_leap()
        return max(self._now(), self._latest)

    def _review_leap(self) -> None:
        """Forget that the clock was far ahead when the node started, if there is no more reason to doubt the date.

        That is so once the clock has run on for a day (except on a host), or has been set back to a time between the
        node's previous run and that start.
        """
        if self._leap is None:
            return
        now = self._now()
        (before, since) = self._leap
        if now >= since + DAY_MS and not self._is_host:
            self._save_leap(None)
        elif before - _MAX_BACKWARD_MS <= now < since - _MAX_BACKWARD_MS:
            self._save_leap(None)
            self._save_trusted_time(now)

    def _save_leap(self, leap: tuple[int, int] | None) -> None:
        self._leap = leap
        self._store.save_fact(_LEAP_FACT, None if leap is None else b"%d %d" % leap)

    def find_doubt(self) -> str | None:
        """Return a sentence which says why the clock cannot be trusted now, or None if it can."""
        self._review_leap()
        anomaly = self._find_anomaly()
        if anomaly is None or not self.is_synchronised():
            return anomaly
        self._save_trusted_time(self._now())  # Record the time now, since the time server may become unreachable.
        return None

    def _find_anomaly(self) -> str | None:
        """Return a sentence which says how far the clock went back or jumped ahead, or None if it did neither."""
        now = self._now()
        if now < self._latest - _MAX_BACKWARD_MS:
            return (
                f"{DOUBT_PREFIX} went back from {_format_time(self._latest)} to {_format_time(now)}; "
                f"correct it with '{SET_CLOCK}'"
            )
        leap = now - self._steady_clock() - self._offset
        if leap > _MAX_FORWARD_MS:
            return (
                f"{DOUBT_PREFIX} jumped ahead by {format_duration(leap / 1000)} to {_format_time(now)}, and no time server has confirmed this; "
                f"correct it with '{SET_CLOCK}'"
            )
        return None

    def note_running(self) -> None:
        """Save the time now and then, so that quiet days before a crash do not count as `downtime`.

        It is kept apart from that of `save_time`. A computer without a clock battery restarts up to an hour behind,
        and would then stop counting.
        """
        now = self._now()
        if self._saves and abs(now - self._running) > _RUNNING_INTERVAL_MS and self.find_doubt() is None:
            self._running = now
            self._store.save_fact(_RUNNING_FACT, b"%d" % now)

    def save_time(self) -> None:
        """Save the current time in the database, so that a clock that goes back is noticed even after a restart.

        Do nothing if the clock seems to be wrong, or if the saved time is less than a minute old.
        """
        now = self._now()
        if not self._saves:
            return
        if not self._latest - _MAX_BACKWARD_MS <= now <= self._latest + _SAVE_INTERVAL_MS and self.find_doubt() is None:
            self._save_trusted_time(now)

    def find_time_without_jump(self) -> int | None:
        """Return what the clock would show without an unconfirmed jump ahead, or None if there is no such jump."""
        expected = self._steady_clock() + self._offset
        has_jumped = self._now() - expected > _MAX_FORWARD_MS
        return expected if has_jumped and self.find_doubt() is not None else None

    def note_jump(self, time_without_jump: int) -> None:
        """Doubt the clock as if this process had seen the jump that another one on this computer reports."""
        self._save_trusted_time(time_without_jump)

    def accept_time(self) -> None:
        """Treat the computer's clock as correct despite earlier jumps, because a person has confirmed the time."""
        self._save_leap(None)
        self.confirm_gap()
        if self.find_doubt() is not None:
            self._save_trusted_time(self._now())

    def _save_trusted_time(self, now: int) -> None:
        self._latest = now
        self._offset = now - self._steady_clock()
        self._store.save_fact(_CLOCK_FACT, b"%d" % now)


def _format_time(ms: int) -> str:
    return datetime.fromtimestamp(ms / 1000, UTC).astimezone().strftime("%Y-%m-%d %H:%M")
