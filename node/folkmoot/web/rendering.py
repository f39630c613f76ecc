"""Render a page: a template in the frame that all pages share, in the reader's language."""

import sys
from collections import Counter
from collections.abc import Callable
from functools import cache, partial
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple, get_args

import jinja2
from litestar import Response
from markupsafe import Markup
from msgspec.structs import replace

from folkmoot.engine.home.hosted_room import HostNotice
from folkmoot.engine.home.start_record import RESTORE_FACT, read_backup_time
from folkmoot.formats.i18n.english import with_full_dates
from folkmoot.formats.i18n.languages import Language, get_language_name, list_languages, load_language
from folkmoot.formats.parsing.dates import next_day_start
from folkmoot.formats.texts.invisible import reveal_invisible
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.support.hook_registry import feature_files
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.own_files import list_own_files, read_own_text
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.assembly_rules import describe_share_majority
from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.ballots.ballot_outcomes import describe_turnout
from folkmoot.views.messages.discussion.mentions import MentionFinder, has_mention_sign
from folkmoot.views.messages.federation import head_counts, post_holders
from folkmoot.views.messages.federation.majorities import are_federations, describe_blockers
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.messages.motions.vote_shares import describe_both_shares
from folkmoot.views.messages.period_report import describe_copy_date
from folkmoot.views.messages.reader_context import Reader, button_label, capitalize
from folkmoot.views.messages.readers import describe_other_readers
from folkmoot.views.messages.tellers.key_checks import check_motion_keys
from folkmoot.views.queries.ballots.short_notice import find_safe_deadline
from folkmoot.views.queries.cache import share_among_visitors
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.members.margin import find_margin
from folkmoot.views.queries.members.revocations import count_revocations
from folkmoot.views.queries.readers import find_readers
from folkmoot.web import hooks
from folkmoot.web.auth.due_removals import find_due_removals
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.delegate_roles import find_represented_council, list_parent_visits
from folkmoot.web.effect_views import EffectView, view_decision, view_effect
from folkmoot.web.federation_terms import is_yes_an_answer, view_answered_relay, view_candidacy
from folkmoot.web.formatted_text import find_direction, list_headings, render_marked
from folkmoot.web.hooks import Link, LinkPlace, PartPlace
from folkmoot.web.log_copies import is_copied
from folkmoot.web.name_forms import build_founder_box, build_name_form, list_name_questions
from folkmoot.web.notifications.alert_choices import AlertChoices
from folkmoot.web.page_marks import reveal_page_marks
from folkmoot.web.page_texts import Page, PageTexts, mark_mentions
from folkmoot.web.replaced_server import find_replacement_notice
from folkmoot.web.rescue_exchange import name_delivery
from folkmoot.web.seen_terms import format_seen
from folkmoot.web.server.input_lock import INPUT_LOCK
from folkmoot.web.server.template_cache import TemplateCache
from folkmoot.web.static_files import get_script_name, get_static_path
from folkmoot.web.stays_on import find_stays_on_question
from folkmoot.web.text_allowance import TextAllowance
from folkmoot.web.visits import Hall, Visit
from folkmoot.web.voters_offer import find_voters_offer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.tiers_notice import compute_shortest_vote
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id

_TEMPLATES: Final = Path(__file__).parent / "templates"
_TEMPLATE_SOURCES: Final = {
    f"answers/{path.name}" if path.parent == _TEMPLATES / "answers" else path.name: (read_own_text(path), str(path))
    for path in (*list_own_files(_TEMPLATES, "**/*.html"), *feature_files("*.html"))
}
"""All templates. They are requested by file name alone, except the forms in `answers/`."""
_UNCACHED_TEMPLATES: Final = {"invitations.html", "paper_voters.html", "paper_ballots.html", "mentions.html"}
"""Pages with which a reader could sign in or act for others, and lists that only scripts read.

Browsers do not store them for when the web server is offline (`static/pages/worker.js`).
"""
_PUBLIC_FRAME: Final[dict[str, Any]] = {
    "path": None,
    "council": None,
    "places": [],
    "me": None,
    "spot": None,
    "speaks_for": None,
    "speaks_in": [],
    "guest_path": None,
    "alerts": None,
    "get_mentions": lambda: MentionFinder({}),
}
"""The values of the template variables that all pages need, for pages that belong to no council."""
NavigationTab = Literal["now", "proposals", "new", "decided", "us"]
"""The items in the menu of every council: its four sections, and the button "New" in their middle."""


def _list_links(visit: Visit, place: LinkPlace) -> list[Link]:
    """Return the features' links for a place on a page. Templates call this as `feature_links`."""
    assert place in get_args(LinkPlace), place
    return hooks.list_links.collect(visit.service.faults, visit, place)


def _list_parts(place: PartPlace) -> list[str]:
    """Return the names of the features' templates for a place on a page. Templates call this as `feature_parts`."""
    assert place in get_args(PartPlace), place
    return [parts[place] for parts in hooks.page_parts.values if place in parts]


def get_reader(visit: Visit) -> Reader:
    """Return the `Reader` that `folkmoot.views.messages` needs to word texts: the time, the member and the language."""
    return Reader(visit.hall.local.clock(), format_operation_id(visit.me), visit.hall.get_language(visit.browser))


class _CouncilLink(NamedTuple):
    """An entry in the list at the top of the page with which readers switch between their councils.

    since: when the council was founded (ms), to tell it from another with the same name. None if its name is unique.
    """

    path: str
    name: str
    since: int | None


def _list_council_links(visit: Visit) -> list[_CouncilLink]:
    """List all councils in which this browser acts for someone, including this one. Empty if there is no other."""
    councils = [council for council, _ in visit.hall.list_device_memberships(visit.device)]
    if len(councils) < 2 or visit.is_for_download:
        return []
    names = Counter(_format_council_name(council) for council in councils)
    return [
        _CouncilLink(
            _get_council_path(council),
            _format_council_name(council),
            None if names[_format_council_name(council)] == 1 else _find_founding_time(visit, council),
        )
        for council in councils
    ]


def _get_council_path(council: Council) -> str:
    return f"/c/{format_operation_id(council.id)}"


def _format_council_name(council: Council) -> str:
    return collapse_spaces(council.charter.name)


def _find_founding_time(visit: Visit, council: Council) -> int | None:
    envelope = visit.service.find_envelope(council.id, council.id)
    return None if envelope is None else envelope.operation.time


class _RepresentedCouncil(NamedTuple):
    """The council that a delegate represents in a parent council, and the keys with which the delegate signs there.

    path: the path of the represented council's pages.
    child: its id.
    person, device: the delegate's public keys, as `did:key`.
    """

    path: str
    name: str
    child: str
    person: str
    device: str


def _build_represented_council(visit: Visit, child_visit: Visit) -> _RepresentedCouncil:
    person, device = visit.council.head.seats[visit.me].mandates[visit.council.id].delegates[0]
    child = format_operation_id(child_visit.council.id)
    return _RepresentedCouncil(
        child_visit.path,
        _format_council_name(child_visit.council),
        child,
        format_did_key(person),
        format_did_key(device),
    )


def _build_parent_links(visit: Visit, spot: NavigationTab | None) -> dict[str, Any]:
    """Return the template variables for the links between a delegate's own council and its parent councils.

    On a parent council's pages, `speaks_for` is the council that the reader represents. On the home page of the
    reader's own council, `speaks_in` has `(path, name)` for each parent council in which they are a delegate.

    spot: the section that is marked in the menu, "now" for the home page.
    """
    child_visit = find_represented_council(visit)
    return {
        "speaks_for": None if child_visit is None else _build_represented_council(visit, child_visit),
        "speaks_in": [(parent.path, _format_council_name(parent.council)) for parent in list_parent_visits(visit)]
        if spot == "now" and child_visit is None
        else [],
    }


def build_reader_values(hall: Hall, browser: BrowserRequest, council: Council) -> dict[str, Any]:
    """Return the template variables that say who can read a council.

    `other_readers` names everyone besides the members. `outsiders_too` continues a hint such as "All members can read
    this.", and is empty unless the charter lets others read.
    """
    readers = find_readers(hall.service, council, hall.local.config, hall.room)
    language = hall.get_language(browser)
    outsiders = language.gettext("People who are not members can read it too.")
    return {
        "readers": readers,
        "guests_read": readers.is_public,
        "other_readers": describe_other_readers(readers, language),
        "outsiders_too": "" if readers.visibility == "members" else f" {outsiders}",
    }


def _name_recent_restore(visit: Visit) -> str:
    """Return the times of the backup and of its restore, or "" if there was none in the last week.

    Phones resend what was lost once for each name, and the same backup may be restored again.
    """
    fact = visit.service.load_fact(RESTORE_FACT) or b""
    return fact.decode() if read_backup_time(fact, visit.hall.local.clock()) else ""


def _build_part_values(visit: Visit) -> dict[str, Any]:
    """Return the template variables that a page shares with its previews."""
    return {
        "path": visit.path,
        "voter_count": count_voters(visit.council),
        "get_mentions": lambda: visit.mentions,
        "check_motion_keys": lambda id: check_motion_keys(visit.service, visit.council, parse_operation_id(id)),
        "motion_terms": lambda id: _render_rows(visit, view_decision(visit, id)),
        "format_seen": partial(format_seen, visit.council),
    }


def render_preview(public: Visit, template: str, **values: Any) -> Page:
    """Render the parts of a page that make up a preview (`previews.py`). The template is not told who reads it."""
    return _render(public.hall, public.browser, template, 200, {**_build_part_values(public), **values})


def render_page(visit: Visit, template: str, spot: NavigationTab | None = None, **values: Any) -> Page:
    """Render `template` as a council's page for a signed-in member, inside the shared frame with the menu.

    spot: the section that is marked in the menu.
    values: the values for the template.
    """
    me = visit.names.person(visit.me)
    reader = visit.council.head.members[visit.me]
    frame = {
        **_build_part_values(visit),
        "preview_name": "",
        "moment": visit.moment,
        "shut_out": count_revocations(visit.council),
        "has_removals": find_due_removals(visit) is not None,
        "restored": _name_recent_restore(visit),
        "council": _format_council_name(visit.council),
        "chooses": visit.council.charter.chooses,
        "delivery": name_delivery(visit.hall, visit.council),
        "replaced": find_replacement_notice(visit.service, visit.council),
        "is_copied": is_copied(visit.council) and not visit.is_for_download,
        **build_reader_values(visit.hall, visit.browser, visit.council),
        "member_classes": visit.council.charter.ballots.classes,
        "sits": reader.seat is not None,
        "has_no_shares": not (reader.seat or reader.has_vote),
        "places": _list_council_links(visit),
        # Show the reader's own name without the suffix that distinguishes people with the same name.
        "me": replace(me, name=me.own_name or me.name),
        "people": len(visit.council.head.members),
        "shares_note": describe_share_majority(visit.council, visit.hall.get_language(visit.browser)),
        "newcomer": visit.is_newcomer,
        "spot": spot,
        "alerts": None if visit.is_for_download else AlertChoices(visit),
        # A button is shown only if the reader may do what it does (node/folkmoot/views/pending/feature.py).
        "offers": lambda action, id: action in visit.get_actions(id).allowed,
        "takes_back": lambda action, id: action in visit.get_actions(id).undoable,
        "both_shares": lambda matter: describe_both_shares(visit.council.charter, matter, visit.names.language),
        "effect_terms": lambda effect: _render_rows(visit, view_effect(visit, effect)),
        "build_founder_box": partial(build_founder_box, visit),
        "build_name_form": partial(build_name_form, visit),
        "list_name_questions": partial(list_name_questions, visit),
        "proposed_terms": lambda parent, **terms: _render_rows(visit, view_candidacy(visit, parent, **terms)),
        "is_yes_an_answer": partial(is_yes_an_answer, visit),
        "view_answered_relay": partial(view_answered_relay, visit),
        "view_decision": partial(view_decision, visit),
        "view_effect": partial(view_effect, visit),
        "find_stays_on_question": partial(find_stays_on_question, visit),
        "find_voters_offer": partial(find_voters_offer, visit),
        "is_gate_away": lambda: visit.hall.local.gate_client is not None and visit.hall.local.gate_client.is_cut_off,
        "find_margin": lambda: share_among_visitors(
            visit.service, find_margin, partial(find_margin, visit.council, visit.service.clock())
        ),
        "find_safe_deadline": lambda: find_safe_deadline(
            visit.hall.local, visit.council, compute_shortest_vote(visit.council)
        ),
        "decision_sections": lambda id: hooks.list_decision_sections.collect(
            visit.service.faults, visit, parse_operation_id(id)
        ),
        "feature_links": partial(_list_links, visit),
        **_build_parent_links(visit, spot),
    }
    response = _render(visit.hall, visit.browser, template, 200, {**frame, **values})
    if visit.is_navigation and visit.browser.url.path != visit.path:
        response.cookies.append(visit.hall.cookies.build_opened_cookie(visit.browser, visit.browser.url.path))
    if visit.is_navigation or visit.shown_discussions:
        _save_read_marks(visit, response)
    if visit.seen_texts != visit.hall.cookies.list_seen_texts(visit.browser):
        response.cookies.append(visit.hall.cookies.build_seen_texts_cookie(visit.seen_texts))
    if template not in _UNCACHED_TEMPLATES and visit.hall.can_store_pages(visit.browser):
        response.headers["whose"] = visit.device.hex()
        # Phones compare this in order to detect stored pages from before a decision (static/pages/worker.js).
        response.headers["decisions"] = f"{len(visit.council.branch.links)}.{visit.council.ballot_box.results}"
        if not visit.is_for_download and visit.hall.storage.reload_turns.is_crowded:
            response.headers["crowded"] = "true"
    return response


def _render_rows(visit: Visit, view: EffectView | None) -> Markup:
    """Render the rows of an effect, for a form that signs it."""
    macros: Any = _build_environment(visit.hall.get_language(visit.browser)).get_template("effect.html").module
    return Markup(macros.rows(view))


def _save_read_marks(visit: Visit, response: Response[str]) -> None:
    """Set the cookie that says how far each discussion was read, if this page shows one or is the browser's first."""
    marks = visit.read_marks
    for key in visit.shown_discussions:
        marks = marks.mark_read(key, visit.position, visit.hall.local.clock())
    if marks != visit.hall.cookies.get_read_marks(visit.browser):
        response.cookies.append(visit.hall.cookies.build_read_marks_cookie(marks))


def render_public_page(hall: Hall, browser: BrowserRequest, template: str, status: int = 200, **values: Any) -> Page:
    """Render a page that anyone can open, and that belongs to no council.

    values: the values for the template.
    """
    return _render(hall, browser, template, status, {**_PUBLIC_FRAME, **values})


def render_guest_page(hall: Hall, browser: BrowserRequest, council: Council, template: str, **values: Any) -> Page:
    """Render a page of a public council for someone who is not a member.

    values: the values for the template.
    """
    frame = {**_PUBLIC_FRAME, "council": _format_council_name(council), "guest_path": _get_council_path(council)}
    frame |= build_reader_values(hall, browser, council)
    return _render(hall, browser, template, 200, {**frame, **values})


def render_host_page(language: Language, host: HostNotice, template: str, **values: Any) -> str:
    """Render one of a hosting server's own pages, such as its start page or legal notice.

    host: who runs the server.
    values: the values for the template.
    """
    frame = {"language": language, "hosted_by": host, "origin": "", "halls": ("", ""), "at_home": None, "moved": ""}
    html = _build_environment(language).get_template(template).render(**frame, languages=[], **_PUBLIC_FRAME, **values)
    return reveal_page_marks(html, language.direction)


def _render(hall: Hall, request: BrowserRequest, template: str, status: int, values: dict[str, Any]) -> Page:
    language = hall.get_language(request)
    now = hall.local.clock()
    origins = (hall.address.origin, hall.public_address.origin)
    texts = PageTexts(language, origins, None if request.scope["state"].get("download") else TextAllowance())
    common = {
        "language": language,
        "on_paper": with_full_dates(language),
        "copy_date": describe_copy_date(now, language) if language.has_full_dates else "",
        "now": now,
        "night": next_day_start(now, language.zone) - now,
        "until": lambda time_ms: language.until(time_ms, now),
        "until_end": lambda ballot: describe_until(ballot, language, now),
        "day": lambda time_ms: language.day(time_ms, now),
        "button": lambda action: button_label(action, language),
        "help": hall.local.config.settings.hall_help,
        "origin": hall.public_address.origin,
        "at_home": hall.sign_in_links.origin,
        "nine": hall.invitation_codes.length == 9,
        "moved": hall.public_address.origin if hall.address.secure and hall.address != hall.public_address else "",
        "former": hall.sign_in_links.former_url if hall.address.secure and hall.address == hall.public_address else "",
        "halls": origins,
        "page_texts": texts,
        "hosted_by": None if hall.room is None else hall.room.host,
        "languages": list_languages(),
        "called": get_language_name,
        "faults": hall.service.faults,
    }
    return Page(_build_environment(language).get_template(template).render(**common, **values), texts, status)


@jinja2.pass_context
def _render_text(
    context: jinja2.runtime.Context,
    text: str | None,
    at: str | None = None,
    most: int = MAX_TEXT_LENGTH,
    mentions: bool = False,
    mark: Callable[[str], str] | None = None,
) -> Markup:
    """Show a text that a member wrote as safe HTML. See `PageTexts.add_text`.

    mentions: whether to mark members' names, in place of calling `mark`.
    """
    if not text or text.isspace():
        return Markup()
    if mentions and has_mention_sign(text):
        mark = partial(mark_mentions, mentions=context["get_mentions"]())
    texts: PageTexts = context["page_texts"]
    return texts.add_text(text, at, most, mark)


@jinja2.pass_context
def _mark_mentions(context: jinja2.runtime.Context, html: Markup) -> Markup:
    """Mark the mentions in a short excerpt. For a whole text, `said` does that."""
    return Markup(mark_mentions(html, context["get_mentions"]())) if has_mention_sign(html) else html


@jinja2.pass_context
def _render_document(context: jinja2.runtime.Context, text: str | None, anchors: bool) -> Markup:
    texts: PageTexts = context["page_texts"]
    return texts.add_document(text, anchors=anchors) if text else Markup()


@jinja2.pass_context
def _render_paragraphs(context: jinja2.runtime.Context, text: str | None) -> list[Markup]:
    texts: PageTexts = context["page_texts"]
    return texts.add_paragraphs(text or "")


@jinja2.pass_context
def _render_part(context: jinja2.runtime.Context, template: str, **values: Any) -> Markup:
    """Render a part of the page with the page's own variables and with `values`. Leave it out if it fails."""
    faults: FaultCounter = context["faults"]
    html = ""
    with faults.isolate("features", template):
        html = context.environment.get_template(template).render({**context.get_all(), **values})
    return Markup(html)


@cache
def _build_environment(language: Language) -> jinja2.Environment:
    """Return the environment with the templates in one language. Every text in them is translated with gettext."""
    environment = jinja2.Environment(
        loader=jinja2.FunctionLoader(
            lambda name: (*_TEMPLATE_SOURCES[name], None) if name in _TEMPLATE_SOURCES else None
        ),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        extensions=["jinja2.ext.i18n"],
        bytecode_cache=TemplateCache(_TEMPLATES, Path(__file__)),
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.policies["ext.i18n.trimmed"] = True
    environment.newstyle_gettext = True  # type: ignore[attr-defined]  # the i18n extension adds this attribute

    def gettext(message: str, /, **values: Any) -> Markup:
        return Markup(
            language.mark_direction(
                Markup(language.adapt_to_values(language.gettext(message), values)) % language.isolate_values(values)
            )
        )

    def ngettext(singular: str, plural: str, number: int, /, **values: Any) -> Markup:
        text = language.adapt_to_values(language.ngettext(singular, plural, number), values)
        return Markup(language.mark_direction(Markup(text) % language.isolate_values({"num": number, **values})))

    environment.filters |= {
        "said": _render_text,
        "mentions": _mark_mentions,
        "document": _render_document,
        "against": parse_objection,
        "paragraphs": _render_paragraphs,
        "marked": partial(render_marked, labels=(language.gettext("removed:"), language.gettext("added:"))),
        "headings": list_headings,
        "direction": find_direction,
        "revealed": reveal_invisible,
        "begun": partial(capitalize, language=language),
    }
    environment.globals |= {
        "static": get_static_path(),
        "input_lock": Markup(INPUT_LOCK),
        "script_name": get_script_name,
        "feature_parts": _list_parts,
        "are_federations": are_federations,
        "describe_blockers": partial(describe_blockers, language=language),
        "describe_heads": partial(head_counts.describe_heads, language=language),
        "describe_head_councils": partial(head_counts.describe_councils, language=language),
        "describe_head_row": partial(head_counts.describe_row, language=language),
        "HEAD_NOTICE": head_counts.HEAD_NOTICE,
        "list_figure_notes": partial(head_counts.list_figure_notes, language=language),
        "describe_turnout": partial(describe_turnout, language=language),
        "describe_post_result": partial(post_holders.describe_post_result, language=language),
        "describe_post_rights": partial(post_holders.describe_post_rights, language=language),
        "format_holders": partial(post_holders.format_holders, language=language),
        "format_post_name": partial(post_holders.format_post_name, language=language),
        "LONGEST": MAX_TEXT_LENGTH,
        "gettext": gettext,
        "ngettext": ngettext,
    }
    environment.globals["part"] = _render_part
    return environment


if __name__ == "__main__":  # Compile the templates at installation, so that no visitor has to wait.
    sys.dont_write_bytecode = False
    made = _build_environment(load_language())
    for name in _TEMPLATE_SOURCES:
        made.get_template(name)
    for code in list_languages():
        load_language(code)
