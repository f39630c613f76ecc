"""Sentences about a parent council: who represents this council there, and how this council votes there."""

from collections.abc import Iterator

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.federation.seat_status import translate_choice
from folkmoot.views.messages.federation.shared_votes import describe_sharing, describe_unarrived_share
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas.answer_totals import AnswerTotals
from folkmoot.views.schemas.ballots import SeatVote
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.views.schemas.tallies import SharedVote


def describe_delegate(answer: MandateAnswer, person: str, reader: Reader) -> str:
    """Return a sentence on who represents this council in a parent council, such as `Ana represents us.`

    person: the reader's `did:key`.
    """
    language = reader.language
    if answer.state != "running" or answer.void or not answer.delegates:
        return language.gettext("No one represents us in %(council)s.", council=answer.parent_name)
    if answer.delegates[0].person == person:
        return language.gettext("You represent us.")
    return language.gettext("%(name)s represents us.", name=answer.delegates[0].name)


def describe_seat_vote(
    answer: SeatVote,
    language: Language,
    *,
    runs: bool = False,
    has_ended: bool = False,
    unseen: bool = False,
    totals: AnswerTotals | None = None,
) -> str:
    """Describe how a council decided to vote in its parent council, how its delegate voted, and which vote counts.

    runs: whether the parent's ballot is still open.
    has_ended: whether it is too late for an answer.
    unseen: whether the votes in that ballot are hidden until it ends.
    totals: the members' answers, which the page shows too. What their summary says is left out.
    """
    if runs and unseen:
        return _describe_hidden_vote(answer, language)
    if answer.standing_share is not None:
        return " ".join(_list_share_notes(answer, answer.standing_share, language, runs=runs))
    if answer.standing is not None:
        return " ".join([answer.standing.summary, *_list_lead_notes(answer, answer.standing, language, totals)])
    sentences = []
    if answer.is_lead:
        what = translate_choice(answer.told or "", language)
        sentences.append(language.gettext("The leading answer that arrived there: %(what)s.", what=what))
    elif answer.told is not None:
        template = (
            gettext_noop("We let our delegate choose from these: %(what)s.")
            if answer.discretion
            else gettext_noop("We answered: %(what)s.")
        )
        sentences.append(language.gettext(template, what=translate_choice(answer.told, language)))
    elif answer.later is None and answer.later_shared is None:
        if has_ended:
            sentences.append(language.gettext("We did not decide on a binding answer in time."))
        elif totals:
            sentences.append(language.gettext("No answer of ours is binding."))
        else:
            sentences.append(language.gettext("We have not decided on a binding answer."))
        if runs and answer.delegate is None:
            sentences.append(
                language.gettext("No one can vote for us there. Unless we answer here, our vote will be missing.")
            )
    if answer.later_shared is not None:
        sentences.append(describe_unarrived_share(answer.later_shared, language, is_over=True))
    if answer.later is not None and not answer.is_later_lead:
        template = (
            gettext_noop("We answered: %(what)s. That was not counted.")
            if answer.late
            else gettext_noop("We have answered: %(what)s. Our answer is on its way there.")
        )
        sentences.append(language.gettext(template, what=translate_choice(answer.later, language)))
    if answer.said is not None and answer.delegate is not None and not (totals and totals.delegate):
        sentences.append(
            language.gettext(
                "%(name)s voted: %(what)s.", name=answer.delegate, what=translate_choice(answer.said, language)
            )
        )
    if answer.verdict == "differs" and not answer.is_lead:
        sentences.append(language.gettext("That has no effect: our answer here is our vote."))
    return " ".join(sentences)


def _list_share_notes(answer: SeatVote, shared: SharedVote, language: Language, *, runs: bool) -> Iterator[str]:
    """Yield that a council's vote is shared, and how the delegate voted, who breaks no rule."""
    if answer.shared is None:
        yield describe_unarrived_share(shared, language, is_over=False)
    elif runs:
        yield language.gettext("Our vote is %(shared)s.", shared=describe_sharing(shared, language))
    else:
        yield language.gettext("Our vote was %(shared)s.", shared=describe_sharing(shared, language))
    if answer.said is not None and answer.delegate is not None:
        what = translate_choice(answer.said, language)
        yield language.gettext("%(name)s voted: %(what)s.", name=answer.delegate, what=what)
        yield language.gettext("Our answers count instead.")


def _list_lead_notes(
    answer: SeatVote, standing: AnswerStanding, language: Language, totals: AnswerTotals | None
) -> Iterator[str]:
    """Yield what the parent's ballot lacks of a council's lead, and how the delegate voted, who breaks no rule."""
    is_open = standing.deadline is not None
    if answer.later is not None and not is_open:
        what = translate_choice(answer.later, language)
        yield language.gettext("“%(what)s” arrived there too late to be counted.", what=what)
    elif is_open and (answer.later is not None or (answer.is_lead and standing.lead is None)):
        yield language.gettext("The federation has not received this change yet.")
    if answer.said is None or answer.delegate is None or (totals and totals.delegate):
        return
    yield language.gettext(
        "%(name)s voted: %(what)s.", name=answer.delegate, what=translate_choice(answer.said, language)
    )
    if standing.lead is not None and is_open:
        yield language.gettext("That only counts if no answer leads at the end.")
    elif standing.lead is not None:
        yield language.gettext("Our leading answer counts instead.")


def describe_vote_so_far(answer: SeatVote, language: Language) -> str:
    """Say briefly how a council votes in an open ballot of its parent, if the votes are not hidden."""
    if answer.standing_share is not None:
        return describe_seat_vote(answer, language, runs=True)
    if answer.told is not None or answer.later is not None or answer.delegate is None:
        return describe_seat_vote(answer, language)
    if answer.said is None:
        return language.gettext("%(name)s has not voted yet.", name=answer.delegate)
    what = translate_choice(answer.said, language)
    return language.gettext("%(name)s voted: %(what)s.", name=answer.delegate, what=what)


def _describe_hidden_vote(answer: SeatVote, language: Language) -> str:
    """Tell members who votes for their council in a parent council's hidden ballot, and whether that person has voted.

    Such a ballot hides the votes until it ends, so the council cannot instruct its delegate, who decides alone.
    """
    if answer.delegate is None:
        return language.gettext("No one can vote for us there, and we cannot answer here, so our vote will be missing.")
    text = language.gettext(
        "Votes there are hidden until the end, so we cannot answer here: %(name)s decides alone.", name=answer.delegate
    )
    voted = language.gettext("%(name)s has voted.", name=answer.delegate)
    return text if answer.said is None else f"{text} {voted}"
