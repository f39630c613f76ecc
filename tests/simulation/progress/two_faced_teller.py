"""A lying teller that does an honest teller's tasks, but repeats, alters or omits operations
without knowing their meaning.

Lies that are written by hand contain only what their author thought of.
"""

from collections.abc import Iterable
from dataclasses import replace
from random import Random
from typing import Any, Final

from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from tests.simulation.count.council import pack_casts
from tests.simulation.count.node import Node

__all__ = ["TwoFacedTeller"]

_HABITS: Final = ("true", "several", "altered", "none")
_MAX_LIES: Final = 120


class TwoFacedTeller:
    """The liar on one node. steps: the kinds of operations for each of which it draws one of the `_HABITS`."""

    def __init__(self, node: Node, steps: Iterable[str], chance: Random) -> None:
        self._node = node
        self._chance = chance
        self._lies_left = _MAX_LIES
        self._habits: dict[str, str] = {}
        for step in steps:
            # A liar that neither accepts nor closes is only absent.
            weights = (6, 6, 1, 1) if step in ("teller.accept", "teller.close") else (1, 6, 1, 5)
            self._habits[step] = chance.choices(_HABITS, weights)[0]

    def list_versions(self) -> list[TellerAction]:
        """Return the versions of the next operation that this liar signs, or none if it has nothing to do."""
        action = self._find_honest_action()
        if action is None:
            return []
        habit = self._habits.get(action.kind, "true")
        if habit == "true" or not self._lies_left:
            return [action]
        self._lies_left -= 1
        if habit == "altered":
            self._habits[action.kind] = self._chance.choice(("true", "none"))
            return [self._alter(action)]
        # Asking again gives another shuffle, or the same action.
        others = [self._alter(action), self._alter(action), self._find_honest_action() or action]
        return [action, *self._chance.sample(others, self._chance.choice((1, 2)))]

    def _find_honest_action(self) -> TellerAction | None:
        """Return the teller's next action. It gives up the kinds that the liar omits, and so goes on to later tasks."""
        tasks = self._node.teller

        def is_given_up(action: TellerAction) -> bool:
            return self._habits.get(action.kind) == "none" or TellerTasks._is_repeated_failure(tasks, action)

        tasks._is_repeated_failure = is_given_up
        return self._node.next_deed()

    def _alter(self, action: TellerAction) -> TellerAction:
        """Return an action with one changed attachment or field."""
        if action.parts and self._chance.random() < 0.85:
            parts = list(action.parts)
            index = self._chance.randrange(len(parts))
            parts[index] = self._alter_attachment(parts[index])
            return replace(action, parts=tuple(parts))
        if not action.body:
            return action
        name = self._chance.choice(sorted(action.body))
        return replace(action, body={**action.body, name: self._alter_field(action.body[name], action)})

    def _alter_attachment(self, part: bytes) -> bytes:
        # If a block of 32 bytes is repeated, points and numbers stay well formed.
        repeated = (part[32:64] + part[32:], part[:-32] + part[-64:-32])
        no_votes = pack_casts(self._node.council.charter, [])
        return self._chance.choice((*repeated, *repeated, part[:-1], no_votes))

    def _alter_field(self, value: Any, action: TellerAction) -> Any:
        if isinstance(value, bool):
            return not value
        if isinstance(value, int):
            return max(0, value + self._chance.choice((-1, 1)))
        if isinstance(value, bytes):
            return self._chance.choice((NIL_VALUE, self._chance.randbytes(len(value)), *action.needs[:1]))
        return value[1:] if isinstance(value, list) else value
