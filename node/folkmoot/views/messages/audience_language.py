"""Choose the language of generated messages, for this computer's user or for a visitor of the web pages."""

from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE, Language


def audience_language(service: CouncilSource) -> Language:
    """Return the language of the visitor whose view this is, or else the terminal's."""
    return service.language if isinstance(service, VisitorView) else TERMINAL_LANGUAGE
