"""Read and build the cookies in which a browser keeps its session, its settings and what it has read."""

import re
from collections.abc import Callable
from typing import Any, Final

from litestar import Request
from litestar.datastructures import Cookie

from folkmoot.web.opened_pages import format_opened_pages, get_page_key, parse_opened_pages
from folkmoot.web.read_marks import ReadMarks, format_read_marks, parse_read_marks
from folkmoot.web.server.address import HallAddress
from folkmoot_protocol.time_units import DAY_SECONDS

BrowserRequest = Request[Any, Any, Any]

_VISIT_TIMEOUT_MS: Final = 30 * 60_000
_YEAR_SECONDS: Final = 365 * DAY_SECONDS
_MAX_MUTED: Final = 100
"""The maximum number of people whom a browser can mute.

No one needs more, and browsers limit the length of a cookie.
"""


class HallCookies:
    """The cookies of the pages at one address. `clock` returns the time in ms since 1970."""

    def __init__(self, address: HallAddress, clock: Callable[[], int]) -> None:
        self._address = address
        self._clock = clock
        # Cookies are not separated by port, and a computer may run several halls, so local names include the port.
        names = ("moot", "letter", "seen", "unread", "language", "homes", "seen-pages", "seen-comments", "seen-texts")
        # Safari and GNOME Web reject `Secure` cookies from http://localhost, and cookies with the prefix `__Host-` have
        # to be `Secure` (RFC 6265bis, 4.1.3).
        name_format = "__Host-{}" if address.secure else f"{{}}{address.host.partition(':')[2]}"
        (
            self.session_name,
            self._invitation_cookie,
            self._visit_cookie,
            self._muted_cookie,
            self._language,
            self._households_cookie,
            self._opened_cookie,
            self._read_marks_cookie,
            self._texts_cookie,
        ) = map(name_format.format, names)

    def get_last_visit(self, browser: BrowserRequest) -> tuple[int | None, Cookie]:
        """Return when this browser's previous visit ended (ms, None if there was none), and an updated cookie.

        A visit ends after half an hour without a request. The cookie stores the current time for the next call.
        """
        now = self._clock()
        previous_visit, last_request = self._read_visit_times(browser) or (0, now)
        if now - last_request > _VISIT_TIMEOUT_MS:
            previous_visit = last_request
        return previous_visit or None, self._build_cookie(self._visit_cookie, f"{previous_visit}.{now}", _YEAR_SECONDS)

    def get_last_home_view(self, browser: BrowserRequest) -> int:
        """Return when someone last opened the home page with this browser, in ms. 0 if never."""
        return (self._read_visit_times(browser) or (0, 0))[1]

    def _read_visit_times(self, browser: BrowserRequest) -> tuple[int, int] | None:
        """Return the two times in the cookie of `get_last_visit`, in ms. None if there is no valid cookie.

        The first is the end of the previous visit, and the second is the time of the latest request.
        """
        try:
            previous_visit, last_request = (
                int(part) for part in self._read_cookie(browser, self._visit_cookie).split(".")
            )
        except ValueError:
            return None
        return previous_visit, last_request

    def get_opened_pages(self, browser: BrowserRequest) -> dict[str, int]:
        """Return which pages a browser opened lately, from its cookie: hash of the path -> when it was last opened.

        The hashes are those of `get_page_key`, and the times are in ms since 1970.
        """
        return parse_opened_pages(self._read_cookie(browser, self._opened_cookie))

    def build_opened_cookie(self, browser: BrowserRequest, path: str, time: int | None = None) -> Cookie:
        """Return the browser's cookie of recently opened pages, with the page at `path` opened now or at `time`.

        With it, the home page can tell which items the reader has already seen.
        """
        opened = {**self.get_opened_pages(browser), get_page_key(path): time or self._clock()}
        return self._build_cookie(self._opened_cookie, format_opened_pages(opened), _YEAR_SECONDS)

    def get_read_marks(self, browser: BrowserRequest) -> ReadMarks | None:
        """Return how far a browser has read each discussion, from its cookie. None on its first visit."""
        return parse_read_marks(self._read_cookie(browser, self._read_marks_cookie))

    def build_read_marks_cookie(self, marks: ReadMarks) -> Cookie:
        """Return the cookie that stores how far a browser has read each discussion."""
        return self._build_cookie(self._read_marks_cookie, format_read_marks(marks), _YEAR_SECONDS)

    def list_seen_texts(self, browser: BrowserRequest) -> list[str]:
        """Return the entries of the cookie that says which versions a browser has opened, or marked as read."""
        return re.findall(r"[or][A-Za-z0-9_-]{24}", self._read_cookie(browser, self._texts_cookie))

    def build_seen_texts_cookie(self, entries: list[str]) -> Cookie:
        """Return the cookie that `list_seen_texts` reads."""
        return self._build_cookie(self._texts_cookie, ".".join(entries), _YEAR_SECONDS)

    def list_muted_suffixes(self, browser: BrowserRequest) -> list[str]:
        """List the people whose comments a browser hides, by the ends of their membership ids.

        Only the browser stores them, so that the web server has no list of who reads whom.
        """
        return list(filter(None, self._read_cookie(browser, self._muted_cookie).split(".")))

    def build_muted_cookie(self, suffixes: list[str]) -> Cookie:
        """Return the cookie that lists the members whose comments a browser hides.

        suffixes: the last characters of each one's membership id. Only the last `_MAX_MUTED` entries are kept.
        """
        return self._build_cookie(self._muted_cookie, ".".join(suffixes[-_MAX_MUTED:]), _YEAR_SECONDS)

    def get_households(self, browser: BrowserRequest) -> str:
        """Return the cookie that says which members pay as one household, such as `a1.b2-c3.d4` for two couples.

        It has the ends of membership ids, with `.` between people and `-` between households.
        `folkmoot.features.money.debts_queries.parse_households` reads the format. Neither the accounts nor the web
        server store households.
        """
        return self._read_cookie(browser, self._households_cookie)

    def build_households_cookie(self, households: str) -> Cookie:
        """Return the cookie that stores which members pay as one household.

        households: the households, as `get_households` returns them.
        """
        return self._build_cookie(self._households_cookie, households, _YEAR_SECONDS)

    def get_entered_code(self, browser: BrowserRequest) -> str:
        """Return the invitation code that this browser has entered, or an empty string."""
        return str(browser.cookies.get(self._invitation_cookie, "")).partition(".")[0]

    def get_code_receipt(self, browser: BrowserRequest) -> str:
        """Return the `InvitationCode.receipt` for that code. Empty if version 0.3.0 or older set the cookie."""
        return str(browser.cookies.get(self._invitation_cookie, "")).partition(".")[2]

    def get_chosen_language_code(self, browser: BrowserRequest) -> str:
        """Return the code of the language that someone chose in this browser. Empty if they have not chosen one."""
        return self._read_cookie(browser, self._language)

    def build_language_cookie(self, code: str) -> Cookie:
        """Return the cookie that stores the chosen language."""
        return self._build_cookie(self._language, code, _YEAR_SECONDS)

    def build_session_cookie(self, cookie: str) -> Cookie:
        """Return the session cookie with the value `cookie`. An empty value deletes it from the browser."""
        return self._build_cookie(self.session_name, cookie, None if cookie else 0)

    def build_invitation_cookie(self, digits: str, seconds: int, receipt: str = "") -> Cookie:
        """Return the cookie that stores an invitation code (`digits`) for a number of seconds.

        When the page is added to the home screen, an iPhone copies cookies, but not the stored keys.

        receipt: the code's `InvitationCode.receipt`.
        """
        return self._build_cookie(self._invitation_cookie, f"{digits}.{receipt}" if receipt else digits, seconds)

    def _read_cookie(self, browser: BrowserRequest, name: str) -> str:
        """Return the value of the request's cookie `name`, or an empty string if there is none.

        Older versions set long-lived cookies with the prefix `__Host-` at localhost, so that name is accepted too.
        """
        return str(browser.cookies.get(name, browser.cookies.get(f"__Host-{name}", "")))

    def _build_cookie(self, name: str, value: str, seconds: int | None) -> Cookie:
        secure = self._address.secure
        return Cookie(name, value=value, path="/", max_age=seconds, secure=secure, httponly=True, samesite="lax")
