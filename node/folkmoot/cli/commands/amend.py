"""`moot amend`: write a new version of a proposal, suggest a change to it, or withdraw it."""

import sys
from collections.abc import Sequence
from typing import Any, NamedTuple

import click

from folkmoot.cli.actions.discussion.proposals import (
    check_not_withdrawn,
    file_name,
    get_current,
    get_title,
    pick_version,
    sign_file_names,
)
from folkmoot.cli.actions.discussion.running_votes import describe_other_votes
from folkmoot.cli.actions.discussion.taken_changes import merge_into, pick_changes
from folkmoot.cli.actions.discussion.version_output import (
    describe_author,
    format_assent_command,
    format_text_changes,
    format_title_change,
)
from folkmoot.cli.actions.federation.upward_suggestions import (
    describe_way_to_suggest,
    find_copy_above,
    find_text_above,
    suggest_above,
)
from folkmoot.cli.actions.item_search import ItemAbove
from folkmoot.cli.actions.members.consequences import confirm_consequences
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.confirmation import confirm, is_at_terminal, yes_option
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.editor import can_open_editor, edit_text
from folkmoot.cli.terminal.formatting import (
    clean_text,
    indent,
    one_line,
    print_data,
    print_json,
    print_lines,
    print_notes,
    reveal_text,
    short_id,
)
from folkmoot.cli.terminal.photo_metadata import allow_location_option, read_attachment
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, command_argument, pick_operation
from folkmoot.cli.terminal.text_options import read_text_option, text_options
from folkmoot.errors import Refused
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.schemas import FileAnswer, ProposalAnswer, VersionAnswer


class _Amendment(NamedTuple):
    """All of a new version or suggestion except its text.

    files: the path and the content of each file to attach.
    """

    proposal: ProposalAnswer
    base: VersionAnswer
    title: str | None
    note: str | None
    files: Sequence[tuple[str, bytes]]
    without_files: bool


@click.command("amend", short_help="Suggest a new version of a proposal.")
@click.argument("proposal")
@text_options
@click.option("--title", metavar="TITLE", help="A new title for the proposal.")
@click.option(
    "--note",
    metavar="TEXT",
    help="What you changed, and why. With a suggestion for a federation's text, it goes there without your name.",
)
@click.option(
    "--suggest",
    is_flag=True,
    help="Only suggest the change. Members cannot agree to a suggestion until someone uses it with --take.",
)
@click.option(
    "--take",
    multiple=True,
    metavar="ID",
    help="Merge a suggestion or another version into the text. You can use this option more than once.",
)
@click.option("--version", metavar="ID", help="Base your change on this version.")
@click.option(
    "--attach",
    "files",
    multiple=True,
    metavar="FILE",
    type=click.Path(),
    help="Attach a file. You can use this option more than once.",
)
@allow_location_option
@click.option("--without-files", is_flag=True, help="Do not keep the files that were attached to the previous version.")
@click.option(
    "--withdraw",
    is_flag=True,
    help="Withdraw the proposal, instead of changing it. Only the proposal's author can do this.",
)
@yes_option(
    "Do not ask for confirmation: sign the result of --take unread, or withdraw the proposal even if that stops a vote."
)
@signs_in_council
def command(caller: CommandContext, /, proposal: str, text: str | None, file: str | None, **params: Any) -> None:
    """Suggest a new version of a proposal.

    Enter the whole new text with --text or --file. Without these, the command opens the editor that VISUAL or EDITOR
    names.

    If you made the proposal and it is not decided yet, your version becomes its text. Members who agreed to the earlier
    text are asked again. Otherwise your version is an alternative: it is shown under your name, and is adopted if
    enough members agree to it. To leave the choice to the proposer instead, add --suggest.

    You can use --suggest for a text of your federation too. The suggestion is then a draft in your own council, until
    your delegate takes it up with `moot propose --up ID`. With --json, `proposal` and `suggestion` are that draft's id.

    With --take, you read the merged text before you sign it. In a script, add --yes, or supply the result with --file.
    Otherwise the command only prints that draft, and the exit code is 1. The same goes for two changes that conflict:
    it prints both.

    Details:

    Your change is based on the proposal's text. In a script without --suggest and --take, it is based on your own
    version if that is the latest. The new version keeps the attached files. If you attach a file with the same name as
    an old one, the new file replaces the old one.

    Arguments:
        PROPOSAL: The title of the proposal, or the first characters of its id.

    JSON:
        proposal: The id of the proposal.
        version: The id of the new version.
        number: The number of the new version.
        current: True if the new version is the proposal's text, and false if it is an alternative.
    With --suggest, the fields are:
        proposal: The id of the proposal.
        suggestion: The id of the suggestion.
        on: The id of the version on which it is based.
    If --take only prints the draft, the fields are:
        proposal: The id of the proposal.
        on: The id of the version into which the changes were merged.
        title: The merged title.
        draft: The merged text.
    With --withdraw, the fields are:
        proposal: The id of the proposal.
        operation: The id under which this action was recorded.
    """
    suggest = params["suggest"]
    take = params["take"]
    yes = params["yes"]
    if params["withdraw"] and (suggest or take or params["version"]):
        raise click.UsageError("Use --withdraw without --suggest, --take and --version.")
    if suggest and (take or params["files"] or params["without_files"]):
        raise click.UsageError("A suggestion only changes words. Leave out --take, --attach and --without-files.")
    has_source = take or can_open_editor(caller, yes=yes)
    is_read = not params["withdraw"] and (text is not None or file is not None or not has_source)
    new_text = read_text_option(text, file) if is_read else None
    files = [(path, read_attachment(path)) for path in params["files"]]
    try:
        signer = unlock_signer(caller, about=proposal)
        picked = pick_operation(signer.client, proposal, signer.council.council, PROPOSAL_KINDS, prefer_open=True)
    except Refused as refused:
        if refused.rule not in ("not-member", "id-unknown") or (above := find_text_above(caller, proposal)) is None:
            raise
        if not suggest:
            hint = describe_way_to_suggest(unlock_signer(caller, above.line.council), above.asked)
            raise Refused(refused.rule, hint) from None
        return suggest_above(caller, above, new_text, params["title"], params["note"])
    answer = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer, newest=0)
    if suggest and params["version"] is None and (copy := find_copy_above(signer, proposal, answer)):
        return suggest_above(caller, ItemAbove(copy, signer.council), new_text, params["title"], params["note"])
    check_not_withdrawn(answer)
    if params["withdraw"]:
        return _withdraw(signer, answer, yes)
    if params["version"] is not None:
        base = pick_version(answer, params["version"])
    elif picked.id != answer.proposal:
        base = answer.get_version(picked.id)
    elif suggest or take or is_at_terminal(caller, yes=yes):
        base = answer.get_version(get_current(answer).base)
    else:
        base = answer.find_undisputed_version(signer.me.membership) or answer.get_version(get_current(answer).base)
    if suggest and base.erased:
        raise Refused("erased", "This text was deleted. To propose another one, leave out --suggest.")
    if suggest and get_current(answer).carries_data:
        raise Refused(
            "suggest",
            "A rota, a closing of the accounts or an app belongs to this text, so it gets no suggestions. Comment on it instead.",
        )
    amendment = _Amendment(answer, base, params["title"], params["note"], files, params["without_files"])
    sign = _sign_suggestion if suggest else _sign_version
    if take:
        return _take(signer, amendment, take, new_text, yes)
    if new_text is not None:
        return sign(signer, amendment, new_text)
    if base.text is None and not base.erased:
        raise Refused("text-missing", "The text has not arrived on this computer yet. Try again later.")
    if not suggest:
        _list_kept_files(amendment)  # Refuse before the user has typed a text.
    with edit_text(base.text or "") as edited:
        _check_new(signer, amendment, edited, rivals=not suggest)
        confirm(_format_changes(amendment, edited), "Suggest this change?" if suggest else "Propose this text?")
        return sign(signer, amendment, edited)


def _take(signer: Signer, amendment: _Amendment, ids: Sequence[str], result: str | None, yes: bool) -> None:
    """Merge the changes with these ids, and sign the draft once the user has seen it.

    result: the text with which the user replaces the draft, for example to settle a conflict.
    """
    proposal = amendment.proposal
    base = amendment.base
    caller = signer.caller
    changes = pick_changes(proposal, base, ids)
    if result is not None and base.text is None:
        return _sign_version(signer, amendment, result)
    draft = merge_into(proposal, base, changes, amendment.title)
    amendment = amendment._replace(title=draft.title)
    again = f"repeat this command with: --version {short_id(base.version)} --file FILE"
    if result is not None:
        _check_new(signer, amendment, result, rivals=True)
        return _sign_version(signer, amendment, result)
    if draft.conflicts:
        if not caller.as_json:
            _print_draft(draft.text)
        print_notes(draft.conflicts)
        raise Refused(
            "merge-conflict",
            f"These changes conflict, so nothing was signed. Write the whole text as you want it, and {again}",
        )
    _check_new(signer, amendment, draft.text, rivals=True)
    warnings = ["Check the numbers and references."] if draft.renumbered else []
    if is_at_terminal(caller, yes=yes):
        confirm([indent(draft.text), *_format_changes(amendment, draft.text), *warnings], "Propose this text?")
    elif yes:
        print_notes([*_format_changes(amendment, draft.text), *warnings])
    else:
        title = draft.title or get_title(proposal, base)
        if caller.as_json:
            print_json({"proposal": proposal.proposal, "on": base.version, "title": title, "draft": draft.text})
        else:
            _print_draft(draft.text)
        print_notes(warnings)
        raise Refused(
            "not-sure",
            f"This is a draft, and nothing was signed. To sign it as it is, add --yes. Or save it, and {again}",
        )
    return _sign_version(signer, amendment, draft.text)


def _print_draft(text: str) -> None:
    """Print a draft on stdout: exactly into a file or a pipe, and with its control characters revealed on a screen."""
    if sys.stdout.isatty():
        print_lines(reveal_text(text))
    else:
        print_data(text.encode())


def _format_changes(amendment: _Amendment, text: str) -> list[str]:
    proposal = amendment.proposal
    base = amendment.base
    return [
        f"Changes to version {describe_author(base)}:",
        *format_title_change(get_title(proposal, base), amendment.title),
        *format_text_changes(base.text or "", text),
    ]


def _check_new(signer: Signer, amendment: _Amendment, text: str, *, rivals: bool) -> None:
    """Raise `Refused` if an amendment changes nothing.

    rivals: also if it repeats an alternative, whose supporters it would split. The proposer may adopt one as her text.
    """
    proposal = amendment.proposal
    base = amendment.base
    if amendment.files or (amendment.without_files and base.files):
        return
    wording = collapse_spaces(amendment.title or get_title(proposal, base) or ""), normalize_line_breaks(text)

    def is_same(version: VersionAnswer) -> bool:
        return (get_title(proposal, version), normalize_line_breaks(version.text or "")) == wording

    if is_same(base):
        raise Refused("unchanged", "That changes nothing in the text, so nothing was signed.")
    is_own_text = proposal.author.membership == signer.me.membership and proposal.adopted is None
    for alternative in proposal.alternatives if rivals and not is_own_text and not base.files else ():
        if is_same(other := proposal.get_version(alternative.version)) and not other.files:
            command = format_assent_command(proposal, other, _get_label(signer, proposal))
            raise Refused(
                "unchanged",
                f"{clean_text(other.author.name)} has already proposed this text. To agree to it: {command}",
            )


def _sign_suggestion(signer: Signer, amendment: _Amendment, text: str) -> None:
    proposal = amendment.proposal
    base = amendment.base
    _check_new(signer, amendment, text, rivals=False)
    suggestion = signer.sign("proposal.suggest", on=base.version, text=text, title=amendment.title, note=amendment.note)
    signer.caller.print_answer(
        {"proposal": proposal.proposal, "suggestion": suggestion, "on": base.version},
        [
            f"You suggested a change to '{one_line(proposal.title or '(no title)')}'. The text stays as it is.",
            f"To use the suggestion: moot amend {_get_label(signer, proposal)} --take {short_id(suggestion)}",
        ],
    )


def _list_kept_files(amendment: _Amendment) -> list[FileAnswer]:
    """Return the files that a new version takes over. Raise `Refused` if one of them has not arrived."""
    if amendment.without_files:
        return []
    new_names = {file_name(path) for path, _ in amendment.files} - {""}
    kept = [file for file in amendment.base.files if file.state != "erased" and file.name not in new_names]
    if any(file.state != "here" for file in kept):
        raise Refused(
            "text-missing",
            "An attached file has not arrived on this computer yet, so nothing was signed. Try again later, or add --without-files to drop all earlier files.",
        )
    return kept


def _sign_version(signer: Signer, amendment: _Amendment, text: str) -> None:
    proposal = amendment.proposal
    base = amendment.base
    paths = [path for path, _ in amendment.files]
    kept = _list_kept_files(amendment)
    contents_path = f"{signer.path}/operations/{base.version}/contents"
    attachments = [b"".join(signer.client.read(f"{contents_path}/{file.index}")) for file in kept]
    version = signer.sign(
        "proposal.amend",
        proposal=proposal.proposal,
        replaces=base.version,
        text=text,
        title=amendment.title,
        note=amendment.note,
        files=[*attachments, *(content for _, content in amendment.files)] or None,
    )
    sign_file_names(signer, version, [*(file.name or "" for file in kept), *paths])
    after = signer.client.get(f"{signer.path}/proposals/{version}", ProposalAnswer, newest=0)
    written = after.get_version(version)
    title = one_line(proposal.title or "(no title)")
    is_text = written is after.get_text()
    outcome = (
        f"You changed the text of '{title}'."
        if is_text
        else f"You proposed an alternative to '{title}'. The text stays as it is, unless enough {name_those_asked(signer.council.federation)} agree to yours."
    )
    hint = f"To agree to it: {format_assent_command(after, written, _get_label(signer, after))}"
    if after.standing is not None and after.standing.assembly is not None:
        hint = "Only an assembly can adopt it."
    signer.caller.print_answer(
        {"proposal": proposal.proposal, "version": version, "number": written.number, "current": is_text},
        [outcome, hint],
    )
    if is_text:
        _note_running_votes(after)


def _note_running_votes(proposal: ProposalAnswer) -> None:
    """Tell its author which votes go on. proposal: as it is after her change or withdrawal."""
    print_notes(list(describe_other_votes(proposal, terminal_reader(), offers_cancel=True)))


def _withdraw(signer: Signer, proposal: ProposalAnswer, yes: bool) -> None:
    title = one_line(proposal.title or "(no title)")
    if proposal.author.membership != signer.me.membership:
        raise Refused("withdraw-others", f"'{title}' is not yours. Only its author can withdraw it.")
    if proposal.adopted is not None:
        raise Refused(
            "adopted", f"'{title}' has been adopted, so it cannot be withdrawn. To change it, suggest a new version."
        )
    if proposal.standing is not None and proposal.standing.final:
        raise Refused(
            "adopted",
            f"Enough {name_those_asked(signer.council.federation)} have agreed to '{title}', so it can no longer be withdrawn. To change it, suggest a new version.",
        )
    if not yes:
        confirm_consequences(signer, "take-back", proposal.proposal, "Withdraw it anyway?", unless="--yes")
    if proposal.alternatives:
        listed = ", ".join(describe_author(proposal.get_version(one.version)) for one in proposal.alternatives[:10])
        print_notes([f"This also stops the alternatives: {listed}."])
        get_consent().set_question("Withdraw it anyway?")
    operation = signer.sign("proposal.withdraw", proposal=proposal.proposal)
    signer.caller.print_answer(
        {"proposal": proposal.proposal, "operation": operation}, f"You have withdrawn '{title}'."
    )
    if proposal.votes:
        _note_running_votes(signer.client.get(f"{signer.path}/proposals/{proposal.proposal}", ProposalAnswer, newest=0))


def _get_label(signer: Signer, proposal: ProposalAnswer) -> str:
    return command_argument(signer.client, proposal.council, proposal.proposal, proposal.title, "proposal")
