"""Describe reviews, in which one council examines another's adopted texts and asks questions about them."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import describe_version
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import CarriedEntry, EndorsedEntry, StayedEntry
from folkmoot_protocol.council.federation.reviews import get_review
from folkmoot_protocol.light_client.reviews import TextReview, compute_question_id


def describe_subject(service: CouncilSource, council: Council | None, subject: bytes) -> str:
    """Return how a message names an adopted text or charter that another council examines (reviews).

    A charter is `the new rules`, and anything from an unknown log is `one of their texts`.

    council: the council that adopted it; None if its log is not on this node.
    subject: the id of the proposal's version, or the digest of the charter.
    """
    language = audience_language(service)
    if council is None:
        return language.gettext("one of their texts")
    if subject in council.discussion.proposal_of:
        return describe_version(service, council, subject)
    return language.gettext("the new rules")


def describe_question(council: Council, subject: bytes, question: bytes) -> str:
    """Return the text of a question that another council asked while reviewing one of this council's adopted texts.

    Return `a question` if it is not known.

    subject: the id of the proposal version, or the digest of the charter, that is reviewed.
    question: the question's id.
    """
    questions = get_review(council.head, subject).questions
    return next(
        (format_statement(text) for text in questions if compute_question_id(subject, text) == question), "a question"
    )


def format_statement(text: str) -> str:
    """Return a text by another council on one line, or `(blank)` if it has no visible characters."""
    return collapse_spaces(text) or "(blank)"


def describe_new_questions(service: CouncilSource, council: Council, names: PeopleNames, effect: CarriedEntry) -> str:
    """Describe the new questions about this council's adopted texts from the council that has the task to review them.

    The result, such as `; they ask about ...`, is a suffix for the description of `effect`. It is empty if there are no
    new questions.

    effect: the change by which this council recorded a new signed state of that other council.
    """
    reviewer = council.charter.check
    if reviewer is None or reviewer.id != effect["child"] or effect["left"]:
        return ""
    seat = effect["seat"]
    links = council.branch.links
    epoch = next(
        index for index, link in enumerate(links) if seat in link.seats and link.seats[seat].digest == effect["epoch"]
    )
    before = links[epoch - 1].seats[seat].scrutiny if seat in links[epoch - 1].seats else {}
    phrases = []
    for (parent, subject), review in links[epoch].seats[seat].scrutiny.items():
        asked = before.get((parent, subject), TextReview()).questions
        if parent == council.id:
            title = describe_subject(service, council, subject)
            phrases += [
                names.language.gettext(
                    "they ask about %(text)s: “%(question)s”", text=title, question=format_statement(text)
                )
                for text in review.questions
                if text not in asked
            ]
    return "".join(f"; {phrase}" for phrase in phrases)


def describe_review_effect(
    service: CouncilSource, council: Council, names: PeopleNames, effect: EndorsedEntry | StayedEntry
) -> str:
    """Describe one step in a review, in which one council examines a text that another has adopted.

    The result is a sentence without its full stop.

    effect: an entry of the kind `endorsed` or `stayed`.
    """
    language = names.language
    if effect["kind"] == "endorsed":
        title = describe_subject(service, council, effect["version"])
        return language.gettext(
            "enough councils agree with %(text)s: it comes into force once the questions are answered", text=title
        )
    title = describe_subject(service, council, effect["subject"])
    reason = get_review(council.head, effect["subject"]).stay
    if reason:
        return language.gettext("we are reconsidering %(text)s: “%(why)s”", text=title, why=format_statement(reason))
    return language.gettext("we are reconsidering %(text)s", text=title)
