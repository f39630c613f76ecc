"""Translate the fixed English reasons why an operation or a decision had no effect into the reader's language."""

from typing import Final

from node.i18n.languages import SOURCE_LANGUAGE, TERMINAL_LANGUAGE, Language, gettext_noop

PAGE_OUTDATED: Final = gettext_noop("This has changed in the meantime. Reload the page and check.")
_COMMITTEE_GONE: Final = gettext_noop("that committee no longer exists")
_NOT_A_MEMBER: Final = gettext_noop("we are not a member of that council")
_INVALID_KEYS: Final = gettext_noop("the new keys could not be verified, or have been used before")
_INVALID_TELLERS: Final = gettext_noop("these computers cannot do the counting")
BALLOT_WITHDRAWN: Final = "it was withdrawn"
"""The reason for which a withdrawn secret ballot has no result, while its votes stay sealed."""
BALLOT_NOT_NEEDED: Final = "the charter has this change already"
"""The reason for which a ballot on the charter has no result, if a later change of the charter included its own."""

REASONS: Final = {
    BALLOT_NOT_NEEDED: gettext_noop("it is already in force"),
    "too old": gettext_noop("too few people agreed in time"),
    "the same was decided already": gettext_noop("the same thing has already been decided"),
    "the council is forming": gettext_noop("there are too few of us to decide this"),
    "all others together are too few": gettext_noop("there are too few of us to decide this"),
    # people
    "the request was used already, or is not proven": gettext_noop("they are already a member, or never asked to join"),
    "the invitation was withdrawn": gettext_noop("the invitation was withdrawn"),
    "the invitation is used up": gettext_noop("the invitation had no places left"),
    "the invitation had expired": gettext_noop("the invitation had expired"),
    "the person is on the roll already": gettext_noop("they are already a member"),
    "the device's key was used before": gettext_noop("they asked from a phone that one of us had used before"),
    "the council is full": gettext_noop("our rules do not allow any more members"),
    "the membership had ended already": gettext_noop("that person had already left"),
    "nobody would be left": gettext_noop("no one would be left"),
    "nobody of them is a member any more": gettext_noop("those chosen have since left"),
    "the membership does not have the key that was to be replaced": gettext_noop("they have newer keys now"),
    "the new keys are not proven": _INVALID_KEYS,
    "the new keys are in use already, or were": _INVALID_KEYS,
    # tellers
    "the members replaced the tellers after it was opened": gettext_noop(
        "we have changed the counting computers since it started"
    ),
    "the tellers were changed meanwhile": gettext_noop("the counting computers have changed since"),
    "the profile does not fit the number of tellers": _INVALID_TELLERS,
    "a teller did not prove possession of its key": _INVALID_TELLERS,
    "a teller's key is a member's device": _INVALID_TELLERS,
    "some of its tellers lied about who voted, and to open the votes could tell how somebody did": gettext_noop(
        "a counting computer lied about who voted, and opening the votes could reveal how someone voted"
    ),
    BALLOT_WITHDRAWN: gettext_noop("it was withdrawn"),
    "too few of its tellers were there before its end": gettext_noop(
        "too few of the counting computers were on before it ended"
    ),
    "its tellers were off for too long, and have deleted its keys": gettext_noop(
        "too few of the counting computers came back on within a month"
    ),
    # texts and rules
    "it was erased already": gettext_noop("it had already been deleted"),
    "another version was adopted meanwhile": gettext_noop("another text was approved in the meantime"),
    "the proposal was withdrawn": gettext_noop("the proposal was withdrawn"),
    "the text was erased": gettext_noop("the text was deleted"),
    "the charter was changed meanwhile": gettext_noop("our rules have changed in the meantime"),
    "the charter would not be valid": gettext_noop("those rules are not valid"),
    "the new charter is not valid": gettext_noop("those rules are not valid"),
    "the tellers' profile changes with the tellers, not with the charter": gettext_noop(
        "the number of counting computers is decided together with which ones they are"
    ),
    "the council has more members than the new charter allows": gettext_noop("there are more of us than the new rules allow"),
    "the council has fewer members than the new charter asks for": gettext_noop("there are fewer of us than the new rules require"),
    # committees
    "there is a committee of that name already": gettext_noop("there is already a committee with that name"),
    "there is no such committee any more": _COMMITTEE_GONE,
    "no committee decided that, or it is set aside already": gettext_noop("it has already been overturned"),
    "the committee was dissolved after it was opened": gettext_noop("the committee that asked no longer exists"),
    "the committee was given another remit after it was opened": gettext_noop("the committee that asked has a different task now"),
    "the council took somebody out of the committee after it was opened": gettext_noop(
        "the committee that asked has different members now"
    ),
    "the item was decided already": gettext_noop("another vote had already decided this item of the agenda"),
    "only an assembly can change this": gettext_noop("a general assembly decided that, so only another one can change it"),
    "it was decided otherwise meanwhile": gettext_noop("at least as many of us have since decided otherwise"),
    "the council has set it aside": gettext_noop("all of us together have overturned it"),
    # member councils and their parents
    "the council does not belong to that one": _NOT_A_MEMBER,
    "the matter was handed up already": gettext_noop("that is already theirs to decide"),
    "the council handed up as many matters as it can": gettext_noop("we have already handed over as many decisions as we can"),
    "the mandate would be over already": gettext_noop("the term would already be over"),
    "the mandate would end before it begins": gettext_noop("the end would be before the start"),
    "the mandate would be longer than the charter allows": gettext_noop("our rules only allow a shorter term"),
    "nobody of the delegates is a member, or speaks here for one as long, and proven; or one is named twice": gettext_noop(
        "they are not members here for the whole term"
    ),
    "a delegate has spoken there for as many terms in a row as the charter allows": gettext_noop(
        "under our rules, it is someone else’s turn to represent us"
    ),
    "the person has no mandate there": gettext_noop("they do not represent us there"),
    "there is no such application, or it was granted": gettext_noop("they are already a member, or never applied"),
    "the council has not decided to belong to this one": gettext_noop("that council has not decided to join us"),
    "the council sits here already": gettext_noop("that council is already a member"),
    "no such council sits here": gettext_noop("that council is not a member"),
    "the council checks this one, and never votes here": gettext_noop("that council reviews our decisions, and never votes here"),
    "the seat is suspended already": gettext_noop("that council is already not voting here"),
    "the seat is not suspended": gettext_noop("that council can already vote here"),
    "that council's members replaced no tellers by this epoch": gettext_noop("that council did not change its counting computers then"),
    "a council does not belong to itself": gettext_noop("a council cannot join itself"),
    "the council belongs to that one already": gettext_noop("we are already a member of that council"),
    "the council belongs to as many others as it can": gettext_noop("we have joined as many councils as we can"),
    "nobody asks that, or it is answered already": gettext_noop("no one is asking that, or it has already been answered"),
    "it was sent back for a second reading after the ballot was opened": gettext_noop("the text is being reconsidered"),
    "the text is in force already": gettext_noop("it is already in force"),
    "it was adopted anew after the ballot was opened": gettext_noop("it was approved again in the meantime"),
    "the council above has counted already": gettext_noop("the common council has already counted the votes"),
    "what it asks about waits no more": gettext_noop("no one is waiting for the answer any more"),
    "they are asked by another ballot": gettext_noop("another vote asks the same thing"),
}  # fmt: skip
"""The reason in a log or an answer, or its beginning -> the translated text, which follows a colon."""


def describe_failure(reason: str | None, language: Language = TERMINAL_LANGUAGE) -> str:
    """Translate the English `reason` why an operation or a decision had no effect.

    The result is a clause to put after a colon, such as `it no longer applies`.
    """
    reason = reason or ""
    text = REASONS.get(reason) or REASONS.get(reason.partition(":")[0])
    if text is None:
        return reason if language.code == SOURCE_LANGUAGE else language.gettext("it no longer applies")
    return language.gettext(text)
