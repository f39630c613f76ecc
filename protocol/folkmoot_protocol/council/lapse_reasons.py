"""The reasons why a decision lapses. FROZEN: never reword one.

They read like prose, but they are the `why` of `lapse` effects in signed epochs, which every node recomputes byte for
byte. What people see is worded and translated elsewhere.
"""

from typing import Final

__all__ = [
    "ALREADY_A_MEMBER",
    "ALREADY_A_PARENT",
    "ALREADY_ERASED",
    "ALREADY_SEATED",
    "APPLICANT_NOT_JOINED",
    "CHARTER_CHANGED",
    "CHARTER_CHANGES_PROFILE",
    "CHARTER_INVALID",
    "CHARTER_INVALID_WITH_TELLERS",
    "CHOSEN_MEMBERS_LEFT",
    "COMMITTEE_DISSOLVED",
    "COMMITTEE_EXISTS",
    "COMMITTEE_MEMBER_REMOVED",
    "COMMITTEE_REMIT_CHANGED",
    "COUNCILS_ANSWERED",
    "COUNCILS_NOT_ASKED",
    "COUNCIL_FORMING",
    "COUNCIL_FULL",
    "DECIDED_OTHERWISE",
    "DELEGATES_INVALID",
    "DEVICE_KEY_USED",
    "INVITATION_EXPIRED",
    "INVITATION_USED_UP",
    "INVITATION_WITHDRAWN",
    "ITEM_DECIDED",
    "MANDATE_ENDS_BEFORE_START",
    "MANDATE_TOO_LONG",
    "MATTER_CHANGED",
    "MATTER_HANDED_UP",
    "MEMBERSHIP_ENDED",
    "NESTED_TOO_DEEPLY",
    "NEW_KEYS_UNPROVEN",
    "NEW_KEYS_USED",
    "NOTHING_TO_OVERRULE",
    "NOT_A_PARENT",
    "NOT_BY_LOT",
    "NO_MANDATE",
    "NO_ONE_LEFT",
    "NO_OPEN_QUESTION",
    "NO_SUCH_APPLICATION",
    "NO_SUCH_COMMITTEE",
    "NO_SUCH_SEAT",
    "NO_TELLER_REPLACEMENT",
    "NO_WINNER_BACKED",
    "OLD_KEY_REPLACED",
    "OTHER_VERSION_ADOPTED",
    "OWN_PARENT",
    "PROFILE_MISMATCH",
    "PROPOSAL_WITHDRAWN",
    "REQUEST_USED",
    "RESERVED_FOR_ASSEMBLY",
    "SAME_DECIDED",
    "SEAT_IS_REVIEWER",
    "SEAT_NOT_SUSPENDED",
    "SEAT_SUSPENDED",
    "TELLERS_CHANGED",
    "TELLERS_REPLACED",
    "TELLER_KEY_IS_DEVICE",
    "TELLER_KEY_UNPROVEN",
    "TERM_LIMIT_REACHED",
    "TEXT_ADOPTED_AGAIN",
    "TEXT_ERASED",
    "TEXT_IN_FORCE",
    "TEXT_SENT_BACK",
    "TOO_FEW_AGREED",
    "TOO_FEW_ASKED",
    "TOO_FEW_MEMBERS",
    "TOO_FEW_TOOK_PART",
    "TOO_MANY_MATTERS",
    "TOO_MANY_MEMBERS",
    "TOO_MANY_PARENTS",
    "TOO_MANY_WAITING",
    "TOO_OLD",
]

# Any decision
TOO_OLD: Final = "too old"
SAME_DECIDED: Final = "the same was decided already"
DECIDED_OTHERWISE: Final = "it was decided otherwise meanwhile"
COUNCIL_FORMING: Final = "the council is forming"
TOO_FEW_ASKED: Final = "too few of the present members were asked"
TOO_FEW_AGREED: Final = "too few of the present members took part, or agreed"
NO_WINNER_BACKED: Final = "too few votes were for any of the winners"
NOT_BY_LOT: Final = "a lot only fills an empty office without rights"

# Members
REQUEST_USED: Final = "the request was used already, or is not proven"
INVITATION_WITHDRAWN: Final = "the invitation was withdrawn"
INVITATION_USED_UP: Final = "the invitation is used up"
INVITATION_EXPIRED: Final = "the invitation had expired"
ALREADY_A_MEMBER: Final = "the person is on the roll already"
DEVICE_KEY_USED: Final = "the device's key was used before"
COUNCIL_FULL: Final = "the council is full"
MEMBERSHIP_ENDED: Final = "the membership had ended already"
NO_ONE_LEFT: Final = "nobody would be left"
CHOSEN_MEMBERS_LEFT: Final = "nobody of them is a member any more"
OLD_KEY_REPLACED: Final = "the membership does not have the key that was to be replaced"
NEW_KEYS_UNPROVEN: Final = "the new keys are not proven"
NEW_KEYS_USED: Final = "the new keys are in use already, or were"

# Tellers
TELLERS_REPLACED: Final = "the members replaced the tellers after it was opened"
TELLERS_CHANGED: Final = "the tellers were changed meanwhile"
PROFILE_MISMATCH: Final = "the profile does not fit the number of tellers"
TELLER_KEY_UNPROVEN: Final = "a teller did not prove possession of its key"
TELLER_KEY_IS_DEVICE: Final = "a teller's key is a member's device"

# Texts
ALREADY_ERASED: Final = "it was erased already"
OTHER_VERSION_ADOPTED: Final = "another version was adopted meanwhile"
PROPOSAL_WITHDRAWN: Final = "the proposal was withdrawn"
TEXT_ERASED: Final = "the text was erased"
TEXT_SENT_BACK: Final = "it was sent back for a second reading after the ballot was opened"
TEXT_IN_FORCE: Final = "the text is in force already"
TEXT_ADOPTED_AGAIN: Final = "it was adopted anew after the ballot was opened"

# The charter. The first two are followed by a colon, a space and the name of the broken rule.
CHARTER_INVALID_WITH_TELLERS: Final = "the charter would not be valid"
CHARTER_INVALID: Final = "the new charter is not valid"
CHARTER_CHANGED: Final = "the charter was changed meanwhile"
CHARTER_CHANGES_PROFILE: Final = "the tellers' profile changes with the tellers, not with the charter"
TOO_MANY_MEMBERS: Final = "the council has more members than the new charter allows"
TOO_FEW_MEMBERS: Final = "the council has fewer members than the new charter asks for"

# Committees and assemblies
COMMITTEE_EXISTS: Final = "there is a committee of that name already"
NO_SUCH_COMMITTEE: Final = "there is no such committee any more"
NOTHING_TO_OVERRULE: Final = "no committee decided that, or it is set aside already"
COMMITTEE_DISSOLVED: Final = "the committee was dissolved after it was opened"
COMMITTEE_REMIT_CHANGED: Final = "the committee was given another remit after it was opened"
COMMITTEE_MEMBER_REMOVED: Final = "the council took somebody out of the committee after it was opened"
ITEM_DECIDED: Final = "the item was decided already"
TOO_FEW_TOOK_PART: Final = "too few took part"
RESERVED_FOR_ASSEMBLY: Final = "only an assembly can change this"

# Parent councils
NOT_A_PARENT: Final = "the council does not belong to that one"
OWN_PARENT: Final = "a council does not belong to itself"
ALREADY_A_PARENT: Final = "the council belongs to that one already"
TOO_MANY_PARENTS: Final = "the council belongs to as many others as it can"
MATTER_HANDED_UP: Final = "the matter was handed up already"
TOO_MANY_MATTERS: Final = "the council handed up as many matters as it can"
MANDATE_ENDS_BEFORE_START: Final = "the mandate would end before it begins"
MANDATE_TOO_LONG: Final = "the mandate would be longer than the charter allows"
DELEGATES_INVALID: Final = (
    "nobody of the delegates is a member, or speaks here for one as long, and proven; or one is named twice"
)
TERM_LIMIT_REACHED: Final = "a delegate has spoken there for as many terms in a row as the charter allows"
NO_MANDATE: Final = "the person has no mandate there"
NO_OPEN_QUESTION: Final = "nobody asks that, or it is answered already"

# Effects that wait for the member councils
TOO_MANY_WAITING: Final = "too many decisions wait for the member councils"
NESTED_TOO_DEEPLY: Final = "the decision is nested too deeply"
COUNCILS_ANSWERED: Final = "the member councils have already answered"
COUNCILS_NOT_ASKED: Final = "the member councils are no longer asked"

# Seats
MATTER_CHANGED: Final = "the text in force is about another matter"
NO_SUCH_APPLICATION: Final = "there is no such application, or it was granted"
APPLICANT_NOT_JOINED: Final = "the council has not decided to belong to this one"
ALREADY_SEATED: Final = "the council sits here already"
NO_SUCH_SEAT: Final = "no such council sits here"
SEAT_IS_REVIEWER: Final = "the council checks this one, and never votes here"
SEAT_SUSPENDED: Final = "the seat is suspended already"
SEAT_NOT_SUSPENDED: Final = "the seat is not suspended"
NO_TELLER_REPLACEMENT: Final = "that council's members replaced no tellers by this epoch"
