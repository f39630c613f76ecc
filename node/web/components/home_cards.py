"""Build the cards on the home page: one for each pending item that the reader has to answer, or just answered.

The cards form a list, in which one is open at a time.
"""

from collections.abc import Collection, Iterator, Sequence
from typing import Final, NamedTuple

from node import features
from node.api.messages import status
from node.api.messages.reader_context import StatusText
from node.api.queries import ballots
from node.api.schemas.pending import TurnAnswer
from node.errors import Refused
from node.features import AnswerForm
from node.web.components import answer_forms
from node.web.components.pending_items import describe_pending, get_answer_path, get_due_time, get_item_key
from node.web.delegate_roles import is_group_visit
from node.web.rendering import get_reader
from node.web.visits import Visit
from protocol.errors import Malformed
from protocol.ids import format_operation_id, parse_operation_id

_MAX_SHOWN: Final = 5
_MAX_FORMS: Final = 10
"""The number of cards with buttons on the first page. The others have a link to the page on which the vote or question
is answered.
"""
_MAX_ANSWERED: Final = 20
_VOTES: Final = ("vote", "vote-again", "touched")
_READ_KINDS: Final = (*_VOTES, "proposal", "changed", "join", "motion", "instruct", "endorse", "question")
"""The kinds of cards on which members first read a text or a question, and then answer it. Cards of other kinds ask
members to do something, such as to take a shift.
"""
_FORM_KINDS: Final = ("vote", "vote-again", "proposal", "join")
"""The kinds of cards on the first page for which `answer_forms` can build the buttons.

Cards of other kinds can be about the same ballots and proposals, for example if a decision has to be carried out.
"""


class HomeCard(NamedTuple):
    """A card on the home page for a vote, question or task that the reader has to answer or has just answered.

    item: the id of that vote, question or task.
    key: the key under which the browser remembers that the reader has dismissed the card.
    form: the card's buttons; None if the item is answered on its own page, `address`.
    answered: whether the reader has answered it since they opened the page.
    is_read_first: whether the link to its page is labelled "Read and answer".
    """

    item: str
    key: str
    title: str
    words: str = ""
    until: int | None = None
    address: str = ""
    form: AnswerForm | None = None
    answered: bool = False
    is_vote: bool = False
    is_read_first: bool = False

    @property
    def place(self) -> str:
        """The HTML id of the card's element on the page.

        Several cards can be about the same vote or proposal. Only one of them has buttons. The ids of the others end
        with the kind of the card.
        """
        return f"i{self.item[-16:]}{'' if self.form else self.key.partition(' ')[0]}"


def build_cards(visit: Visit, waits: Sequence[tuple[Visit, TurnAnswer]]) -> list[HomeCard]:
    """Build the home page's cards for the votes, questions and tasks that the reader has to answer or just answered.

    The earliest deadline comes first.

    waits: the unanswered items, each with a `Visit` to the council that asks, as `list_waiting` returns them.
    """
    found = list[tuple[float, int, str, HomeCard]]()
    for number, (place, one) in enumerate(waits):
        with visit.service.faults.isolate("features", "a pending item"):
            card = _build_card(visit, place, one, has_form=number < _MAX_FORMS)
            found.append((get_due_time(one), one.time, one.id, card))
    found += _list_answered(visit, {one.id for _, one in waits})
    return [card for *_, card in sorted(found, key=lambda one: one[:3])]


def build_own_cards(visit: Visit) -> list[HomeCard]:
    """Build the home page's cards for questions that only the reader is asked, such as an invitation to a group.

    A card is marked as answered if its form has the template variable `is_answered` set, which means that the reader is
    waiting for others.
    """
    found: list[AnswerForm] = features.collect_from_features(visit.service.faults, "pages", "list_own_questions", visit)
    return [
        HomeCard(id, id, one.title or "", form=one, answered=bool(one.what.get("is_answered")))
        for one in found
        for id in [str(one.what["id"])]
    ]


def split_cards(cards: Sequence[HomeCard], before: int) -> tuple[Sequence[HomeCard], Sequence[HomeCard]]:
    """Split the home page's cards into `(visible, collapsed)`. A single card is never collapsed on its own.

    before: how many other items the page shows above the cards. Each leaves room for one card less.
    """
    room = max(1, _MAX_SHOWN - before) + sum(one.answered for one in cards)
    return (cards, ()) if len(cards) <= room + 1 else (cards[:room], cards[room:])


def _build_card(visit: Visit, place: Visit, one: TurnAnswer, *, has_form: bool) -> HomeCard:
    """Build the card for the pending item `one`.

    visit: the reader's `Visit` to the council whose page is shown.
    place: their `Visit` to the council that the item belongs to.
    has_form: whether the card may have buttons.
    """
    reader = get_reader(place)
    state = _describe_extended_vote(place, one) or describe_pending(place, one, reader)
    words = state.words
    if place is not visit:
        own = " ".join(visit.council.charter.name.split())
        above = (
            reader.language.gettext("In %(name)s.", name=one.council_name)
            if is_group_visit(visit, place)
            else reader.language.gettext("For %(council)s, in %(above)s.", council=own, above=one.council_name)
        )
        words = f"{above} {words}"
    form = _build_form(visit, one.id, one.kind) if has_form and place is visit else None
    return HomeCard(
        item=one.id,
        key=get_item_key(one),
        title=one.title or words,
        words=words if one.title else "",
        until=one.until,
        address=get_answer_path(place, one),
        form=form,
        is_vote=one.kind in _VOTES,
        is_read_first=one.kind in _READ_KINDS,
    )


def _describe_extended_vote(place: Visit, one: TurnAnswer) -> StatusText | None:
    """Say until when a vote was extended, and why. None unless the pending item `one` is an extended vote.

    place: the reader's `Visit` to the council that the item belongs to.
    """
    if one.kind not in _VOTES:
        return None
    ballot = ballots.get_ballot(place.council, parse_operation_id(one.id))
    line = ballots.build_ballot_line(place.service, place.council, place.names, ballot)
    state = status.describe_ballot_status(line, get_reader(place))
    return state if state.name == "extended" else None


def _build_form(visit: Visit, id: str, kind: str | None = None) -> AnswerForm | None:
    """Return the form for answering an item on the home page, or None if it has to be answered on its own page.

    kind: the kind of request; None if the reader has just answered the item.
    """
    if _find_operation(visit, id) is None:
        return None
    form = answer_forms.build_answer_form(visit, id) if kind is None or kind in _FORM_KINDS else None
    return form or features.find_in_features(visit.service.faults, "pages", "build_answer_form", visit, id)


def _find_operation(visit: Visit, id: str) -> bytes | None:
    """Return the operation with this id. None if the council has none, since not every card is about an operation."""
    try:
        about = parse_operation_id(id)
    except Malformed:
        return None
    return about if about in visit.council.dag.rows else None


def _list_answered(visit: Visit, waiting: Collection[str]) -> Iterator[tuple[float, int, str, HomeCard]]:
    """Yield (deadline, time, id, card) for each item that the reader has answered since opening the page.

    The page's script reports these items in the header `answered`. The first three values are the sort key.
    """
    for id in visit.browser.headers.get("answered", "").split()[:_MAX_ANSWERED]:
        about = _find_operation(visit, id)
        if id in waiting or about is None:
            continue
        form = None
        with visit.service.faults.isolate("features", "an answered item", (Refused,)):
            form = _build_form(visit, format_operation_id(about))
        if form is not None and form.title is not None:
            card = HomeCard(id, "", form.title, form=form, answered=True)
            yield form.until or float("inf"), visit.council.time_of(about), id, card
