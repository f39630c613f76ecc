"""Present a member's pending items: their descriptions, the pages for answering them, and which one is next."""

import math
from typing import Final, NamedTuple
from urllib.parse import urljoin

from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.motions.effect_sentences import format_question
from folkmoot.views.messages.motions.effect_wording import word_line
from folkmoot.views.messages.overview import describe_pending_item, format_inbox_headline
from folkmoot.views.messages.reader_context import Reader, StatusText
from folkmoot.views.pending.feature import AnswerNote
from folkmoot.views.pending.inbox import QUIET_MS
from folkmoot.views.pending.registry import list_answer_notes, list_pending_items, load_item_kinds
from folkmoot.views.queries.discussion.text_changes import list_text_warnings
from folkmoot.views.queries.federation.federation_start import can_start
from folkmoot.views.queries.federation.seats import list_missing_rules
from folkmoot.views.queries.members.margin import list_quiet_members
from folkmoot.views.queries.motions.assent_history import get_effect
from folkmoot.views.queries.motions.lost_assents import list_lost_assents
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.web.delegate_roles import list_all_pending, list_group_visits, list_parent_visits
from folkmoot.web.opened_pages import get_page_key
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS

WEEK_MS: Final = 7 * DAY_MS
"""The age up to which a vote, question or task counts as new for someone who has never opened the pages, in ms."""

_KEYS_URGENCY: Final = 1
"""The highest `TurnAnswer.urgency` of questions about someone's new phone or keys. A lower number is more urgent."""
_DISMISSIBLE_KINDS: Final = ("swap", "free", "returned")
"""The kinds of items whose cards have a button that dismisses them.

No others are looked up in the cookie. Its keys are so short that an author can give a vote the key of a common page.
"""
_MAX_NAMES: Final = 6
"""The highest number of people who are named in a sentence. If there are more, only their number is shown."""


class NextItem(NamedTuple):
    """A link to the next vote, question or task, which a page offers after the reader has answered one.

    words: the link's text, which is the item's title or a sentence that describes it.
    address: the path of the item's page.
    """

    words: str
    address: str


class OtherCouncilItems(NamedTuple):
    """Another council in which the reader has pending items.

    words: a sentence that says how many.
    """

    name: str
    words: str
    address: str


def list_waiting(visit: Visit) -> list[tuple[Visit, TurnAnswer]]:
    """List the pending items that the reader has to answer, the earliest deadline first.

    Each comes with a `Visit` to the council that asks, which can be a parent council in which the reader is a delegate.
    Members who are away are only asked to confirm others' new keys, and to settle answers of their own.
    """
    now = get_reader(visit).now
    opened = visit.hall.cookies.get_opened_pages(visit.browser)
    is_away = visit.me in list_absent_members(visit.council)
    waiting = [
        (item_visit, item)
        for item_visit, item in list_all_pending(visit, now - QUIET_MS)
        if item.section == "waiting"
        and not (is_away and item.urgency > _KEYS_URGENCY and not item.kind.endswith("-again"))
        and not (item.kind in _DISMISSIBLE_KINDS and get_page_key(get_item_key(item)) in opened)
    ]
    # A federation starts with all its applicants at once, so the first one stands for the others.
    applicants = [item.id for there, item in waiting if _count_founding_applicants(there, item)]
    waiting = [(there, item) for there, item in waiting if item.id not in applicants[1:]]
    return sorted(waiting, key=lambda entry: (get_due_time(entry[1]), entry[1].time, entry[1].id))


def list_all_notes(visit: Visit) -> list[AnswerNote]:
    """List the notes on the reader's answers here, in her groups, and as a delegate. Each `page` is a full path."""
    return [
        note._replace(page=f"{there.path}/{note.page}")
        for there in (visit, *list_parent_visits(visit), *list_group_visits(visit))
        for note in list_answer_notes(
            there.service, there.council, there.me, visit.hall.get_language(visit.browser).zone
        )
    ]


def _count_founding_applicants(visit: Visit, item: TurnAnswer) -> int:
    """Return how many councils wait for a federation's start, if the item is about one of them, and otherwise 0."""
    if item.kind != "seat" or not can_start(visit.service, visit.council):
        return 0
    return len(visit.service.seat_applications.list_waiting(visit.council))


def get_due_time(item: TurnAnswer) -> float:
    """Return the deadline of a pending item in ms, as the sort key for the cards on the home page.

    It is 0 for new keys and requests to join, so that these come first, and infinite if there is no deadline.
    """
    if item.urgency <= _KEYS_URGENCY or item.kind == "join":
        return 0
    return math.inf if item.until is None else item.until


def get_item_key(item: TurnAnswer) -> str:
    """Return the key under which a browser remembers that the reader has dismissed a pending item.

    Members dismiss items about which they can do nothing. The key changes if the item asks for something else.
    """
    return f"{item.kind} {item.id} {item.words}"


def list_pending_elsewhere(visit: Visit) -> list[OtherCouncilItems]:
    """List the reader's other councils in which they have something to answer, each with a count and a link.

    Councils whose items the current council's pages already show are left out, such as subgroups, and parent councils
    in which the reader is a delegate.
    """
    listed = (visit, *list_parent_visits(visit), *list_group_visits(visit))
    listed_ids = {listed_visit.council.id for listed_visit in listed}
    elsewhere = []
    for council, me in visit.hall.list_device_memberships(visit.device):
        if council.id in listed_ids:
            continue
        other_visit = Visit(visit.hall, visit.browser, council, me, visit.device)
        if items := [item for item_visit, item in list_waiting(other_visit) if item_visit is other_visit]:
            person = other_visit.names.person(me)
            headline = format_inbox_headline(person.own_name or person.name, len(items), get_reader(visit).language)
            elsewhere.append(OtherCouncilItems(collapse_spaces(council.charter.name), headline, other_visit.path))
    return elsewhere


def find_removal(visit: Visit, item: TurnAnswer) -> tuple[Motion, Membership] | None:
    """Return the motion of a pending item and the member whom it would remove. None for any other item."""
    if item.kind not in ("motion", "mine", "returned"):
        return None
    motion = visit.council.pending().motions.get(parse_operation_id(item.id))
    return (motion, Membership(motion.effect.membership)) if motion and isinstance(motion.effect, Remove) else None


def _is_expulsion(visit: Visit, item: TurnAnswer) -> bool:
    """Return whether an item asks to remove someone who takes part. No one is led there from another answer."""
    removal = find_removal(visit, item) if item.kind == "motion" else None
    return removal is not None and removal[1] not in list_quiet_members(visit.council, visit.service.clock())


def find_next_item(visit: Visit, *answered_ids: str) -> NextItem | None:
    """Return a link to the most urgent vote, question or task that the reader still has to answer, or None.

    If agreements from the reader's lost phone no longer count, the link may lead to a notice about that instead.

    answered_ids: the ids of the items that the reader has just answered, which are skipped.
    """
    reader = get_reader(visit)
    waiting = [(there, item) for there, item in list_waiting(visit) if item.id not in answered_ids]
    item_visit, item = next((entry for entry in waiting if not _is_expulsion(*entry)), (visit, None))
    if (item is None or item.urgency > _KEYS_URGENCY) and list_lost_assents(visit.service, visit.council, visit.me):
        return NextItem(reader.language.gettext("What you agreed to on your lost phone no longer counts."), visit.path)
    if item is None and waiting:
        return NextItem(reader.language.gettext("Waiting for you"), visit.path)
    return (
        None
        if item is None
        else NextItem(item.title or describe_pending(item_visit, item, reader).words, get_answer_path(item_visit, item))
    )


def list_version_warnings(visit: Visit, version: bytes) -> list[str]:
    """Return the status notes of a version's proposal, and the features' warnings about that version."""
    notes = list_status_notes(visit, format_operation_id(visit.council.discussion.proposal_of[version]))
    return [*notes, *list_text_warnings(visit.service, visit.council, visit.names, version)]


def list_status_notes(visit: Visit, id: str) -> list[str]:
    """Return the warnings that every reader sees beside the status of the open ballot, proposal or motion `id`.

    An example is "This rota has shifts for someone who has left: Ana. Make a new one." They are the sentences of its
    pending items whose kind has `shown_on_page` set.
    """
    language = get_reader(visit).language
    requests = [
        request
        for item in list_pending_items(visit.service, visit.council, language.zone)
        if item.id == id
        for request in item.requests
    ]
    return [
        language.gettext(load_item_kinds()[request.kind].says, words=request.words)
        for request in requests
        if load_item_kinds()[request.kind].shown_on_page
    ]


def describe_silent_members(visit: Visit, id: str) -> str | None:
    """Warn that the reader's agreement would decide an item, and say who has not responded to it yet.

    A small council could otherwise decide within a minute, before these members have seen the item. None if the
    reader's agreement would not decide it, or if everyone has responded.

    id: the id of an open ballot, proposal or motion.
    """
    language = get_reader(visit).language
    council = visit.council
    item = next((item for item in list_pending_items(visit.service, council, language.zone) if item.id == id), None)
    if item is None or not item.decides or item.idle or council.head.forming or visit.me in item.participants:
        return None
    if item.shares is not None and 2 * (item.shares[0] + council.head.members[visit.me].shares) <= item.shares[1]:
        return None
    classes = council.charter.ballots.classes
    if classes is not None and classes.by == "each" and council.charter.behaviour.one_door:
        return None  # The missing agreement may have to come from another class.
    item_id = parse_operation_id(id)
    versions = council.discussion.proposals[item_id].versions if item_id in council.discussion.proposals else ()
    commenters = {
        council.membership_of(comment)
        for target in (item_id, *versions)
        for comment in council.discussion.thread.get(target, ())
    }
    commenters |= {council.membership_of(version) for version in versions}
    commenters |= {suggestion.author for suggestion, _ in council.annotations.suggestions(*versions)}
    silent = item.can.get("motion.assent", frozenset()) - item.answered - commenters - {visit.me}
    names = sorted((visit.names.person(member).name for member in silent), key=str.casefold)
    if not names:
        return None
    if len(names) > _MAX_NAMES:
        return language.gettext(
            "If you agree, it is decided. %(number)s of us have not said anything yet.",
            number=language.number(len(names)),
        )
    return language.ngettext(
        "If you agree, it is decided. %(names)s has not said anything yet.",
        "If you agree, it is decided. %(names)s have not said anything yet.",
        len(names),
        names=language.format_list(names),
    )


def is_recently_decided(visit: Visit, decided: int | None) -> bool:
    """Return whether the time of a decision (`decided`, in ms) is within the last 24 hours.

    If so, the decision's page points those who agreed to their next pending item.
    """
    return decided is not None and decided > get_reader(visit).now - DAY_MS


def describe_pending(visit: Visit, item: TurnAnswer, reader: Reader) -> StatusText:
    """Describe in one sentence what the reader is asked to decide or do.

    If the decision is about members or rules, this is the question on its page.

    item: the vote, question or task.
    """
    state = describe_pending_item(item, reader)
    if (number := _count_founding_applicants(visit, item)) > 1:
        text = reader.language.ngettext(
            "%(number)s commune wants to join", "%(number)s communes want to join", number, number=number
        )
        return state._replace(words=text)
    if item.kind == "seat" and _is_too_old(visit, parse_operation_id(item.id)):
        text = reader.language.gettext(
            "%(name)s wants to decide with us, but its version of Folkmoot is too old.", name=item.words
        )
        return state._replace(words=text)
    if item.kind != "motion":
        return state
    effect = get_effect(visit.council, parse_operation_id(item.id))
    line = word_line(visit.service, visit.council, visit.names, effect, parse_operation_id(item.id))
    return state._replace(words=format_question(line, reader.language))


def _is_too_old(visit: Visit, child: bytes) -> bool:
    """Return whether a council that applies for a seat runs a program that is too old for this council's rules.

    child: the id of that council.
    """
    applications = visit.service.seat_applications.list_waiting(visit.council)
    link = next((application.link for application in applications if application.link.council == child), None)
    return link is not None and bool(list_missing_rules(visit.service, visit.council, link, visit.hall.local.network))


def get_answer_path(visit: Visit, turn: TurnAnswer) -> str:
    """Return the path of the page on which the reader answers a pending item (`turn`)."""
    if turn.page.startswith("../"):  # It is in another council.
        return urljoin(f"{visit.path}/", turn.page)
    return f"{visit.path}{'' if turn.page.startswith('#') else '/'}{turn.page}"
