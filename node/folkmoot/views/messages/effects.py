"""Describe effects, in words and as plain data.

An effect is a change to a council, such as a new member. Each epoch lists the effects since the previous one.
"""

from typing import Final

from folkmoot.engine.councils.history_index import get_version
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.ballots.ballot_events import describe_ballot
from folkmoot.views.messages.discussion.attachments import describe_version
from folkmoot.views.messages.failure_reasons import NOT_ENDORSED, describe_failure
from folkmoot.views.messages.federation.lead_entries import describe_lead_entry
from folkmoot.views.messages.federation.referrals import find_entry_referral, find_referral
from folkmoot.views.messages.federation.reviews import describe_new_questions, describe_review_effect
from folkmoot.views.messages.federation.seats import describe_carried
from folkmoot.views.messages.federation.waiting_effects import describe_ballot_title, quote_effect
from folkmoot.views.messages.json_data import effect_data, format_ids
from folkmoot.views.messages.motions.committees import format_committee_name
from folkmoot.views.messages.motions.effect_sentences import TABLE
from folkmoot.views.messages.motions.effect_wording import word_entry_line
from folkmoot.views.messages.motions.frozen_wording import format_phrase
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.phrases import format_one_line
from folkmoot.views.schemas import EffectAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import DecisionEntry, EpochEntry, LapseEntry
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.ids import format_operation_id

_MEMBER_TEXTS: Final = {
    "leave": gettext_noop("%(name)s left"),
    "absent": gettext_noop("%(name)s is away"),
    "return": gettext_noop("%(name)s is back"),
    "enrol-device": gettext_noop("%(name)s added a phone or computer"),
    "revoke-device": gettext_noop("%(name)s removed a phone or computer"),
    "enrol-node": gettext_noop("%(name)s added a computer that keeps a copy"),
    "revoke-node": gettext_noop("%(name)s removed a computer that kept a copy"),
}
"""Kind of change that concerns one member, such as `leave` -> a phrase that says what happened."""


def describe_effect(service: CouncilSource, council: Council, names: PeopleNames, effect: EpochEntry) -> str:
    """Describe one change to a council, such as a new member, as a sentence without its full stop.

    effect: the change, as plain data.
    """
    kind = effect["kind"]
    if (text := _describe_referral(service, council, names, effect)) is not None:
        return text
    if kind in TABLE["titles"] and "referred" not in effect:
        return _describe_applied(service, council, names, effect)
    if effect["kind"] == "lead":
        return describe_lead_entry(service, council, names, effect)
    if effect["kind"] == "carried":
        return describe_carried(names, effect) + describe_new_questions(service, council, names, effect)
    if effect["kind"] in ("endorsed", "stayed"):
        return describe_review_effect(service, council, names, effect)
    if kind in _MEMBER_TEXTS and "membership" in effect:
        return names.language.gettext(_MEMBER_TEXTS[kind], name=names.person(effect["membership"]).name)
    return _describe_decision(service, council, names, effect)


def _describe_applied(service: CouncilSource, council: Council, names: PeopleNames, entry: EpochEntry) -> str:
    language = names.language
    if language.is_precise:
        return format_phrase(service, council, names, entry, describe_ballot_title, is_done=True)
    text = language.gettext("Decided: %(title)s", title=word_entry_line(service, council, names, entry))
    if entry.get("by") == "members":
        return language.gettext("%(decision)s; the members signed this without the previous ones", decision=text)
    return text


def _describe_referral(service: CouncilSource, council: Council, names: PeopleNames, entry: EpochEntry) -> str | None:
    """Describe that an effect began to wait, or that it did not take effect after the answers.
    None for other entries.
    """
    language = names.language
    if entry["kind"] == "referred":
        title = quote_effect(service, council, entry["effect"])
        return language.gettext("%(text)s was proposed to our communes", text=title)
    if entry["kind"] not in ("returned", "endorsed", "lapse"):
        return None
    referral = find_referral(council, entry.get("endorsed") if entry["kind"] == "lapse" else entry["version"])
    if referral is None or referral.effect["kind"] == "charter":
        return None
    title = quote_effect(service, council, referral.effect)
    if entry["kind"] == "endorsed":
        return language.gettext("enough councils agree with %(text)s: it waits for the decision on joining", text=title)
    why = describe_failure(entry.get("why", NOT_ENDORSED), language)
    return language.gettext("this did not go ahead: %(what)s (%(why)s)", what=title, why=why)


def _describe_decision(service: CouncilSource, council: Council, names: PeopleNames, effect: EpochEntry) -> str:
    """Describe an entry that applies no effect, such as a lapse, or a text that begins to wait.

    The result is a sentence without its full stop.

    effect: the change that it made or would have made, as plain data.
    """
    language = names.language
    match effect["kind"]:
        case "adopt" | "in-force" | "returned" | "charter":
            return _describe_text(service, council, names, effect)
        case "decision":
            return _describe_vote(service, council, names, effect)
        case "agenda" if effect["held"]:
            return language.gettext("the texts on an agenda now wait for the assembly")
        case "agenda":
            return language.gettext("the texts on an agenda no longer wait for the assembly")
        case "tally" if "parts" in effect:
            return language.gettext("our answers to a vote above were counted, to share our vote among them")
        case "tally":
            return language.gettext("our vote above is no longer shared among our answers")
        case "enrol-program" if language.is_precise:
            return f"{names.person(effect['membership']).name} let a program write in their name"
        case "lapse":
            return _describe_lapse(service, council, names, effect)
        case _:
            return language.gettext("something was decided")


def _describe_text(service: CouncilSource, council: Council, names: PeopleNames, effect: EpochEntry) -> str:
    """Say that a proposed text or a new charter waits for the member councils, or what they answered.

    The result is a sentence without its full stop.

    effect: that change, as plain data.
    """
    language = names.language
    kind = effect["kind"]
    version = get_version(effect)
    if kind == "charter":
        return language.gettext("new rules were approved, and come into force once enough of our communes agree")
    if kind == "returned" and version not in council.discussion.proposal_of:
        return language.gettext("our new rules did not come into force: too few of our communes agreed")
    text = describe_version(service, council, version)
    if effect["kind"] == "adopt" and (matter := effect.get("matter")):
        text = language.gettext("%(text)s about “%(matter)s”", text=text, matter=format_one_line(matter))
    if kind == "returned":
        return language.gettext("%(text)s did not come into force: too few of our communes agreed", text=text)
    if kind == "in-force":
        return language.gettext("%(text)s is now in force: enough of our communes agreed", text=text)
    return language.gettext("%(text)s was approved, and comes into force once enough of our communes agree", text=text)


def _describe_vote(service: CouncilSource, council: Council, names: PeopleNames, effect: DecisionEntry) -> str:
    language = names.language
    vote = describe_ballot(service, council, council.ballot_box.ballots.get(effect["ballot"]))
    if "committee" in effect:
        committee = format_committee_name(effect["committee"], language)
        return language.gettext("%(vote)s was decided by %(committee)s", vote=vote, committee=committee)
    return language.gettext("%(vote)s was decided", vote=vote)


def _describe_lapse(service: CouncilSource, council: Council, names: PeopleNames, effect: LapseEntry) -> str:
    language = names.language
    if "ballot" in effect:
        subject = describe_ballot(service, council, council.ballot_box.ballots.get(effect["ballot"]))
    else:
        motion = council.motions.get(effect["reason"])
        subject = (
            describe_motion(service, council, names, motion.body.effect)
            if motion is not None and isinstance(motion.body, Move)
            else language.gettext("an earlier request")
        )
        if council.was_twin_decided(effect["reason"]):
            return language.gettext("a second request for the same thing was closed: %(what)s", what=subject)
    return language.gettext(
        "this did not go ahead: %(what)s (%(why)s)", what=subject, why=describe_failure(effect["why"], language)
    )


def find_unendorsed_subject(council: Council, effect: EpochEntry) -> str | None:
    """Return what a decision proposed to the member councils, if they can still endorse it.

    That is the id of a proposal's version, or the digest of a charter or an effect. None if they need not, or have.

    effect: the decision's entry in the epoch's record.
    """
    waiting = council.head.waiting()
    if effect["kind"] == "adopt" and "referred" in effect and effect["version"] in waiting:
        return format_operation_id(effect["version"])
    referral = find_entry_referral(council, effect)
    if referral is None or referral.subject not in waiting:
        return None
    return (
        referral.subject.hex() if referral.end is None or referral is find_referral(council, referral.subject) else None
    )


def build_effects(
    service: CouncilSource, council: Council, names: PeopleNames, effects: tuple[EpochEntry, ...]
) -> list[EffectAnswer]:
    """Convert changes to a council (`effects`), such as a new member, into API responses.

    Each has the kind of change, a sentence that describes it, and the id of the operation that caused it, if any.
    """
    answers: list[EffectAnswer] = []
    for effect in effects:
        data = {name: value for name, value in effect.items() if name not in ("kind", "reason", "assents")}
        if effect["kind"] == "tally" and council.head.seats:
            data.pop("parts", None)  # These are the lists of its communes, which only those show.
        answer = EffectAnswer(
            kind=str(effect["kind"]),
            words=describe_effect(service, council, names, effect),
            reason=format_operation_id(effect["reason"]) if "reason" in effect else None,
            assents=[format_operation_id(assent) for assent in effect.get("assents", ())],
            details=effect_data(data),
            fields=format_ids(council, data),
        )
        answers.append(answer)
    return answers
