"""`moot vote`: answer whatever waits under a title. It finds the question, and runs the command for its kind."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, Final

import click

from folkmoot.cli.actions.answer_hints import format_vote_command
from folkmoot.cli.actions.federation.answer_standing import fetch_standing
from folkmoot.cli.actions.federation.question_progress import fetch_progress
from folkmoot.cli.actions.federation.reading_passes import is_missing
from folkmoot.cli.actions.item_search import ItemAbove, LoggedItem, pick_item
from folkmoot.cli.actions.open_questions import OpenQuestion, QuestionFinder, QuestionKind
from folkmoot.cli.actions.signing import check_can_sign, connect_to_node, unlock_signer
from folkmoot.cli.commands.subcommands._ballot_cast import cast
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import reason_option
from folkmoot.cli.terminal.consent import get_consent, is_typed_by_person
from folkmoot.cli.terminal.context import (
    CommandContext,
    attached_option,
    json_option,
    pass_command_context,
    signing_options,
)
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import one_line, print_notes, short_id
from folkmoot.cli.terminal.prompts import ask
from folkmoot.cli.terminal.selection import (
    BALLOT_KINDS,
    PROPOSAL_KINDS,
    ask_choice,
    council_option,
    is_council_typed,
    pick_council,
    pick_operation,
    wait_options,
)
from folkmoot.client.own_computer import list_unread
from folkmoot.errors import Refused
from folkmoot.support.name_matching import LATEST_WORDS, normalized_name
from folkmoot.views.schemas import ProposalAnswer, Resolved
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.log import ProgressAnswer

_MAX_OTHERS: Final = 3
_KIND_NAMES: Final[dict[QuestionKind, str]] = {
    "vote": "a vote in {home}",
    "agreement": "a proposal in {home}",
    "approval": "{home}'s approval for {origin}",
    "instruction": "{home}'s answer to {origin}",
    "tier vote": "{home}'s answer to {origin}",
}


@click.command("vote", short_help="Answer a vote, a proposal, or a question of your federation.")
@click.argument("title", required=False)
@click.argument("answer", required=False)
@reason_option
@attached_option
@council_option
@wait_options("the counting computers have your vote, or your council has decided")
@signing_options
@json_option
@pass_command_context
def command(caller: CommandContext, /, title: str | None, answer: str | None, **params: Any) -> None:
    """Answer a vote, a proposal, or a question of your federation.

    \b
      moot vote
      moot vote "A ferry?" yes

    Without a title, the command goes through all that waits for your answer, including requests to join and the start
    of a federation. Press Enter to skip an item. You type your passphrase once. This works only at a terminal. With
    --offline, all your answers in one council go into one file.

    With a title, the command finds what you can answer under it, in any of your councils:

    \b
    - a vote in your commune, or in a federation where you are the delegate
    - a proposal or a motion, to which "yes" agrees, and "no" signs nothing
    - a decision of your federation that needs your commune's approval
    - a vote in your federation, on which your commune can give its own answer

    You first see what you will sign and who can read it, and are then asked. If a vote and something else have the
    title, the vote is taken, and the other is mentioned. If a yes would mean opposite things, you are asked which. A
    delegate who wants to answer as a member names her commune with -c. Where its vote is shared among its members'
    answers, she answers as a member unless too few have. If you come too early or too late, you see where the item
    stands, and nothing is signed.

    In a script, and with --yes, --json or --passphrase-fd, the command only casts a vote, as `moot ballot cast` does.
    For the other answers, scripts use `moot assent`, `moot endorse` and `moot mandate instruct`.

    Arguments:
        TITLE: The title, a part of it, or the first characters of the id.
        ANSWER: Depending on the question, this can be yes or no, a ranking such as "B > A = C", a list such as "A, B",
            or grades such as "A=5, B=3". If you leave it out, you are shown the format and asked. Do that in a secret
            vote, to keep your answer out of your shell's history.

    JSON:
    The same object as `moot ballot cast` prints.
    """
    ctx = click.get_current_context()
    if title is None:
        _walk(caller, params)
        return
    if not is_typed_by_person() or normalized_name(title) in LATEST_WORDS:
        ctx.invoke(cast, ballot=title, choice=answer, **params)
        return
    client = connect_to_node(caller)
    check_can_sign(caller)
    finder = QuestionFinder(client, [caller.keystore().person(caller.person())])
    question = _pick_question(caller, finder, title)
    if question is None:
        ballot = title if _is_left_to_cast(caller, finder, title) else _pick_ballot_or_refuse(caller, finder, title)
        ctx.invoke(cast, ballot=ballot, choice=answer, **params)
        return
    _answer_question(caller, question, answer, params)


def _walk(caller: CommandContext, params: dict[str, Any]) -> None:
    """Go through what waits. Raise a usage error unless a person reads and answers, and each answer is signed."""
    ctx = click.get_current_context()
    if not (is_typed_by_person() and is_read_at_terminal()) or is_dry_run():
        raise click.MissingParameter(ctx=ctx, param_hint="'TITLE'", param_type="argument")
    if params["reason"] is not None:
        raise click.UsageError("A reason belongs to one answer. Name its title: moot vote TITLE ANSWER --reason TEXT")
    from folkmoot.cli.commands.subcommands._vote_walk import walk_waiting

    walk_waiting(caller, _answer_question, params)


def _answer_question(
    caller: CommandContext, question: OpenQuestion, answer: str | None, params: dict[str, Any]
) -> None:
    """Run the command for this kind of question. Without an answer, ask for one."""
    ctx = click.get_current_context()
    ctx.obj = caller = replace(caller, council=question.home.council)
    if readers := _describe_readers(caller, question):
        get_consent().closing_rows = {"Readers": readers}
    if question.kind == "vote":
        ctx.invoke(cast, ballot=question.id, choice=answer, **params)
    elif question.kind == "agreement":
        _agree(caller, question, answer or _ask_answer(question), params)
    elif question.kind == "approval":
        _approve(caller, question, answer or _ask_answer(question), params)
    else:
        _instruct(question, answer or _ask_answer(question), params)


def _is_left_to_cast(caller: CommandContext, finder: QuestionFinder, query: str) -> bool:
    """Return whether `moot ballot cast` knows best what to do with a title under which no question was found.

    It fetches a new delegate's federation, and says why someone cannot take part in a council or in its undecided vote.
    """
    client = finder.client
    person = caller.keystore().person(caller.person()).person
    if list_unread(client, person) and is_missing(client, caller.council, query):
        return True
    if not any(finder.can_sign(line.council) for line in finder.councils):
        return True
    council = None if caller.council is None else pick_council(client, caller.council).council
    ballots = client.get("/v1/resolve", list[Resolved], what=query, council=council, kind="ballot")
    return any(one.kind in BALLOT_KINDS and one.open and finder.can_sign(one.council) for one in ballots)


def _pick_ballot_or_refuse(caller: CommandContext, finder: QuestionFinder, query: str) -> str:
    """Find an item as `moot show` does. Return its id if it is a vote, and `moot ballot cast` can say what is wrong.

    Otherwise print where it stands, and raise `Refused`.
    """
    from folkmoot.cli.commands.show import command as show

    item = pick_item(finder.client, caller.council, query)
    line = item.line
    if isinstance(item, ItemAbove):
        id = item.asked.id
        if item.asked.open and item.asked.asks and not (item.asked.route and item.asked.route.is_shared):
            return id
    else:
        id = item.operation.id
        if item.operation.kind in BALLOT_KINDS and (item.operation.open or finder.can_sign(line.council)):
            return id
    ctx = click.get_current_context()
    ctx.obj = replace(caller, council=line.council)
    ctx.invoke(show, what=id)
    raise Refused("not-answerable", f"Nothing was signed. {_explain_refusal(finder, item, id)}")


def _explain_refusal(finder: QuestionFinder, item: LoggedItem | ItemAbove, id: str) -> str:
    """Return the sentence that follows an item which was printed instead of answered."""
    council = item.line.council
    # An applicant chooses her own name, so it must not turn an answer to something else into her admission.
    if isinstance(item, LoggedItem) and item.operation.kind == "council.request" and finder.can_sign(council):
        return "This command takes a request to join only by its id."
    if isinstance(item, ItemAbove) and item.asked.open and item.asked.route is not None:
        return "You cannot answer this now. See above for where it stands."
    homes = [line.council for line in finder.councils if finder.can_sign(line.council) and not line.reads]
    for home in homes:
        progress = fetch_progress(finder.client, home, id)
        if progress is not None and progress.stage == "delegates":
            return "The delegates have not yet decided this, and your commune is not asked about it now."
    return "You cannot answer this now. See above for where it stands."


def _pick_question(caller: CommandContext, finder: QuestionFinder, query: str) -> OpenQuestion | None:
    """Return the question that the reader means, and mention the others. None if she can answer nothing like it."""
    found = finder.find(query)
    meant = finder.narrow(found, query, caller.council)
    if not meant:
        return None
    votes = [one for one in found if one.kind == "vote"]
    # A default council must not choose between two votes.
    if meant[0].kind == "vote" and len(votes) > 1 and not is_council_typed():
        meant = votes
    question = meant[0]
    if len(meant) > 1:
        question = ask_choice(meant, lambda one: _describe(finder, one), f"{query!r} matches several:") or question
    else:
        # A delegate is not told at every vote that she could also answer it at home.
        others = [one for one in found if one.id != question.id or (one.kind == "vote" and question.kind != "vote")]
        _mention(finder, [one for one in others if not one.is_draft])
    return question


def _describe(finder: QuestionFinder, question: OpenQuestion) -> str:
    """Return a question's title and kind, such as `'A ferry', a vote in Valley`."""
    origin = next(line.name for line in finder.councils if line.council == question.origin)
    if question.passed is not None:
        origin = question.passed.origin or origin
    kind = _KIND_NAMES[question.kind].format(home=one_line(question.home.name), origin=one_line(origin))
    return f"'{one_line(question.title, 80)}', {kind}"


def _mention(finder: QuestionFinder, others: Sequence[OpenQuestion]) -> None:
    for other in others[:_MAX_OTHERS]:
        how = ""
        if other.kind == "agreement":
            how = "yes"
        elif other.how:
            how = "CHOICE"
        print_notes(f"Also open: {_describe(finder, other)}: {format_vote_command(finder, other, how)}")
    if len(others) > _MAX_OTHERS:
        print_notes(f"And {len(others) - _MAX_OTHERS} more.")


def _describe_readers(caller: CommandContext, question: OpenQuestion) -> str | None:
    """Say who will see the answer. None for a secret vote, where `moot ballot cast` says who could find out."""
    client = connect_to_node(caller)
    everyone = f"everyone who can read {one_line(question.home.name)}"
    if question.kind == "agreement":
        return everyone
    if question.tally is not None or question.reported is not None:
        return everyone  # The row above says what the federation gets.
    if question.passed is not None or question.kind != "vote":
        can_lead = fetch_standing(client, question.home.council, question.id) is not None
        answer = "the answer that leads or is decided" if can_lead else "the answer that is decided"
        if question.passed is not None:
            return f"{everyone}; the federations above get {answer}"
        return f"{everyone}; {one_line(pick_council(client, question.origin).name)} gets {answer}"
    ballot = client.get(f"/v1/councils/{question.origin}/ballots/{question.id}", BallotAnswer)
    if ballot.secret:
        return None
    counters = "computers" if len(ballot.tellers) > 1 else "computer"
    return f"the counting {counters}, and after the end {everyone}" if ballot.hidden else everyone


def _ask_answer(question: OpenQuestion) -> str:
    answer: str = ask(f"{one_line(question.title or short_id(question.id), 200)}  {question.how}\nYour vote")
    return answer


def _read_word(answer: str) -> str:
    """Return `yes`, `no` or `abstain` for that word or its start. Raise `Refused` for anything else."""
    for word in ("yes", "no", "abstain"):
        if answer.strip() and word.startswith(normalized_name(answer)):
            return word
    raise Refused("choice", f"{answer!r} is not an answer to this. Write yes, no or abstain.")


def _agree(caller: CommandContext, question: OpenQuestion, answer: str, params: dict[str, Any]) -> None:
    from folkmoot.cli.commands.assent import command as assent

    comment = f"moot comment {short_id(question.id)} --text TEXT"
    if _read_word(answer) != "yes":
        print_notes(f"Nothing was signed: only those who agree to this are counted. To say why you do not: {comment}")
        if _has_agreed(caller, question):
            print_notes(
                f"You have agreed to it before. To withdraw that: moot assent {short_id(question.id)} --withdraw"
            )
        return
    if params["reason"]:
        raise click.UsageError(f"An agreement has no reason, so leave out --reason. To give one: {comment}")
    click.get_current_context().invoke(assent, what=question.id, wait=params["wait"], seconds=params["seconds"])


def _has_agreed(caller: CommandContext, question: OpenQuestion) -> bool:
    signer = unlock_signer(caller)
    me = signer.me.membership
    if pick_operation(signer.client, question.id, question.origin).kind in PROPOSAL_KINDS:
        proposal = signer.client.get(f"{signer.path}/proposals/{question.id}", ProposalAnswer, newest=0)
        return any(me in version.agree for version in proposal.versions)
    last = signer.client.get(f"{signer.path}/operations/{question.id}/progress", ProgressAnswer, membership=me).answer
    return last is not None and last.agrees


def _approve(caller: CommandContext, question: OpenQuestion, answer: str, params: dict[str, Any]) -> None:
    """Answer as the pages do: if the commune has or needs a vote of its own on this, the answer counts there too."""
    from folkmoot.cli.actions.federation.endorsements import answer_parent_council, pick_text_to_answer
    from folkmoot.client.answer_votes import plan_votes
    from folkmoot.client.parent_motions import build_endorsement

    word = _read_word(answer)
    signer = unlock_signer(caller)
    row = pick_text_to_answer(signer.client, caller, caller.council, question.id)
    plan = plan_votes(signer, build_endorsement(row.endorsement, word, ""))
    options = {"why": params["reason"], "vote": bool(plan.ballots or plan.opening), "within": None, "deadline": None}
    answer_parent_council(caller, row, word, params | options)


def _instruct(question: OpenQuestion, answer: str, params: dict[str, Any]) -> None:
    from folkmoot.cli.commands.mandate import instruct

    is_by_vote = question.kind == "tier vote"
    if is_by_vote and params["reason"]:
        raise click.UsageError("Leave out --reason: the delegates' answer to this question takes none.")
    click.get_current_context().invoke(
        instruct, ballot=question.id, choice=answer, parent=question.parent, votes=is_by_vote, **params
    )
