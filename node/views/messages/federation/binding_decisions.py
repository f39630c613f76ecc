"""Describe whether member councils agreed to a text that their parent council adopted, and whether it is in force."""

from collections.abc import Sequence

from node.formats.i18n.languages import Language, gettext_noop
from node.views.messages.phrases import format_one_line
from node.views.messages.reader_context import Reader, StatusText
from node.views.schemas.ballots import ResultLine
from node.views.schemas.endorsements import BindingAnswer, EndorsementAnswer, EndorserAnswer
from node.views.schemas.news import DecidedAnswer, TextOutcome

_SIDE_TEXTS = {
    "no": gettext_noop("Against: %(councils)s."),
    "yes": gettext_noop("For: %(councils)s."),
    "abstain": gettext_noop("Left it to the others: %(councils)s."),
    "too few": gettext_noop("Not enough communes agreed in %(councils)s."),
    "silent": gettext_noop("No answer was counted from: %(councils)s."),
}
_OUTCOME_TEXTS = {
    "holds": gettext_noop("This has been in force since %(date)s, here too."),
    "replaced": gettext_noop("This was in force here too, until another text replaced it."),
    "refused": gettext_noop("This did not come into force."),
    "soon": gettext_noop("Enough councils agree, so this will come into force here too."),
    "answered": gettext_noop("%(council)s has its answer. The outcome further up is not known here."),
    "lapsed": gettext_noop(
        "These answers had no effect: the text, the communes or their rules changed meanwhile, or the count failed."
    ),
}
_EFFECT_OUTCOME_TEXTS = {
    **_OUTCOME_TEXTS,
    "holds": gettext_noop("Enough councils agreed, and this took effect on %(date)s."),
    "refused": gettext_noop("Too few councils agreed, so nothing changes."),
    "soon": gettext_noop("Enough councils agree, but this has not taken effect yet."),
    "lapsed": gettext_noop(
        "This did not take effect: it was no longer possible, the communes changed meanwhile, or the count failed."
    ),
}
"""The same for decisions that are no texts."""


def describe_endorsement_figures(endorsement: EndorsementAnswer, language: Language) -> tuple[str, str]:
    """Return two sentences on how many member councils agree to a text, and how many people they represent.

    Each sentence also gives the number that is needed. The second is empty if people are not counted.
    """
    return (
        language.gettext(
            "Councils that agree: %(yes)s of %(councils)s. It takes %(needed)s.",
            yes=endorsement.endorsed,
            councils=len(endorsement.councils),
            needed=endorsement.needed,
        ),
        ""
        if endorsement.concerned
        else language.gettext(
            "People they represent: %(yes)s of %(people)s. It takes %(needed)s.",
            yes=endorsement.people_endorsed,
            people=endorsement.people,
            needed=endorsement.people_needed,
        ),
    )


def describe_parent_result(name: str, result: ResultLine, language: Language, matter: str = "") -> str | None:
    """Say that a parent council's decision still needs its member councils' agreement, or that they refused it.

    None if the ballot's result is in neither of these states.

    name: the name of the parent council.
    matter: the subject, if the decision only applies to the councils that have handed that subject to the parent.
    """
    if result.returned:
        return language.gettext((_OUTCOME_TEXTS if result.waits else _EFFECT_OUTCOME_TEXTS)["refused"])
    if result.waits and matter:
        return language.gettext(
            "%(name)s decided this. It is only for the communes that have handed over “%(matter)s”, and enough of them have to agree.",
            name=name,
            matter=format_one_line(matter),
        )
    if result.waits:
        return language.gettext(
            "%(name)s decided this. If enough councils agree, it comes into force everywhere, including here.",
            name=name,
        )
    return None


def get_text_outcome(answer: BindingAnswer) -> TextOutcome:
    """Return the part of a text's status that does not say how single councils answered."""
    endorsement = answer.endorsement
    taken_back = (endorsement.matter or "") if answer.taken_back else None
    is_text = endorsement.kind == "adopt"
    return TextOutcome(answer.state, endorsement.since, is_text, endorsement.ending, taken_back, answer.has_left)


def get_decision_outcome(decision: DecidedAnswer) -> TextOutcome | None:
    """Return what came of a text from above, by a report or else by the logs. None for other decisions."""
    return decision.outcome or (None if decision.above is None else get_text_outcome(decision.above))


def describe_binding_outcome(answer: BindingAnswer, reader: Reader) -> str:
    """Describe whether a text that a parent council adopted is in force in this council."""
    return describe_text_outcome(get_text_outcome(answer), answer.endorsement.council_name, reader)


def describe_text_outcome(outcome: TextOutcome, council: str, reader: Reader) -> str:
    """Describe whether a text of the council above with this name is in force in the reader's council."""
    language = reader.language
    if outcome.has_left and outcome.state in ("holds", "soon"):
        return language.gettext("This does not apply here: we are no longer part of %(council)s.", council=council)
    if outcome.taken_back is not None and outcome.state in ("holds", "soon"):
        return language.gettext(
            "This does not apply here: the subject “%(matter)s” was taken back from %(council)s.",
            matter=format_one_line(outcome.taken_back),
            council=council,
        )
    date = "" if outcome.since is None else language.date(outcome.since, reader.now)
    if outcome.ending and outcome.state == "holds":
        return language.gettext("Enough councils agreed, and this ended on %(date)s.", date=date)
    texts = _OUTCOME_TEXTS if outcome.is_text else _EFFECT_OUTCOME_TEXTS
    return language.gettext(texts[outcome.state], date=date, council=council)


def describe_binding_decision(answer: BindingAnswer, reader: Reader) -> StatusText:
    """Describe whether the member councils endorsed a text of their parent council.

    The details name the councils that were for and against it, and their reasons.
    """
    language, endorsement = reader.language, answer.endorsement
    # No one is to blame for a lapse, and an answer may not have got through.
    councils = [one for one in endorsement.councils if one.state != "silent" or answer.state != "lapsed"]
    sides = _list_sides(councils, language, ("no", "yes") if answer.state == "refused" else ("yes", "no"))
    if answer.state == "refused":
        sides = (*sides, *filter(None, describe_endorsement_figures(endorsement, language)))
    return StatusText(answer.state, " ".join((describe_binding_outcome(answer, reader), *sides)))


def _list_sides(councils: Sequence[EndorserAnswer], language: Language, first: tuple[str, ...]) -> tuple[str, ...]:
    """Describe how the member councils answered when asked to endorse a text, in one sentence for each answer.

    Each sentence names the councils that gave this answer, with their reasons.

    first: the values of `EndorserAnswer.state` to list first. Abstentions and missing answers follow.
    """
    sides = {
        side: [
            council.name
            if council.why is None
            else language.gettext("%(name)s (“%(why)s”)", name=council.name, why=council.why)
            for council in councils
            if council.shown_state == side
        ]
        for side in (*first, "too few", "abstain", "silent")
    }
    return tuple(
        language.gettext(_SIDE_TEXTS[side], councils=language.format_list(names))
        for side, names in sides.items()
        if names
    )
