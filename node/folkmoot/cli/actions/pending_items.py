"""List the requests, motions, ballots and questions that wait for members, each with the command that deals with it.

Arguments named `council_option` hold the option that selects the council in a command, such as ` -c Valley`, or are
empty if none is needed.
"""

from collections import defaultdict
from collections.abc import Container, Iterator, Sequence
from functools import cache, partial
from typing import TYPE_CHECKING

from folkmoot.cli.actions.answer_hints import suggest_answer, suggest_command
from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.ballots.ballot_selection import list_running_ballots
from folkmoot.cli.actions.federation.seats import advise_on_new_tellers
from folkmoot.cli.actions.federation.start_steps import fetch_pending_start
from folkmoot.cli.actions.open_questions import list_local_signers
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_time,
    now_ms,
    one_line,
    pluralize,
    short_id,
)
from folkmoot.cli.terminal.selection import format_council_argument
from folkmoot.client import Client
from folkmoot.views.messages.ballots.missing_voters import list_missing_voters
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.json_data import is_same_effect
from folkmoot.views.messages.motions.motion_status import format_tally
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas import CouncilLine, MotionAnswer, ProposalAnswer
from folkmoot.views.schemas.ballots import BallotAnswer, VoterAnswer
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.views.schemas.reviews import ReviewAnswer
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.ids import parse_operation_id as parse_operation

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Person

_DECISION_KINDS = frozenset(
    {
        "vote",
        "vote-again",
        "changed",
        "proposal",
        "mine",
        "keys",
        "join",
        "motion",
        "instruct",
        "instruct-by-vote",
        "endorse",
        "ask",
        "question",
        "seat",
        "speaker",
        "joining",
        "believe",
        "unbelieved",
        "seat-split",
    }
)
"""The kinds of pending items that the council decides. Other functions than `_list_reminders` report them."""
_REMINDER_CHECKS = {"deed": "deeds", "again": "deeds", "false-rescue": "seats"}
_MAX_FINDINGS = 3
"""The most lines of one kind that are shown for a council. Other commands list the rest."""


_PendingItems = list[tuple[TurnAnswer, str]]
"""The pending items of a council, each with the names of the people at this computer for whom it waits."""


def list_pending_items(client: Client, caller: CommandContext) -> Iterator[Finding]:
    """Yield a finding of `moot doctor` for each vote, motion or request that waits for someone with a key here.

    If no one has a key on this computer, yield those that wait for any member.
    """
    for line, local_members, council_option in list_relevant_councils(client, caller.keystore().people()):
        yield from _list_council_findings(client, line, local_members, council_option)


def list_due_assents(client: Client, people: "Sequence[Person]", councils: Container[str]) -> Iterator[Finding]:
    """Yield a reminder (`Finding`) for each request to join and each motion that `people` have not agreed to yet.

    Further reminders say where a council lacks a delegate in a parent council. Long lists are shortened.

    councils: the ids of the councils to include.
    """
    for line, local_members, council_option in list_relevant_councils(client, people):
        if line.council in councils:
            yield from _list_assent_findings(
                client, line, council_option, _load_pending_items(client, line, local_members)
            )


def list_relevant_councils(
    client: Client, people: "Sequence[Person]"
) -> Iterator[tuple[CouncilLine, dict[str, str], str]]:
    """Yield `(council, local members, council option)` for each council in which people with a key here can act.

    The local members map membership id -> name. The option, such as ` -c Valley`, selects the council in a command. If
    no one has a key here, yield all councils except parent councils that this computer only reads.
    """

    names = {person.person: person.name for person in people}
    councils = client.get("/v1/councils", list[CouncilLine])
    lines = [line for line in councils if line.current]
    is_ambiguous = sum(not line.reads and line.members > 0 for line in lines) > 1
    for line in lines:
        local_members = list_local_signers(client, line, names)
        if local_members or not (names or line.reads):
            option = f" -c {format_council_argument(councils, line.council)}"
            yield line, local_members, option if is_ambiguous or line.reads else ""


def _list_council_findings(
    client: Client, line: CouncilLine, local_members: dict[str, str], council_option: str
) -> Iterator[Finding]:

    items = _load_pending_items(client, line, local_members)
    yield from _list_assent_findings(client, line, council_option, items)
    yield from _limit_findings(_ballots(items, council_option), f"moot remind{council_option}")
    yield from _limit_findings(_list_endorsement_findings(items), "moot endorse")
    yield from _limit_findings(
        _list_question_findings(list_unanswered_reviews(client, line.council), council_option),
        f"moot review list{council_option}",
    )
    yield from _limit_findings(_list_reminders(items, council_option), "moot")


def _load_pending_items(client: Client, line: CouncilLine, local_members: dict[str, str]) -> _PendingItems:
    groups = defaultdict[tuple[str, str], list[tuple[TurnAnswer, str]]](list)
    path = f"/v1/councils/{line.council}/turns"
    for membership, name in local_members.items() or [(None, "")]:
        for turn in client.get(path, list[TurnAnswer], membership=membership, each="true"):
            groups[turn.kind, turn.id].append((turn, name))
    return [(group[0][0], ", ".join(name for _, name in group)) for group in groups.values()]


def _list_reminders(items: _PendingItems, council_option: str) -> Iterator[Finding]:
    """Yield a reminder for each due assignment, decision that is up for review, or discussion with new comments.

    Each says for whom it waits, and suggests the `moot` command that deals with it.

    items: all pending items, each with the names of the people for whom it waits.
    """
    for turn, names in items:
        if turn.kind in _DECISION_KINDS or not names:
            continue
        called = "" if turn.title is None else f"{quoted_title(turn.title)}: "
        yield Finding(
            check=_REMINDER_CHECKS.get(turn.kind, "talk"),
            state="bad" if turn.kind == "false-rescue" else "note",
            message=f"{clean_text(turn.council_name)}, {names}: {called}{clean_text(describe_pending_item(turn, Reader(now_ms())).words)}",
            advice=suggest_command(turn, council_option),
        )


def _list_assent_findings(
    client: Client, line: CouncilLine, council_option: str, items: _PendingItems
) -> Iterator[Finding]:

    all_motions = client.get(f"/v1/councils/{line.council}/motions", list[MotionAnswer])
    motions = [motion for motion in all_motions if motion.state == "open"]
    proposed = [motion for motion in all_motions if motion.state in ("open", "waiting")]
    seats = client.get(f"/v1/councils/{line.council}/seats", SeatsAnswer)
    is_unstarted = fetch_pending_start(client, line) is not None
    yield from _limit_findings(
        _list_request_findings(line, seats, proposed, items, council_option, is_unstarted=is_unstarted),
        f"moot admit{council_option}",
    )
    yield from _limit_findings(
        _list_motion_findings(client, line, motions, items, council_option), f"moot motion list{council_option}"
    )
    yield from _limit_findings(_list_missing_delegates(client, line, seats, items, council_option), "moot mandate show")
    yield from _limit_findings(
        _list_ballots_without_delegate(client, line, seats, motions, council_option), "moot mandate check"
    )


def _limit_findings(findings: Iterator[Finding], command: str) -> Iterator[Finding]:
    """Shorten a list of messages about what waits for members (`findings`) to the first `_MAX_FINDINGS`.

    If there are more, yield one further message that says how many.

    command: the `moot` command that shows all of them.
    """
    items = list(findings)
    yield from items[:_MAX_FINDINGS]
    if len(items) > _MAX_FINDINGS:
        more = pluralize(len(items) - _MAX_FINDINGS, "more is waiting", "more are waiting")
        yield Finding(check=items[0].check, state="note", message=f"{more}.", advice=command)


def _get_subject_id(motion: MotionAnswer) -> str:
    """Return the id under which a motion appears among the items that wait for members.

    That is the proposal's id if the motion adopts a text, and otherwise the motion's own id.
    """
    return format_operation_id(bytes.fromhex(motion.effect["proposal"])) if motion.kind == "adopt" else motion.motion


def _list_request_findings(
    line: CouncilLine,
    seats: SeatsAnswer,
    motions: list[MotionAnswer],
    items: _PendingItems,
    council_option: str,
    *,
    is_unstarted: bool,
) -> Iterator[Finding]:
    # Skip the seats for which a motion is already open, since motions are reported separately.
    proposed_seats = {motion.effect["seat"] for motion in motions if motion.kind == "believe"}
    for seat in seats.seats:
        is_moved = parse_operation_id(seat.seat).hex() in proposed_seats and seat.vote_days is None
        if seat.replaced and not is_moved and seat.vote is None:
            yield Finding(
                check="requests",
                state="note",
                message=f"New counting computers sign for {clean_text(seat.name)}. What it has decided since then does not count in {clean_text(line.name)} until {clean_text(line.name)} accepts this.",
                advice=advise_on_new_tellers(seat, short_id(seat.council)) + council_option,
            )
    start_advice = f"To see what the start needs: moot federation show{council_option}" if is_unstarted else ""
    for applicant in seats.applications:
        # One with a motion is listed among the motions.
        if applicant.belongs and not applicant.motions and applicant.waits is None:
            yield Finding(
                check="requests",
                state="note",
                message=f"{clean_text(applicant.name)} asked {clean_text(line.name)} for a seat on {format_time(applicant.time)}. No one has agreed yet.",
                advice=start_advice or f"To agree: moot seat grant {short_id(applicant.council)}{council_option}",
            )
    for turn, _ in items:
        if turn.kind == "seat":
            yield Finding(
                check="requests",
                state="note",
                message=f"{clean_text(turn.words)} asked {clean_text(line.name)} for a seat on {format_time(turn.time)}.",
                advice=start_advice or f"To agree: {suggest_command(turn, council_option)}",
            )
        if turn.kind != "join" or turn.who is None:
            continue
        if turn.agree is None:
            progress = "No one has agreed yet"
        else:
            verb = "agrees" if turn.agree == 1 else "agree"
            progress = f"{turn.agree} of the {turn.needed} {name_those_asked(line.federation)} needed {verb}"
        yield Finding(
            check="requests",
            state="note",
            message=f"{one_line(turn.who.name)} asked to join {clean_text(line.name)} on {format_time(turn.time)}. {progress}.",
            advice=f"To agree: {suggest_command(turn, council_option)}",
        )


def _remove_duplicates(motions: list[MotionAnswer]) -> list[MotionAnswer]:
    """Return the motions without duplicates: of several that propose the same change, keep the one with most support.

    The command that agrees to that motion agrees to its duplicates too.
    """
    unique: list[MotionAnswer] = []
    for motion in sorted(motions, key=lambda motion: (-motion.yes, motion.motion)):
        if not any(is_same_effect(motion.effect, kept.effect) for kept in unique):
            unique.append(motion)
    return [motion for motion in motions if motion in unique]


def _list_motion_findings(
    client: Client, line: CouncilLine, motions: list[MotionAnswer], items: _PendingItems, council_option: str
) -> Iterator[Finding]:
    names_by_id = {turn.id: names for turn, names in items if turn.kind in ("motion", "keys", "proposal", "changed")}
    concerned = {turn.id: names for turn, names in items if turn.kind == "mine"}
    fetch_text_motions = cache(partial(_fetch_text_motions, client, line.council))
    # List motions about people with a key here first, since only the first few findings are shown.
    for motion in sorted(_remove_duplicates(motions), key=lambda motion: motion.motion not in concerned):
        if name := concerned.get(motion.motion):
            theft_warning = (
                f"If {name} did not ask for this, someone else may be trying to act as {name}. Tell the others at once."
            )
            yield Finding(
                check="motions",
                state="note",
                message=f"{clean_text(line.name)}: {clean_text(motion.mover.name)} proposes to {clean_text(motion.words)} ({format_tally(motion, 'of the', ' needed agree')}). {name} has no say in this.",
                advice=theft_warning
                if motion.kind == "rekey"
                else f"To answer: moot comment {short_id(motion.motion)}{council_option}",
            )
        names = names_by_id.get(_get_subject_id(motion))
        if not names or motion.kind == "admit" or "ballot" in motion.effect:
            continue  # requests and endorsements have findings of their own
        if motion.kind == "adopt" and motion.motion not in fetch_text_motions(_get_subject_id(motion)):
            continue  # these members are only asked about the text
        if motion.key_refusal is not None:
            yield Finding(
                check="motions",
                state="note",
                message=f"{clean_text(line.name)}: it is proposed to {clean_text(motion.words)}. {clean_text(motion.key_refusal)}",
                advice=f"To see it: moot show {short_id(motion.motion)}{council_option}",
            )
            continue
        command = f"moot assent {short_id(motion.motion)}{council_option}"
        yield Finding(
            check="motions",
            state="note",
            message=f"{clean_text(line.name)}: {names} can agree to {clean_text(motion.words)} ({format_tally(motion, 'of the', ' needed have')}).",
            advice=f"To agree: {suggest_answer(command, motion.motion)}",
        )


def _fetch_text_motions(client: Client, council: str, proposal: str) -> list[str]:
    """Return the ids of the motions that adopt the text of a proposal, and not an alternative or an earlier text."""
    path = f"/v1/councils/{council}/proposals/{proposal}"
    return client.get(path, ProposalAnswer, brief="true").get_text().motions


def can_vote(vote: VoterAnswer) -> bool:
    """Return whether a voter in a ballot can cast a vote. Only a member council without a delegate cannot.

    Such a council can still vote if its members decide on the vote themselves (an instruction).
    """
    return vote.seat is None or vote.seat.delegate is not None


def _list_missing_delegates(
    client: Client, line: CouncilLine, seats: SeatsAnswer, items: _PendingItems, council_option: str
) -> Iterator[Finding]:
    """Yield a warning for each parent council in which this council has no delegate, or soon will have none.

    A delegate's term ends without notice.

    seats: lists the council's parents.
    items: its pending items.
    """

    flagged = {turn.id for turn, _ in items if turn.kind == "speaker"}
    parents = [parent for parent in seats.parents if parent.here and parent.seat and not parent.suspended]
    seated = {parent.council for parent in parents if not parent.reviews}
    for mandate in client.get(f"/v1/councils/{line.council}/mandates", list[MandateAnswer]):
        if mandate.parent not in seated or mandate.parent not in flagged:
            continue
        seat_label = f"{clean_text(line.name)} in {clean_text(mandate.parent_name)}"
        until = mandate.until
        if mandate.state == "none" or until is None or mandate.void:
            message = f"No one represents {seat_label}."
        else:
            who = clean_text(mandate.delegates[0].name)
            ends = "ended" if mandate.state == "over" else "ends"
            message = f"{who}'s mandate to represent {seat_label} {ends} on {format_deadline(until)}."
        advice = f"To offer to be the delegate: moot mandate give me{council_option}"
        yield Finding(check="mandates", state="note", message=message, advice=advice)


def _list_ballots_without_delegate(
    client: Client, line: CouncilLine, seats: SeatsAnswer, motions: list[MotionAnswer], council_option: str
) -> Iterator[Finding]:
    """Yield a warning for each open ballot of a parent council in which this council has no delegate to vote for it.

    Its members can then only vote by deciding on an instruction.

    seats: lists the council's parents.
    motions: its open motions, which may already propose an instruction.
    """
    # Skip the ballots for which an instruction is already proposed, since motions are reported separately.
    instructed = {motion.effect["ballot"] for motion in motions if motion.kind == "instruct"}
    for parent in seats.parents:
        for answer in _list_open_ballots(client, parent.council) if parent.here and not parent.suspended else []:
            undelegated = [
                vote.seat
                for vote in list_missing_voters(answer)
                if vote.voter.membership == parent.seat and not can_vote(vote)
            ]
            if answer.endorsement is not None or answer.hidden or parse_operation(answer.ballot).hex() in instructed:
                continue  # instructions do not count in hidden ballots
            if any(seat is not None and seat.later is None for seat in undelegated):
                command = f"moot mandate instruct {short_id(answer.ballot)} {answer.question.how}{council_option}"
                yield Finding(
                    check="ballots",
                    state="note",
                    message=f"{clean_text(line.name)} has no delegate in {clean_text(parent.name)} who could vote on {quoted_title(answer.title)}. Until {format_deadline(answer.end)}, its members can decide how it votes.",
                    advice=suggest_answer(command, answer.ballot, answer.question.how, line.council),
                )


def _list_open_ballots(client: Client, council: str) -> Iterator[BallotAnswer]:
    """Yield the open ballots in which votes are still missing."""
    for ballot in list_running_ballots(client, council):
        if ballot.drawn or ballot.part_of:
            continue
        if ballot.phase == "open" and ballot.voted != ballot.people:
            yield client.get(f"/v1/councils/{council}/ballots/{ballot.ballot}", BallotAnswer)


def _ballots(items: _PendingItems, council_option: str) -> Iterator[Finding]:
    for turn, names in items:
        if turn.kind in ("vote", "vote-again") and names and turn.until is not None:
            yield Finding(
                check="ballots",
                state="note",
                message=f"{clean_text(turn.council_name)}: {names} can vote on {quoted_title(turn.title)} until {format_deadline(turn.until)}.",
                advice=suggest_command(turn, council_option),
            )


def _list_endorsement_findings(items: _PendingItems) -> Iterator[Finding]:
    for turn, _ in items:
        if turn.kind == "ask":
            yield Finding(
                check="endorsements",
                state="note",
                message=f"{clean_text(turn.council_name)} has adopted {clean_text(turn.title or '')}, but no one has asked its member councils to endorse it yet.",
                advice=f"To ask them: {suggest_command(turn)}",
            )
        if turn.kind == "endorse" and turn.until is not None:
            yield Finding(
                check="endorsements",
                state="note",
                message=f"{clean_text(turn.words)} asks {clean_text(turn.council_name)} to endorse {clean_text(turn.title or '')} by {format_deadline(turn.until)}.",
                advice=f"To answer, in a council that is asked: {suggest_command(turn)}",
            )


def list_unanswered_reviews(client: Client, council: str) -> list[ReviewAnswer]:
    """Return the reviews of a council's texts in which the reviewing council has asked a question
    that is still open.
    """

    reviews = client.get(f"/v1/councils/{council}/reviews", list[ReviewAnswer])
    return [
        review
        for review in reviews
        if review.council == council and any(question.state == "open" for question in review.questions)
    ]


def _list_question_findings(reviews: list[ReviewAnswer], council_option: str) -> Iterator[Finding]:
    for review in reviews:
        for question in review.questions:
            if question.state == "open":
                yield Finding(
                    check="questions",
                    state="note",
                    message=f"{clean_text(review.reviewer_name)} asks {clean_text(review.council_name)} about {clean_text(review.words)}, which cannot come into force without an answer: {clean_text(question.text)}",
                    advice=f"moot review answer {question.question[:12]} ANSWER{council_option}",
                )
