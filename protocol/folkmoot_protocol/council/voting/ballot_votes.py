"""The votes of one ballot: which ones are valid, which ones the tellers confirmed, and which one counts for a voter.

Nothing here knows whether a vote was on time. The tellers decide that, in `ballot_closing.py`.

Among the arguments of type `bytes`, `operation` and `cast` are ids of operations, and `teller` and `device` are keys.
"""

from collections.abc import Callable, Iterable, Mapping, Set
from dataclasses import replace
from types import MappingProxyType
from typing import Any, Final

from ...errors import Refusal
from ...ids import Membership
from ...light_client.instruction import read_answer_ballot
from ...tellers.ballot_close import CastVote, choose_casts
from ...tellers.ballot_question import check_choice
from ...tellers.secret_votes import SecretVotes
from ...tellers.votes_hidden_until_close import BOX_SIZE, compute_commitment, unpack_boxes
from ..federation.seat_votes import Standpoints
from ..membership.roll import Member
from ..operations.ballots import CastBody, check_cast_form
from .vote_revisions import judge_revision
from .voter_roll import BallotRoll

__all__ = ["BallotVotes"]

_NO_MEMBERS: Final[Mapping[Membership, Member]] = MappingProxyType({})


class BallotVotes(BallotRoll):
    """A ballot with its votes, the instructions of member councils, and the tellers' receipts for them."""

    def __init__(self, *terms: Any, again: bool = False, keys: Mapping[bytes, bytes] | None = None) -> None:
        super().__init__(*terms, again=again)
        self.votes = None if keys is None else SecretVotes(self.id, self.body.question, keys, self.profile.q)
        """The sealed votes of a secret ballot, otherwise None."""
        self.casts: dict[bytes, CastVote] = {}
        """The votes that the log keeps. In a hidden ballot, the choice of a vote is its commitment."""
        self.boxes: dict[bytes, bytes] = {}
        """A vote in a hidden ballot -> the attachment with the choice, sealed for each teller, until an epoch has
        recorded the result.
        """
        self.enrolments: dict[bytes, bytes] = {}
        """A vote from a device that was not on the roll when the ballot was opened -> the operation by which an epoch
        enrolled that device.
        """
        self.seen: dict[bytes, set[bytes]] = {}
        """Vote -> the tellers that confirmed that it arrived on time."""
        reads_answers = self.charter.behaviour.answers_follow_question and not self.endorsing
        answering = read_answer_ballot(self.body.effect) if reads_answers else None
        self.standpoints = Standpoints(
            self.council, self.id, self.body.deadline, endorsing=self.endorsing, answering=answering
        )
        """How the councils on the roll instructed their seats to vote, and who their delegates are."""
        self._answers: set[str] = set()  # choices of a question that were already found valid
        self._receipts: dict[bytes, dict[bytes, list[bytes]]] = {}  # teller -> operation -> votes that it confirms
        self._revisions: dict[tuple[bytes, int], set[bytes]] = {}  # kept votes, by voter and revision
        # This includes votes that the log no longer keeps, because a close that lists one refers to it permanently.
        self._all_casts: dict[bytes, CastVote] = {}

    # --- checks -----------------------------------------------------------------------------------

    def judge_cast(
        self,
        body: CastBody,
        voter: Membership,
        deps: tuple[bytes, ...],
        members: Mapping[Membership, Member] = _NO_MEMBERS,
    ) -> Refusal | None:
        """Return why a vote can never count, or None. The tellers decide whether it is on time.

        deps: the ids of the operations on which the vote directly builds.
        members: those of the council in the epoch on which the vote builds.
        """
        member = self.voter(voter, members)
        if member is None:
            return Refusal("cast-roll", "the voter was not a member when the ballot was opened.")
        if self.endorsing:
            return Refusal(
                "cast-endorsement", "councils answer this with a decision of their members, not through a delegate."
            )
        if member.seat is not None and not self.has_delegate(member):
            return Refusal("cast-mandate", "the delegate's mandate ends before the ballot, or the seat is suspended.")
        if body.revision >= self.share:
            return Refusal("cast-revision", f"in this ballot, a vote can only be changed {self.share - 1} times.")
        earlier = self.casts.get(body.replaces or b"")
        replaced = earlier if earlier is not None and earlier.voter == voter else None
        return judge_revision(body, replaced, deps) or self.judge_choice(body)

    def judge_choice(self, body: CastBody) -> Refusal | None:
        """Return why a vote's choice is invalid, or None.

        In an open ballot it has to be a valid answer to the question. In a hidden or secret ballot it cannot be read
        yet, so this only checks that the vote has the fields for a concealed choice, and no readable one.
        """
        secret = self.votes is not None
        form_fault = check_cast_form(body, hidden=self.body.hidden, secret=secret)
        if form_fault is not None or self.body.hidden or secret:
            return form_fault
        if isinstance(body.choice, str) and body.choice in self._answers:
            return None
        fault = check_choice(self.body.question, body.choice)
        if fault is None and isinstance(body.choice, str):
            self._answers.add(body.choice)
        return fault

    def judge_sealed(self, part: bytes) -> Refusal | None:
        """Return why the encrypted vote in an attachment (`part`) cannot be valid, or None.

        Its proof is only checked when the votes are counted.
        """
        if self.votes is None or len(part) != self.votes.size:
            return Refusal("cast-secret", "the sealed vote does not have the size of this ballot's votes.")
        return None

    def judge_boxes(self, part: bytes) -> Refusal | None:
        """Return why the attachment of a hidden vote cannot be valid, or None.

        The attachment has the choice in boxes, each encrypted for one teller. Only tellers can open them.
        """
        boxes = unpack_boxes(part)
        if not set(boxes) <= set(self.tellers) or any(len(box) != BOX_SIZE for box in boxes.values()):
            return Refusal(
                "cast-boxes", "the vote has an encrypted part of a wrong size, or for a key that is not a teller's."
            )
        return None

    def alike(self, body: CastBody, voter: Membership) -> Set[bytes]:
        """Return the ids of the voter's other votes that have the same revision number as the new vote `body`.

        The new vote is not valid if it builds on one of them. This also rules out that it builds on a vote of a higher
        revision, since those build on one of these.
        """
        return self._revisions.get((voter, body.revision), frozenset())

    def fits(self, cast: bytes, salt: bytes, choice: object) -> bool:
        """Return whether a revealed `choice` is valid and, with `salt`, matches the hash in a hidden vote.

        cast: the id of the vote.
        """
        commitment = self._all_casts[cast].choice
        return commitment == compute_commitment(salt, choice) and check_choice(self.body.question, choice) is None

    # --- changes ----------------------------------------------------------------------------------

    def add_cast(
        self, operation: bytes, body: CastBody, voter: Membership, device: bytes, time: int, sealed: bytes = b""
    ) -> None:
        """Add a vote.

        operation: its id.
        time: when it was signed, by the device's clock, ms.
        sealed: the encrypted vote, in a secret ballot.
        voter: the membership under which it was cast.
        """
        if self.votes is not None:
            self.votes.sealed[operation] = (voter, sealed)
        choice: object = body.commitment if self.body.hidden else body.choice
        self.casts[operation] = self._all_casts[operation] = CastVote(
            operation, voter, device, body.revision, time, choice
        )
        self._revisions.setdefault((voter, body.revision), set()).add(operation)

    def add_seen(self, operation: bytes, teller: bytes, casts: list[bytes]) -> None:
        """Record that a teller confirmed that these votes arrived on time.

        operation: the id of the teller's receipt.
        casts: the ids of the votes.
        """
        self._receipts.setdefault(teller, {})[operation] = casts
        self._mark_seen(teller, casts)

    def _mark_seen(self, teller: bytes, casts: list[bytes]) -> None:
        for cast in casts:
            self.seen.setdefault(cast, set()).add(teller)

    def discard(self, operation: bytes) -> None:
        """Also remove a vote, an instruction, a receipt, or a step in decrypting the votes."""
        super().discard(operation)
        cast = self.casts.pop(operation, None)
        if cast is not None:
            self._revisions[cast.voter, cast.revision].discard(operation)
        self.boxes.pop(operation, None)
        self.standpoints.told.pop(operation, None)
        if any(operation in receipts for receipts in self._receipts.values()):
            self.seen.clear()
            for teller, receipts in self._receipts.items():
                receipts.pop(operation, None)
                for casts in receipts.values():
                    self._mark_seen(teller, casts)
        if self.votes is not None:
            self.votes.discard(operation)

    # --- queries ----------------------------------------------------------------------------------

    def list_receipts(self, teller: bytes) -> list[bytes]:
        """Return the ids of the operations in which a teller has confirmed votes."""
        return list(self._receipts.get(teller, ()))

    def list_votes(self) -> Set[bytes]:
        """Return the ids of all votes, including member councils' decisions on how to vote (instructions)."""
        return self.casts.keys() | self.standpoints.told.keys()

    def votes_of_others(self) -> set[bytes]:
        """Return the ids of all votes except those of the member who opened the ballot.

        The operations that report how a member council votes (`seat.tell`) are included.
        """
        return {id for id, cast in self.casts.items() if cast.voter != self.opener} | self.standpoints.told.keys()

    def cast(self, operation: bytes) -> CastVote:
        """Return a vote by its id, even if the log no longer keeps it."""
        return self._all_casts[operation]

    def find_enrolment(self, operation: bytes) -> bytes | None:
        """Return the id of the operation that enrolled the device that signed the vote `operation`.

        Return None if the ballot's list of members already has that device, or if the council gave the voter new keys.
        """
        return self.enrolments.get(operation)

    def returned(self, casts: Iterable[bytes]) -> list[tuple[bytes, bytes]]:
        """Return `(new membership, original membership)` for each voter who left the council and joined again.

        A person gets a new membership each time that she joins. The pairs are sorted.

        casts: the ids of the votes whose authors to check.
        """
        return [] if self.electorate is None else self.electorate.returned(self._all_casts[id].voter for id in casts)

    def age(self, operation: bytes) -> tuple[int, int, bytes]:
        """Return a sort key that puts the vote that counts before the same voter's other votes.

        A member council's decision on how it votes (instruction) comes first, then the highest revision, then the
        latest vote.

        operation: the id of the vote or instruction.
        """
        cast = self.casts.get(operation)
        return (-1 << 32, 0, operation) if cast is None else (-cast.revision, -cast.time, cast.id)

    def whose(self, cast: CastVote) -> Membership:
        """Return the membership that the voter had when she cast a vote.

        If she left the council and joined again, this differs from the membership in the ballot's list of voters.
        """
        return Membership(self._all_casts.get(cast.id, cast).voter)

    def latest(self, voter: Membership) -> list[CastVote]:
        """Return a voter's most recent votes: those with her highest revision number, sorted by id.

        There is usually one. If the same device signed two of them, they contradict each other.
        """
        casts = [cast for cast in self.casts.values() if cast.voter == voter]
        revision = max((cast.revision for cast in casts), default=0)
        return sorted([cast for cast in casts if cast.revision == revision], key=lambda cast: cast.id)

    def own(self, who: Membership) -> list[CastVote]:
        """Return a member's votes, given any of her memberships.

        If she left and returned, these are the votes of the latest membership under which she voted.
        """
        memberships = [who] if self.comings is None else self.comings.memberships(who)
        return next(
            filter(None, ([cast for cast in self.casts.values() if cast.voter == member] for member in memberships)), []
        )

    def equivocations(self) -> dict[tuple[bytes, int], tuple[bytes, ...]]:
        """Map `(device key, revision number)` to the ids of conflicting votes that were signed with both.

        An honest device signs only one vote for each revision number.
        """
        by_revision: dict[tuple[bytes, int], list[bytes]] = {}
        for id, cast in sorted(self.casts.items()):
            by_revision.setdefault((cast.device, cast.revision), []).append(id)
        return {key: tuple(ids) for key, ids in sorted(by_revision.items()) if len(ids) > 1}

    def choose(
        self, listed: Set[bytes], asked: Mapping[Membership, Member], holds: Callable[[bytes], bool] | None
    ) -> list[CastVote]:
        """Return the vote that counts for each voter, sorted by voter.

        It is usually the voter's latest revision that was on time. For a member council, its own decision on how to
        vote takes precedence.

        listed: the ids of the votes that were on time.
        asked: the members whom the ballot asks.
        holds: in a secret ballot, returns whether a sealed vote can be counted.
        """
        if holds is None:
            casts = self.standpoints.chosen(listed, self._all_casts, self.body.question)
        else:
            casts = choose_casts([self._all_casts[id] for id in listed if id in self._all_casts], holds)
        if self.electorate is None:
            return casts
        chosen = self.electorate.chosen(casts, asked)
        return [replace(chosen[member], voter=member) for member in sorted(chosen)]
