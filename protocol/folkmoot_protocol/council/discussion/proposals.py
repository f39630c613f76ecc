"""Discussions: proposals with their versions, comments, and erasures. They are a CRDT: sets that only grow.

Each operation is checked by its own deps, never by what happened to arrive first, so the state is the same for every
order of arrival.
"""

from array import array
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

import msgspec

from ...errors import Refusal
from ...ids import Membership
from ..operations.base import Body
from ..operations.kinds import Amend, Comment, Erasure, Open, WithdrawProposal

__all__ = ["CommentRecord", "Discussion", "Proposal", "Version"]


@dataclass(frozen=True, slots=True)
class Version:
    """One version of a proposal's text. `replaces`: the version on which it is based (None for the first)."""

    id: bytes
    replaces: bytes | None
    author: Membership
    depth: int
    time: int
    body: Open | Amend


@dataclass(slots=True)
class Proposal:
    """A proposal: the versions of its text by their ids, and the operations by which its author withdrew it."""

    id: bytes
    author: Membership
    versions: dict[bytes, Version] = field(default_factory=dict)
    withdrawn: set[bytes] = field(default_factory=set)

    def ordered(self) -> list[Version]:
        """Return the versions in log order: by their depth in the log's graph, then by id."""
        return sorted(self.versions.values(), key=lambda version: (version.depth, version.id))

    def latest(self) -> list[Version]:
        """Return the proposal's newest versions: those that no amendment has replaced.

        There are several if people changed the text independently.
        """
        replaced = {version.replaces for version in self.versions.values()}
        return [version for version in self.ordered() if version.id not in replaced]

    def titled(self, version: bytes) -> Version | None:
        """Return the version that provides the title for `version`: itself, or its nearest ancestor with a title.

        Returns None if the log does not keep that version.
        """
        current = self.versions.get(version)
        while current is not None and current.body.title is None:
            current = self.versions.get(current.replaces or b"")
        return current


class CommentRecord(msgspec.Struct, frozen=True, gc=False):
    """A member's comment in a discussion, without its text, which is an attachment of the comment's operation.

    on: the id of the operation on which it comments.
    depth: its own depth in the log.
    time: when it was signed, by its author's clock, ms.
    text: the index of its text among its attachments.
    """

    on: bytes
    author: Membership
    depth: int
    time: int
    text: int


class Discussion:
    """An in-memory index of one council's proposals with their versions, its comments, and what authors have erased.

    `judge` validates a new operation, and `add` records it.
    """

    def __init__(self) -> None:
        self.changes = 0
        """A counter that grows with every operation that is added or removed, except comments."""
        self.proposals: dict[bytes, Proposal] = {}
        self.proposal_of: dict[bytes, bytes] = {}
        """Version id -> proposal id."""
        self.remarks: dict[bytes, CommentRecord] = {}
        self.thread: dict[bytes, list[bytes]] = {}
        """Operation -> ids of the comments on it, in the order in which they arrived here."""
        self._times = array("Q")  # The times of the comments, in ascending order.
        self._ids_by_time: list[bytes] = []  # The ids of the comments, in the order of `_times`.
        self.erasures: dict[bytes, dict[bytes, tuple[int, ...]]] = {}
        """Operation -> erasure by its author -> indices of the attachments."""
        self._erased: dict[bytes, Counter[int]] = {}  # operation -> index -> the number of erasures

    def judge(
        self, body: Body, deps: tuple[bytes, ...], author: Membership, owner: Membership | None
    ) -> Refusal | None:
        """Return why a discussion operation, such as a comment or an amendment, would have no effect, or None.

        deps: the ids of the operations on which it directly builds.
        owner: only for an `Erasure`, the author of the operation whose attachments it erases, or None if that is no
            member.
        """
        if isinstance(body, Amend):
            if body.replaces not in deps or self.proposal_of.get(body.replaces) != body.proposal:
                return Refusal("amend", "the version to change does not belong to that proposal.")
        elif isinstance(body, WithdrawProposal):
            proposal = self.proposals.get(body.proposal)
            if body.proposal not in deps or proposal is None or proposal.author != author:
                return Refusal("withdraw", "only the author of a proposal can withdraw it.")
        elif isinstance(body, Comment):
            if body.on not in deps:
                return Refusal("comment", "the operation on which it comments is not among its deps.")
        elif isinstance(body, Erasure) and (body.operation not in deps or owner != author):
            return Refusal("erase", "you can only delete what you wrote yourself. The council can delete the rest.")
        return None

    def add(self, operation: bytes, depth: int, time: int, author: Membership, body: Body) -> None:
        """Add a proposal, comment or other discussion operation that `judge` found valid. Other kinds are ignored.

        operation: its id.
        time: when it was signed, by its author's clock, ms.
        depth: its depth in the log's graph.
        """
        self.changes += not isinstance(body, Comment)
        if isinstance(body, Open):
            proposal = self.proposals[operation] = Proposal(operation, author)
            proposal.versions[operation] = Version(operation, None, author, depth, time, body)
            self.proposal_of[operation] = operation
        elif isinstance(body, Amend):
            version = Version(operation, body.replaces, author, depth, time, body)
            self.proposals[body.proposal].versions[operation] = version
            self.proposal_of[operation] = body.proposal
        elif isinstance(body, WithdrawProposal):
            self.proposals[body.proposal].withdrawn.add(operation)
        elif isinstance(body, Comment):
            self.remark(operation, CommentRecord(body.on, author, depth, time, body.text))
        elif isinstance(body, Erasure):
            indices = tuple(sorted(set(body.attachments)))
            self.erasures.setdefault(body.operation, {})[operation] = indices
            self._erased.setdefault(body.operation, Counter()).update(indices)

    def remark(self, operation: bytes, remark: CommentRecord) -> None:
        """Add a comment (`remark`) under its `operation` id. The caller must have validated it with `judge`."""
        self.remark_all([(operation, remark)])

    def remark_all(self, remarks: Iterable[tuple[bytes, CommentRecord]]) -> None:
        """Add several comments, given as `(operation id, comment)`. They must have been validated with `judge`."""
        by_id = self.remarks
        threads = self.thread
        times = self._times
        ids = self._ids_by_time
        last = times[-1] if times else 0
        for id, comment in remarks:
            by_id[id] = comment
            if comment.time >= last:
                last = comment.time
                times.append(last)
                ids.append(id)
            else:
                index = bisect_right(times, comment.time)
                times.insert(index, comment.time)
                ids.insert(index, id)
            thread = threads.get(comment.on)
            if thread is None:
                threads[comment.on] = [id]
            else:
                thread.append(id)

    def since(self, time: int) -> list[bytes]:
        """Return the ids of the comments signed after `time` (ms, by their authors' clocks), the oldest first."""
        return self._ids_by_time[bisect_right(self._times, time) :]

    def erased(self, operation: bytes) -> set[int]:
        """Return which attachments (texts and files) of an operation its author erased, as indexes into their list.

        operation: the id of the operation, such as a comment.
        """
        return {*self._erased.get(operation, ())}

    def take(self, operation: bytes, body: Body | None) -> tuple[int, int, Membership, Body] | None:
        """Remove a comment, version, withdrawal or erasure that the log no longer keeps.

        For a comment or a version, return `(depth, time, author, body)`, with which `add` can add it again. Otherwise
        return None, since nothing is stored from which to rebuild the body.

        body: the operation's body, only needed for withdrawals and erasures.
        """
        if operation in self.remarks:
            comment = self.remarks.pop(operation)
            index = self._ids_by_time.index(operation, bisect_left(self._times, comment.time))
            del self._times[index], self._ids_by_time[index]
            self.thread[comment.on].remove(operation)
            if not self.thread[comment.on]:
                del self.thread[comment.on]
            return comment.depth, comment.time, comment.author, Comment(comment.on, comment.text)
        self.changes += 1
        if operation in self.proposal_of:
            proposal = self.proposals[self.proposal_of.pop(operation)]
            version = proposal.versions.pop(operation)
            if not proposal.versions:
                del self.proposals[proposal.id]
            return version.depth, version.time, version.author, version.body
        if isinstance(body, WithdrawProposal) and body.proposal in self.proposals:
            self.proposals[body.proposal].withdrawn.discard(operation)
        elif isinstance(body, Erasure):
            remaining = self._erased[body.operation]
            remaining.subtract(self.erasures[body.operation].pop(operation))
            self._erased[body.operation] = +remaining
            if not self.erasures[body.operation]:
                del self.erasures[body.operation], self._erased[body.operation]
        return None

    def data(self) -> dict[str, Any]:
        """Return the discussions as plain data, sorted, from which the digest of the council's state is computed."""
        return {
            "proposals": [
                [p.id, p.author, [[v.id, v.replaces, v.author] for v in p.ordered()], sorted(p.withdrawn)]
                for _, p in sorted(self.proposals.items())
            ],
            "comments": [[r, remark.on, remark.author] for r, remark in sorted(self.remarks.items())],
            "erasures": [[operation, sorted(self.erased(operation))] for operation in sorted(self.erasures)],
        }
