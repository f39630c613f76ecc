"""Say who can read a council. `queries/readers.py` works that out."""

from typing import NamedTuple

from folkmoot.formats.i18n.languages import Language


class Readers(NamedTuple):
    """Who can read a council besides its members.

    visibility: as in the charter.
    host: who runs the server, if the council is hosted on this one.
    has_outside_teller: whether a computer that is neither a member's nor this host counts, or still finishes a count.
    has_seats: whether other councils are members.
    has_proxy: whether this node's pages are set up for a reverse proxy. The node cannot tell who runs that.
    """

    visibility: str
    host: str | None
    has_outside_teller: bool
    has_seats: bool
    has_proxy: bool

    @property
    def is_public(self) -> bool:
        """True if anyone can fetch the whole log."""
        return self.visibility == "public"

    @property
    def is_private(self) -> bool:
        """True if only the members' own computers get the log and the pages."""
        has_outsiders = self.has_outside_teller or self.has_seats or self.has_proxy
        return self.visibility == "members" and self.host is None and not has_outsiders


def describe_other_readers(readers: Readers, language: Language) -> str:
    """Say who can read a council besides its members. Empty if no one can."""
    sentences = []
    if readers.is_public:
        sentences.append(
            language.gettext(
                "This council is public: anyone can get its records, with names, comments and non-secret votes."
            )
        )
    else:
        if readers.visibility == "seats":
            sentences.append(
                language.gettext(
                    "Members of the communes up to two levels below can read what is written here, and so can those who run their servers."
                )
            )
        elif readers.has_seats:
            sentences.append(language.gettext("Those who run the delegates’ servers can read what is written here."))
        if readers.has_outside_teller:
            sentences.append(
                language.gettext(
                    "Whoever runs a counting computer can read the records, even if they are not a member."
                )
            )
    if readers.host is not None:
        sentences.append(
            language.gettext(
                "%(name)s runs this server. They can read everything, secret votes too, and could change it.",
                name=readers.host,
            )
        )
    if readers.has_proxy:
        sentences.append(
            language.gettext(
                "If a company forwards the council’s pages to phones, it may be able to read and change them."
            )
        )
    return " ".join(sentences)


def describe_teller_access(language: Language) -> str:
    """Say what a proposed teller will see."""
    return language.gettext(
        "Whoever runs a counting computer, member or not, can read all records, old ones too: names, texts, comments and non-secret votes."
    )
