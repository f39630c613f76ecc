"""Ballots as the API shows them: the question, the voters, the state of each vote, and the result."""

from collections.abc import Iterable
from functools import partial
from typing import Any, Final, Literal

import msgspec

from folkmoot.engine.councils.attendance import was_online
from folkmoot.engine.councils.relayed_words import is_relay, read_relayed_words
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE, Language
from folkmoot.formats.parsing.ballot_question import describe_answer_format, describe_terms, get_rule
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.ignored_settings import drop_ignored_settings
from folkmoot.formats.parsing.opened_ballots import elects_people
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.views.messages.ballots.assembly_declines import explain_decline
from folkmoot.views.messages.ballots.ballot_events import describe_withdrawal
from folkmoot.views.messages.ballots.door_needs import list_ballot_needs
from folkmoot.views.messages.ballots.opener_choices import describe_people_choices
from folkmoot.views.messages.ballots.secret_ballots import list_secrecy_notes
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.discussion.attachments import attachment_text, describe_version
from folkmoot.views.messages.failure_reasons import ASK_PRESENT_TELLERS, BALLOT_OUT_OF_TERM, describe_failure
from folkmoot.views.messages.federation.delegate_wording import adapt_language
from folkmoot.views.messages.federation.waiting_details import describe_asked_effect, word_asked_effect
from folkmoot.views.messages.federation.waiting_effects import describe_ballot_title, find_asked_effect
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.motions.committees import format_committee_name
from folkmoot.views.messages.motions.effect_wording import word_decision
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result, build_result_line, find_certificate
from folkmoot.views.queries.ballots.ballot_states import (
    DECLINE_REASONS,
    describe_status,
    find_standing,
    name_decline,
    was_cut_off,
)
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_texts, compare_adopted_text
from folkmoot.views.queries.ballots.ballot_warnings import list_ballot_warnings
from folkmoot.views.queries.ballots.lapsed_votes import has_lacked_earlier_voters
from folkmoot.views.queries.ballots.proxies import is_barred
from folkmoot.views.queries.ballots.refused_yes import check_yes, describe_possible_answers
from folkmoot.views.queries.ballots.secret_ballots import build_sealing, list_awaited_openers, list_openers
from folkmoot.views.queries.ballots.strongly_affected import list_affected_by_ballot
from folkmoot.views.queries.ballots.turnout import count_needed_voters, find_quorum, format_needed_turnout
from folkmoot.views.queries.ballots.vote_fate import list_settling_needs, map_newcomer_answers
from folkmoot.views.queries.ballots.vote_obstacles import find_vote_obstacle
from folkmoot.views.queries.ballots.votes import count_voters, list_equivocations, list_teller_equivocations, list_votes
from folkmoot.views.queries.cache import share_among_visitors
from folkmoot.views.queries.federation.deciding_delegates import name_voting_federation
from folkmoot.views.queries.federation.endorsements import build_ballot_endorsement
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above
from folkmoot.views.queries.federation.post_holders import build_post_result
from folkmoot.views.queries.federation.seat_votes import is_against_instruction, list_replaceable_votes
from folkmoot.views.queries.motions.assignments import build_assignment_answer
from folkmoot.views.queries.motions.doubtful_decisions import describe_ballot_doubt
from folkmoot.views.queries.motions.rules_and_tasks import find_subject, is_rule
from folkmoot.views.queries.tellers.seals import compute_ballot_seal
from folkmoot.views.schemas.ballots import (
    BallotAnswer,
    BallotHead,
    BallotLine,
    BallotTeller,
    ClassAnswer,
    InstanceAnswer,
    QuestionAnswer,
    SupportAnswer,
)
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.views.schemas.votes import CastDraft
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import is_about_people
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.teller_tasks.split_approvals import was_approval_split
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.council.voting.close_attempt import CloseAttempt
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership, format_did_key, format_node_key, format_operation_id
from folkmoot_protocol.log.operation import Envelope
from folkmoot_protocol.tellers.ballot_close import LapsedBallot, choose_casts
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_choice

NO_VOTER: Final = b""
"""The `voter` for which `build_ballot_answer` lists no votes, which are its expensive part."""


def get_ballot(council: Council, id: bytes) -> Ballot:
    """Return the ballot with this id. Raises `Refused` if there is none."""
    ballot = council.ballot_box.ballots.get(id)
    if ballot is not None:
        return ballot
    refusal = council.without_effect.get(id)
    reason = f": {refusal.message}" if refusal is not None else "."
    raise Refused("unknown-ballot", f"This computer has no vote {format_operation_id(id)} in this council{reason}")


def find_ballot_title(service: CouncilSource, council: Council, ballot: Ballot) -> str | None:
    """Return a ballot's title on one line. None if it has none, or if the title was erased or has not arrived."""
    return describe_ballot_title(service, council, ballot)


def _name_opener(names: PeopleNames, ballot: Ballot) -> PersonAnswer:
    opener = names.person(ballot.opener)
    if ballot.opener is not None:
        return opener
    return msgspec.structs.replace(opener, name=names.language.gettext("a counting computer"))


def _build_head(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> BallotHead:
    now = service.earliest_clock()
    standing = find_standing(service, council, ballot)
    state = standing.state
    count = partial(count_voters, council, ballot)
    voted = share_among_visitors(service, (count_voters, ballot.id), count)
    return BallotHead(
        ballot=format_operation_id(ballot.id),
        title=find_ballot_title(service, council, ballot),
        opener=_name_opener(names, ballot),
        time=council.time_of(ballot.id),
        deadline=(deadline := ballot.get_end(ballot.current, now)),
        missed=next((instance.deadline for instance in ballot.attempts[-2:-1] if instance.deadline <= now), None),
        split_approval=(is_split := was_approval_split(council, ballot)),
        voters_missing=(lacks_voters := has_lacked_earlier_voters(council, ballot, ballot.instances[0])),
        cut_off=was_cut_off(ballot) and not is_split and not lacks_voters,
        delayed=standing.delayed,
        stuck=standing.stuck,
        latest_end=standing.latest_end if standing.max_overtime else None,
        overtime=standing.is_overtime,
        waits_for=None if standing.wait is None else standing.wait.reason,
        awaits_gate=standing.wait is not None and standing.wait.reason == "gate",
        waits_until=None if standing.wait is None else standing.wait.until,
        drawn=ballot.drawn,
        hidden=ballot.body.hidden,
        state=state,
        committee=ballot.body.committee,
        void=standing.void,
        phase=standing.phase,
        limit=standing.end if standing.end < deadline else None,
        all_answered=standing.all_answered,
        may_continue=standing.may_continue,
        called_off=standing.called_off,
        people=len(ballot.roll),
        voted=voted,
        words=describe_status(service, council, ballot, standing, voted),
        brief=build_result_line(council, names, ballot),
        withdrawn=describe_withdrawal(names, ballot, name_voting_federation(council, ballot)),
        counting=len(ballot.counting),
        secret=ballot.secret,
        awaited_openers=list_awaited_openers(names, council, ballot) if state == "closed" else [],
        adopted_since=compare_adopted_text(service, council, ballot),
        part_of=describe_vote_above(service, council, ballot),
        federation=name_voting_federation(council, ballot),
    )


def build_ballot_line(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> BallotLine:
    """Summarize a ballot for the API's lists: its title, deadline, state, turnout, counting rule and any result."""
    head = _build_head(service, council, names, ballot)
    return BallotLine(**msgspec.structs.asdict(head), rule=ballot.body.question.rule)


def list_ballots(service: CouncilSource, council: Council, since: int = 0) -> list[BallotLine]:
    """List all ballots: running ones by their deadline, then the others, the latest first.

    since: leave out ballots that ended before this time (ms).
    """
    ballots = council.ballot_box.ballots.values()
    running = council.ballot_box.running
    return _build_sorted_lines(
        service, council, [ballot for ballot in ballots if ballot.id in running or ballot.current.deadline > since]
    )


def list_running_ballots(service: CouncilSource, council: Council) -> list[BallotLine]:
    """List the ballots that have no result yet."""
    return _build_sorted_lines(service, council, council.ballot_box.running.values())


def _build_sorted_lines(service: CouncilSource, council: Council, ballots: Iterable[Ballot]) -> list[BallotLine]:
    names = PeopleNames(service, council)
    lines = service.faults.build_each(
        "features", "a vote in a list", ballots, partial(build_ballot_line, service, council, names)
    )
    running = [line for line in lines if line.state in ("waiting", "open", "closed")]
    finished = [line for line in lines if line.state in ("certified", "declined")]
    running.sort(key=lambda line: (line.deadline, line.ballot))
    finished.sort(key=lambda line: (-line.deadline, line.ballot))
    return running + finished


def build_question(question: BallotQuestion, people: int) -> QuestionAnswer:
    """Build the API's answer about a ballot's question: its options, its counting rule, and how to answer it.

    people: the number of voters.
    """
    rule = get_rule(question)
    return QuestionAnswer(
        rule=rule.name,
        title=rule.title,
        options=list(question.options),
        answers=list(rule.answers),
        seats=question.seats,
        settings=dict(question.settings),
        terms=describe_terms(drop_ignored_settings(question)),
        how=describe_answer_format(question, people),
        round=read_pledge_question(question) is not None,
        election=is_election(question),
    )


def build_ballot_answer(
    service: CouncilSource, council: Council, ballot: Ballot, *, voter: bytes | None = None
) -> BallotAnswer:
    """Describe a ballot in full for the API: its question, deadline, quorum, tellers, votes and any result.

    voter: a membership, to leave all other voters out of `votes`.
    """
    build = partial(_build_answer, service, council, ballot, voter)
    if voter is not None:
        return build()
    return share_among_visitors(service, (BallotAnswer, ballot.id, find_standing(service, council, ballot)), build)


def _build_answer(service: CouncilSource, council: Council, ballot: Ballot, voter: bytes | None) -> BallotAnswer:
    names = PeopleNames(service, council)
    body = ballot.body
    charter = ballot.charter
    people = len(ballot.roll)
    head = _build_head(service, council, names, ballot)
    effect = None if body.effect is None else read_effect(body.effect)
    is_item = ballot.quorum_rules is not None
    asked = find_asked_effect(service, council, ballot)
    wording = word_asked_effect(asked, names.language) if asked else word_decision(service, council, names, ballot.id)
    question = build_ballot_question(service, council, names, ballot)
    return BallotAnswer(
        **msgspec.structs.asdict(head),
        council=format_operation_id(council.id),
        text=read_ballot_text(service, council, names, ballot),
        question=question,
        epoch=ballot.epoch,
        opening_deadline=body.deadline,
        newcomers={} if voter == NO_VOTER else map_newcomer_answers(service, council, ballot),
        remit=ballot.remit or None,
        quorum=find_quorum(ballot, people).words(),
        quorum_needed=count_needed_voters(ballot, people),
        needed_turnout=format_needed_turnout(ballot, people) if is_item else msgspec.UNSET,
        profile=charter.tellers,
        needed=ballot.profile.q,
        liars=ballot.profile.f,
        seal=compute_ballot_seal(council, ballot),
        tellers=_list_ballot_tellers(service, council, names, ballot),
        proposal=None if body.proposal is None else format_operation_id(body.proposal),
        pins=[format_operation_id(pin) for pin in body.pins],
        pinned=[describe_version(service, council, pin) for pin in body.pins],
        without_shares=[
            format_operation_id(membership)
            for membership, member in council.head.members.items()
            if member.seat is None and not member.has_vote and membership not in ballot.roll
        ],
        voiceless=[
            format_operation_id(membership)
            for membership, member in council.head.members.items()
            if member.seat is not None and member.seat.suspended and membership not in ballot.roll
        ],
        early=True if ballot.ends_early() else msgspec.UNSET,
        texts=build_pinned_texts(service, council, names, ballot),
        supports=_count_supporters(council, ballot),
        effect=None if effect is None else effect_data(effect.data()),
        effect_words=describe_ballot_effect(service, council, names, ballot),
        effect_title=None if wording is None else wording.title,
        effect_rows=[] if wording is None else wording.rows,
        notes=describe_people_choices(names, ballot),
        needs=list_ballot_needs(council, ballot, adapt_language(names.language, head.federation))
        if head.is_undecided
        else [],
        warnings=list_ballot_warnings(service, council, ballot, names.language) if head.is_undecided else [],
        doubt=describe_ballot_doubt(council, ballot, names.language),
        weighted=bool(ballot.weights),
        by_class=None if ballot.classes is None or ballot.drawn else ballot.classes.by,
        classes=_build_classes(ballot),
        votes=list_votes(service, council, names, ballot, head.state, voter),
        equivocations=list(list_equivocations(names, ballot)),
        instances=[_build_instance(ballot, instance) for instance in ballot.attempts],
        revisions=ballot.share - 1,
        result=build_ballot_result(service, council, ballot),
        endorsement=build_ballot_endorsement(service, council, ballot) if ballot.endorsing else None,
        post_result=build_post_result(service, council, ballot),
        asks_councils=ballot.asks_councils,
        asks_touch=not (is_about_people(ballot) or elects_people(body) or question.round),
        touched=list_affected_by_ballot(service, council, names, ballot),
        deed=build_assignment_answer(service, council, names, ballot.id) if ballot.certified else None,
        rule=is_rule(council, find_subject(council, ballot.id)),
        openers=(openers := list_openers(names, council, ballot)),
        secrecy=list_secrecy_notes(openers, ballot.profile.q, people, Language(), question) if ballot.secret else [],
    )


def build_ballot_question(
    service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot
) -> QuestionAnswer:
    """Return `BallotAnswer.question` alone, without reading the votes."""
    question = build_question(build_shown_question(names, ballot), len(ballot.roll))
    return msgspec.structs.replace(question, how=describe_possible_answers(service, council, ballot))


def describe_ballot_effect(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> str | None:
    """Say what a ballot would change. None if it has no effect."""
    effect = read_effect(ballot.body.effect)
    return None if effect is None else describe_motion(service, council, names, effect, ballot.charter)


def read_ballot_text(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> str | None:
    """Return a ballot's text. If it asks about a waiting effect, that is described first, whatever its opener wrote."""
    text = attachment_text(service, council, ballot.id, ballot.body.text)
    if (asked := find_asked_effect(service, council, ballot)) is None:
        return read_relayed_words(service, ballot).text if is_relay(ballot) and ballot.opener is None else text
    note = (
        f"\n\n{names.person(ballot.opener).name}: {text}"
        if text and ballot.opener is not None and ballot.body.effect is None
        else ""
    )
    return describe_asked_effect(asked, names.language) + note


def _build_classes(ballot: Ballot) -> list[ClassAnswer]:
    if ballot.classes is None or ballot.drawn:
        return []
    shares = {voter_class.name: voter_class.share for voter_class in ballot.classes.of}
    answers = []
    for name, members in ballot.division.items():
        weight = str(ballot.weight(min(members))) if members else "0"  # All members of a class may have left.
        share = shares[name]
        answers.append(ClassAnswer(name, len(members), None if share is None else f"{share[0]}/{share[1]}", weight))
    return answers


def _count_supporters(council: Council, ballot: Ballot) -> int:
    supports = [council.ballot_box.supports.get(support) for support in ballot.body.supports]
    members = {
        entry[1]
        for entry in supports
        if entry is not None and entry[0] == ballot.body.proposal and entry[1] in ballot.roll
    }
    return len(members | {ballot.opener})


def _list_ballot_tellers(
    service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot
) -> list[BallotTeller]:
    link = council.branch.links[ballot.epoch]
    nodes = {teller.key: teller.node for teller in link.tellers}
    owners = {node: membership for membership, member in link.members.items() for node in member.nodes}
    accepted = {teller for teller, _ in ballot.accepts.values()}
    closed = {close.teller for close in ballot.current.closes.values()}
    certified = find_certificate(ballot)
    signed = set() if certified is None else {key for key, _ in certified.signatures}
    liars = {teller for teller, _, _ in list_teller_equivocations(ballot)}
    answers = []
    for key in ballot.tellers:
        answer: Literal["accepted", "declined", "silent"] = "silent"
        if key in accepted:
            answer = "accepted"
        elif key in ballot.declines:
            answer = "declined"
        rule = ballot.declines.get(key) if answer == "declined" else None
        answers.append(
            BallotTeller(
                key=format_did_key(key),
                peer=format_node_key(nodes[key]) if key in nodes else None,
                name=names.person(owners[nodes[key]]).name if nodes.get(key) in owners else None,
                here=key == service.teller,
                answer=answer,
                why=None if rule is None else DECLINE_REASONS.get(name_decline(ballot, rule), rule),
                closed=key in closed,
                signed=key in signed,
                two_faced=key in liars,
                rule=rule,
            )
        )
    return answers


def _build_instance(ballot: Ballot, instance: CloseAttempt) -> InstanceAnswer:
    agreement = instance.agreement
    # Former tellers can agree on further values, so a certificate and a later attempt take precedence.
    certified = ballot.certified.get(instance.number)
    decision = instance.outcome(read_decision(certified.record)["value"]) if certified else instance.decided()
    outcome: Literal["counted", "extended", "lapsed"] | None = None
    if certified is None and instance is not ballot.current:
        outcome = "extended"
    elif decision is not None:
        outcome = "lapsed" if isinstance(decision, LapsedBallot) else "counted"
    return InstanceAnswer(
        number=instance.number,
        deadline=instance.deadline,
        closes=len({close.teller for close in instance.closes.values()}),
        attended=len({close.teller for close in instance.closes.values() if was_online(ballot, instance, close)}),
        round=None if agreement.decided is None else agreement.decided[0],
        outcome=outcome,
    )


def list_supporters(service: CouncilSource, council: Council, proposal: bytes) -> list[SupportAnswer]:
    """List the current members who have asked for a ballot on a proposal, in the order in which they first asked."""
    names = PeopleNames(service, council)
    earliest: dict[bytes, tuple[int, bytes]] = {}
    for support, (supported, member) in council.ballot_box.supports.items():
        if supported == proposal and member in council.head.members:
            key = (council.time_of(support), support)
            earliest[member] = min(key, earliest.get(member, key))
    return [
        SupportAnswer(support=format_operation_id(support), member=names.person(membership), time=time)
        for membership, (time, support) in sorted(earliest.items(), key=lambda item: item[1])
    ]


def build_vote_draft(service: CouncilSource, council: Council, ballot: Ballot, voter: bytes, choice: Any) -> CastDraft:
    """Return the fields, other than the choice, that a member's vote needs, such as the vote that it replaces.

    Raises `Refused` if the vote could not count, for example because the ballot is closed.

    voter: the member's membership.
    choice: the choice to validate, or None to skip that check.
    """
    standing = find_standing(service, council, ballot)
    command = f"moot ballot show {format_operation_id(ballot.id)[:15]}"
    if standing.void == BALLOT_OUT_OF_TERM:
        raise Refused("ballot-term", ASK_PRESENT_TELLERS)
    if standing.delayed:
        raise Refused("ballot-closed", f"This vote takes no answers now. To see what it is waiting for: {command}")
    if standing.state in ("closed", "certified"):
        raise Refused("ballot-closed", f"This vote is over. To see the result: {command}")
    if standing.state == "declined":
        status = describe_status(service, council, ballot, standing, count_voters(council, ballot))
        status = explain_decline(status, ballot.declines.values())
        raise Refused("ballot-declined", f"You cannot vote here, because this vote has no effect: {status}.")
    if ballot.drawn:
        raise Refused("choice", "No one has to answer in this vote. Lots are drawn at its deadline.")
    if standing.void is not None:
        raise Refused("ballot-committee", f"This vote will have no result: {describe_failure(standing.void)}.")
    at_start = council.branch.links[ballot.epoch].members.get(Membership(voter))
    if voter not in ballot.roll and at_start is not None and at_start.seat is None and not at_start.has_vote:
        raise Refused("cast-roll", "Only those who had shares when the vote started can answer.")
    if voter not in ballot.roll and ballot.body.committee is not None:
        raise Refused(
            "cast-roll",
            f"Only those who were in {format_committee_name(ballot.body.committee, TERMINAL_LANGUAGE)} when the vote started can answer.",
        )
    if voter not in ballot.roll:
        situation = "joined later" if voter in council.head.members else "is not a member"
        raise Refused(
            "cast-roll", f"Only those who were members when the vote started can answer. This person {situation}."
        )
    member = ballot.roll[Membership(voter)]
    obstacle = find_vote_obstacle(ballot, Membership(voter), member, ballot.own(Membership(voter)))
    if obstacle == "no delegate":
        reason = "no delegate had a mandate up to the deadline" if member.has_vote else "the council was suspended"
        raise Refused(
            "cast-mandate",
            f"No delegate can vote for that council here: when the vote started, {reason}. Its members can still decide its vote: moot mandate instruct BALLOT CHOICE",
        )
    if choice is not None and (error := check_choice(ballot.body.question, choice)) is not None:
        raise Refused(
            error.rule, f"{error.message} Write it like this: {describe_possible_answers(service, council, ballot)}"
        )
    if obstacle == "barred" or (is_barred(ballot, voter) and choice not in (None, "abstain")):
        remedy = "In a secret vote, you cannot abstain either." if ballot.secret else "Abstain to count as present."
        raise Refused("cast-barred", f"The invitation says that you may not vote on this. {remedy}")
    keys = check_yes(service, council, ballot)
    keys.refuse_yes(choice)
    latest = choose_casts(list_replaceable_votes(ballot, Membership(voter)))
    revision = latest[0].revision + 1 if latest else 0
    if obstacle == "no changes left":
        raise Refused("cast-revision", f"You can change your answer only {ballot.share - 1} times in this vote.")
    replaces = format_operation_id(latest[0].id) if latest else None
    settling = list_settling_needs(council, ballot, ballot.own(Membership(voter)))
    needs = dict.fromkeys([ballot.id, *(cast.id for cast in latest), *settling])
    return CastDraft(
        revision=revision,
        replaces=replaces,
        needs=[format_operation_id(id) for id in needs],
        hidden=ballot.body.hidden,
        tellers=[format_did_key(teller) for teller in ballot.tellers],
        secret=build_sealing(ballot, voter),
        against_instruction=choice is not None
        and member.seat is not None
        and is_against_instruction(service, council, ballot, Membership(voter), choice),
        ticks_only=isinstance(ballot, ItemBallot) and bool(ballot.agenda_item.seats),
        key_warnings=list(keys.warnings),
        key_refusal=keys.refusal,
        refusal_rule=keys.rule if keys.is_contradicted else None,
    )


def encode_certificate(service: CouncilSource, council: Council, ballot: Ballot, *, casts: bool) -> bytes:
    """Encode a ballot's result with the tellers' signatures in canonical form.

    casts: include the votes, so that anyone can count again.
    """
    certified = find_certificate(ballot)
    if certified is None:
        standing = find_standing(service, council, ballot)
        status = describe_status(service, council, ballot, standing, count_voters(council, ballot))
        raise Refused("ballot-uncertified", f"This vote has no certificate yet: {status}.")

    def load(operation: bytes) -> Envelope:
        envelope = service.find_envelope(council.id, operation)
        assert envelope is not None, "what a certificate rests on is kept"
        return envelope

    proof = build_certificate(ballot, certified, load, casts=casts)
    return msgspec.structs.replace(proof, opening=_add_question_text(load(ballot.id), ballot)).encode()


def _add_question_text(opening: Envelope, ballot: Ballot) -> bytes:
    """Encode the operation that opened a ballot for its result's certificate, with the title and text attached.

    No one would understand the question without them. They are left out if they were erased, and so are all other
    erasable attachments.
    """
    return opening.bare(ballot.body.title, ballot.body.text).encode()
