"""A buffered TCP socket, over which libp2p runs the Noise encryption."""

import trio
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.io.trio import TrioTCPStream

from folkmoot.support.forks import withhold_socket

_READ_SIZE = 256 * 1024  # bytes that are read from the socket at once


class BufferedSocket(TrioTCPStream):
    """A connected socket with a read buffer, for one reading task at a time.

    In libp2p each read takes a lock, for which Trio goes through all its tasks, and each Noise message is read in two
    or more pieces. That took more time than the encryption.
    """

    def __init__(self, stream: trio.SocketStream) -> None:
        super().__init__(stream)
        withhold_socket(stream.socket)
        self._read = b""
        self._at = 0

    async def read(self, n: int | None = None) -> bytes:
        """Return between one and `n` bytes, or no bytes at the end of the connection."""
        if self._at == len(self._read):
            try:
                self._read = await self.stream.receive_some(_READ_SIZE)
                self._at = 0
            except trio.BrokenResourceError as error:
                raise ConnectionClosedError("The connection broke.", transport="tcp") from error
            except trio.ClosedResourceError:
                return b""
        end = len(self._read) if n is None else min(self._at + n, len(self._read))
        piece = self._read[self._at : end]
        self._at = end
        if end == len(self._read):
            self._read = b""  # Free the buffer, since the connection may now be idle for a long time.
            self._at = 0
        return piece

    async def write(self, data: bytes) -> None:
        """Send all of `data`. If other tasks are writing, wait for them first."""
        await acquire_lock(self.write_lock)
        try:
            await self.stream.send_all(data)
        except trio.BrokenResourceError as error:
            raise ConnectionClosedError("The connection broke.", transport="tcp") from error
        except trio.ClosedResourceError:
            return
        finally:
            self.write_lock.release()


async def acquire_lock(lock: trio.Lock) -> None:
    """Acquire a lock. If it is free, as it usually is, do so without letting Trio run other tasks first."""
    try:
        lock.acquire_nowait()
    except trio.WouldBlock:
        await lock.acquire()
