"""`moot propose`: propose a text to the council."""

from contextlib import nullcontext

import click

from folkmoot.cli.actions.answer_hints import suggest_agreement
from folkmoot.cli.actions.discussion.proposals import sign_file_names
from folkmoot.cli.actions.duplicates import confirm_second_proposal, confirm_second_talk
from folkmoot.cli.actions.federation.matters import pick_matter
from folkmoot.cli.actions.federation.seats import get_seats
from folkmoot.cli.actions.federation.upward_proposals import (
    pick_destination,
    pick_matter_above,
    plan_existing_text,
    preview_taking_up,
    send_up,
)
from folkmoot.cli.actions.motions.motions import propose_adoption
from folkmoot.cli.actions.motions.sole_decisions import explain_missing_say, needs_communes
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.advice import is_read_at_terminal, print_advice
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.context import CommandContext, attached_option
from folkmoot.cli.terminal.editor import can_open_editor, edit_text
from folkmoot.cli.terminal.effect_rows import format_title
from folkmoot.cli.terminal.formatting import indent, one_line, pluralize, print_json, print_lines, print_notes
from folkmoot.cli.terminal.photo_metadata import allow_location_option, read_attachment
from folkmoot.cli.terminal.selection import command_argument, council_argument, list_represented
from folkmoot.cli.terminal.text_options import matter_option, read_text_option, text_options
from folkmoot.client.upward_proposals import fetch_upward_plan
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.schemas import CharterAnswer, CouncilLine, MotionAnswer


@click.command("propose", short_help="Propose a text for the council to discuss and adopt.")
@click.argument("title")
@text_options
@click.option(
    "--attach",
    "files",
    multiple=True,
    metavar="FILE",
    type=click.Path(),
    help="Attach a file. You can use this option more than once.",
)
@allow_location_option
@click.option(
    "--rule/--to-do",
    "rule",
    default=None,
    help="Mark the text as a rule that everyone follows (--rule), or as a task for someone to do (--to-do).",
)
@click.option(
    "--move",
    "move_it",
    is_flag=True,
    help="Also agree to the proposal yourself. If you use --matter, you must also use --move or --up.",
)
@click.option(
    "--talk", is_flag=True, help="Only start a talk, which has no deadline and decides nothing. It needs no text."
)
@click.option(
    "--up", is_flag=True, help="Propose it to the federation. Without a text, TITLE names an existing proposal."
)
@click.option("--to", metavar="COUNCIL", help="With --up: the council that is to decide, at any tier above yours.")
@matter_option
@attached_option
@signs_in_council
def command(
    caller: CommandContext,
    title: str,
    text: str | None,
    file: str | None,
    files: tuple[str, ...],
    rule: bool | None,
    move_it: bool,
    talk: bool,
    up: bool,
    to: str | None,
    matter: str | None,
) -> None:
    """Propose a text for the council to discuss and adopt.

    For example:

    \b
      moot propose "Quiet hours" --text "No noise after 10pm."

    Without --text and --file, the command opens the editor that VISUAL or EDITOR names.

    All members can comment on the proposal, and suggest changes with `moot amend`. To agree to the text, members type
    `moot vote TITLE yes`. Once enough members have agreed, it is adopted, and applies from then on.

    Proposing a text does not count as agreeing to it. To agree at once, add --move.

    With --up, a new text is shared as a draft, and only your delegate is asked. When the delegate types
    `moot propose --up TITLE`, it is copied to the federation word for word, with the delegate's agreement. If --to
    names a higher tier, the delegates in between only pass it on. The last delegate can add --matter, so that only the
    councils that have handed up this subject are asked. The same command takes up a member's suggestion for one of the
    federation's texts, which stays a suggestion there.

    Arguments:
        TITLE: A few words that say what the text is about.

    JSON:
        proposal: The id of the proposal.
        title: The title of the proposal.
        motion: The id of the motion to adopt the text. This is null unless you used --move.
    With --talk, the fields are:
        talk: The id of the talk.
        title: The title of the talk.
    With --up, the fields are:
        proposal: The id of the proposal in your own council.
        title: The title of the proposal.
        parent: The id of the federation.
        copy: The id of the proposal there. This is null until it is taken up.
    """
    if talk and (move_it or rule is not None or matter is not None):
        raise click.UsageError("A talk decides nothing, so leave out --move, --rule, --to-do and --matter.")
    has_text = text is not None or file is not None
    if up and (talk or move_it):
        raise click.UsageError("With --up, leave out --talk and --move.")
    if to is not None and not up:
        raise click.UsageError("--to only works together with --up.")
    if up and not has_text:
        if files or rule is not None:
            raise click.UsageError("An existing text goes up unchanged. For a new one, add --text or --file.")
        signer = unlock_signer(caller)
        plan = plan_existing_text(signer, title, to)
        return send_up(signer, plan, pick_matter_above(signer, plan.status.destination, matter))
    body = read_text_option(text, file) if has_text or not (talk or can_open_editor(caller)) else None
    attachments = [read_attachment(path) for path in files]
    if not title.strip():
        raise Refused(
            "title", f"A {'talk' if talk else 'proposal'} needs a title. Add a few words that say what it is about."
        )
    if matter is not None and not (move_it or up):
        raise click.UsageError("--matter only works together with --move or --up.")
    signer = unlock_signer(caller)
    heading = collapse_spaces(title)
    if talk:
        confirm_second_talk(signer, heading)
        return _report_talk(
            signer, signer.sign("talk.open", title=heading, text=body, files=attachments or None), heading, files
        )
    parent = pick_destination(signer, to) if up else None
    if parent is not None:
        matter_name = pick_matter_above(signer, parent, matter)
    else:
        matter_name = "" if matter is None else pick_matter(signer, matter)
    confirm_second_proposal(signer, heading)
    with edit_text("") if body is None else nullcontext(body) as written:
        if move_it:
            signer.show_summary(
                {"Agree to": format_title("adopt", title=heading), **({"Matter": matter_name} if matter else {})}
            )
        is_shown = parent is not None and preview_taking_up(signer, parent, heading, written, matter_name)
        if move_it and signer.asks:
            print_notes([indent(written)])
        elif body is None and not is_shown:
            confirm([one_line(title, 200), indent(written)], "Propose this text?")
        proposal = signer.sign("proposal.open", title=heading, text=written, files=attachments or None)
    if up:
        signer.sign("talk.draft", on=proposal, draft=True)
    sign_file_names(signer, proposal, files)
    if rule is not None:
        signer.sign("talk.rule", on=proposal, rule=rule)
    if up:
        return send_up(signer, fetch_upward_plan(signer, proposal, parent), matter_name)
    motion = None
    if move_it:
        motion = propose_adoption(signer, proposal, matter_name)
    if caller.as_json:
        return print_json({"proposal": proposal, "title": title, "motion": motion})
    print_lines(f"You proposed '{one_line(title)}'{_format_place(signer)}.")
    if motion is None:
        share = signer.client.get(f"{signer.path}/charter", CharterAnswer).words["adoption"].replace("1/2", "half")
        label = command_argument(signer.client, signer.council.council, proposal, heading, "proposal")
        next_step = explain_missing_say(signer) or f"To agree: {suggest_agreement(proposal, label)}"
        if needs_communes(signer):
            print_lines(f"It goes to the communes once {share} of the delegates agree. {next_step}")
        else:
            print_lines(
                f"It is decided once {share} of the {name_those_asked(signer.council.federation)} agree. {next_step}"
            )
        _suggest_taking_up(signer, label)
    else:
        print_lines(_describe_progress(signer, motion))


def _format_place(signer: Signer) -> str:
    """Return the end of a sentence that names the signer's council. Empty in a pipe, and if there is no other."""
    if not is_read_at_terminal() or len(signer.client.get("/v1/councils", list[CouncilLine])) < 2:
        return ""
    return f" in {one_line(signer.council.name)}"


def _suggest_taking_up(signer: Signer, label: str) -> None:
    """Tell a delegate, who may have meant the federation, how the proposal that `label` names gets there."""
    if not is_read_at_terminal():
        return
    parents = [one for one in get_seats(signer.client, signer.council.council).parents if one.here]
    for parent in parents:
        if list_represented(signer.client, parent.council, {signer.me.person}):
            to = f" --to {council_argument(signer.client, parent.council)}" if len(parents) > 1 else ""
            print_advice(f"If it is meant for {one_line(parent.name)}: moot propose --up {label}{to}")


def _report_talk(signer: Signer, talk: str, title: str, files: tuple[str, ...]) -> None:
    sign_file_names(signer, talk, files)
    label = command_argument(signer.client, signer.council.council, talk, title)
    signer.caller.print_answer(
        {"talk": talk, "title": title},
        [
            f"You started a talk about '{one_line(title)}'{_format_place(signer)}.",
            f"To comment: moot comment {label} --text TEXT",
        ],
    )


def _describe_progress(signer: Signer, motion: str) -> str:
    answer = signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer)
    who = name_those_asked(answer.federation)
    if answer.met and answer.waits:
        return f"Enough {who} agree, but it is not decided yet: {answer.waits}."
    if answer.met:
        return f"Enough {who} agree. It is adopted as soon as the counting computer has received this."
    lead = explain_missing_say(signer) or "You agree."
    missing = answer.needed - answer.yes
    more = f"more {name_those_asked(answer.federation, missing)}"
    return f"{lead} {pluralize(missing, f'{more} has', f'{more} have')} to agree."
