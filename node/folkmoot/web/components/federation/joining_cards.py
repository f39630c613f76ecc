"""Find the two questions that a federation asks when it joins a larger one, so that one card can answer both."""

from collections.abc import Iterator, Mapping

from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.views.queries.federation.councils_above import find_item_above
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.operations.seats import Join, Mandated
from folkmoot_protocol.ids import parse_operation_id


def list_joining_pairs(visit: Visit, forms: Mapping[str, AnswerForm]) -> Iterator[tuple[str, str]]:
    """Yield the ids of a question about joining and of the one about the delegate there, if both cards have buttons.

    forms: those of the reader's unanswered cards, by id.
    """
    joins = dict[object, str]()
    mandates = dict[object, str]()
    for id, form in forms.items():
        if form.template != "question_card.html" or not (form.what["is_whole"] and form.what["effect"]):
            continue
        item = find_item_above(visit.service, visit.council, parse_operation_id(id))
        asked = (
            None
            if item is None
            else find_asked_effect(visit.service, item.council, item.council.ballot_box.ballots[item.id])
        )
        if item is not None and asked is not None and isinstance(effect := asked.sheet.effect, Join | Mandated):
            (joins if isinstance(effect, Join) else mandates)[item.council.id, asked.sheet.council, effect.parent] = id
    return ((id, mandates[key]) for key, id in joins.items() if key in mandates)
