"""Translate the fixed English reasons why an operation or a decision had no effect into the reader's language."""

from typing import Final

from folkmoot.formats.i18n.languages import SOURCE_LANGUAGE, TERMINAL_LANGUAGE, Language, gettext_noop
from folkmoot_protocol.council import lapse_reasons

PAGE_OUTDATED: Final = gettext_noop("This has changed in the meantime. Reload the page and check.")
_COMMITTEE_GONE: Final = gettext_noop("that committee no longer exists")
_NOT_A_MEMBER: Final = gettext_noop("we are not a member of that council")
_INVALID_KEYS: Final = gettext_noop("the new recovery words could not be verified, or have been used before")
_INVALID_TELLERS: Final = gettext_noop("these computers cannot do the counting")
NOT_IN_FORCE_YET: Final = "Not in force yet: the member councils have to agree first"
BALLOT_WITHDRAWN: Final = "it was withdrawn"
"""The reason for which a withdrawn secret ballot has no result, while its votes stay sealed."""
BALLOT_KEYS_LOST: Final = "too few of its tellers still have its keys"
"""The reason for which a secret ballot has no result after tellers were restored from backups."""
BALLOT_NOT_OPENED: Final = "its tellers did not finish opening its votes, and have deleted its keys"
"""The reason for which a secret ballot has no result a month after its end, although enough tellers closed it."""
BALLOT_OUT_OF_TERM: Final = "it names earlier tellers, who did not accept it in their term"
"""The reason for which a ballot takes no votes if it was opened on an old epoch, or crossed a change of tellers."""
ASK_PRESENT_TELLERS: Final = gettext_noop(
    "This vote takes no answers: it was meant for our earlier counting computers. Ask again in a new vote."
)
"""What a voter reads about such a ballot."""
BALLOT_NOT_NEEDED: Final = "the charter has this change already"
"""The reason for which a ballot on the charter has no result, if a later change of the charter included its own."""
NOT_ENDORSED: Final = gettext_noop("too few of our communes agreed")
"""The reason for which a decision of the delegates does not take effect, if the councils below refuse it."""
VOTE_ABOVE_ENDED: Final = gettext_noop("the vote that it answers ended first")
"""The reason for which an instruction comes too late."""
SUPERSEDED: Final = gettext_noop("we have since decided otherwise")
"""The reason for which a decision stops waiting for the councils below, if a later one takes its place."""
OFFICE_MISSPELLED: Final = "that office exists in another spelling"
"""The reason for which members are not asked to agree to a motion that would make a second office of the same name."""
ASKED_TWICE: Final = gettext_noop("they have asked twice, and only their other request is still open")
"""The reason for which members are not asked to agree to a second admission of one applicant."""
TERM_POSTDATED: Final = gettext_noop("the term is dated in the future, but would begin at once")
"""The reason for which members are not yet asked to agree to a mandate with a later `since`."""
CONSENT_INVALID: Final = gettext_noop("someone is proposed without a valid offer to stand")
"""The reason for which members are not asked to agree to a mandate with a false signature."""
DELEGATE_SKIPPED: Final = gettext_noop("the first person proposed cannot serve for the whole term")
"""The reason for which members are not asked to agree to a mandate that would go to a substitute."""
MOVER_RECALLED: Final = gettext_noop("the person who first agreed is no longer a delegate")
ASSENTS_ENDED: Final = gettext_noop("the agreements to it no longer count")
"""The reasons for which a motion is no longer open, although no epoch has recorded its end."""

REASONS: Final = {
    MOVER_RECALLED: MOVER_RECALLED,
    ASSENTS_ENDED: ASSENTS_ENDED,
    ASKED_TWICE: ASKED_TWICE,
    TERM_POSTDATED: TERM_POSTDATED,
    CONSENT_INVALID: CONSENT_INVALID,
    DELEGATE_SKIPPED: DELEGATE_SKIPPED,
    NOT_ENDORSED: NOT_ENDORSED,
    SUPERSEDED: SUPERSEDED,
    VOTE_ABOVE_ENDED: VOTE_ABOVE_ENDED,
    BALLOT_NOT_NEEDED: gettext_noop("it is already in force"),
    lapse_reasons.TOO_OLD: gettext_noop("too few people agreed in time"),
    lapse_reasons.SAME_DECIDED: gettext_noop("the same thing has already been decided"),
    lapse_reasons.COUNCIL_FORMING: gettext_noop("there are too few of us to decide this"),
    "all others together are too few": gettext_noop("there are too few of us to decide this"),
    lapse_reasons.TOO_FEW_ASKED: gettext_noop("too few of today’s members were asked"),
    lapse_reasons.TOO_FEW_AGREED: gettext_noop("too few of today’s members took part, or agreed"),
    lapse_reasons.NO_WINNER_BACKED: gettext_noop("too few votes were for any of the candidates"),
    lapse_reasons.NOT_BY_LOT: gettext_noop("a lot can only fill a vacant role without special rights"),
    lapse_reasons.MATTER_CHANGED: gettext_noop("the text in force is about another subject"),
    lapse_reasons.TOO_MANY_WAITING: gettext_noop("too many decisions are already waiting for the communes"),
    lapse_reasons.NESTED_TOO_DEEPLY: gettext_noop("the instruction is not a possible answer"),
    lapse_reasons.COUNCILS_NOT_ASKED: gettext_noop("the communes are no longer asked"),
    # people
    lapse_reasons.REQUEST_USED: gettext_noop("they are already a member, or never asked to join"),
    lapse_reasons.INVITATION_WITHDRAWN: gettext_noop("the invitation was withdrawn"),
    lapse_reasons.INVITATION_USED_UP: gettext_noop("the invitation had no places left"),
    lapse_reasons.INVITATION_EXPIRED: gettext_noop("the invitation had expired"),
    lapse_reasons.ALREADY_A_MEMBER: gettext_noop("they are already a member"),
    lapse_reasons.DEVICE_KEY_USED: gettext_noop("they asked from a phone that one of us had used before"),
    lapse_reasons.COUNCIL_FULL: gettext_noop("our rules do not allow any more members"),
    lapse_reasons.MEMBERSHIP_ENDED: gettext_noop("that person had already left"),
    lapse_reasons.NO_ONE_LEFT: gettext_noop("no one would be left"),
    lapse_reasons.CHOSEN_MEMBERS_LEFT: gettext_noop("those chosen have since left"),
    OFFICE_MISSPELLED: gettext_noop("we already have that role, in another spelling"),
    lapse_reasons.OLD_KEY_REPLACED: gettext_noop("they have newer recovery words now"),
    lapse_reasons.NEW_KEYS_UNPROVEN: _INVALID_KEYS,
    lapse_reasons.NEW_KEYS_USED: _INVALID_KEYS,
    # tellers
    lapse_reasons.TELLERS_REPLACED: gettext_noop(
        "we have changed the counting computers since it started"
    ),
    lapse_reasons.TELLERS_CHANGED: gettext_noop("the counting computers have changed since"),
    lapse_reasons.PROFILE_MISMATCH: _INVALID_TELLERS,
    lapse_reasons.TELLER_KEY_UNPROVEN: _INVALID_TELLERS,
    lapse_reasons.TELLER_KEY_IS_DEVICE: _INVALID_TELLERS,
    "some of its tellers lied about who voted, and to open the votes could tell how somebody did": gettext_noop(
        "a counting computer lied about who voted, and opening the votes could reveal how someone voted"
    ),
    BALLOT_OUT_OF_TERM: gettext_noop("it was meant for our earlier counting computers, which did not accept it in time"),
    BALLOT_KEYS_LOST: gettext_noop("the keys that open its secret answers are lost"),
    BALLOT_WITHDRAWN: gettext_noop("it was withdrawn"),
    "too few of its tellers were there before its end": gettext_noop(
        "too few of the counting computers were on before it ended"
    ),
    "its tellers were off for too long, and have deleted its keys": gettext_noop(
        "too few of the counting computers came back on within a month"
    ),
    BALLOT_NOT_OPENED: gettext_noop("the counting computers did not finish counting within a month"),
    # texts and rules
    lapse_reasons.ALREADY_ERASED: gettext_noop("it had already been deleted"),
    lapse_reasons.OTHER_VERSION_ADOPTED: gettext_noop("another text was approved in the meantime"),
    lapse_reasons.PROPOSAL_WITHDRAWN: gettext_noop("the proposal was withdrawn"),
    lapse_reasons.TEXT_ERASED: gettext_noop("the text was deleted"),
    lapse_reasons.CHARTER_CHANGED: gettext_noop("our rules have changed in the meantime"),
    lapse_reasons.CHARTER_INVALID_WITH_TELLERS: gettext_noop("those rules are not valid"),
    lapse_reasons.CHARTER_INVALID: gettext_noop("those rules are not valid"),
    lapse_reasons.CHARTER_CHANGES_PROFILE: gettext_noop(
        "the number of counting computers is decided together with which ones they are"
    ),
    lapse_reasons.TOO_MANY_MEMBERS: gettext_noop("there are more of us than the new rules allow"),
    lapse_reasons.TOO_FEW_MEMBERS: gettext_noop("there are fewer of us than the new rules require"),
    # committees
    lapse_reasons.COMMITTEE_EXISTS: gettext_noop("there is already a committee with that name"),
    lapse_reasons.NO_SUCH_COMMITTEE: _COMMITTEE_GONE,
    lapse_reasons.NOTHING_TO_OVERRULE: gettext_noop("it has already been overturned"),
    lapse_reasons.COMMITTEE_DISSOLVED: gettext_noop("the committee that asked no longer exists"),
    lapse_reasons.COMMITTEE_REMIT_CHANGED: gettext_noop("the committee that asked has a different task now"),
    lapse_reasons.COMMITTEE_MEMBER_REMOVED: gettext_noop(
        "the committee that asked has different members now"
    ),
    lapse_reasons.ITEM_DECIDED: gettext_noop("another vote had already decided this item of the agenda"),
    lapse_reasons.TOO_FEW_TOOK_PART: gettext_noop("too few people took part, compared with an earlier vote on this item"),
    lapse_reasons.RESERVED_FOR_ASSEMBLY: gettext_noop("an assembly decided that, so only another one can change it"),
    lapse_reasons.DECIDED_OTHERWISE: gettext_noop("at least as many of us have since decided otherwise"),
    "the council has set it aside": gettext_noop("the committee’s decision was overturned"),
    # member councils and their parents
    lapse_reasons.NOT_A_PARENT: _NOT_A_MEMBER,
    lapse_reasons.MATTER_HANDED_UP: gettext_noop("that is already theirs to decide"),
    lapse_reasons.TOO_MANY_MATTERS: gettext_noop("we have already handed over as many decisions as we can"),
    "the mandate would be over already": gettext_noop("the term would already be over"),
    lapse_reasons.MANDATE_ENDS_BEFORE_START: gettext_noop("the end would be before the start"),
    lapse_reasons.MANDATE_TOO_LONG: gettext_noop("our rules only allow a shorter term"),
    lapse_reasons.DELEGATES_INVALID: gettext_noop(
        "they are not members here for the whole term"
    ),
    lapse_reasons.TERM_LIMIT_REACHED: gettext_noop(
        "under our rules, it is someone else’s turn to represent us"
    ),
    lapse_reasons.NO_MANDATE: gettext_noop("they do not represent us there"),
    lapse_reasons.NO_SUCH_APPLICATION: gettext_noop("they are already a member, or never applied"),
    lapse_reasons.APPLICANT_NOT_JOINED: gettext_noop("that council has not decided to join us"),
    lapse_reasons.ALREADY_SEATED: gettext_noop("that council is already a member"),
    lapse_reasons.NO_SUCH_SEAT: gettext_noop("that council is not a member"),
    lapse_reasons.SEAT_IS_REVIEWER: gettext_noop("that council reviews our decisions, and never votes here"),
    lapse_reasons.SEAT_SUSPENDED: gettext_noop("that council is already not voting here"),
    lapse_reasons.SEAT_NOT_SUSPENDED: gettext_noop("that council can already vote here"),
    lapse_reasons.NO_TELLER_REPLACEMENT: gettext_noop("that council did not change its counting computers then"),
    lapse_reasons.OWN_PARENT: gettext_noop("a council cannot join itself"),
    lapse_reasons.ALREADY_A_PARENT: gettext_noop("we are already a member of that council"),
    lapse_reasons.TOO_MANY_PARENTS: gettext_noop("we have joined as many councils as we can"),
    lapse_reasons.NO_OPEN_QUESTION: gettext_noop("no one is asking that, or it has already been answered"),
    lapse_reasons.COUNCILS_ANSWERED: gettext_noop("no one is asking that, or it has already been answered"),
    lapse_reasons.TEXT_SENT_BACK: gettext_noop("the text is being reconsidered"),
    lapse_reasons.TEXT_IN_FORCE: gettext_noop("it is already in force"),
    lapse_reasons.TEXT_ADOPTED_AGAIN: gettext_noop("it was approved again in the meantime"),
    "the council above has counted already": gettext_noop("the federation has already counted the votes"),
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
