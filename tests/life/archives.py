"""Archives of old texts, which one member adds and can remove again."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.archive.queries import list_archives, list_entries, sort_entries
from folkmoot_protocol.council.household.archives import Archive
from tests.life.commune import Commune
from tests.life.feature import Deed, Feature, OfferedAction

__all__ = ["ArchivesFeature"]


def archive_minutes(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """adds old minutes to an archive"""
    archive = c.say(who, "archive.open", {"title": 0}, texts=(f"Minutes {how}",))
    _write_page(c, who, archive, f'{{"title":"Meeting {how}","posts":[{{"text":"We met.","by":"Zoe"}}]}}')
    return archive


def clear_minutes(c: Commune, who: str, on: bytes, _: int) -> None:
    """removes old minutes from an archive"""
    archive = c.council.archives.find(on)
    assert archive is not None
    before = archive.pages[0, 0]
    _write_page(c, who, on, '{"title":""}')
    c.say(who, "talk.erase", {"operation": before.operation, "attachments": [before.text]}, before.operation)


def _write_page(c: Commune, who: str, archive: bytes, text: str) -> None:
    body = {"on": archive, "texts": [0], "pages": [[0, 0, "1998-05-03"]]}
    c.say(who, "archive.add", body, archive, texts=(text,))


class ArchivesFeature(Feature):
    """The simulated archives of old texts: one member adds texts to them and removes them again."""

    of = ("folkmoot.features.archive",)
    usual = ("Ada archive_minutes; Ada clear_minutes 1",)
    back: ClassVar[Mapping[Deed, Deed]] = {archive_minutes: clear_minutes}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(archive_minutes)
        for archive in c.council.archives.all():
            if archive.by == c.member(who) and self._list_titles(c, archive):
                yield OfferedAction(clear_minutes, archive.id)

    def shows(self, c: Commune) -> Iterator[str]:
        for one in list_archives(c.shelf, c.council):
            yield from (f"{one.title}: {title}" for title in self._list_titles(c, one.archive))

    def _list_titles(self, c: Commune, archive: Archive) -> list[str]:
        rows = list_entries(c.shelf, c.council, archive, sort_entries(c.council, archive))
        return [row.title for row in rows]
