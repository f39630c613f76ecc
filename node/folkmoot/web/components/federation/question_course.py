"""The course of a federation's question, for its page: the stages, the text, and the answers so far."""

from dataclasses import replace
from typing import Any, Literal, NamedTuple

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_outcomes import describe_late_end
from folkmoot.views.messages.federation.delegate_wording import adapt_language
from folkmoot.views.messages.federation.parent_council import describe_seat_vote
from folkmoot.views.messages.federation.relay_notes import build_relay_notes
from folkmoot.views.messages.federation.waiting_effects import AskedEffect, build_sheet, find_asked_effect
from folkmoot.views.messages.outcomes import describe_setback
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.text_changes import compare_in_thread
from folkmoot.views.queries.federation.delegate_votes import asks_member_councils
from folkmoot.views.queries.federation.endorsement_subjects import find_epoch_in_force
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.federation.federation_questions import (
    FederationQuestion,
    find_delegate_assent,
    find_federation_question,
    find_question_title,
    find_version_above,
    get_lasting_id,
)
from folkmoot.views.queries.federation.head_counts import build_head_counts, list_running_parts
from folkmoot.views.queries.federation.list_routes import find_tally_route
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.federation.tally_standing import find_tally_standing
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.head_counts import HeadRow
from folkmoot.web.components.ballots.voted_texts import make_foreign
from folkmoot.web.components.discussion.change import ChangeView, build_change
from folkmoot.web.components.federation.commune_questions import describe_question
from folkmoot.web.components.federation.question_rows import (
    Mark,
    describe_stage,
    describe_wait,
    find_own_seat,
    list_marks,
)
from folkmoot.web.federation_terms import view_asked_effect
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.ids import format_operation_id


class Step(NamedTuple):
    """A stage on the way of a question. `stopped`: it got no further."""

    name: str
    words: str = ""
    state: Literal["done", "current", "stopped", "ahead"] = "ahead"


def describe_course(visit: Visit, parent: Council, question: FederationQuestion) -> dict[str, Any]:
    """Return the template's values for a question of `parent`, which is the reader's council or one above it."""
    service = visit.service
    language = visit.names.language
    vote = question.vote
    endorsement = _find_endorsement(visit, parent, question)
    is_readable = parent is visit.council or shares_debate(parent)
    setback = question.setback
    if setback is not None and setback.ballot is not None and vote is not None and vote.final is not None:
        setback = None  # The vote's own result says more.
    # Inside the federation, the rows also say which answers are on their way or came too late.
    asking = question.asking if parent is visit.council else None
    detailed = [vote, asking] if is_readable else []
    seat = None if vote is None or question.asking is None else find_own_seat(visit, vote)
    heads = build_head_counts(service, parent, vote) if vote and is_readable and not question.asking else None
    return {
        "counts": [] if heads is None else [(PeopleNames(service, parent).council(parent.id), heads)],
        "tier_parts": _list_tier_parts(visit, question),
        "question": question,
        "title": find_question_title(service, parent, question),
        "stage": describe_stage(visit, parent, question),
        "steps": list_steps(visit, parent, question),
        "text": endorsement,
        "marks": list_marks(visit, endorsement.councils) if endorsement and question.asking else [],
        "consequences": None if endorsement is None else endorsement.text,
        "effect": view_asked_effect(visit, _find_effect(visit, parent, question)),
        "setback": setback and describe_setback(setback, adapt_language(language, parent.charter.name)),
        "late_end": describe_late_end(question.late_end, language),
        "successor": _find_successor(visit, parent, question),
        "delegate_marks": _list_delegate_marks(visit, parent, question) if is_readable else [],
        "assent": find_delegate_assent(service, parent, visit.council, question),
        "earlier_vote": vote
        and seat
        and describe_seat_vote(build_seat_vote(service, parent, vote, seat), language, has_ended=bool(vote.certified)),
        "votes": [
            describe_question(replace(visit, council=parent), one)
            for one in detailed
            if one and asks_member_councils(one)
        ],
    }


def _list_tier_parts(visit: Visit, question: FederationQuestion) -> list[HeadRow]:
    """List what the communes of the reader's middle tier have answered to a vote above that has no result yet."""
    vote = question.vote
    if vote is None or vote.final is not None or not visit.council.head.seats:
        return []
    is_tallied = find_tally_route(visit.service, visit.council, vote) is not None
    return list_running_parts(visit.service, visit.council, vote) if is_tallied else []


def _find_successor(visit: Visit, parent: Council, question: FederationQuestion) -> str | None:
    """Return the address of the version that took the place of a question's, if the reader may follow it."""
    if question.successor is None:
        return None
    if parent is visit.council:
        found = find_federation_question(visit.service, parent, None, question.successor)
    else:
        _, found = find_version_above(visit.service, visit.council, question.successor) or (None, None)
    return None if found is None else f"{visit.path}/question/{format_operation_id(get_lasting_id(found))}"


def _list_delegate_marks(visit: Visit, parent: Council, question: FederationQuestion) -> list[Mark]:
    names = PeopleNames(visit.service, parent)
    ours = (visit.me, *parent.branch.seats_of(visit.council.id))
    marks = list[Mark]()
    for id, member in parent.head.members.items():
        if member.seat is None or not member.seat.suspended:
            marks.append(Mark(names.person(id).name, "yes" if id in question.assents else "deciding", None, id in ours))
    return sorted(marks, key=lambda mark: (mark.state != "yes", mark.name.casefold()))


def _find_endorsement(visit: Visit, parent: Council, question: FederationQuestion) -> EndorsementAnswer | None:
    if question.asking is not None:
        return get_endorsement(visit.service, parent, question.asking.id)
    if question.referral is not None:
        return get_endorsement(visit.service, parent, question.referral.reason)
    return get_endorsement(visit.service, parent, question.id) if question.id in parent.head.waiting() else None


def _find_effect(visit: Visit, parent: Council, question: FederationQuestion) -> AskedEffect | None:
    if question.asking is not None:
        return find_asked_effect(visit.service, parent, question.asking)
    voted = None if question.vote is None else read_effect(question.vote.body.effect)
    effect = question.effect if question.needs_communes else None
    if isinstance(voted, CharterChange):
        effect = voted
    if question.proposal is not None or effect is None:
        return None
    sheet = build_sheet(visit.service, parent, effect.data())
    id = question.referral.reason if question.referral else None
    return AskedEffect(sheet, source=(visit.service, parent, id))


async def build_question_text(visit: Visit, parent: Council, question: FederationQuestion) -> ChangeView:
    """Return the version that a question is about. Once it is in force, it is compared with the one
    that it replaced.
    """
    change = make_foreign(await build_change(replace(visit, council=parent), question.id))
    if question.is_open or (link := find_epoch_in_force(parent, question.id)) is None:
        return change
    old = next(one["replaces"] for one in link.effects if one["kind"] == "in-force" and one["version"] == question.id)
    found = None if old is None else await compare_in_thread(visit.service, parent, old, question.id)
    return change._replace(differences=found, why=None, lookalike=None, discarded=None)


def list_first_steps(language: Language, proposer: str, *, needs_communes: bool) -> list[Step]:
    """List the stages of a commune's text that its delegate has not taken up yet."""
    return [
        Step(language.gettext("Proposed"), language.gettext("by %(name)s", name=proposer), "current"),
        Step(language.gettext("Delegates"), language.gettext("not yet")),
        *([Step(language.gettext("Communes"))] if needs_communes else []),
        Step(language.gettext("In force")),
    ]


def list_steps(visit: Visit, parent: Council, question: FederationQuestion) -> list[Step]:
    """List the stages of a question. Those of the communes are left out if the delegates decide alone."""
    language = visit.names.language
    names = PeopleNames(visit.service, parent)
    origin = build_relay_notes(visit.service, question.asking).origin
    proposer = origin if question.relays else names.person(question.proposer).name
    steps = [
        Step(language.gettext("Proposed"), language.gettext("by %(name)s", name=proposer) if proposer else "", "done"),
        _build_delegates_step(language, question),
    ]
    if _has_closed_here(visit, question):
        steps[1] = steps[1]._replace(words=language.gettext("waiting for the others"))
    if not question.needs_communes:
        return [*steps, Step(language.gettext("Decided"), "", "current" if question.stage == "decided" else "ahead")]
    endorsement = _find_endorsement(visit, parent, question)
    last = Step(language.gettext("In force"))
    if question.stage in ("in force", "replaced") and endorsement is not None and endorsement.since is not None:
        date = language.date(endorsement.since, visit.service.clock())
        state: Literal["current", "done"] = "current" if question.stage == "in force" else "done"
        if endorsement.ending:
            last = Step(language.gettext("Ended"), date, state)
        else:
            last = Step(last.name, language.gettext("from %(date)s", date=date), state)
    elif question.is_open:
        last = Step(last.name, language.gettext("not yet"))
    return [*steps, _build_communes_step(visit, question, endorsement), last]


def _has_closed_here(visit: Visit, question: FederationQuestion) -> bool:
    """Return whether a vote goes on, but the reader's commune has recorded its tally and takes no more answers."""
    if question.stage != "voting" or question.vote is None or not question.takes_answers:
        return False
    tally = find_tally_standing(visit.service, visit.council, question.vote)
    return tally is not None and tally.deadline is None


def _build_delegates_step(language: Language, question: FederationQuestion) -> Step:
    # In a vote, the members' answers can count instead of what their delegates chose.
    is_voted = question.vote is not None and question.stage != "delegates" and "assents" not in (question.entry or {})
    name = language.gettext("The vote") if is_voted else language.gettext("Delegates")
    number = len(question.assents)
    if question.stage == "delegates" or (question.stage == "voting" and question.takes_answers):
        return Step(name, language.gettext("answer now"), "current")
    if question.stage == "voting":
        return Step(name, language.gettext("waiting for the count"), "current")
    if question.relays is not None:
        return Step(name, language.gettext("passed on"), "done")
    if question.entry is None and question.is_amended:
        return Step(name, language.gettext("changed the text"), "stopped")
    if question.entry is None and question.stage != "decided":
        return Step(
            name, language.gettext("no") if question.stage == "refused" else language.gettext("no result"), "stopped"
        )
    if question.entry is None or "assents" not in question.entry:
        return Step(name, language.gettext("counted"), "done")
    return Step(name, language.ngettext("%(number)s said yes", "%(number)s said yes", number, number=number), "done")


def _build_communes_step(visit: Visit, question: FederationQuestion, answers: EndorsementAnswer | None) -> Step:
    language = visit.names.language
    name = language.gettext("Communes")
    if question.subject is None:
        return Step(name)
    if question.takes_answers:
        return Step(name, describe_wait(visit, question) or language.gettext("answer now"), "current")
    if question.stage == "communes" and answers is not None and answers.state == "asked":
        return Step(name, language.gettext("waiting for the count"), "current")
    if question.stage == "communes":
        return Step(name, language.gettext("are next"), "current")
    if answers is None or question.stage == "lapsed":
        return Step(name, language.gettext("no result"), "stopped")
    words = language.ngettext("%(number)s said yes", "%(number)s said yes", answers.endorsed, number=answers.endorsed)
    return Step(name, words, "stopped" if question.stage == "refused" else "done")
