"""Find and print a question or proposal of a council above, and the arguments that communes passed on."""

from collections.abc import Sequence

from folkmoot.cli.actions.answer_hints import is_action_offered, is_answer_offered, suggest_answer
from folkmoot.cli.actions.discussion.comment_output import show_comment
from folkmoot.cli.actions.federation.answer_standing import fetch_standing, format_advice_only, format_standing
from folkmoot.cli.actions.federation.answer_totals import fetch_totals, format_option_totals, format_totals
from folkmoot.cli.actions.federation.answer_warnings import describe_deciding_votes
from folkmoot.cli.actions.federation.delegate_output import show_instruction_reason
from folkmoot.cli.actions.federation.endorsement_output import list_relay_notes
from folkmoot.cli.actions.federation.post_output import show_post_result
from folkmoot.cli.actions.federation.question_progress import (
    fetch_progress,
    show_answers,
    show_own_suggestions,
    show_stages,
)
from folkmoot.cli.actions.motions.last_answer import show_last_answer
from folkmoot.cli.terminal.advice import is_read_at_terminal, make_pasteable
from folkmoot.cli.terminal.formatting import (
    format_end,
    format_time,
    indent,
    one_line,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.cli.terminal.titles import check_one_title
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import is_copied_id
from folkmoot.views.messages.ballots.ballot_outcomes import describe_late_end
from folkmoot.views.messages.federation.binding_decisions import get_late_end
from folkmoot.views.messages.federation.head_counts import HEAD_NOTICE
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.schemas import Resolved
from folkmoot.views.schemas.asked import AskedItem, AskedLine, CommuneArguments, ForeignComment
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.news import DecidedAnswer


def find_asked(client: Client, council: str, query: str) -> AskedItem | None:
    """Return the item above a council that `query` names, or None. Raise `Refused` if the choice is unclear."""
    path = f"/v1/councils/{council}/asked"
    lines = client.get(path, list[AskedLine], what=query)
    check_one_title(query, {line.id: line.title for line in lines})
    lines = [line for line in lines if line.open] or lines
    if len(lines) > 1:
        choices = "; ".join(f"{short_id(line.id)} ('{one_line(line.title or '', 40)}')" for line in lines[:5])
        raise Refused("ambiguous", f"{query!r} matches several: {choices}. Enter the first characters of the id.")
    # The list has one id for each subject, but its versions and other ballots lead there too.
    matches: Sequence[AskedLine | Resolved] = lines or client.get("/v1/resolve", list[Resolved], what=query)
    try:
        item = client.get(f"{path}/{matches[0].id}", AskedItem) if len(matches) == 1 else None
    except Refused as refused:
        if refused.rule != "unknown-operation":
            raise
        return None
    if item is not None and not is_copied_id(query):
        check_named_in_full(query, [item.title, matches[0].title], [matches[0].id])
    return item


def fetch_voted_rules(client: Client, council: str, ballot: BallotAnswer) -> list[str]:
    """Return the rules that a ballot above a council would change, as lines to print."""
    is_charter = ballot.effect is not None and ballot.effect["kind"] == "charter"
    item = find_asked(client, council, ballot.ballot) if is_charter else None
    return [] if item is None else [indent(line) for line in item.changes]


def show_asked(answer: AskedItem, council: str, client: Client | None = None, me: str | None = None) -> None:
    """Print an item from above for a member of the council with the id `council`.

    client: the node to ask for what only a terminal shows, such as the stages.
    me: the reader's membership.
    """
    name = one_line(answer.council_name, 80)
    label = f"{short_id(answer.id)} -c {council_argument(client, council) if client else short_id(council)}"
    origin = one_line(answer.origin or answer.council_name, 80)
    print_lines(one_line(answer.title or "(title missing)", 200), bold=True)
    print_lines(f"  From {origin}", dim=True)
    if answer.result is not None:
        print_lines(f"  {one_line(describe_decision(answer.result, terminal_reader()).words, 2000)}")
    if answer.post_result is not None:
        show_post_result(answer.post_result)
    if answer.reported_by:
        print_lines(f"  As reported by {one_line(answer.reported_by, 80)}. This computer cannot check it.")
    progress = None
    if client and answer.passed is None:
        progress = fetch_progress(client, council, answer.version or answer.id, exact=bool(answer.version))
    # The stages of a question that is only passed on would be those of the wrong council.
    endorsement = progress.endorsement if progress else None
    if progress and not (endorsement and endorsement.above):
        show_stages(progress)
        print_lines("")
    elif answer.answer_time is not None and is_read_at_terminal():
        print_lines(f"  You can answer {format_end(answer.answer_time)}")
    elif answer.result is not None:
        print_lines(f"  {one}" for one in describe_late_end(get_late_end(answer.result), terminal_reader().language))
    print_lines([f"  {one_line(answer.extension, 600)}"] if answer.extension else [])
    print_lines([indent(part) for part in (*answer.changes, answer.text) if part], hang=0)
    print_lines([f"    - {one_line(option, 200)}" for option in answer.options])
    print_notes(list_relay_notes(answer))
    if endorsement:
        show_answers(endorsement, council)
    if client and answer.base:
        show_own_suggestions(client, council, answer.base.version)
    if not answer.readable:
        print_lines(["", f"The debate in {origin} cannot be read here."])
    for debate in answer.debates:
        print_lines(["", f"The debate in {one_line(debate.name, 80)}:"] if debate.comments else [])
        print_lines([f"  (earlier comments left out: {debate.earlier})"] if debate.earlier else [])
        for foreign in debate.comments:
            _show_foreign(foreign)
    _show_groups(answer.arguments)
    print_lines(["", "Our discussion:"] if answer.discussion else [])
    for comment in answer.discussion:
        show_comment(comment)
        if reader := answer.arrived.get(comment.comment):
            print_lines(f"    (passed on to {one_line(reader, 80)})")
    is_asked = answer.asks or answer.route is not None
    standing = fetch_standing(client, council, answer.id, me) if client and is_asked else None
    if answer.passed is not None:
        print_lines(["", *(one_line(line, 600) for line in (answer.binds, *answer.passed.progress) if line)])
    elif standing is not None:
        print_lines(["", *([one_line(answer.binds, 2000)] if answer.binds else []), *format_standing(standing)])
    elif answer.route is not None and answer.route.is_shared and answer.reported_by:
        print_lines(["", one_line(answer.binds, 2000)] if answer.binds else [])
    elif is_asked:
        print_lines(["", f"Our answer: {one_line(answer.instruction or 'not decided', 400)}"])
        print_lines([one_line(answer.binds, 2000)] if answer.binds and not answer.instruction else [])
    is_shared = answer.route is not None and answer.route.is_shared
    is_by_vote = answer.passed is not None and answer.passed.by_vote
    print_lines([HEAD_NOTICE] if answer.binds and not (is_shared or is_by_vote) else [])
    if answer.advice_only and is_read_at_terminal():
        print_lines(["", *format_advice_only(answer)])
    if client and not endorsement and answer.passed is None:
        totals = fetch_totals(client, council, answer.id)
        print_lines(format_totals(totals) if standing is None else format_option_totals(totals))
    _show_obstacle(answer, council)
    print_lines(describe_deciding_votes(answer, council))
    if client and answer.instruction and answer.passed is None:
        show_instruction_reason(client, council, answer.id)
    if client and is_asked:
        show_last_answer(client, council, answer.id, me, is_assent=False)
    if not is_action_offered(council):
        return
    print_lines(["", f"To comment: moot comment {label} --text TEXT"])
    print_lines([f"Add --pass to tell {name} too."] if answer.can_pass else [])
    print_lines([f"To suggest a change: moot amend {label} --suggest --text TEXT"] if answer.base else [])
    if not (answer.binds and is_answer_offered(answer.id)) or (endorsement and endorsement.all_answered):
        return
    if answer.passed is not None:
        how = " | ".join(one for one in answer.passed.choices if not answer.missing or one not in ("yes", "agree"))
        option = "--vote " if answer.passed.by_vote else ""
        command = suggest_answer(f"moot mandate instruct {option}{label} {how}", answer.id, how, council)
        print_lines(make_pasteable(f"To answer: {command}"))
    elif answer.missing or (endorsement and endorsement.key_refusal):
        print_lines(f"To answer no or abstain: {suggest_answer(f'moot endorse {label} no', answer.id, 'no', council)}")
    elif endorsement:
        command = suggest_answer(f"moot endorse {label} yes", answer.id, "yes", council)
        print_lines(f"To answer yes, no or abstain: {command}")
    else:
        command = suggest_answer(f"moot mandate instruct {label} CHOICE", answer.id, "CHOICE", council)
        print_lines(f"To answer: {command}")


def _show_obstacle(answer: AskedItem, council: str) -> None:
    if answer.obstacle:
        print_lines(["", one_line(answer.obstacle, 2000)])
    for id in answer.other_votes:
        print_lines(f"To see that vote: moot show {short_id(id)} -c {short_id(council)}")


def name_decision_command(decision: DecidedAnswer) -> str:
    """Return the name of the command that shows more about a decision, such as `minutes`."""
    if decision.reported_by is not None:
        return "show"
    if decision.above is not None:
        return "show" if decision.above.has_left else "endorse"
    if decision.is_from_above:
        return "trace" if decision.has_trace else "show"
    return "minutes"


def show_arguments(client: Client, council: str, id: str) -> None:
    """Print what the members of its communes have told a council about its ballot or proposal, if anything."""
    _show_groups(client.get(f"/v1/councils/{council}/comments/{id}/arguments", list[CommuneArguments]))


def _show_groups(groups: Sequence[CommuneArguments]) -> None:
    print_lines(["", "Arguments from the communes:"] if groups else [])
    for group in groups:
        for reason in group.reasons:
            print_lines([f"  {one_line(group.name, 80)} gives this reason", indent(reason)])
        for argument in group.arguments:
            _show_foreign(argument, f" (through {one_line(group.through, 80)})" if group.through else "")


def _show_foreign(one: ForeignComment, note: str = "") -> None:
    note += (f" (to {one_line(one.reply_to, 80)})" if one.reply_to else "") + (" (edited)" if one.edited else "")
    text = one.text if one.hidden is None else f"(hidden: {one_line(one.hidden, 80)})"
    print_lines(f"  {one_line(one.author, 100)}{note}, {format_time(one.time)}  {short_id(one.id)}")
    print_lines(indent(text or ("(deleted)" if one.erased else "(not received yet)")), hang=0)
