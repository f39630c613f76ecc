"""Add what only this computer knows to a trace: whose vote it follows, and what became of the result."""

import dataclasses

from msgspec.structs import replace

from folkmoot.cli.actions.federation.answer_standing import fetch_any_standing, fetch_standing
from folkmoot.cli.actions.proofs.traces import CheckedTrace, summarize_with_quotes
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.errors import Refused
from folkmoot.formats.documents.trace_text import TraceSummary, describe_trace, summarize_trace
from folkmoot.views.schemas import MemberAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.views.schemas.log import ProgressAnswer
from folkmoot.views.schemas.mandates import WordAnswer
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.trace import VerifiedTrace
from folkmoot_protocol.log.operation import decode_envelope


def add_own_list(caller: CommandContext, trace: CheckedTrace) -> CheckedTrace:
    """Add the list of an answer in a tally that only agrees to an equal one, if this computer has that motion.

    The file leaves the motion out, since it would show another member's answer with her key.
    """
    last = trace.verified.steps[-1]
    own = trace.verified.own
    id = own.body.get("motion") if own is not None and own.kind == "motion.assent" else None
    if not last.is_tally or not isinstance(id, bytes):
        return trace
    path = f"/v1/councils/{format_operation_id(last.line.council)}/operations/{format_operation_id(id)}/envelope"
    try:
        motion = decode_envelope(b"".join(connect_to_node(caller).read(path))).operation
    except Refused:
        return trace
    verified = dataclasses.replace(trace.verified, own_list=last.find_list(motion))
    return trace._replace(verified=verified, summary=summarize_trace(verified))


def describe_briefly(caller: CommandContext, trace: VerifiedTrace, *, was_searched: bool) -> list[str]:
    """Return the lines of the short answer about a trace that no copy here contradicts.

    was_searched: whether this node has built the trace towards the reader's vote.
    """
    person, devices = find_reader(caller)
    summary = summarize_with_quotes(trace)
    ballot = load_ballot(caller, summary)
    summary = apply_outcome(summary, ballot)
    is_mine = was_searched or summary.device in devices
    lines = describe_for_reader(caller, summary, ballot, person, is_mine=is_mine)
    is_own_search = was_searched and person is not None
    if summary.choice is None and not is_own_search and not _describe_proxy_vote(ballot, person):
        del lines[len(summary.steps)]  # No one has looked for her vote, so it may well have counted.
    return lines


def describe_for_reader(
    caller: CommandContext, summary: TraceSummary, ballot: BallotAnswer | None, person: str | None, *, is_mine: bool
) -> list[str]:
    """Return an indented line for each council, one about the vote at the end, and any notes for `person`."""
    names, notes = _load_local_details(caller, summary, person, is_mine=is_mine and summary.choice is not None)
    sentences = describe_trace(summary, is_mine, names)
    if summary.choice is None and (by_proxy := _describe_proxy_vote(ballot, person)):
        sentences[-1] = by_proxy
    elif summary.choice is None and summary.steps[-1].is_tally and notes:
        sentences.pop()  # The copy knows what the trace leaves open.
    return ["  " * min(depth, len(summary.steps)) + line for depth, line in enumerate([*sentences, *notes])]


def find_reader(caller: CommandContext) -> tuple[str | None, set[str]]:
    """Return `(person's did:key, device keys)` for the voter to whom a trace of a decision should lead.

    The voter is the person whom `--as` names, or the only person with a key on this computer. If there is no such
    person, return None and the device keys of everyone on this computer.
    """
    keystore = caller.keystore()
    people = keystore.people()
    if caller.name is None and len(people) != 1:
        return None, {person.device for person in people}
    me = keystore.person(keystore.pick_name(caller.name))
    return me.person, {me.device}


def load_ballot(caller: CommandContext, summary: TraceSummary) -> BallotAnswer | None:
    """Fetch the ballot with which a trace begins. None if this computer does not have that council."""
    top = summary.steps[0]
    try:
        return connect_to_node(caller).get(f"/v1/councils/{top.council}/ballots/{top.ballot}", BallotAnswer)
    except Refused:
        return None


def apply_outcome(summary: TraceSummary, ballot: BallotAnswer | None) -> TraceSummary:
    """Return a summary whose first step says so if the log left its result without effect,
    or if voters chose none of the options, which a trace cannot show.
    """
    from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
    from folkmoot.views.messages.ballots.ballot_outcomes import describe_unwanted

    if ballot is None or ballot.result is None or ballot.brief is None:
        return summary
    line = ballot.brief
    is_changed = line.lapsed or line.withdrawn or line.departed or line.dropped or (line.idle and not line.candidates)
    if line.final and not is_changed and not line.unwanted:
        return summary
    words = ballot.result.words
    if line.unwanted and not line.unwanted.winners:
        words = f"{words} {describe_unwanted(line, TERMINAL_LANGUAGE)}"
    return replace(summary, steps=[replace(summary.steps[0], words=words), *summary.steps[1:]])


def _describe_proxy_vote(ballot: BallotAnswer | None, person: str | None) -> str:
    """Say which proxy cast the vote that counted for `person`. Empty if none did."""
    for vote in () if ballot is None or person is None else ballot.votes:
        if vote.voter.person == person and vote.cast is not None and vote.cast.proxy is not None:
            choice = vote.cast.words or "in secret"
            return f"{vote.cast.proxy.name} voted {choice} for you, and this was counted. The trace does not have that vote."
    return ""


def _list_tally_notes(standing: AnswerStanding | None, *, is_mine: bool) -> list[str]:
    """Return what this computer's copy says about the reader's answer, unless her own trace says the same."""
    tally = None if standing is None else standing.tally
    if tally is None or not tally.own_words or (is_mine and tally.own == "counted"):
        return []
    return [tally.own_words]


def _load_local_details(
    caller: CommandContext, summary: TraceSummary, person: str | None, *, is_mine: bool
) -> tuple[dict[str, str], list[str]]:
    """Return `(names, notes)` to print with a trace (the path from a result down to one vote), from this node's logs.

    `names` maps the `did:key` of each member of the trace's lowest council to their name. `notes` has a sentence such
    as `You wanted Oakfield to vote yes. ...` for each motion on that council's vote that `person` supported, but that
    did not pass.

    summary: the trace in readable form.
    """
    last = summary.steps[-1]
    above = [step for step in summary.steps[:-1] if not step.is_tally]
    parent_ballot = above[-1].ballot if above else None
    if last.answer is not None:
        parent_ballot = summary.steps[0].ballot  # Its members' motions name the question itself.
    try:
        client = connect_to_node(caller)
        roll = client.get(f"/v1/councils/{last.council}/roll", list[MemberAnswer])
    except Refused:
        return {}, []  # this computer does not have that council's log
    me = next((member.membership for member in roll if member.person == person), None)
    if parent_ballot is None or me is None:
        return {member.person: member.name for member in roll}, []
    if last.is_tally:
        return {}, _list_tally_notes(fetch_any_standing(client, last.council, parent_ballot, me), is_mine=is_mine)
    if (standing := fetch_standing(client, last.council, parent_ballot)) is not None:
        path = f"/v1/councils/{last.council}/operations/{parent_ballot}/progress"
        own = client.get(path, ProgressAnswer, membership=me).answer
        return {member.person: member.name for member in roll}, [standing.summary, *([own.words] if own else [])]
    motions = client.get(f"/v1/councils/{last.council}/said/{parent_ballot}", list[WordAnswer], membership=me)
    # Several motions may propose the same instruction for different reasons. Show the one with the most assents.
    supported = {motion.words: motion for motion in reversed(motions) if motion.own == "yes" and not motion.decided}
    return {member.person: member.name for member in roll}, [
        f"You wanted {last.name} to vote {motion.words}. {motion.yes} of the {motion.needed} members needed agreed."
        for motion in supported.values()
    ]
