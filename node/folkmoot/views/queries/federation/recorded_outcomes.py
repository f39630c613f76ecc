"""Read from one council's log what came of asking its member councils, and when.

The API's three vocabularies for that are columns of one table. `endorsement_outcomes.py` adds the councils above.
"""

from typing import Final, Literal, NamedTuple

from folkmoot.engine.councils.history_index import fold_epochs, get_epoch_time, list_endorsements_about
from folkmoot.engine.federation.endorsement_ballots import find_endorsement_ballot, find_lapse_reason
from folkmoot.views.messages.federation.referrals import Referral, find_referral, is_referred
from folkmoot.views.queries.federation.endorsement_subjects import find_epoch_in_force
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.federation.adopted_texts import EndorsementReply, EndorsementResult
from folkmoot_protocol.council.teller_tasks.split_approvals import was_approval_split
from folkmoot_protocol.council.voting.ballot import Ballot

Cause = Literal["seats", "tellers", "uncounted", "split"]
Stage = Literal[
    "delegates", "voting", "communes", "agreed", "in force", "replaced", "decided", "answered", "refused", "lapsed"
]
"""`agreed`: enough communes said yes, but something delays it. `decided`: it needs no endorsement. `answered`: the
federation has its answer to a question from further up.
"""
Outcome = Literal[
    "unasked",
    "asked",
    "unrecorded",
    "ineffective",
    "sent back",
    "endorsed",
    "in force",
    "amended",
    "replaced",
    "returned",
    "refused",
    "superseded",
    "failed",
    "answered",
    "unanswered",
    "overtaken",
]


class OutcomeTerms(NamedTuple):
    """An outcome as `EndorsementAnswer.state`, as a question's stage, and as `BindingAnswer.state`
    if it is a result.
    """

    state: Literal["waits", "asked", "endorsed", "returned", "in force", "answered", "lapsed"]
    stage: Stage
    binding: Literal["holds", "replaced", "refused", "soon", "answered", "lapsed"] | None


TERMS: Final[dict[Outcome, OutcomeTerms]] = {
    "unasked": OutcomeTerms("waits", "communes", None),
    "asked": OutcomeTerms("asked", "communes", None),
    # Counted, but no epoch has recorded the result yet.
    "unrecorded": OutcomeTerms("asked", "communes", None),
    # The answers had no effect, so the decision still waits.
    "ineffective": OutcomeTerms("lapsed", "communes", "lapsed"),
    # The reviewer demanded a second reading, so the answers of the first do not count.
    "sent back": OutcomeTerms("lapsed", "communes", "lapsed"),
    "endorsed": OutcomeTerms("endorsed", "agreed", "soon"),
    "in force": OutcomeTerms("in force", "in force", "holds"),
    # A charter that has been changed since. Most of it usually still applies.
    "amended": OutcomeTerms("in force", "in force", "replaced"),
    "replaced": OutcomeTerms("in force", "replaced", "replaced"),
    # Unlike after `refused`, the councils can be asked again.
    "returned": OutcomeTerms("returned", "refused", "refused"),
    "refused": OutcomeTerms("returned", "refused", "refused"),
    # Another version was adopted before this one came into force.
    "superseded": OutcomeTerms("lapsed", "lapsed", "lapsed"),
    "failed": OutcomeTerms("lapsed", "lapsed", "lapsed"),
    # The rest are for a question from further up. `overtaken`: it was not counted, and no answer is needed any more.
    "answered": OutcomeTerms("answered", "answered", "answered"),
    "unanswered": OutcomeTerms("lapsed", "lapsed", "lapsed"),
    "overtaken": OutcomeTerms("asked", "lapsed", None),
}


class _Event(NamedTuple):
    """What the epoch with this number did to a text or a charter."""

    epoch: int
    outcome: Outcome


def read_outcome(council: Council, subject: bytes, ballot: Ballot | None, referral: Referral | None) -> Outcome:
    """Return what has become of a council's own decision that needs an endorsement.

    subject: the id of a version, or the digest of another effect.
    ballot: the one in which the member councils are asked, if they are.
    referral: the course of the decision, if it is no text.
    """
    if referral is not None:
        return _read_effect_outcome(council, referral, ballot)
    head = council.head
    proposal = council.discussion.proposal_of.get(subject, b"")
    if proposal in head.referred and head.adopted[proposal].version == subject:
        return read_answers(council, ballot)
    if find_epoch_in_force(council, subject) is not None:
        current = head.in_force(proposal)
        return "in force" if current is not None and current.version == subject else "replaced"
    return "refused" if read_answers(council, ballot) == "returned" else "superseded"


def read_latest_outcome(council: Council, subject: bytes, referral: Referral | None = None) -> Outcome:
    """Return `read_outcome` for the ballot that counts now. Without a `referral`, `subject` is an adopted version."""
    decision = referral or council.head.adopted[council.discussion.proposal_of[subject]]
    return read_outcome(council, subject, _find_latest_ballot(council, subject, decision.epoch), referral)


def is_refused(council: Council, subject: bytes, referral: Referral | None = None) -> bool:
    """Return whether `read_latest_outcome` is that too few member councils agreed."""
    return TERMS[read_latest_outcome(council, subject, referral)].stage == "refused"


def read_answers(council: Council, ballot: Ballot | None) -> Outcome:
    """Return what the answers in one ballot amount to, whatever later ballots have decided."""
    if ballot is None:
        return "unasked"
    record = _find_record(council, ballot)
    if _is_refusal(record):
        return "returned"
    event = _find_deciding_event(council, ballot, record)
    if event is not None and event.outcome != "in force":
        return event.outcome
    if find_void_cause(council, ballot) or find_lapse_reason(council, ballot):
        return "ineffective"
    if ballot.final is None:
        return "asked"
    result = ballot.effect(ballot.final)
    if isinstance(result, EndorsementReply):
        return "answered"
    if isinstance(result, EndorsementResult) and not result.given:
        return "returned"
    return "unrecorded" if record is None else "endorsed"


def find_void_cause(council: Council, ballot: Ballot) -> Cause | None:
    """Return why the answers in a ballot have to be given again, or None if they count or still can."""
    if not ballot.certified:
        return "tellers" if ballot.epoch < council.head.replaced else None
    match find_lapse_reason(council, ballot):
        case lapse_reasons.TOO_FEW_ASKED | lapse_reasons.TOO_FEW_AGREED:
            return "seats"
        case lapse_reasons.TELLERS_REPLACED:
            return "tellers"
    if any(map(ballot.effect, ballot.certified.values())):
        return None
    return "split" if was_approval_split(council, ballot) else "uncounted"


def read_outcome_time(council: Council, ballot: Ballot) -> int:
    """Return when a ballot's outcome was settled (ms), or 0. A text that was replaced since keeps its time."""
    record = _find_record(council, ballot)
    event = _find_deciding_event(council, ballot, record)
    counted = 0 if ballot.final is None else ballot.final.time
    if record is None:
        return counted if event is None else get_epoch_time(council, event.epoch)
    epoch = record[0] if event is None else event.epoch
    time = get_epoch_time(council, epoch)
    # The teller that published the epoch may have a slow clock.
    return time if epoch < record[0] else max(time, counted)


def list_outcome_steps(council: Council, ballot: Ballot, outcome: Outcome) -> list[tuple[int, Outcome]]:
    """List the results that a ballot has had, up to its present `outcome`, each with the time from which it held."""
    steps = list[tuple[int, Outcome]]()
    record = _find_record(council, ballot)
    if record is not None and record[1]["kind"] == "endorsed":
        steps.append((get_epoch_time(council, record[0]), "endorsed"))
    time = read_outcome_time(council, ballot)
    if TERMS[outcome].binding != "replaced":
        return [*steps, (time, outcome)]
    ends = (get_epoch_time(council, one.epoch) for one in _list_events(council, ballot) if one.outcome == "replaced")
    return [*steps, (time, "in force"), (max(time, next(ends, 0)), outcome)]


def _read_effect_outcome(council: Council, referral: Referral, ballot: Ballot | None) -> Outcome:
    """Return the outcome of a decision that is no text. One about a seat does not follow the ballot's own count."""
    subject = referral.subject
    is_charter = referral.effect["kind"] == "charter"
    if referral.state == "lapsed":
        return "failed"
    if referral.state == "in force":
        return "amended" if is_charter and council.charter.digest() != subject else "in force"
    if is_charter and subject in council.head.waiting() and referral is find_referral(council, subject):
        return read_answers(council, ballot)  # Like a text, it can be reviewed, and asked about again.
    if referral.state == "returned":
        return "refused"
    if is_charter:
        return "superseded"
    if council.head.pending[subject].endorsed:
        return "endorsed"
    if ballot is None or not ballot.certified or find_void_cause(council, ballot):
        return read_answers(council, ballot)
    return "ineffective" if ballot.id in council.head.decided else "unrecorded"


def _find_latest_ballot(council: Council, subject: bytes, epoch: int) -> Ballot | None:
    # Refused texts pile up over the years, and most have only one ballot, which needs no search.
    asked = list_endorsements_about(council, subject)
    is_only = len(asked) == 1 and asked[0].epoch >= epoch and subject not in council.head.stayed
    if is_only and _is_refusal(_find_record(council, asked[0])):
        return asked[0]
    return find_endorsement_ballot(council, subject, epoch)


def _is_refusal(record: tuple[int, EpochEntry] | None) -> bool:
    return record is not None and record[1]["kind"] == "returned" and "why" not in record[1]


def _find_record(council: Council, ballot: Ballot) -> tuple[int, EpochEntry] | None:
    """Return the number of the first epoch that recorded a ballot's count, and its entry."""
    first = None
    for id in ballot.certificates:
        if id in council.settled and (first is None or council.settled[id][0] < first[0]):
            first = council.settled[id]
    return first


def _find_deciding_event(council: Council, ballot: Ballot, record: tuple[int, EpochEntry] | None) -> _Event | None:
    """Return the event that settled a ballot's question before the count, or while an agreed subject had to wait."""
    if record is not None and record[1]["kind"] not in ("endorsed", "lapse"):
        return None
    event = next(iter(_list_events(council, ballot)), None)
    if record is None:
        return event
    if record[1]["kind"] == "lapse":
        return event if event is not None and event.epoch <= record[0] else None
    referral = find_referral(council, ballot.body.endorses, ballot.epoch)
    if event is None and referral is not None and referral.end is not None and referral.state != "returned":
        return _Event(referral.end[0], "in force" if referral.state == "in force" else "failed")
    return event


def _list_events(council: Council, ballot: Ballot) -> list[_Event]:
    """List what has happened to the subject of a ballot since that was opened, the oldest first."""
    events = _index_events(council).get(ballot.body.endorses, ()) if ballot.body.effect is None else ()
    return [one for one in events if one.epoch > ballot.epoch]


def _add_events(events: dict[bytes | None, list[_Event]], _: Council, link: BranchEpoch) -> None:
    def add(subject: bytes | None, outcome: Outcome) -> None:
        events.setdefault(subject, []).append(_Event(link.number, outcome))

    for entry in link.effects:
        if entry["kind"] == "stayed":
            add(entry["subject"], "sent back")
        elif entry["kind"] == "in-force":
            add(entry["version"], "in force")
            add(entry["replaces"], "replaced")
        elif entry["kind"] == "charter" and not is_referred(entry):
            add(entry["charter"], "in force")
            add(entry["replaces"], "replaced")
        elif entry["kind"] == "adopt" and entry["replaces"] != entry["version"]:
            add(entry["replaces"], "superseded")
        elif entry["kind"] == "returned" and "reason" not in entry:
            add(entry["version"], "ineffective")  # It was agreed, but could no longer come into force.


_index_events = fold_epochs(dict[bytes | None, list[_Event]], _add_events)
