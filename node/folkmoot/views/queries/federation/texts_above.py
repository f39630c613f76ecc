"""List the texts of councils above that are in force in a council, including those from before it joined."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from folkmoot.engine.councils.history_index import list_endorsements_about
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, format_version_title
from folkmoot.views.queries.endings import is_ending
from folkmoot.views.queries.federation.councils_above import has_current_log, is_debate_readable, list_paths
from folkmoot.views.queries.federation.endorsement_subjects import find_epoch_in_force
from folkmoot.views.queries.federation.held_reports import list_held_reports
from folkmoot.views.queries.federation.matters import is_bound_by
from folkmoot.views.queries.federation.result_reports import MAX_NAME_LENGTH, MAX_TITLE_LENGTH, TextAbove
from folkmoot.views.schemas.news import DecidedAnswer, TextOutcome
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class BindingText(NamedTuple):
    """A text in force above. reported_by: the computer that says so; None if its council's log is here."""

    text: TextAbove
    reported_by: str | None = None

    def build_decision(self) -> DecidedAnswer:
        """Return the text as a decision, whose `id` is its version."""
        text = self.text
        return DecidedAnswer(
            sort="proposal",
            id=text.id,
            title=text.title,
            kind="in-force",
            words=text.title,
            time=text.time,
            epoch=None,
            agreed=None,
            brief=None,
            council=text.council,
            council_name=text.council_name,
            reported_by=self.reported_by,
            outcome=TextOutcome("holds", text.time),
        )


def list_texts_above(service: CouncilSource, home: Council, *, below: bool = False) -> list[BindingText]:
    """List the texts from above that bind `home`, and that its members may read, the newest first.

    below: list only those that the members of its member councils may read.
    """
    found = dict[str, BindingText]()
    reports = [one for one in list_held_reports(service, home) if not one.is_past]
    for path in list_paths(service, home):
        if not reports or has_current_log(service, path[-1].id):
            for text in _list_logged(service, (home, *path), below=below):
                found.setdefault(text.id, BindingText(text))
    for held in reports:
        for text in held.report.texts:
            is_readable = not below or (text.is_endorsed and home.head.refers)
            is_checkable = has_current_log(service, parse_operation_id(text.council))
            if is_readable and text.time <= service.clock() and not is_checkable:
                found.setdefault(text.id, BindingText(text, held.name_reporter(service)))
    return sorted(found.values(), key=lambda one: (-one.text.time, one.text.id))


def _list_logged(service: CouncilSource, way: Sequence[Council], *, below: bool) -> Iterator[TextAbove]:
    """Yield the texts of the last council on the way up from the reader's.

    Members may read them with its debate, or because such texts are put to all communes.
    """
    *_, child, top = way
    between = way[:-1] if below else way[1:-1]
    is_shared = is_debate_readable((*between, top))
    is_relayed = all(one.head.refers for one in between)
    for adoption in filter(None, map(top.head.in_force, top.head.adopted)):
        id = adoption.version
        is_endorsed = bool(list_endorsements_about(top, adoption.version))
        is_readable = is_shared or (is_endorsed and is_relayed)
        if not is_readable or not is_bound_by(child, top.id, adoption.matter) or is_ending(service, top, id):
            continue
        version = top.discussion.proposals[top.discussion.proposal_of[id]].versions[id]
        link = find_epoch_in_force(top, id) or top.branch.links[adoption.epoch]
        yield TextAbove(
            id=format_operation_id(id),
            title=format_version_title(service, top, id)[:MAX_TITLE_LENGTH],
            council=format_operation_id(top.id),
            council_name=collapse_spaces(top.charter.name)[:MAX_NAME_LENGTH],
            time=top.time_of(link.operation),
            text=attachment_text(service, top, id, version.body.text),
            is_endorsed=is_endorsed,
        )
