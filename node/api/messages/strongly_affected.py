"""Sentences about members who have declared that a proposal or a ballot strongly affects them.

The sentences never show a count, a ranking, or how often someone declared that. The declarations are meant to be read
before voting, and everyone still has one vote.
"""

from collections.abc import Sequence
from typing import Final

from node.api.messages.reader_context import Reader, StatusText, join_names
from node.api.schemas.annotations import TouchAnswer
from node.api.schemas.ballots import BallotAnswer
from node.api.schemas.decisions import ProposalAnswer
from node.i18n.languages import gettext_noop

QUESTION: Final = gettext_noop("Does this strongly affect you? Say how, and what would help.")

_VOTE_TEXTS: Final = {
    "yes": gettext_noop("%(people)s voted yes"),
    "no": gettext_noop("%(people)s voted no"),
    "agree": gettext_noop("%(people)s agreed"),
    "disagree": gettext_noop("%(people)s disagreed"),
    "block": gettext_noop("%(people)s cannot live with it"),
    "abstain": gettext_noop("%(people)s said either is fine"),
    None: gettext_noop("%(people)s did not vote"),
}
"""A voter's answer -> a sentence that says who gave it. None: they did not vote."""


def describe_affected(said: Sequence[TouchAnswer], reader: Reader) -> str:
    """Name the members who declared that a proposal or a ballot strongly affects them: `This strongly affects Ana.`

    said: their declarations, whose texts the caller shows separately. If there are none, the result is empty.
    """
    language = reader.language
    others = [one.member.name for one in said if one.member.membership != reader.me]
    words = [language.gettext("This strongly affects you.")] if len(others) < len(said) else []
    if others:
        words.append(language.gettext("This strongly affects %(people)s.", people=join_names(others, language)))
    return " ".join(words)


def describe_affected_to_author(answer: ProposalAnswer, reader: Reader) -> StatusText | None:
    """Tell the authors of an open proposal which members say it strongly affects them, and what the authors can do.

    None if the reader is not an author, or if no other member has said so.
    """
    wrote = answer.standing is not None and reader.me in {author.membership for author in answer.standing.texts}
    others = [one for one in answer.touched if one.member.membership != reader.me and not one.earlier]
    if not wrote or not others or answer.state != "open":
        return None
    return StatusText("touches", describe_affected(others, reader), ("change-text", "reply"))


def describe_affected_votes(ballot: BallotAnswer, reader: Reader) -> str:
    """Describe how strongly affected members voted, once the vote is over. Empty if there are none.

    The tellers do not certify who was strongly affected. Each of these members signed that themselves.
    """
    language = reader.language
    if not ballot.touched or ballot.result is None:
        return ""
    given = {one.voter.membership: one.cast for one in ballot.votes}
    answers: dict[str | None, list[str]] = {}
    for one in ballot.touched:
        cast = given.get(one.member.membership)
        answer = cast.choice if cast is not None and cast.counted else None
        known = isinstance(answer, str) and answer in _VOTE_TEXTS and ballot.question.answers
        if cast is not None and cast.counted and not known:  # a secret vote, or a choice among options
            names = join_names([one.member.name for one in ballot.touched], language)
            return language.gettext("This strongly affected %(people)s.", people=names)
        answers.setdefault(answer, []).append(one.member.name)
    told = [
        language.gettext(words, people=join_names(answers[key], language))
        for key, words in _VOTE_TEXTS.items()
        if key in answers
    ]
    return language.gettext("Of those strongly affected, %(what)s.", what="; ".join(told))
