"""Helpers for commands about proposals: pick a version of the text, prepare its adoption, and name attached files."""

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from node.api.schemas import ProposalAnswer, VersionAnswer
from node.cli.actions.signing import Signer
from node.cli.terminal.formatting import format_deadline, now_ms, one_line, short_id
from node.errors import Refused

if TYPE_CHECKING:
    from protocol.council.operations.kinds import Adopt

_MINUTE_MS = 60_000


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


def get_latest_version(proposal: ProposalAnswer) -> VersionAnswer:
    """Return the latest version of a proposal. Raise `Refused` if concurrent amendments have left several."""

    latest = [version for version in proposal.versions if version.latest]
    if len(latest) > 1:
        listed = ", ".join(f"{short_id(version.version)} by {one_line(version.author.name, 30)}" for version in latest)
        raise Refused(
            "several-versions",
            f"'{one_line(proposal.title or '')}' has {len(latest)} versions that were written at the same time: {listed}. Name the one you mean by its id.",
        )
    return latest[0]


def get_version(proposal: ProposalAnswer, version: str) -> VersionAnswer:
    """Return the version of a proposal's text that has the id `version`. The proposal must have such a version."""
    return next(other for other in proposal.versions if other.version == version)


def build_adoption(proposal: ProposalAnswer, version: str, matter: str | None = None) -> "Adopt":
    """Return the change (effect) that adopts a version of a text in place of the current one.

    matter: the subject on which member councils let this council decide, if the text is about one. None keeps the
        subject with which the text was proposed or adopted.
    """
    from protocol.council.operations.kinds import Adopt
    from protocol.ids import parse_operation_id

    adopted = proposal.adopted
    replaces = None if adopted is None else parse_operation_id(adopted.version)
    # Another matter, or none, would bind other councils.
    old_matter = get_version(proposal, version).matter or (adopted.matter if adopted is not None else None)
    new_matter = (old_matter or "") if matter is None else matter
    return Adopt(parse_operation_id(proposal.proposal), parse_operation_id(version), replaces, new_matter)


def file_name(path: str) -> str:
    """Return the name to record for an attached file: `plan.pdf` for `docs/plan.pdf`. Empty for standard input."""
    return "" if path == "-" else " ".join(Path(path).name.split())


def sign_file_names(signer: Signer, on: str, paths: Sequence[str]) -> None:
    """Record the names of the files that were just attached to an operation, in a further signed operation.

    on: the id of the operation with the attachments.
    paths: the paths of the attached files, in order.
    """
    names = [file_name(path) for path in paths]
    if any(names):
        signer.sign("talk.names", on=on, names="\n".join(names))
