"""Follow each question of a federation from its proposal to its outcome, whether delegates agreed to it or voted.

Only the federation's log is read, so a computer that hosts several communes knows no more than any other.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from node.engine.councils.passed_questions import shares_debate
from node.engine.councils.visitor_view import CouncilSource
from node.engine.federation.endorsement_ballots import find_endorsement_ballot
from node.views.messages.discussion.attachments import format_version_title
from node.views.messages.federation.referrals import (
    Referral,
    ballot_needs_endorsement,
    find_referral,
    is_referred,
    list_referrals,
    needs_endorsement,
)
from node.views.messages.federation.waiting_effects import build_sheet, find_asked_effect, format_effect_title
from node.views.messages.motions.effect_wording import word_effect
from node.views.messages.motions.motions import describe_motion
from node.views.messages.people import PeopleNames
from node.views.messages.reader_context import capitalize
from node.views.queries.ballots.ballot_results import (
    find_epoch_effect,
    has_lapsed,
    has_valid_result,
    is_adopted,
    is_voted_down,
)
from node.views.queries.ballots.ballot_states import Standing, find_standing, is_open, is_undecided
from node.views.queries.ballots.ballots import find_ballot_title
from node.views.queries.discussion.drafts import is_draft
from node.views.queries.discussion.proposal_status import ProposalStatuses
from node.views.queries.federation.binding_decisions import get_endorsement_title
from node.views.queries.federation.councils_above import list_tiers_above
from node.views.queries.federation.delegate_votes import asks_member_councils
from node.views.queries.federation.departures import find_departure
from node.views.queries.federation.endorsement_outcomes import find_outcome, was_opened
from node.views.queries.federation.mandates import list_seat_delegates
from node.views.queries.federation.recorded_outcomes import TERMS, Stage
from node.views.queries.federation.seats import find_seat
from node.views.queries.federation.upward_proposals import list_proposed_up
from node.views.queries.motions.obsolete_motions import find_superseded_reason
from node.views.queries.motions.twins import group_twins
from protocol.council.council import Council
from protocol.council.epoch_entry import EpochEntry
from protocol.council.operations.ballot_effects import read_effect
from protocol.council.operations.kinds import Adopt, Effect, Move
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot


@dataclass(slots=True)
class FederationQuestion:
    """One version of a text, another decision, or a vote, with all that has happened to it.

    id: that of the version, or else of the first motion or ballot.
    time: that of its latest motion or ballot, in ms.
    proposer: a membership; None if the question comes from further up.
    subject: the version or digest about which the communes are asked, once the delegates have decided.
    assents: a membership -> its assent. Withdrawn ones are left out.
    needed: how many assents it takes, while it is with the delegates.
    ballots: all ballots about it, of delegates and of communes, the oldest first.
    vote, asking: the delegates' ballot and the communes' ballot that count.
    standing: that of `asking`, or else of `vote`, while the question waits for that ballot.
    entry: the entry with which an epoch recorded the delegates' decision.
    """

    id: bytes
    time: int
    proposer: bytes | None
    stage: Stage = "lapsed"
    proposal: bytes | None = None
    effect: Effect | None = None
    subject: bytes | None = None
    motions: list[bytes] = field(default_factory=list)
    assents: dict[bytes, bytes] = field(default_factory=dict)
    needed: int = 0
    ballots: list[Ballot] = field(default_factory=list)
    vote: Ballot | None = None
    asking: Ballot | None = None
    standing: Standing | None = None
    entry: EpochEntry | None = None
    referral: Referral | None = None
    relays: Instruct | None = None
    needs_communes: bool = False

    @property
    def is_open(self) -> bool:
        """Whether it has no outcome yet."""
        return self.stage in ("delegates", "voting", "communes", "agreed")

    @property
    def takes_answers(self) -> bool:
        """Whether a ballot about it takes votes or answers now."""
        return self.standing is not None and self.standing.takes_votes


class DelegateAssent(NamedTuple):
    """Who agreed to a question for a commune, and when (ms). person: their public key."""

    name: str
    person: bytes
    time: int


def list_federation_questions(
    service: CouncilSource, parent: Council, home: Council | None
) -> list[FederationQuestion]:
    """List a federation's questions: the open ones first, then the latest first.

    home: the commune whose members are to read them; None for the federation's own members.
    """
    if home is not None and find_departure(service, home, parent.id) is not None:
        return []  # The stages would tell of later decisions. `OutcomesAbove` has what its members keep.
    questions = [one for one in _Histories(service, parent).build() if home is None or _may_read(parent, home, one)]
    return sorted(questions, key=lambda one: (not one.is_open, -one.time, one.id))


def find_federation_question(
    service: CouncilSource, parent: Council, home: Council | None, id: bytes
) -> FederationQuestion | None:
    """Return the question to which a proposal, version, motion, digest or ballot belongs, or None.

    A proposal shares its id with its first version. It stands for its most urgent question, or else its latest.
    """
    found = [
        one
        for one in list_federation_questions(service, parent, home)
        if id in (one.id, one.proposal, one.subject, *one.motions, *(ballot.id for ballot in one.ballots))
    ]
    best = min(found, key=lambda one: (one.stage not in ("voting", "communes"), one.stage == "lapsed"), default=None)
    # Communes can instruct their delegates in each of several votes on one text.
    if best and (vote := parent.box.ballots.get(id)) and not vote.endorsing and is_open(service, parent, vote):
        return replace(
            best, stage="voting", vote=vote, asking=None, subject=None, standing=find_standing(service, parent, vote)
        )
    return best


def find_question_above(service: CouncilSource, home: Council, id: bytes) -> tuple[Council, FederationQuestion] | None:
    """Return a question one or two tiers up that the members of `home` may see, with its council."""
    tiers = reversed(list_tiers_above(service, home))  # Only the higher council knows all versions of a relayed text.
    found = ((parent, find_federation_question(service, parent, child, id)) for parent, child in tiers)
    return next(((parent, question) for parent, question in found if question is not None), None)


def find_version_above(service: CouncilSource, home: Council, id: bytes) -> tuple[Council, FederationQuestion] | None:
    """Return the question about exactly this version, even if other versions of its proposal are more urgent."""
    for parent, child in list_tiers_above(service, home):
        for question in list_federation_questions(service, parent, child) if id in parent.talk.proposal_of else ():
            if question.id == id:
                return parent, question
    return None


def list_open_texts(service: CouncilSource, council: Council) -> Iterator[tuple[bytes, int | None]]:
    """Yield each undecided version with the number of assents that it takes, or with None if a vote rejected it."""
    statuses = ProposalStatuses(service, council, PeopleNames(service, council))
    passing = {id for id in list_proposed_up(service, council) if is_draft(council, id)}
    for proposal in (one for one in council.talk.proposals.values() if one.id not in passing):
        for wording in statuses.list_open(proposal):
            yield wording.version.id, None if statuses.is_rejected(proposal, wording) else statuses.get_needed(wording)


def get_lasting_id(question: FederationQuestion) -> bytes:
    """Return an id that leads to this question even after its proposal gets other versions."""
    ballot = question.asking or question.vote
    return ballot.id if ballot else next(iter(question.motions), question.id)


def find_question_title(service: CouncilSource, parent: Council, question: FederationQuestion) -> str:
    """Return the title of a question's text or vote, or else what it would do."""
    names = PeopleNames(service, parent)
    if question.proposal is not None:
        return format_version_title(service, parent, question.id)
    if question.asking is not None:
        return get_endorsement_title(service, parent, question.asking)
    if question.referral is not None:
        return format_effect_title(build_sheet(service, parent, question.referral.effect), names.language)
    if question.effect is None:
        return find_ballot_title(service, parent, question.ballots[-1]) or names.language.gettext("A vote")
    if question.needs_communes:
        return format_effect_title(build_sheet(service, parent, question.effect.data()), names.language)
    if not names.language.is_precise:
        return word_effect(service, parent, names, question.effect, elsewhere=True).title
    # In these words, "we" are the federation's members.
    words = capitalize(describe_motion(service, parent, names, question.effect, None), names.language)
    return names.language.gettext("“%(title)s”", title=words)


def find_delegate_assent(
    service: CouncilSource, parent: Council, home: Council, question: FederationQuestion
) -> DelegateAssent | None:
    """Return who agreed to a question for the commune `home`, even if they were replaced since. None if no one did."""
    for seat in parent.branch.seats_of(home.id):
        if seat in question.assents and (envelope := service.find_envelope(parent.id, question.assents[seat])):
            person, _ = list_seat_delegates(parent, seat)[envelope.operation.author]
            name = PeopleNames(service, home).key_holder(person)
            return DelegateAssent(name, person, min(envelope.operation.time, service.clock()))
    return None


def _may_read(parent: Council, home: Council, question: FederationQuestion) -> bool:
    if find_seat(parent, home.id) is not None and (shares_debate(parent) or question.entry is not None):
        return True
    return any(member.person == home.id for ballot in question.ballots for member in ballot.roll.values())


class _Histories:
    """Sorts the versions, motions and ballots of a federation into questions."""

    def __init__(self, service: CouncilSource, council: Council) -> None:
        self._service = service
        self._council = council
        self._questions: dict[bytes, FederationQuestion] = {}
        self._by_reason: dict[bytes, FederationQuestion] = {}
        """The id of a motion or certificate -> its question."""

    def build(self) -> list[FederationQuestion]:
        """Return all questions, except motions in which no commune had a part."""
        council = self._council
        self._add_motions()
        for ballot in council.box.ballots.values():
            if not ballot.endorsing:
                self._add_vote(ballot)
        self._add_open_texts()
        for referral in list_referrals(council):
            question = self._by_reason[referral.reason]
            question.referral = referral
            question.subject = referral.subject
        for ballot in council.box.ballots.values():
            if ballot.endorsing:
                self._add_asking(ballot)
        for question in self._questions.values():
            self._settle(question)
        seats = {id for id, member in council.branch.people.items() if member.seat is not None}
        return [
            one
            for one in self._questions.values()
            if one.proposal
            or one.subject
            or (one.needs_communes and one.is_open)
            or seats & one.assents.keys()
            or any(map(asks_member_councils, one.ballots))
        ]

    def _note(self, id: bytes, event: bytes) -> FederationQuestion:
        """Return the question `id`, which is added if it is new, with the time of the operation `event`."""
        council = self._council
        if id not in self._questions:
            proposal = council.talk.proposal_of.get(id)
            self._questions[id] = FederationQuestion(
                id,
                0,
                council.membership_of(id),
                proposal=proposal,
                needs_communes=bool(proposal) and council.head.refers,
            )
        question = self._questions[id]
        question.time = max(question.time, min(council.time_of(event), self._service.clock()))
        return question

    def _add_motions(self) -> None:
        council = self._council
        groups = group_twins(self._council)
        pending = self._council.pending().motions
        for fact in council.motions.values():
            assert isinstance(fact.body, Move)
            effect = fact.body.effect
            is_text = isinstance(effect, Adopt) and effect.version in council.talk.proposal_of
            id = effect.version if isinstance(effect, Adopt) and is_text else groups.get_lead(fact.id)
            question = self._by_reason[fact.id] = self._note(id, fact.id)
            question.motions.append(fact.id)
            question.effect = effect
            question.needs_communes = needs_endorsement(council, effect)
            assents: tuple[bytes, ...] = ()
            if fact.id in council.settled:
                entry = council.settled[fact.id][1]
                assents = tuple(entry.get("assents", ()))
                question.entry = question.entry if entry["kind"] == "lapse" else entry
            elif (motion := pending.get(fact.id)) is not None:
                count = council.count(motion)
                assents = count.assents
                question.needed = count.needed
                is_live = assents and not is_text and not find_superseded_reason(council, motion, self._service.clock())
                if is_live or council.passed(fact.id):
                    question.stage = "delegates"
            question.assents |= {member: one for one in assents if (member := council.membership_of(one))}

    def _add_vote(self, ballot: Ballot) -> None:
        council = self._council
        effect = read_effect(ballot.body.effect)
        question = self._note(ballot.adopts or ballot.id, ballot.id)
        question.ballots.append(ballot)
        question.needs_communes = effect is not None and ballot_needs_endorsement(council, effect, ballot)
        self._by_reason |= dict.fromkeys(ballot.certificates, question)
        settled = find_epoch_effect(council, ballot)
        if settled is not None and settled[1]["kind"] not in ("lapse", "decision"):
            question.vote = ballot
            question.entry = settled[1]
        elif question.entry is None and question.stage != "voting":
            question.vote = ballot
            question.stage = self._find_vote_stage(ballot, settled and settled[1])

    def _find_vote_stage(self, ballot: Ballot, entry: EpochEntry | None) -> Stage:
        if ballot.final is None:
            return "voting" if is_undecided(self._service, self._council, ballot) else "lapsed"
        has_failed = find_standing(self._service, self._council, ballot).phase == "failed"
        if has_failed or (entry and entry["kind"] == "lapse"):
            return "lapsed"
        if is_adopted(ballot) and ballot.body.effect is not None and entry is None:
            return "voting"  # Only the next epoch shows what follows from it.
        if not has_valid_result(self._council, ballot):
            return "lapsed"
        return "refused" if not ballot.body.question.options and is_voted_down(ballot) else "decided"

    def _add_open_texts(self) -> None:
        for version, needed in list_open_texts(self._service, self._council):
            if (question := self._note(version, version)).stage != "voting" and needed is not None:
                question.stage = "delegates"
                question.needed = needed

    def _add_asking(self, ballot: Ballot) -> None:
        council = self._council
        subject = ballot.body.endorses
        effect = read_effect(ballot.body.effect)
        if isinstance(effect, Instruct):
            same = (
                one.id for one in self._questions.values() if one.subject == subject and self._continues(ballot, one)
            )
            question = self._note(next(same, ballot.id), ballot.id)
            question.relays = effect
            question.proposer = None
            question.subject = subject
        elif (referral := find_referral(council, subject, ballot.epoch)) is not None:
            question = self._note(self._by_reason[referral.reason].id, ballot.id)
        else:
            question = self._note(subject if subject and subject in council.talk.proposal_of else ballot.id, ballot.id)
        question.ballots.append(ballot)

    def _continues(self, relay: Ballot, question: FederationQuestion) -> bool:
        """Return whether a relay belongs to an earlier one on its subject, as in a text's second reading."""
        if question.relays is None:
            return False
        if question.relays == read_effect(relay.body.effect):
            return True
        # An effect that is decided twice has the same digest, but is a new question.
        is_text = find_asked_effect(self._service, self._council, relay) is None
        return is_text and was_opened(self._service, self._council, relay)

    def _settle(self, question: FederationQuestion) -> None:
        """Give a question that the delegates have decided or relayed its stage, and any question its standing."""
        if question.entry is not None and not is_referred(question.entry):
            question.stage = "decided"
            question.needs_communes = False
        elif question.entry is not None or question.relays is not None:
            question.subject = question.subject or question.id
            question.needs_communes = True
            question.asking = self._find_asking(question, question.subject)
            outcome = find_outcome(self._service, self._council, question.subject, question.asking, question.referral)
            question.stage = TERMS[outcome].stage
        ballot = {"voting": question.vote, "communes": question.asking}.get(question.stage)
        if ballot is not None:
            question.standing = find_standing(self._service, self._council, ballot)

    def _find_asking(self, question: FederationQuestion, subject: bytes) -> Ballot | None:
        council = self._council
        referral = question.referral
        asked = [one for one in question.ballots if one.endorsing]
        if question.relays is not None:
            return find_endorsement_ballot(council, subject, 0, question.relays) or asked[-1]
        if subject in council.head.waiting() and referral is find_referral(council, subject):
            epoch = referral.epoch if referral else council.head.adopted[council.talk.proposal_of[subject]].epoch
            return find_endorsement_ballot(council, subject, epoch)
        counted = [one for one in asked if one.certified and not has_lapsed(council, one)]
        return next(reversed(counted or asked), None)
