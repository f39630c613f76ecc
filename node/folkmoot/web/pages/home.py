"""The home page: which day it is, who does what, what is waiting for a member, and what is new."""

from typing import Any, Final

from litestar import Response, get, post
from litestar.params import FromQuery, JSONBody
from msgspec import Struct

from folkmoot.engine.home.backup_reminder import RECENT_BACKUP_MS, find_last_copy_time
from folkmoot.views.messages.council_status import describe_council_status
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.motions.lone_quorum import describe_quorum_of_one
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.messages.reader_context import Reader, StatusText
from folkmoot.views.queries import councils
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.motions.lost_assents import list_lost_assents
from folkmoot.views.queries.tellers.teller_alarm import describe_council_alarm, describe_key_alarm
from folkmoot.views.queries.tellers.teller_replacements import is_collecting_signatures
from folkmoot.views.queries.tellers.tellers import has_abandoned_teller
from folkmoot.views.schemas import Accepted
from folkmoot.web import hooks
from folkmoot.web.auth.key_export import find_export_command
from folkmoot.web.components.ballots.cancellations import map_opener_cancellations
from folkmoot.web.components.days import list_days
from folkmoot.web.components.federation.commune_questions import list_open_questions
from folkmoot.web.components.federation.parent_membership import list_founder_notices
from folkmoot.web.components.first_evening import build_first_evening
from folkmoot.web.components.home_cards import build_cards, build_own_cards, split_cards
from folkmoot.web.components.members.quiet_members import build_quiet_cards, is_tidying
from folkmoot.web.components.members.waiting_phone import describe_unconfirmed
from folkmoot.web.components.pending_items import WEEK_MS, list_all_notes, list_pending_elsewhere, list_waiting
from folkmoot.web.components.rescue_notice import list_lost_votes
from folkmoot.web.components.successors import list_successor_notices
from folkmoot.web.components.tellers.counting_status import get_counting_status
from folkmoot.web.components.tellers.tellers import (
    describe_silence,
    find_place_to_take_charge,
    list_exchange_notices,
    list_silent_parents,
    list_unexplained_waits,
)
from folkmoot.web.hooks import AnsweredQuestion
from folkmoot.web.hosted_restore import is_awaiting_members
from folkmoot.web.pages.home_news import build_home_news
from folkmoot.web.read_marks import get_discussion_key
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_RECENT_DECISIONS: Final = 3
_IDENTITY_KINDS: Final = ("phone", "renewed")
"""The kinds of questions about members' new phones and new keys, which `identity_checks.html` shows."""
_MAX_LINES: Final = 10_000
_MAX_QUESTIONS: Final = 2


class DismissRequest(Struct, frozen=True):
    """A request to stop showing a question or task about which the reader can do nothing.

    item: its key, as `get_item_key` returns it.
    """

    item: str


class ReadRequest(Struct, frozen=True):
    """The latest row and the time (ms) of a page whose news the reader has marked as read."""

    row: int
    time: int


@get("/c/{council:str}", sync_to_thread=False)
def show_home(visit: VisitDependency, lines: FromQuery[int] = 0, invited: FromQuery[bool] = False) -> Response[str]:
    """Show the home page, "Now": what the reader is asked about, who does what, and what is new.

    invited: whether an invitation has led here, since its reader is a member already.
    """
    council = visit.council
    reader = get_reader(visit)
    last_visit, cookie = visit.hall.cookies.get_last_visit(visit.browser)
    # New phones and keys have their own forms on this page.
    pending = [
        (item_visit, item)
        for item_visit, item in list_waiting(visit)
        if item_visit is not visit or item.kind not in _IDENTITY_KINDS
    ]
    evening = build_first_evening(visit)
    if evening is not None:
        # The section for new councils has one button for all applicants, so they need no cards.
        rules_ballot = evening.rules.ballot if evening.rules is not None and evening.rules.is_new else None
        pending = [
            (item_visit, item)
            for item_visit, item in pending
            if item_visit is not visit or (item.kind != "join" and item.id != rules_ballot)
        ]
    quiet_cards, replaced = build_quiet_cards(visit, pending)
    others = build_cards(visit, [(there, item) for there, item in pending if item.id not in replaced])
    # Tidying the roll can wait until the other questions are answered.
    cards = sorted([*build_own_cards(visit), *quiet_cards, *others], key=is_tidying)
    checks = build_identity_checks(visit)
    shown, folded = split_cards(cards, len(checks["phones"]) + len(checks["renewals"]) + bool(checks["fallen"]))
    response = render_page(
        visit,
        "home.html",
        "now",
        notice=_find_notice(visit, reader),
        place_to_take_charge=find_place_to_take_charge(visit),
        has_opened_invitation=invited,
        lost_votes=list_lost_votes(visit),
        is_replacing=is_collecting_signatures(visit.service, council),
        key_alarm=describe_key_alarm(visit.service, council, visit.names),
        alarm=describe_council_alarm(council, reader.language),
        evening=evening,
        communes=is_common_council(council),
        founding=[*list_founder_notices(visit), *list_successor_notices(visit)],
        asked=list_open_questions(visit) if council.head.seats else None,
        exchanges=list_exchange_notices(visit),
        teller_waits=list_unexplained_waits(visit, reader.language),
        quiet=list_silent_parents(visit, reader.language),
        elsewhere=list_pending_elsewhere(visit),
        only=_describe_missing_backup(visit, reader),
        only_here=not visit.hall.address.secure,
        **checks,
        last=(last := list_welcome_decisions(visit)),
        quorum_of_one="" if last is None else describe_quorum_of_one(council.charter, reader.language),
        cards=shown,
        folded=folded,
        answer_notes=list_all_notes(visit),
        cancellations=map_opener_cancellations(visit),
        answered=_list_answered_questions(visit, {card.item for card in cards}),
        days=list_days(visit, short=True),
        news=None if visit.is_for_download else build_home_news(visit, cards, min(lines, _MAX_LINES)),
        days_away=0 if last_visit is None else (reader.now - last_visit) // DAY_MS,
        export=find_export_command(visit) if last_visit is None else None,
    )
    response.cookies.append(cookie)
    return response


def _list_answered_questions(visit: Visit, shown: set[str]) -> list[AnsweredQuestion]:
    """List open questions that the reader has answered: first those with something new, then by their end.

    shown: the ids of questions that have a card on the page already.
    """
    questions = hooks.list_answered_questions.collect(visit.service.faults, visit)
    remaining = [question for question in questions if question.address.rpartition("/")[2] not in shown]
    return sorted(remaining, key=lambda question: (not question.has_news, question.until))[:_MAX_QUESTIONS]


@post("/c/{council:str}/put-away", status_code=200, sync_to_thread=False)
def put_away(visit: VisitDependency, data: JSONBody[DismissRequest]) -> Response[Accepted]:
    """Stop showing a question or task about which the reader can do nothing. Only the browser stores this."""
    response = Response(Accepted())
    response.cookies.append(visit.hall.cookies.build_opened_cookie(visit.browser, data.item))
    return response


@post("/c/{council:str}/news/read", status_code=200, sync_to_thread=False)
def mark_all_read(visit: VisitDependency, data: JSONBody[ReadRequest]) -> Response[Accepted]:
    """Mark this council's news as read, except what came after the page was shown. Only the browser stores this."""
    hall = visit.hall
    key = get_discussion_key(visit.me)
    now = visit.hall.local.clock()
    marks = visit.read_marks.mark_read(key, hall.find_position(visit.council, data.row), now)
    opened = hall.cookies.build_opened_cookie(visit.browser, key, min(data.time, now))
    return Response(Accepted(), cookies=[hall.cookies.build_read_marks_cookie(marks), opened])


def _find_notice(visit: Visit, reader: Reader) -> StatusText | None:
    """Return the warning for the top of the home page, or None if there is none, as usual.

    The first that applies is returned: the tellers have contradicted themselves; counting is paused until the
    administrator checks this computer; the tellers are offline; a teller's administrator has left; the council has too
    few members to decide. The council's full state is only read if something is wrong.
    """
    council = visit.council
    service = visit.service
    has_trouble = (
        service.count_new_rivals(council.id)
        or service.find_baseless_epoch(council.id) is not None
        or has_abandoned_teller(council)
    )
    state = None
    if has_trouble or council.head.forming:
        state = describe_council_status(councils.build_council_for_node(visit.hall.local, council), reader.language)
    if state is not None and state.name == "divided":
        return state
    silence = describe_silence(visit, reader.language)
    stalled = _find_counting_notice(visit, reader) or (None if silence is None else StatusText("silent", silence))
    return stalled or state


def _describe_missing_backup(visit: Visit, reader: Reader) -> str | None:
    """Return a warning if this computer has the only copy, and there is no backup from the last month. Otherwise None.

    Only someone at this computer gets it.
    """
    hall = visit.hall
    if hall.address.secure or visit.council.head.listed() - {visit.service.node}:
        return None
    copied_at = find_last_copy_time(hall.local.config)
    if copied_at is None and hall.storage.copy_holders.list_members(visit.council, reader.now) - {visit.me}:
        return reader.language.gettext(
            "This computer has no backup. The copies on phones lack photos, files and groups."
        )
    if copied_at is None:
        return reader.language.gettext("What you write here is stored only on this computer.")
    if reader.now - copied_at < RECENT_BACKUP_MS:
        return None
    return reader.language.gettext(
        "The last backup of what you write here is from %(date)s.", date=reader.language.date(copied_at, reader.now)
    )


def _find_counting_notice(visit: Visit, reader: Reader) -> StatusText | None:
    """Return the notice that nothing is counted until the administrator has checked this computer, or None.

    The reason is that the computer's clock jumped, or that a copy of the computer is running. The administrator may not
    know about it.
    """
    if is_awaiting_members(visit.hall, visit.council):
        text = reader.language.gettext(
            "This server was restored. It counts nothing and takes no new texts until we confirm it."
        )
        return StatusText("restored", text)
    if not get_counting_status(visit.hall.local, visit.council).needs_administrator:
        return None
    text = reader.language.gettext("The server is waiting for its administrator. Until then, nothing is counted here.")
    if visit.hall.local.teller.find_possible_sources(visit.council.id) is not None:
        text += " " + reader.language.gettext("New texts are not taken either.")
    return StatusText("held", text)


def build_identity_checks(visit: Visit) -> dict[str, Any]:
    """Return the variables of the template `identity_checks.html`.

    These are new phones and keys to confirm, and motions that the reader had agreed to with a phone that was lost, so
    that she has to agree again. `unconfirmed` says where the reader's own phone still waits.
    """
    council = visit.council
    names = visit.names
    phones = [
        (
            phone,
            names.person(phone.membership),
            [names.person(member).name for member in phone.doubters if member != visit.me],
        )
        for phone in visit.hall.list_new_phones(council)
    ]
    return {
        "phones": [entry for entry in phones if not entry[0].is_doubted_by(visit.me, visit.device)],
        "doubted_phones": [entry for entry in phones if entry[0].is_doubted_by(visit.me, visit.device)],
        "unconfirmed": [] if visit.is_for_download else describe_unconfirmed(visit.hall, visit.device, names.language),
        "renewals": [
            (renewal, names.person(renewal.membership), preview_assent_count(council, renewal).needed)
            for renewal in visit.hall.key_renewals.list_waiting(council)
            if visit.get_actions(format_operation_id(renewal.device)).allowed
        ],
        "fallen": [
            {
                "id": format_operation_id(assent.motion),
                "title": assent.title,
                "words": assent.words,
                "address": assent.version and visit.get_version_path(assent.version),
            }
            for assent in list_lost_assents(visit.service, council, visit.me)
        ],
    }


def list_welcome_decisions(visit: Visit) -> list[tuple[str, str, str]] | None:
    """List the latest decisions as (title, description, path), for a member who has just joined. Otherwise None."""
    council = visit.council
    reader = get_reader(visit)
    since = council.head.members[visit.me].since  # the number of an epoch; 0 for the founder
    joined_at = signed_at(visit.service, council, council.branch.links[since].operation)
    if not since or joined_at <= max(visit.hall.cookies.get_last_home_view(visit.browser), reader.now - WEEK_MS):
        return None
    decisions = [
        decision for decision in list_decisions(visit.service, council, most=2 * _RECENT_DECISIONS) if decision.title
    ]
    return visit.service.faults.build_each(
        "features",
        "a recent decision",
        decisions[:_RECENT_DECISIONS],
        lambda decision: (
            decision.title or "",
            describe_decision(decision, reader).words,
            f"{visit.path}/{decision.page}",
        ),
    )


ROUTES = [show_home, put_away, mark_all_read]
