"""Which texts are erased: by the council, or by their authors unless they are needed to read a decision.

Nothing that nodes agree on depends on whether an attachment is there. This only determines which ones a node keeps.
"""

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from typing import Final

from ...ids import Membership
from ...log.dag import Dag
from ..assembly.assemblies import Assembly
from ..epoch.branch import Branch, BranchEpoch
from ..epoch.state import EpochState
from ..federation.adopted_texts import AdoptedText
from ..operation_outcomes import AttachmentsErased
from ..voting.all_ballots import BallotBox
from ..voting.ballot import Ballot
from ..voting.consequences import MAX_TEXT_PINNING, can_still_adopt, find_proposed_text
from .proposals import Discussion, Proposal

__all__ = ["Erasures", "find_retained_attachments"]

_NEVER: Final = 1 << 64
"""A time that is later than that of any operation, ms."""


class Erasures:
    """Determines which attachments (texts and files) in a council's log count as erased, so that nodes delete them.

    They are erased by a decision of the council, or by their author unless they are needed to read a decision.

    coming: returns the adopted texts by proposal, including those that the next epoch will confirm.
    membership_of: returns the member who wrote an operation, or None for a teller.
    """

    def __init__(
        self,
        dag: Dag,
        branch: Branch,
        discussion: Discussion,
        ballot_box: BallotBox,
        coming: Callable[[], Mapping[bytes, AdoptedText]],
        membership_of: Callable[[bytes], Membership | None],
    ) -> None:
        self._membership_of = membership_of
        self._dag = dag
        self._branch = branch
        self._discussion = discussion
        self._ballot_box = ballot_box
        self._coming = coming

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the indexes of an operation's erased attachments.

        Attachments that its author erased are only included if no decision needs them.
        """
        own = self._list_author_erasures(operation)
        if own and self._is_pinned(operation):
            own = frozenset()
        return own | {index for target, index in self._branch.head.erased if target == operation}

    def told(self, operation: bytes) -> Iterator[AttachmentsErased]:
        """Yield the events that tell a node to delete the erased attachments of an operation.

        If the operation is a proposal version that inherits its title from an earlier one, that one is covered too.
        """
        for target in self._list_title_versions(operation):
            if indices := self.erased(target):
                yield AttachmentsErased(target, indices)

    def _list_author_erasures(self, operation: bytes) -> frozenset[int]:
        """Return the indexes of the attachments that an operation's author has erased.

        An erasure is ignored if a decision already needed the attachment at that time.
        """
        erased = frozenset(self._discussion.erased(operation))
        proposal = self._discussion.proposal_of.get(operation)
        if not erased or proposal is None:
            return erased
        links = self._branch.links
        dag = self._dag
        announced = self._list_announced_attachments(operation)
        if announced:
            timed_erasures = [
                (dag.time[dag.rows[id]], indexes) for id, indexes in self._discussion.erasures[operation].items()
            ]
            erased = frozenset(
                index
                for index in erased
                if any(index in indexes and time >= announced.get(index, 0) for time, indexes in timed_erasures)
            )
        retained = find_retained_attachments(
            self._discussion.proposals[proposal], operation, self._branch.head, self._ballot_box.ballots, links
        )
        erasures = self._discussion.erasures[operation].items()
        erased_too_late = set()
        for index in erased.intersection(retained):
            epochs = (dag.epoch[dag.rows[id]] for id, indexes in erasures if index in indexes)
            if all(epoch >= retained[index] for epoch in epochs):
                erased_too_late.add(index)
        return frozenset(index for index in erased if index not in erased_too_late)

    def _list_announced_attachments(self, operation: bytes) -> dict[int, int]:
        """Map the index of each attachment that an assembly's agenda protects from erasure to when that ends, in ms.

        Authors choose the timestamps of their erasures, so the protection has no end until an epoch shows that the
        agenda item is over.

        operation: the id of a proposal version.
        """
        protection_ends: dict[int, int] = {}
        for assembly, position, version in self._list_announced_versions():
            proposal = self._discussion.proposals[self._discussion.proposal_of[version]]
            titled = proposal.titled(version)
            attachments = [(version, proposal.versions[version].body.text)]
            attachments += [] if titled is None or titled.body.title is None else [(titled.id, titled.body.title)]
            for index in [index for id, index in attachments if id == operation]:
                until = assembly.ends if self._is_over(assembly, position, self._branch.head) else _NEVER
                protection_ends[index] = max(protection_ends.get(index, 0), until)
        return protection_ends

    def _list_announced_versions(self) -> Iterator[tuple[Assembly, int, bytes]]:
        """Yield `(assembly, agenda position, version id)` for texts that are protected from erasure by an agenda.

        Only assemblies whose invitation a teller has confirmed are included.
        """
        for assembly in self._ballot_box.assemblies.all.values():
            if assembly.confirmed and assembly.body.begins - assembly.time <= MAX_TEXT_PINNING:
                yield from (
                    (assembly, position, item.version) for position, item in enumerate(assembly.agenda) if item.version
                )

    def _is_over(self, assembly: Assembly, position: int, state: EpochState) -> bool:
        """Return whether an item of an assembly's agenda is over as of the epoch `state`.

        It is if no further vote on it is possible, or if a teller published that epoch after the end of the assembly.

        position: the item's position in the agenda.
        """
        epoch = self._branch.links[state.number].operation
        is_later = self._dag.time[self._dag.rows[epoch]] >= assembly.ends and self._membership_of(epoch) is None
        if assembly.convened:
            return is_later or self._ballot_box.assemblies.get_progress(assembly, position, state.number).is_finished
        return is_later or any(item[:2] == (assembly.id, position) for item in state.items)

    def list_released_versions(self, before: EpochState) -> list[bytes]:
        """Return the ids of the proposal versions whose protection from erasure ended with the latest epoch.

        A text cannot be erased while it is on an assembly's agenda and its item is not over.

        before: the epoch before the latest.
        """
        return [
            version
            for assembly, position, version in self._list_announced_versions()
            if not self._is_over(assembly, position, before) and self._is_over(assembly, position, self._branch.head)
        ]

    def _is_pinned(self, operation: bytes) -> bool:
        if operation in self._ballot_box.assemblies.all:
            return bool(self._ballot_box.assemblies.all[operation].confirmed)
        ballot = self._ballot_box.ballots.get(operation)
        if ballot is not None:
            return ballot.accepted() and not ballot.withdrawn()  # The question is kept as long as the result.
        proposal = self._discussion.proposal_of.get(operation)
        if proposal is None:
            return False
        head = self._branch.head
        adopted = [head.adopted.get(proposal), head.in_force(proposal)]
        if head.charter.behaviour.ballots_protect_texts:
            undecided = (ballot for id, ballot in self._ballot_box.ballots.items() if id not in head.decided)
            if any(find_proposed_text(ballot) == operation and can_still_adopt(ballot) for ballot in undecided):
                return True
        if head.charter.behaviour.decisions_in_sequence:
            adopted.append(self._coming().get(proposal))
        return any(text is not None and text.version == operation for text in adopted)

    def _list_title_versions(self, operation: bytes) -> list[bytes]:
        """Return the ids of the operations that hold the text and the title of `operation`.

        That is `[operation]`. For a proposal version without a title of its own, the earlier version whose title it
        uses is added.
        """
        proposal = self._discussion.proposal_of.get(operation)
        titled = None if proposal is None else self._discussion.proposals[proposal].titled(operation)
        return [operation] if titled is None or titled.id == operation else [operation, titled.id]


def find_retained_attachments(
    proposal: Proposal, version: bytes, head: EpochState, ballots: Mapping[bytes, Ballot], links: Sequence[BranchEpoch]
) -> dict[int, int]:
    """Return the attachments of a proposal's version that its author cannot erase, because a decision needs them.

    The result maps the position of an attachment to the number of the epoch from which this applies. The title is
    retained if an adopted text uses it, or a text that a running ballot would adopt. The text and its files are
    retained if a committee decided on them.

    version: the version's id.
    head: the council's latest state.
    ballots: all of the council's ballots, by id.
    links: all of the council's epochs.
    """
    retained: list[tuple[int, int]] = []
    adopted = [
        adoption for adoption in (head.adopted.get(proposal.id), head.in_force(proposal.id)) if adoption is not None
    ]
    by_committees = list(_list_committee_texts(proposal, ballots, links))
    balloted = _list_balloted_texts(proposal, {adoption.version for adoption in adopted}, head, ballots)
    for text, epoch in [*balloted, *((adoption.version, adoption.epoch) for adoption in adopted), *by_committees]:
        titled = proposal.titled(text)
        if titled is not None and titled.id == version and titled.body.title is not None:
            retained.append((titled.body.title, epoch))
    body = proposal.versions[version].body
    for epoch in [epoch for text, epoch in by_committees if text == version]:
        retained += [(index, epoch) for index in (body.text, *(body.files or ()))]
    return dict(sorted(retained, reverse=True))  # The earliest epoch wins, in whichever order the ballots arrived.


def _list_balloted_texts(
    proposal: Proposal, adopted_versions: Container[bytes], head: EpochState, ballots: Mapping[bytes, Ballot]
) -> Iterator[tuple[bytes, int]]:
    """Yield `(version id, epoch)` for the versions of a proposal that ballots would adopt or have adopted.

    The epoch is the one on which the ballot was opened.

    adopted_versions: the versions that are adopted now.
    head: the council's latest state.
    """
    for id, ballot in ballots.items():
        text = find_proposed_text(ballot)
        if (
            text in proposal.versions
            and can_still_adopt(ballot)
            and (id not in head.decided or text in adopted_versions)
        ):
            yield text, ballot.epoch


def _list_committee_texts(
    proposal: Proposal, ballots: Mapping[bytes, Ballot], epochs: Sequence[BranchEpoch]
) -> Iterator[tuple[bytes, int]]:
    """Yield `(version id, epoch)` for the versions of a proposal on which committees decided.

    The epoch is the one that recorded the decision.
    """
    for ballot in ballots.values():
        pins = [pin for pin in ballot.body.pins if pin in proposal.versions]
        if pins and ballot.body.committee is not None and not ballot.withdrawn():
            recorded_in = [
                link.number
                for link in epochs
                if any(effect.get("reason") in ballot.certificates for effect in link.effects)
            ]
            yield from ((pin, epoch) for pin in pins for epoch in recorded_in[:1])
