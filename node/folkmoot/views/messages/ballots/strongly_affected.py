"""Sentences about members who have declared that a proposal or a ballot strongly affects them.

The sentences never show a count, a ranking, or how often someone declared that. The declarations are meant to be read
before voting, and everyone still has one vote.
"""

from collections.abc import Sequence
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.reader_context import Reader, join_names
from folkmoot.views.schemas.annotations import TouchAnswer
from folkmoot.views.schemas.ballots import BallotAnswer

QUESTION: Final = gettext_noop("Does this strongly affect you? Say how, and what would help.")

_VOTE_TEXTS: Final = {
    "yes": gettext_noop("%(people)s voted yes"),
    "no": gettext_noop("%(people)s voted no"),
    "agree": gettext_noop("%(people)s agreed"),
    "disagree": gettext_noop("%(people)s disagreed"),
    "block": gettext_noop("%(people)s cannot live with it"),
    "abstain": gettext_noop("%(people)s said either is fine"),
    "uncounted": gettext_noop("%(people)s voted, but that was not counted"),
    None: gettext_noop("%(people)s did not vote"),
}
"""A voter's answer -> a sentence that says who gave it. None: they did not vote."""


def describe_affected(declarations: Sequence[TouchAnswer], reader: Reader) -> str:
    """Name the members who declared that a proposal or a ballot strongly affects them: `This strongly affects Ana.`

    declarations: what they declared, which the caller shows separately. If there are none, the result is empty.
    """
    language = reader.language
    others = [item.member.name for item in declarations if item.member.membership != reader.me]
    sentences = [language.gettext("This strongly affects you.")] if len(others) < len(declarations) else []
    if others:
        sentences.append(language.gettext("This strongly affects %(people)s.", people=join_names(others, language)))
    return " ".join(sentences)


def describe_affected_votes(ballot: BallotAnswer, reader: Reader, *, is_page: bool = False) -> str:
    """Describe how strongly affected members voted, once the vote is over. Empty if there are none.

    The tellers do not certify who was strongly affected. Each of these members signed that themselves.

    is_page: whether to use the words of the pages' buttons. Commands keep theirs, which scripts may read.
    """
    language = reader.language
    if not ballot.touched or ballot.result is None:
        return ""
    casts = {vote.voter.membership: vote.cast for vote in ballot.votes}
    answers: dict[str | None, list[str]] = {}
    for declaration in ballot.touched:
        cast = casts.get(declaration.member.membership)
        answer: str | None
        if cast is None:
            answer = None
        elif not cast.counted:
            answer = "uncounted"
        elif isinstance(cast.choice, str) and cast.choice in _VOTE_TEXTS and ballot.question.answers:
            answer = cast.choice
        else:
            # The vote is secret, or is a choice among options, so only the names are given.
            names = join_names([item.member.name for item in ballot.touched], language)
            return language.gettext("This strongly affected %(people)s.", people=names)
        answers.setdefault(answer, []).append(declaration.member.name)
    texts = {**_VOTE_TEXTS, "abstain": gettext_noop("%(people)s abstained")} if is_page else _VOTE_TEXTS
    phrases = [
        language.gettext(template, people=join_names(answers[key], language))
        for key, template in texts.items()
        if key in answers
    ]
    return language.gettext("Of those strongly affected, %(what)s.", what="; ".join(phrases))
