"""Tell a commune what keeps its answer from counting two tiers up, and what its members can do about it."""

from typing import Final, Literal, NamedTuple

from folkmoot.formats.i18n.languages import Language, gettext_noop

ProspectState = Literal[
    "no obstacle",
    "not started",
    "separate",
    "other terms",
    "other vote",
    "rival",
    "rival opposed",
    "reopened",
    "too late",
    "no vote",
    "reversed",
    "dropped",
]


class OtherVote(NamedTuple):
    """A middle tier's ballot that decides its vote above, under a title or terms of its own."""

    id: str
    title: str


class AnswerProspect(NamedTuple):
    """Whether a commune's answer reaches the vote of `origin` through `middle`. To be outvoted is no obstacle.

    last_opening: until when a delegate can start the middle tier's vote, ms.
    votes: the ballots that cause this state.
    is_dropped: whether members answered, but their commune has no answer in the middle tier, and the time is over.
    """

    state: ProspectState
    middle: str
    origin: str
    last_opening: int
    votes: list[OtherVote]
    is_dropped: bool


_DROPPED: Final = gettext_noop("Our answers were not passed on: %(middle)s has no answer from our delegate.")
_SENTENCES: Final[dict[ProspectState, str]] = {
    "not started": gettext_noop(
        "Our answer does not count yet, because %(middle)s is not voting on it. Any one delegate can start that vote %(until)s. Ask ours, or choose a new delegate."
    ),
    "separate": gettext_noop(
        "%(middle)s is voting on our answer under the title “%(title)s”. To bind our delegate, we have to support it there."
    ),
    "other terms": gettext_noop(
        "%(middle)s is voting on our answer in “%(title)s”, where a majority may not be enough. Any one delegate can start the usual vote %(until)s. Ask ours, or choose a new delegate."
    ),
    "other vote": gettext_noop(
        "Another vote in %(middle)s, “%(title)s”, can also decide its answer to %(origin)s. Our answers to this question do not count there."
    ),
    "rival": gettext_noop(
        "Another vote in %(middle)s, “%(title)s”, could reverse our answer to %(origin)s. To oppose that, vote no there."
    ),
    "rival opposed": gettext_noop(
        "Another vote in %(middle)s, “%(title)s”, could reverse our answer to %(origin)s. That now depends on the other communes and their delegates."
    ),
    "reopened": gettext_noop(
        "%(middle)s has started a further vote on this, which could reverse our answer. To bind our delegate there too, we have to give our answer again."
    ),
    "too late": gettext_noop(
        "It is too late for %(middle)s to start a vote on our answer. Without an answer from %(middle)s, its delegate in %(origin)s decides. That delegate’s own commune can cancel their vote by recalling them before voting ends."
    ),
    "no vote": gettext_noop(
        "It is too late for %(middle)s to start a vote on our answer, and no one can vote for it in %(origin)s."
    ),
    "reversed": gettext_noop("%(middle)s decided on another answer than ours, in the vote “%(title)s”."),
}


def describe_prospect(prospect: AnswerProspect, language: Language, now: int) -> str:
    """Return the obstacle and its remedy, or an empty string if there is none. now: ms."""
    sentences = [language.gettext(_DROPPED, middle=prospect.middle)] if prospect.is_dropped else []
    if prospect.state in _SENTENCES:
        obstacle = language.gettext(
            _SENTENCES[prospect.state],
            middle=prospect.middle,
            origin=prospect.origin,
            until=language.until(prospect.last_opening, now),
            title=prospect.votes[0].title if prospect.votes else "",
        )
        sentences.append(obstacle)
    return " ".join(sentences)
