"""The intervals after which a node contacts other nodes again."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class RetryIntervals:
    """The times, in seconds, after which a node contacts others again.

    every: the interval between regular rounds of syncs (see `Syncer`).
    courtesy: how long the node with the greater key waits for the other one to start a sync.
    again: the delay before retrying a peer that was busy.
    ask, ask_most: the interval for asking whether a request to join was granted. It grows from `ask` to `ask_most`
        while nothing changes.
    carry: how long a node waits for each other node that could write the same decision into another council's log.
    recall, recall_most: how long a teller waits at most, after a start, for other nodes to send what it signed last;
        `recall` after a normal stop, `recall_most` after any other.
    visit: the interval between syncs with a random member to whose node there is no lasting connection.
    """

    every: float = 30.0
    courtesy: float = 2.0
    again: float = 3.0
    ask: float = 0.5
    ask_most: float = 300.0
    carry: float = 0.5
    recall: float = 5.0
    recall_most: float = 600.0
    visit: float = 3600.0
