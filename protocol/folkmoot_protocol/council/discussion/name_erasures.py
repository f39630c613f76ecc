"""Erase the names of files together with the files. No epoch or state digest depends on this."""

from collections.abc import Callable

from ..epoch.branch import Branch
from ..operation_outcomes import AttachmentsErased
from ..operations.annotations import NameFiles
from ..voting.all_ballots import BallotBox
from .annotations import Annotations
from .proposals import Discussion
from .talks import Talks

__all__ = ["NameErasures"]


class NameErasures:
    """Determines which `talk.names` count as erased, because one of the files that they name is.

    One attachment has all the names, so they go together. Only the author of a comment or talk can sign the remaining
    names again, so her own erasure of a file leaves that to her client.

    erased: returns the indexes of an operation's attachments that its author or the council has erased.
    """

    def __init__(
        self,
        branch: Branch,
        discussion: Discussion,
        talks: Talks,
        ballot_box: BallotBox,
        annotations: Annotations,
        erased: Callable[[bytes], frozenset[int]],
    ) -> None:
        self._branch = branch
        self._discussion = discussion
        self._talks = talks
        self._ballot_box = ballot_box
        self._annotations = annotations
        self._erased = erased

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the index of the names in a `talk.names` of an erased file, and none for any other operation."""
        naming = self._annotations.operations.get(operation)
        if naming is not None and isinstance(naming.body, NameFiles) and self._has_erased_file(naming.body.on):
            return frozenset({naming.body.names})
        return frozenset()

    def list_of(self, operation: bytes) -> list[AttachmentsErased]:
        """Return the events that delete the names of an operation's files. Empty unless one of them is erased."""
        annotations = self._annotations.about(operation) if self._has_erased_file(operation) else []
        return [
            AttachmentsErased(one.id, frozenset({one.body.names}))
            for one in annotations
            if isinstance(one.body, NameFiles)
        ]

    def list_all(self) -> list[AttachmentsErased]:
        """Return the events that delete the names of all erased files."""
        targets = {*self._discussion.erasures, *(target for target, _ in self._branch.head.erased)}
        return [event for target in sorted(targets) for event in self.list_of(target)]

    def _has_erased_file(self, operation: bytes) -> bool:
        if (proposal := self._discussion.proposal_of.get(operation)) is not None:
            files = self._discussion.proposals[proposal].versions[operation].body.files
            return not self._erased(operation).isdisjoint(files or ())
        if (ballot := self._ballot_box.ballots.get(operation)) is not None:
            return bool(self._erased(operation) - {ballot.body.title, ballot.body.text})
        decided = {index for target, index in self._branch.head.erased if target == operation}
        if (comment := self._discussion.remarks.get(operation)) is not None:
            return bool(decided - {comment.text})
        talk = self._talks.operations.get(operation)
        return talk is not None and not decided.isdisjoint(talk.body.files or ())
