"""Open the ballots in which member councils endorse what their parent council has adopted.

Nothing that a council of councils adopts is in force before its member councils endorse it. Its tellers may open any
ballot that the charter requires, so they open this one as soon as the text is adopted, with the duration that the
charter sets. They do the same if a parent council asks their council, which then answers with the result among its own
member councils. If the charter sets no duration (`notice` 0), people choose it. From `folkmoot/7` on, tellers ask
then too, and give a week. From `folkmoot/9` on, they give four weeks where a majority of all members has to answer.
"""

import logging
import math
from collections.abc import Callable, Iterator, Mapping
from functools import cached_property
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.history_index import list_endorsements_about
from folkmoot.engine.councils.notice_margin import get_notice_margin
from folkmoot.engine.councils.relayed_leads import LEAD_MARK, has_idle_result, needs_lead_mark
from folkmoot.engine.councils.relayed_words import (
    RelayedWords,
    find_instructed_ballot,
    format_relay_title,
    list_relayed_ballots,
    quote_title,
    read_original,
    read_relayed_words,
)
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.federation.teller_messages import TellerTask
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.charter import FEDERATION_NOTICE, Endorsement
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.adopted_texts import EndorsementReply, EndorsementResult
from folkmoot_protocol.council.federation.reviews import is_sent_back_since
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.teller_tasks.accepting_endorsements import (
    GATHERING_TIME,
    is_opened_by_teller,
    needs_gathering,
)
from folkmoot_protocol.council.teller_tasks.settled_endorsements import USUAL_NOTICE
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.endorsement import build_endorsement_question, judge_endorsement
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.time_units import HOUR_MS

log = logging.getLogger("folkmoot.asking")

_NOTICE_MARGIN: Final = 300
"""Seconds to add to the time that the parent council's rules require for an answer.

Otherwise slow connections and clocks that differ would make it too short. Several tellers get `get_notice_margin` too.
"""
_RETRY_INTERVAL: Final = 3600.0
"""The time, in seconds, before member councils are asked the same question again.

That happens if the tellers did not agree to count the ballot, or the votes could not be counted.
"""
_TIME_TO_CHOOSE: Final = 600.0
"""If the charter sets no period, how long people can ask about a text with a deadline of their own, seconds."""
_TEXT_PATIENCE: Final = HOUR_MS
"""The longest time that a relay waits for a long text, which travels apart from its ballot, ms."""
_TEXT_INTERVAL: Final = 2.0
"""How often a teller checks meanwhile whether the text has arrived, seconds."""
_OUTDATED_BALLOT: Final = (lapse_reasons.TOO_FEW_ASKED, lapse_reasons.TOO_FEW_AGREED, lapse_reasons.TELLERS_REPLACED)
"""The reasons for a lapse that a new ballot overcomes: the seats or the tellers changed while the last one ran."""


class _Question(NamedTuple):
    """Identifies a ballot to open, which asks the member councils of `council` whether they endorse a text.

    subject: the id of the text.
    epoch: the number of the epoch that adopted it; 0 for a text of a parent council.
    parent_ballot: the ids of a parent council and of its ballot, if the question comes from that council.
    after: the id of an earlier ballot whose result has to be replaced.
    """

    council: bytes
    subject: bytes
    epoch: int
    parent_ballot: tuple[bytes, bytes] | None = None
    after: bytes | None = None


def list_running_endorsements(council: Council) -> list[Ballot]:
    """Return the ballots that are now asking the member councils to endorse something that still needs an answer."""
    return [
        ballot
        for ballot in _list_uncounted(council)
        if (ballot.body.effect is not None or ballot.body.endorses in council.head.waiting())
        and not is_dead_duplicate(council, ballot)
        and find_restart_reason(council, ballot) is None
    ]


def find_restart_reason(council: Council, ballot: Ballot) -> str | None:
    """Return why an uncounted endorsement will lapse because its subject needs a new ballot, or None."""
    head = council.head
    subject = ballot.body.endorses
    if subject is None or ballot.body.effect is not None:
        return None
    if is_sent_back_since(head, subject, ballot.epoch):
        return lapse_reasons.TEXT_SENT_BACK
    if any(one.subject == subject and one.epoch > ballot.epoch for one in _list_own_questions(council)):
        return lapse_reasons.TEXT_ADOPTED_AGAIN
    return None


def list_answer_chain(councils: Mapping[bytes, Council], ballot: Ballot) -> list[Ballot]:
    """List an endorsement and the votes that its answers lead to. Empty if one of them has ended.

    It leads to the ballots that it relays, and to the one for which it would confirm an instruction.
    """
    chain = list_relayed_ballots(councils, ballot)
    if any(one not in list_running_endorsements(councils[one.council]) for one in chain):
        return []
    waiting = councils[chain[-1].council].head.pending.get(chain[-1].body.endorses or b"")
    if waiting is not None and (vote := find_instructed_ballot(councils, waiting.effect)) is not None:
        chain.append(vote)
    return [] if any(one.certified or one.refused() or one.withdrawn() for one in chain) else chain


def list_same_questions(council: Council, ballot: Ballot) -> list[Ballot]:
    """Return the other ballots that ask for the same endorsement."""
    subject = ballot.body.endorses
    effect = read_effect(ballot.body.effect)
    others = (one for one in list_endorsements_about(council, subject) if one.body.endorses == subject)
    return [one for one in others if one is not ballot and read_effect(one.body.effect) == effect]


def find_lapse_reason(council: Council, ballot: Ballot) -> str | None:
    """Return why the result of a counted ballot had no effect, or None if no epoch says so."""
    entries = [council.settled[id][1] for id in ballot.certificates if id in council.settled]
    reasons = [entry["why"] for entry in entries if entry["kind"] == "lapse"]
    return reasons[0] if reasons and len(reasons) == len(entries) else None


def is_dead_duplicate(council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot has had no effect, and the councils said yes in another one while it was open."""
    counted = [council.settled[id][0] for id in ballot.certificates if id in council.settled]
    if counted and find_lapse_reason(council, ballot) is None:
        return False
    for other in list_same_questions(council, ballot):
        for id in other.certificates.keys() & council.settled.keys():
            number, entry = council.settled[id]
            if ballot.epoch < number <= min(counted, default=number) and entry["kind"] not in ("lapse", "returned"):
                result = other.effect(other.certificates[id][1])
                if result.given if isinstance(result, EndorsementReply) else isinstance(result, EndorsementResult):
                    return True
    return False


def _list_uncounted(council: Council) -> list[Ballot]:
    replaced = council.head.replaced
    return [
        ballot
        for ballot in council.ballot_box.running.values()
        if ballot.endorsing and not ballot.refused() and ballot.epoch >= replaced
    ]


def find_endorsement_ballot(
    council: Council, subject: bytes, epoch: int, relay_effect: Instruct | None = None, *, reliable: bool = False
) -> Ballot | None:
    """Find the ballot in which the member councils are asked to approve (endorse) a text.

    Return the open one that was accepted first, or else the earliest open one, the last counted one, or None.

    subject: the id of the text.
    epoch: ballots that were opened before this epoch are ignored.
    relay_effect: if the ballot relays a parent council's question, the effect that answers it; otherwise None.
    reliable: ignore a member's ballot until it is accepted. Tellers leave those beyond her quota unanswered.
    """
    ballots = [
        ballot
        for ballot in list_endorsements_about(council, subject)
        if ballot.epoch >= epoch
        and ballot.body.endorses == subject
        and read_effect(ballot.body.effect) == relay_effect
        and not is_sent_back_since(council.head, subject, ballot.epoch)
        and find_lapse_reason(council, ballot) != lapse_reasons.COUNCILS_ANSWERED
        and not is_dead_duplicate(council, ballot)
        and (not reliable or ballot.accepted() or is_opened_by_teller(council, ballot))
    ]
    running = [ballot for ballot in _list_uncounted(council) if ballot in ballots]
    counted = [ballot for ballot in ballots if ballot.certified]
    if running and (not counted or relay_effect is not None or subject in council.head.waiting()):
        return min(running, key=lambda ballot: (_compute_acceptance_depth(council, ballot), ballot.epoch, ballot.id))
    return max(counted, key=lambda one: (one.epoch, one.standpoints.has_instructions(), one.id), default=None)


def _compute_acceptance_depth(council: Council, ballot: Ballot) -> float:
    """Return the depth in the log at which a quorum had accepted a ballot, or infinity if none has."""
    dag = council.dag
    tellers: set[bytes] = set()
    for depth, teller in sorted((dag.depth[dag.rows[id]], teller) for id, (teller, _) in ballot.accepts.items()):
        tellers.add(teller)
        if len(tellers) >= ballot.profile.q:
            return depth
    return math.inf


def compute_request_time(council: Council, ballot: Ballot) -> int:
    """Return from when to prompt member councils to answer in an endorsement ballot, ms, or 0 for at once.

    Until it is accepted, another teller's ballot can take its place. Only spare time is spent on waiting for that,
    since a liar could withhold its acceptance, or misdate the ballot.
    """
    margin = get_notice_margin(ballot.charter)
    if ballot.accepted() or not margin:
        return 0
    latest = ballot.body.deadline - 1000 * max(ballot.notice, FEDERATION_NOTICE)
    return min(council.time_of(ballot.id) + 1000 * margin, latest)


def compute_notice(council: Council, subject: bytes, rules: Endorsement) -> int:
    """Return the shortest time, in seconds, that an endorsement ballot opened now must give member councils to answer.

    subject: the id of the text to endorse.
    rules: the charter's rules for endorsements.
    """
    check = council.charter.check
    return max(rules.notice, check.stay if check is not None and subject in council.head.stayed else 0)


def asks_automatically(council: Council) -> bool:
    """Return whether a council's tellers open the ballots that ask its member councils."""
    rules = council.charter.endorsement
    if rules is None or not council.head.refers:
        return False
    return council.charter.behaviour.delegates_only_propose or (rules.notice > 0 and not council.head.forming)


class EndorsementBallots(TellerTask[_Question]):
    """Opens the ballots that ask member councils to endorse texts, in the councils in which this node is a teller."""

    triggers = frozenset({EpochEntered, "ballot.open", "teller.accept", "teller.decline", "teller.certify"})
    """Events after which the member councils may have to be asked.

    For example, a text was adopted, a parent council asks, or votes could not be counted.
    """

    word_effect: Callable[[Council, bytes, Ballot | None], tuple[str, str] | None] | None = None
    """Returns the title and the text for a subject that is no text, given its council and the ballot to pass on."""

    @cached_property
    def _text_deadlines(self) -> dict[_Question, int]:
        """Relays whose words had not arrived -> until when they wait, ms."""
        return {}

    def _compute_due_time(self, council: Council, errand: _Question) -> float:
        due = super()._compute_due_time(council, errand)
        rules = council.charter.endorsement
        if rules is not None and not rules.notice and errand.subject in council.discussion.proposal_of:
            due += _TIME_TO_CHOOSE
        return max(due, self._attempt_times.get(errand, -math.inf) + _RETRY_INTERVAL)

    def _list_errands(self, council: Council) -> Iterator[_Question]:
        """Yield the questions for which an endorsement ballot has to be opened in this council.

        The member councils were not asked yet, their votes could not be counted, or they have to be asked again.
        """
        if not asks_automatically(council):
            return
        for question in (*_list_own_questions(council), *self._list_parents_questions(council)):
            effect = None if question.parent_ballot is None else Instruct(*question.parent_ballot)
            ballot = find_endorsement_ballot(council, question.subject, question.epoch, effect, reliable=True)
            if ballot is None or (ballot.certified and not any(map(ballot.effect, ballot.certified.values()))):
                yield question
            elif _needs_repeating(self._service, council, ballot):
                yield question._replace(after=ballot.id)

    def _list_parents_questions(self, council: Council) -> Iterator[_Question]:
        councils = self._service.councils
        for parent in [councils[id] for id in sorted(council.head.parents) if id in councils]:
            decided = {question.subject: question.epoch for question in _list_own_questions(parent)}
            for ballot in list_running_endorsements(parent):
                is_asked = any(voter.seat is not None and voter.person == council.id for voter in ballot.roll.values())
                subject = ballot.body.endorses
                effect = read_effect(ballot.body.effect)
                if not is_asked or subject is None or not ballot.accepted() or not list_answer_chain(councils, ballot):
                    continue
                relayed = effect if isinstance(effect, Instruct) else None
                # Duplicates can build on different epochs.
                since = decided.get(subject, ballot.epoch) if relayed is None else 0
                if find_endorsement_ballot(parent, subject, since, relayed) is ballot:
                    yield _Question(council.id, subject, 0, (parent.id, ballot.id))

    async def _run_errand(self, council: Council, errand: _Question) -> None:
        if errand not in self._list_errands(council):
            return
        if self._awaits_text(errand):
            self._due_times[errand] = self._compute_due_time(council, errand) + _TEXT_INTERVAL
            return
        self._attempt_times[errand] = trio.current_time()
        # Schedule a retry, which is dropped if the ballot has been opened by then.
        self._due_times[errand] = self._compute_due_time(council, errand)
        await self._open_ballot(council, errand)

    def _find_relayed(self, question: _Question) -> Ballot | None:
        ids = question.parent_ballot
        return None if ids is None else self._service.councils[ids[0]].ballot_box.ballots[ids[1]]

    def _awaits_text(self, question: _Question) -> bool:
        """Return whether a relay still waits for its words. That takes at most a tenth of the time that is left."""
        relayed = self._find_relayed(question)
        now = self._service.clock()
        if relayed is None or not read_relayed_words(VisitorView(self._service), relayed).is_arriving:
            return False
        patience = min(_TEXT_PATIENCE, (relayed.current.deadline - now) // 10)
        return now < self._text_deadlines.setdefault(question, now + patience)

    async def _open_ballot(self, council: Council, question: _Question) -> None:
        rules = council.charter.endorsement
        assert rules is not None
        start = self._service.clock()
        notice = compute_notice(council, question.subject, rules)
        margin = get_notice_margin(council.charter)
        deadline = start + (max(notice + margin, rules.notice or USUAL_NOTICE) + _NOTICE_MARGIN) * 1000
        if needs_gathering(council, question.subject):
            deadline = max(deadline, start + GATHERING_TIME)
        if (relayed := self._find_relayed(question)) is not None:
            parent_deadline = relayed.current.deadline
            if council.charter.behaviour.delegates_only_propose:
                earliest = start + council.charter.durations.notice * 1000
                spare = margin + _NOTICE_MARGIN
            else:
                earliest = start + (notice + _NOTICE_MARGIN) * 1000
                spare = margin
            deadline = earliest + min(spare * 1000, (parent_deadline - earliest) // 2)
            # The decision has to reach the parent in time, and to be passed further up from there.
            deadline = max(start + (parent_deadline - start) * 2 // 3, deadline)
            if deadline >= parent_deadline:
                return  # It is too late to ask the member councils. People still see the parent's question.
        words = self._word_question(council, question.subject, relayed)
        title = f"Do we endorse {quote_title(words)}?" if relayed is None else format_relay_title(words)
        pins = () if question.subject not in council.discussion.proposal_of else (question.subject,)
        heads = self._service.get_heads(council.id, pins)
        body = OpenBallot(
            epoch=council.head.digest,
            question=build_endorsement_question(rules),
            title=0,
            deadline=deadline,
            text=None if words.text is None else 1,
            pins=list(pins),
            effect=None if question.parent_ballot is None else Instruct(*question.parent_ballot).data(),
            endorses=question.subject,
        )
        link = council.branch.links[heads.epoch]
        if link.digest != council.head.digest or isinstance(
            judge_endorsement(body, council.id, link, council.charter), Refusal
        ):
            return  # The ballot would be invalid, so no member council could answer it.
        texts = [title] if words.text is None else [title, words.text]
        has_mark = relayed is not None and needs_lead_mark(VisitorView(self._service), council.charter, relayed)
        outcome = await self._sign_opening(council, heads, body, texts, [LEAD_MARK] if has_mark else [])
        if not isinstance(outcome, Accepted):
            log.error("The member councils of %s could not be asked: %s", council.charter.name, outcome)
            return
        log.info("Asked the member councils of %s: %s", council.charter.name, title)

    def _word_question(self, council: Council, subject: bytes, relayed_ballot: Ballot | None) -> RelayedWords:
        """Return the words for a ballot. relayed_ballot: the parent's ballot that it passes on."""
        if relayed_ballot is None:  # The member councils read the text in this council's log.
            words = read_original(self._service, council, subject)._replace(text=None)
        else:
            words = read_relayed_words(VisitorView(self._service), relayed_ballot)
            council = self._service.councils[relayed_ballot.council]
            if words.copy is not None:  # Other tellers compare it with that copy, so even its names stay as they are.
                return words
        worded = None if self.word_effect is None else self.word_effect(council, subject, relayed_ballot)
        return words if worded is None else words._replace(title=worded[0], text=worded[1])


def _list_own_questions(council: Council) -> Iterator[_Question]:
    """Yield the texts, the charter and the effects that wait for an answer of the member councils."""
    head = council.head
    amendment = council.head.amendment
    for proposal, text in head.referred.items():
        if not text.returned and not text.endorsed:
            yield _Question(council.id, head.adopted[proposal].version, head.adopted[proposal].epoch)
    if amendment is not None and not amendment.returned and not amendment.endorsed:
        yield _Question(council.id, amendment.charter.digest(), amendment.epoch)
    for subject, waiting in head.pending.items():
        if not waiting.endorsed:
            yield _Question(council.id, subject, waiting.epoch)


def _needs_repeating(service: CouncilService, council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot's result was outdated, or gave a parent's question no yes and a member has asked again.

    A yes is never asked again, or one delegate could replace it by the councils' silence. A lead is a yes only if it
    counts at every tier above.
    """
    for certificate, (_, certified) in ballot.certificates.items():
        if certificate not in council.settled:
            continue
        number, entry = council.settled[certificate]
        reply = ballot.effect(certified)
        if entry["kind"] == "lapse":
            return entry["why"] in _OUTDATED_BALLOT
        is_idle = has_idle_result(VisitorView(service), council, ballot)
        if isinstance(reply, EndorsementReply) and (is_idle or not reply.given):
            requests = council.ballot_box.relay_requests.values()
            effect = read_effect(ballot.body.effect)
            return any(epoch >= number and read_effect(body.effect) == effect for epoch, body in requests)
    return False
