"""Turn the outcomes in councils above into the API's answers: for an endorsement, a vote, and a teller's report."""

from msgspec.structs import replace

from folkmoot.engine.councils.relayed_leads import has_idle_result
from folkmoot.engine.councils.relayed_words import is_relay, list_relayed_ballots, read_relayed_words
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import format_version_title
from folkmoot.views.messages.federation.referrals import find_referral, is_referred
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect, format_effect_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.councils_above import has_current_log
from folkmoot.views.queries.federation.departures import FollowedTier, is_before_departure, list_all_parents
from folkmoot.views.queries.federation.endorsement_outcomes import DatedOutcome, find_outcome_above
from folkmoot.views.queries.federation.endorsements import build_ballot_endorsement
from folkmoot.views.queries.federation.held_reports import HeldReport
from folkmoot.views.queries.federation.helper_ballots import is_losing_answer
from folkmoot.views.queries.federation.matters import is_bound_by
from folkmoot.views.queries.federation.recorded_outcomes import TERMS
from folkmoot.views.queries.federation.result_reports import ReportedResult
from folkmoot.views.queries.motions.ballot_decisions import build_ballot_decision
from folkmoot.views.schemas.endorsements import BindingAnswer, PassedAnswer
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.adopted_texts import EndorsementReply
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def had_part_in(parent: Council, ballot: Ballot, child: Council) -> bool:
    """Return whether a member council was on the roll of a vote, or was asked about or reviewed an endorsement."""
    seats = [one.seat for one in ballot.roll.values() if one.seat is not None and one.person == child.id]
    if not ballot.endorsing:
        return bool(seats)
    return any(not seat.suspended for seat in seats) or _is_reviewed_by(parent, ballot, child)


def build_binding_answer(
    service: CouncilSource, parent: Council, ballot: Ballot, child: Council
) -> BindingAnswer | None:
    """Return `find_outcome_above` with the answers of the councils that were asked."""
    result = find_outcome_above(service, parent, ballot, child)
    return None if result is None else _build_binding(service, result)


def build_endorsement_result(
    service: CouncilSource, parent: Council, ballot: Ballot, child: Council
) -> DecidedAnswer | None:
    """Return `find_outcome_above` as an entry in the list of the decisions of `child`."""
    if (result := find_outcome_above(service, parent, ballot, child)) is None:
        return None
    binding = _build_binding(service, result)
    title = get_endorsement_title(service, parent, ballot)
    return DecidedAnswer(
        sort="ballot",
        id=format_operation_id(ballot.id),
        title=title,
        kind={"holds": "in-force", "refused": "returned"}.get(binding.state),
        words=title,
        time=result.time,
        epoch=None,
        agreed=None,
        brief=None,
        above=binding,
        council=binding.endorsement.council,
        council_name=binding.endorsement.council_name,
    )


def build_vote_result(
    service: CouncilSource, tier: FollowedTier, ballot: Ballot, *, is_parent: bool
) -> DecidedAnswer | None:
    """Return the result of a vote in a council above, or None if it had none while the reader's council was there.

    Also None if the member councils have to endorse it, because the text shows whether it is in force.
    """
    council = tier.council
    if ballot.final is None or not is_before_departure(ballot.final.time, tier.until):
        return None
    if any(is_referred(council.settled[id][1]) for id in ballot.certificates if id in council.settled):
        return None
    row = build_ballot_decision(service, council, PeopleNames(service, council), ballot)
    if is_losing_answer(service, council, ballot):
        return None
    if tier.until is not None and row.brief is not None:
        # The reason why it no longer applies would tell of later decisions.
        row = replace(row, ended=None, brief=replace(row.brief, ended=None))
    name = collapse_spaces(council.charter.name)
    return replace(
        row,
        by=name if is_parent else None,
        council=format_operation_id(council.id),
        council_name=name,
        deed=None,
        on=None,
        rule=None,
    )


def build_reported_result(
    service: CouncilSource, home: Council, held: HeldReport, result: ReportedResult
) -> DecidedAnswer:
    """Return a result in the report `held` as an unchecked entry in the list of the decisions of `home`."""
    name = collapse_spaces(result.council_name)
    title = collapse_spaces(result.title)
    is_parents = result.vote is not None and parse_operation_id(result.council) in list_all_parents(home)
    outcome = result.outcome
    if outcome is not None and held.is_past:
        outcome = replace(outcome, has_left=True)
    return DecidedAnswer(
        sort="ballot",
        id=result.id,
        title=title,
        kind=None,
        words=title,
        time=result.time,
        epoch=None,
        agreed=None,
        brief=result.vote,
        by=name if is_parents else None,
        council=result.council,
        council_name=name,
        committee=result.committee,
        outcome=outcome,
        reported_by=held.name_reporter(service),
    )


def get_endorsement_title(service: CouncilSource, parent: Council, ballot: Ballot) -> str:
    """Return the title of the text that a parent council's ballot asks the member councils to endorse.

    Without the log in which the text was proposed, it is the title that was passed on, or a description.
    """
    top = list_relayed_ballots(service.councils, ballot)[-1]
    origin = service.councils[top.council]
    subject = ballot.body.endorses or b""
    language = audience_language(service)
    if top.body.effect is None and top.body.endorses == subject and subject in origin.discussion.proposal_of:
        return format_version_title(service, origin, subject)
    if (asked := find_asked_effect(service, parent, ballot)) is not None:
        return format_effect_title(asked.sheet, language)
    return read_relayed_words(service, ballot).title or language.gettext("A question from further up")


def _is_reviewed_by(parent: Council, ballot: Ballot, child: Council) -> bool:
    """Return whether `child` was the reviewer of a ballot's subject. Only own texts and charters are reviewed."""
    check = ballot.charter.check
    if check is None or check.id != child.id or is_relay(ballot):
        return False
    referral = find_referral(parent, ballot.body.endorses, ballot.epoch)
    was_seated = any(link.council == child.id for link in parent.branch.links[ballot.epoch].seats.values())
    return was_seated and (referral is None or referral.effect["kind"] == "charter")


def _build_binding(service: CouncilSource, result: DatedOutcome) -> BindingAnswer:
    council, ballot, child, until = result.leg
    state = TERMS[result.outcome].binding
    assert state is not None
    endorsement = build_ballot_endorsement(service, council, ballot, result.outcome)
    reviewed = _is_reviewed_by(council, ballot, child)
    return BindingAnswer(
        state,
        endorsement if until is None else replace(endorsement, review=None),
        taken_back=not reviewed and not is_bound_by(child, council.id, endorsement.matter or ""),
        has_left=until is not None,
        sent_back=result.outcome == "sent back",
        reviewed=reviewed,
        passed=_build_passed_answer(service, result) if state == "answered" else None,
    )


def _build_passed_answer(service: CouncilSource, result: DatedOutcome) -> PassedAnswer:
    relay = result.leg.ballot
    assert relay.final is not None
    reply = relay.effect(relay.final)
    assert isinstance(reply, EndorsementReply)
    is_agreed = reply.given and not has_idle_result(service, result.leg.council, relay)
    top, original, _, until = result.last
    if is_relay(original) or until is not None or not has_current_log(service, top.id):
        return PassedAnswer(is_agreed)
    standing = find_standing(service, top, original)
    name = PeopleNames(service, top).council(top.id)
    return PassedAnswer(is_agreed, name, standing.end if standing.takes_votes else None)
