"""Check that an operation is consistent with its ancestors in the log: for example, an assent must name a motion.

Votes, memberships of other councils (seats), and accounting are checked in other modules.
"""

from collections.abc import Callable, Container
from typing import Final

from ...errors import Refusal
from ...light_client.instruction import check_instruction
from ...text import is_blank
from ..charter import Charter
from ..epoch.record import GoverningOperation
from ..federation.carried_epochs import SeatBook
from ..operations.committees import Form, Reform, check_committee
from ..operations.kinds import (
    Admit,
    Adopt,
    Assent,
    Choose,
    Effect,
    EnrolProgram,
    Erase,
    Found,
    Merge,
    Move,
    Office,
    ReplacementSign,
    Request,
    SetShares,
    Uninvite,
    Withdraw,
)
from ..operations.members import are_program_kinds
from ..operations.seats import Bring, HandUp, Instruct, Mandated, Recount, Resume, SeatChild
from .proposals import Discussion

__all__ = ["ValidityChecker"]

_REFERENCE_FIELDS: Final[dict[type, str]] = {
    Assent: "motion",
    Withdraw: "assent",
    Uninvite: "invitation",
    ReplacementSign: "offer",
}


class ValidityChecker:
    """Checks whether an operation such as a motion, an assent, a request to join or a comment can have an effect. For
    example, an assent has to name a motion among its deps.

    motions: the ids of all motions.
    is_request: returns whether an operation is a request to join.
    get_charter: returns the charter of an epoch.
    """

    def __init__(
        self,
        discussion: Discussion,
        seats: SeatBook,
        motions: Container[bytes],
        is_request: Callable[[bytes], bool],
        get_charter: Callable[[int], Charter],
    ) -> None:
        self._discussion = discussion
        self._seats = seats
        self._motions = motions
        self._is_request = is_request
        self._get_charter = get_charter

    def judge(self, fact: GoverningOperation, deps: tuple[bytes, ...]) -> Refusal | None:
        """Return why an operation has no effect, given the operations on which it builds, or None if it may have one.

        fact: the operation, with its author's membership and the number of the epoch on which it builds.
        deps: the ids of the operations on which it directly builds.
        """
        body = fact.body
        if isinstance(body, Request):
            if fact.subject is None:
                return Refusal("request-proof", "the applicant's keys did not all sign the request.")
            return None
        if isinstance(body, Merge | Bring):
            return None
        if isinstance(body, Found):
            return Refusal("founding", "this council has already been founded.")
        if isinstance(body, Recount):
            return self._judge_recount(fact)
        is_resume = isinstance(body, Move) and isinstance(body.effect, Resume)
        if is_resume and not self._get_charter(fact.epoch).behaviour.resumes_seats:
            return Refusal("body", "this council's rules cannot go on after lost decisions. Adopt newer rules first.")
        if fact.membership is None:
            return Refusal("voice", "a teller's key cannot sign what members say and decide.")
        field = _REFERENCE_FIELDS.get(type(body))
        if field is not None and getattr(body, field) not in deps:
            return Refusal("deps", "the operation that it refers to is not among its deps.")
        if isinstance(body, Move):
            if isinstance(body.effect, Mandated) and body.effect.since > fact.time:
                return Refusal("motion-mandate", "the mandate would begin later than the motion.")
            if isinstance(body.effect, SetShares):
                return self._judge_shares(body.effect, fact.epoch)
            return self.judge_effect(body.effect, deps)
        if isinstance(body, Choose) and not self._get_charter(fact.epoch).chooses:
            return Refusal("choose-rules", "under this council's rules, people need an invitation to join.")
        if isinstance(body, EnrolProgram):
            return self._judge_program(body, fact.epoch)
        if isinstance(body, Assent) and body.motion not in self._motions:
            return Refusal("assent", "the operation with which it agrees is not a motion.")
        return self._discussion.judge(body, deps, fact.membership, fact.subject)

    def _judge_recount(self, fact: GoverningOperation) -> Refusal | None:
        if not self._get_charter(fact.epoch).behaviour.tellers_recount:
            return Refusal("recount-rules", "under this council's rules, only a new answer causes a count.")
        return None if fact.membership is None else Refusal("teller-only", "only tellers can sign this.")

    def _judge_program(self, body: EnrolProgram, epoch: int) -> Refusal | None:
        if not self._get_charter(epoch).behaviour.program_keys:
            return Refusal("program-rules", "this council's rules have no keys that are limited to a program's work.")
        if not are_program_kinds(body.kinds):
            return Refusal("program-kinds", "a program cannot vote, decide, handle money or change who may write.")
        return None

    def _judge_shares(self, effect: SetShares, epoch: int) -> Refusal | None:
        if self._get_charter(epoch).shares is None:
            return Refusal("motion-shares", "under this council's charter, all members have the same share.")
        if len({member for member, _ in effect.shares}) < len(effect.shares):
            return Refusal("motion-shares", "the motion would give someone two different shares.")
        return None

    def judge_effect(self, effect: Effect, deps: tuple[bytes, ...]) -> Refusal | None:
        """Return why a motion or ballot cannot propose a change, such as admitting a member, or None if it can.

        effect: the change.
        deps: the ids of the operations on which the motion or the ballot directly builds.
        """
        if isinstance(effect, Admit) and (effect.request not in deps or not self._is_request(effect.request)):
            return Refusal("motion-request", "the motion would admit someone who did not ask to join.")
        if isinstance(effect, Erase) and effect.operation not in deps:
            return Refusal("motion-erase", "the motion would erase an operation that is not among its deps.")
        if isinstance(effect, Adopt) and (
            effect.version not in deps or self._discussion.proposal_of.get(effect.version) != effect.proposal
        ):
            return Refusal("motion-version", "the motion would adopt a version that does not belong to that proposal.")
        if isinstance(effect, Office) and (len(set(effect.members)) != len(effect.members) or is_blank(effect.office)):
            return Refusal("motion-office", "the office has no name, or someone would hold it twice.")
        if isinstance(effect, Form | Reform):
            return check_committee(effect)
        if isinstance(effect, SetShares):
            return Refusal("motion-shares", "only a motion can change the shares of members.")
        if isinstance(effect, HandUp | Adopt) and effect.matter and is_blank(effect.matter):
            return Refusal("motion-matter", "the matter has no name.")
        if isinstance(effect, Instruct):
            return check_instruction(effect.split, effect.allowed)
        if isinstance(effect, SeatChild) and (
            effect.application not in deps or not self._seats.is_application(effect.application)
        ):
            return Refusal("motion-seat", "the motion would give a seat to a council that did not ask for one.")
        return None
