"""Where the reader stands on the version that a page shows, and what their buttons would sign."""

from collections.abc import Iterable
from typing import Literal, NamedTuple

from folkmoot.views.messages.discussion.current_text import find_base_version
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.queries.ballots.text_votes import find_overruling_warning
from folkmoot.views.queries.discussion.alternatives import Wording, list_replaced_versions
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, find_proposed_matter
from folkmoot.views.schemas import StandingAnswer
from folkmoot.web.components.pending_items import describe_silent_members
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class ShownText(NamedTuple):
    """The ids of a version on a page, and of the one that was adopted then.
    The page sends them in the header `reads`.
    """

    version: str
    holds: str

    def __str__(self) -> str:
        return f"{self.version}:{self.holds}"


class OwnAnswer(NamedTuple):
    """The reader's answer to an open wording.

    signs: the ids of the versions to which the reader would agree, which all have this wording, separated by spaces.
    given: the ids of those of them to which the reader agrees.
    instead: the ids of the earlier texts to which the reader agrees. Agreeing withdraws that.
    holds: the id of the adopted version, empty if there is none.
    is_again: whether the reader agreed to what this version replaces.
    decides: whether one more agreement is enough.
    warnings: what the reader has to know before agreeing.
    needs_councils: whether the member councils are asked once it is adopted.
    """

    state: Literal["asked", "agrees", "objects"]
    version: str
    signs: str
    given: str
    instead: str
    holds: str
    matter: str | None
    standing: StandingAnswer
    is_again: bool
    decides: bool
    warnings: list[str]
    needs_councils: bool


def build_own_answer(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version, wording: Wording
) -> OwnAnswer:
    """Return the reader's answer to `wording`, of which the page shows the version `shown`."""
    council = visit.council
    support = statuses.arrange(proposal).support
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
    replaced = list_replaced_versions(statuses.arrange(proposal), proposal, shown, wording, visit.me)
    standing = statuses.build_standing(proposal, wording)
    language = get_reader(visit).language
    warnings = list[str]()
    decides = not (standing.forming or standing.lacking_classes) and len(standing.agree) + 1 >= standing.needed
    if given and not standing.idle:
        warnings.append(
            language.gettext("Someone proposed the same text. Agree again, so that your yes counts for both.")
        )
    is_first = wording is statuses.find_asked(proposal)
    unheard = describe_silent_members(visit, format_operation_id(proposal.id)) if is_first else None
    if (unheard or decides) and not council.head.refers:  # In a federation, the communes decide.
        warnings.append(unheard or language.gettext("If you agree, it is decided."))
    if overrules := find_overruling_warning(visit.service, council, shown.id):
        warnings.append(language.gettext(overrules))
    if statuses.list_endangered_ballots(proposal, wording):
        warnings.append(
            language.gettext(
                "We are voting on another version. If this one is decided first, that vote will have no effect."
            )
        )
    carried = statuses.find_carried(proposal, shown.id)
    # A merge that no one has signed inherits the subject of the text that it is based on.
    source = find_base_version(council, proposal) if carried and not carried.wording else shown
    matter: str | None = find_proposed_matter(council, proposal, source.id)
    if not matter:
        matter = "" if council.head.seats else None
    is_again = not given and bool(replaced or (carried and visit.me in carried.supporters))
    return OwnAnswer(
        state,
        format_operation_id(shown.id),
        format_ids(signs),
        format_ids(given),
        format_ids(version.id for version in replaced),
        get_shown_text(visit, proposal, shown).holds,
        matter,
        standing,
        is_again,
        decides,
        warnings,
        council.head.refers,
    )


def get_shown_text(visit: Visit, proposal: Proposal, version: Version) -> ShownText:
    """Return what a page shows that is opened now at `version`."""
    adopted = visit.council.head.adopted.get(proposal.id)
    return ShownText(format_operation_id(version.id), "" if adopted is None else format_operation_id(adopted.version))


def find_shown_text(visit: Visit, proposal: Proposal) -> ShownText | None:
    """Return what an open page that updates itself has shown of a proposal so far. None for any other request."""
    for entry in visit.browser.headers.get("reads", "").split():
        id, has_holds, holds = entry.partition(":")
        if (version := proposal.versions.get(parse_operation_id(id))) is not None:
            return ShownText(id, holds) if has_holds else get_shown_text(visit, proposal, version)
    return None


def describe_amendment(visit: Visit, name: str, changes: int) -> str:
    """Say who proposes how many changes. changes: 0 if that is not known."""
    language = get_reader(visit).language
    if not changes:
        return language.gettext("%(name)s proposes a change", name=name)
    return language.ngettext(
        "%(name)s proposes %(number)s change",
        "%(name)s proposes %(number)s changes",
        changes,
        name=name,
        number=language.number(changes),
    )


def format_ids(ids: Iterable[bytes]) -> str:
    """Return ids as the value of a form's attribute."""
    return " ".join(map(format_operation_id, ids))
