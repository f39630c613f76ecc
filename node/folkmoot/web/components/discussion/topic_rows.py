"""The row of a topic, with its last message and the number of new ones, for "Topics" and the home page."""

from collections.abc import Collection
from datetime import datetime
from functools import cache, partial
from typing import Final, NamedTuple

from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.queries.discussion.discussion_news import read_words
from folkmoot.views.queries.discussion.discussions import find_discussion, get_writer, list_contributions
from folkmoot.views.queries.operations import find_title
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.web.components.discussion.talks import build_talk_heading
from folkmoot.web.components.discussion.unread_comments import read_new, read_visible
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit

RECENT_OPERATIONS: Final = 5_000
"""How far back lists look for messages at first, so that their cost does not grow with the log."""
_MAX_WORDS: Final = 160


class LastMessage(NamedTuple):
    """What a row shows of a discussion. new: the number of messages that the reader has not seen."""

    author: PersonAnswer
    words: str
    when: str
    new: int = 0
    is_mention: bool = False


class TopicRow(NamedTuple):
    """A row for `topic_row.html`.

    words: the topic's status.
    answered: how many have answered, or agree.
    people: the number of people who are asked, 0 for no dots.
    needed: how many of them have to answer, None for all.
    """

    title: str | None
    words: str
    address: str
    answered: int = 0
    people: int = 0
    needed: int | None = None
    suggestions: int = 0
    is_draft: bool = False
    is_waiting: bool = False
    last: LastMessage | None = None


def map_last_messages(visit: Visit, first: int) -> dict[bytes, bytes]:
    """Map discussions to their last visible message from a position in the log on, the latest arrival first."""
    council = visit.council
    last = dict[bytes, bytes]()
    remarks = council.discussion.remarks
    talks = council.talks.operations
    annotations = council.annotations.operations
    versions = council.discussion.proposal_of
    find_subject = cache(partial(find_discussion, council))
    for id in reversed(council.dag.ids[first:]):
        message = council.annotations.suggestion(id) if id in annotations else remarks.get(id)
        if message or id in talks or id in versions:
            subject = find_subject(message.on if message else id)
            if subject not in last and read_visible(visit, id) is not None:
                last[subject] = id
    return last


def build_last_message(visit: Visit, topic: bytes, only: Collection[bytes] | None = None) -> LastMessage:
    """Return the last visible message of a topic, or else who began it. only: a part of its messages."""
    council = visit.council
    subject = find_discussion(visit.council, topic)
    ids = {topic, *(list_contributions(council, subject) if only is None else only)}
    latest = sorted(ids, key=council.dag.rows.__getitem__, reverse=True)
    last = next((id for id in latest if read_visible(visit, id) is not None), topic)
    new = [text for id, text in read_new(visit, subject, with_first=True).items() if id in ids]
    is_mention = any(text and visit.mentions.is_mentioned(visit.me, text) for text in new)
    return build_message(visit, last)._replace(new=len(new), is_mention=is_mention)


def build_message(visit: Visit, id: bytes) -> LastMessage:
    """Return the author, first words and time of a message. Hidden, muted and erased ones have no words."""
    council = visit.council
    reader = get_reader(visit)
    language = reader.language
    words = ""
    if read_visible(visit, id) is not None and id not in council.ballot_box.ballots:
        words = read_words(visit.service, council, id)
        if id in council.discussion.proposal_of:
            body = council.discussion.proposals[council.discussion.proposal_of[id]].versions[id].body
            words = attachment_text(visit.service, council, id, getattr(body, "note", None)) or ""
    time = min(council.time_of(id), reader.now)
    day, today = (datetime.fromtimestamp(one / 1000, language.zone).date() for one in (time, reader.now))
    shows_hour = day == today and not language.has_full_dates
    when = language.hour(time) if shows_hour else language.format_near_day(day.isoformat(), reader.now)
    author = visit.names.person(get_writer(council, id))
    return LastMessage(author, shorten_words(visit, words), when)


def shorten_words(visit: Visit, text: str) -> str:
    """Return the beginning of a message on one line, without the sign of an objection."""
    if (objection := parse_objection(text)) is not None:
        text = objection or visit.names.language.gettext("I disagree")
    text = collapse_spaces(text)
    return text if len(text) <= _MAX_WORDS else f"{text[:_MAX_WORDS].rsplit(' ', 1)[0]} …"


def find_shown_title(visit: Visit, topic: bytes) -> str | None:
    """Return the title of a proposal, vote or talk. That of a hidden, muted or erased talk only names its author."""
    talk = visit.council.talks.operations.get(topic)
    return find_title(visit.service, visit.council, topic) if talk is None else build_talk_heading(visit, talk).title
