"""Keep a node's lock, ports and connections from forked processes, which would hold them after it has stopped."""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol
from weakref import WeakSet


class _Socket(Protocol):
    def fileno(self) -> int: ...


_sockets: WeakSet[_Socket] = WeakSet()
_descriptors: set[int] = set()


def withhold_socket(socket: _Socket) -> None:
    """Keep a socket from all processes that are forked while it is open."""
    _sockets.add(socket)


@contextmanager
def withhold_descriptor(descriptor: int) -> Iterator[None]:
    """Keep an open file, and its lock, from all processes that are forked until the context ends."""
    _descriptors.add(descriptor)
    try:
        yield
    finally:
        _descriptors.discard(descriptor)


def _release_in_child() -> None:
    for descriptor in {*_descriptors, *(socket.fileno() for socket in _sockets)} - {-1}:
        # The number stays in use, because its owner may still close it.
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), descriptor, inheritable=False)
    _sockets.clear()
    _descriptors.clear()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_release_in_child)
