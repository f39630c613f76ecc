"""Find what member councils are asked to endorse: a text, a charter or another effect, also of a council further up."""

from typing import NamedTuple

from folkmoot.engine.councils.history_index import fold_epochs
from folkmoot.engine.councils.relayed_words import list_relayed_ballots, read_relayed_words
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.endorsement_ballots import find_endorsement_ballot, find_restart_reason
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import format_version_label
from folkmoot.views.messages.federation.referrals import Referral, find_entry_referral, find_referral
from folkmoot.views.messages.federation.waiting_effects import (
    AskedEffect,
    build_asked_effect,
    find_asked_effect,
    format_effect_title,
)
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot


class EndorsementSubject(NamedTuple):
    """A decision that only takes effect once the member councils agree to it (endorse it).

    id: the id of the text's version, or the digest of the charter or effect.
    proposal: the id of the proposal that the version belongs to, if there is one.
    matter: the subject that the text names, such as `transport`; empty if it has none.
    """

    id: bytes
    title: str
    proposal: bytes | None = None
    matter: str = ""
    epoch: int = 0
    """The number of the council's signed state in which the text was adopted here.

    0 for a text from a parent council.
    """
    passes: Instruct | None = None
    """The parent council's question that this council passes on to its own members, if the text is from there."""
    asked: AskedEffect | None = None
    """What the councils are asked about, if it is no text."""
    referral: Referral | None = None
    """The course of this council's own decision, if it is no text."""


def find_adopted_subject(service: CouncilSource, council: Council, proposal: bytes) -> EndorsementSubject | None:
    """Return a proposal's adopted version if it needs or needed the member councils' agreement, otherwise None."""
    adopted = council.head.adopted.get(proposal)
    if adopted is None or (
        proposal not in council.head.referred and find_epoch_in_force(council, adopted.version) is None
    ):
        return None
    title = format_version_label(service, council, adopted.version)
    return EndorsementSubject(adopted.version, title, proposal, adopted.matter, adopted.epoch)


def find_referred_subject(service: CouncilSource, council: Council, id: bytes) -> EndorsementSubject | None:
    """Look up a charter or another effect by its digest, or by the id of its motion. None if it never had to wait."""
    settled = council.settled.get(id)
    referral = find_referral(council, id) or (None if settled is None else find_entry_referral(council, settled[1]))
    if referral is None:
        return None
    asked = build_asked_effect(service, council, referral.effect, referral.reason)
    return _build_effect_subject(service, referral.subject, asked, referral)


def _build_effect_subject(
    service: CouncilSource, id: bytes, asked: AskedEffect, referral: Referral | None
) -> EndorsementSubject:
    language = audience_language(service)
    title = format_effect_title(asked.sheet, language)
    epoch = 0 if referral is None else referral.epoch
    return EndorsementSubject(
        id, f"'{title}'" if language.is_precise else title, epoch=epoch, asked=asked, referral=referral
    )


def get_ballot_subject(service: CouncilSource, council: Council, ballot: Ballot) -> EndorsementSubject:
    """Return the text or charter that a ballot asks the member councils to endorse."""
    subject = ballot.body.endorses
    effect = read_effect(ballot.body.effect)
    assert subject is not None
    if (asked := find_asked_effect(service, council, ballot)) is not None:
        if isinstance(effect, Instruct):
            return _build_effect_subject(service, subject, asked, None)._replace(passes=effect)
        return _build_effect_subject(service, subject, asked, find_referral(council, subject, ballot.epoch))
    if isinstance(effect, Instruct):
        top = list_relayed_ballots(service.councils, ballot)[-1]
        words = read_relayed_words(service, ballot)
        if words.copy is None and words.dropped_by is None:
            title = get_ballot_subject(service, service.councils[top.council], top).title
            return EndorsementSubject(subject, title, passes=effect)
        language = audience_language(service)
        label = words.title or language.gettext("A question from further up")
        return EndorsementSubject(subject, f"'{label}'" if language.is_precise else label, passes=effect)
    proposal = council.discussion.proposal_of.get(subject)
    current = None if proposal is None else find_adopted_subject(service, council, proposal)
    if current is not None and current.id == subject:
        return current
    return EndorsementSubject(subject, format_version_label(service, council, subject), proposal)


def find_idle_endorsement_reason(service: CouncilSource, council: Council, ballot: Ballot) -> str | None:
    """Say why a ballot asking member councils to endorse a text is pointless, or None if it is not.

    It is pointless if the text no longer waits for endorsement, if another ballot asks the same, or if it passes on the
    question of a parent council that has already counted its votes, or that has to ask again.
    """
    effect = read_effect(ballot.body.effect)
    if isinstance(effect, Instruct):
        parent = service.councils.get(effect.parent)
        parent_ballot = None if parent is None else parent.ballot_box.ballots.get(effect.ballot)
        if parent_ballot is not None and parent_ballot.certified:
            return "the council above has counted already"
        top = list_relayed_ballots(service.councils, ballot)[-1]
        return find_restart_reason(service.councils[top.council], top)
    if ballot.body.endorses not in council.head.waiting():
        return "what it asks about waits no more"
    if find_asking_ballot(council, get_ballot_subject(service, council, ballot)) is not ballot:
        return "they are asked by another ballot"
    return None


def find_asking_ballot(council: Council, subject: EndorsementSubject) -> Ballot | None:
    """Return the ballot that asks the member councils to endorse a text.

    If there are several, it is the first one that is running, or else the last one that was counted.
    """
    if (
        subject.referral is not None
        and subject.referral.end is not None
        and subject.referral is not find_referral(council, subject.id)
    ):
        # The same was decided again later, and has ballots of its own.
        return council.ballot_box.ballots.get(subject.referral.end[1].get("ballot", b""))
    return find_endorsement_ballot(council, subject.id, subject.epoch, subject.passes)


def find_epoch_in_force(council: Council, subject: bytes) -> BranchEpoch | None:
    """Return the council's signed state (epoch) in which an endorsed text came into force. None if it has not.

    subject: the id of the text.
    """
    number = _index_texts_in_force(council).get(subject)
    return None if number is None else council.branch.links[number]


def _add_texts_in_force(epochs: dict[bytes, int], _: Council, link: BranchEpoch) -> None:
    epochs.update((entry["version"], link.number) for entry in link.effects if entry["kind"] == "in-force")


_index_texts_in_force = fold_epochs(dict[bytes, int], _add_texts_in_force)
