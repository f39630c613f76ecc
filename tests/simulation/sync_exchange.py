"""Simulate a conversation in which two nodes compare their logs. Every frame is encoded, sent and decoded."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from node.engine.p2p.sync_messages import Frame, Operations, decode_frame, encode_frame

from .sync_protocol import SaveStep, SyncReport, SyncResponder, initiate_sync

if TYPE_CHECKING:
    from .node import Node

__all__ = ["SyncExchange"]


class SyncExchange:
    """Passes questions and answers between two nodes until the first one has finished, or the connection breaks."""

    def __init__(self, asker: "Node", other: "Node") -> None:
        self.between = asker, other
        self.report = SyncReport()
        self._network = asker.simulation.network
        self._steps = initiate_sync(asker, other.key, self.report)
        self._answering = SyncResponder(other, asker.key)
        self._has_started = False
        self._has_ended = False

    def go_on(self, answers: tuple[Frame, ...]) -> None:
        """Pass answers to the simulated node that asks, and let it take its next step."""
        asker, other = self.between
        try:
            step = self._steps.send(answers) if self._has_started else next(self._steps)
        except StopIteration:
            self.end(False)
            return
        self._has_started = True
        if isinstance(step, SaveStep):
            asker.take(step.envelopes, other.key, lambda: self._deliver_frames(asker, self.go_on, ()))
        else:
            self._send_frames(step.frames, asker, other, self._answer)

    def _answer(self, frames: tuple[Frame, ...]) -> None:
        asker, other = self.between
        self._answering.answer(frames, lambda replies: self._send_frames(replies, other, asker, self.go_on))

    def _send_frames(
        self, frames: tuple[Frame, ...], source: "Node", target: "Node", then: Callable[[tuple[Frame, ...]], None]
    ) -> None:
        if self._has_ended:
            return
        encoded = [encode_frame(frame) for frame in frames]
        kind = "operations" if any(isinstance(frame, Operations) for frame in frames) else "comparison"
        self._network.say(
            kind,
            source.key,
            target.key,
            sum(len(data) + 4 for data in encoded),
            lambda: self._deliver_frames(target, then, tuple([decode_frame(data) for data in encoded])),
            lambda: self.end(True),
        )

    def _deliver_frames(
        self, node: "Node", then: Callable[[tuple[Frame, ...]], None], frames: tuple[Frame, ...]
    ) -> None:
        """Call `then` with `frames` when the node is not writing to disk, if the connection still exists then."""
        node.do(lambda: None if self._has_ended else then(frames))

    def end(self, broken: bool) -> None:
        """End the conversation of the two nodes. broken: whether the connection broke."""
        if not self._has_ended:
            self._has_ended = True
            asker, other = self.between
            asker.simulation.conversed(self, broken)
            asker.asked(other.key, self.report, broken)
