"""The texts that terminals and programs get in place of those on pages, since scripts may depend on their words.

Add none: a new text is the same everywhere.
"""

import re
from typing import Final

TERMINAL_TEXTS: Final = {
    "%(council)s asks to join %(parent)s. What is decided there can then apply to its communes too.": "%(council)s applies for a seat in %(parent)s. What is decided there can then apply to its communes too.",
    "%(name)s has called an assembly: %(words)s.": "%(name)s has called a general assembly: %(words)s.",
    "%(name)s has new recovery words. Do you know about this?": "%(name)s has new keys. Do you know about this?",
    "%(name)s has newer recovery words now": "%(name)s has newer keys now",
    "%(name)s wants an assembly: %(words)s. Do you want it too?": "%(name)s wants a general assembly: %(words)s. Do you want it too?",
    "%(text)s did not come into force: too few of our communes agreed": "%(text)s did not come into force: too few of our member councils agreed",
    "%(text)s is now in force: enough of our communes agreed": "%(text)s is now in force: enough of our member councils agreed",
    "%(text)s was approved, and comes into force once enough of our communes agree": "%(text)s was adopted, and holds once enough of the councils that belong to us agree",
    "%(text)s was proposed to our communes": "%(text)s was proposed to our member councils",
    "%(whose)s former substitute": "%(whose)s former alternate",
    "%(whose)s substitute": "%(whose)s alternate",
    "%(words)s has new counting computers. Do you accept them?": "New counting computers sign for %(words)s. Do you accept them?",
    "Changing our members, their recovery words, our rules or the counting computers needs more than half of today’s members, even if a counting computer lies. If our rules need fewer to let someone join, that stays.": "Changing our members, their keys, our rules or the counting computers needs more than half of today’s members, even if a counting computer lies. If our rules need fewer to let someone join, that stays.",
    "Changing our rules or shares, removing someone and giving someone new recovery words also need more than half of the shares. So does letting in someone who gets a share.": "Changing our rules or shares, removing someone and giving someone new keys also need more than half of the shares. So does letting in someone who gets a share.",
    "If you also choose the answer that elects no one, your answer is for no candidate.": "If you also choose the answer that elects no one, your vote is for no candidate.",
    "It only comes into force once enough of our communes agree.": "It only comes into force once enough of our member councils agree.",
    "Open votes go on, if enough of today’s counting computers stay on to count them.": "No vote ends, if enough of the present computers stay on to count the open ones.",
    "Our assembly is today: %(words)s.": "Our general assembly is today: %(words)s.",
    "Our communes answered %(day)s.": "Our member councils answered %(day)s.",
    "Our computer has checked that this is the decision we are asked about. It cannot check names or earlier rules, which our federation passed on.": "Our computer has checked that this is the decision we are asked about. It cannot check names or earlier rules, which our common council passed on.",
    "The communes are asked only about texts and rules. The delegates decide everything else, including which communes belong.": "The communes are asked only about texts and rules. The delegates decide everything else, including who has a seat.",
    "The lots have not been drawn yet. The server is waiting for its administrator.": "The lots have not been drawn yet. The hall’s computer is waiting for its administrator.",
    "The server had the invitation on %(date)s at %(hour)s, %(time)s before the assembly.": "The hall had the invitation on %(date)s at %(hour)s, %(time)s before the assembly.",
    "This assembly is cancelled: %(words)s.": "This general assembly is cancelled: %(words)s.",
    "This is decided here, and comes into force once enough of our communes agree.": "This is decided here, and comes into force once enough of our member councils agree.",
    "This text is in force. Too few of our communes agreed to a later change.": "This text is in force. Too few of our member councils agreed to a later change.",
    "This vote was cancelled, so it has no result.": "This vote was withdrawn, so it has no result.",
    "This vote was cancelled.": "This vote was withdrawn.",
    "This vote was not opened: our communes can only answer if everyone sees the votes straight away. Ask again without hiding them.": "This vote was not opened: our member councils can only answer if everyone sees the votes straight away. Ask again without hiding them.",
    "This vote was not opened: our communes were already being asked about this. They answer in the other vote.": "This vote was not opened: our member councils were already being asked about this. They answer in the other vote.",
    "This vote was not opened: the counting computers could not confirm that it matches the federation’s question. Pass that question on again.": "This vote was not opened: the counting computers could not confirm that it matches the common council’s question. Pass that question on again.",
    "The server is waiting for its administrator.": "The hall’s computer is waiting for its administrator.",
    "We decided this, but it is not in force: too few of our communes agreed.": "We decided this, but it is not in force: too few of our member councils agreed.",
    "Where communes have the last word on texts, they also have it on members, rules and counting computers. Their delegates only propose.": "Where member councils have the last word on texts, they also have it on members, rules and counting computers. Their delegates only propose.",
    "You asked to cancel this vote": "You asked to withdraw this vote",
    "Your answer has not reached the server yet, and voting ends at %(hour)s. Go somewhere with a connection.": "Your vote has not reached the hall yet, and voting ends at %(hour)s. Go to the hall, or somewhere with a connection.",
    "Your answer is saved on this phone. It will be sent when you open this page with a connection to the server.": "Your vote is saved on this phone. It will be sent when you open this page with a connection to the hall.",
    "a computer of %(council)s": "a node of %(council)s",
    "a text from the federation": "a text from the common council",
    "an assembly decided that, so only another one can change it": "a general assembly decided that, so only another one can change it",
    "new rules were approved, and come into force once enough of our communes agree": "new rules were approved, and come into force once enough of our member councils agree",
    "our new rules did not come into force: too few of our communes agreed": "our new rules did not come into force: too few of our member councils agreed",
    "the communes are no longer asked": "the member councils are no longer asked",
    "the counting computer %(key)s": "teller %(key)s",
    "the federation has already counted the votes": "the common council has already counted the votes",
    "the new recovery words could not be verified, or have been used before": "the new keys could not be verified, or have been used before",
    "the server of %(name)s": "the computer in the hall of %(name)s",
    "they have newer recovery words now": "they have newer keys now",
    "too few of our communes agreed": "too few of our member councils agreed",
    "too many decisions are already waiting for the communes": "too many decisions are already waiting for the member councils",
}
PAGE_TEXTS: Final = {printed: shown for shown, printed in TERMINAL_TEXTS.items()}
"""The way back from a text in an answer of the API to the one that has translations."""

_PAGE_TERMS: Final = {
    "common council": "federation",
    "Common council": "Federation",
    "member council": "commune",
    "Member council": "Commune",
    "Councils that agree": "Communes that agree",
}
_TERM_OR_QUOTATION: Final = re.compile("|".join([r"(?<!\w)'.*'(?!\w)", "“.*”", r"\(.*\)", *_PAGE_TERMS]))


def replace_protocol_terms(text: str) -> str:
    """Return a sentence with the pages' words for a federation and its communes.

    What is in quotation marks or brackets stays as it is, since it may be a member's title or reason.
    """
    return _TERM_OR_QUOTATION.sub(lambda match: _PAGE_TERMS.get(match[0], match[0]), text)
