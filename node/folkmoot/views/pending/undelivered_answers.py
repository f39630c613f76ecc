"""Tell members that their council's answer has not reached its federation, or was not counted there."""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.history_index import get_epoch_time, list_entries
from folkmoot.engine.federation.questions_above import sends_tallies
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline
from folkmoot.views.messages.federation.shared_votes import describe_our_share
from folkmoot.views.messages.federation.tally_terms import NOT_PASSED_ON
from folkmoot.views.pending.feature import AnswerNote, CouncilSnapshot, Feature
from folkmoot.views.pending.notice_expiry import NoticeExpiry
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.answer_delivery import Delivery, find_delivery, list_receiving_ballots
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.councils_above import has_current_log
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above
from folkmoot.views.queries.federation.list_routes import find_tally_route, list_councils_above
from folkmoot.views.queries.federation.our_share import find_our_share
from folkmoot.views.queries.federation.tally_delivery import find_holdup
from folkmoot.views.queries.federation.tally_standing import find_short_tier
from folkmoot.views.queries.motions.assent_history import LONGEST_NOTICE_MS, group_instructions
from folkmoot.views.queries.news_times import LONGEST_DELAY_MS, get_notice_start
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import InstructEntry, LeadEntry
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

_DELIVERY_MS: Final = 15_000
"""How long an answer can be on its way without a note."""
_WAITING: Final = gettext_noop(
    "We have decided our answer, but have no confirmation that it has reached %(council)s. It can arrive %(until)s. Check that our counting computer and theirs are on and online."
)
_LEAD_WAITING: Final = gettext_noop(
    "One of our answers leads, but we have no confirmation that it has reached %(council)s. It can arrive %(until)s. Check that our counting computer and theirs are on and online."
)
_OVERDUE: Final = gettext_noop(
    "The time is up, and we have no confirmation that our answer has reached %(council)s, so it may not count. Check that our counting computer and theirs are on and online."
)
_TALLY_LOST: Final = gettext_noop(
    "Enough of us answered, but our answers were not counted: they did not reach %(council)s before voting ended."
)
_LOSSES: Final = {
    "late": gettext_noop("Our last answer was not counted: %(council)s did not confirm it before voting ended."),
    "omitted": gettext_noop("Our last answer was not counted, although %(council)s had confirmed it."),
}


def list_delivery_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    """Yield at most one note for each question whose ballots are on this node."""
    if snapshot.me is None or snapshot.me not in snapshot.members:
        return
    service = snapshot.service
    expiry = NoticeExpiry(snapshot, snapshot.me)
    notes = dict[str, AnswerNote]()
    for epoch, entry in _list_recent_answers(snapshot):
        parent = service.councils[entry["parent"]]
        decided = get_epoch_time(snapshot.council, epoch)
        counts = [one.final for one in list_receiving_ballots(parent, entry["ballot"])]
        # A council that was cut off hears of the count long after it.
        arrivals = [get_notice_start(service, parent, one.operation) for one in counts if one is not None]
        if len(arrivals) == len(counts) and expiry.has_expired(max([decided, *arrivals])):
            continue
        delivery = find_delivery(service, snapshot.council, epoch, entry)
        if delivery is not None and (
            words := _describe_delivery(snapshot, parent, delivery, decided, is_lead=entry["kind"] == "lead")
        ):
            note = _build_note(snapshot, parent, delivery.ballot, words)
            notes.setdefault(note.id, note)
    yield from notes.values()
    yield from _list_lost_tallies(snapshot, expiry)


def _list_lost_tallies(snapshot: CouncilSnapshot, expiry: NoticeExpiry) -> Iterator[AnswerNote]:
    """Yield a note for each counted ballot that enough lists did not reach. `waiting_tallies.py` has the open ones."""
    service = snapshot.service
    home = snapshot.council
    questions = {question for _, question in group_instructions(home)} if sends_tallies(home) else set()
    for origin in list_councils_above(service, home) if questions else ():
        for ballot in (origin.ballot_box.ballots[id] for id in sorted(questions & origin.ballot_box.ballots.keys())):
            if ballot.final is None or expiry.has_expired(get_notice_start(service, origin, ballot.final.operation)):
                continue
            if find_standing(service, origin, ballot).phase == "failed":
                continue  # It decides nothing, and may have ended before the closing time.
            if (words := _describe_loss(snapshot, ballot)) is not None:
                yield _build_note(snapshot, origin, ballot, words)


def _describe_loss(snapshot: CouncilSnapshot, ballot: Ballot) -> str | None:
    """Say that a result lacks the members' lists, and why if the logs show it. None if it has them."""
    service = snapshot.service
    names = snapshot.names
    share = find_our_share(service, snapshot.council, ballot.id, ballot)
    if share is not None and share.is_counted:
        return None  # An earlier tally of a middle tier can have them, even if its last one was lost.
    if (route := find_tally_route(service, snapshot.council, ballot)) is not None:
        if (holdup := find_holdup(service, route)) is not None:
            return names.language.gettext(_TALLY_LOST, council=names.council(holdup.receiver.id))
        if (short := find_short_tier(service, route)) is not None:
            return names.language.gettext(NOT_PASSED_ON, council=names.council(short.id))
    return None if share is None or share.is_counted is None else describe_our_share(share, names.language)


def _list_recent_answers(snapshot: CouncilSnapshot) -> Iterator[tuple[int, InstructEntry | LeadEntry]]:
    """Yield `(epoch, entry)` for instructions and then leads, the latest first, if the parent's log is here."""
    council = snapshot.council
    parents = council.head.parents & snapshot.service.councils.keys()
    entries = [*list_entries(council, "lead"), *list_entries(council, "instruct")] if parents else []
    for epoch, entry in reversed(entries):
        if entry["kind"] not in ("instruct", "lead") or entry["parent"] not in parents:
            continue
        # A teller's slow clock must not hide the note.
        time = max(get_epoch_time(council, epoch), council.time_of(entry["reason"]))
        if snapshot.has_passed(time + LONGEST_DELAY_MS + LONGEST_NOTICE_MS):
            continue
        parent = snapshot.service.councils[entry["parent"]]
        counts = (one.final for one in list_receiving_ballots(parent, entry["ballot"]))
        arrivals = [get_notice_start(snapshot.service, parent, one.operation) for one in counts if one is not None]
        arrivals.append(get_notice_start(snapshot.service, council, council.branch.links[epoch].operation))
        if not snapshot.has_passed(max(time, *arrivals) + LONGEST_NOTICE_MS):
            yield epoch, entry


def _describe_delivery(
    snapshot: CouncilSnapshot, parent: Council, delivery: Delivery, decided: int, *, is_lead: bool
) -> str:
    """Say what is wrong with an answer that was recorded at this time (ms). Empty if nothing is."""
    language = snapshot.names.language
    name = snapshot.names.council(parent.id)
    if delivery.state in _LOSSES:
        return language.gettext(_LOSSES[delivery.state], council=name)
    if delivery.state != "sent" or not has_current_log(snapshot.service, parent.id):
        return ""  # A log that gets no news would never show the arrival.
    standing = find_standing(snapshot.service, parent, delivery.ballot)
    end = standing.end
    if snapshot.has_voting_ended(standing):
        return language.gettext(_OVERDUE, council=name)
    if delivery.has_arrived or not snapshot.has_passed(decided + _DELIVERY_MS):
        return ""
    return language.gettext(
        _LEAD_WAITING if is_lead else _WAITING, council=name, until=describe_deadline(end, language, snapshot.now)
    )


def _build_note(snapshot: CouncilSnapshot, parent: Council, ballot: Ballot, words: str) -> AnswerNote:
    service = snapshot.service
    id = format_operation_id(ballot.id)
    title: str | None
    if (above := describe_vote_above(service, parent, ballot)) is not None:
        id = above.ballot
        title = above.title
    elif ballot.endorsing:
        title = get_endorsement_title(service, parent, ballot)
    else:
        title = find_ballot_title(service, parent, ballot)
    return AnswerNote(id, title, words, f"question/{id}", can_change=False)


FEATURE: Final = Feature(item_kinds={}, list_items=lambda _: iter(()), list_notes=list_delivery_notes)
