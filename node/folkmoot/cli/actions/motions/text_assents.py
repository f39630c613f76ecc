"""Choose the version of a proposal that a member agrees to, and show it before anything is signed.

At a terminal, a title stands for the proposal's text, and the member is asked. In a script, it is refused if
another version may be meant, or if the member has read the proposal and something has changed since.
"""

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple, TypeVar

import click

from folkmoot.cli.actions.discussion.proposals import (
    check_not_withdrawn,
    find_latest_version,
    get_current,
    get_latest_version,
    get_undisputed_version,
    is_in_text,
    pick_version,
)
from folkmoot.cli.actions.discussion.seen_versions import load_seen_versions
from folkmoot.cli.actions.discussion.signed_texts import (
    choose_question,
    confirm_missing,
    confirm_overruling,
    describe_home_adoption,
)
from folkmoot.cli.actions.discussion.version_output import (
    describe_author,
    fetch_changes,
    format_assent_command,
    format_for_signing,
    format_version_changes,
)
from folkmoot.cli.actions.motions.sole_decisions import explain_missing_say, needs_communes
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.confirmation import is_at_terminal, yes_option
from folkmoot.cli.terminal.consent import get_consent, is_typed_by_person
from folkmoot.cli.terminal.context import attached_option
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_notes, short_id
from folkmoot.cli.terminal.selection import command_argument, means_latest
from folkmoot.cli.terminal.typed_command import repeat_with_options
from folkmoot.errors import Refused
from folkmoot.views.messages.discussion.change_lines import NOT_ARRIVED
from folkmoot.views.schemas import ProposalAnswer, Resolved, VersionAnswer

_F = TypeVar("_F", bound=Callable[..., Any])
_MAX_RIVALS = 3


class ChosenVersion(NamedTuple):
    """The version that a command signs.

    asks: whether the member named only the proposal, and so is asked about its text and not an exact version.
    shows: whether it is printed first.
    """

    version: VersionAnswer
    asks: bool
    shows: bool


def version_options(function: _F) -> _F:
    """Add `--version`, `--attached` and `--yes` to a command that agrees to a text."""
    function = attached_option(function)
    return click.option(
        "--version",
        metavar="ID",
        help="Agree to exactly this version of the proposal. `moot show` prints the id beside each version.",
    )(
        yes_option("Do not ask. As in a script, you then need --version if another member has changed the text.")(
            function
        )
    )


def choose_version(
    signer: Signer, proposal: ProposalAnswer, picked: Resolved, query: str, version: str | None, yes: bool
) -> ChosenVersion:
    """Return the version that the member means. Raise `Refused` if that is unclear, or if they have read another.

    picked: the proposal or version that `query` names.
    version, yes: the values of `--version` and `--yes`.
    """
    check_not_withdrawn(proposal)
    at_terminal = is_at_terminal(signer.caller, yes=yes)
    if version is not None:
        return ChosenVersion(pick_version(proposal, version), asks=False, shows=at_terminal)
    if picked.id != proposal.proposal:
        return ChosenVersion(proposal.get_version(picked.id), asks=False, shows=at_terminal)
    if means_latest(query, picked) and is_typed_by_person():
        return ChosenVersion(get_latest_version(proposal), asks=False, shows=True)
    if at_terminal:
        return _choose_text(signer, proposal)
    if (latest := find_latest_version(proposal)) is not None:
        _check_seen(signer, proposal, latest)
    meant = get_undisputed_version(signer, proposal, lambda id: repeat_with_options("--version", id))
    return ChosenVersion(meant, asks=False, shows=True)


def _choose_text(signer: Signer, proposal: ProposalAnswer) -> ChosenVersion:
    current = get_current(proposal)
    text = proposal.get_text()
    if current.why == "decided":
        if show_rivals(signer, proposal, current.base, "You can agree to a change:"):
            message = f"'{one_line(proposal.title or '')}' is already decided. To agree to a change, name it with --version ID."
            raise Refused("adopted", message)
        # Agreeing to the text in force would undo a later one that waits for endorsement.
        return ChosenVersion(proposal.get_version(current.base), asks=False, shows=False)
    if current.why == "erased":
        show_rivals(signer, proposal, text.version, "You can agree to another text:")
        raise Refused(
            "erased", "This text was deleted, so you cannot agree with it. If you still want it, propose it again."
        )
    if text.text is None:
        raise Refused(
            "text-missing", "The text has not arrived on this computer yet, so you cannot read it. Try again later."
        )
    return ChosenVersion(text, asks=True, shows=True)


def _check_seen(signer: Signer, proposal: ProposalAnswer, latest: VersionAnswer) -> None:
    """Raise `Refused` if the proposal has changed since `moot show` printed it for the signer."""
    seen = load_seen_versions(signer.caller, proposal)
    if seen is None:
        return
    known = set(seen.versions)
    new = [
        one for one in proposal.versions if one.version not in known and one.author.membership != signer.me.membership
    ]
    if not new and (latest.version == seen.latest or latest.version not in known):
        return
    read = next((one for one in proposal.versions if one.version == seen.latest), proposal.get_text())
    changed = new[-1] if new and latest is read else latest
    if changed is not read:
        print_notes([f"Version {describe_author(read)} -> version {describe_author(changed)}"])
        print_notes(format_version_changes(proposal, read, changed))
    label = _get_label(signer, proposal)
    cause = (
        f"{one_line(new[-1].author.name, 30)} wrote a version that you have not read"
        if new
        else "A version was deleted"
    )
    choices = "; ".join(dict.fromkeys(describe_author(one) for one in (read, changed) if not one.erased))
    raise Refused(
        "text-changed",
        f"{cause}, so nothing was signed. Read the proposal again: moot show {label}. Or name the version with --version ID: {choices}",
    )


def present_version(signer: Signer, proposal: ProposalAnswer, chosen: ChosenVersion, *, signs: bool) -> None:
    """Print the chosen version on stderr, and choose the question that is asked before signing.

    signs: whether the member has anything left to sign for it.
    """
    warnings = list(_list_warnings(proposal, chosen.version.version)) if signs else []
    if not chosen.shows:
        return print_notes(warnings) if warnings else None
    if signs and is_at_terminal(signer.caller):
        warnings += describe_home_adoption(signer, proposal)
    version = chosen.version
    text = proposal.get_text()
    me = signer.me.membership
    lines = fetch_changes(signer.client, proposal.council, [version.version], me)
    agreed = list_replaced_agreements(proposal, version, me)
    if version is not text:
        lines += [f"This is not the proposal's text, which is {describe_author(text)}."]
        if proposal.adopted is None and text is not proposal.versions[0]:
            lines += format_version_changes(proposal, text, version)
    lines += format_for_signing(proposal, version)
    lines = [*(line for line in lines if line not in warnings), *warnings]
    signer.show_summary({})
    if not (chosen.asks and signs):
        print_notes(lines)
        confirm_overruling(signer, proposal, version.version)
        return confirm_missing(signer, lines)
    if NOT_ARRIVED in lines:
        lines.append(lines.pop(lines.index(NOT_ARRIVED)))  # A long text would push it off the screen.
    if agreed:
        lines.append("This replaces your agreement to the earlier text.")
    print_notes(lines)
    if (no_say := explain_missing_say(signer)) is not None:
        print_notes([no_say])
        return get_consent().set_question("Agree anyway?")
    standing = proposal.standing
    decides = (
        standing is not None
        and not (standing.forming or standing.lacking_classes)
        and len({*version.agree, me}) >= standing.needed
    )
    question = choose_question(proposal, version.version)
    if decides and needs_communes(signer):
        return get_consent().set_question(f"With your agreement, this goes to the communes. {question}")
    return get_consent().set_question(f"Your agreement decides this. {question}" if decides else question)


def _list_warnings(proposal: ProposalAnswer, version: str) -> Iterator[str]:
    yield from proposal.vote_warnings.get(version, ())
    text = proposal.get_version(version)
    if any(not one.erased and not is_in_text(proposal, one, text) for one in proposal.suggestions):
        command = f"moot show {short_id(proposal.proposal)}"
        yield f"You agree to this text without the open suggestions. To read them: {command}"
    if set(proposal.voting) - {version}:
        yield "A vote on another version is running. If this one is decided first, that vote has no effect."
    if any(version in one.versions for one in proposal.amendments):
        command = f"moot amend {short_id(proposal.proposal)} --take {short_id(version)}"
        yield f"This version is older than the last decision, and may undo it. To combine both: {command}"


def list_replaced_agreements(proposal: ProposalAnswer, text: VersionAnswer, me: str) -> list[VersionAnswer]:
    """Return the earlier versions by the author of `text` to which the member `me` still agrees."""
    rivals = {id for one in proposal.alternatives for id in (one.version, *one.copies)} | {
        *get_current(proposal).copies
    }
    return [
        one
        for one in proposal.versions[: text.number - 1]
        if me in one.agree and one.author.membership == text.author.membership and one.version not in rivals
    ]


def show_rivals(signer: Signer, proposal: ProposalAnswer, version: str, heading: str) -> bool:
    """Print on stderr the open versions other than `version` to which the signer does not agree yet.

    Return whether there are any.
    """
    current = get_current(proposal)
    groups = [[current.version, *current.copies]] if current.why == "proposed" else []
    groups += [[one.version, *one.copies] for one in proposal.alternatives]
    rivals = [proposal.get_version(group[0]) for group in groups if version not in group]
    rivals = [one for one in rivals if one.version not in proposal.deciding_votes]
    rivals = [one for one in rivals if signer.me.membership not in one.agree][:_MAX_RIVALS]
    if rivals:
        label = _get_label(signer, proposal)
        print_notes([heading])
        for rival in rivals:
            print_notes(
                [
                    f"  {clean_text(rival.author.name)}'s text. To read it: moot show {label} --diff {short_id(rival.version)}"
                ]
            )
            print_notes([f"    {format_assent_command(proposal, rival, label)}"])
    return bool(rivals)


def _get_label(signer: Signer, proposal: ProposalAnswer) -> str:
    return command_argument(signer.client, proposal.council, proposal.proposal, proposal.title)
