# This script replaces `moot` and the Python that would run it. It forwards the command to the preloaded process.
import _signal
import _socket
import marshal
import posix
import sys

words = sys.argv[1:]
if sys.argv[0].endswith("python"):
    if words[:3] not in (["-P", "-m", "cli"], ["-P", "-m", "folkmoot"]):
        posix.execv("PYTHON", ["PYTHON", *words])
    words = words[3:]
files = [int(name) for name in posix.listdir("/proc/self/fd")]
place = _socket.socket(_socket.AF_UNIX, _socket.SOCK_STREAM)
files = [file for file in files if file != place.fileno() and file < 100]  # Skip the one that listdir used.
place.connect("PLACE/socket")
asked = marshal.dumps((words, posix.getcwd(), dict(posix.environ), files))
numbers = b"".join(file.to_bytes(4, sys.byteorder) for file in files)
place.sendmsg([len(asked).to_bytes(4, "big")], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, numbers)])
while asked:
    asked = asked[place.send(asked) :]
# Forward SIGTERM, so that the command shuts down as usual.
_signal.signal(_signal.SIGTERM, lambda number, _: place.send(bytes([number])))
ended = place.recv(1)
code = ended[0] if ended else 1
if code > 128:  # The command was killed by a signal, which the parent process must see.
    posix.kill(posix.getpid(), code - 128)
posix._exit(code)
