"""Adapt generated messages to their reader: the user at this computer's terminal, or a visitor of the web pages.

Visitors get their own language, and do not see petnames, the private names that this computer's user gave people.
"""

from node.councils.council_service import CouncilService
from node.i18n.languages import TERMINAL_LANGUAGE, Language


class _VisitorService(CouncilService):
    """A `CouncilService` for readers of the web pages, with a fixed language and without petnames.

    Petnames are the names that this computer's user gave people.
    """

    __slots__ = ("say",)  # in addition to the shared state

    def __init__(self, service: CouncilService, language: Language) -> None:
        self.__dict__ = service.__dict__  # Share the state, so that changes in one appear in the other.
        self.say = language

    def petnames(self) -> dict[bytes, str]:
        return {}


def without_petnames(service: CouncilService, language: Language | None = None) -> CouncilService:
    """Wrap `service` so that texts built with it are suitable for visitors of the web pages.

    Such texts are in `language`, and use the names that people gave themselves instead of petnames (the private names
    that this computer's user gave them).
    """
    return _VisitorService(service, language or Language())


def audience_language(service: CouncilService) -> Language:
    """Return the reader's language: that of the web visitor if `service` was made for one, or else the terminal's."""
    return service.say if isinstance(service, _VisitorService) else TERMINAL_LANGUAGE
