"""A light client: follows one council's epochs (numbered states that its tellers sign) with nothing but its tellers'
keys.
"""

from dataclasses import dataclass, field

from ..errors import Refusal
from ..ids import digest
from .epoch_link import EpochLink, follow_epoch
from .epoch_record import read_record
from .roll import RollSummary

__all__ = ["EpochChain", "RivalProof"]


@dataclass(frozen=True, slots=True)
class RivalProof:
    """The proof that a council's tellers signed two different epochs with the same number.

    The fields are those of the epoch that arrived later. The earlier epoch is in `EpochChain.links`.
    """

    link: EpochLink
    record: bytes
    signatures: bytes


@dataclass(slots=True)
class EpochChain:
    """The epochs of another council from its founding on, as far as this node knows them. An epoch is a numbered state
    of the council, signed by its tellers.

    links: each epoch, at the index that is its number.
    rivals: digest -> a correctly signed epoch that has the same number as one in `links`, but arrived later. People are
        shown these, but they stop nothing.
    """

    links: list[EpochLink]
    rivals: dict[bytes, RivalProof] = field(default_factory=dict)

    @property
    def tip(self) -> EpochLink:
        """The latest epoch of the followed council that is known here."""
        return self.links[-1]

    def take(
        self, record: bytes, signatures: bytes, roll: RollSummary | None = None, *, decided: bool = False
    ) -> EpochLink | Refusal:
        """Verify the followed council's next epoch, append it and return it, or return a refusal.

        A refused epoch changes nothing, except that a validly signed one that conflicts with a known epoch is kept in
        `rivals`.

        record, signatures: the encoded epoch, and the signatures of it.
        roll: if the members replaced their tellers in this epoch, the list of members in the epoch before. Otherwise
            the epoch's own list, if its people and nodes are to be known.
        decided: whether this node's council has decided to accept such a replacement, which the old tellers did not
            sign.
        """
        link = follow_epoch(self.tip, record, signatures, roll)
        if isinstance(link, Refusal):
            may_be_rival = link.rule in ("seat-stale", "seat-conflict")
            return (self._judge_rival(record, signatures, roll) if may_be_rival else None) or link
        if link.by_members and not decided:
            return Refusal(
                "seat-replacement",
                "the members replaced their tellers without the tellers' signatures: this council first has to decide to believe that.",
            )
        self.links.append(link if roll is None else link.counting(roll))
        return self.tip

    def _judge_rival(self, record: bytes, signatures: bytes, roll: RollSummary | None) -> Refusal | None:
        """Return a refusal for an epoch whose number is already in `links`, or None if the number is new.

        If the council signed both epochs, keep the new one in `rivals` as a proof.

        record, signatures: the two parts of the epoch's operation.
        roll: the list of members, as in `take`.
        """
        number = read_record(record).number
        if number >= len(self.links):
            return None
        if digest(record) == self.links[number].digest:
            return Refusal("seat-known", "this epoch is here already.")
        link = follow_epoch(self.links[number - 1], record, signatures, roll)
        if isinstance(link, Refusal):
            return link
        self.rivals[link.digest] = RivalProof(link, record, signatures)
        return Refusal(
            "seat-rival", f"the council signed two different epochs with the number {number}. This is the proof."
        )
