"""Run our Negentropy, a protocol that finds the differences of two sets, behind the line protocol of the reference
project's own test harnesses.

Its `test/test.pl` drives any two implementations against each other through it, byte for byte:

    item,<timestamp>,<id in hex>   add an item
    seal                           no more items
    initiate                       answers msg,<hex>
    msg,<hex>                      answers have,<hex> and need,<hex> for each id, then msg,<hex> or done

The side that receives `initiate` is the initiator. FRAMESIZELIMIT in the environment limits the messages that are sent,
in bytes. An error ends the process with exit code 1.
"""

import os
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

if __name__ == "__main__":
    # The script can be started from any folder and still imports this checkout.
    sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from folkmoot_protocol.errors import FolkmootError, Misuse
from folkmoot_protocol.log.reconciliation import Reconciliation
from folkmoot_protocol.log.sorted_items import SortedItems

__all__ = ["answer_commands"]

_ANY_SIZE = 1 << 62  # the harness trusts the program that starts it


def answer_commands(lines: Iterable[bytes], frame_limit: int) -> Iterator[list[str]]:
    """Yield the words of each line that our Negentropy answers to the commands in `lines`.

    frame_limit: the largest message to send, in bytes. Raises `ValueError` or `FolkmootError` for a violation of the
    protocol.
    """
    pairs: list[tuple[int, bytes]] = []
    items: SortedItems | None = None
    side: Reconciliation | None = None
    for line in lines:
        command, *fields = line.decode("ascii").strip().split(",")
        if command == "item" and items is None:
            timestamp, id = fields
            pairs.append((int(timestamp), bytes.fromhex(id)))
        elif command == "seal" and items is None:
            items = SortedItems(pairs)
            if len(items) != len(pairs):
                raise Misuse("duplicate item inserted")
            pairs.clear()
        elif command == "initiate" and items is not None and side is None:
            side = Reconciliation(items, True, frame_limit, _ANY_SIZE)
            yield ["msg," + _encode_within_limit(side.initiate(), frame_limit)]
        elif command == "msg" and items is not None:
            if side is None:
                side = Reconciliation(items, False, frame_limit, _ANY_SIZE)
            step = side.receive(bytes.fromhex("".join(fields)))
            differences = ["have," + id.hex() for id in step.have] + ["need," + id.hex() for id in step.need]
            yield [
                *differences,
                "done" if step.reply is None else "msg," + _encode_within_limit(step.reply, frame_limit),
            ]
        elif command:
            raise Misuse(f"{command!r} is no command, or not now")


def _encode_within_limit(message: bytes, frame_limit: int) -> str:
    if frame_limit and len(message) > frame_limit:
        raise Misuse(f"frame limit exceeded: {len(message)} > {frame_limit}")
    return message.hex()


def main() -> int:
    """Answer the commands on standard input for our Negentropy until the input ends; return the exit code."""
    try:
        for lines in answer_commands(sys.stdin.buffer, int(os.environ.get("FRAMESIZELIMIT") or 0)):
            sys.stdout.write("\n".join(lines) + "\n")
            sys.stdout.flush()
    except (FolkmootError, ValueError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
