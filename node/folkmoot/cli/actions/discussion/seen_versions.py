"""Remember which versions of a proposal `moot show` has printed for a person, so that a script signs no other.

There is one small file for each person and proposal, so commands that run at the same time lose nothing.
"""

from pathlib import Path

import msgspec

from folkmoot.cli.actions.discussion.proposals import find_latest_version
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.views.schemas import ProposalAnswer


class SeenVersions(msgspec.Struct, frozen=True):
    """The state of a proposal when it was last printed for a person.

    latest: the last version by anyone at that time. None if there were several.
    """

    versions: list[str]
    latest: str | None


def record_seen_versions(caller: CommandContext, proposal: ProposalAnswer) -> None:
    """Replace the reader's record of a proposal. Do nothing if it is not clear who is reading."""
    if is_dry_run() or (caller.name is None and len(caller.keystore().names()) != 1):
        return
    try:
        path = _get_path(caller, proposal)
    except Refused as refused:
        if refused.rule != "key-unknown":
            raise
        return  # Reading needs no key, and a person without one signs nothing.
    latest = find_latest_version(proposal)
    # A version that could be signed counts as seen only once its text has arrived.
    seen_ids = [one.version for one in proposal.versions if one.text is not None or one.erased or not one.latest]
    seen = SeenVersions(seen_ids, None if latest is None else latest.version)
    if seen != load_seen_versions(caller, proposal):
        try:
            private_files.write(path, msgspec.json.encode(seen))
        except Refused as refused:
            print_notes(f"moot: Could not note which text you have read: {refused.message}")


def load_seen_versions(caller: CommandContext, proposal: ProposalAnswer) -> SeenVersions | None:
    """Return the user's record of a proposal, or None if there is none. A damaged record has no versions."""
    try:
        return msgspec.json.decode(_get_path(caller, proposal).read_bytes(), type=SeenVersions)
    except (FileNotFoundError, NotADirectoryError):
        return None
    except (OSError, msgspec.DecodeError, UnicodeDecodeError):
        return SeenVersions([], None)


def _get_path(caller: CommandContext, proposal: ProposalAnswer) -> Path:
    person = caller.keystore().person(caller.person()).person.removeprefix("did:key:")
    return caller.config().shown_dir / person / f"{proposal.proposal}.json"  # The id also determines the council.
