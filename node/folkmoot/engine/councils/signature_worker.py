"""Verify signatures in a separate process, which has no access to councils, disk or network.

It reads jobs from its standard input until that ends, and writes one byte for each signature to its standard output, in
order: 1 if it is valid. A job has the arguments of `verify_many`, encoded with `marshal`, after four bytes of length,
most significant first. Both sides run the same Python. The program loads little else, so it starts quickly.
"""

import gc
import marshal
import signal
import sys
from typing import BinaryIO, Final

from folkmoot_protocol.ed25519 import verify_many

_LENGTH_BYTES: Final = 4


def encode_job(domain: bytes, signatures: list[tuple[bytes, bytes, bytes]]) -> bytes:
    """Encode a batch of signatures (a job) for the standard input of the process that verifies them.

    domain: a prefix of all signed messages.
    signatures: (public key, message, signature) for each signature to verify.
    """
    data = marshal.dumps((domain, signatures))
    return len(data).to_bytes(_LENGTH_BYTES, "big") + data


def _process_jobs(jobs: BinaryIO, answers: BinaryIO) -> None:
    while len(head := jobs.read(_LENGTH_BYTES)) == _LENGTH_BYTES:
        answers.write(bytes(verify_many(*marshal.loads(jobs.read(int.from_bytes(head, "big"))))))
        answers.flush()


def main() -> None:
    """Verify the signatures on standard input until it ends, and write one byte for each: 1 if valid, otherwise 0."""
    # Ctrl-C in the terminal is for the node, which closes our input when it has stopped.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    gc.disable()  # This process creates no reference cycles.
    _process_jobs(sys.stdin.buffer, sys.stdout.buffer)
