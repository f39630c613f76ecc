"""Present a member's pending items: their descriptions, the pages for answering them, and which one is next."""

import math
from typing import Final, NamedTuple

from node.api.messages import status
from node.api.messages.motion_details import format_short_question
from node.api.messages.overview import format_inbox_headline
from node.api.messages.reader_context import Reader, StatusText
from node.api.queries.lost_assents import list_lost_assents
from node.api.queries.redundant_actions import list_absent_members
from node.api.queries.seats import list_missing_rules
from node.api.schemas.pending import TurnAnswer
from node.pending.registry import list_pending_items, load_item_kinds
from node.web.delegate_roles import list_all_pending, list_group_visits, list_parent_visits
from node.web.opened_pages import get_page_key
from node.web.rendering import get_reader
from node.web.visits import Visit
from protocol.ids import parse_operation_id

WEEK_MS: Final = 7 * 86_400_000
"""The age up to which a vote, question or task counts as new for someone who has never opened the pages, in ms."""

_DAY_MS: Final = 86_400_000  # ms
QUIET_MS: Final = 30 * _DAY_MS
"""The time in ms after which a proposal is quiet, if no one answers it: members are no longer asked about it on their
first pages.
"""
_KEYS_URGENCY: Final = 1
"""The highest `TurnAnswer.urgency` of questions about someone's new phone or keys. A lower number is more urgent."""
_MAX_NAMES: Final = 6
"""The highest number of people who are named in a sentence. If there are more, only their number is shown."""


class NextItem(NamedTuple):
    """A link to the next vote, question or task, which a page offers after the reader has answered one.

    words: the link's text, which is the item's title or a sentence that describes it.
    address: the path of the item's page.
    """

    words: str
    address: str


class PendingElsewhere(NamedTuple):
    """Another council in which the reader has pending items.

    words: a sentence that says how many.
    """

    name: str
    words: str
    address: str


def list_waiting(visit: Visit) -> list[tuple[Visit, TurnAnswer]]:
    """List the pending items that the reader has to answer, the earliest deadline first.

    Each comes with a `Visit` to the council that asks, which can be a parent council in which the reader is a delegate.
    Members who are away are only asked to confirm others' new keys.
    """
    now, opened = get_reader(visit).now, visit.hall.get_opened_pages(visit.browser)
    away = visit.me in list_absent_members(visit.council)
    found = [
        (place, one)
        for place, one in list_all_pending(visit, now - QUIET_MS)
        if one.section == "waiting"
        and not (away and one.urgency > _KEYS_URGENCY)
        and get_page_key(get_item_key(one)) not in opened
    ]
    return sorted(found, key=lambda one: (get_due_time(one[1]), one[1].time, one[1].id))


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


def list_pending_elsewhere(visit: Visit) -> list[PendingElsewhere]:
    """List the reader's other councils in which they are asked to answer something.

    Parent councils in which they represent this one, and their groups, are left out, since what is asked there is
    listed here.
    """
    listed = (visit, *list_parent_visits(visit), *list_group_visits(visit))
    here, found = {one.council.id for one in listed}, []
    for council, me in visit.hall.list_device_memberships(visit.device):
        if council.id in here:
            continue
        place = Visit(visit.hall, visit.browser, council, me, visit.device)
        if waits := [one for where, one in list_waiting(place) if where is place]:
            who = place.names.person(me)
            words = format_inbox_headline(who.own_name or who.name, len(waits), get_reader(visit).language)
            found.append(PendingElsewhere(" ".join(council.charter.name.split()), words, place.path))
    return found


def find_next_item(visit: Visit, *done: str) -> NextItem | None:
    """Return the vote, question or task that the page offers after the reader has answered one, or None if there is
    nothing else.

    done: the ids of what they have just answered.
    """
    reader = get_reader(visit)
    place, left = next(((place, one) for place, one in list_waiting(visit) if one.id not in done), (visit, None))
    if (left is None or left.urgency > _KEYS_URGENCY) and list_lost_assents(visit.service, visit.council, visit.me):
        return NextItem(reader.language.gettext("What you agreed to on your lost phone no longer counts."), visit.path)
    return (
        None
        if left is None
        else NextItem(left.title or describe_pending(place, left, reader).words, get_answer_path(place, left))
    )


def list_status_notes(visit: Visit, id: str) -> list[str]:
    """Return the warnings that every reader sees beside the status of the open ballot, proposal or motion `id`.

    An example is "This rota has shifts for someone who has left: Ana. Make a new one." They are the sentences of its
    pending items whose kind has `shown_on_page` set.
    """
    language = get_reader(visit).language
    asks = [
        ask
        for one in list_pending_items(visit.service, visit.council, language.zone)
        if one.id == id
        for ask in one.requests
    ]
    return [
        language.gettext(load_item_kinds()[ask.kind].says, words=ask.words)
        for ask in asks
        if load_item_kinds()[ask.kind].shown_on_page
    ]


def describe_silent_members(visit: Visit, id: str) -> str | None:
    """Warn that the reader's agreement would decide an item, and say who has not responded to it yet.

    A small council could otherwise decide within a minute, before these members have seen the item. None if the
    reader's agreement would not decide it, or if everyone has responded.

    id: the id of an open ballot, proposal or motion.
    """
    language, council = get_reader(visit).language, visit.council
    one = next((one for one in list_pending_items(visit.service, council, language.zone) if one.id == id), None)
    if one is None or not one.decides or one.idle or council.head.forming or visit.me in one.participants:
        return None
    about = parse_operation_id(id)
    texts = council.talk.proposals[about].versions if about in council.talk.proposals else ()
    spoke = {council.membership_of(word) for on in (about, *texts) for word in council.talk.thread.get(on, ())}
    silent = one.can.get("motion.assent", frozenset()) - one.answered - spoke - {visit.me}
    names = sorted((visit.names.person(who).name for who in silent), key=str.casefold)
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
    return decided is not None and decided > get_reader(visit).now - _DAY_MS


def describe_pending(visit: Visit, one: TurnAnswer, reader: Reader) -> StatusText:
    """Describe in one sentence what the reader is asked to decide or do.

    If the decision is about members or rules, this is the question on its page.

    one: the vote, question or task.
    """
    state = status.describe_pending_item(one, reader)
    if one.kind == "seat" and _is_too_old(visit, parse_operation_id(one.id)):
        words = reader.language.gettext(
            "%(name)s wants to decide with us, but its version of Folkmoot is too old.", name=one.words
        )
        return state._replace(words=words)
    if one.kind != "motion":
        return state
    moved = visit.council.motions[parse_operation_id(one.id)]
    question = format_short_question(visit.council, visit.names, getattr(moved.body, "effect", None), reader.language)
    return state if question is None else state._replace(words=question)


def _is_too_old(visit: Visit, child: bytes) -> bool:
    """Return whether a council that wants to belong to this one uses a program that is too old for this council's
    rules.

    child: the id of that council.
    """
    waits = visit.service.seat_applications.list_waiting(visit.council)
    link = next((one.link for one in waits if one.link.council == child), None)
    return link is not None and bool(list_missing_rules(visit.service, visit.council, link, visit.hall.local.network))


def get_answer_path(visit: Visit, turn: TurnAnswer) -> str:
    """Return the path of the page on which the reader answers a pending item (`turn`)."""
    return f"{visit.path}{'' if turn.page.startswith('#') else '/'}{turn.page}"
