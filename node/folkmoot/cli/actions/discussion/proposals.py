"""Helpers for commands about proposals: pick a version of the text, prepare its adoption, and name attached files."""

from collections.abc import Callable, Sequence
from pathlib import Path

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import format_deadline, now_ms, one_line, short_id
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import ProposalAnswer, VersionAnswer
from folkmoot.views.schemas.proposals import CurrentAnswer, SuggestionAnswer

_MINUTE_MS = 60_000
_ID_PREFIX = "bafyrei"


def check_not_withdrawn(proposal: ProposalAnswer) -> None:
    """Raise `Refused` if the author has withdrawn the proposal, since nothing of it can be adopted any more."""

    if proposal.state == "withdrawn":
        raise Refused(
            "withdrawn",
            f"'{one_line(proposal.title or '')}' was withdrawn by its author. If you still want it, propose it again.",
        )


def describe_vote_start(proposal: ProposalAnswer) -> str | None:
    """Return when a ballot on a proposal can be opened, in words, or None if it can be opened now."""
    earliest = proposal.ripe
    if earliest is None or now_ms() >= earliest.at:
        return None
    caveat = "" if earliest.sure else ", or later if it took days to reach the counting computer"
    # Round up, so that the ballot can be opened in the minute that is shown.
    return format_deadline(-(-earliest.at // _MINUTE_MS) * _MINUTE_MS) + caveat


def get_current(proposal: ProposalAnswer) -> CurrentAnswer:
    """Return which version is the proposal's text, and why."""
    assert proposal.current is not None, "a node of this version says which version is the text"
    return proposal.current


def get_named_version(proposal: ProposalAnswer, picked: str) -> VersionAnswer:
    """Return the version with the id `picked`, or the proposal's text if that is the id of the proposal itself."""
    return proposal.get_text() if picked == proposal.proposal else proposal.get_version(picked)


def find_latest_version(proposal: ProposalAnswer) -> VersionAnswer | None:
    """Return the last version by anyone, which need not be the text. None if there are several."""
    latest = [version for version in proposal.versions if version.latest]
    return latest[0] if len(latest) == 1 else None


def get_latest_version(proposal: ProposalAnswer) -> VersionAnswer:
    """Return the result of `find_latest_version`. Raise `Refused` if there are several."""
    if (version := find_latest_version(proposal)) is not None:
        return version
    latest = [version for version in proposal.versions if version.latest]
    listed = ", ".join(f"{short_id(version.version)} by {one_line(version.author.name, 30)}" for version in latest)
    raise Refused(
        "several-versions",
        f"'{one_line(proposal.title or '')}' has {len(latest)} latest versions: {listed}. Name the one that you mean by its id.",
    )


def get_undisputed_version(
    signer: Signer, proposal: ProposalAnswer, repeat: Callable[[str], str | None], *, is_change: bool = False
) -> VersionAnswer:
    """Return the version that a script means by a proposal. Raise `Refused` if it has to name one.

    repeat: given the short id of a version, returns the running command for that version, or None if there is none.
    is_change: whether the command is about a change to the text, so that the text itself is not offered.
    """
    if (version := proposal.find_undisputed_version(signer.me.membership)) is not None:
        return version
    lines = [
        f"Nothing was signed, because '{one_line(proposal.title or '')}' has several versions, and a script has to name one."
    ]
    for one in proposal.list_disputed_versions():
        if not one.erased and not (is_change and one is proposal.get_text()):
            id = short_id(one.version)
            kind = "the text" if one is proposal.get_text() else "the version"
            lines.append(f"For {kind} by {one_line(one.author.name, 30)}: {repeat(id) or id}")
    raise Refused("several-versions", "\n".join(lines))


def pick_change(proposal: ProposalAnswer, query: str) -> VersionAnswer | SuggestionAnswer:
    """Return the version or suggestion whose id begins with `query`. Raise `Refused` unless there is exactly one."""
    items: dict[str, VersionAnswer | SuggestionAnswer] = {one.version: one for one in proposal.versions}
    items |= {one.suggestion: one for one in proposal.suggestions}
    typed = query.strip().removeprefix(_ID_PREFIX)
    matches = [item for id, item in items.items() if typed and id.removeprefix(_ID_PREFIX).startswith(typed)]
    if len(matches) > 1:
        raise Refused("ambiguous", f"{query!r} matches several ids. Enter more of the id, which --json prints in full.")
    if not matches:
        cause = (
            "The number of a version can change when another one arrives, so enter its id."
            if typed.isdigit()
            else f"'{one_line(proposal.title or '')}' has no version or suggestion with the id {query!r}."
        )
        raise Refused("id-unknown", f"{cause} To see the ids: moot show {short_id(proposal.proposal)} --all --details")
    return matches[0]


def pick_version(proposal: ProposalAnswer, query: str) -> VersionAnswer:
    """Return the version whose id begins with `query`. Raise `Refused` unless there is exactly one."""
    item = pick_change(proposal, query)
    if isinstance(item, SuggestionAnswer):
        command = f"moot amend {short_id(proposal.proposal)} --take {short_id(item.suggestion)}"
        raise Refused("id-kind", f"{query!r} is a suggestion, not a version. To make a version from it: {command}")
    return item


def list_bases(proposal: ProposalAnswer, version: VersionAnswer) -> list[VersionAnswer]:
    """Return a version, followed by those on which it is based, the nearest first."""
    by_id = {one.version: one for one in proposal.versions}
    bases = [version]
    while (replaces := bases[-1].replaces) is not None:
        bases.append(by_id[replaces])
    return bases


def get_title(proposal: ProposalAnswer, version: VersionAnswer) -> str | None:
    """Return the title of a version on one line. Without one of its own, it has that of its nearest base."""
    versions = [version] if version.title is not None else list_bases(proposal, version)
    return next((collapse_spaces(one.title) for one in versions if one.title is not None), None)


def check_not_reserved(proposal: ProposalAnswer) -> None:
    """Raise `Refused` with the reason if only an assembly can adopt a version of the proposal."""
    from folkmoot.views.messages.discussion.proposal_status import describe_reservation

    if proposal.standing is not None and proposal.standing.assembly is not None:
        raise Refused("assembly-text", describe_reservation(proposal.standing.assembly, terminal_reader()).words)


def file_name(path: str) -> str:
    """Return the name to record for an attached file: `plan.pdf` for `docs/plan.pdf`. Empty for standard input."""
    return "" if path == "-" else collapse_spaces(Path(path).name)


def sign_file_names(signer: Signer, on: str, paths: Sequence[str]) -> None:
    """Record the names of the files that were just attached to an operation, in a further signed operation.

    on: the id of the operation with the attachments.
    paths: the paths of the attached files, in order.
    """
    names = [file_name(path) for path in paths]
    if any(names):
        signer.sign("talk.names", on=on, names="\n".join(names))


def is_in_text(answer: ProposalAnswer, suggestion: SuggestionAnswer, text: VersionAnswer) -> bool:
    """Return whether the version `text` already has the changes of a suggestion."""
    from folkmoot.formats.texts.merge import is_contained

    base = answer.get_version(suggestion.on)
    if suggestion.text is None or text.text is None or base is text:
        return False
    has_title = suggestion.title in (None, get_title(answer, base), get_title(answer, text))
    return has_title and is_contained(base.text, text.text, suggestion.text)
