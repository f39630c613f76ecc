"""Propose a council's delegates, or agree to those who were proposed, also together with joining the parent council."""

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from folkmoot.cli.actions.federation.application_steps import describe_missing_delegate
from folkmoot.cli.actions.federation.delegate_offers import (
    NamedOffer,
    OfferMaker,
    check_new_term,
    create_delegate_offer,
    preview_delegate_offer,
    read_offers,
)
from folkmoot.cli.actions.federation.delegate_options import suggest_delegate_options
from folkmoot.cli.actions.federation.mandates import parse_mandate_end
from folkmoot.cli.actions.federation.seats import describe_own_code, get_seats
from folkmoot.cli.actions.federation.start_steps import list_start_steps
from folkmoot.cli.actions.motions.motions import (
    propose_or_assent,
    show_motion_status,
    sign_in_favour,
    wait_for_decision,
)
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.dry_run import skip_in_dry_run
from folkmoot.cli.terminal.effect_rows import format_title
from folkmoot.cli.terminal.formatting import clean_text, format_deadline, now_ms, print_lines, print_notes
from folkmoot.cli.terminal.full_names import find_named
from folkmoot.client.parent_motions import (
    build_continued_mandate,
    build_joining,
    build_mandate,
    fetch_mandate,
    limit_to_own_mandates,
    list_offered_delegates,
    should_keep_term,
    take_proposed_term,
)
from folkmoot.errors import Refused
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot_protocol.council.operations.seats import Mandated
from folkmoot_protocol.ids import format_did_key, format_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.serialization.key_offers import DelegateOffer


def pick_proposed_parent(signer: Signer, query: str) -> str | None:
    """Return the id of the parent council called `query` that the signer's council has joined or is asked to join.

    None if there is no such council.
    """
    known = {mandate.parent: mandate for mandate in signer.client.get(f"{signer.path}/mandates", list[MandateAnswer])}
    for motion in signer.client.get(f"{signer.path}/motions", list[MotionAnswer]):
        if motion.kind == "join" and motion.state in ("open", "waiting"):
            parent = format_operation_id(bytes.fromhex(motion.effect["parent"]))
            known[parent] = known.get(parent) or fetch_mandate(signer, parent)
    matches = find_named(list(known.values()), query, lambda one: [one.parent_name], lambda one: [one.parent])
    if len(matches) > 1:
        choices = "; ".join(f"{one.parent_name} ({one.parent})" for one in matches[:5])
        raise Refused("ambiguous", f"{query!r} matches several councils: {choices}. Enter the invitation instead.")
    return matches[0].parent if matches else None


def choose_delegates(signer: Signer, mandate: MandateAnswer, who: Sequence[str], params: Mapping[str, Any]) -> Mandated:
    """Check the candidates whom a member has named, work out their term, and show the summary. Nothing is published.

    A member who names no term takes that of an open motion for the same people. Otherwise see `_keeps_term`.

    params: the options of the command: lasts, until, and perhaps same_term.
    """
    since = now_ms()
    end = parse_mandate_end(since, params["lasts"], params["until"])
    hint = "To see them: moot motion list. Then add --for SPAN or --until TIME."

    def build_and_show(make_offer: OfferMaker) -> tuple[Mandated, list[str]]:
        named = read_offers(signer, mandate, who, make_offer)
        offers = [one.offer for one in named]
        if params.get("same_term") or (end is None and _keeps_term(signer, mandate, named)):
            effect = build_continued_mandate(signer, mandate, offers)
            name = mandate.delegates[0].name
            ends = format_deadline(effect.until)
            notes = [f"This continues {name}'s term, which ends on {ends}. For a new term, add --for SPAN."]
        else:
            candidates = check_new_term(signer, mandate, named)
            effect = build_mandate(signer, mandate, candidates, since, end, hint, keeps_end=params["until"] is not None)
            effect = take_proposed_term(signer, effect) if signer.asks else effect
            name = candidates[0][0]
            notes = [*_describe_cost(mandate, offers), *_describe_early_ends(signer, mandate, candidates, effect)]
        if signer.asks:
            from folkmoot.cli.actions.decision_summary import fetch_effect_words

            # The node may not know the parent's name yet.
            title = format_title("mandate", name=name, parent=mandate.parent_name)
            signer.show_summary({"Agree to": fetch_effect_words(signer, effect.data())._replace(title=title)})
        return effect, [] if signer.caller.as_json else list(map(clean_text, notes))

    # The signer's own offer needs the passphrase. The summary and the notes are shown again only if they then differ.
    shown = build_and_show(preview_delegate_offer)[1] if signer.asks else []
    print_notes(shown)
    effect, notes = build_and_show(create_delegate_offer)
    print_notes([note for note in notes if note not in shown])
    return effect


def _keeps_term(signer: Signer, mandate: MandateAnswer, named: Sequence[NamedOffer]) -> bool:
    """Return whether a member who names no term means the present one, because only substitutes or keys change.

    A script means a new term, unless it names someone who has only offered to serve in the present one.
    """
    offers = [one.offer for one in named]
    keys = [format_did_key(offer.delegate.device) for offer in offers]
    present = [delegate.device for delegate in mandate.delegates]
    if any(one.is_for_present_term for one in named):
        is_meant = keys != present
    else:
        # A delegate renews her term with `me`, and leaves out the substitutes who have made no new offer.
        is_renewal = keys == [key for key in present if key in keys]
        is_meant = is_at_terminal(signer.caller) and not is_renewal
    return should_keep_term(signer, mandate, offers, by_default=is_meant)


def _describe_cost(mandate: MandateAnswer, offers: "Sequence[DelegateOffer]") -> Iterator[str]:
    """Yield a note if the present delegate would use up a term while her substitutes or keys change."""
    if mandate.state != "running" or format_did_key(offers[0].delegate.person) != mandate.delegates[0].person:
        return
    if [format_did_key(offer.delegate.device) for offer in offers] == [one.device for one in mandate.delegates]:
        return
    delegate = mandate.delegates[0]
    count = "" if mandate.limits is None else f", number {delegate.terms + 1} of at most {mandate.limits['terms']}"
    advice = " To continue the present one instead, use --same-term." if mandate.offers else ""
    yield f"This begins another term for {delegate.name}{count}.{advice}"


def _describe_early_ends(
    signer: Signer, mandate: MandateAnswer, candidates: "Sequence[tuple[str, DelegateOffer]]", effect: Mandated
) -> Iterator[str]:
    """Yield a note for each candidate with whose own mandate in the signer's council the term ends."""
    for name, offer in candidates:
        if limit_to_own_mandates(signer, [(name, offer)], effect.since, effect.until + 1) == effect.until:
            ends = format_deadline(effect.until)
            yield f"This term ends on {ends}, with {name}'s mandate in {mandate.council_name}. For a longer one, renew that mandate first."


def join_parent(signer: Signer, parent: str, delegates: Mandated | None, params: Mapping[str, Any]) -> None:
    """Agree to join the council with the id `parent`, and to `delegates` if there are any. Print what is decided.

    params: the options of the command.
    """
    effect = build_joining(parent)
    if delegates is None:
        propose_or_assent(signer, effect, [], params)
        if not signer.caller.as_json:
            print_notes(describe_missing_delegate(fetch_mandate(signer, parent)))
            print_lines(describe_next_step(signer, parent))
        return None
    joining = sign_in_favour(signer, effect, [], params["reason"])
    choosing = _support_unless_early(signer, delegates)
    if choosing is None:
        skip_in_dry_run("also agree to the delegate, if the council has decided to join by then")
    if params["wait"]:
        joined = wait_for_decision(signer, joining, params["seconds"])
        if joined.state not in ("effective", "waiting"):
            return show_motion_status(signer, joining, params)
        choosing = choosing or sign_in_favour(signer, delegates, (), None)
    if not signer.caller.as_json or choosing is None:
        show_motion_status(signer, joining, params)
    if choosing is not None:
        show_motion_status(signer, choosing, params, describe_application(fetch_mandate(signer, parent)))
    elif not signer.caller.as_json:
        print_lines(
            "You have not agreed to the delegate yet, because the council has to decide to join first. Type this command again once it has."
        )
    if not signer.caller.as_json:
        print_notes(_list_steps_to_seat(signer, parent, joining))
    return None


def _list_steps_to_seat(signer: Signer, parent: str, joining: str) -> list[str]:
    """Say what follows a member's agreement to the motion `joining`: the others' agreement, or the council's code."""
    parents = get_seats(signer.client, signer.council.council).parents
    codes = [describe_own_code(one) for one in parents if one.council == parent and one.code]
    if codes or not is_read_at_terminal():
        return [*codes, *list_start_steps(signer.client, parent)]
    motion = signer.client.get(f"{signer.path}/motions/{joining}", MotionAnswer)
    if motion.state != "open" or motion.met:
        return ["To follow the application, and to get the code that a founder asks for: moot federation show"]
    return ["The other members agree with: moot vote"]


def _support_unless_early(signer: Signer, delegates: Mandated) -> str | None:
    """Agree to `delegates`, and return the motion's id. None if that would choose them
    before the council has joined.
    """
    try:
        return sign_in_favour(signer, delegates, (), None)
    except Refused as refused:
        if refused.rule != "mandate-early":
            raise
        return None


def describe_application(mandate: MandateAnswer) -> str:
    """Say what follows once a council without a seat has chosen its delegate. Empty if the parent knows the council."""
    if mandate.heard:
        return ""
    subject = "The application" if is_read_at_terminal() else "The application for a seat"
    return f"{subject} goes to {clean_text(mandate.parent_name)} automatically, as soon as there is a connection."


def describe_next_step(signer: Signer, parent: str) -> str:
    """Say how the signer's council gets a delegate in the council with the id `parent`. Empty if it has one."""
    mandate = fetch_mandate(signer, parent)
    if mandate.state == "running":
        return ""
    if offered := list_offered_delegates(signer, mandate):
        words = clean_text(offered[0][0].words)
        options = suggest_delegate_options(signer.client, mandate) if is_read_at_terminal() else "--delegate NAME"
        return f"It is also proposed to {words}. To agree to that, add: {options}"
    return "The council also needs a delegate. To offer to be the delegate, add: --delegate me"
