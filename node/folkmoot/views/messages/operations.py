"""Describe the signed operations in a council's log for people, such as `Ana withdrew their agreement`.

The sentences have no full stops.
"""

from collections.abc import Mapping
from functools import cache
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.delegate_names import is_about_name
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.ballots.ballot_events import describe_ballot, describe_ballot_operation
from folkmoot.views.messages.discussion.attachments import attachment_text, load_title, proposal_title
from folkmoot.views.messages.federation.seats import describe_seat_operation
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import (
    Amend,
    Assent,
    Comment,
    Invite,
    Move,
    Open,
    Request,
    Withdraw,
    WithdrawProposal,
    parse_body,
)
from folkmoot_protocol.council.operations.talks import OpenTalk
from folkmoot_protocol.errors import Malformed

_CORE_TEXTS: Final = {
    "ballot.cast": OperationTexts("voted", gettext_noop("You voted")),
    "ballot.early": OperationTexts("asked to end a vote once everyone has voted", gettext_noop("You asked for this vote to end once everyone has voted")),
    "ballot.open": OperationTexts("opened a vote", gettext_noop("You opened a vote")),
    "ballot.support": OperationTexts("wants a vote", gettext_noop("You asked for a vote")),
    "ballot.withdraw": OperationTexts("asked to withdraw a vote", gettext_noop("You asked to cancel this vote")),
    "comment.write": OperationTexts("said", gettext_noop("You wrote a comment"), text_fields=("text",)),
    "council.epoch": OperationTexts("put decisions into effect"),
    "council.found": OperationTexts("founded the council", gettext_noop("You started this council")),
    "council.invite": OperationTexts("created an invitation", gettext_noop("You created an invitation")),
    "council.request": OperationTexts("asked to join"),
    "council.uninvite": OperationTexts("withdrew an invitation", gettext_noop("You withdrew an invitation")),
    "device.enrol": OperationTexts("added a phone or computer", gettext_noop("You added a phone or computer")),
    "device.revoke": OperationTexts("removed a phone or computer", gettext_noop("You removed a phone or computer")),
    "member.absent": OperationTexts("is away", gettext_noop("You said that you were away")),
    "member.leave": OperationTexts("wants to leave", gettext_noop("You left")),
    "member.return": OperationTexts("is back", gettext_noop("You said that you were back")),
    "merge": OperationTexts("merged changes that were made at the same time", gettext_noop("Changes that people made at the same time were merged")),
    "motion.assent": OperationTexts("agreed", gettext_noop("You agreed")),
    "motion.move": OperationTexts("asked the others to agree", gettext_noop("You were the first to agree")),
    "motion.withdraw": OperationTexts("withdrew their agreement", gettext_noop("You withdrew your agreement")),
    "node.enrol": OperationTexts("added a computer that stores a copy", gettext_noop("You let another computer keep a copy")),
    "node.revoke": OperationTexts("removed a computer that stored a copy", gettext_noop("You removed a computer that kept a copy")),
    "program.enrol": OperationTexts("let a program write in their name", gettext_noop("You let a program write in your name")),
    "proposal.amend": OperationTexts("changed the text", gettext_noop("You changed the text")),
    "proposal.open": OperationTexts("proposed", gettext_noop("You proposed this")),
    "proposal.suggest": OperationTexts("suggested a change", gettext_noop("You suggested a change"), action_on_title="suggested a change to %s", text_fields=("note", "title", "text")),
    "proposal.withdraw": OperationTexts("withdrew a proposal", gettext_noop("You withdrew this")),
    "replacement.offer": OperationTexts("offered another counting computer", gettext_noop("You offered another counting computer")),
    "replacement.sign": OperationTexts("agreed to change the counting computers", gettext_noop("You agreed to change the counting computers")),
    "seat.apply": OperationTexts("submitted a council's application for a seat", gettext_noop("You handed in another council’s application")),
    "seat.carry": OperationTexts("passed on news from a member council", gettext_noop("You passed on news from another council")),
    "seat.tell": OperationTexts("shared the addresses of another council"),
    "talk.about": OperationTexts("began a discussion of a common council's question", gettext_noop("You began this talk")),
    "talk.deed": OperationTexts("said who carries out a decision, or how it is going", gettext_noop("You said who is doing this, or how it is going"), action_on_title="said who carries out %s, or how it is going", text_fields=("text",)),
    "talk.edit": OperationTexts("edited a comment", gettext_noop("You edited a comment"), text_fields=("text",)),
    "talk.erase": OperationTexts("deleted something they had written", gettext_noop("You deleted something you had written")),
    "talk.hide": OperationTexts("said whether a comment should be hidden", gettext_noop("You said whether someone’s comment should be hidden")),
    "talk.like": OperationTexts("said whether they like a comment or a suggestion", gettext_noop("You said whether you like a comment or a suggestion")),
    "talk.draft": OperationTexts("said whether a proposal is a draft", gettext_noop("You said whether this is a draft")),
    "talk.names": OperationTexts("named the attached files", gettext_noop("You attached files"), action_on_title="named the files of %s"),
    "talk.open": OperationTexts("began a talk", gettext_noop("You began this talk"), text_fields=("title", "text")),
    "talk.pass": OperationTexts("passed on an argument or a head count", gettext_noop("You passed on an argument")),
    "talk.rule": OperationTexts("said whether it is a rule or something to do", gettext_noop("You said whether this is a rule or something to do"), action_on_title="said whether %s is a rule or something to do"),
    "talk.summary": OperationTexts("summarised the reasons for and against", gettext_noop("You summarised the reasons for and against"), action_on_title="summarised the reasons for and against %s", text_fields=("text",)),
    "talk.touch": OperationTexts("said whether this strongly affects them", gettext_noop("You said whether this strongly affects you"), action_on_title="said whether %s strongly affects them", text_fields=("text",)),
    "teller.accept": OperationTexts("confirmed a vote"),
    "teller.certify": OperationTexts("signed a result"),
    "teller.close": OperationTexts("ended a vote"),
    "teller.decline": OperationTexts("did not open a vote"),
    "teller.precommit": OperationTexts("counted"),
    "teller.prevote": OperationTexts("counted"),
    "teller.propose": OperationTexts("counted"),
    "teller.early": OperationTexts("will end a vote once everyone has voted"),
    "teller.recount": OperationTexts("counted the answers to a common council's question"),
    "teller.seen": OperationTexts("received votes"),
    "trace.bring": OperationTexts("passed on a decision of a common council"),
}  # fmt: skip
"""Kind of operation -> the texts that describe it, for the kinds that do not belong to a feature."""
_DEFAULT_ACTION: Final = gettext_noop("You signed something")


@cache
def operation_texts() -> Mapping[str, OperationTexts]:
    """Map each kind of operation, such as `comment.write`, to the phrases that tell people what its author did.

    This includes the kinds of all features.
    """
    return {kind: texts for kinds in (_CORE_TEXTS, *hooks.operation_texts.values) for kind, texts in kinds.items()}


_NAME_STEPS: Final = {
    "talk.about": "answered whether a common council may show their name",
    "comment.write": "wrote their name for a common council",
    "talk.pass": "passed on or withdrew a delegate's name",
}


def _get_texts(kind: str) -> OperationTexts:
    return operation_texts().get(kind) or OperationTexts(f"wrote {kind}")


def list_text_fields(kind: str) -> tuple[str, ...]:
    """Return the fields of an operation that contain a member's text, which can be hidden and erased."""
    return _get_texts(kind).text_fields


def own_action_text(kind: str, language: Language) -> str:
    """Return a sentence such as `You voted`, without a full stop, for the author of an operation of this kind."""
    return language.gettext(_get_texts(kind).own_action or _DEFAULT_ACTION)


def action_text(kind: str) -> str:
    """Return the phrase that follows the author's name to describe an operation: `voted` for the kind `ballot.cast`."""
    return _get_texts(kind).action


def describe_operation(
    service: CouncilSource, council: Council, id: bytes, kind: str, names: PeopleNames | None = None
) -> str:
    """Describe an operation in a council's log, such as who voted in which ballot.

    names: a lookup to reuse across calls; None to create one.
    """
    envelope = service.find_envelope(council.id, id)
    if envelope is None:
        return kind
    try:
        body = parse_body(envelope.operation)
    except Malformed:
        return f"a malformed operation of kind {kind}"
    names = names or PeopleNames(service, council)
    name = names.person(council.membership_of(id), envelope.operation.author).name
    action = (
        None
        if body is None
        else describe_ballot_operation(service, council, names, id, body, envelope.operation.author)
    )
    if action is not None:
        return action
    if (action := describe_seat_operation(council, names, id, body)) is not None:
        return f"{name} {action}"
    if is_about_name(service, council, id):
        return f"{name} {_NAME_STEPS[kind]}"
    discussion = council.discussion

    def get_title(operation: bytes) -> str:
        proposal = discussion.proposals.get(discussion.proposal_of.get(operation, b""))
        title = None if proposal is None else proposal_title(service, council, proposal)
        if (opened := council.talks.operations.get(operation)) is not None:
            title = load_title(service, council, operation, opened.body.title)
        return "something" if title is None else f"'{title}'"

    def describe_commented(target: bytes) -> str:
        if target in discussion.proposal_of or target in council.talks.operations:
            return get_title(target)
        if (suggestion := council.annotations.suggestion(target)) is not None:
            return f"a suggestion for {get_title(suggestion.on)}"
        if target in council.ballot_box.ballots:
            return describe_ballot(service, council, council.ballot_box.ballots[target])
        if target in council.anchors.operations:
            return "a question of a common council"
        if target in council.motions:
            return f"this: {describe_motion_by_id(target)}"
        return "the council" if target == council.id else "a comment"

    def describe_motion_by_id(operation: bytes) -> str:
        motion = council.motions.get(operation)
        if motion is None or not isinstance(motion.body, Move):
            return "a motion"
        return describe_motion(service, council, names, motion.body.effect)

    match body:
        case Open(title=title_index):
            return f"{name} proposed '{attachment_text(service, council, id, title_index) or 'something'}'"
        case Amend(proposal=proposal):
            stored = discussion.proposals.get(proposal)
            if (
                stored is not None
                and stored.author == council.membership_of(id)
                and proposal not in council.head.adopted
            ):
                return f"{name} changed the text of {get_title(proposal)}"
            return f"{name} proposed another text for {get_title(proposal)}"
        case OpenTalk():
            return f"{name} began a talk about {get_title(id)}"
        case WithdrawProposal(proposal):
            return f"{name} withdrew the proposal {get_title(proposal)}"
        case Comment(on=target):
            return f"{name} commented on {describe_commented(target)}"
        case Move(effect=effect):
            return f"{name} asked the others to agree: {describe_motion(service, council, names, effect)}"
        case Assent(motion):
            return f"{name} agreed: {describe_motion_by_id(motion)}"
        case Withdraw():
            return f"{name} withdrew their agreement"
        case Request(person=person):
            return f"{names.applicant(id, person)} asks to join"
        case Invite(uses=uses):
            return f"{name} invited {uses} {'person' if uses == 1 else 'people'}"
    target = getattr(body, "on", b"")
    target_name = (
        describe_ballot(service, council, council.ballot_box.ballots[target])
        if target in council.ballot_box.ballots
        else get_title(target)
    )
    texts = _get_texts(kind)
    return f"{name} {texts.action_on_title % target_name if texts.action_on_title else texts.action}"
