"""The one query for how a text, a vote or a motion stands, why its last attempt ended, and what replaced it.

It reads one council's log. `OutcomesAbove` says what of that reaches the members below, and `messages/outcomes.py`
has the words.
"""

from dataclasses import dataclass, replace
from functools import cached_property

from folkmoot.engine.councils.history_index import find_adoption, get_version, list_endorsements_about
from folkmoot.engine.councils.relayed_words import is_relay
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.endorsement_ballots import find_endorsement_ballot
from folkmoot.views.messages.discussion.current_text import find_base_version, is_version_erased
from folkmoot.views.messages.failure_reasons import VOTE_ABOVE_ENDED
from folkmoot.views.messages.federation.referrals import Referral, find_entry_referral, find_referral, is_referred
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect, has_lapsed, is_adopted
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot.views.queries.discussion.alternatives import Wording
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, get_adoption
from folkmoot.views.queries.federation.endorsement_outcomes import find_outcome
from folkmoot.views.queries.federation.late_instructions import comes_too_late, find_referral_failure
from folkmoot.views.queries.federation.recorded_outcomes import TERMS, Stage
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.outcomes.late_ends import find_late_end
from folkmoot.views.queries.outcomes.setbacks import find_motion_setback, find_vote_setback
from folkmoot.views.schemas.outcomes import Setback
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import parse_operation_id


@dataclass
class QuestionOutcome:
    """How a question stands. In a council of people, the stage `delegates` means that its members can agree.

    setback: why its last attempt ended. A text can have one and still be open.
    successor: the version that took the place of this one.
    vote, asking: the council's own ballot and the member councils' ballot that count.
    entry: the entry with which an epoch recorded the council's decision.
    subject: the version or digest about which the member councils are asked.
    """

    stage: Stage = "lapsed"
    setback: Setback | None = None
    successor: bytes | None = None
    vote: Ballot | None = None
    asking: Ballot | None = None
    entry: EpochEntry | None = None
    referral: Referral | None = None
    subject: bytes | None = None

    @property
    def is_open(self) -> bool:
        """Whether it has no outcome yet."""
        return self.stage in ("delegates", "voting", "communes", "agreed")

    @property
    def is_amended(self) -> bool:
        """Whether it is a version that gave way to another before it could apply or be refused."""
        return self.stage == "lapsed" and self.successor is not None

    @property
    def late_end(self) -> int | None:
        """`ResultLine.late_end` of the ballot that has the last word."""
        return find_late_end(self.asking or self.vote)


class QuestionOutcomes:
    """The outcomes of one council's questions, each worked out on demand. Do not keep it over changes."""

    def __init__(self, service: CouncilSource, council: Council) -> None:
        self._service = service
        self._council = council

    @cached_property
    def statuses(self) -> ProposalStatuses:
        """The support for the council's open texts."""
        return ProposalStatuses(self._service, self._council, PeopleNames(self._service, self._council))

    def find(self, id: bytes) -> QuestionOutcome:
        """Return the outcome of a version, a ballot or a motion. A proposal's id is that of its first version."""
        council = self._council
        if id in council.discussion.proposal_of:
            return self._follow_version(council.discussion.proposals[council.discussion.proposal_of[id]], id)
        if (ballot := council.ballot_box.ballots.get(id)) is not None:
            return self._follow_endorsement(ballot) if ballot.endorsing else self._follow_vote(ballot)
        return self._follow_motion(id) if id in council.motions else QuestionOutcome()

    def find_referred(self, referral: Referral) -> QuestionOutcome:
        """Return the outcome of a decision that needs an endorsement, whether a motion or a ballot made it."""
        return self._follow_entry(self._council.settled[referral.reason][1], None)

    def _follow_version(self, proposal: Proposal, id: bytes) -> QuestionOutcome:
        council = self._council
        statuses = self.statuses
        votes = [council.ballot_box.ballots[one] for one in council.ballot_box.adopting.get(id, ())]
        if (entry := find_adoption(council, id)) is not None:
            return self._follow_entry(entry, next((one for one in votes if entry["reason"] in one.certificates), None))
        for vote in votes:
            if (outcome := self._follow_vote(vote)).stage == "voting":
                return outcome
        wording = next((one for one in statuses.list_open(proposal) if one.version.id == id), None)
        setback = statuses.find_setback(proposal, wording or Wording(proposal.versions[id]))
        outcome = QuestionOutcome("lapsed", setback, vote=next(reversed(votes), None))
        if setback is not None and setback.ballot is not None:
            outcome.vote = council.ballot_box.ballots[parse_operation_id(setback.ballot)]
        motions = (one.id for one in statuses.adoptions.get(proposal.id, ()) if get_adoption(one).version == id)
        if any(map(council.passed, motions)) or (wording and not statuses.is_rejected(proposal, wording)):
            return replace(outcome, stage="delegates")
        if setback is not None and setback.is_rejection:
            return replace(outcome, stage="refused")
        if council.withdrawn(proposal.id):
            return replace(outcome, setback=Setback("withdrawn"))
        if is_version_erased(council, id):
            return replace(outcome, setback=Setback("deleted"))
        equal = statuses.arrange(proposal).find(id)
        successor = find_base_version(council, proposal) if equal is None else equal.version
        if (carried := statuses.find_carried(proposal, id)) is not None and carried.wording is not None:
            successor = carried.wording.version
        if successor.id == id:
            return replace(outcome, stage="delegates")  # It waits for an assembly.
        return replace(outcome, setback=Setback("amended"), successor=successor.id)

    def _follow_vote(self, ballot: Ballot) -> QuestionOutcome:
        council = self._council
        settled = find_epoch_effect(council, ballot)
        if settled is not None and settled[1]["kind"] not in ("lapse", "decision"):
            return self._follow_entry(settled[1], ballot)
        if (setback := find_vote_setback(self._service, council, ballot)) is not None:
            return QuestionOutcome("refused" if setback.is_rejection else "lapsed", setback, vote=ballot)
        # Only the next epoch shows what follows from an approved change.
        is_unrecorded = settled is None and ballot.body.effect is not None and is_adopted(ballot)
        is_running = is_unrecorded or is_undecided(self._service, council, ballot)
        return QuestionOutcome("voting" if is_running else "decided", vote=ballot)

    def _follow_motion(self, id: bytes) -> QuestionOutcome:
        council = self._council
        twins = group_twins(council).list_group(id)
        for entry in (council.settled[one][1] for one in twins if one in council.settled):
            if entry["kind"] != "lapse":
                return self._follow_entry(entry, None)
        setback = find_motion_setback(council, council.motions[twins[0]])
        for motion in filter(None, map(council.pending().motions.get, twins)):
            why = find_superseded_reason(council, motion, self._service.clock())
            if why is None and comes_too_late(self._service, motion.effect):
                why = VOTE_ABOVE_ENDED
            if council.passed(motion.id) or (why is None and council.count(motion).assents):
                return QuestionOutcome("delegates")
            setback = Setback("dropped") if why is None else Setback("obsolete", why=why)
        return QuestionOutcome("lapsed", setback)

    def _follow_endorsement(self, ballot: Ballot) -> QuestionOutcome:
        """Return the outcome of what a ballot puts to the member councils, even if a later ballot asked again."""
        council = self._council
        subject = ballot.body.endorses
        assert subject is not None
        if isinstance(effect := read_effect(ballot.body.effect), Instruct):
            asking = find_endorsement_ballot(council, subject, 0, effect) or ballot
            stage = TERMS[find_outcome(self._service, council, subject, asking, None)].stage
            return QuestionOutcome(stage, asking=asking, subject=subject)
        if (referral := find_referral(council, subject, ballot.epoch)) is not None:
            return self.find_referred(referral)
        return self.find(subject) if subject in council.discussion.proposal_of else QuestionOutcome()

    def _follow_entry(self, entry: EpochEntry, vote: Ballot | None) -> QuestionOutcome:
        """Return what has become of a decision that an epoch recorded."""
        council = self._council
        outcome = QuestionOutcome("decided", vote=vote, entry=entry)
        if is_referred(entry):
            referral = outcome.referral = find_entry_referral(council, entry)
            subject = outcome.subject = get_version(entry) if referral is None else referral.subject
            outcome.asking = self._find_asking(subject, referral)
            outcome.stage = TERMS[find_outcome(self._service, council, subject, outcome.asking, referral)].stage
            if referral and not outcome.is_open and (why := find_referral_failure(self._service, council, referral)):
                outcome.setback = Setback("obsolete", why=why)
        if entry["kind"] != "adopt" or outcome.is_open or outcome.stage in ("in force", "refused"):
            return outcome
        adopted = council.head.adopted[entry["proposal"]]
        if adopted.version == entry["version"]:
            return outcome
        if outcome.stage == "lapsed":
            return replace(outcome, setback=Setback("amended"), successor=adopted.version)
        current = council.head.in_force(entry["proposal"]) or adopted
        if current.version == entry["version"]:
            return outcome  # Its successor still waits for the member councils.
        return replace(outcome, stage="replaced", successor=current.version)

    def _find_asking(self, subject: bytes, referral: Referral | None) -> Ballot | None:
        council = self._council
        if subject in council.head.waiting() and referral is find_referral(council, subject):
            epoch = referral.epoch if referral else council.head.adopted[council.discussion.proposal_of[subject]].epoch
            return find_endorsement_ballot(council, subject, epoch)
        asked = [
            one
            for one in list_endorsements_about(council, subject)
            if not is_relay(one) and find_referral(council, subject, one.epoch) is referral
        ]
        counted = [one for one in asked if one.certified and not has_lapsed(council, one)]
        return next(reversed(counted or asked), None)
