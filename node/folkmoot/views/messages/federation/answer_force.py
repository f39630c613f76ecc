"""Tell a member, before she answers a question from above, whether her answer binds anyone, and whom."""

from typing import Final, Literal, NamedTuple

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot_protocol.council.charter_thresholds import Threshold

ForceKind = Literal[
    "instruction",
    "no delegate",
    "change",
    "approval",
    "approval or vote",
    "delegates",
    "delegates alone",
    "tier instruction",
    "tier veto",
    "early",
    "early alone",
    "advice",
    "unheard",
    "none",
    "lead",
    "lead alone",
    "lead approval",
    "tally",
]


class AnswerForce(NamedTuple):
    """What answers to an open ballot above can do.

    council: the name of the council in which they take effect.
    origin: the name of the council that holds the ballot.
    needed: how many members have to give the same answer.
    delegate: the name of the delegate who otherwise decides, for the kind `instruction`.
    until: in words, until when a delegate can start a middle tier's vote. For a lead, by when to answer.
    caution: sentences on a ballot that could reverse the answer.
    threshold: for a lead, the share of those who take a side that it needs.
    is_consent: whether a lead's question offers a block.
    terms: for the kind `tally`, all its sentences.
    progress: for an approval, the sentences of `describe_approval_progress`.
    """

    kind: ForceKind
    council: str
    origin: str
    needed: int
    delegate: str | None = None
    until: str = ""
    caution: str = ""
    threshold: Threshold | None = None
    is_consent: bool = False
    terms: str = ""
    progress: str = ""


_SENTENCES: Final[dict[ForceKind, str]] = {
    "instruction": gettext_noop(
        "Our answers are advice for %(name)s, unless %(needed)s of us give exactly the same one in time: then that is our vote in %(council)s."
    ),
    "no delegate": gettext_noop(
        "We only have a vote in %(council)s if %(needed)s of us give exactly the same answer in time."
    ),
    "change": gettext_noop(
        "We have decided how to vote in %(council)s, and that only changes if %(needed)s of us give exactly the same new answer in time."
    ),
    "approval": gettext_noop(
        "If %(needed)s of us give the same answer in time, that is our answer to %(council)s, and our delegate has no say."
    ),
    "approval or vote": gettext_noop(
        "If %(needed)s of us give the same answer in time, or our own vote ends in a yes, that is our answer to %(council)s, and our delegate has no say."
    ),
    "delegates": gettext_noop(
        "If more than half of the delegates in %(council)s give the same answer, it is their vote in %(origin)s, and otherwise their delegate there decides."
    ),
    "delegates alone": gettext_noop(
        "%(council)s only has a vote in %(origin)s if more than half of its delegates give the same answer."
    ),
    "tier instruction": gettext_noop(
        "If %(needed)s of us give the same answer while %(council)s is voting on it, that binds our delegate in %(council)s."
    ),
    "tier veto": gettext_noop(
        "No delegate in %(council)s has offered this answer, so if %(needed)s of us repeat it, that only stops our delegate from supporting the others."
    ),
    "early": gettext_noop(
        "For now, our answers are advice for our delegate in %(council)s. A delegate can start the vote there %(until)s. Only then can %(needed)s of us insist."
    ),
    "early alone": gettext_noop(
        "No one represents us in %(council)s, so our answer only counts if %(needed)s of us repeat it once the vote there has begun. Another delegate can start it %(until)s."
    ),
    "unheard": gettext_noop("No one represents us in %(council)s, so no one passes our answers on."),
    "advice": gettext_noop("Our answers are advice for our delegate in %(council)s, and bind no one."),
    "none": gettext_noop("Our answers cannot decide anything in %(council)s, because there are too few of us."),
}

_LEAD_ENDINGS: Final[dict[ForceKind, str]] = {
    "lead": gettext_noop("Otherwise %(name)s decides."),
    "lead alone": gettext_noop("Otherwise we do not vote."),
    "lead approval": gettext_noop("Otherwise we do not approve."),
}


def describe_answer_force(force: AnswerForce, language: Language) -> str:
    """Return words such as `Our answers are advice for our delegate in Valley, and bind no one.`"""
    if force.kind == "tally":
        return force.terms
    if force.kind in _LEAD_ENDINGS:
        return " ".join(filter(None, _list_lead_sentences(force, language)))
    words = language.gettext(
        _SENTENCES[force.kind],
        council=force.council,
        origin=force.origin,
        needed=language.number(force.needed),
        name=force.delegate,
        until=force.until,
    )
    return " ".join(filter(None, [words, force.progress, force.caution]))


def describe_approval_progress(agreed: int, until: str, language: Language, *, ends_once_settled: bool) -> str:
    """Say how many members have said yes to a question that needs a majority of them all, and how long they have.

    until: words such as `until 2 pm on Thursday`.
    """
    count = language.ngettext(
        "So far, %(number)s of us has said yes.",
        "So far, %(number)s of us have said yes.",
        agreed,
        number=language.number(agreed),
    )
    if not agreed:
        count = language.gettext("So far, none of us has said yes.")
    if ends_once_settled:
        time = language.gettext(
            "We have %(until)s, but it can end earlier once the communes’ answers have settled it.", until=until
        )
    else:
        time = language.gettext("We have %(until)s.", until=until)
    return f"{count} {time}"


def _list_lead_sentences(force: AnswerForce, language: Language) -> list[str]:
    assert force.threshold is not None
    rule = language.gettext(
        "If at least %(needed)s of us give the same answer %(by)s, and they are %(share)s of those who take a side, that is our vote in %(council)s.",
        needed=language.number(force.needed),
        by=force.until,
        share=_describe_share(force.threshold, language),
        council=force.council,
    )
    return [
        rule,
        language.gettext(_LEAD_ENDINGS[force.kind], name=force.delegate),
        language.gettext("A block is one answer among others.") if force.is_consent else "",
        language.gettext("You can change yours until we have decided."),
        force.caution,
    ]


def _describe_share(threshold: Threshold, language: Language) -> str:
    """Name the share that a lead needs, which is never less than `more than half`."""
    if 2 * threshold.a <= threshold.b:
        return language.gettext("more than half")
    if threshold.a == threshold.b:
        return language.gettext("all")
    share = f"{language.number(threshold.a)}/{language.number(threshold.b)}"
    if threshold.sort == "at_least":
        return language.gettext("at least %(share)s", share=share)
    return language.gettext("more than %(share)s", share=share)
