"""Simulated phones that keep a page open. They do what browsers do, without drawing."""

import http.client
import socket
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from typing import NamedTuple

from tests.pages.halls import RunningHall
from tests.pages.raw_requests import open_connection, send_request

__all__ = ["Follower", "View", "follow"]


class View(NamedTuple):
    """A page that a phone has loaded. The times are those of `time.perf_counter`."""

    started: float
    ended: float
    html: bytes


class Follower(threading.Thread):
    """A phone that fetches its page each time that the server reports a change."""

    def __init__(self, hall: RunningHall, cookie: str, page: str, events: str) -> None:
        super().__init__()
        self._hall, self._cookie, self._page = hall, cookie, page
        self._connection = open_connection(hall)
        self._connection.request("GET", events, headers={"host": hall.url.partition("://")[2], "cookie": cookie})
        self._connection.sock.settimeout(None)  # The stream is silent while the page waits for its turn.
        self._socket = self._connection.sock.dup()
        self._stream = self._connection.getresponse()
        assert self._stream.readline().startswith(b"event: ready"), self._stream.status
        self._loaded = threading.Condition()
        self.views: list[View] = []
        self.fault: Exception | None = None
        """What ended its updates, if anything did."""

    def run(self) -> None:
        """Fetch the page after each change, until the stream ends."""
        try:
            for line in self._stream:
                if line.startswith(b"event: changed"):
                    self.fetch_page()
        except (OSError, http.client.HTTPException, AssertionError) as fault:
            self.fault = fault

    def fetch_page(self) -> View:
        """Load the page now, as a phone also does after a press."""
        started = time.perf_counter()
        response = send_request(self._hall, "GET", self._page, cookie=self._cookie)
        assert response.status == 200, response.status
        view = View(started, time.perf_counter(), response.said)
        with self._loaded:
            self.views.append(view)
            self._loaded.notify_all()
        return view

    def wait_for(self, text: bytes) -> View:
        """Return the first view that contains `text`, once there is one."""
        return self._wait_for_view(lambda view: text in view.html)

    def wait_until_after(self, moment: float) -> View:
        """Return the first view that was served after a time of `time.perf_counter`, once there is one."""
        return self._wait_for_view(lambda view: view.ended > moment)

    def _wait_for_view(self, is_wanted: Callable[[View], bool]) -> View:
        with self._loaded:
            view = self._loaded.wait_for(lambda: next(filter(is_wanted, self.views), None), 300)
        assert view is not None, self.fault
        return view

    def close(self) -> None:
        """Leave the page."""
        with closing(self._socket), closing(self._connection), closing(self._stream):
            self._socket.shutdown(socket.SHUT_RD)
            self.join()


@contextmanager
def follow(hall: RunningHall, cookies: Sequence[str], page: str, events: str) -> Iterator[list[Follower]]:
    """Keep `page` open during the block, on one phone for each session cookie.

    page, events: the paths of the page and of its stream.
    """
    followers = []
    try:
        for cookie in cookies:
            follower = Follower(hall, cookie, page, events)
            follower.start()
            followers.append(follower)
        yield followers
    finally:
        for follower in followers:
            follower.close()
