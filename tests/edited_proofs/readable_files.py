"""Edit certificates in JSON, which have a readable part beside the signed one."""

import json
from base64 import b64encode

from folkmoot.formats.documents.certificate_file import to_json
from folkmoot_protocol.council.voting.certificate import read_certificate

from .edits import Edit, Editor
from .trees import GONE, change_leaf, collect_parts, read_tree, walk, write_tree


def search_readable(judge, honest, chance, steps):
    """Judge edits of the readable part of an honest certificate, and edits of the signed part beneath it."""
    file = json.loads(json.dumps(to_json(read_certificate(honest.data))))
    if not judge.judge(honest, [honest.name, "as JSON"], json.dumps(file).encode()):
        judge.note(["an honest file is refused"], [honest.name, "as JSON"], honest.data)
    edits = [edit for path, value in walk(file["reads"], ("reads",)) for edit in _list_edits(path, value, chance)]
    edits = chance.sample(edits, min(steps, len(edits)))
    edits += _edit_signed_part(honest, chance, steps // 2)
    for edit in edits:
        story = [honest.name, "as JSON", edit]
        data = json.dumps(edit.apply(file)).encode()
        judge.judge(honest, story, data)


def _list_edits(path, value, chance):
    yield Edit("remove", path, GONE)
    if value is None:
        yield Edit("fill", path, "yes")
    elif isinstance(value, int | str):
        yield Edit("change", path, change_leaf(value, chance))
    elif isinstance(value, list) and value:
        yield Edit("repeat", path, [*value, chance.choice(value)])
        yield Edit("reorder", path, value[::-1])


def _edit_signed_part(honest, chance, steps):
    tree = read_tree(honest.data)
    parts = collect_parts([tree])
    editor = Editor(tree, parts, parts, chance)
    edits = [edit for name, value in tree.items() for edit in editor.list_edits((name,), value)]
    for edit in chance.sample(edits, min(steps, len(edits))):
        yield Edit(str(edit), ("cbor",), b64encode(write_tree(edit.apply(tree))).decode())
