"""A program for Windows that writes comments as Ana until her node ends. Its argument is the data folder.

It prints the id of each comment that the node has acknowledged. Once its input is closed, it prints one more line, with
the ids of all operations on the disk.
"""

import itertools
import sys
from pathlib import Path

from folkmoot.client.signer import AttachmentList
from folkmoot.errors import Refused
from folkmoot_protocol.council.operations.kinds import Comment
from folkmoot_protocol.ids import parse_operation_id
from tests.network.killed_nodes import read_stored_ids, signer_of
from tests.support.nodes.homes import Home


def main() -> None:
    home = Home(Path(sys.argv[1]))
    signer = signer_of(home, "ana")
    council = signer.council.council
    try:
        for number in itertools.count():
            attached = AttachmentList.empty()
            body = Comment(parse_operation_id(council), attached.add(f"Comment {number}"))
            print(signer.sign_body("comment.write", body, attached, [council]), flush=True)  # noqa: T201  # a command
    except Refused as refused:
        # A lock can outlast its process. Wine can miss the end of a connection, and the request then times out.
        if refused.rule not in ("node-stopped", "no-node", "node-starting", "node-silent"):
            raise
    sys.stdin.read()
    print(*read_stored_ids(home))  # noqa: T201  # a command


if __name__ == "__main__":
    main()
