"""Once a message is deleted, none of its wordings or file names stays on the server, or reaches a later reader."""

import pytest

from node.engine.storage.store import AttachmentLocation, StoreBatch
from node.web.log_copies import CopyRequest, build_copy_reply
from tests.support.councils.small_councils import attachment
from tests.support.pages.group_scenes import ADA, BEN, CYD, open_street, path, text
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


async def write_message(scene, *texts):
    group = await scene.start_group("Mediation", ADA, BEN, CYD)
    talk = await scene.say(ADA, group, "talk.open", {"title": 0}, "Neighbours")
    return group, await scene.say(BEN, group, "comment.write", {"on": talk, "text": 0}, *texts, needs=(talk,))


async def list_leftovers(scene, group, words):
    in_download = words.encode() in await scene.download_log(CYD, group)
    return scene.find_on_disk(words) + ["download"] * in_download


async def test_a_plain_message_leaves_nothing(tmp_path):
    async with open_street(tmp_path) as scene:
        group, message = await write_message(scene, "She now lives at 4 Quince Road")
        assert "Quince Road" in (await scene.pages.page(CYD, f"{path(group)}/search?q=lives"))
        await scene.decide(group, {"kind": "erase", "operation": message, "attachment": 0}, ADA, CYD, needs=(message,))
        assert "Quince Road" not in (await scene.pages.page(CYD, f"{path(group)}/search?q=lives"))
        assert not await list_leftovers(scene, group, "Quince Road")
    assert not scene.find_on_disk("Quince Road")  # The node writes its caches when it stops.


async def test_the_council_deletes_the_present_wording_of_an_edited_message(tmp_path):
    async with open_street(tmp_path) as scene:
        group, message = await write_message(scene, "She has moved")
        await scene.say(
            BEN, group, "talk.edit", {"on": message, "text": 0}, "She now lives at 4 Quince Road", needs=(message,)
        )
        await scene.decide(group, {"kind": "erase", "operation": message, "attachment": 0}, ADA, CYD, needs=(message,))
        assert not await list_leftovers(scene, group, "Quince Road")


async def test_a_late_edit_is_deleted_on_the_server_on_phones_and_in_an_older_home(tmp_path):
    async with open_street(tmp_path) as scene:
        street = scene.street
        talk = await scene.say(ADA, street, "talk.open", {"title": 0}, "Neighbours")
        message = await scene.say(BEN, street, "comment.write", {"on": talk, "text": 0}, "Moved", needs=(talk,))
        await scene.say(BEN, street, "talk.erase", {"operation": message, "attachments": [0]}, needs=(message,))
        before = build_copy_reply(scene.service, street, CopyRequest())["erasures"]
        edit = await scene.say(BEN, street, "talk.edit", {"on": message, "text": 0}, "Quince Road", needs=(message,))
        assert not await list_leftovers(scene, street, "Quince Road")
        assert build_copy_reply(scene.service, street, CopyRequest(erasures=tuple(before)))["erased"] == [
            [edit, 0, edit]
        ]
        place = AttachmentLocation(scene.service.get_rows(street.id)[street.dag.rows[edit]], 0)
        scene.service.disk.save(StoreBatch(contents=[(place, attachment("Quince Road"))]))
    assert scene.find_on_disk("Quince Road")
    async with open_pages(tmp_path, scene.world):
        assert not scene.find_on_disk("Quince Road")


async def test_the_page_of_a_message_offers_to_erase_the_names_of_its_files(tmp_path):
    async with open_street(tmp_path) as scene:
        group, message = await write_message(scene, "Two offers", "first", "second")
        names = await scene.say(BEN, group, "talk.names", {"on": message, "names": 0}, "a.pdf\nb.pdf", needs=(message,))
        page = await scene.pages.page(BEN, f"{path(group)}/w/{text(message)}")
        assert f'data-attachments="1" data-namings="{text(names)}/0" data-names="\nb.pdf"' in page
        assert f'data-attachments="2" data-namings="{text(names)}/0" data-names="a.pdf"' in page
        assert f'data-attachments="0 1 2" data-edits="" data-namings="{text(names)}/0">' in page


async def test_derived_erasures_delete_nothing_that_is_still_shown(tmp_path):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, CYD)

        async def add(kind, on, field, *texts):
            return await scene.say(BEN, group, kind, {"on": on, field: 0}, *texts, needs=(on,))

        async def erase(id, *indexes):
            await scene.say(BEN, group, "talk.erase", {"operation": id, "attachments": list(indexes)}, needs=(id,))

        def is_here(id, index=0):
            return scene.service.find_attachment(group.id, id, index) is not None

        talk = await scene.say(ADA, group, "talk.open", {"title": 0}, "Neighbours")
        message = await add("comment.write", talk, "text", "Two offers", "first file", "second file")
        names = await add("talk.names", message, "names", "roof.pdf\ndoor.pdf")
        first, second = [await add("talk.edit", message, "text", words) for words in ("Two bids", "Two quotes")]
        await erase(message, 1)
        assert all(map(is_here, (names, first, second))), "only one of two files was deleted"
        await erase(second, 0)
        assert is_here(first), "only the later edit was deleted"
        await erase(message, 0)
        assert is_here(names), "one file is left"
        assert dict(group.talk.data()["erasures"]) == {message: [0, 1], second: [0]}, "this is in the state's digest"

        text = await scene.say(
            BEN, group, "proposal.open", {"title": 0, "text": 1, "files": [2]}, "Roof", "Mend it.", "bid"
        )
        names = await add("talk.names", text, "names", "roof.pdf")
        await scene.decide(group, {"kind": "adopt", "proposal": text, "version": text}, ADA, BEN, needs=(text,))
        await erase(text, 0, 1, 2)
        assert (is_here(text, 2), is_here(names)) == (True, True), "an author cannot erase what was adopted"


@pytest.mark.parametrize("by", ["author", "council"])
async def test_the_name_of_a_proposals_file_is_deleted_with_it(tmp_path, by):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, CYD)
        on = await scene.say(BEN, group, "proposal.open", {"title": 0, "text": 1, "files": [2]}, "Roof", "Mend.", "bid")
        await scene.say(BEN, group, "talk.names", {"on": on, "names": 0}, "Quince Road.pdf", needs=(on,))
        assert await list_leftovers(scene, group, "Quince Road")
        if by == "author":
            await scene.say(BEN, group, "talk.erase", {"operation": on, "attachments": [2]}, needs=(on,))
        else:
            await scene.decide(group, {"kind": "erase", "operation": on, "attachment": 2}, ADA, CYD, needs=(on,))
        assert not await list_leftovers(scene, group, "Quince Road")
