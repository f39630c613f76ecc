"""Find the ballots and decisions that are waiting for tellers, and name the computers that they wait for."""

from collections.abc import Iterator, Sequence, Set
from typing import Final, NamedTuple

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.attendance import is_count_delayed, is_punctual, was_online
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.voting_time import has_stopped
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.tellers.teller_silence import list_lost_tellers, list_reachable_nodes
from folkmoot.views.schemas.teller_waits import TellerWait
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.membership.roll import Teller
from folkmoot_protocol.council.teller_tasks.accepting_endorsements import compute_duplicate_wait
from folkmoot_protocol.council.teller_tasks.ballots import MAX_MEMBER_BALLOTS
from folkmoot_protocol.council.teller_tasks.split_approvals import was_approval_split
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_PATIENCE_MS: Final = 600_000
"""How long working tellers may take to accept a ballot, or to put a decision into effect."""
_OPENING: Final = gettext_noop("A new vote is waiting for: %(computers)s.")
_EXTENDED: Final = gettext_noop("A vote was extended. Off, busy or cut off at its deadline: %(computers)s.")
_RESULT: Final = gettext_noop("The result of a vote is waiting for: %(computers)s.")
_STUCK: Final = gettext_noop("The count of a vote is stuck. It is waiting for: %(computers)s.")
_DECISION: Final = gettext_noop("A decision is overdue. It is waiting for: %(computers)s.")
_RECEIPTS: Final = gettext_noop("Answers to a vote are not confirmed yet. They are waiting for: %(computers)s.")
_AGREED: Final = gettext_noop("A decision has enough agreement. It is waiting for: %(computers)s.")


class _Delay(NamedTuple):
    """A step that `tellers` have to take. `done` has the keys of those who have, and `text` describes the wait."""

    text: str
    tellers: Sequence[Teller]
    done: Set[bytes]
    is_overdue: bool


def list_teller_waits(local: NodeContext, service: CouncilSource, council: Council) -> list[TellerWait]:
    """List what is waiting for tellers in a council, and in the parent councils in which it has a seat.

    service: the reader's view, which determines the names and the language.
    """
    known = service.councils
    parents = [known[id] for id in sorted(council.head.parents & known.keys())]
    seated = [parent for parent in parents if find_seat(parent, council.id) is not None]
    return [wait for one in (council, *seated) for wait in _describe_waits(local, service, one)]


def _describe_waits(local: NodeContext, service: CouncilSource, council: Council) -> Iterator[TellerWait]:
    waits = dict[tuple[str, frozenset[bytes]], bool]()
    connected = list_reachable_nodes(local)
    lost = list_lost_tellers(local, council)
    ballots = (
        _find_ballot_delay(local, council, ballot, connected, lost) for ballot in council.ballot_box.running.values()
    )
    for delay in filter(None, [_find_epoch_delay(council, service.earliest_clock(), lost), *ballots]):
        everyone = frozenset(teller.node for teller in delay.tellers)
        missing = frozenset(teller.node for teller in delay.tellers if teller.key not in delay.done)
        if delay.text in (_RESULT, _STUCK, _DECISION, _AGREED):  # Tellers that have begun still have to agree.
            missing |= everyone - connected
        key = (delay.text, missing or everyone)
        waits[key] = delay.is_overdue or waits.get(key, False)
    for (text, nodes), is_overdue in waits.items():
        names = PeopleNames(service, council)
        language = names.language
        advice = []
        if text == _EXTENDED:
            advice.append(language.gettext("Leave all counting computers on and connected until there is a result."))
        elif nodes <= lost:
            advice.append(
                language.ngettext(
                    "It cannot be reached from here. Ask its administrator to switch it on, and to check its connection.",
                    "They cannot be reached from here. Ask their administrators to switch them on, and to check their connections.",
                    len(nodes),
                )
            )
        elif not nodes <= connected:
            advice.append(
                language.ngettext(
                    "Ask its administrator to switch it on, and to leave it connected.",
                    "Ask their administrators to switch them on, and to leave them connected.",
                    len(nodes),
                )
            )
        if text != _EXTENDED and nodes & connected:
            advice.append(
                language.gettext(
                    "A computer that is on may be paused, for example after a restore. Ask its administrator to check it."
                )
            )
        if text == _STUCK:
            advice.append(language.gettext("If that does not help, open the vote again."))
        message = language.gettext(
            text, computers=language.format_list(sorted(map(names.name_computer_briefly, nodes)))
        )
        yield TellerWait(
            format_operation_id(council.id), names.council(council.id), message, " ".join(advice), is_overdue
        )


def _find_ballot_delay(
    local: NodeContext, council: Council, ballot: Ballot, connected: Set[bytes], lost: Set[bytes]
) -> _Delay | None:
    """Return what a ballot waits for. lost: the result of `list_lost_tellers`. Those get no time to work."""
    serving = ballot.serving() & set(ballot.counting)
    tellers = [one for one in council.branch.links[ballot.epoch].tellers if one.key in serving]
    if not tellers:
        return None
    is_cut_off = all(one.node in lost for one in tellers)
    now = local.service.earliest_clock()
    attempt = ballot.current
    standing = find_standing(local.service, council, ballot)
    if standing.wait is not None:
        return None  # Its teller is working, and the ballot's status says what it waits for.
    age = now - council.time_of(ballot.id)
    phase = standing.phase
    is_running = now < standing.end and not has_stopped(ballot)
    if phase == "waiting" and (is_cut_off or age >= _PATIENCE_MS):
        text = _OPENING
        is_overdue = age >= DAY_MS
        done = {teller for teller, _ in ballot.accepts.values()} | ballot.declines.keys()
        if not done and len(council.ballot_box.running) > MAX_MEMBER_BALLOTS:
            return None  # Working tellers leave ballots beyond their opener's quota unanswered.
    elif phase in ("open", "counting") and is_running and attempt.number and ballot.profile.n > 1:
        text = _EXTENDED
        is_overdue = attempt.number > 1
        missed = ballot.instances[attempt.number - 1]
        # A teller that was on does not attend if too few others were.
        done = {
            close.teller
            for close in missed.closes.values()
            if is_punctual(missed, close) or was_online(ballot, missed, close)
        }
        if done >= serving and was_approval_split(council, ballot):
            return None  # All were on. The ballot waits for councils to answer again.
        if done >= serving:
            done = {close.teller for close in missed.closes.values() if close.attended}
    elif standing.is_due and not is_running and (is_cut_off or is_count_delayed(ballot, now)):
        if now < compute_duplicate_wait(council, ballot):
            return None
        text = _STUCK if standing.stuck else _RESULT
        is_overdue = now >= ballot.body.deadline + DAY_MS
        done = {close.teller for close in attempt.closes.values()}
    elif phase == "open" and is_cut_off and any(not ballot.seen.get(id) for id in ballot.casts):
        text = _RECEIPTS
        is_overdue = False
        done = set()
    else:
        return None
    reached = {one.key for one in tellers if one.node in connected}
    if text in (_RESULT, _STUCK) and len(reached) < ballot.profile.q:
        done |= reached  # These may rightly wait for the others before they close.
    return _Delay(text, tellers, done, is_overdue)


def _find_epoch_delay(council: Council, now: int, lost: Set[bytes]) -> _Delay | None:
    """Return the wait for the next epoch, if a decision is ready, and the tellers are lost or have taken too long."""
    unabsorbed = council.fold.unabsorbed
    link = council.branch.links[-1]
    could_be_overdue = now >= council.time_of(link.operation) + _PATIENCE_MS
    if not (lost or could_be_overdue) or not unabsorbed.method.may_be_due():
        return None
    if council.charter.behaviour.decisions_in_sequence:
        causes = [(effect.get("reason", b""), *effect.get("assents", ())) for effect in council.coming_effects()]
    else:
        counts = () if council.head.forming else map(council.count, council.pending().motions.values())
        causes = [tuple(count.assents) for count in counts if count.met and not count.idle]
    times = list(filter(None, map(unabsorbed.find_last_signing_time, causes)))
    is_overdue = could_be_overdue and any(time <= now - _PATIENCE_MS for time in times)
    if not (is_overdue or (lost and times)):
        return None
    begun = council.ballot_box.epochs.get(link.digest)
    done = set() if begun is None else set(begun.agreement.messages_by_teller)
    return _Delay(_DECISION if is_overdue else _AGREED, link.tellers, done, is_overdue)
