"""Build the home page's list of recent events in a council, such as decisions, replies and new members.

Each line stays until its reader has opened it, for a week at most.
"""

from collections.abc import Iterator
from typing import Final

from node import features
from node.api.messages import status
from node.api.messages.objections import parse_objection
from node.api.messages.reader_context import Reader
from node.api.queries.news import list_news
from node.api.schemas.news import NewsAnswer
from node.features import PastEvent
from node.pending.inbox import list_inbox_items
from node.web.admin.restored_backup import find_backup_time, find_restore_time, list_unopenable_ballots
from node.web.auth.revoked_access import list_reminders
from node.web.components.pending_items import WEEK_MS, describe_pending, get_answer_path
from node.web.opened_pages import get_page_key
from node.web.rendering import get_reader
from node.web.visits import Visit
from protocol.ids import parse_operation_id

_MAX_QUOTE_LENGTH: Final = 90
_PAGE_PREFIXES: Final = {"ballot": "b", "proposal": "p", "motion": "m"}
_ASKED_ELSEWHERE: Final = "unopened"
"""The kind of news about secret votes whose ballots the tellers never opened for counting.

The home page shows a card for them instead.
"""


def list_home_news(visit: Visit) -> list[PastEvent]:
    """List the past week's news for the home page, the latest first.

    An item is left out if the reader has opened its page since it happened.
    """
    reader, service = get_reader(visit), visit.service
    since, opened = reader.now - WEEK_MS, visit.hall.get_opened_pages(visit.browser)
    news = [item for item in list_news(service, visit.council, visit.me, since) if item.kind != _ASKED_ELSEWHERE]
    events = [
        *service.faults.build_each("features", "news", news, lambda item: _build_line(visit, item, reader)),
        *_list_notices(visit, since, reader),
        *features.collect_from_features(service.faults, "pages", "list_latest_events", visit, since),
        *features.collect_from_features(service.faults, "pages", "list_question_results", visit, since),
        *_list_backup_news(visit, reader),
    ]
    unread = [event for event in events if event.time > opened.get(get_page_key(event.address), 0)]
    return sorted(unread, key=lambda event: event.time, reverse=True)


def _build_line(visit: Visit, item: NewsAnswer, reader: Reader) -> PastEvent:
    headline, details = _describe_item(item, reader)
    return PastEvent(item.time, headline, details or "", _get_path(visit, item))


def _describe_item(item: NewsAnswer, reader: Reader) -> tuple[str, str | None]:
    """Return the headline of a news item, and a line with its details or a quote. The line is None if there is none."""
    if item.decided is not None:
        return item.decided.title or f"{status.format_decision_title(item.decided)}.", status.describe_decision(
            item.decided, reader
        ).words
    if item.kind == "minutes":
        return status.describe_news(item, reader), item.text
    objection = parse_objection(item.text)
    text = " ".join(
        (item.text or "").split()
        if objection is None
        else (objection or reader.language.gettext("Not as it stands")).split()
    )
    excerpt = f"{text[:_MAX_QUOTE_LENGTH]}{'…' if len(text) > _MAX_QUOTE_LENGTH else ''}"
    return status.describe_news(item, reader), reader.language.gettext("“%(title)s”", title=excerpt) if text else None


def _get_path(visit: Visit, item: NewsAnswer) -> str:
    """Return the path of the page with more about a news item."""
    if item.decided is not None:
        prefix = "asked" if item.decided.above or item.decided.by else _PAGE_PREFIXES[item.decided.sort]
        return f"{visit.path}/{prefix}/{item.decided.id}"
    if item.on is None:
        return f"{visit.path}/us"
    if item.kind == "folded":
        return f"{visit.path}/w/{item.on}"
    return visit.get_page_path(parse_operation_id(item.on))


def _list_notices(visit: Visit, since: int, reader: Reader) -> Iterator[PastEvent]:
    """Yield the notices that only inform the reader, such as of a new meeting or an expense.

    since: older ones are left out (ms).
    """
    service, zone = visit.service, reader.language.zone
    for item in list_inbox_items(service, visit.council, visit.me, since, zone=zone):
        if item.section == "news" and item.time > since:
            text = describe_pending(visit, item, reader).words
            title, details = (text, "") if item.title is None else (item.title, text)
            yield PastEvent(item.time, title, details, get_answer_path(visit, item))


def _list_backup_news(visit: Visit, reader: Reader) -> Iterator[PastEvent]:
    """Yield a news item if this computer's data was recently restored from a backup.

    The item stays at the top as long as members have to repeat something that was lost, such as removing a member.
    """
    backup_time, restore_time = find_backup_time(visit.hall), find_restore_time(visit.hall)
    if backup_time is None or restore_time is None:
        return
    language = reader.language
    text = language.gettext(
        "This hall was restored from a backup made on %(date)s at %(hour)s.",
        date=language.date(backup_time, reader.now),
        hour=language.hour(backup_time),
    )
    is_open = list_reminders(visit) or list_unopenable_ballots(visit)
    yield PastEvent(reader.now + 1 if is_open else restore_time, text, "", f"{visit.path}/restored")
