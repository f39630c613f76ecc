"""Build "Since you were last here" for the home page: decisions, what was said to the reader, talks and other news.

Each line stays until its reader has opened it or has marked all as read.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Final, NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.rules_offer import find_offer_time
from folkmoot.views.messages.overview import describe_news
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import QUIET_MS, falls_due, list_inbox_items
from folkmoot.views.queries.discussion.comments import is_withdrawn_question
from folkmoot.views.queries.discussion.discussion_news import list_discussion_events, list_written, summarize_events
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.upward_proposals import list_proposed_up
from folkmoot.views.queries.motions.assent_history import get_effect
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.news import list_news
from folkmoot.views.queries.news_times import NewsTimes, get_arrival
from folkmoot.views.schemas.news import DecidedAnswer, NewsAnswer
from folkmoot.web import hooks
from folkmoot.web.admin.restored_backup import find_open_backup_time, find_restore_time, list_unopenable_ballots
from folkmoot.web.auth.revoked_access import list_reminders
from folkmoot.web.components.discussion.amendment_news import list_amendment_news
from folkmoot.web.components.discussion.discussion import get_comment_path
from folkmoot.web.components.discussion.topic_rows import (
    RECENT_OPERATIONS,
    TopicRow,
    build_last_message,
    build_message,
    find_shown_title,
    map_last_messages,
    shorten_words,
)
from folkmoot.web.components.discussion.unread_comments import find_muted
from folkmoot.web.components.federation.upward_proposals import list_suggestion_news
from folkmoot.web.components.home_cards import HomeCard
from folkmoot.web.components.motions.decision_rows import DecisionRow, add_changes, build_decision_row
from folkmoot.web.components.motions.label_news import list_label_news
from folkmoot.web.components.motions.rule_rows import describe_own_upgrade
from folkmoot.web.components.pending_items import WEEK_MS, describe_pending, get_answer_path
from folkmoot.web.hooks import PastEvent
from folkmoot.web.opened_pages import get_forgotten_time, get_page_key
from folkmoot.web.read_marks import get_discussion_key
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.charter import GROUP_RULES
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_LINES: Final = 5
_ASKED_ELSEWHERE: Final = "unopened"
"""The kind of news about secret votes whose ballots the tellers never opened for counting.

The home page shows a card for them instead.
"""


class HomeNews(NamedTuple):
    """The parts of the news, the latest first. A part that is longer than `lines` has more to show.

    row: the row up to which "Mark all as read" marks messages.
    is_cut: whether only the latest operations or results were searched.
    """

    decided: list[DecisionRow]
    to_reader: list[TopicRow]
    talks: list[TopicRow]
    other: list[PastEvent]
    lines: int
    row: int
    is_cut: bool


def build_home_news(visit: Visit, cards: Sequence[HomeCard], lines: int) -> HomeNews | None:
    """Return what the reader has not seen yet, or None. Topics that have a card are not among the talks.

    lines: how many each part shows, if more than usual.
    """
    council = visit.council
    service = visit.service
    reader = get_reader(visit)
    key = get_discussion_key(visit.me)
    opened = visit.hall.cookies.get_opened_pages(visit.browser)
    lines = max(lines, _LINES)
    unread = max(service.count_until_row(council.id, visit.read_marks.get_row(key)), 1)
    first = unread if lines > _LINES else max(unread, len(council.dag.ids) - RECENT_OPERATIONS)
    marked = max(opened.get(get_page_key(key), 0), get_forgotten_time(opened))
    since = marked
    if not marked or first > unread:  # Authors choose the dates of operations, so these are only the fallback.
        past = (council.dag.ids[row] for row in reversed(range(first)) if council.dag.time[row] <= reader.now)
        last_time = next((get_arrival(service, council, id) for id in past), reader.now)
        since = max(marked, last_time - 1)
    news_times = NewsTimes(service, since)
    start = news_times.start

    def get_news_time(event: PastEvent) -> int:
        if not event.begun:
            return news_times.get_time(event.time)
        return max(news_times.get_time(date, falls_due=True) for date in (event.time, event.begun))

    def is_new(time: int, address: str) -> bool:
        return news_times.is_new(time, opened.get(get_page_key(address), 0))

    news = list_news(service, council, visit.me, since, with_discussions=False, with_decisions=False, arrived=True)
    decisions = list[DecidedAnswer]()
    with service.faults.isolate("features", "the news of decisions"):
        decisions = _list_new_decisions(visit, start, lines + 1, is_new)
        decisions = [one for one in decisions if not _is_on_card(visit, one, cards)]
    rows = service.faults.build_each(
        "features", "news", decisions, lambda one: add_changes(visit, build_decision_row(visit, one))
    )
    decided = [row for row in rows if not _has_decided_nothing(row)]
    others = [item for item in news if item.kind != _ASKED_ELSEWHERE]
    told = service.faults.build_each("features", "news", others, lambda item: _build_line(visit, item, reader))
    events = [
        # These are known to be new, even if their date is no operation's, such as the start of a meeting.
        *(one._replace(begun=since + 1) for one in told),
        *_list_notices(visit, since, reader),
        *list_label_news(visit, start),
        *list_suggestion_news(visit, start),
        *hooks.list_latest_events.collect(service.faults, visit, start),
        *hooks.list_question_results.collect(service.faults, visit, start, None),
    ]
    events = [one for one in events if get_news_time(one) > since]
    events += [*_list_new_seats(visit, reader), *_list_backup_news(visit, reader), *_list_upgrade_news(visit, reader)]
    with service.faults.isolate("features", "the news of amendments"):
        named = {*(card.address for card in cards), *(event.address for event in events)}
        events += [one for one in list_amendment_news(visit, first) if one.address not in named]
    other = [one for one in events if get_news_time(one) > max(marked, opened.get(get_page_key(one.address), 0))]
    other += [PastEvent(row.time, row.title, row.words, row.address) for row in rows if _has_decided_nothing(row)]
    other.sort(key=lambda one: -one.time)
    to_reader = dict[str | None, TopicRow]()
    talks = list[TopicRow]()
    with service.faults.isolate("features", "the news of discussions"):
        to_reader |= islice(_list_to_reader(visit, opened, first), lines + 1)
        talks += islice(_list_talks(visit, opened, first, {*to_reader, *(card.item for card in cards)}), lines + 1)
    parts = decided, list(to_reader.values()), talks, other
    is_cut = first > unread or len(decided) <= lines < len(rows)
    return HomeNews(*parts, lines, visit.position.row, is_cut) if any(parts) or is_cut else None


def _has_decided_nothing(row: DecisionRow) -> bool:
    """Return whether a row is that of a vote without a result, or whose result has no effect. A no is a decision."""
    return bool(row.decision and row.decision.brief and row.decision.brief.is_void)


def _list_new_decisions(visit: Visit, since: int, most: int, is_new: Callable[[int, str], bool]) -> list[DecidedAnswer]:
    """List the latest decisions after `since` (ms) whose time and address pass `is_new`, without describing all."""
    limit = most
    while True:
        decisions = list_decisions(visit.service, visit.council, since, limit, above=True)
        new = [one for one in decisions if is_new(one.time, f"{visit.path}/{one.page}")]
        if len(new) >= most or len(decisions) < limit:
            return new[:most]
        limit *= 3


def _is_on_card(visit: Visit, decision: DecidedAnswer, cards: Sequence[HomeCard]) -> bool:
    """Return whether a decision is our answer to a federation, and the card that the reader just answered says so."""
    if decision.kind != "instruct" or decision.is_from_above:
        return False
    id = parse_operation_id(decision.id)
    effect = get_effect(visit.council, id) if decision.sort == "motion" else None
    told = {card.item for card in cards if card.answered and card.form and card.form.what.get("outcome")}
    return isinstance(effect, Instruct) and format_operation_id(effect.ballot) in told


def _is_unread(visit: Visit, opened: Mapping[str, int], subject: bytes, id: bytes) -> bool:
    """Return whether this browser has yet to show a message. opened: decides for pages that set no read mark."""
    council = visit.council
    row = visit.read_marks.rows.get(get_discussion_key(visit.me, subject))
    if row is None:
        return get_arrival(visit.service, council, id) > opened.get(get_page_key(visit.get_page_path(subject)), -1)
    return visit.service.get_rows(council.id)[council.dag.rows[id]] > row


def _list_to_reader(visit: Visit, opened: Mapping[str, int], first: int) -> Iterator[tuple[str | None, TopicRow]]:
    """Yield the id and a row for each topic with something for the reader, from a position in the log on."""
    source = visit.service, visit.council, visit.names
    events = list_discussion_events(*source, visit.me, 0, personal=True, after=first - 1, keep_known=True)
    muted = find_muted(visit, (event.author for event in events))
    unread = [one for one in events if one.author not in muted and _is_unread(visit, opened, one.subject, one.id)]
    for item in summarize_events(*source, unread):
        topic = parse_operation_id(item.on or "")
        id = parse_operation_id(item.latest or "")
        sentence = describe_news(replace(item, title=find_shown_title(visit, topic)), get_reader(visit))
        address = get_comment_path(visit, id) if id in visit.council.discussion.remarks else visit.get_page_path(topic)
        yield item.on, TopicRow(sentence, "", address, last=build_message(visit, id))


def _list_talks(visit: Visit, opened: Mapping[str, int], first: int, shown: set[str | None]) -> Iterator[TopicRow]:
    """Yield the topics with new messages, except those `shown`. One without a title only concerns who wrote there."""
    council = visit.council
    for subject, id in map_last_messages(visit, first).items():
        if format_operation_id(subject) in shown or not _is_unread(visit, opened, subject, id):
            continue
        title = find_shown_title(visit, subject)
        if not title and not is_withdrawn_question(council, subject) and list_written(council, visit.me, subject):
            title = visit.names.language.gettext("A discussion in which you wrote")
        if title and (last := build_last_message(visit, subject)).new:
            is_unsent = is_draft(council, subject) and subject not in list_proposed_up(visit.service, council)
            yield TopicRow(title, "", f"{visit.get_page_path(subject)}#new", is_draft=is_unsent, last=last)


def _build_line(visit: Visit, item: NewsAnswer, reader: Reader) -> PastEvent:
    words = item.text or ""
    address = f"{visit.path}/us"
    if words and item.kind != "minutes":
        words = reader.language.gettext("“%(title)s”", title=shorten_words(visit, words))
    if item.on is not None:
        address = (
            f"{visit.path}/w/{item.on}" if item.kind == "folded" else visit.get_page_path(parse_operation_id(item.on))
        )
    return PastEvent(item.time, describe_news(item, reader), words, address)


def _list_notices(visit: Visit, since: int, reader: Reader) -> Iterator[PastEvent]:
    """Yield the notices that only inform the reader, such as of a new meeting or an expense.

    since: those that were here by then are left out (ms).
    """
    service = visit.service
    zone = reader.language.zone
    for item in list_inbox_items(service, visit.council, visit.me, since, zone=zone):
        if item.section == "news":
            text = describe_pending(visit, item, reader).words
            title, details = (text, "") if item.title is None else (item.title, text)
            begun = item.time if falls_due(item.kind) else 0
            yield PastEvent(item.time, title, details, get_answer_path(visit, item), begun)


def _list_new_seats(visit: Visit, reader: Reader) -> Iterator[PastEvent]:
    """Yield a news item for each federation that has given this council a seat within the last week."""
    for id in sorted(visit.council.head.parents & visit.service.councils.keys()):
        parent = visit.service.councils[id]
        if (seat := find_seat(parent, visit.council.id)) is None:
            continue
        epoch = parent.branch.links[parent.head.members[Membership(seat)].since].operation
        time = parent.time_of(epoch)
        if reader.now < get_arrival(visit.service, parent, epoch) + WEEK_MS:
            text = reader.language.gettext("We now decide in %(name)s too.", name=visit.names.council(id))
            yield PastEvent(time, text, "", f"{visit.path}/federation/{format_operation_id(id)}")


def _list_upgrade_news(visit: Visit, reader: Reader) -> Iterator[PastEvent]:
    """Yield a news item in the first month in which this node offers newer rules, if the council is older.

    Groups get none, since each member would be told again for every group.
    """
    council = visit.council
    time = find_offer_time(visit.service)
    if time is None or not council.time_of(council.id) < time <= reader.now < time + QUIET_MS:
        return
    is_group = GROUP_RULES in council.charter.rules
    if not is_group and len(council.head.members) > 1 and (words := describe_own_upgrade(visit)):
        title = reader.language.gettext("Better rules are available")
        yield PastEvent(time, title, words, f"{visit.path}/rules/change?rule=rules")


def _list_backup_news(visit: Visit, reader: Reader) -> Iterator[PastEvent]:
    """Yield a news item if this computer's data was recently restored from a backup.

    The item stays at the top as long as members have to repeat something that was lost, such as removing a member.
    """
    backup_time = find_open_backup_time(visit)
    restore_time = find_restore_time(visit.hall)
    if backup_time is None or restore_time is None:
        return
    language = reader.language
    text = language.gettext(
        "This server was restored from a backup made on %(date)s at %(hour)s.",
        date=language.date(backup_time, reader.now),
        hour=language.hour(backup_time),
    )
    withheld = visit.hall.local.service.lost_removals.list_withheld(visit.council)
    is_open = any(withheld) or list_reminders(visit) or list_unopenable_ballots(visit)
    yield PastEvent(reader.now + 1 if is_open else restore_time, text, "", f"{visit.path}/restored")
