"""*How we decide*: a council's charter as a text, and its history. Members also read those of their federation."""

from functools import partial
from typing import NamedTuple

from litestar import Response, get
from litestar.params import FromPath, FromQuery
from litestar.response import Redirect

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.views.messages.federation.majorities import count_majorities, list_voting_communes
from folkmoot.views.messages.motions.charter_history import Revision, list_revisions
from folkmoot.views.messages.motions.charter_notes import get_name
from folkmoot.views.messages.motions.charter_sentences import SECTIONS, word_changes
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.councils_above import list_paths
from folkmoot.web.components.motions.rule_rows import build_sections, describe_own_upgrade, view_changes
from folkmoot.web.delegate_roles import find_represented_council, list_parent_visits
from folkmoot.web.effect_views import EffectView
from folkmoot.web.pages.rule_form import LINKED_CHANGES, render_linked_change
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class _Step(NamedTuple):
    """A change in the history. Times are in ms, and `until` is None while any of its rules is in force.

    page: that of its motion or ballot, if the reader can open it.
    agreed: how many of the `voters` signed its motion, or 0 if it was decided in another way.
    """

    since: int
    until: int | None
    mover: str
    page: str
    agreed: int
    voters: int
    changes: EffectView


@get("/c/{council:str}/rules", sync_to_thread=False)
def show_rules(visit: VisitDependency, section: FromQuery[str] = "") -> Response[str]:
    """Show the council's main rules. section: instead a key of `SECTIONS`, `all`, `history`, or the `first` rules."""
    if not LINKED_CHANGES.isdisjoint(visit.browser.query_params):
        return render_linked_change(visit)
    return _render_rules(visit, visit.council, "rules", "all" if visit.is_for_download and not section else section)


@get("/c/{council:str}/federation/{parent:str}/rules", sync_to_thread=False)
def show_federation_rules(visit: VisitDependency, parent: FromPath[str], section: FromQuery[str] = "") -> Response[str]:
    """Show the rules of a parent in which this council has a seat. A delegate is led into it, where she can sign."""
    id = parse_operation_id(parent)
    page = f"federation/{format_operation_id(id)}"
    if inside := next((one for one in (visit, *list_parent_visits(visit)) if one.council.id == id), None):
        return Redirect(f"{inside.path}/rules")
    council = next((path[0] for path in list_paths(visit.service, visit.council) if path[0].id == id), None)
    if council is None:
        return Redirect(f"{visit.path}/{page}")
    return _render_rules(visit, council, f"{page}/rules", section if shares_debate(council) else "")


def _render_rules(visit: Visit, council: Council, page: str, section: str) -> Response[str]:
    names = PeopleNames(visit.service, council)
    charter = council.charter
    is_inside = council is visit.council
    language = names.language
    revisions = list_revisions(council)
    is_federation = bool(council.head.seats)
    name = names.council(council.id)
    reads_all = is_inside or shares_debate(council)
    heading = (
        language.gettext("How %(name)s decides", name=name) if is_federation else language.gettext("How we decide")
    )
    render = partial(render_page, visit, spot="us", heading=heading, address=f"{visit.path}/{page}")
    if section == "history":
        steps = [_build_step(visit, council, names, one) for one in reversed(revisions)]
        return render(
            "rule_history.html", steps=steps, founded=council.time_of(council.id), founder=names.person(council.id).name
        )
    sections = build_sections(visit, council, is_first=section == "first")
    section = section if section in (*sections, "all", "first") else ""
    main = {"communes", "agreeing"}
    if not is_federation:
        main |= {"votes", "delegates"} if charter.mandates or council.head.parents else {"votes"}
    shown = [key for key in sections if section in (key, "all", "first") or (not section and key in main)]
    home = find_represented_council(visit) if is_inside else visit
    return render(
        "charter.html",
        name=name,
        parent=None if is_inside else format_operation_id(council.id),
        section=section,
        titles={key: language.gettext(title) for key, title in SECTIONS.items()},
        shown={key: sections[key] for key in shown},
        others=[key for key in sections if key not in shown and reads_all],
        has_history=reads_all,
        changed=_get_time(council, revisions[-1].epoch) if revisions else None,
        majorities=None
        if section == "first"
        else count_majorities(charter, list_voting_communes(council, names), language),
        asks_about_all=charter.behaviour.delegates_only_propose,
        home_path=None if home is None else home.path,
        can_shrink=is_inside and council.head.forming and charter.behaviour.one_door,
        upgrade=describe_own_upgrade(visit) if is_inside else "",
    )


def _get_time(council: Council, epoch: int) -> int:
    return council.time_of(council.branch.links[epoch].operation)


def _build_step(visit: Visit, council: Council, names: PeopleNames, revision: Revision) -> _Step:
    epoch, entry = revision.decided
    language = names.language
    mover = None
    page = ""
    if motion := council.motions.get(entry.get("reason", b"")):
        mover = motion.membership
        page = f"m/{format_operation_id(motion.id)}"
    elif ballot := council.ballot_box.ballots.get(entry.get("ballot", b"")):
        mover = ballot.opener
        page = f"b/{format_operation_id(ballot.id)}"
    changes = word_changes(revision.before, revision.after, language, partial(get_name, names))
    for index, change in enumerate(changes):
        if (replaced := revision.replaced.get(change.rule)) is not None and replaced != revision.end:
            date = language.date(_get_time(council, replaced), visit.service.clock())
            changes[index] = change._replace(note=language.gettext("Changed again on %(date)s", date=date))
    return _Step(
        since=_get_time(council, revision.epoch),
        until=None if revision.end is None else _get_time(council, revision.end),
        mover="" if mover is None else names.person(mover).name,
        page=page if council is visit.council else "",
        agreed=len(entry.get("assents", ())),
        voters=sum(member.has_vote for member in council.branch.links[epoch - 1].members.values()),
        changes=view_changes([one._replace(section="") for one in changes], language),
    )


ROUTES = [show_federation_rules, show_rules]
