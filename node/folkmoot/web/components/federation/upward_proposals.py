"""The part of a proposal's page with which it is proposed to a parent council, and taken up there."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from folkmoot.engine.councils.representation import list_roles
from folkmoot.views.queries.federation.councils_above import find_item_above
from folkmoot.views.queries.federation.destinations import (
    HIGHEST,
    find_amended_council,
    find_next_council,
    is_highest,
    map_destinations,
    may_reach_higher,
)
from folkmoot.views.queries.federation.federation_questions import find_version_above, get_lasting_id
from folkmoot.views.queries.federation.foreign_debates import describe_changed_lines
from folkmoot.views.queries.federation.mandates import list_mandates
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.upward_outcomes import add_question_above
from folkmoot.views.queries.federation.upward_proposals import can_propose_up, list_upward_proposals
from folkmoot.views.queries.federation.upward_suggestions import map_amended_versions, read_reason, read_wording
from folkmoot.views.schemas.upward_proposals import LatestCopy, UpwardProposalAnswer
from folkmoot.web.components.federation.matters import MatterField, build_matter_field
from folkmoot.web.components.federation.question_rows import describe_stage
from folkmoot.web.components.motions.decision_rows import build_decision_row
from folkmoot.web.hooks import PastEvent
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class UpwardLine(NamedTuple):
    """A version that was proposed to a parent council.

    delegate: the name of our delegate there, if we have one.
    way: the ids of the councils through which the reader can take it as a delegate, the nearest first.
    question: the id of what became of it there, if members may read that.
    matters: the subjects to choose from, if `way` ends in the destination.
    stage: where that stands, in a few words.
    changes: for a suggestion, the lines on what it changes, if the reader may see the text above.
    reason: for a suggestion, the reason that goes up with it.
    """

    status: UpwardProposalAnswer
    delegate: str | None
    way: list[str]
    question: str | None
    matters: MatterField | None
    stage: str
    changes: Sequence[str] = ()
    reason: str | None = None


class UpwardSection(NamedTuple):
    """The requests about a proposal, and the parents (id -> name) to which the shown version can still be proposed."""

    lines: list[UpwardLine]
    parents: dict[str, str]


def map_parent_names(visit: Visit) -> dict[str, str]:
    """Return the names of the councils above this one by id, the nearest first."""
    names = map_destinations(visit.service, visit.council)
    if may_reach_higher(visit.service, visit.council):
        names[HIGHEST] = visit.names.language.gettext("the highest council")
    return {format_operation_id(id): name for id, name in names.items()}


def build_upward_section(visit: Visit, proposal: bytes, version: bytes) -> UpwardSection:
    """Build the section for the page that shows `version`."""
    texts = list_upward_proposals(visit.service, visit.council, proposal)
    asked = {id for one in texts if one.version == format_operation_id(version) for id in (one.parent, one.destination)}
    parents = map_parent_names(visit) if can_propose_up(visit.council, version) else {}
    if parents and (base := map_amended_versions(visit.service, visit.council).get(proposal)):
        # A later wording of a suggestion is for the same text, and must not go up as a text of its own.
        is_offered = bool(texts) and not asked
        parents = {format_operation_id(base): texts[0].destination_name} if is_offered else {}
    others = {id: name for id, name in parents.items() if id not in asked}
    return UpwardSection(
        [_build_line(visit, add_question_above(visit.service, visit.council, one)) for one in texts], others
    )


def list_suggestion_news(visit: Visit, since: int) -> Iterator[PastEvent]:
    """Yield the reader's suggestions that a council above has used in a version written after `since` (ms)."""
    service = visit.service
    home = visit.council
    for draft, base in map_amended_versions(service, home).items():
        above = (
            find_amended_council(service, home, base) if home.discussion.proposals[draft].author == visit.me else None
        )
        versions = {} if above is None else above.discussion.proposals[above.discussion.proposal_of[base]].versions
        if all(one.time <= since for one in versions.values()):
            continue
        for text in list_upward_proposals(service, home, draft):
            copy = add_question_above(service, home, text).last_copy
            if copy is not None and copy.used_in is not None:
                time = versions[parse_operation_id(copy.used_in)].time
                words = visit.names.language.gettext("Your suggestion was used in %(name)s.", name=copy.council_name)
                yield PastEvent(time, text.title or "", words, visit.get_page_path(draft))


def _build_line(visit: Visit, text: UpwardProposalAnswer) -> UpwardLine:
    service = visit.service
    council = visit.council
    mandates = (one for one in list_mandates(service, council) if one.state == "running" and not one.void)
    names = (who.name for one in mandates if one.parent == text.parent for who in one.delegates)
    way = [] if text.withdrawn_at or text.has_left else _list_way(visit, text)
    matters = (
        build_matter_field(service.councils[parse_operation_id(text.destination)]) if text.destination in way else None
    )
    if text.has_left:
        return UpwardLine(text, None, way, None, matters, _describe_past_outcome(visit, text))
    if text.amends is not None:
        base = parse_operation_id(text.amends)
        is_readable = find_item_above(service, council, base) is not None
        changes = _list_changes(visit, text, base) if is_readable or text.destination in way else []
        question = text.amends if is_readable else None
        stage = ""
        if text.last_copy is not None and text.last_copy.used_in is not None:
            question, stage = _find_question(visit, text.last_copy)
        reason = read_reason(service, council, parse_operation_id(text.version))
        return UpwardLine(text, next(names, None), way, question, None, stage, changes, reason)
    question, stage = _find_question(visit, text.last_copy)
    return UpwardLine(text, next(names, None), way, question, matters, stage)


def _list_changes(visit: Visit, text: UpwardProposalAnswer, base: bytes) -> list[str]:
    old_title, old = read_wording(visit.service, visit.service.councils[parse_operation_id(text.destination)], base)
    title, new = read_wording(visit.service, visit.council, parse_operation_id(text.version))
    if old is None or new is None:
        return []
    return list(describe_changed_lines(old, new, None if title == old_title else title, visit.names.language))


def _describe_past_outcome(visit: Visit, text: UpwardProposalAnswer) -> str:
    """Say what had come of a copy by the time that we left."""
    assert text.last_copy is not None
    if text.last_copy.withdrawn:
        return ""
    version = parse_operation_id(text.last_copy.version)
    outcomes = OutcomesAbove(visit.service, visit.council)
    destination = visit.service.councils.get(parse_operation_id(text.destination))
    votes = () if destination is None else destination.ballot_box.adopting.get(version, ())
    results = [outcomes.find_for_subject(version), *map(outcomes.find, votes)]
    latest = max(filter(None, results), key=lambda one: one.time, default=None)
    if latest is None:
        return visit.names.language.gettext("We no longer take part there, and know of no outcome")
    return build_decision_row(visit, latest).words.removesuffix(".")


def _find_question(visit: Visit, copy: LatestCopy | None) -> tuple[str | None, str]:
    """Return the id of a copy's page above and its stage, as far as members may read them."""
    if copy is None:
        return None, ""
    if copy.same_title is not None:
        result = OutcomesAbove(visit.service, visit.council).find(parse_operation_id(copy.same_title))
        return copy.same_title, "" if result is None else build_decision_row(visit, result).words.removesuffix(".")
    version = parse_operation_id(copy.used_in or copy.version)
    if not (copy.is_passing or copy.withdrawn) and (found := find_version_above(visit.service, visit.council, version)):
        return format_operation_id(get_lasting_id(found[1])), describe_stage(visit, *found)
    return (copy.version if find_item_above(visit.service, visit.council, version) else None), ""


def _list_way(visit: Visit, text: UpwardProposalAnswer) -> list[str]:
    service = visit.service
    way = [visit.council.id]
    destination = parse_operation_id(text.destination)
    for child, parent, _ in list_roles(service.councils, visit.council, visit.me, service.clock()):
        if destination == HIGHEST and is_highest(parent):
            continue  # There she agrees to the text, so she is asked again, with that council's name.
        if child.id == way[-1] and find_next_council(service, child, destination) == parent.id:
            way.append(parent.id)
    return [format_operation_id(id) for id in way[1:]]
