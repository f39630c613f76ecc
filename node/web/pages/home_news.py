"""The news on the first page: each line stays until its reader has opened it, for a week at most."""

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

The first page shows a card for them instead.
"""


def list_home_news(visit: Visit) -> list[PastEvent]:
    """List the past week's news for the home page, the latest first.

    An item is left out if the reader has opened its page since it happened.
    """
    reader, service = get_reader(visit), visit.service
    since, opened = reader.now - WEEK_MS, visit.hall.get_opened_pages(visit.browser)
    happened = [one for one in list_news(service, visit.council, visit.me, since) if one.kind != _ASKED_ELSEWHERE]
    found = [
        *service.faults.build_each("features", "news", happened, lambda one: _build_line(visit, one, reader)),
        *_list_notices(visit, since, reader),
        *features.collect_from_features(service.faults, "pages", "list_latest_events", visit, since),
        *features.collect_from_features(service.faults, "pages", "list_question_results", visit, since),
        *_list_backup_news(visit, reader),
    ]
    new = [one for one in found if one.time > opened.get(get_page_key(one.address), 0)]
    return sorted(new, key=lambda one: one.time, reverse=True)


def _build_line(visit: Visit, one: NewsAnswer, reader: Reader) -> PastEvent:
    words, said = _describe(one, reader)
    return PastEvent(one.time, words, said or "", _get_path(visit, one))


def _describe(one: NewsAnswer, reader: Reader) -> tuple[str, str | None]:
    """Return the headline of a news item, and a line with its details or a quote. The line is None if there is none."""
    if one.decided is not None:
        return one.decided.title or f"{status.format_decision_title(one.decided)}.", status.describe_decision(
            one.decided, reader
        ).words
    if one.kind == "minutes":
        return status.describe_news(one, reader), one.text
    no = parse_objection(one.text)
    said = " ".join(
        (one.text or "").split() if no is None else (no or reader.language.gettext("Not as it stands")).split()
    )
    begins = f"{said[:_MAX_QUOTE_LENGTH]}{'…' if len(said) > _MAX_QUOTE_LENGTH else ''}"
    return status.describe_news(one, reader), reader.language.gettext("“%(title)s”", title=begins) if said else None


def _get_path(visit: Visit, one: NewsAnswer) -> str:
    """Return the path of the page with more about a news item."""
    if one.decided is not None:
        sort = "asked" if one.decided.above or one.decided.by else _PAGE_PREFIXES[one.decided.sort]
        return f"{visit.path}/{sort}/{one.decided.id}"
    if one.on is None:
        return f"{visit.path}/us"
    if one.kind == "folded":
        return f"{visit.path}/w/{one.on}"
    return visit.get_page_path(parse_operation_id(one.on))


def _list_notices(visit: Visit, since: int, reader: Reader) -> Iterator[PastEvent]:
    """Yield the notices that only inform the reader and ask for nothing, such as a meeting that was called or an
    expense.

    since: older ones are left out (ms).
    """
    service, zone = visit.service, reader.language.zone
    for one in list_inbox_items(service, visit.council, visit.me, since, zone=zone):
        if one.section == "news" and one.time > since:
            words = describe_pending(visit, one, reader).words
            title, more = (words, "") if one.title is None else (one.title, words)
            yield PastEvent(one.time, title, more, get_answer_path(visit, one))


def _list_backup_news(visit: Visit, reader: Reader) -> Iterator[PastEvent]:
    """Yield a news item if this computer's data was recently restored from a backup.

    The item stays at the top as long as members have to repeat something that was lost, such as removing a member.
    """
    made, restored = find_backup_time(visit.hall), find_restore_time(visit.hall)
    if made is None or restored is None:
        return
    language = reader.language
    words = language.gettext(
        "This hall was restored from a backup made on %(date)s at %(hour)s.",
        date=language.date(made, reader.now),
        hour=language.hour(made),
    )
    is_open = list_reminders(visit) or list_unopenable_ballots(visit)
    yield PastEvent(reader.now + 1 if is_open else restored, words, "", f"{visit.path}/restored")
