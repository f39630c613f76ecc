"""Tell members what a tally does with their lists, and where it stands. It is never called a decision or a lead."""

from typing import Final, NamedTuple

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.schemas.leads import OwnPart, TallyStanding


class TallyTerms(NamedTuple):
    """The names and numbers in the sentences on one tally.

    council: the parent in which the vote is shared.
    origin: the council that holds the ballot, if that is further up.
    delegate: who answers in `council` if there is no tally. None if no one can, or if her answer would not count.
    whole: how many equal answers are a decision.
    others: the further councils that get the lists.
    also: the other parents in which the vote is shared, for a council with several ways to the ballot.
    public: a council that gets the lists, and whose log anyone can read.
    overruling: a middle tier on the way in which the member councils do not have the last word.
    short: a middle tier that has too few answers to pass the recorded tally on.
    is_overruled: whether the delegates in `council` have decided its vote in place of a tally.
    """

    council: str
    origin: str | None
    delegate: str | None
    voters: int
    whole: int
    others: list[str]
    also: list[str]
    public: str | None
    overruling: str | None
    short: str | None
    is_overruled: bool
    is_home_public: bool
    is_election: bool


NOT_PASSED_ON: Final = gettext_noop(
    "%(council)s did not pass our answers on, because too few of its communes answered."
)
_NOT_PASSED_YET: Final = gettext_noop(
    "Too few communes in %(council)s have answered. It only passes our answers on if more do, so ask the other delegates."
)
_OVERRULED: Final = gettext_noop(
    "The delegates in %(council)s have decided its vote, so it does not pass our answers on."
)
_OWN_PARTS: Final[dict[OwnPart, str]] = {
    "counted": gettext_noop("Yours is one of them."),
    "earlier": gettext_noop("Your earlier answer is one of them. Your change came too late."),
    "left out": gettext_noop("Yours is not one of them."),
    "none": gettext_noop("None of them is yours."),
    "members": gettext_noop("The members whom you represent have answered, so your own answer does not count."),
}


def describe_terms(standing: TallyStanding, terms: TallyTerms, language: Language, now: int) -> str:
    """Return `TallyStanding.terms`. now: in ms."""
    if standing.deadline is None or standing.state == "decided":
        return ""
    if standing.of_seats:
        sentences = [
            language.gettext(
                "If more than half of our communes answer, our vote in %(council)s is shared equally among them.",
                council=terms.council,
            ),
            _describe_fallback(terms, language),
            language.gettext("A delegate's answer only counts for a commune whose members send none."),
        ]
    elif standing.minimum > terms.voters:
        sentences = [_describe_whole(terms, language), _describe_fallback(terms, language)]
    else:
        sentences = [
            *_list_sharing(standing, terms, language, now),
            *_list_readers(terms, language),
            _describe_whole(terms, language),
        ]
    if terms.origin is not None:
        onward = language.gettext(
            "%(council)s passes our answers on to %(origin)s if more than half of its communes answer.",
            council=terms.council,
            origin=terms.origin,
        )
        sentences.append(onward)
    if terms.overruling is not None:
        overruled = language.gettext(
            "If enough delegates in %(council)s give the same answer, it counts instead.", council=terms.overruling
        )
        sentences.append(overruled)
    return " ".join(sentences)


def _list_sharing(standing: TallyStanding, terms: TallyTerms, language: Language, now: int) -> list[str]:
    council = language.format_list([terms.council, *terms.also])
    if standing.state == "due":
        late = language.gettext(
            "An answer that you give now only counts if it arrives before ours are recorded. Our vote in %(council)s is then shared equally among them.",
            council=council,
        )
        return [late]
    if standing.state == "short":
        rule = language.gettext(
            "As soon as %(needed)s of us have answered, answering closes, and our vote in %(council)s is shared equally among these answers.",
            needed=language.number(standing.minimum),
            council=council,
        )
        return [rule, _describe_fallback(terms, language)]
    assert standing.deadline is not None
    date, hour = language.format_deadline_parts(standing.deadline, now)
    rule = language.gettext(
        "If at least %(needed)s of us answer %(by)s, our vote in %(council)s is shared equally among our answers.",
        needed=language.number(standing.minimum),
        by=language.gettext("by %(hour)s on %(date)s", date=date, hour=hour),
        council=council,
    )
    return [rule, _describe_fallback(terms, language)]


def _describe_fallback(terms: TallyTerms, language: Language) -> str:
    if terms.delegate is None:
        return language.gettext("Otherwise we do not vote.")
    return language.gettext("Otherwise %(name)s decides.", name=terms.delegate)


def _list_readers(terms: TallyTerms, language: Language) -> list[str]:
    if terms.is_home_public:
        return [language.gettext("Our council is public, so anyone can read who gives which answer.")]
    sentences = [language.gettext("%(council)s gets all our answers together, without names.", council=terms.council)]
    if terms.is_election:
        sentences.append(language.gettext("If all of us leave out someone, it can tell."))
    else:
        sentences.append(language.gettext("If all of us leave out an option, it can tell."))
    if others := list(dict.fromkeys([*terms.also, *terms.others])):
        sentences.append(language.gettext("They also reach %(councils)s.", councils=language.format_list(others)))
    if terms.public is not None:
        sentences.append(language.gettext("Anyone can read them, because %(council)s is public.", council=terms.public))
    sentences.append(language.gettext("%(council)s may see earlier which answer is ahead.", council=terms.council))
    return sentences


def _describe_whole(terms: TallyTerms, language: Language) -> str:
    if terms.whole == terms.voters // 2 + 1:
        return language.gettext("If more than half of us give the same answer, it gets our whole vote.")
    return language.gettext(
        "If %(needed)s of us give the same answer, it gets our whole vote.", needed=language.number(terms.whole)
    )


def describe_tally(standing: TallyStanding, terms: TallyTerms, language: Language) -> str:
    """Return `TallyStanding.summary`."""
    values = {"number": language.number(standing.answers), "needed": language.number(standing.minimum)}
    if standing.state == "decided":
        return ""
    if standing.state == "none":
        return language.gettext("No answers of ours were recorded before voting ended, so our vote was not shared.")
    if standing.of_seats:
        return language.gettext("Communes with an answer: %(number)s. At least %(needed)s are needed.", **values)
    if standing.state == "recorded":
        return _describe_recorded(standing, terms, language)
    if standing.minimum > terms.voters:
        return language.gettext("We are too few to share our vote. That takes %(needed)s members.", **values)
    counted = language.gettext("Answers so far: %(number)s. At least %(needed)s are needed.", **values)
    if standing.state == "open" and standing.answers >= standing.minimum:
        return language.gettext("Answers so far: %(number)s. That is enough to share our vote.", **values)
    if standing.state == "open":
        return counted
    if standing.state == "due":
        return language.gettext(
            "The time for answers is over. Our %(number)s answers are waiting for our counting computers to record them.",
            **values,
        )
    late = language.gettext("Too few of us answered in time, but later answers can still make up the number.")
    return f"{late} {counted}"


def _describe_recorded(standing: TallyStanding, terms: TallyTerms, language: Language) -> str:
    number = language.number(standing.answers)
    if standing.is_over:
        recorded = language.gettext("%(number)s answers were recorded to share our vote.", number=number)
    else:
        recorded = _describe_closed(standing.answers, language)
    if terms.is_overruled and not standing.is_over:  # Afterwards, only the result shows what came in time.
        overruled = language.gettext(_OVERRULED, council=terms.council)
        return f"{overruled} {recorded}"
    if terms.short is None:
        return recorded
    withheld = language.gettext(NOT_PASSED_ON if standing.is_over else _NOT_PASSED_YET, council=terms.short)
    return f"{withheld} {recorded}"


def _describe_closed(lists: int, language: Language) -> str:
    return language.gettext(
        "Answering has closed. %(number)s answers are recorded, and share our vote equally.",
        number=language.number(lists),
    )


def describe_recorded_part(lists: int, own: OwnPart, language: Language) -> str:
    """Say how many lists a commune has recorded, and whether a member's is one of them."""
    own_part = language.gettext(_OWN_PARTS[own])
    return f"{_describe_closed(lists, language)} {own_part}"


def describe_own_part(standing: TallyStanding, language: Language) -> str:
    """Return `TallyStanding.own_words`."""
    if standing.own is None or (standing.state != "recorded" and standing.own != "members"):
        return ""
    return language.gettext(_OWN_PARTS[standing.own])
