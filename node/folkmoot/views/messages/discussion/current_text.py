"""Which version of a proposal is its text. Every page, command and message asks `find_current_text`.

The answer follows from signed facts alone: it reads no clock, and no member but the proposer can change it without a
decision.
"""

from typing import Literal, NamedTuple

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version


class CurrentText(NamedTuple):
    """The version that is the text of a proposal, and the reason for it."""

    version: Version
    why: Literal["decided", "proposed", "erased"]


def find_current_text(council: Council, proposal: Proposal) -> CurrentText:
    """Return the text of a proposal.

    It is the version in force, else the adopted one that waits for endorsement, else the proposer's last one that is
    not erased. If there is none, it is the first version.
    """
    decided = council.head.in_force(proposal.id) or council.head.adopted.get(proposal.id)
    if decided is not None:
        return CurrentText(proposal.versions[decided.version], "decided")
    own = [
        version
        for version in proposal.versions.values()
        if version.author == proposal.author and not is_version_erased(council, version.id)
    ]
    if not own:
        return CurrentText(proposal.versions[proposal.id], "erased")
    return CurrentText(max(own, key=lambda version: (version.depth, version.id)), "proposed")


def find_base_version(council: Council, proposal: Proposal) -> Version:
    """Return the version on which a change to a proposal has to be based.

    It is the text, unless a later version waits for endorsement or was returned: a change to the text would undo that.
    """
    adopted = council.head.adopted.get(proposal.id)
    return find_current_text(council, proposal).version if adopted is None else proposal.versions[adopted.version]


def is_version_erased(council: Council, version: bytes) -> bool:
    """Return whether any attachment of a version was erased, even only its note. It can then no longer be adopted."""
    return bool(version in council.discussion.erasures or council.head.erased) and bool(council.erased(version))


def list_latest_versions(council: Council, proposal: Proposal) -> list[Version]:
    """Return the versions of a proposal that no other version replaces, whoever wrote them.

    They are not its text. This only serves the key `latest`, by which scripts learn that they have to name a version.
    Erased versions are ignored, unless nothing else is left.
    """
    latest = proposal.latest()
    versions = proposal.versions
    if len(versions) == 1 or not (council.discussion.erasures or council.head.erased):
        return latest
    adopted = council.head.adopted.get(proposal.id)
    kept = {None if adopted is None else adopted.version}
    kept |= {id for id, version in versions.items() if version.body.text not in council.erased(id)}
    if all(version.id in kept for version in latest):
        return latest
    replaced = set[bytes]()
    for id in versions.keys() & kept:
        earlier = versions[id].replaces
        while earlier in versions and earlier not in replaced:
            replaced.add(earlier)
            earlier = versions[earlier].replaces
    return [version for version in proposal.ordered() if version.id in kept - replaced] or latest
