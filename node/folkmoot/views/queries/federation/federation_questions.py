"""Follow each question of a federation from its proposal to its outcome, whether delegates agreed to it or voted.

Only the federation's log is read, so a computer that hosts several communes knows no more than any other.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from operator import itemgetter
from typing import NamedTuple

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.relayed_words import find_instructed_ballot
from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import format_version_title
from folkmoot.views.messages.federation.referrals import ballot_needs_endorsement, find_referral, needs_endorsement
from folkmoot.views.messages.federation.waiting_effects import build_sheet, find_asked_effect, format_effect_title
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.ballots.ballot_states import Standing, find_standing, is_open
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.councils_above import list_tiers_above
from folkmoot.views.queries.federation.delegate_votes import asks_member_councils
from folkmoot.views.queries.federation.departures import find_departure
from folkmoot.views.queries.federation.endorsement_outcomes import was_opened
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.upward_proposals import list_proposed_up
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcome, QuestionOutcomes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Adopt, Effect, Move
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.tally import is_list


@dataclass(kw_only=True)
class FederationQuestion(QuestionOutcome):
    """One version of a text, another decision, or a vote, with all that has happened to it.

    id: that of the version, or else of the first motion or ballot.
    time: that of its latest motion or ballot, in ms.
    proposer: a membership; None if the question comes from further up.
    assents: a membership -> its assent. Withdrawn ones are left out.
    needed: how many assents it takes, while it is with the delegates.
    ballots: all ballots about it, of delegates and of communes, the oldest first.
    standing: that of `asking`, or else of `vote`, while the question waits for that ballot.
    """

    id: bytes
    time: int
    proposer: bytes | None
    proposal: bytes | None = None
    effect: Effect | None = None
    motions: list[bytes] = field(default_factory=list)
    assents: dict[bytes, bytes] = field(default_factory=dict)
    needed: int = 0
    ballots: list[Ballot] = field(default_factory=list)
    standing: Standing | None = None
    relays: Instruct | None = None
    needs_communes: bool = False

    @property
    def takes_answers(self) -> bool:
        """Whether a ballot about it takes votes or answers now."""
        return self.standing is not None and self.standing.takes_votes

    @property
    def is_decided_alone(self) -> bool:
        """Whether the delegates have decided it, and it needed no endorsement."""
        return self.stage in ("decided", "replaced") and self.subject is None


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


def list_delegate_record(service: CouncilSource, parent: Council, home: Council) -> list[FederationQuestion]:
    """List the questions by which the members of `home` judge their delegates in `parent`.

    An amended version stays if the commune was asked in a ballot, or if it is the last that its delegate agreed to.
    """
    questions = list_federation_questions(service, parent, home)
    seats = parent.branch.seats_of(home.id)
    kept = {one.id for one in drop_amended(questions)}
    kept |= {one.id for one in questions for ballot in one.ballots if not ballot.roll.keys().isdisjoint(seats)}
    agreed = [(parent.dag.rows[one.assents[seat]], one) for one in questions for seat in seats if seat in one.assents]
    last = {one.proposal: one.id for _, one in sorted(agreed, key=itemgetter(0))}
    return [one for one in questions if one.id in kept or last.get(one.proposal) == one.id]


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
    if best and (vote := parent.ballot_box.ballots.get(id)) and not vote.endorsing and is_open(service, parent, vote):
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
        for question in (
            list_federation_questions(service, parent, child) if id in parent.discussion.proposal_of else ()
        ):
            if question.id == id:
                return parent, question
    return None


def list_open_texts(
    service: CouncilSource, council: Council, statuses: ProposalStatuses
) -> Iterator[tuple[bytes, int]]:
    """Yield each undecided version with the number of assents that it takes, except drafts on their way up."""
    proposed = list_proposed_up(service, council)
    if any(id not in service.councils for id in council.head.parents):
        # A suggestion names a version above, which cannot be recognised without that council's log.
        anchored = {one.body.on for one in council.anchors.operations.values()}
        proposed |= {council.discussion.proposal_of[id] for id in anchored if id in council.discussion.proposal_of}
    passing = {id for id in proposed if is_draft(council, id)}
    for proposal in (one for one in council.discussion.proposals.values() if one.id not in passing):
        for wording in statuses.list_open(proposal):
            yield wording.version.id, statuses.get_needed(wording)


def drop_amended(questions: Sequence[FederationQuestion]) -> list[FederationQuestion]:
    """Leave out the versions whose successor is listed too, so that a text has one row."""
    listed = {one.id for one in questions}
    return [one for one in questions if not (one.is_amended and one.successor in listed)]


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
        self._outcomes = QuestionOutcomes(service, council)
        self._questions: dict[bytes, FederationQuestion] = {}
        self._by_reason: dict[bytes, FederationQuestion] = {}
        """The id of a motion or certificate -> its question."""

    def build(self) -> list[FederationQuestion]:
        """Return all questions, except motions in which no commune had a part."""
        council = self._council
        self._add_motions()
        for ballot in council.ballot_box.ballots.values():
            if not ballot.endorsing:
                self._add_vote(ballot)
        for version, needed in list_open_texts(self._service, council, self._outcomes.statuses):
            self._note(version, version).needed = needed
        for ballot in council.ballot_box.ballots.values():
            if ballot.endorsing:
                self._add_asking(ballot)
        seats = {id for id, member in council.branch.people.items() if member.seat is not None}
        return [
            one
            for one in map(self._settle, self._questions.values())
            if one.proposal
            or one.subject
            or (one.needs_communes and one.is_open)
            or seats & one.assents.keys()
            or any(map(asks_member_councils, one.ballots))
            if not self._is_part_of_tally(one)
        ]

    def _is_part_of_tally(self, question: FederationQuestion) -> bool:
        """Return whether a motion is only a delegate's list for a vote above, which counts without being decided."""
        effect = question.effect
        if not isinstance(effect, Instruct) or question.entry is not None or question.ballots:
            return False
        if not self._council.charter.behaviour.answers_tallied:
            return False
        above = find_instructed_ballot(self._service.councils, effect)
        is_whole_list = [part == whole and is_list(choice) for part, whole, choice in effect.split] == [True]
        return is_whole_list and (above is None or above.standpoints.counts_tallies)

    def _note(self, id: bytes, event: bytes) -> FederationQuestion:
        """Return the question `id`, which is added if it is new, with the time of the operation `event`."""
        council = self._council
        if id not in self._questions:
            proposal = council.discussion.proposal_of.get(id)
            self._questions[id] = FederationQuestion(
                id=id,
                time=0,
                proposer=council.membership_of(id),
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
            is_text = isinstance(effect, Adopt) and effect.version in council.discussion.proposal_of
            id = effect.version if isinstance(effect, Adopt) and is_text else groups.get_lead(fact.id)
            question = self._by_reason[fact.id] = self._note(id, fact.id)
            question.motions.append(fact.id)
            question.effect = effect
            question.needs_communes = needs_endorsement(council, effect)
            assents: tuple[bytes, ...] = ()
            if fact.id in council.settled:
                assents = tuple(council.settled[fact.id][1].get("assents", ()))
            elif (motion := pending.get(fact.id)) is not None:
                count = council.count(motion)
                assents = count.assents
                question.needed = count.needed
            question.assents |= {member: one for one in assents if (member := council.membership_of(one))}

    def _add_vote(self, ballot: Ballot) -> None:
        council = self._council
        effect = read_effect(ballot.body.effect)
        question = self._note(ballot.adopts or ballot.id, ballot.id)
        question.ballots.append(ballot)
        question.needs_communes = effect is not None and ballot_needs_endorsement(council, effect, ballot)
        self._by_reason |= dict.fromkeys(ballot.certificates, question)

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
            question = self._note(
                subject if subject and subject in council.discussion.proposal_of else ballot.id, ballot.id
            )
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

    def _settle(self, question: FederationQuestion) -> FederationQuestion:
        """Return a question with its outcome."""
        outcome = self._outcomes.find(question.ballots[-1].id if question.relays else question.id)
        question = replace(question, **vars(outcome))
        if outcome.entry is not None or outcome.subject is not None:
            question.needs_communes = outcome.subject is not None
        if ballot := {"voting": outcome.vote, "communes": outcome.asking}.get(outcome.stage):
            question.standing = find_standing(self._service, self._council, ballot)
        return question
