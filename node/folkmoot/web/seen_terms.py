"""Compare what a form showed with what its yes would sign now.

An id does not fix the riders of a text, the check code of an applicant, or the reasons in motions that are alike. So a
form has a key for each that it shows, in `data-seen`, and sends these (static/deciding/seen_terms.js).
"""

from collections.abc import Iterable

from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.views.messages.federation.applicant_codes import find_application_code
from folkmoot.views.messages.json_data import get_reason
from folkmoot.views.messages.tellers.key_checks import check_motion_keys
from folkmoot.views.queries.discussion.text_changes import list_effects
from folkmoot.views.queries.motions.former_holders import is_motion_outdated
from folkmoot.views.queries.motions.obsolete_motions import find_misleading_reason
from folkmoot.views.queries.motions.riders import compute_riders_key, has_riders_to_read, list_riders
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.operations.seats import SeatChild
from folkmoot_protocol.ids import digest, parse_operation_id


def format_seen(council: Council, what: str = "", texts: Iterable[str] = ()) -> str:
    """Return the value of `data-seen`.

    what: the id of the version or motion that the form shows, which those of its copies may follow.
    texts: the reasons or the check code that it shows besides.
    """
    shown = list(texts)
    for id in map(parse_operation_id, what.split()[:1]):
        shown += [compute_riders_key(list_riders(council, _get_version(council, id))), _find_code(council, id)]
    return " ".join(_compute_key(text) for text in shown if text)


def is_seen(text: str, seen: str | None) -> bool:
    """Return whether a text is empty, or a form has sent its key."""
    return not text or _compute_key(text) in (seen or "").split()


def limit_to_seen(visit: Visit, id: bytes, plan: AgreeingAnswer, seen: str | None) -> AgreeingAnswer:
    """Return the plan for a yes to `id` without the steps that its form did not show. `unseen` says what is new.

    seen: None if the form does not say. It then cannot agree to others' reasons or riders, or unconfirmed entries.
    """
    if not plan.assent and plan.effect is None:
        return plan
    council = visit.council
    held = replace(plan, assent=[], effect=None, needs=[], back=[])
    motion = council.pending().motions.get(id)
    is_misleading = motion is not None and find_misleading_reason(council, motion.effect, visit.service.clock())
    keys = check_motion_keys(visit.service, council, id)
    if (
        keys.is_contradicted
        or is_misleading
        or (motion is not None and is_motion_outdated(council, motion))
        or (seen is None and has_riders_to_read(list_riders(council, _get_version(council, id)), visit.me))
    ):
        if plan.given or plan.crossed:
            return held  # The member can still withdraw.
        keys.refuse_yes()
        raise build_outdated_refusal()
    if seen is not None and (changes := _describe_changes(visit, id, seen)):
        return replace(held, unseen=changes)
    lead = group_twins(council).get_lead(id)
    others = (one for one in plan.assent if parse_operation_id(one) != lead)
    unread = list_unread_motions(council, others, seen)
    assent = [one for one in plan.assent if one not in unread]
    return replace(plan, assent=assent, unseen=describe_reasons(visit, unread))


def build_outdated_refusal() -> Refused:
    """Return the refusal for a form that is no longer offered, or does not say what it showed where that matters."""
    return Refused("form-outdated", "This may have changed since you opened the page. Reload it, and read it again.")


def list_unread_motions(council: Council, motions: Iterable[str], seen: str | None) -> list[str]:
    """Return those of these pending motions that would record a reason which the form did not show."""
    return [id for id in motions if not is_seen(_get_motion_reason(council, id), seen)]


def describe_reasons(visit: Visit, motions: Iterable[str]) -> dict[str, str]:
    """Return a sentence for the reason of each of these pending motions, by its key."""
    sentences = {}
    for id in motions:
        reason = _get_motion_reason(visit.council, id)
        mover = visit.names.person(visit.council.membership_of(parse_operation_id(id)))
        sentences[_compute_key(reason)] = visit.names.language.gettext(
            "%(name)s proposed the same with this reason, which you would sign too: “%(reason)s”",
            name=mover.name,
            reason=reason,
        )
    return sentences


def describe_new_code(visit: Visit, code: str) -> dict[str, str]:
    """Return the sentence for a check code that the form did not show, by its key."""
    sentence = visit.names.language.gettext(
        "The check code has changed to %(code)s. Ask them for theirs, and do not agree if it differs.", code=code
    )
    return {_compute_key(code): sentence}


def _describe_changes(visit: Visit, id: bytes, seen: str) -> dict[str, str]:
    code = _find_code(visit.council, id)
    if not is_seen(code, seen):
        return describe_new_code(visit, code)
    version = _get_version(visit.council, id)
    riders = compute_riders_key(list_riders(visit.council, version))
    if is_seen(riders, seen):
        return {}
    heading = visit.names.language.gettext("What is decided with this text has changed.")
    return {_compute_key(riders): " ".join([heading, *list_effects(visit.service, visit.council, version)])}


def _compute_key(text: str) -> str:
    return digest(text.encode()).hex()


def _get_motion_reason(council: Council, id: str) -> str:
    return get_reason(council.pending().motions[parse_operation_id(id)].effect.data())


def _get_version(council: Council, id: bytes) -> bytes:
    """Return the version that the motion `id` would adopt, or else `id` itself."""
    motion = council.pending().motions.get(id)
    return motion.effect.version if motion is not None and isinstance(motion.effect, Adopt) else id


def _find_code(council: Council, id: bytes) -> str:
    motion = council.pending().motions.get(id)
    if motion is None or not isinstance(motion.effect, SeatChild):
        return ""
    return find_application_code(council, motion.effect.application) or ""
