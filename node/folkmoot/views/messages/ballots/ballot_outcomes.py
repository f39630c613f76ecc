"""Build the translated sentences that say how a ballot ended. They are the same for every reader."""

from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.ballots import pledges
from folkmoot.views.messages.ballots.elections import describe_departed_winners, describe_dropped_winners
from folkmoot.views.messages.ballots.vote_counts import describe_medians
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.head_counts import describe_heads, describe_verdict
from folkmoot.views.messages.reader_context import COUNTED, FINAL_NOTE, StatusText
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot_protocol.council import lapse_reasons

_COUNTED_STATES: Final = frozenset({"adopted", "rejected", "elected", "nobody", "given"})
"""The names of the statuses that give the outcome of the count itself."""


def describe_result(result: ResultLine, language: Language) -> StatusText:
    """Say how a ballot ended, such as `Approved, 7 to 2.`, who was elected, or why nothing was decided.

    A note is added if voters left the council before the end, and so were not counted, and if voting may have
    stayed open after its deadline.
    """
    status = _describe_outcome(result, language)
    if result.unwanted and status.name in ("elected", "rejected"):
        unwanted = describe_unwanted(result, language)
        if result.unwanted.is_prominent:
            status = status._replace(words=f"{unwanted} {status.words}")
        else:
            status = status._replace(more=(unwanted, *status.more))
    if result.heads and status.name in _COUNTED_STATES and (heads := describe_heads(result.heads, language)):
        status = status._replace(more=(heads, *status.more))
    if result.dropped:
        status = status._replace(words=f"{status.words} {describe_dropped_winners(result.dropped, language)}")
    if result.left:
        status = status._replace(more=(*status.more, _describe_departures(result, language)))
    return status._replace(more=(*status.more, *describe_late_end(result.late_end, language)))


def describe_turnout(result: ResultLine, language: Language) -> str:
    """Say how many voted, without claiming that the members of an uncounted council were silent."""
    if result.lacks_councils:
        return language.gettext("Votes counted: %(voted)s of %(people)s.", voted=result.voted, people=result.people)
    return language.gettext("%(voted)s of %(people)s voted.", voted=result.voted, people=result.people)


def describe_late_end(late_end: int | None, language: Language) -> tuple[str, ...]:
    """Return the sentence about a `ResultLine.late_end`, or none if there is none."""
    if late_end is None:
        return ()
    until = language.until_date(late_end, 0)  # It is read in later years too, so it names the year.
    text = language.gettext(
        "The counting computer closed this vote late, so voting may have stayed open %(until)s.", until=until
    )
    return (text,)


def describe_unwanted(result: ResultLine, language: Language) -> str:
    """Say how many voters chose none of the options, and which winners no one chose. Empty if neither happened."""
    if not (unwanted := result.unwanted):
        return ""
    if unwanted.voters == result.voted:
        return language.gettext("No one chose any of the options.")
    sentences = []
    if unwanted.voters:
        sentences.append(
            language.ngettext(
                "%(number)s of %(voted)s chose none of the options.",
                "%(number)s of %(voted)s chose none of the options.",
                unwanted.voters,
                number=unwanted.voters,
                voted=result.voted,
            )
        )
    if unwanted.winners:
        sentences.append(language.gettext("No one chose %(options)s.", options=language.format_list(unwanted.winners)))
    return " ".join(sentences)


def describe_chosen(result: ResultLine, options: str, language: Language) -> str:
    """Name the winning options. They are only called chosen if someone chose each of them."""
    if result.unwanted and result.unwanted.winners:
        return language.gettext("The result is still: %(options)s.", options=options)
    return language.gettext("Chosen: %(options)s.", options=options)


def _describe_departures(result: ResultLine, language: Language) -> str:
    """Say how many voters left the council before the ballot ended, and so were not counted."""
    return language.ngettext(
        "%(asked)s were asked; %(left)s has left since.",
        "%(asked)s were asked; %(left)s have left since.",
        result.left,
        asked=result.people + result.left,
        left=result.left,
    )


def _describe_outcome(result: ResultLine, language: Language) -> StatusText:
    if result.withdrawn is not None:
        return describe_withdrawn(language)
    if result.outcome == "no quorum" and result.voted >= result.needed:
        return StatusText("no-quorum", describe_other_minimum(result, language), ("vote-anew",))
    if result.lacks_councils:
        text = language.gettext(
            "Too few answers arrived in time. Votes needed: %(needed)s. Nothing was decided.", needed=result.needed
        )
        return StatusText("no-quorum", text, ("vote-anew",))
    if result.outcome == "no quorum":
        text = language.ngettext(
            "Only %(voted)s of %(people)s voted, but at least %(needed)s had to. Nothing was decided.",
            "Only %(voted)s of %(people)s voted, but at least %(needed)s had to. Nothing was decided.",
            result.voted,
            voted=result.voted,
            people=result.people,
            needed=result.needed,
        )
        if not result.voted:
            text = language.gettext(
                "No one voted, but at least %(needed)s had to. Nothing was decided.", needed=result.needed
            )
        return StatusText("no-quorum", text, ("vote-anew",))
    if result.split_approval:
        text = language.gettext(
            "This vote has no result: the question was opened twice, and approvals are not added up."
        )
        return StatusText("lapsed", text)
    if result.repeat:
        headline = language.gettext("There is no result.")
        text = f"{headline} {describe_repeat_reason(result, language)}"
        return StatusText("lapsed", text, more=(language.gettext("The chair can repeat it while the assembly lasts."),))
    if result.outcome == "lapsed":
        text = language.gettext(
            "This vote has no result: each time it ended, too few of the counting computers were on and connected."
        )
        return StatusText("lapsed", text, ("vote-anew",))
    if result.lapsed is not None:
        return _describe_lapse(result, language)
    if not (result.final or result.waits or result.given or result.marks):
        note = language.gettext("It can still turn out to have no effect, so wait before you act on it.")
        return StatusText("counted", language.gettext(COUNTED), ("see-count",), (note,))
    final = (language.gettext(FINAL_NOTE),) if result.final else ()
    no_change = language.gettext("Nothing changes.")
    if result.only_by_weights:
        text = language.gettext("Nothing was decided: the result is different with one vote each.")
        return StatusText("too-few", text, ("see-count",), final)
    if (result.candidates or result.dropped) and not result.elected:
        return StatusText("nobody", language.gettext("No one is elected."), ("see-count",), (no_change, *final))
    if result.idle and result.elected and not result.departed:
        text = language.gettext("This vote has no effect: no one was chosen who could do this.")
        return StatusText("nobody", text, ("see-count",), final)
    if result.idle and result.departed:
        text = language.gettext("No one is elected.") + " " + describe_departed_winners(result.departed, language)
        return StatusText("nobody", text, ("see-count",), (no_change, *final))
    if result.idle and result.lacks_shares:
        text = language.gettext("Most of those who voted want this, but it needs more shares.")
        return StatusText("too-few", text, ("see-count",), (no_change, *final))
    if result.idle:
        text = language.gettext("Most of those who voted want this, but too few of us overall.")
        return StatusText("too-few", text, ("see-count",), (no_change, *final))
    if result.returned:
        text = language.gettext("We decided this, but it is not in force: too few of our communes agreed.")
        return StatusText("returned", text, ("read-why",), final)
    if result.waits:
        text = language.gettext("This is decided here, and comes into force once enough of our communes agree.")
        return StatusText("endorses", text, ("answer",), final)
    if result.ended is not None:
        # Terminals get this reason in English, whatever their language.
        reason = language.gettext(result.ended)
        text = language.gettext("What was decided here no longer applies: %(why)s.", why=reason)
        return StatusText("ended", text, ("see-count",))
    if result.given:
        notes = [
            *pledges.describe_pledge_details(result.given, result.voted, result.people, language),
            *pledges.describe_departed_pledges(result, language),
        ]
        return StatusText("given", pledges.describe_pledge_result(result.given, language), ("see-count",), tuple(notes))
    if result.marks:
        return StatusText("elected", describe_medians(result.marks, language), ("see-count",), final)
    if result.elected:
        return StatusText(
            "elected", _describe_elected(result, language), ("see-count",), (*describe_lot(result, language), *final)
        )
    if result.adopted:
        return StatusText("adopted", _describe_figures(result, language, adopted=True), ("see-count",), final)
    return StatusText(
        "rejected", _describe_figures(result, language, adopted=False), ("see-count",), (no_change, *final)
    )


def is_unconfirmed_lot(result: ResultLine) -> bool:
    """Return whether the door has refused a lot, whose winners a motion can still appoint."""
    return result.drawn and result.lapsed in (lapse_reasons.TOO_FEW_ASKED, lapse_reasons.NOT_BY_LOT)


_LAPSE_ADVICE: Final = {
    lapse_reasons.TOO_FEW_ASKED: gettext_noop("A vote has to ask more than half of us. A new vote asks everyone."),
    lapse_reasons.TOO_FEW_AGREED: gettext_noop("If you still want this, ask again, so that more of us can answer."),
    lapse_reasons.NO_WINNER_BACKED: gettext_noop("We can vote again, or agree on someone for the role."),
}


def _describe_lapse(result: ResultLine, language: Language) -> StatusText:
    if is_unconfirmed_lot(result):
        text = language.gettext(
            "Drawn by lot: %(people)s. This lot alone gives no one the role.",
            people=language.format_list(result.elected),
        )
        reason = (
            language.gettext("A lot can only fill a vacant role without special rights.")
            if result.lapsed == lapse_reasons.NOT_BY_LOT
            else language.gettext("A lot only fills a role if it is drawn among more than half of us.")
        )
        return StatusText("without-effect", text, (), (reason,))
    text = language.gettext("This vote has no effect: %(why)s.", why=describe_failure(result.lapsed, language))
    if result.dropped and result.lapsed == lapse_reasons.NO_WINNER_BACKED:
        text = language.gettext("No one is elected.")
    advice = _LAPSE_ADVICE.get(result.lapsed or "")
    return StatusText("without-effect", text, ("vote-anew",), () if advice is None else (language.gettext(advice),))


def describe_other_minimum(result: ResultLine, language: Language) -> str:
    """Say why a ballot has no result although there were enough votes."""
    if result.shares and result.shares.voted < result.shares.needed:
        return language.gettext(
            "Those who voted hold %(voted)s of %(all)s shares, but at least %(needed)s were needed. Nothing was decided.",
            voted=language.number(result.shares.voted),
            all=language.number(result.shares.all),
            needed=language.number(result.shares.needed),
        )
    if result.answers:  # They were counted, and only the question's own quorum was missed, by weight.
        return language.gettext("The votes that were cast have too little weight. Nothing was decided.")
    return language.gettext(
        "Fewer than three people cast these votes, so they would not have stayed secret. Nothing was decided."
    )


def _describe_elected(result: ResultLine, language: Language) -> str:
    names = language.format_list(result.elected)
    if result.drawn:
        text = language.ngettext(
            "Chosen by lot: %(people)s.", "Chosen by lot: %(people)s.", len(result.elected), people=names
        )
    elif not result.persons:
        text = describe_chosen(result, names, language)
    else:
        text = language.ngettext("%(people)s is elected.", "%(people)s are elected.", len(result.elected), people=names)
    return f"{text} {describe_departed_winners(result.departed, language)}" if result.departed else text


def describe_lot(result: ResultLine, language: Language) -> tuple[str, ...]:
    """Return a sentence for each tie that was decided by lot."""
    return tuple(
        language.gettext("%(options)s were tied, so it was decided by lot.", options=language.format_list(tied))
        for tied in result.separate_ties or [result.tied]
        if tied
    )


def _describe_figures(result: ResultLine, language: Language, adopted: bool) -> str:
    """Describe the result of a yes/no ballot, such as `Approved, 7 to 2.`

    adopted: whether the proposal was approved.
    """
    answers = result.answers
    yes = answers.get("yes", answers.get("agree"))
    no = answers.get("no", answers.get("disagree"))
    if result.against:
        classes = language.format_list(result.against)
        return language.gettext(
            "Not approved: there is a majority overall, but not among: %(classes)s.", classes=classes
        )
    if yes is None or no is None:
        return language.gettext("Nothing was chosen.")
    if result.heads:
        return describe_verdict(result.heads, language, adopted=adopted, is_tie=yes == no)
    if result.by_weight:
        message = (
            gettext_noop("Approved, by a weight of %(yes)s to %(no)s.")
            if adopted
            else gettext_noop("Not approved: a weight of %(yes)s for, and of %(no)s against.")
        )
        return language.gettext(message, yes=yes, no=no)
    if adopted:
        return language.gettext("Approved, %(yes)s to %(no)s.", yes=yes, no=no)
    if result.lacks_heads:
        return language.gettext("Not approved: there is a majority of the shares, but not of the members.")
    blocks = answers.get("block", "0")
    if blocks != "0":
        return language.gettext(
            "Not approved: %(yes)s for, %(no)s against, and %(blocks)s who cannot live with it.",
            yes=yes,
            no=no,
            blocks=blocks,
        )
    return language.gettext("Not approved: %(yes)s for, %(no)s against.", yes=yes, no=no)


def describe_repeat_reason(result: ResultLine, language: Language) -> str:
    """Say why the only teller did not count an assembly's vote."""
    if result.repeat == "voters missing":
        return language.gettext("Too many of those who voted the first time did not vote again.")
    return language.gettext("Some votes may not have reached the counting computer.")


def describe_withdrawn(language: Language) -> StatusText:
    text = language.gettext("This vote was cancelled, so it has no result.")
    return StatusText("withdrawn", text, ("vote-anew",))
