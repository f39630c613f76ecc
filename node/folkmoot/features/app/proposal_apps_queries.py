"""Find the app that was attached to a proposal. The content of a file determines whether it is one."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.app.app_html import MAX_APP_BYTES, decode_app_html
from folkmoot.support.text_decoding import decode_unicode
from folkmoot.views.messages.discussion.attachments import format_version_title
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot.views.schemas import PersonAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope

_MAX_CACHED_FILES: Final = 10_000
_APP_FILES: Final = dict[tuple[bytes, int], bool]()
"""Maps each attachment that was checked on this node to whether it is an app.

The key is the version of the proposal that the file is attached to, and its index there. A version's id is a hash of
its content, so the value never changes.
"""
_TEXTS_WITHOUT_APP: Final = set[bytes]()
"""The ids of proposals' versions whose attached files were all checked on this node, and none of which is an app."""


class App(NamedTuple):
    """An HTML file attached to a proposal, which members run in the browser. It can store their input in the log.

    version, file: the version of the proposal that its file is attached to, and the file's index there.
    decided: whether the council adopted this version, and it is in force.
    """

    proposal: bytes
    version: bytes
    file: int
    title: str
    author: PersonAnswer
    decided: bool

    @property
    def page(self) -> str:
        """The path of the page that shows the app, relative to the council's address."""
        return f"a/{format_operation_id(self.proposal)}"


def find_app(
    service: CouncilSource, council: Council, names: PeopleNames, proposal: Proposal, version: bytes | None = None
) -> App | None:
    """Return the app of a proposal, an HTML file that is attached to it.

    It is the one in `version`, by default in the proposal's text.
    None if there is no app, or if it has not arrived yet.
    """
    in_force = council.head.in_force(proposal.id)
    version_id = version or find_current_text(council, proposal).version.id
    stored = proposal.versions.get(version_id)
    if version_id in _TEXTS_WITHOUT_APP:
        return None
    files = () if stored is None else stored.body.files or ()
    # A new version keeps the earlier files and appends new ones, so the last HTML file is the app.
    for file in reversed(files):
        is_app = _is_app(service, council, version_id, file)
        if is_app is None:
            return None  # This missing or erased file may be the app, so do not fall back to an earlier one.
        if is_app and stored is not None:
            title = format_version_title(service, council, version_id)
            author = names.person(stored.author)
            return App(
                proposal.id, version_id, file, title, author, in_force is not None and in_force.version == version_id
            )
    if stored is not None:
        _TEXTS_WITHOUT_APP.add(version_id)
    return None


@hooks.find_carried_data.implement
def find_carried_data(service: CouncilSource, council: Council, version: bytes) -> bool | None:
    """Return True if an app is attached to this version of a proposal, otherwise None."""
    files = council.discussion.proposals[council.discussion.proposal_of[version]].versions[version].body.files or ()
    return any(_is_app(service, council, version, file) for file in files) or None


@hooks.check_proposed_files.implement
def check_proposed_files(service: CouncilSource, council: Council, envelope: Envelope) -> Refusal | None:
    """Refuse a new app that is not UTF-8. An amendment can keep such an app from the version that it replaces."""
    attached = {content.data for content in envelope.contents if content is not None}
    old_apps = {data for data in attached if decode_unicode(data) is None and decode_app_html(data) is not None}
    replaces = envelope.operation.body.get("replaces")
    earlier = service.find_envelope(council.id, replaces) if old_apps and isinstance(replaces, bytes) else None
    if earlier is not None:
        old_apps -= {content.data for content in earlier.contents if content is not None}
    if not old_apps:
        return None
    return Refusal("app-encoding", "The attached HTML file is not UTF-8 text. Save it again as UTF-8.")


def _is_app(service: CouncilSource, council: Council, version: bytes, file: int) -> bool | None:
    """Return whether an attached file is an app (an HTML page), or None if that cannot be determined.

    version, file: the version of a proposal that it is attached to, and its index there.
    """
    key = (version, file)
    if _APP_FILES.get(key) is False:
        return False  # This is the common case, and it stays valid after the file is erased.
    if file in council.erased(version):
        return None
    if key not in _APP_FILES:
        envelope = service.find_envelope(council.id, version)
        if envelope is None:
            return None
        if envelope.operation.contents[file].size > MAX_APP_BYTES:
            return False
        content = service.find_attachment(council.id, version, file)
        if content is None:
            return None
        while len(_APP_FILES) >= _MAX_CACHED_FILES:
            del _APP_FILES[next(iter(_APP_FILES))]
        _APP_FILES[key] = decode_app_html(content.data) is not None
    return _APP_FILES[key]


def load_app_html(service: CouncilSource, council: Council, app: App) -> str | None:
    """Return the HTML of an app (a page attached to a proposal), or None if this node no longer has the file."""
    content = service.find_attachment(council.id, app.version, app.file)
    return None if content is None else decode_app_html(content.data)


@hooks.preload_data.implement
def preload_data(service: CouncilSource, council: Council) -> Iterator[None]:
    """Warm the cache of which files attached to adopted proposals are apps (HTML pages), reading each file once.

    Yields after each proposal, so that the caller can do other work in between.
    """
    names = PeopleNames(service, council)
    for proposal in [council.discussion.proposals.get(id) for id in council.head.adopted]:
        if proposal is not None:
            find_app(service, council, names, proposal)
            yield


@cached_by_epochs
def _list_adopted_versions(council: Council) -> list[tuple[bytes, bytes]]:
    """List the proposals with files in force: the id of each, and that of the version in force."""
    head = council.head
    proposals = council.discussion.proposals
    adoptions = ((id, head.in_force(id)) for id in head.adopted if id in proposals)
    return [(id, one.version) for id, one in adoptions if one and proposals[id].versions[one.version].body.files]


def list_used_apps(service: CouncilSource, council: Council, names: PeopleNames, since: int | None = None) -> list[App]:
    """List the apps (members' HTML files) that the council decided to use, sorted by title.

    since: only those with a post after this time (ms). The files of other proposals are not read.
    """

    def iter_apps() -> Iterator[App]:
        for proposal, version in _list_adopted_versions(council):
            if version not in _TEXTS_WITHOUT_APP and (since is None or council.annotations.entries(proposal, since)):
                app = find_app(service, council, names, council.discussion.proposals[proposal])
                if app is not None:
                    yield app

    return sorted(iter_apps(), key=lambda app: (app.title.casefold(), app.proposal))
