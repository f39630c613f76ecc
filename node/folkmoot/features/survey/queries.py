"""Surveys as the API shows them: the answers of each member council, and the statements on which they agree.

Each council's totals are signed by its tellers, the computers that counted them.
"""

from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.tracing import build_operation_loader
from folkmoot.errors import Refused
from folkmoot.features.survey.agreement import compare_councils
from folkmoot.features.survey.schemas import (
    LocalSurveyVote,
    StatementAnswer,
    SurveyAnswer,
    SurveyedCouncil,
    SurveyVoteState,
)
from folkmoot.features.survey.sum_queries import is_by_known_tellers, list_valid_sums, map_counted_sums
from folkmoot.views.messages.discussion.attachments import attachment_text, title_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_undecided
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.trace_legs import build_first_leg
from folkmoot_protocol.council.household.surveys import Survey
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.survey_sums import (
    MIN_VOTES,
    CertifiedSums,
    SumProof,
    SurveyStatements,
    matches_survey,
    read_certified_sums,
)
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from folkmoot_protocol.time_units import DAY_MS

_CACHED_SUMS: Final = 128
_MIN_COMPARED: Final = 2
_MAX_OVERTIME_MS: Final = 14 * DAY_MS
"""How long after the end of a survey a council's vote on it may end, besides the council's notice."""

_read_sums = lru_cache(_CACHED_SUMS)(read_certified_sums)


def get_survey(council: Council, id: bytes) -> Survey:
    """Return the survey with this id. Raises `Refused` if there is none."""
    survey = council.surveys.survey(id)
    if survey is None:
        raise Refused("unknown-operation", "That is not a survey in this council.")
    return survey


def list_surveys(service: CouncilSource, council: Council) -> list[SurveyAnswer]:
    """Return the surveys of a council that were not withdrawn, the latest first."""
    return [build_survey(service, council, one) for one in reversed(council.surveys.all()) if not one.back]


def list_parent_surveys(service: CouncilSource, council: Council) -> list[SurveyAnswer]:
    """Return the surveys of the parent councils, which this council can answer."""
    parents = sorted(council.head.parents & service.councils.keys())
    return [survey for parent in parents for survey in list_surveys(service, service.councils[parent])]


def read_statements(service: CouncilSource, council: Council, survey: Survey) -> SurveyStatements | None:
    """Return a survey's title and the statements that it asks about.

    Returns None if the title was erased or has not reached this node yet.
    """
    title = title_text(service, council, survey.id, survey.asked.title)
    return None if title is None else SurveyStatements(survey.id, title, tuple(survey.asked.statements))


def list_sums(service: CouncilSource, council: Council, survey: Survey) -> dict[bytes, CertifiedSums]:
    """Map the seat (membership id) of each member council that has answered a survey to the totals that count."""
    statements = read_statements(service, council, survey)
    return {} if statements is None else map_counted_sums(service, council, survey, statements)


def build_survey(service: CouncilSource, council: Council, survey: Survey) -> SurveyAnswer:
    """Return a survey with each member council's result, the councils that have not answered, and how much they agree.

    The result also ranks the statements by agreement, and names the one on which the councils differ most.
    """
    names = PeopleNames(service, council)
    sums = {} if survey.back else list_sums(service, council, survey)
    title = title_text(service, council, survey.id, survey.asked.title)
    is_withdrawn = survey.back or survey.asked.title in council.erased(survey.id)
    agreement = compare_councils([result.sums for result in sums.values()]) if sums else None
    seat_names = {seat: names.person(seat).name for seat in council.head.seats}
    return SurveyAnswer(
        survey=format_operation_id(survey.id),
        council=format_operation_id(council.id),
        title=None if is_withdrawn else title,
        text=None if is_withdrawn else attachment_text(service, council, survey.id, survey.asked.text),
        by=names.person(survey.by),
        time=survey.time,
        until=survey.until,
        back=is_withdrawn,
        over=is_withdrawn or service.clock() >= survey.until,
        statements=[
            StatementAnswer(
                words=text,
                lowest=None if agreement is None else agreement.lowest[index].as_integer_ratio(),
                apart=None if agreement is None else agreement.apart[index].as_integer_ratio(),
            )
            for index, text in enumerate(survey.asked.statements)
        ],
        councils=sorted(
            (
                SurveyedCouncil(
                    seat=format_operation_id(seat),
                    council=format_operation_id(result.council),
                    name=seat_names[seat],
                    ballot=format_operation_id(result.ballot),
                    people=result.people,
                    voted=result.voted,
                    signed=result.signed,
                    sums=list(result.sums),
                )
                for seat, result in sums.items()
            ),
            key=lambda row: (row.name.casefold(), row.seat),
        ),
        missing=sorted((seat_names[seat] for seat in council.head.seats if seat not in sums), key=str.casefold),
        order=list(range(len(survey.asked.statements))) if agreement is None else agreement.order,
        differ=None if agreement is None or len(sums) < _MIN_COMPARED else agreement.differ,
    )


def list_local_votes(service: CouncilSource, council: Council, survey: Survey) -> list[LocalSurveyVote]:
    """Return how far each member council whose log is on this node has got with answering a survey.

    For example, its vote is not opened yet, is running, or has totals that are ready or were sent.
    """
    votes = (find_local_vote(service, council, survey, seat) for seat in council.head.seats)
    return [vote for vote in votes if vote is not None]


def find_local_vote(service: CouncilSource, council: Council, survey: Survey, seat: bytes) -> LocalSurveyVote | None:
    """Return how far a member council has got with answering a survey. None if this node lacks that council's log.

    The state is `unasked` (no vote was opened), `open`, `few` (the totals cannot be published), `ready` or `sent`.
    Totals that were sent but do not count yet come with a reason.

    seat: the id of its membership in the council that asks.
    """
    statements = read_statements(service, council, survey)
    child = service.councils.get(council.head.seats[seat].council)
    if child is None or statements is None:
        return None
    inquiry = _Inquiry(service, council, survey, statements, seat, child)
    ballot = inquiry.find_ballot()
    state, reason = ("unasked", None) if ballot is None else inquiry.find_state(ballot)
    return LocalSurveyVote(
        seat=format_operation_id(seat),
        council=format_operation_id(child.id),
        name=child.charter.name,
        ballot=None if ballot is None else format_operation_id(ballot.id),
        state=state,
        reason=reason,
    )


def _explain_unpublishable(service: CouncilSource, council: Council, ballot: Ballot) -> str:
    """Say in a sentence why a council's finished vote on a survey has no result that can be sent."""
    names = PeopleNames(service, council)
    result = build_result_line(council, names, ballot)
    language = names.language
    if result is None or result.withdrawn is not None:
        return language.gettext("This vote was cancelled, so it has no result.")
    if result.outcome == "no quorum":
        return language.gettext(
            "Too few of us voted: %(voted)s of %(people)s. At least %(needed)s have to, so our answers are not sent.",
            voted=result.voted,
            people=result.people,
            needed=max(result.needed, MIN_VOTES),
        )
    if result.outcome == "decided" and result.voted < MIN_VOTES:
        return language.gettext("Fewer than five of us voted, so our answers are not sent.")
    return language.gettext("Our vote has no result that can be sent.")


def find_local_proof(service: CouncilSource, council: Council, survey: Survey, seat: bytes) -> SumProof | None:
    """Return a member council's signed survey totals, from its log on this node. None if there are none to publish.

    seat: the id of the member council's membership in `council`, which runs the survey.
    """
    statements = read_statements(service, council, survey)
    child = service.councils.get(council.head.seats[seat].council)
    if child is None or statements is None:
        return None
    ballot = _Inquiry(service, council, survey, statements, seat, child).find_ballot()
    return None if ballot is None else build_proof(service, child, ballot, statements)


@dataclass(frozen=True, slots=True)
class _Inquiry:
    """A survey by `parent`, as it is put to the council `child`, which has `seat` there."""

    service: CouncilSource
    parent: Council
    survey: Survey
    statements: SurveyStatements
    seat: bytes
    child: Council

    def find_ballot(self) -> Ballot | None:
        """Return the ballot in which the council's members answer, or None.

        If there are several, it is the latest with a result that can be sent, or else the running one with the most
        voters, or else the latest.
        """
        matches = sorted(filter(self._can_answer, self.child.ballot_box.ballots.values()), key=self._rank, reverse=True)
        if len(matches) < 2:
            return next(iter(matches), None)
        return next((ballot for ballot in matches if self._find_sendable_sums(ballot)), matches[0])

    def find_state(self, ballot: Ballot) -> tuple[SurveyVoteState, str | None]:
        """Return the state of the council's answer in `ballot`, and the reason if it cannot count, or not yet."""
        sent = list(list_valid_sums(self.service, self.parent, self.survey, self.statements, self.seat))
        if any(is_by_known_tellers(self.parent, self.survey, self.seat, sums) for sums in sent):
            return "sent", None
        if is_undecided(self.service, self.child, ballot):
            return "open", None
        own = self._find_sendable_sums(ballot)
        if own is None:
            return "few", _explain_unpublishable(self.service, self.child, ballot)
        if not any((sums.ballot, sums.sums, sums.vouching) == (own.ballot, own.sums, own.vouching) for sums in sent):
            return "ready", None
        names = PeopleNames(self.service, self.child)
        return "sent", names.language.gettext(
            "Our answers were sent. They count once %(name)s has accepted our new counting computers.",
            name=names.council(self.parent.id),
        )

    def _can_answer(self, ballot: Ballot) -> bool:
        """Return whether a ballot could give a result to send in good time. Any member can open one that cannot."""
        body = ballot.body
        if body.question.options != list(self.statements.statements):
            return False  # This spares loading the operations of most ballots.
        if body.committee is not None or body.classes is not None or body.weights:
            return False
        latest_end = self.survey.asked.until + 1000 * ballot.charter.durations.notice + _MAX_OVERTIME_MS
        if body.deadline > latest_end and not ballot.certified:
            return False
        opening = self.service.find_envelope(self.child.id, ballot.id)
        return (
            opening is not None
            and matches_survey(opening, self.statements)
            and not find_standing(self.service, self.child, ballot).never_opened
        )

    def _rank(self, ballot: Ballot) -> tuple[bool, int, int, bytes]:
        is_running = is_undecided(self.service, self.child, ballot)
        voters = {cast.voter for cast in ballot.casts.values()} if is_running else set()
        return is_running, len(voters), ballot.body.deadline, ballot.id

    def _find_sendable_sums(self, ballot: Ballot) -> CertifiedSums | None:
        """Return a ballot's totals if the parent would count them, now or once it knows the council's
        present tellers.
        """
        proof = build_proof(self.service, self.child, ballot, self.statements)
        if proof is None:
            return None
        sums = _read_sums(self.statements, self.child.id, proof)
        assert isinstance(sums, CertifiedSums)
        known = {key for key, _ in self.parent.head.seats[self.seat].tellers}
        has_new_tellers = known != {teller.key for teller in self.child.head.tellers}
        return sums if has_new_tellers or is_by_known_tellers(self.parent, self.survey, self.seat, sums) else None


def build_proof(
    service: CouncilSource, council: Council, ballot: Ballot, statements: SurveyStatements
) -> SumProof | None:
    """Return the proof of a council's survey result: the vote totals of `ballot`, signed by the tellers.

    None if the ballot does not provide a valid proof for the survey's statements.
    """
    leg = build_first_leg(council, build_operation_loader(service, council), ballot)
    if not isinstance(leg, TraceLeg) or leg.ballot is None:
        return None
    epochs = encode([list(epoch) for epoch in leg.epochs])
    proof = SumProof(leg.founding, epochs, leg.ballot.record, leg.ballot.signatures, leg.ballot.opening)
    return None if isinstance(_read_sums(statements, council.id, proof), Refusal) else proof
