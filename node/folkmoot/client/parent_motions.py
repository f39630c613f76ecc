"""Build what a council decides about a common council: joining it, its delegates there, and how they vote."""

import dataclasses
from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import TYPE_CHECKING, Any, Final

from msgspec.structs import replace

from folkmoot.client.arguments import read_id
from folkmoot.client.connection import Client
from folkmoot.client.delegation import round_mandate_start
from folkmoot.client.list_questions import build_list_answer
from folkmoot.client.motions import check_unattended, plan_motion, support
from folkmoot.client.passed_questions import build_passed_answer, fetch_asked_item
from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import DEFAULT_TERM_SECONDS, format_duration, format_local_time
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.json_data import effect_data, is_same_effect
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.mandates import MandateAnswer, MandateEndAnswer, VoiceAnswer
from folkmoot_protocol.council.operations.seats import Instruct, Join, Mandated, Recall
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_operation_id
from folkmoot_protocol.light_client.instruction import MAX_REASON_LENGTH, check_instruction
from folkmoot_protocol.light_client.mandate import MAX_DELEGATES, Delegate

if TYPE_CHECKING:
    from folkmoot.engine.serialization.key_offers import CouncilAddress, DelegateOffer
    from folkmoot.views.schemas.ballots import BallotAnswer
    from folkmoot.views.schemas.endorsements import EndorsementAnswer

_KEEP_TERM: Final = (
    " To change only substitutes or keys, use `moot mandate give --same-term`, or `same_term` in a program."
)


def build_joining(parent: str) -> Join:
    """Return the change by which a council joins the common council with this id."""
    return Join(parse_operation_id(parent))


def record_address(signer: MemberSigner, address: "CouncilAddress") -> None:
    """Write the comment from which the council's nodes learn how to reach a common council."""
    signer.sign("comment.write", on=signer.council.council, text=f"The way to {address.name}: {address.text()}")


def federate(signer: MemberSigner, invitation: str, reason: str | None) -> list[str]:
    """Do what `Program.federate` describes."""
    from folkmoot.engine.serialization.key_offers import parse_seat_invitation

    address = parse_seat_invitation(invitation)[0]
    plan = plan_motion(signer, Join(address.council))
    if plan.effect is not None:
        check_unattended(signer, [plan], reason)
        record_address(signer, address)
    return support(signer, [plan], reason)


def fetch_mandate(signer: MemberSigner, parent: str) -> MandateAnswer:
    """Return the mandate of the signer's council in the council with the id `parent`, which it may not have joined."""
    (mandate,) = signer.client.get(f"{signer.path}/mandates", list[MandateAnswer], parent=parent)
    return mandate


def list_mandate_motions(client: Client, mandate: MandateAnswer) -> list[MotionAnswer]:
    """List the open motions that propose delegates for a mandate, the best supported first.

    Motions are left out if no one agrees to them any more, if their term is over, or if the council has chosen
    delegates since.
    """
    motions = [
        motion
        for motion in client.get(f"/v1/councils/{mandate.council}/motions", list[MotionAnswer])
        if motion.kind == "mandate"
        and motion.state in ("open", "waiting")
        and motion.effect["parent"] == parse_operation_id(mandate.parent).hex()
        and motion.yes
        and int(motion.effect["until"]) > client.read_clock()
        and int(motion.effect["since"]) >= (mandate.since or 0)
    ]
    return sorted(motions, key=lambda motion: -motion.yes)


def list_offered_delegates(signer: MemberSigner, mandate: MandateAnswer) -> "list[tuple[MotionAnswer, list[Delegate]]]":
    """Return `list_mandate_motions`, each with its candidates' signed offers."""
    return [
        (
            motion,
            [
                Delegate(**{name: bytes.fromhex(value) for name, value in fields.items()})
                for fields in motion.effect["delegates"]
            ],
        )
        for motion in list_mandate_motions(signer.client, mandate)
    ]


def fetch_eligible_names(signer: MemberSigner) -> dict[str, str]:
    """Return the names of the council's members and of its member councils' delegates, by `did:key`."""
    voices = signer.client.get(f"{signer.path}/voices", list[VoiceAnswer])
    names = {voice.person: voice.name for voice in voices if voice.state == "speaks"}
    return names | {member.person: member.name for member in signer.roll}


def check_candidates(
    mandate: MandateAnswer, names: Mapping[str, str], offers: "Sequence[DelegateOffer]"
) -> "list[tuple[str, DelegateOffer]]":
    """Pair each offer with its author's name among `names`. Raise `Refused` for people who cannot be chosen."""
    candidates: list[tuple[str, DelegateOffer]] = []
    for offer in offers:
        person = format_did_key(offer.delegate.person)
        offered_for = (format_operation_id(offer.child), format_operation_id(offer.parent))
        if offered_for != (mandate.council, mandate.parent):
            raise Refused(
                "delegate-elsewhere",
                f"{offer.name}'s offer is not to represent {mandate.council_name} in {mandate.parent_name}. It names a different council or federation.",
            )
        if person not in names:
            raise Refused("delegate-stranger", f"{offer.name} is not a member of {mandate.council_name}.")
        if person in mandate.resting:
            advice = _KEEP_TERM if can_keep_term(mandate, offers) else ""
            raise Refused(
                "delegate-terms",
                f"{names[person]} has been the delegate in {mandate.parent_name} for as many terms in a row as the charter allows. Choose someone else.{advice}",
            )
        if any(format_did_key(other.delegate.person) == person for _, other in candidates):
            raise Refused("delegate-twice", f"You named {names[person]} twice. Name each person once.")
        candidates.append((names[person], offer))
    return candidates


def compute_mandate_end(mandate: MandateAnswer, since: int, end: int | None) -> int:
    """Return when a mandate that starts at `since` ends, in ms. Raise `Refused` if `end` is not allowed.

    end: None for as late as the charter allows, or after a year.
    """
    max_seconds = None if mandate.limits is None else int(mandate.limits["term"])
    if end is None:
        return since + (max_seconds or DEFAULT_TERM_SECONDS) * 1000
    if end <= since:
        raise Refused("mandate-term", "The mandate would end before it starts. Choose a later end.")
    if max_seconds is not None and end - since > max_seconds * 1000:
        raise Refused("mandate-term", f"Under the charter, a mandate can last at most {format_duration(max_seconds)}.")
    return end


def limit_to_own_mandates(
    signer: MemberSigner, candidates: "Sequence[tuple[str, DelegateOffer]]", since: int, until: int
) -> int:
    """Return the end of a new delegate's mandate: `until`, or earlier if a candidate's own mandate here ends sooner.

    A candidate who is not a member, but the delegate of a member council, cannot represent this council for longer than
    she represents her own.

    candidates: the candidates' names and offers.
    since, until: when the new mandate begins and ends, in ms.
    """
    people = {member.person for member in signer.roll}
    for name, offer in candidates:
        if (person := format_did_key(offer.delegate.person)) not in people:
            until = signer.client.get(f"{signer.path}/mandate-end", MandateEndAnswer, people=person, until=until).until
            if until <= since:
                raise Refused(
                    "mandate-term",
                    f"{name} is a delegate in {signer.council.name} only until {format_local_time(until)}, which is before this mandate would start.",
                )
    return until


def should_keep_term(
    signer: MemberSigner, mandate: MandateAnswer, offers: "Sequence[DelegateOffer]", *, by_default: bool
) -> bool:
    """Return whether a mandate for which the member names no term continues the present one.

    by_default: the answer if it can, and no one has proposed these people yet.
    """
    if not can_keep_term(mandate, offers):
        return False
    delegates = [offer.delegate for offer in offers]
    proposed = [one.effect for one, people in list_offered_delegates(signer, mandate) if people == delegates]
    if not proposed:
        return by_default
    return all((effect["since"], effect["until"]) == (mandate.since, mandate.until) for effect in proposed)


def can_keep_term(mandate: MandateAnswer, offers: "Sequence[DelegateOffer]") -> bool:
    """Return whether the present term can be continued, and the first offer is by its delegate."""
    return bool(mandate.offers) and format_did_key(offers[0].delegate.person) == mandate.delegates[0].person


def build_continued_mandate(
    signer: MemberSigner, mandate: MandateAnswer, offers: "Sequence[DelegateOffer]"
) -> Mandated:
    """Return the change that gives the present term other substitutes or keys. Raise `Refused` if none can."""
    if mandate.state != "running" or mandate.since is None or mandate.until is None:
        raise Refused("mandate-term", f"No term is running in {mandate.parent_name}, so none can be continued.")
    if not mandate.offers:
        raise Refused(
            "mandate-term",
            "This term cannot be continued. That needs the rules folkmoot/9, and a term no longer than the charter allows.",
        )
    if not can_keep_term(mandate, offers):
        raise Refused("mandate-term", f"To continue the term, name its delegate first: {mandate.delegates[0].name}.")
    # `resting` is about the next term. The node checks who can serve in this one.
    candidates = check_candidates(replace(mandate, resting=[]), fetch_eligible_names(signer), offers)
    for name, offer in candidates:
        if limit_to_own_mandates(signer, [(name, offer)], mandate.since, mandate.until) < mandate.until:
            raise Refused(
                "mandate-term",
                f"{name}'s own mandate in {mandate.council_name} ends before the term that this would continue. Renew that one first.",
            )
    return Mandated(parse_operation_id(mandate.parent), _list_delegates(candidates), mandate.since, mandate.until)


def _list_delegates(candidates: "Sequence[tuple[str, DelegateOffer]]") -> list[Delegate]:
    if len(candidates) > MAX_DELEGATES:
        raise Refused(
            "delegates", f"You can name one delegate and up to {MAX_DELEGATES - 1} substitutes. Name fewer people."
        )
    return [offer.delegate for _, offer in candidates]


def build_mandate(
    signer: MemberSigner,
    mandate: MandateAnswer,
    candidates: "Sequence[tuple[str, DelegateOffer]]",
    since: int,
    end: int | None,
    hint: str,
    *,
    keeps_end: bool = False,
) -> Mandated:
    """Return the change that makes the candidates the delegate and the substitutes.

    since, end: the term, in ms. Without `end`, it is that of an open motion for the same people, or else the default.
    hint: says how to name a term, if they were proposed for several.
    keeps_end: whether the member named the end, and not the length.
    """
    parent = parse_operation_id(mandate.parent)
    delegates = _list_delegates(candidates)
    if end is None:
        offered = [one.effect for one, people in list_offered_delegates(signer, mandate) if people == delegates]
        if not all(is_same_effect(offered[0], effect) for effect in offered):
            raise Refused("mandate-term", f"They have been proposed for different terms. {hint}")
        if offered:
            return Mandated(parent, delegates, offered[0]["since"], offered[0]["until"])
    since, end = round_mandate_start(
        since, compute_mandate_end(mandate, since, end), mandate.limits, keeps_end=keeps_end
    )
    return Mandated(parent, delegates, since, limit_to_own_mandates(signer, candidates, since, end))


def take_proposed_term(signer: MemberSigner, effect: Mandated) -> Mandated:
    """Return `effect` with the term of the open motion that a yes to it signs first, so that this term is shown."""
    wanted = effect_data(effect.data())
    motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
    alike = [motion for motion in motions if motion.state == "open" and is_same_effect(motion.effect, wanted)]
    if not alike or any(motion.effect == wanted for motion in alike):
        return effect
    proposed = max(alike, key=lambda motion: motion.yes).effect
    return Mandated(effect.parent, effect.delegates, proposed["since"], proposed["until"])


def read_mandate(signer: MemberSigner, texts: Sequence[str], seconds: int | None, *, same_term: bool) -> Mandated:
    """Return the change for the arguments of `Program.mandate`."""
    from folkmoot.engine.serialization.key_offers import DelegateOffer

    signer = dataclasses.replace(signer, cached_roll=())  # A program may have run since before a candidate joined.
    offers = [DelegateOffer.parse(text) for text in texts]
    now = signer.client.read_clock()
    mandate = fetch_mandate(signer, format_operation_id(offers[0].parent))
    people = [format_did_key(offer.delegate.person) for offer in offers]
    are_serving = people == [delegate.person for delegate in mandate.delegates]
    if same_term or (seconds is None and should_keep_term(signer, mandate, offers, by_default=are_serving)):
        return build_continued_mandate(signer, mandate, offers)
    devices = [format_did_key(offer.delegate.device) for offer in offers]
    if mandate.state == "running" and devices == [delegate.device for delegate in mandate.delegates]:
        if seconds is None and mandate.since is not None and mandate.until is not None:
            return Mandated(offers[0].parent, [offer.delegate for offer in offers], mandate.since, mandate.until)
        mandate = replace(mandate, resting=[])  # The node tells a repetition from a further term.
    candidates = check_candidates(mandate, fetch_eligible_names(signer), offers)
    end = None if seconds is None else now + seconds * 1000
    return build_mandate(signer, mandate, candidates, now, end, "Pass `term`, or `assent` to one of the motions.")


def build_recall(parent: str, person: str) -> Recall:
    """Return the change that recalls the person with this `did:key` from the common council with the id `parent`."""
    return Recall(parse_operation_id(parent), parse_did_key(person))


def build_instruction(
    ballot: "BallotAnswer", split: Sequence[tuple[Fraction, Any]], allowed: Sequence[Any] = ()
) -> Instruct:
    """Return the change that sets the council's vote in a common council's ballot.

    split: the parts of the vote, each with its choice as `parse_choice` returns it.
    allowed: without `split`, the choices among which the delegate may decide.
    """
    from folkmoot.formats.parsing.choice import normalize_choice
    from folkmoot.formats.parsing.pledges import restore_question

    question = restore_question(ballot.question)
    # Only equal bytes are counted together.
    shares = [(share.numerator, share.denominator, normalize_choice(question, choice)) for share, choice in split]
    if (fault := check_instruction(shares, list(allowed))) is not None:
        raise Refused(fault.rule, f"{fault.message[:1].upper()}{fault.message[1:]}")
    return Instruct(parse_operation_id(ballot.council), parse_operation_id(ballot.ballot), shares, list(allowed))


def read_instruction(signer: MemberSigner, ballot: str, choice: object) -> Instruct:
    """Return the change for the arguments of `Program.instruct`."""
    from folkmoot.client.voting import read_answer
    from folkmoot.formats.parsing.choice import read_choice
    from folkmoot.formats.parsing.pledges import restore_question
    from folkmoot.views.schemas.ballots import BallotAnswer

    parse_operation_id(ballot)
    item = fetch_asked_item(signer.client, signer.council.council, read_id(ballot))
    if item is not None and item.passed is not None and item.asks and not item.passed.by_vote:
        return build_passed_answer(item, choice)
    if item is not None and item.route is not None:
        return build_list_answer(item, read_choice(restore_question(item.route.question), choice))
    for mandate in signer.client.get(f"{signer.path}/mandates", list[MandateAnswer]):
        try:
            answer = signer.client.get(f"/v1/councils/{mandate.parent}/ballots/{read_id(ballot)}", BallotAnswer)
        except Refused as refused:
            if not refused.rule.startswith("unknown-"):
                raise
        else:
            return build_instruction(answer, [(Fraction(1), read_answer(answer, choice))])
    raise Refused("unknown-ballot", "No federation of this council has such a ballot on this node.")


def build_endorsement(question: "EndorsementAnswer", answer: str, why: str) -> Instruct:
    """Return the change that answers a common council's question. Raise `Refused` if `why` is too long."""
    assert question.ballot is not None
    why = collapse_spaces(why)
    if len(why) > MAX_REASON_LENGTH:
        raise Refused(
            "endorsement-why",
            f"The reason is too long: it has {len(why)} characters, and the limit is {MAX_REASON_LENGTH}.",
        )
    return Instruct(
        parse_operation_id(question.council), parse_operation_id(question.ballot), [(1, 1, answer)], why=why
    )


def read_endorsement(signer: MemberSigner, subject: str, answer: str, why: str) -> Instruct:
    """Return the change for the arguments of `Program.endorse`."""
    from folkmoot.views.schemas.endorsements import EndorsementsAnswer

    if answer not in ("yes", "no", "abstain"):
        raise Refused("choice", f"`answer` has to be 'yes', 'no' or 'abstain', not {answer!r}.")
    for row in signer.client.get(f"{signer.path}/endorsements", EndorsementsAnswer).asked:
        if subject in (row.endorsement.subject, row.endorsement.ballot) and row.endorsement.state == "asked":
            if row.passes:
                raise Refused("endorsement", "This council passes the question on. Its communes answer it.")
            return build_endorsement(row.endorsement, answer, why)
    raise Refused("unknown-endorsement", "No federation is asking this council about that now.")
