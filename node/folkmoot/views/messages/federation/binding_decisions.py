"""Describe whether member councils agreed to a text that their parent council adopted, and whether it is in force."""

from collections.abc import Sequence

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.federation.head_counts import add_reported_heads
from folkmoot.views.messages.phrases import format_one_line
from folkmoot.views.messages.reader_context import Reader, StatusText
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot.views.schemas.endorsements import BindingAnswer, EndorserAnswer, PassedAnswer
from folkmoot.views.schemas.head_counts import HeadLine
from folkmoot.views.schemas.news import DecidedAnswer, TextOutcome

_SIDE_TEXTS = {
    "no": gettext_noop("Against: %(councils)s."),
    "yes": gettext_noop("For: %(councils)s."),
    "abstain": gettext_noop("Left it to the others: %(councils)s."),
    "too few": gettext_noop("Not enough communes agreed in %(councils)s."),
    "few answers": gettext_noop("Too few members gave the same answer in time in %(councils)s."),
    "silent": gettext_noop("No answer was counted from: %(councils)s."),
}
_OUTCOME_TEXTS = {
    "holds": gettext_noop("This has been in force since %(date)s, here too."),
    "replaced": gettext_noop("This was in force here too, until another text replaced it."),
    "refused": gettext_noop("This did not come into force."),
    "soon": gettext_noop("Agreed, but not yet in force."),
    "answered": gettext_noop("%(council)s has its answer. The outcome further up is not known here."),
    "lapsed": gettext_noop(
        "These answers had no effect: the text, the communes or their rules changed meanwhile, or the count failed."
    ),
}
_EFFECT_OUTCOME_TEXTS = {
    **_OUTCOME_TEXTS,
    "holds": gettext_noop("This took effect on %(date)s."),
    "refused": gettext_noop("Too few councils agreed, so nothing changes."),
    "lapsed": gettext_noop(
        "This did not take effect: it was no longer possible, the communes changed meanwhile, or the count failed."
    ),
}
"""The same for decisions that are no texts."""
_REVIEWED_TEXTS = {
    **_OUTCOME_TEXTS,
    "holds": _EFFECT_OUTCOME_TEXTS["holds"],
    "replaced": gettext_noop("This was in force until another text replaced it."),
}
"""The same for a reviewer, to whom the text need not apply."""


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
            "%(name)s decided this. If enough councils agree, it can come into force everywhere, including here.",
            name=name,
        )
    return None


def get_text_outcome(answer: BindingAnswer) -> TextOutcome:
    """Return the part of a text's status that does not say how single councils answered."""
    endorsement = answer.endorsement
    taken_back = (endorsement.matter or "") if answer.taken_back else None
    is_text = endorsement.kind == "adopt"
    return TextOutcome(
        answer.state,
        endorsement.since,
        is_text,
        endorsement.ending,
        taken_back,
        answer.has_left,
        answer.sent_back,
        answer.reviewed,
        late_end=endorsement.late_end,
    )


def get_late_end(decision: DecidedAnswer) -> int | None:
    """Return `ResultLine.late_end` for a decision, also for a text about which a council above asked."""
    source = get_decision_outcome(decision) or decision.brief
    return None if source is None else source.late_end


def get_decision_outcome(decision: DecidedAnswer) -> TextOutcome | None:
    """Return what came of a text from above, by a report or else by the logs. None for other decisions."""
    return decision.outcome or (None if decision.above is None else get_text_outcome(decision.above))


def describe_binding_outcome(answer: BindingAnswer, reader: Reader) -> str:
    """Describe whether a text that a parent council adopted is in force in this council."""
    council = answer.endorsement.council_name
    if answer.passed is None:
        return describe_text_outcome(get_text_outcome(answer), council, reader)
    if answer.passed.agreed:
        answer_sentence = reader.language.gettext("%(council)s said yes.", council=council)
    else:
        answer_sentence = reader.language.gettext(_SIDE_TEXTS["too few"], councils=council)
    return f"{answer_sentence} {_describe_wait(answer.passed, reader)}"


def _describe_wait(passed: PassedAnswer, reader: Reader) -> str:
    language = reader.language
    if passed.decider is None:
        return language.gettext("The outcome further up is not known here.")
    if passed.end is None:
        return language.gettext("%(council)s has no result yet.", council=passed.decider)
    date = language.date(passed.end, reader.now)
    return language.gettext("%(council)s is due to count by %(date)s.", council=passed.decider, date=date)


def describe_text_outcome(outcome: TextOutcome, council: str, reader: Reader) -> str:
    """Describe whether a text of the council above with this name is in force in the reader's council."""
    language = reader.language
    if outcome.sent_back and outcome.state == "lapsed":
        return language.gettext("The reviewer sent this back for a second reading. Earlier answers do not count.")
    # Leaving does not undo an act, such as the removal of the reader's council.
    is_done = outcome.state == "holds" and not outcome.is_text
    if outcome.has_left and outcome.state in ("holds", "soon") and not is_done:
        return language.gettext("This does not apply here: we are no longer part of %(council)s.", council=council)
    if outcome.taken_back is not None and outcome.state in ("holds", "soon"):
        return language.gettext(
            "This does not apply here: the subject “%(matter)s” was taken back from %(council)s.",
            matter=format_one_line(outcome.taken_back),
            council=council,
        )
    date = "" if outcome.since is None else language.date(outcome.since, reader.now)
    if outcome.ending and outcome.state == "holds":
        return language.gettext("This ended on %(date)s.", date=date)
    if outcome.reviewed:
        return language.gettext(_REVIEWED_TEXTS[outcome.state], date=date, council=council)
    texts = _OUTCOME_TEXTS if outcome.is_text else _EFFECT_OUTCOME_TEXTS
    return language.gettext(texts[outcome.state], date=date, council=council)


def describe_binding_decision(answer: BindingAnswer, reader: Reader) -> StatusText:
    """Describe whether the member councils endorsed a text of their parent council.

    It names the councils that were for and against it, with their reasons. A refusal only names those that caused it.
    """
    sides = _list_sides(answer.endorsement.councils, reader.language, _choose_sides(answer))
    words = " ".join((describe_binding_outcome(answer, reader), *sides))
    return StatusText(answer.state, add_reported_heads(words, get_outcome_heads(answer), reader.language))


def get_outcome_heads(answer: BindingAnswer) -> HeadLine | None:
    """Return who is behind a text's outcome. None if the answers that were counted did not bring it about."""
    heads = answer.endorsement.heads
    return None if heads is None or answer.state in ("answered", "lapsed") else heads.total


def _choose_sides(answer: BindingAnswer) -> tuple[str, ...]:
    if answer.sent_back or answer.state == "answered":
        return ()
    if answer.state == "refused":
        return "no", "too few", "abstain", "few answers", "silent"
    if answer.state == "lapsed":  # No one is to blame, and an answer may not have got through.
        return "yes", "no", "too few", "abstain"
    return "yes", "no", "too few", "abstain", "few answers", "silent"


def _list_sides(councils: Sequence[EndorserAnswer], language: Language, shown: tuple[str, ...]) -> tuple[str, ...]:
    """Return a sentence for each of the answers `shown`, which names the councils that gave it, with their reasons."""
    sentences = []
    for side in shown:
        if names := [_name_with_reason(one, language) for one in councils if _get_side(one) == side]:
            sentences.append(language.gettext(_SIDE_TEXTS[side], councils=language.format_list(names)))
    return tuple(sentences)


def _get_side(council: EndorserAnswer) -> str:
    return "few answers" if council.too_few_answered else council.shown_state


def _name_with_reason(council: EndorserAnswer, language: Language) -> str:
    if council.why is None:
        return council.name
    return language.gettext("%(name)s (“%(why)s”)", name=council.name, why=council.why)
