"""Answer the questions of commands as a truthful person does. Anything that was not asked stays unsaid."""

import re
from dataclasses import dataclass

from folkmoot.formats.i18n.languages import Language
from tests.support.accounts.bank_files import format_cents

from .first_years import FirstYear, Upload, get_day


@dataclass
class Knowledge:
    """What a person knows about the step that she is taking.

    moved: the moment at which the cash in question moved, or was wrongly said to have.
    is_recorded: whether someone has recorded the payment in question.
    has_declined: whether she has said that it only happened once.
    """

    truth: FirstYear
    moved: str = ""
    is_recorded: bool = False
    upload: Upload | None = None
    questions: int = 0
    has_declined: bool = False

    def answer(self, screen: str) -> str:
        """Return what she types. screen: all that the command has printed since her last answer."""
        self.questions += 1
        if "What was the bank's balance after the last payment" in screen:
            download = self.upload.download
            return format_cents(download.before + sum(line.amount for line in download.lines))
        return "y" if self._agrees(screen) else "n"

    def _agrees(self, screen: str) -> bool:
        if "Record it anyway?" in screen:
            return True
        if "Is this the right account?" in screen:
            return self.upload.place == self.upload.download.place
        if "Did it happen a second time?" in screen:
            self.has_declined = self.is_recorded
            return not self.is_recorded
        if "when our accounts begin" in screen:
            return f"held {Language().money(self.truth.opening_cash, 'EUR')} " in screen
        counted = re.search(r"The cash was counted on (.+?)( \(|\.).* that count\?", screen)
        assert counted, f"No one knows what to answer: {screen}"
        moments = {Language().format_calendar_day(get_day(one.at), 0): one.at for one in self.truth.counts}
        return self.moved < moments[counted[1]]
