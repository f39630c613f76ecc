"""Say which of a commune's answers is leading, and by how many. A lead is never called a decision."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.schemas.leads import AnswerStanding, SupportedAnswer


def describe_standing(standing: AnswerStanding, due: SupportedAnswer | None, enough: int, language: Language) -> str:
    """Return `AnswerStanding.summary`.

    due: the answer that a new count would find in the lead.
    enough: the fewest equal answers that can be the commune's vote.
    """
    if standing.lead is None and standing.deadline is None:
        return language.gettext("None of our answers was in the lead there when voting ended.")
    sentences = []
    if standing.lead is not None:
        sentences.append(describe_lead(standing.lead, standing.lead_sides, language, is_over=standing.deadline is None))
    if standing.is_waiting:
        sentences.append(_describe_waiting(standing, due, language))
    elif standing.lead is None:
        sentences.append(_describe_lack(standing, due, enough, language))
    elif standing.lead.choice is None:
        sentences.append(language.gettext("That cannot be our vote."))
    elif standing.deadline is not None:
        sentences.append(language.gettext("If that does not change, it is our vote."))
    return " ".join(sentences)


def describe_lead(lead: SupportedAnswer, sides: int | None, language: Language, *, is_over: bool = False) -> str:
    """Return a sentence such as `“Yes” is leading, with 6 of the 8 who take a side.`"""
    values = {"answer": lead.words, "number": language.number(lead.count)}
    if sides is None and is_over:
        return language.gettext("“%(answer)s” led. It took the lead with %(number)s of our answers.", **values)
    if sides is None:
        return language.gettext("“%(answer)s” is leading. It took the lead with %(number)s of our answers.", **values)
    values["total"] = language.number(sides)
    if is_over:
        return language.gettext("“%(answer)s” led, with %(number)s of the %(total)s who took a side.", **values)
    return language.gettext("“%(answer)s” is leading, with %(number)s of the %(total)s who take a side.", **values)


def describe_counts(standing: AnswerStanding, language: Language) -> str:
    """Return a line such as `Among us: 6 for “Yes”, 2 for “No”.` Empty without answers, and once voting is over."""
    if not standing.answers or standing.deadline is None:
        return ""
    counts = (
        language.gettext("%(number)s for “%(answer)s”", number=language.number(one.count), answer=one.words)
        for one in standing.answers
    )
    return language.gettext("Among us: %(counts)s.", counts=language.join_parts(counts))


def _describe_waiting(standing: AnswerStanding, due: SupportedAnswer | None, language: Language) -> str:
    waiting = language.gettext("The newest answers are waiting for our counting computers to record them.")
    if due is not None:
        outcome = language.gettext(
            "Then “%(answer)s” will lead, with %(number)s of the %(total)s who take a side.",
            answer=due.words,
            number=language.number(due.count),
            total=language.number(standing.sides),
        )
        return f"{waiting} {outcome}"
    if standing.lead is not None and standing.sides:
        outcome = language.gettext("Then no answer will lead.")
        return f"{waiting} {outcome}"
    return waiting


def _describe_lack(standing: AnswerStanding, due: SupportedAnswer | None, enough: int, language: Language) -> str:
    if due is not None:  # Only an answer starts a count, but absences and departures change the numbers too.
        return language.gettext("“%(answer)s” has enough to lead, once another of us gives it.", answer=due.words)
    if not standing.answers:
        return language.gettext("None of us has answered yet.")
    best = max((one.count for one in standing.answers if one.choice != "abstain"), default=0)
    if best < enough:
        words = language.gettext(
            "No answer is leading yet: at least %(number)s of us must give the same one.",
            number=language.number(enough),
        )
        if any(one.choice == "abstain" for one in standing.answers):
            return " ".join([words, language.gettext("Abstentions do not count towards that.")])
        return words
    return language.gettext(
        "No answer is leading: none has more than %(number)s of the %(total)s who take a side.",
        number=language.number(best),
        total=language.number(standing.sides),
    )
