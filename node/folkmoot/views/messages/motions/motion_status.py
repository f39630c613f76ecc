"""Turn an API answer about a motion into a state, a sentence, and the possible actions."""

from typing import TYPE_CHECKING, Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.delegate_wording import adapt_reader, lead_with_federation, name_those_asked
from folkmoot.views.messages.motions.assent_counts import add_classes_note, describe_own_assent, describe_support
from folkmoot.views.messages.reader_context import FINAL_NOTE, ONE_MORE_YES, Reader, StatusText
from folkmoot.views.schemas import MotionAnswer
from folkmoot_protocol.council import lapse_reasons

if TYPE_CHECKING:
    from folkmoot_protocol.council.epoch.motions import MotionCount

SHARES_NOTE: Final = gettext_noop("Those who agree also need more than half of all shares.")


def describe_motion_status(answer: MotionAnswer, reader: Reader) -> StatusText:
    """Tell the reader whether a motion is decided, has failed or needs more members to agree, and what they can do.

    This is for motions such as admitting a member. For the adoption of a text, see `describe_proposal_status`.
    """
    status = _describe_motion(answer, adapt_reader(reader, answer.federation))
    return lead_with_federation(status, answer.federation)


def _describe_motion(answer: MotionAnswer, reader: Reader) -> StatusText:
    language = reader.language
    if answer.gone is not None:
        text = language.gettext("What was decided here no longer applies: %(why)s.", why=language.gettext(answer.gone))
        return StatusText("ended", text, ())
    if answer.state == "waiting" or (answer.state == "effective" and answer.endorses is not None):
        text = language.gettext("This is decided here, and comes into force once enough of our communes agree.")
        return StatusText("endorses", text, ())
    if answer.state == "effective":
        text = language.ngettext(
            "Decided: %(yes)s of us agreed.", "Decided: %(yes)s of us agreed.", answer.yes, yes=answer.yes
        )
        return StatusText("decided", text, (), (language.gettext(FINAL_NOTE),))
    if answer.standing is not None and answer.is_lead and answer.state == "lapsed":
        return StatusText("ended", answer.standing.summary, ())
    if answer.why == lapse_reasons.TOO_OLD:
        return StatusText("forgotten", language.gettext("Too few people agreed in time."), ("agree-anew",))
    if answer.state == "lapsed":
        return StatusText(
            "lapsed",
            language.gettext("This did not go ahead: %(why)s.", why=describe_failure(answer.why, language)),
            ("agree-anew",),
        )
    if answer.waits is not None:
        return StatusText(
            "forming",
            language.gettext("Enough of us agree. It is decided once enough people have joined."),
            ("invite",),
        )
    if answer.met:
        text = language.gettext("Enough of us agree. It is decided as soon as the counting computer has received this.")
        return StatusText("enough", text)
    if answer.standing is not None or answer.lacks_shares:
        has_agreed = any(assent.counts and assent.member.membership == reader.me for assent in answer.assents)
        actions = ("take-back",) if has_agreed else ("agree", "disagree", "ask")
        text = _describe_missing_shares(answer, language) if answer.standing is None else answer.standing.summary
        return StatusText("agreed" if has_agreed else "open", text, actions)
    repeat_note = describe_repeated_assent(answer, reader)
    if repeat_note is not None:
        return StatusText("open", repeat_note, ("agree", "disagree", "ask"))
    if reader.me is not None and any(
        assent.counts and assent.member.membership == reader.me for assent in answer.assents
    ):
        own = describe_own_assent(answer.yes, answer.needed, language, answer.forming)
        return own._replace(words=_add_further_needs(own.words, answer, language))
    text = describe_support(answer.yes, answer.needed, language, answer.forming)
    if answer.assents and not answer.yes and not answer.forming:
        text = language.gettext("No one agrees any more. It is decided once %(needed)s agree.", needed=answer.needed)
    return StatusText("open", _add_further_needs(text, answer, language), ("agree", "disagree", "ask"))


def is_short_of_shares(answer: MotionAnswer) -> bool:
    """Return whether a motion needs more than half of the shares, and those who agree do not hold them yet."""
    return answer.shares is not None and 2 * answer.shares <= (answer.all_shares or 0)


def _add_further_needs(text: str, answer: MotionAnswer, language: Language) -> str:
    text = add_classes_note(text, answer.lacking_classes, language)
    return text + " " + language.gettext(SHARES_NOTE) if is_short_of_shares(answer) else text


def describe_progress(count: "MotionCount", language: Language) -> str:
    """Say how many members agree to an open motion, and what it still needs."""
    shares = count.shares
    if count.lacks_shares:
        return language.gettext("Enough of us agree, but this needs more shares.")
    text = language.gettext("Agreed so far: %(yes)s of %(needed)s needed.", yes=len(count.yes), needed=count.needed)
    text = add_classes_note(text, count.lacking_classes, language)
    return text if shares is None or 2 * shares[0] > shares[1] else text + " " + language.gettext(SHARES_NOTE)


def format_tally(answer: MotionAnswer, of: str = "of", after: str = "") -> str:
    """Return the support for an open motion for the terminal, such as `2 of 3`, and its shares if it needs more.

    of, after: the words before and after the number of members who have to agree.
    """
    if answer.standing is not None:
        return f"{answer.yes}, {'leading' if answer.is_lead else 'not leading'}"
    if answer.lacks_shares:
        return f"enough {name_those_asked(answer.federation)}, but only {answer.shares} of {answer.all_shares} shares"
    heads = f"{answer.yes} {of} {answer.needed}{after}"
    return f"{heads}, with {answer.shares} of {answer.all_shares} shares" if is_short_of_shares(answer) else heads


def _describe_missing_shares(answer: MotionAnswer, language: Language) -> str:
    """Say what a motion needs if enough members agree, but they hold too few shares."""
    if answer.kind == "rekey":
        return language.gettext("This needs more shares, or a vote.")
    return language.gettext("Enough of us agree, but this needs more shares.")


def describe_held_shares(answer: MotionAnswer, language: Language) -> str | None:
    """Say how many shares support an open motion that needs more than half of them. None for other motions."""
    if answer.shares is None or answer.state != "open":
        return None
    return language.gettext(
        "Those who agree hold %(held)s of %(all)s shares, and need more than half.",
        held=answer.shares,
        all=answer.all_shares,
    )


def describe_repeated_assent(answer: MotionAnswer, reader: Reader) -> str | None:
    """Return a sentence that says why a member who agreed to a motion can agree again. None if there is no reason to.

    Either the motion needs one more assent from any member, or the reader's assent no longer counts because the council
    decided otherwise or the reader has voted against it since.
    """
    language = reader.language
    if answer.idle and not answer.forming:
        return language.gettext(ONE_MORE_YES)
    if reader.me in answer.unaware:
        return language.gettext(
            "You agreed without knowing that we had decided otherwise. If you still want this, agree again."
        )
    own_assents = [
        assent for assent in answer.assents if reader.me is not None and assent.member.membership == reader.me
    ]
    if not own_assents or any(assent.counts for assent in own_assents) or own_assents[-1].ended is None:
        return None
    if own_assents[-1].ended == "decided":
        return language.gettext("You agreed before we decided otherwise. If you still want this, agree again.")
    return language.gettext("You agreed, but have voted against it since. If you want it after all, agree again.")
