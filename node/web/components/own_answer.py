"""Where the reader stands on the version that a proposal's page shows, and what their buttons would sign."""

from collections.abc import Iterable
from typing import Literal, NamedTuple

from node.api.messages.objections import list_objections
from node.api.queries.alternatives import Wording, list_bases
from node.api.queries.proposal_status import ProposalStatuses
from node.web.components.text_comparisons import Compared, Differences, build_differences, compare_in_full
from node.web.visits import Visit
from protocol.council.discussion.proposals import Proposal, Version
from protocol.ids import format_operation_id


class OwnAnswer(NamedTuple):
    """The reader's answer to an open wording.

    signs: the ids of the versions to which the reader would agree, which all have this wording, separated by spaces.
    given: the ids of those of them to which the reader agrees.
    instead: the ids of the earlier texts to which the reader agrees. Agreeing withdraws that.
    since: how the reader reacted to the earlier text with which `differences` compares this one.
    earlier: the address of that text.
    """

    state: Literal["asked", "agrees", "objects"]
    signs: str
    given: str
    instead: str
    since: Literal["agreed", "commented"] | None
    earlier: str
    differences: Differences | None


async def build_own_answer(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version, wording: Wording
) -> OwnAnswer:
    """Return the reader's answer to `wording`, of which the page shows the version `shown`."""
    council, support = visit.council, statuses.arrange(proposal).support
    given = [id for id in wording.ids if id in support and visit.me in support[id].yes]
    state: Literal["asked", "agrees", "objects"] = "asked"
    if given and not (wording.best is not None and wording.best.idle):
        state = "asked" if visit.me in wording.split and council.charter.behaviour.decisions_in_sequence else "agrees"
    elif visit.me in list_objections(visit.service, council, wording.ids):
        state = "objects"
    supported = [id for id in wording.ids if id in support and support[id].yes]
    signs = list(dict.fromkeys([shown.id, *supported]))
    if (
        not council.charter.behaviour.decisions_in_sequence
    ):  # An agreement replaces the one to another version, so only one can be signed.
        signs = [max(supported, key=lambda id: len(support[id].yes), default=shown.id)]
    replaced = list_replaced(visit, statuses, proposal, shown, wording)
    before, since = (
        (None, None)
        if given or state != "asked"
        else _find_earlier_reaction(visit, statuses, proposal, shown, replaced)
    )
    differences = None
    if before is not None:
        comparison = await compare_in_full(visit, Compared(before.id, before.id, shown.id))
        differences = build_differences(visit, proposal, before, shown, comparison) if comparison.is_known else None
    return OwnAnswer(
        state,
        format_ids(signs),
        format_ids(given),
        format_ids(version.id for version in replaced),
        since if differences is not None else None,
        "" if before is None else visit.get_version_path(before.id),
        differences,
    )


def list_replaced(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version, wording: Wording
) -> list[Version]:
    """List the versions to which the reader agrees, and which their author has replaced with `shown`, the latest first."""
    versions = statuses.arrange(proposal)
    earlier = [one.version for one in versions.earlier] if wording is versions.text else []
    earlier += [version for version in list_bases(proposal, shown) if version.author == shown.author]
    agreed = {
        version.id: version
        for version in earlier
        if version.id in versions.support and visit.me in versions.support[version.id].yes
    }
    keeps = {*wording.ids, versions.current.version.id}
    return sorted((one for one in agreed.values() if one.id not in keeps), key=lambda version: -version.depth)


def _find_earlier_reaction(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version, replaced: list[Version]
) -> tuple[Version | None, Literal["agreed", "commented"] | None]:
    """Return the earlier text to which the reader agreed, or else on which they last commented."""
    talk, versions = visit.council.talk, statuses.arrange(proposal)
    if replaced:
        return replaced[0], "agreed"
    if shown is not versions.current.version or shown.author == visit.me:
        return None, None
    for version in (shown, *list_bases(proposal, shown)):
        if version.id in versions.support and visit.me in versions.support[version.id].yes:
            return (None, None) if version is shown else (version, "agreed")
        if any(talk.remarks[id].author == visit.me for id in talk.thread.get(version.id, ())):
            return (None, None) if version is shown else (version, "commented")
    return None, None


def format_ids(ids: Iterable[bytes]) -> str:
    """Return ids as the value of a form's attribute."""
    return " ".join(map(format_operation_id, ids))
