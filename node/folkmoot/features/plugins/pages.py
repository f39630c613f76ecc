"""The pages of plug-ins, inside the frame of all pages, and the check of their forms before a phone signs."""

import re
from functools import partial
from typing import Any, Final

import msgspec
from litestar import Response, get, post
from litestar.exceptions import NotFoundException
from litestar.params import FromPath, JSONBody
from markupsafe import Markup

from folkmoot.errors import Refused
from folkmoot.features.plugins.queries import CouncilView
from folkmoot.features.plugins.template_pages import TemplateFunctions
from folkmoot.plugins import interface
from folkmoot.plugins.fields import Field, create_body
from folkmoot.plugins.loading import load_plugins, run_isolated
from folkmoot.plugins.own_kinds import encode_fields
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency

_LEADING_ZEROS: Final = re.compile(r"^0+(?=[0-9])")
"""Browsers allow these in a number field, and msgspec does not."""
_HEADING: Final = re.compile(r"\s*(?:<!--[^>]*-->\s*)?<h1[^>]*>(.*?)</h1>", re.DOTALL)
"""The heading with which a plug-in's page begins. It is shown in the bar."""


class FilledForm(msgspec.Struct, frozen=True):
    """A plug-in's form as a member has sent it.

    kind: the full name of the kind of operation.
    fixed: the values that the template gave to `form`.
    typed: the name and the text of each control.
    """

    kind: str
    fixed: dict[str, Any]
    typed: list[tuple[str, str]]


class CheckedForm(msgspec.Struct, frozen=True):
    """The fields for the phone to sign, or a sentence that says why there are none."""

    fields: dict[str, Any] | None = None
    problem: str | None = None


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> list[hooks.SharedItem]:
    """Link to the first page of each plug-in from the page "Us"."""
    plugins = [loaded.plugin for loaded in load_plugins().loaded.values()]
    return [hooks.SharedItem(9, f"plugins/{one.domain}", one.title) for one in plugins if "/" in one.declarations.pages]


@get("/c/{council:str}/plugins/{page:path}", sync_to_thread=False)
def show_plugin_page(visit: VisitDependency, page: FromPath[str]) -> Response[str]:
    """Show a plug-in's page, or say that it has failed. page: the plug-in's domain, followed by the page's path."""
    domain, _, rest = page.strip("/").partition("/")
    loaded = load_plugins().loaded.get(domain)
    if loaded is None or f"/{rest}" not in loaded.plugin.declarations.pages:
        raise NotFoundException
    plugin = loaded.plugin
    language = get_reader(visit).language
    template, function = plugin.declarations.pages[f"/{rest}"]
    view = CouncilView(visit.service, visit.council, plugin, language.zone)
    request = interface.Visit(view.get_member(visit.me), dict(visit.browser.query_params.items()), language.code)
    shared = {"council": view, "me": request.me, **TemplateFunctions(visit, plugin, view).list_all()}

    def render() -> Markup:
        return Markup(loaded.render(template, function(view, request), shared).encode(errors="replace").decode())

    try:
        html = run_isolated(visit.service.faults, plugin, f"page /{rest}", render, interface.NotFound)
        status = 500 if html is None else 200
    except interface.NotFound:
        html = None
        status = 404
    has_first_page = "/" in plugin.declarations.pages and bool(rest or request.query)
    heading = _HEADING.match(html or "")
    content = html[heading.end() :] if html and heading else html
    response = render_page(
        visit,
        "plugin_page.html",
        "us",
        title=plugin.title,
        heading=heading and Markup(heading[1]),
        has_heading="<h1" in (content or ""),
        html=content,
        failure=status,
        back=f"{visit.path}/plugins/{domain}" if has_first_page else f"{visit.path}/us?show=tools",
    )
    response.status_code = status
    return response


@post("/c/{council:str}/plugin-form", status_code=200, sync_to_thread=False)
def check_plugin_form(visit: VisitDependency, data: JSONBody[FilledForm]) -> CheckedForm:
    """Convert what a member has entered into the fields of a plug-in's kind, if its class accepts them."""
    domain, _, name = data.kind.rpartition(".")
    loaded = load_plugins().loaded.get(domain)
    language = get_reader(visit).language
    kind = None if loaded is None else loaded.plugin.declarations.kinds.get(name)
    failed = CheckedForm(problem=language.gettext("This tool does not work at the moment. Tell the administrator."))
    if loaded is None or kind is None:
        return failed
    values = dict(data.fixed)
    for name, field in kind.fields.items():
        if name not in values:
            values |= _read_control(name, field, [text.strip() for key, text in data.typed if key == name])
    invalid = language.gettext("Something here is missing, too long or not valid. Check what you entered.")
    check = partial(_check_values, kind, values, invalid)
    return run_isolated(visit.service.faults, loaded.plugin, f"checking a form for {kind.name}", check) or failed


def _check_values(kind: interface.Kind, values: dict[str, Any], invalid: str) -> CheckedForm:
    """Check a form's values against a kind. invalid: the sentence for when the plug-in has none of its own."""
    try:
        fields = msgspec.to_builtins(create_body(kind.body, values, strict=False))
        encode_fields(fields)
    except msgspec.ValidationError as error:
        return CheckedForm(problem=str(error.__cause__ or "") or invalid)  # The cause comes from `__post_init__`.
    except Refused:
        return CheckedForm(problem=invalid)
    return CheckedForm(fields)


def _read_control(name: str, field: Field, texts: list[str]) -> dict[str, object]:
    """Return `{name: value}` for what was entered in a field's controls, or nothing if its default applies.

    A group of checkboxes also sends an empty text, which tells "none of them" from a field that the form lacks.
    """
    filled = [text.replace("\r\n", "\n") for text in texts if text]
    if field.type == "number":
        filled = [_LEADING_ZEROS.sub("", text) for text in filled]
    if field.is_list:
        return {name: filled} if texts or field.is_required else {}
    if field.type == "boolean" and (texts or field.is_required):
        return {name: bool(filled) and filled[-1] != "false"}
    if filled:
        return {name: filled[-1]}
    return {name: None} if field.is_required and field.is_nullable else {}


ROUTES = hooks.page_routes.provide([check_plugin_form, show_plugin_page])
