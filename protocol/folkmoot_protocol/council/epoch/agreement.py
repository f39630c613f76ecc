"""The agreement of several tellers on the next epoch.

The tellers use the same protocol as for the result of a ballot, and vote on the epoch's record. Whether a proposed
record is correct is not checked here. Honest tellers check that before they vote for the record, and every node checks
it again when the epoch's operation arrives.
"""

from collections.abc import Mapping
from hashlib import sha256

from ...errors import Refusal
from ...ids import digest
from ...keys import EPOCH_DOMAIN, verify
from ...tellers.agreement import Agreement, AgreementContext, AgreementMessage, MessageType, order_proposers
from ..charter import TELLER_PROFILES
from ..operations.ballots import Precommit, Prevote, Propose
from .branch import BranchEpoch
from .signatures import epoch_message

__all__ = ["EpochAgreement"]


class EpochAgreement:
    """One run of the consensus in which a council's tellers agree on its next epoch.

    It collects the records that they propose for that epoch, and their votes on them.

    link: the current epoch, which names the tellers.
    """

    def __init__(self, link: BranchEpoch) -> None:
        self.of = link.digest
        profile = TELLER_PROFILES[link.profile]
        order, first = order_proposers(sha256(link.digest).digest(), [teller.key for teller in link.tellers])
        self.agreement = Agreement(AgreementContext(order, profile.f, profile.q, first, self._is_precommit_signed))
        self.records: dict[bytes, bytes] = {}
        """Value (the record's digest) -> the proposed record."""

    def _is_precommit_signed(self, teller: bytes, round: int, value: bytes, signature: bytes) -> bool:
        return verify(teller, EPOCH_DOMAIN, epoch_message(value, round), signature)

    def add(
        self,
        operation: bytes,
        teller: bytes,
        body: Propose | Prevote | Precommit,
        deps: tuple[bytes, ...],
        parts: Mapping[int, bytes],
    ) -> Refusal | None:
        """Add a teller's message that proposes an epoch or votes for one. Return why it has no effect, or None.

        operation: the id of the message.
        teller: the teller's key.
        deps: the ids of the operations on which the message directly builds.
        parts: the contents of the message's attachments, by index.
        """
        if body.instance:
            return Refusal("epoch-instance", "there is only one attempt to agree on an epoch.")
        if isinstance(body, Propose):
            if body.record is None or body.closes:
                return Refusal(
                    "propose-record", "the proposal of an epoch has to contain its record, and no lists of votes."
                )
            record = parts[body.record]
            value = digest(record)
            valid_round = body.valid_round
            refusal = self._add_message(operation, teller, "propose", body.round, value, valid_round, deps, b"")
            if refusal is None:
                self.records[value] = record
            return refusal
        signature = (body.signature or b"") if isinstance(body, Precommit) else b""
        kind: MessageType = "precommit" if isinstance(body, Precommit) else "prevote"
        return self._add_message(operation, teller, kind, body.round, body.value, -1, deps, signature)

    def _add_message(
        self,
        operation: bytes,
        teller: bytes,
        kind: MessageType,
        round: int,
        value: bytes,
        valid_round: int,
        deps: tuple[bytes, ...],
        signature: bytes,
    ) -> Refusal | None:
        message = AgreementMessage(operation, teller, kind, round, value, valid_round, frozenset(deps), signature)
        return self.agreement.add(message)
