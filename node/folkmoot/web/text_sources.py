"""Say where a text from `member_texts` comes from: its page, that page's title, its author and its date."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.discussion.attachments import load_title
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.operations import find_title
from folkmoot.web.member_texts import (
    TextKey,
    find_body,
    find_feature_texts,
    find_import,
    find_page,
    find_subject,
    is_folded,
)
from folkmoot.web.operation_hooks import TextSource
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


def describe_source(visit: Visit, council: Council, names: PeopleNames, key: TextKey, time: int) -> TextSource:
    """Return where a text comes from.

    council, names: those of the text, which can be in another of the reader's councils.
    time: the text's time from `list_texts`.
    """
    id = key[0]
    reader = get_reader(visit)
    body = find_body(council, key[0])
    if (imported := find_import(body)) is not None:
        return imported.describe_source(visit.service, reader, council, *key, time)
    return TextSource(
        _find_subject_title(visit, council, id) or _name_untitled(council, id, reader.language),
        f"/c/{format_operation_id(council.id)}/{find_page(council, id)}",
        _describe_author(council, id, names.person(council.membership_of(id)).name, reader.language),
        reader.language.day(time, reader.now),
    )


def _find_subject_title(visit: Visit, council: Council, id: bytes) -> str | None:
    subject = find_subject(council, id)
    if is_folded(council, subject):
        return None
    title = getattr(find_body(council, subject), "title", None)
    return find_title(visit.service, council, subject) or (
        None
        if title is None or _find_feature_name(council, subject)
        else load_title(visit.service, council, subject, title)
    )


def _find_feature_name(council: Council, id: bytes) -> str:
    texts = find_feature_texts(council, id)
    return "" if texts is None else texts.name


def _name_untitled(council: Council, id: bytes, language: Language) -> str:
    if name := _find_feature_name(council, id):
        return language.gettext(name)
    if id in council.assemblies:
        return language.gettext("Assembly")
    return language.gettext("A comment")


def _describe_author(council: Council, id: bytes, name: str, language: Language) -> str:
    if council.annotations.suggestion(id) is not None:
        return language.gettext("A suggestion by %(name)s", name=name)
    if id not in council.discussion.proposal_of:
        return name
    current = find_current_text(council, council.discussion.proposals[council.discussion.proposal_of[id]])
    if current.version.id == id:
        return name
    if current.why == "decided":
        return language.gettext("Not the decided text, but a version by %(name)s", name=name)
    return language.gettext("Not the proposal's current text, but a version by %(name)s", name=name)
