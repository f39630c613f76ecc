"""The invitation with which a council of councils asks communes to join it."""

from typing import Final
from urllib.parse import quote_plus

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.serialization.key_offers import WAY_PREFIX, CouncilAddress
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, format_version_title
from folkmoot.views.messages.overview import describe_reporter
from folkmoot.views.queries.councils import list_invitation_addresses
from folkmoot.views.queries.federation.texts_above import list_texts_above
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.rules import NEWEST_RULES

_TEXT_ROOM: Final = 5000
"""The bytes that texts may take, percent-encoded. A pasted invitation travels in a URL, which proxies limit to 8 kB."""


def build_council_address(visit: Visit) -> CouncilAddress:
    """Return this council's name and the addresses of its nodes, with which another council can find and join it."""
    council = visit.council
    name = collapse_spaces(council.charter.name)
    return CouncilAddress(council.id, name, list_invitation_addresses(visit.service, council, visit.hall.local.network))


def format_invitation(visit: Visit, address: str, language: Language) -> str:
    """Return the text that invites another council to join this one, with instructions and the address.

    address: this council's address, in the form that the other council's pages parse.
    """
    council = visit.council
    names = visit.names
    name = collapse_spaces(council.charter.name)
    communes = sorted(names.council(link.council) for link in council.head.seats.values())
    if communes:
        opening = language.ngettext(
            "%(communes)s is a member of %(council)s. Will you join us there, to decide together what affects us all?",
            "%(communes)s decide together in %(council)s. Will you join us there, to decide with us what affects us all?",
            len(communes),
            communes=language.format_list(communes),
            council=name,
        )
    else:
        opening = language.gettext(
            "Will you join us in %(council)s, to decide together what affects us all?", council=name
        )
    endorsement_note = language.gettext(
        "Texts and rules only come into force once enough communes agree. In other votes, such as budgets, each commune can tell its delegate how to vote."
    )
    instructions = language.gettext(
        "On your pages, open “Us” and “Decide with other communes”, and paste this whole invitation there."
    )
    purpose = collapse_spaces(council.charter.purpose)
    # All members of the other council see the text before the address. Only the recipient sees what follows it.
    parts = [opening, purpose]
    if council.charter.endorsement is not None:
        parts.append(endorsement_note)
    parts.extend(_quote_texts_in_force(visit, language))
    for id in sorted(council.head.parents):
        if not (id in visit.service.councils and shares_debate(visit.service.councils[id])):
            parts.append(language.gettext("Also ask us which texts are in force in %(name)s.", name=names.council(id)))
    if NEWEST_RULES in council.charter.rules:  # An older program applies, and never learns why it waits.
        parts.append(language.gettext("Your computers need the latest version of Folkmoot to take part."))
    parts += [address, instructions]
    return "\n\n".join(filter(None, parts))


def _list_texts_in_force(visit: Visit) -> list[tuple[str, str | None]]:
    """List the heading and wording of each text in force, the latest first, and then of those from further up.

    The wording is None if it is not here.
    """
    service = visit.service
    council = visit.council
    language = visit.names.language
    texts = []
    adoptions = filter(None, map(council.head.in_force, council.head.adopted))
    for adoption in sorted(adoptions, key=lambda one: (-one.epoch, one.version)):
        version = council.discussion.proposals[council.discussion.proposal_of[adoption.version]].versions[
            adoption.version
        ]
        lines = [language.gettext("“%(title)s”", title=format_version_title(service, council, version.id))]
        if adoption.matter:
            matter = language.gettext("“%(title)s”", title=adoption.matter)
            lines.append(language.gettext("It binds only the communes that let us decide %(matter)s.", matter=matter))
        if version.body.files:
            lines.append(language.gettext("Ask us for its files."))
        texts.append(("\n".join(lines), attachment_text(service, council, version.id, version.body.text)))
    for text, reporter in list_texts_above(service, council, below=True):
        title = language.gettext("“%(title)s”", title=text.title)
        lines = [f"{text.council_name}: {title}"]
        if reporter is not None:
            lines.append(describe_reporter(reporter, language))
        texts.append(("\n".join(lines), text.text))
    return texts


def quotes_texts(visit: Visit) -> bool:
    """Return whether the invitation has texts in force, which not everyone may read."""
    return bool(_list_texts_in_force(visit))


def _quote_texts_in_force(visit: Visit, language: Language) -> list[str]:
    """Return paragraphs with as many headings as fit, and then as many whole wordings. They say what is missing."""
    room = _TEXT_ROOM

    def take_room(words: str) -> bool:
        nonlocal room
        # Readers take the first address in an invitation, so a text that has one could lead them elsewhere.
        if len(words) > room or (size := len(quote_plus(f"{words}\r\n\r\n"))) > room or WAY_PREFIX in words:
            return False
        room -= size
        return True

    if not (texts := _list_texts_in_force(visit)):
        return []
    named = [(heading, words) for heading, words in texts if take_room(heading)]
    whole = [words is not None and take_room(words) for _, words in named]
    parts = [language.gettext("These texts are already in force. Read them before you join:")]
    parts += [f"{heading}\n{words}" if fits else heading for (heading, words), fits in zip(named, whole, strict=True)]
    if missing := len(texts) - sum(whole):
        parts.append(
            language.gettext(
                "Texts in force whose wording is missing here: %(number)s. Ask us for them.",
                number=language.number(missing),
            )
        )
    return parts


def format_join_reason(address: CouncilAddress, message: str) -> str:
    """Return the reason to store with a motion to join a parent council.

    It consists of the invitation's message and the parent council's address, from which our nodes can fetch its log.
    """
    return f"{message}\n\n{address.text()}".strip()
