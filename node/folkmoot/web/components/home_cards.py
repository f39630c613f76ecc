"""Build the cards on the home page: one for each pending item that the reader has to answer, or just answered.

The cards form a list, in which one is open at a time.
"""

from collections.abc import Collection, Iterator, Sequence
from typing import Final, NamedTuple

from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.ballot_status import describe_extension
from folkmoot.views.messages.federation.leads import describe_lead
from folkmoot.views.messages.reader_context import StatusText
from folkmoot.views.pending.overtaken_rules import STILL_AGREE
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.federation.extensions_above import describe_extension_above
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.web import hooks
from folkmoot.web.components.ballots import answer_forms
from folkmoot.web.components.federation.joining_cards import list_joining_pairs
from folkmoot.web.components.federation.question_card import build_question_card
from folkmoot.web.components.pending_items import describe_pending, get_answer_path, get_due_time, get_item_key
from folkmoot.web.delegate_roles import find_represented_council, is_group_visit
from folkmoot.web.effect_views import EffectView, view_briefly, view_decision
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id

_MAX_SHOWN: Final = 5
_MAX_FORMS: Final = 10
"""The most cards with buttons on the home page. The others link to the page on which their item is answered."""
_MAX_ANSWERED: Final = 20
_VOTES: Final = ("vote", "vote-again", "touched")
_ANSWERS_ABOVE: Final = ("instruct", "instruct-by-vote", "endorse")
_READ_KINDS: Final = (
    *_VOTES,
    "proposal",
    "changed",
    "alternative",
    "carried",
    "join",
    "motion",
    "rules-carried",
    "instruct",
    "instruct-by-vote",
    "endorse",
    "question",
    "agree-again",
    "endorse-again",
    "instruct-again",
)
"""The kinds of cards on which members first read a text or a question, and then answer it.

Cards of other kinds ask members to do something, such as to take a shift.
"""
_FORM_KINDS: Final = ("vote", "vote-again", "proposal", "changed", "alternative", "carried", "join")
"""The kinds of cards on the home page for which `answer_forms` can build the buttons.

Cards of other kinds can be about the same ballots and proposals, for example if a decision has to be carried out.
"""


class HomeCard(NamedTuple):
    """A card on the home page for a vote, question or task that the reader has to answer or has just answered.

    item: the id of that vote, question or task.
    key: the key under which the browser remembers that the reader has dismissed the card.
    form: the card's buttons; None if the item is answered on its own page, `address`.
    answered: whether the reader has answered it since they opened the page.
    is_read_first: whether the link to its page is labelled "Read and answer".
    effect: the first rows of what its motion or vote would change.
    lead: which answer leads, for the closed card, if only its form says so otherwise.
    latest_end: for a vote, when the overtime after `until` is over, ms.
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
    effect: EffectView | None = None
    lead: str = ""
    latest_end: int | None = None

    @property
    def place(self) -> str:
        """The HTML id of the card's element on the page.

        Several cards can be about the same vote or proposal. Only one of them has buttons. The ids of the others end
        with the kind of the card.
        """
        return f"i{self.item[-16:]}{'' if self.form else self.key.partition(' ')[0]}"


def build_cards(visit: Visit, pending: Sequence[tuple[Visit, TurnAnswer]]) -> list[HomeCard]:
    """Build the home page's cards for the votes, questions and tasks that the reader has to answer or just answered.

    The earliest deadline comes first.

    pending: the unanswered items, each with a `Visit` to the council that asks, as `list_waiting` returns them.
    """
    entries = list[tuple[float, int, str, HomeCard]]()
    for index, (item_visit, item) in enumerate(pending):
        with visit.service.faults.isolate("features", "a pending item"):
            card = _build_card(visit, item_visit, item, has_form=index < _MAX_FORMS)
            entries.append((get_due_time(item), item.time, item.id, card))
    entries += _list_answered(visit, {item.id for _, item in pending})
    return _merge_joining(visit, [card for *_, card in sorted(entries, key=lambda entry: entry[:3])])


def _merge_joining(visit: Visit, cards: list[HomeCard]) -> list[HomeCard]:
    """Move the question about a federation's delegate onto the card that asks whether it joins at all."""
    forms = {card.item: card.form for card in cards if card.form is not None and not card.answered}
    for join, mandate in list_joining_pairs(visit, forms):
        first = forms[join]
        second = forms[mandate]
        # The card states one deadline, which must hold for both.
        earlier = min(first, second, key=lambda form: form.until or 0)
        form = first._replace(what={**first.what, "companion": second.what})
        cards = [
            card._replace(form=form, until=earlier.until, words=earlier.what["headline"])
            if card.form is first
            else card
            for card in cards
            if card.form is not second
        ]
    return cards


def build_own_cards(visit: Visit) -> list[HomeCard]:
    """Build the home page's cards for questions that only the reader is asked, such as an invitation to a group.

    A card is marked as answered if its form has the template variable `is_answered` set, which means that the reader is
    waiting for others.
    """
    forms = hooks.list_own_questions.collect(visit.service.faults, visit)
    return [
        HomeCard(id, id, form.title or "", form=form, answered=bool(form.what.get("is_answered")))
        for form in forms
        for id in [str(form.what["id"])]
    ]


def split_cards(cards: Sequence[HomeCard], before: int) -> tuple[Sequence[HomeCard], Sequence[HomeCard]]:
    """Split the home page's cards into `(visible, collapsed)`. A single card is never collapsed on its own.

    before: how many other items the page shows above the cards. Each leaves room for one card less.
    """
    room = max(1, _MAX_SHOWN - before) + sum(card.answered for card in cards)
    return (cards, ()) if len(cards) <= room + 1 else (cards[:room], cards[room:])


def _build_card(visit: Visit, item_visit: Visit, item: TurnAnswer, *, has_form: bool) -> HomeCard:
    """Build the home page's card for a vote, question or task (`item`) that waits for the reader's answer.

    The card has a title, a status text, the deadline, and a link or buttons for answering.

    visit: the reader's `Visit` to the council whose page is shown.
    item_visit: their `Visit` to the council that the item belongs to.
    has_form: whether the card may have buttons.
    """
    reader = get_reader(item_visit)
    state = _describe_extended_vote(item_visit, item) or describe_pending(item_visit, item, reader)
    text = state.words
    effect = _view_effect(item_visit, item) if has_form else None
    question = None
    if effect is not None and item.who is not None and item.kind in ("motion", "rules-carried"):
        question = effect.question
        text = reader.language.gettext("By %(name)s", name=item.who.name)
        if item.says == STILL_AGREE:
            question = reader.language.gettext("Do you still agree?")
            text = reader.language.gettext(
                "%(name)s’s change is the same, but another was decided first.", name=item.who.name
            )
    if item_visit is not visit:
        own_name = collapse_spaces((find_represented_council(item_visit) or visit).council.charter.name)
        prefix = (
            reader.language.gettext("In %(name)s.", name=item.council_name)
            if is_group_visit(visit, item_visit)
            else reader.language.gettext("For %(council)s, in %(above)s.", council=own_name, above=item.council_name)
        )
        text = f"{prefix} {text}"
    form = _build_form(visit, item.id, item) if has_form and item_visit is visit else None
    lead = ""
    if form is not None and (headline := form.what.get("headline")):
        text = headline
        lead = "" if item.lead is None else describe_lead(item.lead.answer, item.lead.sides, reader.language)
    if item.kind in _ANSWERS_ABOVE:
        extension = describe_extension_above(item_visit.service, item_visit.council, parse_operation_id(item.id))
        text = text if extension is None else f"{extension} {text}"
    ballot = item_visit.council.ballot_box.ballots.get(parse_operation_id(item.id)) if item.kind in _VOTES else None
    if ballot is not None and ballot.body.committee is not None:
        text = f"{ballot.body.committee}: {text}"
    title = question or _choose_title(item, form)
    return HomeCard(
        item=item.id,
        key=get_item_key(item),
        title=title or text,
        words=text if title else "",
        until=item.until,
        latest_end=item.latest_end,
        address=get_answer_path(item_visit, item),
        form=form,
        is_vote=item.kind in _VOTES,
        is_read_first=item.kind in _READ_KINDS,
        effect=effect,
        lead=lead,
    )


def _view_effect(visit: Visit, item: TurnAnswer) -> EffectView | None:
    if item.kind == "rules-carried":
        change = find_overtaken_change(visit.council, parse_operation_id(item.id))
        return view_briefly(visit, change.merged.data()) if change and change.merged else None
    return view_decision(visit, item.id, is_brief=True) if item.kind in ("motion", *_VOTES) else None


def _choose_title(item: TurnAnswer, form: AnswerForm | None) -> str | None:
    """Return the title of what a card's buttons sign. An amendment keeps the old one,
    since its changes show the new.
    """
    if form is None:
        return item.title
    is_other_text = form.what.get("has_buttons") and (not item.title or item.title != form.what["changed"].basis_title)
    return form.title if is_other_text or form.template in ("answer_ballot.html", "question_card.html") else item.title


def _describe_extended_vote(visit: Visit, item: TurnAnswer) -> StatusText | None:
    """Say why a vote is open after a deadline, and until when. None for other pending items.

    visit: the reader's `Visit` to the council that the item belongs to.
    """
    if item.kind not in _VOTES or item.kind == "vote-again":
        return None
    ballot = ballots.get_ballot(visit.council, parse_operation_id(item.id))
    line = ballots.build_ballot_line(visit.service, visit.council, visit.names, ballot)
    words = describe_extension(line, get_reader(visit))
    return StatusText("extended", f"{item.warning} {words}".lstrip()) if words else None


def _build_form(visit: Visit, id: str, item: TurnAnswer | None = None) -> AnswerForm | None:
    """Return the buttons (a form) with which the reader answers a vote, question or task right on the home page.

    None if it has to be answered on its own page.

    item: None if the reader has just answered it.
    """
    if _find_operation(visit, id) is None:
        return build_question_card(visit, id) if item is None or item.kind == "endorse" else None
    form = None
    if item is None or item.kind in _FORM_KINDS:
        form = answer_forms.build_answer_form(visit, id, item.page if item else None)
    return form or hooks.build_answer_form.find(visit.service.faults, visit, id)


def _find_operation(visit: Visit, id: str) -> bytes | None:
    """Return the operation with this id. None if the council has none, since not every card is about an operation."""
    try:
        operation_id = parse_operation_id(id)
    except Malformed:
        return None
    return operation_id if operation_id in visit.council.dag.rows else None


def _list_answered(visit: Visit, waiting: Collection[str]) -> Iterator[tuple[float, int, str, HomeCard]]:
    """Yield (deadline, time, id, card) for each item that the reader has answered since opening the page.

    The page's script reports these items in the header `answered`. The first three values are the sort key.

    waiting: the ids of items that still need an answer, which are skipped.
    """
    for id in visit.browser.headers.get("answered", "").split()[:_MAX_ANSWERED]:
        operation_id = _find_operation(visit, id)
        if id in waiting:
            continue
        form = None
        with visit.service.faults.isolate("features", "an answered item", (Refused,)):
            form = _build_form(visit, id)
        if form is not None and form.title is not None:
            card = HomeCard(id, "", form.title, form=form, answered=True)
            yield form.until or float("inf"), visit.council.time_of(operation_id) if operation_id else 0, id, card
