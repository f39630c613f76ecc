"""`moot ballot cast`: vote, or change your vote."""

from typing import Final

import click

from folkmoot.cli.actions.ballots.ballot_phrases import describe_pledge_needs, quoted_title
from folkmoot.cli.actions.ballots.ballot_selection import pick_ballot
from folkmoot.cli.actions.ballots.proxy_reminders import remind_proxy
from folkmoot.cli.actions.discussion.signed_texts import show_answered_question, show_voted_texts
from folkmoot.cli.actions.federation.answer_standing import fetch_standing, format_standing
from folkmoot.cli.actions.federation.answer_totals import fetch_totals, format_totals
from folkmoot.cli.actions.federation.delegate_output import show_delegate_vote
from folkmoot.cli.actions.federation.delegates import describe_ignored_vote, find_instruction
from folkmoot.cli.actions.federation.seats import get_seats
from folkmoot.cli.actions.members.consequences import warn_of_handover
from folkmoot.cli.actions.motions.charter_prices import fetch_effect_warnings
from folkmoot.cli.actions.motions.seen_terms import check_named
from folkmoot.cli.actions.signing import Signer, connect_to_node, is_node_stopped, unlock_signer
from folkmoot.cli.actions.wait_for_effect import announce_wait, describe_offline_tellers, raise_if_failed, wait_until
from folkmoot.cli.terminal.advice import is_read_at_terminal, make_pasteable
from folkmoot.cli.terminal.common_options import reason_option
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.consent import ShownEffect, Summary, ask_answer, get_consent, is_typed_by_person
from folkmoot.cli.terminal.context import (
    CommandContext,
    attached_option,
    json_option,
    pass_command_context,
    signing_options,
)
from folkmoot.cli.terminal.dry_run import get_plan, skip_in_dry_run
from folkmoot.cli.terminal.formatting import (
    clean_text,
    erase_line,
    format_deadline,
    one_line,
    print_json,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.passphrase import is_passphrase_piped, read_line
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import (
    council_argument,
    council_option,
    describe_kind,
    pick_council,
    pick_operation,
    wait_options,
)
from folkmoot.client import Client
from folkmoot.client.motions import plan_implied_answer, sign_plans
from folkmoot.client.signer import cast_vote
from folkmoot.client.terms import fetch_vote_terms
from folkmoot.errors import Refused
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.support.name_matching import LATEST_WORDS, normalized_name
from folkmoot.views.messages.answer_steps import IMPLIED_ANSWER
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.schemas import CouncilLine, MotionAnswer, Resolved
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.log import ProgressAnswer
from folkmoot.views.schemas.nodes import PeerAnswer
from folkmoot.views.schemas.votes import CastAsked, CastDraft

_PROMPT: Final = "Your vote"
_MISSING_RULES: Final = ("not-member", "id-unknown")
"""The refusals for a question that is not one of the user's own councils."""


def _prepare_vote(caller: CommandContext, query: str) -> tuple[Signer, BallotAnswer, CastDraft]:
    """Return the signer, the ballot and the node's draft. A refusal says how to answer what is no vote for her."""
    from folkmoot.client.voting import refuse_endorsement

    try:
        signer = unlock_signer(caller, about=query)
        path = f"{signer.path}/ballots/{pick_ballot(signer.client, signer.council.council, query, prefer_open=True)}"
        # The node decides whether a vote can count. The choice itself stays in this process if votes are hidden.
        draft = signer.client.post(f"{path}/draft", CastAsked(membership=signer.me.membership), CastDraft)
        answer = signer.client.get(path, BallotAnswer)
        refuse_endorsement(answer)
    except Refused as refused:
        if refused.rule in ("id-unknown", "id-kind") and (advice := _suggest_agreement(caller, query)):
            raise Refused(refused.rule, advice) from None
        if refused.rule == "name-partial":
            for ballot in _list_reversing_votes(caller, query):
                _refuse_reversed_answer(connect_to_node(caller), ballot, query)
        if refused.rule == "no-node" or (hint := _suggest_other_answer(caller, query, refused.rule)) is None:
            raise
        reason = "This is a question of a federation."
        message = reason if refused.rule in (*_MISSING_RULES, "cast-endorsement") else refused.message
        separator = "\n" if refused.rule == "name-partial" else " "  # That message ends with a command.
        raise Refused(refused.rule, f"{message}{separator}{make_pasteable(hint)}") from None
    if answer.effect is not None and not is_typed_by_person():
        _refuse_reversed_answer(signer.client, answer, query)
    return signer, answer, draft


def _list_reversing_votes(caller: CommandContext, query: str) -> list[BallotAnswer]:
    """List the user's open votes that `query` matches, and in which a yes is no yes to the question above."""
    from folkmoot.cli.actions.open_questions import QuestionFinder

    client = connect_to_node(caller)
    finder = QuestionFinder(client, [caller.keystore().person(caller.person())])
    votes = [one for one in finder.narrow(finder.find(query), query, caller.council) if one.reverses is not None]
    return [client.get(f"/v1/councils/{one.origin}/ballots/{one.id}", BallotAnswer) for one in votes]


def _refuse_reversed_answer(client: Client, ballot: BallotAnswer, query: str) -> None:
    """Raise `Refused` if `query` also names the question that this vote answers, where yes means something else."""
    from folkmoot.cli.actions.open_questions import find_reversed_question

    id = find_reversed_question(ballot)
    if id is None or normalized_name(query) in LATEST_WORDS:
        return
    for match in client.get("/v1/resolve", list[Resolved], what=query, kind="ballot"):
        if match.id != id:
            continue
        above = client.get(f"/v1/councils/{match.council}/ballots/{id}", BallotAnswer)
        if "yes" in above.question.answers:
            command = "moot mandate instruct" if above.endorsement is None else "moot endorse"
            raise Refused(
                "ambiguous",
                f"{query!r} matches your federation's question, and the vote {quoted_title(ballot.title)}, where yes and no mean something else. Nothing was signed. To vote there: moot ballot cast {short_id(ballot.ballot)} CHOICE. To answer the question itself: {command} {short_id(id)} CHOICE",
            )


def _suggest_agreement(caller: CommandContext, query: str) -> str | None:
    """Say how the user agrees to the one proposal or motion that `query` names, or that the motion has ended."""
    from folkmoot.cli.actions.answer_hints import format_assent_command, format_vote_command
    from folkmoot.cli.actions.open_questions import QuestionFinder

    client = connect_to_node(caller)
    finder = QuestionFinder(client, [caller.keystore().person(caller.person())])
    meant = finder.narrow(finder.find(query), query, caller.council)
    if not meant:
        return _describe_ended_motion(caller, finder.councils, query)
    if len(meant) > 1 or meant[0].kind != "agreement" or meant[0].is_draft:
        return None
    question = meant[0]
    kind = pick_operation(client, question.id, question.origin).kind
    motion_path = f"/v1/councils/{question.origin}/motions/{question.id}"
    if kind == "motion.move" and client.get(motion_path, MotionAnswer).state != "open":
        return f"This motion is no longer open. To see it: moot show {short_id(question.id)}"
    start = f"{question.title or query!r} is {describe_kind(kind)}"
    if is_typed_by_person():
        return f"{start}, but this command needs a vote. To agree: {format_vote_command(finder, question, 'yes')}"
    return (
        f"{start}, and in a script this command only casts votes. To agree: {format_assent_command(finder, question)}"
    )


def _describe_ended_motion(caller: CommandContext, councils: list[CouncilLine], query: str) -> str | None:
    """Say that the motion with the words `query` has ended. None if they fit a title, or not just one such motion."""
    from folkmoot.cli.actions.open_questions import find_motions

    client = connect_to_node(caller)
    if client.get("/v1/resolve", list[Resolved], what=query):
        return None
    lines = councils if caller.council is None else [pick_council(client, caller.council)]
    motions = [motion for line in lines for motion in find_motions(client, line.council, query)]
    if len(motions) != 1 or motions[0].open:
        return None
    return f"{motions[0].title!r} is a motion that is no longer open. To see it: moot show {short_id(motions[0].id)}"


def _suggest_other_answer(caller: CommandContext, query: str, rule: str) -> str | None:
    """Say how the user answers or reads the federation's question that `query` names. None if it names none.

    rule: why she cannot vote.
    """
    from folkmoot.cli.actions.answer_hints import format_script_command, format_vote_command
    from folkmoot.cli.actions.ballots.ballot_report import describe_answer_at_home
    from folkmoot.cli.actions.open_questions import QuestionFinder

    client = connect_to_node(caller)
    finder = QuestionFinder(client, [caller.keystore().person(caller.person())])
    found = finder.find(query)
    meant = finder.narrow(found, query, caller.council)
    if len(meant) == 1 and meant[0].kind not in ("vote", "agreement"):
        question = meant[0]
        home = meant[0].home
        command = (
            format_vote_command(finder, question, question.how)
            if is_typed_by_person()
            else f"{format_script_command(question)} -c {council_argument(client, home.council)}"
        )
        return f"To answer in {one_line(home.name)}: {command}"
    is_unknown = not meant and rule in (*_MISSING_RULES, "no-mandate")
    return describe_answer_at_home(caller, client, query) if is_unknown else None


@click.command("cast", short_help="Cast your vote, or change it.")
@click.argument("ballot")
@click.argument("choice", required=False)
@reason_option
@attached_option
@council_option
@wait_options("the counting computers have received your answer")
@signing_options
@json_option
@pass_command_context
def cast(
    caller: CommandContext, ballot: str, choice: str | None, reason: str | None, wait: bool, seconds: float | None
) -> None:
    """Cast your vote, or change it.

    For example:

    \b
      moot ballot cast "Buy a stove?" yes

    At a terminal, you first see the council, your role, the question and your answer, and are asked whether to sign.

    You can change your answer until the deadline. If you answer on two devices that have not heard from each other, the
    older answer may count. `moot` then says which one does, and one more answer settles it. There are two limits. An
    answer that arrives at the deadline, or an agreement that decides at once, leaves no time to ask you. And a thief
    who uses up your changes, at most 63, keeps you from answering again in that vote.

    If you are a delegate, an answer against your council's instruction does not count, and everyone can see it. At a
    terminal, the command warns you before it asks. In a script, it signs nothing, and the exit code is 1. Without an
    instruction, you see the totals of your members' answers. Leave out CHOICE, and the prompt offers the vote that they
    advise.

    Without --wait, the exit code 0 means that the vote is signed. It may still be on its way.

    In a secret vote, the command says who could find out your answer before it signs. Leave out CHOICE, and type your
    answer at the prompt. That keeps it out of your shell's history.

    Arguments:
        BALLOT: The title of the vote, or the first characters of its id.
        CHOICE: Your answer. Depending on the question, this can be yes or no, a ranking such as "B > A = C", a list
            such as "A, B", or grades such as "A=5, B=3". `moot ballot show` gives an example that fits the question.
            "#3" is the third option. At a terminal, the beginning of a name is enough. A script has to give whole
            names or positions.

    JSON:
        ballot: The id of the vote.
        cast: The id of your answer.
        revision: How many times you have changed your answer.
        choice: Your answer, or null in a secret vote.
        stands: The state of your answer, such as whether it has been received.
        fate: What has become of your last answer, such as sent, confirmed or crossed.
        instructed: If you are a delegate, your council's instruction in words. Null if this computer knows of none.
        counts: True, since an answer that contradicts that instruction is refused. A dry run gives false for it.
    """
    from folkmoot.cli.actions.ballots.typed_choices import parse_typed_choice
    from folkmoot.client.voting import refuse_false_keys, refuse_ranking, refuse_revealing_reason
    from folkmoot.formats.parsing.choice import format_choice

    signer, answer, draft = _prepare_vote(caller, ballot)
    id_text = answer.ballot
    request = CastAsked(membership=signer.me.membership)
    path = f"{signer.path}/ballots/{id_text}"
    raw_question = answer.question
    question = restore_question(raw_question)
    show_voted_texts(signer, answer)
    for text in [*answer.warnings, *answer.notes, *answer.needs]:
        print_notes(clean_text(text))
    totals = None if signer.seat is None else fetch_totals(signer.client, signer.seat.council, id_text)
    print_notes(format_totals(totals))
    if signer.seat is not None and totals is not None and (totals.bound or totals.can_lead):
        standing = fetch_standing(signer.client, signer.seat.council, id_text)
        if standing is not None and standing.tally is not None:
            print_notes(["Your vote only counts if too few of your members answer.", *format_standing(standing)])
        elif totals.bound:  # A lead takes the place of the totals.
            print_notes(format_standing(standing))
    is_free = find_instruction(answer, signer.me.membership) is None
    offered = clean_text(totals.words) if totals and totals.words and is_free and signer.asks else None
    # The first two notes say who could find out, and that everyone sees who voted. The others only precede a prompt.
    readers = " ".join(answer.secrecy[:2])
    if readers and not is_at_terminal(caller):  # No summary follows.
        print_notes(clean_text(readers))
    if choice is None:
        for text in [*map(clean_text, answer.secrecy[2:]), *describe_pledge_needs(answer, terminal_reader())]:
            print_notes(text)
        text = f"{one_line(answer.title or 'Your vote')}  {clean_text(raw_question.how)}\n{_PROMPT}"
        if is_passphrase_piped(caller.passphrase_fd):
            print_notes(f"{text}:")
            choice = read_line(0).decode("utf-8-sig", errors="replace")
            if answer.secret:
                erase_line(f"{_PROMPT}: {choice}")
        else:
            choice = ask_answer(text, advised=offered, is_secret=answer.secret)
    elif answer.secret:
        print_notes(
            "Your shell may have stored your vote. Next time, leave out the choice, and enter it when you are asked."
        )
    chosen = (
        totals.choice if totals and choice == offered else parse_typed_choice(question, choice, is_secret=answer.secret)
    )
    refuse_ranking(answer, draft, chosen, f"Write: {raw_question.how}")
    refuse_revealing_reason(answer, reason)
    if not draft.hidden and draft.secret is None:
        request = CastAsked(membership=signer.me.membership, choice=chosen)
        draft = signer.client.post(f"{path}/draft", request, CastDraft)
    refuse_false_keys(draft, chosen)
    check_named(signer, lambda: fetch_vote_terms(signer, answer, chosen))
    show_answered_question(signer, answer, chosen)
    warn_of_handover(signer, answer.effect)
    print_notes(fetch_effect_warnings(signer, answer.effect or {}))
    answer_text = "(secret)" if answer.secret else format_choice(question, chosen)
    summary = {"Question": answer.title or "(no title)", **_describe_terms(answer), "Answer": answer_text}
    if plan_implied_answer(signer, draft.implied) is not None:
        summary |= {"Also": IMPLIED_ANSWER}
        print_notes([] if is_at_terminal(caller) or caller.as_json else [IMPLIED_ANSWER])
    signer.show_summary({**summary, "Readers": readers} if readers else summary)
    is_warned = draft.against_instruction
    if is_warned:
        _warn_of_ignored_vote(signer, path, draft)
    skip_in_dry_run(f"vote in {quoted_title(answer.title)}: {answer_text}")
    if (plan := get_plan()) is not None:
        plan.counts = not draft.against_instruction
        plan.instructed = find_instruction(answer, signer.me.membership)
    signer.confirm()
    # Unlock the key, then fetch the draft again: the user may have voted on a phone while the prompts were open.
    _ = signer.device_key
    draft = signer.client.post(f"{path}/draft", request, CastDraft)
    refuse_false_keys(draft, chosen)
    if draft.against_instruction and not is_warned:
        _warn_of_ignored_vote(signer, path, draft)
    if (implied := plan_implied_answer(signer, draft.implied)) is not None:
        sign_plans(signer, [implied])
    cast_id = cast_vote(signer, id_text, draft, chosen, reason)
    vote_state, answer = _wait_for_vote_state(signer, path, cast_id, answer.needed if wait else 0, seconds)
    if caller.as_json:
        remind_proxy(signer.client, answer, signer.me.membership)
        progress = signer.client.get(f"{signer.path}/operations/{cast_id}/progress", ProgressAnswer)
        print_json(
            {
                "ballot": id_text,
                "cast": cast_id,
                "revision": draft.revision,
                "choice": None if answer.secret else chosen,
                "stands": vote_state,
                "fate": progress.fate,
                "instructed": find_instruction(answer, signer.me.membership),
                "counts": not draft.against_instruction,
            }
        )
    else:
        _show_vote(signer, answer, draft, "" if answer.secret else f": {clean_text(answer_text)}")
    if wait or not is_typed_by_person():
        raise_if_failed(signer.client, signer.path, cast_id)
    return


def _show_vote(signer: Signer, answer: BallotAnswer, draft: CastDraft, choice_text: str) -> None:
    """Print what has become of a vote that was just signed.

    choice_text: a colon and the answer, or empty if that is secret.
    """
    verb = "You changed your vote" if draft.revision else "You voted"
    on_behalf = "" if signer.seat is None else f" for {clean_text(signer.seat.council_name)}"
    print_lines(f"{verb}{on_behalf} in {quoted_title(answer.title)}{choice_text or '.'}")
    remind_proxy(signer.client, answer, signer.me.membership)
    if signer.seat is not None and not is_node_stopped() and _is_split(signer):
        return print_lines("Your council's new instructions do not count here at the moment. To see why: moot doctor")
    if signer.seat is not None and (warning := describe_ignored_vote(answer, signer.me.membership)):
        return print_lines(warning)
    if draft.hidden:
        print_lines(
            f"Until the end, only the counting {'computers' if answer.counting > 1 else 'computer'} can see it."
        )
    deadline = "the time of the count" if answer.overtime else format_deadline(answer.deadline)
    if is_node_stopped():
        return print_lines(f"Your vote is signed, but not sent. It has to reach the counting computer by {deadline}.")
    state = describe_ballot_status(answer, terminal_reader(signer.me.membership))
    if state.name != "sent" or not _is_offline(signer.client, answer):
        if signer.seat is not None and is_read_at_terminal():
            return show_delegate_vote(state, answer, signer.me.membership, signer.council.name)
        return print_lines(clean_text(str(state)))
    print_lines(
        "Your vote is signed, but no other computer can be reached now. It is sent automatically as soon as there is a connection."
    )
    print_lines(
        f"Or take it to another member's computer in a file before {deadline}: moot bundle write FILE -c {council_argument(signer.client, answer.council)}"
    )
    return print_lines(clean_text(" ".join(state.more)))


def _describe_terms(answer: BallotAnswer) -> Summary:
    """Return the summary's rows about who votes, how it is counted and what it does. A plain question has none."""
    question = answer.question
    is_plain = question.rule == "majority-simple/1" and not question.settings
    effect = ShownEffect(answer.effect_title, answer.effect_rows) if answer.effect_title else answer.effect_words or ""
    voters = "" if answer.committee is None else f"only the committee '{answer.committee}'"
    rows: Summary = {"Voters": voters, "Counted": "" if is_plain else "; ".join(question.terms), "Effect": effect}
    return {label: text for label, text in rows.items() if text}


def _warn_of_ignored_vote(signer: Signer, path: str, draft: CastDraft) -> None:
    """Say that the vote is against the instruction, and ask about that. Raise `Refused` if no person can answer."""
    from folkmoot.client.voting import refuse_overridden

    assert signer.seat is not None, "only delegates are instructed"
    ballot = signer.client.get(path, BallotAnswer)
    instruction = find_instruction(ballot, signer.me.membership)
    warning = f"{signer.seat.council_name} has instructed you to vote {instruction}"
    if skip_in_dry_run(f"cast a vote that does not count: {warning}"):
        return
    if not is_typed_by_person():
        advice = f"To see what counts: moot ballot show {short_id(ballot.ballot)}"
        refuse_overridden(draft, f"{clean_text(warning)}. {advice}")
    consequence = "Your answer will not count, and everyone there can see that you voted differently."
    print_notes([f"{clean_text(warning)}. {consequence}"])
    get_consent().set_question("Vote anyway?")


def _is_split(signer: Signer) -> bool:
    seats = get_seats(signer.client, signer.council.council).seats
    return any(seat.split for seat in seats if seat.seat == signer.me.membership)


def _is_offline(client: Client, ballot: BallotAnswer) -> bool:
    """Return whether a vote cannot be delivered for now, because this node is not a teller and reaches no other."""
    if any(teller.here for teller in ballot.tellers):
        return False
    return not any(peer.connected or peer.untried for peer in client.get("/v1/peers", list[PeerAnswer]))


def _wait_for_vote_state(
    signer: Signer, path: str, cast: str, tellers: int, seconds: float | None
) -> tuple[str, BallotAnswer]:
    """Wait until enough tellers have received a vote, or the ballot is over. Return the vote's state and the ballot.

    path: the ballot's path in the API.
    cast: the id of the vote.
    tellers: how many tellers (the nodes that count votes) have to receive it. With 0, do not wait.
    """

    def poll() -> tuple[str, BallotAnswer] | None:
        answer = signer.client.get(path, BallotAnswer)
        own_cast = next((v.cast for v in answer.votes if v.cast is not None and v.cast.cast == cast), None)
        if own_cast is None and not tellers:
            return "cast", answer
        if own_cast is None:  # The ballot shows another vote instead, or none.
            raise_if_failed(signer.client, signer.path, cast)
            return None
        has_ended = not answer.is_undecided
        return (own_cast.stands, answer) if own_cast.seen >= tellers or has_ended else None

    def announce() -> None:
        announce_wait(
            lambda: f"Your vote is signed and on its way. {describe_offline_tellers(signer.client, signer.path)}"
        )

    timeout_reason = "too few counting computers have confirmed your vote"
    return wait_until(signer.client, signer.council.council, poll, seconds, timeout_reason, tell=announce, counted=True)
