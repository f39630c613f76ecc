"""The page of a motion, such as one to admit a member, fill an office or change the rules.

Members decide a motion by signing their agreement. Proposed texts have pages of their own.
"""

from litestar import Response, get
from litestar.params import FromPath
from msgspec.structs import replace

from node.api.messages import status
from node.api.messages.attachments import signed_at
from node.api.messages.contact_details import parse_contact_details
from node.api.messages.effects import describe_effect
from node.api.messages.failure_reasons import describe_failure as because
from node.api.messages.json_data import effect_data
from node.api.messages.motion_details import describe_rule_changes, format_motion_question, list_motion_consequences
from node.api.messages.objections import list_objections
from node.api.messages.reader_context import capitalize
from node.api.messages.status import describe_repeated_assent
from node.api.queries import councils, motions
from node.api.queries.assent_operations import build_assent_plan
from node.api.queries.comments import list_comments
from node.api.queries.mandates import list_delegate_seats
from node.api.queries.obsolete_motions import find_superseded_reason
from node.api.queries.related_items import list_related_items
from node.api.queries.seats import is_common_council
from node.api.schemas import MotionAnswer, RequestAnswer
from node.i18n.languages import Language
from node.pending.registry import list_pending_items
from node.web.components.matters import list_affected_texts
from node.web.components.pending_items import describe_silent_members, find_next_item, is_recently_decided
from node.web.components.tellers import is_signing_unfinished, list_leaving_warnings, list_replacement_warnings
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit, VisitDependency
from protocol.council.operations.base import Body
from protocol.council.operations.kinds import Admit, CharterChange, Move, Rekey, Remove, TellersChange
from protocol.council.operations.seats import Part
from protocol.ids import format_operation_id, parse_operation_id


@get("/c/{council:str}/m/{motion:str}", sync_to_thread=False)
def show_motion(visit: VisitDependency, motion: FromPath[str]) -> Response[str]:
    """Show the page of a motion, or of a request to join.

    motion: the id of either. A request has a page even before anyone has proposed to admit the applicant.
    """
    request = _find_request(visit, parse_operation_id(motion))
    moved = _find_motion(visit, parse_operation_id(request.motions[0] if request and request.motions else motion))
    if request is None and moved is None:
        raise AccessDenied
    open_still = moved is None or moved.state == "open"
    moved = _apply_nearest_count(visit, request, moved)
    about = [
        parse_operation_id(one) for one in ([request.request] if request else []) + ([moved.motion] if moved else [])
    ]
    against = list_objections(visit.service, visit.council, about)
    agree = (
        build_assent_plan(visit.service, visit.council, parse_operation_id(motion), visit.me) if open_still else None
    )
    effect = None if moved is None else _get_effect(visit, parse_operation_id(moved.motion))
    decided = (
        None
        if moved is None or moved.epoch is None
        else signed_at(visit.service, visit.council, visit.council.branch.links[moved.epoch].operation)
    )
    me, language = format_operation_id(visit.me), get_reader(visit).language
    answered = visit.me in against or any(one.member.membership == me for one in (moved.assents if moved else ()))
    yes = {one.member.membership for one in (moved.assents if moved else ()) if one.counts}
    return render_page(
        visit,
        "motion.html",
        "now",
        request=request,
        it=moved,
        agree=agree,
        again=None if moved is None or moved.state != "open" else describe_repeated_assent(moved, get_reader(visit)),
        asks=_describe_decision(visit, moved) or format_motion_question(visit.council, visit.names, effect, language),
        happens=[
            *list_motion_consequences(visit.council, visit.names, effect, language),
            *_list_teller_warnings(visit, effect),
            *list_side_effects(visit, effect),
        ]
        if open_still
        else _list_rule_changes(visit, moved, effect, language),
        decided=decided,
        state=None if moved is None else status.describe_motion_status(moved, get_reader(visit)),
        vain=_describe_no_effect(visit, moved),
        concerned=getattr(effect, "membership", None) == visit.me,
        reckoned=visit.names.person(effect.membership).name
        if open_still and isinstance(effect, Remove) and visit.council.charter.prompt
        else None,
        noes=[
            (visit.names.person(who).name, f"#{format_operation_id(id)}")
            for who, id in against.items()
            if format_operation_id(who) not in yes
        ],
        yes=yes,
        refused=visit.me in against,
        unheard=describe_silent_members(visit, format_operation_id(about[0])),
        after=find_next_item(visit, *map(format_operation_id, about))
        if answered and (open_still or is_recently_decided(visit, decided))
        else None,
        joining=request is not None,
        counts=isinstance(effect, TellersChange),
        unfinished=isinstance(effect, TellersChange) and is_signing_unfinished(visit, about[-1]),
        communes=is_common_council(visit.council),
        said=[
            said
            for one in about
            for said in list_comments(visit.service, visit.council, visit.names, one)
            if parse_contact_details(said.text) is None  # contact details are shown next to the names of members
        ],
    )


def _describe_no_effect(visit: Visit, answer: MotionAnswer | None) -> str | None:
    """Return a sentence that says why a motion did not go ahead.

    None unless another change made the motion obsolete while it was still open.
    """
    motion = None if answer is None else visit.council.pending().motions.get(parse_operation_id(answer.motion))
    why = None if motion is None else find_superseded_reason(visit.council, motion, visit.service.clock())
    language = get_reader(visit).language
    return None if why is None else language.gettext("This did not go ahead: %(why)s.", why=because(why, language))


def _list_teller_warnings(visit: Visit, effect: object) -> list[str]:
    """Return warnings about the tellers (the computers that count votes) for the page of a motion.

    A motion to leave a parent council gets one if our computer counts votes there. A motion to replace offline tellers
    gets those of `list_replacement_warnings`, such as that open votes are lost. Empty for all other motions.

    effect: the change that the motion would make.
    """
    if isinstance(effect, Part):
        return list_leaving_warnings(visit, effect.parent)
    return list_replacement_warnings(visit) if isinstance(effect, TellersChange) else []


def list_side_effects(visit: Visit, effect: object) -> list[str]:
    """Return warnings about the side effects of the change that a motion proposes (`effect`), one sentence or two each.

    They name the parent councils in which we would lose our delegate, the texts of parent councils that would begin or
    cease to apply to us, and open ballots and motions on the same subject.
    """
    wanted = effect_data(effect.data()) if isinstance(effect, Body) else None
    found = list_related_items(visit.service, visit.council, visit.names, wanted, by_vote=False)
    return [*_list_lost_delegates(visit, effect), *list_affected_texts(visit, effect), *(one.words for one in found)]


def _list_lost_delegates(visit: Visit, effect: object) -> list[str]:
    """Return a warning for each parent council in which a motion would leave us without our current delegate.

    For example: "Ana represents us in Valley Council. Ben would take over." Empty unless the motion removes a member or
    gives them new keys.

    effect: the change that the motion would make.
    """
    if not isinstance(effect, Remove | Rekey):
        return []
    language, name, told = get_reader(visit).language, visit.names.person(effect.membership).name, []
    for parent, _ in list_delegate_seats(visit.service, visit.council, effect.membership):
        mandate, there = visit.council.head.mandates.get(parent.id), visit.names.council(parent.id)
        others = () if mandate is None else mandate.delegates[1:]
        if others:
            then = visit.names.key_holder(others[0][0])
            told.append(
                language.gettext(
                    "%(name)s represents us in %(council)s. %(other)s would take over.",
                    name=name,
                    council=there,
                    other=then,
                )
            )
        else:
            told.append(
                language.gettext(
                    "%(name)s represents us in %(council)s. No one would take over until we choose someone.",
                    name=name,
                    council=there,
                )
            )
    return told


def _get_effect(visit: Visit, motion: bytes) -> object:
    body = visit.council.motions[motion].body
    return body.effect if isinstance(body, Move) else None


def _describe_decision(visit: Visit, motion: MotionAnswer | None) -> str | None:
    """Describe what a motion decided, as in the list of decisions. None while it is open."""
    done = None if motion is None else visit.council.settled.get(parse_operation_id(motion.motion))
    if done is None or motion is None or motion.state != "effective":
        return None
    return f"{capitalize(describe_effect(visit.service, visit.council, visit.names, done[1]), visit.names.language)}."


def _list_rule_changes(visit: Visit, motion: MotionAnswer | None, effect: object, language: Language) -> list[str]:
    """List the rules that an adopted motion has changed in the charter, one sentence for each.

    Empty for other motions, whose heading says everything.

    effect: the change that the motion makes.
    """
    if motion is None or motion.epoch is None or motion.state != "effective" or not isinstance(effect, CharterChange):
        return []
    before, people = visit.council.charters[motion.epoch - 1], visit.council.branch.links[motion.epoch].members
    return describe_rule_changes(before.data(), effect.charter, len(people), language, done=True)


def _find_request(visit: Visit, id: bytes) -> RequestAnswer | None:
    """Return the request to join with this id, or the one that the motion with this id would grant, or None."""
    effect = _get_effect(visit, id) if id in visit.council.motions else None
    wanted = format_operation_id(effect.request if isinstance(effect, Admit) else id)
    return next(
        (one for one in councils.list_join_requests(visit.service, visit.council) if one.request == wanted), None
    )


def _apply_nearest_count(
    visit: Visit, request: RequestAnswer | None, motion: MotionAnswer | None
) -> MotionAnswer | None:
    """Return `motion` with the current number of supporters, and the number that is needed. None stays None.

    A member's agreement counts for all motions that propose the same change. So the numbers are taken from the one that
    is closest to being decided.

    request: the request to join that the motion is about, if any.
    """
    if motion is None:
        return None
    id = request.request if request else motion.motion
    for one in list_pending_items(visit.service, visit.council, get_reader(visit).language.zone):
        if one.id == id and one.needed is not None:
            return replace(motion, yes=one.agree or 0, needed=one.needed, idle=one.idle)
    return motion


def _find_motion(visit: Visit, id: bytes) -> MotionAnswer | None:
    """Return the motion with this id, or the first motion to admit the applicant whose request has this id, or None."""
    every = visit.council.motions
    fact = every.get(id) or next(
        (one for one in every.values() if getattr(one.body, "effect", None) == Admit(id)), None
    )
    return None if fact is None else motions.build_motion_answer(visit.service, visit.council, visit.names, fact)


ROUTES = [show_motion]
