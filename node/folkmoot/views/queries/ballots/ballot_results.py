"""Build a ballot's result for the API: the outcome, the winners, the turnout, and whether the decision is in force."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from fractions import Fraction
from functools import lru_cache
from typing import Any, Literal

from msgspec import UNSET, UnsetType

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.documents.result_explanation import (
    ONLY_BY_WEIGHTS,
    describe_class_result,
    describe_outcome,
    describe_ties,
    explain_rounds,
    format_result,
    get_median_marks,
    list_ties,
    list_winners,
)
from folkmoot.formats.documents.shown_figures import divide_stages
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.formats.parsing.elections import count_ticks, is_election
from folkmoot.formats.parsing.opened_ballots import (
    elects_people,
    get_ballot_question,
    list_candidates,
    list_no_one_options,
    wins_only_by_chosen_weights,
)
from folkmoot.formats.parsing.pledges import PledgeTotal, list_gaps_without_largest, subtract_votes, sum_pledges
from folkmoot.views.messages.ballots.ballot_events import describe_withdrawal
from folkmoot.views.messages.ballots.ballot_outcomes import describe_chosen, describe_unwanted
from folkmoot.views.messages.ballots.elections import describe_departed_winners, describe_dropped_winners
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.effects import describe_effect, find_unendorsed_subject
from folkmoot.views.messages.failure_reasons import BALLOT_OUT_OF_TERM, NOT_IN_FORCE_YET
from folkmoot.views.messages.federation.head_counts import WEIGHTS_NOTE
from folkmoot.views.messages.federation.referrals import (
    find_entry_referral,
    find_referral,
    get_latest_entry,
    is_referred,
)
from folkmoot.views.messages.federation.shared_votes import PARTS_NOTE
from folkmoot.views.messages.json_data import to_json_value
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import COUNTED, capitalize
from folkmoot.views.queries.ballots.lapsed_votes import has_lacked_earlier_voters, has_lapsed_at_assembly
from folkmoot.views.queries.ballots.turnout import (
    add_door_minimum,
    count_needed_voters,
    count_share_turnout,
    find_quorum,
    format_needed_turnout,
)
from folkmoot.views.queries.ballots.unwanted_options import count_unwanted
from folkmoot.views.queries.federation.deciding_delegates import name_voting_federation
from folkmoot.views.queries.federation.head_counts import build_head_counts, build_head_line, is_weighted_by_council
from folkmoot.views.queries.motions.decision_status import (
    describe_not_in_force,
    find_end_reason,
    format_result_headline,
    has_failed_endorsement,
)
from folkmoot.views.queries.motions.obsolete_motions import predict_lapse_reason
from folkmoot.views.queries.outcomes.late_ends import find_late_end
from folkmoot.views.schemas.ballots import CandidateLine, ClassResult, GivenLine, HereLine, ResultAnswer, ResultLine
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Elect
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.council.teller_tasks.split_approvals import was_approval_split
from folkmoot_protocol.council.voting.ballot import Ballot, VerifiedDecision
from folkmoot_protocol.council.voting.decision_record import get_required_result_by_heads, is_decision_adopted
from folkmoot_protocol.ids import Membership, digest, format_did_key, format_operation_id
from folkmoot_protocol.tellers.ballot_close import CastVote
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, is_result_adopted
from folkmoot_protocol.tellers.secret_votes import MIN_VOTES

_MAX_DENOMINATOR = 10**9
_REPEAT_HEADLINES = {
    "cut off": "There is no result: votes may not have reached the only teller.",
    "voters missing": "There is no result: too many of those who voted before the repetition are missing.",
}


def find_certificate(ballot: Ballot) -> VerifiedDecision | None:
    """Return the certificate that ends a ballot: its result with enough tellers' signatures.

    None until there is one.
    """
    return ballot.final


def _get_record_fields(certified: VerifiedDecision) -> dict[str, Any]:
    """Decode a ballot's signed result into a dict with keys such as `outcome`, `voted` and `result`.

    The dict is shared: do not change it.
    """
    return _decode_record(certified.record)


@lru_cache(maxsize=10_000)
def _decode_record(record: bytes) -> dict[str, Any]:
    fields: dict[str, Any] = decode(record, len(record))
    return fields


def read_outcome(fields: dict[str, Any]) -> Literal["decided", "no quorum", "lapsed"]:
    """Return the outcome of a signed result. Its record says `decided` if only the question's own quorum was missed."""
    rounds = fields.get("result", {}).get("rounds") or [{}]
    outcome: Literal["decided", "no quorum", "lapsed"] = fields["outcome"]
    return "no quorum" if rounds[0].get("outcome") == "no quorum" else outcome


def _is_voided_by_weights(ballot: Ballot, fields: dict[str, Any]) -> bool:
    """Return whether a ballot without an effect fails its second count. Epochs check that for those with an effect."""
    return ballot.body.effect is None and wins_only_by_chosen_weights(ballot.body, fields)


def _is_adopted(ballot: Ballot, fields: dict[str, Any]) -> bool:
    return is_decision_adopted(fields) and not _is_voided_by_weights(ballot, fields)


def find_counted_votes(ballot: Ballot) -> dict[bytes, CastVote] | None:
    """Return the votes that count, by id, with hidden choices opened.

    None until enough tellers have signed the result.
    """
    certified = find_certificate(ballot)
    if certified is None:
        return None
    fields = _get_record_fields(certified)
    casts = ballot.counted(ballot.instances[fields["instance"]], fields["value"])
    votes = {}
    for cast in casts:
        voter = ballot.now(Membership(cast.voter))
        votes[cast.id] = cast if voter == cast.voter else replace(cast, voter=voter)
    return votes


def format_certificate(figure: str, round: int, signatures: int, tellers: int) -> str:
    """Format a line such as `certified 412-97, round 0, 4 of 4 tellers`.

    figure: a summary of the result, such as `412-97`.
    round: the round in which the tellers agreed on it.
    signatures: how many tellers signed.
    """
    return f"certified {figure}, round {round}, {signatures} of {tellers} tellers"


def build_ballot_result(service: CouncilSource, council: Council, ballot: Ballot) -> ResultAnswer | None:
    """Return a ballot's full result for the API: the outcome, the winners, the turnout, and how it was counted.

    None until the tellers have signed it.
    """
    certified = find_certificate(ballot)
    if certified is None:
        return None
    names = PeopleNames(service, council)
    fields = _get_record_fields(certified)
    question = build_shown_question(names, ballot)
    outcome = read_outcome(fields)
    heads = build_head_counts(service, council, ballot)
    voter = "council" if ballot.endorsing or heads else "person"
    data = divide_stages(fields["result"], ballot.scale) if "result" in fields else None
    unweighted = divide_stages(fields["equal"], ballot.scale) if "equal" in fields else None
    classes: list[Any] = fields.get("classes", [])
    quorum = find_quorum(ballot, fields["people"])
    epoch_effect = find_epoch_effect(council, ballot)
    dropped = _list_dropped_options(council, ballot, fields)
    if outcome == "lapsed":
        headline = "There is no result: each time the vote ended, tellers were off, busy or cut off."
        if was_approval_split(council, ballot):
            headline = "There is no result: the question was opened twice, and approvals are not added up."
        elif reason := _find_repeat_reason(council, ballot):
            headline = _REPEAT_HEADLINES[reason]
        figure = "lapsed"
        extensions = "one extension" if ballot.current.number == 1 else f"{ballot.current.number} extensions"
        explanation = [f"After {extensions}, the ballot ended without a result."]
    elif data is None:
        headline = f"Without effect: only {fields['voted']} of {fields['people']} voted, which is too few."
        figure = "no quorum"
        if (shares := count_share_turnout(ballot, _list_voters(ballot))) and shares.voted < shares.needed:
            headline = f"Without effect: those who voted hold {shares.voted} of {shares.all} shares, which is too few."
        explanation = [_explain_missed_turnout(ballot, fields)]
    else:
        headline = _describe_count(council, names, ballot, certified, question)
        figure = format_result(question, _remove_winners(data, dropped))
        by_weight = is_weighted_by_council(ballot) and "refused" not in data
        explanation = explain_rounds(question, data, by_weight=by_weight)
        if heads is not None and heads.total.shared:
            explanation.append(PARTS_NOTE)
        if by_weight:
            explanation.append(WEIGHTS_NOTE)
            figure = figure if question.options else f"{figure} by weight"
        if ballot.endorsing and epoch_effect is not None and find_referral(council, ballot.body.endorses):
            # The count alone does not decide: a council is left out of a decision about its own seat.
            headline = f"{capitalize(describe_effect(service, council, names, epoch_effect[1]))}."
    if departed := ballot.gone():
        verb = "has" if departed == 1 else "have"
        explanation = [*explanation, f"{fields['people'] + departed} were asked, and {departed} {verb} left since."]
    if (withdrawn := describe_withdrawal(names, ballot, name_voting_federation(council, ballot))) is not None:
        headline = f"{withdrawn[:1].upper()}{withdrawn[1:]}."
        figure = "withdrawn"
        explanation = []
    return ResultAnswer(
        outcome=outcome,
        words=headline,
        figures=figure,
        certified=format_certificate(figure, certified.round, len(certified.signatures), ballot.profile.n),
        adopted=_is_adopted(ballot, fields),
        elected=[]
        if data is None or _is_voided_by_weights(ballot, fields)
        else list_winners(question, _remove_winners(data, dropped)),
        dropped=[question.options[one] for one in dropped] or UNSET,
        voted=fields["voted"],
        people=fields["people"],
        left=ballot.gone(),
        quorum=quorum.words(),
        explanation=explanation,
        ties=[] if data is None else describe_ties(question, data, ballot.profile.f),
        result=to_json_value(data),
        equal=to_json_value(unweighted),
        equal_words=None
        if unweighted is None
        else f"With one vote per {voter}: {format_result(question, unweighted)}.",
        classes=[
            ClassResult(
                name,
                people,
                voted,
                is_result_adopted(result),
                describe_class_result(question, (name, people, voted, result)),
                to_json_value(result),
            )
            for name, people, voted, result in classes
        ],
        instance=fields["instance"],
        round=certified.round,
        record=digest(certified.record).hex(),
        signatures=[format_did_key(key) for key, _ in certified.signatures],
        certificate=format_operation_id(certified.operation),
        beyond_recall=ballot.id in council.head.decided,
        epoch=None if epoch_effect is None else epoch_effect[0],
        effect=None
        if epoch_effect is None or epoch_effect[1]["kind"] in ("decision", "lapse")
        else describe_effect(service, council, names, get_latest_entry(council, epoch_effect[1])),
        lapsed=_find_lapse_reason(council, ballot, certified, epoch_effect),
        vain=_find_no_effect_reason(ballot, certified) if _is_adopted(ballot, fields) else None,
        endorses=None if epoch_effect is None else find_unendorsed_subject(council, epoch_effect[1]),
        votes=ballot.choices(certified),
        heads=heads or UNSET,
    )


def _describe_count(
    council: Council, names: PeopleNames, ballot: Ballot, certified: VerifiedDecision, question: BallotQuestion
) -> str:
    """Return the headline of a ballot whose votes were counted, in English."""
    fields = _get_record_fields(certified)
    epoch_effect = find_epoch_effect(council, ballot)
    lapsed = _find_lapse_reason(council, ballot, certified, epoch_effect)
    # Programs read these texts, so they stay as they are under older rules.
    if epoch_effect is None and council.charter.behaviour.one_door:
        return COUNTED if lapsed is None else f"Without effect: {lapsed}."
    dropped = _list_dropped_options(council, ballot, fields)
    data = _remove_winners(fields["result"], dropped)
    winners = [] if "refused" in data else list_winners(question, data)
    elects_no_one = not winners and (is_election(question) or dropped)
    caveat: str | None = None
    if _is_adopted(ballot, fields) and not elects_no_one:
        caveat = _describe_no_effect(council, names, ballot, certified, epoch_effect)
    summary = describe_outcome(question, data, fields.get("classes", []), get_required_result_by_heads(fields))
    line = build_result_line(council, names, ballot)
    if line is not None and line.unwanted and line.unwanted.winners:
        chosen = describe_chosen(line, ", ".join(winners), TERMINAL_LANGUAGE)
        summary = f"{describe_unwanted(line, TERMINAL_LANGUAGE)} {chosen}"
    headline = format_result_headline(summary, winners, drawn=ballot.drawn, but=caveat)
    if caveat is None and lapsed:
        headline = f"Without effect: {lapsed}."
    elif _is_voided_by_weights(ballot, fields):
        headline = ONLY_BY_WEIGHTS
    elif left_out := _list_departed_winners(ballot, question, data, epoch_effect):
        headline = f"{headline} {describe_departed_winners(left_out, TERMINAL_LANGUAGE)}"
    if dropped:
        return f"{headline} {describe_dropped_winners([question.options[one] for one in dropped], TERMINAL_LANGUAGE)}"
    return headline


def _list_dropped_options(council: Council, ballot: Ballot, fields: dict[str, Any]) -> list[int]:
    """List the winning options of an election whose candidates the door has dropped."""
    if (found := find_epoch_effect(council, ballot)) is None:
        return []
    _, entry = found
    has_no_winner = entry.get("why") == lapse_reasons.NO_WINNER_BACKED
    if not has_no_winner and "dropped" not in entry:
        return []
    candidates = list_candidates(ballot.body)
    dropped = set(entry.get("dropped", ()))
    if isinstance(read_effect(ballot.body.effect), Elect):  # A candidate may have left and joined again.
        first = council.branch.persons.first
        candidates = [one and first(Membership(one)) for one in candidates]
        dropped = {first(Membership(one)) for one in dropped}
    winners = (one for one in fields["result"]["elected"] if candidates[one] is not None)
    return [one for one in winners if has_no_winner or candidates[one] in dropped]


def _remove_winners(result: dict[str, Any], options: Sequence[int]) -> dict[str, Any]:
    return {**result, "elected": [one for one in result["elected"] if one not in options]} if options else result


def _explain_missed_turnout(ballot: Ballot, fields: dict[str, Any]) -> str:
    """Say which turnout a ballot without a quorum would have needed. fields: those of its signed result."""
    quorum = find_quorum(ballot, fields["people"])
    needed = quorum.needed(fields["people"])
    if ballot.secret and (
        needed < MIN_VOTES if ballot.quorum_rules is None else ballot.quorate([*_list_voters(ballot)])
    ):
        return f"If there are fewer than {MIN_VOTES} secret votes, they are never opened: one voter would know how the other voted."
    if ballot.quorum_rules is not None:
        return f"At least {format_needed_turnout(ballot, fields['people'])} had to vote."
    source = "The charter" if quorum == ballot.quorum else "This vote"
    return f"{source} requires {quorum.words()}, so {needed} have to vote."


def _list_voters(ballot: Ballot) -> Iterator[Membership]:
    """Yield the members whose votes count, by the memberships under which the ballot asked them."""
    for cast in (find_counted_votes(ballot) or {}).values():
        yield ballot.place(Membership(cast.voter))


def is_decision_in_force(council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot approved something, and an epoch has applied the decision."""
    certified = find_certificate(ballot)
    if certified is None or not _is_adopted(ballot, _get_record_fields(certified)):
        return False
    processed = find_epoch_effect(council, ballot)
    if processed is None:
        return False
    is_idle = ballot.body.effect is not None and processed[1]["kind"] == "decision"
    referral = find_entry_referral(council, processed[1])
    if referral is not None and referral.state != "in force":
        return False
    return not is_idle and _find_lapse_reason(council, ballot, certified, processed) is None


def has_lapsed(council: Council, ballot: Ballot) -> bool:
    """Return whether an epoch has processed a ballot's result, and left it without effect."""
    processed = find_epoch_effect(council, ballot)
    return processed is not None and processed[1]["kind"] == "lapse"


def is_voted_down(ballot: Ballot) -> bool:
    """Return whether a ballot rejected its question: enough members voted, but too few were in favour."""
    certified = find_certificate(ballot)
    if certified is None:
        return False
    fields = _get_record_fields(certified)
    return read_outcome(fields) == "decided" and not _is_adopted(ballot, fields)


def is_adopted(ballot: Ballot) -> bool:
    """Return `ResultLine.adopted`, without the cost of a whole line. False until there is a result."""
    certified = find_certificate(ballot)
    return certified is not None and _is_adopted(ballot, _get_record_fields(certified))


def find_result_lapse(council: Council, ballot: Ballot) -> str | None:
    """Return `ResultLine.lapsed`, without the cost of a whole line. None until there is a result."""
    certified = find_certificate(ballot)
    return (
        None
        if certified is None
        else _find_lapse_reason(council, ballot, certified, find_epoch_effect(council, ballot))
    )


def build_result_line(council: Council, names: PeopleNames, ballot: Ballot) -> ResultLine | None:
    """Summarize a ballot's result: the votes for each answer, the winners, the turnout, and whether it is in force.

    None until the tellers have signed it.
    """
    certified = find_certificate(ballot)
    if certified is None:
        return None
    fields = _get_record_fields(certified)
    question = build_shown_question(names, ballot)
    dropped = _list_dropped_options(council, ballot, fields)
    data = _remove_winners(fields.get("result") or {}, dropped)
    epoch_effect = find_epoch_effect(council, ballot)
    elected = list_winners(question, data) if data and not _is_voided_by_weights(ballot, fields) else []
    if elected and (no_one := list_no_one_options(ballot.body)):
        # The option for no one can win one of several seats, which then stays free.
        elected = [question.options[one] for one in data["elected"] if one not in no_one] or elected
    is_final = ballot.id in council.head.decided
    ties = list_ties(question, data)
    totals = sum_pledges(question, data)
    heads = get_required_result_by_heads(fields)
    needed = count_needed_voters(ballot, fields["people"])
    if ballot.assembly is not None:
        needed = add_door_minimum(ballot.charter, fields["people"], needed)
    has_seats = any(member.seat is not None for member in ballot.roll.values())
    return ResultLine(
        outcome=read_outcome(fields),
        adopted=_is_adopted(ballot, fields),
        answers=_count_answers(ballot, fields),
        elected=elected,
        persons=_elects_people(names, ballot, elected),
        tied=list(dict.fromkeys(option for tied in ties for option in tied)),
        separate_ties=ties if len(ties) > 1 else UNSET,
        against=[name for name, _, _, result in fields.get("classes", []) if not result["elected"]],
        voted=fields["voted"],
        people=fields["people"],
        left=ballot.gone(),
        needed=needed,
        final=is_final,
        lapsed=_find_lapse_reason(council, ballot, certified, epoch_effect),
        ended=None if epoch_effect is None else find_end_reason(council, names, *epoch_effect),
        withdrawn=(ballot.called_off() or "council") if ballot.withdrawn() else None,
        idle=is_final
        and _is_adopted(ballot, fields)
        and ballot.body.effect is not None
        and epoch_effect is not None
        and epoch_effect[1]["kind"] == "decision",
        lacks_shares=ballot.charter.shares is not None and bool(data) and ballot.lacks_shares(certified),
        split_approval=read_outcome(fields) == "lapsed" and was_approval_split(council, ballot),
        repeat=_find_repeat_reason(council, ballot) or UNSET,
        drawn=ballot.drawn,
        waits=_will_wait(council, ballot)
        if epoch_effect is None
        else find_unendorsed_subject(council, epoch_effect[1]) is not None,
        returned=epoch_effect is not None and has_failed_endorsement(council, epoch_effect[1]),
        given=_build_pledge_lines(ballot, certified, question, totals),
        marks=(data and get_median_marks(question, data)) or UNSET,
        here=_build_remaining_pledges(council, names, ballot, question, totals),
        candidates=_list_candidate_lines(question, data) if is_election(question) else UNSET,
        departed=_list_departed_winners(ballot, question, data, epoch_effect) or UNSET,
        dropped=[question.options[one] for one in dropped] or UNSET,
        shares=count_share_turnout(ballot, _list_voters(ballot)) or UNSET,
        only_by_weights=wins_only_by_chosen_weights(ballot.body, fields),
        lacks_heads=bool(data.get("elected") and heads is not None and not heads["elected"]),
        unwanted=count_unwanted(question, data, _read_counted_choices(ballot, certified)) or UNSET,
        heads=build_head_line(names.service, council, ballot) or UNSET,
        by_weight=is_weighted_by_council(ballot),
        late_end=find_late_end(ballot),
        lacks_councils=(has_seats and read_outcome(fields) == "no quorum") or UNSET,
    )


def _list_candidate_lines(question: BallotQuestion, result: dict[str, Any]) -> list[CandidateLine]:
    """List each candidate's votes. The exact sums of many shared votes would not fit into a teller's report."""

    def shorten(votes: Fraction) -> str:
        return str(votes.limit_denominator(_MAX_DENOMINATOR))

    return [CandidateLine(question.options[one], shorten(yes), shorten(no)) for one, yes, no in count_ticks(result)]


def _count_answers(ballot: Ballot, fields: dict[str, Any]) -> dict[str, str]:
    """Return `ResultLine.answers`. Without a quorum the record has no count, so the votes are read."""
    if result := fields.get("result"):
        rounds = result.get("rounds") or [{}]
        return {str(answer): str(number) for answer, number in rounds[0].get("answers", ())}
    if read_outcome(fields) != "no quorum" or ballot.withdrawn() or ballot.secret or ballot.body.question.options:
        return {}
    if any(voter.seat is not None for voter in ballot.roll.values()):
        return {}
    given = Counter(str(read_choice(ballot, cast)) for cast in (find_counted_votes(ballot) or {}).values())
    return {answer: str(given[answer]) for answer in ANSWER_LABELS if answer in given}


def _find_repeat_reason(council: Council, ballot: Ballot) -> Literal["cut off", "voters missing"] | None:
    if not has_lapsed_at_assembly(ballot):
        return None
    return "voters missing" if has_lacked_earlier_voters(council, ballot, ballot.current) else "cut off"


def _read_counted_choices(ballot: Ballot, certified: VerifiedDecision) -> Iterator[Any]:
    if ballot.secret:
        yield from ballot.choices(certified) or ()
    else:
        fields = _get_record_fields(certified)
        yield from (cast.choice for cast in ballot.counted(ballot.instances[fields["instance"]], fields["value"]))


def _list_departed_winners(
    ballot: Ballot, question: BallotQuestion, result: dict[str, Any], epoch_effect: tuple[int, EpochEntry] | None
) -> list[str]:
    """List the winning options of an election whose members the epoch did not give the office."""
    if epoch_effect is None or not result:
        return []
    # At an assembly, a round whose winners have all left is still a result.
    if epoch_effect[1]["kind"] != "office" and not (
        epoch_effect[1]["kind"] == "decision" and "step" in epoch_effect[1]
    ):
        return []
    effect = read_effect(ballot.body.effect)
    if not isinstance(effect, Elect):
        return []
    entry = epoch_effect[1]
    holders = (None, *(entry["members"] if entry["kind"] == "office" else ()))
    return [question.options[one] for one in result["elected"] if effect.candidates[one] not in holders]


def list_pledge_totals(ballot: Ballot) -> list[PledgeTotal]:
    """Return what members pledged in total for each thing that a ballot asked them to contribute to.

    Empty until the pledges are counted, if too few members answered, and for ballots that did not ask for pledges.
    """
    certified = None if ballot.withdrawn() else find_certificate(ballot)
    if certified is None:
        return []
    return sum_pledges(get_ballot_question(ballot.body, ballot.charter), _get_record_fields(certified).get("result"))


def read_choice(ballot: Ballot, cast: CastVote) -> Any:
    """Return what a vote says. None in a secret ballot, and in a hidden one until it has a result.

    Each close reveals hidden votes in the log, but others may vote after it.
    """
    if not ballot.body.hidden:
        return cast.choice
    return None if ballot.final is None else ballot.opened.get(cast.id)


def list_votes_by_member(ballot: Ballot) -> dict[Membership, list[Any]]:
    """Map each member to their counted choice, for ballots whose choices are lists, such as a grade for each option.

    Empty for secret ballots.
    """
    casts = {} if ballot.secret else find_counted_votes(ballot) or {}
    choices = {Membership(cast.voter): read_choice(ballot, cast) for cast in casts.values()}
    return {member: vote for member, vote in choices.items() if isinstance(vote, list)}


def _build_pledge_lines(
    ballot: Ballot, certified: VerifiedDecision, question: BallotQuestion, totals: list[PledgeTotal]
) -> list[GivenLine]:
    """Return a summary for each thing, such as money or hours, to which a ballot asked members to contribute.

    Each has the required amount, the totals that members pledged, and how much is missing.

    certified: the result that the tellers signed.
    totals: the sums of the pledges; empty if the ballot did not ask for any.
    """
    votes = ballot.choices(certified) if totals else []
    return _build_lines(question, totals, list(list_votes_by_member(ballot).values()) if votes is None else votes)


def _build_remaining_pledges(
    council: Council, names: PeopleNames, ballot: Ballot, question: BallotQuestion, totals: list[PledgeTotal]
) -> HereLine | UnsetType:
    """Return which pledgers have left the council since the ballot, and the pledges of those who remain.

    `UNSET` if no pledger has left. For a secret ballot, the remaining pledges are unknown, so that list is empty.

    totals: the sums of all pledges.
    """
    if not totals:
        return UNSET
    members = council.head.members
    if ballot.secret:
        departed = {Membership(cast.voter) for cast in (find_counted_votes(ballot) or {}).values()} - members.keys()
        return HereLine(gone=_list_people(names, departed), given=[]) if departed else UNSET
    votes = list_votes_by_member(ballot)
    departed = {member for member, vote in votes.items() if member not in members and any(vote)}
    if not departed:
        return UNSET
    remaining = subtract_votes(question, totals, [votes[member] for member in departed])
    return HereLine(
        gone=_list_people(names, departed),
        given=_build_lines(question, remaining, [vote for member, vote in votes.items() if member not in departed]),
    )


def _list_people(names: PeopleNames, memberships: Iterable[Membership]) -> list[PersonAnswer]:
    return sorted(map(names.person, memberships), key=lambda person: (person.name.casefold(), person.membership or ""))


def _build_lines(question: BallotQuestion, totals: list[PledgeTotal], votes: Sequence[Any]) -> list[GivenLine]:
    if not totals:
        return []
    gaps = list_gaps_without_largest(question, totals, [vote for vote in votes if isinstance(vote, list)])
    return [
        GivenLine(total.name, total.need, list(total.sums), total.enough, total.short, missing)
        for total, missing in zip(totals, gaps, strict=True)
    ]


def _elects_people(names: PeopleNames, ballot: Ballot, elected: list[str]) -> bool:
    """Return whether a ballot elects people: it chooses office holders or delegates, or its winners are voters' names.

    elected: the names of the winning options.
    """
    if elects_people(ballot.body):
        return True
    voter_names = {names.person(member).name.casefold() for member in ballot.roll} if elected else set()
    return bool(elected) and all(option.casefold() in voter_names for option in elected)


def find_epoch_effect(council: Council, ballot: Ballot) -> tuple[int, EpochEntry] | None:
    """Return the number of the epoch that processed a ballot's result, and the change that the result made.

    An epoch is a numbered, signed state of the council. The change is plain data. None if no epoch has processed the
    result yet.
    """
    return next((council.settled[id] for id in sorted(ballot.certificates) if id in council.settled), None)


def _describe_no_effect(
    council: Council,
    names: PeopleNames,
    ballot: Ballot,
    certified: VerifiedDecision,
    epoch_effect: tuple[int, EpochEntry] | None,
) -> str | None:
    """Return a clause that says why the result of a ballot is not in force.

    None if the result is in force, or if the ballot was not meant to change anything.

    certified: the result that the tellers signed.
    epoch_effect: the return value of `find_epoch_effect`.
    """
    reason = _find_lapse_reason(council, ballot, certified, epoch_effect) or _find_no_effect_reason(ballot, certified)
    if reason is not None:
        return f"Without effect: {reason}"
    if epoch_effect is None:
        return NOT_IN_FORCE_YET if _will_wait(council, ballot) else None
    return describe_not_in_force(council, names, *epoch_effect)


def _will_wait(council: Council, ballot: Ballot) -> bool:
    """Return whether the next epoch refers a ballot's result to the member councils."""
    coming = council.coming_effects() if council.head.refers else ()
    return any(one.get("reason") in ballot.certificates and is_referred(one) for one in coming)


def _find_no_effect_reason(ballot: Ballot, certified: VerifiedDecision) -> str | None:
    """Return why an approved ballot does not cause the change that it proposed.

    An example is `a change like this needs the votes of more members`. None if the ballot causes the change, or
    proposed none.

    certified: the result that the tellers signed.
    """
    if ballot.body.effect is None or ballot.effect(certified) is not None:
        return None
    if ballot.lacks_shares(certified):
        return "a change like this needs more than half of the shares"
    if ballot.stated and _get_record_fields(certified).get("equal") is not None:
        return (
            "a result with weights that were chosen for this ballot only counts if one vote per person gives the same result, "
            "and enough of all members may not have been in favour"
        )
    if isinstance(read_effect(ballot.body.effect), Elect | ElectDelegates):
        return "no one was elected who can have the office"
    return "a change like this needs the votes of more members"


def _find_lapse_reason(
    council: Council, ballot: Ballot, certified: VerifiedDecision, epoch_effect: tuple[int, EpochEntry] | None
) -> str | None:
    """Return why the change that a ballot approved is not applied, or that the council overruled a committee's ballot.

    None if neither is the case. Until a signed state (epoch) has processed the result, the reason is a prediction.

    certified: the result that the tellers signed.
    epoch_effect: the number of that epoch, and the change that it recorded; None if there is none yet.
    """
    if epoch_effect is None:
        # No epoch has processed the result yet, so predict what the next one will do.
        effect = None if ballot.endorsing else ballot.effect(certified)
        if effect is None:
            return None
        # If the latest state includes the result already, the effect would conflict with itself there.
        coming = next((one for one in council.coming_effects() if one.get("reason") in ballot.certificates), None)
        if coming is None:
            return predict_lapse_reason(council, effect, by_vote=True)
        if coming["kind"] != "lapse":
            return None
        return _correct_lapse_reason(str(coming["why"]), ballot, council.branch.links)
    if epoch_effect[1]["kind"] == "lapse":
        return _correct_lapse_reason(str(epoch_effect[1]["why"]), ballot, council.branch.links[: epoch_effect[0]])
    if (referral := find_entry_referral(council, epoch_effect[1])) is not None and referral.state == "lapsed":
        return referral.failure
    is_overruled = ballot.body.committee is not None and ballot.id not in council.head.resolved
    return "the council has set it aside" if is_overruled else None


def _correct_lapse_reason(why: str, ballot: Ballot, links: Sequence[BranchEpoch]) -> str:
    """Return the true reason for a lapse. Epochs also blame a replacement for a ballot that was accepted out of term.

    links: the epochs before the one that records the lapse.
    """
    if why != lapse_reasons.TELLERS_REPLACED:
        return why
    effects = (effect for link in links[ballot.epoch + 1 :] for effect in link.effects)
    return why if any(effect.get("by") == "members" for effect in effects) else BALLOT_OUT_OF_TERM
