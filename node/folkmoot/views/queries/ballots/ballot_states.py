"""Find out whether a ballot is waiting, open, closed or void, and describe that for the API."""

from typing import Final, NamedTuple

from folkmoot.engine.councils.count_wait import CLOSING_TIME_MS, CountWait
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.views.messages.ballots.ballot_events import describe_withdrawal
from folkmoot.views.messages.failure_reasons import (
    BALLOT_KEYS_LOST,
    BALLOT_NOT_NEEDED,
    BALLOT_NOT_OPENED,
    BALLOT_OUT_OF_TERM,
    BALLOT_WITHDRAWN,
    VOTE_ABOVE_ENDED,
    describe_failure,
)
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result
from folkmoot.views.queries.ballots.lapsed_votes import has_lacked_earlier_voters
from folkmoot.views.queries.ballots.voting_time import (
    combine_ends,
    find_answer_limit,
    get_voting_end,
    has_stopped,
    is_called_off,
    is_ending_early,
    is_result_far,
    is_settled,
    is_stuck,
    may_be_extended,
    risks_lapse,
)
from folkmoot.views.queries.ballots.withdrawn_subjects import find_withdrawn_subject
from folkmoot.views.queries.federation.deciding_delegates import name_voting_federation
from folkmoot.views.queries.federation.endorsement_subjects import find_idle_endorsement_reason
from folkmoot.views.queries.federation.late_instructions import comes_too_late, find_vote_end
from folkmoot.views.queries.motions.obsolete_motions import find_obsolete_reason
from folkmoot.views.schemas.ballots import Phase, State
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.agenda_effects import complete_adoption
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.committees import find_committee_lapse_reason
from folkmoot_protocol.council.operations.kinds import Adopt, CharterChange
from folkmoot_protocol.council.teller_tasks.earlier_tellers import is_out_of_term
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import (
    KEY_RETENTION,
    compute_latest_end,
    has_conflicting_values,
)
from folkmoot_protocol.council.teller_tasks.proposed_closes import ATTENDANCE_PERIOD
from folkmoot_protocol.council.teller_tasks.settled_endorsements import find_usual_end
from folkmoot_protocol.council.teller_tasks.split_approvals import was_approval_split
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.lost_keys import LOST_KEY_RULE, lacks_keys

DECLINE_REASONS: Final = {
    "epoch": "the members or the rules may have changed since it was opened",
    "notice": "there was less time left to vote than the charter requires",
    "discussion": "the proposal had not been discussed for as long as the charter requires",
    "text": "its question or its text was deleted",
    "key": "a teller no longer has the key that is needed for this secret vote, or was left out",
    LOST_KEY_RULE: "a teller has lost its key for this secret vote",
    "supporters": "its supporters asked for a vote on another proposal",
    "hidden": "member councils cannot instruct or recall their delegates if votes are hidden",
    "lot": "a lot can only fill a vacant role without special rights",
    "lots": "another lot is about to fill this role, or its opener has filled too many roles by lot",
    "consent": "a candidate's offer to stand is not valid",
    "asked": "the member councils were already being asked about this",
    "too short": "less than 5 days were left, which the communes of member federations need to answer",
    "too long": "it would have lasted too long",
    "relay": "they could not confirm that it matches the common council's question",
    "answer": "it has another deadline or other words than this council's votes on that question need, or they could not confirm that the question is open",
    "late": "the assembly had no vote in its first three hours",
}
_DECLINE_ADVICE: Final = {
    "supporters": "collect supporters for this proposal",
    "hidden": "open it again without hiding the votes",
    **dict.fromkeys(("lot", "lots"), "draw lots without an effect, and confirm the result with a motion"),
    "consent": "ask the candidates for new offers",
    "asked": "answer in the other vote",
    "answer": "if the question is still open, answer it with 'moot vote'",
    "too short": "open it again, and allow at least a week",
    "too long": "open it again with an earlier end",
    "late": "call a new assembly",
}


class Standing(NamedTuple):
    """Where a ballot stands. Every page, command and message takes this from here.

    never_opened: whether its tellers declined it, or their term ended before they had accepted it.
    withdrawn: whether it has failed because it was cancelled.
    wait: what this node's teller waits for in overtime.
    max_overtime: for how long after `end` it takes votes if its sole teller does not close it, ms.
    is_overtime: whether it is open for longer after `end` than an undisturbed close takes.
    earliest_end: from when on an open endorsement ends if it is settled, ms. None if that does not end it.
    is_settled: whether silent councils can no longer change the result of such an endorsement. Until `earliest_end`,
        that is then its `end`. Afterwards `all_answered` is true, although some councils may be silent.
    The other fields are as in `BallotHead`.
    """

    phase: Phase
    end: int
    state: State
    void: str | None = None
    all_answered: bool = False
    may_continue: bool = False
    delayed: bool = False
    called_off: bool = False
    never_opened: bool = False
    stuck: bool = False
    wait: CountWait | None = None
    withdrawn: bool = False
    max_overtime: int = 0
    is_overtime: bool = False
    earliest_end: int | None = None
    is_settled: bool = False

    @property
    def latest_end(self) -> int:
        """When it stops taking votes at the latest, unless it is extended, ms."""
        return self.end + self.max_overtime

    @property
    def is_due(self) -> bool:
        """Whether its result is due: it is being counted, or is in overtime."""
        return self.phase == "counting" or self.is_overtime

    @property
    def takes_votes(self) -> bool:
        """Whether it is open, or may still be accepted by its tellers."""
        return self.phase in ("waiting", "open")


def name_decline(ballot: Ballot, rule: str) -> str:
    """Return the key of the words for a teller's decline. Tellers also sign `relay` for a ballot on an answer."""
    return "answer" if rule == "relay" and not ballot.endorsing else rule


def find_standing(service: CouncilSource, council: Council, ballot: Ballot) -> Standing:
    """Return where a ballot stands. An endorsement ends with the first of the ballots to which its answers lead."""
    now = service.earliest_clock()
    voting = get_voting_end(ballot, now)
    end = voting.deadline
    if ballot.final is not None:
        withdrawn = ballot.withdrawn()
        phase: Phase = "failed" if ballot.listed() is None or withdrawn else "decided"
        return Standing(phase, end, "certified", withdrawn=withdrawn)
    state = _get_uncertified_state(ballot, is_due=now >= voting.latest_end)
    void = find_void_reason(service, council, ballot)
    if state == "declined" or void is not None:
        return Standing("failed", end, state, void, never_opened=ballot.refused(), withdrawn=ballot.withdrawn())
    if state == "closed":
        return Standing(
            "counting",
            end,
            state,
            may_continue=may_be_extended(ballot),
            delayed=is_result_far(ballot, now),
            called_off=is_called_off(ballot),
            stuck=is_stuck(council, ballot, now),
        )
    if ballot.endorsing:
        if (limit := find_answer_limit(service, ballot)) is None:
            return Standing("counting", end, state)
        voting = limit
    elif ballot.asks_councils and (above := find_vote_end(service, read_effect(ballot.body.effect))) is not None:
        voting = combine_ends([voting, above])  # An extension can outlast the vote that this ballot answers.
    end = voting.deadline
    if state == "waiting":
        return Standing("waiting", end, state)
    is_overtime = now >= end + CLOSING_TIME_MS
    return Standing(
        "open",
        end,
        state,
        all_answered=now < end and is_ending_early(council, ballot, now),
        wait=service.find_count_wait(council, ballot) if is_overtime else None,
        max_overtime=voting.latest_end - end,
        is_overtime=is_overtime,
        earliest_end=find_usual_end(council, ballot),
        is_settled=is_settled(council, ballot),
    )


def _get_uncertified_state(ballot: Ballot, *, is_due: bool) -> State:
    if ballot.declined():
        return "declined"
    if not ballot.accepted():
        return "waiting"
    return "closed" if is_due or has_stopped(ballot) or risks_lapse(ballot) or is_called_off(ballot) else "open"


def takes_votes(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot is open, or may still be accepted by its tellers."""
    return ballot.final is None and find_standing(service, council, ballot).takes_votes


def is_open(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a vote that is cast now counts."""
    return ballot.final is None and find_standing(service, council, ballot).phase == "open"


def is_undecided(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot has no result, and can still get one."""
    return ballot.final is None and find_standing(service, council, ballot).phase != "failed"


def list_running(service: CouncilSource, council: Council) -> list[tuple[Ballot, Standing]]:
    """List the ballots that take votes, with their standings, the one that ends first at the start."""
    found = [(ballot, find_standing(service, council, ballot)) for ballot in council.ballot_box.running.values()]
    return sorted((one for one in found if one[1].takes_votes), key=lambda one: (one[1].end, one[0].id))


def is_cancelled(assembly: Assembly) -> bool:
    """Return whether its caller has cancelled an assembly, before the tellers accepted any of its ballots."""
    return assembly.is_cancelled


def find_void_reason(service: CouncilSource, council: Council, ballot: Ballot) -> str | None:
    """Return why a ballot without a result can have no effect, or None if it can.

    An example is `the members replaced the tellers after it was opened`.
    """
    if ballot.certified:
        return None
    if ballot.epoch < council.head.replaced:
        return lapse_reasons.TELLERS_REPLACED
    if is_out_of_term(council, ballot):
        return BALLOT_OUT_OF_TERM
    if ballot.left():
        return lapse_reasons.TELLERS_REPLACED
    if not ballot.accepted() and service.earliest_clock() >= ballot.body.deadline:
        return "too few of its tellers were there before its end"
    if ballot.withdrawn():
        # The votes of a withdrawn secret ballot stay sealed, so it may never get a certificate.
        return BALLOT_WITHDRAWN
    if lacks_keys(ballot):
        return BALLOT_KEYS_LOST
    if ballot.secret and service.earliest_clock() >= compute_latest_end(ballot) + KEY_RETENTION:
        return _get_expiry_reason(ballot)
    if has_conflicting_values(ballot):
        return "some of its tellers lied about who voted, and to open the votes could tell how somebody did"
    if ballot.endorsing:
        return find_idle_endorsement_reason(service, council, ballot)
    committee = ballot.body.committee
    if committee is not None:
        return find_committee_lapse_reason(council.coming().committees, committee, ballot.epoch)
    effect = read_effect(ballot.body.effect)
    if ballot.asks_councils and comes_too_late(service, effect):
        return VOTE_ABOVE_ENDED
    if isinstance(ballot, ItemBallot) and ballot.earlier is not None and isinstance(effect, Adopt):
        effect = complete_adoption(council.coming(), effect)
    reason = find_obsolete_reason(council, effect, service.earliest_clock(), by_vote=True)
    if reason is not None and isinstance(effect, CharterChange) and effect.replaces == ballot.charter.digest():
        is_included = _includes_changes(council.coming().charter.data(), ballot.charter.data(), effect.charter)
        return BALLOT_NOT_NEEDED if is_included else reason
    if reason is None and (withdrawn := find_withdrawn_subject(council, ballot)) and withdrawn.stops:
        return withdrawn.reason
    return reason


def _get_expiry_reason(ballot: Ballot) -> str:
    """Return why a secret ballot had no result when its keys expired. Tellers that have closed it were on."""
    closers = {close.teller for close in ballot.current.closes.values()}
    if len(closers) >= ballot.profile.q:
        return BALLOT_NOT_OPENED
    return "its tellers were off for too long, and have deleted its keys"


def _includes_changes(current: object, old: object, new: object) -> bool:
    """Return whether a charter has each value in which `new` differs from `old`. All three are plain data."""
    if isinstance(current, dict) and isinstance(old, dict) and isinstance(new, dict):
        return all(_includes_changes(current.get(key), old.get(key), new.get(key)) for key in {*old, *new})
    return new in (old, current)


def describe_status(service: CouncilSource, council: Council, ballot: Ballot, standing: Standing, voted: int) -> str:
    """Describe the status of a ballot, without a full stop, such as `open: 4 of 9 have voted`.

    Programs read these texts in JSON, so they are final. Word a new state only in `messages/ballots/ballot_status.py`.
    """
    people = len(ballot.roll)
    state = standing.state
    void_reason = standing.void
    if void_reason is not None and state != "declined":
        withdrawn = (
            describe_withdrawal(PeopleNames(service, council), ballot, name_voting_federation(council, ballot))
            if void_reason == BALLOT_WITHDRAWN
            else None
        )
        return withdrawn or f"without effect: {describe_failure(void_reason)}"
    if ballot.drawn and state in ("open", "closed"):
        return "open: lots are drawn at the deadline" if state == "open" else "closed: lots are being drawn"
    if state == "certified":
        answer = build_ballot_result(service, council, ballot)
        assert answer is not None
        final_note = ", final" if answer.beyond_recall else ""
        certified = answer.certified
        if answer.figures in answer.words:  # Do not repeat the figures.
            certified = certified.replace(f" {answer.figures}", "", 1)
        return f"{answer.words.rstrip('.')}; {certified}{final_note}"
    if state == "declined":
        declined = {name_decline(ballot, rule) for rule in ballot.declines.values()}
        rules = {DECLINE_REASONS.get(rule, rule) for rule in declined}
        advice = "open it again"
        if "discussion" in declined:
            advice += f" after {format_duration(ballot.charter.durations.discussion)} of discussion"
        elif "notice" in declined:
            advice += " with a later end"
        advice = next((text for rule, text in _DECLINE_ADVICE.items() if rule in declined), advice)
        return f"not accepted by the tellers, because {' and '.join(sorted(rules))}: {advice}"
    if state == "waiting":
        accepted = len({teller for teller, _ in ballot.accepts.values()})
        return f"waiting for the tellers: {accepted} of the {ballot.profile.q} needed have accepted it"
    turnout = f"{voted} of {people} have {'answered' if ballot.endorsing else 'voted'}"
    if (
        withdrawal := describe_withdrawal(
            PeopleNames(service, council), ballot, name_voting_federation(council, ballot)
        )
    ) is not None:
        turnout = f"{turnout}; {withdrawal}"
    if state == "open":
        extensions = ballot.current.number
        if ballot.ends_early() and not standing.is_overtime:
            turnout += "; it ends ten minutes after the last vote if everyone has voted"
        if not extensions:
            return f"open: {turnout}"
        times = "once" if extensions == 1 else f"{extensions} times"
        if was_approval_split(council, ballot):
            return f"open, extended {times} because the question was opened twice: {turnout}"
        if has_lacked_earlier_voters(council, ballot, ballot.instances[0]):
            return f"open, extended once because people who voted before the repetition are missing: {turnout}"
        if was_cut_off(ballot):
            return f"open, extended once because the teller was busy or cut off at the deadline: {turnout}"
        return f"open, extended {times} because tellers were off, busy or cut off at the deadline: {turnout}"
    closed = len({close.teller for close in ballot.current.closes.values()})
    return f"closed: {turnout}; {closed} of {ballot.profile.n} tellers have sent their lists of votes, and {ballot.profile.q} have to agree"


def was_cut_off(ballot: Ballot) -> bool:
    """Return whether a ballot is in its first extension, although its only teller closed it in time."""
    if ballot.profile.n > 1 or ballot.current.number != 1:
        return False
    first = ballot.instances[0]
    return any(0 <= close.at - first.deadline < ATTENDANCE_PERIOD for close in first.closes.values())
