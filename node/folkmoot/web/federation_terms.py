"""The rows of decisions about other councils."""

import json
from collections.abc import Mapping, Sequence
from textwrap import shorten
from typing import Any, Final

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.relayed_words import find_instructed_ballot, is_relay, read_relayed_words
from folkmoot.engine.councils.representation import limit_mandate_end
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.federation.relay_notes import build_relay_notes
from folkmoot.views.messages.federation.waiting_details import list_asked_notes, word_asked_effect
from folkmoot.views.messages.federation.waiting_effects import AskedEffect, find_asked_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.phrases import format_term, is_endless
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.councils_above import list_questions
from folkmoot.views.queries.federation.implied_answers import find_answer_in_vote, find_approved_answer
from folkmoot.views.queries.federation.mandate_renewal import Term
from folkmoot.web.effect_views import EffectLine, EffectView, lay_out, view_decision, view_effect
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.council.operations.seats import Instruct, Join
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.light_client.mandate import MAX_DELEGATES
from folkmoot_protocol.time_units import DAY_MS

_MAX_QUOTED_LENGTH: Final = 300


def _find_ballot(visit: Visit, instruction: Mapping[str, Any]) -> tuple[Council, Ballot] | None:
    return next(
        (one for one in list_questions(visit.service, visit.council) if one[1].id == instruction["ballot"]), None
    )


def view_instructed_effect(visit: Visit, effect: object) -> EffectView | None:
    """Return the subject of the parent's ballot that an instruction answers.
    None for other effects and its own texts.
    """
    found = _find_ballot(visit, effect.data()) if isinstance(effect, Instruct) else None
    if found is None:
        return None
    parent, ballot = found
    if ballot.endorsing:
        view = view_asked_effect(visit, find_asked_effect(visit.service, parent, ballot))
        return _view_relayed_text(visit, parent, ballot) if view is None and is_relay(ballot) else view
    return view_decision(visit, format_operation_id(ballot.id), format_operation_id(parent.id))


def is_yes_an_answer(visit: Visit, id: str) -> bool:
    """Return whether a yes in one of this council's ballots also signs the answer that it proposes."""
    ballot = visit.council.ballot_box.ballots.get(parse_operation_id(id))
    if ballot is None or visit.me not in visit.council.head.members:
        return False
    answer = find_answer_in_vote(visit.service, ballot, "yes") or find_approved_answer(visit.service, ballot, "yes")
    return answer is not None


def view_answered_relay(visit: Visit, id: str) -> EffectView | None:
    """Return the question from further up that one of this council's ballots answers, or None. Guests get none."""
    ballot = visit.council.ballot_box.ballots.get(parse_operation_id(id))
    if ballot is None or ballot.endorsing or visit.me not in visit.council.head.members:
        return None
    effect = read_effect(ballot.body.effect)
    above = find_instructed_ballot(visit.service.councils, effect)
    return view_instructed_effect(visit, effect) if above is not None and is_relay(above) else None


def _view_relayed_text(visit: Visit, parent: Council, relay: Ballot) -> EffectView:
    notes = build_relay_notes(visit.service, relay)
    text = read_relayed_words(visit.service, relay).text or ""
    title = get_endorsement_title(visit.service, parent, relay)
    lines = [EffectLine([("same", line)]) for line in text.splitlines() if line.strip()]
    return EffectView(title, title, [("", lines)] if lines else [], notes=[notes.missing or notes.caution or ""])


def view_asked_effect(visit: Visit, asked: AskedEffect | None) -> EffectView | None:
    """Return the view of an effect that waits for the communes, with its notes. None stays None."""
    if asked is None:
        return None
    language = visit.names.language
    view = lay_out(word_asked_effect(asked, language), language)._replace(notes=list_asked_notes(asked, language))
    if not isinstance(asked.sheet.effect, Join):
        return view
    # Its only row is a check code, which means nothing until one has read what is asked.
    consequence, *notes = view.notes
    groups = [("", [EffectLine([("same", consequence)])]), *_quote_invitation(visit, asked), *view.groups]
    return view._replace(groups=groups, notes=notes)


def _quote_invitation(visit: Visit, asked: AskedEffect) -> list[tuple[str, list[EffectLine]]]:
    """Return the start of the reason for a motion to join. Pages put the invitation there, with the purpose.

    Empty if the reader may not follow that council's debate.
    """
    if asked.source is None:
        return []
    service, council, id = asked.source
    body = council.motions[id].body if id is not None and id in council.motions else None
    if id is None or not isinstance(body, Move) or not (council is visit.council or shares_debate(council)):
        return []
    message = attachment_text(service, council, id, body.reason) or ""
    paragraphs = [shorten(one, _MAX_QUOTED_LENGTH, placeholder="…") for one in message.split("\n\n")[:2]]
    lines = [EffectLine([("same", one)]) for one in paragraphs if one]
    mover = PeopleNames(service, council).person(council.membership_of(id)).name
    label = visit.names.language.gettext("%(name)s gives this reason", name=mover)
    return [(label, lines)] if lines else []


def describe_early_end(visit: Visit, people: Sequence[bytes], term: Term) -> str | None:
    """Say when a term ends and why, if that is with the term of one of these people in the visited council."""
    names = visit.names
    language = visit.names.language
    limiting = [one for one in people if limit_mandate_end(visit.council, [one], term.until + 1) == term.until]
    if not limiting:
        return None
    date = language.format_end(term.until, visit.service.clock())
    council = names.council(visit.council.id)
    if visit.person in limiting:
        return language.gettext("Until %(date)s, when your term in %(council)s ends.", date=date, council=council)
    return language.gettext(
        "Until %(date)s, when the term of %(name)s in %(council)s ends.",
        date=date,
        name=names.key_holder(limiting[0]),
        council=council,
    )


def view_candidacy(visit: Visit, parent: str, others: str, after: bool, term: Term) -> EffectView:
    """Return the mandate that a form would move. The arguments are those of `candidate` in
    parent_council.js.
    """
    rest = [person for one in json.loads(others or "[]") if (person := bytes.fromhex(one["person"])) != visit.person]
    people = [*rest, visit.person] if after else [visit.person, *rest]
    unsigned = {"device": bytes(32), "grant": bytes(64), "possession": bytes(64)}
    delegates = [{"person": person, **unsigned} for person in people[:MAX_DELEGATES]]
    effect = {"kind": "mandate", "parent": parse_operation_id(parent), "delegates": delegates}
    view = view_effect(visit, {**effect, "since": visit.service.clock(), "until": 0})
    # The phone only chooses the key when it signs, so the rows after the people would be wrong.
    length = describe_early_end(visit, people, term) or _describe_length(visit, parse_operation_id(parent), term)
    return view._replace(groups=[*view.groups[:2], ("", [EffectLine([("same", length)])])])


def _describe_length(visit: Visit, parent: bytes, term: Term) -> str:
    """Say how long a mandate would apply. Of a term that has begun already, only the end is named."""
    language = visit.names.language
    now = visit.service.clock()
    present = visit.council.head.mandates.get(parent)
    has_begun = term.since < now - DAY_MS or (present is not None and term == (present.since, present.until))
    if has_begun and not is_endless(*term):
        return language.gettext("This applies until %(date)s.", date=language.format_end(term.until, now))
    return language.gettext("This applies %(time)s.", time=format_term(*term, language))
