"""A teller that confirms votes, and then tries to keep them out of the count."""

from dataclasses import replace

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from tests.support.councils.council_replicas import Computer


class OmittingLiar:
    """Lists nothing in its close, and proposes the closes without that of the teller with the key `avoided`."""

    def __init__(self, computer: Computer, ballot: bytes, avoided: bytes) -> None:
        self._tasks = computer.duty
        self._ballot = computer.council.ballot_box.ballots[ballot]
        self._avoided = avoided

    @property
    def wake(self) -> int | None:
        return self._tasks.wake

    def poll(self, now: int) -> TellerAction | None:
        action = self._tasks.poll(now)
        if action is None:
            return None
        if action.kind == "teller.close":
            return replace(action, parts=(encode([[] for _ in decode(action.parts[0], 1 << 20)]),))
        if action.kind == "teller.propose" and action.body["of"] == self._ballot.id:
            kept = [id for id in action.body["closes"] if self._ballot.current.closes[id].teller != self._avoided]
            if len(kept) >= self._ballot.profile.q:
                return replace(action, body=action.body | {"closes": kept})
        return action
