"""Explain in the reader's language why the web server refused something.

The messages of the exceptions are for terminals: they name commands, and stay in English. Each exception also names the
rule that was broken, for which there is a message here.
"""

from collections.abc import Mapping
from functools import cache
from typing import Final

import msgspec
from litestar import Response

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.support.size_limits import Excess, find_excess, round_size
from folkmoot.views.messages import hooks
from folkmoot.views.messages.failure_reasons import ASK_PRESENT_TELLERS, PAGE_OUTDATED
from folkmoot_protocol.council.voting.ballot_terms import SECRET_SEATS, SECRET_SIZE, SECRET_WEIGHTS

_SIZES: Final = {
    "bytes": gettext_noop("%(size)s bytes"),
    "KiB": gettext_noop("%(size)s KB"),
    "MiB": gettext_noop("%(size)s MB"),
}
_GENERAL_RULES: Final = ("body", "field", "request", "size")
"""The rules whose own messages say less than the limit that was exceeded."""
_CHOICE_MISMATCH: Final = gettext_noop("This choice does not match the question. Reload the page, and choose again.")
_PHONE_NOT_ALLOWED: Final = gettext_noop("This phone cannot act for you here. Open the first page again.")
_NAME_REQUIRED: Final = gettext_noop("Enter your council’s name, in up to 80 characters.")
_INVALID_INVITATION: Final = gettext_noop(
    "That is not an invitation, or part of it is missing. Copy all of it, from the first character to the last."
)
_SECRET_CAUSES: Final = {
    SECRET_WEIGHTS.message: gettext_noop(
        "Some votes here count more than others, or are counted by group, so this vote cannot be secret. Choose a vote that is not secret."
    ),
    SECRET_SEATS.message: gettext_noop(
        "Some of us vote on behalf of a council, so this vote cannot be secret. Choose a vote that is not secret."
    ),
    SECRET_SIZE.message: gettext_noop(
        "There are too many answers for a secret vote. Remove some, or choose a vote that is not secret."
    ),
}
"""The protocol's reason why a vote cannot be secret -> the message for members."""
_DECIDED_TOGETHER: Final = gettext_noop("You cannot answer this alone: your council decides it together.")

REFUSAL_MESSAGES: Final = {
    "start-over": PAGE_OUTDATED,
    "start-size": PAGE_OUTDATED,
    "start-changed": gettext_noop(
        "Nothing was started, because the communes or their computers have changed. Check them, and press again."
    ),
    "start-further": gettext_noop(
        "Nothing was started, because something else that you agreed to here would be decided too. Withdraw that agreement under “Topics”, and press again."
    ),
    "start-lapse": gettext_noop(
        "Nothing was started, because one of the steps would fail. Leave out a commune that you are unsure of, and press again."
    ),
    "admitted": gettext_noop("They are already a member."),
    "adopted": gettext_noop("That has already been decided."),
    "amend": PAGE_OUTDATED,
    "application": gettext_noop("This file is not a council’s application, or part of it is missing."),
    "assent": PAGE_OUTDATED,
    "backup": gettext_noop("No backup could be made. See above for what is wrong with this computer."),
    "backup-damaged": gettext_noop(
        "This file is not a backup of a council, or only part of one. Copy it from the USB stick again."
    ),
    "backup-empty": gettext_noop("There is no council in this backup. Choose the one that was made when you had one."),
    "backup-memory": gettext_noop("This computer has too little free memory. Close other programs, and try again."),
    "backup-passphrase": gettext_noop("That passphrase does not open this backup. Check it, and try again."),
    "backup-version": gettext_noop(
        "This backup is from a newer version of Folkmoot. Install the latest version here first."
    ),
    "ballot": PAGE_OUTDATED,
    "answer-no-vote": gettext_noop("You have no vote on this question."),
    "answer-late": gettext_noop("There is too little time left for the delegates to vote on an answer."),
    "ballot-closed": gettext_noop("This vote takes no answers now. Its page says why."),
    "ballot-committee": gettext_noop("Only members of that committee can ask it questions."),
    "ballot-forming": gettext_noop("There are too few of you to vote yet: more people have to join first."),
    "ballot-petition": gettext_noop(
        "Under our rules, more of us first have to ask for this recall. Press “Ask the others”."
    ),
    "delegate-name": gettext_noop(
        "A name can have up to 40 letters, digits, spaces, hyphens, apostrophes and full stops."
    ),
    "mandate-changed": gettext_noop("Our delegate or their term has changed in the meantime. Reload the page."),
    "ballot-opener": gettext_noop("Under your rules, not everyone here can open votes. Ask someone who can."),
    "ballot-supporters": gettext_noop(
        "Under your rules, more people have to support a question before everyone is asked."
    ),
    "ballot-term": ASK_PRESENT_TELLERS,
    "bell": gettext_noop("This server does not recognise your browser, so it cannot send notifications to it."),
    "bell-contact": gettext_noop(
        "Apple does not deliver notifications from this address. Ask the administrator for the server’s https address."
    ),
    "book-close": gettext_noop("Only the author of a text can close the accounts with it. Write a report of your own."),
    "book-day": gettext_noop("That date does not exist. Choose one in the calendar."),
    "book-entry": PAGE_OUTDATED,
    "book-lines": PAGE_OUTDATED,
    "book-member": PAGE_OUTDATED,
    "book-on": PAGE_OUTDATED,
    "calendar": gettext_noop("That date does not exist. Choose one in the calendar."),
    "cast-endorsement": _DECIDED_TOGETHER,
    "cast-mandate": _DECIDED_TOGETHER,
    "cast-revision": gettext_noop(
        "You have voted on another phone, or changed your answer as often as is allowed. Reload the page."
    ),
    "cast-roll": gettext_noop("This vote is only for people who were members when it started."),
    "cast-secret": gettext_noop(
        "This vote is secret, and this page could not seal it, so nothing was sent. Reload the page, and vote again."
    ),
    "certificate": gettext_noop(
        "The server has its address, but phones cannot open it yet. This computer will keep trying: check again in an hour."
    ),
    "charter": _NAME_REQUIRED,
    "charter-name": _NAME_REQUIRED,
    "chat-address": gettext_noop(
        "This address does not work. It has to begin with https:// and lead to a chat on the internet. If the chat is in your own network, ask the administrator of the server to allow it."
    ),
    "chat-matrix-account": gettext_noop("Check the name and the password of the account."),
    "chat-matrix-expires": gettext_noop(
        "This token would stop working within hours. Enter the name and the password of the account instead."
    ),
    "chat-matrix-login": gettext_noop(
        "This server does not let us sign in with a password, or stay signed in. Check the homeserver’s address, or ask its administrator for an access token that does not expire."
    ),
    "chat-matrix-room": gettext_noop("Check the address of the room, which begins with # or !."),
    "chat-often": gettext_noop("You have tried this too often today. Try again tomorrow."),
    "chat-refused": gettext_noop(
        "The chat did not accept a message from us. Check what you have entered, and whether we may write there."
    ),
    "chat-telegram-group": gettext_noop(
        "Your bot is not in a group yet. Add it to your group now. If it is there already, remove it and add it again."
    ),
    "chat-telegram-topic": gettext_noop(
        "This topic of your group is closed. Write /start@ and the bot’s username in an open topic, and try again."
    ),
    "chat-telegram-used": gettext_noop(
        "This bot seems to be used for something else. Create a new one with @BotFather."
    ),
    "chat-token": gettext_noop("This token does not work. Copy all of it from @BotFather again."),
    "chat-unreachable": gettext_noop("The chat cannot be reached. Check its address, or try again later."),
    "chat-webhook": gettext_noop("This is not the whole address of a webhook. Copy it from your chat again."),
    "choice": _CHOICE_MISMATCH,
    "comment": PAGE_OUTDATED,
    "contents": gettext_noop("That is too much to send. The limit is 64 texts and files, of up to 16 MB each."),
    "deps": PAGE_OUTDATED,
    "erase": gettext_noop("You can only delete what you wrote yourself."),
    "erased": gettext_noop("This file was deleted."),
    "fault": gettext_noop(
        "Something went wrong on the server. Reload the page to see whether this was saved, before you try again."
    ),
    "invitation-author": gettext_noop(
        "Only the member who made this invitation can withdraw it. Ask them, or say no when someone asks to join with it."
    ),
    "app-encoding": gettext_noop("The attached HTML file is not UTF-8 text. Save it again as UTF-8."),
    "invisible": gettext_noop("A title or a name needs at least one visible character."),
    "gate": gettext_noop(
        "The server that lends addresses is not responding. Check whether this computer is connected to the internet, or ask whoever sent you the line."
    ),
    "no-router": gettext_noop(
        "This computer has no router that it can ask. Check whether it is connected to your network."
    ),
    "gate-invitation": gettext_noop(
        "This line is incomplete, has already been used, or is more than a week old. Copy all of it, or ask for a new one."
    ),
    "gate-records": gettext_noop(
        "This address does not lead to the server yet. Whoever manages the address has to set the records shown above."
    ),
    "hall-door": gettext_noop("This address has expired. Type 'moot hall' again."),
    "hide": gettext_noop("Only comments, suggestions and talks can be hidden."),
    "hide-reason": gettext_noop("Give a reason: everyone who hides a comment has to."),
    "coming-back": gettext_noop("Your council is being restored from a backup. Reload the page in a minute."),
    "deed": gettext_noop("You can only take on something that has been decided."),
    "deed-day": gettext_noop("That date does not exist. Choose one in the calendar."),
    "like": PAGE_OUTDATED,
    "suggest": PAGE_OUTDATED,
    "summary": PAGE_OUTDATED,
    "summary-replaces": PAGE_OUTDATED,
    "touch": PAGE_OUTDATED,
    "host-closed": gettext_noop("This server takes no new councils at the moment. Ask the people who run it."),
    "host-disk": gettext_noop("This server is nearly full, and accepts only votes for now. Ask the people who run it."),
    "host-full": gettext_noop("This server has no room for another council. Ask the people who run it."),
    "host-often": gettext_noop("Too many councils were started from your connection. Try again in an hour."),
    "host-space": gettext_noop(
        "Your council has used all of its space here. Delete files that no one needs, and try again."
    ),
    "bring": gettext_noop("This computer already has another council. Use one that has none."),
    "bring-address": gettext_noop("This link has a wrong address. Press the button on your council’s own page."),
    "bring-no-host": gettext_noop(
        "This computer knows of no host for this council. If it has one, let this computer connect to it first."
    ),
    "bring-done": gettext_noop("This council is already on this computer, which counts its votes."),
    "invite-known": gettext_noop("Everyone on this list is a member already, or has a valid invitation."),
    "invite-many": gettext_noop(
        "These are more people than can join under your rules. Shorten the list, or change the rules first."
    ),
    "invite-none": gettext_noop("Write at least one name."),
    "tellers-changed": gettext_noop("The computers have changed. Open this page again."),
    "move-copy": gettext_noop("The new computer is still copying everything. Try again in a few minutes."),
    "move-text": gettext_noop("Part of the address is missing. Press the button on the other page again."),
    "moving": gettext_noop(
        "We are deciding whether another computer should count our votes. Ask this once that is decided."
    ),
    "moving-votes": gettext_noop("Another computer can take over once all open votes have ended."),
    "host-link": gettext_noop("This link has been replaced. Ask for the new one."),
    "idle": gettext_noop("This would not change anything."),
    "inline": gettext_noop("That is too much to send at once. The limit is 64 KB. Shorten the text."),
    "nesting": gettext_noop("The data is nested too deeply. The limit is 16 levels."),
    "need-amount": gettext_noop("That is not a clear amount. Write a whole number, using digits only, such as 1500."),
    "need-nothing": gettext_noop("Write how much we need: at least 1."),
    "need-names": gettext_noop(
        "List what we need, one thing per line, each with its own name: “Euros a month = 3500”."
    ),
    "money-amount": gettext_noop("Write how much it was."),
    "need-weights": gettext_noop(
        "Votes here do not all have the same weight, so amounts would not add up. Ask in a committee, or collect them on paper."
    ),
    "mail-address": gettext_noop("That is not an email address. Check whether a letter is missing."),
    "mail-digits": gettext_noop("That is not the code from the last email. Check it, or ask for a new email."),
    "mail-often": gettext_noop("You have tried three addresses today. Try again tomorrow."),
    "mail-address-refused": gettext_noop("This address does not accept email. Check whether a letter is wrong."),
    "mail-later": gettext_noop("The email could not be delivered yet. Try again in an hour."),
    "mail-server": gettext_noop("The server cannot send email at the moment. Tell the administrator."),
    "matter": gettext_noop("Write the subject in a word or two, with at most 80 characters."),
    "matter-kept": gettext_noop("We already decide on this subject ourselves."),
    "matter-many": gettext_noop("We cannot hand over more than 64 subjects. Take one back first."),
    "matter-other": gettext_noop(
        "Your text was saved, but someone has already agreed to it without this subject. Open it under “Topics”, and choose the subject under “Change the text”."
    ),
    "matter-parent": PAGE_OUTDATED,
    "matter-up": gettext_noop("We have already handed over this subject."),
    "motion-lapsed": gettext_noop("This has expired. Propose it again if you still want it."),
    "joining": gettext_noop(
        "Someone has already asked to join a council from this computer. Reload the page to see how that is going."
    ),
    "not-alone": gettext_noop("Others have already joined, so this council is theirs too."),
    "motion-version": PAGE_OUTDATED,
    "updated": gettext_noop("Folkmoot was updated, but the old version is still running. Restart this computer."),
    "restore-room": gettext_noop(
        "There is not enough space for that on this computer. Delete files that no one needs, and try again."
    ),
    "secret-keys": gettext_noop("The counting computers are not ready for a secret vote yet. Try again in a minute."),
    "secret-rules": gettext_noop(
        "Your rules do not allow secret votes yet. Reload the page, and ask the others to allow them."
    ),
    "form-outdated": gettext_noop("This may have changed since you opened the page. Reload it, and read it again."),
    "teller-key-false": gettext_noop(
        "You cannot say yes: one of these computers reports another key than the proposed one."
    ),
    "text-in-vote": gettext_noop("We are voting on this text. Reload the page, and go to the vote."),
    "answer-closed": gettext_noop(
        "Our answers have been recorded, so this one came too late. Reload the page to see whether an earlier one of yours is among them."
    ),
    "ballot-keys": gettext_noop("The counting computers have changed in the meantime. Reload the page, and ask again."),
    "ballot-secret": gettext_noop("This vote cannot be secret. Choose a vote that is not secret."),
    "people": gettext_noop(
        "A council has 3 to 50 people. If there are more of you, start with those who know each other best."
    ),
    "restored": gettext_noop(
        "This server was restored from a backup, and takes no new texts until someone has confirmed it. Send this again afterwards."
    ),
    "seat-early": gettext_noop("That council has not decided to join yet. Ask for the file again once it has."),
    "signature": _PHONE_NOT_ALLOWED,
    "size": gettext_noop("That is too much to send. Shorten the text, or choose a smaller file."),
    "slow": gettext_noop("Only part of what you sent arrived. Try again where the connection is better."),
    "standing": _PHONE_NOT_ALLOWED,
    "standing-above": gettext_noop(
        "This phone cannot sign here yet. Press that message at the top of this page, and type your 24 recovery words."
    ),
    "storage": gettext_noop(
        "Your files take up all the space each member has here. Delete one, or send this without a file."
    ),
    "store": gettext_noop("The server has stopped because its disk is full or failing. Tell the administrator."),
    "not-administrator": gettext_noop(
        "Only an administrator can do this, in a browser on the computer that runs Folkmoot. To become one, see “Add an administrator” in the guide “Install Folkmoot”."
    ),
    "stranger": gettext_noop("Sign in first, or ask a member for an invitation."),
    "ticket": _INVALID_INVITATION,
    "ticket-checksum": _INVALID_INVITATION,
    "ticket-length": _INVALID_INVITATION,
    "ticket-letter": _INVALID_INVITATION,
    "ticket-version": gettext_noop(
        "This invitation is for a newer version of Folkmoot. Install the latest version, and use the invitation again."
    ),
    "ticket-crowded": gettext_noop(
        "As many people have asked to join with this invitation as it allows. If you are one of them, go back to where you asked; otherwise, ask for a new one."
    ),
    "ticket-used": gettext_noop(
        "Someone has already asked to join with this invitation. If it was you, go back to where you asked; otherwise, ask for a new one."
    ),
    "tries": gettext_noop("Too many wrong codes were entered from here. Try again in an hour."),
    "unknown-ballot": PAGE_OUTDATED,
    "unknown-content": gettext_noop("This file is not here: it was deleted, or has not arrived yet."),
    "unknown-operation": PAGE_OUTDATED,
    "upload": gettext_noop("Another file of yours is still being sent. Send this one when it has arrived."),
    "waiting": gettext_noop("This is saved, and will count once something it depends on has arrived."),
    "withdraw": gettext_noop("Only the person who proposed this can withdraw it."),
    "withdrawn": gettext_noop("This was withdrawn. Propose it again if you want it."),
}
"""The name of a rule that a request broke -> the message for members. Features define their own."""

_CANNOT_MOVE: Final = gettext_noop("The move cannot go ahead.")
REFUSAL_HEADINGS: Final = {
    "bring": _CANNOT_MOVE,
    "bring-address": _CANNOT_MOVE,
    "bring-no-host": _CANNOT_MOVE,
    "bring-done": gettext_noop("There is nothing to move."),
    "move-text": _CANNOT_MOVE,
    "unknown-content": gettext_noop("This file cannot be opened."),
}
"""A rule that someone can break by following a link -> the heading of the page that shows its message.

The other messages answer a button, and would mislead someone who has only opened an address.
"""


@cache
def get_refusal_messages() -> Mapping[str, str]:
    """Return the messages for refused requests by rule name, including the features' messages."""
    return {
        rule: message for rules in (REFUSAL_MESSAGES, *hooks.refusal_messages.values) for rule, message in rules.items()
    }


def describe_refusal(rule: str, language: Language, cause: str | Excess | None = None) -> str:
    """Return the message for a request that was refused because it broke the rule with the name `rule`.

    Rules that cannot be broken through the pages' buttons have no message of their own. They get a generic one that
    quotes the rule's name, for the administrator.

    cause: the protocol's more specific reason, for rules that cover several cases, or the limit that was exceeded.
    """
    if isinstance(cause, Excess):
        return _describe_excess(cause, language)
    if rule == "ballot-secret" and cause in _SECRET_CAUSES:
        return language.gettext(_SECRET_CAUSES[cause])
    if rule in _GENERAL_RULES and (excess := find_excess(cause or "")) is not None:
        return _describe_excess(excess, language)
    if rule in get_refusal_messages():
        return language.gettext(get_refusal_messages()[rule])
    if rule.startswith("ballot."):  # rules of the counting methods
        return language.gettext(_CHOICE_MISMATCH)
    return language.gettext(
        "The server did not accept this. Reload the page. If it happens again, tell the administrator: %(rule)s.",
        rule=rule,
    )


def _describe_excess(excess: Excess, language: Language) -> str:
    number = language.number(excess.limit)
    if excess.unit == "characters":
        return language.gettext("One of the texts is too long. The limit is %(limit)s characters.", limit=number)
    if excess.unit == "entries":
        return language.gettext("One of the lists is too long. The limit is %(limit)s entries.", limit=number)
    if excess.unit == "value":
        return language.gettext("One of the numbers is too high. The limit is %(limit)s.", limit=number)
    size, unit = round_size(excess.limit)
    return language.gettext(
        "That is too much to send. The limit is %(limit)s. Shorten the text, or choose a smaller file.",
        limit=language.gettext(_SIZES[unit], size=language.number(size)),
    )


def build_refusal_response(
    status: int, rule: str, language: Language, cause: str | Excess | None = None
) -> Response[bytes]:
    """Build the JSON error response `{"rule": ..., "message": ...}` for a refused request from a page's script.

    status: the HTTP status.
    rule: the error code, which selects the translated message that the page shows.
    cause: as for `describe_refusal`.
    """
    body = msgspec.json.encode({"rule": rule, "message": describe_refusal(rule, language, cause)})
    return Response(body, status_code=status, media_type="application/json")
