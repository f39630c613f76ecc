"""Describe the findings of `moot doctor` on a page, for people without a terminal.

Each message says what a finding means, and what to do. The page also shows the doctor's own messages, which name
commands, for people who know these.
"""

from collections.abc import Sequence
from datetime import UTC, datetime
from typing import Final

import msgspec

from folkmoot.engine.tellers.restored_teller import LOST_TEXT, RESTORED_TEXT, RUNNING_COPY_TEXT
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.schemas.maintenance import Finding

_ASK_EXPERT: Final = gettext_noop("Ask someone who knows about computers, and show them this page.")
_MESSAGES: Final = {
    # (check, state): what it means, and what to do
    ("disk", "bad"): (
        gettext_noop("The disk is full."),
        gettext_noop("Delete files that no one needs on this computer, especially videos. Until then, nothing new can be saved here."),
    ),
    ("disk", "note"): (gettext_noop("The disk is nearly full."), gettext_noop("Delete files that no one needs on this computer, especially videos.")),
    ("clock", "bad"): (
        gettext_noop("The clock on this computer is wrong."),
        gettext_noop("Set the date and time in its settings, and have them set automatically from the internet. Votes end by this clock."),
    ),
    ("clock", "note"): (
        gettext_noop("This computer does not set its clock automatically."),
        gettext_noop("In its settings, choose to set the time automatically from the internet. Votes end by this clock."),
    ),
    ("database", "bad"): (
        gettext_noop("The data stored here is damaged."),
        gettext_noop("The disk may be failing. Make a backup now, and ask someone who knows about computers."),
    ),
    ("backup", "bad"): (
        gettext_noop("The last backup is not complete."),
        gettext_noop("Keep your older backups. Ask someone who knows about computers to repair the data, and then make a new backup."),
    ),
    ("keys", "bad"): (gettext_noop("Something is wrong with the keys on this computer."), _ASK_EXPERT),
    ("home", "bad"): (gettext_noop("Nothing new can be saved here."), _ASK_EXPERT),
    ("settings", "bad"): (gettext_noop("Something is wrong with Folkmoot’s settings."), _ASK_EXPERT),
    ("peers", "bad"): (
        gettext_noop("None of the other computers that keep a copy can be reached."),
        gettext_noop("Check whether this computer is connected to the internet. What people write here is saved, and will be sent later."),
    ),
    ("ways", "bad"): (
        gettext_noop("Some of the counting computers cannot be reached."),
        gettext_noop("Read what it says below, under “Other computers”."),
    ),
    ("addresses", "bad"): (
        gettext_noop("Computers in other networks cannot connect to this one."),
        gettext_noop("Read what it says below, under “Other computers”."),
    ),
    ("teller", "bad"): (
        gettext_noop("No votes are being counted at the moment."),
        gettext_noop("The counting computer cannot do its job. Ask the others who keep a copy to switch on their computers."),
    ),
    ("tellers", "bad"): (gettext_noop("One of the counting computers is no longer run by any of you."), gettext_noop("Decide together which computer should count.")),
    ("teller-key", "bad"): (gettext_noop("Someone else may be counting in the name of one of your computers."), gettext_noop("Go to our pages. “Now” says what to do.")),
    ("tellers", "note"): (
        gettext_noop("Some of the counting computers cannot be reached."),
        gettext_noop("Ask the people who run them to switch them on."),
    ),
    ("seats", "bad"): (gettext_noop("A commune’s decisions do not count in its federation at the moment."), gettext_noop("Go to our pages. “Now” says what to do.")),
    ("federation", "bad"): (gettext_noop("A commune’s decisions do not count in its federation at the moment."), gettext_noop("Go to our pages. “Now” says what to do.")),
    ("branch", "bad"): (
        gettext_noop("The council has split in two."),
        gettext_noop("Some members are following different decisions from yours. Talk to each other, and ask someone who knows about computers."),
    ),
    ("rules", "bad"): (gettext_noop("This version of Folkmoot is too old for your rules."), gettext_noop("Install the latest version. Everything you have written stays.")),
    ("version", "bad"): (gettext_noop("Folkmoot was updated, but the old version is still running."), gettext_noop("Restart this computer.")),
    ("version", "note"): (gettext_noop("Folkmoot was updated, but the old version is still running."), gettext_noop("Restart this computer.")),
    ("mail", "bad"): (
        gettext_noop("Emails from the server are not being sent."),
        gettext_noop("Some email services need a separate password for programs, or do not accept email from programs. Ask whoever set this up."),
    ),
    ("chat", "note"): (
        gettext_noop("The server cannot post to your chat."),
        gettext_noop("Any member can connect it again. They press “Us”, then “Guests and our chat”, then “Post to our chat”."),
    ),
    ("gate", "bad"): (
        gettext_noop("Phones cannot reach this server."),
        gettext_noop("Check whether this computer is connected to the internet. If it is, ask whoever lends the server its address, and show them this page."),
    ),
    ("meeting", "bad"): (
        gettext_noop("Other members’ computers cannot reach this one at its meeting point."),
        gettext_noop("Check whether this computer is connected to the internet. If it is, ask whoever lends the server its address, and show them this page."),
    ),
    ("copy", "bad"): (gettext_noop("A copy of this server seems to be running on another computer."), _ASK_EXPERT),
    ("hall", "bad"): (gettext_noop("Phones cannot find this server."), _ASK_EXPERT),
    ("hall", "note"): (gettext_noop("Phones may not be able to find this server."), gettext_noop("Try it with a phone that is not on this Wi-Fi.")),
}  # fmt: skip
_COPY_OR_CLOCK: Final = (
    gettext_noop("Counting has stopped: a copy of this server is running, or the clock was behind after a restore."),
    gettext_noop(
        "If there is a copy, switch it off for good. Make sure that the date and time on this computer are right. Only then type the last command below in a terminal."
    ),
)


class DoctorMessage(msgspec.Struct, frozen=True):
    """A finding of the health check `moot doctor` as a page shows it: a problem to fix, or something worth knowing.

    words: what the finding means.
    advice: what to do about it.
    bad: whether it is a problem.
    typed: the command's own message, for people who use a terminal.
    asks: whether `advice` asks if the clock is right.
    """

    words: str
    advice: str
    bad: bool
    typed: str
    asks: bool = False


def build_doctor_messages(
    findings: Sequence[Finding], language: Language, clock_ms: int | None = None, *, has_newer_copy: bool = False
) -> list[DoctorMessage]:
    """Return a message for each finding of `moot doctor` that is a problem, or that a person can act on.

    Problems come first, and findings with the same message are merged. Tellers that are paused after a restore from
    backup are left out, since the page asks about them separately (`folkmoot.web.admin.restored_backup`).

    clock_ms: the current time (ms) if vote counting is paused until a person confirms the clock, otherwise None.
    has_newer_copy: whether the page already asks about a copy that has split the council.
    """
    messages = dict[str, DoctorMessage]()
    failed_checks = {finding.check for finding in findings if finding.state == "bad"}
    question = None if clock_ms is None else _format_clock_question(clock_ms, language)
    for finding in sorted(findings, key=lambda finding: finding.state != "bad"):
        texts = _MESSAGES.get((finding.check, finding.state))
        if finding.state == "ok":
            continue
        if finding.check == "teller" and RUNNING_COPY_TEXT in finding.message:
            if has_newer_copy:
                continue
            texts = _COPY_OR_CLOCK
        elif finding.check == "teller" and any(text in finding.message for text in (LOST_TEXT, RESTORED_TEXT)):
            continue
        if finding.state == "note" and (texts is None or finding.check in failed_checks):
            continue
        meaning, advice = texts or (gettext_noop("Something on this computer needs fixing."), _ASK_EXPERT)
        clock_question = question if (finding.check, finding.state) == ("clock", "bad") else None
        if clock_question is not None:
            meaning = gettext_noop("The clock on this computer may be wrong.")
        raw_text = f"{finding.message} {finding.advice or ''}".strip()
        if meaning in messages:
            raw_text = f"{messages[meaning].typed}\n{raw_text}"
        messages[meaning] = DoctorMessage(
            language.gettext(meaning),
            clock_question or language.gettext(advice),
            finding.state == "bad",
            raw_text,
            clock_question is not None,
        )
    return list(messages.values())


def _format_clock_question(clock_ms: int, language: Language) -> str:
    """Return a sentence that asks whether this computer's clock is right.

    The sentence includes the year, since a clock without a battery may be years behind.

    clock_ms: the time on the clock, in ms.
    """
    day = datetime.fromtimestamp(clock_ms / 1000, UTC).astimezone(language.zone).date().isoformat()
    return language.gettext(
        "Counting is paused. This computer says it is %(day)s, %(hour)s. Is that right?",
        day=language.format_weekday_date(day, 0),
        hour=language.hour(clock_ms),
    )
