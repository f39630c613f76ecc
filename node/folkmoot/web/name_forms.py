"""Build the forms in which a delegate gives a federation her name."""

from typing import NamedTuple

from folkmoot.engine.councils.foreign_subjects import can_pass
from folkmoot.formats.parsing.delegate_names import parse_delegate_name
from folkmoot.views.messages.federation.delegate_names import describe_name, describe_name_readers
from folkmoot.views.queries.federation.delegate_names import build_name_answer
from folkmoot.views.schemas.delegate_names import DelegateNameAnswer
from folkmoot.web.delegate_roles import find_home_visit
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class NameBox(NamedTuple):
    """The part of an offer to serve that asks for the reader's name.

    suggested: the name that she has given, or else the one on her commune's roll. Empty if neither is valid.
    readers: the sentence on who could read it.
    """

    suggested: str
    is_ticked: bool
    readers: str


class NameForm(NamedTuple):
    """What the reader has told a federation about her name. status: the same in a sentence."""

    answer: DelegateNameAnswer
    box: NameBox
    status: str


def _suggest_name(visit: Visit) -> str:
    home = find_home_visit(visit)
    is_person = home.council.head.members[home.me].seat is None
    return (is_person and parse_delegate_name(home.names.own_name(home.me) or "")) or ""


def build_founder_box(visit: Visit) -> NameBox | None:
    """Return the box for a federation that the reader is about to found, which is not public. None under old rules."""
    suggested = _suggest_name(visit)
    readers = visit.names.language.gettext("The other communes can then see your name.")
    return NameBox(suggested, bool(suggested), readers) if can_pass(visit.council) else None


def build_name_form(visit: Visit, parent: str) -> NameForm | None:
    """Return the form for the council with the id `parent`. None if names cannot be sent there."""
    answer = build_name_answer(visit.service, visit.council, parse_operation_id(parent), visit.person)
    if not answer.can_send or visit.is_for_download:
        return None
    suggested = answer.name or _suggest_name(visit)
    is_ticked = answer.name is not None or (answer.is_public is False and not answer.has_answered and bool(suggested))
    language = visit.names.language
    box = NameBox(suggested, is_ticked, describe_name_readers(answer, language))
    return NameForm(answer, box, describe_name(answer, language))


def list_name_questions(visit: Visit) -> list[NameForm]:
    """List a form for each parent council in which the reader is the delegate, and has not answered about her name."""
    now = visit.service.clock()
    forms = (
        build_name_form(visit, format_operation_id(parent))
        for parent, mandate in sorted(visit.council.head.mandates.items())
        if parent in visit.council.head.parents and now <= mandate.until and mandate.delegates[0][0] == visit.person
    )
    return [form for form in forms if form is not None and not form.answer.has_answered]
