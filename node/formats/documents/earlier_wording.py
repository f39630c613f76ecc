"""Check the readable summary in a certificate file, even if an earlier version of this program worded it differently.

Old sentences, such as `The middle marks: ...`, are replaced with today's before the summary is compared with a new one.
"""

import re
from typing import Any, Final

_REPLACEMENTS: Final = tuple(
    (re.compile(earlier), current)
    for earlier, current in (
        # How the votes are counted
        (r"^blocks stop it when there are enough of them$", "enough blocks stop it"),
        (r"^a block sends it back to be talked over$", "a block sends it back for more discussion"),
        (r"^a block weighs like a disagreement$", "a block counts like a disagreement"),
        (r"^'(.*)' is how things stay if nothing wins against it$", r"'\1' stays in place if nothing wins against it"),
        (
            r"^everybody says three amounts, and the first that add up to (.*) count$",
            r"everyone offers three amounts, and the first set that adds up to \1 counts",
        ),
        (r"^needed are ", "it takes "),
        (r"^that is: ", "enough means "),
        (r"^of the seats (?=\d+/\d+ to )", "shares of the seats: "),
        (r"by the opener's word$", "as the person who opened the vote says"),
        # The decision
        (r"^It lapsed: too few tellers were there\.$", "There is no result: too few tellers were on."),
        (r"^Blocked: it does not pass\.$", "Blocked, so it is not adopted."),
        (r"somebody blocked it, so it is talked over again\.$", "someone blocked it, so it has to be discussed again."),
        (r"^The middle marks: ", "Median grades: "),
        (r"\bnobody\b", "no one"),
        # The rounds
        (r"^The casts could not be counted by the rule\.$", "The votes could not be counted with this rule."),
        (r"^((?:yes|agree) \S+, .*): (\S+ of \S+)\.$", r"\1; \2 votes cast."),
        (r"^(Needed: .* is not)\.$", r"\1 enough."),
        (
            r"^As many said yes as no\. A tie meets no threshold: the motion fails, and no lot is drawn\.$",
            "There are as many votes for as against. Only the threshold counts, and no lot is drawn.",
        ),
        (
            r" are equal and all chosen; their order is that of the options\.$",
            " are tied, and all are chosen. They are listed in the order of the options.",
        ),
        (r", (\S+) name no one left\b", r", no further choice \1"),
        (r": no one has a vote; ", ": no votes; "),
        (r"^(Round .*) leaves( \(.*\))?\.$", r"\1 is eliminated\2."),
        (r" had as few, but more in an earlier round\)", " had equally few votes, but more in an earlier round)"),
        (
            r" Elected without the quota, since no more are left than seats: ",
            " Elected without reaching the quota, because there are only as many candidates left as seats: ",
        ),
        (r"^\.\.\. and (\d+) pairs more\.$", r"... and \1 more pairs."),
        (r"^Dropped, because they do not win against ", "Excluded, because they do not beat "),
        (r" \(back (\S+)\)", r" (the other way round \1)"),
        (
            r"^Everyone's share was raised by (\S+), as the rule's completion has it\.$",
            r"Money was left, so everyone's share was raised by \1.",
        ),
        (
            r"^The rounds are too long for the record; it holds their digest\. "
            r"Whoever counts the casts again has them all\.$",
            "The rounds are too long for the record, which only has their digest. Count the votes again to see them.",
        ),
        # Lots
        (
            r" were equal at the last place; the lot fell to (.*)\.$",
            r" were tied for the last place. \1 was chosen by lot.",
        ),
        (
            r" were equal at the bottom in round (\d+); the lot put out (.*)\.$",
            r" had the fewest votes in round \1. \2 was eliminated by lot.",
        ),
        (r" were equal; by lot (.*) was bought first\.$", r" were tied. \1 was bought first, by lot."),
        (r" were equal in round (.*); the lot fell to (.*)\.$", r" were tied in round \1. \2 was chosen by lot."),
        (
            r"^So many lots were drawn that the record holds their digest\. "
            r"Whoever counts the casts again has them all\.$",
            "So many lots were drawn that the record only has their digest. Count the votes again to see them.",
        ),
        (
            r"^A lot comes from numbers to which the tellers bound themselves before anybody voted, "
            r"never from the casts; whoever has the certificate draws it again\.$",
            "Lots are drawn from numbers that the counting computers had fixed before anyone voted. Anyone who has the "
            "certificate can repeat the draw.",
        ),
        (
            r"^One lying teller could at most have held back a number after seeing the others'\.$",
            "One dishonest counting computer could at most have withheld a number after seeing the others.",
        ),
        (
            r"^(\d+) lying tellers could at most have held back a number after seeing the others'\.$",
            r"\1 dishonest counting computers could at most have withheld a number after seeing the others.",
        ),
        (
            r"^The tellers of this council are trusted not to choose their numbers by what would come of them\.$",
            "The counting computers here could choose numbers that lead to the lot they want: you have to trust them.",
        ),
    )
)
"""Sentences of earlier versions, and what this version writes instead, in the order in which they are replaced."""


def say_the_same(first: Any, second: Any) -> bool:
    """Return whether two JSON values are equal, apart from sentences that earlier versions wrote in other words."""
    return bool(_replace_earlier_wording(first) == _replace_earlier_wording(second))


def _replace_earlier_wording(value: Any) -> Any:
    # Both compared values get the same replacements, so it does no harm if a member's own text matches a pattern.
    if isinstance(value, dict):
        return {key: _replace_earlier_wording(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_replace_earlier_wording(item) for item in value]
    if isinstance(value, str):
        for earlier, current in _REPLACEMENTS:
            value = earlier.sub(current, value)
    return value
