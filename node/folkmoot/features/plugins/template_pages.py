"""The functions that the templates of plug-ins can call: forms, fields, buttons, links, texts and days."""

from collections.abc import Callable, Mapping
from datetime import date, datetime, time
from hashlib import sha256
from typing import Final
from urllib.parse import urlencode

import msgspec
from markupsafe import Markup

from folkmoot.features.plugins.queries import CouncilView
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.plugins.interface import Entry, Kind, Plugin
from folkmoot.web.formatted_text import render_member_text
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id

_MAX_LINE_LENGTH: Final = 200
_MAX_AREA_LENGTH: Final = 10_000
_FORM: Final = Markup(
    '<form data-act="signPluginForm" data-kind="{kind}" data-fixed="{fixed}" data-on="{key}">{controls}'
    '<button class="do{quiet}" disabled>{button}</button><p role="status"></p></form>'
)
_ERASE: Final = Markup(
    '<details class="fold" id="erase-{id}"><summary>{label}</summary>'
    '<form class="near" data-act="erasePluginEntry" data-operation="{id}" data-attachments="{attachments}">'
    '<button class="do quiet" disabled>{button}</button><p role="status"></p></form></details>'
)
_FIELD: Final = Markup('<p class="field"><label for="{id}">{label}</label>{control}</p>')
_CHECKBOX: Final = Markup(
    '<label class="answer"><input type="checkbox" name="{name}" value="{value}"{checked}> <span dir="auto">{label}</span></label>'
)
_NOTHING_CHECKED: Final = Markup('<input type="hidden" name="{name}" value="">')


class TemplateFunctions:
    """The functions for rendering one page of a plug-in. docs/guides/plugins.md has their contracts."""

    def __init__(self, visit: Visit, plugin: Plugin, view: CouncilView) -> None:
        self._visit = visit
        self._plugin = plugin
        self._view = view
        self._reader = get_reader(visit)
        self._form: tuple[Kind, str] | None = None
        """The kind and the key of the form that is being rendered."""

    def list_all(self) -> dict[str, Callable[..., object]]:
        """Return the functions by the names that templates use."""
        return {
            "form": self._render_form,
            "field": self._render_field,
            "erase": self._render_erase_button,
            "text": self._render_text,
            "day": self._format_day,
            "url": self._build_url,
        }

    def _render_form(
        self, name: str, button: str, /, caller: Callable[[], str] | None = None, **fixed: object
    ) -> Markup:
        kinds = self._plugin.declarations.kinds
        if name not in kinds:
            raise ValueError(f"This plug-in has no kind {name!r}. Its kinds are: {', '.join(kinds)}.")
        kind = kinds[name]
        if unknown := fixed.keys() - kind.fields.keys():
            raise ValueError(f"{kind.name} has no field {unknown.pop()!r}.")
        values = msgspec.json.encode(fixed, enc_hook=_encode_markup).decode()
        # Drafts and the focus are kept by the ids of controls, so these must not change with the form's position.
        key = f"{name}-{sha256(f'{button} {values}'.encode()).hexdigest()[:12]}"
        self._form = (kind, key)
        controls = "" if caller is None else caller()
        self._form = None
        quiet = " quiet" if caller is None else ""
        return _FORM.format(kind=kind.name, fixed=values, key=key, controls=controls, quiet=quiet, button=button)

    def _render_field(
        self,
        name: str,
        label: str,
        *,
        hint: str = "",
        lines: int = 1,
        choices: Mapping[object, str] | None = None,
        value: object = None,
    ) -> Markup:
        if self._form is None or name not in self._form[0].fields:
            raise ValueError(f"field({name!r}) must be inside the form of a kind that has this field.")
        field = self._form[0].fields[name]
        id = f"{self._form[1]}-{name}"
        value = field.default if value is None else value
        if hint:
            label = Markup('{} <span class="hint">{}</span>').format(label, hint)
        options: Mapping[object, str] = {choice: choice for choice in field.choices} if choices is None else choices
        has_options = choices is not None or bool(field.choices)
        if field.is_list:
            if not has_options:
                raise ValueError(f"field({name!r}) needs choices, because the field is a list.")
            chosen = value if isinstance(value, list | tuple) else ()
            boxes = [_render_checkbox(name, key, words, is_checked=key in chosen) for key, words in options.items()]
            return Markup("<fieldset><legend>{}</legend>{}{}</fieldset>").format(
                label, _NOTHING_CHECKED.format(name=name), Markup().join(boxes)
            )
        if field.type == "boolean" and not has_options:
            box = _render_checkbox(name, "true", label, is_checked=bool(value))
            return Markup("<div>{}{}</div>").format(_NOTHING_CHECKED.format(name=name), box)
        required = " required" if field.is_required and not field.is_nullable else ""
        shared = Markup('id="{}" name="{}"{}').format(id, name, required)
        shown = _format_value(value)
        # The plug-in may have taken the value from the query.
        linked = " data-from-link" if shown and self._visit.browser.query_params else ""
        if has_options:
            rows: list[Markup] = []
            blank_option = [] if value in options else [("", "")]
            for key, words in [*blank_option, *options.items()]:
                option_value = _format_value(key)
                selected = " selected" if option_value == shown else ""
                rows.append(Markup('<option value="{}"{}>{}</option>').format(option_value, selected, words))
            control = Markup("<select {}>{}</select>").format(shared, Markup().join(rows))
        elif field.type != "text":
            control = Markup('<input type="{}" {} value="{}">').format(field.type, shared, shown)
        elif lines > 1:
            area = Markup('<textarea {}{} rows="{}" data-most="{}" dir="auto">{}</textarea>')
            control = area.format(shared, linked, lines, _MAX_AREA_LENGTH, shown)
        else:
            line = Markup('<input type="text" {}{} data-most="{}" dir="auto" value="{}">')
            control = line.format(shared, linked, _MAX_LINE_LENGTH, shown)
        return _FIELD.format(id=id, label=label, control=control)

    def _render_erase_button(self, entry: Entry[object]) -> Markup:
        attachments = self._view.list_attachments(entry.id)
        language = self._reader.language
        if entry.author.id != format_operation_id(self._visit.me):
            return Markup()
        return _ERASE.format(
            id=entry.id,
            attachments=" ".join(map(str, attachments)),
            label=language.gettext("Delete"),
            button=language.gettext("Delete it for everyone"),
        )

    def _render_text(self, text: str | None) -> Markup:
        hall = self._visit.hall
        full_text = text or ""
        shown = full_text if len(full_text) <= MAX_TEXT_LENGTH else f"{full_text[:MAX_TEXT_LENGTH]}…"
        html = render_member_text(shown, hall.address.origin, hall.public_address.origin)
        return Markup('<div class="said" dir="auto">{}</div>').format(html) if shown else Markup()

    def _format_day(self, when: date | None) -> str:
        if when is None:
            return ""
        language = self._reader.language
        moment = when if isinstance(when, datetime) else datetime.combine(when, time(12), language.zone)
        if not 1970 < moment.year < 9998:  # A member chose it, and time zones do not reach that far.
            return f"{when.year:04}-{when.month:02}-{when.day:02}"
        return language.date(int(moment.timestamp() * 1000), self._reader.now)

    def _build_url(self, path: str = "/", /, **query: object) -> str:
        if path not in self._plugin.declarations.pages:
            raise ValueError(f"This plug-in has no page {path!r}.")
        address = f"{self._visit.path}/plugins/{self._plugin.domain}{path.rstrip('/')}"
        return f"{address}?{urlencode(query)}" if query else address


def _render_checkbox(name: str, value: object, label: str, *, is_checked: bool) -> Markup:
    return _CHECKBOX.format(name=name, value=_format_value(value), checked=" checked" * is_checked, label=label)


def _format_value(value: object) -> str:
    if value is None:
        return ""
    if isinstance(value, bool):
        return str(value).lower()
    return str(value)


def _encode_markup(value: object) -> str:
    """Let templates pass escaped text to `form`. Anything else, such as an undefined variable, is an error."""
    if not isinstance(value, Markup):
        raise TypeError(f"form() cannot take {value!r} as the value of a field.")
    return value.unescape()
